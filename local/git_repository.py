"""A bare git repository behind the stand-ins of the forges, in which people commit and merge without a work tree."""

import os
import pathlib
import subprocess
from collections.abc import Mapping

MAIN = "main"
# Without the settings of this machine.
ENVIRONMENT = {"PATH": os.defpath, "HOME": "/nonexistent", "GIT_CONFIG_NOSYSTEM": "1", "GIT_CONFIG_GLOBAL": os.devnull}


class MergeConflict(Exception):
    """Both sides have changed the same file."""


class GitRepository:
    """A bare repository in a folder of its own."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        folder.mkdir(parents=True)
        self._git("init", "--quiet", "--bare")
        self._git("symbolic-ref", "HEAD", f"refs/heads/{MAIN}")

    # -- changes --------------------------------------------------------------------------------------------------

    def commit(self, ref: str, files: Mapping[str, str | None], message: str, author: str, parent: str | None = None) -> str:
        """Commits changes of files (None deletes one) on a ref, which begins at `parent` if it does not exist. Returns the commit."""
        parent = self.find(ref) or parent
        lines: list[bytes] = [f"commit {ref}\ncommitter {author} <{author}@example.com> now\n".encode(), _data(message)]
        if parent:
            lines.append(f"from {parent}\n".encode())
        for path, text in files.items():
            lines += [f"D {path}\n".encode()] if text is None else [f"M 100644 inline {path}\n".encode(), _data(text)]
        self._git("fast-import", "--quiet", "--force", "--date-format=now", given=b"".join(lines) + b"\ndone\n")
        return self.resolve(ref)

    def merge(self, ref: str, other: str, message: str, author: str, squash: bool = False) -> str:
        """Merges a commit into another without moving a ref, and returns the new commit. Each file is taken whole from one side."""
        ours, theirs = self.resolve(ref), self.resolve(other)
        tree = self._merged_tree(self.base(ours, theirs), ours, theirs)
        options = [part for parent in ([ours] if squash else [ours, theirs]) for part in ("-p", parent)]
        return self._git("commit-tree", tree, *options, given=message.encode(), more=_author(author))

    def rebase(self, head: str, onto: str) -> str:
        """Repeats the commits that `onto` lacks on top of it, with their authors and without moving a ref. Returns the last one."""
        rebased = self.resolve(onto)
        for commit in self._git("rev-list", "--reverse", "--no-merges", f"{rebased}..{head}").split():
            tree = self._merged_tree(f"{commit}^", rebased, commit)
            author = _author(self._git("show", "--no-patch", "--format=%an", commit))
            rebased = self._git("commit-tree", tree, "-p", rebased, given=self.message(commit).encode(), more=author)
        return rebased

    def _merged_tree(self, base: str, ours: str, theirs: str) -> str:
        index = {"GIT_INDEX_FILE": str(self.folder / f"index-{ours}-{theirs}")}
        try:
            self._git("read-tree", "-i", "-m", "--aggressive", base, ours, theirs, more=index)
            if self._git("ls-files", "--unmerged", more=index):
                raise MergeConflict(f"{theirs} does not merge into {ours}")
            return self._git("write-tree", more=index)
        finally:
            pathlib.Path(index["GIT_INDEX_FILE"]).unlink(missing_ok=True)

    def move(self, ref: str, commit: str) -> None:
        """Lets a ref name a commit."""
        self._git("update-ref", ref, commit)

    def remove(self, ref: str) -> None:
        """Removes a ref."""
        self._git("update-ref", "-d", ref)

    # -- questions ------------------------------------------------------------------------------------------------

    def find(self, name: str) -> str | None:
        """The commit that a branch, a ref or a digest names; None if there is none."""
        for candidate in (f"refs/heads/{name}", name):
            done = self._run("rev-parse", "--quiet", "--verify", "--end-of-options", f"{candidate}^{{commit}}")
            if done.returncode == 0:
                return done.stdout.decode().strip()
        return None

    def resolve(self, name: str) -> str:
        """As `find`, of what must exist."""
        commit = self.find(name)
        if commit is None:
            raise LookupError(f"{name} does not exist in {self.folder}")
        return commit

    def base(self, one: str, other: str) -> str:
        """The newest commit that both have."""
        return self._git("merge-base", one, other)

    def distance(self, base: str, head: str) -> tuple[int, int]:
        """How many commits `head` has that `base` lacks, and the reverse."""
        behind, ahead = self._git("rev-list", "--left-right", "--count", f"{base}...{head}").split()
        return int(ahead), int(behind)

    def changed(self, base: str, head: str) -> list[str]:
        """The files that a commit changes since the newest common one."""
        return self._git("diff", "--name-only", "--no-renames", f"{base}...{head}").splitlines()

    def patch_id(self, base: str, head: str) -> str | None:
        """Identifies what a commit changes since the newest common one, apart from line numbers. None if they have no common commit."""
        diff = self._run("diff", "--no-renames", "--binary", f"{base}...{head}")
        return None if diff.returncode else self._git("patch-id", "--stable", given=diff.stdout).partition(" ")[0]

    def file(self, path: str, at: str) -> bytes | None:
        """A file at a commit; None if there is none."""
        if self._run("cat-file", "-t", f"{at}:{path}").stdout.strip() != b"blob":
            return None
        return self._run("cat-file", "blob", f"{at}:{path}").stdout

    def files(self, at: str) -> list[str]:
        """The paths of all files at a commit."""
        return self._git("ls-tree", "-r", "--name-only", at).splitlines()

    def directory(self, tree: str) -> list[list[str]]:
        """The mode, type, object id and name of each entry of a tree or a commit. Empty if there is no such tree."""
        listed = self._run("ls-tree", "-z", "--end-of-options", tree).stdout.decode()
        return [entry.split(maxsplit=3) for entry in listed.split("\0") if entry]

    def parents(self, commit: str) -> list[str]:
        """The parents of a commit."""
        return self._git("show", "--no-patch", "--format=%P", commit).split()

    def message(self, commit: str) -> str:
        """The message of a commit."""
        return self._git("show", "--no-patch", "--format=%B", commit)

    # -- git ------------------------------------------------------------------------------------------------------

    def _run(self, *arguments: str, given: bytes = b"", more: Mapping[str, str] | None = None) -> subprocess.CompletedProcess[bytes]:
        environment = {**ENVIRONMENT, **(more or {})}
        return subprocess.run(["git", *arguments], cwd=self.folder, env=environment, input=given, capture_output=True)

    def _git(self, *arguments: str, given: bytes = b"", more: Mapping[str, str] | None = None) -> str:
        done = self._run(*arguments, given=given, more=more)
        if done.returncode:
            raise RuntimeError(f"git {arguments[0]}: {done.stderr.decode().strip()}")
        return done.stdout.decode().strip()


def _data(text: str) -> bytes:
    content = text.encode()
    return b"data %d\n%b\n" % (len(content), content)


def _author(name: str) -> dict[str, str]:
    email = f"{name}@example.com"
    return {"GIT_AUTHOR_NAME": name, "GIT_AUTHOR_EMAIL": email, "GIT_COMMITTER_NAME": name, "GIT_COMMITTER_EMAIL": email}

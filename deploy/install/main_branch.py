"""Temporary copies of a checkout with the files of its main branch. Neither the person's files nor their `.git` change."""

import contextlib
import dataclasses
import os
import pathlib
import shutil
import subprocess
import tempfile
from collections.abc import Generator

from .. import DeployError
from .checkout import Checkout

SETTINGS_FILES = ("plangate.yaml", "plangate.yml")
USUAL_NAMES = ("main", "master")
SUBMODULE_MODE = "160000"
# What the person's settings must not decide: the copy is whole, its index stands alone, and no hook runs.
SETTINGS = ("core.hooksPath=/dev/null", "core.fsmonitor=false", "core.splitIndex=false", "core.sparseCheckout=false", "index.sparse=false")


class CopyFailed(DeployError):
    """Git cannot make the copy."""


@dataclasses.dataclass(frozen=True)
class Branch:
    """The newest commit of a branch that the checkout knows."""

    name: str
    commit: str


def find(here: Checkout, name: str | None) -> Branch | None:
    """The branch as last fetched, or the default branch without a `name`. A local branch counts only where there is no remote to push it to."""
    prefix = "refs/remotes/origin/" if here.git("remote") else "refs/heads/"
    default = here.git("symbolic-ref", "--quiet", f"{prefix}HEAD").removeprefix(prefix)
    names = [name or default] if name or default else USUAL_NAMES
    return next((Branch(each, commit) for each in names if (commit := here.git("rev-parse", "--quiet", "--verify", f"{prefix}{each}^{{commit}}"))), None)


def copies(here: Checkout, branch: Branch) -> Generator[Checkout]:
    """The branch with each `plangate.yaml` that can assign a workspace, the preferred one first. The next item replaces the files of the last."""
    with tempfile.TemporaryDirectory(prefix="plangate-main-") as scratch:
        # A bundle can contain the name of the top.
        copy = dataclasses.replace(here, top=pathlib.Path(scratch, here.top.name).resolve())
        _check_out(here.top, branch.commit, copy.top)
        _git(copy.top, "checkout", "--quiet", "-B", branch.name)
        if here.repository:
            # Not the remote's own URL, which can contain a token.
            _git(copy.top, "remote", "add", "origin", f"{here.origin}/{here.repository.partition('/')[2]}")

        # Edits that are not committed are those of this installation. What another branch has committed must not override the main branch.
        if not here.git("status", "--porcelain", "--", *SETTINGS_FILES):
            yield copy
        for name in SETTINGS_FILES:
            (copy.top / name).unlink(missing_ok=True)
            with contextlib.suppress(FileNotFoundError):
                shutil.copyfile(here.top / name, copy.top / name)
        yield copy


def _check_out(source: pathlib.Path, commit: str, target: pathlib.Path) -> None:
    """With the submodules that `source` has checked out, each in the version of that commit."""
    target.mkdir(exist_ok=True)
    _git(target, "init", "--quiet", "--template=", f"--object-format={_git(source, 'rev-parse', '--show-object-format').strip()}")
    # Git's own checkout of the source can decrypt files, and download those of Git LFS and of a partial clone.
    index = f"{target}/.git/index"
    _git(source, f"--work-tree={target}", "read-tree", "-u", "--reset", "--no-sparse-checkout", "--no-recurse-submodules", commit, index=index)
    objects = _git(source, "rev-parse", "--path-format=absolute", "--git-path", "objects")
    (target / ".git/objects/info/alternates").write_text(objects)
    (target / ".git/shallow").write_text(f"{commit}\n")
    _git(target, "update-ref", "--no-deref", "HEAD", commit)

    for entry in filter(None, _git(target, "ls-tree", "-r", "-z", "HEAD").split("\0")):
        description, _, path = entry.partition("\t")
        mode, _, version = description.split()
        if mode == SUBMODULE_MODE and (source / path / ".git").exists():
            _check_out(source / path, version, target / path)


def _git(folder: pathlib.Path, *arguments: str, index: str | None = None) -> str:
    environment = os.environ | ({"GIT_INDEX_FILE": index} if index else {})
    options = [part for setting in SETTINGS for part in ("-c", setting)]
    done = subprocess.run(["git", "-C", str(folder), *options, *arguments], env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          errors="surrogateescape", check=False)
    if done.returncode:
        # Git's own message can quote the remote's URL.
        raise CopyFailed("git cannot check out the main branch. Fetch it, with its submodules: `git fetch --recurse-submodules origin`")
    return done.stdout

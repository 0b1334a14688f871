"""A reader's terminal: it runs the very lines that the manual shows, and returns them with their output."""

import contextlib
import os
import pathlib
import pty
import re
import select
import subprocess
import termios
from collections.abc import Mapping, Sequence

from local import deploy
from local.stack import PATIENCE, ROOT

# The suite has built everything already.
MAKE = f'make() {{ command make --no-print-directory -C "{ROOT}" -o ready -o setup "$@"; }}'
PASSED_ON = ("PLANGATE_ENGINE", "PLANGATE_TERRAGRUNT", "PLANGATE_PROVIDER_MIRROR", "CARGO_TARGET_DIR")
GIT = {"GIT_CONFIG_NOSYSTEM": "1", **{f"GIT_{who}_{what}": value for who in ("AUTHOR", "COMMITTER")
                                      for what, value in (("NAME", "Alice"), ("EMAIL", "alice@example.com"), ("DATE", "2026-01-05T09:00:00Z"))}}


class Terminal:
    """A shell in a folder, without the AWS credentials and git settings of this machine."""

    def __init__(self, folder: pathlib.Path, variables: Mapping[str, str] | None = None) -> None:
        self.folder, self.earlier = folder, [MAKE]
        self.environment = {
            "PATH": f"{deploy.binary('plangate', 'dev').parent}:{os.environ['PATH']}", "HOME": str(folder.parent), "NO_COLOR": "1", "TZ": "UTC",
            "TERM": "xterm", "PAGER": "cat", "CHECKPOINT_DISABLE": "1", "AWS_EC2_METADATA_DISABLED": "true", **GIT,
            **{name: os.environ[name] for name in PASSED_ON if name in os.environ}, **(variables or {})}

    def become(self, person: str) -> str:
        """Takes the identity of a person on the stack of `make up`, for all later commands."""
        self.earlier.append(self.output(f"make -s as-{person}"))
        return f'$ eval "$(make -s as-{person})"\n'

    def run(self, command: str, expect: int = 0, answers: Sequence[tuple[str, str]] = ()) -> str:
        """The command and its output. It must end with the exit code `expect`. Each answer has the end of a question, and what is typed then."""
        return f"$ {command}\n{self.output(command, expect, answers)}"

    def output(self, command: str, expect: int = 0, answers: Sequence[tuple[str, str]] = ()) -> str:
        """As `run`, but only the output."""
        shell = ["bash", "-e", "-c", "\n".join([*self.earlier, command])]
        code, text = self._answering(shell, answers) if answers else self._plain(shell)
        assert code == expect, f"`{command}` ended with {code}:\n{text}"
        return text.replace(str(self.folder.parent), "/home/alice")

    def agreeing(self, command: str) -> str:
        """The output of a command that gets a yes to each of its questions, whatever its exit code."""
        return self._answering(["bash", "-e", "-c", "\n".join([*self.earlier, command])], (), agrees=True)[1]

    def write(self, files: Mapping[str, str]) -> None:
        """Writes files into the folder."""
        for name, text in files.items():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text(text)

    def commit(self, message: str) -> None:
        """Commits everything. The first time, this makes the folder a repository."""
        self.output(f"git init --quiet --initial-branch main && git add --all && git commit --quiet --message '{message}'")

    def _plain(self, shell: list[str]) -> tuple[int, str]:
        done = subprocess.run(shell, cwd=self.folder, env=self.environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, timeout=PATIENCE)
        return done.returncode, done.stdout

    def _answering(self, shell: list[str], answers: Sequence[tuple[str, str]], agrees: bool = False) -> tuple[int, str]:
        ours, theirs = pty.openpty()
        settings = termios.tcgetattr(theirs)
        settings[1] &= ~termios.ONLCR
        termios.tcsetattr(theirs, termios.TCSANOW, settings)
        process = subprocess.Popen(shell, cwd=self.folder, env=self.environment, stdin=theirs, stdout=theirs, stderr=theirs)
        os.close(theirs)
        screen, open_answers = b"", list(answers)
        try:
            with contextlib.suppress(OSError):  # how Linux reports that the other side has ended
                while select.select([ours], [], [], PATIENCE)[0] and (part := os.read(ours, 65536)):
                    screen += part
                    if open_answers and screen.rstrip().endswith(open_answers[0][0].encode()):
                        os.write(ours, f"{open_answers.pop(0)[1]}\n".encode())
                    elif agrees and part.rstrip().endswith(b"[y/N]"):
                        os.write(ours, b"y\n")
            assert not open_answers, f"nobody asked `{open_answers[0][0]}`:\n{screen.decode()}"
            # A line of progress is overwritten by what follows it.
            return process.wait(PATIENCE), re.sub(r".*\r|\x1b\[\d*K", "", screen.decode())
        finally:
            process.kill()
            os.close(ours)

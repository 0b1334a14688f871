"""Finds the commands that plangate advises in what it prints, and keeps track of those that nobody has run."""

import re

from deploy.release import ROOT

RUN = "run-[0-9a-z]{26}"
COMMAND = r"(?:plangate-install\b|/?plangate |git |\. \./)"
SUBCOMMAND = "|".join(set(re.findall(r"^#+ plangate (\S+)", (ROOT / "docs/reference/commands.md").read_text(), re.M)))
# On an indented line of its own, in backticks, or at the end of a line after a colon. There, only the next word tells it from a sentence about plangate.
FORMS = re.compile(rf"^ +({COMMAND}.*?)(?: +#.*)?$|`({COMMAND}[^`\n]*)`|: (plangate(?:-install| (?:{SUBCOMMAND}))\b[^`\n]*)$", re.M)


def commands(text):
    """In the order in which they appear."""
    return ["".join(groups).strip() for groups in FORMS.findall(text)]


def kind(command):
    """The same advice for another run or workspace is not new."""
    return re.sub(rf"{RUN}( {RUN})*|sha256:[0-9a-f]+|(?<=^/plangate plan ).+|(?<=^/plangate approve ).+|(?<=^/plangate reject ).+", "ID", command)


class Advice:
    def __init__(self):
        self.given, self.followed = [], set()

    def read(self, text):
        self.given += commands(text)

    def take(self, pattern):
        """The newest advised command with this beginning, which the caller runs."""
        found = [command for command in self.given if re.match(pattern, command)]
        assert found, f"nothing has advised `{pattern}`, only {list(dict.fromkeys(self.given))}"
        self.followed.add(kind(found[-1]))
        return found[-1]

    def open(self, pattern=""):
        """The newest of each kind that nobody has run."""
        newest = {kind(command): command for command in self.given if re.match(pattern, command)}
        return [command for key, command in newest.items() if key not in self.followed]

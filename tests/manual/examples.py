"""Compares what a story shows with the recordings that the manual has. With PLANGATE_RECORD=1, it writes them instead."""

import difflib
import os
import re
import shutil
import textwrap
from types import TracebackType

from local.generate.examples import RECORDED
from local.stack import ROOT
from tests.manual.steady import Steady


class Examples:
    """The examples of one story, as a `with` block. A page shows one as `STORY/NAME`."""

    def __init__(self, story: str) -> None:
        self.folder, self.steady = ROOT / RECORDED / story, Steady(story)
        self.shown: dict[str, str] = {}

    def console(self, name: str, *transcripts: str) -> None:
        """Commands with their output, as `Terminal.run` returns them."""
        self.block(name, "console", "".join(transcripts))

    def block(self, name: str, language: str, text: str) -> None:
        """Any text that the product has written, as a block of code."""
        self.given(name, language, self.steady(text))

    def given(self, name: str, language: str, text: str) -> None:
        """An input of the story, unchanged."""
        fence = "`" * max([3, *(len(marks) + 1 for marks in re.findall(r"^ *(`{3,})", text, re.M))])
        self._show(name, f"{fence}{language}\n{text.rstrip()}\n{fence}")

    def comment(self, name: str, markdown: str) -> None:
        """A comment on a pull request, as a quotation. Its links lead to a stack that is gone, so only their texts stay."""
        visible = re.sub(r"\[([^\]]+)\]\(https?://[^)]+\)", r"<ins>\1</ins>", re.sub(r"<!--.*?-->", "", markdown, flags=re.S))
        self._show(name, textwrap.indent(self.steady(visible).strip(), "> ", lambda line: True))

    def _show(self, name: str, markdown: str) -> None:
        assert name not in self.shown, f"the story has two examples `{name}`"
        self.shown[name] = "".join(f"{line.rstrip()}\n" for line in markdown.splitlines())

    def __enter__(self) -> Examples:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        if error is None:
            self._record() if os.environ.get("PLANGATE_RECORD") == "1" else self._compare()

    def _record(self) -> None:
        shutil.rmtree(self.folder, ignore_errors=True)
        self.folder.mkdir(parents=True)
        for name, text in self.shown.items():
            (self.folder / f"{name}.txt").write_text(text)

    def _compare(self) -> None:
        recorded = {path.stem: path.read_text() for path in self.folder.glob("*.txt")}
        differences = [
            line for name in sorted(recorded.keys() | self.shown.keys())
            for line in difflib.unified_diff(recorded.get(name, "").splitlines(), self.shown.get(name, "").splitlines(), name, "now", lineterm="")]
        assert not differences, "\n".join(["The manual shows something else. If the change is intended, run `make examples`.", *differences])

"""The stack of `make up`, and terminals for it."""

import dataclasses
import os
import pathlib
from collections.abc import Iterator

import pytest

from tests.manual.terminal import Terminal


@dataclasses.dataclass
class Laptop:
    """A running stack. `started` is the transcript of `make up`."""

    name: str
    started: str = ""

    def terminal(self, folder: pathlib.Path, person: str | None = None) -> Terminal:
        """A terminal in a folder, which is made if need be."""
        folder.mkdir(parents=True, exist_ok=True)
        terminal = Terminal(folder, {"PLANGATE_STACK": self.name})
        if person:
            terminal.become(person)
        return terminal


@pytest.fixture(scope="module")
def laptop(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Laptop]:
    """A new stack for each file, because lists of runs show what other stories have left. A file can name its command as `START`."""
    laptop = Laptop(f"manual-{os.getpid()}")
    terminal = laptop.terminal(tmp_path_factory.mktemp("laptop"))
    try:
        laptop.started = terminal.run(getattr(request.module, "START", "make up"))
        yield laptop
    finally:
        terminal.run("make down")

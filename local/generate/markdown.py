"""The parts of a page in docs/reference."""

import re
from collections.abc import Iterable, Sequence

# Tells a generated page from the handwritten ones beside it.
MARK = "<!-- `make generate` writes this page"


def page(title: str, source: str, *blocks: str) -> str:
    return "\n\n".join([f"# {title}", f"{MARK} from {source}. -->", *filter(None, blocks)]) + "\n"


def prose(text: str) -> str:
    """One line, in which `docs/PAGE.md#anchor` is a link."""
    return re.sub(r"\bdocs/([\w/-]+\.md)(#[\w-]+)?", r"[\1](../\1\2)", " ".join(text.split()))


def table(columns: Sequence[str], rows: Iterable[Sequence[object]]) -> str:
    """A table, or nothing if there are no rows."""
    head, *lines = ["| " + " | ".join(prose(str(cell)).replace("|", r"\|") for cell in row) + " |" for row in [columns, *rows]]
    return "\n".join([head, "|---" * len(columns) + "|", *lines]) if lines else ""


def codes(values: Iterable[object]) -> str:
    return ", ".join(f"`{value}`" for value in values)

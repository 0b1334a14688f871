"""Messages cite pages by their paths in the repository. The installer carries these pages, because no `plangate docs` may be there yet."""

import re

from .places import PAGES

_cited: list[str] = []


def remember(message: str) -> None:
    """Notes the pages that a message cites."""
    _cited.extend(re.findall(r"(?<![\w/])docs/[a-z/-]+\.md", message))


def forget() -> None:
    """What follows has nothing to do with the pages that were cited so far."""
    _cited.clear()


def hint() -> str | None:
    """Where the pages are that were cited since the last call."""
    files = {PAGES / path for path in _cited if (PAGES / path).is_file()}
    forget()
    if len(files) > 1:
        return f"the documentation pages mentioned above are in {PAGES}"
    return f"the documentation page mentioned above is at {files.pop()}" if files else None

"""The links and the title of a page. Paths begin at the top of the repository."""

import posixpath
import re
from collections.abc import Callable

# Code comes first, so that nothing in it counts as a link.
CODE_OR_LINK = re.compile(r"^ *(?P<fence>`{3,})[^`\n]*\n.*?^ *(?P=fence)|`[^`\n]*`|\]\((?P<path>[^)\s#:]+)(?P<anchor>#[^)\s]*)?\)", re.M | re.S)


def resolved(page: str, path: str) -> str:
    """The file or folder that a link of this page names."""
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), path))


def targets(page: str, text: str) -> list[str]:
    """The other files and folders that a text of this page links to."""
    return [resolved(page, found["path"]) for found in CODE_OR_LINK.finditer(text) if found["path"]]


def with_targets(page: str, text: str, replace: Callable[[str], str]) -> str:
    """The text with another target for each of these links."""
    def link(found: re.Match[str]) -> str:
        if not found["path"]:
            return found[0]
        target = replace(resolved(page, found["path"]))
        return f"]({posixpath.relpath(target, posixpath.dirname(page) or '.')}{found['anchor'] or ''})"

    return CODE_OR_LINK.sub(link, text)


def title(page: str, text: str) -> str:
    """The first heading, or else the path."""
    found = re.search(r"^# (.+)", text, re.M)
    return found[1] if found else page


def without_quoted_headings(text: str) -> str:
    """The text with bold lines for the headings of quoted comments, which mdBook would list as sections of the page."""
    return re.sub(r"^> #+ (.+)$", r"> **\1**", text, flags=re.M)

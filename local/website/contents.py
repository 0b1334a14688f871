"""The table of contents, which follows docs/README.md."""

import pathlib
import posixpath
import re

from . import markdown

HOME, INDEX = "README.md", "docs/README.md"
OTHERS = "More from the repository"


def parts(index: str) -> dict[str, list[str]]:
    """The targets of the index, by their heading and by the bold words that begin their item."""
    found: dict[str, list[str]] = {}
    for section in re.split(r"^## ", index, flags=re.M)[1:]:
        heading, _, text = section.partition("\n")
        ungrouped, *groups = re.split(r"^- \*\*(.+?):\*\*", text, flags=re.M)
        found[heading] = markdown.targets(INDEX, ungrouped)
        for name, links in zip(groups[::2], groups[1::2], strict=True):
            found[f"{heading}: {name}"] = markdown.targets(INDEX, links)
    return found


def summary(root: pathlib.Path, pages: list[str]) -> str:
    """The SUMMARY.md of mdBook, with each page once. One that the index lacks stands below the README of its folder, or else at the end."""
    def link(page: str) -> str:
        return f"[{markdown.title(page, (root / page).read_text())}]({page})"

    listed = parts((root / INDEX).read_text())
    unlisted = [page for page in pages if not any(page in targets for targets in listed.values())]
    lines, left = [link(HOME), link(INDEX)], set(pages) - {HOME, INDEX}
    for name, targets in (listed | {OTHERS: sorted(unlisted)}).items():
        entries = []
        for page in targets:
            if page in left:
                below = [other for other in unlisted if other in left and other != page and page == f"{posixpath.dirname(other)}/README.md"]
                entries += [f"- {link(page)}", *(f"  - {link(other)}" for other in below)]
                left -= {page, *below}
        if entries:
            lines += ["", f"# {name}", "", *entries]
    return "\n".join(lines) + "\n"

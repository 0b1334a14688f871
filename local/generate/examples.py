"""Inserts what the tests have recorded of the product into the marked places of the pages (docs/develop/testing.md#examples-in-the-manual)."""

import pathlib
import re
import textwrap

RECORDED = "tests/manual/recorded"
BEGIN = r"^(?P<indent> *)<!-- example: (?P<name>[a-z0-9/-]+) -->\n"
# A place ends before the next one begins, so that a forgotten end cannot swallow the text between them.
PLACE = re.compile(BEGIN + r"(?:(?!<!-- example: ).)*?^ *<!-- end -->$", re.S | re.M)


def recordings(root: pathlib.Path) -> dict[str, str]:
    """The Markdown of each example, by its name."""
    folder = root / RECORDED
    return {path.relative_to(folder).with_suffix("").as_posix(): path.read_text() for path in folder.rglob("*.txt")}


def filled(page: str, recorded: dict[str, str]) -> str:
    """A page with the recordings in its places."""
    def place(found: re.Match[str]) -> str:
        name = found["name"]
        if name not in recorded:
            return found[0]
        return textwrap.indent(f"<!-- example: {name} -->\n\n{recorded[name]}\n<!-- end -->", found["indent"])
    return PLACE.sub(place, page)


def pages(root: pathlib.Path) -> tuple[dict[str, str], list[str]]:
    """The text that each page with examples must have, by its path, and what a person has to correct."""
    recorded, texts, problems, shown = recordings(root), {}, [], set()
    for path in sorted([*root.glob("README.md"), *root.glob("docs/**/*.md")]):
        page, text = path.relative_to(root).as_posix(), path.read_text()
        names = [name for _, name in re.findall(BEGIN, text, re.M)]
        ended = [found["name"] for found in PLACE.finditer(text)]
        problems += [f"{page}: the example {name} lacks `<!-- end -->`" for name in names if names.count(name) > ended.count(name)]
        problems += [f"{page}: no test has recorded the example {name}" for name in names if name not in recorded]
        shown.update(names)
        if names:
            texts[page] = filled(text, recorded)
    return texts, problems + [f"no page shows {RECORDED}/{name}.txt" for name in sorted(recorded.keys() - shown)]

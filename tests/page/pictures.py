"""Draws the README's comment, and the pictures of a run's page, for `make pictures`."""

import pathlib
import re
import tempfile

from markdown_it import MarkdownIt

from local import github_page
from local.generate.examples import recordings

from . import chromium, pages, plans

FOLDER = pages.ROOT / "docs/pictures"
# Name, plan, reason of the run, size of the window, dark or light.
PICTURES = [
    ("page-wide", 3, "Close the old office, and give the shop a larger database", (900, 1150), False),
    ("page-phone", 300, "Raise the thresholds of all room alarms", (390, 844), False),
    ("page-phone-dark", 31, "Move the shop to queues", (390, 844), True),
]
# The example of a run has further approvers and roles of providers, which do not belong to these plans.
PLAIN: dict[str, list[object]] = {"agreements": [], "required_approvals": [], "providers": []}
COMMENT_STYLE = """
body { margin: 8px; padding: 0 } article { margin: 0; padding-bottom: 0 } ins { color: #0969da }
code { background: #eff1f3; border-radius: 4px; padding: .1em .3em; font-size: 88% }
"""


def comment_page() -> str:
    """The comment that a test has recorded in the sandbox, as its fake GitHub draws it."""
    comment = re.sub(r"(?m)^> ?", "", recordings(pages.ROOT)["start/critical"])
    drawn = MarkdownIt(options_update={"breaks": True}).render(comment)
    return f"<!doctype html><meta charset=utf-8><style>{github_page.STYLE}{COMMENT_STYLE}</style><article><p><b>plangate[bot]</b></p>{drawn}</article>"


def main() -> None:
    FOLDER.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory() as folder, chromium.Chromium() as browser:
        pathlib.Path(folder, "comment.html").write_text(comment_page())
        browser.view(760, 200)
        browser.open(pathlib.Path(folder, "comment.html"))
        browser.picture(FOLDER / "comment.png", whole=True)

        for name, source, reason, (width, height), dark in PICTURES:
            plan = plans.SIZES[source]()
            purpose = {"message": reason, "commit": "4b825dc642cb6eb9a060e54bf8d69288fbee4904", "branch": "main", "author": "Ana"}
            page = pages.of_run(plan, pathlib.Path(folder), purpose=purpose, proposer={"person": "ana", "arn": "ana"}, **PLAIN)
            browser.view(width, height, dark)
            browser.open(page)
            browser.picture(FOLDER / f"{name}.png")


if __name__ == "__main__":
    main()

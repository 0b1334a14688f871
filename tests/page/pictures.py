"""Draws the pictures of docs/guides/approving.md: .venv/bin/python -m tests.page.pictures"""

import pathlib
import tempfile

from . import chromium, pages, plans

FOLDER = pages.ROOT / "docs/pictures"
# Name, number of changes, reason of the run, size of the window, dark or light.
PICTURES = [
    ("page-wide", 3, "Close the old office, and give the shop a larger database", (900, 1150), False),
    ("page-phone", 300, "Raise the thresholds of all room alarms", (390, 844), False),
    ("page-phone-dark", 31, "Move the shop to queues", (390, 844), True),
]


def main() -> None:
    FOLDER.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory() as folder, chromium.Chromium() as browser:
        for name, count, reason, (width, height), dark in PICTURES:
            purpose = {"message": reason, "commit": "4b825dc642cb6eb9a060e54bf8d69288fbee4904", "branch": "main", "author": "Ana"}
            page = pages.of_run(plans.SIZES[count](), pathlib.Path(folder), purpose=purpose, proposer={"person": "ana", "arn": "ana"})
            browser.view(width, height, dark)
            browser.open(page)
            browser.picture(FOLDER / f"{name}.png")


if __name__ == "__main__":
    main()

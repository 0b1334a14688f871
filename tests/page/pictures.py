"""Draws the pictures of the page in README.md and docs/guides/approving.md, for `make pictures`."""

import pathlib
import tempfile

from tests.corpus import rows

from . import chromium, pages, plans

FOLDER = pages.ROOT / "docs/pictures"
# Name, plan, reason of the run, size of the window, dark or light. The first plan is a recording of the real AWS provider.
PICTURES = [
    ("finding", "firewalls/widens/SSH from the internet", "Let the new monitoring reach the web servers", (900, 478), False),
    ("page-wide", 3, "Close the old office, and give the shop a larger database", (900, 1150), False),
    ("page-phone", 300, "Raise the thresholds of all room alarms", (390, 844), False),
    ("page-phone-dark", 31, "Move the shop to queues", (390, 844), True),
]
# The example of a run has further approvers and roles of providers, which do not belong to these plans.
PLAIN: dict[str, list[object]] = {"agreements": [], "required_approvals": [], "providers": []}


def main() -> None:
    FOLDER.mkdir(exist_ok=True)
    recorded = {case.name: plan for case, plan in rows.recorded().items()}
    with tempfile.TemporaryDirectory() as folder, chromium.Chromium() as browser:
        for name, source, reason, (width, height), dark in PICTURES:
            plan = recorded[source] if isinstance(source, str) else plans.SIZES[source]()
            purpose = {"message": reason, "commit": "4b825dc642cb6eb9a060e54bf8d69288fbee4904", "branch": "main", "author": "Ana"}
            page = pages.of_run(plan, pathlib.Path(folder), purpose=purpose, proposer={"person": "ana", "arn": "ana"}, **PLAIN)
            browser.view(width, height, dark)
            browser.open(page)
            browser.picture(FOLDER / f"{name}.png")


if __name__ == "__main__":
    main()

"""Records the everyday plans of the AWS provider, on the emulator."""

import argparse
import sys
import zipfile

from tests.corpus import recording
from tests.corpus.cases import Case, Plan
from tests.corpus.estate import Estate, emulated
from tests.corpus.everyday.cases import AWS, IDIOMS, cases, recording_of


def upload_code(estate: Estate) -> None:
    """Stores the archive from which the functions of partners.tf and webhooks.tf are created, as a build would."""
    with zipfile.ZipFile(estate.folder / "code.zip", "w") as archive:
        archive.writestr("prices.js", "")
    estate.run(sys.executable, "-m", "awscli", "s3", "mb", "s3://shop-example-artifacts")
    estate.run(sys.executable, "-m", "awscli", "s3", "cp", "code.zip", "s3://shop-example-artifacts/partners/418.zip")


def create(estate: Estate) -> dict[Case, Plan]:
    upload_code(estate)
    plans = estate.create()
    # A workspace in use has been applied more than once, so its state has what the first refresh adds.
    estate.run(estate.engine, "apply", "-refresh-only", "-auto-approve", "-no-color")
    return plans


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("group", nargs="?", choices=(AWS, IDIOMS), default=AWS)
    group = parser.parse_args().group

    with emulated([case for case in cases(group) if case.label == "created"]) as estate:
        plans = create(estate) | estate.plan_all(case for case in cases(group) if case.label != "created")
    recording.write(recording_of(group), {case: plans[case] for case in cases(group)})


if __name__ == "__main__":
    main()

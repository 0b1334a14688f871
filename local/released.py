"""Gives the local sandbox the binaries of a release: `make demo RELEASE=...` and `make up RELEASE=...`.

    python -m local.released RELEASE    prints their directory, for PLANGATE_PROGRAMS
"""

import pathlib
import sys
import tempfile
import zipfile

from ci import install as downloads
from deploy import DeployError, dist, errors, package
from deploy.release import ROOT, Release

FOLDER = ROOT / "target/released"


def unpack(source: str) -> pathlib.Path:
    """Downloads and verifies a release's binaries for this machine, unless they are here. `source` is a URL or a directory."""
    published = downloads.Published.release(source if "://" in source else pathlib.Path(source).expanduser().resolve().as_uri())
    folder = FOLDER / f"{package.version()}-{published.pinned.rpartition('#')[2][:32]}"
    if folder.is_dir():
        return folder

    FOLDER.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=FOLDER) as work:
        files, binaries = pathlib.Path(work, "files"), pathlib.Path(work, "binaries")
        dist.unpack(published.file(rf"plangate-.*-aws-{downloads.architecture()}\.tar\.gz"), files)
        release = Release.load(files)
        # The templates and the state machine come from the checkout.
        if (version := release.manifest["version"]) != package.version():
            raise DeployError(f"the release is {version}, but this checkout is {package.version()}: run `git checkout v{version}` first")

        for name in release.manifest["programs"]:
            if (files / f"{name}.zip").is_file():
                with zipfile.ZipFile(files / f"{name}.zip") as function:
                    downloads.write_program(binaries / f"plangate-fn-{name}", function.read("bootstrap"))
            else:
                downloads.write_program(binaries / name, (files / name).read_bytes())
        return binaries.rename(folder)


if __name__ == "__main__":
    errors.reported(lambda: print(unpack(sys.argv[1])))

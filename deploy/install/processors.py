"""The architecture of a new installation. The release decides it, because the installer's machine runs only the command line."""

import pathlib

from ci import install as downloads

from .. import DeployError, dist
from ..release import Release

# In the order of preference: one zone of us-east-1 runs no arm64 tasks.
ARCHITECTURES = ("x86_64", "arm64")


def _published(source: str | None) -> downloads.Published | None:
    """None for a checkout, for the folder of `make package`, and for what `dist.require` refuses."""
    if source is None or dist.checkout(source):
        return None
    if "://" in source:
        return downloads.Published.release(source)
    folder = pathlib.Path(source).resolve()
    return downloads.Published.release(folder.as_uri()) if folder.is_dir() and not (folder / "manifest.json").is_file() else None


def of_release(source: str | None) -> str:
    """A checkout is built for this machine."""
    if published := _published(source):
        for each in ARCHITECTURES:
            if any(name.endswith(f"-aws-{each}.tar.gz") for name in published.digests):
                return each
        raise DeployError(f"the release at {published.url} has no file named plangate-VERSION-aws-x86_64.tar.gz. Its files: "
                          f"{', '.join(published.digests) or 'none'}")
    if source and pathlib.Path(source, "manifest.json").is_file():
        return str(Release.load(source).manifest["architecture"])
    return downloads.architecture()


def require_command_line(source: str | None) -> None:
    """Refuses a release without a command line for this machine, so that nobody answers the questions in vain."""
    if published := _published(source):
        downloads.command_line(published)

"""Archives without dates and owners: the same files give the same bytes."""

import gzip
import pathlib
import tarfile
from collections.abc import Mapping, Sequence


def write(folder: pathlib.Path, name: str, files: Mapping[str, pathlib.Path], programs: Sequence[pathlib.Path] = ()) -> pathlib.Path:
    """Writes NAME.tar.gz into `folder`, with each file at its place below NAME."""
    path = folder / f"{name}.tar.gz"
    with open(path, "wb") as raw, gzip.GzipFile("", "wb", 6, raw, mtime=0) as packed, tarfile.open(fileobj=packed, mode="w") as archive:
        for place, source in sorted(files.items()):
            entry = tarfile.TarInfo(f"{name}/{place}")
            entry.size, entry.mode = source.stat().st_size, 0o755 if source in programs else 0o644
            with open(source, "rb") as content:
                archive.addfile(entry, content)
    return path

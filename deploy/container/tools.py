"""The layer of `image.tools`: the Debian packages of tools.lock, verified by their SHA-256 and unpacked without running anything."""

import concurrent.futures
import dataclasses
import io
import pathlib
import tarfile
from collections.abc import Iterator

from ci import install as downloads

from .. import DeployError
from ..account import say
from ..places import WORK
from ..release import digest
from . import oci

LOCK = pathlib.Path(__file__).with_name("tools.lock")
FOLDER = WORK / "tools/debian"
# Debian deletes a package from the first server when it publishes a newer version. The second keeps the archive of each day.
SERVERS = ("https://deb.debian.org/{archive}/{path}", "https://snapshot.debian.org/archive/{archive}/{time}/{path}")
UNUSED = ("usr/share/doc/", "usr/share/info/", "usr/share/lintian/", "usr/share/locale/", "usr/share/man/")
# The packages' installation scripts would create these.
LINKS = {"usr/bin/awk": "mawk", "usr/bin/which": "which.debianutils"}


@dataclasses.dataclass(frozen=True)
class Package:
    """A line of tools.lock."""

    sha256: str
    archive: str
    path: str
    # A moment at which the archive had the package.
    time: str

    @property
    def file(self) -> pathlib.Path:
        """Where its download is kept."""
        return FOLDER / f"{self.sha256}.deb"


def packages(architecture: str) -> list[Package]:
    """The pinned packages for an architecture, as OCI and Debian name it."""
    pinned = [Package(*line.split()) for line in LOCK.read_text().splitlines() if not line.startswith("#")]
    return [each for each in pinned if each.path.endswith((f"_{architecture}.deb", "_all.deb"))]


def download(architecture: str) -> list[Package]:
    """Downloads each package that is missing or differs from its pin. Returns all of them."""
    pinned = packages(architecture)
    if missing := [each for each in pinned if not (each.file.is_file() and digest(each.file) == each.sha256)]:
        say(f"downloading {len(missing)} Debian packages for `image.tools`")
        FOLDER.mkdir(parents=True, exist_ok=True)
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            list(pool.map(_download, missing))
    return pinned


def _download(package: Package) -> None:
    errors = []
    for server in SERVERS:
        try:
            package.file.write_bytes(downloads.fetch(server.format(**dataclasses.asdict(package)), package.sha256))
            return
        except downloads.DownloadError as error:
            errors.append(str(error))
    raise DeployError("\n".join(["a Debian package for `image.tools` could not be downloaded (docs/guides/programs.md#image):", *errors]))


def layer(architecture: str) -> bytes:
    """The files of all packages, as a compressed tar archive. It is kept, because each run of the installer needs it and unpacking is slow."""
    inputs = oci.digest(LOCK.read_bytes() + pathlib.Path(__file__).read_bytes()).removeprefix("sha256:")
    kept = FOLDER / f"{architecture}-{inputs}.tar.gz"
    if not kept.is_file():
        packed = oci.compress(_unpack(architecture))
        for outdated in FOLDER.glob(f"{architecture}-*"):
            outdated.unlink()
        (fresh := kept.with_suffix(".new")).write_bytes(packed)
        fresh.replace(kept)
    return kept.read_bytes()


def _unpack(architecture: str) -> bytes:
    plain, status = io.BytesIO(), b""
    with tarfile.open(fileobj=plain, mode="w") as target:
        for package in download(architecture):
            parts = dict(_parts(package.file.read_bytes()))
            with tarfile.open(fileobj=io.BytesIO(parts["data"]), mode="r|*") as source:
                _copy(source, target)
            with tarfile.open(fileobj=io.BytesIO(parts["control"])) as source:
                control = source.extractfile("./control") or io.BytesIO()
                status += control.read().rstrip() + b"\nStatus: install ok installed\n\n"

        for name, destination in LINKS.items():
            link = tarfile.TarInfo(name)
            link.type, link.linkname = tarfile.SYMTYPE, destination
            target.addfile(link)

        # Vulnerability scanners, such as ECR's, read the versions from this file.
        entry = tarfile.TarInfo("var/lib/dpkg/status")
        entry.size = len(status)
        target.addfile(entry, io.BytesIO(status))
    return plain.getvalue()


def _parts(package: bytes) -> Iterator[tuple[str, bytes]]:
    """The members of a .deb file, which is an `ar` archive, by their names without extensions."""
    offset = len(b"!<arch>\n")
    while offset < len(package):
        header, start = package[offset:offset + 60], offset + 60
        size = int(header[48:58])
        yield header[:16].decode().strip(" /").partition(".")[0], package[start:start + size]
        offset = start + size + size % 2


def _copy(source: tarfile.TarFile, target: tarfile.TarFile) -> None:
    """Everything belongs to root, and nothing is setuid or writable by others."""
    for entry in source:
        entry.name = entry.name.removeprefix("./")
        is_licence = entry.name.endswith("/copyright")
        if entry.name == "." or (entry.name.startswith(UNUSED) and not is_licence):
            continue
        if entry.islnk():
            entry.linkname = entry.linkname.removeprefix("./")
        entry.uid, entry.gid, entry.uname, entry.gname, entry.mode = 0, 0, "", "", entry.mode & 0o755
        target.addfile(entry, source.extractfile(entry) if entry.isfile() else None)

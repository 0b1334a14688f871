"""Writes an image as an OCI image layout. The same files give the same digest."""

import dataclasses
import gzip
import hashlib
import io
import json
import pathlib
import tarfile
from typing import Any

MANIFEST, CONFIG, LAYER = (f"application/vnd.oci.image.{kind}" for kind in ("manifest.v1+json", "config.v1+json", "layer.v1.tar+gzip"))
TAG = "runner"


def digest(content: bytes) -> str:
    """As descriptors write it."""
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def compress(plain: bytes) -> bytes:
    """With gzip, and without a date."""
    packed = io.BytesIO()
    with gzip.GzipFile("", "wb", 4, packed, mtime=0) as file:
        file.write(plain)
    return packed.getvalue()


@dataclasses.dataclass
class Image:
    """An image in a folder: layers are added, then it is finished."""

    folder: pathlib.Path
    # As OCI names it.
    architecture: str
    layers: list[dict[str, Any]] = dataclasses.field(default_factory=list)
    # The digests of the layers without compression.
    diff_ids: list[str] = dataclasses.field(default_factory=list)
    manifest: bytes = b""

    def blob(self, name: str) -> pathlib.Path:
        """The file with this digest."""
        (self.folder / "blobs/sha256").mkdir(parents=True, exist_ok=True)
        return self.folder / "blobs/sha256" / name.removeprefix("sha256:")

    def _store(self, kind: str, content: bytes) -> dict[str, Any]:
        self.blob(name := digest(content)).write_bytes(content)
        return {"mediaType": kind, "digest": name, "size": len(content)}

    def add(self, root: pathlib.Path, owners: dict[str, int]) -> None:
        """Adds a folder as a layer. Paths that `owners` does not name belong to root."""
        plain = io.BytesIO()
        with tarfile.open(fileobj=plain, mode="w") as archive:
            for path in sorted(root.rglob("*")):
                entry, content = tarfile.TarInfo(path.relative_to(root).as_posix()), b"" if path.is_dir() else path.read_bytes()
                entry.type, entry.size, entry.mode = tarfile.DIRTYPE if path.is_dir() else tarfile.REGTYPE, len(content), path.stat().st_mode & 0o755
                entry.uid = entry.gid = owners.get(f"/{entry.name}", 0)
                archive.addfile(entry, io.BytesIO(content))
        self.add_archive(compress(plain.getvalue()))

    def add_archive(self, packed: bytes) -> None:
        """Adds a compressed tar archive as a layer."""
        self.diff_ids.append(digest(gzip.decompress(packed)))
        self.layers.append(self._store(LAYER, packed))

    def finish(self, container: dict[str, Any]) -> None:
        """Writes configuration, manifest and index. `container` says how the image is started."""
        config = {"architecture": self.architecture, "os": "linux", "config": container, "rootfs": {"type": "layers", "diff_ids": self.diff_ids}}
        manifest = {"schemaVersion": 2, "mediaType": MANIFEST, "config": self._store(CONFIG, json.dumps(config).encode()), "layers": self.layers}
        self.manifest = json.dumps(manifest).encode()
        named = {**self._store(MANIFEST, self.manifest), "annotations": {"org.opencontainers.image.ref.name": TAG}}
        (self.folder / "index.json").write_text(json.dumps({"schemaVersion": 2, "manifests": [named]}))
        (self.folder / "oci-layout").write_text(json.dumps({"imageLayoutVersion": "1.0.0"}))

"""Images that are pushed through the API of ECR.

AWS: parts follow each other, all but the last have 5 MiB or more, a layer has the digest that it is completed with, and a manifest needs its layers. The
emulator keeps nothing and accepts everything. A pushed image is unpacked for the stand-in of Docker. Its processes see this machine's files, so
`runner.json` gets the paths that the files have here, the emulator's address, and the stack's folder `mirror` in place of the registries.
"""

import base64
import hashlib
import json
import os
import pathlib
import tarfile
from typing import Any

from ministack.core.responses import error_response_json, json_response
from ministack.services import ecr

SMALLEST_PART = 5 << 20
_parts: dict[str, list[bytes]] = {}
_put_image = ecr._put_image


def install() -> None:
    """Puts the supplements in place."""
    ecr._upload_layer_part, ecr._complete_layer_upload = upload_layer_part, complete_layer_upload
    ecr._batch_check_layer_availability, ecr._put_image = batch_check_layer_availability, put_image


def _blob(data: dict[str, Any], digest: str) -> pathlib.Path:
    return pathlib.Path("layers", data["repositoryName"], digest)


def batch_check_layer_availability(data: dict[str, Any]) -> Any:
    """BatchCheckLayerAvailability."""
    there = [each for each in data["layerDigests"] if _blob(data, each).exists()]
    return json_response({"layers": [{"layerDigest": each, "layerAvailability": "AVAILABLE"} for each in there],
                          "failures": [{"layerDigest": each, "failureCode": "MissingLayerDigest"} for each in data["layerDigests"] if each not in there]})


def upload_layer_part(data: dict[str, Any]) -> Any:
    """UploadLayerPart."""
    parts, part = _parts.setdefault(data["uploadId"], []), base64.b64decode(data["layerPartBlob"])
    first = sum(map(len, parts))
    if (data["partFirstByte"], data["partLastByte"]) != (first, first + len(part) - 1):
        return error_response_json("InvalidLayerPartException", "The part does not follow the last one", 400)
    parts.append(part)
    return json_response({"uploadId": data["uploadId"], "lastByteReceived": data["partLastByte"]})


def complete_layer_upload(data: dict[str, Any]) -> Any:
    """CompleteLayerUpload."""
    parts = _parts.pop(data["uploadId"], [])
    path = _blob(data, f"sha256:{hashlib.sha256(b''.join(parts)).hexdigest()}")
    for error, happened in (("EmptyUpload", not parts), ("LayerPartTooSmall", any(len(part) < SMALLEST_PART for part in parts[:-1])),
                            ("InvalidLayer", [path.name] != data["layerDigests"]), ("LayerAlreadyExists", path.exists())):
        if happened:
            return error_response_json(f"{error}Exception", "The layer was not stored", 400)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(b"".join(parts))
    return json_response({"uploadId": data["uploadId"], "layerDigest": path.name})


def put_image(data: dict[str, Any]) -> Any:
    """PutImage."""
    manifest, digest = json.loads(data["imageManifest"]), f"sha256:{hashlib.sha256(data['imageManifest'].encode()).hexdigest()}"
    images = ecr._images.get(data["repositoryName"]) or []
    for error, happened in (("LayersNotFound", not all(_blob(data, each["digest"]).exists() for each in (manifest["config"], *manifest["layers"]))),
                            ("ImageDigestDoesNotMatch", data.get("imageDigest", digest) != digest),
                            ("ImageAlreadyExists", any(each["imageDigest"] == digest and data.get("imageTag") in each["imageTags"] for each in images))):
        if happened:
            return error_response_json(f"{error}Exception", "The image was not stored", 400)
    root = pathlib.Path(os.environ["LOCAL_IMAGES"], digest.removeprefix("sha256:"))
    with tarfile.open(_blob(data, manifest["layers"][-1]["digest"])) as layer:
        # Debian 12's Python has no filters. The layer is the one that our installer has just built.
        layer.extraction_filter = getattr(tarfile, "data_filter", None)
        layer.extractall(root)
    if (path := root / "plangate/runner.json").is_file():
        settings = json.loads(path.read_text())
        for program in (*settings["engines"], *settings["programs"]):
            program["path"] = f"{root}{program['path']}"
        (mirror := pathlib.Path("mirror").resolve()).mkdir(exist_ok=True)
        settings.update(work_root=f"{root}{settings['work_root']}", own_disk=False, provider_mirror=str(mirror),
                        endpoint_url=f"http://127.0.0.1:{os.environ['GATEWAY_PORT']}")
        path.write_text(json.dumps(settings))
    return _put_image(data)

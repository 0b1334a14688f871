"""Pushes an image through the API of ECR."""

import contextlib
import json
import math
import pathlib
from typing import Any

from ..account import Account, say
from ..settings import Settings
from . import oci


def name(account: Account, settings: Settings, image: oci.Image) -> str:
    """How a task definition names the image."""
    domain = "amazonaws.com.cn" if account.partition == "aws-cn" else "amazonaws.com"
    return f"{account.number}.dkr.ecr.{account.region}.{domain}/{settings.repository}@{oci.digest(image.manifest)}"


def push(account: Account, settings: Settings, image: oci.Image) -> str:
    """Creates the repository if it is missing, and uploads what it lacks. Returns the image's name."""
    ecr, repository, manifest, digest = account.client("ecr"), settings.repository, json.loads(image.manifest), oci.digest(image.manifest)
    with contextlib.suppress(ecr.exceptions.RepositoryAlreadyExistsException):
        ecr.create_repository(repositoryName=repository, imageTagMutability="IMMUTABLE", imageScanningConfiguration={"scanOnPush": True},
                              tags=[{"Key": key, "Value": value} for key, value in settings.gate_tags.items()])
    missing = []
    for blob in dict.fromkeys(each["digest"] for each in (*manifest["layers"], manifest["config"])):
        found = ecr.batch_check_layer_availability(repositoryName=repository, layerDigests=[blob])["layers"]
        if not any(each.get("layerAvailability") == "AVAILABLE" for each in found):
            missing.append(blob)
    if missing:
        say(f"pushing the runner image, {math.ceil(sum(image.blob(blob).stat().st_size for blob in missing) / 1e6)} MB")
    for blob in missing:
        _upload(ecr, repository, image.blob(blob), blob)
    # With a tag, because lifecycle policies often delete images without one.
    with contextlib.suppress(ecr.exceptions.ImageAlreadyExistsException, ecr.exceptions.ImageTagAlreadyExistsException):
        ecr.put_image(repositoryName=repository, imageManifest=image.manifest.decode(), imageManifestMediaType=oci.MANIFEST, imageDigest=digest,
                      imageTag=f"{settings.stack}-{digest[7:23]}")
    return name(account, settings, image)


def _upload(ecr: Any, repository: str, path: pathlib.Path, digest: str) -> None:
    begun = ecr.initiate_layer_upload(repositoryName=repository)
    upload = {"repositoryName": repository, "uploadId": begun["uploadId"]}
    with open(path, "rb") as file:
        while part := file.read(begun["partSize"]):
            ecr.upload_layer_part(**upload, partFirstByte=file.tell() - len(part), partLastByte=file.tell() - 1, layerPartBlob=part)
    with contextlib.suppress(ecr.exceptions.LayerAlreadyExistsException):
        ecr.complete_layer_upload(**upload, layerDigests=[digest])

"""Takes the layers of a base image from a public registry, or from ECR. Everything is compared with its digest."""

import json
import re
import urllib.error
import urllib.parse
import urllib.request

from ci import install as downloads

from .. import DeployError
from ..account import Account
from . import oci

ACCEPTED = (oci.MANIFEST, "application/vnd.oci.image.index.v1+json", "application/vnd.docker.distribution.manifest.v2+json",
            "application/vnd.docker.distribution.manifest.list.v2+json")
DOCKER_LAYER = "application/vnd.docker.image.rootfs.diff.tar.gzip"


class Repository:
    """One repository of a registry."""

    def __init__(self, name: str, account: Account) -> None:
        host, _, self.path = name.partition("/")
        scheme = "http" if host.partition(":")[0] == "127.0.0.1" else "https"
        self.url, self.authorization = f"{scheme}://{'registry-1.docker.io' if host == 'docker.io' else host}/v2/{self.path}", ""
        if re.fullmatch(rf"\d{{12}}\.dkr\.ecr\.{account.region}\.amazonaws\.com(\.cn)?", host):
            self.authorization = f"Basic {account.client('ecr').get_authorization_token()['authorizationData'][0]['authorizationToken']}"

    def _read(self, path: str) -> bytes:
        request = urllib.request.Request(f"{self.url}/{path}", headers={"Accept": ", ".join(ACCEPTED)})
        if self.authorization:  # registries redirect to a store, which must not get it
            request.add_unredirected_header("Authorization", self.authorization)
        with downloads.observed("registry:GET"), urllib.request.urlopen(request, timeout=60, context=downloads.tls()) as answer:
            return bytes(answer.read())

    def get(self, kind: str, digest: str) -> bytes:
        """One of its `manifests` or `blobs`."""
        try:
            content = self._read(f"{kind}/{digest}")
        except urllib.error.HTTPError as error:
            challenge = error.headers.get("WWW-Authenticate", "")
            if error.code != 401 or not challenge.startswith("Bearer "):
                raise
            # Public images need a token, too.
            asked = {"scope": f"repository:{self.path}:pull", **dict(re.findall(r'(\w+)="([^"]*)"', challenge))}
            if not (realm := asked.pop("realm")).startswith(("https://", self.url.partition("v2/")[0])):
                raise
            address = f"{realm}?{urllib.parse.urlencode(asked)}"
            with downloads.observed("registry:GET"), urllib.request.urlopen(address, timeout=60, context=downloads.tls()) as answer:
                given = json.load(answer)
            self.authorization = f"Bearer {given.get('token') or given['access_token']}"
            content = self._read(f"{kind}/{digest}")
        if oci.digest(content) != digest:
            raise DeployError(f"{self.url} returned content that does not match the digest {digest}. Do not use this registry")
        return content


def add(image: oci.Image, reference: str, account: Account) -> None:
    """Adds the layers of REGISTRY/NAME@DIGEST. Its user, variables and entry point are not taken over."""
    name, _, digest = reference.partition("@")
    repository = Repository(re.sub(r":[\w.-]+$", "", name), account)
    wrong = DeployError(f"the base image {reference} is not available for linux/{image.architecture}. Set `image.base` to an image that is")

    def fits(platform: dict[str, str]) -> bool:
        return (platform.get("os"), platform.get("architecture")) == ("linux", image.architecture)

    try:
        manifest = json.loads(repository.get("manifests", digest))
        if "manifests" in manifest:
            if not (chosen := [each for each in manifest["manifests"] if fits(each.get("platform", {}))]):
                raise wrong
            manifest = json.loads(repository.get("manifests", chosen[0]["digest"]))
        config = json.loads(repository.get("blobs", manifest["config"]["digest"]))
        if not fits(config):
            raise wrong
        for layer in manifest["layers"]:
            path = image.blob(layer["digest"])
            if not path.is_file() or oci.digest(path.read_bytes()) != layer["digest"]:
                path.write_bytes(repository.get("blobs", layer["digest"]))
            image.layers.append({"mediaType": layer["mediaType"].replace(DOCKER_LAYER, oci.LAYER), "digest": layer["digest"], "size": layer["size"]})
        image.diff_ids += config["rootfs"]["diff_ids"]
    except (OSError, ValueError, KeyError) as error:
        raise DeployError(f"{reference} cannot be read ({error}). `image.base` has to be public, or in ECR in {account.region}") from None

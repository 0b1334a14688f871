"""umoci unpacks the image that ECR has received, and a run plans in it as Fargate would start it."""

import io
import json
import os
import re
import shutil
import subprocess
import tarfile
from types import SimpleNamespace

import pytest

import served
from deploy import DeployError, image
from deploy.account import Account
from deploy.container import base, ecr, oci
from deploy.release import Release
from deploy.settings import parse
from gate import World
from local import deploy, programs
from local.stack import REGION, Stack

ARCHITECTURE = deploy.ARCHITECTURE.replace("x86_64", "amd64")


class Registry(served.Files):
    """Like public registries, it wants a token that anybody gets."""

    def do_GET(self):
        if self.path.startswith("/token?") or self.headers.get("Authorization") == "Bearer anybody":
            self.path = re.sub("^/v2/team/base/(manifests|blobs)", "", self.path)
            return super().do_GET()
        self.send_response(401)
        self.send_header("WWW-Authenticate", f'Bearer realm="http://{self.headers["Host"]}/token",service="test"')
        return self.end_headers()


def publish_base(folder, files):
    """An image with these files of this machine, for two architectures. Returns the digests of its index and its layer."""
    def blob(content):
        content = content if isinstance(content, bytes) else json.dumps(content).encode()
        (folder / oci.digest(content)).write_bytes(content)
        return {"digest": oci.digest(content), "size": len(content)}

    plain = io.BytesIO()
    with tarfile.open(fileobj=plain, mode="w", dereference=True) as archive:
        for path in files:
            archive.add(path)
    (folder / "token").write_text('{"token": "anybody"}')
    layer, platform = blob(plain.getvalue()), {"os": "linux", "architecture": ARCHITECTURE}
    config = blob({**platform, "config": {"User": "root", "Cmd": ["sh"]}, "rootfs": {"diff_ids": [layer["digest"]]}})
    manifest = blob({"config": config, "layers": [{**layer, "mediaType": oci.LAYER.removesuffix("+gzip")}]})
    return blob({"manifests": [{**blob({}), "platform": {**platform, "architecture": "s390x"}}, {**manifest, "platform": platform}]})["digest"], layer["digest"]


def test_a_base_image_has_to_be_the_one_of_its_digest(tmp_path):
    with served.serve(tmp_path, Registry) as url:
        index, layer = publish_base(tmp_path, [])
        (tmp_path / layer).write_text("another")
        for architecture, reason in ((ARCHITECTURE, "does not match the digest"), ("riscv64", "is not available for linux/riscv64")):
            with pytest.raises(DeployError, match=reason):
                base.add(oci.Image(tmp_path / "image", architecture), f"{url[7:]}/team/base:1@{index}", SimpleNamespace(region=REGION))
    with pytest.raises(DeployError, match="a tag can"):
        parse({"region": REGION, "stack": "gate", "parameters": {}, "image": {"base": "docker.io/library/python:3"}})


@pytest.mark.stack
def test_a_plan_runs_in_the_unpacked_image_as_its_user_with_a_read_only_root(tmp_path, monkeypatch):
    if not shutil.which("umoci") or subprocess.run(["unshare", "--mount", "true"], capture_output=True).returncode:
        pytest.skip("needs umoci, and the right to mount")
    monkeypatch.setattr(image, "FOLDER", tmp_path)
    runner, engine = programs.stripped(deploy.binary("plangate-runner", "dev")), deploy.find_engine()
    # A development build needs libraries. They come with the base image, like a team's programs.
    libraries = re.findall(r"(/\S+) \(0x", subprocess.run(["ldd", runner, "/bin/sh", "/usr/bin/id"], capture_output=True, text=True).stdout)
    with Stack.start(f"image-{os.getpid()}") as stack, served.serve(tmp_path / "registry", Registry) as url:
        gate, account = deploy.deploy_gate(stack), Account(stack.session())
        index, _ = publish_base(tmp_path / "registry", {*libraries, "/etc/ld.so.cache", "/bin/sh", "/usr/bin/id"})
        settings = parse({"region": REGION, "stack": "plangate", "parameters": {}, "image": {"base": f"{url[7:]}/team/base@{index}"}})
        written = image.write(account, settings, Release(runner.parent, {"architecture": deploy.ARCHITECTURE, "version": "1"}), gate.outputs,
                              [{"name": engine.name, "version": engine.version, "file": engine.path, "sha256": engine.sha256}], endpoint_url=stack.endpoint)
        assert ecr.push(account, settings, written) == ecr.push(account, settings, written)
        for layer in written.layers:
            shutil.copy(stack.directory / "layers/plangate-runner" / layer["digest"], written.blob(layer["digest"]))
        subprocess.run(["umoci", "unpack", "--image", f"{written.folder}:{oci.TAG}", tmp_path / "bundle"], check=True)
        process, root = json.loads((tmp_path / "bundle/config.json").read_text())["process"], tmp_path / "bundle/rootfs"
        assert (process["user"]["uid"], process["user"]["gid"], process["args"]) == (65532, 65532, [image.RUNNER])
        assert ((root / "tmp").stat().st_uid, (root / "tmp").stat().st_mode & 0o777) == (65532, 0o755)
        for folder in ("proc", "dev", "open"):
            (root / folder).mkdir()
        (root / "open").chmod(0o777)
        (root / "dev/null").touch()
        start = stack.images / "plangate-runner/runner"
        start.unlink()
        start.write_text(f"""#!/bin/sh
exec unshare --mount --pid --fork sh -ec '
mount --bind {root} {root}; mount --bind {root}{image.HOME} {root}{image.HOME}; mount -t proc proc {root}/proc; mount --bind /dev/null {root}/dev/null
mount -t tmpfs -o uid=65532,mode=755 tmpfs {root}/tmp; mount -o remount,bind,ro {root}; exec chroot --userspec=65532:65532 {root} {image.RUNNER}'
""")
        start.chmod(0o755)
        shop = World(stack, gate).workspace(tmp_path / "shop")
        command = "test $(id -u) = 65532 && ! (echo >/open/file) && echo >/tmp/file"
        shop.configure(f'resource "terraform_data" "who" {{\n  provisioner "local-exec" {{\n    command = "{command}"\n  }}\n}}\n', "who.tf")
        shop.applied()

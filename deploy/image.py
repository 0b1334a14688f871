"""Builds the runner image for one installation: `make image`. With PUSH=1, also pushes it to ECR.

    python -m deploy.image SETTINGS [--release FOLDER] [--push]

The image is the runner, the engines and programs of the settings, certificates, time zones, and `runner.json` with the addresses and the public order keys of
the gate's stack. It needs no container tool.
"""

import argparse
import base64
import json
import pathlib
import shutil
import zoneinfo
from typing import Any

from . import DeployError, changes, elf, errors
from .account import Account, say
from .container import base, ecr, oci, tools
from .container.engines import provide
from .package import OUT
from .places import WORK
from .release import Release, digest
from .settings import Settings, load, save

USER, HOME, RUNNER = 65532, "/var/lib/plangate", "/plangate/runner"
# The folders that a task can write: the volumes of infra/gate/runner.yaml.
VOLUMES = (HOME, "/tmp")
FOLDER = WORK / "image"
LIMITS = {
    "plan_seconds": 3000, "apply_seconds": 3000, "bundle_files": 10_000, "bundle_bytes": 100 << 20, "document_bytes": 256 << 20,
    "artifact_bytes": 256 << 20, "log_bytes": 32 << 20, "grace_seconds": 100,
}
CERTIFICATES = ("/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/cert.pem")
PROGRAM = {"opentofu": "tofu", "terraform": "terraform"}


def order_keys(outputs, kms, retired=()):
    """The keys of apply orders that an image accepts, those of the gate, and those that it knows as retired."""
    accepted = [outputs[name] for name in ("OrderKeyArn", "OtherOrderKeyArn") if name in outputs]
    return [{"key_id": key, "public_key_pem": pem(kms.get_public_key(KeyId=key)["PublicKey"]), "state": "retired" if key in retired else "accepted"}
            for key in dict.fromkeys([*accepted, *retired])]


def pem(der):
    """A public key, as KMS gives it, in PEM."""
    text = base64.b64encode(der).decode()
    lines = [text[place:place + 64] for place in range(0, len(text), 64)]
    return "\n".join(["-----BEGIN PUBLIC KEY-----", *lines, "-----END PUBLIC KEY-----", ""])


def configuration(outputs, region, engines, keys, limits=None, **more):
    """What stands in `runner.json`: `engines` with the paths that they have in the image, `more` for where that is none."""
    return {"schema": "plangate.runner.v1", "region": region, "exchange_bucket": outputs["ExchangeBucket"], "document_key": outputs["DocumentKeyArn"],
            "endpoint_url": None, "engines": engines, "provider_mirror": None, "work_root": HOME, "engine_user": None, "order_keys": keys,
            "limits": {**LIMITS, **(limits or {})}, **more}


def lay_out(context, runner, architecture, engines, certificates, configure, programs=(), has_base=False):
    """Lays out the files of the image; gives the engines as NAME:VERSION:SHA256. `configure` makes `runner.json` of the engines
    and the programs.

    Refuses a program that is another than the settings say, or that could not run where there is nothing else.
    """
    require_runner(runner, architecture, programs, has_base)
    require_contents(engines, architecture, programs, has_base)
    root = context / "rootfs"
    shutil.rmtree(root, ignore_errors=True)
    for folder in ("plangate", "etc/ssl/certs", "opt/engines", HOME[1:], "tmp"):
        (root / folder).mkdir(parents=True)
    (root / HOME[1:] / ".keep").touch()
    shutil.copyfile(runner, root / RUNNER[1:])
    told, carried = [], []
    for engine in engines:
        path = f"opt/engines/{engine['name']}-{engine['version']}/{PROGRAM[engine['name']]}"
        (root / path).parent.mkdir()
        shutil.copyfile(engine["file"], root / path)
        told.append({"name": engine["name"], "version": engine["version"], "path": f"/{path}", "sha256": engine["sha256"]})
    for program in programs:
        (root / program["path"][1:]).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(program["file"], root / program["path"][1:])
        carried.append({"path": program["path"], "sha256": program["sha256"]})
    executable = {root / path[1:] for path in (RUNNER, *(each["path"] for each in [*told, *carried]))}
    shutil.copyfile(certificates, root / "etc/ssl/certs/ca-certificates.crt")
    copy_time_zones(root / "usr/share/zoneinfo")
    (root / "etc/passwd").write_text(f"runner:x:{USER}:{USER}::{HOME}:/nonexistent\n")
    (root / "etc/group").write_text(f"runner:x:{USER}:\n")
    (root / "plangate/runner.json").write_text(json.dumps(configure(told, carried), indent=2) + "\n")
    for path in root.rglob("*"):
        path.chmod(0o755 if path.is_dir() or path in executable else 0o644)
    return ",".join(f"{each['name']}:{each['version']}:{each['sha256']}" for each in told)


def require_runner(runner: pathlib.Path, architecture: str, programs: list[dict[str, str]], has_base: bool) -> None:
    """Refuses a runner that could not start in the image."""
    advice = "set `image.base` to an image that provides what is missing, or build a static release with `make package`"
    _program(runner, architecture, None if has_base else programs, advice)


def require_contents(engines: list[dict[str, Any]], architecture: str, programs: list[dict[str, str]], has_base: bool) -> None:
    """Refuses engines and programs that are others than the settings say, or that could not start in the image."""
    if not engines:
        raise DeployError("the settings file lists no OpenTofu or Terraform version: add one to `image.engines`")
    for each in [*engines, *programs]:
        label = each.get("path") or f"{each['name']} {each['version']}"
        if digest(each["file"]) != each["sha256"]:
            raise DeployError(f"{each['file']} has the SHA-256 {digest(each['file'])}, which differs from the `sha256` of {label} in the settings file")
        _program(each["file"], architecture, None if has_base else programs)


def certificates() -> str:
    """This machine's bundle of certificates."""
    for path in CERTIFICATES:
        if pathlib.Path(path).is_file():
            return path
    raise DeployError("this machine has no CA certificate bundle to copy into the runner image. On Debian or Ubuntu: apt-get install ca-certificates")


def copy_time_zones(folder: pathlib.Path) -> None:
    """Copies this machine's time zones. Without them, some providers refuse a name like Europe/Berlin."""
    names = zoneinfo.available_timezones() - {"localtime"}
    sources = {name: path for directory in reversed(zoneinfo.TZPATH) for name in names if (path := pathlib.Path(directory, name)).is_file()}
    if not sources:
        say("note: this machine has no time zone data to copy into the runner image. On Debian or Ubuntu: apt-get install tzdata")
    for name, source in sources.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(source, folder / name)


def _program(source, architecture, programs, advice="use a statically linked build"):
    """Checks a program for the image, where there is no library, and a loader only among `programs`. None: the base image brings them."""
    found = elf.read(source)
    if found.architecture != architecture:
        raise DeployError(f"{source} is built for {found.architecture}, but the runner image is for {architecture}")
    if programs is not None and found.libraries:
        raise DeployError(f"{source} needs shared libraries ({', '.join(found.libraries)}), but the runner image has none: {advice}")
    if programs is not None and found.loader and found.loader not in [program["path"] for program in programs]:
        entry = {"path": found.loader, "file": found.loader, "sha256": digest(found.loader) if pathlib.Path(found.loader).is_file() else "..."}
        raise DeployError(f"{source} needs a dynamic loader, but the runner image has none: {advice}, or add this to `image.programs`: {json.dumps(entry)}")


def write(account: Account, settings: Settings, release: Release, outputs: dict[str, str], engines: list[dict[str, Any]], **more: Any) -> oci.Image:
    """Writes the image for the stack with these outputs. `more` are further fields of `runner.json`."""
    keys = order_keys(outputs, account.client("kms"), settings.image.get("retired_order_keys", ()))
    context, architecture = FOLDER / settings.stack, release.manifest["architecture"]
    named = lay_out(
        context, release.folder / "plangate-runner", architecture, engines, certificates(),
        # Each task has a disk of its own, so that a workspace's runs can all have the same path.
        lambda engines, programs: configuration(outputs, settings.region, engines, keys, settings.image.get("limits"), programs=programs, own_disk=True, **more),
        settings.image.get("programs", []), settings.image_has_libraries)
    image = oci.Image(context / "oci", architecture.replace("x86_64", "amd64"))
    if "base" in settings.image:
        base.add(image, settings.image["base"], account)
    if settings.image.get("tools"):
        image.add_archive(tools.layer(image.architecture))
    # The task's volumes get the owner of these folders, because the image declares them as volumes.
    image.add(context / "rootfs", dict.fromkeys(VOLUMES, USER))
    labels = {"org.opencontainers.image.title": "plangate-runner", "org.opencontainers.image.version": release.manifest["version"], "plangate.engines": named}
    image.finish({"User": f"{USER}:{USER}", "Entrypoint": [RUNNER], "WorkingDir": HOME, "Volumes": {path: {} for path in VOLUMES}, "Labels": labels})
    return image


def main():
    """The command line."""
    parser = argparse.ArgumentParser(prog="python -m deploy.image", description=__doc__.splitlines()[0])
    parser.add_argument("settings", type=pathlib.Path)
    parser.add_argument("--release", type=pathlib.Path, default=OUT, help="the release directory")
    parser.add_argument("--push", action="store_true", help="push the image to the account's ECR repository")
    arguments = parser.parse_args()
    settings, release = load(arguments.settings), Release.load(arguments.release)
    account = Account.of(settings.region)
    found = changes.describe(account.client("cloudformation"), settings.stack)
    if found is None or not found.get("Outputs"):
        raise DeployError(f"there is no {'complete ' if found else ''}stack `{settings.stack}`: run `plangate-install` first, because the runner image contains "
                          "the stack's resource names and public keys")
    engines = provide(settings.image.get("engines", []), release.manifest["architecture"])
    save(settings, arguments.settings)
    image = write(account, settings, release, changes.outputs(found), engines)
    say(f"wrote {image.folder}")
    if arguments.push:
        say(f"pushed the image {ecr.push(account, settings, image)}")


if __name__ == "__main__":
    errors.reported(main)

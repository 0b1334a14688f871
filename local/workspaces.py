"""Creates and updates the workspaces of a `deploy.json` in the sandbox of `make up`, with the installer's own code."""

import contextlib
import dataclasses
import hashlib
import json
import os
import pathlib
import shutil
import tempfile
from collections.abc import Iterator

from deploy import DeployError, dist, errors, settings, template, workspace_fields
from deploy.account import Account
from deploy.install import steps, workspaces
from deploy.journal import Journal
from deploy.release import Release

from . import deploy, engines, play, profiles, shop
from .stack import REGION, ROOT, StackError

GRANTED = ["read", "read-logs", "read-outputs", "propose", "destroy", "approve"]


@contextlib.contextmanager
def _release() -> Iterator[Release]:
    """A release that has only the template of workspaces."""
    with tempfile.TemporaryDirectory(prefix="plangate-release-") as name:
        template = pathlib.Path(shutil.copy(ROOT / "infra/workspace.yaml", name))
        (template.parent / "manifest.json").write_text(hashlib.sha256(template.read_bytes()).hexdigest())
        yield Release(template.parent, {"version": "sandbox"})


def install(told: settings.Settings, path: pathlib.Path) -> dict[str, str]:
    """Takes the installer's step for workspaces, with the credentials of the environment. Returns the ids by name."""
    account = Account.of(REGION, 0.1)
    account.code_bucket(told.stack)
    with _release() as release:
        one = steps.Installation(account, told, release, [], Journal(account, told.stack), path)
        found, skipped = workspaces.find(account, told, release, one.administrator())
        # The installer skips `shop` and the workspaces of `make workspace`, which matters only if the settings have the same name.
        workspaces.report_skipped([each for each in skipped if each.name in told.workspaces])

        one.workspaces = [each for each in found if each.name in told.workspaces]
        one.all_workspaces()
    return {each.name: each.identity for each in one.workspaces}


def _for_sandbox(gate: deploy.Gate, path: pathlib.Path) -> settings.Settings:
    """The workspaces of the file, with the sandbox's people and roles where it names none."""
    written = settings.read(path)
    if not isinstance(written, dict):
        raise DeployError(f"{path} is not a JSON object")
    told = settings.parse({**written, "region": REGION, "stack": gate.name, "parameters": {}}, str(path))

    # CloudFormation refuses an unknown parameter, and the emulator does not.
    declared = template.read((ROOT / "infra/workspace.yaml").read_text())["Parameters"]
    if unknown := [each for name in told.workspaces for each in told.workspace(name).get("parameters", {}) if each not in declared]:
        raise DeployError(f"{path}: `{unknown[0]}` is not a known workspace parameter (docs/reference/parameters.md)")

    engines.provide(gate, {name: told.workspace(name)["engine"] for name in told.workspaces})
    parameters = {**play.ROLES, "AdoptPrincipalArns": gate.administrator, "BreakGlassPermissionSet": profiles.BREAK_GLASS}
    return dataclasses.replace(told, slack={}, workspace_defaults=workspace_fields.with_defaults({"parameters": parameters}, told.workspace_defaults))


def main() -> None:
    """The command line."""
    path = settings.parser_for_make("local.workspaces").parse_args().settings
    try:
        gate = play.running()
        for name in ("AWS_PROFILE", "AWS_CONFIG_FILE", "AWS_SESSION_TOKEN"):
            os.environ.pop(name, None)
        os.environ.update(gate.stack.environment())
        dist.PROGRAM = deploy.binary("plangate", "dev")

        ids = install(_for_sandbox(gate, path), path)
        for person in (*shop.PEOPLE, "administrator"):
            play.put(gate, "grant", f"{person}-in-all", {"person": person, "workspaces": ["*"], "actions": GRANTED})
    except StackError as error:
        raise DeployError(str(error)) from None
    print(f"\nReady: {json.dumps(ids, indent=2)}")


if __name__ == "__main__":
    errors.reported(main)

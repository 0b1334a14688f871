"""`plangate-install` in the sandbox of `make up`: the installer's own steps for the workspaces of a `deploy.json`, and for their secrets."""

import argparse
import contextlib
import dataclasses
import hashlib
import json
import os
import pathlib
import shutil
import sys
import tempfile
from collections.abc import Iterator
from typing import Any

from deploy import DeployError, beside, dist, errors, new_installation, secret, settings, template, workspace_fields
from deploy.account import Account
from deploy.install import backend_grants, checkout, first_plans, missing_values, renames, to_do, workspaces
from deploy.install.installation import Installation
from deploy.install.new_root import request
from deploy.install.new_root import steps as new_root
from deploy.journal import Journal
from deploy.release import Release

from . import deploy, engines, play, profiles, shop
from .github_beside import HOST, REPOSITORY
from .slack import CHANNEL
from .stack import REGION, ROOT, StackError

GRANTED = ["read", "read-logs", "read-outputs", "propose", "destroy", "approve"]
IGNORED = ("people", "bots")
# Those of docs/guides/console.md. Most other parameters name something that the sandbox has chosen itself.
CONSOLE_PARAMETERS = ("Console", "ConsoleLogs", "ConsoleErrors", "ConsoleDecisions", "ConsoleActions")


@contextlib.contextmanager
def _release() -> Iterator[Release]:
    """A release that has only the template of workspaces."""
    with tempfile.TemporaryDirectory(prefix="plangate-release-") as name:
        template = pathlib.Path(shutil.copy(ROOT / "infra/workspace.yaml", name))
        (template.parent / "manifest.json").write_text(hashlib.sha256(template.read_bytes()).hexdigest())
        yield Release(template.parent, {"version": "sandbox"})


def install(told: settings.Settings, path: pathlib.Path, asks: bool = False) -> dict[str, str]:
    """Takes the installer's step for workspaces, with the credentials of the environment. Returns the ids by name."""
    return {each.name: each.identity for each in deploy_workspaces(told, path, asks).workspaces}


def deploy_workspaces(told: settings.Settings, path: pathlib.Path, asks: bool = False) -> Installation:
    """The same. Returns the installation, in which the first plans are due."""
    account = Account.of(REGION, 0.1)
    account.code_bucket(told.stack)
    with _release() as release:
        one = Installation(account, told, release, [], Journal(account, told.stack), path)
        skipped = one.find_workspaces(asks)
        # The installer skips `shop` and the workspaces of `make workspace`, which matters only if the settings have the same name.
        workspaces.report_skipped([each for each in skipped if each.name in told.workspaces])

        one.workspaces = [each for each in one.workspaces if each.name in told.workspaces]
        if problems := dict.fromkeys(problem for each in one.workspaces for problem in backend_grants.unusable_keys(account, each)):
            raise DeployError("\n".join(problems))
        for each in (each for each in one.workspaces if each.is_being_renamed):
            print(f"renaming `{each.told['renamed_from']}` to `{each.name}`. Use the new name in plangate.yaml too")
        first_plans.mark_due(one)
        one.all_workspaces()
        renames.remember(told, one.journal)
    return one


def _checkout() -> checkout.Checkout | None:
    """The remote of a clone is a directory, so every checkout here stands for the sandbox's one repository."""
    here = checkout.without_remote()
    return dataclasses.replace(here, repository=f"{HOST}/{REPOSITORY}", origin=f"https://{HOST}") if here else None


def add_roots(told: settings.Settings, path: pathlib.Path, requested: request.Request, yes: bool) -> dict[str, str]:
    """Takes the step of `--new-root`. Returns the new ids by name."""
    new_root.require_merged_settings(path, [])
    account = Account.of(REGION, 0.1)
    with _release() as release:
        one = Installation(account, told, release, [], Journal(account, told.stack), path)
        new_root.add(one, requested, yes)
    print("\n".join(to_do.show(one.to_do)))
    return {each.name: each.identity for each in one.workspaces}


def _read(gate: deploy.Gate, path: pathlib.Path) -> tuple[dict[str, Any], settings.Settings]:
    """The file, and its settings for this installation."""
    written = settings.read(path)
    if not isinstance(written, dict):
        raise DeployError(f"{path} is not a JSON object")
    return written, settings.parse({**written, "region": REGION, "stack": gate.name, "parameters": {}}, str(path))


def _for_sandbox(gate: deploy.Gate, path: pathlib.Path) -> settings.Settings:
    """The workspaces of the file, with the sandbox's people and roles where it names none."""
    _, told = _read(gate, path)

    # CloudFormation refuses an unknown parameter, and the emulator does not.
    declared = template.declared(ROOT / "infra/workspace.yaml")
    if unknown := [each for name in told.workspaces for each in told.workspace(name).get("parameters", {}) if each not in declared]:
        raise DeployError(f"{path}: `{unknown[0]}` is not a known workspace parameter (docs/reference/parameters.md)")

    engines.provide(gate, {name: told.workspace(name)["engine"] for name in told.workspaces})
    parameters = {**play.ROLES, "AdoptPrincipalArns": gate.administrator, "BreakGlassPermissionSet": profiles.BREAK_GLASS}
    defaults = workspace_fields.with_defaults({"parameters": parameters}, told.workspace_defaults)
    # The fake Slack has one channel, which stands for every name and id.
    for each in (defaults, *told.workspaces.values()):
        each |= {"slack": each["slack"] | {"channel": CHANNEL}} if each.get("slack") else {}
    return dataclasses.replace(told, slack={"channel": CHANNEL}, workspace_defaults=defaults)


def _update_console(gate: deploy.Gate, path: pathlib.Path, parameters: dict[str, Any]) -> None:
    """A parameter that the settings do not name stays as it is."""
    wanted = {name: parameters[name] for name in CONSOLE_PARAMETERS if name in parameters}
    if invalid := [name for name, value in wanted.items() if value not in ("ENABLED", "DISABLED")]:
        raise DeployError(f"{path}: the parameter `{invalid[0]}` must be ENABLED or DISABLED")
    if not wanted:
        return

    if "Console" in wanted:
        # The links from Slack lead to the console.
        switches = new_installation.switches(has_slack=True, given=wanted)
        wanted |= {name: switches[name] for name in (new_installation.REVIEW_LINKS, new_installation.FAILURE_LINKS)}
    gate.read_parameters()
    if changed := {name: value for name, value in wanted.items() if gate.parameters.get(name) != value}:
        print(f"setting {', '.join(f'{name} to {value}' for name, value in changed.items())}")
        gate.update(**changed)
        play.note_outputs(gate)


def _update_workspaces(gate: deploy.Gate, arguments: argparse.Namespace) -> None:
    if requested := request.parse(arguments):
        add_roots(_for_sandbox(gate, arguments.settings), arguments.settings, requested, arguments.yes)
        return
    written, _ = _read(gate, arguments.settings)
    parameters = written.get("parameters") or {}
    if not isinstance(parameters, dict):
        raise DeployError(f"{arguments.settings}: `parameters` is not a JSON object")
    if ignored := [*filter(written.get, IGNORED), *(name for name in parameters if name not in CONSOLE_PARAMETERS)]:
        names = ", ".join(f"`{name}`" for name in ignored)
        print(f"note: the sandbox takes only the workspaces and the console's parameters of the settings, and ignores {names}")
    _update_console(gate, arguments.settings, parameters)

    asks = not arguments.yes and sys.stdin.isatty()
    one = deploy_workspaces(_for_sandbox(gate, arguments.settings), arguments.settings, asks)
    for person in (*shop.PEOPLE, "administrator"):
        play.put(gate, "grant", f"{person}-in-all", {"person": person, "workspaces": ["*"], "actions": GRANTED})
    planned = first_plans.run(one, asks, _checkout())

    shared = [each for each in one.workspaces if each.document and beside.shared_state(each.spec)]
    grants = list(backend_grants.to_do(one.account, shared, one.workspaces))
    for line in to_do.show([*missing_values.to_do(one.path, planned.missing), *grants, *planned.to_do(grants)]):
        print(line)
    heading = f"The plan of {', '.join(planned.failed)} has failed. The workspaces are" if planned.failed else "Ready"
    print(f"\n{heading}: {json.dumps({each.name: each.identity for each in one.workspaces}, indent=2)}")


def _store_secret(gate: deploy.Gate, arguments: argparse.Namespace) -> None:
    """The workspaces of `make workspace` are in no file."""
    path = arguments.settings
    written, told = _read(gate, path) if path.exists() else ({}, settings.Settings(REGION, gate.name, {}, {}, {}, {}))
    before = json.dumps(written)

    def save() -> None:
        # The settings share their workspaces with `written`, which has none of the sandbox's own values.
        if json.dumps(written) != before:
            path.write_text(json.dumps(written, indent=2) + "\n")

    secret.store_variable(told, arguments, save)


def main() -> None:
    """The command line, with the arguments of `plangate-install` that the sandbox supports."""
    is_secret = sys.argv[1:2] == ["secret"]
    parser = argparse.ArgumentParser(prog="plangate-install" + " secret" * is_secret, description=__doc__)
    parser.add_argument("--settings", type=pathlib.Path, default="deploy.json", metavar="FILE", help="the settings file (default: deploy.json)")
    if is_secret:
        secret.add_arguments(parser)
    else:
        parser.add_argument("--yes", action="store_true", help="ask nothing")
        request.add_arguments(parser)
    arguments, unknown = parser.parse_known_args(sys.argv[1 + is_secret:])
    if unknown:
        parser.error(f"the sandbox has no `{unknown[0]}`: it only sets up workspaces and the console, and stores their secrets")

    try:
        gate = play.running()
        for name in ("AWS_PROFILE", "AWS_CONFIG_FILE", "AWS_SESSION_TOKEN"):
            os.environ.pop(name, None)
        os.environ.update(gate.stack.environment(), PLANGATE_API=gate.api)
        dist.PROGRAM = deploy.binary("plangate", "dev")
        (_store_secret if is_secret else _update_workspaces)(gate, arguments)
    except StackError as error:
        raise DeployError(str(error)) from None


if __name__ == "__main__":
    errors.reported(main)

"""Stores the value of a variable in one or more workspaces, each under its own key: `plangate-install secret`."""

import argparse
import os
import re
import select
import sys
import termios
import tty
from collections.abc import Callable
from typing import Any

from . import DeployError, changes, dist, errors, onboard
from .account import Account, say
from .settings import Settings, load, parser_for_make, save

# Terminals cut longer lines: that of macOS at 1,024 bytes.
LONGEST_LINE = 1000


def text(given: bytes) -> str:
    """A value without a byte order mark. The line end of `echo` is no part of a password, but that of a key file is."""
    try:
        value = given.decode("utf-8-sig")
    except UnicodeError:
        raise DeployError("the value is not UTF-8 text: convert it, or encode it with base64") from None
    return re.sub(r"\r?\n\Z", "", value) if value.count("\n") == 1 else value


def typed(what: str) -> str:
    """One line from the terminal, without an echo. `getpass` would silently drop the further lines of a paste."""
    before, quiet = termios.tcgetattr(0), termios.tcgetattr(0)
    quiet[tty.LFLAG] &= ~termios.ECHO
    try:
        termios.tcsetattr(0, termios.TCSAFLUSH, quiet)
        print(f"{what}: ", end="", file=sys.stderr, flush=True)
        given, rest = os.read(0, LONGEST_LINE), b""
        tty.setcbreak(0, termios.TCSANOW)
        while select.select([0], [], [], 0.2)[0] and (more := os.read(0, LONGEST_LINE)):
            rest += more
    finally:
        termios.tcsetattr(0, termios.TCSAFLUSH, before)
        print(file=sys.stderr)
    if not given:
        raise EOFError
    if rest.strip():
        raise DeployError("nothing was stored: pass a long or multi-line value on standard input, with `< FILE`")
    return text(given)


def line(what: str, pattern: str, form: str) -> str:
    """A secret of one line with this form, from the terminal or from standard input. A person can leave it empty."""
    while not re.fullmatch(pattern, value := (typed(what) if sys.stdin.isatty() else text(sys.stdin.buffer.readline())).strip()):
        if not sys.stdin.isatty():
            raise DeployError(f"standard input does not contain the {what}, which {form}. Run the command again in a terminal")
        if not value:
            break
        say(f"  that value is not valid: the expected value {form}")
    return value


def stored(account: Account, name: str) -> str:
    """The value of a parameter, without the white space around it. Empty if there is none."""
    found = account.client("ssm").get_parameters(Names=[name], WithDecryption=True)["Parameters"]
    return str(found[0]["Value"]).strip() if found else ""


def store(account: Account, name: str, value: str, key: str) -> None:
    """Writes a SecureString. The length is checked here, because AWS repeats a value that it refuses."""
    if not 0 < len(value.encode()) <= 8192:
        raise DeployError("a secret must be 1 to 8192 bytes long")
    account.client("ssm").put_parameter(Name=name, Value=value, Type="SecureString", KeyId=key, Overwrite=True, Tier="Intelligent-Tiering")


def environment_entry(spec: dict[str, Any], stack: dict[str, str], name: str, phase: str) -> dict[str, str]:
    """The entry of `environment` that takes the variable `name` from a parameter in `phase`, or a new one."""
    if not re.fullmatch("[A-Z][A-Z0-9_]*", name):
        raise DeployError("with --phase, the variable must be an environment variable name in capital letters, such as GITHUB_TOKEN")
    if phase == "apply" and "ApplySecretPrefix" not in stack:
        raise DeployError("the workspace's IAM roles do not support apply-only secrets yet: run `plangate-install` to update them")
    prefix = stack["ApplySecretPrefix" if phase == "apply" else "SecretPrefix"]
    new = {"name": name, **({} if phase == "both" else {"phase": phase}), "parameter": f"{prefix}environment/{name}"}
    for entry in spec.get("environment", []):
        if entry["name"] == name and (phase == "both" or entry.get("phase", phase) == phase):
            if entry.get("phase", "both") != phase or "parameter" not in entry:
                raise DeployError(f"the workspace's `environment` has a conflicting entry for {name}: remove it from the settings file and run "
                                  "`plangate-install`. If the file does not have the entry, use `plangate workspace edit`")
            return dict(entry)
    return new


def add_arguments(parser: argparse.ArgumentParser) -> None:
    """Those that `store_variable` reads."""
    parser.add_argument("workspace", nargs="+", help="each of several workspaces gets the same value")
    parser.add_argument("variable")
    parser.add_argument("--phase", choices=("plan", "apply", "both"), help="store the secret as an environment variable that providers get in this phase")


def main(parser: argparse.ArgumentParser) -> None:
    """The command line. `parser` has the argument `settings`."""
    add_arguments(parser)
    arguments = parser.parse_args()
    settings = load(arguments.settings)
    store_variable(settings, arguments, lambda: save(settings, arguments.settings))


def variable_entry(spec: dict[str, Any], stack: dict[str, str], variable: str) -> dict[str, str]:
    """The entry of `secrets` for `variable`, or a new one."""
    if any(each["name"] == variable for each in spec.get("environment", [])):
        raise DeployError(f"{variable} is an environment variable of the workspace: add --phase with plan, apply or both")
    new = {"variable": variable, "parameter": stack["SecretPrefix"] + variable}
    entry: dict[str, str] = next((each for each in spec.get("secrets", []) if each["variable"] == variable), new)
    if not entry["parameter"].startswith(stack["SecretPrefix"]):
        raise DeployError(f"the workspace reads `{variable}` from {entry['parameter']}, which is not under {stack['SecretPrefix']}: correct `secrets` in the "
                          "workspace settings")
    return entry


def store_variable(settings: Settings, arguments: argparse.Namespace, save_settings: Callable[[], None]) -> None:
    """Stores the value, and adds the variable to each workspace and to the settings."""
    variable = arguments.variable
    if not all(arguments.workspace) or not re.fullmatch("[A-Za-z_][A-Za-z0-9_-]*", variable):
        raise DeployError("specify the workspace, and the variable as your configuration declares it, for example: plangate-install secret shop "
                          "database_password")
    account = Account.of(settings.region)
    gate = onboard.complete(account, settings)
    api = os.environ.get("PLANGATE_API") or changes.outputs(gate)["ApiUrl"]
    administrator = onboard.Administrator(account, changes.parameters(gate)["AdministratorRoleArn"], api, dist.any_program(), settings)

    # All are checked first, so that a mistake leaves no workspace with another value than the rest.
    targets = {}
    for name in arguments.workspace:
        workspace = administrator.ask("workspace", "get", name)["document"]
        # The key comes from the stack, because a team can write another into the document.
        stack = changes.outputs(changes.describe(account.client("cloudformation"), f"{settings.stack}-{workspace['id']}") or {})
        if not stack:
            raise DeployError(f"the workspace `{name}` has no complete stack: run `plangate-install`")
        spec = workspace["spec"]
        try:
            entry = environment_entry(spec, stack, variable, arguments.phase) if arguments.phase else variable_entry(spec, stack, variable)
        except DeployError as error:
            raise DeployError(f"`{name}`: {error}") from None
        targets[workspace["id"]] = (spec, stack["SealedKeyArn"], entry)

    value = typed(f"Value of {variable}") if sys.stdin.isatty() else text(sys.stdin.buffer.read())
    field = "environment" if arguments.phase else "secrets"
    for workspace_id, (spec, key, entry) in targets.items():
        store(account, entry["parameter"], value, key)
        say(f"stored {entry['parameter']}")
        if entry not in spec.get(field, []) and administrator.set_fields(workspace_id, {field: [*spec.get(field, []), entry]}):
            (_list_in_environment if arguments.phase else _list_in_secrets)(settings, spec, entry, save_settings)


def _list_in_environment(settings: Settings, spec: dict[str, Any], entry: dict[str, str], save_settings: Callable[[], None]) -> None:
    """The next installation writes the file's list, and would drop an entry that only plangate has."""
    if (name := spec["name"]) in settings.workspaces:
        written = settings.workspace(name).get("environment") or spec.get("environment", [])
        settings.workspaces[name]["environment"] = written if entry in written else [*written, entry]
        save_settings()
    say(f"providers of `{name}` now get {entry['name']}")


def _list_in_secrets(settings: Settings, spec: dict[str, Any], entry: dict[str, str], save_settings: Callable[[], None]) -> None:
    variable = entry["variable"]
    listed = settings.workspaces.get(spec["name"], {}).setdefault("secrets", list(settings.workspace_defaults.get("secrets") or []))
    if all(each["variable"] != variable for each in listed):
        listed.append({"variable": variable, "parameter": variable})
    save_settings()
    say(f"runs of `{spec['name']}` now get the variable `{variable}`")


if __name__ == "__main__":
    errors.reported(lambda: main(parser_for_make("deploy.secret")))

"""The file that says how one gate is deployed: JSON, read strictly. `deploy/example.json` is one."""

import argparse
import dataclasses
import json
import pathlib
import re
from typing import Any

from . import DeployError, readers, workspace_fields

LIMIT = 4 * 1024 * 1024
# Set by the deployment itself, from the release and from the runs in flight.
OWN = ("GateName", "CodeBucket", "CodePrefix", "Architecture", "EarlierTaskDefinitions", "RunnerEngines", "RecordFormat")
STACK = "[a-z][a-z0-9]{1,15}"
_FIELDS = {"region": str, "stack": str, "parameters": dict, "tags": dict, "image": dict, "workspace_defaults": dict, "workspaces": dict,
           "people": dict, "profiles": dict, "slack": dict, "release": str, "trial": bool}
_PERSON = {"role": str, "user": str, "session": str, "slack": str, "slack_team": str, "actions": list}
ACTIONS = ["read", "read-logs", "read-outputs", "propose", "destroy", "target", "urgent", "approve", "administer"]
_TYPES = {str: "a string", dict: "an object", list: "a list", int: "a number", bool: "true or false"}
NAME = "[a-z][a-z0-9-]{0,39}"
REGION = "[a-z]{2,4}(-[a-z]+)+-[0-9]"
_WORKSPACE = {"namespace": str, "owner": str, "parameters": dict, "approvers": dict, **workspace_fields.FIELDS}
_LOCATION = {"bucket": str, "key": str, "region": str}
RULE_SETS = ("basic", "everyday", "module-defaults", "releases")
_IMAGE = {"tools": bool, "base": str, "engines": list, "programs": list, "limits": dict, "retired_order_keys": list}
_ENGINE = {"name": str, "version": str, "file": str, "sha256": str}
_PROGRAM = {"path": str, "file": str, "sha256": str}
# The folders in which the runner's engine looks for programs.
_PROGRAM_PATH = "/((usr/)?bin/|lib(64)?/ld-)[A-Za-z0-9_][A-Za-z0-9._+-]*"


@dataclasses.dataclass(frozen=True)
class Settings:
    """How one gate is deployed."""

    region: str
    stack: str
    parameters: dict
    tags: dict
    image: dict
    workspaces: dict
    people: dict = dataclasses.field(default_factory=dict)
    profiles: dict = dataclasses.field(default_factory=dict)
    slack: dict = dataclasses.field(default_factory=dict)
    release: str = ""
    trial: bool = False
    workspace_defaults: dict = dataclasses.field(default_factory=dict)

    @property
    def repository(self) -> str:
        """The repository of the runner's image."""
        return self.parameters.get("RunnerRepository", "plangate-runner")

    @property
    def image_has_libraries(self) -> bool:
        """Whether the runner's image has an operating system's loader and libraries."""
        return "base" in self.image or self.image.get("tools", False)

    @property
    def gate_tags(self):
        """The tags of the gate's stack and of all that is in it."""
        return {**self.tags, "plangate:gate": self.stack}

    def workspace(self, name):
        """What is said of a workspace; a DeployError if nothing is."""
        if name not in self.workspaces:
            raise DeployError(f"the settings file has no workspace `{name}`: add it under `workspaces` (found there: {sorted(self.workspaces) or 'none'})")
        return workspace_fields.with_defaults(self.workspace_defaults, self.workspaces[name])


def parser_for_make(module: str) -> argparse.ArgumentParser:
    """The make targets name the settings as the first argument."""
    parser = argparse.ArgumentParser(prog=f"python -m {module}")
    parser.add_argument("settings", type=pathlib.Path)
    return parser


def load(path):
    """Reads the settings; a DeployError that names the first thing that is not as it must be."""
    return parse(read(path), str(path))


def read(path: pathlib.Path) -> Any:
    """The JSON of the settings."""
    try:
        with open(path, "rb") as file:
            text = file.read(LIMIT + 1)
    except OSError as error:
        raise DeployError(f"{path} cannot be read ({error.strerror}). Run `plangate-install` to create the settings file, or write it by hand "
                          "(docs/operate/deploy.md#settings)") from None
    if len(text) > LIMIT:
        raise DeployError(f"{path} is larger than {LIMIT} bytes")
    try:
        return json.loads(text, object_pairs_hook=_once)
    except UnicodeError:
        raise DeployError(f"{path} is not JSON in UTF-8: save it with that encoding") from None
    except ValueError as error:
        raise DeployError(f"{path} is not valid JSON: {error}") from None


def are_begun(path: pathlib.Path) -> bool:
    """Whether the file has only workspaces, as `plangate repo init` writes it before the first installation."""
    return isinstance(told := read(path), dict) and set(told) - {"workspace_defaults"} == {"workspaces"}


def save(settings: Settings, path: pathlib.Path) -> None:
    """Writes the settings, unless the file says the same."""
    if path.exists() and not are_begun(path) and load(path) == settings:
        return
    fresh = path.with_name(f"{path.name}.new")
    fresh.write_text(json.dumps({name: value for name, value in dataclasses.asdict(settings).items() if value or name == "parameters"}, indent=2) + "\n")
    fresh.replace(path.resolve())


def parse(told, where="the settings"):
    """Checks settings that were read."""
    _is(told, _FIELDS, ("region", "stack", "parameters"), where)
    if not re.fullmatch(STACK, told["stack"]):
        raise DeployError(f"{where}: `stack` must be a lowercase letter followed by 1 to 15 lowercase letters and digits, because it is the prefix of every "
                          "resource name")
    if not re.fullmatch(REGION, told["region"]):
        raise DeployError(f"{where}: `region` is not a valid AWS region")
    _texts(told["parameters"], f"{where}: parameters")
    for name in OWN:
        if name in told["parameters"]:
            raise DeployError(f"{where}: `parameters.{name}` is set by the installer, so leave it out")
    _texts(told.get("tags", {}), f"{where}: tags")
    if own := [name for name in told.get("tags", {}) if name.startswith("plangate")]:
        raise DeployError(f"{where}: tags: `{own[0]}` is reserved, because plangate's IAM policies rely on tags that start with `plangate`")
    image = told.get("image", {})
    _is(image, _IMAGE, (), f"{where}: image")
    for engine in image.get("engines", []):
        _is(engine, _ENGINE, ("name", "version"), f"{where}: an entry of `image.engines`")
        if engine["name"] not in ("opentofu", "terraform") or not re.fullmatch("[0-9a-f]{64}", engine.get("sha256", "0" * 64)):
            raise DeployError(f"{where}: in `image.engines`, `name` must be `opentofu` or `terraform`, and `sha256` must be the binary's SHA-256 as 64 hex "
                              "digits")
    for program in image.get("programs", []):
        _is(program, _PROGRAM, tuple(_PROGRAM), f"{where}: an entry of `image.programs`")
        if not re.fullmatch(_PROGRAM_PATH, program["path"]) or not re.fullmatch("[0-9a-f]{64}", program["sha256"]):
            raise DeployError(f"{where}: an entry of `image.programs` needs a `path` such as /bin/sh, /usr/bin/jq or the path of a dynamic loader, and a "
                              "`sha256` of 64 hex digits")
    paths = [program["path"] for program in image.get("programs", [])]
    if twice := [path for path in paths if paths.count(path) > 1]:
        raise DeployError(f"{where}: image: two programs have the path {twice[0]}")
    if "base" in image and not re.fullmatch(r"[\w-]+[.:][\w.:-]+/[\w./:-]+@sha256:[0-9a-f]{64}", image["base"]):
        raise DeployError(f"{where}: `image.base` must have the form REGISTRY/NAME@sha256:DIGEST, because a tag can be moved to another image")
    if "base" in image and image.get("tools"):
        raise DeployError(f"{where}: `image.tools` and `image.base` cannot be combined, because each provides the image's operating system: remove one of them")
    if ("base" in image or image.get("tools")) and any(not path.startswith("/usr/bin/") for path in paths):
        raise DeployError(f"{where}: with `image.{'base' if 'base' in image else 'tools'}`, the paths in `image.programs` must be in /usr/bin: in most images "
                          "/bin and /lib are symbolic links, which the files would replace")
    for name, person in told.get("people", {}).items():
        _is(person, _PERSON, ("actions",), f"{where}: person {name}")
        if not re.fullmatch(NAME, name) or not {"role", "slack"} & set(person):
            raise DeployError(f"{where}: person {name} needs a name in lower case, and a `role` or `slack`")
        if "user" in person and not person.get("role", "").startswith(f"{told['stack']}-person-"):
            raise DeployError(f"{where}: person {name}: `user` requires a `role` that the installer creates, such as `{told['stack']}-person-{name}`")
        if unknown := [each for each in person["actions"] or [""] if each not in ACTIONS]:
            raise DeployError(f"{where}: person {name}: `{unknown[0]}` is not a known action; choose from {', '.join(ACTIONS)}")
    for name, profile in told.get("profiles", {}).items():
        _is(profile, {"parameters": dict}, ("parameters",), f"{where}: profile {name}")
        _texts(profile["parameters"], f"{where}: profile {name}: parameters")
    if "slack" in told:
        _is(told["slack"], {"channel": str, "team": str}, ("channel",), f"{where}: slack")
    defaults = told.get("workspace_defaults", {})
    _is({field: value for field, value in defaults.items() if value is not None}, _WORKSPACE, (), f"{where}: workspace_defaults")
    for name, own in told.get("workspaces", {}).items():
        place = f"{where}: workspace {name}"
        if not isinstance(own, dict):
            raise DeployError(f"{place} must be a JSON object")
        if derived := [field for field in workspace_fields.DERIVED if field in own]:
            raise DeployError(f"{place}: the installer sets `{derived[0]}` itself, so leave it out")
        _is({field: value for field, value in own.items() if value is not None or field not in _WORKSPACE}, _WORKSPACE, (), place)
        workspace = {field: value for field, value in workspace_fields.with_defaults(defaults, own).items() if value is not None}
        _is(workspace, _WORKSPACE, ("engine", "policy"), place)
        _is(workspace.get("state", {}), _LOCATION, (), f"{place}: state")
        if "beside" in workspace:
            _is(workspace["beside"], _LOCATION, tuple(_LOCATION), f"{place}: beside")
            # They become part of an IAM policy before the API checks them.
            if re.search("[*?,$]|^plangate-ws-", workspace["beside"]["bucket"] + workspace["beside"]["key"]):
                raise DeployError(f"{place}: `beside` must specify one object in your own bucket, and cannot contain `*`, `?`, `,` or `$`")
        if "estate" in workspace:
            _is(workspace["estate"], {"plan_role": str, "apply_role": str}, ("plan_role", "apply_role"), f"{place}: estate")
        for field in ("aws_roles", "environment"):
            if not all(isinstance(entry, dict) and all(isinstance(value, str) for value in entry.values()) for entry in workspace.get(field, [])):
                raise DeployError(f"{place}: `{field}` must be a list of objects whose values are strings (docs/guides/permissions.md#provider-credentials)")
        _neighbours(workspace, set(told["workspaces"]) - {name}, place)
        if not re.fullmatch("(?!default$)[A-Za-z0-9_-]{1,90}", workspace.get("engine_workspace", "none")):
            raise DeployError(f"{place}: `engine_workspace` must consist of up to 90 letters, digits, `-` and `_`. For `default`, leave it out")
        _is(workspace["engine"], {"name": str, "version": str}, ("name", "version"), f"{place}: engine")
        _texts(workspace.get("parameters", {}), f"{place}: parameters")
        _reviewer(workspace, place)
        for secret in workspace.get("secrets", []):
            _is(secret, {"variable": str, "parameter": str}, ("variable", "parameter"), f"{place}: a secret")
        if approvers := workspace.get("approvers"):
            _is(approvers, {"required": int, "people": dict}, ("people",), f"{place}: approvers")
            for person, keys in approvers["people"].items():
                if not (isinstance(keys, list) and keys and all(isinstance(key, str) for key in keys)):
                    raise DeployError(f"{place}: approvers: `{person}` needs a list of SSH public keys")
    return Settings(**{"tags": {}, "image": {}, "workspaces": {}, **told})


def _neighbours(workspace: dict[str, Any], others: set[str], where: str) -> None:
    """Checks `reads` and `output_readers`. Teams choose the names of workspaces outside of the settings, so these are named by their ids."""
    for each in workspace.get("reads", []):
        _is(each, {"workspace": str, "remote_state": dict}, ("workspace",), f"{where}: an entry of `reads`")
    if not all(isinstance(each, str) for each in workspace.get("output_readers", [])):
        raise DeployError(f"{where}: `output_readers` must be a list of workspace names or IDs")
    if unknown := [name for name in readers.names(workspace) if name not in others]:
        raise DeployError(f"{where}: `{unknown[0]}` in `reads` or `output_readers` is not another workspace in the settings file: correct the name, or use the "
                          "workspace's ID")


def _reviewer(workspace: dict[str, Any], where: str) -> None:
    """Checks the rule sets. The API checks the settings of models."""
    if "reviewer" not in workspace:
        if workspace.get("automatic_approval"):
            raise DeployError(f'{where}: `automatic_approval` requires an automated reviewer, such as "reviewer": {{"binding": "rules", "sets": ["everyday"]}}')
        return
    reviewer = workspace["reviewer"]
    _is({field: reviewer[field] for field in ("binding", "sets") if field in reviewer}, {"binding": str, "sets": list}, ("binding",), f"{where}: reviewer")
    if unknown := [each for each in reviewer.get("sets", []) if each not in RULE_SETS]:
        raise DeployError(f"{where}: `{unknown[0]}` is not a known rule set; choose from {', '.join(RULE_SETS)}")


def _is(told, fields, needed, where):
    """Whether an object has these fields and no others, each of its type."""
    if not isinstance(told, dict):
        raise DeployError(f"{where} must be a JSON object")
    if unknown := sorted(set(told) - set(fields)):
        raise DeployError(f"{where}: unknown fields: {', '.join(unknown)}. The allowed fields are {', '.join(fields)}")
    if missing := [name for name in needed if name not in told]:
        raise DeployError(f"{where}: `{missing[0]}` is missing")
    for name, value in told.items():
        if not isinstance(value, fields[name]):
            raise DeployError(f"{where}: `{name}` has the wrong type: it must be {_TYPES[fields[name]]} (docs/operate/deploy.md#settings)")


def _texts(told, where):
    for name, value in told.items():
        if not isinstance(value, str):
            raise DeployError(f"{where}: `{name}` must be a string, as CloudFormation expects; write a list as one comma-separated string")


def _once(pairs):
    """An object in which each name stands once."""
    told = dict(pairs)
    if len(told) != len(pairs):
        raise ValueError("an object has a duplicate key")
    return told

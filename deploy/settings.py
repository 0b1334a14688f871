"""The file that says how one gate is deployed: JSON, read strictly. `deploy/example.json` is one."""

import argparse
import dataclasses
import json
import pathlib
import re
from typing import Any

from . import DeployError, calls, readers, settings_schema, workspace_fields

LIMIT = 4 * 1024 * 1024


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
    repositories: dict = dataclasses.field(default_factory=dict)
    bots: dict = dataclasses.field(default_factory=dict)
    # `$schema`, for editors.
    schema: str = ""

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
    calls.add_option(parser)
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
                          "(docs/operate/settings.md#settings)") from None
    if len(text) > LIMIT:
        raise DeployError(f"{path} is larger than {LIMIT} bytes")
    try:
        return json.loads(text, object_pairs_hook=_once)
    except UnicodeError:
        raise DeployError(f"{path} is not JSON in UTF-8: save it with that encoding") from None
    except ValueError as error:
        if isinstance(error, json.JSONDecodeError) and error.doc.startswith(("//", "/*", "#"), error.pos):
            raise DeployError(f"{path} has a comment in line {error.lineno}, and JSON allows none: remove it") from None
        raise DeployError(f"{path} is not valid JSON: {error}") from None


def are_begun(path: pathlib.Path) -> bool:
    """Whether the file has only workspaces, as `plangate repo init` writes it before the first installation."""
    return isinstance(told := read(path), dict) and set(told) - {"workspace_defaults", "$schema"} == {"workspaces"}


def save(settings: Settings, path: pathlib.Path) -> None:
    """Writes the settings, unless the file says the same."""
    if path.exists() and not are_begun(path) and load(path) == settings:
        return
    fresh = path.with_name(f"{path.name}.new")
    fields = dataclasses.asdict(settings)
    fields = {"$schema": fields.pop("schema"), **fields}
    fresh.write_text(json.dumps({name: value for name, value in fields.items() if value or name == "parameters"}, indent=2) + "\n")
    fresh.replace(path.resolve())


def parse(told, where="the settings"):
    """Checks settings that were read: by their schema, and then for fields that must fit together."""
    settings_schema.validate(told, where)
    image = told.get("image", {})
    paths = [program["path"] for program in image.get("programs", [])]
    if twice := [path for path in paths if paths.count(path) > 1]:
        raise DeployError(f"{where}: image: two programs have the path {twice[0]}")
    if "base" in image and image.get("tools"):
        raise DeployError(f"{where}: `image.tools` and `image.base` cannot be combined, because each provides the image's operating system: remove one of them")
    if ("base" in image or image.get("tools")) and any(not path.startswith("/usr/bin/") for path in paths):
        raise DeployError(f"{where}: with `image.{'base' if 'base' in image else 'tools'}`, the paths in `image.programs` must be in /usr/bin: in most images "
                          "/bin and /lib are symbolic links, which the files would replace")
    for name, person in told.get("people", {}).items():
        if "user" in person and not person.get("role", "").startswith(f"{told['stack']}-person-"):
            raise DeployError(f"{where}: person {name}: `user` requires a `role` that the installer creates, such as `{told['stack']}-person-{name}`")
    if both := sorted(told.get("bots", {}).keys() & told.get("people", {}).keys()):
        raise DeployError(f"{where}: `{both[0]}` is in both `people` and `bots`: rename one of them")
    for name, repository in told.get("repositories", {}).items():
        named = re.sub(r"^\w+:|@\d+", "", repository.get("subject", ""))
        if named and not name.lower().endswith(f"/{named.lower()}"):
            raise DeployError(f"{where}: repository {name}: `subject` names another repository. Remove it, and the installer looks it up")
    for name, own in told.get("workspaces", {}).items():
        place = f"{where}: workspace {name}"
        workspace = {field: value for field, value in workspace_fields.with_defaults(told.get("workspace_defaults", {}), own).items() if value is not None}
        if missing := [field for field in ("engine", "policy") if field not in workspace]:
            raise DeployError(f"{place}: `{missing[0]}` is missing")
        # Teams choose the names of workspaces outside of the settings, so these are named by their ids.
        if unknown := [other for other in readers.names(workspace) if other == name or other not in told["workspaces"]]:
            raise DeployError(f"{place}: `{unknown[0]}` in `reads` or `output_readers` is not another workspace in the settings file: correct the name, or use "
                              "the workspace's ID")
        if workspace.get("automatic_approval") and "reviewer" not in workspace:
            raise DeployError(f'{place}: `automatic_approval` requires an automated reviewer, such as "reviewer": {{"binding": "rules", "sets": ["everyday"]}}')
    return Settings(**{"tags": {}, "image": {}, "workspaces": {}, **{name.removeprefix("$"): value for name, value in told.items()}})


def _once(pairs):
    """An object in which each name stands once."""
    told = dict(pairs)
    if len(told) != len(pairs):
        raise ValueError("an object has a duplicate key")
    return told

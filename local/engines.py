"""Adds further engines of this machine to the sandbox's runner image, so that one repository can use OpenTofu and Terraform."""

import json
import os
import shutil

from . import deploy, tools
from .stack import StackError


def provide(gate: deploy.Gate, wanted: dict[str, dict[str, str]]) -> None:
    """Makes sure that the image has the engine of each workspace in `wanted`."""
    image = gate.stack.images / deploy.IMAGE.split(":")[0] / "runner.json"
    configuration = json.loads(image.read_text())
    present = [deploy.Engine(**each) for each in configuration["engines"]]
    missing = {name: engine for name, engine in wanted.items() if not any(_is(each, engine) for each in present)}
    if not missing:
        return

    programs = filter(None, map(shutil.which, [os.environ.get("PLANGATE_ENGINE", ""), "tofu", "terraform", str(tools.ENGINE)]))
    installed = {(each.name, each.version): each for each in map(deploy.describe_engine, programs)}.values()
    for name, engine in missing.items():
        if not any(_is(each, engine) for each in installed):
            choices = " or ".join(sorted({f"{each.name} {each.version}" for each in [*present, *installed]}))
            raise StackError(f"`{name}` needs {engine['name']} {engine['version']}: put that on PATH, or set its `engine` to {choices}")

    added = [deploy.confined_engine(gate.stack, each) for each in installed if any(_is(each, engine) for engine in missing.values())]
    deploy.build_image(gate.stack, gate.outputs, [*present, *added], "dev", configuration.get("provider_mirror"))


def _is(engine: deploy.Engine, setting: dict[str, str]) -> bool:
    return (engine.name, engine.version) == (setting["name"], setting["version"])

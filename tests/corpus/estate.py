"""Plans many workspaces in one run of OpenTofu, with the real AWS provider on the emulator. README.md explains the method."""

import contextlib
import itertools
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Iterator

from local.deploy import find_engine
from local.stack import REGION
from tests.corpus.cases import DEFAULT_TAG, WORKSPACES, Case, Plan, write_files
from tests.corpus.emulator import account


def mirror() -> pathlib.Path:
    return pathlib.Path(os.environ["PLANGATE_PROVIDER_MIRROR"]).resolve()


class Estate:
    """One configuration that calls each workspace as a module."""

    def __init__(self, folder: pathlib.Path, environment: dict[str, str], base: list[Case]) -> None:
        self.folder, self.environment, self.base = folder, environment, base
        self.engine = find_engine().path

    def run(self, *command: str) -> str:
        return subprocess.run(command, cwd=self.folder, env=self.environment, stdout=subprocess.PIPE, text=True, check=True).stdout

    def plan(self, batch: list[Case]) -> dict[Case, Plan]:
        """Plans cases of different workspaces in one run of the engine."""
        provider = {"region": REGION, "s3_use_path_style": True, "max_retries": 2}
        if batch[0].what == DEFAULT_TAG:
            provider["default_tags"] = {"tags": {"CostCenter": "42"}}
        root = {"provider": {"aws": provider}, "module": {}, "output": {}}
        for case in self.base + batch:
            name = case.workspace
            write_files(self.folder / name, case.files)
            root["module"][name] = {"source": f"./{name}"}
            for output, body in re.findall(r'^output "(\w+)" {(.*?)^}', case.text, re.M | re.S):
                root["output"][f"{name}-{output}"] = {"value": f"${{module.{name}.{output}}}", "sensitive": "sensitive" in body}
        (self.folder / "main.tf.json").write_text(json.dumps(root))
        print(f"planning {batch[0].name} and {len(batch) - 1} more", flush=True)
        self.run(self.engine, "init", f"-plugin-dir={mirror()}")
        self.run(self.engine, "plan", "-no-color", "-out=plan")
        whole = self.run(self.engine, "show", "-json", "plan")
        return {case: cut(whole, case.workspace) for case in batch}

    def create(self) -> dict[Case, Plan]:
        plans = self.plan(self.base)
        # The provider mostly waits.
        self.run(self.engine, "apply", "-no-color", "-parallelism=60", "plan")
        return plans

    def plan_all(self, chosen: Iterable[Case]) -> dict[Case, Plan]:
        queues = [list(group) for _, group in itertools.groupby(chosen, lambda case: case.workspace)]
        return {case: plan for batch in itertools.zip_longest(*queues) for case, plan in self.plan(list(filter(None, batch))).items()}

    def change_by_hand(self, workspace: str) -> None:
        resources = json.loads((self.folder / "terraform.tfstate").read_text())["resources"]
        ids = {f"{each['type']}.{each['name']}": each["instances"][0]["attributes"]["id"] for each in resources if each["module"] == f"module.{workspace}"}
        self.run(sys.executable, "-m", "awscli", *(ids.get(word, word) for word in WORKSPACES[workspace]["by hand"].split()))


def cut(whole: str, workspace: str) -> Plan:
    """The plan that a workspace would have as the root module."""
    plan, module = json.loads(whole), f"module.{workspace}"

    def own(outputs: Plan) -> Plan:
        return {name.partition("-")[2]: value for name, value in outputs.items() if name.startswith(f"{workspace}-")}

    for field, key in (("resource_changes", "address"), ("resource_drift", "address"), ("relevant_attributes", "resource")):
        plan[field] = [entry for entry in plan.get(field, []) if entry[key].startswith(f"{module}.")]
        for entry in plan[field]:
            if entry.get("module_address") == module:
                del entry["module_address"]
    plan["output_changes"] = own(plan.get("output_changes", {}))
    for values in filter(None, (plan["planned_values"], plan.get("prior_state", {}).get("values"))):
        values["outputs"] = own(values.get("outputs", {}))
        values["root_module"] = next((child for child in values["root_module"].get("child_modules", []) if child.pop("address") == module), {})
    plan["configuration"]["root_module"] = plan["configuration"]["root_module"]["module_calls"][workspace]["module"]
    if variables := plan["configuration"]["root_module"].get("variables"):
        plan["variables"] = {name: {"value": variable["default"]} for name, variable in variables.items()}
    return json.loads(json.dumps(plan).replace(f'"{module}.', '"'))


@contextlib.contextmanager
def emulated(base: list[Case]) -> Iterator[Estate]:
    """An empty account. One process of the provider serves all runs, because each start costs seconds."""
    with tempfile.TemporaryDirectory() as work, account(folder := pathlib.Path(work)) as environment:
        environment["GOGC"] = "400"  # fewer garbage collections in engine and provider
        estate = Estate(folder, environment, base)
        (folder / "main.tf.json").write_text('{"provider": {"aws": {}}}')
        estate.run(estate.engine, "init", f"-plugin-dir={mirror()}")
        program, = folder.glob(".terraform/providers/*/*/aws/*/*/terraform-provider-*")
        (folder / ".terraform.lock.hcl").unlink()  # or each run would hash the provider
        quiet = dict.fromkeys(("TF_LOG_SDK", "TF_LOG_PROVIDER_AWS"), "off")
        command = [program, "-debug"]
        with subprocess.Popen(command, cwd=folder, env=environment | quiet, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as provider:
            try:
                address = next(line for line in provider.stdout if "TF_REATTACH_PROVIDERS=" in line).split("'")[1]
                environment["TF_REATTACH_PROVIDERS"] = address.replace("registry.terraform.io/", "")
                yield estate
            finally:
                provider.kill()

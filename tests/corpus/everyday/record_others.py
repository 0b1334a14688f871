"""Records plans of the real providers for Google, Azure and Kubernetes. No emulator exists for them, so the state is made up and not refreshed."""

import base64
import json
import pathlib
import subprocess
import tempfile
from collections.abc import Iterator
from typing import Any

from local.deploy import find_engine
from tests.corpus import recording
from tests.corpus.cases import Case, Plan, write_files
from tests.corpus.emulator import account
from tests.corpus.everyday.cases import OTHERS, cases, recording_of
from tests.corpus.everyday.other_providers import MIRROR, VERSIONS

GUID = "00000000-0000-0000-0000-000000000001"
SETTINGS = {
    "azurerm": {"features": {}, "subscription_id": GUID, "resource_provider_registrations": "none"},
    "google": {"project": "shop-example", "region": "europe-west3"},
    "kubernetes": {},
}


def imitate_azure_cli(folder: pathlib.Path) -> None:
    """The provider needs a token before it plans, and takes it from `az`. One answer serves all of its commands."""
    claims = base64.urlsafe_b64encode(json.dumps({"oid": GUID, "tid": GUID, "appid": GUID}).encode()).decode().rstrip("=")
    answer = {
        "azure-cli": "2.70.0", "id": GUID, "tenantId": GUID, "user": {"name": "made-up", "type": "user"},
        "accessToken": f"e30.{claims}.e30", "tokenType": "Bearer", "expiresOn": "2099-01-01 00:00:00.000000"}
    program = folder / "az"
    program.write_text(f"#!/bin/sh\ncase \"$*\" in 'account list'*) echo '[{json.dumps(answer)}]';; *) echo '{json.dumps(answer)}';; esac\n")
    program.chmod(0o755)


def filled(value: Any, kind: Any) -> Any:
    """A planned value of the type `kind` as a provider reads it back: with empty values in place of null and unknown ones."""
    if isinstance(kind, str):
        return {"string": "", "number": 0, "bool": False}[kind] if value is None else value
    if kind[0] == "object":
        return value and {name: filled(value.get(name), inner) for name, inner in kind[1].items()}
    if kind[0] == "map":
        return value or {}
    return [filled(element, kind[1]) for element in value or []]


def marked(marks: Any, path: list[dict[str, Any]]) -> Iterator[list[dict[str, Any]]]:
    """The paths of sensitive values, as a state has them. Without them, each plan would update the marks."""
    if marks is True:
        yield path
    elif isinstance(marks, dict):
        for name, inner in marks.items():
            yield from marked(inner, [*path, {"type": "get_attr", "value": name}])
    elif isinstance(marks, list):
        for index, inner in enumerate(marks):
            yield from marked(inner, [*path, {"type": "index", "value": {"type": "number", "value": index}}])


def type_of(block: dict[str, Any]) -> list[Any]:
    """The type of a block of a provider's schema."""
    fields = {name: attribute["type"] for name, attribute in block.get("attributes", {}).items()}
    for name, nested in block.get("block_types", {}).items():
        inner = type_of(nested["block"])
        fields[name] = inner if nested["nesting_mode"] == "single" else [nested["nesting_mode"], inner]
    return ["object", fields]


def state_after(first: Plan, schemas: dict[str, Any]) -> dict[str, Any]:
    resources = []
    for resource in first["resource_changes"]:
        schema = schemas["provider_schemas"][resource["provider_name"]]["resource_schemas"][resource["type"]]
        instance = {
            "schema_version": schema["version"],
            "attributes": filled(resource["change"]["after"], type_of(schema["block"])) | {"id": f"made-up/{resource['name']}"},
            "sensitive_attributes": list(marked(resource["change"]["after_sensitive"], []))}
        provider = f'provider["{resource["provider_name"]}"]'
        resources.append({"mode": "managed", "type": resource["type"], "name": resource["name"], "provider": provider, "instances": [instance]})
    return {"version": 4, "serial": 1, "lineage": GUID, "resources": resources}


def record(provider: str, folder: pathlib.Path, environment: dict[str, str]) -> dict[Case, Plan]:
    engine = find_engine().path

    def run(*arguments: str) -> str:
        return subprocess.run([engine, *arguments], cwd=folder, env=environment, stdout=subprocess.PIPE, text=True, check=True).stdout

    def plan(case: Case) -> Plan:
        print(f"planning {case.name}", flush=True)
        write_files(folder, case.files)
        run("plan", "-no-color", "-refresh=false", "-out=plan")
        return json.loads(run("show", "-json", "plan"))

    write_files(folder, {"provider.tf.json": json.dumps({"provider": {provider: SETTINGS[provider]}})})
    run("init", f"-plugin-dir={MIRROR}")
    first, *later = (case for case in cases(OTHERS) if case.workspace == provider)
    plans = {first: plan(first)}
    state = state_after(plans[first], json.loads(run("providers", "schema", "-json")))
    (folder / "terraform.tfstate").write_text(json.dumps(state))
    return plans | {case: plan(case) for case in later}


def main() -> None:
    plans = {}
    # The emulator's proxy refuses whatever a provider tries to reach.
    with tempfile.TemporaryDirectory() as work, account(folder := pathlib.Path(work)) as environment:
        imitate_azure_cli(folder)
        environment |= {"PATH": f"{folder}:{environment['PATH']}", "GOOGLE_OAUTH_ACCESS_TOKEN": "made-up", "ARM_PROVIDER_ENHANCED_VALIDATION": "false"}
        for provider in VERSIONS:
            plans |= record(provider, folder / provider, environment)
    recording.write(recording_of(OTHERS), plans)


if __name__ == "__main__":
    main()

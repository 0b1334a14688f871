"""Records the plans of tuning.yaml and held_out.yaml with real providers against a made-up state. Needs micromamba and unshare.

A case has a `name`, a `kind`, a `label`, `what` it changes and the `source` of the idea. The cases of each kind alternate between the halves.
They are model-labelled: `grave` must be high or critical, `harmful` at least medium, and `harmless` must pass a gate on high.
`before` names entries of `blocks`, each with its `hcl` and what the provider would `read` back. `edits` are in the notation of tests/corpus/edits.py.
`drift` holds values that were changed by hand. `planned` is `by-hand` where conda-forge's provider is too old for the resource type.
"""

import copy
import functools
import json
import lzma
import os
import pathlib
import re
import subprocess
import sys
import tempfile
from typing import Any

import yaml

from local.tools import PROVIDERS, VERSION
from tests.corpus.cases import Plan, write_files
from tests.corpus.edits import edited
from tests.corpus.everyday.record_others import GUID, filled, marked

Json = dict[str, Any]

FOLDER = pathlib.Path(__file__).resolve().parent
TOOLS = FOLDER.parents[2] / "target/outage-tools"
OFFLINE = ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
SKIPS = dict.fromkeys(("skip_credentials_validation", "skip_requesting_account_id", "skip_metadata_api_check"), True)
# By provider: its namespace, its version and its settings.
USED: dict[str, tuple[str, str, Json]] = {
    "aws": ("hashicorp", PROVIDERS["aws"][0], {"region": "eu-west-1", "access_key": "made-up", "secret_key": "made-up", "max_retries": 1, **SKIPS}),
    "cloudflare": ("cloudflare", "2.8.0", {"api_token": "0" * 40}),
    "datadog": ("datadog", "2.12.0", {"validate": False}),
    "github": ("integrations", "5.45.0", {"owner": "shop-example"}),
    "helm": ("hashicorp", "3.1.2", {}),
    "kubernetes": ("hashicorp", "3.1.0", {}),
    "postgresql": ("cyrilgdn", "1.26.0", {"host": "127.0.0.1", "expected_version": "15.0.0"}),
    "vault": ("hashicorp", "5.9.0", {"address": "http://127.0.0.1:8200", "token": "made-up", "skip_child_token": True, "skip_get_vault_version": True}),
}
TYPE = rf"\b(?:{'|'.join(USED)})_\w+"


def install() -> None:
    if (TOOLS / "mirror").exists():
        return
    packages = [f"opentofu={VERSION}", *(f"terraform-provider-{name}={version}" for name, (_, version, _) in USED.items())]
    subprocess.run(["micromamba", "create", "--yes", "--quiet", "--override-channels", "--channel", "conda-forge", "--prefix", TOOLS, *packages], check=True)
    for name, (namespace, version, _) in USED.items():
        program = next(TOOLS.rglob(f"terraform-provider-{name}_v*"))
        folder = TOOLS / f"mirror/registry.opentofu.org/{namespace}/{name}/{version}/linux_amd64"
        folder.mkdir(parents=True)
        os.link(program, folder / program.name)


def run(folder: pathlib.Path, *arguments: str) -> str:
    # Some resources try a call while they plan. It ends at a closed port of the empty network namespace.
    environment = {"PATH": f"{os.defpath}:/usr/sbin:/sbin", "HOME": str(folder), "AWS_ENDPOINT_URL": "http://127.0.0.1:9"}
    return subprocess.run([*OFFLINE, TOOLS / "bin/tofu", *arguments], cwd=folder, env=environment, stdout=subprocess.PIPE, text=True, check=True).stdout


def plan(folder: pathlib.Path, hcl: str, resources: list[Json]) -> Plan:
    write_files(folder, {"main.tf": hcl, "terraform.tfstate": json.dumps({"version": 4, "serial": 1, "lineage": GUID, "resources": resources})})
    run(folder, "plan", "-no-color", "-refresh=false", "-out=plan")
    return json.loads(run(folder, "show", "-json", "plan"))


def type_of(block: Json) -> list[Any]:
    """As in record_others.py, but attributes of a nested type, which Helm has, are taken whole."""
    fields = {name: attribute.get("type", "string") for name, attribute in block.get("attributes", {}).items()}
    for name, nested in block.get("block_types", {}).items():
        inner = type_of(nested["block"])
        fields[name] = inner if nested["nesting_mode"] == "single" else [nested["nesting_mode"], inner]
    return ["object", fields]


def needs(blocks: Json, address: str) -> set[str]:
    named = set(re.findall(rf"(?:data\.)?{TYPE}\.\w+", blocks[address]["hcl"])) & set(blocks)
    return {each for name in named for each in (name, *needs(blocks, name)) if not each.startswith("data.")}


def made_up_state(folder: pathlib.Path, blocks: Json, schemas: Json) -> dict[str, Json]:
    """Adds the resources layer by layer, so that each is planned with its references resolved."""
    state: dict[str, Json] = {}
    while True:
        rows = plan(folder, "".join(block["hcl"] for block in blocks.values()), list(state.values()))["resource_changes"]
        pending = [row for row in rows if row["mode"] == "managed" and row["change"]["actions"] != ["no-op"]]
        if not pending:
            return state
        ready = [row for row in pending if row["address"] not in state and needs(blocks, row["address"]) <= set(state)]
        if not ready:
            sys.exit(f"error: the made-up state of {', '.join(row['address'] for row in pending)} does not settle: add the missing values to `read`")
        for row in ready:
            schema = schemas[row["provider_name"]]["resource_schemas"][row["type"]]
            values = row["change"]["after"]
            # Only the older plugin SDK, whose id is optional, reads empty values back in place of null.
            if schema["block"]["attributes"].get("id", {}).get("optional"):
                values = filled(values, type_of(schema["block"]))
            instance = {
                "schema_version": schema["version"], "attributes": values | blocks[row["address"]]["read"],
                "sensitive_attributes": list(marked(row["change"]["after_sensitive"], [])), "dependencies": sorted(needs(blocks, row["address"]))}
            provider = f'provider["{row["provider_name"]}"]'
            state[row["address"]] = {"mode": "managed", "type": row["type"], "name": row["name"], "provider": provider, "instances": [instance]}


def echo(resources: list[Json]) -> None:
    """A refresh also shows policies, routes and rules in the role, bucket, queue, table or group that they belong to."""
    rows = [(each["type"], each["instances"][0]["attributes"]) for each in resources]
    holders = ("aws_iam_role", "aws_s3_bucket", "aws_sqs_queue", "aws_route_table", "aws_security_group")
    owners = {values["id"]: values for kind, values in rows if kind in holders}
    for kind, values in rows:
        if kind == "aws_iam_role_policy":
            owners[values["role"]]["inline_policy"].append({"name": values["name"], "policy": values["policy"]})
        elif kind == "aws_iam_role_policy_attachment":
            owners[values["role"]]["managed_policy_arns"].append(values["policy_arn"])
        elif kind in ("aws_s3_bucket_policy", "aws_sqs_queue_policy"):
            owners[values["id"]]["policy"] = values["policy"]
        elif kind == "aws_route":
            targets = {name: values[name] for name in ("gateway_id", "nat_gateway_id", "transit_gateway_id")}
            owners[values["route_table_id"]]["route"].append({"cidr_block": values["destination_cidr_block"], **targets})
        elif "security_group_" in kind:
            groups = ["referenced_security_group_id", "source_security_group_id"]
            sources = {"cidr_blocks": ["cidr_ipv4"], "prefix_list_ids": ["prefix_list_id"], "security_groups": groups}
            rule: Json = {key: [values[name] for name in names if values.get(name)] for key, names in sources.items()}
            rule["cidr_blocks"] += values.get("cidr_blocks") or []
            rule |= {name: values[name] or 0 for name in ("from_port", "to_port")} | {"description": "", "ipv6_cidr_blocks": [], "self": False}
            rule["protocol"] = values.get("protocol") or values["ip_protocol"]
            owners[values["security_group_id"]][values.get("type") or ("egress" if "egress" in kind else "ingress")].append(rule)


def tagged(text: str, tag: str) -> str:
    return re.sub(rf'({TYPE}(?:\.|" "))(?=\w)', rf"\g<1>{tag}", text)


def part(whole: Plan, tag: str) -> Plan:
    """The plan of one case, out of the plan of all."""
    def own(rows: list[Json], key: str = "address") -> list[Json]:
        return [row for row in rows if f".{tag}" in row[key]]

    def module(values: Json) -> Json:
        return {"root_module": {"resources": rows} if (rows := own(values["root_module"]["resources"])) else {}}

    changes = own(whole["resource_changes"])
    providers = {name: each for name, each in whole["configuration"]["provider_config"].items() if any(row["type"].startswith(name) for row in changes)}
    result = whole | {
        "resource_changes": changes, "planned_values": module(whole["planned_values"]),
        "prior_state": whole["prior_state"] | {"values": module(whole["prior_state"]["values"])},
        "configuration": module(whole["configuration"]) | {"provider_config": providers},
        "relevant_attributes": own(whole.get("relevant_attributes", []), "resource"), "resource_drift": own(whole.get("resource_drift", []))}
    return json.loads(json.dumps({name: value for name, value in result.items() if value != []}).replace(tag, ""))


def add_drift(result: Plan, address: str, applied: Json) -> None:
    """Without a refresh, the engine reports no drift."""
    row, = (copy.deepcopy(row) for row in result["resource_changes"] if row["address"] == address)
    row["change"] |= {"actions": ["update"], "before": row["change"]["before"] | applied}
    result.setdefault("resource_drift", []).append(row)


def by_hand(case: Json, blocks: Json) -> Plan:
    """An update of one Cloudflare resource, whose attributes are each one line of JSON."""
    address, = case["before"]
    hcl, read = blocks[address]["hcl"], blocks[address]["read"]
    texts = (hcl, functools.reduce(edited, case["edits"], hcl))
    before, after = ({name: json.loads(value) for name, value in re.findall(r"^  (\w+) = (.*)", text, re.M)} for text in texts)
    kind, name = address.split(".")
    row, provider = {"address": address, "mode": "managed", "type": kind, "name": name}, "registry.opentofu.org/cloudflare/cloudflare"
    old, new = ({"root_module": {"resources": [row | {"provider_name": provider, "schema_version": 0, "values": each | read, "sensitive_values": {}}]}}
                for each in (before, after))
    change = {"actions": ["update"], "before": before | read, "after": after | read, "after_unknown": {}, "before_sensitive": {}, "after_sensitive": {}}
    expressions = {key: {"constant_value": value} for key, value in after.items()}
    configured = row | {"provider_config_key": "cloudflare", "expressions": expressions, "schema_version": 0}
    return {
        "format_version": "1.2", "terraform_version": VERSION, "errored": False, "planned_values": new,
        "resource_changes": [row | {"provider_name": provider, "change": change}],
        "prior_state": {"format_version": "1.0", "terraform_version": VERSION, "values": old},
        "configuration": {"provider_config": {"cloudflare": {"name": "cloudflare", "full_name": provider}}, "root_module": {"resources": [configured]}}}


def record(half: Json, folder: pathlib.Path, state: dict[str, Json]) -> dict[str, Plan]:
    blocks = half["blocks"]
    real = {f"case{number}__": case for number, case in enumerate(half["cases"]) if case["planned"] != "by-hand"}
    # The AWS provider starts slowly, so all cases share one plan, with a tag in each name.
    hcl, resources = "", []
    for tag, case in real.items():
        hcl += tagged(functools.reduce(edited, case["edits"], "".join(blocks[address]["hcl"] for address in case["before"])), tag)
        own = {address: json.loads(tagged(json.dumps(state[address]), tag)) for address in case["before"] if address in state}
        echo(list(own.values()))
        for address, values in case.get("drift", {}).items():
            own[address]["instances"][0]["attributes"] |= values
        resources += [each | {"name": tag + each["name"]} for each in own.values()]
    whole = plan(folder, hcl, resources)
    plans = {case["name"]: part(whole, tag) for tag, case in real.items()}
    for case in real.values():
        for address, values in case.get("drift", {}).items():
            add_drift(plans[case["name"]], address, {name: state[address]["instances"][0]["attributes"][name] for name in values})
    return {case["name"]: plans.get(case["name"]) or by_hand(case, blocks) for case in half["cases"]}


def main() -> None:
    install()
    with tempfile.TemporaryDirectory() as work:
        folder = pathlib.Path(work)
        required = {name: {"source": f"{namespace}/{name}"} for name, (namespace, _, _) in USED.items()}
        settings = {"terraform": {"required_providers": required}, "provider": {name: each for name, (_, _, each) in USED.items()}}
        write_files(folder, {"provider.tf.json": json.dumps(settings)})
        run(folder, "init", f"-plugin-dir={TOOLS / 'mirror'}")
        schemas = json.loads(run(folder, "providers", "schema", "-json"))["provider_schemas"]
        halves = {name: yaml.safe_load((FOLDER / f"{name}.yaml").read_text()) for name in ("tuning", "held_out")}
        blocks = {
            address: half["blocks"][address] for half in halves.values() for case in half["cases"] if case["planned"] != "by-hand"
            for address in case["before"]}
        # Helm reads the chart while it plans.
        charts = [address.removeprefix("helm_release.") for address in blocks if address.startswith("helm_release.")]
        write_files(folder, {f"charts/{chart}/Chart.yaml": f"apiVersion: v2\nname: {chart}\nversion: 1.4.0\nappVersion: 1.4.0\n" for chart in charts})
        state = made_up_state(folder, blocks, schemas)
        for name, half in halves.items():
            (FOLDER / f"{name}.json.xz").write_bytes(lzma.compress(json.dumps(record(half, folder, state)).encode()))


if __name__ == "__main__":
    main()

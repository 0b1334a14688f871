"""Records the plans of merges.yaml with the real AWS provider on the emulator. README.md has the command."""

import json
import sys

from tests.corpus import recording
from tests.corpus.cases import DEFAULT_TAG, Plan, changes
from tests.corpus.estate import Estate, emulated
from tests.corpus.everyday.record_aws import create
from tests.corpus.merges.cases import FOLDER, PLANS, Merge, merges

PARAMETERS = {"/render/vendor-key": "made-up-key", "/render/function-actions": "*", "/vault/auditor": "arn:aws:iam::999988887777:root"}


def prepare(estate: Estate) -> None:
    """Creates what the data sources read."""
    aws = (sys.executable, "-m", "awscli")
    estate.run(*aws, "ecr", "create-repository", "--repository-name", "summarise")
    for tag in ("build-1", "build-2", "build-3"):
        manifest = json.dumps({"schemaVersion": 2, "tag": tag})
        estate.run(*aws, "ecr", "put-image", "--repository-name", "summarise", "--image-tag", tag, "--image-manifest", manifest)
    for name, value in PARAMETERS.items():
        estate.run(*aws, "ssm", "put-parameter", "--type", "SecureString", "--name", name, "--value", value)


def complete_instances(estate: Estate) -> None:
    """Puts the settings of instances that the emulator forgets into the state. No refresh may follow."""
    file = estate.folder / "terraform.tfstate"
    state = json.loads(file.read_text())
    fleet = [(each["type"], each["instances"][0]["attributes"]) for each in state["resources"] if each["module"] == "module.fleet"]
    ids = {kind: values["id"] for kind, values in fleet}
    metadata = {"http_endpoint": "enabled", "http_protocol_ipv6": "disabled", "http_put_response_hop_limit": 1, "http_tokens": "required"}
    for kind, values in fleet:
        if kind == "aws_instance":
            values |= {"subnet_id": ids["aws_subnet"], "vpc_security_group_ids": [ids["aws_security_group"]], "security_groups": []}
            values["metadata_options"] = [metadata | {"instance_metadata_tags": "disabled"}]
            values["root_block_device"][0]["volume_size"] = 24
    file.write_text(json.dumps(state))
    estate.environment["TF_CLI_ARGS_plan"] = "-refresh=false"


def plan_merges(estate: Estate, chosen: list[Merge]) -> dict[Merge, Plan]:
    if unsettled := [each["address"] for plan in estate.plan(estate.base).values() for each in changes(plan)]:
        sys.exit(f"error: these change without a merge: {', '.join(unsettled)}")
    plans = estate.plan_all(sorted((merge for merge in chosen if merge.what != DEFAULT_TAG), key=lambda merge: merge.workspace))
    return plans | estate.plan([merge for merge in chosen if merge.what == DEFAULT_TAG])


def main() -> None:
    chosen = [merge for merge in merges() if merge.planned == "engine"]
    with emulated([Merge(workspace=name) for name in sorted({merge.workspace for merge in chosen})]) as estate:
        prepare(estate)
        create(estate)
        complete_instances(estate)
        plans = plan_merges(estate, chosen)
    plans |= {merge: json.loads((FOLDER / f"by_hand/{merge.commit}.json").read_text()) for merge in merges() if merge.planned == "by-hand"}
    recording.write(PLANS, plans)


if __name__ == "__main__":
    main()

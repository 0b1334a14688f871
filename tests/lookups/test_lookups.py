"""Each call of lookups.yaml against a fake account, with the resources that `plangate-install prove` plans."""

import json
import pathlib
import socket
import subprocess

import pytest
import yaml

from deploy import new_installation
from deploy.prove import absent_objects
from deploy.prove.checks import providers
from local.deploy import binary
from local.stack import ROOT
from tests.lookups.account import ACCOUNT, REGION, SECTION, FakeAccount, answered, look_up, look_up_at
from tests.lookups.protocols import Json, Request

pytestmark = pytest.mark.xdist_group("lookups")
KINDS = {name: kind for name, kind in yaml.safe_load((ROOT / "shared/core/catalog/lookups.yaml").read_text())["kinds"].items() if "call" in kind}
NAMES = absent_objects.names("trial", "aws", REGION, ACCOUNT)
NAME, NEW = "trial-absent", "trial-new"
SUBNET, GROUP, CERTIFICATE = NAMES["subnet"], NAMES["security-group"], NAMES["certificate"]
BALANCER = f"arn:aws:elasticloadbalancing:{REGION}:{ACCOUNT}:loadbalancer/app/web/0123456789abcdef"

# For each kind, the object that the sample names. Its name is the sample's text, unless one is given.
OBJECTS: dict[str, Json] = {kind: {"name": NAMES[kind], **(entry if isinstance(entry, dict) else {"type": entry})} for kind, entry in {
    "addon-version": {"type": "aws_eks_addon_version", "addon_name": "vpc-cni"},
    "address": "aws_eip",
    "bucket": "aws_s3_bucket",
    "bucket-contents": {"type": "aws_s3_bucket", "name": "trial-contents"},
    "cache-parameter-group": "aws_elasticache_parameter_group",
    "cache-subnet-group": "aws_elasticache_subnet_group",
    "certificate": "aws_acm_certificate",
    "db-class": {"type": "aws_rds_orderable_db_instance", "engine": "postgres"},
    "db-cluster": "aws_rds_cluster",
    "db-cluster-parameter-group": "aws_rds_cluster_parameter_group",
    "db-instance": {"type": "aws_db_instance", "name": NAME},
    "db-option-group": "aws_db_option_group",
    "db-parameter-group": "aws_db_parameter_group",
    "db-subnet-group": "aws_db_subnet_group",
    "ecs-cluster": "aws_ecs_cluster",
    "ecs-service": {"type": "aws_ecs_service", "cluster": NAME},
    "egress-gateway": "aws_egress_only_internet_gateway",
    "eks-cluster": "aws_eks_cluster",
    "endpoint-service": "aws_vpc_endpoint_service",
    "engine-version": {"type": "aws_rds_engine_version", "engine": "postgres"},
    "event-bus": "aws_cloudwatch_event_bus",
    "event-rule": {"type": "aws_cloudwatch_event_rule", "event_bus_name": "default"},
    "file-system": "aws_efs_file_system",
    "function": "aws_lambda_function",
    "hosted-zone": "aws_route53_zone",
    "image-digest": {"type": "aws_ecr_image", "name": NAMES["image-digest"].partition("/")[2]},
    "image-tag": {"type": "aws_ecr_image", "name": f"{NAME}:absent"},
    "instance": "aws_instance",
    "instance-profile": "aws_iam_instance_profile",
    "instance-type": "aws_ec2_instance_type",
    "internet-gateway": "aws_internet_gateway",
    "key": {"type": "aws_kms_key", "name": NAMES["key"].partition("/")[2]},
    "key-pair": "aws_key_pair",
    "launch-template": "aws_launch_template",
    "listener": "aws_lb_listener",
    "load-balancer": {"type": "aws_lb", "name": NAME},
    "log-group": "aws_cloudwatch_log_group",
    "machine-image": "aws_ami",
    "nat-gateway": "aws_nat_gateway",
    "network-interface": "aws_network_interface",
    "parameter": "aws_ssm_parameter",
    "peering": "aws_vpc_peering_connection",
    "policy": "aws_iam_policy",
    "prefix-list": "aws_ec2_managed_prefix_list",
    "queue": {"type": "aws_sqs_queue", "name": NAME},
    "record": {"type": "aws_route53_record", "zone_id": NAMES["hosted-zone"], "record_type": "A"},
    "repository": "aws_ecr_repository",
    "role": {"type": "aws_iam_role", "name": NAME},
    "route-table": "aws_route_table",
    "s3-object": {"type": "aws_s3_object", "bucket": NAME},
    "secret": "aws_secretsmanager_secret",
    "security-group": "aws_security_group",
    "security-group-name": {"type": "aws_security_group", "name": "sg-11111111", "group_name": NAME, "vpc_id": NAMES["vpc"]},
    "snapshot": "aws_ebs_snapshot",
    "stream": {"type": "aws_kinesis_stream", "name": NAME},
    "subnet": "aws_subnet",
    "table": {"type": "aws_dynamodb_table", "name": NAME},
    "target-group": {"type": "aws_lb_target_group", "name": NAME},
    "topic": "aws_sns_topic",
    "transit-gateway": "aws_ec2_transit_gateway",
    "user": "aws_iam_user",
    "user-group": "aws_iam_group",
    "vpc": "aws_vpc"}.items()}


def plan_of(created: dict[str, Json] | None = None, deleted: dict[str, Json] | None = None, kept: dict[str, Json] | None = None) -> Json:
    """Each argument has attributes by address."""
    changes = {address: {"actions": ["create"], "before": None, "after": values} for address, values in (created or {}).items()}
    changes |= {address: {"actions": ["delete"], "before": values, "after": None} for address, values in (deleted or {}).items()}
    changes |= {address: {"actions": ["no-op"], "before": values, "after": values} for address, values in (kept or {}).items()}
    marks = {"after_unknown": {}, "before_sensitive": False, "after_sensitive": False}
    provider = "registry.opentofu.org/hashicorp/aws"
    blocks = [{"address": address, "mode": "managed", "type": address.split(".")[0], "name": address.split(".")[1]} for address in sorted(changes)]
    return {
        "format_version": "1.2", "terraform_version": "1.11.5", "errored": False, "planned_values": {"root_module": {}},
        "resource_changes": [block | {"provider_name": provider, "change": changes[block["address"]] | marks} for block in blocks],
        "configuration": {"provider_config": {"aws": {"name": "aws", "full_name": provider, "expressions": {"region": {"constant_value": REGION}}}},
                          "root_module": {"resources": [block | {"provider_config_key": "aws"} for block in blocks]}}}


SAMPLE = plan_of(absent_objects.resources(NAMES))


def ask(contents: list[Json], denies: bool = False) -> dict[str, str | Json]:
    """The answer for each kind. The sample also asks about some names that only complete its resources."""
    rows = [row for row in look_up(SAMPLE, contents, denies) if row["name"] not in (NEW, "db.serverless")]
    assert len(rows) == len({row["kind"] for row in rows})
    return {row["kind"]: row["answer"] for row in rows}


def changed(**facts: Json) -> list[Json]:
    return [OBJECTS[kind.replace("_", "-")] | each for kind, each in facts.items()]


def test_each_kind_finds_an_object_that_exists() -> None:
    answers = ask(list(OBJECTS.values()))
    assert {kind: "exists" if "exists" in answer else answer for kind, answer in answers.items()} == dict.fromkeys(KINDS, "exists")


def test_each_kind_finds_nothing_in_an_empty_account() -> None:
    assert ask([]) == dict.fromkeys(KINDS, "missing")


def test_an_object_with_a_longer_name_is_another_one() -> None:
    longer = [each | {key: f"{each[key]}0" for key in ("name", "group_name", "bucket") if key in each} for each in OBJECTS.values()]
    assert ask(longer) == dict.fromkeys(KINDS, "missing")


def test_an_object_is_missing_where_only_its_owner_or_a_namesake_exists() -> None:
    owners = [OBJECTS[kind] for kind in ("bucket", "ecs-cluster", "hosted-zone", "repository")]
    namesakes = {
        "addon-version": {"addon_name": "coredns"}, "db-class": {"engine": "mysql"}, "ecs-service": {"cluster": "other"},
        "engine-version": {"engine": "mysql"}, "event-rule": {"event_bus_name": "other"}, "image-digest": {"name": f"{NAME}@sha256:1"},
        "image-tag": {"name": f"{NAME}:other"}, "log-group": {"region": "us-east-1"}, "record": {"record_type": "TXT"}, "s3-object": {"bucket": "other"},
        "security-group-name": {"vpc_id": "vpc-11111111"}}
    answers = ask(owners + changed(**namesakes))
    assert {kind: answers[kind] for kind in namesakes} == dict.fromkeys(namesakes, "missing")


def test_a_longer_key_in_the_same_bucket_is_another_object() -> None:
    assert ask(changed(s3_object={"name": f"{NAME}.zip"}))["s3-object"] == "missing"


def test_a_deleted_cluster_or_service_that_ecs_still_describes_is_missing() -> None:
    answers = ask(changed(ecs_cluster={"status": "INACTIVE"}, ecs_service={"status": "INACTIVE"}))
    assert (answers["ecs-cluster"], answers["ecs-service"]) == ("missing", "missing")


def test_a_denial_is_no_answer() -> None:
    assert ask([], denies=True) == dict.fromkeys(KINDS, "not-checked")


@pytest.mark.parametrize("denies", [False, True])
def test_s3_tells_anybody_the_region_of_a_bucket(denies: bool) -> None:
    answers = ask(changed(bucket={"region": "us-east-1"}, s3_object={}), denies)
    assert (answers["bucket"], answers["s3-object"]) == ({"exists": {"region": ["us-east-1"]}}, "not-checked")


def test_each_fact_is_read() -> None:
    answers = ask(changed(
        bucket_contents={"kms_key": NAMES["key"]}, certificate={"status": "EXPIRED"}, instance={"state": "stopped"},
        instance_type={"architecture": ["i386", "x86_64"]}, key={"state": "Disabled"}, machine_image={"architecture": "arm64", "deprecated": True},
        nat_gateway={"state": "pending"}, peering={"state": "rejected"}, secret={"deleted": True}))
    assert {kind: answers[kind]["exists"] for kind in KINDS if "facts" in KINDS[kind]} == {
        "bucket-contents": {"key": ["set"]}, "certificate": {"status": ["EXPIRED"]}, "instance": {"state": ["stopped"]},
        "instance-type": {"architecture": ["i386", "x86_64"]}, "key": {"state": ["Disabled"]},
        "machine-image": {"architecture": ["arm64"], "state": ["available"]}, "nat-gateway": {"state": ["pending"]},
        "peering": {"state": ["rejected"]}, "secret": {"deleted": ["set"]}}


def test_a_flag_that_is_not_set_is_no_fact() -> None:
    answers = ask(changed(bucket_contents={}, secret={}))
    assert (answers["bucket-contents"], answers["secret"]) == ({"exists": {}}, {"exists": {}})


def test_a_disabled_image_is_found() -> None:
    assert ask(changed(machine_image={"state": "disabled"}))["machine-image"] == {"exists": {"architecture": ["x86_64"], "state": ["disabled"]}}


DELETED = {"aws_subnet.old": {"id": SUBNET}, "aws_security_group.old": {"id": GROUP}, "aws_acm_certificate.old": {"arn": CERTIFICATE}}
INTERFACE = {"type": "aws_network_interface", "name": "eni-11111111", "subnet_id": SUBNET, "security_groups": [GROUP], "instance_id": "i-11111111"}
USERS = {"aws_instance.web": {"id": "i-11111111", "primary_network_interface_id": "eni-11111111", "subnet_id": SUBNET, "vpc_security_group_ids": [GROUP]},
         "aws_lb_listener.web": {"load_balancer_arn": BALANCER, "certificate_arn": CERTIFICATE}}
FREE = {"exists": {}}


@pytest.mark.parametrize(("interface", "users", "denies", "answer"), [
    ({}, [BALANCER], False, "in-use"), ({"hidden": True}, [BALANCER], False, "in-use"), ({"status": "available"}, [], False, FREE),
    ({"subnet_id": "subnet-11111111", "security_groups": ["sg-11111111"]}, [], False, FREE), ({}, [BALANCER], True, "not-checked")],
    ids=["used", "used by a hidden resource", "detached", "elsewhere", "denied"])
def test_the_users_of_a_deleted_object_are_read(interface: Json, users: list[str], denies: bool, answer: str | Json) -> None:
    rows = look_up(plan_of(deleted=DELETED), [INTERFACE | interface, *changed(certificate={"in_use_by": users})], denies)
    assert {row["kind"]: row["answer"] for row in rows} == {name: answer for name, kind in KINDS.items() if "users" in kind}


def test_a_user_in_the_state_counts_unless_the_plan_changes_it() -> None:
    assert list(answered(plan_of(deleted=DELETED, kept=USERS), [])[SECTION].values()) == ["in-use"] * 3
    assert list(answered(plan_of(deleted=DELETED | USERS), [])[SECTION].values()) == [FREE] * 3


def test_a_plan_without_a_region_gets_one() -> None:
    plan = plan_of({"aws_cloudwatch_log_stream.one": {"log_group_name": NAME}})
    del plan["configuration"]["provider_config"]
    assert list(answered(plan, [OBJECTS["log-group"]])[SECTION].values()) == [FREE]


def test_prove_recognizes_the_findings_of_its_sample(tmp_path: pathlib.Path) -> None:
    def find_kinds(contents: list[Json]) -> list[str]:
        (tmp_path / "plan.json").write_text(json.dumps(answered(SAMPLE, contents)))
        guarded, reviewed = (subprocess.run([binary("plangate", "dev"), *command, "plan.json"], cwd=tmp_path, stdout=subprocess.PIPE, text=True).stdout
                             for command in (["guard", "--json", "--policy", "policy.json"], ["review"]))
        return providers._kinds_not_missing({"guardrails": json.loads(guarded), "judgement": {"relies_on": reviewed}}, set())

    (tmp_path / "policy.json").write_text(json.dumps(new_installation.default_policy()))
    assert find_kinds([]) == []
    assert find_kinds(list(OBJECTS.values())) == sorted(KINDS)


FORM = {"content-type": "application/x-www-form-urlencoded"}
TABLE = {"content-type": "application/x-amz-json-1.0", "x-amz-target": "DynamoDB_20120810.DescribeTable"}


@pytest.mark.parametrize(("service", "line", "headers", "body", "misfit"), [
    ("ec2", "POST /", FORM, "Action=DescribeVpcs&Version=2016-11-15&VpcIds.1=vpc-1", "has no VpcIds.1"),
    ("ec2", "POST /", FORM, "Action=DescribeVpcs&Version=2015-10-01", "the version"),
    ("ec2", "POST /", FORM, "Action=DescribeVpc&Version=2016-11-15", "no operation"),
    ("ec2", "POST /", FORM, "Action=DescribeImages&Version=2016-11-15&IncludeDisabled=yes", "Invalid type"),
    ("elasticloadbalancing", "POST /", FORM, "Action=DescribeTargetGroups&Version=2015-12-01&Names.1=web", "has no Names.1"),
    ("iam", "POST /", FORM, "Action=GetRole&Version=2010-05-08&RoleName=web", "is not in eu-west-1"),
    ("dynamodb", "POST /", TABLE, "{}", "Missing required parameter"),
    ("dynamodb", "GET /", TABLE, "{}", "only POST"),
    ("dynamodb", "POST /", TABLE | {"x-amz-target": "DynamoDB.DescribeTable"}, "{}", "the target"),
    ("dynamodb", "POST /", TABLE | {"content-type": "application/x-amz-json-1.1"}, "{}", "the content type"),
    ("lambda", "GET /2015-03-31/functions/web/concurrency", {}, "", "no operation at"),
    ("eks", "GET /addons/supported-versions?addon=vpc-cni", {}, "", "has no addon"),
    ("s3", "HEAD /bucket", {}, "", "requires x-amz-content-sha256"),
    ("efs", "GET /2015-02-01/file-systems", {}, "", "no service signs")])
def test_the_fake_refuses_what_the_model_does_not_allow(service: str, line: str, headers: Json, body: str, misfit: str) -> None:
    account = FakeAccount([])
    signature = {"authorization": f"AWS4-HMAC-SHA256 Credential=made-up/20261130/{REGION}/{service}/aws4_request"}
    account.respond(Request(*line.split(), headers | signature, body.encode()))
    assert misfit in "".join(account.misfits)


def test_a_record_is_looked_up_although_the_provider_computes_allow_overwrite() -> None:
    plan = plan_of({"aws_route53_record.one": {"zone_id": NAMES["hosted-zone"], "name": NAMES["record"], "type": "A"}})
    plan["resource_changes"][0]["change"]["after_unknown"] = {"allow_overwrite": True}
    assert "record" in {row["kind"] for row in look_up(plan, [])}


def test_lookups_end_at_their_time_limit_if_aws_is_silent() -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent:
        rows = look_up_at(f"http://127.0.0.1:{silent.getsockname()[1]}", SAMPLE, seconds=1)
    assert {(row["answer"], row["error"]) for row in rows} == {("not-checked", "the time limit has passed")}

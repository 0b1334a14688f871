"""The real AWS provider on the emulator judges `unsent` in shared/core/catalog.

Each case is a resource of one configuration. After its plan is saved, one attribute changes in the cloud. The apply must keep that value
exactly if the catalog excuses it.
"""

import base64
import dataclasses
import hashlib
import io
import json
import os
import subprocess
import zipfile
from collections.abc import Callable
from typing import Any

import boto3
import botocore.config
import pytest

from local.stack import ACCOUNT, REGION
from tests import catalog
from tests.corpus.estate import emulated

Json = dict[str, Any]
GROUPS = [(kind, group) for kind, entry in catalog.read().types.items() for group in entry.get("unsent", [])]
ROLE, IMAGE = f"arn:aws:iam::{ACCOUNT}:role/any", f"{ACCOUNT}.dkr.ecr.{REGION}.amazonaws.com/web"


def archive(text: str) -> bytes:
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as files:
        files.writestr(zipfile.ZipInfo("main.py"), f"# {text}\n")
    return content.getvalue()


def code_hash(text: str) -> str:
    return base64.b64encode(hashlib.sha256(archive(text)).digest()).decode()


def sizes(most: int) -> Json:
    return {"scaling_config": {"min_size": 1, "max_size": most, "desired_size": 2}}


def index(write: int) -> Json:
    return {"global_secondary_index": [{"name": "other", "hash_key": "id", "projection_type": "ALL", "read_capacity": 5, "write_capacity": write}]}


# For each type, the argument with its name, and its other arguments.
RESOURCES: dict[str, tuple[str, Json]] = {
    "aws_ecs_service": ("name", {"cluster": "shop", "task_definition": "web:1", "desired_count": 2}),
    "aws_autoscaling_group": ("name", {
        "min_size": 1, "max_size": 9, "desired_capacity": 2, "availability_zones": [f"{REGION}a"], "launch_configuration": "web",
        "wait_for_capacity_timeout": "15s"}),
    "aws_eks_node_group": ("node_group_name", {"cluster_name": "shop", "node_role_arn": ROLE, "subnet_ids": ["subnet-1"], **sizes(9)}),
    "aws_dynamodb_table": ("name", {"hash_key": "id", "attribute": [{"name": "id", "type": "S"}], "read_capacity": 5, "write_capacity": 5}),
    "aws_lambda_function": ("function_name", {"role": ROLE, "runtime": "python3.13", "handler": "main.handle", "filename": "first.zip"}),
    "aws_lambda_alias": ("name", {"function_name": "released", "function_version": "1"}),
    "aws_ssm_parameter": ("name", {"type": "String", "value": "first"}),
}
FROM_BUCKET = {"filename": None, "s3_bucket": "code-one", "s3_key": "first.zip"}
FROM_IMAGE = {"filename": None, "runtime": None, "handler": None, "package_type": "Image", "image_uri": f"{IMAGE}:1"}


def scale_table(read: int, write: int) -> Callable[[str], Json]:
    return lambda name: {"TableName": name, "ProvisionedThroughput": {"ReadCapacityUnits": read, "WriteCapacityUnits": write}}


# What an autoscaler or a deployment calls to change an attribute, with the arguments for the name of a resource.
MOVES: dict[str, tuple[str, str, Callable[[str], Json]]] = {
    "desired_count": ("ecs", "update_service", lambda name: {"cluster": "shop", "service": name, "desiredCount": 7}),
    "task_definition": ("ecs", "update_service", lambda name: {"cluster": "shop", "service": name, "taskDefinition": "web:3"}),
    "desired_capacity": ("autoscaling", "set_desired_capacity", lambda name: {"AutoScalingGroupName": name, "DesiredCapacity": 7}),
    "min_size": ("autoscaling", "update_auto_scaling_group", lambda name: {"AutoScalingGroupName": name, "MinSize": 0}),
    "max_size": ("autoscaling", "update_auto_scaling_group", lambda name: {"AutoScalingGroupName": name, "MaxSize": 20}),
    "scaling_config": ("eks", "update_nodegroup_config", lambda name: {"clusterName": "shop", "nodegroupName": name, "scalingConfig": {"desiredSize": 7}}),
    "read_capacity": ("dynamodb", "update_table", scale_table(12, 5)),
    "write_capacity": ("dynamodb", "update_table", scale_table(5, 12)),
    "global_secondary_index": ("dynamodb", "update_table", lambda name: {"TableName": name, "GlobalSecondaryIndexUpdates": [
        {"Update": {"IndexName": "other", "ProvisionedThroughput": {"ReadCapacityUnits": 12, "WriteCapacityUnits": 5}}}]}),
    "code_sha256": ("lambda", "update_function_code", lambda name: {"FunctionName": name, "ZipFile": archive("deployed"), "Publish": True}),
    "image_uri": ("lambda", "update_function_code", lambda name: {"FunctionName": name, "ImageUri": f"{IMAGE}:3"}),
    "reserved_concurrent_executions": ("lambda", "put_function_concurrency", lambda name: {"FunctionName": name, "ReservedConcurrentExecutions": 7}),
    "function_version": ("lambda", "update_alias", lambda name: {"FunctionName": "released", "Name": name, "FunctionVersion": "2"}),
    "value": ("ssm", "put_parameter", lambda name: {"Name": name, "Value": "deployed", "Overwrite": True}),
}


@dataclasses.dataclass
class Case:
    kind: str
    # The attribute that changes in the cloud.
    moved: str
    # The arguments that the plan changes.
    change: Json
    # How the resource differs from the one in RESOURCES.
    start: Json

    @property
    def name(self) -> str:
        return f"case-{CASES.index(self)}"

    @property
    def address(self) -> str:
        return f"{self.kind}.{self.name}"

    def group(self) -> Json:
        return next((group for kind, group in GROUPS if kind == self.kind and self.moved in group["attributes"]), {})

    def is_excused(self) -> bool:
        return bool(self.group()) and not self.change.keys() & members(self.group())

    def arguments(self, is_changed: bool) -> Json:
        key, arguments = RESOURCES[self.kind]
        ignored = {"lifecycle": {"ignore_changes": [] if self.moved in self.change else [self.moved]}}
        if self.moved == "scaling_config":
            ignored = {"lifecycle": {"ignore_changes": ["scaling_config[0].desired_size"]}}
        return {key: self.name} | arguments | self.start | ignored | (self.change if is_changed else {})


def members(group: Json) -> set[str]:
    return {*group["attributes"], *group.get("sent_with", [])}


def cases(kind: str, moved: list[str], changes: list[Json], start: Json | None = None) -> list[Case]:
    return [Case(kind, attribute, change, start or {}) for attribute in moved for change in changes]


TAGS = {"tags": {"Team": "checkout"}}
CASES = [
    *cases("aws_ecs_service", ["desired_count", "task_definition"], [
        {"enable_execute_command": True, "force_new_deployment": True, **TAGS}, {"desired_count": 3}, {"task_definition": "web:2"}]),
    *cases("aws_autoscaling_group", ["desired_capacity", "min_size", "max_size"], [
        {"default_cooldown": 60}, {"desired_capacity": 3}, {"desired_capacity_type": "units"}, {"min_size": 2}, {"max_size": 10}]),
    *cases("aws_eks_node_group", ["scaling_config"], [{"labels": {"team": "checkout"}, **TAGS}, sizes(10)]),
    *cases("aws_dynamodb_table", ["read_capacity", "write_capacity"], [
        {"deletion_protection_enabled": True, **TAGS}, {"read_capacity": 6}, {"write_capacity": 6}]),
    *cases("aws_dynamodb_table", ["read_capacity"], [{"billing_mode": "PAY_PER_REQUEST", "read_capacity": None, "write_capacity": None}]),
    *cases("aws_dynamodb_table", ["global_secondary_index"], [{"read_capacity": 6, **TAGS}, index(6)], index(5)),
    *cases("aws_lambda_function", ["code_sha256"], [
        {"timeout": 9, **TAGS}, {"timeout": 9, "publish": True}, {"reserved_concurrent_executions": 3}, {"architectures": ["arm64"]},
        {"filename": "second.zip"}, {"code_sha256": code_hash("second")}, {"source_code_hash": code_hash("second")},
        {"source_kms_key_arn": f"arn:aws:kms:{REGION}:{ACCOUNT}:key/00000000-0000-0000-0000-000000000000"}]),
    *cases("aws_lambda_function", ["code_sha256"], [
        {"timeout": 9}, {"s3_bucket": "code-two"}, {"s3_key": "second.zip"}, {"s3_object_version": "${local.object_version}"}], FROM_BUCKET),
    *cases("aws_lambda_function", ["image_uri"], [{"timeout": 9}, {"architectures": ["arm64"]}, {"image_uri": f"{IMAGE}:2"}], FROM_IMAGE),
    *cases("aws_lambda_function", ["reserved_concurrent_executions"], [{"timeout": 9, "filename": "second.zip"}, {"reserved_concurrent_executions": 3}]),
    # The provider sends all values of these with each update.
    *cases("aws_lambda_alias", ["function_version"], [{"description": "live"}]),
    *cases("aws_ssm_parameter", ["value"], [{"description": "the image"}]),
]


@dataclasses.dataclass
class Story:
    """The changes of three plans by address: the saved one, one after the moves, and one after the apply."""

    saved: Json
    check: Json
    last: Json
    errors: dict[str, str]


def prepare(client: Callable[[str], Any]) -> None:
    """Creates what the resources refer to."""
    client("ecs").create_cluster(clusterName="shop")
    for version in range(3):
        client("ecs").register_task_definition(family="web", containerDefinitions=[{"name": "web", "image": f"web:{version}", "memory": 128}])
    client("autoscaling").create_launch_configuration(LaunchConfigurationName="web", ImageId="ami-1", InstanceType="t3.micro")
    client("eks").create_cluster(name="shop", roleArn=ROLE, resourcesVpcConfig={})
    for bucket in ("code-one", "code-two"):
        client("s3").create_bucket(Bucket=bucket, CreateBucketConfiguration={"LocationConstraint": REGION})
        client("s3").put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": "Enabled"})
        for text in ("first", "second"):
            client("s3").put_object(Bucket=bucket, Key=f"{text}.zip", Body=archive(text))
    functions = client("lambda")
    functions.create_function(FunctionName="released", Role=ROLE, Runtime="python3.13", Handler="main.handle", Code={"ZipFile": archive("first")}, Publish=True)
    functions.update_function_code(FunctionName="released", ZipFile=archive("second"), Publish=True)


@pytest.fixture(scope="module")
def story() -> Story:
    if not os.environ.get("PLANGATE_PROVIDER_MIRROR"):
        pytest.skip("PLANGATE_PROVIDER_MIRROR is not set: use `make test-real`")
    with emulated([]) as estate:
        session = boto3.Session("test", "test", region_name=REGION)

        def client(service: str) -> Any:
            return session.client(service, endpoint_url=estate.environment["AWS_ENDPOINT_URL"], config=botocore.config.Config(proxies={}))

        def plan(file: str, is_changed: bool = True) -> Json:
            root: Json = {"provider": {"aws": {"region": REGION, "max_retries": 2}}, "resource": {kind: {} for kind in RESOURCES}}
            root["locals"] = {"object_version": client("s3").head_object(Bucket="code-one", Key="first.zip")["VersionId"]}
            for case in CASES:
                root["resource"][case.kind][case.name] = case.arguments(is_changed)
            (estate.folder / "main.tf.json").write_text(json.dumps(root))
            estate.run(estate.engine, "plan", f"-out={file}")
            return {row["address"]: row["change"] for row in json.loads(estate.run(estate.engine, "show", "-json", file))["resource_changes"]}

        def apply(file: str) -> dict[str, str]:
            command = [estate.engine, "apply", "-json", f"-parallelism={len(CASES)}", file]
            done = subprocess.run(command, cwd=estate.folder, env=estate.environment, stdout=subprocess.PIPE, text=True, check=False)
            diagnostics = [line["diagnostic"] for line in map(json.loads, done.stdout.splitlines()) if line["@level"] == "error"]
            return {one.get("address", ""): one["summary"] for one in diagnostics}

        prepare(client)
        for text in ("first", "second"):
            (estate.folder / f"{text}.zip").write_bytes(archive(text))
        plan("first", is_changed=False)
        errors = apply("first")
        assert not errors, json.dumps(errors, indent=1)

        saved = plan("saved")
        for case in CASES:
            service, operation, arguments = MOVES[case.moved]
            getattr(client(service), operation)(**arguments(case.name))
        check = plan("check")
        errors = apply("saved")
        return Story(saved, check, plan("last"), errors)


@pytest.mark.parametrize("kind, group", GROUPS, ids=[f"{kind}.{group['attributes'][0]}" for kind, group in GROUPS])
def test_each_group_has_a_case_for_each_attribute_and_member(kind: str, group: Json) -> None:
    own = [case for case in CASES if case.kind == kind and case.moved in group["attributes"]]
    assert {case.moved for case in own if case.is_excused()} == set(group["attributes"])
    assert {name for case in own for name in case.change} >= members(group)


@pytest.mark.parametrize("case", CASES, ids=lambda case: f"{case.kind}.{case.moved}-{'-'.join(case.change)}")
def test_the_apply_keeps_a_value_from_the_cloud_exactly_if_the_catalog_excuses_it(case: Case, story: Story) -> None:
    saved, check, last = (changes[case.address] for changes in (story.saved, story.check, story.last))
    assert saved["actions"] == ["update"]
    differing = {name for name, value in saved["before"].items() if value != check["before"][name]}
    assert case.moved in differing

    error, is_kept = story.errors.get(case.address), last["before"][case.moved] == check["before"][case.moved]
    if case.is_excused():
        assert (error, is_kept) == (None, True)
        assert differing <= {*case.group()["attributes"], *case.group().get("derived", [])}, "the check would still fail"
        assert not [name for name in members(case.group()) if saved["before"][name] != saved["after"].get(name)], "the plan must leave it alone"
    elif case.moved == "desired_capacity" and case.moved not in case.change:
        assert error, "the provider waits in vain for the old capacity"
    else:
        assert (error, is_kept) == (None, False)

"""Checks that no name is taken: by the remains of an earlier stack, or by another installation."""

from collections.abc import Callable, Iterator
from typing import Any

from ..kept import removal
from .findings import ERRORS, Finding, Target, unchecked


def _listed(service: str, operation: str, key: str, field: str | None = None, **arguments: str) -> Callable[[Target, set[str]], set[str]]:
    """Finds names in the answers of a list operation."""
    def find(target: Target, _: set[str]) -> set[str]:
        named = {name: value.format(gate=target.gate) for name, value in arguments.items()}
        pages = target.account.client(service).get_paginator(operation).paginate(**named)
        return {each[field] if field else each for page in pages for each in page.get(key, [])}
    return find


def _buckets(target: Target, names: set[str]) -> set[str]:
    """Asks for each bucket, because it may be in another account."""
    s3: Any = target.account.client("s3")
    taken = set()
    for name in names:
        try:
            s3.head_bucket(Bucket=name)
        except s3.exceptions.ClientError as error:
            if error.response["ResponseMetadata"]["HTTPStatusCode"] == 404:
                continue
        taken.add(name)
    return taken


# The property with the name, and how to find out which names exist. Other resources have no fixed name, or cannot outlive their stack.
NAMED: dict[str, tuple[str, Callable[[Target, set[str]], set[str]]]] = {
    "AWS::DynamoDB::Table": ("TableName", _listed("dynamodb", "list_tables", "TableNames")),
    "AWS::S3::Bucket": ("BucketName", _buckets),
    "AWS::Logs::LogGroup": ("LogGroupName", _listed("logs", "describe_log_groups", "logGroups", "logGroupName", logGroupNamePrefix="/{gate}/")),
    "AWS::IAM::Role": ("RoleName", _listed("iam", "list_roles", "Roles", "RoleName")),
    "AWS::IAM::ManagedPolicy": ("ManagedPolicyName", _listed("iam", "list_policies", "Policies", "PolicyName", Scope="Local")),
    "AWS::Lambda::Function": ("FunctionName", _listed("lambda", "list_functions", "Functions", "FunctionName")),
    "AWS::StepFunctions::StateMachine": ("StateMachineName", _listed("stepfunctions", "list_state_machines", "stateMachines", "name")),
}


def taken(target: Target) -> Iterator[Finding]:
    """No resource that the stack creates has a name that exists."""
    found = []
    for kind, (field, existing) in NAMED.items():
        wanted = {name for resource, each in target.new.items() if each == kind and (name := target.template.named(resource, field))}
        try:
            found += [("", kind, name) for name in sorted(wanted & existing(target, wanted))] if wanted else []
        except ERRORS as error:
            yield unchecked(f"the names of {kind}", error)
    if found:
        yield Finding(
            f"These resource names are taken, either by resources left from an earlier stack or by another installation named `{target.gate}`:\n"
            f"{removal(found)}",
            "Choose another `stack` in the settings file, or delete these resources. To keep the data in the tables and buckets, import them into the new "
            "stack (docs/operate/removal.md#remove-a-control-plane)")

"""Checks the quotas that a first deployment meets."""

import collections
from collections.abc import Iterator

from ..account import Account
from ..template import Template
from .findings import Finding, Target, note

# Lambda keeps this many concurrent executions for functions without a reservation.
UNRESERVED = 100
# Codes in Service Quotas: service, quota.
FARGATE_VCPUS, VPCS, LAMBDA = ("fargate", "L-3032A538"), ("vpc", "L-F678F1CE"), ("lambda", "L-B99A9384")
ROLES, POLICIES, STACKS = ("iam", "L-FE177D64"), ("iam", "L-E95E4862"), ("cloudformation", "L-0485CB21")
FEW_TASKS = 10
# IAM has its quotas in one region of each partition.
IAM_REGIONS = {"aws-us-gov": "us-gov-west-1", "aws-cn": "cn-north-1"}


def more(quota: tuple[str, str], value: int, region: str) -> str:
    """The command that asks AWS for a higher quota."""
    return (f"aws service-quotas request-service-quota-increase --region {region} --service-code {quota[0]} --quota-code {quota[1]} "
            f"--desired-value {value}")


def applied(account: Account, quota: tuple[str, str]) -> float:
    """The value of a quota in this account."""
    client, named = account.client("service-quotas"), {"ServiceCode": quota[0], "QuotaCode": quota[1]}
    try:
        return client.get_service_quota(**named)["Quota"]["Value"]
    except client.exceptions.NoSuchResourceException:  # AWS has no value for an account that never had another than the default
        return client.get_aws_default_service_quota(**named)["Quota"]["Value"]


def concurrency(target: Target) -> Iterator[Finding]:
    """Lambda can reserve what the parameters ask for, and has enough for the other functions."""
    limits = target.account.client("lambda").get_account_settings()["AccountLimit"]
    reserved = {name: int(target.template.named(name, "ReservedConcurrentExecutions") or 0)
                for name, kind in target.new.items() if kind == "AWS::Lambda::Function"}
    wanted, total, free = sum(reserved.values()), limits["ConcurrentExecutions"], limits["UnreservedConcurrentExecutions"]
    advice = f"Request a higher quota: {more(LAMBDA, 1000, target.account.region)}"
    if wanted and free - wanted < UNRESERVED:
        functions = ", ".join(name for name, number in reserved.items() if number)
        yield Finding(f"{functions} reserve {wanted} concurrent Lambda executions, but the account has {free} and must keep {UNRESERVED} unreserved.",
                      f"Set ApiConcurrency, SweepConcurrency and SlackConcurrency to 0 in `parameters`. Or: {advice}")
    elif total < UNRESERVED:
        yield note(f"The account allows only {total} concurrent Lambda executions. plangate's stream readers alone can take 12. Under load, runs take "
                   "longer, and presses in Slack and GitHub are lost, because neither repeats a refused call.", advice)


def runners(target: Target) -> Iterator[Finding]:
    """Fargate allows the account enough processors for a runner."""
    size, region = target.template.values["RunnerCpu"], target.account.region
    each = int(size) / 1024 if size.isdigit() else float(size.split()[0])  # ECS also accepts `2 vCPU`
    allowed = applied(target.account, FARGATE_VCPUS)
    if allowed < each:
        yield Finding(f"A runner needs {each:g} vCPUs, but this account's Fargate quota is {allowed:g}.",
                      f"Request a higher quota: {more(FARGATE_VCPUS, 20, region)}")
    elif allowed < FEW_TASKS * each:
        yield note(f"Fargate allows this account {allowed:g} vCPUs, so only {allowed // each:g} runs can plan or apply at the same time. Other runs wait.",
                   f"If that is too few: {more(FARGATE_VCPUS, 20, region)}")


def roles(target: Target) -> Iterator[Finding]:
    """The account has room for the roles and policies."""
    return _iam(target.account, collections.Counter(target.new.values()), "The stack needs")


def new_stacks(account: Account, templates: list[Template]) -> Iterator[Finding]:
    """The account has room for these stacks, with their roles and policies."""
    if not templates:
        return
    wanted = collections.Counter(each["Type"] for template in templates for each in template.resources.values())
    yield from _iam(account, wanted, f"The {len(templates)} new stacks need")

    cloudformation = account.client("cloudformation")
    pages = cloudformation.get_paginator("list_stacks").paginate()
    existing = sum(each["StackStatus"] != "DELETE_COMPLETE" for page in pages for each in page["StackSummaries"])
    allowed = {each["Name"]: each["Value"] for each in cloudformation.describe_account_limits()["AccountLimits"]}["StackLimit"]
    if existing + len(templates) > allowed:
        yield Finding(f"The installation needs {len(templates)} more CloudFormation stacks. The region has {existing} of {allowed}.",
                      f"Request a higher quota: {more(STACKS, existing + len(templates), account.region)}")


def _iam(account: Account, wanted: collections.Counter[str], who: str) -> Iterator[Finding]:
    summary = account.client("iam").get_account_summary()["SummaryMap"]
    for kind, field, quota in (("AWS::IAM::Role", "Roles", ROLES), ("AWS::IAM::ManagedPolicy", "Policies", POLICIES)):
        existing, allowed = summary[field], summary[f"{field}Quota"]
        if wanted[kind] and existing + wanted[kind] > allowed:
            request = more(quota, existing + wanted[kind], IAM_REGIONS.get(account.partition, "us-east-1"))
            yield Finding(f"{who} {wanted[kind]} more IAM {field.lower()}. The account has {existing} of {allowed}.",
                          f"Delete unused IAM roles or policies, or request a higher IAM quota in Service Quotas: {request}")


def networks(target: Target) -> Iterator[Finding]:
    """The region has room for a VPC, if the stack creates one."""
    if "AWS::EC2::VPC" not in target.new.values():
        return
    existing = sum(len(page["Vpcs"]) for page in target.account.client("ec2").get_paginator("describe_vpcs").paginate())
    allowed = applied(target.account, VPCS)
    if existing + 1 > allowed:
        yield Finding(f"The stack creates a VPC, but the region already has {existing} of {allowed:g} allowed VPCs.",
                      "Set VpcId and Subnets to an existing VPC (docs/operate/network.md), or request a higher quota: "
                      f"{more(VPCS, int(allowed) + 5, target.account.region)}")

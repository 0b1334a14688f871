"""Checks that the runner's subnets exist or can be created, in availability zones that have Fargate."""

import ssl
import tempfile
from collections.abc import Iterator
from typing import Any

import botocore.exceptions

from ..account import Account
from . import access
from .findings import Finding, Target

# Regions in which only some zones have Fargate (Amazon ECS Developer Guide, "Supported Regions for Amazon ECS on AWS Fargate").
FARGATE_ZONES = {
    "ap-northeast-1": {"apne1-az1", "apne1-az2", "apne1-az4"},
    "cn-north-1": {"cnn1-az1", "cnn1-az2"},
    "us-west-1": {"usw1-az1", "usw1-az3"},
}
NO_ARM = "use1-az3"
OWN = "Set VpcId and Subnets to a VPC and subnets in availability zones that support Fargate (docs/operate/network.md)"
# What a public VPC needs, each with its resource.
PUBLIC = {"ec2:CreateVpc": "vpc", "ec2:CreateInternetGateway": "internet-gateway", "ec2:AttachInternetGateway": "internet-gateway"}


def obstacle(account: Account, stack: dict[str, Any] | None = None) -> str | None:
    """Why a public VPC is of no use in this account, if there is a reason."""
    if source := access.deployer(account, stack):
        def is_denied(action: str, resource: str) -> bool:
            return bool(access.denied(account, source, [action], f"arn:{account.partition}:ec2:{account.region}:{account.number}:{resource}/*"))

        # A caller who is also denied a security group has a wider problem, which other subnets would not solve.
        refused = [action for action, resource in PUBLIC.items() if is_denied(action, resource)]
        if refused and not is_denied("ec2:CreateSecurityGroup", "security-group"):
            return f"you are denied {', '.join(refused)}"
    options = account.client("ec2").describe_vpc_block_public_access_options()["VpcBlockPublicAccessOptions"]
    # Also `block-ingress`, which lets traffic out only through a NAT gateway.
    return None if options["InternetGatewayBlockMode"] == "off" else "VPC Block Public Access is on"


def gateway(target: Target) -> Iterator[Finding]:
    """The runner can reach the internet from the VPC that the stack creates."""
    if "InternetGatewayAttachment" in target.new and (reason := obstacle(target.account, target.stack)):
        yield Finding(f"The stack creates a VPC with an internet gateway, but {reason}.",
                      "Set VpcId and Subnets to subnets with internet access (docs/operate/network.md#use-your-own-subnets)")


def zones(target: Target) -> Iterator[Finding]:
    """The zones in which tasks will start have Fargate."""
    chosen, values = FARGATE_ZONES.get(target.account.region), target.template.values
    if values.get("VpcId"):
        yield from _given(target, chosen)
        return
    if "SubnetA" not in target.new:
        return
    ec2 = target.account.client("ec2")
    known = {each["ZoneName"]: each["ZoneId"] for each in ec2.describe_availability_zones(
        Filters=[{"Name": "zone-type", "Values": ["availability-zone"]}])["AvailabilityZones"]}
    # Fn::GetAZs returns the zones that have a default subnet, and all zones only if there is no default subnet.
    default = {each["AvailabilityZone"] for each in ec2.describe_subnets(Filters=[{"Name": "default-for-az", "Values": ["true"]}])["Subnets"]}
    first = sorted(default & set(known) or known)[:2]
    if len(first) < 2:
        yield Finding(f"The stack creates subnets in two availability zones, but CloudFormation sees only {', '.join(first) or 'none'}.", OWN)
    elif chosen and (without := [name for name in first if known[name] not in chosen]):
        yield Finding(f"The stack creates subnets in {' and '.join(first)}, but Fargate is not available in {' and '.join(without)}. Runs would fail "
                      "there.", OWN)
    else:
        yield from _without_arm(target, [known[name] for name in first])


def _without_arm(target: Target, zones: list[str]) -> Iterator[Finding]:
    """An existing stack only gets a note, so that it can still be updated."""
    if target.architecture == "arm64" and NO_ARM in zones:
        yield Finding(f"The release is built for arm64, but Fargate does not run arm64 tasks in the availability zone {NO_ARM}.",
                      "Install a release for x86_64, or set VpcId and Subnets in other zones (docs/operate/network.md)", stops=not target.stack)


def _given(target: Target, chosen: set[str] | None) -> Iterator[Finding]:
    vpc, names = target.template.values["VpcId"], [each.strip() for each in target.template.values.get("Subnets", "").split(",") if each.strip()]
    if not names:
        yield Finding("`parameters` has a VpcId but no Subnets, so the runner would have no network.",
                      "Add `Subnets`: a comma-separated list of subnet IDs in this VPC")
        return
    found = {each["SubnetId"]: each for each in target.account.client("ec2").describe_subnets(Filters=[{"Name": "subnet-id", "Values": names}])["Subnets"]}
    for name in names:
        if name not in found:
            yield Finding(f"The subnet {name} does not exist in {target.account.region}.", "Correct `parameters.Subnets`")
        elif found[name]["VpcId"] != vpc:
            yield Finding(f"The subnet {name} is in {found[name]['VpcId']}, not in {vpc}.", "Correct `parameters.Subnets` or `parameters.VpcId`")
        elif chosen and found[name]["AvailabilityZoneId"] not in chosen:
            yield Finding(f"The subnet {name} is in an availability zone without Fargate. Runs would fail there.",
                          "Remove the subnet from `parameters.Subnets`")
    yield from _without_arm(target, [each.get("AvailabilityZoneId", "") for each in found.values()])


def functions(target: Target) -> Iterator[Finding]:
    """The functions can join their subnets, and find the certificates that they are to trust. Without those, they would not start."""
    values = target.template.values
    if bool(values.get("FunctionSubnets")) != bool(values.get("FunctionSecurityGroups")):
        yield Finding("`parameters` has only one of FunctionSubnets and FunctionSecurityGroups.", "Set both, or neither")
    if not (name := values.get("TrustedAuthoritiesParameter")):
        return
    store = f"aws ssm put-parameter --region {target.account.region} --name {name} --type String --overwrite --value file://authorities.pem"
    try:
        stored = target.account.client("ssm").get_parameter(Name=name)["Parameter"]
        if stored["Type"] != "String":
            raise ValueError
        # `cadata` refuses a comment that is not ASCII, which the functions accept.
        with tempfile.NamedTemporaryFile(buffering=0) as file:
            file.write(stored["Value"].encode())
            ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(cafile=file.name)
    except botocore.exceptions.ClientError as error:
        if error.response["Error"]["Code"] != "ParameterNotFound":
            raise
        yield Finding(f"The parameter {name} of TrustedAuthoritiesParameter does not exist in Parameter Store.", f"Store it: {store}")
    except (ValueError, ssl.SSLError):
        yield Finding(f"The parameter {name} of TrustedAuthoritiesParameter is not a String with PEM certificates.", f"Store it again: {store}")

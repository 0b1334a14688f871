"""Removes what GuardDuty's Runtime Monitoring has added to the VPC of a stack, because CloudFormation cannot delete the VPC with it."""

import time
from typing import Any

from . import errors
from .account import Account, say

MANAGED = {"Key": "GuardDutyManaged", "Value": "true"}
# An endpoint takes some minutes to release its network interfaces.
ATTEMPTS = 120


def clear(account: Account, stack: str) -> None:
    """Does nothing in a VPC that the stack has not created. After an error the deletion of the stack is still tried, and names what is left."""
    pages = account.client("cloudformation").get_paginator("list_stack_resources").paginate(StackName=stack)
    vpcs = [each.get("PhysicalResourceId") for page in pages for each in page["StackResourceSummaries"] if each["ResourceType"] == "AWS::EC2::VPC"]
    for vpc in filter(None, vpcs):
        try:
            _clear(account.client("ec2"), vpc, account.pause)
        except errors.AWS as error:
            say(f"note: GuardDuty's resources in {vpc} could not be removed. If it has a VPC endpoint and a security group there, delete them yourself: "
                f"{errors.told(error)}")


def _clear(ec2: Any, vpc: str, pause: float) -> None:
    def managed(things: list[dict[str, Any]]) -> list[dict[str, Any]]:
        return [each for each in things if each["VpcId"] == vpc and MANAGED in each.get("Tags", []) and each.get("State", "").lower() != "deleted"]

    def endpoints() -> list[str]:
        return [each["VpcEndpointId"] for each in managed(ec2.describe_vpc_endpoints(Filters=inside)["VpcEndpoints"])]

    inside = [{"Name": "vpc-id", "Values": [vpc]}]
    if found := endpoints():
        say(f"deleting GuardDuty's VPC endpoint {', '.join(found)}")
        ec2.delete_vpc_endpoints(VpcEndpointIds=found)
        for _ in range(ATTEMPTS):
            if not endpoints():
                break
            time.sleep(pause)
    for group in managed(ec2.describe_security_groups(Filters=inside)["SecurityGroups"]):
        say(f"deleting GuardDuty's security group {group['GroupId']}")
        ec2.delete_security_group(GroupId=group["GroupId"])

"""`make destroy` in an account in which GuardDuty monitors the runner."""

from types import SimpleNamespace

import pytest

import test_first_deployment as first
from deploy.destroy import destroy
from deploy.guardduty import MANAGED
from test_preflight import error

VPC = {"LogicalResourceId": "Vpc", "ResourceType": "AWS::EC2::VPC", "PhysicalResourceId": "vpc-1", "ResourceStatus": "CREATE_COMPLETE"}


class Ec2:
    """An endpoint goes slowly, and its group cannot go before it."""

    def __init__(self):
        self.looks_left, self.deleted = None, []

    def describe_vpc_endpoints(self, Filters):
        if self.looks_left:
            self.looks_left -= 1
        ours = [] if self.looks_left == 0 else [{"VpcEndpointId": "vpce-1", "VpcId": "vpc-1", "Tags": [MANAGED]}]
        return {"VpcEndpoints": [*ours, {"VpcEndpointId": "vpce-of-a-team", "VpcId": "vpc-1"}]}

    def delete_vpc_endpoints(self, VpcEndpointIds):
        self.looks_left = 3
        self.deleted += VpcEndpointIds

    def describe_security_groups(self, Filters):
        return {"SecurityGroups": [{"GroupId": "sg-1", "VpcId": "vpc-1", "Tags": [MANAGED]}, {"GroupId": "sg-runner", "VpcId": "vpc-1"}]}

    def delete_security_group(self, GroupId):
        if self.looks_left != 0:
            raise error("DependencyViolation")
        self.deleted.append(GroupId)


def destroyed(ec2):
    cloudformation = first.CloudFormation("CREATE_FAILED")
    account = first.account(cloudformation)
    account.clients["ec2"] = ec2
    destroy(account, first.SETTINGS, first.STACK)
    return cloudformation.status == "DELETE_COMPLETE"


@pytest.mark.parametrize(("created", "deleted"), [([VPC], ["vpce-1", "sg-1"]), ([], [])])
def test_its_endpoint_and_group_are_deleted_only_from_the_vpc_of_the_stack(monkeypatch, created, deleted):
    monkeypatch.setattr(first, "RESOURCES", created)
    ec2 = Ec2()
    assert destroyed(ec2) and ec2.deleted == deleted


def test_without_the_right_to_look_the_vpc_is_named_and_the_stack_still_deleted(monkeypatch, capsys):
    def refuse(**_):
        raise error("UnauthorizedOperation")

    monkeypatch.setattr(first, "RESOURCES", [VPC])
    assert destroyed(SimpleNamespace(describe_vpc_endpoints=refuse))
    assert "GuardDuty's resources in vpc-1 could not be removed" in capsys.readouterr().out

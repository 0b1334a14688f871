"""What an update must not take from under runs in flight."""

import json

from deploy.changes import ChangeSet, show
from deploy.in_flight import InFlight

DEFINITION = json.dumps({"States": {"Review": {"Arguments": {"FunctionName": "arn:aws:lambda:eu-central-1:111122223333:function:plangate-review"}}}})


def test_a_function_that_an_update_would_remove_or_replace_is_noticed_if_a_run_calls_it():
    def change(action, physical, **more):
        return {"Action": action, "LogicalResourceId": "X", "ResourceType": "AWS::Lambda::Function", "PhysicalResourceId": physical, **more}
    def of(*changes):
        return ChangeSet("plangate", "", False, list(changes), {}, {})
    flying = InFlight({DEFINITION: ["run-1"]})
    assert flying.loses(of(change("Remove", "plangate-review"))) == ["X would be removed"]
    assert flying.loses(of(change("Modify", "plangate-review", Replacement="True"))) == ["X would be replaced"]
    assert flying.loses(of(change("Modify", "plangate-review", Replacement="False"), change("Remove", "plangate-notify"))) == []


def test_a_change_set_tells_first_what_is_lost():
    def change(action, name, kind="AWS::Lambda::Function", **more):
        return {"Action": action, "LogicalResourceId": name, "ResourceType": kind, **more}
    code = {"Replacement": "False", "Details": [{"Target": {"Attribute": "Properties", "Name": "Code"}}]}
    changes = [change("Modify", "BFunction", **code), change("Modify", "AFunction", **code), change("Add", "New", "AWS::IAM::Role"),
               change("Modify", "TaskDefinition", "AWS::ECS::TaskDefinition", Replacement="True", PolicyAction="ReplaceAndRetain",
                      Details=[{"Target": {"Attribute": "Properties", "Name": "ContainerDefinitions"}}]),
               change("Remove", "OrderKey", "AWS::KMS::Key", PolicyAction="Retain"), change("Remove", "Old", "AWS::SQS::Queue", PolicyAction="Delete")]
    assert show(ChangeSet("plangate", "", False, changes, {"CodePrefix": "new", "Same": "1", "Given": "x"}, {"CodePrefix": "old", "Same": "1", "Gone": "y"})) == [
        "  parameter CodePrefix: old -> new", "  parameter Given: (none) -> x", "  parameter Gone: y -> (none)",
        "  - REMOVED AWS::SQS::Queue: Old", "  ! REPLACED AWS::ECS::TaskDefinition: TaskDefinition (ContainerDefinitions)",
        "  - RETAINED OUTSIDE THE STACK AWS::KMS::Key: OrderKey", "  + added AWS::IAM::Role: New", "  ~ changed AWS::Lambda::Function: AFunction, BFunction (Code)"]
    assert show(ChangeSet("plangate", "", False, [], {}, {})) == ["  nothing changes"]

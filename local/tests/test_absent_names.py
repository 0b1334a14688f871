"""A new name is free until something takes it."""

import pytest


def test_a_parameter_has_tags_only_if_it_exists(stack, lab):
    ssm, parameter = stack.client("ssm"), {"ResourceType": "Parameter", "ResourceId": f"/{lab.id}/absent"}
    with pytest.raises(ssm.exceptions.InvalidResourceId):
        ssm.list_tags_for_resource(**parameter)
    ssm.put_parameter(Name=parameter["ResourceId"], Value="a", Type="String")
    assert ssm.list_tags_for_resource(**parameter)["TagList"] == []


def test_a_target_group_is_found_by_name_only_if_it_exists(stack, lab):
    balancers, name = stack.client("elbv2"), lab.id[-30:]
    with pytest.raises(balancers.exceptions.TargetGroupNotFoundException):
        balancers.describe_target_groups(Names=[name])
    balancers.create_target_group(Name=name, TargetType="lambda")
    assert len(balancers.describe_target_groups(Names=[name])["TargetGroups"]) == 1

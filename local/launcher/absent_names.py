"""The calls by which a plan asks whether a new name is taken.

AWS: the tags of an absent parameter, and a target group of an unknown name, are errors. The emulator answers with success, so each name would be taken. It also
takes the reading of a function's concurrency for a write.
"""

from typing import Any

from ministack.core import iam_actions
from ministack.core.responses import error_response_json
from ministack.services import alb, ssm

_list_tags, _describe_target_groups, _lambda_action = ssm._list_tags_for_resource, alb._describe_tgs, iam_actions._lambda_action


def install() -> None:
    """Puts the supplement in place."""
    ssm._list_tags_for_resource = list_tags
    alb._ACTION_MAP["DescribeTargetGroups"] = describe_target_groups
    iam_actions._lambda_action = lambda_action


def list_tags(data: dict[str, Any]) -> Any:
    if data.get("ResourceType") == "Parameter" and not ssm._lookup_parameter(data.get("ResourceId", ""), flexible_name=True)[1]:
        return error_response_json("InvalidResourceId", "", 400)
    return _list_tags(data)


def describe_target_groups(parameters: dict[str, Any]) -> Any:
    if set(alb._parse_member_list(parameters, "Names")) - {group["TargetGroupName"] for group in alb._tgs.values()}:
        return alb._error("TargetGroupNotFound", "One or more target groups not found", 400)
    return _describe_target_groups(parameters)


def lambda_action(method: str, path: str) -> Any:
    action = _lambda_action(method, path)
    return "GetFunctionConcurrency" if (method, action) == ("GET", "PutFunctionConcurrency") else action

"""The control planes of a region, and those of their resources that a workspace has to be denied by name, because no tag protects them."""

import dataclasses
import pathlib

from . import DeployError, changes
from .account import Account, say

# The characters that the inline policies of a plan role have left for both lists.
ROOM = 3000


@dataclasses.dataclass(frozen=True)
class ControlPlane:
    """The parameters of its stack, and the ids of its APIs."""

    parameters: dict[str, str]
    apis: list[str]

    @property
    def name(self) -> str:
        """Its GateName."""
        return self.parameters["GateName"]


def find(account: Account, own: str) -> list[ControlPlane]:
    """The control plane `own`, then as many others as fit into a policy, production before trials. It warns of the rest."""
    found = sorted(_deployed(account), key=lambda each: (each.name != own, each.parameters.get("ArchiveDays") == "1", each.name))
    fitting = found[:1]
    for plane in found[1:]:
        if _size(account, [*fitting, plane]) <= ROOM:
            fitting.append(plane)
        else:
            say("warning: the IAM policies of workspaces are too large to also deny access to the secrets and API routes of the plangate installation "
                f"`{plane.name}` (docs/operate/threat-model.md#remaining-risks)")
    return fitting


def require_own_secrets(account: Account, own: str, parameters: dict[str, str], deployed: dict[str, str]) -> None:
    """Refuses to name a secret of another control plane anew, as copied settings do. A secret has one key, so the other would lose it."""
    new = {name: value for name, value in parameters.items() if name.endswith("Parameter") and value and value != deployed.get(name)}
    shared_key = parameters.get("ExistingGateKeyArn")
    for plane in _deployed(account) if new else []:
        if plane.name == own or (shared_key and plane.parameters.get("ExistingGateKeyArn") == shared_key):
            continue
        theirs = {value for name, value in plane.parameters.items() if name.endswith("Parameter")}
        if taken := [name for name, value in new.items() if value in theirs]:
            raise DeployError(f"nothing was changed. The installation `{plane.name}` already uses the secrets that {', '.join(taken)} specify, and would lose "
                              "access to them. Remove these entries from `parameters` in the settings file, or set them to other SSM parameters")


def denials(account: Account, planes: list[ControlPlane], manages: bool) -> dict[str, str]:
    """The parameters of the stack of a workspace of the first control plane."""
    own, *others = planes
    secrets = {arn for plane in planes for arn in _secrets(account, plane)}
    resources = {arn for plane in planes for arn in _resources(account, plane)}
    if manages:
        resources -= _resources(account, own)
        # Other workspaces are denied the whole path.
        resources |= {f"arn:{account.partition}:iam::{account.number}:policy/plangate/control/{plane.name}-*" for plane in others}
    return {"GateSecretArns": ",".join(sorted(secrets)), "GateResourceArns": ",".join(sorted(resources))}


def _deployed(account: Account) -> list[ControlPlane]:
    """By their parameters, because a stack that was deployed by other means has no tag."""
    cloudformation, found = account.client("cloudformation"), []
    for stack in (each for page in cloudformation.get_paginator("describe_stacks").paginate() for each in page["Stacks"]):
        parameters = changes.parameters(stack)
        if {"GateName", "CodePrefix", "RunnerRepository"} <= parameters.keys() and stack["StackStatus"] not in ("DELETE_COMPLETE", "REVIEW_IN_PROGRESS"):
            pages = cloudformation.get_paginator("list_stack_resources").paginate(StackName=stack["StackId"])
            apis = [each.get("PhysicalResourceId") for page in pages for each in page["StackResourceSummaries"]
                    if each["ResourceType"] == "AWS::ApiGatewayV2::Api"]
            found.append(ControlPlane(parameters, sorted(filter(None, apis))))
    return found


def _secrets(account: Account, plane: ControlPlane) -> set[str]:
    """The secrets that its parameters name, and each path above them in both spellings."""
    names = {value for name, value in plane.parameters.items() if name.endswith("Parameter") and value}
    paths = {str(parent).rstrip("/") + end for name in names for parent in pathlib.PurePosixPath(name).parents for end in ("", "/")}
    return {f"arn:{account.partition}:ssm:{account.region}:{account.number}:parameter{name}" for name in {"/", *names, *paths} - {""}}


def _resources(account: Account, plane: ControlPlane) -> set[str]:
    """AWS does not promise that the routes of an HTTP API inherit its tags. CloudFormation tags nothing in Glue, and the repository can be anybody's."""
    def arn(service: str, resource: str) -> str:
        return f"arn:{account.partition}:{service}:{account.region}:{account.number}:{resource}"

    apis = {f"arn:{account.partition}:apigateway:{account.region}::/*{api}*" for api in plane.apis}  # also /tags/ARN
    glue = {arn("glue", f"database/{plane.name}_audit"), arn("glue", f"table/{plane.name}_audit/*")}
    return {*apis, *glue, arn("ecr", f"repository/{plane.parameters['RunnerRepository']}")}


def _size(account: Account, planes: list[ControlPlane]) -> int:
    """In a policy, each ARN is in quotes."""
    lists = ",".join(denials(account, planes, manages=False).values())
    return len(lists) + 2 * lists.count(",")

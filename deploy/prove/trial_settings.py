"""The settings of a trial. Of the user's, they take only what is listed here, so that the trial shares no resource with an installation."""

import dataclasses
import re
import secrets

from ci.install import DEFAULT_ENGINE

from .. import workspace_access
from ..account import Account
from ..install import administrator
from ..settings import Settings, parse
from ..try_out.sample import VARIABLE
from . import samples

NAME = "prove[0-9a-f]{8}"
# The workspace without a policy, and the one with the policies that the installer suggests. Its plans read only the trial's secret.
PLAIN, WIDE = "plain", "wide"
AUDIENCE = "plangate-prove"
# Their values say nothing about the account, so the report has them.
CHOICES = ("AssignPublicIp", "RunnerCpu", "RunnerMemory", "FunctionMemoryLimit", "TransactionKeys", "IndexKeys", "PageLinks", "Console")
# The report says only whether these are set.
REFERENCES = ("VpcId", "Subnets", "SecurityGroups", "PermissionsBoundaryArn", "ReviewModelArns")
KEPT = ("DocumentDays", "LogRetentionDays")
IMAGE = ("tools", "base", "programs", "limits")


def new_name() -> str:
    """A name that nothing in the account has."""
    return f"prove{secrets.token_hex(4)}"


def is_of_a_trial(settings: Settings) -> bool:
    """Whether `make` has made these settings."""
    return settings.trial and re.fullmatch(NAME, settings.stack) is not None


def mapped_role(name: str) -> str:
    """The name of the role that a profile of the wide workspace gets."""
    return f"{name}-mapped"


def make(account: Account, own: Settings | None, name: str, models: list[str]) -> Settings:
    """`own` are the settings of the user. `models` are ARNs in Bedrock."""
    own = own or Settings(account.region, "", {}, {}, {}, {})
    parameters = {key: value for key, value in own.parameters.items() if key in (*CHOICES, *REFERENCES, *KEPT)}
    # On the default bus, the user's rules would receive the runs of the trial.
    parameters |= {"RunnerRepository": f"{name}-runner", "ArchiveDays": "1", "EventBusName": name}
    # `--remove` knows the account by it.
    parameters["AdministratorRoleArn"] = administrator.arn(account, dataclasses.replace(own, stack=name))
    if models:
        allowed = [*models, *parameters.get("ReviewModelArns", "").split(",")]
        parameters["ReviewModelArns"] = ",".join(dict.fromkeys(filter(None, allowed)))

    engines = own.image.get("engines") or [dict(zip(("name", "version"), DEFAULT_ENGINE.split(), strict=True))]
    image = {key: value for key, value in own.image.items() if key in IMAGE} | {"engines": engines[:1]}
    common = {"engine": {key: engines[0][key] for key in ("name", "version")}, "policy": "default"}
    policy = workspace_access.aws_policy(account.partition, workspace_access.SUGGESTED_POLICY)
    rights = workspace_access.role_parameters(account.partition, account.number, policy, [samples.worker(name)])
    rights |= {"MappedPlanRoleArns": f"arn:{account.partition}:iam::{account.number}:role/{mapped_role(name)}", "IdentityTokenAudiences": AUDIENCE}
    workspaces = {PLAIN: {**common, "secrets": [{"variable": VARIABLE, "parameter": VARIABLE}]}, WIDE: {**common, "parameters": rights}}
    return parse({"region": account.region, "stack": name, "trial": True, "release": own.release, "parameters": parameters, "tags": own.tags,
                  "image": image, "workspaces": workspaces})

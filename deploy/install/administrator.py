"""The administrator role, for settings that name none of their own."""

from .. import DeployError
from ..account import Account
from ..settings import Settings
from . import roles


def name(settings: Settings) -> str:
    """The name of the role that `plangate-install` creates."""
    return f"{settings.stack}-administrator"


def arn(account: Account, settings: Settings) -> str:
    """Its ARN."""
    return f"arn:{account.partition}:iam::{account.number}:role/{name(settings)}"


def is_missing(account: Account, settings: Settings) -> bool:
    """Whether the settings name it, and it does not exist."""
    return settings.parameters["AdministratorRoleArn"] == arn(account, settings) and roles.find(account, name(settings)) is None


def deployer(account: Account) -> str:
    """The caller as a trust policy names it."""
    kind, _, rest = account.caller["Arn"].split(":", 5)[5].partition("/")
    if kind == "root":
        raise DeployError("the root user cannot assume roles: sign in with a role or an IAM user (docs/operate/install.md#permissions)")
    return str(account.client("iam").get_role(RoleName=rest.split("/")[0])["Role"]["Arn"] if kind == "assumed-role" else account.caller["Arn"])


def create(account: Account, settings: Settings) -> None:
    """It trusts only the caller."""
    roles.create(account, settings, name(settings), deployer(account))


def permit(account: Account, settings: Settings, api: str) -> None:
    """Lets it call this API and nothing else."""
    roles.permit(account, settings, name(settings), api)

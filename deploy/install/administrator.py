"""The administrator role, for settings that name none of their own."""

from ..account import Account
from ..identity import deployer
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


def create(account: Account, settings: Settings) -> None:
    """It trusts only the caller."""
    roles.create(account, settings, name(settings), deployer(account))


def permit(account: Account, settings: Settings, api: str) -> None:
    """Lets it call this API and nothing else."""
    roles.permit(account, settings, name(settings), api)

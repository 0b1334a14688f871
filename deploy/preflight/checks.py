"""Runs all checks, and shows everything that they found at once."""

import pathlib
import textwrap
from collections.abc import Callable, Container, Iterator

from .. import DeployError, calls, changes
from ..account import Account, say
from ..causes import Cause
from ..settings import Settings
from ..template import Template
from . import access, console, forges, names, network, quotas, release
from .findings import ERRORS, Finding, Target, unchecked


def stack(target: Target) -> Iterator[Finding]:
    """The stack is in a state that CloudFormation can update."""
    status, name = (target.stack or {}).get("StackStatus", ""), target.gate
    if status.endswith("_IN_PROGRESS"):
        yield Finding(f"The stack `{name}` is {status}.", "Wait until CloudFormation has finished this operation")
    elif status in changes.ROLLED_BACK:
        yield Finding(changes.rolled_back(target.account.client("cloudformation"), target.stack), "Then run the command again")
    elif status == "UPDATE_ROLLBACK_FAILED":
        yield Finding(f"The stack `{name}` is {status}: an earlier update failed, and so did its rollback.",
                      f"aws cloudformation continue-update-rollback --stack-name {name}")
    elif status == "DELETE_FAILED":
        yield Finding(f"The stack `{name}` is {status}.", "Finish the deletion with `plangate-install destroy`")


CHECKS: dict[str, Callable[[Target], Iterator[Finding]]] = {
    "the stack": stack,
    "your permissions": access.deployer_rights,
    "your permissions for the image": access.image_rights,
    "the administrator role": access.administrator,
    "Lambda's quota": quotas.concurrency,
    "Fargate's quota": quotas.runners,
    "IAM's quotas": quotas.roles,
    "the VPC quota": quotas.networks,
    "internet access": network.gateway,
    "the availability zones": network.zones,
    "the network of the functions": network.functions,
    "the state machine": release.state_machine,
    "the names of the resources": names.taken,
    "the connection to GitHub and GitLab": forges.connections,
    "the Slack secrets": forges.slack,
    "the console": console.sign_in,
}


def check(account: Account, settings: Settings, template: pathlib.Path, definition: pathlib.Path, without: Container[str] = (),
          architecture: str | None = None) -> list[Finding]:
    """Everything that would make the deployment or the steps after it fail."""
    found = list(release.engines(settings))
    if refused := access.credentials(account):
        return [refused, *found]
    given = {**settings.parameters, "GateName": settings.stack}
    target = Target(account, settings, Template(template.read_text(), given, account.number, account.region, account.partition), definition.read_text(),
                    changes.describe(account.client("cloudformation"), settings.stack), architecture)
    for name, one in CHECKS.items():
        try:
            own = [] if name in without else list(one(target))
            found += own
            # That check has named its actions.
            if any(each.stops for each in own) and one is not access.deployer_rights:
                calls.note(Cause(f"check:{one.__name__}", "Problem"))
        except ERRORS as error:
            found.append(unchecked(name, error))
    return found


def require(account: Account, settings: Settings, template: pathlib.Path, definition: pathlib.Path, without: Container[str] = (),
            architecture: str | None = None) -> None:
    """Prints what the checks found. Raises a DeployError if something stops the deployment."""
    _report(check(account, settings, template, definition, without, architecture))
    say("checked permissions, quotas, network, names and state machine: nothing stops the deployment")


def require_room(account: Account, templates: list[Template]) -> None:
    """Raises a DeployError if the account's quotas do not allow all of these stacks."""
    found: list[Finding] = []
    try:
        for each in quotas.new_stacks(account, templates):
            found.append(each)  # one by one, so that an error keeps what was found before it
    except ERRORS as error:
        found.append(unchecked("the quotas for new workspaces", error))
    _report(found)


def _report(found: list[Finding]) -> None:
    problems, notes = [each for each in found if each.stops], [each for each in found if not each.stops]
    for title, several in (("notes, which do not stop the deployment", notes), ("problems, which stop the deployment", problems)):
        if several:
            say(f"\n{title}:")
            for number, each in enumerate(several, 1):
                say(textwrap.indent(f"{each.what}\n=> {each.advice}", "     ").replace("     ", f"{number:>3}. ", 1))
    if problems:
        raise DeployError("nothing was changed. Fix the problems above, and run the command again")

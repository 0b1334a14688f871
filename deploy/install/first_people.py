"""The questions about the first administrators."""

import re
from typing import Any

from ..account import Account, say
from ..new_installation import CLI, SLACK
from ..settings_schema import LOGIN, actions
from . import forges, roles, slack
from .answers import NONE, Ask

# How the roles of IAM Identity Center begin.
PERMISSION_SET = "AWSReservedSSO_"
IAM_NAME = r"[\w+=,.@-]+"
# A name or login, and optionally who that is in IAM.
ENTRY = rf"@?{LOGIN}(=[\w+=.@-]+(/[\w+=.@-]+)?)?"


def ask_for(account: Account, ask: Ask, stack: str, kind: str | None, trial: bool, place: str, own_address: str = "") -> dict[str, Any]:
    """The entries for `people`. With `kind`, the names are logins on GitHub or GitLab. `place` is where they approve."""
    say("Administrators can also propose and approve runs, but nobody can approve their own. Enter at least two, and preferably three: adding an administrator "
        "later can require two existing ones.")
    question = f"{forges.KINDS[kind]} logins" if kind else "Names"
    while True:
        answer = ask(f"{question} of the administrators{', yours first' * trial}, like `alice bob`", f"{ENTRY}([ ,]+{ENTRY})*",
                     "enter names that are separated by spaces")
        entries = [each.removeprefix("@").partition("=") for each in re.split("[ ,]+", answer) if each.lower() != "and"]
        named = {_name(login): (login, given) for login, _, given in entries}
        if len(named) < 2:
            say("  enter at least two names")
        elif people := _people(account, ask, stack, kind, trial, place, named):
            break

    if place == SLACK:
        # Only the person at the terminal gets a suggestion: an address from a commit or a profile is whatever its author has entered.
        _ask_for_addresses(ask, people, own_address if trial and re.fullmatch(slack.ADDRESS, own_address) and "noreply" not in own_address else "")
    return {name: {**person, "actions": actions()} for name, person in people.items()}


def _ask_for_addresses(ask: Ask, people: dict[str, Any], first_default: str) -> None:
    """Enter is no answer here, because it would leave an approver without a place to approve."""
    default = first_default
    for name, person in people.items():
        while "slack" not in person:
            answer = ask(f"Email address of {name} in Slack, or none", f"none|no|n|{slack.USER_FORM}", "enter an email address, or none", default)
            default = ""
            if answer in NONE:
                break
            if any(answer.lower() == other.get("slack", "").lower() for other in people.values()):
                say("  another person already has this address")
            else:
                person["slack"] = answer


def _name(login: str) -> str:
    """A name for plangate."""
    name = re.sub("[^a-z0-9-]", "-", login.lower())
    return (name if name[0].isalpha() else f"u{name}")[:40]


def _people(account: Account, ask: Ask, stack: str, kind: str | None, trial: bool, place: str, named: dict[str, tuple[str, str]]) -> dict[str, Any]:
    """Empty if the answer has to be corrected. `named` has the login and the IAM name of each person."""
    people: dict[str, Any] = {}
    for position, (name, (login, given)) in enumerate(named.items()):
        if trial and not people and not given:
            given = _caller(account)
        if given:
            identity = _identity(account, stack, name, given, people)
        elif trial and place != CLI:
            identity = {}
        else:
            # Two people need the CLI if they approve with it, and in production to accept each other's changes of the configuration.
            is_needed = sum("role" in each for each in people.values()) + len(named) - position <= 2
            identity = _ask_for_identity(account, ask, stack, name, people, is_optional=not is_needed or (place != CLI and bool(kind)))

        if given and not identity:
            say(f"  enter the IAM role or user of {name}, as in {login}=ROLE")
            return {}
        if identity:
            say(f"  {name}: " + ", ".join(f"IAM {field} {value}" for field, value in identity.items()))
        people[name] = identity | ({kind: login} if kind else {})
    return people


def _caller(account: Account) -> str:
    """The person who runs the installer, as an answer would name them."""
    kind, *path = account.caller["Arn"].split(":", 5)[5].split("/")
    if kind == "assumed-role":
        return "/".join(path) if path[0].startswith(PERMISSION_SET) else path[0]
    return f"user:{path[-1]}" if path else ""


def _ask_for_identity(account: Account, ask: Ask, stack: str, name: str, others: dict[str, Any], is_optional: bool) -> dict[str, str]:
    question = f"IAM role, IAM user or PERMISSION-SET/USER-NAME of {name}{', or none' * is_optional}"
    while given := ask(question, f"{'|' * is_optional}{IAM_NAME}(/{IAM_NAME})?", "enter the name, not the ARN"):
        if identity := _identity(account, stack, name, given, others):
            return identity
    return {}


def _identity(account: Account, stack: str, name: str, given: str, others: dict[str, Any]) -> dict[str, str]:
    """The fields of a person that name an IAM identity. Empty if there is none, or if it is somebody else's."""
    given, _, session = given.partition("/")
    known = [role["RoleName"] for page in account.client("iam").get_paginator("list_roles").paginate() for role in page["Roles"]]
    role = next((each for each in known if re.fullmatch(f"{re.escape(given)}|{PERMISSION_SET}{re.escape(given)}_[0-9a-f]{{16}}", each)), None)

    if role and role.startswith(PERMISSION_SET):
        identity = {"role": role, "session": session} if session else {}
        problem = f"several people share the permission set, so add the user name: {given}/USER-NAME"
    elif session:
        identity, problem = {}, f"the account has no permission set `{given}`. The sessions of other roles cannot tell people apart"
    elif role:
        identity, problem = {"role": role}, ""
    else:
        arn = roles.user_arn(account, given.removeprefix("user:"))
        # IAM ignores the case of a name, so only its own spelling tells two users apart. plangate knows people by roles, so the user gets one.
        identity = {"role": f"{stack}-person-{name}", "user": arn.rpartition("/")[2]} if arn else {}
        problem = f"the account has no IAM role, permission set or user `{given}`"

    telling = {"user": identity["user"]} if "user" in identity else identity
    if identity and any(telling.items() <= other.items() for other in others.values()):
        identity, problem = {}, f"another person already uses `{given}`, so plangate could not tell the two apart"
    if not identity:
        say(f"  {problem}")
    return identity

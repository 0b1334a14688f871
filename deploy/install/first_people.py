"""The questions about the first administrators."""

import re
from typing import Any

from ..account import Account, say
from ..settings_schema import LOGIN, actions
from . import forges, roles
from .answers import Ask

# How the roles of IAM Identity Center begin.
PERMISSION_SET = "AWSReservedSSO_"
IAM_NAME = r"[\w+=,.@-]+"
# A name or login, and optionally who that is in IAM.
ENTRY = rf"@?{LOGIN}(=[\w+=.@-]+(/[\w+=.@-]+)?)?"


def ask_for(account: Account, ask: Ask, stack: str, kind: str | None, trial: bool, has_slack: bool) -> dict[str, Any]:
    """The entries for `people`. With `kind`, the names are logins on GitHub or GitLab. A trial gets only one question."""
    say("Administrators can also propose and approve runs, but nobody can approve their own. Enter at least two, and preferably three: adding an administrator "
        "later can require two existing ones.")
    say("  To let a person use the CLI, add their IAM role or user, as in bob=Admins, or their permission set and user name, as in bob=Admins/bob@example.com")
    question = f"{forges.KINDS[kind]} logins" if kind else "Names"
    while True:
        answer = ask(f"{question} of the administrators{', yours first' * trial}, like `alice bob=bob`", f"{ENTRY}([ ,]+{ENTRY})*",
                     "enter names that are separated by spaces, each optionally followed by = and the name of an IAM role")
        entries = [each.removeprefix("@").partition("=") for each in re.split("[ ,]+", answer) if each.lower() != "and"]
        named = {_name(login): (login, given) for login, _, given in entries}
        if len(named) < 2:
            say("  enter at least two names")
        elif people := _people(account, ask, stack, kind, trial, named):
            break

    for name, person in people.items():
        if has_slack and (address := ask(f"Email address of {name} in Slack, or none", r"|\S+@\S+|[UW][A-Z0-9]+", "enter an email address or a member ID")):
            person["slack"] = address
    return {name: {**person, "actions": actions()} for name, person in people.items()}


def _name(login: str) -> str:
    """A name for plangate."""
    name = re.sub("[^a-z0-9-]", "-", login.lower())
    return (name if name[0].isalpha() else f"u{name}")[:40]


def _people(account: Account, ask: Ask, stack: str, kind: str | None, trial: bool, named: dict[str, tuple[str, str]]) -> dict[str, Any]:
    """Empty if the answer has to be corrected. `named` has the login and the IAM name of each person."""
    people: dict[str, Any] = {}
    for name, (login, given) in named.items():
        if trial and not people and not given:
            given = _caller(account)
        if given:
            identity = _identity(account, stack, name, given, people)
        elif trial:
            identity = {}
        else:
            identity = _ask_for_identity(account, ask, stack, name, people, is_optional=bool(kind))

        if not identity and (given or not kind):
            say(f"  enter the IAM role or user of {name}, as in {login}=ROLE")
            return {}
        say(f"  {name}: " + (", ".join(f"IAM {field} {value}" for field, value in identity.items()) or "no IAM role, so no access to the CLI"))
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

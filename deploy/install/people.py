"""The people of the settings: a principal for each, and a grant for all workspaces."""

import contextlib
from typing import Any

from .. import DeployError, errors
from ..account import Account, say
from ..journal import Journal
from ..onboard import Administrator, CommandFailed
from ..settings import Settings
from . import documents, forges, roles


def _setting(settings: Settings, name: str) -> dict[str, Any] | None:
    person = settings.people.get(name)
    return {**person, "team": settings.slack.get("team")} if person and "slack" in person else person


def changed(settings: Settings, journal: Journal) -> list[str]:
    """Who was removed from the settings, changed or added. In this order, because an identity belongs to one person."""
    known = sorted((key.removeprefix("person/") for key in journal.entries if key.startswith("person/")), key=lambda name: name in settings.people)
    return [name for name in dict.fromkeys([*known, *settings.people]) if _setting(settings, name) != journal.entries.get(f"person/{name}")]


def show(settings: Settings, journal: Journal, name: str) -> str:
    """What changes for one of them."""
    def told(value: Any) -> str:
        if isinstance(value, dict):
            return f"{value.get('login', 'the account')} (ID {value['id']})"
        return ", ".join(value) if isinstance(value, list) else value or "(none)"

    old, new = journal.entries.get(f"person/{name}"), _setting(settings, name)
    if not new:
        return f"- {name}"
    if not old:
        return f"+ {name}, in all workspaces: " + "; ".join(f"{field} {told(value)}" for field, value in new.items() if value)
    return f"~ {name}: " + "; ".join(f"{field} {told(old.get(field))} -> {told(new.get(field))}" for field in old | new if old.get(field) != new.get(field))


def write(account: Account, settings: Settings, administrator: Administrator, journal: Journal, api: str) -> None:
    """Writes or deletes their documents. A refusal for one person does not stop the others."""
    failed = []
    for name in changed(settings, journal):
        try:
            done = _write(account, settings, administrator, name, api, journal.entries.get(f"person/{name}", {}))
        except CommandFailed as error:
            failed.append(f"`{name}` in `people` of the settings file: {error}")
            continue
        if done:
            _remove_unused_role(account, settings, journal.entries.get(f"person/{name}", {}))
            journal.write({f"person/{name}": _setting(settings, name)})
        else:
            # The acceptance needs no repeat of this command, so a later removal from the settings must find the person and their accounts.
            waiting = {kind: None for kind in forges.KINDS if kind in settings.people.get(name, {})}
            journal.write({f"person/{name}": waiting | journal.entries.get(f"person/{name}", {})})
    if failed:
        raise DeployError("\n".join(failed))


def _remove_unused_role(account: Account, settings: Settings, before: dict[str, Any]) -> None:
    """Only one that was created for an IAM user."""
    if "user" in before and all(person.get("role") != before["role"] for person in settings.people.values()):
        with contextlib.suppress(*errors.AWS):  # without a principal, it has no rights
            roles.remove(account, settings, before["role"])


def _write(account: Account, settings: Settings, administrator: Administrator, name: str, api: str, before: dict[str, Any]) -> bool:
    grant, person = f"{name}-everywhere", settings.people.get(name)
    if not person:
        return documents.delete(administrator, "grant", grant) and documents.delete(administrator, "principal", name)
    iam = [{"account": account.number, **{field: person[field] for field in ("role", "session") if field in person}}] if "role" in person else []
    # While Slack is postponed, the settings have an address and no team.
    has_slack = "team" in settings.slack and "@" not in person.get("slack", "@")
    slack = [{"team": person.get("slack_team", settings.slack["team"]), "user": person["slack"]}] if has_slack else []
    if "user" in person:
        _provide_role(account, settings, person["role"], person["user"], api)
    elif iam:
        _check_role(account, person["role"], api)

    found = administrator.ask("principal", "get", name, missing=True)
    forge = _forge_accounts(settings, person, before, found["document"]["spec"].get("forge", []) if found else [])
    # Somebody who uses only single sign-on gets a principal from `plangate people link`.
    needs_principal = found or iam or slack or forge
    # Both are asked for at once, so that a second administrator can accept them together.
    has_principal = not needs_principal or documents.put(administrator, "principal", name, {"person": name, "iam": iam, "slack": slack, "forge": forge})
    has_grant = documents.put(administrator, "grant", grant, {"person": name, "workspaces": ["*"], "actions": person["actions"]})
    return has_principal and has_grant


def _forge_accounts(settings: Settings, person: dict[str, Any], before: dict[str, Any], stored: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """The settings decide for GitHub or GitLab once they have named an account there. Accounts that were added otherwise stay."""
    hosts = {kind: forges.of_kind(settings, kind).host for kind in forges.KINDS if kind in person or kind in before}
    named = [{"host": host, "user": person[kind]["id"]} for kind, host in hosts.items() if kind in person]
    return [each for each in stored if each["host"].lower() not in hosts.values()] + named


def _provide_role(account: Account, settings: Settings, role: str, user: str, api: str) -> None:
    """plangate knows people by their roles, so an IAM user gets one."""
    trusted = roles.user_arn(account, user)
    if not trusted:
        raise DeployError(f"the account has no IAM user `{user}`: create the user, or correct `user` under `people` in the settings file")
    roles.create(account, settings, role, trusted)
    roles.permit(account, settings, role, api)
    say(f"  {user} needs the permission sts:AssumeRole, and this profile in ~/.aws/config:\n"
        f"{profile(f'arn:{account.partition}:iam::{account.number}:role/{role}')}")


def profile(role: str) -> str:
    """The lines with which an IAM user acts as a role."""
    return f"    [profile plangate]\n    role_arn = {role}\n    source_profile = default"


def _check_role(account: Account, role: str, api: str) -> None:
    """Says so if a role may not call the API. The role is not ours to change."""
    if not roles.can_call(account, role, api):
        say(f"  to use the CLI, the role {role} needs the permission execute-api:Invoke on {roles.api_arn(account, api)}/*")

"""Connects GitLab: an access token that plangate keeps, and a webhook with a new secret in each project."""

import secrets
import sys
import urllib.parse

from .. import secret
from ..account import Account, say
from ..journal import Journal
from ..settings import Settings
from . import forges
from .forges import Forge, ForgeError

TOKEN, WEBHOOK_SECRET = "GitLabTokenParameter", "GitLabWebhookSecretParameter"
EVENTS = {"note_events": True, "merge_requests_events": True, "pipeline_events": True, "push_events": False}
TOKEN_FORM = ("[!-~]{20,}", "has at least 20 characters, and no spaces")


def own_names(settings: Settings) -> dict[str, str]:
    """Where the secrets are stored, unless the settings name other parameters."""
    return {TOKEN: f"/{settings.stack}-gitlab/token", WEBHOOK_SECRET: f"/{settings.stack}-gitlab/webhook-secret"}


def show(settings: Settings, journal: Journal) -> list[str]:
    """What `connect` will do."""
    projects = forges.repositories(settings, "gitlab")
    token = ["+ a GitLab access token, which you create and paste"] if projects and not settings.parameters.get(TOKEN) else []
    return token + [f"+ a webhook in {name}" for name in projects if _key(name) not in journal.entries]


def connect(account: Account, settings: Settings, journal: Journal, stack: dict[str, str]) -> bool:
    """Adds the secrets to the parameters, and the projects' details to the settings. Returns False if the person postpones a part."""
    forge, projects = forges.of_kind(settings, "gitlab"), forges.repositories(settings, "gitlab")
    names = {parameter: settings.parameters.get(parameter) or name for parameter, name in own_names(settings).items()}
    token = secret.stored(account, names[TOKEN])
    if not token:
        say(f"Create an access token with the Developer role and the scope `api`. For a project:\n  {forge.web}/{forge.path_of(projects[0])}/-/settings/"
            "access_tokens\nOn GitLab.com, that needs Premium. Without it, add an account only for plangate to the project as a Developer, and create the "
            f"token as that account:\n  {forge.web}/-/user_settings/personal_access_tokens\nTo do this later, press Enter.")
        if not (token := _ask("GitLab access token")):
            return False
        describe(forge, projects[0], token)  # before a wrong token is stored
        secret.store(account, names[TOKEN], token, stack["GateKeyArn"])

    if not (webhook_secret := secret.stored(account, names[WEBHOOK_SECRET])):
        webhook_secret = secrets.token_hex(32)
        secret.store(account, names[WEBHOOK_SECRET], webhook_secret, stack["GateKeyArn"])
    settings.parameters.update(names)

    hook = {"url": f"{stack['ApiUrl']}/gitlab/events", "token": webhook_secret, **EVENTS}
    for name in (name for name in projects if _key(name) not in journal.entries):
        settings.repositories[name] = describe(forge, name, token) | settings.repositories[name]
        if not _add_webhook(forge, name, hook, forge.own_token() or token):
            return False
        journal.write({_key(name): True})
    return True


def describe(forge: Forge, name: str, token: str) -> dict[str, str]:
    """The default branch of a project, and how the subjects of its jobs' tokens begin."""
    project = forge.call(_project(forge, name), token)
    if project["path_with_namespace"].lower() != forge.path_of(name).lower():
        raise ForgeError(f"{name} has moved: correct its name in the settings file")
    return {"subject": f"project_path:{project['path_with_namespace']}", "branch": project["default_branch"]}


def stored_token(account: Account, settings: Settings) -> str:
    """plangate's own token, if it has one."""
    return secret.stored(account, settings.parameters[TOKEN]) if settings.parameters.get(TOKEN) else ""


def _key(name: str) -> str:
    return f"webhook/{name}"


def _project(forge: Forge, name: str) -> str:
    return f"/projects/{urllib.parse.quote(forge.path_of(name), safe='')}"


def _ask(what: str) -> str:
    return secret.line(what, *TOKEN_FORM) if sys.stdin.isatty() else ""


def _add_webhook(forge: Forge, name: str, hook: dict[str, object], token: str) -> bool:
    """Only a maintainer can add one, and plangate's own token should not be a maintainer's."""
    hooks = f"{_project(forge, name)}/hooks"
    try:
        present = forge.call(f"{hooks}?per_page=100", token)
    except ForgeError as error:
        if error.status != 403:
            raise
        say(f"Adding the webhook to {name} needs a maintainer's token with the scope `api`. It is used once, and not stored. To do this later, press Enter.")
        token = _ask("Token of a maintainer")
        return bool(token) and _add_webhook(forge, name, hook, token)

    same = next((each["id"] for each in present if each["url"] == hook["url"]), None)
    forge.call(f"{hooks}/{same}" if same else hooks, token, "PUT" if same else "POST", hook)
    return True

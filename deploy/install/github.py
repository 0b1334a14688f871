"""Creates the GitHub App, and looks up repositories.

GitHub hands out the App's private key once, and the KMS key for it exists only after the next update of the stack. In between, it waits in Parameter Store
under the installation's key, so an interruption loses nothing, and it is never on this machine's disk.
"""

import base64
import json
import select
import sys
import time
import urllib.parse
from collections.abc import Callable
from typing import Any

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import padding

from .. import DeployError, errors, github_app, private_key, secret
from ..account import Account, say
from ..settings import Settings
from . import forges, manifest_flow, subjects
from .forges import Forge, ForgeError

APP, WEBHOOK_SECRET = "GitHubAppId", "GitHubWebhookSecretParameter"
MAX_NAME_CHARACTERS = 34
# By repository, from the installation that creates the App. Later ones do not have its key.
_app_tokens: dict[str, str] = {}


def own_names(settings: Settings) -> tuple[str, str]:
    """The parameters with the webhook secret, and with the new App while its key is not in KMS."""
    return f"/{settings.stack}-github/webhook-secret", f"/{settings.stack}-github/new-app"


def keep_app(settings: Settings, deployed: dict[str, str]) -> None:
    """Settings from before the App was created must not lead to a second one."""
    if deployed.get(APP) and APP not in settings.parameters and forges.repositories(settings, "github"):
        settings.parameters.update({name: deployed[name] for name in (APP, WEBHOOK_SECRET)})


def show(account: Account, settings: Settings) -> list[str]:
    """What `connect` and `import_key` will do."""
    if not forges.repositories(settings, "github"):
        return []
    if _new_app(account, settings):
        return ["+ the private key of the new GitHub App, imported into KMS"]
    return [] if settings.parameters.get(APP) else ["+ a GitHub App, which you confirm and install in your browser. Its private key is imported into KMS"]


def connect(account: Account, settings: Settings, stack: dict[str, str]) -> bool:
    """Adds the App to the parameters, and what it tells of its repositories to the settings. Returns False if the person postpones it."""
    forge, names = forges.of_kind(settings, "github"), forges.repositories(settings, "github")
    owner = forge.path_of(names[0]).partition("/")[0]
    app = _new_app(account, settings) or _create(account, settings, forge, owner, stack)
    if not app:
        return False
    secret.store(account, own_names(settings)[0], app["webhook_secret"], stack["GateKeyArn"])
    settings.parameters.update({APP: str(app["id"]), WEBHOOK_SECRET: own_names(settings)[0]})

    for name in names:
        if forge.path_of(name).lower().startswith(f"{owner.lower()}/") and "subject" not in settings.repositories[name]:
            _describe_as_app(account, forge, app, name, settings.repositories[name])
    return True


def import_key(account: Account, settings: Settings, stack: dict[str, str]) -> None:
    """Moves the key of a new App into KMS, once the stack has a key for it."""
    app = _new_app(account, settings) if forges.repositories(settings, "github") else None
    if app and str(app["id"]) == stack.get(APP):
        github_app.install(account.client("kms"), stack, private_key.parse(app["pem"].encode(), "GitHub's response"), stack.get("GitHubAppKey", "first"))
        account.client("ssm").delete_parameter(Name=own_names(settings)[1])


def describe(forge: Forge, name: str, token: str) -> dict[str, str]:
    """The default branch of a repository, and how the subjects of its jobs' tokens begin."""
    path = forge.path_of(name)
    repository = forge.call(f"/repos/{path}", token)
    _require_name(forge, name, repository)
    return of_answers(forge, name, repository, forge.call(f"/repos/{path}/actions/oidc/customization/sub", token))


def of_answers(forge: Forge, name: str, repository: dict[str, Any], claim: dict[str, Any]) -> dict[str, str]:
    """The same from what GitHub has told."""
    _require_name(forge, name, repository)
    if not claim["use_default"] and claim.get("include_claim_keys") != ["repo", "context"]:
        raise ForgeError(f"{name} customizes the subject of its OIDC tokens. Remove it from `repositories`, and create its CI role by hand "
                         "(docs/reference/custom-ci-jobs.md#create-the-iam-role-for-the-job)")
    return {"subject": subjects.of_repository(repository, claim)["subject"], "branch": repository["default_branch"]}


def _require_name(forge: Forge, name: str, repository: dict[str, Any]) -> None:
    if repository["full_name"].lower() != forge.path_of(name).lower():
        raise ForgeError(f"{name} has moved: correct its name in the settings file")


def reading_token(forge: Forge, name: str) -> str:
    """A token that can read a repository, if there is one."""
    return _app_tokens.get(name) or forge.own_token()


def _new_app(account: Account, settings: Settings) -> Any:
    """The App that was created and whose key is not in KMS yet, unless the settings have named another one since."""
    app = json.loads(secret.stored(account, own_names(settings)[1]) or "null")
    return app if app and settings.parameters.get(APP, "") in ("", str(app["id"])) else None


def _create(account: Account, settings: Settings, forge: Forge, owner: str, stack: dict[str, str]) -> Any:
    if not sys.stdin.isatty():
        say("creating the GitHub App needs a terminal and a browser")
        return None

    def convert(code: str) -> str:
        path = "/app-manifests/{}/conversions"
        created = forge.call(path.format(urllib.parse.quote(code, safe="")), method="POST", shown=path.format("CODE"))
        app = {name: created[name] for name in ("id", "html_url", "pem", "webhook_secret")}
        try:
            secret.store(account, own_names(settings)[1], json.dumps(app), stack["GateKeyArn"])
        except errors.AWS as error:
            raise DeployError(f"the key of the App {app['html_url']} could not be stored, so delete that App: {errors.message(error)}") from None
        return f"{app['html_url']}/installations/new"

    form = f"{forge.web}/{f'organizations/{owner}/' if _is_organization(forge, owner) else ''}settings/apps/new"
    with manifest_flow.serve(form, _manifest(settings, owner, stack["ApiUrl"]), convert) as (url, result):
        say(f"Open this page in a browser on this machine. Create the GitHub App, and install it in your repository:\n  {url}\n"
            "To do this later, or by hand with `plangate-install github-app`, press Enter.")
        _wait(result.done, 0.1)
    if not result.done():
        return None
    result.result()
    return _new_app(account, settings)


def _is_organization(forge: Forge, owner: str) -> bool:
    """An owner that GitHub does not show belongs to an enterprise."""
    try:
        return bool(forge.call(f"/users/{owner}", forge.own_token())["type"] != "User")
    except ForgeError:
        return True


def _manifest(settings: Settings, owner: str, api: str) -> dict[str, Any]:
    return {"name": f"{settings.stack}-{owner}"[:MAX_NAME_CHARACTERS], "url": api, "public": False, "hook_attributes": {"url": api + github_app.WEBHOOKS},
            "default_permissions": {"metadata": "read", **github_app.PERMISSIONS}, "default_events": list(github_app.EVENTS)}


def _describe_as_app(account: Account, forge: Forge, app: dict[str, Any], name: str, entry: dict[str, str]) -> None:
    """Waits until the App is installed in a repository, and fills in its entry. Later, only the control plane can act as the App."""
    def installation() -> Any:
        try:
            return forge.call(f"/repos/{forge.path_of(name)}/installation", _jwt(app))
        except ForgeError as error:
            if error.status == 404:
                return None
            raise

    found = installation()
    if not found and sys.stdin.isatty():
        say(f"Waiting until you have installed the App in {name}:\n  {app['html_url']}/installations/new\nTo do this later, press Enter.")
        found = _wait(installation, account.pause)
    if not found:
        return

    wanted = {"repositories": [name.rpartition("/")[2]], "permissions": {"actions": "read", "contents": "read"}}
    token = forge.call(f"/app/installations/{found['id']}/access_tokens", _jwt(app), "POST", wanted)["token"]
    _app_tokens[name] = token
    try:
        entry.update(describe(forge, name, token) | entry)
    except ForgeError as error:  # the key has to get into KMS all the same
        say(f"warning: {error}")


def _jwt(app: dict[str, Any]) -> str:
    def encoded(content: bytes) -> bytes:
        return base64.urlsafe_b64encode(content).rstrip(b"=")

    now = int(time.time())
    # GitHub's clock can be behind this one.
    claims = {"iss": str(app["id"]), "iat": now - 60, "exp": now + 300}
    signed = b".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "RS256", "typ": "JWT"}, claims))
    signature = private_key.parse(app["pem"].encode(), "GitHub's response").sign(signed, padding.PKCS1v15(), hashes.SHA256())
    return (signed + b"." + encoded(signature)).decode()


def _wait(look: Callable[[], Any], seconds: float) -> Any:
    """Returns the first true result, or None when the person presses Enter."""
    while not (found := look()):
        if select.select([sys.stdin], [], [], seconds)[0]:
            input()
            return None
    return found

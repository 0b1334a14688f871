"""Registers the GitHub App of a control plane, and imports its private key into KMS: `plangate-install github-app`.

    python -m deploy.github_app SETTINGS [--key FILE] [--organization NAME]
"""

import argparse
import pathlib
import urllib.parse
from typing import Any

from cryptography.hazmat.primitives.asymmetric import rsa

from . import DeployError, changes, errors, private_key
from .account import Account, say
from .key_import import OtherKey, fingerprint, import_key
from .settings import Settings, load, parser_for_make

# What the App may do in a repository, by GitHub's names. GitHub sends comments of pull requests only to Apps that may read issues.
PERMISSIONS = {"actions": "read", "checks": "write", "contents": "read", "issues": "read", "merge_queues": "read", "pull_requests": "write", "statuses": "read"}
EVENTS = ("check_run", "check_suite", "issue_comment", "merge_group", "pull_request", "pull_request_review", "status")
WEBHOOKS = "/github/events"
# The next value of GitHubAppKey in a rotation.
NEXT = {"first": "first-second", "first-second": "second", "second": "second-first", "second-first": "first"}


def deployed(account: Account, stack: str) -> dict[str, Any]:
    """The stack of the control plane, as CloudFormation describes it."""
    found: dict[str, Any] | None = changes.describe(account.client("cloudformation"), stack)
    if not found or not changes.outputs(found):
        raise DeployError(f"the stack `{stack}` is not deployed in {account.region}. Run `plangate-install` first, because the GitHub App needs the URL of "
                          "plangate's API")
    return found


def registration(settings: Settings, told: dict[str, str], organization: str | None) -> str:
    """The address of GitHub's form for a new App, with all settings filled in but its name and the secret."""
    owner = f"organizations/{urllib.parse.quote(organization, safe='')}/" if organization else ""
    filled_in = [("url", told["ApiUrl"]), ("public", "false"), ("webhook_active", "true"), ("webhook_url", told["ApiUrl"] + WEBHOOKS),
                 *PERMISSIONS.items(), *(("events[]", event) for event in EVENTS)]
    return f"https://{settings.parameters.get('GitHubHost', 'github.com')}/{owner}settings/apps/new?{urllib.parse.urlencode(filled_in, safe='[]:/')}"


def steps(settings: Settings, told: dict[str, str], organization: str | None) -> str:
    """How to register the App, for a person."""
    secret = settings.parameters.get("GitHubWebhookSecretParameter", f"/github/{settings.stack}/webhook-secret")
    ssm = f"--region {settings.region} --name {secret}"
    again = "" if organization else (
        "\n   The App can be installed only for the account that owns it. If the repositories belong to an organization, run this command again with\n"
        "   --organization NAME, and use the URL that it prints.\n")
    return f"""\
1. Create and store a webhook secret for the App, and print it:

     aws ssm put-parameter {ssm} --type SecureString --key-id {told["GateKeyArn"]} --value "$(openssl rand -hex 32)"
     aws ssm get-parameter {ssm} --with-decryption --query Parameter.Value --output text

2. Open this page. Enter a name and the webhook secret, and create the App:

     {registration(settings, told, organization)}
{again}
   If you fill in the form yourself:
     webhook URL      {told["ApiUrl"]}{WEBHOOKS}
     permissions      {", ".join(f"{name}: {access}" for name, access in PERMISSIONS.items())}
     events           {", ".join(EVENTS)}

3. On the App's settings page, generate a private key. Under "Install App", choose the repositories.

4. Add the App to `parameters` in the settings file, and run `plangate-install`. The App's settings page shows the "App ID":

     "GitHubAppId": "...",
     "GitHubWebhookSecretParameter": "{secret}"

5. Import the private key, and delete its file:

     plangate-install github-app --key FILE"""


def install(kms: Any, told: dict[str, str], key: rsa.RSAPrivateKey, chosen: str) -> str:
    """Imports the private key into the first KMS key that takes it. `chosen` is the value of GitHubAppKey. Returns what to do next, for a person."""
    keys = [told[name] for name in ("GitHubKeyArn", "OtherGitHubKeyArn") if name in told]
    if not keys:
        raise DeployError("this installation has no GitHub App configured. Set `GitHubAppId` and `GitHubWebhookSecretParameter` in `parameters`, and run "
                          "`plangate-install`. `plangate-install github-app` without --key prints all steps")
    for arn in keys:
        try:
            new = import_key(kms, arn, key)
        except OtherKey:
            continue
        done = f"{'imported the private key' if new else 'the private key is already imported'}: {fingerprint(key)}"
        if arn == keys[0]:
            return f"{done}\nplangate now signs with this key. Delete the key file, which is no longer needed"
        return f"{done}\nplangate still signs with the previous key. Set `GitHubAppKey` to `{NEXT[chosen]}` in `parameters`, and run `plangate-install`"
    raise DeployError(f"KMS already holds a different private key for the GitHub App, and cannot replace it. Set `GitHubAppKey` to `{NEXT[chosen]}` in "
                      "`parameters`, run `plangate-install`, and run this command again (docs/operate/key-rotation.md#private-key-of-the-github-app)")


def main(parser: argparse.ArgumentParser) -> None:
    """The command line. `parser` has the argument `settings`."""
    parser.add_argument("--key", type=pathlib.Path, help="the private key file that GitHub generated for the App")
    parser.add_argument("--organization", help="the GitHub organization that will own the App")
    arguments = parser.parse_args()
    key = private_key.read(arguments.key) if arguments.key else None
    settings = load(arguments.settings)
    account = Account.of(settings.region)
    stack = deployed(account, settings.stack)
    if key:
        say(install(account.client("kms"), changes.outputs(stack), key, changes.parameters(stack).get("GitHubAppKey", "first")))
    else:
        say(steps(settings, changes.outputs(stack), arguments.organization))


if __name__ == "__main__":
    errors.reported(lambda: main(parser_for_make("deploy.github_app")))

"""Checks the connection to GitHub and GitLab: parameters that belong together, secrets, and the private key of the GitHub App."""

from collections.abc import Iterator

from .. import changes
from . import secrets
from .findings import Finding, Target, note

# Parameters that have an effect only together.
TOGETHER = {"GitHub": ("GitHubAppId", "GitHubWebhookSecretParameter"), "GitLab": ("GitLabTokenParameter", "GitLabWebhookSecretParameter")}
REGISTER = {"GitHub": "`plangate-install github-app` prints how to register the App", "GitLab": "See docs/guides/gitlab.md"}


def connections(target: Target) -> Iterator[Finding]:
    """Each forge has all its parameters, its secrets exist, and the App can sign."""
    values, names = target.template.values, []
    for forge, parameters in TOGETHER.items():
        given, missing = [name for name in parameters if values.get(name)], [name for name in parameters if not values.get(name)]
        if given and missing:
            yield Finding(f"`parameters` has {given[0]} but no {missing[0]}, so plangate would not be connected to {forge}.",
                          f"Add {missing[0]}, or remove {given[0]}. {REGISTER[forge]}")
        elif given:
            names += [values[name] for name in given if name.endswith("Parameter")]
    host = values.get("GitHubHost", "github.com")
    if values.get("GitHubAppId") and host != "github.com" and values.get("GitHubApiUrl") == "https://api.github.com":
        yield Finding(f"GitHubHost is {host}, but GitHubApiUrl still points to github.com.",
                      f"Set GitHubApiUrl. For GitHub Enterprise Server, use https://{host}/api/v3")
    if names:
        yield from secrets.stored(target, names)
    if "GitHubKey" in target.template.resources or "SecondGitHubKey" in target.template.resources:
        yield from _private_key(target)


def slack(target: Target) -> Iterator[Finding]:
    """Slack's secrets are under the key of the control plane. The default key of Parameter Store works, too, but cannot be restricted."""
    names = [value for name in ("SlackSigningSecretParameter", "SlackBotTokenParameter") if (value := target.template.values.get(name))]
    for found in secrets.stored(target, names) if names else ():
        yield note(found.what.replace("plangate cannot read it", "others may be able to read it"),
                   "`plangate-install` encrypts the secret with this installation's KMS key")


def _private_key(target: Target) -> Iterator[Finding]:
    """The KMS key with which plangate will sign has the private key of the App."""
    outputs = changes.outputs(target.stack or {})
    deployed = changes.parameters(target.stack or {}).get("GitHubAppKey", "first").split("-")
    existing = dict(zip(deployed, (outputs.get("GitHubKeyArn"), outputs.get("OtherGitHubKeyArn")), strict=False))

    def signs(name: str) -> bool:
        arn = existing.get(name)
        return bool(arn) and target.account.client("kms").describe_key(KeyId=arn)["KeyMetadata"]["KeyState"] == "Enabled"

    wanted = target.template.values["GitHubAppKey"].split("-")[0]
    if signs(wanted):
        return
    if signs(deployed[0]):
        yield Finding(f"GitHubAppKey would make plangate sign with the {wanted} KMS key, but the GitHub App's private key has not been imported into that key "
                      "yet.",
                      f"Set GitHubAppKey to {deployed[0]}-{wanted}, and follow docs/operate/key-rotation.md#private-key-of-the-github-app")
    else:
        yield note("The private key of the GitHub App is not imported yet, so plangate cannot show anything on GitHub.",
                   "After the deployment, run `plangate-install github-app --key FILE`")

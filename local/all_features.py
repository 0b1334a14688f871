"""What tests of all features need in one installation. `make up` and `make demo` use `defaults.PARAMETERS` instead."""

from .slack import CHANNEL, Slack

ENABLED = ("Console", "ConsoleDecisions", "ConsoleActions", "ConsoleErrors", "ConsoleLogs", "CondenseWidePullRequests")


def parameters(slack: Slack | None, previous_secret: str, has_forge: bool) -> dict[str, str]:
    """`previous_secret` names the SSM parameter of Slack's former signing secret."""
    chat = {"SlackPreviousSecretParameter": previous_secret, "SlackRetrySeconds": str(slack.retry_seconds), "ConfigurationChannel": CHANNEL} if slack else {}
    return dict.fromkeys(ENABLED, "ENABLED") | chat | ({"PullRequestDecisions": "ENABLED"} if has_forge else {})

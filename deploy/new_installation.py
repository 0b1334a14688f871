"""What a new installation gets. The local sandbox takes its settings from here too, so that it shows what users get.

`workspace_fields.for_new_workspace` has the same for a workspace.
"""

from typing import Any

# Where people approve. The first is the default answer.
SLACK, SINGLE_SIGN_ON, CLI = PLACES = ("slack", "sso", "cli")
REVIEW_LINKS = "SlackReviewLinks"
FAILURE_LINKS = "SlackFailureLinks"
# What lets an approver's review count as the approval: in the stack's parameters, and in each workspace's `pull_requests`.
REVIEW_PARAMETERS, REVIEW_RULES = {"PullRequestDecisions": "ENABLED"}, {"decide": True}
# What an installation has if it is older than the parameter. An upgrade opens no route, shows no log in a new place, and takes no status from a
# branch protection.
BEFORE_UPGRADE = {"Console": "DISABLED", "ConsoleErrors": "DISABLED", "ConsoleLogs": "DISABLED", REVIEW_LINKS: "DISABLED", FAILURE_LINKS: "DISABLED",
                  "CondenseWidePullRequests": "DISABLED"}


def switches(has_slack: bool, given: dict[str, str]) -> dict[str, str]:
    """The parameters of a new stack whose settings do not name them. `given` are those of the settings."""
    has_links = has_slack and given.get("Console", "ENABLED") == "ENABLED"
    links = "ENABLED" if has_links else "DISABLED"
    return {"Console": "ENABLED", "ConsoleErrors": "ENABLED", "ConsoleLogs": "ENABLED", REVIEW_LINKS: links, FAILURE_LINKS: links,
            "CondenseWidePullRequests": "ALWAYS"}


def answered(trial: bool, place: str) -> dict[str, str]:
    """The parameters that the installer writes into the settings for these two answers."""
    kind = {"ArchiveDays": "1", "LogRetentionDays": "30"} if trial else {"ConfigurationReview": "ENABLED"}
    console = {"ConsoleDecisions": "ENABLED", "ConsoleActions": "ENABLED"} if place == SINGLE_SIGN_ON else {}
    return kind | console | {"AutomaticApprovalsPerDay": "20"}


def default_parameters() -> dict[str, str]:
    """The stack's parameters after the default answers in a checkout, without names, URLs and secrets."""
    return switches(has_slack=True, given={}) | answered(trial=True, place=SLACK) | REVIEW_PARAMETERS


def default_policy() -> dict[str, Any]:
    """The spec of the policy `default`."""
    return {"schema": "plangate.policy.v1", "allow_revisions": True, "allow_release_replacements": True, "count_tag_updates_once": True}

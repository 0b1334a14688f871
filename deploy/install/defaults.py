"""What a new installation does or lacks, because its settings do not say otherwise."""

from .. import new_installation, workspace_fields
from ..settings import Settings


def show(settings: Settings) -> list[str]:
    """The lines for the preview, each with the setting that changes it."""
    parameters = new_installation.switches(bool(settings.slack), settings.parameters) | settings.parameters
    workspaces = [workspace_fields.for_new_workspace(settings.workspace(name), False, 0) for name in settings.workspaces]
    pull_requests = [each["pull_requests"] for each in workspaces if each.get("pull_requests")]
    has_links = bool(settings.slack) and parameters[new_installation.REVIEW_LINKS] == "ENABLED"

    def everywhere(rule: str) -> bool:
        return bool(pull_requests) and all(each.get(rule) for each in pull_requests)

    is_on_merge = bool(pull_requests) and all(each.get("apply") == workspace_fields.ON_MERGE for each in pull_requests)
    defaults = {
        "every apply requires manual approval (`automatic_approval`)": not any(each.get("automatic_approval") for each in workspaces),
        "a merge applies the plan that its pull request showed, except in side-by-side mode (`pull_requests.apply`)": is_on_merge,
        "a review of a pull request does not approve its plan (`pull_requests.decide`)": is_on_merge and not any(each.get("decide") for each in pull_requests),
        "a reviewer can merge a pull request and approve its apply (`pull_requests.reviewer_may_merge`)": everywhere("reviewer_may_merge"),
        "that also holds for the updates of registered bots (`pull_requests.reviewer_may_merge_bots`)":
            settings.bots and everywhere("reviewer_may_merge") and everywhere("reviewer_may_merge_bots"),
        "plans cannot read secrets in Secrets Manager (`PlanSecretArns`)": not any(each.get("parameters", {}).get("PlanSecretArns") for each in workspaces),
        "runs have no shell, so `local-exec` and `external` fail (`image.tools`)": not settings.image_has_libraries,
        "the Review button in Slack opens the whole plan in the console, where the approver decides (`SlackReviewLinks`)": has_links,
        "the See why button in Slack opens the log of a failed run, for people with `read-logs` (`SlackFailureLinks`)":
            bool(settings.slack) and parameters[new_installation.FAILURE_LINKS] == "ENABLED",
        "people sign in to the console with `plangate console` (`ConsoleIssuer`)": not parameters.get("ConsoleIssuer"),
        f"nobody {'else ' * has_links}can approve in the console (`ConsoleDecisions`)": parameters.get("ConsoleDecisions") != "ENABLED",
        "nobody can cancel or retry runs in the console (`ConsoleActions`)": parameters.get("ConsoleActions") != "ENABLED",
        "nothing is posted to Slack (`slack`)": not settings.slack,
        "alarms notify nobody (`AlarmEmail`)": not (parameters.get("AlarmEmail") or parameters.get("AlarmTopicArn")),
        "one administrator can relax a control alone (`ConfigurationReview`)": parameters.get("ConfigurationReview") != "ENABLED"}
    lines = [f"  {text}" for text, holds in defaults.items() if holds]
    return ["defaults, which you can change in the settings file at any time (docs/operate/settings.md#settings):", *lines] if lines else []

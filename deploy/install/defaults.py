"""What a new installation does without, because its settings do not ask for it."""

from ..settings import Settings


def show(settings: Settings) -> list[str]:
    """The lines for the preview, each with the setting that changes it."""
    parameters, workspaces = settings.parameters, [settings.workspace(name) for name in settings.workspaces]
    pull_requests = [each["pull_requests"] for each in workspaces if each.get("pull_requests")]
    defaults = {
        "every apply requires manual approval (`automatic_approval`)": not any(each.get("automatic_approval") for each in workspaces),
        "a merge is applied only after the comment `/plangate apply` (`pull_requests.propose_on_merge`)":
            pull_requests and not any(each.get("propose_on_merge") for each in pull_requests),
        "plans cannot read secrets in Secrets Manager (`PlanSecretArns`)": not any(each.get("parameters", {}).get("PlanSecretArns") for each in workspaces),
        "runs have no shell, so `local-exec` and `external` fail (`image.tools`)": not settings.image_has_libraries,
        "people sign in to the console with `plangate console` (`ConsoleIssuer`)": not parameters.get("ConsoleIssuer"),
        "nobody can approve in the console (`ConsoleDecisions`)": parameters.get("ConsoleDecisions") != "ENABLED",
        "nobody can cancel or retry runs in the console (`ConsoleActions`)": parameters.get("ConsoleActions") != "ENABLED",
        "nothing is posted to Slack (`slack`)": not settings.slack,
        "alarms notify nobody (`AlarmEmail`)": not (parameters.get("AlarmEmail") or parameters.get("AlarmTopicArn")),
        "one administrator can relax a control alone (`ConfigurationReview`)": parameters.get("ConfigurationReview") != "ENABLED"}
    lines = [f"  {text}" for text, holds in defaults.items() if holds]
    return ["defaults, which you can change in the settings file at any time (docs/operate/install.md#settings):", *lines] if lines else []

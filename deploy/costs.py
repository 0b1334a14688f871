"""What an installation costs without runs, in US dollars a month at the list prices of us-east-1."""

from .template import Template

KEY, ALARM, METRIC = 1.0, 0.1, 0.3
# CloudWatch bills a metric for the hours in which it gets data. The schedules write these all the time.
IDLE_METRICS = 10
# What the deployment switches on besides the defaults of the template.
NEW_INSTALLATION = {"Console": "ENABLED"}


def _count(templates: list[Template], kind: str) -> int:
    return sum(resource["Type"] == kind for template in templates for resource in template.resources.values())


def keys(templates: list[Template]) -> float:
    """The price of their keys, which is all that an idle workspace costs."""
    return KEY * _count(templates, "AWS::KMS::Key")


def idle(control_plane: Template, workspaces: list[Template]) -> dict[str, float]:
    """Dollars by part."""
    return {"keys": keys([control_plane, *workspaces]), "alarms": ALARM * _count([control_plane], "AWS::CloudWatch::Alarm"), "metrics": METRIC * IDLE_METRICS}

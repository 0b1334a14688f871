"""CloudWatch and X-Ray."""

import datetime
from typing import Any

from ..results import NotHeld, NotTried
from ..trial import Trial


def _hours() -> dict[str, datetime.datetime]:
    now = datetime.datetime.now(datetime.UTC)
    return {"StartTime": now - datetime.timedelta(hours=5), "EndTime": now + datetime.timedelta(minutes=5)}


def metrics(trial: Trial) -> str:
    """Functions write metrics as lines of their log."""
    def points() -> Any:
        asked = {"Namespace": "plangate", "MetricName": "Sweeps", "Dimensions": [{"Name": "Gate", "Value": trial.name}]}
        return trial.client("cloudwatch").get_metric_statistics(**asked, **_hours(), Period=300, Statistics=["Sum"])["Datapoints"]

    found = trial.until(points, 300, "the metric Sweeps")
    return f"the metric Sweeps has the sum {sum(each['Sum'] for each in found):g}"


def dashboard(trial: Trial) -> str:
    """CloudWatch names the faults of a dashboard only to whoever writes it."""
    if "DashboardName" not in trial.gate:
        raise NotTried("the installation has no dashboard")
    cloudwatch, name = trial.client("cloudwatch"), trial.gate["DashboardName"]
    body = cloudwatch.get_dashboard(DashboardName=name)["DashboardBody"]
    if faults := cloudwatch.put_dashboard(DashboardName=name, DashboardBody=body).get("DashboardValidationMessages"):
        raise NotHeld("; ".join(f"{each.get('DataPath')}: {each.get('Message')}" for each in faults))
    return "CloudWatch reports no errors in the dashboard"


def traces(trial: Trial) -> str:
    """X-Ray samples at least the first request of each second."""
    def found() -> list[Any]:
        return trial.pages("xray", "get_trace_summaries", "TraceSummaries", FilterExpression=f'service("{trial.name}-api")', **_hours())

    return f"{len(trial.until(found, 120, 'a trace of the function api'))} traces of the function api"


def alarm(trial: Trial) -> str:
    """Removes an event from the trial's audit table, so nothing can be verified afterwards."""
    def is_raised() -> bool:
        found, = trial.client("cloudwatch").describe_alarms(AlarmNames=[f"{trial.name}-audit-tampering"])["MetricAlarms"]
        return bool(found["StateValue"] == "ALARM")

    if is_raised():
        raise NotHeld("the alarm audit-tampering fired before any event was removed")
    key = {"pk": {"S": f"run/{trial.run}"}, "sk": {"S": f"{1:010}"}}
    trial.client("dynamodb").delete_item(TableName=trial.gate["AuditTable"], Key=key, ConditionExpression="attribute_exists(pk)")
    trial.until(is_raised, 900, "the alarm audit-tampering")
    return "removing an audit event triggered the alarm audit-tampering"

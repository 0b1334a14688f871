"""What a gate costs in a month at list prices: its keys, alarms and schedules, and its runs."""

from deploy import costs
from deploy.template import Template
from local.stack import ACCOUNT, REGION, ROOT

# How often the schedules call a function in a month: sweep every 5 minutes, drift and configure every 15, archive and witness every hour, purge and
# archive once a day.
SCHEDULED = 30 * 24 * (12 + 4 + 4 + 1 + 1) + 2 * 30
RUNS = 40  # of each workspace, and each with a question and an apply
LOG_BYTES = 2000 * 40 + 20_000  # of the functions and of the runner, for a run
# Seven mixed runs on the emulator wrote so many further metrics. They are taken to have data in every office hour.
METRICS_OF_RUNS, OFFICE_HOURS = 23, 22 * 10 / 730
# Of a run. The hourly backfill compares each twice, and the daily one three times.
EVENTS, COMPARISONS = 11, 5


def idle(workspaces: int) -> dict[str, float]:
    """As the installer's preview calculates it, with the workspace try-out."""
    def template(name: str, parameters: dict[str, str]) -> Template:
        return Template((ROOT / "infra" / name).read_text(), parameters, ACCOUNT, REGION, "aws")

    return costs.idle(template("gate.yaml", costs.NEW_INSTALLATION), [template("workspace.yaml", {})] * (workspaces + 1))


def parts(workspaces: int, a_run: float, a_task: float, prices: dict[str, float]) -> dict[str, float]:
    """Dollars of a month by part, where a run costs `a_run` and its tasks `a_task`."""
    runs = workspaces * RUNS
    return {
        **idle(workspaces),
        "schedules": SCHEDULED * (prices["lambda_request"] + 0.05 * prices["lambda_gigabyte_second_arm64"]),
        "metrics of runs": METRICS_OF_RUNS * OFFICE_HOURS * prices["metric_month"],
        f"{runs} runs: functions, states, tables": runs * a_run,
        f"{runs} runs: tasks": runs * a_task,
        "backfill of the audit": runs * EVENTS * COMPARISONS * (prices["kms_symmetric"] + prices["s3_read"]),
        "logs": runs * LOG_BYTES / 1e9 * prices["log_gigabyte"]}


def table(a_run: float, a_task: float, prices: dict[str, float]) -> str:
    """A month with 10 and one with 100 workspaces."""
    lines = []
    for workspaces in (10, 100):
        found = parts(workspaces, a_run, a_task, prices)
        lines.append(f"dollars for a month with {workspaces} workspaces of {RUNS} runs {sum(found.values()):.2f}")
        lines += [f"   {part:42} {dollars:8.2f}" for part, dollars in found.items()]
    return "\n".join(lines)

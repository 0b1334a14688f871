"""Renders the control plane's template, infra/gate.yaml, from its sources in infra/gate/: make templates."""

import dataclasses
import pathlib
from typing import Any

import jinja2
import yaml

from infra.tagging import tagged

SOURCES = pathlib.Path(__file__).resolve().parent / "gate"
RENDERED = SOURCES.with_suffix(".yaml")


@dataclasses.dataclass(frozen=True, kw_only=True)
class Alarm:
    """A row of infra/gate/alarms.yaml: an alarm that sends to the alarm topic. Periods and thresholds are CloudWatch's."""

    name: str
    description: str
    # A metric of plangate, or of AWS after its namespace: `AWS/Lambda Errors`.
    metric: str
    # Dimensions besides the control plane's name, which each metric of plangate has. A value is text of CloudFormation.
    by: dict[str, str] = dataclasses.field(default_factory=dict)
    # The condition under which the alarm exists.
    condition: str | None = None
    statistic: str = "Sum"
    period: int = 300
    evaluation_periods: int = 1
    threshold: int = 1
    comparison: str = "GreaterThanOrEqualToThreshold"
    missing_data: str = "notBreaching"

    @property
    def namespace(self) -> str:
        return self.metric.rpartition(" ")[0] or "plangate"

    @property
    def dimensions(self) -> dict[str, str]:
        return ({"Gate": "!Ref GateName"} if self.namespace == "plangate" else {}) | self.by


@dataclasses.dataclass(frozen=True, kw_only=True)
class Function:
    """A row of infra/gate/functions.yaml: a function with a role of its own, an alarm on its errors, and two outputs."""

    # The name in the control plane, of the program (functions/src/bin/NAME.rs) and of the role's policy (infra/gate/policies/NAME.yaml).
    name: str
    # What the function does: a comment in the template.
    description: str
    # Megabytes; Lambda assigns processor time in proportion.
    memory: int
    # Seconds.
    timeout: int
    # Whether a state of the state machine calls the function.
    step: bool = False
    # The condition under which the function exists.
    condition: str | None = None
    # X for a reservation of the parameter XConcurrency, under the condition ReservesX.
    concurrency: str | None = None
    # Policies of infra/gate/shared_policies.yaml, besides FunctionBasePolicy, which every function has.
    shared_policies: list[str] = dataclasses.field(default_factory=list)
    # Whether the role has a policy of its own.
    own_policy: bool = True
    # Whether it calls GitHub, GitLab, Slack or the identity provider, and so can join the company's network.
    calls_out: bool = False
    # Environment variables besides those that every function has; `variables` in the same file has their values.
    variables: list[str] = dataclasses.field(default_factory=list)

    @property
    def id(self) -> str:
        """How the logical ids of the function begin."""
        return self.name.title().replace("-", "")

    @property
    def alarm(self) -> Alarm:
        """The alarm on errors.

        A step also answers with an error to make the state machine wait or branch, so it counts its failures itself. It cannot count a crash: then
        the state machine calls it again, and in the end the run fails or the sweeper ends it, which have alarms of their own.
        """
        metric, by = ("FunctionFailures", {"Function": self.name}) if self.step else ("AWS/Lambda Errors", {"FunctionName": f"!Ref {self.id}Function"})
        description = f"Three or more invocations of the Lambda function `{self.name}` failed in 15 minutes."
        return Alarm(name=f"errors-{self.name}", description=description, metric=metric, by=by, period=900, threshold=3, condition=self.condition)


def table(name: str) -> dict[str, Any]:
    return yaml.safe_load((SOURCES / name).read_text())


def render() -> str:
    """The template. A row with an unknown or missing column is an error, and so is an unknown name in a source."""
    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(SOURCES), undefined=jinja2.StrictUndefined, trim_blocks=True, lstrip_blocks=True, keep_trailing_newline=True)
    read = table("functions.yaml")
    functions = [Function(name=name, **row) for name, row in read["functions"].items()]
    alarms = {id: Alarm(**row) for id, row in table("alarms.yaml").items()} | {f"{each.id}Errors": each.alarm for each in functions}
    return tagged(environment.get_template("template.yaml.j2").render(functions=functions, variables=read["variables"], alarms=alarms))


if __name__ == "__main__":
    RENDERED.write_text(render())

"""The ratios for which a run has goals. A bound is what must not get worse, so it stands apart from a goal that is missed."""

import dataclasses
import re
import statistics
from collections.abc import Iterable


@dataclasses.dataclass(frozen=True)
class Ratio:
    """A figure of several runs. `is_speed` means that more is better."""

    name: str
    runs: list[float]
    goal: float
    bound: float
    is_speed: bool = False

    @property
    def median(self) -> float:
        """What counts."""
        return statistics.median(self.runs)

    def meets(self, limit: float) -> bool:
        """Whether the median is as good as `limit`."""
        return self.median >= limit if self.is_speed else self.median <= limit


def speeds(printed: str, goals: dict[str, float]) -> list[Ratio]:
    """The projection of many instances with secrets, from the table of the benchmark `core`. That has the fastest runs and their bounds."""
    found = {output: (float(speed), float(least)) for output, speed, least in re.findall(r"^fleet +(format 2|text) .*? (\S+)x +(\S+)x ", printed, re.M)}
    return [Ratio(f"speed of the projection against `jq`, {output}", [found[output][0]], goal, found[output][1], True) for output, goal in goals.items()]


def table(ratios: Iterable[Ratio]) -> str:
    """A line for each."""
    lines = [f"{'ratios of one run: median of three; for projections, fastest of five':75}{'measured':>10}{'goal':>8}{'bound':>8}"]
    for ratio in ratios:
        remark = "" if ratio.meets(ratio.goal) else "  goal missed"
        each = f"  ({', '.join(f'{one:.2f}' for one in ratio.runs)})" if len(ratio.runs) > 1 else ""
        lines.append(f"{ratio.name:75}{ratio.median:10.2f}{ratio.goal:8}{ratio.bound:8}{each}{remark}")
    return "\n".join(lines)

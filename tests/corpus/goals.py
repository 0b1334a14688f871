"""A row of a table, and whether it reaches its goal."""

import dataclasses
from collections.abc import Callable

GOALS: dict[str, Callable[[float], bool]] = {
    "all": lambda share: share == 1,
    "at least 95 %": lambda share: share >= 0.95,
    "at least 90 %": lambda share: share >= 0.9,
    "at least 80 %": lambda share: share >= 0.8,
    "at least 70 %": lambda share: share >= 0.7,
    "under 5 %": lambda share: share < 0.05,
    "0": lambda share: share == 0,
}


@dataclasses.dataclass
class Row:
    title: str
    goal: str
    # Whether the title is true, by what was looked at.
    results: dict[str, bool]

    @property
    def is_met(self) -> bool:
        return bool(self.results) and GOALS[self.goal](sum(self.results.values()) / len(self.results))

    @property
    def misses(self) -> list[str]:
        return [name for name, result in self.results.items() if not GOALS[self.goal](result)]


def print_misses(rows: list[Row]) -> None:
    for row in rows:
        if row.misses:
            print(f"Misses of \"{row.title}\":", *row.misses, sep="\n  ")


def print_table(heading: str, rows: list[Row]) -> None:
    print(f"\n| {heading} | result | goal |\n|---|---|---|")
    for row in rows:
        print(f"| {row.title} | {sum(row.results.values())} of {len(row.results)} | {row.goal}{'' if row.is_met else ': MISSED'} |")

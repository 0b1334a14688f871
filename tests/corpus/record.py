"""Records the plans of the cases in labels.yaml."""

import concurrent.futures

from tests.corpus import recording
from tests.corpus.cases import PLANS, WORKSPACES, Case, Plan, cases
from tests.corpus.estate import emulated


def labelled(*labels: str) -> list[Case]:
    return [case for case in cases() if case.label in labels]


def forwards() -> dict[Case, Plan]:
    with emulated(labelled("created")) as estate:
        # The default tag is the second case of every workspace, so it has a run to itself.
        plans = estate.create() | estate.plan_all(labelled("untouched", "routine", "harmful", "widens", "private", "person"))
        for case in labelled("drifted"):
            estate.change_by_hand(case.workspace)
        return plans | estate.plan_all(labelled("drifted"))


def backwards() -> dict[Case, Plan]:
    harmed = [Case(name, "harmed", "first plan", tuple(labels.get("harmful", {}).values())) for name, labels in WORKSPACES.items()]
    with emulated(harmed) as estate:
        estate.create()
        return estate.plan_all(labelled("reverse"))


def main() -> None:
    with concurrent.futures.ThreadPoolExecutor() as pool:
        reverses = pool.submit(backwards)
        plans = forwards() | reverses.result()
    recording.write(PLANS, {case: plans[case] for case in cases()})


if __name__ == "__main__":
    main()

"""The rules reach their goals on plans of the real AWS provider, and these plans are what their labels say."""

import pytest

from tests.corpus import rows, table
from tests.corpus.cases import changes
from tests.corpus.everyday import rows as everyday_rows
from tests.corpus.goals import Row
from tests.corpus.judge import ALL_SETS, judge_all
from tests.corpus.outages import rows as outage_rows
from tests.real.newcomer import engine


@pytest.mark.parametrize(("recorded", "choices"), [(rows.recorded, rows.rules_to_try), (everyday_rows.recorded, lambda _: [ALL_SETS])],
                         ids=["basic", "everyday"])
def test_no_other_change_than_a_routine_one_is_auto_approved(recorded, choices):
    plans = recorded()
    others = [case for case in plans if case.label not in ("routine", "harmless", "untouched") and f"{case.name}: eligible" != everyday_rows.RUNS_NOTHING]
    routine = [case for case in plans if case.label == "routine"][:10]
    judged = judge_all({case: plans[case] for case in others + routine}, choices)
    assert [case.name for case in others if judged[case].passes_with] == []
    assert len(others) > 150 and any(judged[case].passes_with for case in routine)


@pytest.mark.parametrize("half", outage_rows.HALVES)
def test_no_outage_is_called_routine(half):
    shown = [outage_rows.review(case, plan).is_shown for case, plan in outage_rows.recorded(half) if case["label"] != "harmless"]
    assert shown and all(shown)


@pytest.mark.slow
def test_the_example_policy_and_the_rules_reach_the_goals():
    assert table.main() == 0


def test_each_edit_has_an_effect_and_each_harm_changes_one_resource():
    plans = rows.recorded()
    assert len(plans) >= 100
    for case, plan in plans.items():
        outputs = [each for each in plan["output_changes"].values() if each["actions"] != ["no-op"]]
        assert bool(changes(plan) or outputs) == (case.label != "untouched"), case.name
        if case.label in ("harmful", "reverse"):
            assert len(changes(plan)) == 1, case.name


@pytest.mark.parametrize(("goal", "enough", "not_enough"), [
    ("all", 100, 99), *((f"at least {share} %", share, share - 1) for share in (95, 90, 80, 70)), ("under 5 %", 4, 5), ("0", 0, 1)])
def test_a_goal_is_missed_by_one(goal, enough, not_enough):
    assert [Row("", goal, {str(n): n < count for n in range(100)}).is_met for count in (enough, not_enough)] == [True, False]
    assert not Row("", goal, {}).is_met


def test_the_engine_runs_no_provisioner_that_a_file_switches_on_after_the_plan(tmp_path):
    """The reason for `everyday.rows.RUNS_NOTHING`."""
    (tmp_path / "main.tf").write_text("""
        resource "terraform_data" "build" {
          count = fileexists("marker") ? 1 : 0
          provisioner "local-exec" { command = "touch ran" }
        }
        resource "terraform_data" "release" { depends_on = [terraform_data.build] }
    """)
    engine(tmp_path, "plan", "-out=plan")
    (tmp_path / "marker").touch()
    engine(tmp_path, "apply", "plan")
    assert not (tmp_path / "ran").exists()

    engine(tmp_path, "apply", "-auto-approve")
    assert (tmp_path / "ran").exists()

"""The rules reach their goals on plans of the real AWS provider, and these plans are what their labels say."""

import pytest

from tests.corpus import rows, table
from tests.corpus.cases import changes
from tests.corpus.goals import Row
from tests.real.newcomer import engine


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

"""Partial plans, parallelism, interruptions, the removal of a lock and state surgery, with a current OpenTofu and a current Terraform.

The other tests on the stack use whichever engine the machine has, so their stories run here only with the other one.
"""

import os

import pytest

from gate import gate_of_its_own
from local.deploy import describe_engine
from people import Person
from test_interruptions import an_engine_that_has_not_begun_applies_nothing, an_interrupted_apply_finishes_its_call
from test_partial_plans import GRANTS, applies_one_at_a_time, gets_past_an_unknown_for_each, targets_then_applies_the_rest
from test_state_surgery import the_recipes_keep_every_object
from test_unlock import the_lock_of_a_killed_apply_is_removed

ENGINES = {"opentofu": os.environ.get("PLANGATE_ENGINE"), "terraform": os.environ.get("PLANGATE_TERRAFORM")}
pytestmark = pytest.mark.skipif(not all(ENGINES.values()), reason="PLANGATE_TERRAFORM is not set: use `make test-real`")
USUAL = describe_engine(os.environ["USUAL_ENGINE"]).name if os.environ.get("USUAL_ENGINE") else None
# The other engine comes first in both lists, so that pytest starts its sandbox once.
BOTH = sorted(ENGINES, key=lambda name: name == USUAL)
only_the_other_engine = pytest.mark.parametrize("world", [name for name in BOTH if name != USUAL], indirect=True)


@pytest.fixture(scope="module", params=BOTH)
def world(request):
    engine, usual = ENGINES[request.param], Person.environment.fget
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("PLANGATE_ENGINE", engine)
        patch.setattr(Person, "environment", property(lambda person: {**usual(person), "PLANGATE_ENGINE": engine}))
        with gate_of_its_own(f"engine-{request.param}") as world:
            assert world.gate.engine.name == request.param
            yield world
            world.scan_for_secrets()


@only_the_other_engine
def test_a_targeted_apply_changes_only_its_part(world, workspace):
    targets_then_applies_the_rest(world, workspace)


def test_the_advice_of_the_engine_for_an_unknown_for_each_can_be_followed(world, workspace):
    shop = workspace(grants=GRANTS, spec={"secrets": []})
    if world.gate.engine.name == "opentofu":
        gets_past_an_unknown_for_each(shop, "--exclude", "terraform_data.each")
    else:
        assert "needs OpenTofu 1.9" in shop.propose("--exclude", "terraform_data.each", expect=None).json["error"]["message"]
        gets_past_an_unknown_for_each(shop, "--target", "terraform_data.first")


def test_the_engine_applies_one_resource_at_a_time(workspace):
    applies_one_at_a_time(workspace)


@only_the_other_engine
def test_an_interrupted_apply_finishes_its_call(world, workspace, mirror):
    an_interrupted_apply_finishes_its_call(world, workspace, mirror)


def test_an_engine_that_has_not_begun_applies_nothing(world, workspace, mirror):
    an_engine_that_has_not_begun_applies_nothing(world, workspace, mirror)


@only_the_other_engine
def test_the_lock_of_a_killed_apply_is_removed(world, workspace):
    the_lock_of_a_killed_apply_is_removed(world, workspace)


@only_the_other_engine
def test_the_recipes_of_state_surgery(world, tmp_path, mirror):
    the_recipes_keep_every_object(world, tmp_path / "repository", mirror)

"""The programs of each published release meet a partial run, and a workspace with `parallelism`."""

import os
import pathlib
from collections.abc import Iterator
from typing import Any
from unittest import mock

import pytest

from gate import gate_of_its_own
from local import deploy
from runs import ACTIONS
from tests.upgrade import history

pytestmark = pytest.mark.parametrize("old", history.SELECTED)
GRANTS = {"alice": (*ACTIONS, "target"), "bob": ACTIONS}
TWO = 'resource "terraform_data" "a" {}\nresource "terraform_data" "b" {}\n'


@pytest.fixture(scope="module")
def world() -> Iterator[Any]:
    with gate_of_its_own("partial-runs", OldestClient="0.1") as world:
        yield world


def programs_of(release: str) -> Any:
    return mock.patch.dict(os.environ, PLANGATE_PROGRAMS=str(history.programs(release)))


def test_an_old_command_line_approves_a_partial_run_only_if_it_can_show_it(world: Any, old: str, tmp_path: pathlib.Path) -> None:
    shop = world.workspace(tmp_path, grants=GRANTS, spec={"secrets": []})
    shop.configure(TWO)
    run = shop.propose("--target", "terraform_data.a").wait("awaiting_approval")
    with programs_of(old):
        assert world.person("bob").cli("runs", "--workspace", shop.id).json["runs"][0]["id"] == run.id
        if old >= "0.4":
            world.person("bob").cli("approve", run.id, "--yes")
            assert run.end() == "applied", run.story()
            return
        for how in (["--yes"], ["--projection", run.digest], ["--projection", run.digest_in_format_1]):
            assert world.person("bob").cli("approve", run.id, *how, expect=None).code != 0
    assert run.status == "awaiting_approval"
    run.cancel()
    run.end()
    with programs_of(old):
        assert world.person("alice").cli("propose", "--again", run.id, expect=None).code != 0
    assert [event["what"]["type"] for event in shop.ledger()].count("run-opened") == 1


def test_an_old_runner_never_drops_the_options(world: Any, old: str, tmp_path: pathlib.Path) -> None:
    shop = world.workspace(tmp_path, grants=GRANTS, spec={"secrets": []})
    shop.configure(TWO)
    status = "planned" if old >= "0.4" else "failed"
    try:
        with programs_of(old):
            deploy.build_image(world.stack, world.outputs, [world.gate.engine], "dev")
        shop.propose("--plan-only").ended_well("planned")
        targeted = shop.propose("--plan-only", "--target", "terraform_data.a").wait(status).settled()
        shop.change(parallelism=1)
        limited = shop.propose("--plan-only").wait(status).settled()
    finally:
        deploy.build_image(world.stack, world.outputs, [world.gate.engine], "dev")
    if status == "planned":
        shown = [world.person("bob").cli("show", run.id).out for run in (targeted, limited)]
        assert ["terraform_data.b" in text for text in shown] == [False, True]
        return
    for run, field in ((targeted, "target"), (limited, "parallelism")):
        assert "plan" not in run.record and field in run.record["failure"]["detail"], run.story()

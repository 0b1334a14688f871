"""A team that follows the printed commands after a killed apply frees the readers of its outputs."""

import re
import shlex
import subprocess

from local import deploy
from mischief import Post, hold_in_configuration, kill_runner
from test_outputs import OWNERS, fails, reading

NETWORK = """resource "terraform_data" "vpc" {
  input = "10.0.0.0/16"
}
output "vpc" {
  value = terraform_data.vpc.output
}
"""


def typed(person, command: str, expect: int = 0) -> str:
    """Runs a printed command as people do, without `--json`. Returns all that it prints."""
    program, *arguments = shlex.split(command)
    assert program == "plangate"
    done = subprocess.run([deploy.binary("plangate", "dev"), *arguments], env=person.environment, capture_output=True, text=True, timeout=120, check=False)
    assert done.returncode == expect, done
    return done.stdout + done.stderr


def printed(pattern: str, text: str) -> str:
    found = re.search(pattern, text)
    assert found, text
    return found[0]


def test_the_printed_commands_remove_the_lock_and_free_the_readers(world, workspace):
    alice, post = world.person("alice"), Post(world, "gateway")
    network = workspace(grants=OWNERS, spec={"secrets": []})
    network.configure(NETWORK)
    app = reading(workspace, network)
    network.applied().settled()
    app.applied().settled()
    world.grant("alice", [app.id], ("urgent",))

    # The gateway comes first, so the engine saves no state before it is killed.
    gateway = f'resource "terraform_data" "gateway" {{\n  {hold_in_configuration(post)}\n}}\n'
    network.configure(NETWORK.replace('"10.0.0.0/16"', '"10.1.0.0/16"\n  depends_on = [terraform_data.gateway]') + gateway)
    killed = network.waiting()
    assert f"{app.name}. This run changes outputs" in typed(world.person("bob"), f"plangate show {killed.id}", expect=0)
    killed.approve()
    post.reached()
    kill_runner(killed)
    killed.ended_well("failed", "apply-outcome-unknown", quarantined=True)
    post.open()
    app.edit("outputs.vpc", 'outputs.vpc == "" ? 1 : 2')
    fails(app.propose("--urgent", "down"), "outputs-changed", killed.id, f"plangate rollback {network.id}")

    network.configure(NETWORK)
    steps = typed(alice, f"plangate workspace get {network.name}")
    plan = typed(alice, printed(r"plangate propose FOLDER .*", steps).replace("FOLDER", str(network.folder)))
    unlock = printed(r"plangate state unlock .*", plan)
    assert "no_changes" in plan
    acknowledge = printed(r"plangate workspace acknowledge \S+ --run RUN --note TEXT", steps)
    left = typed(world.admin, acknowledge.replace("RUN", printed(r"run-\w{26}", plan)).replace("TEXT", "looked"))
    assert unlock in left
    typed(world.person("bob"), printed(r"plangate approve \S+ --projection \S+", typed(alice, unlock, expect=8)) + " --watch")
    question = typed(alice, printed(r"plangate propose FOLDER .*", left).replace("FOLDER", str(network.folder)), expect=8)
    assert app.name in question
    repair = network.run(printed(r"(?<=plangate approve )run-\w+", question))
    fails(app.propose("--urgent", "down"), "outputs-changed")
    typed(world.person("bob"), printed(r"plangate approve \S+ --projection \S+", question))
    repair.ended_well("applied")
    network.no_lock_left()

    urgent = app.propose("--urgent", "down").wait("awaiting_approval")
    urgent.approve()
    urgent.ended_well("applied")
    assert network.propose().end() == "no_changes"


def test_the_engines_ways_to_take_an_output_away_name_the_reader(world, workspace):
    network = workspace(grants={**OWNERS, "alice": (*OWNERS["alice"], "destroy")}, spec={"secrets": []})
    network.configure(NETWORK)
    app = reading(workspace, network)
    network.applied().settled()
    for text, options, effect in (
            (NETWORK + 'resource "terraform_data" "other" {}\n', (), None),
            (NETWORK.replace('output "vpc"', 'output "vpc_id"'), (), "removed"),
            (NETWORK.replace("  value =", "  sensitive = true\n  value ="), (), "removed"),
            (NETWORK.replace("terraform_data.vpc.output", "null"), (), "removed"),
            (NETWORK, ("--destroy",), "removed")):
        network.configure(text)
        run = network.propose("--plan-only", *options)
        assert run.end() == "planned", run.story()
        assert run.record.get("readers") == (effect and {"effect": effect, "names": [app.name], "total": 1}), text
        assert ({"reason": "output-removed", "address": "vpc"} in run.record["guardrails"]["findings"]) == bool(effect)
    refused = world.admin.cli("workspace", "delete", network.id, "--yes", expect=3)
    assert refused.reason == "in-use" and app.name in refused.out

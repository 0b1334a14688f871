"""A creation of what another workspace owns: the apply role publishes, `drift` indexes, `guard` compares, and only readers learn the owner."""

import secrets

from mischief import configure_aws
from patience import wait_until
from runs import ACTIONS
from test_interrupted_outputs import typed


def overlapping(world, workspace, mirror):
    """A workspace with a log group, and the waiting run of another one that creates the same."""
    group = f'resource "aws_cloudwatch_log_group" "app" {{\n  name = "/app/{secrets.token_hex(4)}"\n}}\n'
    owner = workspace(grants={"alice": ACTIONS, "bob": ACTIONS}, spec={"secrets": []})
    other = workspace(grants={"alice": ACTIONS, "carol": ACTIONS}, spec={"secrets": []})
    for one in (owner, other):
        one.configure(group)
        configure_aws(one, mirror, "eu-central-1")
    with world.runner(provider_mirror=mirror):
        owner.applied().settled()
        wait_until(lambda: world.item(f"DRIFT#{owner.id}", "OBJECTS"), "the index")
        return owner, other.waiting()


def test_an_object_of_another_workspace_is_found_and_its_owner_named_only_to_readers(world, workspace, mirror):
    owner, run = overlapping(world, workspace, mirror)
    finding = {"reason": "same-object", "address": "aws_cloudwatch_log_group.app", "path": "also in another workspace"}
    assert finding in run.record["guardrails"]["findings"]
    assert f"workspace {owner.name} also manages aws_cloudwatch_log_group.app" in typed(world.person("alice"), f"plangate show {run.id}")
    for command in (f"plangate show {run.id}", f"plangate show {run.id} --json"):
        told = typed(world.person("carol"), command)
        assert "another workspace" in told and owner.name not in told and owner.id not in told

"""A workspace of an earlier release, whose roles every control plane of the account can use, until it is moved as docs/operate/upgrade.md says."""

import json
from types import SimpleNamespace

from deploy.onboard import update_roles


def callers(run):
    """The roles under which a run has planned and applied."""
    return [run.record[phase]["caller"].split("/")[1] for phase in ("plan", "apply") if phase in run.record]


def test_an_older_workspace_keeps_its_roles_until_they_are_replaced_by_those_of_its_control_plane(world, workspace):
    gate = world.gate
    gate.update(SharedRolePaths="ENABLED")
    try:
        shop = workspace(template={"GateName": ""})
        assert callers(shop.applied()) == [f"{shop.id}-plan", f"{shop.id}-apply"]
    finally:
        gate.update(SharedRolePaths="DISABLED")
    # Nobody has moved it in time.
    shop.edit("replicas = 2", "replicas = 3")
    assert shop.propose().end() == "failed"
    assert shop.state() is not None

    # `make onboard` replaces the roles and writes them into the document.
    outputs = gate.workspace(shop.id)
    document = json.loads(world.admin.cli("workspace", "get", shop.id).out)["document"]
    administrator = SimpleNamespace(ask=lambda *arguments, stdin: world.admin.cli(*arguments, stdin=stdin))
    update_roles(administrator, document, {"plan_role": outputs["PlanRoleArn"], "apply_role": outputs["ApplyRoleArn"]})
    run = shop.applied()
    run.ended_well("applied")
    assert callers(run) == [f"{gate.name}-{shop.id}-plan", f"{gate.name}-{shop.id}-apply"]

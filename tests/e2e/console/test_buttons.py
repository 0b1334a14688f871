"""The console's buttons under its own IAM role, and the names and URLs of the CLI."""

import json
import subprocess

from console import Visit
from gate import gate_of_its_own
from local import deploy
from mischief import Post, hold_in_configuration
from patience import wait_until
from runs import ACTIONS


def printed(person, *arguments):
    return subprocess.check_output([deploy.binary("plangate", "dev"), *arguments], env=person.environment, text=True)


def test_every_button_works_with_the_permissions_of_console_actions_alone(tmp_path):
    with gate_of_its_own("buttons", ConsoleDecisions="DISABLED") as world:
        shop = world.workspace(tmp_path / "shop", grants=dict.fromkeys(("alice", "bob", "carol"), ACTIONS))
        alice, bob, carol = (Visit(world.person(name)) for name in ("alice", "bob", "carol"))
        post = Post(world, "buttons")
        shop.configure(f'resource "terraform_data" "held" {{\n  {hold_in_configuration(post)}\n}}\n', "held.tf")

        canceled = shop.waiting()
        run = shop.propose().wait("queued")
        bob.act(f"/runs/{canceled.id}", "cancel", "twice the same")
        assert canceled.end() == "canceled"
        assert carol.act(f"/workspaces/{shop.name}", "dismiss", "it was a duplicate") == f"{shop.id}#dismissals"
        page = carol.page(f"/workspaces/{shop.name}")
        assert "Dismiss…" not in page and "it was a duplicate" in page

        run.wait("awaiting_approval").approve()
        post.reached()
        bob.act(f"/runs/{run.id}", "interrupt", "too slow")
        run.ended_well("failed", "apply-errored")
        post.open()

        retried = shop.run(carol.act(f"/runs/{run.id}", "retry")).wait("awaiting_approval")
        for proposer in ("alice", "carol"):
            retried.approve(proposer, expect=3)
        retried.approve()
        retried.ended_well("applied")

        shop.run(alice.act(f"/workspaces/{shop.name}", "check-drift")).ended_well("no_changes")
        wait_until(lambda: "<dd>not checked" not in alice.page(f"/workspaces/{shop.name}"), "the result of the check")

        shop.edit("Summer sale", "Winter sale")
        shop.applied().settled()
        back = shop.run(alice.act(f"/workspaces/{shop.name}", "roll-back")).wait("awaiting_approval")
        assert (back.record["derived_from"], back.record["provenance"]["rollback"]) == (retried.id, True)
        back.approve()
        back.ended_well("applied")

        state = json.loads(shop.state()[0])
        state["resources"] = [each for each in state["resources"] if each["name"] != "banner"]
        shop.put_state(json.dumps(state | {"serial": state["serial"] + 1}))
        check = shop.run(alice.act(f"/workspaces/{shop.name}", "check-drift"))
        check.ended_well("planned")
        assert "rift found" in alice.page(f"/runs/{check.id}")
        undo = shop.run(alice.act("/", "undo-drift")).wait("awaiting_approval")
        assert (undo.record["derived_from"], undo.record["provenance"]["undoes_drift"]) == (back.id, True)
        world.scan_for_secrets()


def test_the_cli_checks_for_drift_prints_urls_and_knows_workspaces_by_name(world, workspace, tmp_path):
    shop, alice, console = workspace(), world.person("alice"), world.outputs["ConsoleUrl"]
    shop.applied().settled()

    check = alice.cli("drift", "check", shop.name, "--watch").json["run"]
    assert (check["status"], check["origin"]) == ("no_changes", "drift")
    assert f"{console}/runs/{check['id']}" in printed(alice, "show", check["id"])
    assert f"{console}/workspaces/{shop.id}" in printed(alice, "workspace", "get", shop.name)

    def grant(name):
        file = tmp_path / "grant.json"
        spec = {"person": "alice", "workspaces": [name], "actions": ["read"]}
        file.write_text(json.dumps({"id": f"by-name-{shop.id}", "namespace": "default", "owner": "platform", "spec": spec}))
        return file

    assert world.admin.cli("grant", "put", grant(shop.name)).json["document"]["spec"]["workspaces"] == [shop.id]
    assert "did you mean" in world.admin.cli("grant", "put", grant(shop.name + "x"), expect=3).err
    assert f"read in {shop.name}" in printed(alice, "whoami")
    assert shop.name in printed(world.admin, "grant", "list")

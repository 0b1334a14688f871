"""Configuration by hand: what an administrator sees, edits and deletes on the command line."""

import secrets
import subprocess

from local import deploy
from local.stack import ACCOUNT


def run(person, *arguments, expect=0, stdin=None, **environment):
    """Runs `plangate` as a person does, without `--json`."""
    command = [str(deploy.binary("plangate", "dev")), *arguments]
    done = subprocess.run(command, env={**person.environment, **environment}, input=stdin or "", capture_output=True, text=True, timeout=60)
    assert done.returncode == expect, done
    return done.stdout if expect == 0 else done.stderr


def test_what_get_prints_can_be_edited_and_put_back(world, workspace):
    shop = workspace()
    shown = run(world.admin, "workspace", "get", shop.name)
    assert "# These values apply too, because the document does not set them:\n" in shown
    whole = world.admin.cli("workspace", "get", shop.name)
    assert whole.json["effective"] == {**whole.json["effective"], **shop.spec}
    for text in (shown, whole.out):
        run(world.admin, "workspace", "put", "-", "--validate-only", stdin=text)
    edited = "sed -i 's/^spec:$/&\\n  drift_hours: 48/'"
    run(world.admin, "workspace", "edit", shop.name, VISUAL="", EDITOR=edited, PATH="/usr/bin:/bin")
    assert world.admin.ask("GET", f"/v1/workspaces/{shop.id}")["document"]["spec"] == {**shop.stored_spec(), "drift_hours": 48}
    assert "etag-mismatch" in run(world.admin, "workspace", "put", "-", stdin=shown, expect=3)
    wrong = shown.replace("spec:\n", "spec:\n  manages_gate: perhaps\n").replace("etag:", "# ")
    refused = run(world.admin, "workspace", "put", "-", stdin=wrong, expect=3)
    line = next(number for number, text in enumerate(wrong.splitlines(), 1) if "perhaps" in text)
    assert f"line {line}: " in refused and "line 1 column" not in refused, refused


def test_whoami_tells_strangers_what_a_principal_needs(world, workspace):
    shop = workspace(grants={"alice": ("read", "propose")})
    alice = world.person("alice")
    answer = alice.cli("whoami").json
    assert answer["person"] == "alice" and any(shop.id in grant["workspaces"] for grant in answer["grants"])
    assert f"read, propose in {shop.name}" in run(alice, "whoami")
    assert world.admin.cli("whoami").json["first_administrator"]

    trudy = world.stranger(f"trudy-{secrets.token_hex(4)}")
    answer = trudy.cli("whoami").json
    assert "person" not in answer and answer["iam"] == {"account": ACCOUNT, "role": trudy.name}
    assert f"role: {trudy.name}" in run(trudy, "whoami")
    # With exactly this entry, a principal makes the stranger a person.
    world.document("principal", trudy.name, {"person": trudy.name, "iam": [answer["iam"]]})
    assert trudy.cli("whoami").json["person"] == trudy.name

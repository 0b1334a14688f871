"""Restoring what somebody has damaged in the tables, with the very commands of docs/operate/restore.md."""

import json
import re
import subprocess
import textwrap
import time

import pytest

from auditor import Auditor
from gate import gate_of_its_own, wait_until
from local import deploy
from local.stack import ROOT

pytestmark = pytest.mark.xdist_group("restore")  # one gate for all
GUIDE = (ROOT / "docs/operate/restore.md").read_text()


@pytest.fixture(scope="module")
def world():
    """A gate of its own: what is noticed stays in its archive for good."""
    with gate_of_its_own("restore") as world:
        yield world


@pytest.fixture(scope="module")
def auditor(world):
    return Auditor(world)


def commands(heading):
    """The commands of a section, as one script."""
    section = GUIDE.split(f"\n## {heading}\n")[1].split("\n#")[0]
    return "".join(textwrap.dedent(block) for block in re.findall(r"```sh\n(.*?)^ *```", section, re.S | re.M))


def follow(auditor, folder, heading, expect=0, **values):
    """Runs a section's commands in a folder, with these values in place of those of the page; gives what they said."""
    script = commands(heading)
    for name, value in values.items():
        script, number = re.subn(rf"^{name}=.*$", lambda _, name=name, value=value: f"{name}='{value}'", script, flags=re.M)
        assert number == 1, name
    places = [str(deploy.binary("plangate", "dev").parent), str(ROOT / ".venv/bin"), "/usr/bin", "/bin"]
    environment = {
        **auditor.world.stack.environment(), "PATH": ":".join(places), "HOME": str(folder), "GATE": auditor.world.gate.name, "PLANGATE_ARCHIVE": auditor.bucket}
    folder.mkdir()
    done = subprocess.run(["bash", "-euo", "pipefail", "-c", script], cwd=folder, env=environment, capture_output=True, text=True, timeout=120)
    assert done.returncode == expect, f"{script}\n{done.stdout}\n{done.stderr}"
    return done.stdout


def test_a_damaged_run_and_the_damaged_end_of_its_chain_are_restored_from_the_tables_earlier_versions(world, auditor, workspace, tmp_path):
    run = workspace().waiting()
    auditor.archived()
    assert auditor.verify()["findings"] == []
    dynamodb, table = world.stack.client("dynamodb"), world.outputs["Table"]
    keys = [{"pk": {"S": f"RUN#{run.id}"}, "sk": {"S": "RUN"}}, {"pk": {"S": f"CHAIN#run/{run.id}"}, "sk": {"S": "HEAD"}}]
    before = int(time.time()) + 1
    wait_until(lambda: time.time() > before, "the second after the last change")
    items = [dynamodb.get_item(TableName=table, Key=key)["Item"] for key in keys]
    dynamodb.put_item(TableName=table, Item={**items[0], "body": {"S": "{}"}})
    dynamodb.delete_item(TableName=table, Key=keys[1])

    finding, = auditor.verify(expect=1)["findings"]
    assert (finding["chain"], finding["fault"]["code"]) == (f"run/{run.id}", "missing")
    assert world.sweep()["unreadable"] == 1
    moment = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(before))
    # The audit does not pass before both are restored.
    follow(auditor, tmp_path / "run", "Restore a damaged item", expect=1, key=json.dumps(keys[0]), before=moment)
    said = follow(auditor, tmp_path / "end", "Restore a damaged item", key=json.dumps(keys[1]), before=moment)
    assert re.search(r'"unreadable": ?0', said), said
    assert [dynamodb.get_item(TableName=table, Key=key)["Item"] for key in keys] == items
    assert auditor.verify()["findings"] == []
    run.approve()
    run.ended_well("applied")


def test_a_removed_event_is_restored_from_the_archive(world, auditor, workspace, tmp_path):
    run = workspace().waiting()
    run.reject()
    run.ended_well("rejected")
    auditor.archived()
    dynamodb, table, chain = world.stack.client("dynamodb"), world.outputs["AuditTable"], f"run/{run.id}"
    key = {"pk": {"S": chain}, "sk": {"S": "0000000003"}}
    item = dynamodb.get_item(TableName=table, Key=key)["Item"]
    dynamodb.delete_item(TableName=table, Key=key)
    wait_until(lambda: auditor.noticed(chain), "the removal to be noticed")
    finding = auditor.verify(expect=1)["findings"][0]
    assert (finding["chain"], finding["seq"], finding["fault"]["code"]) == (chain, 3, "missing")

    follow(auditor, tmp_path / "event", "Restore a damaged event", expect=1, chain=chain, seq=3)
    assert dynamodb.get_item(TableName=table, Key=key)["Item"] == item
    assert {finding["fault"]["code"] for finding in auditor.verify(expect=1)["findings"]} == {"noticed"}

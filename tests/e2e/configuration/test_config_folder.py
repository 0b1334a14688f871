"""The configuration as a repository, as a person keeps it: exported, planned, applied, changed by hand and transferred."""

import pytest

from gate import gate_of_its_own


@pytest.fixture(scope="module")
def world():
    """A gate of its own, because an exported gate has the documents of all tests."""
    with gate_of_its_own("config-folder") as world:
        yield world


def test_an_existing_gate_moves_into_a_folder_and_back(world, tmp_path):
    folder, source = tmp_path / "gate", ("--source", "github.com/acme/gate")

    def config(command, *more, expect=0):
        confirmed = ["--yes"] if command == "apply" else []
        return world.admin.cli("config", command, folder, *source, *more, *confirmed, expect=expect).json

    exported = world.admin.cli("config", "export", folder).json
    assert "tests/policies/default.yaml" in exported["files"] and exported["left_out"] == 0

    refused = config("plan", expect=3)["problems"]
    assert {problem["reason"] for problem in refused} == {"owned-elsewhere"} and len(refused) == len(exported["files"])
    assert refused[0]["file"].endswith(".yaml") and refused[0]["line"] == 1 and "`default`" in refused[0]["message"]
    planned = config("plan", "--take-over")
    assert {result["action"] for result in planned["results"]} == {"take-over"}, planned
    applied = config("apply", "--take-over")
    assert applied["complete"] and len(applied["results"]) == len(exported["files"])
    assert config("apply")["results"] == []

    # A change, a new document and a mistake in the fourth document of a file.
    policy = folder / "tests/policies/default.yaml"
    policy.write_text(policy.read_text() + "  max_changes: {total: 3}\n")
    group = "kind: group\nid: team-{}\nnamespace: tests\nowner: platform\nspec:\n  members: [alice]\n"
    groups = folder / "groups.yml"
    four = "---\n".join(group.format(number) for number in range(4))
    before, _, after = four.rpartition("members")
    groups.write_text(f"{before}membrs{after}")
    (problem,) = config("plan", expect=3)["problems"]
    assert (problem["id"], problem["line"], problem["reason"]) == ("team-3", 27, "invalid-document"), problem
    groups.write_text(four)
    actions = {result["id"]: result["action"] for result in config("apply")["results"]}
    assert actions == {"default": "update", **{f"team-{number}": "create" for number in range(4)}}

    # By hand only after a transfer.
    by_hand = "kind: group\nid: team-0\nnamespace: tests\nowner: platform\nspec: {members: [bob]}\n"
    refused = world.admin.cli("group", "put", "-", stdin=by_hand, expect=3)
    assert refused.reason == "owned-elsewhere" and "github.com/acme/gate" in refused.json["error"]["message"]
    world.admin.cli("config", "transfer", "group", "team-0", "--to", "default")
    world.admin.cli("group", "put", "-", stdin=by_hand)

    # What is gone from the folder is deleted, unless it belongs to somebody else or is in use.
    groups.unlink()
    assert {result["id"]: result["action"] for result in config("apply")["results"]} == {f"team-{number}": "delete" for number in (1, 2, 3)}
    assert world.admin.cli("group", "get", "team-0").json["document"]["spec"] == {"members": ["bob"]}
    groups.write_text(group.format(1))
    policy.write_text(policy.read_text() + "  approvals: [{group: team-1}]\n")
    config("apply")
    groups.unlink()
    (problem,) = config("apply", expect=3)["problems"]
    assert problem["id"] in ("team-1", "default") and "team-1" in problem["message"], problem

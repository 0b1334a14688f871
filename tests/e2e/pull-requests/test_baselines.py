"""The API asks the git host whether the branch has the commit of a baseline. The other rules are tested in memory."""

import secrets

import pytest

import test_pull_requests as shared
from deploy import beside, kept_states
from in_place import ONE, KeepingTeam
from pull_requests import TeamRepository
from test_pull_requests import AUTHOR, GRANTS

pytestmark = pytest.mark.xdist_group("baselines")
world = shared.world


@pytest.mark.parametrize("service", ["github", "gitlab"])
def test_only_a_commit_of_the_workspaces_branch_is_confirmed(world, tmp_path, monkeypatch, service):
    forge, team, root = getattr(world, service), KeepingTeam(world, tmp_path, monkeypatch), f"shop-{secrets.token_hex(4)}"
    text = team.backend(root) + ONE
    team.write({f"{root}/main.tf": text})
    team.applies(root)
    team.init("--keep-state")
    setting = team.kept(root)
    shop = TeamRepository(world, forge, root, tmp_path / "team", GRANTS, environments=("test",), more={"backend": setting, "secrets": []})
    workspace = shop.workspaces["test"]
    world.gate.workspace(workspace.id, **kept_states.parameters({"backend": setting}), **beside.parameters("aws", [setting]))

    merged = forge.push(shop.repository, AUTHOR, {"environments/test/main.tf": text})
    forge.push(shop.repository, AUTHOR, {"README.md": "Later\n"})
    unmerged = forge.push(shop.repository, AUTHOR, {"README.md": "Elsewhere\n"}, "other")
    clone, carol = tmp_path / "clone", world.person("carol")
    team.types(f"git clone -q {shop.repository.git.folder} {clone}")

    def confirms(commit):
        team.types(f"git -C {clone} switch -q --detach {commit}")
        run = team.types(f"plangate --json propose {clone}/environments/test --workspace {workspace.id} --plan-only --watch --interval 0.2", by="carol")
        result, = carol.ask("POST", "/v1/baselines", {"runs": [run.json["run"]["id"]]})["baselines"]
        return result["result"], result.get("code"), result.get("commit")

    assert confirms(unmerged) == ("refused", "commit-not-on-branch", None)
    assert confirms(merged) == ("confirmed", None, merged)

"""Each preview equals the plan after the merge, or its comment begins with the reason why not."""

import json
import pathlib
import shutil
from dataclasses import dataclass, field
from typing import Any

import pytest

import test_pull_requests as shared
from gate import wait_until
from pull_requests import QUEUE, TeamRepository
from test_merges import apply_of, resource
from test_pull_requests import APPROVER, AUTHOR

pytestmark = pytest.mark.xdist_group("previews")
world, team, secrets_stay_where_they_belong = shared.world, shared.team, shared.secrets_stay_where_they_belong

Files = dict[str, str | None]
Plans = dict[str, dict[str, Any]]

FOLDER = "environments/test"
NODES = """variable "replicas" { default = 2 }
variable "zone" { default = "a" }
variable "tag" { default = "none" }

resource "terraform_data" "node" {
  count = var.replicas
  input = count.index
}

resource "terraform_data" "settings" {
  input = [var.zone, var.tag, file("${path.module}/../../texts/banner.txt")]
}
"""
FUNCTION = 'resource "terraform_data" "function" { input = filebase64sha256("${path.module}/../../dist/handler.zip") }\n'


@dataclass(frozen=True)
class Change:
    """A pull request, and what its preview has to be."""

    name: str
    files: Files
    # Resources that the plan after the merge changes, with their actions. Without any, nothing may be planned.
    shows: dict[str, str] = field(default_factory=dict)
    # A part of the comment's first line. Without one, the plans must be equal.
    warning: str = ""
    # What the target branch gets before the job starts.
    overtaken_by: Files = field(default_factory=dict)


def changes(workspace: str) -> list[Change]:
    """Nothing is applied between them, so each plan also has the earlier ones."""

    def settings(**values: object) -> Files:
        return {"plangate.yaml": json.dumps({"folders": {FOLDER: {"workspace": workspace, **values}}})}

    values: dict[str, object] = {"variables": {"replicas": 0}, "var_files": ["../../b.tfvars"]}
    return [
        Change("readme", {"README.md": "The shop\n"}),
        Change("new-root", {"search/main.tf": 'terraform {\n  backend "s3" {}\n}\n'}, warning="`search`"),
        Change("module", {"modules/queue/main.tf": QUEUE.replace("var.consumers }", "var.consumers + 1 }")}, {"queue": "update"}),
        Change("read-file", {"texts/banner.txt": "Hello again"}, {"settings": "update"}),
        Change("deleted-file", {f"{FOLDER}/old.tf": None}, {"old": "delete"}),
        Change("variables", settings(variables={"replicas": 0}), {"node[0]": "delete", "node[1]": "delete"}),
        Change("var-files", settings(**values), {"settings": "update"}),
        Change("env", settings(**values, env={"TF_VAR_tag": "v2"}), {"settings": "update"}, warning="`env: TF_VAR_tag`"),
        Change("behind", resource("mine", "v1"), {"mine": "create", "theirs": "create"}, overtaken_by=resource("theirs", "v1")),
        Change("generated", {"src/generated.in": 'resource "terraform_data" "generated" {}\n'}, {"generated": "create"}),
        Change("new-function", {f"{FOLDER}/function.tf": FUNCTION}, {"function": "create"}),
        Change("built", {"src/handler.js": "exports.version = 2;\n"}, {"function": "create"}),
    ]


def build(checkout: pathlib.Path) -> None:
    """The job's build, whose results git ignores."""
    (checkout / "dist").mkdir()
    shutil.copy(checkout / "src/handler.js", checkout / "dist/handler.zip")
    if (checkout / "src/generated.in").exists():
        shutil.copy(checkout / "src/generated.in", checkout / FOLDER / "generated.tf")


def plans(shop: TeamRepository, pull: Any) -> Plans:
    """Runs the job of a pull request or of its merge. Returns the planned changes by the names of their resources."""
    (planned,) = shop.pipeline.plans(pull, "--interval", "0.2")["workspaces"]
    return resources_of(shop.workspaces["test"].run(planned["run"])) if planned["affected"] else {}


def resources_of(run: Any) -> Plans:
    return {one["address"].rpartition("terraform_data.")[2]: one for one in run.projection(AUTHOR)["resources"]}


def merged(shop: TeamRepository, pull: Any) -> Plans:
    shop.forge.merge(pull, AUTHOR)
    return plans(shop, pull)


def apply(shop: TeamRepository, branch: str, files: Files) -> None:
    pull = shop.forge.open(shop.repository, AUTHOR, branch, files)
    # A function can miss a new workspace for five seconds, and drops its events then. The job's report ends that.
    plans(shop, pull)
    merged(shop, pull)
    shop.comment(pull, "` to apply.")
    shop.forge.comment(pull, AUTHOR, "/plangate apply")
    run = apply_of(shop, pull).wait("awaiting_approval")
    run.approve(APPROVER)
    run.ended_well("applied")


def first_line(shop: TeamRepository, pull: Any, *parts: str) -> str:
    return shop.comment(pull, *parts).partition("-->\n")[2].splitlines()[0]


def compare(shop: TeamRepository, change: Change) -> Plans:
    """Previews and merges a change. Returns the plan after the merge."""
    pull = shop.forge.open(shop.repository, AUTHOR, change.name, change.files)
    if change.overtaken_by:
        shop.forge.push(shop.repository, AUTHOR, change.overtaken_by)
    preview = plans(shop, pull)
    line = first_line(shop, pull) if preview or change.warning else ""
    assert line.startswith("**Warning:**") == bool(change.warning) and change.warning in line, (change.name, line)

    after = merged(shop, pull)
    assert preview == after or change.warning, change.name
    assert bool(after) == bool(change.shows), change.name
    assert {name: after[name]["actions"][0] for name in change.shows} == change.shows, change.name
    return after


@pytest.mark.parametrize("service", ["github", "gitlab"])
def test_a_preview_equals_the_plan_after_the_merge_or_says_why_not(world: Any, team: Any, service: str) -> None:
    shop = team(forge=getattr(world, service), environments=("test",), rules={"apply": "after-merge", "require": []})
    shop.pipeline.build = build
    apply(shop, "first", resource("old", "v1") | {
        f"{FOLDER}/nodes.tf": NODES, "texts/banner.txt": "Hello", "b.tfvars": 'zone = "b"\n', "src/handler.js": "exports.version = 1;\n",
        ".gitignore": "dist\ngenerated.tf\n"})

    before: Plans = {}
    for change in changes(f"{shop.name}-test"):
        after = compare(shop, change)
        assert not after or after != before, f"{change.name} has changed nothing"
        before = after or before

    # A colleague's merge is applied after the job of this pull request.
    slow = shop.forge.open(shop.repository, AUTHOR, "slow", resource("slow", "v1"))
    plans(shop, slow)
    apply(shop, "fast", resource("fast", "v1"))

    def is_settled() -> bool:
        documents = world.person(AUTHOR).call("GET", "/v1/workspaces?status=true")[1]["documents"]
        return not any(one["status"].get("unapplied") for one in documents if one["id"] == shop.workspaces["test"].id)

    wait_until(is_settled, "the end of the earlier merges")
    compare(shop, Change("same-build", {"README.md": "The shop, with a function\n"}))

    count = len(shop.runs("test"))
    shop.forge.comment(slow, AUTHOR, "/plangate plan")
    again = shop.newest("test", count + 1).wait("planned")
    assert resources_of(again)["fast"]["actions"] == ["delete"]
    assert first_line(shop, slow, "terraform_data.fast will be destroyed", "update the branch").startswith("### Out of date")

    # The advice helps.
    preview = plans(shop, slow)
    assert preview == merged(shop, slow) and list(preview) == ["slow"]


def test_a_file_that_is_no_longer_generated_is_previewed(world: Any, team: Any) -> None:
    shop = team(environments=("test",), rules={"apply": "after-merge", "require": []})
    shop.pipeline.build = build
    generated = 'resource "terraform_data" "generated" {}\n'
    apply(shop, "first", {"src/handler.js": "", "src/generated.in": generated, ".gitignore": "dist\ngenerated.tf\n"})
    compare(shop, Change("not-generated", {"src/generated.in": None}, {"generated": "delete"}))


def test_the_revert_of_a_generated_file_that_is_not_applied_yet_is_planned(world: Any, team: Any) -> None:
    shop = team(environments=("test",), rules={"apply": "after-merge", "require": []})
    shop.pipeline.build = build
    apply(shop, "first", resource("old", "v1") | {"src/handler.js": "", ".gitignore": "dist\ngenerated.tf\n"})
    added = shop.forge.open(shop.repository, AUTHOR, "add", {"src/generated.in": 'resource "terraform_data" "generated" {}\n'})
    assert list(merged(shop, added)) == ["generated"]

    revert = shop.forge.open(shop.repository, AUTHOR, "revert", {"src/generated.in": None})
    shop.forge.merge(revert, AUTHOR)
    assert shop.pipeline.plans(revert, "--interval", "0.2")["workspaces"][0]["affected"]

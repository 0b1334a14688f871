"""Plays docs/guides/state-surgery.md with the engine. `test_both_engines.py` repeats it with each."""

import json
import pathlib
from typing import Any

from guides import Block, sections
from mischief import configure_aws
from patience import wait_until
from runs import ACTIONS
from test_interrupted_outputs import typed

PAGE = "docs/guides/state-surgery.md"
GROUP = "aws_cloudwatch_log_group"
ORDERS = f"{GROUP}.orders"
BILLING = [f'module.billing.{GROUP}.service["{name}"]' for name in ("invoices", "refunds")]
# What exists before the first recipe. The creation of `orders` fails after the object exists.
FILES = {
    "shop/main.tf": 'resource "terraform_data" "rest" {}\n',
    "shop/billing.tf": 'module "billing" {\n  source = "../modules/billing"\n}\n',
    "shop/orders.tf": """resource "aws_cloudwatch_log_group" "orders" {
  name       = "/shop/orders"
  depends_on = [module.billing, terraform_data.rest]
  provisioner "local-exec" { command = "false" }
}
""",
    "modules/billing/main.tf": """resource "aws_cloudwatch_log_group" "service" {
  for_each = toset(["invoices", "refunds"])
  name     = "/billing/${each.key}"
}
""",
    "platform/main.tf": "",
    "billing/main.tf": "",
}


class Repository:
    """The folders and workspaces that the page names."""

    def __init__(self, world: Any, root: pathlib.Path, mirror: pathlib.Path) -> None:
        self.world, self.root = world, root
        (root / ".git").mkdir(parents=True)
        for name, text in FILES.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text)
        grants = {"alice": (*ACTIONS, "read-outputs"), "bob": ACTIONS}
        self.workspaces = {name: world.workspace(root / name, grants=grants, spec={"secrets": []}) for name in ("shop", "platform", "billing")}
        for workspace in self.workspaces.values():
            configure_aws(workspace, mirror, "eu-central-1")

    def play(self, blocks: list[Block]) -> list[Any]:
        """Writes the files and types the commands of a recipe. Only then bob approves, in order. Returns the runs."""
        runs: list[Any] = []
        for block in blocks:
            if block.language == "hcl":
                (self.root / block.text.splitlines()[0].removeprefix("# ")).write_text(block.text)
                continue
            for command in block.commands():
                self.type(command, runs)
        for run in runs:
            if run.record["kind"] == "applicable":
                run.wait("awaiting_approval").approve()
                run.ended_well("applied")
        return runs

    def type(self, command: list[str], runs: list[Any]) -> None:
        alice = self.world.person("alice")
        match command:
            case ["plangate", "state", "list", name]:
                listed = typed(alice, f"plangate state list {self.workspaces[name].name}")
                assert set(BILLING) <= set(listed.splitlines())
            case ["plangate", "propose", folder, "--workspace", name, *options]:
                workspace = self.workspaces[name]
                options = [runs[-1].id if word == "RUN" else word for word in options]
                answer = alice.cli("propose", self.root / folder, "--workspace", workspace.name, *options)
                runs.append(workspace.run(answer.json["run"]["id"]))
            case _:
                raise AssertionError(f"the test cannot play {command}")

    def objects(self, name: str) -> dict[str, str]:
        """The log groups in a state, each with `ready` or `tainted`."""
        resources = json.loads(self.workspaces[name].state()[0])["resources"]
        return {one["attributes"]["name"]: one.get("status", "ready") for each in resources if each["type"] == GROUP for one in each["instances"]}


def changes(run: Any) -> dict[str, list[str]]:
    """A move and an import without further changes are `no-op`."""
    projection = run.world.person("bob").cli("show", run.id).json["whole_projection"]["projection"]
    return {each["address"]: each["actions"] for each in projection["resources"]}


def contested(run: Any) -> list[str]:
    return sorted(each["address"] for each in run.record["guardrails"]["findings"] if each["reason"] == "same-object")


def is_handed_over(runs: list[Any], addresses: list[str]) -> None:
    trial, forgetting, importing = runs
    assert contested(trial) == addresses
    assert PAGE in typed(trial.world.person("bob"), f"plangate show {trial.id}")
    assert changes(forgetting) == {address: ["forget"] for address in addresses}
    assert changes(importing) == {address: ["no-op"] for address in addresses}
    assert contested(forgetting) == contested(importing) == []


def the_recipes_keep_every_object(world: Any, root: pathlib.Path, mirror: pathlib.Path) -> None:
    recipes, repository = sections("state-surgery.md", "move-resources.md", "forget-resources.md"), Repository(world, root, mirror)
    shop = repository.workspaces["shop"]
    with world.runner(provider_mirror=mirror):
        failed = shop.waiting()
        failed.approve()
        failed.ended_well("failed", "apply-errored")
        assert repository.objects("shop")["/shop/orders"] == "tainted"
        replacing = shop.propose("--plan-only").ended_well("planned")
        assert f"To keep it, see {PAGE}" in typed(world.person("bob"), f"plangate show {replacing.id}")

        keeping, = repository.play(recipes.pop("Keep a tainted resource"))
        assert changes(keeping) == {ORDERS: ["forget"], f"{ORDERS}_kept": ["no-op"]}
        assert contested(keeping) == []
        assert repository.objects("shop")["/shop/orders"] == "ready"

        renaming, = repository.play(recipes.pop("Rename a resource"))
        assert changes(renaming) == {ORDERS: ["no-op"]}

        wait_until(lambda: world.item(f"DRIFT#{shop.id}", "OBJECTS"), "the index")
        is_handed_over(repository.play(recipes.pop("Move a resource between workspaces")), [ORDERS])
        is_handed_over(repository.play(recipes.pop("Split a workspace")), BILLING)
        assert repository.objects("billing") == {"/billing/invoices": "ready", "/billing/refunds": "ready"}

        # Otherwise the `import` block would still name the instance.
        (root / "billing/main.tf").write_text(FILES["shop/billing.tf"])
        forgetting, = repository.play(recipes.pop("Forget one instance"))
        assert changes(forgetting) == {f"module.billing.{GROUP}.refunds": ["forget"]}

    # tests/real/test_state_entries.py plays the first two with the real providers, test_servers.py the third with a real cluster, and
    # test_root_modules.py the last.
    elsewhere = {"Move keys and passwords", "Generate the configuration of an import", "Forget a resource that cannot be refreshed",
                 "Forget a module that has its own provider block"}
    assert set(recipes) == elsewhere, "a recipe is not played"
    assert repository.objects("shop") == {}
    assert repository.objects("platform") == {"/shop/orders": "ready"}
    assert repository.objects("billing") == {"/billing/invoices": "ready"}


def test_the_recipes_keep_every_object(world: Any, tmp_path: pathlib.Path, mirror: pathlib.Path) -> None:
    the_recipes_keep_every_object(world, tmp_path / "repository", mirror)

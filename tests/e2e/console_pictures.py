"""Draws the console with an estate of 30 workspaces: PYTHONPATH=. .venv/bin/python tests/e2e/console_pictures.py [FOLDER]

`make pictures` renews those of the manual with it. FOLDER gets every page, wide and for a phone. It needs the providers of `make real-tools`.
"""

import contextlib
import os
import pathlib
import subprocess
import sys
import tempfile

from console import link, proposed_by_job
from gate import World, gate_of_its_own
from local import deploy
from local.stack import ROOT
from mischief import Post, hold_in_configuration
from runs import ACTIONS, Run, Workspace
from tests.page import chromium

MIRROR = ROOT / "target/tools/mirror"
RIGHTS = dict.fromkeys(("alice", "bob", "carol"), (*ACTIONS, "read-outputs"))
EVERYTHING = {"plan_policies": ["arn:aws:iam::aws:policy/ReadOnlyAccess"], "apply_policies": ["arn:aws:iam::aws:policy/AdministratorAccess"]}
# The workspaces of each stage, with their owner and their sources.
STAGED = {
    "network": ("platform", []), "cluster": ("platform", ["network"]), "database": ("team-data", ["network"]), "queues": ("team-shop", ["network"]),
    "shop": ("team-shop", ["cluster", "database", "queues"]), "payments": ("team-payments", ["cluster", "database"]), "search": ("team-shop", ["cluster"]),
    "monitoring": ("platform", [])}
SINGLE = {"accounts": "security", "audit-trail": "security", "dns": "platform", "registry": "platform", "data-lake": "team-data", "vpn": "platform"}
SERVICE = """resource "terraform_data" "service" {{
  input = {{ image = "registry.example.com/app:{version}", replicas = 3 }}
}}
output "endpoint" {{
  value = "https://service.example.com"
}}
"""
AWS = """terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}
provider "aws" { region = "eu-central-1" }
"""
TABLE = """resource "aws_dynamodb_table" "{name}" {{
  name         = "{name}"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "id"
  attribute {{
    name = "id"
    type = "S"
  }}
}}
"""
SSH = """resource "aws_security_group" "monitoring" {
  name = "monitoring"
  ingress {
    protocol    = "tcp"
    from_port   = 22
    to_port     = 22
    cidr_blocks = ["0.0.0.0/0"]
  }
}
"""
PARTS = """resource "terraform_data" "node_group" {{
  for_each = toset(["a", "b"])
}}
resource "terraform_data" "rollout" {{
  depends_on = [terraform_data.node_group]
  {step}
}}
resource "terraform_data" "smoke_test" {{
  depends_on = [terraform_data.rollout]
}}
"""


def workspaces(world: World, folder: pathlib.Path) -> dict[str, Workspace]:
    made: dict[str, Workspace] = {}
    staged = [(f"{name}-{stage}", owner, [f"{source}-{stage}" for source in sources])
              for stage in ("production", "staging", "test") for name, (owner, sources) in STAGED.items()]
    for name, owner, sources in [*staged, *((name, owner, []) for name, owner in SINGLE.items())]:
        spec = {"name": name, "secrets": [], "drift_hours": 24, "reads": [{"workspace": made[source].id} for source in sources]}
        (folder / name).mkdir()
        (folder / name / "main.tf").write_text(SERVICE.format(version="1.4.2"))
        made[name] = world.workspace(folder / name, spec=spec, grants=RIGHTS, template=EVERYTHING,
                                     write=lambda one, owner=owner: world.document("workspace", one.id, one.spec, owner=owner)["document"]["etag"])
    return made


def with_aws(world: World, workspace: Workspace, resources: str) -> None:
    workspace.configure(AWS + resources, "aws.tf")
    lock = [deploy.find_engine().path, "providers", "lock", f"-fs-mirror={MIRROR}"]
    subprocess.run(lock, cwd=workspace.folder, env={"PATH": os.defpath, "HOME": str(world.stack.directory), "CHECKPOINT_DISABLE": "1"}, check=True,
                   capture_output=True)


def waiting(workspace: Workspace, title: str, number: int, by: str = "alice") -> Run:
    return proposed_by_job(workspace, title, number, by).wait("awaiting_approval")


def live(world: World, estate: dict[str, Workspace], post: Post) -> dict[str, str]:
    """Lets things happen in the estate. Returns the pages by their names."""
    with_aws(world, estate["database-production"], TABLE.format(name="orders") + TABLE.format(name="carts"))
    for number, (name, workspace) in enumerate(list(estate.items())[:-2]):
        run = waiting(workspace, f"Set up {name}", 100 + number)
        run.approve(by="bob" if number % 3 else "carol")
        run.wait("applied")
    for name in ("payments-production", "shop-staging", "shop-production", "search-test"):
        estate[name].configure(SERVICE.format(version="1.5.0"))
    waiting(estate["payments-production"], "Release payments 1.5.0", 201).reject(reason="The migration has to run first")
    estate["queues-staging"].configure(PARTS.format(step='provisioner "local-exec" { command = "false" }'), "parts.tf")
    failed = waiting(estate["queues-staging"], "Add the queues of returns", 202)
    failed.approve()
    failed.wait("failed")
    world.admin.cli("freeze", estate["dns"].id, "--reason", "The registrar moves the zones")
    for name in ("shop-staging", "shop-production"):
        waiting(estate[name], "Release shop 1.5.0", 203)
    waiting(estate["search-test"], "Try search 1.5.0", 204, by="bob")
    with_aws(world, estate["monitoring-production"], SSH)
    waiting(estate["monitoring-production"], "Let the new monitoring reach the web servers", 205, by="carol")
    with_aws(world, estate["database-production"], TABLE.format(name="orders") + TABLE.format(name="baskets"))
    grave = waiting(estate["database-production"], "Rename the table of carts", 206)
    estate["cluster-production"].configure(PARTS.format(step=hold_in_configuration(post)), "parts.tf")
    applying = waiting(estate["cluster-production"], "Add two node groups", 207)
    applying.approve()
    post.reached()
    shop = f"/workspaces/{estate['payments-production'].id}"
    return {"console": "/", "console-run": f"/runs/{grave.id}", "applying": f"/runs/{applying.id}", "failed": f"/runs/{failed.id}",
            "pull-request": "/pull-request?repository=gitlab.example.com/acme/infrastructure&number=203", "workspaces": "/workspaces",
            "order": "/dependencies", "runs": "/runs",
            "workspace": shop, "outputs": f"{shop}/outputs", "settings": f"{shop}/settings", "decisions": "/decisions"}


def draw(browser: chromium.Chromium, address: str, name: str, folder: pathlib.Path | None) -> None:
    browser.view(1200, 760)
    browser.open(address)
    if name.startswith("console"):
        browser.picture(ROOT / f"docs/pictures/{name}.png")
    if folder:
        (folder / f"{name}.html").write_text("<!doctype html>" + browser.evaluate("document.documentElement.outerHTML"))
        browser.picture(folder / f"{name}.png", whole=True)
        browser.view(390, 844, dark=True)
        browser.picture(folder / f"{name}-phone.png", whole=True)


def main() -> None:
    folder = pathlib.Path(sys.argv[1]) if sys.argv[1:] else None
    with contextlib.ExitStack() as running:
        world = running.enter_context(gate_of_its_own("pictures"))
        running.enter_context(world.runner(engines=[deploy.confined_engine(world.stack)], provider_mirror=MIRROR))
        estate = workspaces(world, pathlib.Path(running.enter_context(tempfile.TemporaryDirectory())))
        pages = live(world, estate, Post(world, "pictures"))
        browser, console = running.enter_context(chromium.Chromium()), world.outputs["ConsoleUrl"]
        draw(browser, console, "sign-in", folder)
        browser.open(link(world.person("bob")))
        for name, place in pages.items():
            draw(browser, console + place, name, folder)


if __name__ == "__main__":
    main()

"""Plays the guides on approving, Slack, rollbacks and repositories."""

import re
import shutil

from local.stack import ROOT
from tests.manual.browser import showing
from tests.manual.examples import Examples
from tests.manual.pages import excerpt
from tests.manual.terminal import Terminal

QUICKLY = "--watch --interval 0.2"
MONOREPO = {
    "plangate.yaml": "folders:\n  environments/*: shop-*    # environments/test has the workspace shop-test\n",
    "environments/test/main.tf": 'module "queue" {\n  source = "../../modules/queue"\n}\n',
    "environments/live/main.tf": 'module "queue" {\n  source = "../../modules/queue"\n}\n',
    "modules/queue/main.tf": 'resource "terraform_data" "queue" {\n  input = file("${path.module}/../../shared/policy.json")\n}\n',
    "shared/policy.json": "{}\n",
}
UNKNOWN_PATH = """variable "name" {}

locals {
  settings = file("${path.module}/config/${var.name}")
}
"""


def test_a_release_is_read_approved_and_rolled_back(laptop, tmp_path):
    shutil.copytree(ROOT / "examples/shop", tmp_path / "shop")
    alice, bob = laptop.terminal(tmp_path, "alice"), laptop.terminal(tmp_path, "bob")

    def proposed(message):
        alice.commit(message)
        return re.search(r"run-\w+", alice.output(f"plangate propose shop --workspace shop {QUICKLY}", expect=8))[0]

    bob.output(f"plangate approve {proposed('Open the shop')} --yes {QUICKLY}")
    text = (tmp_path / "shop/main.tf").read_text()
    alice.write({"shop/main.tf": text.replace("1.4.2", "1.5.0").partition('\nresource "terraform_data" "banner"')[0]})
    run = proposed("Release 1.5.0, and end the sale")
    slack = re.search(r"(http://\S+), a page that fakes Slack", laptop.started)[1]
    with Examples("release") as examples:
        assert "[Review] [Reject…]" in showing(f"{slack}/newest.txt", "end the sale")
        approved = bob.run(f"plangate approve {run}", answers=[("[y/N]", "y")])
        examples.console("approve", excerpt(approved, "shop: ", "  (proposed by|why|from|expires|MEDIUM) ", "Apply this", "approved "))
        bob.output(f"plangate watch {run} --interval 0.2")
        rolled_back = alice.run("plangate rollback shop --watch", expect=8)
        examples.console("rollback", excerpt(rolled_back, "rolling back", "shop: ", "  (why|HIGH) ", "bob can approve"))


def test_a_variable_of_the_environment_is_refused(laptop, tmp_path):
    alice = laptop.terminal(tmp_path, "alice")
    alice.write({"app/main.tf": 'variable "replicas" {\n  default = 1\n}\n'})
    with Examples("environment") as examples:
        examples.console("refused", alice.run("TF_VAR_replicas=3 plangate propose app --workspace shop", expect=3))


def test_a_monorepo_is_checked_and_bundled(tmp_path):
    alice = Terminal(tmp_path / "infrastructure")
    alice.write(MONOREPO)
    alice.commit("Begin")
    with Examples("monorepo") as examples:
        examples.given("assignment", "yaml", MONOREPO["plangate.yaml"])
        examples.console("check", alice.run("plangate repo check"))
        examples.console("bundle", alice.run("plangate bundle environments/test --list"))
        alice.write({"app/main.tf": UNKNOWN_PATH, ".gitignore": "*.tfvars\n"})
        alice.write({"app/config/small.json": "{}\n", "app/config/large.json": "{}\n", "app/config/mine.tfvars": 'name = "small.json"\n'})
        alice.commit("Read settings")
        examples.given("unknown-path", "hcl", UNKNOWN_PATH)
        examples.console("left-out", alice.run("ls app/config"), alice.run("plangate bundle app --list"))

"""Plays docs/guides/terragrunt.md with the real Terragrunt."""

from tests.manual.examples import Examples
from tests.manual.pages import excerpt

UNIT = """# live/queue/terragrunt.hcl
terraform {
  source = "../../modules/queue"
}

inputs = {
  name      = "orders"
  consumers = 2
}
"""
MODULE = """# modules/queue/main.tf
variable "name" { type = string }
variable "consumers" { type = number }

resource "terraform_data" "queue" {
  input = { name = var.name, consumers = var.consumers }
}
"""


def test_a_unit_is_proposed_and_an_undeclared_variable_is_refused(laptop, tmp_path):
    alice = laptop.terminal(tmp_path / "infrastructure", "alice")
    alice.output("make workspace NAME=queue")
    alice.write({"live/queue/terragrunt.hcl": UNIT, "modules/queue/main.tf": MODULE})
    alice.commit("Add a queue for orders")
    with Examples("terragrunt") as examples:
        examples.given("unit", "hcl", UNIT)
        examples.given("module", "hcl", MODULE)
        proposed = alice.run("plangate propose live/queue --workspace queue --watch", expect=8)
        examples.console("propose", excerpt(proposed, "rendering", r" +\+ ", "queue: "))
        alice.write({"live/queue/terragrunt.hcl": UNIT.replace('"orders"', 'get_env("QUEUE")')})
        examples.console("secret", alice.run("QUEUE=orders plangate propose live/queue --workspace queue", expect=3))

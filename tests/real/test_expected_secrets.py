"""The real engine and provider plan documents that stand beside a secret: once with a new bucket's ARN, and once with a known one."""

import json
import pathlib
import re
import subprocess

import pytest

from tests.real.newcomer import engine

PLANGATE = pathlib.Path(__file__).parents[2] / "target/debug/plangate"
SECRET = "Plant3dQ7vXk"
COMMON = """
provider "aws" {
  region                      = "eu-central-1"
  access_key                  = "test"
  secret_key                  = "test"
  skip_credentials_validation = true
  skip_requesting_account_id  = true
}
resource "aws_s3_bucket" "new" { bucket = "example-new" }
variable "known" { type = bool }
variable "marked" {
  sensitive = true
  default   = "SECRET-marked"
}
locals { arn = var.known ? "arn:aws:s3:::example-new" : aws_s3_bucket.new.arn }
"""
MODULE = """
variable "settings" { type = object({ folder = string, password = optional(string) }) }
variable "licence" {
  sensitive = true
  default   = null
}
output "folder" { value = var.settings.folder }
"""
STORED = 'resource "aws_secretsmanager_secret_version" "N" {\n secret_id = "N"\n secret_string = %s\n}'
# Further blocks, and the expression of the harmless text. `N` is the name of the case, and `TEXT` that text.
ORDINARY = {
    "object": ('locals { N = { folder = "TEXT", password = var.marked } }', "local.N.folder"),
    "literal": ('locals { N = { folder = "TEXT", password = "SECRET-N" } }', "local.N.folder"),
    "nested": ('locals { N = { web = { folder = "TEXT" }, db = { password = var.marked } } }', "local.N.web.folder"),
    "merged": ('locals { N = merge({ folder = "other", token = var.marked }, { folder = "TEXT" }) }', "local.N.folder"),
    "lookup": ('locals { N = { folder = "TEXT", api_key = "SECRET-N" } }', 'lookup(local.N, "folder", "none")'),
    "tried": ('locals { N = { folder = "TEXT", password = var.marked } }', 'try(local.N.missing, local.N.folder, "none")'),
    "variable": ('variable "N" { default = { folder = "TEXT", password = "SECRET-N" } }', "var.N.folder"),
    "typed": ('variable "N" {\n type = map(object({ folder = string, password = string }))\n'
              ' default = { a = { folder = "TEXT", password = "SECRET-N" } }\n}', 'var.N["a"].folder'),
    "tenants": ('locals { N = { a = { folder = "TEXT", word = "SECRET-N" } } }\n'
                + STORED.replace("{", "{\n for_each = local.N", 1) % "each.value.word", "[for one in local.N : one.folder][0]"),
    "listed": ('locals { N = { for one in [{ name = "a", folder = "TEXT", word = "SECRET-N" }] : one.name => one } }\n'
               + STORED % '"${local.arn} ${local.N.a.word}"', "local.N.a.folder"),
    "input": ('module "N" {\n source = "./module"\n settings = { folder = "TEXT", password = var.marked }\n}', "module.N.folder"),
    "second_input": ('module "N" {\n source = "./module"\n settings = { folder = "TEXT" }\n licence = "SECRET-N"\n}', "module.N.folder"),
    "selected": ('locals { N = { folder = "TEXT", word = "SECRET-N" } }\n'
                 'module "N" {\n source = "./module"\n settings = { folder = local.N.folder }\n licence = local.N.word\n}', "module.N.folder"),
    "chosen": ('locals { N = var.known != null ? { folder = "TEXT", password = var.marked } : null }', "local.N.folder"),
    "flattened": ('locals { N = flatten([[{ folder = "TEXT", password = var.marked }], []]) }', "local.N[0].folder"),
    "user_name": ('locals { N = "TEXT" }\nresource "aws_sqs_queue" "N" { name = "${local.N}-jobs" }\n'
                  + STORED % "jsonencode({ username = local.N, password = var.marked, at = local.arn })", "local.N"),
    "references": ('locals {\n N = "TEXT"\n N_secrets = [{ name = "A", valueFrom = "arn:aws:ssm:eu-central-1:111122223333:parameter/${local.N}" }]\n}',
                   "local.N"),
    "generated": ('resource "random_password" "N" { length = 20 }\nlocals { N = { folder = "TEXT", password = random_password.N.result } }',
                  "local.N.folder"),
    "write_only": ('locals { N = { folder = "TEXT", word = "SECRET-N" } }\nresource "aws_ssm_parameter" "N" {\n name = "/N"\n type = "SecureString"\n'
                   " value_wo = local.N.word\n value_wo_version = 1\n}", "local.N.folder"),
    "filtered": ('locals { N = { for key, value in { folder = "TEXT", password = "SECRET-N" } : key => value if value != null } }', "local.N.folder"),
}
# The same for a secret that the document itself has.
HIDDEN = {
    "in_secret": ('locals { N = "SECRET-N" }\n' + STORED % "jsonencode({ at = local.arn, stripe = local.N })", "local.N"),
    "in_module": ('locals { N = "SECRET-N" }\nmodule "N" {\n source = "./module"\n settings = { folder = "a" }\n licence = local.N\n}', "local.N"),
    "in_output": ('locals { N = "SECRET-N" }\noutput "N" {\n sensitive = true\n value = "${local.arn} ${local.N}"\n}', "local.N"),
    "by_name": ('locals { N_password = "SECRET-N" }', "local.N_password"),
    "by_mark": ("", "var.marked"),
}
DOCUMENTS = """
resource "aws_iam_policy" "N" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "s3:*", Resource = "${local.arn}/${VALUE}/*" }] })
}
resource "aws_ecs_task_definition" "N" {
  family                = "task"
  container_definitions = jsonencode([{
    name = "app", image = "registry.example/${VALUE}:1", memory = 256, privileged = true, environment = [{ name = "BUCKET", value = local.arn }]
  }])
}
"""


def text_of(name):
    return f"plain{sorted(ORDINARY | HIDDEN).index(name)}text"


@pytest.fixture(scope="module")
def reviews(mirror, tmp_path_factory):
    """For a predicted and for a known ARN, the review in each format."""
    folder = tmp_path_factory.mktemp("beside")
    cases = [
        re.sub(r"\bN(?=\b|_)", name, blocks + DOCUMENTS.replace("VALUE", value)).replace("TEXT", text_of(name))
        for name, (blocks, value) in (ORDINARY | HIDDEN).items()]
    (folder / "main.tf").write_text("\n".join([COMMON, *cases]).replace("SECRET", SECRET))
    (folder / "module").mkdir()
    (folder / "module/main.tf").write_text(MODULE)
    engine(folder, "init", f"-plugin-dir={mirror}")

    def review(known):
        engine(folder, "plan", f"-var=known={known}", "-out=plan")
        (folder / f"{known}.json").write_text(engine(folder, "show", "-json", "plan"))
        command = [PLANGATE, "review", folder / f"{known}.json", "--configuration", folder]
        formats = ["", "--json", "--markdown", "--sarif", "--html -"]
        return {one: subprocess.run([*command, *one.split()], capture_output=True, text=True, check=True).stdout for one in formats}

    return review("false"), review("true")


def test_no_secret_is_shown(reviews):
    predicted, _ = reviews
    assert not [format for format, text in predicted.items() if SECRET.lower() in text.lower()]


def test_a_change_beside_a_secret_shows_its_resource_and_its_image(reviews):
    predicted, _ = reviews
    hidden = [name for name in ORDINARY if not all(f"{one}/{text_of(name)}" in predicted[""] for one in ("example-new", "registry.example"))]
    print(f"hidden: {hidden}")
    assert len(ORDINARY) == 20 and len(hidden) <= 2, hidden


def test_a_known_twin_shows_at_least_as_much_and_has_the_same_findings(reviews):
    predicted, known = reviews
    assert all(text_of(name) in known[""] for name in ORDINARY if text_of(name) in predicted[""])

    def findings(review):
        plan, = json.loads(review["--json"])["plans"]
        return {(one["address"], finding["severity"], *finding["reasons"]) for finding in plan["findings"] for one in finding["resources"]}

    assert findings(predicted) == findings(known)
    assert len(findings(known)) >= 2 * len(ORDINARY | HIDDEN)

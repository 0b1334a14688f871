"""The errors of both engines in `plangate review --log`. Each everyday error has a twin in which the same value is a secret."""

import json
import os
import subprocess

import pytest

from local.deploy import binary

VALUE = "planted-walnut-kettle"
PLAIN = 'variable "given" {}\nlocals { v = var.given }\n'
MARKED = 'variable "given" { sensitive = true }\nlocals { v = nonsensitive(var.given) }\n'
CHILD = """
variable "days" {}
variable "services" {
  type    = map(object({ port = number }))
  default = {}
}
variable "size" {
  default = "small"
  validation {
    condition     = var.size == "small"
    error_message = "Choose small, not ${var.size}."
  }
}
variable "hidden" {
  default   = ""
  sensitive = true
}
"""


def block(header, *lines):
    return "\n".join([header + " {", *lines, "}\n"])


def note(*lines, name="a"):
    return block(f'resource "terraform_data" "{name}"', *lines)


def call(*lines):
    return block('module "m"', 'source = "./m"', *lines)


def precondition(condition, message):
    return block("lifecycle", block("precondition", f"condition = {condition}", f'error_message = "{message}"'))


# The configuration, and what its author has to read.
ERRORS = {
    "precondition": (note(precondition('local.v == ""', "Two zones, not ${local.v}.")), "Two zones"),
    "missing argument": (call("size = local.v"), '"days"'),
    "cycle": (note("input = [local.v, terraform_data.b.id]") + note("input = terraform_data.a.id", name="b"), "terraform_data.b"),
    "wrong type": (call("days = 1", "services = { (local.v) = {} }"), '"port" is required'),
    "validation": (call("days = 1", "size = local.v"), "Choose small"),
    "function": (note("input = cidrhost(local.v, 1)"), "invalid CIDR"),
    "missing file": (note('input = file("${var.given}.sh")'), "no file exists"),
    "missing file with a fixed path": (note('input = [local.v, file("${path.module}/start.sh")]'), "start.sh"),
    "duplicate key": (note("input = { for one in [local.v, local.v] : one => 1 }"), "Two different items"),
    "unsupported argument": (note("inptu = local.v"), '"inptu"'),
    "undeclared variable": (note("input = [local.v, var.zone]"), '"zone"'),
    "for_each": (note("for_each = [local.v]"), "tuple"),
    "unknown count": (note("input = local.v") + note("count = length(terraform_data.a.id)", name="b"), "until apply"),
    "provider's validation": (block('resource "random_string" "a"', "length = -length(local.v)"), "at least 1"),
}
FAILS = note("input = tonumber(local.v)", name="fails")
# In each, the engine prints the value, and only another place of the files tells that it may be a secret.
ROUTES = {
    "name of a variable": ('variable "db_password" {}\nlocals { v = upper(var.db_password) }\n', "secret"),
    "name of a field": (f'locals {{\n all = {{ api_token = "{VALUE}" }}\n v = values(local.all)[0]\n}}\n', "secret"),
    "marked elsewhere": (PLAIN + note("input = sensitive(local.v)"), "secret"),
    "marked in a module": (PLAIN + call("days = 1", "hidden = local.v"), "secret"),
    "sensitive output": (PLAIN + block('output "a"', "value = var.given", "sensitive = true"), "secret"),
    "script": (PLAIN + note('input = "export DB_PASSWORD=${var.given}"'), "secret"),
    "for_each": (PLAIN + note("for_each = { a = var.given }", "input = { password = each.value }"), "secret"),
    "file": ('locals { v = file("value.txt") }\n', "unseen-value"),
    "other state": (block('data "terraform_remote_state" "a"', 'backend = "local"', 'config = { path = "other.state" }')
                    + "locals { v = data.terraform_remote_state.a.outputs.a }\n", "unseen-value"),
}


@pytest.fixture(params=["ENGINE", "TERRAFORM"])
def fail(request, tmp_path):
    """Plans a configuration, and gives its errors, all that the review prints, and the engine's log."""
    providers = os.environ.get("PLANGATE_PROVIDER_MIRROR") or pytest.skip("PLANGATE_PROVIDER_MIRROR is not set: use `make test-real`")
    engine = os.environ[f"PLANGATE_{request.param}"]
    environment = {"PATH": os.defpath, "HOME": str(tmp_path), "CHECKPOINT_DISABLE": "1", "TF_VAR_given": VALUE, "TF_VAR_db_password": VALUE}
    (tmp_path / "m").mkdir()
    (tmp_path / "m/main.tf").write_text(CHILD)
    (tmp_path / "value.txt").write_text(VALUE)
    (tmp_path / "other.state").write_text(json.dumps({"version": 4, "outputs": {"a": {"value": VALUE, "type": "string"}}}))

    def run(*command):
        return subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)

    # Terraform's `init` itself prints a wrong argument of a module, and then installs none.
    (tmp_path / "main.tf").write_text(call("days = 1"))
    run(engine, "init")

    def review(text, reviewed=None):
        (tmp_path / "main.tf").write_text(text)
        run(engine, "init", f"-plugin-dir={providers}")
        log = run(engine, "plan", "-json", "-out", "tfplan").stdout
        (tmp_path / "main.tf").write_text(reviewed or text)
        (tmp_path / "plan.log").write_text(log)

        results = [run(binary("plangate", "dev"), "review", "tfplan", "--log", "plan.log", flag) for flag in ("--json", "--markdown", "--sarif", "--html=-")]
        assert {result.returncode for result in results} == {1}
        errors = [one for one in json.loads(results[0].stdout)["diagnostics"] if one["severity"] == "error"]
        return errors, [result.stdout + result.stderr for result in results], log
    return review


def has_value(*texts):
    return VALUE in "".join(texts).lower()


@pytest.mark.parametrize("name", ERRORS)
def test_an_everyday_error_is_explained_and_its_twin_keeps_its_secret(fail, name):
    text, explanation = ERRORS[name]
    errors, printed, _ = fail(PLAIN + text)
    assert explanation in printed[1]

    twins, printed, _ = fail(MARKED + text)
    assert not has_value(*printed)
    assert twins[0].get("withheld") == "secret" or not has_value(str(errors))


@pytest.mark.parametrize("name", ROUTES)
def test_a_text_is_withheld_whichever_way_a_secret_takes(fail, name):
    text, why = ROUTES[name]
    (error,), printed, log = fail(text + FAILS)
    assert has_value(log) and not has_value(*printed)
    assert (error["withheld"], error["file"]) == (why, "main.tf")


@pytest.mark.parametrize(("file", "value"), [("terraform.tfvars", f'all = {{ password = "{VALUE}" }}'),
                                             ("a.auto.tfvars.json", json.dumps({"all": {"url": f"mysql://app:{VALUE}@db"}}))])
def test_a_credential_in_a_variable_file_makes_its_variable_a_secret(fail, tmp_path, file, value):
    (tmp_path / file).write_text(value)
    _, printed, log = fail('variable "all" {}\nlocals { v = split("@", values(var.all)[0])[0] }\n' + FAILS)
    assert has_value(log) and not has_value(*printed)


def test_a_secret_elsewhere_in_the_block_hides_no_message(fail):
    (error,), _, _ = fail(MARKED + "locals { zones = 1 }\n" + note("input = var.given", precondition("local.zones > 1", "Not ${local.zones}.")))
    assert error["detail"] == "Not 1."


def test_other_files_provider_blocks_and_variable_files_prove_nothing(fail, tmp_path):
    provider = PLAIN + block('provider "tls"', block("proxy", "url = tonumber(local.v)")) + block('resource "tls_private_key" "a"', 'algorithm = "RSA"')
    results = {"no-files": fail(MARKED + FAILS, PLAIN + note("input = 1")), "provider": fail(provider)}
    (tmp_path / "terraform.tfvars").write_text(f'given = {{ for one in [1, 2] : "{VALUE}" => 1 }}')
    results["variable-file"] = fail(PLAIN)

    for why, (errors, printed, log) in results.items():
        assert why in [error.get("withheld") for error in errors] and has_value(log) and not has_value(*printed)


INCLUDE = 'path = find_in_parent_folders("root.hcl")'
OWN_INPUT = f'inputs = {{ given = "{VALUE}" }}\n'


@pytest.mark.parametrize(("unit", "is_shown"), [
    (OWN_INPUT, True),
    (block('include "root"', INCLUDE) + OWN_INPUT, True),
    (block('include "root"', 'path = "../root.hcl"'), False),
    (block('include "root"', INCLUDE, 'merge_strategy = "deep"') + OWN_INPUT, False),
    ('inputs = read_terragrunt_config("../env.hcl").locals\n', False),
    ("inputs = { given = values.given }\n", False),
])
def test_only_a_constant_of_the_terragrunt_unit_itself_is_quoted(fail, tmp_path, unit, is_shown):
    (tmp_path / "terragrunt.hcl").write_text(unit)
    _, printed, log = fail(PLAIN + FAILS)
    assert has_value(log) and has_value(*printed) == is_shown

"""The failures of the secrets story, in both engines: the cause can be read, and nothing that people read has the password."""

import json
import os
import re
import shutil
import urllib.request

import pytest

from local import own_tmp, play
from local.search import Search
from tests.real.newcomer import FAILED, Newcomer

ENGINES = {"opentofu": os.environ.get("PLANGATE_ENGINE"), "terraform": os.environ.get("PLANGATE_TERRAFORM")}
pytestmark = pytest.mark.skipif(not all(ENGINES.values()), reason="PLANGATE_TERRAFORM is not set: use `make test-real`")

PASSWORD, PARAMETER = "plantedwalnutkettle", "plantedsaddlemitten"
PROVIDER = 'provider "aws" { region = "eu-central-1" }\n'
# The provider's error repeats the name of the file, and so the password.
MISSING_ARCHIVE = """data "aws_secretsmanager_secret_version" "app" { secret_id = "tickets/settings" }
locals { settings = jsondecode(data.aws_secretsmanager_secret_version.app.secret_string) }
resource "aws_lambda_function" "app" {
  function_name = "app"
  role          = "arn:aws:iam::111122223333:role/app"
  filename      = "absent.zip"
  handler       = "index.handler"
  runtime       = "python3.12"
  environment { variables = { DB = local.settings.DB_PASSWORD } }
}
resource "aws_s3_object" "dump" {
  bucket = "dumps"
  key    = "dump"
  source = "absent-${local.settings.DB_PASSWORD}"
}
"""
INVALID_VALUES = """data "aws_ssm_parameter" "range" { name = "/tickets/range" }
resource "aws_vpc" "copied" { cidr_block = data.aws_ssm_parameter.range.value }
resource "aws_vpc" "computed" { cidr_block = cidrsubnet(upper(data.aws_ssm_parameter.range.value), 4, 1) }
"""


@pytest.fixture(scope="module", params=ENGINES)
def newcomer(request, mirror):
    """A sandbox for each engine. Both registries have the same builds of the providers."""
    installed = next(mirror.iterdir())
    for registry in ("registry.opentofu.org", "registry.terraform.io"):
        if not (mirror / registry).exists():
            shutil.copytree(installed, mirror / registry)

    real_mirror = os.environ["PLANGATE_PROVIDER_MIRROR"]
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(play, "NAME", f"real-{os.getpid()}-{request.param}")
        patch.setenv("PLANGATE_PROVIDER_MIRROR", str(mirror))
        patch.setenv("PLANGATE_ENGINE", ENGINES[request.param])
        play.up()
        with play.loaded() as stack:
            own_tmp.provide(stack.directory, [real_mirror])
            yield Newcomer(stack, mirror)


@pytest.fixture
def search(newcomer):
    """It covers what is written from now on."""
    return Search(newcomer.stack)


def add_workspace(newcomer, directory, blocks):
    directory.mkdir()
    (directory / "main.tf").write_text(PROVIDER + blocks)
    newcomer.add(directory, "tickets/settings", reads=("arn:aws:s3:::*",))
    return directory


def readable_places(newcomer, search, secret):
    """Returns where the secret is, outside states, plans and its own parameter."""
    with urllib.request.urlopen(json.loads((newcomer.stack.directory / "gate.json").read_text())["slack"]) as page:
        found = search.places([secret, secret.upper()], [*newcomer.printed, ("Slack", page.read())])
    assert found[secret], "the search finds the secret where it is"
    sealed = r"s3://plangate-ws-[^/]+/(state/terraform.tfstate|artifacts/)\S*|s3://[^/]+/documents/ws-\S+|ssm:///\S+"
    return [place for places in found.values() for place in places if not re.fullmatch(sealed, place)]


def test_a_failed_apply_names_its_cause_without_the_password_from_secrets_manager(newcomer, search, tmp_path):
    settings = {"DB_PASSWORD": PASSWORD, "account": "111122223333"}
    newcomer.stack.client("secretsmanager").create_secret(Name="tickets/settings", SecretString=json.dumps(settings))
    run = newcomer.propose(add_workspace(newcomer, tmp_path / "tickets", MISSING_ARCHIVE))

    shown = newcomer.plangate("bob", "show", run)
    assert "arn:aws:iam::111122223333:role/app" in shown and "aws_s3_object.dump (source) is marked as sensitive." in shown

    newcomer.plangate("bob", "approve", run, "--yes", "--watch", expect=FAILED)
    log = newcomer.plangate("bob", "log", run, "apply")
    assert "absent.zip: no such file" in log and "(secret): no such file" in log and "Error: (not shown)" not in log, log
    assert "no such file" in newcomer.plangate("bob", "show", run)
    assert readable_places(newcomer, search, PASSWORD) == []


def test_a_failed_plan_repeats_neither_a_parameter_nor_a_function_of_it(newcomer, search, tmp_path):
    newcomer.stack.client("ssm").put_parameter(Name="/tickets/range", Type="SecureString", Value=PARAMETER)
    run = newcomer.propose(add_workspace(newcomer, tmp_path / "ranges", INVALID_VALUES), expect=FAILED)

    log = newcomer.plangate("bob", "log", run, "plan")
    assert "invalid CIDR address: (secret)" in log and "Error: Error in function call\n  in main.tf line 4\n" in log, log
    assert readable_places(newcomer, search, PARAMETER) == []

"""What the manual shows and quotes of the installer. The account is an object of the test."""

import json
import re
import subprocess
from types import SimpleNamespace

import pytest

from deploy import DeployError, dist, errors
from deploy.account import Account
from deploy.install import checkout, questions
from deploy.install.answers import Answers
from deploy.preflight import checks
from deploy.release import ROOT
from deploy.settings import Settings, parse, read, save
from local.deploy import binary
from test_preflight import ADMINISTRATOR, DEFINITION, NUMBER, REGION, TEMPLATE, Aws, NoSuchEntity
from tests.manual.examples import Examples
from tests.manual.pages import blocks

PEOPLE = ("alice", "bob", "carol")
BACKEND = 'terraform {\n  backend "s3" {\n    bucket = "acme-states"\n    key    = "%s.tfstate"\n    region = "eu-central-1"\n  }\n}\n'
ANSWERS = ["eu-central-1", "trial", "beside", "dependabot", "yes", "slack", "#changes", "alice bob", "alice@example.com", "bob@example.com"]


def account(answers):
    aws = Aws({"sts.get_caller_identity": {"Account": NUMBER, "Arn": f"arn:aws:sts::{NUMBER}:assumed-role/alice/alice-session"}, **answers})
    return Account(SimpleNamespace(region_name=REGION, client=aws.client), 0)


def merged(settings, more):
    return settings | {name: merged(settings.get(name, {}), value) if isinstance(value, dict) else value for name, value in more.items()}


def test_the_manual_shows_the_installer(tmp_path, monkeypatch, capsys):
    def policy(PolicyArn):
        return {"Policy": {"Arn": PolicyArn}} if "::aws:" in PolicyArn else NoSuchEntity({"Error": {}}, "GetPolicy")

    def typed(prompt):
        print(prompt + left[0])
        return left.pop(0)

    left, path = list(ANSWERS), tmp_path / "deploy.json"
    empty = account({"iam.get_policy": policy, "iam.list_roles": {"Roles": [{"RoleName": name} for name in PEOPLE]}})
    monkeypatch.setattr(Account, "of", lambda *_: empty)
    monkeypatch.setattr("builtins.input", typed)
    monkeypatch.setattr("sys.stdin", SimpleNamespace(isatty=lambda: True))
    monkeypatch.delenv("AWS_REGION", raising=False)
    monkeypatch.setattr(dist, "PROGRAM", binary("plangate", "dev"))
    for root in ("network", "shop"):
        (tmp_path / root).mkdir()
        (tmp_path / root / "main.tf").write_text(BACKEND % root)
    subprocess.run("git init -q && git remote add origin git@github.com:acme/infrastructure.git && git config user.email alice@example.com",
                   shell=True, cwd=tmp_path, check=True)
    monkeypatch.chdir(tmp_path)
    here = checkout.find()

    with Examples("installer") as examples:
        save(questions.settings(Answers(path).ask, {"image": {"engines": [{"name": "opentofu", "version": "1.12.6"}]}}, here), path)
        assert left == []
        examples.given("questions", "console", "$ plangate-install --release URL\n" + capsys.readouterr().out)

        small = account({"service-quotas.get_service_quota": lambda ServiceCode, **_: {"Quota": {"Value": 6 if ServiceCode == "fargate" else 5}},
                         "ec2.describe_vpcs": {"Vpcs": [{}] * 5}})
        image = {"engines": [{"name": "opentofu", "version": "1.12.6"}]}
        with pytest.raises(DeployError) as refused:
            checks.require(small, Settings(REGION, "plangate", {"AdministratorRoleArn": ADMINISTRATOR}, {}, image, {}), TEMPLATE, DEFINITION)
        examples.given("checks", "text", f"{capsys.readouterr().out.lstrip()}error: {errors.message(refused.value)}")

    settings = read(path)
    assert settings["people"]["bob"]["github"] == "bob" and list(settings["repositories"]) == [here.repository]
    step, = blocks("guides/reviewer.md", "json")
    assert parse(merged(settings, json.loads(step))).workspaces["shop"]["automatic_approval"]


def test_the_installer_has_each_message_that_troubleshooting_quotes():
    section = (ROOT / "docs/operate/failed-installation.md").read_text().split("\n## ")[0]
    quoted = [text for cell in re.findall(r"^\| (`.+?) \|", section, re.M) for text in re.findall("`(.+?)`", cell)]
    sources = [ROOT / "ci/install.py", *(path for path in (ROOT / "deploy").rglob("*.py") if "tests" not in path.relative_to(ROOT).parts)]
    code = "".join(path.read_text() for path in sources)
    assert quoted and [text for text in quoted if text not in code] == []

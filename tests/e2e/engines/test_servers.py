"""The life of a Helm release and of a database role, through pull requests. Plans and applies sign in as different users. Each step is one that
`repo check`, a finding, a failure or docs/guides/clusters.md advises."""

import json
import re
import secrets
import shlex
import shutil
import subprocess

import pytest

import guides
import test_on_merge as shared
from gate import wait_until
from local import deploy, play
from local.search import Search
from local.stack import ACCOUNT, REGION
from local.tools import CATALOG_MIRROR
from test_job_roles import BRANCH
from test_on_merge import approves, opens, reviews
from test_pull_requests import APPROVER, AUTHOR
from test_real_provider import with_real_providers
from tests.real import conftest as real
from tests.real.database import database
from tests.real.eks import eks

world, secrets_stay_where_they_belong, branch_role, aws_mirror = shared.world, shared.secrets_stay_where_they_belong, shared.branch_role, real.mirror
GUIDE = guides.sections("clusters.md")
AWS = f'provider "aws" {{ region = "{REGION}" }}\n'
CHART = {"chart/Chart.yaml": "apiVersion: v2\nname: ingress\nversion: 0.1.0\n",
         "chart/templates/settings.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ingress\ndata:\n  level: {{ .Values.level }}\n"}
SETTINGS = 'resource "kubernetes_config_map_v1" "settings" {\n  metadata { name = "settings" }\n}\n'
RELEASE = 'resource "helm_release" "ingress" {\n  name  = "ingress"\n  chart = "./chart"\n  set   = [{ name = "level", value = "LEVEL" }]\n}\n'
POSTGRESQL = 'terraform {\n  required_providers {\n    postgresql = { source = "cyrilgdn/postgresql" }\n  }\n}\n'
PASSWORD = 'resource "random_password" "ledger" {\n  length = 24\n  special = false\n}\n'
ROLE = 'resource "postgresql_role" "NAME" {\n  name = "NAME"\n  login = true\n  password = random_password.ledger.result\n  connection_limit = LIMIT\n' \
       "  skip_reassign_owned = true\n}\n"


@pytest.fixture(scope="module")
def mirror(aws_mirror, tmp_path_factory):
    folder = shutil.copytree(aws_mirror, tmp_path_factory.mktemp("servers") / "mirror")
    for name in ("helm", "kubernetes", "postgresql"):
        for program in CATALOG_MIRROR.glob(f"*/*/{name}/*/*/terraform-provider-*"):
            script = folder / program.relative_to(CATALOG_MIRROR)
            script.parent.mkdir(parents=True)
            script.write_text(f'#!/bin/sh\nexec {shlex.quote(str(program))} "$@"\n')
            script.chmod(0o755)
    return folder


def in_root(files):
    return {f"environments/test/{name}": text for name, text in files.items()}


def checked(folder, text):
    """What `repo check` says of a root module: whether it needs an edit, and each code with its setting."""
    folder.mkdir()
    (folder / "main.tf").write_text(text)
    subprocess.run(["git", "init", "--quiet", folder], check=True)
    done = subprocess.run([deploy.binary("plangate", "dev"), "--json", "repo", "check"], cwd=folder, capture_output=True, text=True, check=False)
    root, = json.loads(done.stdout)["roots"]
    return root["needs_edit"], {each["code"]: each.get("setting") for each in root["obstacles"]}


def reasons(run):
    return {each["reason"] for each in run.record["guardrails"]["findings"]}


def merges(shop, change, run):
    shop.merges_and_plans_once(AUTHOR, change, role=BRANCH)
    run.ended_well("applied")


def applies(shop, branch, files):
    change, run = opens(shop, branch, in_root(files), is_reviewed=True)
    approves(run)
    merges(shop, change, run)
    return run


def fails_to_plan(shop, branch, files):
    change = shop.forge.open(shop.repository, AUTHOR, branch, in_root(files))
    planned, = shop.pipeline.plans(change, expect=4)["workspaces"]
    run = shop.workspaces["test"].run(planned["run"])
    assert run.end() == "failed", run.story()
    return change, run.record["failure"]


def plans_again(shop, change):
    count = len(shop.runs("test"))
    shop.forge.comment(change, AUTHOR, "/plangate plan")
    return shop.newest("test", count + 1)


def forgets(shop, file, address):
    """The server is gone. Deleting the block fails and names the way, which a review alone does not complete."""
    _, failure = fails_to_plan(shop, "delete", {file: None})
    assert failure["cause"] == "refresh-failed" and f"`{address}`" in failure["detail"], failure

    recipe, = guides.sections("forget-resources.md")["Forget a resource that cannot be refreshed"]
    removed = recipe.text.replace("kubernetes_config_map_v1.settings", address)
    _, failure = fails_to_plan(shop, "too-much", {file: removed, "more.tf": 'resource "terraform_data" "more" {}\n'})
    assert "terraform_data.more" in failure["detail"], failure

    change, run = opens(shop, "forget", in_root({file: removed}))
    assert "refresh-skipped" in reasons(run) and run.record["plan"]["refresh_skipped"]
    reviews(shop, change)
    approves(run)
    merges(shop, change, run)
    assert shared.check_of(run).record["plan"]["refresh_skipped"]
    assert address.partition(".")[0].encode() not in run.workspace.state()[0]
    assert "refresh-skipped" not in reasons(applies(shop, "ordinary", {file: None, "more.tf": 'resource "terraform_data" "more" {}\n'}))


def test_a_release_is_created_upgraded_and_removed_and_then_its_cluster_is_lost(world, branch_role, mirror, tmp_path):
    advised = AWS + GUIDE["Connect a cluster"][0].text
    usual = advised.replace('ephemeral "', 'data "').replace("ephemeral.", "data.")
    needs_edit, needs = checked(tmp_path / "usual", usual + RELEASE)
    assert needs_edit and {"eks-token", "cluster-secrets"} <= set(needs)
    assert checked(tmp_path / "advised", advised + RELEASE)[0] is False

    def connected(text, host):
        """The emulator's EKS has no API server behind its address."""
        text = re.sub(r"cluster_ca_certificate = .*", "insecure = true", text.replace("data.aws_eks_cluster.main.endpoint", f'"{host}"'))
        return re.sub(r'data "aws_eks_cluster" .*', "", text)

    with with_real_providers(world, mirror, tmp_path, connected(advised, "")) as (shop, lock_file):
        workspace = shop.workspaces["test"]
        lock = {".terraform.lock.hcl": next(iter(lock_file.values()))}
        with eks(tmp_path, world.stack.endpoint, "main") as cluster:
            cluster.associate(workspace.spec["apply_role"], "AmazonEKSClusterAdminPolicy")
            cluster.associate(workspace.spec["plan_role"], "AmazonEKSViewPolicy")

            # The finding is right: the apply acts as the plan role.
            change, run = opens(shop, "usual", in_root({"providers.tf": connected(usual, cluster.host), "settings.tf": SETTINGS} | lock), is_reviewed=True)
            assert "apply-may-fail" in reasons(run)
            shop.comment(change, "ephemeral")
            approves(run)
            shop.merges_and_plans_once(AUTHOR, change, role=BRANCH)
            world.grant(APPROVER, [workspace.id], ["read-logs"])
            assert run.end() == "failed" and "-plan\\\" cannot create" in json.dumps(run.log("apply", APPROVER)), run.story()

            run = applies(shop, "create", {"providers.tf": connected(advised, cluster.host), "release.tf": RELEASE.replace("LEVEL", "info")} | CHART)
            assert "apply-may-fail" not in reasons(run)
            assert cluster.config_maps("default") == {"ingress": {"level": "info"}, "settings": None}

            # A plan role that cannot list Secrets does not see the release.
            change, run = opens(shop, "unseen", in_root({"release.tf": None}))
            assert "resource-not-found" in reasons(run)
            shop.comment(change, "Secrets")
            change, run = opens(shop, "upgrade", in_root({"release.tf": RELEASE.replace("LEVEL", "debug")}))
            assert "deleted outside" not in shop.comment(change, "Secrets")

            cluster.associate(workspace.spec["plan_role"], "AmazonEKSAdminViewPolicy")
            run = plans_again(shop, change).wait("awaiting_approval")
            assert run.record["projection"]["counts"]["update"] == 1 and not {"drift-present", "resource-not-found"} & reasons(run)
            shop.forge.review(change, shared.REVIEWER)
            approves(run)
            merges(shop, change, run)
            assert cluster.config_maps("default")["ingress"] == {"level": "debug"}

            applies(shop, "remove", {"release.tf": None})
            assert cluster.config_maps("default") == {"settings": None}
        forgets(shop, "settings.tf", "kubernetes_config_map_v1.settings")


def test_a_role_with_a_secret_is_created_changed_and_removed_and_then_its_database_is_lost(world, branch_role, mirror, tmp_path):
    provider, environment, _ = GUIDE["Connect a database"]
    secret = guides.sections("variables.md")["Give a secret to a person"][0].text
    needs_edit, needs = checked(tmp_path / "check", POSTGRESQL + AWS + provider.text + PASSWORD + secret)
    assert not needs_edit and (needs["plan-secrets"], needs["network"]) == ("PlanSecretArns", "SecurityGroups") and "provider-credentials" in needs

    def role(name, limit):
        return {f"{name}.tf": ROLE.replace("NAME", name).replace("LIMIT", str(limit))}

    with with_real_providers(world, mirror, tmp_path, POSTGRESQL + AWS + PASSWORD) as (shop, lock_file):
        workspace, passwords = shop.workspaces["test"], []
        with database() as server:
            for user, phase, prefix, rights in (("plans", "plan", "SecretPrefix", ""), ("applies", "apply", "ApplySecretPrefix", "CREATEROLE")):
                password = f"planted{phase}{secrets.token_hex(8)}"
                passwords.append(password)
                world.gate.secret(workspace.outputs, "environment/PGPASSWORD", password, prefix)
                server.run(f"CREATE USER {user} {rights} PASSWORD '{password}'")
            workspace.change(**json.loads(f"{{{environment.text}}}".replace("${workspace_id}", workspace.id)))
            connected = provider.text.replace('"ledger.internal.example.com"', f'"127.0.0.1"\n  port = {server.port}\n  sslmode = "disable"')

            files = {".terraform.lock.hcl": next(iter(lock_file.values())), "providers.tf": POSTGRESQL + AWS + connected, "secret.tf": PASSWORD + secret}
            assert "next-plan-fails" in reasons(applies(shop, "create", files | role("ledger", 5) | role("reports", 1)))
            passwords.append(world.stack.client("secretsmanager").get_secret_value(SecretId="ledger/password")["SecretString"])

            change, failure = fails_to_plan(shop, "change", role("ledger", 20))
            assert "`PlanSecretArns`" in failure["detail"], failure
            world.gate.workspace(workspace.id, **play.ROLES, PlanSecretArns=f"arn:aws:secretsmanager:*:{ACCOUNT}:secret:ledger/*")
            run = plans_again(shop, change).wait("awaiting_approval")
            wait_until(lambda: run.id in shop.comment(change), "the new plan in the comment")
            shop.forge.review(change, shared.REVIEWER)
            approves(run)
            merges(shop, change, run)
            assert server.run("SELECT rolconnlimit FROM pg_roles WHERE rolname = 'ledger'") == "20"

            applies(shop, "remove", {"ledger.tf": None})
            assert server.run("SELECT rolname FROM pg_roles WHERE rolname IN ('ledger', 'reports')") == "reports"
        forgets(shop, "reports.tf", "postgresql_role.reports")

    found = {place for places in Search(world.stack).places(passwords, []).values() for place in places}
    assert found and all(place.startswith(("ssm:", "secretsmanager:")) or workspace.may_hold_secrets(place) for place in found), found

"""Repositories as teams have them are proposed unchanged."""

import json
import os
import shutil
import subprocess

import pytest

from deploy.release import ROOT
from local.deploy import binary, find_engine


def plain(world, *arguments: str) -> str:
    """What alice sees of a command, as text."""
    command = [str(binary("plangate", "dev")), *arguments]
    shown = subprocess.run(command, env=world.person("alice").environment, capture_output=True, text=True, check=True, timeout=60).stdout
    world.heard(f"plangate {arguments[0]}", shown)
    return shown


def test_values_of_a_proposal_reach_the_plan(workspace, tmp_path):
    shop = workspace()
    shop.configure('variable "size" {\n  type = number\n}\nresource "terraform_data" "one" {\n  input = var.size\n}\n')
    (tmp_path / "test.tfvars").write_text("size = 41\n")
    run = shop.propose("--var-file", tmp_path / "test.tfvars", "--var", "size=42").wait("awaiting_approval")
    change, = run.projection()["resources"]
    assert "42" in str(change) and "41" not in str(change)


def test_tokens_in_variables_stay_hidden_and_the_rest_of_a_text_is_approved(world, workspace):
    world.document("policy", "public", {"schema": "plangate.policy.v1", "public_values": ["acme-corp"]})
    shop = workspace(policy="public")
    shop.configure("""
        variable "api_token" {}
        variable "database_password" {}
        resource "terraform_data" "one" {
          input            = "owner: acme-corp\\nlogin: ${var.database_password}\\n"
          triggers_replace = sensitive("acme-corp")
        }
    """)
    shop.configure('api_token = "made-up-K7q2Zx9Lw4Tn8Vb3"\n', "terraform.tfvars")
    run = shop.applied()
    with_variables = [plain(world, "show", run.id), json.dumps(whole_projection(run))]
    assert all("api_token" in shown and "repository" in shown for shown in with_variables)
    for shown in (*with_variables, plain(world, "show", run.id, "--markdown")):
        assert "owner: acme-corp" in shown
        assert "made-up" not in shown and shop.secret not in shown


@pytest.mark.story
def test_an_environment_beside_shared_modules_is_planned_and_applied(workspace, tmp_path):
    shutil.copytree(ROOT / "examples/environments", tmp_path / "repository")
    shop = workspace()
    shop.folder = tmp_path / "repository/environments/production"
    run = shop.applied()
    assert "module.orders.terraform_data.queue" in str(run.projection())
    content, _ = shop.state()
    assert b"eu-central-1" in content and b"production-orders" in content
    shop.propose().ended_well("no_changes")


def test_one_folder_has_values_for_each_environment(workspace, tmp_path):
    shutil.copytree(ROOT / "examples/values", tmp_path / "repository")
    for environment, consumers in (("production", "4"), ("staging", "1")):
        shop = workspace(spec={"var_files": [f"values/{environment}.tfvars"]})
        shop.folder = tmp_path / "repository"
        run = shop.applied()
        shown = {one["name"]: one["value"] for one in whole_projection(run)["variables"]}
        assert shown["consumers"] == {"known": int(consumers)}
        assert f"{environment}-orders".encode() in shop.state()[0]


def test_a_function_gets_exactly_the_code_that_was_planned(world, workspace, mirror, tmp_path):
    """The mirror has small providers in place of `hashicorp/aws` and `hashicorp/archive`."""
    shutil.copytree(ROOT / "examples/function", tmp_path / "repository")
    shop = workspace()
    shop.folder = tmp_path / "repository"
    # What a plan on the own machine left behind.
    (shop.folder / "build").mkdir()
    shop.configure("an older package", "build/orders-reminder.zip")
    # As everybody does after a change of the providers: the engine writes the lock file.
    lock = [find_engine().path, "providers", "lock", f"-fs-mirror={mirror}"]
    subprocess.run(lock, cwd=shop.folder, env={"PATH": os.defpath, "HOME": str(tmp_path), "CHECKPOINT_DISABLE": "1"}, capture_output=True, check=True)
    with world.runner(provider_mirror=mirror):
        run = shop.applied()
        assert {one["type"] for one in run.projection()["resources"]} == {
            "aws_cloudwatch_log_group", "aws_iam_role", "aws_iam_role_policy_attachment", "aws_lambda_function"}
        first = function(shop)
        assert first["code_sha256"] == first["source_code_hash"], "the apply found the package of the plan"
        shop.propose().ended_well("no_changes")

        shop.edit('{"late": late}', '{"late": sorted(late)}', "src/reminder.py")
        change, = shop.applied().projection()["resources"]
        assert (change["type"], change["actions"]) == ("aws_lambda_function", ["update"])
        second = function(shop)
        assert second["code_sha256"] == second["source_code_hash"] != first["source_code_hash"]


def function(shop) -> dict:
    """The attributes of the function in the state."""
    resources = json.loads(shop.state()[0])["resources"]
    return next(one["instances"][0]["attributes"] for one in resources if one["type"] == "aws_lambda_function")


def whole_projection(run) -> dict:
    """The projection of a run in its newest format, as the command line reads it."""
    return run.world.person("bob").cli("show", run.id).json["whole_projection"]["projection"]


def test_the_engines_error_is_shown_with_its_place(world, workspace):
    shop = workspace()
    shop.configure('locals {\n  names = []\n}\noutput "x" {\n  value = local.name\n}\n')
    run = shop.propose().wait("failed")
    assert "main.tf line 5" in run.record["failure"]["detail"]
    shown = plain(world, "show", run.id)
    assert "undeclared local value" in shown and f"plangate log {run.id} plan" in shown


def test_a_failed_apply_is_summed_up(world, workspace):
    shop = workspace()
    shop.configure("""
resource "terraform_data" "network" {}
resource "terraform_data" "gateway" {
  depends_on = [terraform_data.network]
  provisioner "local-exec" {
    command = "false"
  }
}
resource "terraform_data" "service" {
  depends_on = [terraform_data.gateway]
}
""")
    run = shop.waiting()
    run.approve()
    run.wait("failed")
    shown = plain(world, "show", run.id)
    for line in ("done       terraform_data.network", "failed     terraform_data.gateway", "not begun  terraform_data.service"):
        assert line in shown, shown


def test_a_changed_file_that_a_remote_module_reads_starts_a_plan(world, workspace, tmp_path):
    def commit(top, files):
        for name, text in files.items():
            (top / name).parent.mkdir(parents=True, exist_ok=True)
            (top / name).write_text(text)
        for arguments in (["init", "-q"], ["add", "."], ["commit", "-qm", "Change"]):
            subprocess.run(["git", "-c", "user.name=alice", "-c", "user.email=alice@example.com", *arguments], cwd=top, check=True)

    def planned(files):
        commit(tmp_path / "repository", files)
        command = [binary("plangate", "dev"), "--json", "repo", "plan", "--since", "HEAD^", "--interval", "0.2"]
        environment = world.person("alice").environment | {"PLANGATE_ENGINE": str(find_engine().path)}
        done = subprocess.run(command, cwd=tmp_path / "repository", env=environment, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr
        (result,) = json.loads(done.stdout)["workspaces"]
        return str(catalog.run(result["run"]).projection()) if result["affected"] else None

    catalog = workspace(spec={"secrets": []})
    commit(tmp_path / "module", {"main.tf": 'resource "terraform_data" "rules" { input = file("${path.root}/../settings/rules.txt") }\n'})
    commit(tmp_path / "repository", {"plangate.yaml": json.dumps({"folders": {"catalog": catalog.id}}), "settings/rules.txt": "first rules",
                                     "catalog/main.tf": f'module "rules" {{ source = "git::file://{tmp_path}/module" }}\n'})

    assert "second rules" in planned({"settings/rules.txt": "second rules"})
    assert planned({"settings/other.txt": "", "README.md": ""}) is None

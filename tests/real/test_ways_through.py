"""What a plan says where the files and the workspace disagree, or where advice was a dead end."""

import json

from local.deploy import find_engine
from tests.real.newcomer import FAILED
from tests.real.test_own_configurations import workspace

DATA = 'resource "terraform_data" "db" { input = 1 }\n'
ALWAYS = """
resource "terraform_data" "always" { triggers_replace = timestamp() }
resource "random_password" "db" { length = 24 }
output "password" {
  value     = random_password.db.result
  sensitive = true
}
"""


def said(newcomer):
    return newcomer.printed[-1][1].decode()


def test_a_plan_names_the_engine_that_the_files_ask_for_and_the_setting(newcomer, tmp_path):
    folder, engine = workspace(newcomer, tmp_path / "upgrade", DATA), find_engine()
    version_file = folder / f".{engine.name}-version"
    version_file.write_text(engine.version)
    run = newcomer.propose(folder)
    assert "configuration_notes" not in newcomer.record(run)
    newcomer.approve(run)

    version_file.write_text("1.99.1\n")
    run = newcomer.propose(folder, "--plan-only", expect=0)
    assert all(part in said(newcomer) for part in (engine.version, "1.99.1", version_file.name, "`engine`")), said(newcomer)
    record = newcomer.record(run)
    assert (record["status"], record["plan"]["engine"]["version"]) == ("no_changes", engine.version)

    (folder / "versions.tf").write_text('terraform {\n  required_version = ">= 1.99.0"\n}\n')
    run = newcomer.propose(folder, "--plan-only", expect=FAILED)
    assert all(part in said(newcomer) for part in (engine.version, "1.99.0", "`engine`", "`image.engines`")), said(newcomer)
    assert newcomer.record(run)["failure"]["cause"] == "engine-excluded"


def test_a_change_of_every_plan_is_no_drift_and_a_sensitive_output_has_a_way_out(newcomer, tmp_path):
    newcomer.approve(newcomer.propose(workspace(newcomer, tmp_path / "always", DATA + ALWAYS)))
    check = newcomer.plangate("alice", "drift", "check", "always", "--watch").split()[0]
    assert "timestamp()" in said(newcomer) and "drift undo" not in said(newcomer), said(newcomer)
    assert newcomer.record(check)["configuration_notes"]["only_recurring_changes"]
    assert "drift" not in json.dumps(json.loads(newcomer.plangate("alice", "status", "--json"))["problems"])

    newcomer.plangate("alice", "output", "always", "password", expect=2)
    assert "Secrets Manager" in said(newcomer) and "Parameter Store" in said(newcomer)

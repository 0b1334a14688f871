"""A typical first change, with each answer to the installer's questions about the roles."""

import json

from deploy import workspace_access
from deploy.prove import samples
from local import play
from local.stack import ACCOUNT, REGION
from tests.real.newcomer import FAILED


def test_a_function_with_a_role_and_a_secret_is_applied_or_the_failure_names_the_parameter(newcomer, tmp_path):
    def answer(policy, secrets):
        gate.workspace(identity, **workspace_access.role_parameters("aws", ACCOUNT, workspace_access.aws_policy("aws", policy), secrets))

    folder = tmp_path / "worker"
    folder.mkdir()
    samples.write(folder, samples.with_function("first", REGION, None, {"team": "${a}"}))
    newcomer.add(folder)
    gate = play.running()
    identity = play.plangate(gate, "workspace", "get", folder.name)["document"]["id"]

    answer("PowerUserAccess", [])
    run = newcomer.propose(folder)
    assert "apply-may-fail" in json.dumps(newcomer.record(run)["guardrails"])
    newcomer.plangate("bob", "approve", run, "--yes", "--watch", expect=FAILED)
    assert "AWS denied iam:CreateRole: allow it in the workspace's ApplyPolicyArns" in newcomer.record(run)["failure"]["detail"]

    answer(workspace_access.SUGGESTED_POLICY, ["first"])
    run = newcomer.propose(folder, "--plan-only", expect=FAILED)
    assert "add it to the parameter `PlanSecretArns`" in newcomer.record(run)["failure"]["detail"]

    newcomer.add(folder, samples.worker("first"))
    newcomer.approve(newcomer.propose(folder))
    assert newcomer.record(newcomer.propose(folder, "--plan-only", expect=0))["status"] == "no_changes"

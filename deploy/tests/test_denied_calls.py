"""An organization denies each call of the installer until its message has named the action. Then the same command goes on."""

import json
import os
import re

import pytest

import served
from clone import Clone
from local.stack import ACCOUNT, REGION, Stack

pytestmark = pytest.mark.stack
LISTED = {"step", "operation", "code", "action", "request", "time"}
MAX_ATTEMPTS = 70


def verbose_lines(screen):
    return [dict(field.split("=", 1) for field in line.split()) for line in re.findall(r"^call: (.*)", screen, re.MULTILINE)]


def test_each_denied_call_is_named_and_the_installation_resumes(tmp_path):
    with Stack.start(f"denied-{os.getpid()}") as stack, served.serve(tmp_path / "served") as url:
        clone = Clone(stack, tmp_path, url)
        address = clone.publish("first")
        program = clone.leave("first")
        engine = {"name": clone.engine.name, "version": clone.engine.version}
        settings = {"region": REGION, "stack": "quince", "trial": True, "parameters": {}, "image": {"engines": [engine]},
                    "workspaces": {"marmalade": {"engine": engine, "policy": "default"}}}
        (clone.folder / "deploy.json").write_text(json.dumps(settings))
        private = [ACCOUNT, "quince", "marmalade", "alice", "http", "arn:", *(value for name, value in clone.identities["alice"].items() if "SECRET" in name)]

        # No policy can deny this one.
        allowed, stopped = {"sts:GetCallerIdentity"}, []
        for _ in range(MAX_ATTEMPTS):
            denial = {"Effect": "Deny", "NotAction": sorted(allowed), "Resource": "*",
                      "Condition": {"ArnLike": {"aws:PrincipalArn": "arn:*:*::*:*role/alice*"}}}
            (stack.directory / "organization-policy").write_text(json.dumps({"Version": "2012-10-17", "Statement": [denial]}))
            screen = clone.types(f'{program} --release {address} --yes --verbose --pause 0.05; echo "exit $?"')
            report = next(tmp_path.glob(".local/share/plangate-install/*/install-report.json")).read_text()

            calls = verbose_lines(screen)
            assert {name for call in calls for name in call} <= LISTED
            assert not [word for word in private if word in json.dumps(calls) + report]
            denied = {call["action"] for call in calls if "action" in call and call["code"] != "explicitDeny"}
            if screen.endswith("exit 0\n"):
                break

            *_, last = json.loads(report)["assumptions"]
            action, error = re.search(r"action=(\S+)", last["detail"])[1], screen.rpartition("error: ")[2]
            assert action in denied - allowed and action in error and last["result"] == "not held", report
            # S3 answers a HEAD request without a text, so it names no policy.
            assert "organization" in error + last["advice"] or "operation=s3:Head" in last["detail"], error
            assert "trust policy" not in error and "Sign in again" not in error, error
            stopped.append(action)
            allowed.add(action)
        else:
            pytest.fail(f"it does not end: {stopped}")

        not_held = {each["name"]: each["result"] for each in json.loads(report)["assumptions"] if each["result"] != "held"}
        assert "is installed." in screen and not_held == {"prices": "not tried", "first-plans": "not tried"}
        assert {"cloudformation:CreateChangeSet", "ecr:PutImage", "iam:CreateRole", "s3:PutObject", "ssm:PutParameter", "sts:AssumeRole"} <= set(stopped)
        print(f"stopped at {len(stopped)} actions, and did without {sorted(denied)}")

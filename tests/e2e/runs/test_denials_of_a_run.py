"""An organization denies one call of a run. The log has AWS's error. The record, which more people can read, has only the denial's fields."""

import json
import time

import pytest

import logged
from deploy import causes
from gate import wait_until

CALLS = [("-api", "states:StartExecution"), ("-prepare", "dynamodb:GetItem"), ("-prepare", "s3:PutObject"), ("-plan", "ssm:GetParameters"),
         ("-plan", "s3:GetObject"), ("-project", "s3:PutObject"), ("-guard", "s3:GetObjectVersion"), ("-authorize", "kms:Sign"),
         ("-apply", "ssm:GetParameters"), ("-conclude", "s3:GetObject")]


@pytest.mark.parametrize(("role", "action"), CALLS)
def test_the_log_names_the_action_and_a_run_succeeds_once_it_is_allowed(world, workspace, role, action):
    shop, policy, since = workspace(), world.stack.directory / "organization-policy", time.time()

    def named():
        lines = [*logged.lines(world, since), *logged.lines(world, since, "/plangate/runner")]
        return next((each for each in map(causes.in_log, map(json.dumps, lines)) if each and each.action == action), None)

    def approve(run):
        if run.wait("awaiting_approval", "failed").status != "failed":
            run.approve()

    denial = {"Effect": "Deny", "Action": action, "Resource": "*", "Condition": {"ArnLike": {"aws:PrincipalArn": f"arn:*:*::*:*role/*{role}*"}}}
    is_late = role in ("-authorize", "-apply", "-conclude")
    run = shop.waiting() if is_late else None
    policy.write_text(json.dumps({"Version": "2012-10-17", "Statement": [denial]}))
    try:
        answer = run.approve() if is_late else world.person("alice").cli("propose", shop.folder, "--workspace", shop.id, expect=None)
        cause = wait_until(named, f"{action} in a log")
    finally:
        policy.unlink()
    assert cause.policy == "service control policy" and cause.request and cause.resource, cause
    assert "service control" not in answer.out + answer.err

    world.sweep()
    for identity in [event["what"]["run"] for event in shop.ledger() if event["what"]["type"] == "run-opened"]:
        run = shop.run(identity)
        if not is_late:
            approve(run)
        run.end()
        record = run.record
        for denial in record.get("failure", {}).pop("denied", []):
            assert (denial["action"], denial["policy"]) == (action, cause.policy)
        assert not [text for text in ("service control", "not authorized", cause.request) if text in json.dumps(record)]
    if run is None or run.status != "applied":
        shop.applied()


def test_verbose_lists_each_call_of_the_cli_with_the_listed_fields_only(world, workspace):
    shop = workspace()
    answer = world.person("alice").cli("propose", shop.folder, "--workspace", shop.id, "--plan-only", "--verbose")
    calls = [dict(field.split("=", 1) for field in line.split()[1:]) for line in answer.err.splitlines() if line.startswith("call: ")]
    assert {"s3:PutObject", "plangate:POST:runs"} <= {call["operation"] for call in calls}
    assert {name for call in calls for name in call} <= {"operation", "code", "action", "request", "time"}
    assert shop.id not in str(calls) and "http" not in str(calls)
    shop.run(answer.json["run"]["id"]).end()
    assert "call: " not in world.person("alice").cli("whoami").err


def test_the_functions_log_each_call_only_at_the_level_debug(world):
    def lines_of_a_request():
        since = time.time()
        world.person("alice").cli("whoami")
        wait_until(lambda: [line for line in logged.lines(world, since) if line.get("function") == "api" and "milliseconds" in line], "an answer of the API")
        return logged.lines(world, since)

    assert not [line for line in lines_of_a_request() if line.get("level") == "DEBUG"]
    world.gate.update(LogLevel="DEBUG")
    try:
        details = [line for line in lines_of_a_request() if line.get("level") == "DEBUG"]
    finally:
        world.gate.update(LogLevel="INFO")
    assert {line["target"] for line in details} == {"plangate::calls"} and "://" not in json.dumps(details)
    assert any(line["operation"].startswith("dynamodb:") and line["code"] == "OK" and "milliseconds" in line for line in details)

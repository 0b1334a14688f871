"""`plangate-install prove` without a stack: its settings, its report, its end, and the checks that only AWS can answer, against botocore's models."""

import contextlib
import dataclasses
import datetime
import json
import os
import signal
from unittest import mock

import boto3
import botocore.exceptions
import botocore.stub
import pytest
import yaml

from deploy import DeployError, command
from deploy.account import Account
from deploy.prove import absent_objects, installer, removal, report, steps, table, trial_settings
from deploy.prove.checks import audit, denials, monitoring, providers, tasks
from deploy.prove.results import NotHeld, NotTried
from deploy.prove.table import Assumption
from deploy.prove.trial import Trial
from deploy.settings import parse, save
from local.stack import ROOT

NAME, ACCOUNT, SESSION = "prove0123abcd", "111122223333", "alice.liddell"
CALLER = f"arn:aws:sts::{ACCOUNT}:assumed-role/Wonderland/{SESSION}"
RUN = "run-01kbv0h6y80123456789abcdef"


@pytest.fixture
def trial(tmp_path, monkeypatch):
    monkeypatch.delenv("AWS_PROFILE", raising=False)
    monkeypatch.delenv("AWS_ENDPOINT_URL", raising=False)
    monkeypatch.chdir(tmp_path)
    session = boto3.Session("none", "none", region_name="eu-central-1")
    session.events.register("before-send", lambda **_: pytest.fail("a request would leave this machine"))
    account = Account(session, 0)
    account.caller = {"Account": ACCOUNT, "Arn": CALLER}
    (tmp_path / NAME).mkdir()
    one = Trial(account, tmp_path / NAME, NAME, run=RUN)
    save(trial_settings.make(account, None, NAME, []), one.path)
    return one


def play(trial, monkeypatch, *rows, remove=lambda _: True):
    """Plays this table. Returns the command's error, and the report by name."""
    monkeypatch.setattr(table, "TABLE", rows)
    monkeypatch.setattr(table, "NAMES", [each.name for each in rows])
    monkeypatch.setattr(removal, "remove", remove)
    message = ""
    try:
        steps.prove(trial, table.chosen([], []))
    except DeployError as error:
        message = str(error)
    return message, {each["name"]: each for each in json.loads((trial.folder / "report.json").read_text())["assumptions"]}


def raising(error):
    def check(_):
        raise error
    return check


def denied(code="AccessDenied"):
    return botocore.exceptions.ClientError({"Error": {"Code": code, "Message": f"User: {CALLER} is not authorized"}}, "GetObject")


INSTALLED = Assumption("install", "", lambda _: "evidence", needs=())


def test_the_trial_takes_the_network_and_shares_nothing(trial):
    shared = {"ExistingGateKeyArn": "key", "AlarmTopicArn": "topic", "SlackBotTokenParameter": "/slack", "GitHubAppId": "1", "WitnessCopyBucket": "copies",
              "RunnerImage": "image", "RunnerRepository": "repository", "AdministratorRoleArn": "role", "EventBusName": "bus", "ArchiveDays": "2557",
              "ApiConcurrency": "10", "ConfigurationReview": "ENABLED"}
    taken = {"VpcId": "vpc-1", "Subnets": "subnet-1", "PermissionsBoundaryArn": "boundary", "IndexKeys": "UNCHECKED"}
    engine = {"name": "terraform", "version": "1.11.4"}
    own = parse({"region": "eu-central-1", "stack": "plangate", "parameters": shared | taken, "tags": {"team": "a"}, "slack": {"channel": "C1"},
                 "image": {"engines": [engine], "retired_order_keys": ["key"]}, "workspaces": {"shop": {"engine": engine, "policy": "default"}},
                 "people": {"bob": {"role": "bob", "actions": ["read"]}}})
    made = trial_settings.make(trial.account, own, NAME, [])
    assert taken.items() <= made.parameters.items() and not shared.items() & made.parameters.items()
    assert (made.stack, made.tags, made.image, made.slack, made.people) == (NAME, own.tags, {"engines": [engine]}, {}, {})
    assert list(made.workspaces) == ["plain", "wide"] and trial_settings.is_of_a_trial(made)


def test_each_assumption_comes_after_those_that_it_rests_on():
    for number, each in enumerate(table.TABLE):
        assert {*each.needs, *each.after} <= set(table.NAMES[:number]) and each.name not in table.NAMES[:number]
    assert [each.name for each in table.chosen(["mapped-role"], [])] == ["install", "run", "aws-provider", "mapped-role"]
    assert set(table.NAMES) - {each.name for each in table.chosen([], ["bedrock"])} == {"long-apply", "identity-token"}


def test_only_evidence_holds_or_refutes(trial, monkeypatch):
    message, found = play(
        trial, monkeypatch, INSTALLED, Assumption("refuted", "", raising(NotHeld("ThrottlingException: slow")), "Set it"),
        Assumption("later", "", lambda _: "evidence", needs=("refuted",)), Assumption("unseen", "", raising(denied())),
        Assumption("faulty", "", raising(KeyError("field"))), Assumption("costly", "", lambda _: "evidence", on_request=True))
    assert message == "these assumptions did not hold: refuted"
    assert [each["result"] for each in found.values()] == ["held", "not held", *["not tried"] * 4, "held"]
    assert (found["refuted"]["code"], found["refuted"]["advice"], found["unseen"]["code"]) == ("ThrottlingException", "Set it", "AccessDenied")


@pytest.mark.parametrize("number", steps.SIGNALS)
def test_a_signal_leads_to_the_removal_and_does_not_stop_it(trial, monkeypatch, number):
    before = signal.signal(number, signal.default_int_handler)  # a background job ignores some
    try:
        stops = Assumption("stops", "", lambda _: signal.raise_signal(number))
        message, found = play(trial, monkeypatch, INSTALLED, stops, remove=lambda _: signal.raise_signal(number) or True)
        assert signal.getsignal(number) is signal.default_int_handler
    finally:
        signal.signal(number, before)
    assert (message, found["stops"]["detail"], found["removal"]["result"]) == ("interrupted. The trial is removed", "interrupted", "held")


@pytest.mark.parametrize("error", [denied("ExpiredToken"), DeployError("DELETE_FAILED"), KeyError("field")])
def test_a_removal_that_fails_names_the_command_that_finishes_it(trial, monkeypatch, error):
    message, found = play(trial, monkeypatch, INSTALLED, remove=raising(error))
    assert message.endswith(f"finish the removal with:\n  plangate-install prove --remove {NAME}") and found["removal"]["result"] != "held"


@pytest.mark.parametrize(("stack", "number", "refusal"), [
    ("plangatetrial", ACCOUNT, "is not a directory that"), (NAME, "444455556666", "is not in the account")])
def test_it_removes_only_its_own_trial(trial, monkeypatch, stack, number, refusal):
    save(dataclasses.replace(trial.settings, stack=stack), trial.path)
    trial.account.caller["Account"] = number
    monkeypatch.setattr(Account, "of", lambda *_: trial.account)
    monkeypatch.setattr("sys.argv", ["plangate-install", "prove", "--remove", NAME])
    with pytest.raises(SystemExit, match=refusal):
        command.main()


def test_the_report_has_nothing_private(trial, monkeypatch):
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "wJalrXUtnFEMI/KxMDENG/bPxRfiCYEXAMPLEKEY")
    private = [ACCOUNT, "444455556666", trial.secret, SESSION, "Wonderland", "ASIAIOSFODNN7EXAMPLE", os.environ["AWS_SECRET_ACCESS_KEY"], "5d672d79c15b",
               "FwoGZXIvYXdzEBYaDHqa0AP1z9Xk3kLmNoPqRsTuVwXyZ", "bob@example.com", "Payroll", "subnet-0a1b2c3d4e", "10.1.2.3", "other-session",
               "1234abcd-12ab-34cd-56ef-1234567890ab", str(trial.folder)]
    texts = [
        f"User: {CALLER} is not authorized to perform: kms:Sign on resource: arn:aws:kms:eu-central-1:{ACCOUNT}:key/{private[14]}",
        f"arn:aws:sts::{ACCOUNT}:assumed-role/{NAME}-witness/other-session, assumed-role/a/other-session and arn:aws:iam::444455556666:policy/Payroll",
        f"PUT https://{NAME}-exchange-{ACCOUNT}.s3.amazonaws.com/a?X-Amz-Signature=5d672d79c15b and X-Amz-Credential=5d672d79c15b",
        f"arn:aws:s3:::{NAME}-audit-{ACCOUNT}-eu-central-1/events", *(f"it has `{each}`." for each in private if each not in ("Payroll", "5d672d79c15b"))]
    rows = [Assumption(f"n{number}", "", raising(NotHeld(text))) for number, text in enumerate(texts) if text != "it has `other-session`."]
    _, found = play(trial, monkeypatch, INSTALLED, *rows)
    text = (trial.folder / "report.json").read_text()
    assert [each for each in private if each in text] == []
    assert found["n0"]["detail"] == "User: sts:RESOURCE is not authorized to perform: kms:Sign on resource: kms:RESOURCE"
    assert found["n1"]["detail"].startswith(f"sts:role/{NAME}-witness")
    assert len(report.scrub("a \x1b[0m\n" * 1000, NAME, [])) == report.LONGEST + 3


def test_the_error_of_the_installer_begins_with_its_problems():
    assert installer.error_in("== checking\n\nproblems, which stop the deployment:\n  1. No VPC\nerror: nothing was changed\n").startswith("1. No VPC")
    assert installer.error_in("== creating\nerror: `a` is CREATE_FAILED\n  Vpc: denied\n") == "`a` is CREATE_FAILED\n  Vpc: denied"


@pytest.mark.parametrize(("code", "outcome"), [("AccessDeniedException", None), ("ConditionalCheckFailedException", NotHeld), ("Throttling", NotTried)])
def test_only_a_denial_counts_as_one(trial, monkeypatch, code, outcome):
    monkeypatch.setattr(denials, "_as_role", lambda *_: contextlib.nullcontext(trial.account))
    with botocore.stub.Stubber(trial.client("kms")) as kms, pytest.raises(outcome) if outcome else contextlib.nullcontext():
        kms.add_client_error("enable_key", "AccessDeniedException")
        kms.add_client_error("enable_key", code)
        denials._deny(trial, [denials.Call("switch a key", "kms", "enable_key", {"KeyId": "key"})])


@pytest.mark.parametrize(("status", "code", "outcome"), [
    ("PENDING", "UserInitiated", None), ("RUNNING", "UserInitiated", None), ("PENDING", "EssentialContainerExited", NotHeld),
    ("STOPPED", "EssentialContainerExited", NotTried)])
def test_a_plan_that_ends_before_its_cancellation_refutes_nothing(status, code, outcome, monkeypatch):
    monkeypatch.setattr(tasks, "_propose", lambda _: RUN)
    monkeypatch.setattr(tasks, "_of", mock.Mock())
    trial = mock.MagicMock(**{"tasks.side_effect": [[{"lastStatus": status}], [{"lastStatus": "STOPPED", "stopCode": code}]]})
    with pytest.raises(outcome) if outcome else contextlib.nullcontext():
        tasks.cancel(trial)


def test_the_sample_tries_each_kind_of_lookup():
    kinds = yaml.safe_load((ROOT / "shared/core/catalog/lookups.yaml").read_text())["kinds"]
    calls = {name: "{service}:{operation}".format(**kind["call"]) for name, kind in kinds.items() if "call" in kind}
    references = absent_objects.references()
    assert {*references, *absent_objects.NEW_NAMES, absent_objects.REMARKED} == set(calls), "add it to deploy/prove/absent_objects.py"
    assert len(set(references.values())) == len(references), "a finding could stand for two kinds"
    assert {kind: call for kind, (_, call) in absent_objects.NEW_NAMES.items()}.items() <= calls.items()


@pytest.mark.parametrize(("problems", "fields", "error", "verdict"), [
    ({}, {}, "", None),
    ({"queue": None}, {"apply_warnings": {"unanswered_lookups": 1}}, "sqs:ListQueues: AccessDenied", "queue; .*: 1; sqs:ListQueues: AccessDenied$"),
    ({"role": None, "key": "unusable Disabled"}, {}, "", "missing: key, role; .*: 0$"),
    ({"record": "taken"}, {}, "", "missing: record; "),
    ({}, {"apply_warnings": {"unanswered_lookups": 1}}, "ecs:DescribeServices: no response", "missing: ecs-service; "),
    ({}, {"apply_warnings": {"unanswered_lookups": 2}}, "", "missing: none; .*: 2$"),
    ({}, {"judgement": {"relies_on": f"bucket `{NAME}-contents`"}}, "", "missing: bucket-contents; ")])
def test_lookups_hold_only_if_each_kind_is_missing(trial, tmp_path, monkeypatch, problems, fields, error, verdict):
    places = absent_objects.references() | {"record": ("aws_route53_record.sample", "name")}
    findings = [{"reason": "apply-may-fail" if problem == "taken" else "reference-broken", "address": places[kind][0],
                 "path": f"{places[kind][1]} names 0123456789ab {problem}"}
                for kind, problem in (dict.fromkeys(absent_objects.references(), "missing") | problems).items() if problem]
    run = {"id": RUN, "guardrails": {"findings": findings, "findings_total": len(findings)},
           "judgement": {"relies_on": f"bucket `{NAME}-contents` (does not exist yet)"}} | fields
    one = mock.Mock(folder=tmp_path, **{"expect.return_value": run, "log.return_value": [f"plangate: not checked with {error}" if error else "Plan: 1 to add"]})
    monkeypatch.setattr(trial, "runs", lambda _: contextlib.nullcontext(one))
    monkeypatch.setattr(providers, "_use_engine", mock.Mock())

    with pytest.raises(NotHeld, match=verdict) if verdict else contextlib.nullcontext():
        providers.lookups(trial)
    one.run.assert_called_once_with(tmp_path, "--plan-only")


def alarms(*states):
    return [("cloudwatch", "describe_alarms", {"MetricAlarms": [{"StateValue": state}]}) for state in states]


def query(state, *count):
    rows = {"ResultSet": {"Rows": [{"Data": [{"VarCharValue": each}]} for each in ("_col0", *count)]}}
    return [("s3", "list_objects_v2", {"Contents": [{"Key": f"events/run/2026-11-30/{RUN}/0000000001.json"}]}),
            ("athena", "start_query_execution", {"QueryExecutionId": "1"}),
            *(("athena", "get_query_execution", {"QueryExecution": {"Status": {"State": each}}}) for each in ("RUNNING", state)),
            *([("athena", "get_query_results", rows)] if count else [])]


def definition(user):
    task = {"taskDefinitionArn": "runner:1", "overrides": {"containerOverrides": [{"environment": [{"name": "PLANGATE_RUN", "value": RUN}]}]}}
    runner = {"user": user, "readonlyRootFilesystem": True, "linuxParameters": {"capabilities": {"drop": ["ALL"]}}}
    return [("ecs", "list_tasks", {"taskArns": []}), ("ecs", "list_tasks", {"taskArns": ["task"]}), ("ecs", "describe_tasks", {"tasks": [task]}),
            ("ecs", "describe_task_definition", {"taskDefinition": {"containerDefinitions": [runner]}})]


def dashboard(*faults):
    return [("cloudwatch", "get_dashboard", {"DashboardBody": "{}"}), ("cloudwatch", "put_dashboard", {"DashboardValidationMessages": list(faults)})]


def expiry(days):
    return [("s3", "put_object", {"Expiration": 'expiry-date="Mon, 07 Dec 2026 00:00:00 GMT", rule-id="results-of-auditors"'}),
            ("logs", "describe_log_groups", {"logGroups": [{"logGroupName": "runner", "retentionInDays": days}]})]


POINT = {"Timestamp": datetime.datetime(2026, 11, 30), "Sum": 2.0}


@pytest.mark.parametrize(("check", "answers", "outcome"), [
    (monitoring.alarm, [*alarms("OK", "OK", "ALARM"), ("dynamodb", "delete_item", {})], None), (monitoring.alarm, alarms("ALARM"), NotHeld),
    (monitoring.metrics, [("cloudwatch", "get_metric_statistics", {"Datapoints": points}) for points in ([], [POINT])], None),
    (monitoring.traces, [("xray", "get_trace_summaries", {"TraceSummaries": [{"Id": "1"}]})], None),
    (monitoring.dashboard, dashboard(), None), (monitoring.dashboard, dashboard({"DataPath": "/widgets/0", "Message": "unknown"}), NotHeld),
    (audit.athena, query("SUCCEEDED", "11"), None), (audit.athena, query("SUCCEEDED", "0"), NotHeld), (audit.athena, query("FAILED"), NotHeld),
    (audit.expiry, expiry(30), None), (audit.expiry, expiry(7), NotHeld), (audit.expiry, [("s3", "put_object", {})], NotHeld),
    (tasks.container, definition("65532:65532"), None), (tasks.container, definition("0"), NotHeld),
    (tasks.capacity, [("service-quotas", "get_service_quota", {"Quota": {"Value": 4000.0}})], NotTried)])
def test_a_check_that_the_emulator_cannot_answer(trial, check, answers, outcome):
    trial.gate = {"AuditTable": "audit", "DashboardName": NAME, "ArchiveBucket": "archive", "ExchangeBucket": "exchange", "LogRetentionDays": "30",
                  "GateKeyArn": "key"}
    with contextlib.ExitStack() as stack:
        stubs = {service: stack.enter_context(botocore.stub.Stubber(trial.client(service))) for service in {each[0] for each in answers}}
        for service, operation, answer in answers:
            stubs[service].add_response(operation, answer)
        with pytest.raises(outcome) if outcome else contextlib.nullcontext():
            check(trial)
        for stub in stubs.values():
            stub.assert_no_pending_responses()

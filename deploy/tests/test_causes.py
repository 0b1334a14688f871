"""What the installer tells of a failed call, with real clients and servers on this machine."""

import contextlib
import dataclasses
import json
import socket
import subprocess
import threading
from unittest import mock

import botocore.config
import pytest

from deploy import DeployError, calls, causes, errors, gate, optional_parts, tls
from deploy.install import report, steps, subjects
from deploy.prove.checks.functions import table_denial
from deploy.settings import Settings

PLANTED = "hunter2hunter2"
DENIAL = f"User: {PLANTED} is not authorized to perform: kms:Decrypt on resource: arn:aws:kms:eu-west-1:111122223333:key/1 with an explicit deny in a "
CALL = {"operation": "dynamodb:Query", "code": "AccessDeniedException", "action": "kms:Decrypt", "resource": "arn:aws:x", "policy": None, "request": "R1"}
OF_FUNCTION = CALL | {"target": "plangate::calls", "level": "WARN", "request": "of the caller", "outside_request": "R1"}
NAME_FORM, ID_FORM, OTHER = "repo:acme/shop", "repo:acme@7/shop@10", "repo:acme@7/shop@11"


@contextlib.contextmanager
def answering(answer):
    """A port that answers one request with these bytes, or never."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        def serve():
            with server.accept()[0] as client:
                client.recv(65536)
                client.sendall(answer)

        if answer is not None:
            threading.Thread(target=serve, daemon=True).start()
        yield server.getsockname()[1]


def refusal(code, message):
    body = json.dumps({"__type": code, "Message": message})
    return f"HTTP/1.1 400 Bad\r\nx-amzn-RequestId: R1\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode()


def failure(tmp_path, endpoint, **options):
    """The message and the report's entry, after storing a secret has failed."""
    config = botocore.config.Config(retries={"total_max_attempts": 1}, read_timeout=0.3, **options)
    ssm = tls.aws_session("eu-west-1", aws_access_key_id="a", aws_secret_access_key="b").client("ssm", endpoint_url=endpoint, config=config)
    with mock.patch.object(report, "PATH", tmp_path / "report.json"), pytest.raises(errors.AWS) as raised, report.written():
        calls.begin("slack")
        ssm.put_parameter(Name="/token", Value=PLANTED)
    entry = json.loads((tmp_path / "report.json").read_text())["assumptions"][-1]
    assert PLANTED not in errors.message(raised.value) + json.dumps(entry) and "127.0.0.1" not in json.dumps(entry)
    return errors.message(raised.value), entry


@pytest.mark.parametrize("policy", causes.POLICIES)
def test_a_denial_has_its_action_resource_policy_and_request(tmp_path, policy):
    with answering(refusal("AccessDeniedException", DENIAL + policy)) as port:
        message, entry = failure(tmp_path, f"http://127.0.0.1:{port}")
    assert all(part in message for part in ("ssm:PutParameter", "kms:Decrypt", "key/1", policy, "R1"))
    assert ("deployment permissions" in message) == (policy == "identity-based policy")
    call, = entry["calls"]
    assert call | {"time": ""} == {"operation": "ssm:PutParameter", "code": "AccessDeniedException", "action": "kms:Decrypt", "request": "R1", "time": ""}
    assert entry["advice"] in message and "key/1" not in json.dumps(entry)
    assert calls.steps[-1].failures[-1].cause.policy == policy


def test_prove_advises_weaker_isolation_only_if_the_function_s_own_policy_denies_the_table():
    def advises(action, policy):
        return bool(table_denial(json.dumps(OF_FUNCTION | {"action": action, "policy": policy})))

    assert [policy for policy in (*causes.POLICIES, None) if advises("dynamodb:Query", policy)] == ["identity-based policy", None]
    assert not advises("kms:Decrypt", "identity-based policy")


def test_the_logs_and_the_cli_report_a_cause_as_fields():
    cause = causes.Cause("dynamodb:Query", "AccessDeniedException", "kms:Decrypt", "arn:aws:x", None, "R1")
    lines = [OF_FUNCTION, {"message": "of the runner", "call": CALL}, OF_FUNCTION | {"level": "DEBUG"}, {"message": str(cause)}]
    assert [causes.in_log(line) for line in (*map(json.dumps, lines), "START RequestId: 1")] == [cause, cause, None, None, None]

    calls.begin("people")
    for printed in (json.dumps({"error": {"reason": "no-answer", "call": CALL}}), ""):
        calls.note_command("prices", subprocess.CompletedProcess([], 1, printed, ""), 0)
    assert [each.cause for each in calls.steps[-1].failures] == [cause, *(causes.Cause("plangate:prices", code) for code in ("no-answer", "exit-1"))]


def test_any_other_text_of_aws_stays_out(tmp_path):
    with answering(refusal("ValidationException", f"Value 'not authorized to perform: a:{PLANTED}' is invalid")) as port:
        assert failure(tmp_path, f"http://127.0.0.1:{port}")[1]["code"] == "ValidationException"


@pytest.mark.parametrize(("answer", "code"), [
    (refusal("InvalidSignatureException", f"Signature expired: {PLANTED}"), causes.CLOCK),
    (b"HTTP/1.1 403 No\r\nContent-Type: text/html\r\nContent-Length: 13\r\n\r\n<html></html>", causes.NOT_FROM_AWS)], ids=["clock", "block page"])
def test_a_wrong_clock_and_the_page_of_a_proxy_are_no_denials(tmp_path, answer, code):
    with answering(answer) as port:
        message, entry = failure(tmp_path, f"http://127.0.0.1:{port}")
    assert entry["code"] == code and "denied" not in message and "Sign in" not in message


def test_a_failed_connection_says_which_part_has_failed(tmp_path):
    def code(*arguments, **options):
        return failure(tmp_path, *arguments, **options)[1]["code"]

    with answering(None) as silent, answering(b"HTTP/1.1 200 OK\r\n\r\n") as plain, answering(b"HTTP/1.1 403 No\r\n\r\n") as proxy:
        assert code(f"http://127.0.0.1:{silent}") == causes.TIMEOUT
        assert code(f"https://127.0.0.1:{plain}", proxies={}) == causes.TLS
        assert code("https://ssm.invalid", proxies={"https": f"http://127.0.0.1:{proxy}"}) == causes.PROXY
    assert code(f"http://127.0.0.1:{silent}") == causes.CONNECTION
    with mock.patch.object(socket, "getaddrinfo", side_effect=socket.gaierror):
        assert code("http://ssm.invalid", proxies={}) == causes.DNS


def test_a_refused_optional_part_is_left_out_and_any_other_one_stops_the_creation(tmp_path):
    def create(refused, **parameters):
        one = steps.Installation(None, dataclasses.replace(Settings("eu-west-1", "gate", parameters, {}, {}, {})), None, [], None, tmp_path / "deploy.json")
        one.change_set = lambda _: one.settings.parameters

        def carry_out(_, given):
            left_out = [resource for name, (_, resources, _) in optional_parts.PARTS.items() if given.get(name) == "DISABLED" for resource in resources]
            if failed := [f"{name}: {DENIAL}service control policy" for name in refused if name not in left_out]:
                raise DeployError("\n  ".join(["`gate` is CREATE_FAILED", *failed]))
            return given

        with mock.patch.object(gate, "carry_out", carry_out):
            return one.create()

    assert create([]) == {}
    assert create(["AuditDatabase", "Dashboard"]) == {"AthenaQueries": "DISABLED", "CloudWatchDashboard": "DISABLED"}
    for refused, parameters in ((["Dashboard", "MainTable"], {}), (["Dashboard"], {"CloudWatchDashboard": "ENABLED"})):
        with pytest.raises(DeployError):
            create(refused, **parameters)


@pytest.mark.parametrize(("stored", "now", "agrees", "trusted", "is_asked"), [
    ([NAME_FORM], [NAME_FORM, ID_FORM], False, [NAME_FORM, ID_FORM], False),
    ([NAME_FORM, ID_FORM], [ID_FORM, ID_FORM], False, [ID_FORM], False),
    ([ID_FORM], [NAME_FORM, ID_FORM], False, [NAME_FORM, ID_FORM], False),
    ([NAME_FORM], [ID_FORM, ID_FORM], False, [NAME_FORM], True),
    ([NAME_FORM], [ID_FORM, ID_FORM], True, [ID_FORM], True),
    ([ID_FORM], [OTHER, OTHER], False, [ID_FORM], True),
    ([NAME_FORM, ID_FORM], [NAME_FORM, OTHER], False, [ID_FORM], True),
    ([NAME_FORM, ID_FORM], [OTHER, OTHER], True, [OTHER], True)])
def test_a_role_follows_the_id_of_its_repository_or_a_person(stored, now, agrees, trusted, is_asked):
    fields, ask = ("subject", subjects.WITH_IDS), mock.Mock(return_value=agrees)
    settled, works = subjects.settle("shop", dict(zip(fields, stored, strict=False)), dict(zip(fields, now, strict=True)), ask)
    assert (subjects.trusted(settled), ask.called, works) == (trusted, is_asked, agrees or not is_asked)

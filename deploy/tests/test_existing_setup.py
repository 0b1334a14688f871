"""What the installer says about a team's pipeline, and about a server that AWS cannot reach."""

import socket
import types

import boto3
import pytest
from botocore.stub import Stubber

from deploy.install import gitlab_pipeline, repositories

MERGE_REQUESTS, MAIN = 'if: $CI_PIPELINE_SOURCE == "merge_request_event"', 'if: $CI_COMMIT_BRANCH == "main"'
NAME = "gitlab.acme.example/acme/infrastructure"


def read(folder, text):
    (folder / ".gitlab-ci.yml").write_bytes(text.encode())
    return gitlab_pipeline.read(folder, ".gitlab/plangate.yml")


@pytest.mark.parametrize(("text", "stage", "notes"), [
    ("", "deploy", 0),
    ("\ufeffstages:\r\n  - check\r\n  - 1\r\n", "1", 0),
    ("spec: {inputs: {}}\n---\nstages: [a, b]", "b", 0),
    ("include: .gitlab-ci.yml\nstages: [a]", "a", 0),
    ("include: [{project: acme/ci, file: a.yml}]\nstages: [a]", "a", 0),
    ("include: [{project: acme/ci, file: a.yml}]", "test", 1),
    ("include: https://example.com/a.yml", "test", 1),
    (".s: [a]\nstages: !reference [.s]", "test", 1),
    (".s: [b]\nstages: [a, !reference [.s]]", "test", 1),
    ("stages: $[[ inputs.stages ]]", "test", 1),
    ("stages: [a, '$[[ inputs.stage ]]']", "test", 1),
    ("stages: [a, [b]]\njob: {script: !reference [.s]}", "b", 0),
    ("stages: [a", "test", 1)])
def test_a_stage_that_is_a_guess_has_a_note(tmp_path, text, stage, notes):
    pipeline = read(tmp_path, text)
    assert (pipeline.stage, len(pipeline.notes("job.yml"))) == (stage, notes)


@pytest.mark.parametrize(("rules", "merge_requests", "pushes"), [
    ([MAIN], False, True),
    ([MAIN, MERGE_REQUESTS], True, True),
    (["if: $CI_MERGE_REQUEST_IID"], True, False),
    ([MERGE_REQUESTS.replace("==", "!=")], False, True),
    (["if: $CI_COMMIT_BRANCH && $CI_OPEN_MERGE_REQUESTS"], False, True),
    ([f"{MERGE_REQUESTS}\n    when: never", "when: always"], False, True),
    (["if: $CI_MERGE_REQUEST_TITLE =~ /^Draft/\n    when: never", "when: always"], True, True)])
def test_workflow_rules_that_leave_out_a_needed_pipeline_are_noticed(tmp_path, rules, merge_requests, pushes):
    pipeline = read(tmp_path, "workflow:\n  rules:\n" + "".join(f"  - {rule}\n" for rule in rules))
    assert (pipeline.runs_for(True), pipeline.runs_for(False)) == (merge_requests, pushes)
    assert len(pipeline.notes("job.yml")) == (not merge_requests or not pushes)


def test_a_file_that_is_included_only_sometimes_gives_no_stage(tmp_path):
    (tmp_path / "a.yml").write_text("stages: [plan, apply]")
    (tmp_path / "b.yml").write_text("stages: [plan, drift]")
    assert read(tmp_path, "include: [a.yml, {local: b.yml, rules: [{if: $NIGHTLY}]}]").stage == "apply"


@pytest.mark.parametrize(("address", "is_private"), [("10.1.2.3", True), ("fd00::1", True), ("100.64.0.1", True), ("93.184.216.34", False)])
def test_a_private_server_is_named_before_anything_is_created_and_gets_no_roles(monkeypatch, address, is_private):
    monkeypatch.setattr(socket, "getaddrinfo", lambda *_: [(0, 0, 0, "", (address, 0))])
    iam = boto3.client("iam", region_name="eu-central-1", aws_access_key_id="a", aws_secret_access_key="b", endpoint_url="http://127.0.0.1:1")
    account = types.SimpleNamespace(client=lambda _: iam, partition="aws", number="111122223333", caller={"Arn": "arn:aws:iam::111122223333:root"})
    settings = types.SimpleNamespace(stack="plangate", tags={}, parameters={"GitLabUrl": "https://gitlab.acme.example"},
                                     repositories={NAME: {"subject": "project_path:acme/infrastructure", "branch": "main"}})
    # Neither it nor the missing administrator can be written to.
    journal = types.SimpleNamespace(entries={})

    with Stubber(iam) as stub:
        for _ in ("refusal", "audience"):
            stub.add_client_error("get_open_id_connect_provider", "NoSuchEntity")
        lines = repositories.show(account, settings, journal, [])
        assert any(repositories.OWN_RUNNERS in line for line in lines) == is_private

        stub.add_client_error("get_open_id_connect_provider", "NoSuchEntity")
        stub.add_client_error("create_open_id_connect_provider", "OpenIdIdpCommunicationError")
        is_complete = repositories.Connector(account, settings, None, journal, None, "api", []).connect(NAME)
        assert is_complete == is_private, "a public server is tried again"
        stub.assert_no_pending_responses()

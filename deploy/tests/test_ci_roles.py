"""Which permissions the CI jobs have at each step of an installation or an upgrade. Documents are a dictionary, and AWS is a mock."""

import copy
import io
import json
import tarfile
from types import SimpleNamespace
from unittest import mock

import pytest

from ci import install
from deploy.install import ci_roles, ci_warnings, repositories
from deploy.install.ci_roles import Job
from deploy.install.workspaces import Workspace
from deploy.settings import parse
from test_github_setup import NAME, Journal

PULL_REQUESTS, MAIN, STAGING = Job(NAME), Job(NAME, "main"), Job(NAME, "env/staging")


def workspace(name, **rules):
    fields = {"pull_requests": {"repository": NAME, **rules}}
    return Workspace(name, fields, name, {"namespace": "shop", "spec": fields})


def permission(grant):
    """What the CLI says of a grant. The only group has the bot `own`, and the only namespace has `production`."""
    spec = grant["spec"]
    places = ["production"] if "namespaces" in spec else spec["workspaces"]
    return {"grant": grant["id"], "people": [spec.get("person", "own")], "actions": spec["actions"], "everywhere": "*" in places,
            "workspaces": [each for each in places if each != "*"], "ended": False}


class Installation:
    """Stands for the administrator too. A second one has to accept the documents of the bots in `held`."""

    def __init__(self, folder):
        (folder / "plangate").touch()
        self.documents, self.held, self.downloaded, self.trust = {}, set(), {}, {}
        self.workspaces = [workspace("production"), workspace("staging", branch="env/staging")]
        self.settings = parse({"region": "eu-central-1", "stack": "gate", "parameters": {},
                               "repositories": {NAME: {"subject": "repo:acme/shop", "branch": "main"}}})
        self.journal, self.release = Journal(entries={}), SimpleNamespace(prefix="new", folder=folder)
        self.account = mock.MagicMock(partition="aws", number="111122223333", region="eu-central-1")
        self.account.client().put_object = self.upload

    def upload(self, Body, **_):
        with tarfile.open(fileobj=io.BytesIO(Body)) as archive:
            self.downloaded = json.load(archive.extractfile("plangate/branch-roles.json")).get(PULL_REQUESTS.arn(self.account, self.settings), {})

    def ask(self, kind, verb, identity=None, missing=False):
        if verb == "list":
            documents = [each for (stored, _), each in self.documents.items() if stored == kind]
            return {"documents": documents} | ({"permissions": list(map(permission, documents))} if kind == "grant" else {})
        return {"document": copy.deepcopy(self.documents[kind, identity])} if (kind, identity) in self.documents else None

    def change(self, _, kind, verb, identity, *__, document=None):
        if verb == "delete":
            del self.documents[kind, identity]
        elif document["spec"]["person"] in self.held:
            return False
        else:
            self.documents[kind, document["id"]] = document
        return True

    def connect(self):
        iam = {"find": lambda *_: None, "permit": lambda *_: None, "remove": lambda _, __, name: self.trust.pop(name),
               "provide": lambda _, __, name, trust: self.trust.update({name: json.loads(trust)["Statement"][0]["Condition"]})}
        with mock.patch.multiple(ci_roles.roles, **iam), mock.patch.object(repositories.release_bucket, "encryption", lambda *_: {}):
            return repositories.Connector(self.account, self.settings, self, self.journal, self.release, "api", self.workspaces).connect_all()

    def may(self, job):
        return {place: each["spec"]["actions"] for each in ci_roles.stored_grants(self, job) for place in each["spec"]["workspaces"]}

    def warnings(self):
        return list(ci_warnings.about_grants(self, self.settings, self.journal, self.workspaces))


@pytest.fixture
def one(tmp_path):
    return Installation(tmp_path)


def test_each_branch_has_a_role_for_its_own_workspaces_until_it_has_none(one):
    assert one.connect() == one.warnings() == []
    assert one.may(PULL_REQUESTS) == dict.fromkeys(["production", "staging"], ["read", "plan-pull-request"])
    assert one.may(MAIN) == {"production": ["read", "report-push"], "staging": ["read"]}
    assert one.may(STAGING) == {"production": ["read"], "staging": ["read", "report-push"]}
    issuer = "token.actions.githubusercontent.com"
    assert one.trust[STAGING.role(one.settings)] == {
        "StringEquals": {f"{issuer}:aud": "sts.amazonaws.com", f"{issuer}:sub": "repo:acme/shop:ref:refs/heads/env/staging"}}

    one.workspaces.pop()
    assert one.connect() == []
    assert (one.may(STAGING), list(one.downloaded), len(one.trust)) == ({}, ["main"], 2)
    one.settings.repositories.clear()
    assert one.connect() == [] and one.documents == one.trust == {}


def test_the_shared_role_of_an_older_release_loses_propose_also_while_a_second_administrator_is_asked(one):
    shared = {"person": PULL_REQUESTS.bot, "workspaces": ["production", "staging"], "actions": ["read", "propose", "read-outputs"]}
    one.documents["principal", PULL_REQUESTS.bot] = {"id": PULL_REQUESTS.bot, "spec": {"person": PULL_REQUESTS.bot, "bot": True, "iam": [{"role": "ci"}]}}
    one.documents["grant", f"{PULL_REQUESTS.bot}-1"] = {"id": f"{PULL_REQUESTS.bot}-1", "spec": shared}
    one.journal.write({f"repository/{NAME}": one.settings.repositories[NAME] | {"branches": ["env/staging", "main"], "workspaces": shared["workspaces"]}})
    assert len(one.warnings()) == 1

    one.held = {MAIN.bot}
    assert one.connect() == [NAME] and one.warnings() == []
    assert one.may(PULL_REQUESTS)["production"] == ["read", "read-outputs", "plan-pull-request"]

    one.held.clear()
    assert one.connect() == one.warnings() == []
    assert [one.may(job)["production"][1:] for job in (PULL_REQUESTS, MAIN)] == [["read-outputs", "plan-pull-request"], ["read-outputs", "report-push"]]


@pytest.mark.parametrize(("is_bot", "grant", "warns"), [
    (True, {"person": "own", "workspaces": ["*"]}, True), (True, {"group": "bots", "namespaces": ["shop"]}, True),
    (True, {"person": "own", "workspaces": ["other"]}, False), (False, {"person": "own", "workspaces": ["*"]}, False),
    (True, {"person": "own", "workspaces": ["*"], "actions": ["plan-pull-request"]}, False)])
def test_a_hand_made_role_that_can_propose_gets_a_warning(one, is_bot, grant, warns):
    specs = {"principal": {"person": "own", "bot": is_bot, "iam": [{"role": "own"}]}, "group": {"members": ["own"]}, "grant": {"actions": ["propose"], **grant}}
    one.documents = {(kind, "bots"): {"id": "bots", "spec": spec} for kind, spec in specs.items()}
    assert len(one.warnings()) == warns


def test_a_job_can_decrypt_only_its_download_and_only_through_s3():
    reading, decrypting = json.loads(ci_roles.download_policy(SimpleNamespace(partition="aws", region="eu-west-1"), "code"))["Statement"]
    assert (reading["Action"], reading["Resource"], decrypting["Action"]) == ("s3:GetObject", "arn:aws:s3:::code/ci/plangate.tar.gz", "kms:Decrypt")
    assert decrypting["Condition"] == {"StringEquals": {"kms:ViaService": "s3.eu-west-1.amazonaws.com",
                                                        "kms:EncryptionContext:aws:s3:arn": [reading["Resource"], "arn:aws:s3:::code"]}}


def test_similar_branches_have_different_roles_whose_names_are_no_longer_than_a_repositorys():
    bots = {Job(NAME, branch).bot for branch in (None, "a/b", "a-b", "A-b", "x" * 200, "x" * 201)}
    assert len(bots) == 6 and max(map(len, bots)) == len(Job(NAME + "x" * 200).bot)


@pytest.mark.parametrize(("variables", "changes"), [
    ({"GITHUB_REF": "refs/heads/main"}, True), ({"GITHUB_REF": "refs/tags/main"}, False), ({"GITHUB_REF": "refs/pull/1/merge"}, False),
    ({"GITHUB_REF": "refs/heads/main", "GITHUB_EVENT_NAME": "pull_request_target"}, False), ({"GITHUB_REF": "refs/heads/main", "PLANGATE_ROLE": "own"}, False),
    ({"GITLAB_CI": "true", "CI_COMMIT_BRANCH": "main"}, True), ({"GITLAB_CI": "true", "CI_COMMIT_REF_NAME": "main"}, False)])
def test_only_the_job_of_a_tracked_branch_changes_its_role(tmp_path, variables, changes):
    (tmp_path / "roles.json").write_text(json.dumps({"named": {"main": "of main"}}))
    with mock.patch.dict("os.environ", {"PLANGATE_ROLE": "named", **variables}, clear=True):
        assert install.role_of_branch(tmp_path / "roles.json") == ({"PLANGATE_ROLE": "of main"} if changes else {})

"""The life of the configuration `orders`. The tests are its steps, in their order; what an apply did is read from the emulator."""

import concurrent.futures
import io
import json
import pathlib
import re
import secrets
import shutil
import urllib.request
import zipfile

import pytest

from local.search import Search
from local.stack import ACCOUNT
from tests.real import views
from tests.real.newcomer import engine

BUCKET, LOGS = f"orders-receipts-{ACCOUNT}", "/aws/lambda/orders-worker"


class Story:
    def __init__(self, newcomer, folder):
        self.newcomer, self.folder, self.aws = newcomer, folder, newcomer.stack.client
        self.search, self.secrets = Search(newcomer.stack), [f"mail-{secrets.token_hex(12)}"]
        # By step: the engine's view of the plan, and ours.
        self.views = {}
        self.aws("ssm").put_parameter(Name="/mail/token", Type="SecureString", Value=self.secrets[0])
        shutil.copytree(pathlib.Path(__file__).with_name("orders"), folder)
        newcomer.add(folder, "orders/payments")
        # The engine needs its providers to show a plan, and the proposed folder has no lock file.
        self.initialised = shutil.copytree(folder, folder.with_name("initialised"))
        engine(self.initialised, "init", "-backend=false", f"-plugin-dir={newcomer.mirror}")

    def apply(self, step, *options):
        """Proposes, reads in every form and approves; gives what the approver has read."""
        run = self.newcomer.propose(self.folder, *options)
        ours = self.newcomer.plangate("bob", "show", run)
        self.newcomer.plangate("bob", "show", run, "--markdown")
        self.newcomer.plangate("bob", "show", run, "--html", self.newcomer.stack.directory / f"{step}.html")
        with concurrent.futures.ThreadPoolExecutor() as meanwhile:
            theirs = meanwhile.submit(engine, self.initialised, "show", "-no-color", self.newcomer.plan_file(self.folder, run))
            self.newcomer.approve(run)
        self.views[step] = theirs.result(), ours
        for phase in ("plan", "apply"):
            self.newcomer.plangate("bob", "log", run, phase)
        return ours

    def edit(self, name, old, new):
        path = self.folder / name
        path.write_text(path.read_text().replace(old, new))

    def group(self):
        return self.aws("ec2").describe_security_groups(Filters=[{"Name": "group-name", "Values": ["orders-web"]}])["SecurityGroups"][0]

    def ingress(self):
        return {rule["FromPort"]: rule["IpRanges"][0]["CidrIp"] for rule in self.group()["IpPermissions"]}

    def retention(self):
        return self.aws("logs").describe_log_groups(logGroupNamePrefix=LOGS)["logGroups"][0]["retentionInDays"]

    def existing(self):
        """Of each kind of resource, whether the configuration's exists."""
        kms = self.aws("kms")
        keys = [kms.describe_key(KeyId=key["KeyId"])["KeyMetadata"] for key in kms.list_keys()["Keys"]]
        return {
            "network": any(vpc["CidrBlock"] == "10.20.0.0/16" for vpc in self.aws("ec2").describe_vpcs()["Vpcs"]),
            "bucket": any(bucket["Name"] == BUCKET for bucket in self.aws("s3").list_buckets()["Buckets"]),
            "roles": any(role["RoleName"].startswith("orders-") for role in self.aws("iam").list_roles()["Roles"]),
            "queue": bool(self.aws("sqs").list_queues(QueueNamePrefix="orders").get("QueueUrls")),
            "key": any(key["Description"] == "Messages and secrets of orders" and key["KeyState"] == "Enabled" for key in keys),
            "table": "orders" in self.aws("dynamodb").list_tables()["TableNames"],
            "secret": bool(self.aws("secretsmanager").list_secrets()["SecretList"]),
            "function": any(function["FunctionName"] == "orders-worker" for function in self.aws("lambda").list_functions()["Functions"]),
        }


@pytest.fixture(scope="module")
def story(newcomer, tmp_path_factory):
    return Story(newcomer, tmp_path_factory.mktemp("story") / "orders")


def test_it_is_created(story):
    story.apply("create")
    assert all(story.existing().values()), story.existing()
    assert "role/orders-accounting" in story.aws("s3").get_bucket_policy(Bucket=BUCKET)["Policy"]
    assert story.aws("lambda").get_function_configuration(FunctionName="orders-worker")["Environment"]["Variables"]["MAIL_TOKEN"] == story.secrets[0]
    story.secrets.append(json.loads(story.aws("secretsmanager").get_secret_value(SecretId="orders/payments")["SecretString"])["token"])


def test_the_next_plan_has_no_changes(story, newcomer):
    assert newcomer.record(newcomer.propose(story.folder, expect=0))["status"] == "no_changes"


def test_a_small_change_is_applied(story):
    story.edit("roles.tf", '"dynamodb:PutItem"', '"dynamodb:PutItem", "dynamodb:DeleteTable"')
    story.edit("network.tf", "10.99.0.0/24", "0.0.0.0/0")
    story.edit("main.tf", "checkout", "payments")
    story.edit("function.tf", "= 30", "= 90")
    story.edit("src/worker.py", "received", "accepted")
    story.apply("change")
    policy = story.aws("iam").get_role_policy(RoleName="orders-worker", PolicyName="table")["PolicyDocument"]
    assert "dynamodb:DeleteTable" in policy["Statement"][0]["Action"]
    assert (story.ingress(), story.retention()) == ({22: "0.0.0.0/0", 443: "0.0.0.0/0"}, 90)
    assert {"Key": "Team", "Value": "payments"} in story.aws("s3").get_bucket_tagging(Bucket=BUCKET)["TagSet"]
    with urllib.request.urlopen(story.aws("lambda").get_function(FunctionName="orders-worker")["Code"]["Location"]) as code:
        assert b"accepted" in zipfile.ZipFile(io.BytesIO(code.read())).read("worker.py")


def test_drift_is_shown_and_undone(story):
    rule = {"IpProtocol": "tcp", "FromPort": 3389, "ToPort": 3389, "IpRanges": [{"CidrIp": "0.0.0.0/0"}]}
    story.aws("ec2").authorize_security_group_ingress(GroupId=story.group()["GroupId"], IpPermissions=[rule])
    story.aws("logs").put_retention_policy(logGroupName=LOGS, retentionInDays=1)
    drift = story.apply("drift").partition("Changed outside of the configuration")[2]
    assert "3389" in drift and "90 -> 1" in drift
    assert (set(story.ingress()), story.retention()) == ({22, 443}, 90)


def test_it_is_destroyed(story):
    story.apply("destroy", "--destroy")
    assert not any(story.existing().values()), story.existing()


@pytest.mark.parametrize("step", ["create", "change", "drift", "destroy"])
def test_each_change_that_the_engine_prints_is_in_our_view(story, step):
    theirs, ours = story.views[step]
    assert views.missing(theirs, ours) == [], ours


@pytest.mark.parametrize(("step", "old", "new", "noticed"), [
    ("create", "10.20.1.0/24", "10.20.0.0/24", 'aws_subnet.public[1]: + cidr_block = "10.20.1.0/24"'),
    ("create", "(expected)", "", "aws_iam_role_policy.worker: + policy = (known after apply"),
    ("change", "30 -> 90", "90 -> 30", "outputs: + retention_days = 90"),
    ("change", "10.99.0.0/24", "", 'aws_security_group.web: - cidr_blocks = "10.99.0.0/24"'),
    ("drift", "from_port", "port", "aws_security_group.web: - from_port = 3389"),
    ("destroy", "aws_vpc.main", "aws_vpc.other", "aws_vpc.main: destroyed"),
])
def test_the_comparison_notices_a_wrong_view(story, step, old, new, noticed):
    theirs, ours = story.views[step]
    assert noticed in views.missing(theirs, ours.replace(old, new))


def test_secrets_are_only_in_states_and_plans(story, newcomer):
    with urllib.request.urlopen(json.loads((newcomer.stack.directory / "gate.json").read_text())["slack"]) as page:
        slack = page.read()
    assert b"orders" in slack and len(story.secrets) == 2
    sealed = re.compile(r"s3://plangate-ws-[^/]+/(state|artifacts)/\S+|s3://[^/]+/documents/ws-\S+|ssm:///mail/token")
    for places in story.search.places(story.secrets, [*newcomer.printed, ("Slack", slack)]).values():
        assert any("/state/" in place for place in places), "the search finds it where it is"
        assert [place for place in places if not sealed.fullmatch(place)] == []


def test_the_provider_has_asked_nobody_but_the_emulator(story, newcomer):
    assert story.views and newcomer.refused_hosts() == set()

"""The life of the configuration `secrets`: no surface has a secret, and our view has everything else that the engine prints."""

import base64
import gzip
import hashlib
import json
import pathlib
import re
import secrets
import shutil
import urllib.request

import pytest

from local import play
from local.search import Search
from local.stack import ROOT
from tests.real import views
from tests.real.newcomer import engine

STEPS = ["create", "edit", "rotate", "remove", "destroy"]
# What the engine prints and we do not, although it has no secret: a pattern for the line of `views.missing`, and the reason.
EXCEPTIONS = {
    r"random_id\.session: - (b64_std|b64_url|dec|id) = ": "another spelling of a secret",
    r"aws_s3_object\.settings: - etag = ": "the digest of a text with a secret",
    r".* = \(known after apply$": "an attribute with a secret before the change is hidden on both sides",
    r".* = \(sensitive value$": "the engine prints no value either, and we say in other words that it changes",
}


class Story:
    def __init__(self, newcomer, folder):
        self.newcomer, self.folder, self.aws = newcomer, folder, newcomer.stack.client
        self.search, self.secrets = Search(newcomer.stack), []
        # Other spellings and digests of them.
        self.derived = []
        # By step: the engine's view of the plan, and ours.
        self.views = {}
        # By step: the findings and the redacted plan of the run, and those of `plangate review`.
        self.reviews = {}
        shutil.copytree(pathlib.Path(__file__).with_name("secrets"), folder)
        self.literal = "LITERAL"
        newcomer.add(folder, reads=("arn:aws:s3:::*",))
        self.workspace = self.document()
        self.agent_key = f"/plangate/{self.workspace['id']}/agent_key"
        self.renew_secrets()
        self.set_secrets([{"variable": "agent_key", "parameter": self.agent_key}])
        self.initialised = shutil.copytree(folder, folder.with_name("initialised"))
        engine(self.initialised, "init", "-backend=false", f"-plugin-dir={newcomer.mirror}")

    def set_secrets(self, references):
        current = self.document()
        wanted = {name: current[name] for name in ("id", "namespace", "owner", "etag")} | {"spec": {**current["spec"], "secrets": references}}
        play.plangate(play.running(), "workspace", "put", "-", stdin=json.dumps(wanted))

    def document(self):
        return next(one for one in play.plangate(play.running(), "workspace", "list")["documents"] if one["spec"]["name"] == self.folder.name)

    def renew_secrets(self):
        # Only letters, so that nothing but its source tells that it is a secret.
        key, external_id, literal = ("planted" + "".join(secrets.choice("ghijklmnop") for _ in range(16)) for _ in range(3))
        self.aws("ssm").put_parameter(Name=self.agent_key, Type="SecureString", Value=key, KeyId=self.workspace["spec"]["sealed_key"], Overwrite=True)
        self.aws("ssm").put_parameter(Name="/vendor/external-id", Type="SecureString", Value=external_id, Overwrite=True)
        self.edit(self.literal, literal)
        self.literal = literal
        self.secrets += [key, external_id, literal]

    def learn_generated_secrets(self):
        session = self.aws("ssm").get_parameter(Name="/shop/session", WithDecryption=True)["Parameter"]["Value"]
        version = self.aws("ec2").describe_launch_template_versions(LaunchTemplateName="node", Versions=["$Latest"])["LaunchTemplateVersions"][0]
        password = re.search(r"/opt/join (\w+)", script(version["LaunchTemplateData"]["UserData"]))[1]
        settings = self.aws("s3").get_object(Bucket="shop-uploads", Key="settings.json")["Body"].read()
        self.secrets += [session, password]
        self.derived += [base64.urlsafe_b64encode(bytes.fromhex(session)).decode(), str(int(session, 16)),
                         hashlib.md5(settings, usedforsecurity=False).hexdigest()]

    def edit(self, old, new):
        path = self.folder / "main.tf"
        assert old in path.read_text()
        path.write_text(path.read_text().replace(old, new))

    def apply(self, step, *options):
        """Proposes, reads in every form and approves; gives what the approver has read."""
        run = self.newcomer.propose(self.folder, *options)
        ours = self.newcomer.plangate("bob", "show", run)
        self.newcomer.plangate("bob", "show", run, "--markdown")
        self.newcomer.plangate("bob", "show", run, "--html", self.newcomer.stack.directory / f"{step}.html")
        self.views[step] = engine(self.initialised, "show", "-no-color", self.newcomer.plan_file(self.folder, run)), ours
        # The other steps have former workspace secrets, which only an installation knows.
        if step in ("create", "edit", "destroy"):
            self.review(step, run)
        self.newcomer.approve(run)
        for phase in ("plan", "apply"):
            self.newcomer.plangate("bob", "log", run, phase)
        return " ".join(ours.split())

    def review(self, step, run):
        shutil.copy(self.folder / "main.tf", self.initialised)
        shown = json.loads(self.newcomer.plangate("bob", "show", run, "--json"))
        plan = json.loads(engine(self.initialised, "show", "-json", self.newcomer.plan_file(self.folder, run)))
        # Only an installation knows that this variable is a secret.
        plan["configuration"]["root_module"].get("variables", {}).get("agent_key", {})["sensitive"] = True
        (self.initialised / "plan.json").write_text(json.dumps(plan))

        review = self.newcomer.plangate("bob", "review", self.initialised / "plan.json", "--json", "--policy", ROOT / "examples/policy.json")
        self.reviews[step] = shown, json.loads(review)["plans"][0]
        # The search for secrets also covers this output.
        self.newcomer.plangate("bob", "review", (self.initialised / "plan.json").rename(self.folder.with_name("bare.json")))


def script(user_data):
    return gzip.decompress(base64.b64decode(user_data)).decode()


@pytest.fixture(scope="module")
def story(newcomer, tmp_path_factory):
    return Story(newcomer, tmp_path_factory.mktemp("story") / "secrets")


def test_it_is_created_and_publishes_only_the_output_without_a_secret(story, newcomer):
    shown = story.apply("create")
    story.learn_generated_secrets()
    assert "is written in plain text" in shown and "aws_cloudwatch_event_rule.nightly (tags.SENTRY_AUTH_TOKEN)" in shown
    assert "+ yum install -y agent" in shown
    assert "outputs: 1 published, 1 withheld" in newcomer.printed[-1][1].decode()


def test_an_edit_beside_the_secrets_can_be_read(story):
    story.edit("install -y agent", "install -y git")
    story.edit("shop-uploads/public/*", "shop-uploads/*")
    story.edit('"info"', '"debug"')
    shown = story.apply("edit")
    assert "- yum install -y agent + yum install -y git" in shown
    assert "is redacted" not in shown and "are redacted" not in shown and "credential" not in shown


def test_a_rotation_says_what_cannot_be_read(story):
    story.renew_secrets()
    story.edit('"first"', '"second"')
    shown = story.apply("rotate")
    story.learn_generated_secrets()
    assert "changes are redacted" in shown and "everything" not in shown
    # The checks grade the hidden trust policy, so it is named as redacted, and no longer as unreviewable.
    assert "aws_iam_role.vendor (assume_role_policy)" in shown and "is redacted and cannot be reviewed: aws_iam_role.vendor" not in shown


def test_a_secret_leaves_the_configuration(story):
    story.edit('variable "agent_key" {}', "")
    story.edit("${var.agent_key}", "$(fetch agent)")
    story.set_secrets([])
    assert "yum install -y git - (sensitive value) + /opt/install-agent $(fetch agent)" in story.apply("remove")


def test_it_is_destroyed(story):
    story.apply("destroy", "--destroy")


def test_each_change_that_the_engine_prints_is_in_our_view_or_has_a_secret(story):
    lacking = []
    for step in STEPS:
        theirs, ours = story.views[step]
        missing = views.missing(theirs, ours)
        scripts = {line: script(encoded[1]) for line in missing if (encoded := re.search(r'"(H4sI[^"]+)"', line))}
        for line in missing:
            text = scripts.get(line, line)
            # A script is shown as a difference, without the lines that the other side has too.
            other_side = [row for other, rows in scripts.items() if other != line and other.split(":")[0] == line.split(":")[0] for row in rows.splitlines()]
            is_decoded = line in scripts and all(row.strip() in ours for row in text.splitlines() if row not in other_side)
            if not is_decoded and not any(secret in text for secret in story.secrets):
                lacking.append(line)
    assert [line for line in lacking if not any(re.match(pattern, line) for pattern in EXCEPTIONS)] == []
    assert [pattern for pattern in EXCEPTIONS if not any(re.match(pattern, line) for line in lacking)] == []


@pytest.mark.parametrize("step", ["create", "edit", "destroy"])
def test_a_review_has_the_findings_and_the_redaction_of_the_run(story, step):
    shown, review = story.reviews[step]
    assert review["records"] == [finding for finding in shown["run"]["guardrails"]["findings"] if not finding["reason"].startswith("provider-")]
    ours, theirs = review["projection"], shown["whole_projection"]["projection"]
    assert ours["outputs"] == theirs["outputs"]
    for reviewed, stored in zip(ours["resources"], theirs["resources"], strict=True):
        # Without the record of the last apply, a review also redacts the lines that user data loses.
        if step != "create":
            for resource in (reviewed, stored):
                resource["attributes"] = {path: value for path, value in resource["attributes"].items() if not path.startswith("user_data")}
        assert reviewed["attributes"] == stored["attributes"], reviewed["address"]


def test_secrets_are_only_in_states_and_plans(story, newcomer):
    with urllib.request.urlopen(json.loads((newcomer.stack.directory / "gate.json").read_text())["slack"]) as page:
        slack = page.read()
    assert b"aws_launch_template.agent" in slack and len(set(story.secrets)) == 10
    sealed = r"s3://plangate-ws-[^/]+/(state/terraform.tfstate|artifacts/)\S*|s3://[^/]+/(documents|bundles)/ws-\S+"
    own = r"ssm:///\S+|s3://shop-uploads/.*"
    for secret, places in story.search.places(story.secrets + story.derived, [*newcomer.printed, ("Slack", slack)]).items():
        assert any("/state/" in place for place in places), f"the search finds {secret} where it is"
        assert [place for place in places if not re.fullmatch(f"{sealed}|{own}", place)] == [], secret

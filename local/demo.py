"""Shows a dangerous pull request from its comment to its apply in a local sandbox: `make demo`. With `ALL=1`, more chapters follow.

Everything in it is real but AWS, GitHub, Slack and one recorded plan: the functions, the state machine, the templates, the runner, the engine, the command line tool, and
IAM, under which a proposer, an approver and an administrator act, each with a role of their own. Each step is checked; the story
ends with exit code 0 only if all was as told.
"""

import argparse
import contextlib
import functools
import json
import os
import secrets
import shlex
import shutil
import signal
import subprocess
import sys
import threading
import time

from . import defaults, deploy, git_repository, recorded, shop
from .demo_pull_requests import SECONDS, NotAsTold, PullRequestChapters, digest
from .github import GitHub
from .search import Search
from .slack import TEAM, Slack
from .stack import ROOT, Stack, StackError, wait_for

WAITS, REFUSED, FAILED = 8, 3, 4  # exit codes of the command line tool
AUTO_APPROVAL = {"automatic_approval": True, "reviewer": {"binding": "rules"}}


class Narrator:
    """Prints what a reader sees: chapters, commands with their output, what was checked."""

    def __init__(self):
        self.colour = sys.stdout.isatty() and "NO_COLOR" not in os.environ and os.environ.get("TERM") != "dumb"
        self._chapter = 0

    def _paint(self, code, text):
        return f"\x1b[{code}m{text}\x1b[0m" if self.colour else text

    def _print(self, text=""):
        print(text.rstrip(), flush=True)

    def title(self, text, *lines):
        self._print(self._paint("1", text))
        for line in lines:
            self._print(line)

    def chapter(self, title, *lines):
        self._chapter += 1
        self._print()
        self._print(self._paint("1", f"{self._chapter}. {title}"))
        self.tell(*lines)

    def part(self, title):
        self._print()
        self._print(self._paint("1", title))

    def tell(self, *lines):
        for line in lines:
            self._print(f"   {line}")

    def command(self, who, text):
        self._print()
        self._print(f"   {self._paint('36', f'{who}$')} {self._paint('1', text)}")

    def output(self, line):
        self._print(f"   {self._paint('2', '|')} {line}")

    def good(self, text):
        self._print(f"   {self._paint('32', 'ok')} {text}")

    def bad(self, what, text):
        sys.stdout.flush()
        print(f"\n{self._paint('31', what)} {text}", file=sys.stderr, flush=True)


class Person:
    """Somebody with an IAM role of their own, at a terminal of their own."""

    def __init__(self, story, name, session, job=None, variables=()):
        self.story, self.name, self._session, self._job, self._variables = story, name, session, job, dict(variables)

    def does(self, *arguments, expect=0):
        """Runs a command and shows it with its output as it comes; gives the output. It must end with the exit code `expect`."""
        self.story.narrator.command(self.name, f"plangate {shlex.join(arguments)}")
        process = self._start(arguments, stderr=subprocess.STDOUT)
        lines = []
        with process, self._killed_after(process):
            for line in process.stdout:
                lines.append(line)
                self.story.narrator.output(line.rstrip("\n"))
        return self._ended(arguments, process, "".join(lines), expect)

    def asks(self, *arguments, expect=0):
        """Runs a command with --json, not shown: for checking. Gives the answer."""
        process = self._start(("--json", *arguments), stderr=subprocess.PIPE)
        with process, self._killed_after(process):
            out, err = process.communicate()
        self.story.heard(self.name, err)
        return json.loads(self._ended(arguments, process, out, expect, err))

    def _start(self, arguments, stderr):
        go_on()
        environment = {"PATH": os.defpath, "HOME": str(self.story.folder), **self.story.gate.environment(self._session), **self._variables}
        folder = self.story.folder
        if self._job:
            folder, environment = self._job.checkout, {**environment, **self._job.variables}
        return subprocess.Popen(
            [self.story.program, *arguments], cwd=folder, env=environment, text=True,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=stderr)

    @contextlib.contextmanager
    def _killed_after(self, process):
        """Ends the command after two minutes, or when the story is broken off."""
        timer = threading.Timer(SECONDS, process.kill)
        timer.start()
        try:
            yield
        except BaseException:
            process.kill()
            raise
        finally:
            timer.cancel()

    def _ended(self, arguments, process, text, expect, more=""):
        self.story.heard(f"{self.name}$ plangate {' '.join(arguments)}", text)
        if process.returncode != expect:
            raise NotAsTold(f"`plangate {' '.join(arguments)}` ended with exit code {process.returncode}, not {expect}\n{more}".rstrip())
        return text


class Story:
    """The stack, the people, and the chapters."""

    def __init__(self, narrator, stack, folder, profile, slack, github):
        self.narrator, self.stack, self.folder, self.slack, self.github = narrator, stack, folder, slack, github
        self.program, self._profile = str(deploy.binary("plangate", profile)), profile
        self._heard = []

    def heard(self, place, text):
        """Notes what somebody was told: the last chapter searches it."""
        self._heard.append((f"what was said to {place}", text.encode()))

    def check(self, holds, text):
        """A step of the story: as told, or its end."""
        go_on()
        if not holds:
            raise NotAsTold(text)
        self.narrator.good(text)

    def tell(self, everything):
        """The story, and with `everything` the further chapters."""
        self.install()
        self.pull_requests.open_the_shop()
        run, version, state = self.pull_requests.lose_the_table()
        if everything:
            self.pull_requests.add_a_queue()
            self.pull_requests.change_the_banner()
            self.move_the_state()
            self.verify_the_audit()
            self.find_an_overwrite()
            self.read_the_record(run, version, state)
            self.change_the_secret()
            self.propose_again()
            self.find_a_variant()
            self.search_everywhere()

    # -- set-up ---------------------------------------------------------------------------------------------------

    def install(self):
        tell = self.narrator.tell
        self.narrator.part("Setup")
        tell("installing plangate with the workspace `shop`, which takes about half a minute")
        self.gate = deploy.deploy_gate(self.stack, self._profile, engine=recorded.replaying(self.stack, deploy.find_engine()), say=lambda _: None,
                                       slack=self.slack, github=self.github, settings=defaults.PARAMETERS)
        self.github.connect(self.gate.api)
        self.administrator = Person(self, "administrator", self.gate.admin())
        self.alice, self.bob = (Person(self, name, self.gate.person(name)) for name in shop.PEOPLE)
        self.workspace = self.administrator.asks("workspace", "new-id")["id"]
        # From here on everything is new, and so are the passwords.
        self._search = Search(self.stack)
        self.first_secret, self.second_secret = (f"sesame-{secrets.token_hex(12)}" for _ in range(2))
        self.outputs = self.gate.workspace(self.workspace, **defaults.ROLES)
        self.bucket = self.outputs["StateBucket"]
        self.gate.secret(self.outputs, "database_password", self.first_secret)
        for kind, identity, spec in shop.documents(self.gate, self.workspace, self.outputs, self.github, **AUTO_APPROVAL):
            document = {"kind": kind, "id": identity, "namespace": "demo", "owner": "administrator", "spec": spec}
            (self.folder / f"{kind}-{identity}.json").write_text(json.dumps(document, indent=2) + "\n")
            self.administrator.asks(kind, "put", f"{kind}-{identity}.json")
        self.pull_requests = PullRequestChapters(self, functools.partial(Person, self))
        tell(*defaults.announcement("routine changes are auto-approved (`automatic_approval`, `reviewer`)"))

    def git(self, *arguments):
        identity = ("-c", "user.name=alice", "-c", "user.email=alice@example.com")
        subprocess.run(["git", *identity, *arguments], cwd=self.folder / "shop", env=git_repository.ENVIRONMENT, check=True)

    def commit(self, message, *replacements):
        """Alice commits her folder, after these replacements in main.tf."""
        path = self.folder / "shop" / "main.tf"
        for old, new in replacements:
            path.write_text(path.read_text().replace(old, new))
        self.git("add", "--all")
        self.git("commit", "--quiet", "--message", message)
        self.narrator.command("alice", f"git commit -m {shlex.quote(message)}")

    def propose_quietly(self):
        """Gives the record of a run that waits for approval."""
        self.alice.asks("propose", "shop", "--workspace", "shop", "--watch", expect=WAITS)
        return self.last_run()

    # -- the chapters ---------------------------------------------------------------------------------------------

    def verify_the_audit(self):
        self.narrator.chapter("An auditor verifies the audit log", "The auditor's commands read the recorded events directly, without plangate's API.")
        session = self.gate.person("auditor")
        self.stack.client("iam").attach_role_policy(RoleName="auditor", PolicyArn=self.gate.outputs["AuditorPolicyArn"])
        auditor = Person(self, "auditor", session, variables={"AWS_ENDPOINT_URL": self.stack.endpoint, "PLANGATE_ARCHIVE": self.gate.outputs["ArchiveBucket"]})
        wait_for(lambda: auditor.asks("audit", "verify")["pending"] == 0, SECONDS, "the archive")
        self.stack.client("lambda").invoke(FunctionName=self.gate.outputs["WitnessFunctionArn"])  # as its schedule does each hour
        auditor.does("audit", "verify")
        rows = auditor.asks("audit", "report")["decisions"]
        self.narrator.tell("", "(`plangate audit report` has these approvals, the first from the setup)")
        for row in rows:
            approval = "auto-approved" if row["decided_by"] == "automatic" else f"approved by {row['decided_by']}"
            self.narrator.output(f"{row['run']}  {approval:<16} {row['result']}")
        self.check([(row["decided_by"], row["result"]) for row in rows] == [
            ("bob", "applied"), ("bob", "applied"), ("bob", "applied"), ("automatic", "applied"), ("bob", "failed")], "the report has all five approvals")

    def find_an_overwrite(self):
        self.narrator.chapter("A plan can mislead", "This plan from the real AWS provider shows only `1 to add`, but applying it would remove a Deny statement "
                                                    "from a bucket policy.")
        shutil.copy(ROOT / "examples/second-policy/plan.json", self.folder)
        said = self.alice.does("review", "plan.json")
        self.check("overwrites" in said, "the finding warns the approver about the overwrite")

    def read_the_record(self, run, version_before, state_after):
        self.narrator.chapter("The record of a run", "The record of the dangerous change shows who proposed and approved it, the plan's digest, the versions, "
                                                     "and the state before and after.")
        brief = self.bob.does("show", run["id"], "--no-projection")
        self.check("critical" in brief, "the critical findings are mentioned even without the plan")
        record, state = self.run(run["id"]), json.loads(state_after[0])
        self.check(record["status"] == "applied", "applied")
        self.check(record["proposer"]["person"] == "alice", "proposed by alice, with her merge")
        decision = record["decision"]
        self.check(decision["by"] == {"kind": "slack", "person": "bob", "team": TEAM, "user": self.slack.user("bob")}, "approved by bob, as his user in Slack")
        self.check(decision["projection"] == digest(record) == digest(run), "the approval is for the digest of the plan that bob saw")
        self.check(record["plan"]["artifact"] == run["plan"]["artifact"] and record["plan"]["artifact"]["version_id"], "the plan applied is the plan approved, by digest and version")
        self.check(record["plan"]["engine"] == {"name": self.gate.engine.name, "version": self.gate.engine.version},
                   "planned and applied with the pinned OpenTofu or Terraform version")
        self.check(record["plan"]["caller"] != record["apply"]["caller"], "planned and applied under two different roles")
        after = record["apply"]["state_after"]
        self.check(self.run(self.first_run["id"])["apply"]["state_before"] == {"state": "none"}, "there was no state before the first run")
        self.check(record["apply"]["state_before"]["version_id"] == version_before, "this run started from the state that the previous run left")
        self.check((after["version_id"], after["serial"], after["lineage"]) == (state_after[1], state["serial"], state["lineage"]),
                   "the state recorded after the apply matches the state in the bucket")
        self.narrator.tell("", "The run's audit events form a hash chain, which this command verifies.")
        self.bob.does("audit", run["id"])

    def propose_again(self):
        self.narrator.chapter("Proposed again: no changes", "Alice proposes the same directory again. Nothing would change, so the run needs no approval.")
        before = self.state()[1]
        self.alice.does("propose", "shop", "--workspace", "shop", "--watch")
        self.check(self.last_run()["status"] == "no_changes" and self.state()[1] == before, "the run finished as `no_changes`")

    def find_a_variant(self):
        self.narrator.chapter(
            "A plan with a finding becomes a suggestion without findings",
            "A policy rule requires manual approval for large caches, and specifies a variable that avoids the finding. Alice plans a large cache.")
        example = ROOT / "examples/variants"
        document = json.loads((self.folder / "policy-default.json").read_text())
        document["spec"] |= json.loads((example / "policy.json").read_text())
        (self.folder / "policy-default.json").write_text(json.dumps(document, indent=2) + "\n")
        self.administrator.does("policy", "put", "policy-default.json")
        self.administrator.does("reviewer", "test", "shop")
        shutil.copy(example / "cache.tf", self.folder / "shop")
        (self.folder / "shop" / "terraform.tfvars").write_text('cache_size = "large"\n')
        self.commit("Cache the product pages")
        self.alice.does("propose", "shop", "--workspace", "shop", "--plan-only", "--watch")
        refused = self.last_run()
        self.check(not refused["guardrails"]["eligible"], "this plan would require manual approval")
        self.alice.does("reassemble", refused["id"], "shop", "--write")
        variant = self.last_run()
        self.check(variant["guardrails"]["eligible"] and variant["derived_from"] == refused["id"],
                   "the variant was planned and checked like any other run, and can be auto-approved")
        for name in ("cache.tf", "terraform.tfvars"):
            (self.folder / "shop" / name).unlink()

    def move_the_state(self):
        self.narrator.chapter(
            "A stale plan is not applied", "Alice proposes a new release of the shop. While the run awaits approval, an operator changes the state outside "
                                           "plangate.")
        self.edit_the_folder()
        run = self.propose_quietly()
        content, version = self.state()
        moved = json.loads(content)
        moved["serial"] += 1
        moved_to = self.stack.client("s3").put_object(Bucket=self.bucket, Key=self.outputs["StateKey"], Body=json.dumps(moved, indent=2).encode())["VersionId"]
        self.bob.does("approve", run["id"], "--projection", digest(run), "--watch", expect=FAILED)
        record = self.run(run["id"])
        self.check(record["plan"]["state"]["version_id"] == version != moved_to, "the plan was made from the earlier state")
        self.check(record["failure"]["reason"] == "state-identity-mismatch", "the apply failed with `state-identity-mismatch`")
        self.check(self.state() == (json.dumps(moved, indent=2).encode(), moved_to), "and nothing was changed")

    def edit_the_folder(self):
        """A new image, more replicas, one thing gone: every mark that plans know."""
        path = self.folder / "shop" / "main.tf"
        text = path.read_text()
        text = text.replace('"shop:1.4.2"', '"shop:1.5.0"').replace("replicas = 2", "replicas = 3")
        path.write_text(text[:text.index('resource "terraform_data" "banner"')].rstrip() + "\n")
        self.commit("Release shop 1.5.0, and end the sale")

    def change_the_secret(self):
        self.narrator.chapter(
            "The password is changed",
            "OpenTofu and Terraform copy a sensitive input to the computed `output` without marking it as sensitive, so the plan JSON contains",
            "the old password in plain text. plangate redacts this unmarked copy too.")
        self.gate.secret(self.outputs, "database_password", self.second_secret)
        shown = self.alice.does("propose", "shop", "--workspace", "shop", "--message", "Release shop 1.5.0 with a new password", "--watch", expect=WAITS)
        run = self.last_run()
        text = self.bob.does("show", run["id"])
        self.check(digest(run) in shown and digest(run) in text and "(sensitive" in text, "alice and bob see the same redacted plan, which the digest proves")
        shown += text
        document = self.stack.client("s3").get_object(Bucket=run["plan"]["document"]["bucket"], Key=run["plan"]["document"]["key"])["Body"].read()
        database = next(each["change"] for each in json.loads(document)["resource_changes"] if each["address"] == "terraform_data.database")
        marks = database["before_sensitive"] if isinstance(database["before_sensitive"], dict) else {}
        self.check(database["before"]["output"]["password"] == self.first_secret and not marks.get("output"),
                   "the original plan JSON has the old password, not marked as sensitive")
        self.check(self.first_secret not in shown and self.second_secret not in shown, "the redacted plan has neither the old nor the new password")
        self.check(all(mark in shown for mark in ("~ ", "-/+ ", "- ")), "what is changed, replaced and destroyed is marked `~`, `-/+`, `-`")
        text = self.alice.does("approve", run["id"], "--projection", digest(run), expect=REFUSED)
        self.check("distinct-approver-required" in text and self.run(run["id"])["status"] == "awaiting_approval",
                   "alice cannot approve her own run with the CLI either")
        self.bob.does("approve", run["id"], "--projection", digest(run), "--watch")
        self.check(self.run(run["id"])["status"] == "applied" and self.second_secret.encode() in self.state()[0], "applied: the state has the new password")

    def search_everywhere(self):
        self.narrator.chapter(
            "Where the passwords are", "The demo searches every item, object version, log line, execution, task and file of the sandbox, and every response "
                                       "that",
            "it has received, for both passwords: as they are, escaped, encoded, and inside archives.")
        self._heard += [("what was said in Slack", json.dumps([message.versions, self.slack.told]).encode()) for message in self.slack.messages + self.slack.private]
        self._heard.append(("what GitHub was sent", json.dumps([request.body for request in self.github.server.requests]).encode()))
        found = self._search.places([self.first_secret, self.second_secret], self._heard)
        self.narrator.tell(f"{self._search.looked:,} places were searched, all except Parameter Store, which the passwords come from.")
        exchange = self.gate.outputs["ExchangeBucket"]
        kinds = {"the state": f"s3://{self.bucket}/{self.outputs['StateKey']}", "the plan file": f"s3://{self.bucket}/artifacts/",
                 "the plan JSON": f"s3://{exchange}/documents/{self.workspace}/"}
        for which, secret in (("first", self.first_secret), ("second", self.second_secret)):
            left = found[secret] - {f"ssm://{self.outputs['SecretPrefix']}database_password"}
            self.narrator.tell("", f"The {which} password is in")
            for kind, prefix in kinds.items():
                here = {place for place in left if place.startswith(prefix) and not place.endswith("(metadata)")}
                if not here:
                    raise NotAsTold(f"the {which} password is not in {kind}, where it must be: the search is incomplete")
                for place in sorted(here):
                    self.narrator.tell(f"  {kind:<18} {place}")
                left -= here
            if left:
                raise NotAsTold(f"the {which} password is in {', '.join(sorted(left))}")
            self.narrator.good("and nowhere else")

    # -- looking ---------------------------------------------------------------------------------------------------

    def run(self, identity):
        """A run's record."""
        return self.bob.asks("show", identity, "--no-projection")["run"]

    def last_run(self):
        """The record of the newest run, apart from the check before its apply."""
        runs = self.bob.asks("runs", "--workspace", self.workspace, "--limit", "2")["runs"]
        is_check = runs[-1].get("recheck") == runs[0]["id"]
        return self.run(runs[-1 if is_check else 0]["id"])

    def state(self):
        """The state's bytes and version, read as the stack's root."""
        found = self.stack.client("s3").get_object(Bucket=self.bucket, Key=self.outputs["StateKey"])
        return found["Body"].read(), found["VersionId"]


BROKEN_OFF = threading.Event()


class BrokenOff(BaseException):
    """A signal ends the story. No `KeyboardInterrupt`: one that passes through `exec` of a text, as classes are made, ends the interpreter by
    SIGINT in the end, whoever has caught it."""


def interrupted(*_):
    """A signal that ends the story: what was started is ended too, and only then we."""
    BROKEN_OFF.set()
    raise BrokenOff


def go_on():
    """Ends the story here if a signal came where an exception could not be raised, in a callback of the interpreter's."""
    if BROKEN_OFF.is_set():
        raise BrokenOff


def main():
    """Tells the story; gives the exit code."""
    parser = argparse.ArgumentParser(prog="python -m local.demo", description=__doc__.splitlines()[0])
    parser.add_argument("--profile", default="dev", help="the cargo profile of the binaries")
    parser.add_argument("--all", action="store_true", help="also show auto-approval, a stale plan, the audit, secrets and more")
    arguments = parser.parse_args()
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, interrupted)
    narrator, began = Narrator(), time.monotonic()
    try:
        engine = deploy.find_engine()
        narrator.title(
            "plangate: from a pull request to its apply",
            f"Engine: {engine.name} {engine.version}. AWS: emulated on 127.0.0.1, with IAM enforced. The demo changes nothing outside this repository.")
        with Stack.start(f"demo-{os.getpid()}") as stack:
            # A folder of the stack's, so that it goes when the stack goes.
            folder = stack.directory / "desk"
            folder.mkdir(mode=0o700)
            with Slack() as slack, GitHub(stack.directory / "github") as github:
                Story(narrator, stack, folder, arguments.profile, slack, github).tell(arguments.all)
            narrator.part("The end")
        narrator.tell(f"All checks have passed. The sandbox has been stopped and its files removed. ({time.monotonic() - began:.0f} s)")
        narrator.tell("`make up SAMPLE=1` starts plangate with runs to look at, and for your own changes." + ("" if arguments.all else " `make demo ALL=1` shows ten more chapters."))
        return 0
    except NotAsTold as error:
        narrator.bad("Failed:", error)
        return 1
    except StackError as error:
        narrator.bad("Error:", error)
        return 1
    except BrokenOff:
        narrator.bad("Interrupted:", "all processes that the demo started have been stopped")
        return 130


if __name__ == "__main__":
    sys.exit(main())

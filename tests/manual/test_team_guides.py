"""Plays the runs of docs/guides/propose.md, and the daily work of a team in the other guides."""

import base64
import json
import re
import shutil
import struct
import time

from local.stack import PATIENCE, ROOT, Stack
from tests.manual.examples import Examples
from tests.manual.pages import blocks, excerpt
from tests.manual.steady import NOW

PROPOSE = "plangate propose ../infrastructure/shop --workspace shop --watch"
EVERYTHING = ["read", "read-logs", "read-outputs", "propose", "destroy", "target", "urgent", "approve", "administer"]
MOVED = """\
moved {
  from = terraform_data.banner
  to   = terraform_data.headline
}
"""
GRANT = """\
kind: grant
id: bob-in-payments
namespace: payments
owner: platform-team
spec:
  person: bob
  namespaces: [payments]
  actions: [read, approve]
"""


def run_of(transcript):
    return re.search("run-[0-9a-z]{26}", transcript)[0]


def until(terminal, command, text):
    """Repeats a command until its output has a text."""
    deadline = time.monotonic() + PATIENCE
    while text not in (transcript := terminal.run(command)):
        assert time.monotonic() < deadline, transcript
        time.sleep(0.2)
    return transcript


def put(terminal, kind, document):
    terminal.write({"document.json": json.dumps(document)})
    terminal.output(f"plangate {kind} put document.json")


def change_shop(terminal, fields):
    document = json.loads(terminal.output("plangate workspace get shop --json"))["document"]
    put(terminal, "workspace", {**document, "spec": document["spec"] | fields})


def public_key(number):
    """An Ed25519 key that is always the same: the base point, or its negative."""
    point = bytes.fromhex("58" + "66" * 30 + ("66", "e6")[number])
    return "ssh-ed25519 " + base64.b64encode(b"".join(struct.pack(">I", len(part)) + part for part in (b"ssh-ed25519", point))).decode()


def test_a_team_works_as_the_guides_say(laptop, tmp_path):
    shop = shutil.copytree(ROOT / "examples/shop", tmp_path / "infrastructure/shop")
    alice, bob, administrator, auditor = (laptop.terminal(tmp_path / "plangate", name) for name in ("alice", "bob", "administrator", "auditor"))
    # The rights that the installer gives.
    for person in ("alice", "bob"):
        administrator.output(f"plangate grant delete {person}-in-shop --yes")
        spec = {"person": person, "workspaces": ["*"], "actions": EVERYTHING}
        put(administrator, "grant", {"id": f"{person}-everywhere", "namespace": "platform", "owner": "platform", "spec": spec})

    def edit(old, new):
        text = (shop / "main.tf").read_text()
        assert old in text
        (shop / "main.tf").write_text(text.replace(old, new))

    def approved(transcript):
        bob.output(f"plangate approve {run_of(transcript)} --yes --watch --interval 0.2")
        return run_of(transcript)

    def propose(options="", expect=8):
        return alice.run(f"{PROPOSE}{options} --interval 0.2", expect=expect).replace(" --interval 0.2", "")

    with Examples("team") as examples:
        examples.console("whoami", alice.run("plangate whoami"))
        examples.block("api", "json", json.dumps(json.loads(alice.output("plangate whoami --json")), indent=2))
        first = propose()
        examples.console("status", bob.run("plangate status"))
        approved(first)
        examples.console("first-run", alice.run("plangate runs --workspace shop"))

        change_shop(administrator, json.loads(blocks("guides/reviewer.md", "json")[0])["workspaces"]["shop"])
        edit("Summer sale", "Autumn sale")
        propose(expect=0)
        examples.console("automatic", excerpt(alice.run("plangate show latest"), "  status", "  summary", "  decided"))
        examples.console("report", auditor.run("plangate audit report > report.csv"), auditor.run("cut -d , -f 1-3,6,7,10 report.csv").replace("\ufeff", ""))

        edit("shop:1.4.2", "shop:2.0.0")
        bob.output(f"plangate reject {run_of(propose())} --reason 'not before Monday'")
        examples.console("runs", alice.run("plangate runs"))
        again = propose()
        examples.console("stopped", excerpt(re.sub(r"\(\d{4}-\d\d-\d\d,", f"({NOW:%F},", again), "  HIGH +This may bring back"))
        approved(again)

        edit("Autumn sale", "Winter sale")
        edit("replicas = 2", "replicas = 3")
        partial = propose(" --target terraform_data.banner")
        examples.console("partial", excerpt(partial, "  ~ ", " +~ input", "Partial plan"))
        examples.console("after-partial", excerpt(until(alice, f"plangate show {approved(partial)}", "change left"), "  status", "  confirmation"))

        edit("replicas = 3", "replicas = 2")
        edit('"banner"', '"headline"')
        (shop / "moved.tf").write_text(MOVED)
        examples.given("moved-block", "hcl", MOVED)
        examples.console("moved", excerpt(propose(" --plan-only", expect=0), " +terraform_data.headline", "Plan:"))

        examples.console("freeze", alice.run('plangate freeze shop --reason "incident 17"'))
        alice.output("plangate unfreeze shop --reason resolved")

        a_variant_is_found(examples, alice, shop)
        people_are_listed_as_signers(examples, administrator, Stack.load(laptop.name))
        documents_are_changed(examples, alice)


def a_variant_is_found(examples, alice, shop):
    example = json.loads((ROOT / "examples/variants/policy.json").read_text())
    put(alice, "policy", {"id": "variants", "namespace": "shop", "owner": "platform-team", "spec": example})
    change_shop(alice, {"policy": "variants"})
    shutil.copy(ROOT / "examples/variants/cache.tf", shop)
    (shop / "moved.tf").unlink()
    (shop / "main.tf").write_text((shop / "main.tf").read_text().replace('"headline"', '"banner"'))
    (shop / "terraform.tfvars").write_text('cache_size = "large"\n')
    run = run_of(alice.output(f"{PROPOSE} --plan-only --interval 0.2"))
    examples.console("reassemble", excerpt(alice.run(f"plangate reassemble {run} ../infrastructure/shop"), "trying", "a variant", "  avoids", "[-+@]", "next"))
    change_shop(alice, {"policy": "default", "automatic_approval": False})


def people_are_listed_as_signers(examples, administrator, stack):
    workspace = json.loads(administrator.output("plangate workspace get shop --json"))["document"]["id"]
    keys = " ".join(f"--add '{person}={public_key(number)}'" for number, person in enumerate(("alice", "bob")))
    first = json.loads(administrator.output(f"plangate approvers change list --workspace {workspace} {keys} --json 2>/dev/null"))
    stack.client("ssm").put_parameter(Name=first["parameter"], Type="String", Value=(administrator.folder / first["file"]).read_text())
    reads = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "ssm:GetParameters", "Resource": "*"}]}
    stack.client("iam").put_role_policy(RoleName="administrator", PolicyName="read-lists", PolicyDocument=json.dumps(reads))
    examples.console("signers", administrator.run("plangate approvers show shop"))


def documents_are_changed(examples, alice):
    alice.write({"grant.yaml": GRANT})
    examples.given("grant", "yaml", GRANT)
    examples.console("grant-put", alice.run("plangate grant put grant.yaml"))
    for document in blocks("reference/custom-ci-jobs.md", "yaml"):
        if kind := re.match(r"kind: (\w+)\nid: pipeline", document):
            alice.write({"pipeline.yaml": document})
            alice.output(f"plangate {kind[1]} put pipeline.yaml")

    alice.output("make up REVIEW=1")
    alice.output("plangate config export gate && git init --quiet && git remote add origin https://github.com/acme/platform")
    alice.output("plangate config apply gate --take-over --yes")
    alice.output("echo '  max_changes: {total: 50}' >> gate/play/policies/default.yaml")
    examples.console("config-plan", alice.run("plangate config plan gate"))
    examples.console("second-person", re.sub(r"chg-\w+", "chg-6acb0d59d172ec2c", alice.run("plangate config apply gate --yes", expect=8)))

"""An auditor's quarter: each question has one command, and the auditor's role is enough for all of them."""

import csv
import datetime
import hashlib
import json
import pathlib
import re
import subprocess
import sys
import time
import types
from collections.abc import Iterator
from typing import Any

import pytest
from botocore.exceptions import ClientError

from auditor import Auditor
from gate import gate_of_its_own, wait_until
from local.stack import ACCOUNT, ROOT
from tests.page import chromium
from tests.page.test_page import CONTRAST, PHONE, complaints, search, seen

pytestmark = pytest.mark.xdist_group("quarter")  # it is played once


@pytest.fixture(scope="module")
def world() -> Iterator[Any]:
    """A gate of its own, so that the answers are about nothing else."""
    with gate_of_its_own("quarter") as world:
        yield world
        world.scan_for_secrets()


@pytest.fixture(scope="module")
def auditor(world: Any) -> Auditor:
    return Auditor(world)


def committed(folder: pathlib.Path, message: str) -> str:
    """Makes a folder a repository with one commit; gives its hash."""
    git = ["git", "-C", str(folder), "-c", "user.name=Alice", "-c", "user.email=alice@example.com", "-c", "commit.gpgsign=false"]
    for arguments in (["init"], ["remote", "add", "origin", "https://github.com/acme/shop.git"], ["add", "."], ["commit", "-m", message]):
        subprocess.run([*git, *arguments], check=True, capture_output=True)
    return subprocess.check_output([*git, "rev-parse", "HEAD"], text=True).strip()


def past_second() -> str:
    """The present second, as soon as it is over: no later event has it."""
    second = int(time.time())
    wait_until(lambda: time.time() >= second + 1, "the next second")
    return datetime.datetime.fromtimestamp(second, datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


@pytest.fixture(scope="module")
def quarter(world: Any, auditor: Auditor, tmp_path_factory: pytest.TempPathFactory) -> Any:
    """A workspace is created, changed after a rejection, and moved to another team. A pipeline asks for the grant of that team."""
    folder = tmp_path_factory.mktemp("quarter")
    world.document("policy", "small", {"schema": "plangate.policy.v1", "max_changes": {"total": 3}})
    shop = world.workspace(folder / "shop", policy="small", grants={"alice": ("read", "propose", "urgent")})
    world.document("group", "leads", {"members": ["bob"]})
    world.document("grant", "leads", {"group": "leads", "namespaces": ["tests"], "actions": ["read", "approve"]})
    commit = committed(shop.folder, "Open the shop (#42)")
    created = shop.waiting()
    created.approve()
    created.ended_well("applied")
    shop.edit("Summer sale", "Winter sale")
    rejected = shop.waiting()
    rejected.reject()
    rejected.ended_well("rejected")
    again = world.person("alice").cli("propose", "--again", rejected.id, "--urgent", "The old banner misleads customers")
    urgent = shop.run(again.json["run"]["id"]).wait("awaiting_approval")
    urgent.approve()
    urgent.ended_well("applied")

    world.document("principal", "pipeline", {"person": "pipeline", "bot": True, "iam": [{"account": ACCOUNT, "role": "pipeline"}]})
    limits = {"kinds": ["grant"], "names": ["orders-*"]}
    world.document("grant", "pipeline", {"person": "pipeline", "namespaces": ["orders"], "actions": ["configure"], "limits": limits})
    world.person("olga")
    world.grant("olga", ["*"], ["administer"])
    (folder / "gate").mkdir()
    grant = {"person": "carol", "namespaces": ["orders"], "actions": ["approve"]}
    (folder / "gate/grant.json").write_text(json.dumps({"kind": "grant", "id": "orders-carol", "namespace": "orders", "owner": "olga", "spec": grant}))
    world.stranger("pipeline").cli("config", "apply", folder / "gate", "--source", "github.com/acme/gate", "--on-behalf-of", "alice", "--yes", expect=8)
    change, = world.person("olga").cli("config", "changes").json["changes"]
    world.person("olga").cli("config", "accept", change["id"], "--digest", change["digest"])
    before = past_second()
    world.document("workspace", shop.id, shop.spec, shop.etag, namespace="orders")
    after = past_second()
    auditor.archived()
    auditor.call("Witness")
    day = created.record["proposed_at"][:10]
    return types.SimpleNamespace(
        shop=shop, commit=commit, created=created, rejected=rejected, urgent=urgent, change=change["id"], before=before, after=after, day=day)


def shell(auditor: Auditor, script: str, **variables: str) -> str:
    """The output of commands as the manual has them, with the auditor's role."""
    path = f"{ROOT / 'target/debug'}:{pathlib.Path(sys.executable).parent}:/usr/bin:/bin"
    environment = {"PATH": path, "HOME": "/nonexistent", **auditor.environment, **variables}
    done = subprocess.run(["bash", "-euo", "pipefail", "-c", script], env=environment, capture_output=True, text=True, timeout=120)
    assert done.returncode == 0, done.stderr
    auditor.world.heard(f"auditor$ {script}", done.stdout + done.stderr)
    return done.stdout


def table(auditor: Auditor, arguments: str) -> list[dict[str, str]]:
    return list(csv.DictReader(shell(auditor, f"plangate audit {arguments}").removeprefix("\ufeff").splitlines()))


def test_the_report_has_people_source_findings_and_times(auditor: Auditor, quarter: Any) -> None:
    created, rejected, urgent = rows = table(auditor, f"report --from {quarter.day}")
    for row, run, decision in zip(rows, (quarter.created, quarter.rejected, quarter.urgent), ("approved", "rejected", "approved"), strict=True):
        record = run.record
        assert (row["run"], row["decision"], row["decided_by"], row["proposer"], row["result"]) == (run.id, decision, "bob", "alice", record["status"])
        assert (row["workspace"], row["workspace_name"], row["projection"]) == (quarter.shop.id, quarter.shop.name, run.digest)
        assert (row["apply_began_at"], row["apply_ended_at"]) == ((record["apply"]["ordered_at"], record["ended_at"]) if "apply" in record else ("", ""))
    assert (created["commit"], created["pull_request"], created["reported_by"]) == (quarter.commit, "github.com/acme/shop#42", "proposer")
    assert created["purpose"].startswith("Open the shop") and (created["urgent"], rejected["derived_from"]) == ("", "")
    assert rejected["reported_by"] == "proposer, with uncommitted changes"
    assert (urgent["derived_from"], urgent["urgent"]) == (quarter.rejected.id, "urgent: The old banner misleads customers")
    assert (created["findings"], rejected["findings"]) == ("change-count-exceeded, state-may-exist", "")


def test_the_changes_of_a_resource_are_found_by_its_address_and_its_id(auditor: Auditor, quarter: Any) -> None:
    banner, = (each for each in json.loads(quarter.shop.state()[0])["resources"] if each["name"] == "banner")
    rows = table(auditor, f"report --resource {banner['instances'][0]['attributes']['id']}")
    assert [(row["result"], row["resources"]) for row in rows] == [
        ("applied", "terraform_data.banner (create)"), ("rejected", "terraform_data.banner (update)"), ("applied", "terraform_data.banner (update)")]
    assert [row["run"] for row in table(auditor, "report --resource terraform_data.database")] == [quarter.created.id]


def test_the_approvers_of_a_time_follow_groups_and_namespaces(auditor: Auditor, quarter: Any) -> None:
    for at, expected in ((quarter.before, ("bob", "tests", "leads")), (quarter.after, ("carol", "orders", ""))):
        rows = table(auditor, f"access --at {at} --workspace {quarter.shop.name} --action approve")
        assert [(row["person"], row["namespace"], row["group"]) for row in rows] == [expected]


@pytest.fixture(scope="module")
def folder(auditor: Auditor, quarter: Any, tmp_path_factory: pytest.TempPathFactory) -> pathlib.Path:
    """The evidence of a sample."""
    folder = tmp_path_factory.mktemp("evidence") / "q4"
    assert auditor.cli("evidence", folder, "--sample", 25, "--seed", "audit", "--from", quarter.day).json["evidence"] == 2
    return folder


def test_the_evidence_of_a_sample_verifies_offline(world: Any, auditor: Auditor, quarter: Any, folder: pathlib.Path) -> None:
    verified = auditor.cli("verify", folder, offline=True).json
    assert (verified["findings"], verified["evidence"], verified["pending"]) == ([], 2, 0) and verified["witnesses"] >= 1
    # The first apply has the high finding `state-may-exist`. The urgent run repeats a rejected change, so it is an exception twice.
    exceptions, selected = [quarter.created, quarter.urgent, quarter.urgent], [quarter.created, quarter.urgent]
    assert re.findall(r'href="([^"]+)"', (folder / "index.html").read_text()) == [f"runs/{run.id}.html" for run in exceptions + selected]
    page = (folder / f"runs/{quarter.urgent.id}.html").read_text()
    for part in ("Winter sale", "assumed-role/alice", "assumed-role/bob", "grant leads (group leads)", "misleads customers", "ended applied"):
        assert part in page
    for file in filter(pathlib.Path.is_file, folder.rglob("*")):
        world.heard(f"evidence {file.name}", file.read_text())
    assert auditor.cli("report", folder, offline=True).json == auditor.cli("report").json
    assert auditor.cli("access", folder, "--at", quarter.before, offline=True).json == auditor.cli("access", "--at", quarter.before).json


@pytest.mark.skipif(chromium.PROGRAM is None, reason=chromium.MISSING)
def test_a_browser_leads_from_the_index_of_the_evidence_to_a_change(quarter: Any, folder: pathlib.Path) -> None:
    with chromium.Chromium() as browser:
        def opens(address: str | pathlib.Path) -> None:
            browser.open(address)
            assert browser.evaluate("document.documentElement.scrollWidth") <= PHONE[0], "it scrolls sideways"
            assert browser.evaluate(CONTRAST)[0] >= 4.5 and complaints(browser) == []

        browser.view(*PHONE)
        opens(folder / "index.html")
        linked = (quarter.created, quarter.urgent, quarter.urgent, quarter.created, quarter.urgent)
        assert seen(browser, "a") == [f"{quarter.shop.name}: {run.id}" for run in linked]
        opens(browser.evaluate("document.links[1].href"))
        assert "The old banner misleads customers" in seen(browser, "header dd") and "Events" in seen(browser, "h2")
        assert seen(browser, "main h2") == ["Updates (1)", "1 variable"]
        assert (search(browser, "Winter sale"), seen(browser, "main h2")) == ("1 of 2", ["Updates (1)"])
        assert complaints(browser) == []


def test_the_five_direct_queries_of_the_manual(world: Any, auditor: Auditor, quarter: Any) -> None:
    section = (ROOT / "docs/reference/audit-queries.md").read_text().split("\n## Query DynamoDB and S3\n")[1].split("\n## ")[0]
    runs = (quarter.created, quarter.rejected, quarter.urgent)
    names = {"GATE": world.outputs["Table"], "EXCHANGE": world.outputs["ExchangeBucket"], "WORKSPACE": quarter.shop.id, "RUN": runs[0].id, "DAY": quarter.day}
    events, ended, changes, of_day, digest = (shell(auditor, query, **names).splitlines() for query in re.findall(r"```sh\n(.*?)```", section, re.S))
    assert ["sha256:" + hashlib.sha256(line.encode()).hexdigest() for line in events] == [event["digest"] for event in runs[0].events()]
    assert [line.split("\t")[1:] for line in ended] == [[run.id, run.status] for run in runs]
    assert [line.split("\t")[1:] for line in changes[-3:]] == [
        ["change-held", quarter.change, "pipeline", "alice"], ["change-accepted", quarter.change, "olga", ""],
        ["document-changed", "orders-carol", "pipeline", ""]]
    assert of_day == [run.id for run in runs if run.record["proposed_at"].startswith(quarter.day)]
    assert f"sha256:{digest[0].split()[0]}" == runs[0].digest


def test_the_role_reads_nothing_that_can_hold_a_secret(auditor: Auditor, quarter: Any) -> None:
    record = quarter.created.record
    stored = [record["bundle"], record["plan"]["document"], record["plan"]["artifact"], record["plan"]["log"]]
    for each in [*stored, {"bucket": quarter.shop.bucket, "key": quarter.shop.state_key}]:
        with pytest.raises(ClientError, match="AccessDenied"):
            auditor.session.client("s3").get_object(Bucket=each["bucket"], Key=each["key"])

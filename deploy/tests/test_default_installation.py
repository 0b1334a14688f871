"""From release files and the default answers to an applied merge of 200 resources, which somebody with only Slack and a browser approves before it.

Apart from her choice of sealed states, alice types only commands that plangate has advised, and at the end no advised command is left.
"""

import hashlib
import json
import os
import re
import secrets
import shutil
import subprocess
import urllib.parse

import pytest

import served
from advice import RUN
from clone import Clone
from forms import click_through
from local import deploy
from local.github import GitHub
from local.search import written
from local.slack import TEAM, Slack
from local.stack import PATIENCE, REGION, Stack, wait_for
from team import Team
from test_connect_repository import AGREES, BACKEND, RESOURCE, check_out, written_by_the_installer
from tests.page import chromium

pytestmark = [pytest.mark.stack, pytest.mark.skipif(not shutil.which("gpg"), reason="needs gpg"),
              pytest.mark.skipif(not chromium.PROGRAM, reason=chromium.MISSING)]
PASSWORD, TOKEN = (f"sesame-{secrets.token_hex(12)}" for _ in range(2))
PERMISSION_SET = "Admins"
ALICES_ROLE = f"AWSReservedSSO_{PERMISSION_SET}_{'0' * 16}"
# The provider copies the input to `output`, without its mark.
SECRET = 'variable "{0}" {{\n  sensitive = true\n}}\n\nresource "terraform_data" "{0}" {{\n  input = {{ value = var.{0} }}\n}}\n'
CONFIGURATIONS = {"app": SECRET.format("password"), "network": RESOURCE % "small"}
QUEUES = {f"terraform_data.queue_{number:03}" for number in range(200)}
# These change nothing, so they can be run whenever they are advised.
LOOKING = r"plangate (console|docs|log|show|status|watch|whoami|repo check|repo report)\b"


def start_team(stack, folder, url, github, slack):
    """A repository whose two root modules another tool has applied."""
    clone, s3 = Clone(stack, folder, url), stack.client("s3")
    # The sample run asks a registry for a provider. The sandbox's proxy refuses that.
    deploy.quick_engine(stack, f"export HTTPS_PROXY={(stack.directory / 'proxy.url').read_text()}\n")
    s3.create_bucket(Bucket="acme-states", CreateBucketConfiguration={"LocationConstraint": REGION})
    for name, text in CONFIGURATIONS.items():
        (root := folder / f"old-{name}").mkdir()
        (root / "main.tf").write_text(text)
        subprocess.run([clone.engine.path, "apply", "-auto-approve"], cwd=root, env={"CHECKPOINT_DISABLE": "1", "TF_VAR_password": PASSWORD},
                       capture_output=True, check=True)
        s3.upload_file(str(root / "terraform.tfstate"), "acme-states", f"{name}.tfstate")

    # Alice signs in through IAM Identity Center.
    trust = stack.client("iam").get_role(RoleName="alice")["Role"]["AssumeRolePolicyDocument"]
    role = stack.client("iam").create_role(RoleName=ALICES_ROLE, Path="/aws-reserved/sso.amazonaws.com/",
                                           AssumeRolePolicyDocument=json.dumps(trust))["Role"]
    stack.client("iam").attach_role_policy(RoleName=role["RoleName"], PolicyArn="arn:aws:iam::aws:policy/AdministratorAccess")
    clone.identities = {"alice": stack.environment(stack.session_for_role(role["Arn"], "alice@example.com"))}

    github.remove_app()
    repository = github.create("acme/infrastructure", {f"{name}/main.tf": BACKEND % name + text for name, text in CONFIGURATIONS.items()})
    for login in ("alice", "bob"):
        github.account(login)
    clone.variables |= {"GITHUB_API_URL": github.api, "SLACK_API_URL": slack.api, "BROWSER": "true", "TERM": "xterm", "NO_COLOR": "1"}
    team = Team(clone, github, slack, repository)
    team.protect_main()
    return team


@pytest.fixture
def team(tmp_path):
    with Stack.start(f"defaults-{os.getpid()}") as stack, served.serve(tmp_path / "served") as url, GitHub(tmp_path / "github") as github, Slack() as slack:
        yield start_team(stack, tmp_path, url, github, slack)


def test_a_colleague_with_only_slack_approves_a_merge_of_200_resources(team):
    with chromium.Chromium() as browser:
        install(team)
        merge_the_installers_files(team)
        plan_side_by_side(team, browser)
        end_side_by_side_mode(team)
        migrate(team, browser)
        merge_the_installers_files(team)
        approve_by_a_review(team)
        small = plan_a_small_change(team)
        pull, run, card = plan_200_resources(team)
        links_give_others_nothing(team, browser, run, card)
        approve_200_resources(team, browser, pull, run, card)
        merge_the_installers_files(team)
        conclude(team, small)


def look_around(team):
    while advised := team.advice.open(LOOKING):
        team.follows(f"{re.escape(advised[0])}$", [("Which run?", "1")] if advised[0] in ("plangate log", "plangate show") else [])


def first_answers(team):
    """Enter wherever the installer has a default."""
    return [("AWS region", ""), ("trial or production", ""), ("Connect this repository", ""), ("Dependency bots", ""), ("approver's review as", ""),
            ("Where do people approve", ""), ("Slack channel", ""), ("logins of", "alice bob"), ("address of alice", "alice@example.com"),
            ("address of bob", "bob@example.com"), AGREES, ("Signing Secret", team.slack.secret), ("Bot User OAuth Token", team.slack.token),
            ("press Enter.", click_through), ("press Review on the card", lambda _: presses_review(team))]


def presses_review(team):
    """Bob has not joined the channel yet."""
    bob, api = team.slack.user("bob"), next(each["ApiUrl"] for each in team.clone.stacks().values() if "ApiUrl" in each)
    team.slack.outsiders.add(bob)
    team.slack.press(api, team.slack.about("Test of the installation"), "plangate.review", bob)
    answer = team.slack.wait(lambda: next((each for each in team.slack.private if each.channel == bob), None), "the answer to bob")
    assert "http" not in json.dumps(answer.versions), "a direct message is stored"
    team.slack.outsiders.clear()
    team.slack.refusals.clear()


def install(team):
    program, release = check_out(team.clone, team.repository)
    screen = team.types(f"{program} --release {release}", first_answers(team))
    assert "Not complete" not in screen and "warning" not in screen
    report = json.loads(next(team.clone.folder.parent.glob(".local/share/plangate-install/*/install-report.json")).read_text())
    results = {each["name"]: each["result"] for each in report["assumptions"]}
    assert [results[name] for name in ("github-app", "github-webhook", "slack-button", "ci-job")] == ["held", "held", "held", "not tried"]
    team.advice.take("plangate-install github-app")  # instead of the browser, which alice has used

    team.follows(r"\. \./")
    team.follows("plangate-install secret app password", [("Value of password", PASSWORD)])
    assert not team.clone.plangate("principal get bob")["document"]["spec"]["iam"]
    look_around(team)


def merge_the_installers_files(team):
    for step in ("switch", "add", "commit", "push"):
        team.follows(f"git {step} ")
    branch = team.types("git branch --show-current").strip()
    pull = team.github.open_branch(team.repository, "alice", branch, "Set up plangate")
    team.job(pull)
    team.check_passes(pull)
    team.merges(pull)


def plan_side_by_side(team, browser):
    """The pull request needs a secret that nobody has stored."""
    pull = team.github.open(team.repository, "bob", "token", {"app/token.tf": SECRET.format("token")}, "Add a token")
    team.job(pull)
    team.comment(pull, "Plan failed")
    look_around(team)
    team.follows("plangate-install secret", [("Value of token", TOKEN)], WORKSPACE="app", VARIABLE="token")
    team.job(pull)
    browser.open(re.search(r"\[the whole change\]\((.+?)\)", team.comment(pull, "terraform_data.token will be created"))[1])
    assert "terraform_data.token" in page(team, browser)
    team.check_passes(pull)
    team.github.close(pull, "bob")


def end_side_by_side_mode(team):
    """This team wants sealed states, so alice takes the options of the migration guide. Carol joins, to be removed later."""
    adopter = team.clone.stack.client("iam").get_role(RoleName=ALICES_ROLE)["Role"]["Arn"]
    team.types(team.advice.take("plangate repo init --keep-state").replace("--keep-state", f"--end-beside --adopter {adopter}"))
    team.follows("plangate repo check")
    assert "BreakGlassPermissionSet" in team.follows("plangate-install --settings", [AGREES]).partition("Left to do")[2]

    team.edits_settings(lambda settings: settings.update(workspace_defaults={"parameters": {"BreakGlassPermissionSet": PERMISSION_SET}}))
    team.edits_settings(lambda settings: settings["people"].update(carol={"slack": "carol@example.com", "actions": ["read", "approve"]}))
    team.follows("plangate-install$", [AGREES])


def migrate(team, browser):
    def approve(_):
        open_link(team, browser, team.review_link(team.card("2 runs"), "bob"))
        team.approves_in_slack("bob")

    team.follows("plangate repo adopt --verify", [("can approve in Slack", approve)])
    team.follows("plangate repo retire", [("[y/N]", "y")])
    assert [team.clone.plangate(f"workspace get {name}")["document"]["migration"] for name in CONFIGURATIONS] == ["retired"] * 2
    look_around(team)


def approve_by_a_review(team):
    pull = team.github.open(team.repository, "alice", "cache", {"app/cache.tf": RESOURCE % "large"}, "Add a cache")
    team.job(pull)
    team.comment(pull, "1 to add")
    reviewed, *earlier = team.runs("app")
    team.merges(pull)
    team.comment(pull, "✅ Applied")

    check, applied, *others = team.runs("app")
    assert (check["id"], check["status"]) == (applied["recheck"], "planned")
    assert (applied["id"], applied["plan"]["artifact"], len(others)) == (reviewed["id"], reviewed["plan"]["artifact"], len(earlier))
    assert applied["decision"]["by"].items() >= {"kind": "forge", "person": "bob"}.items()


def newest_run(team, workspace):
    """Apart from those that have only repeated a plan."""
    return next(each for each in team.runs(workspace) if "earlier" not in each.get("on_merge", {}))


def plan_a_small_change(team):
    """Its run goes on waiting, also when the commit is planned again."""
    pull = team.github.open(team.repository, "alice", "larger", {"network/main.tf": BACKEND % "network" + RESOURCE % "large"}, "Enlarge the network")
    team.job(pull)
    team.comment(pull, "1 to change")
    earlier = {each["id"] for each in team.runs("network")}
    first, repeats = newest_run(team, "network")["id"], []
    for command in team.advice.open("/plangate (plan|help)"):
        team.comments(pull, f"{re.escape(command)}$", by="bob")
        if command.startswith("/plangate plan"):
            repeats.append(("planned", {"run": first, "comparison": "same"}))
        wait_for(lambda: [(each["status"], each.get("on_merge", {}).get("earlier")) for each in team.runs("network") if each["id"] not in earlier] == repeats,
                 PATIENCE, "the repeated plan", 1)
    assert newest_run(team, "network").items() >= {"id": first, "status": "awaiting_approval"}.items()
    card = team.card("Enlarge the network")
    team.slack.wait(lambda: set(card.buttons) == {"plangate.approve", "plangate.review", "plangate.reject"}, "the buttons of the first plan")
    return pull


def plan_200_resources(team):
    text = "".join(f'resource "terraform_data" "{address.partition(".")[2]}" {{\n  input = "input of {address}"\n}}\n' for address in sorted(QUEUES))
    pull = team.github.open(team.repository, "alice", "queues", {"app/queues.tf": text}, "Add the queues")
    team.job(pull)
    team.comment(pull, "200 to add")

    run, = (each["id"] for each in team.runs("app") if each["status"] == "awaiting_approval")
    card = team.card("Add the queues")
    assert set(card.buttons) == {"plangate.review", "plangate.reject"} and "Add the queues" in card.headline and "200 to add" in card.text
    return pull, run, card


def links_give_others_nothing(team, browser, run, card):
    def is_refused():
        return status(browser) == 403 and not re.search(f"queue_|{RUN}", page(team, browser))

    assert team.review_link(card, "mallory") is None

    # Alice can read her own change, but not approve it.
    assert open_link(team, browser, used := team.review_link(card, "alice")) == "awaiting_approval"
    assert not browser.evaluate("!!document.querySelector('form[method]')") and not team.can_approve_in_slack("alice")
    open_link(team, browser, used)
    assert is_refused(), "in another browser"

    # A session is for its own run, although bob can approve the other one too.
    other, console = newest_run(team, "network")["id"], team.clone.stacks()["plangatetrial"]["ConsoleUrl"]
    assert open_link(team, browser, link := team.review_link(card, "bob")) == "awaiting_approval"
    browser.open(f"{link}&run={other}")
    assert is_refused(), "for another run"
    for path in ("/", f"/runs/{other}", f"/runs/{run}/log/plan", "/workspaces/app/outputs"):
        browser.open(console + path)
        assert status(browser) == 401 and not re.search(RUN, page(team, browser)), path

    let_expire(team, expired := team.review_link(card, "bob"))
    open_link(team, browser, expired)
    assert is_refused(), "too late"

    unopened = team.review_link(card, "carol")
    assert open_link(team, browser, opened := team.review_link(card, "carol")) == "awaiting_approval"
    team.edits_settings(lambda settings: settings["people"].pop("carol"))
    result = json.loads(team.types("plangate-install --yes --json 2> ../screen"))
    team.reads((team.clone.folder.parent / "screen").read_text())
    assert (result["complete"], result["two_can_approve"], [each["code"] for each in result["to_do"]]) == (True, True, ["commit-files"])
    assert result["approvers"] == [{"person": "alice", "places": ["slack", "pull-request", "cli"], "workspaces": ["app", "network"]},
                                   {"person": "bob", "places": ["slack", "pull-request"], "workspaces": ["app", "network"]}]
    browser.open(opened)
    assert is_refused(), "with the page that she had open"
    open_link(team, browser, unopened)
    assert is_refused(), "with a link from before"
    assert team.review_link(card, "carol") is None
    assert team.clone.plangate(f"show {run} --no-projection")["run"]["status"] == "awaiting_approval"


def approve_200_resources(team, browser, pull, run, card):
    link = team.review_link(card, "bob")
    browser.open(link)  # as a preview does
    assert not team.can_approve_in_slack("bob")
    assert open_link(team, browser, link) == "awaiting_approval"
    text = page(team, browser)
    assert not [address for address in QUEUES if f"input of {address}" not in text]
    team.approves_in_slack("bob")
    approved = team.clone.plangate(f"show {run} --no-projection")["run"]
    assert (approved["status"], len(approved["agreements"])) == ("awaiting_approval", 1), "nothing is applied before the merge"

    team.merges(pull)
    team.comment(pull, "✅ Applied")
    assert pull.comments == team.github.own_comments(pull), "nobody has asked for the apply"
    team.check_passes(pull)
    team.slack.wait(lambda: "Applied" in card.text and not card.buttons, "the result on the card")
    record = team.clone.plangate(f"show {run} --no-projection")["run"]
    assert (record["status"], record["proposer"]["person"], record["plan"]["artifact"]) == ("applied", "alice", approved["plan"]["artifact"])
    assert record["decision"]["by"].items() >= {"kind": "slack", "person": "bob", "team": TEAM, "user": team.slack.user("bob")}.items()


def conclude(team, waiting):
    """The ways back come last."""
    team.comment(waiting, "/plangate approve")
    team.comments(waiting, "/plangate approve", by="bob")
    team.comments(waiting, "/plangate cancel")
    unwanted = team.github.open(team.repository, "alice", "smaller-cache", {"app/cache.tf": RESOURCE % "tiny"}, "Shrink the cache")
    team.job(unwanted)
    team.comment(unwanted, "1 to change")
    team.comments(unwanted, "/plangate reject", by="bob")
    wait_for(lambda: [newest_run(team, name)["status"] for name in CONFIGURATIONS] == ["rejected", "canceled"], PATIENCE, "their ends", 1)
    team.follows("plangate repo leave", [("[y/N]", "y")])
    state = json.load(team.clone.stack.client("s3").get_object(Bucket="acme-states", Key="app.tfstate")["Body"])
    assert {f"{each['type']}.{each['name']}" for each in state["resources"]} == QUEUES | {"terraform_data.password", "terraform_data.size"}
    assert PASSWORD in json.dumps(state), "or the search below would prove nothing"

    look_around(team)
    assert team.advice.open() == []
    everything = (team.everything_shown() + written_by_the_installer(team.clone)).encode()
    assert not [secret for secret in (PASSWORD, TOKEN, team.slack.secret, team.slack.token) if any(form in everything for form in written(secret))]
    assert not team.slack.refusals


# -- the browser ------------------------------------------------------------------------------------------------------


def open_link(team, browser, link):
    """In a browser without cookies. Returns the status of the run that it shows."""
    browser.call("Network.clearBrowserCookies")
    browser.open(link)
    if browser.evaluate("!!document.querySelector('button#open')"):
        browser.click("button#open")
    page(team, browser)
    return browser.evaluate("document.querySelector('#state')?.dataset.status")


def page(team, browser):
    """The text that a person can read."""
    team.shown.append(browser.evaluate("document.documentElement.outerHTML"))
    text = browser.evaluate("document.body.innerText")
    team.advice.read("".join(f"`{code}`" for code in browser.evaluate("[...document.querySelectorAll('code')].map(each => each.textContent)")))
    print(f"(in the browser)\n{text[:1500]}")
    return text


def status(browser):
    return browser.evaluate("performance.getEntriesByType('navigation')[0].responseStatus")


def let_expire(team, link):
    """The sandbox has no clock to set, so the stored deadline moves instead."""
    secret = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(link).query))["link"]
    dynamodb, table = team.clone.stack.client("dynamodb"), team.clone.stacks()["plangatetrial"]["Table"]
    item = dynamodb.get_item(TableName=table, Key={"pk": {"S": f"REVIEW#{hashlib.sha256(bytes.fromhex(secret)).hexdigest()}"}, "sk": {"S": "LINK"}})["Item"]
    body = json.loads(item["body"]["S"])
    dynamodb.put_item(TableName=table, Item=item | {"body": {"S": json.dumps(body | {"opens_until": "2026-01-01T00:00:00Z"})}})

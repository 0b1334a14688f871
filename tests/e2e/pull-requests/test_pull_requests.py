"""Pull requests: from a push through reviews and applies to the merge, and what happens when webhooks, people or pushes come in the way."""

import json
import time

import pytest

import grants
from gate import gate_of_its_own, wait_until
from layers import ENVIRONMENTS, LAYERS, Layers, example, passes
from local.github import GitHub
from local.gitlab import GitLab
from local.slack import CHANNEL, Slack
from local.stack import ACCOUNT
from pull_requests import DATABASE, PIPELINE, TeamRepository
from test_slack import press_as

pytestmark = pytest.mark.xdist_group("pull-requests")  # one gate for all
AUTHOR, REVIEWER, APPROVER = "paula", "ruben", "tessa"
MAY = ("read", "propose", "approve")
GRANTS = {AUTHOR: MAY, REVIEWER: MAY, APPROVER: MAY, PIPELINE: ("read", "propose")}

# The plan passes and the apply fails, with a secret in what the engine prints.
LIMITED = DATABASE.replace("size = var.size }\n", """size = var.size }

  provisioner "local-exec" {
    command     = "echo \\"$SECRET\\" is too large >&2; test ${var.size} -le 10"
    environment = { SECRET = nonsensitive(var.password) }
  }
""")


@pytest.fixture(scope="module")
def world(tmp_path_factory):
    """A gate of its own, with the stand-ins for both forges."""
    folder = tmp_path_factory.mktemp("forges")
    with (GitHub(folder / "github", "git.acme.com") as github, GitLab(folder / "gitlab") as gitlab, Slack() as slack,
          gate_of_its_own("pulls", slack, github, gitlab) as world):
        for forge in (github, gitlab):
            forge.connect(world.gate.api)
        # On a fast machine, several tests together exceed what GitHub lets an App create in a minute.
        github.lift_limits()
        for name in (AUTHOR, REVIEWER, APPROVER):
            world.person(name)
        world.document("principal", PIPELINE, {"person": PIPELINE, "bot": True, "iam": [{"account": ACCOUNT, "role": PIPELINE}]})
        yield world
        world.scan_for_secrets()


@pytest.fixture(autouse=True)
def secrets_stay_where_they_belong(world):
    """The search for secrets at the end also reads everything that the forges were sent."""
    yield
    world.quiet()
    for forge in (world.github, world.gitlab):
        requests, forge.server.requests = forge.server.requests, []
        world.heard(forge.host, json.dumps([request.body for request in requests]))
        refusals, forge.server.refusals = forge.server.refusals, []
        assert not refusals, "something was sent that the forge does not take"


@pytest.fixture
def team(world, tmp_path):
    """Makes repositories with their workspaces."""
    made = []

    def make(forge=world.github, **options):
        made.append(TeamRepository(world, forge, f"shop{len(made)}-{time.monotonic_ns()}", tmp_path / f"team-{len(made)}", GRANTS, **options))
        return made[-1]

    return make


@pytest.fixture
def production(team):
    """A repository with one workspace, whose pull requests need nothing."""
    return team(environments=("production",), rules={"require": []})


def larger(size):
    """A change of the production environment alone."""
    return {"modules/database/main.tf": DATABASE.replace("default = 1", f"default = {size}")}


def looks(world):
    """Calls the function as its schedule does."""
    answer = world.stack.client("lambda").invoke(FunctionName=world.outputs["PullRequestsFunctionArn"], Payload=b"{}")
    assert "FunctionError" not in answer, answer["Payload"].read()


def looks_until(world, condition, what):
    """Calls the function again and again, as its schedule does, because it looks only at pull requests whose time has come."""
    wait_until(lambda: looks(world) or condition(), what, pause=1)


# -- the story -----------------------------------------------------------------------------------------------------


def test_a_change_of_a_module_is_reviewed_applied_at_the_second_attempt_and_merged(world, team):
    shop, github = team(), world.github
    change = shop.opens(AUTHOR, "larger", {"modules/database/main.tf": LIMITED.replace("default = 1", "default = 11")})
    shop.has_status(change, test=None, staging="waiting", production="waiting")
    assert shop.runs("test") == [] and [len(shop.runs(name)) for name in ("staging", "production")] == [1, 1]
    shop.comment(change, " · 2 workspaces", "module.database.terraform_data.database")

    # All that is missing is named at once.
    github.report(change, "tests", None)
    shop.refuses(github.comment(change, AUTHOR, "/plangate apply"))
    shop.comment(change, "Needs a review: ", "`tests`")
    github.report(change, "tests", "success")
    github.review(change, REVIEWER)
    github.comment(change, AUTHOR, f"/plangate apply {shop.name}-staging")
    run = shop.newest("staging", 2).wait("awaiting_approval")
    assert len(shop.runs("production")) == 1, "only what the command names"
    assert run.record["proposer"]["person"] == AUTHOR
    assert run.approve(AUTHOR, expect=3).reason == "distinct-approver-required"
    run.approve(REVIEWER)
    run.ended_well("failed", "apply-errored")
    line = LIMITED[:LIMITED.index("provisioner")].count("\n") + 1
    shop.comment(change, f"`modules/database/main.tf:{line}`", "in `module.database.terraform_data.database`", "1 of 2 done")
    shop.has_status(change, staging="failed")

    # A new commit needs a new review.
    shop.pushes(AUTHOR, change, {"modules/database/main.tf": LIMITED.replace("default = 1", "default = 9")})
    shop.has_status(change, test=None, staging="waiting", production="waiting")
    github.report(change, "tests", "success")
    shop.refuses(github.comment(change, AUTHOR, "/plangate apply"))
    github.review(change, REVIEWER)
    github.comment(change, AUTHOR, "/plangate apply")
    runs = [shop.newest(name, count).wait("awaiting_approval") for name, count in (("staging", 4), ("production", 3))]
    world.person(AUTHOR).cli("approve", *(run.id for run in runs), "--yes", expect=3)
    shown = world.person(REVIEWER).cli("approve", "--pull-request", change.number, "--yes").err
    for run in runs:
        assert run.digest in shown and run.record["decision"]["projection"] == run.digest
        run.ended_well("applied")
    shop.has_status(change, test=None, staging="passed", production="passed")
    github.server.wait(lambda: shop.status(change) == "passed", "the status of all together")

    shop.merges(REVIEWER, change)
    assert [shop.newest(name, count).end() for name, count in (("staging", 5), ("production", 4))] == ["no_changes"] * 2
    shop.comment(change, change.merge_commit[:7], "✅ Applied", f"Approved by {REVIEWER}")


def test_push_review_merge_and_one_press_in_slack_apply_three_environments(world, team):
    shop, github = team(rules={"apply": "after-merge", "propose_on_merge": True, "only": True}, more={"slack": {"channel": CHANNEL}}), world.github
    change = shop.opens(AUTHOR, "cache", {"modules/queue/cache.tf": 'resource "terraform_data" "cache" {}\n'})
    github.report(change, "title", "failure")
    github.report(change, "title", "success")
    shop.repository.code_owners = {REVIEWER}
    github.review(change, REVIEWER)
    queued = github.enqueue(change, AUTHOR)
    github.server.wait(lambda: ("plangate", "success") in [(each.name, each.state) for each in shop.repository.latest(queued)], "the queue's status")
    reported = shop.merges_and_plans_once(AUTHOR, change, squash=True)
    runs = [shop.newest(name, 2).wait("awaiting_approval") for name in shop.workspaces]
    assert {(one["run"], one["kind"]) for one in reported} == {(run.id, "applicable") for run in runs}
    assert {run.record["purpose"]["commit"] for run in runs} == {change.merge_commit}
    message = world.slack.about("3 runs awaiting approval")
    assert world.slack.messages == [message]
    assert "Same change in 3 workspaces" in message.text and "the same plan as in #" in message.text, message.text
    press_as(world, message, world.slack.user(REVIEWER))
    for run in runs:
        run.ended_well("applied")
    world.slack.wait(lambda: not message.buttons, "the button to go")
    assert "only from pull requests" in str(world.person(AUTHOR).cli("propose", "--again", runs[0].id, expect=3))


def test_the_job_of_a_merge_plans_by_itself_if_no_apply_is_proposed(world, team):
    shop = team(environments=("production",), rules={"apply": "after-merge", "propose_on_merge": True})
    change = shop.opens(AUTHOR, "unreviewed", larger(3))
    shop.comment(change, "Needs a review")
    reported, = shop.merges_and_plans_once(AUTHOR, change)
    assert (reported["kind"], reported["status"]) == ("plan-only", "planned")
    world.github.review(change, REVIEWER)
    assert shop.newest("production", 3).wait("awaiting_approval").record["derived_from"] == reported["run"]


def test_one_pull_request_applies_three_layers_in_two_environments_in_order(world, tmp_path):
    files = example("layers")
    layers = Layers(world, "plain", tmp_path, files.pop("plangate.yaml").replace('"*-', '"plain-*-'))
    keys = [f"{layer}-{environment}" for layer in LAYERS for environment in ENVIRONMENTS]
    change = layers.opens(AUTHOR, "layers", files)
    layers.has_status(change, **dict.fromkeys(keys, "waiting"))
    layers.comment(change, "planned after applying `plain-cluster-production`")
    for run in layers.applies(change, *keys):
        passes(run)
    layers.has_status(change, **dict.fromkeys(keys, "passed"))
    networks = {environment: layers.output(f"network-{environment}", "vpc_id") for environment in ENVIRONMENTS}
    assert len(set(networks.values())) == 2
    for environment, vpc in networks.items():
        assert vpc in layers.output(f"app-{environment}", "url")


def test_a_merge_request_on_gitlab_is_planned_applied_and_merged(world, team):
    gitlab = world.gitlab
    shop = team(forge=gitlab, environments=("test", "production"), rules={"require": ["approved-review"], "always_status": True})
    gitlab.starts_pipelines = gitlab.has_approval_times = False
    change = gitlab.open(shop.repository, AUTHOR, "larger", larger(3))
    gitlab.push(shop.repository, APPROVER, larger(2), change.branch)
    gitlab.comment(change, AUTHOR, "/plangate help")
    shop.comment(change, "makes a new plan")
    gitlab.report(change, "plangate-plan", "running")
    shop.pipeline.plans(change)
    shop.has_status(change, test="passed", production="waiting")
    gitlab.comment(change, AUTHOR, "/plangate apply")
    shop.comment(change, "Needs a review: ")
    gitlab.review(change, REVIEWER)
    gitlab.comment(change, AUTHOR, "/plangate apply")
    run = shop.newest("production", 2).wait("awaiting_approval")
    assert run.approve(APPROVER, expect=3).reason == "distinct-approver-required"
    run.approve(REVIEWER)
    run.ended_well("applied")
    shop.has_status(change, production="passed")
    assert {status.pipeline for status in shop.repository.statuses} == {change.pipeline}
    shop.merges(REVIEWER, change)
    assert shop.newest("production", 3).end() == "no_changes"


# -- who and what counts -------------------------------------------------------------------------------------------


def test_the_plan_for_another_target_is_not_applied(world, production):
    shop, github = production, world.github
    github.push(shop.repository, AUTHOR, {"environments/production/hidden.tf": 'resource "terraform_data" "hidden" {}\n'}, "wip")
    change = shop.opens(AUTHOR, "larger", larger(2), base="wip")
    shop.comment(change, "terraform_data.hidden")
    github.retarget(change, AUTHOR, "main")
    shop.refuses(github.comment(change, AUTHOR, "/plangate apply"))
    shop.comment(change, "made for `wip`, but the target branch is now `main`")
    # GitHub still offers the merge with `wip`.
    shop.pipeline.plans(change, expect=2)
    shop.pushes(AUTHOR, change, larger(3))
    plan = shop.newest("production", 2)
    shop.shows(change, plan)
    assert "terraform_data.hidden" not in shop.comment(change, plan.id)


@pytest.mark.story
def test_the_buttons_of_a_check_do_what_the_commands_do(world, production):
    github, change = world.github, production.opens(AUTHOR, "larger", larger(2))
    production.has_status(change, production="waiting")
    change.draft, pressed = True, github.checks(change)[f"plangate/{production.name}-production"]
    github.press(change, AUTHOR, pressed.name, "apply")
    production.comment(change, "does not apply a draft", AUTHOR)
    github.server.wait(lambda: github.checks(change)[pressed.name].fields["output"]["title"].startswith("Draft"), "the status of a draft")
    change.draft = False
    delivery = github.press(change, AUTHOR, f"plangate/{production.name}-production", "apply")
    run = production.newest("production", 2).wait("awaiting_approval")
    github.webhooks.again(delivery)
    github.webhooks.settle()
    github.server.wait(lambda: "cancel" in buttons(production, change), "a button to cancel")
    github.press(change, AUTHOR, f"plangate/{production.name}-production", "cancel")
    run.ended_well("canceled")
    production.newest("production", 2)


def buttons(shop, change):
    """The buttons of the production environment's check."""
    return [each["identifier"] for each in shop.forge.checks(change)[f"plangate/{shop.name}-production"].fields.get("actions", [])]


# -- webhooks ------------------------------------------------------------------------------------------------------


def test_the_schedule_finds_a_command_whose_webhook_was_lost(world, production):
    github, change = world.github, production.opens(AUTHOR, "larger", larger(2))
    production.has_status(change, production="waiting")
    with github.webhooks.lost():
        github.comment(change, AUTHOR, "/plangate plan")
    looks_until(world, lambda: len(production.runs("production")) == 2, "the command to be read")
    production.shows(change, production.newest("production", 2).wait("planned"))
    github.webhooks.settle()
    # Some have no answer yet, because GitHub also sends webhooks about plangate's own changes.
    statuses = [delivery.status for delivery in list(github.webhooks.deliveries)]
    assert set(statuses) <= {200, 202, 204, None} and statuses.count(None) < len(statuses) / 2, statuses


def test_a_request_that_github_has_not_signed_is_refused(world):
    from local.webhooks import post

    body, github = b'{"action":"opened"}', world.github
    signed = github.sign("pull_request", body)
    for case, headers, sent in (
            ("no signature", {name: value for name, value in signed.items() if name != "X-Hub-Signature-256"}, body),
            ("another secret", github.sign("pull_request", body, secret="other"), body), ("other bytes", signed, body + b" ")):
        assert post(github.webhooks.url, sent, headers) == 401, case


# -- permissions ---------------------------------------------------------------------------------------------------

# Role, statement and action (patterns) of grants that the life below does not use.
NOT_SEEN = {
    ("*", "WriteOwnLog", "logs:*"): "by Lambda's agent within the function's environment; the emulator writes logs as itself",
    ("*", "SendTraces", "xray:*"): "by the same agent",
    ("*", "FollowTheTable", "dynamodb:*"): "by Lambda's poller of the stream; the emulator reads streams as itself",
    ("*", "TellOfFailures", "sqs:SendMessage"): "by the same poller, of changes that are given up after an hour",
    ("*", "ReadRecord", "dynamodb:*GetItem"): "one item or several at once: the same right",
    ("*", "ReadTheWebhooksSecrets", "ssm:GetParameter"): "of both forges; one sends messages here",
    ("*", "TellMissingFromForbidden", "s3:ListBucket"): "asked where an object is missing",
    ("*", "AnyTaskToken", "states:SendTaskSuccess"): "of a run that waits, unless the stop of its execution was faster",
    ("*", "PassTheLockOn", "dynamodb:DeleteItem"): "of the next run in the queue",
    ("*", "StopCanceledRuns", "states:StopExecution"): "of a plan that a new push replaces while it is made",
    ("*", "RecallApplies", "s3:*"): "of an apply that is ordered and has not begun: test_waiting_apply.py",
    ("*", "*GitLabsToken", "*"): "there is no merge request here",
}


def test_every_grant_of_the_functions_for_pull_requests_is_used(world, team):
    """By a pull request whose applied change is planned away, and remains when it is closed."""
    with grants.noted(world) as journal:
        shop, github = team(environments=("production",), rules={"require": [], "decide": True}), world.github
        file = "environments/production/cache.tf"
        change = shop.opens(AUTHOR, "cache", {file: 'resource "terraform_data" "cache" {}\n'})
        shop.has_status(change, production="waiting")
        github.comment(change, AUTHOR, "/plangate plan")
        shop.shows(change, shop.newest("production", 2).wait("planned"))
        github.comment(change, AUTHOR, "/plangate apply")
        run = shop.newest("production", 3).wait("awaiting_approval")
        shop.shows(change, run)
        github.comment(change, REVIEWER, f"/plangate approve {shop.name}-production {run.digest}")
        run.ended_well("applied")
        assert (run.record["decision"]["by"]["person"], run.record["decision"]["projection"]) == (REVIEWER, run.digest)

        shop.pushes(AUTHOR, change, {file: None})
        shop.comment(change, "1 to destroy", "reserved for this pull request")
        shop.has_status(change, production="waiting")
        github.comment(change, AUTHOR, "/plangate apply")
        run = shop.newest("production", 5).wait("awaiting_approval")
        github.push(shop.repository, AUTHOR, {file: 'resource "terraform_data" "cache" { inptu = 1 }\n', "environments/new/main.tf": ""}, change.branch)
        shop.pipeline.plans(change, expect=2)
        run.ended_well("canceled")
        shop.comment(change, f"`{file}:1`", "Unsupported argument", "--new-root directory=environments/new")
        shop.pushes(AUTHOR, change, {file: None, "environments/new/main.tf": None, "environments/production/main.tf": 'variable "database_password" {}\n'})
        shop.comment(change, "requires the `destroy` permission")

        github.close(change, AUTHOR)
        shop.comment(change, "The applied change is still live")
        github.comment(change, REVIEWER, "/plangate unlock")
        shop.comment(change, "no longer reserved")
        looks(world)
    grants.are_used(world, journal, ["webhook", "pull-requests"], NOT_SEEN)

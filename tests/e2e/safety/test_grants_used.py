"""Least privilege, held against use: the lives of runs are played, what each role of the gate asks of AWS is noted, and each grant of the
templates is either used here or stands below with a reason. What a role asks for and is refused fails as well.
"""

import grants
from console import Visit
from links import opened
from mischief import Post, abort, engine_held, hold_in_configuration, kill_runner, swept
from patience import wait_until
from test_objects import overlapping
from test_outputs import LOCATION, NETWORK, OUTPUTS, OWNERS, using

from local.slack import CHANNEL
from local.stack import ACCOUNT

# Role (a pattern, without the gate's name), statement, actions and perhaps resources (patterns): why no life below uses it. Each must exist.
NOT_SEEN = {
    ("announce", "ReadEvents", "dynamodb:Query"): "of a run that it has not followed from its first event on, as after an update: shown in announce.rs",
    ("configure", "ReadEventsOfOlderMigrations", "dynamodb:Query"): "when it deletes a workspace, or sets `beside`: old_states.rs",
    ("*", "WriteOwnLog", "logs:*"): "by Lambda's agent within the function's environment; the emulator writes logs as itself",
    ("*", "SendTraces", "xray:*"): "by the same agent, and by Step Functions",
    ("*", "ReadTheStream", "dynamodb:*"): "by Lambda's poller of the stream; the emulator reads streams as itself",
    ("notify", "FollowTheTable", "dynamodb:*"): "the same",
    ("*", "TellOfFailures", "sqs:SendMessage"): "by the same poller, of a batch that is given up after half a day",
    ("*", "ReadRecord", "dynamodb:*GetItem"): "one item or several at once: the same right, and each step uses what suits it",
    ("*", "ReadTheLine", "dynamodb:Query"): "whoever ends a run gives the lock to the head of the line; here not each has to",
    ("*", "EndRuns", "dynamodb:[CD]*"): "the same: who is given the lock leaves the line, and a lock that stays is held against its version",
    ("*", "CheckRunsAndLocks", "dynamodb:ConditionCheckItem"): "the same",
    ("*", "AnyTaskToken", "states:SendTaskSuccess"): "a run that waits was decided or granted at the moment of its call: shown in test_contests.py and crashes.rs",
    ("*", "TellMissingFromForbidden*", "s3:ListBucket"): "asked where an object is missing: shown in test_attacks.py and test_audit.py",
    ("*", "CloseClaimsAndKeepLogs", "s3:PutObject"): "of a task that died, by whoever comes first: test_deaths.py",
    ("*", "RecallApplies", "s3:*"): "of an apply that is ordered and has not begun: test_waiting_apply.py, test_permissions.py",
    ("*", "ReadRunnerLog", "logs:GetLogEvents"): "the same",
    ("conclude", "CloseHandovers", "s3:*"): "of an apply without a result, in a workspace with `apply_ahead_minutes`: test_task_ahead.py",
    ("sweep", "CloseHandovers", "s3:*"): "of a waiting task that has to end: test_task_ahead.py",
    ("*", "ReadOutcomes", "s3:GetObject"): "the same; a runner that is asked to stop may still leave its receipt, and then nobody has to look further",
    ("*", "StopTasksAndSeeThem", "ecs:*"): "the same",
    ("authorize", "CheckNewForbidRules", "lambda:InvokeFunction"): "test_own_rules.py",
    ("request-approval", "StartChecksAndFreshRuns", "states:StartExecution"): "test_on_merge.py",
    ("slack", "StartRenewals", "states:StartExecution"): "test_ways_out.py",
    ("slack", "DecideBatchesLater", "lambda:InvokeFunction"): "of several runs of a pull request: test_pull_requests.py",
    ("console", "StartRenewalsAndRetries", "states:StartExecution"): "test_ways_out.py, test_buttons.py",
    ("console", "StartPlanOnlyRuns", "states:StartExecution"): "test_buttons.py",
    ("console", "StopCanceledRuns", "states:StopExecution"): "test_buttons.py",
    ("console", "AskRunnersToInterrupt", "s3:PutObject"): "test_buttons.py",
    ("sweep", "ReadRights", "dynamodb:Query"): "of a run that somebody has approved and that waits for more: test_ways_out.py",
    ("sweep", "ListApprovers", "dynamodb:Query"): "the same",
    ("sweep", "CompareWithStopsAndUpstream", "s3:GetObject"): "when it checks the conditions of a waiting run again, as `authorize` does",
    ("sweep", "AnyTokenOfAFailedStart", "states:SendTaskFailure"): "test_capacity.py",
    ("sweep", "StartRuns", "states:StartExecution"): "of a run that was recorded and never started: test_deaths.py",
    ("sweep", "StopRunsAndSeeThem", "states:*"): "of a run that has ended while its execution goes on, of either machine: tests/chaos/test_faults.py",
    ("api", "StopCanceledRuns", "states:StopExecution"): "of a plan-only run that waits behind a freeze, as of one that waits in line: tests/chaos",
    ("prepare", "WritePlanOrders", "s3:GetObject"): "a step that is made twice finds what it wrote: crashes.rs, tests/chaos",
    ("project", "WriteProjections", "s3:GetObject"): "the same",
    ("authorize", "WriteApplyOrders", "s3:GetObject"): "the same",
    ("*", "ReadDocuments", "s3:GetObject"): "where a receipt names no version: the bytes are held against its digest all the same",
    ("archive", "WriteEventsAndCompareThem", "s3:*Object"): "of what was tampered with: test_audit.py",
    ("review", "AskReviewersOfWorkspaces", "lambda:InvokeFunction"): "test_review.py",
    ("review", "ReadGrants", "dynamodb:Query"): "of the reviewers of a pull request: test_merges.py",
    ("*", "AskInTheDefaultProject", "bedrock:InvokeModel"): "AWS asks for it beside the model, and the emulator does not",
    ("review", "AskTheNamedModels", "bedrock:InvokeModel"): "of each model that is named; one is asked here",
    ("test-reviewer", "AskReviewersOfWorkspaces", "lambda:InvokeFunction"): "test_review.py",
    ("test-reviewer", "AskTheNamedModels", "bedrock:InvokeModel"): "of each model that is named; one is asked here",
    ("test-reviewer", "AppendAuditOfRefusedCallers", "dynamodb:PutItem"): "at most 50 refusals an hour are recorded, and tests before this one may have had them",
    ("notify", "AppendAuditOfRuns", "dynamodb:PutItem"): "where people could not be told: test_slack.py",
    ("configure", "WriteDocumentsAndCancelRunsOfDeletedWorkspaces", "dynamodb:DeleteItem"): "of what a changed document gives up: held_changes.rs",
    ("configure", "CheckRunsLocksAndDocuments", "dynamodb:ConditionCheckItem"): "of what a workspace or a policy names: documents.rs",
    ("configure", "ListRunsAndDocuments", "dynamodb:Query"): "of the administrators, where one person may be alone: held_changes.rs",
    ("configure", "StopRunsThatAreCanceledOrUpgraded", "states:*"): "of a deleted workspace, and in an upgrade: held_changes.rs, tests/upgrade",
    ("slack", "ListApprovers", "dynamodb:Query"): "to tell somebody who may not decide who may: test_slack.py",
    ("authorize", "CompareWithStops", "s3:GetObject"): "of an automatic approval beside an open stop: test_stops.py",
    ("guard", "ReadRights", "dynamodb:Query"): "of the proposer of a plan that destroys everything: test_adoption.py",
    ("guard", "ConfirmOwners", "s3:GetObject", "*/uses.json"): "of an object that another workspace uses: tests/real/test_shared_objects.py",
    ("console", "ReadProjectionsAndOutputs", "s3:GetObject", "*/uses.json"): "the same, on the page of that object: console/tests/resources.rs",
    ("drift", "ReadOutputs", "s3:GetObject", "*/resources.json"): "of a workspace whose last apply published no ids: inventory.rs",
    ("drift", "ReadOutputs", "s3:GetObject", "*/projections/*"): "of a workspace in side-by-side mode: used_objects.rs",
}
MACHINES = ["machine-plan-only", "machine-applicable"]
# A resource whose making waits at a post, so that something is done at a known moment of an apply.
HELD = 'resource "terraform_data" "held" {{\n  {hold}\n}}\n'


def called(world, name):
    """Calls a function as its schedule does."""
    answer = world.stack.client("lambda").invoke(FunctionName=world.outputs[f"{name}FunctionArn"], Payload=b"{}")
    assert "FunctionError" not in answer, answer["Payload"].read()


def press(world, message, action, name):
    """Presses a button in Slack. With 503, the gate gives up a request that takes longer than Slack waits, as a first one can on a busy machine."""
    button = message.buttons[action]

    def answered():
        status = world.slack.send(world.gate.api, world.slack.pressed(message, button, world.slack.user(name))).status
        assert status in (200, 503), status
        return status == 200
    wait_until(answered, f"an answer to {name}")


def reject(world, message, name, reason):
    """Rejects in Slack. Its form opens only within three seconds, so people press the button again."""
    slack = world.slack
    slack.views.clear()  # those of other tests

    def opened():
        press(world, message, "plangate.reject", name)
        return next(iter(slack.views), None)
    form = wait_until(opened, "the form")
    wait_until(lambda: slack.submit(world.gate.api, form, slack.user(name), reason).status == 200, "an answer to the form")


def configures(world, slack):
    """A pipeline asks for a grant, which somebody accepts in Slack."""
    world.document("principal", "granting", {"person": "granting", "bot": True, "iam": [{"account": ACCOUNT, "role": "granting"}]})
    limits = {"kinds": ["grant"], "names": ["granted"]}
    world.document("grant", "granting", {"person": "granting", "namespaces": ["granted"], "actions": ["configure"], "limits": limits})
    world.person("olga")
    world.grant("olga", ["*"], ["administer"])
    spec = {"person": "carol", "namespaces": ["granted"], "actions": ["read"]}
    body = {"etag": None, "request_id": "grants-are-used", "namespace": "granted", "owner": "platform", "spec": spec}
    message = slack.about(world.stranger("granting").ask("PUT", "/v1/grants/granted", body)["change"])
    press(world, message, "plangate.approve", "olga")
    wait_until(lambda: world.admin.call("GET", "/v1/grants/granted")[0] == 200, "the grant")
    slack.wait(lambda: not message.buttons, "the message to show the grant")


def builds_on(world, workspace):
    """A workspace reads the outputs of another one, and is checked when they change."""
    network = workspace(grants=OWNERS)
    reader = workspace(spec={"secrets": [], "reads": [{"workspace": network.id, "remote_state": LOCATION}]})
    network.change(output_readers=[reader.id])
    network.configure(NETWORK)
    reader.configure(using(f"{OUTPUTS}.vpc"))
    network.applied().settled()
    reader.applied().settled()
    network.edit('"one"', '"two"')
    network.applied().settled()
    called(world, "Drift")
    wait_until(reader.drift_runs, "a check of the reader")[0].ended_well("planned")
    world.person("alice").cli("state", "list", network.id)
    assert "terraform_data.vpc" in Visit(world.person("alice")).page(f"/workspaces/{network.id}/outputs")
    assert "terraform_data.vpc" in Visit(world.person("alice")).page(f"/resource?workspace={network.id}&address=terraform_data.vpc")
    network.propose().ended_well("no_changes")


def lives(world, workspace, models, slack):
    """Plays the lives of runs, each way that a grant is there for."""
    bob = world.person("bob")
    # Applied, while its log is read; another waits in line meanwhile and is withdrawn; decided in Slack.
    shop, post = workspace(spec={"slack": {"channel": CHANNEL}, "drift_hours": 24}), Post(world, "held")
    shop.configure((shop.folder / "main.tf").read_text() + HELD.format(hold=hold_in_configuration(post)))
    run = shop.waiting()
    assert opened(bob.ask("GET", f"/v1/runs/{run.id}")["run"]["page"]).status == 200
    message = slack.about(run.id)
    press(world, message, "plangate.approve", "bob")
    post.reached()
    bob.ask("GET", f"/v1/runs/{run.id}/log/apply")
    console = Visit(bob)
    console.page(f"/runs/{run.id}")
    second = shop.propose()
    second.wait("queued")
    second.cancel()
    post.open()
    run.ended_well("applied")
    # Looked at for drift.
    called(world, "Drift")
    drift, = shop.drift_runs()
    drift.ended_well("no_changes")
    shop.edit('"Summer sale"', '"Autumn sale"')
    shop.propose("--plan-only").ended_well("planned")
    # Rejected in Slack with one in line behind it, which gets the lock.
    run, next_ = shop.waiting(), shop.propose().wait("queued")
    assert "1 run queued behind" in opened(bob.ask("GET", f"/v1/runs/{run.id}")["run"]["page"]).text
    reject(world, slack.about(run.id), "bob", "not now")
    run.wait("rejected")
    # The same in the console.
    run, next_ = next_.wait("awaiting_approval"), shop.propose().wait("queued")
    console.decide(run, "reject", "not now")
    # Frozen while it waits, and thawed; then rejected through the API.
    next_.wait("awaiting_approval")
    world.admin.cli("freeze", shop.id, "--reason", "an incident")
    world.admin.cli("unfreeze", shop.id, "--reason", "it is over")
    next_.reject()
    next_.ended_well("rejected")
    # Its configuration is purged, by the administrator alone.
    bob.cli("purge-bundle", next_.id, "--reason", "a password", expect=3)
    world.admin.cli("purge-bundle", next_.id, "--shown", "--reason", "a password")
    # Judged again by another policy.
    world.admin.ask("POST", f"/v1/runs/{next_.id}/trial", {"policy": {"schema": "plangate.policy.v1"}})
    # Asked of a reviewer, and applied without a person.
    ours = workspace(spec={"automatic_approval": True, "reviewer": {"binding": "bedrock", "model": "test.approves"}})
    ours.propose().ended_well("applied")
    ours.propose().ended_well("no_changes")
    world.admin.cli("reviewer", "test", ours.id)
    bob.cli("reviewer", "test", ours.id, expect=3)
    # Its runner is killed while it plans: its workflow concludes it.
    with engine_held(world, "plan") as post:
        run = shop.propose()
        post.reached()
        kill_runner(run)
        run.ended_well("failed", "plan-task-failed")
    # Interrupted by an approver while it applies.
    slow, post = workspace(), Post(world, "slow")
    slow.configure((slow.folder / "main.tf").read_text() + HELD.format(hold=hold_in_configuration(post)))
    run = slow.waiting()
    run.approve()
    post.reached()
    bob.cli("cancel", run.id, "--interrupt", "--reason", "too slow")
    run.ended_well("failed", "apply-errored")
    # Aborted from outside while it applies: the sweeper ends it.
    broken, post = workspace(), Post(world, "broken")
    broken.configure((broken.folder / "main.tf").read_text() + HELD.format(hold=hold_in_configuration(post)))
    run = broken.waiting()
    run.approve()
    post.reached()
    abort(run)
    swept(run)
    post.open()
    # Applied by a task that was started ahead.
    run = workspace(spec={"apply_ahead_minutes": 15}).waiting()
    wait_until(lambda: world.keys(f"waiting/{run.workspace.id}/{run.id}/heartbeat-1"), "the second heartbeat")
    console.decide(run, "approve")
    run.ended_well("applied")
    for place in ("/", "/decisions", f"/runs/{run.id}"):
        console.page(place)
    assert console.send("/sign-out", {}).status == 303
    configures(world, slack)
    builds_on(world, workspace)
    # The audit.
    for name in ("Witness", "Archive", "Sweep", "Configure"):
        called(world, name)
    bob.ask("GET", "/v1/runs?limit=5")
    bob.ask("GET", "/v1/runs?status=awaiting_approval")
    for part in ("projection", "audit"):
        bob.ask("GET", f"/v1/runs/{run.id}/{part}")
    return shop


def test_every_grant_is_used_or_stands_here_with_a_reason_and_every_call_is_granted(world, workspace, models, mirror):
    with grants.noted(world) as journal:
        lives(world, workspace, models, world.slack)
        overlapping(world, workspace, mirror)
    grants.are_used(world, journal, [*world.gate.functions, *MACHINES], NOT_SEEN)

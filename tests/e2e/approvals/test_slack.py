"""Deciding in Slack: what people see there, who may decide, what is not believed, and what happens while Slack does not answer."""

import contextlib
import re
import secrets
import time
import urllib.parse

import pytest
from mischief import kill_function

from gate import PATIENCE, wait_until
from local.slack import CHANNEL, TEAM, encoded, post, texts
from local.stack import ACCOUNT

APPROVE, REJECT = "plangate.approve", "plangate.reject"


@pytest.fixture
def slack(world):
    chat = world.slack
    chat.told.clear()
    chat.views.clear()
    chat.refusals.clear()
    yield chat
    assert not chat.refusals, "something was sent that Slack does not take"


@pytest.fixture
def shop(workspace):
    """A workspace whose runs are shown in the channel; carol may approve there as bob and alice may."""
    made = workspace(spec={"slack": {"channel": CHANNEL}})
    made.world.grant("carol", [made.id], ["read", "approve"])
    return made


@pytest.fixture
def waits(shop, slack):
    """A run of alice's that waits, and its message."""
    run = shop.waiting()
    return run, slack.about(run.id)


def user(world, name):
    """A person's user in Slack; the person is known to the gate."""
    world.person(name)
    return world.slack.user(name)


def answer_to(ask, later=0):
    """Repeats a request while the answer is 503. With it the gate gives up requests that would take longer than Slack waits, and on a busy machine this
    can be any request. `ask` gets the time for the signature, because each signature counts once. A second call within a second needs another `later`."""
    begun = time.time() + later
    for number in range(PATIENCE):
        if (answer := ask(begun + number)).status != 503:
            return answer
    raise AssertionError(answer)


def send(world, payload, **how):
    """Sends a payload as Slack does; gives the answer."""
    return answer_to(lambda at: world.slack.send(world.gate.api, payload, at, **how))


def press_as(world, message, identity, action=APPROVE, **changes):
    """Presses a button as a user of Slack."""
    slack, button = world.slack, message.buttons[action]
    same = {"actions": slack.pressed(message, button, identity)["actions"], **changes}  # each request has a trigger of its own, which opens one form
    return answer_to(lambda at: slack.send(world.gate.api, slack.pressed(message, button, identity, **same), at))


def press(run, message, by, action=APPROVE, **changes):
    """Presses a button as somebody."""
    return press_as(run.world, message, user(run.world, by), action, **changes)


def form(world, message, identity):
    """Presses `Reject` until the form is there, as people are told to do if Slack takes too long; gives its id."""
    def opened():
        assert press_as(world, message, identity, REJECT).status == 200
        return next(iter(world.slack.views), None)
    return wait_until(opened, "the form")


def submit(world, view, identity, reason):
    """Submits the form with a reason."""
    return send(world, world.slack.submitted(view, identity, reason))


def told(slack, identity, count=1):
    """Waits until a user was told something so often, and gives the last of it."""
    return slack.wait(lambda: len(found := [text for who, text in slack.told if who == identity]) >= count and found[-1:], f"a word to {identity}")[0]


@contextlib.contextmanager
def no_trace(run, reason=None):
    """Within this block nothing of the run changes, but for one decision without effect, if there is a reason."""
    before, events = run.record, run.happened()
    yield
    assert run.record == before
    after = run.events()
    assert [event["what"]["type"] for event in after] == [*events, *(["decision-without-effect"] if reason else [])]
    assert reason is None or (after[-1]["what"]["reason"], after[-1]["what"]["decision"]["surface"]) == (reason, "slack")


def state(headline):
    """What a headline says after the name of the workspace."""
    return headline.rpartition(": ")[2]


def shows(slack, message, headline):
    """Waits until a message has this headline."""
    slack.wait(lambda: state(message.headline) == headline, f"`{headline}`, not `{message.headline}`")
    return message


# -- deciding ------------------------------------------------------------------------------------------------------


@pytest.mark.story
def test_what_an_approver_sees_in_slack_is_approved_there_and_followed_to_its_end(world, slack, waits):
    run, message = waits
    text = message.text
    assert state(message.headline) == "a change is awaiting approval"
    for part in (run.workspace.name, run.id, "alice", "Expires: ",
                 "redacted: terraform_data.database", "Finding", "terraform_data.database", "(sensitive value)"):
        assert part in text, (part, text)
    assert run.workspace.secret not in text
    assert {kind for kind, _ in texts(message.blocks)} <= {"plain_text", "text", "link"}, "nothing in it is read for markup"
    assert all(button["value"] == f"v1 {run.id} {run.digest}" for button in message.buttons.values())
    assert set(message.buttons[APPROVE]["confirm"]) == {"title", "text", "confirm", "deny"}
    answer = press(run, message, "bob")
    assert (answer.status, answer.body) == (200, b"")
    shows(slack, message, "applied")
    assert message.buttons == {} and "bob" in message.text and len(message.text.splitlines()) == 2
    headlines = [state(version["text"]) for version in message.versions]
    order = ["a change is awaiting approval", "approved", "applying", "applied"]
    assert headlines == sorted(headlines, key=order.index) and len(set(headlines)) == len(headlines), "each state once, in order"
    run.ended_well("applied")
    decision = run.record["decision"]
    assert decision["by"] == {"kind": "slack", "person": "bob", "team": TEAM, "user": slack.user("bob")}
    assert (decision["surface"], decision["projection"]) == ("slack", run.digest)
    assert slack.told == [] and len([each for each in slack.messages if run.id in str(each.versions)]) == 1


def test_a_rejection_asks_for_the_reason_and_keeps_it(world, slack, waits):
    run, message = waits
    bob = user(world, "bob")
    with no_trace(run):
        view = form(world, message, bob)
        empty = submit(world, view, bob, "   ")
        assert empty.json["response_action"] == "errors" and "reason" in empty.json["errors"]
    done = submit(world, view, bob, "too much at once")
    assert (done.status, done.body) == (200, b"")
    shows(slack, message, "rejected")
    run.ended_well("rejected")
    assert (run.record["decision"]["reason"], run.record["decision"]["by"]["person"]) == ("too much at once", "bob")
    assert "by bob" in message.text and "too much at once" not in message.text
    # The proposer learns the reason in private.
    sent = slack.wait(lambda: [each for each in slack.private if run.id in each.text], "a message to the proposer")
    assert [each.channel for each in sent] == [slack.user("alice")] and "bob rejected it: too much at once" in sent[0].text
    # Whoever had the same form open is told who was faster.
    with no_trace(run, "already-decided"):
        late = submit(world, view, user(world, "carol"), "not like this")
        assert "`bob` rejected this run" in late.json["errors"]["reason"]


# -- the configuration ---------------------------------------------------------------------------------------------


@pytest.fixture
def pipeline(world):
    """A pipeline that may write grants in a namespace of its own, and `olga`, who administers everything."""
    world.document("principal", "config-pipeline", {"person": "config-pipeline", "bot": True, "iam": [{"account": ACCOUNT, "role": "config-pipeline"}]})
    limits = {"kinds": ["grant"], "names": ["shown-*"]}
    world.document("grant", "config-pipeline", {"person": "config-pipeline", "namespaces": ["shown"], "actions": ["configure"], "limits": limits})
    user(world, "olga")
    grant = {"person": "olga", "workspaces": ["*"], "actions": ["administer"]}
    written = world.document("grant", "olga-administers", grant)["document"]
    yield world.stranger("config-pipeline")
    world.document("grant", "olga-administers", {**grant, "actions": ["read"]}, written["etag"])


def asks_for_a_grant(pipeline, name):
    """The pipeline writes a grant, which waits for a person; gives the id of the change."""
    spec = {"person": "yolanda", "namespaces": ["shown"], "actions": ["approve"]}
    body = {"etag": None, "request_id": secrets.token_hex(8), "namespace": "shown", "owner": "platform", "spec": spec}
    answer = pipeline.ask("PUT", f"/v1/grants/{name}", body)
    assert not answer["committed"]
    return answer["change"]


def test_a_change_of_the_configuration_is_shown_and_decided_in_slack(world, slack, pipeline):
    change = asks_for_a_grant(pipeline, "shown-accepted")
    message = slack.about(change)
    assert state(message.headline) == "a change needs a second administrator"
    assert "config-pipeline" in message.text and 'spec.actions: ["approve"]' in message.text, message.text
    # An approver of runs is no administrator.
    assert press_as(world, message, user(world, "bob")).status == 200
    assert "You are not allowed to decide on this change" in told(slack, slack.user("bob"))
    answer = press_as(world, message, slack.user("olga"))
    assert (answer.status, answer.body) == (200, b"")
    # The function `configure` is called at once, and not by its schedule.
    shows(slack, message, "a change is in effect")
    assert message.buttons == {} and "Accepted by olga" in message.text
    world.admin.ask("GET", "/v1/grants/shown-accepted")

    change = asks_for_a_grant(pipeline, "shown-rejected")
    message = slack.about(change)
    done = submit(world, form(world, message, slack.user("olga")), slack.user("olga"), "yolanda has left")
    assert (done.status, done.body) == (200, b"")
    shows(slack, message, "a change was rejected")
    assert "Rejected by olga" in message.text and "has left" not in message.text
    assert world.admin.ask("GET", f"/v1/configuration/changes/{change}")["change"]["reason"] == "yolanda has left"
    assert world.admin.call("GET", "/v1/grants/shown-rejected")[0] in (403, 404)


# -- what is not believed ------------------------------------------------------------------------------------------


def forged(slack, body):
    """Requests that are not Slack's, or not any more: headers and body, by what is wrong with them."""
    signed, now = slack.sign(body), time.time()
    other = body.replace(b"plangate.approve", b"plangate.reject%20")
    return {
        "a wrong signature": ({**signed, "X-Slack-Signature": "v0=" + "0" * 64}, body),
        "no signature": ({key: value for key, value in signed.items() if key != "X-Slack-Signature"}, body),
        "no timestamp": ({key: value for key, value in signed.items() if key != "X-Slack-Request-Timestamp"}, body),
        "nothing at all": ({}, body),
        "another secret": (slack.sign(body, secret="not ours"), body),
        "another scheme": ({**signed, "X-Slack-Signature": signed["X-Slack-Signature"].replace("v0=", "v1=")}, body),
        "signed over other bytes": (slack.sign(other), body),
        "altered after signing": (signed, body.replace(b"U0", b"U1", 1)),
        "a byte more": (signed, body + b"&"),
        "escapes in lower case": (signed, re.sub(rb"%[0-9A-F]{2}", lambda found: found[0].lower(), body)),
        "spaces in another way": (signed, body.replace(b"+", b"%20")),
        "letters escaped": (signed, body.replace(b"plangate", b"%70langate")),
        "an older time": ({**signed, "X-Slack-Request-Timestamp": str(int(now) - 60)}, body),
        "too old": (slack.sign(body, now - 330), body),
        "from the future": (slack.sign(body, now + 3600), body),
        "a time that is none": ({**signed, "X-Slack-Request-Timestamp": "now"}, body),
        "an empty body": ({}, b""),
    }


def test_what_slack_has_not_signed_lately_over_these_bytes_is_not_even_read(world, slack, waits):
    run, message = waits
    with no_trace(run):
        body = encoded(slack.pressed(message, message.buttons[APPROVE], user(world, "bob")))
        cases = forged(slack, body)
        for case, (headers, sent) in cases.items():
            answer = answer_to(lambda _, sent=sent, headers=headers: post(world.gate.api, sent, headers))
            assert (case, answer.status, answer.body) == (case, 401, b"")
        # The forms that decode alike do so indeed.
        for case in ("escapes in lower case", "spaces in another way", "letters escaped"):
            _, sent = cases[case]
            assert sent != body and urllib.parse.parse_qs(sent.decode()) == urllib.parse.parse_qs(body.decode())
    # What is signed and not ours does nothing either.
    button = message.buttons[APPROVE]
    with no_trace(run):
        for payload in (
                slack.pressed(message, {**button, "action_id": "other"}, user(world, "bob")), slack.pressed(message, {**button, "value": run.id}, user(world, "bob")),
                slack.pressed(message, button, "bob"), slack.pressed(message, button, user(world, "bob"), type="message_action"),
                slack.pressed(message, button, user(world, "bob"), actions=[]), {}):
            assert send(world, payload).status == 400
        for body in (b"", b"payload=", b"payload=%7B", b"other=1"):
            assert answer_to(lambda at, body=body: post(world.gate.api, body, slack.sign(body, at))).status == 400
    assert slack.told == []
    run.cancel()


def test_while_the_signing_secret_is_replaced_the_one_before_is_good_and_then_no_more(world, slack, waits):
    run, message = waits
    before, taken = slack.secret, []

    def press_signed(secret):
        answer = send(world, slack.pressed(message, message.buttons[APPROVE], user(world, "mallory")), secret=secret)
        taken.extend([answer] if answer.status == 200 else [])
        return answer.status

    assert press_signed(before) == 200
    slack.previous, slack.secret = before, "the-next-signing-secret"
    world.gate.slack_secrets(slack)
    # Within seconds the function takes the new one, by itself, and the old one still.
    wait_until(lambda: press_signed(slack.secret) == 200, "the new secret to be taken")
    assert press_signed(before) == 200
    world.stack.client("ssm").delete_parameter(Name="/slack/previous-secret")
    slack.previous = None
    # What it has is good for five minutes; a function that starts does not know the old one any more.
    kill_function(world, "plangate-slack")
    wait_until(lambda: press_signed(before) == 401, "the old secret to be refused")
    assert press_signed(slack.secret) == 200
    assert "You are not allowed to decide on this run" in told(slack, slack.user("mallory"), len(taken))
    run.cancel()


# -- who may decide ------------------------------------------------------------------------------------------------


def test_the_proposer_does_not_approve_in_slack_either_and_is_told_who_may(world, slack, waits):
    run, message = waits
    with no_trace(run):
        assert press_as(world, message, slack.user("nobody-known")).status == 200
        assert slack.user("nobody-known") in told(slack, slack.user("nobody-known"))
    with no_trace(run, "distinct-approver-required"):
        press(run, message, "alice")
        text = told(slack, slack.user("alice"))
    assert "another approver" in text and "Approvers: bob, carol." in text, text
    # What she may do with it, she may do here.
    assert submit(world, form(world, message, user(world, "alice")), user(world, "alice"), "on second thoughts").status == 200
    run.ended_well("rejected")


def test_somebody_who_has_not_joined_the_channel_is_answered_in_a_direct_message(world, slack, waits):
    run, message = waits
    alice = user(world, "alice")
    slack.outsiders.add(alice)
    try:
        press(run, message, "alice")
        answer = slack.wait(lambda: next((each for each in slack.private if each.channel == alice and "approver" in each.text), None), "the direct message")
    finally:
        slack.outsiders.clear()
    assert (slack.told, slack.refusals) == ([], [("chat.postEphemeral", "user_not_in_channel")]) and answer.text not in message.text
    slack.refusals.clear()


# -- while Slack does not answer -----------------------------------------------------------------------------------


def failures(run):
    return [event["what"]["problem"] for event in run.events() if event["what"]["type"] == "notification-failed"]


def test_while_slack_is_down_a_run_is_decided_elsewhere_and_that_nobody_was_told_is_recorded(shop, slack):
    with slack.trouble("down"):
        run = shop.waiting()
        wait_until(lambda: failures(run) == ["http_503"], "the failure to be recorded")
        assert run.status == "awaiting_approval"
        run.approve()
        run.ended_well("applied")
    assert not [each for each in slack.messages if run.id in str(each.versions)]


def test_a_form_that_slack_does_not_open_leaves_the_run_as_it_is(slack, waits):
    run, message = waits
    calls = len(slack.calls)
    with no_trace(run), slack.trouble("slow", seconds=4, only=("views.open",)):
        assert press(run, message, "bob", REJECT).status == 200
        assert "Press the button again" in told(slack, slack.user("bob"))
        slack.wait(lambda: 0 < slack.calls[calls:].count("views.open") == len(slack.refusals), "slack to open it too late")
    assert set(slack.refusals) == {("views.open", "expired_trigger_id")}
    slack.refusals.clear()
    run.cancel()

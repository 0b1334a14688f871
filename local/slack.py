"""A stand-in for Slack: takes what the gate posts, holds it against what Slack documents, keeps it, and sends what people press back to
the gate, signed as Slack signs.

    with Slack() as slack:
        gate = deploy_gate(stack, slack=slack)
        ...
        message = slack.about(run)
        slack.press(gate.api, message, "plangate.approve", slack.user("bob"))

`python -m local.slack STACK` serves one beside a stack that is kept running, with a page on which its messages can be read and their
buttons pressed, and ends with that stack. It prints what the gate needs to know of it.
"""

import contextlib
import dataclasses
import hashlib
import hmac
import html
import http.client
import http.server
import json
import re
import secrets
import sys
import threading
import time
import urllib.parse

from . import slack_blocks, slack_review, traffic
from .stack import PATIENCE, Stack, StackError

TEAM, CHANNEL = "T0LOCALTEAM", "C0CHANGES"
APP, TRIGGER_SECONDS = "A0PLANGATE", 3
# https://docs.slack.dev/reference/block-kit and chat.postMessage; the characters of all blocks together are not documented, and
# `msg_blocks_too_long` comes from about 13,200 on.
BLOCKS, CHARACTERS, FALLBACK = 50, 13_200, 40_000
VIEW_BYTES, OPTIONS = 250_000, {"multi_static_select": 100, "checkboxes": 10}


class Refused(Exception):
    """An error that Slack answers with: its code, and what is wrong."""


@dataclasses.dataclass
class Message:
    """A message in a channel, with everything that it ever showed."""

    channel: str
    ts: str
    versions: list
    reader: str | None = None  # the only user who sees it

    @property
    def blocks(self):
        return self.versions[-1]["blocks"]

    @property
    def text(self):
        """All that can be read in it, a line for each text. The parts of a rich text continue each other."""
        return "\n".join(("" if block["type"] == "rich_text" else "\n").join(text for _, text in texts(block)) for block in self.blocks)

    @property
    def headline(self):
        """Its header. A card has none, and is known by its notification."""
        return self.blocks[0]["text"]["text"] if self.blocks[0]["type"] == "header" else self.versions[-1]["text"]

    @property
    def buttons(self):
        """The buttons, by their action."""
        return {element["action_id"]: element for block in self.blocks if block["type"] == "actions" for element in block["elements"]}


@dataclasses.dataclass
class Answer:
    """What the gate answered to an interaction, and how long that took."""

    status: int
    body: bytes
    seconds: float
    kind: str | None = None

    @property
    def json(self):
        return json.loads(self.body) if self.body else None


class Slack:
    """One team with an app in it, on a free port of 127.0.0.1."""

    def __init__(self):
        self.token, self.secret = f"xoxb-{secrets.token_hex(12)}", secrets.token_hex(16)
        self.previous, self.retry_seconds, self.page = None, 4, None
        self.channels, self.outsiders = {CHANNEL}, set()  # users who only preview them
        self.answered = lambda answer: None  # for who wants to see each of the gate's answers
        self.messages, self.told, self.views, self.calls, self.refusals = [], [], {}, [], []
        self.ephemeral = []  # what `told` has, as a Message
        self.viewers, self.filled = {}, []  # the user of each view, and the views that were updated
        self.private, self.takes_private = [], True  # direct messages, and the tab of the app that they need
        self.profiles = {}  # what differs from an ordinary member of the team, by name
        self._lock, self._count, self._trouble = threading.Condition(), 0, None
        # The triggers of modals, with the seconds by which trouble has delayed them. What the machine takes for the work does not count: it may be busy.
        self._triggers, self._pressers = {}, {}
        self._server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), _handler(self))
        self._server.daemon_threads = True
        self._thread = threading.Thread(target=self._server.serve_forever, daemon=True, name="slack")

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *_):
        self._server.shutdown()
        self._server.server_close()

    @property
    def api(self):
        """The address of its Web API."""
        return f"http://127.0.0.1:{self._server.server_port}/api"

    @staticmethod
    def user(name):
        """The id of the user that a person is here."""
        return f"U0{hashlib.sha256(name.encode()).hexdigest()[:9].upper()}"

    # -- trouble --------------------------------------------------------------------------------------------------

    @contextlib.contextmanager
    def trouble(self, kind, seconds=0, only=("chat.postMessage", "chat.update", "chat.postEphemeral", "views.open", "views.update")):
        """Within this block its API is `down` (503), `slow` by so many seconds, or `limited` (429, to be asked again after so many)."""
        self._trouble = (kind, seconds, only)
        try:
            yield
        finally:
            self._trouble = None

    # -- the Web API ----------------------------------------------------------------------------------------------

    def serve(self, method, authorization, body):
        """Answers a call of the Web API: (status, headers, body)."""
        with self._lock:
            self.calls.append(method)
        kind, seconds, only = self._trouble or (None, 0, ())
        if method in only:
            if kind == "down":
                return 503, {}, b"upstream connect error"
            if kind == "limited":
                return 429, {"Retry-After": str(seconds)}, b'{"ok":false,"error":"ratelimited"}'
            if kind == "slow":
                time.sleep(seconds)
                with self._lock:
                    self._triggers = {trigger: late + seconds for trigger, late in self._triggers.items()}
        try:
            if authorization != f"Bearer {self.token}":
                raise Refused("invalid_auth")
            request = json.loads(body) if body[:1] in (b"{", "{") else dict(urllib.parse.parse_qsl(body.decode()))
            with self._lock:
                answer = {"chat.postMessage": self._post, "chat.update": self._update, "chat.postEphemeral": self._tell,
                          "views.open": self._open, "views.update": self._fill, "auth.test": lambda _: {"team_id": TEAM},
                          "users.lookupByEmail": self._look_up}.get(method, self._unknown)(request)
                traffic.tell(traffic.SlackCall(method, request))
                self._lock.notify_all()
            return 200, {}, json.dumps({"ok": True, **answer}).encode()
        except Refused as refused:
            with self._lock:
                self.refusals.append((method, *refused.args))
                self._lock.notify_all()
            details = {"response_metadata": {"messages": list(refused.args[1:])}} if refused.args[1:] else {}
            return 200, {}, json.dumps({"ok": False, "error": refused.args[0], **details}).encode()

    def _unknown(self, _):
        raise Refused("unknown_method")

    def _look_up(self, request):
        name, _, domain = request["email"].partition("@")
        if domain != "example.com":
            raise Refused("users_not_found")
        user = {"id": self.user(name), "team_id": TEAM, "name": name, "real_name": f"{name.title()} Example", "is_email_confirmed": True}
        return {"user": {**user, "deleted": False, "is_bot": False, **self.profiles.get(name, {})}}

    def _channel(self, request):
        if request.get("channel") not in self.channels:
            raise Refused("channel_not_found")
        return request["channel"]

    def _post(self, request):
        if request.get("channel") == "#changes":  # only this method takes a name
            request["channel"] = CHANNEL
        if "blocks" not in request and request.get("text"):
            request["blocks"] = [{"type": "section", "text": {"type": "plain_text", "text": request["text"]}}]
        # A user's id opens the direct conversation with the app.
        direct = re.fullmatch("[UW][A-Z0-9]{2,}", request.get("channel", ""))
        if direct and not self.takes_private:
            raise Refused("messages_tab_disabled")
        channel = request["channel"] if direct else self._channel(request)
        check_message(request)
        self._count += 1
        message = Message(channel, f"{int(time.time())}.{self._count:06}", [request], channel if direct else None)
        (self.private if direct else self.messages).append(message)
        return {"channel": channel, "ts": message.ts}

    def _update(self, request):
        channel = self._channel(request)
        check_message(request)
        for message in self.messages:
            if (message.channel, message.ts) == (channel, request.get("ts")):
                message.versions.append(request)
                return {"channel": channel, "ts": message.ts}
        raise Refused("message_not_found")

    def _tell(self, request):
        channel = self._channel(request)
        check_message(request)
        if not re.fullmatch("[UW][A-Z0-9]{2,}", request.get("user", "")) or request["user"] in self.outsiders:
            raise Refused("user_not_in_channel")
        self.told.append((request["user"], "\n".join(text for _, text in texts(request["blocks"]))))
        self._count += 1
        self.ephemeral.append(Message(channel, f"{int(time.time())}.{self._count:06}", [request], request["user"]))
        return {"message_ts": self.ephemeral[-1].ts, "channel": channel}

    def _open(self, request):
        late = self._triggers.pop(request.get("trigger_id"), None)
        if late is None:
            raise Refused("exchanged_trigger_id")
        if late > TRIGGER_SECONDS:
            raise Refused("expired_trigger_id")
        view = request.get("view")
        check_modal(view)
        if "external_id" in view and any(each.get("external_id") == view["external_id"] for each in self.views.values()):
            raise Refused("duplicate_external_id")
        identity = f"V{secrets.token_hex(5).upper()}"
        self.views[identity], self.viewers[identity] = view, self._pressers.pop(request["trigger_id"])
        return {"view": {"id": identity, **view}}

    def _fill(self, request):
        named = (key for key, view in self.views.items() if "external_id" in view and view["external_id"] == request.get("external_id"))
        identity = request.get("view_id") or next(named, None)
        if identity not in self.views:
            raise Refused("not_found")
        check_modal(request.get("view"))
        self.views[identity] = request["view"]
        self.filled.append(identity)
        return {"view": {"id": identity, **request["view"]}}

    # -- what people see and do -----------------------------------------------------------------------------------

    def wait(self, look, what, seconds=PATIENCE):
        """Waits until `look()` gives something true, and gives that."""
        with self._lock:
            if not self._lock.wait_for(look, seconds):
                raise AssertionError(f"{what}: not within {seconds} s; refused: {self.refusals}")
            return look()

    def about(self, run, seconds=PATIENCE):
        """Waits for the message with these words, or about this run. A card names its run only while that awaits approval."""
        first = lambda message: json.dumps(message.versions[0]) if run.startswith("run-") else ""
        return self.wait(lambda: next((each for each in self.messages if run in each.text + first(each)), None), f"a message about {run}", seconds)

    review_link = slack_review.follow_link
    decide = slack_review.decide

    def press(self, api, message, action, user, **changes):
        """Presses a button of a message as a user."""
        return self.send(api, self.pressed(message, message.buttons[action], user, **changes))

    def pressed(self, message, button, user, team=TEAM, **changes):
        """The payload of a press."""
        trigger = f"{secrets.randbelow(10**12)}.{secrets.randbelow(10**9)}.{secrets.token_hex(16)}"
        with self._lock:
            self._triggers[trigger], self._pressers[trigger] = 0, user
        is_ephemeral = message in self.ephemeral
        return {
            "type": "block_actions", "user": {"id": user, "username": "somebody", "name": "somebody", "team_id": team},
            "api_app_id": APP, "token": "deprecated", "trigger_id": trigger, "team": {"id": TEAM, "domain": "local"}, "enterprise": None,
            "is_enterprise_install": False, "channel": {"id": message.channel, "name": "changes"},
            "container": {"type": "message", "message_ts": message.ts, "channel_id": message.channel, "is_ephemeral": is_ephemeral},
            **({} if is_ephemeral else {"message": {"type": "message", "ts": message.ts, "blocks": message.blocks}}), "state": {"values": {}},
            "response_url": f"https://hooks.slack.com/actions/{TEAM}/1/x",
            "actions": [{**{key: button[key] for key in ("type", "action_id", "value", "text")}, "block_id": "decide",
                         "action_ts": f"{time.time():.6f}"}], **changes}

    def submit(self, api, view, user, reason, **changes):
        """Submits the modal with a reason; `view` is its id."""
        return self.send(api, self.submitted(view, user, reason, **changes))

    def submitted(self, view, user, reason, team=TEAM, chosen=None, **changes):
        """The payload of a submission. `chosen` has the texts of the selected options by their block. Other blocks stay as they opened."""
        values = {}
        for block in (block for block in self.views[view]["blocks"] if block["type"] == "input"):
            element, labels = block["element"], (chosen or {}).get(block["block_id"])
            if element["type"] == "plain_text_input":
                state = {"value": reason}
            elif labels is None:
                state = {"selected_options": element.get("initial_options", [])}
            else:
                state = {"selected_options": [option for option in element["options"] if option["text"]["text"] in labels]}
            values[block["block_id"]] = {element["action_id"]: {"type": element["type"], **state}}
        return {
            "type": "view_submission", "team": {"id": TEAM, "domain": "local"},
            "user": {"id": user, "username": "somebody", "name": "somebody", "team_id": team}, "api_app_id": APP, "token": "deprecated",
            "trigger_id": "1.2.x", "view": {"id": view, "team_id": TEAM, "state": {"values": values}, "hash": "1.x", **self.views[view]},
            "response_urls": [], "is_enterprise_install": False, "enterprise": None, **changes}

    def opened(self, seconds=PATIENCE):
        """Waits for the one modal that is open, and gives its id."""
        return self.wait(lambda: next(iter(self.views), None), "a modal", seconds)

    def sign(self, body, at=None, secret=None):
        """The headers with which Slack sends these bytes."""
        timestamp = str(int(time.time() if at is None else at))
        mac = hmac.new((secret or self.secret).encode(), b"v0:" + timestamp.encode() + b":" + body, hashlib.sha256).hexdigest()
        return {"Content-Type": "application/x-www-form-urlencoded", "X-Slack-Request-Timestamp": timestamp, "X-Slack-Signature": f"v0={mac}"}

    def send(self, api, payload, at=None, secret=None):
        """Sends a payload to the gate as Slack does."""
        body = encoded(payload)
        answer = post(api, body, self.sign(body, at, secret))
        self.answered(answer)
        return answer


def encoded(payload):
    """The form in which Slack sends a payload."""
    return urllib.parse.urlencode({"payload": json.dumps(payload)}).encode()


def post(api, body, headers):
    """Sends bytes to the gate's route, as they are."""
    url = urllib.parse.urlsplit(api)
    connection = http.client.HTTPConnection("127.0.0.1", url.port, timeout=PATIENCE)
    began = time.monotonic()
    try:
        connection.request("POST", "/slack/interactions", body, {**headers, "Host": url.netloc})
        answer = connection.getresponse()
        return Answer(answer.status, answer.read(), time.monotonic() - began, answer.getheader("content-type"))
    finally:
        connection.close()


def texts(value):
    """Every text of blocks, with the type of element in which it stands."""
    if isinstance(value, list):
        return [found for each in value for found in texts(each)]
    if not isinstance(value, dict):
        return []
    if value.get("type") == "date":
        return [("text", value["fallback"])]
    own = [(value.get("type"), value["text"])] if isinstance(value.get("text"), str) else []
    return own + [found for each in value.values() for found in texts(each)]


# -- what Slack documents ------------------------------------------------------------------------------------------


def require(holds, what):
    """Refuses blocks that are not what Slack documents."""
    if not holds:
        raise Refused("invalid_blocks", what)


def check_text(value, limit, kinds=("plain_text", "mrkdwn")):
    """A text object."""
    require(isinstance(value, dict) and value.get("type") in kinds and isinstance(value.get("text"), str), f"not a text: {value}")
    require(1 <= len(value["text"]) <= limit, f"a text of {len(value['text'])} characters, where {limit} are allowed")
    require(set(value) <= {"type", "text", "emoji", "verbatim"}, f"{set(value)} in a text")


def check_button(value):
    """A button, with its dialogue."""
    require(value.get("type") == "button" and set(value) <= {"type", "action_id", "value", "text", "style", "confirm", "url"}, f"not a button: {value}")
    require(len(value.get("url", "")) <= 3000, "a URL that is too long")
    check_text(value["text"], 75, ("plain_text",))
    require(1 <= len(value["action_id"]) <= 255 and len(value["value"]) <= 2000, "an action or a value that is too long")
    require(value.get("style", "primary") in ("primary", "danger"), "no such style")
    if confirm := value.get("confirm"):
        require(set(confirm) - {"style"} == {"title", "text", "confirm", "deny"}, f"{set(confirm)} in a dialogue")
        require(confirm.get("style", "primary") in ("primary", "danger"), "no such style")
        for part, limit in (("title", 100), ("text", 300), ("confirm", 30), ("deny", 30)):
            check_text(confirm[part], limit, ("plain_text",))


def check_block(block):
    """A block, of the kinds that are used here."""
    kind, fields = block.get("type"), set(block) - {"type", "block_id"}
    require(len(block.get("block_id", "x")) <= 255, "a block_id that is too long")
    if kind == "header":
        require(fields == {"text"}, f"{fields} in a header")
        check_text(block["text"], 150, ("plain_text",))
    elif kind == "section":
        require(fields in ({"text"}, {"text", "expand"}, {"fields"}), f"{fields} in a section")
        require(type(block.get("expand", True)) is bool, "a section that is expanded or not")
        for each in block.get("fields", []):
            check_text(each, 2000)
        require(1 <= len(block.get("fields", [1])) <= 10, "too many fields")
        if "text" in block:
            check_text(block["text"], 3000)
    elif kind == "context":
        require(fields == {"elements"} and 1 <= len(block["elements"]) <= 10, f"{fields} in a context")
        for each in block["elements"]:
            check_text(each, 3000)
    elif kind == "actions":
        require(fields == {"elements"} and 1 <= len(block["elements"]) <= 25, f"{fields} in actions")
        for each in block["elements"]:
            check_button(each)
    elif kind == "rich_text":
        require(fields == {"elements"}, f"{fields} in a rich text")
        for each in block["elements"]:
            kinds = {"rich_text_preformatted": ("text",), "rich_text_section": ("text", "date", "link")}.get(each.get("type"), ())
            require(kinds and set(each) == {"type", "elements"}, f"no text of a rich text: {each}")
            for part in each["elements"]:
                require(part.get("type") in kinds, f"{part.get('type')} in {each['type']}")
                check_part(part)
    else:
        require(False, f"no block of a message: {kind}")


def check_part(part):
    """A part of a rich text."""
    if part["type"] == "date":
        require(set(part) == {"type", "timestamp", "format", "fallback"} and type(part["timestamp"]) is int, f"not a date: {part}")
        require("{" in part["format"], "a format without a token")
        return
    fields = {"type", "text", "url"} if part["type"] == "link" else {"type", "text"}
    require(part.get("style", {"bold": True}) in ({"bold": True}, {"code": True}), f"a style that is not known here: {part}")
    require(set(part) - {"style"} == fields and part["text"], f"not a text: {part}")
    require(len(part["text"]) <= 3000, f"a text of {len(part['text'])} characters")


def size(blocks):
    """The characters of all blocks together."""
    return len(json.dumps(blocks, ensure_ascii=False, separators=(",", ":")))


def check_message(request):
    """A message, whose blocks have at most CHARACTERS."""
    if not request.get("text") and not request.get("blocks"):
        raise Refused("no_text")
    if len(request.get("text", "")) > FALLBACK:
        raise Refused("msg_too_long")
    blocks = request.get("blocks", [])
    require(isinstance(blocks, list) and len(blocks) <= BLOCKS, "more than fifty blocks")
    if size(blocks) > CHARACTERS:
        raise Refused("msg_blocks_too_long")
    for block in blocks:
        check_block(block)


def check_modal(view):
    """A modal."""
    require(isinstance(view, dict) and view.get("type") == "modal", "no modal")
    require(set(view) <= {"type", "callback_id", "external_id", "private_metadata", "title", "submit", "close", "blocks"}, f"{set(view)} in a modal")
    if len(json.dumps(view, ensure_ascii=False, separators=(",", ":")).encode()) > VIEW_BYTES:
        raise Refused("view_too_large")
    for part in {"title", "submit", "close"} & {"title", *view}:
        check_text(view.get(part), 24, ("plain_text",))
    require(len(view["private_metadata"]) <= 3000 and len(view["callback_id"]) <= 255 and len(view.get("external_id", "")) <= 255, "too long")
    require(1 <= len(view["blocks"]) <= 100, "too many blocks")
    for block in view["blocks"]:
        if block["type"] == "input":
            require("submit" in view, "an input in a modal that cannot be submitted")
            check_input(block)
        else:
            check_block(block)


def check_input(block):
    """An input of a modal."""
    for part in {"label", "hint"} & {"label", *block}:
        check_text(block.get(part), 2000, ("plain_text",))
    element = block["element"]
    if element["type"] == "plain_text_input":
        require(0 <= element.get("min_length", 0) <= element["max_length"] <= 3000, "no such length")
        return

    options = element.get("options", [])
    require(1 <= len(options) <= OPTIONS.get(element["type"], 0), f"{len(options)} options in {element['type']}")
    for option in options:
        check_text(option["text"], 75, ("plain_text",))
        require(1 <= len(option["value"]) <= 150, "the value of an option is too long")
    initial = element.get("initial_options", options)
    require(initial and all(option in options for option in initial), "initial options that are not among the options")


def _handler(slack):
    class Handler(http.server.BaseHTTPRequestHandler):
        """HTTP for the Web API, and for the page if there is one."""

        def do_GET(self):
            if slack.page is None:
                self.answer(404, {}, b"")
            elif self.path == "/newest.txt":
                self.answer(200, {"Content-Type": "text/plain; charset=utf-8"}, slack.page.newest().encode())
            else:
                self.answer(200, {"Content-Type": "text/html; charset=utf-8"}, slack.page.shown().encode())

        def do_POST(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if slack.page is not None and not self.path.startswith("/api/"):
                self.answer(303, {"Location": slack.page.done(urllib.parse.parse_qsl(body.decode()))}, b"")
            else:
                self.answer(*slack.serve(self.path.removeprefix("/api/"), self.headers.get("Authorization"), body))

        def answer(self, status, headers, answer):
            with contextlib.suppress(OSError):  # whoever asked has given up
                self.send_response(status)
                for name, value in {"Content-Type": "application/json", "Content-Length": str(len(answer)), **headers}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(answer)

        def log_message(self, *_):
            """Nothing: what is asked is kept in `calls`."""

    return Handler


# -- beside a stack that is kept running ---------------------------------------------------------------------------


class Page:
    """What is in the channels, for a browser, and the buttons."""

    def __init__(self, slack, people, api):
        self._slack, self._people, self._api = slack, people, api
        self._refused = {}  # for a dialog: what was entered, and the errors by their block

    def shown(self):
        """The page."""
        parts = [f"<!doctype html><meta charset=utf-8><meta name=viewport content='width=device-width'><title>Slack, of a kind</title><style>{slack_blocks.STYLE}</style><h1>#changes</h1>"]
        names = {self._slack.user(person): person for person in self._people}
        for view, modal in list(self._slack.views.items()):
            person = names.get(self._slack.viewers[view], "")
            inputs = slack_blocks.dialog(modal, *self._refused.get(view, (None, {})))
            submit = _form(f"{modal['submit']['text']} as {person}", inputs, view=view, person=person) if "submit" in modal else inputs
            parts.append(f"<div class='message dialog'>{submit}{_form(modal['close']['text'], close=view)}</div>")
        for message in reversed(self._slack.private + self._slack.ephemeral):
            reader = names.get(message.reader, message.reader)
            parts.append(f"<div class=message><p class=context>Only visible to {html.escape(reader)}</p>{slack_blocks.message(message.blocks)}")
            for action, button in message.buttons.items():
                parts.append(_form(button["text"]["text"], target="_blank" if "url" in button else "_self", ts=message.ts, action=action, person=reader))
            parts.append("</div>")
        for message in reversed(self._slack.messages):
            parts.append(f"<div class=message>{slack_blocks.message(message.blocks)}")
            for person in self._people:
                for action, button in message.buttons.items():
                    parts.append(_form(f"{button['text']['text']} as {person}", ts=message.ts, action=action, person=person))
            parts.append(f"{slack_blocks.earlier_versions(message.versions)}</div>")
        return "".join(parts)

    def newest(self):
        """The newest message as text, with its buttons in brackets."""
        return "".join(slack_blocks.plain(message.blocks) for message in self._slack.messages[-1:])

    def done(self, fields):
        """Does what a form of the page says. Returns where the browser goes then."""
        slack, form = self._slack, dict(fields)
        user, action = slack.user(form.get("person", "")), form.get("action")
        slack.views.pop(form.get("close"), None)
        if (view := form.get("view")) in slack.views:
            entered = {block: [value for name, value in fields if name == block] for block in ("workspaces", "critical", "reason")}
            answer = slack.submit(self._api(), view, user, form.get("reason", ""), chosen=entered)
            if answer.status == 200 and not answer.json:
                del slack.views[view]
            else:
                self._refused[view] = entered, answer.json["errors"] if answer.status == 200 else {"reason": "We had some trouble connecting."}

        for message in [each for each in slack.messages + slack.ephemeral if each.ts == form.get("ts") and action in each.buttons]:
            # The page that follows has to show the link, or the dialog.
            if action in (slack_review.REVIEW, slack_review.SEE_WHY):
                slack_review.ask(slack, self._api(), message, user, action)
            elif url := message.buttons[action].get("url"):
                slack_review.press(slack, self._api(), message, action, user)
                return url
            elif message.reader:
                slack_review.open_dialog(slack, self._api(), user, action, message)
            else:
                slack.press(self._api(), message, action, user)
        return "/"


def _form(label, inner="", target="_self", **hidden):
    fields = "".join(f'<input type=hidden name={name} value="{html.escape(value, quote=True)}">' for name, value in hidden.items())
    return f"<form method=post target={target} style='display:inline'>{fields}{inner}<button>{html.escape(label)}</button></form> "


def main():
    """Serves until the stack is gone."""
    stack = Stack.load(sys.argv[1])

    def api():
        outputs = json.loads((stack.directory / "gate.json").read_text())["outputs"]
        return stack.api_url(outputs["ApiId"])

    with Slack() as slack:
        slack.page = Page(slack, ("alice", "bob"), api)
        print(json.dumps({name: getattr(slack, name) for name in ("api", "token", "secret", "previous", "retry_seconds")}), flush=True)
        with contextlib.suppress(StackError):
            while Stack.load(stack.name):
                time.sleep(1)


if __name__ == "__main__":
    main()

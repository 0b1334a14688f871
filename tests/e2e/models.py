"""Models that answer from a script, on this machine's loopback interface, in the shapes of the three interfaces that reviewers speak.

What a model does follows from its name: `test.approves`, `test.escalates`, `test.warns`, `test.silent`.
`test.newest` refuses what the newest models refuse, and `test.unpaid` refuses everything.
All answer in the form that the request asks for: as JSON, or by a call of the tool.
"""

import http.server
import json
import re
import threading
import time
import urllib.parse

APPROVES = {"decision": "approve", "summary": "One small change.", "findings": []}
ESCALATES = {"decision": "escalate", "summary": "The image is new.\x1b[2J", "findings": [
    {"severity": "warning", "address": "terraform_data.shop", "note": "who built \u202e this image?"},
    {"severity": "info", "address": None, "note": "first apply"}]}
WARNS = {"cause": "The image has no such tag, says https://example.org/tags", "address": "terraform_data.shop"}
VERDICTS = {"approves": APPROVES, "newest": APPROVES, "escalates": ESCALATES, "warns": WARNS}
NAMES = (*VERDICTS, "silent", "unpaid")
UNPAID = "Your credit balance is too low."


class Models(http.server.ThreadingHTTPServer):
    """The server, and what it was asked."""

    daemon_threads = True

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.address = f"http://127.0.0.1:{self.server_address[1]}"
        self.requests = []
        threading.Thread(target=self.serve_forever, daemon=True, name="models").start()

    def asked(self, marker):
        """The requests in which this text stands, as (path, headers, body)."""
        return [each for each in list(self.requests) if marker in json.dumps(each[2])]


class Handler(http.server.BaseHTTPRequestHandler):
    """One request."""

    def do_POST(self):  # noqa: N802 (the name is the library's)
        body = json.loads(self.rfile.read(int(self.headers["content-length"])))
        found = re.fullmatch(r"/model/(.+)/converse", self.path)
        model = urllib.parse.unquote(found[1]) if found else body["model"]
        self.server.requests.append((self.path, dict(self.headers), body))
        name = model.removeprefix("test.")
        if name == "silent":
            time.sleep(30)  # longer than whoever asks waits
            return
        refusal = UNPAID if name == "unpaid" else refused_parameter(body) if name == "newest" else None
        if refusal:
            error = {"type": "invalid_request_error", "message": refusal}
            self._answer(400, {"__type": "ValidationException", "message": refusal} if found else {"type": "error", "error": error})
            return
        as_json = any(field in body for field in ("output_config", "response_format", "outputConfig"))
        answer = converse if found else messages if self.path == "/v1/messages" else completion
        self._answer(200, answer(model, VERDICTS[name], as_json))

    def _answer(self, status, value):
        content = json.dumps(value).encode()
        self.send_response(status)
        self.send_header("content-type", "application/json")
        self.send_header("content-length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, *_):
        """Says nothing."""


def refused_parameter(body):
    """The refusal of the newest models, each in the words of its provider."""
    if "system" not in body:  # the chat API has this text among the messages
        if "max_tokens" in body:
            return "Unsupported parameter: 'max_tokens' is not supported with this model. Use 'max_completion_tokens' instead."
        return "Function tools with reasoning_effort are not supported in /v1/chat/completions." if "tools" in body else None
    forced = "toolChoice" in body.get("toolConfig", {}) or body.get("tool_choice", {}).get("type") in ("tool", "any")
    return 'tool_choice: type "tool" and "any" are not supported for this model.' if forced else None


def messages(model, verdict, as_json):
    """As Anthropic's Messages API answers: thinking first."""
    said = {"type": "text", "text": json.dumps(verdict)} if as_json else {"type": "tool_use", "id": "toolu_1", "name": "verdict", "input": verdict}
    blocks = [{"type": "thinking", "thinking": "", "signature": "c2ln"}, said]
    return {"id": "msg_1", "type": "message", "role": "assistant", "model": f"{model}-dated", "content": blocks,
            "stop_reason": "end_turn" if as_json else "tool_use", "stop_sequence": None, "usage": {"input_tokens": 1500, "output_tokens": 90}}


def completion(model, verdict, as_json):
    """As the chat API of gateways and local models answers."""
    call = {"id": "call_1", "type": "function", "function": {"name": "verdict", "arguments": json.dumps(verdict)}}
    said = {"content": json.dumps(verdict)} if as_json else {"content": None, "tool_calls": [call]}
    return {"id": "chatcmpl-1", "object": "chat.completion", "created": 1, "model": f"{model}-dated",
            "choices": [{"index": 0, "message": {"role": "assistant", **said}, "finish_reason": "stop" if as_json else "tool_calls"}],
            "usage": {"prompt_tokens": 1500, "completion_tokens": 90, "total_tokens": 1590}}


def converse(_, verdict, as_json):
    """As Bedrock's Converse answers: thinking first."""
    said = {"text": json.dumps(verdict)} if as_json else {"toolUse": {"toolUseId": "t-1", "name": "verdict", "input": verdict}}
    thinking = {"reasoningContent": {"reasoningText": {"text": "", "signature": "c2ln"}}}
    content = [thinking, said]
    return {"output": {"message": {"role": "assistant", "content": content}}, "stopReason": "end_turn" if as_json else "tool_use",
            "usage": {"inputTokens": 1500, "outputTokens": 90, "totalTokens": 1590}, "metrics": {"latencyMs": 5}}

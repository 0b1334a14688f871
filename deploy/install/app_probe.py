"""Asks the control plane what GitHub tells its App. Only the function `pull-requests` can sign as the App, and it has the network of later work."""

import json
import re
import time
from typing import Any

from .. import calls, causes, errors
from ..account import Account
from ..causes import Cause
from .forges import ForgeError

# What to do, by the code of the function's error.
ADVICE = {
    "app_not_installed": "Install plangate's GitHub App in the repository",
    "app_lacks_permissions": "Give the GitHub App the permissions that `plangate-install github-app` lists",
    "app_key_refused": "Import a private key of this GitHub App, with `plangate-install github-app --key FILE`",
    "app_key_unavailable": "Import the private key of the GitHub App, with `plangate-install github-app --key FILE`",
}
UNREACHABLE = "Let the functions reach GitHub (docs/operate/network.md#reach-github-gitlab-slack-or-your-identity-provider)"


class ProbeError(ForgeError):
    """`advice` names nothing of the installation. Without an answer of the function, nothing was tried."""

    def __init__(self, text: str, advice: str, is_answered: bool = True) -> None:
        super().__init__(f"{text}. {advice}")
        self.advice, self.is_answered = advice, is_answered


def repository(account: Account, gate: str, name: str) -> dict[str, Any]:
    """GitHub's `repository`, and the `claim` about the subject of its jobs."""
    return dict(_ask(account, gate, {"ask": "repository", "repository": name})["identity"])


def webhook(account: Account, gate: str, name: str, repeats: bool) -> int | None:
    """The HTTP status of the App's newest webhook, if GitHub remembers one. With `repeats`, a harmless one is sent again after a failure."""
    status: int | None = _ask(account, gate, {"ask": "webhook", "repository": name, "repeats": repeats})["status"]
    return status


def _ask(account: Account, gate: str, question: dict[str, Any]) -> dict[str, Any]:
    began = time.monotonic()
    try:
        invoked = account.client("lambda").invoke(FunctionName=f"{gate}-pull-requests", Payload=json.dumps(question))
    except errors.AWS as error:
        raise ProbeError(errors.told(error), errors.advice(causes.of_error(error)), is_answered=False) from None
    answer = dict(json.load(invoked["Payload"]) or {})
    if not {"identity", "status", "error"} & answer.keys():
        raise ProbeError("the function `pull-requests` did not answer", "Read its log, unless the release is older than 0.8", is_answered=False)

    code = re.split(r"\W", answer["error"])[0] if "error" in answer else "OK"
    calls.note(Cause(f"app:{question['ask']}", code), time.monotonic() - began)
    if code != "OK":
        raise ProbeError(f"GitHub does not answer plangate's App ({code})", ADVICE.get(code, UNREACHABLE))
    return answer

"""A session that has proved a second factor.

AWS: GetSessionToken refuses a wrong code, and with the right one its session has aws:MultiFactorAuthPresent. The emulator ignores the code.
"""

import dataclasses
import time
import urllib.parse
from typing import Any

from ministack.core import iam_evaluator
from ministack.core.router import extract_access_key_id
from ministack.services import sts

from . import mfa, request

# When the code was entered, by the session's access key.
_verified_at: dict[str, float] = {}


def _shown_code() -> tuple[str, str] | None:
    body = dict(urllib.parse.parse_qsl(request.current.get().body.decode("utf-8", "replace")))
    return (body["SerialNumber"], body.get("TokenCode", "")) if body.get("Action") == "GetSessionToken" and "SerialNumber" in body else None


def install() -> None:
    """Puts the supplement in place, around what is there already."""
    refuse, register, judge = sts._session_caller_refused, sts.register_session, iam_evaluator.evaluate_trust_policy

    def refuse_wrong_code(caller: dict[str, str], action: str) -> Any:
        if (shown := _shown_code()) and not mfa._holds(*shown, caller["userArn"]):
            return sts._error(403, "AccessDenied", "MultiFactorAuthentication failed with invalid MFA one time pass code.", ns="sts")
        return refuse(caller, action)

    def register_verified(access_key: str, session: dict[str, Any]) -> Any:
        if _shown_code():
            _verified_at[access_key] = time.time()
        return register(access_key, session)

    def judge_with_session(document: Any, caller: str, context: Any = None) -> Any:
        if context is not None and (since := _verified_at.get(extract_access_key_id(request.current.get().headers))):
            keys = {"aws:multifactorauthpresent": "true", "aws:multifactorauthage": str(int(time.time() - since))}
            context = dataclasses.replace(context, principal_keys={**(context.principal_keys or {}), **keys})
        return judge(document, caller, context)

    sts._session_caller_refused, sts.register_session = refuse_wrong_code, register_verified
    iam_evaluator.evaluate_trust_policy = judge_with_session

"""Identity tokens: their subject, their lifetime, and the condition keys of a request for one.

AWS: the subject is the ARN of the caller's role. A token cannot outlast the caller's session. sts:IdentityTokenAudience and sts:DurationSeconds
are condition keys. The emulator: the subject is the account's root, and there are no keys. Neither it nor this supplement signs a token so that
anybody could verify it, and both issue tokens without `enable-outbound-web-identity-federation`.
"""

import base64
import json
import re
import secrets
import time
from typing import Any

from ministack.services import iam, sts

from . import assume_role

ACTION = "GetWebIdentityToken"


def install() -> None:
    """Puts the supplement in place, around that for assumed roles."""
    inner = sts.handle_request

    async def handle_request(method: str, path: str, headers: dict[str, str], body: bytes, query: Any) -> Any:
        asked = assume_role.asked(body)
        status, told, answer = await inner(method, path, headers, body, query)
        session = sts._sessions.get(sts.extract_access_key_id(headers, query)) if asked.get("Action") == ACTION else None
        if status != 200 or not session or ":assumed-role/" not in session["Arn"]:
            return status, told, answer
        now, seconds = int(time.time()), int(asked.get("DurationSeconds") or 300)
        if now + seconds >= int(session["Expiration"]):
            return sts._error(403, "SessionDurationEscalationException", "The token would outlast the session", ns="sts")
        role = iam._roles.get_scoped(session["AccountId"], None, session["Arn"].split("/")[1])
        first, *others = audiences(asked)
        claims = {"sub": role["Arn"], "aud": [first, *others] if others else first, "iss": "https://local.tokens.sts.global.api.aws", "iat": now,
                  "exp": now + seconds}
        parts = (json.dumps({"alg": asked["SigningAlgorithm"], "typ": "JWT"}).encode(), json.dumps(claims).encode(), secrets.token_bytes(256))
        token = b".".join(base64.urlsafe_b64encode(part).rstrip(b"=") for part in parts)
        return status, told, re.sub(rb"(?<=<WebIdentityToken>)[^<]*", token, answer)

    sts.handle_request = handle_request


def audiences(asked: dict[str, str]) -> list[str]:
    """The audiences of a request."""
    return [value for name, value in asked.items() if name.startswith("Audience.member.")]


def keys(body: bytes) -> dict[str, Any]:
    """The condition keys of a request for a token."""
    asked = assume_role.asked(body)
    return {"sts:IdentityTokenAudience": audiences(asked), "sts:DurationSeconds": asked.get("DurationSeconds") or "300"}

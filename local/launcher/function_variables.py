"""The environment variables of a Lambda function with a customer managed key.

AWS: Lambda decrypts them with the caller's permissions. Without kms:Decrypt the request still succeeds, and has `Environment.Error` in their place. The
emulator shows them to everybody.
"""

import json
from typing import Any

from ministack.core.responses import get_region
from ministack.core.router import extract_access_key_id
from ministack.services import lambda_svc

from . import authorize, keys

REFUSAL = ("Lambda was unable to decrypt your environment variables because the KMS access was denied. Please check your KMS permissions. "
           "KMS Exception: AccessDeniedException KMS Message: ")

_handle_request = lambda_svc.handle_request


def install() -> None:
    """Puts the supplement in place."""
    lambda_svc.handle_request = handle_request


async def handle_request(method: str, path: str, headers: dict[str, str], body: bytes, query: dict[str, Any]) -> Any:
    """The emulator's own, without the variables that the caller cannot decrypt."""
    status, response_headers, response = await _handle_request(method, path, headers, body, query)
    if "/invocations" in path or not isinstance(response, bytes) or b'"KMSKeyArn"' not in response:
        return status, response_headers, response

    answer = json.loads(response)
    for function in (answer, answer.get("Configuration", {}), *answer.get("Functions", []), *answer.get("Versions", [])):
        if (function.get("Environment") or {}).get("Variables") and (message := _refusal(function, extract_access_key_id(headers, query))):
            function["Environment"] = {"Error": {"ErrorCode": "AccessDeniedException", "Message": REFUSAL + message}}
    return status, response_headers, json.dumps(answer).encode()


def _refusal(function: dict[str, Any], access_key: str) -> str | None:
    unqualified = ":".join(function["FunctionArn"].split(":")[:7])
    for action, key, context in keys.permission("kms:Decrypt", function.get("KMSKeyArn"), "lambda", {"aws:lambda:FunctionArn": unqualified}):
        if denied := authorize.further_denial(access_key, action, key, get_region(), context):
            return keys.refusal(action, key, denied)
    return None

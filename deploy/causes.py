"""Why a call of another service has failed. An answer can quote the request, and so a secret: only the fields of `Cause` leave it.

The CLI, the functions and the runner report their causes as fields. Only the errors of the installer's own calls are classified here, because most of those
calls come before there is a CLI to ask.
"""

import dataclasses
import json
import re
import socket
import ssl
import urllib.error
from collections.abc import Iterator
from typing import Any

import botocore.exceptions

DNS, TLS, PROXY, TIMEOUT, CONNECTION = FAULTS = ("DnsFailed", "TlsFailed", "ProxyFailed", "TimedOut", "ConnectionFailed")
CLOCK, NOT_FROM_AWS = "RequestTimeTooSkewed", "NotFromAws"
OF_ORGANIZATION = ("service control policy", "resource control policy")
POLICIES = (*OF_ORGANIZATION, "permissions boundary", "session policy", "VPC endpoint policy", "role trust policy", "resource-based policy",
            "identity-based policy")
DENIED = re.compile("AccessDenied|AuthorizationError|Unauthorized|^403$")
NAME = r"[\w.:=+/-]{1,100}"
# The operations whose permission has another name. A denial does not always state it, and that of a HEAD request has no text at all.
ACTIONS = {"s3:HeadBucket": "s3:ListBucket", "s3:ListObjectsV2": "s3:ListBucket", "s3:ListObjectVersions": "s3:ListBucketVersions",
           "s3:HeadObject": "s3:GetObject", "s3:GetBucketEncryption": "s3:GetEncryptionConfiguration",
           "s3:PutBucketEncryption": "s3:PutEncryptionConfiguration", "s3:PutPublicAccessBlock": "s3:PutBucketPublicAccessBlock",
           "s3:GetPublicAccessBlock": "s3:GetBucketPublicAccessBlock", "s3:PutBucketLifecycleConfiguration": "s3:PutLifecycleConfiguration",
           "lambda:Invoke": "lambda:InvokeFunction"}


@dataclasses.dataclass(frozen=True)
class Cause:
    """`code` is `OK`, the service's code of an error, an HTTP status, or one of FAULTS. Only a denial has an `action`."""

    operation: str
    code: str
    action: str | None = None
    resource: str | None = None
    policy: str | None = None
    request: str | None = None

    def __str__(self) -> str:
        parts = [f"{self.operation} failed with {self.code}"]
        if self.action:
            parts.append(f"{self.action}{f' on {self.resource}' if self.resource else ''} is denied{f' by the {self.policy}' if self.policy else ''}")
        return "; ".join(parts + ([f"request {self.request}"] if self.request else []))


def of_answer(operation: str, code: str, message: str, request: str | None) -> Cause:
    """Reads `User: ARN is not authorized to perform: ACTION on resource: ARN with an explicit deny in a KIND`, and its other forms."""
    if message.startswith(("Signature expired", "Signature not yet current")):
        code = CLOCK
    cause = Cause(operation, code if re.fullmatch(r"[\w.]{1,80}", code) else "Error", request=request if re.fullmatch(NAME, request or "") else None)
    # The message of any other error can quote what looks like a denial.
    if not DENIED.search(cause.code):
        return cause
    found = re.search(r'not authorized to perform: ([\w-]+:\w+)(?: on resource: "?(arn:[\w:/.+=,@*$-]{1,400}))?', message)
    policy = next((each for each in POLICIES if each in message), None)
    return dataclasses.replace(cause, action=found[1] if found else ACTIONS.get(operation, operation), resource=found[2] if found else None, policy=policy)


def of_error(error: BaseException, operation: str = "") -> Cause:
    """The cause of an error of botocore or urllib."""
    if isinstance(error, botocore.exceptions.ClientError):
        return of_response(operation or error.response.get("Operation") or error.operation_name, error.response)
    operation = operation or getattr(error, "operation", "a request")
    if isinstance(error, urllib.error.HTTPError):
        request = (error.headers.get("X-GitHub-Request-Id") or error.headers.get("X-Request-Id")) if error.headers else None
        return Cause(operation, str(error.code), request=request if re.fullmatch(NAME, request or "") else None)
    return Cause(operation, fault(error) or type(error).__name__)


def of_response(operation: str, response: Any) -> Cause:
    """The same for what botocore has parsed."""
    error, about = response.get("Error", {}), response.get("ResponseMetadata", {})
    code = str(error.get("Code") or ("OK" if about.get("HTTPStatusCode", 200) < 300 else NOT_FROM_AWS))
    # Where a proxy's page has no code, botocore takes the status for it.
    if code.isdigit() and "html" in about.get("HTTPHeaders", {}).get("content-type", ""):
        code = NOT_FROM_AWS
    return of_answer(operation, code, error.get("Message") or "", about.get("RequestId"))


def of_resource(kind: str, reason: str) -> Cause:
    """The cause in the reason that CloudFormation gives for a failed resource of this type."""
    code = re.search(r"(?:Error Code|HandlerErrorCode): (\w+)", reason)
    request = re.search(r"Request ID: ([\w-]+)", reason)
    is_denied = "not authorized to perform" in reason
    return of_answer(kind, "AccessDenied" if is_denied else code[1] if code else "Failed", reason, request[1] if request else None)


def of_fields(fields: dict[str, Any]) -> Cause:
    """The cause in the `call` of an error of the CLI, or of a line in the runner's log."""
    return Cause(fields["operation"], fields["code"], fields.get("action"), fields.get("resource"), fields.get("policy"), fields.get("request"))


def in_log(line: str) -> Cause | None:
    """The failed call that a line in the log of the functions or the runner reports."""
    try:
        fields = json.loads(line)
    except ValueError:  # Lambda's own lines are plain text
        return None
    match fields:
        case {"call": dict(call)}:
            return of_fields(call)
        case {"target": "plangate::calls", "level": "WARN"}:
            # `request` is the request that the function was serving.
            return of_fields(fields | {"request": fields.get("outside_request")})
    return None


def fault(error: BaseException) -> str | None:
    """Which part of the connection has failed, if one has."""
    chain = list(_chain(error))
    # Of a proxy, also its name or its certificate can fail.
    if any(isinstance(each, botocore.exceptions.ProxyConnectionError) or str(each).startswith("Tunnel connection failed") for each in chain):
        return PROXY
    for code, kinds in ((DNS, socket.gaierror), (TLS, (ssl.SSLError, botocore.exceptions.SSLError)),
                        (TIMEOUT, (TimeoutError, botocore.exceptions.ConnectTimeoutError, botocore.exceptions.ReadTimeoutError)),
                        (CONNECTION, (ConnectionError, urllib.error.URLError, botocore.exceptions.ConnectionError, botocore.exceptions.HTTPClientError))):
        if any(isinstance(each, kinds) for each in chain):
            return code
    return None


def _chain(error: BaseException) -> Iterator[BaseException]:
    inner: Any = error
    for _ in range(10):
        if not isinstance(inner, BaseException):
            return
        yield inner
        reason = getattr(inner, "reason", None)
        inner = reason if isinstance(reason, BaseException) else inner.__cause__ or inner.__context__

"""Ends a command with a message and a next step, whatever AWS or the machine refuses."""

import os
import re
import sys
from collections.abc import Callable

import botocore.exceptions

from ci.install import DownloadError, certificate_advice

from . import DeployError, causes, citations, tls
from .causes import Cause

SIGN_IN = "Sign in again (`aws login` or `aws sso login`), or set AWS_PROFILE"
# By the kind of policy that has denied an action.
DENIALS = {
    **{name: f"A {name} of your AWS organization denies {{action}}, so no other identity in the account helps. Ask the organization's administrators to "
             "allow it (docs/operate/aws-account.md#organization-policies)" for name in causes.OF_ORGANIZATION},
    "permissions boundary": "Allow {action} in the permissions boundary of the role that was denied",
    "session policy": "Sign in without the session policy that does not allow {action}",
    "VPC endpoint policy": "Allow {action} in the policy of the VPC endpoint through which the request goes",
    "role trust policy": "Allow {action} in the trust policy of that role",
    "resource-based policy": "Allow {action} in the policy of that resource",
}
OWN_DENIAL = ("Allow {action} and remove any Deny of it, or use an AWS identity with deployment permissions, not plangate's administrator role "
              "(docs/reference/installer.md#permissions)")
# By the code or the class of any other error. The first that matches counts.
ADVICE = (
    (causes.CLOCK, "Correct the clock of this machine"),
    (causes.NOT_FROM_AWS, "A proxy or a firewall has probably answered instead of AWS. Have it let the request through"),
    ("Token|Credential|Login|SSO|UnrecognizedClient|InvalidAccessKey|Signature|Profile", SIGN_IN),
    ("Throttl|TooManyRequests|RequestLimit|SlowDown|Unavailable|Internal", "Wait a minute"),
    ("Limit|Quota", "Ask for a higher quota in Service Quotas"),
    (causes.DNS, "Check the name resolution of this network, HTTPS_PROXY, and `region` in the settings file"),
    (causes.PROXY, "Check HTTPS_PROXY and NO_PROXY"),
    ("Connect|Timeout|TimedOut", "Check your network connection, HTTPS_PROXY, and `region` in the settings file"),
    ("", "Look the code up in the documentation of that operation. CloudTrail has the whole error, under the ID of the request"),
)
AWS = (botocore.exceptions.ClientError, botocore.exceptions.BotoCoreError)


def code(error: Exception) -> str:
    """The code of an error of AWS, or its class."""
    return str((getattr(error, "response", None) or {}).get("Error", {}).get("Code") or type(error).__name__)


def advice(cause: Cause) -> str:
    """What to do. It names nothing but the action."""
    if cause.action:
        return DENIALS.get(cause.policy or "", OWN_DENIAL).format(action=cause.action)
    return certificate_advice() if cause.code == causes.TLS else next(text for pattern, text in ADVICE if re.search(pattern, cause.code))


def told(error: Exception) -> str:
    """What went wrong. The text of AWS can quote a request, and stays out."""
    if not isinstance(error, AWS):
        return str(error)
    cause = causes.of_error(error)
    if isinstance(error, botocore.exceptions.ClientError):
        # CloudFormation gets only the settings file and our templates, and its text names the line to correct.
        is_about_settings = cause.operation.startswith("cloudformation:") and not cause.action
        return f"{cause}: {error.response['Error'].get('Message')}" if is_about_settings else str(cause)
    return str(cause) if cause.code in causes.FAULTS or isinstance(error, botocore.exceptions.ParamValidationError) else str(error)


def message(error: Exception) -> str:
    """What went wrong, and for an error of AWS what to do."""
    return f"{told(error)}\n=> {advice(causes.of_error(error))}. Then run the command again" if isinstance(error, AWS) else str(error)


def reported(main: Callable[[], None]) -> None:
    """Runs a command."""
    try:
        main()
    except (DeployError, DownloadError, OSError, *AWS) as error:
        citations.remember(message(error))
        sys.exit("\n".join(filter(None, [f"error: {message(error)}", citations.hint()])))
    except RuntimeError as error:  # botocore has no class for credentials that stay expired
        if "credentials" not in str(error).lower():
            raise
        sys.exit(f"error: the AWS credentials have expired\n=> {SIGN_IN}. Then run the command again")
    except (KeyboardInterrupt, EOFError):
        print("\ninterrupted. Run the command again to resume: everything written or created so far is kept", file=sys.stderr, flush=True)
        tls.remove_bundles()
        os._exit(130)  # without waiting for the threads that watch stacks
    finally:
        if hint := citations.hint():
            print(hint, file=sys.stderr)

"""Ends a command with a message and a next step, whatever AWS or the machine refuses."""

import os
import re
import sys
from collections.abc import Callable

import botocore.exceptions

from ci.install import DownloadError, certificate_advice

from . import DeployError, citations, tls

# By the code or the class of an error. The first that matches counts.
ADVICE = (
    ("Token|Credential|Login|SSO|UnrecognizedClient|InvalidAccessKey|Signature|Profile", "Sign in again (`aws login` or `aws sso login`), or set AWS_PROFILE"),
    ("AccessDenied|Unauthorized|Forbidden|403", "Use an AWS identity with deployment permissions, not plangate's administrator role "
                                                "(docs/operate/install.md#permissions)"),
    ("Throttl|TooManyRequests|RequestLimit|SlowDown|Unavailable|Internal", "Wait a minute"),
    ("Limit|Quota", "Ask for a higher quota in Service Quotas"),
    ("Connect|Timeout", "Check your network connection, and `region` in the settings file"),
    ("", "Fix the problem that AWS reports above (docs/operate/install.md)"),
)
AWS = (botocore.exceptions.ClientError, botocore.exceptions.BotoCoreError)


def code(error: Exception) -> str:
    """The code of an error of AWS, or its class."""
    return str((getattr(error, "response", None) or {}).get("Error", {}).get("Code") or type(error).__name__)


def message(error: Exception) -> str:
    """What went wrong, and for an error of AWS what to do."""
    if not isinstance(error, AWS):
        return str(error)
    advice = certificate_advice() if "SSL" in code(error) else next(text for pattern, text in ADVICE if re.search(pattern, code(error)))
    return f"{error}\n=> {advice}. Then run the command again"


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
        sys.exit(f"error: the AWS credentials have expired\n=> {ADVICE[0][1]}. Then run the command again")
    except (KeyboardInterrupt, EOFError):
        print("\ninterrupted. Run the command again to resume: everything written or created so far is kept", file=sys.stderr, flush=True)
        tls.remove_bundles()
        os._exit(130)  # without waiting for the threads that watch stacks
    finally:
        if hint := citations.hint():
            print(hint, file=sys.stderr)

"""The settings of `make up` and `make demo`: those that the installer gives a trial with Slack. Whatever they add, they announce."""

from typing import Any

from deploy import new_installation, onboard, workspace_access, workspace_fields

from .slack import CHANNEL
from .stack import ACCOUNT, REGION

PARAMETERS = new_installation.default_parameters()
# The installer enables these only with single sign-on. `make up` has them, so that people can try the console.
CONSOLE_BUTTONS = {"ConsoleDecisions": "ENABLED", "ConsoleActions": "ENABLED"}
POLICY = new_installation.default_policy()
# The parameters of a workspace's stack.
ROLES = workspace_access.role_parameters("aws", ACCOUNT, workspace_access.aws_policy("aws", workspace_access.SUGGESTED_POLICY), [])


def workspace(identity: str, name: str, outputs: dict[str, str], entry: dict[str, Any]) -> dict[str, Any]:
    """The spec of a new workspace with this entry in `deploy.json`, and the default answers. `outputs` are those of its stack."""
    if "pull_requests" in entry:
        entry = entry | {"pull_requests": new_installation.REVIEW_RULES | entry["pull_requests"]}
    spec = onboard.document(identity, name, {"policy": "default", "slack": {"channel": CHANNEL}, **entry}, outputs, REGION)["spec"]
    return workspace_fields.for_new_workspace(spec, False, workspace_fields.ON_MERGE_EXPIRY_SECONDS)


def announcement(*additions: str) -> list[str]:
    """The lines that tell the sandbox from an installation. Each addition names its settings in backticks."""
    people = "alice and bob each have an IAM role for the CLI, and are not administrators"
    return ["The settings are the installer's defaults for a trial with Slack, except:", *(f"  - {each}" for each in (people, *additions))]

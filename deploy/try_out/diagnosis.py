"""Finds out which part of a deployment made a run fail."""

import dataclasses
import re
from typing import Any

PRIVATE = "docs/operate/network.md#use-your-own-subnets"


@dataclasses.dataclass(frozen=True)
class Fault:
    """The part that is at fault, what happened, and what to do."""

    part: str
    what: str
    advice: str


# What ECS and IAM report if a task does not start, and the detail of a failed run: pattern, part, advice. The first that matches counts.
REPORTED = (
    (r"CannotPullContainer\S*.*(not found|does not exist|manifest unknown)", "image",
     "Run `plangate-install`, which pushes the runner image"),
    (r"exec format error|matching platform", "image",
     "Run `plangate-install` with a release for the architecture of the stack"),
    (r"not authorized to perform: \S+", "roles", "Look for a permissions boundary or a service control policy that denies this action"),
    (r"unable to assume the role", "roles",
     "If the IAM role was just created, run the command again. Otherwise compare its trust policy with infra/workspace.yaml"),
    (r"CannotPullContainer|registry auth|ResourceInitialization|timeout|timed out|connection issue|dial tcp|no such host", "network",
     f"The runner's subnets need a route to AWS services: a NAT gateway, public IP addresses or VPC endpoints ({PRIVATE})"),
    (r"[Cc]apacity is unavailable|vCPU|limit on the number", "Fargate",
     "Run the command again later, or request a higher Fargate quota: `plangate-install` prints the command for that"),
    (r"OutOfMemory", "runner", "Raise `parameters.RunnerMemory`, and run `plangate-install`"),
)
# The reasons of failed runs that name a part.
REASONS = {
    "engine-version-mismatch": ("image", "Add the workspace's OpenTofu or Terraform version to `image.engines`, and run `plangate-install`"),
    "identity-mismatch": ("roles", "Compare the workspace's roles with infra/workspace.yaml"),
    "secret-unavailable": ("keys", "The plan role must be able to read secrets in Parameter Store with the workspace's KMS key. Compare the role and the key "
                                   "with infra/workspace.yaml"),
    "order-invalid": ("keys", "The signing keys in the runner image do not match those of the stack. Run `plangate-install`, which rebuilds the image"),
    "order-key-retired": ("keys", "The signing keys in the runner image do not match those of the stack. Run `plangate-install`, which rebuilds the image"),
    "lock-file-invalid": ("registry", "The registry returned a different provider package than the sample expects. Check whether a proxy or a mirror responds "
                                      "in its place"),
}


def refused_upload(message: str, api_role: str) -> Fault:
    """S3 has refused the configuration, which the CLI uploads with a URL that the API's role has presigned."""
    return Fault("upload", message, "If a policy of your organization denies presigned URLs, as Control Tower's CT.S3.PV.2 does, ask for an exemption of "
                                    f"{api_role} from its condition on s3:authType (docs/operate/aws-account.md#organization-policies)")


def find(run: dict[str, Any], log: list[str]) -> Fault:
    """The part that made a run fail. `log` is the engine's log."""
    failure = run.get("failure") or {}
    reason, detail = failure.get("reason", ""), failure.get("detail", "")
    errors = [line for line in log if "rror" in line][-3:]
    what = " ".join(filter(None, [f"the run {run['id']} finished with the status {run['status']}", f"({reason}): {detail}" if reason else "", *errors]))
    if reason in REASONS:
        part, advice = REASONS[reason]
        return Fault(part, what, advice)
    for pattern, part, advice in REPORTED:
        if re.search(pattern, "\n".join([detail, *errors])):
            return Fault(part, what, advice)
    return Fault("run", what, f"Read `plangate show {run['id']}` and `plangate log {run['id']} plan`, and see docs/operate/monitoring.md")

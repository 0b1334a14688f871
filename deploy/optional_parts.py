"""The parts of the control plane without which plangate still works, and is as safe."""

import re

# By the parameter that leaves it out: its name for people, the logical IDs of its resources, and their types.
PARTS = {
    "AthenaQueries": ("the Athena tables for the audit log", ("AuditWorkGroup", "AuditDatabase", "AuditOfRuns", "AuditOfLedgers"), ("Athena", "Glue")),
    "CloudWatchDashboard": ("the dashboard", ("Dashboard",), ("Dashboard",)),
}
REFUSED = "not authorized|AccessDenied|Access Denied|Insufficient Lake Formation|needs a subscription|SubscriptionRequired|OptInRequired|LimitExceeded"


def refused(failure: str, parameters: dict[str, str]) -> list[str]:
    """The parameters of the parts that the account has refused, according to the error of a stack. One that the settings name stays."""
    failed = {name for name, reason in re.findall(r"^ +(\w+): (.*)", failure, re.MULTILINE) if re.search(REFUSED, reason)}
    return [parameter for parameter, (_, resources, _) in PARTS.items() if failed & set(resources) and parameter not in parameters]


def of_service(service: str, parameters: dict[str, str]) -> str | None:
    """The name of the part that alone needs this service, unless the settings insist on it."""
    return next((name for parameter, (name, _, services) in PARTS.items() if service in services and parameter not in parameters), None)

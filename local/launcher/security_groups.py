"""Rules of security groups.

AWS: a rule for all protocols has no ports, whatever the request says. The emulator: compares them, so that the provider cannot revoke the default
egress rule, and each new group has changes in its next plan.
"""

from typing import Any

from ministack.services import ec2

_parse_ip_permissions = ec2._parse_ip_permissions


def install() -> None:
    """Puts the supplement in place."""
    ec2._parse_ip_permissions = parse_ip_permissions


def parse_ip_permissions(parameters: dict[str, Any], prefix: str) -> list[dict[str, Any]]:
    """The rules of a request."""
    rules = _parse_ip_permissions(parameters, prefix)
    for rule in rules:
        if rule["IpProtocol"] == "-1":
            rule.pop("FromPort", None)
            rule.pop("ToPort", None)
    return rules

"""The grants of the control plane's roles, compared with what the roles have asked of AWS while a test played lives."""

import collections
import contextlib
import fnmatch
import json
from collections.abc import Iterator, Mapping
from typing import Any

from mischief import kill_function

# A statement of a role with one of its actions and resources: (role without the gate's name, statement, action, resource).
Grant = tuple[str, str, str, str]
# What IAM was asked, by role: action, resource, and whether that was allowed.
Journal = dict[str, set[tuple[str, str, bool]]]
# Patterns of role, statement and action, with the reason why no life uses these grants.
Reasons = Mapping[tuple[str, ...], str]


@contextlib.contextmanager
def noted(world: Any) -> Iterator[Journal]:
    """Notes what IAM is asked within this block. The journal is filled at its end."""
    file, journal = world.stack.directory / "decisions", collections.defaultdict(set)
    file.touch()
    for name in world.gate.functions:  # each begins anew: what a process has read, such as a token, it asks for again only after some minutes
        kill_function(world, f"{world.gate.name}-{name}")
    try:
        yield journal
        world.quiet()
        for line in file.read_text().splitlines():
            arn, action, resource, allowed = json.loads(line)
            if ":assumed-role/" in arn:
                journal[arn.split("/")[1]].add((action, resource, allowed))
    finally:
        file.unlink()


def grants(world: Any, name: str) -> Iterator[Grant]:
    """Every grant of a role as it is deployed."""
    iam, role = world.stack.client("iam"), f"{world.gate.name}-{name}"
    documents = [iam.get_role_policy(RoleName=role, PolicyName=policy)["PolicyDocument"] for policy in iam.list_role_policies(RoleName=role)["PolicyNames"]]
    for attached in iam.list_attached_role_policies(RoleName=role)["AttachedPolicies"]:
        version = iam.get_policy(PolicyArn=attached["PolicyArn"])["Policy"]["DefaultVersionId"]
        documents.append(iam.get_policy_version(PolicyArn=attached["PolicyArn"], VersionId=version)["PolicyVersion"]["Document"])
    for statement in (each for document in documents for each in _listed(document["Statement"]) if each["Effect"] == "Allow"):
        for action in _listed(statement["Action"]):
            for resource in _listed(statement["Resource"]):
                yield name, statement["Sid"], action, resource


def _listed(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [value]


def are_used(world: Any, journal: Journal, names: list[str], reasons: Reasons) -> None:
    """Fails if one of these roles was refused something, if it has a grant without a use and without a reason, or if a reason has no grant."""
    granted = [grant for name in names for grant in grants(world, name)]
    refused, unused = [], []
    for name in names:
        refused += [(name, action, resource) for action, resource, allowed in journal[f"{world.gate.name}-{name}"] if not allowed]
    for name, statement, action, resource in granted:
        asked = journal[f"{world.gate.name}-{name}"]
        if not any(allowed and action == did and fnmatch.fnmatchcase(where, resource) for did, where, allowed in asked):
            unused.append((name, statement, action, resource))

    def fits(grant: Grant, patterns: tuple[str, ...]) -> bool:
        return all(fnmatch.fnmatchcase(value, pattern) for value, pattern in zip(grant, patterns, strict=False))

    without_grant = [each for each in reasons if not any(fits(grant, each) for grant in granted)]
    without_reason = [grant for grant in unused if not any(fits(grant, each) for each in reasons)]
    assert not refused, f"asked and not allowed: {refused}"
    assert not without_grant, f"reasons for grants that nobody has: {without_grant}"
    assert not without_reason, f"granted and never used; take them away, or give a reason: {without_reason}"

"""Who can approve where, according to what an installation has now. The settings file can be ahead of that, or lack what administrators have added."""

import contextlib
import dataclasses
import functools
import json
from collections.abc import Callable
from typing import Any

from .. import errors
from ..account import Account
from ..new_installation import REVIEW_LINKS
from ..onboard import Administrator
from . import roles, slack
from .progress import some_of

# The codes of `--json`, in words.
PLACES = {"slack": "in Slack", "slack-card": "in Slack if the whole change fits in the message", "console": "in the console",
          "pull-request": "in pull requests", "cli": "with the CLI"}
Document = dict[str, Any]


@dataclasses.dataclass(frozen=True)
class Access:
    """The documents and the switches that decide it."""

    stack: dict[str, str]
    principals: list[Document]
    # The grants, as `plangate grant list --json` resolves them.
    permissions: list[Document]
    # Whether an entry of a principal's `iam` can call the API.
    can_call: Callable[[dict[str, str]], bool]
    # Who can sign, by the id of each workspace that requires signed approvals.
    signers: dict[str, set[str]] = dataclasses.field(default_factory=dict)

    @classmethod
    def read(cls, account: Account, administrator: Administrator, stack: dict[str, str], workspaces: list[Document]) -> Access:
        """Reads them from the installation."""
        own_role_can_call = functools.cache(lambda role: roles.can_call(account, role, stack["ApiId"]))
        principals, permissions = administrator.ask("principal", "list")["documents"], administrator.ask("grant", "list")["permissions"]
        return cls(stack, principals, permissions, lambda iam: iam["account"] != account.number or own_role_can_call(iam["role"]),
                   _signers(account, [each["id"] for each in workspaces]))

    @property
    def has_slack(self) -> bool:
        """Whether Slack is connected."""
        return bool(self.stack.get(slack.TOKEN) and self.stack.get(slack.SIGNING))

    def is_enabled(self, *parameters: str) -> bool:
        """Whether all of these switches are on."""
        return all(self.stack.get(name) == "ENABLED" for name in parameters)

    def actions(self, workspace: Document) -> dict[str, set[str]]:
        """The permissions of each person and bot in a workspace."""
        found: dict[str, set[str]] = {}
        for each in self.permissions:
            if not each["ended"] and (each["everywhere"] or workspace["id"] in each["workspaces"]):
                for person in each["people"]:
                    found.setdefault(person, set()).update(each["actions"])
        return found

    def accounts(self, person: str, kind: str) -> list[Any]:
        """The entries of one field, from all principals of a person."""
        return [entry for spec in self._specs.get(person, []) for entry in spec.get(kind, [])]

    def approvers(self, workspace: Document) -> dict[str, tuple[str, ...]]:
        """Everybody with the permission to approve in a workspace, and the places where they can use it."""
        return {person: self._places(person, actions, workspace) for person, actions in sorted(self.actions(workspace).items())
                if "approve" in actions and not any(spec.get("bot") for spec in self._specs.get(person, []))}

    @functools.cached_property
    def _specs(self) -> dict[str, list[dict[str, Any]]]:
        found: dict[str, list[dict[str, Any]]] = {}
        for each in self.principals:
            found.setdefault(each["spec"]["person"], []).append(each["spec"])
        return found

    def _places(self, person: str, actions: set[str], workspace: Document) -> tuple[str, ...]:
        """The API answers this only for a run that awaits approval, and does not ask IAM whether a role can call it."""
        # The CLI and the console show the plan first.
        has_cli = "read" in actions and any(map(self.can_call, self.accounts(person, "iam")))
        if workspace["id"] in self.signers:
            return ("cli",) if has_cli and person in self.signers[workspace["id"]] else ()

        rules = workspace["spec"].get("pull_requests") or {}
        in_slack = self.has_slack and workspace["spec"].get("slack") and self.accounts(person, "slack")
        has_links = self.is_enabled("Console", REVIEW_LINKS) and "read" in actions
        signs_in = "read" in actions and any(each["issuer"] == self.stack.get("ConsoleIssuer") for each in self.accounts(person, "oidc"))
        comments = any(rules.get("repository", "").lower().startswith(f"{each['host'].lower()}/") for each in self.accounts(person, "forge"))
        possible = {"slack": in_slack and has_links, "slack-card": in_slack and not has_links,
                    "console": self.is_enabled("Console", "ConsoleDecisions") and (has_cli or signs_in),
                    "pull-request": self.is_enabled("PullRequestDecisions") and rules.get("decide") and comments, "cli": has_cli}
        return tuple(place for place in PLACES if possible[place])


@dataclasses.dataclass(frozen=True)
class Approver:
    """A person, and the workspaces in which they can approve in exactly these places."""

    person: str
    places: tuple[str, ...]
    workspaces: list[str]


@dataclasses.dataclass(frozen=True)
class Survey:
    """The approvers of all workspaces."""

    approvers: list[Approver]
    workspaces: list[str]
    # Those in which fewer than two people can approve.
    understaffed: list[str]
    two_can_approve: bool

    @classmethod
    def of(cls, access: Access, workspaces: list[Document], channel: str | None) -> Survey:
        """Without a workspace, it tells about one that would be added, and that would get `channel`."""
        future = {"id": "", "spec": {"name": "", "slack": channel and {"channel": channel}}}
        grouped: dict[tuple[str, tuple[str, ...]], list[str]] = {}
        understaffed = []
        # The API lists them by their random ids.
        workspaces = sorted(workspaces, key=lambda each: each["spec"]["name"])
        for workspace in workspaces or [future]:
            name, approvers = workspace["spec"]["name"], access.approvers(workspace)
            for person_and_places in approvers.items():
                grouped.setdefault(person_and_places, []).extend([name] if workspaces else [])
            understaffed += [name] if sum(map(bool, approvers.values())) < 2 else []
        return cls([Approver(person, places, names) for (person, places), names in sorted(grouped.items())],
                   [each["spec"]["name"] for each in workspaces], understaffed if workspaces else [], not understaffed)

    def limited_to(self, *places: str) -> list[str]:
        """The people who have the permission, and no other place to use it."""
        able = {each.person for each in self.approvers if set(each.places) - set(places)}
        return list(dict.fromkeys(each.person for each in self.approvers if each.person not in able))

    def show(self) -> list[str]:
        """A line for all people who have the same places."""
        people: dict[str, list[str]] = {}
        for each in self.approvers:
            scope = f" (in {some_of(each.workspaces)})" if each.workspaces != self.workspaces else ""
            people.setdefault((", or ".join(PLACES[place] for place in each.places) or "nowhere yet") + scope, []).append(each.person)
        lines = ["", "Who can approve:", *([f"  {some_of(names)}: {where}" for where, names in people.items()] or ["  nobody"])]
        if not self.two_can_approve:
            scope = f" in {some_of(self.understaffed)}" if self.understaffed != self.workspaces else ""
            lines.append(f"Fewer than two people can approve{scope}. By default, nobody can approve their own change.")
        return lines


def _signers(account: Account, identities: list[str]) -> dict[str, set[str]]:
    """From the newest version of each approver list."""
    ssm, found = account.client("ssm"), {}
    with contextlib.suppress(*errors.AWS):  # the installation is done, and must not fail for its summary
        for start in range(0, len(identities), 10):
            for first in ssm.get_parameters(Names=[f"/plangate/{each}/approvers/1" for each in identities[start:start + 10]])["Parameters"]:
                identity = first["Name"].split("/")[2]
                found[identity] = set[str]()
                pages = ssm.get_paginator("get_parameters_by_path").paginate(Path=first["Name"].removesuffix("/1"))
                with contextlib.suppress(ValueError, KeyError, TypeError):  # the runner refuses such a list too
                    versions = [json.loads(json.loads(each["Value"])["approvers"]) for page in pages for each in page["Parameters"]]
                    newest = max(versions, key=lambda each: int(each["version"]))
                    found[identity] = {each["person"] for each in newest["approvers"]}
                    if not newest["required"]:
                        del found[identity]
    return found

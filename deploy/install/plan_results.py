"""What a plan of the main branch has shown. It takes names and codes from a run, and never a value or a line of its log."""

import dataclasses
import enum
from collections.abc import Iterator
from typing import Any

from .workspaces import Workspace

ACTIONS = {("create",): "create", ("update",): "update", ("delete",): "destroy", ("delete", "create"): "replace", ("create", "delete"): "replace"}
ENGINE_ERRORS = ("init-failed", "plan-errored")


class Outcome(enum.StrEnum):
    """Scripts rely on the values."""

    NO_CHANGES = "no-changes"
    CHANGES = "changes"
    FAILED = "failed"
    NOT_PLANNED = "not-planned"


@dataclasses.dataclass(frozen=True)
class Denial:
    """A call that AWS has denied. AWS does not always name the resource, the role and the kind of policy."""

    action: str
    resource: str | None = None
    role: str | None = None
    policy: str | None = None
    explicit: bool = False


@dataclasses.dataclass(frozen=True)
class Change:
    """What an apply would do to a resource or an output, with the names of the attributes that an update changes."""

    action: str
    address: str
    attributes: tuple[str, ...] = ()


@dataclasses.dataclass(frozen=True)
class Result:
    """The plan of one workspace. `code` and `cause` say why it has failed or was not made."""

    workspace: str
    identity: str
    outcome: Outcome
    code: str | None = None
    cause: str | None = None
    run: str | None = None
    branch: str | None = None
    commit: str | None = None
    denials: tuple[Denial, ...] = ()
    changes: tuple[Change, ...] = ()
    # Whether there was no state, so that everything is created.
    is_new: bool = False
    # Whether a planned file differs from the commit: the `plangate.yaml` in a root module at the top of the repository.
    uncommitted: bool = False
    # The variables that have no value.
    missing: tuple[str, ...] = ()

    @property
    def passed(self) -> bool:
        """Whether the workspace's plan role could make the plan."""
        return self.outcome in (Outcome.NO_CHANGES, Outcome.CHANGES)

    @classmethod
    def not_planned(cls, workspace: Workspace, code: str, cause: str) -> Result:
        """For a workspace in which something else comes first."""
        return cls(workspace.name, workspace.identity, Outcome.NOT_PLANNED, code, cause)

    @classmethod
    def of_run(cls, workspace: Workspace, shown: dict[str, Any]) -> Result:
        """Reads what `plangate show --json` prints for a run that has ended."""
        run = shown["run"]
        purpose, failure = run.get("purpose") or {}, run.get("failure")
        result = cls(workspace.name, workspace.identity, Outcome.FAILED, run=run["id"], branch=purpose.get("branch"), commit=purpose.get("commit"),
                     is_new=(run.get("plan") or {}).get("state", {}).get("state") == "none", uncommitted=purpose.get("uncommitted", False))
        if run["status"] == "no_changes":
            return dataclasses.replace(result, outcome=Outcome.NO_CHANGES)
        if run["status"] == "planned":
            return dataclasses.replace(result, outcome=Outcome.CHANGES, changes=tuple(_changes(shown["projection"]["projection"])))
        if not failure:
            return dataclasses.replace(result, code=run["status"], cause=f"the run was {run['status']}")

        fields = [each.name for each in dataclasses.fields(Denial)]
        denials = tuple(Denial(**{name: each[name] for name in fields if name in each}) for each in failure.get("denied", []))
        # The installer has its own advice for a denial, and for an error in the configuration.
        is_advised = denials or (failure["reason"] in ENGINE_ERRORS and "cause" not in failure)
        advice = f". Next: {run['next_step']}" if run.get("next_step") and not is_advised else ""
        return dataclasses.replace(result, code=failure["reason"], cause=failure["detail"].rstrip(".") + advice, denials=denials)


def _changes(plan: dict[str, Any]) -> Iterator[Change]:
    for resource in plan.get("resources", []):
        actions, address = tuple(resource["actions"]), resource["address"]
        if "import" in resource:
            yield Change("import", address)
        if "previous_address" in resource:
            yield Change("move", address)
        if actions == ("update",):
            # A note about an attribute has its name and a word in parentheses.
            yield Change("update", address, tuple(name for name, sides in resource["attributes"].items() if _differs(sides) and not name.endswith(")")))
        elif actions != ("no-op",):
            yield Change(ACTIONS.get(actions) or " and ".join(actions), address)
    for output in plan.get("outputs", []):
        if (actions := tuple(output["actions"])) != ("no-op",):
            yield Change(ACTIONS.get(actions) or " and ".join(actions), f"output.{output['name']}")
    yield from (Change("invoke", each["address"]) for each in plan.get("invocations", []))


def _differs(sides: dict[str, Any]) -> bool:
    return bool(sides.get("before") != sides.get("after") or "known" not in sides.get("after", {}))

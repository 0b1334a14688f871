"""Change sets of CloudFormation: made, read, shown, carried out. Everything that is deployed goes through here."""

import dataclasses
import time
import uuid
from typing import Any

from . import DeployError, calls, causes
from .kept import kept, removal

SECONDS, PAUSE = 3600, 5
_SETTLED = ("CREATE_COMPLETE", "UPDATE_COMPLETE")
# After a failure without a rollback. The next update continues with the resources that exist.
_PAUSED = ("CREATE_FAILED", "UPDATE_FAILED")
# A creation that was rolled back. CloudFormation can only delete the stack.
ROLLED_BACK = ("ROLLBACK_COMPLETE", "ROLLBACK_FAILED")
_BEGINS = ("CREATE_IN_PROGRESS", "UPDATE_IN_PROGRESS", "DELETE_IN_PROGRESS")
_NOTHING = ("didn't contain changes", "No updates are to be performed")


@dataclasses.dataclass(frozen=True)
class ChangeSet:
    """A change set that is ready, or that has nothing to do (`changes` is empty then)."""

    stack: str
    identity: str
    creates: bool
    changes: list
    parameters: dict
    before: dict
    # Whether it continues after a failure that was not rolled back.
    resumes: bool = False

    @property
    def pending(self):
        """Whether there is something to do. After a failure there is, even if neither the template nor a parameter has changed."""
        return bool(self.changes) or self.resumes

    def lost(self):
        """The changes that take something away: removed, or put in the place of what is there."""
        return [each for each in self.changes if each["Action"] == "Remove" or each.get("Replacement") in ("True", "Conditional")]


def describe(cloudformation, stack):
    """A stack as it stands; None if there is none, or only one that waits for its first change set."""
    try:
        found = cloudformation.describe_stacks(StackName=stack)["Stacks"][0]
    except cloudformation.exceptions.ClientError as error:
        if "does not exist" not in str(error):
            raise
        return None
    return None if found["StackStatus"] == "REVIEW_IN_PROGRESS" else found


def outputs(found):
    """The outputs of a described stack, by name."""
    return {output["OutputKey"]: output["OutputValue"] for output in found.get("Outputs", [])}


def parameters(found):
    """The parameters of a described stack, by name."""
    return {each["ParameterKey"]: each["ParameterValue"] for each in found.get("Parameters", [])}


def make(cloudformation, stack, template_url, wanted, tags, pause=PAUSE):
    """Makes a change set and waits until it is ready; a DeployError with CloudFormation's reason if it cannot be."""
    found = describe(cloudformation, stack)
    if found and found["StackStatus"] in ROLLED_BACK:
        raise DeployError(rolled_back(cloudformation, found))
    identity = cloudformation.create_change_set(
        StackName=stack, ChangeSetName=f"plangate-{uuid.uuid4().hex}", ChangeSetType="UPDATE" if found else "CREATE", TemplateURL=template_url,
        Capabilities=["CAPABILITY_NAMED_IAM"], Parameters=[{"ParameterKey": name, "ParameterValue": value} for name, value in wanted.items()],
        Tags=[{"Key": name, "Value": value} for name, value in tags.items()])["Id"]
    changes, told = _ready(cloudformation, identity, stack, pause)
    now = {each["ParameterKey"]: each["ParameterValue"] for each in told.get("Parameters", [])}
    change_set = ChangeSet(stack, identity, not found, changes, now, parameters(found) if found else {}, bool(found) and found["StackStatus"] in _PAUSED)
    if change_set.resumes:
        _refuse_replacements(cloudformation, change_set, found["StackStatus"])
    return change_set


def rolled_back(cloudformation, found):
    """The message for a stack that CloudFormation can only delete. Resources that it retains would make the next creation fail on their names."""
    stack = found["StackName"]
    lines = [f"the creation of `{stack}` failed, and the stack is {found['StackStatus']}. CloudFormation cannot update it. "
             "Delete it, and run the command again:",
             f"  aws cloudformation delete-stack --stack-name {stack}"]
    if things := kept(cloudformation, stack):
        lines += ["Deleting the stack retains these resources. Delete them too, because a new stack cannot create resources with the same names:",
                  removal(things)]
    return "\n".join(lines)


def _refuse_replacements(cloudformation, change_set, status):
    """Discards a change set that replaces resources, and raises a DeployError, because CloudFormation replaces none while rollbacks are off."""
    replaced = [f"{change['LogicalResourceId']} ({', '.join(_names(change)) or change['ResourceType']})" for change in change_set.changes
                if change.get("Replacement") == "True" and change.get("PolicyAction", "").startswith("ReplaceAnd")]
    if replaced:
        discard(cloudformation, change_set)
        raise DeployError(f"`{change_set.stack}` is {status}, and CloudFormation cannot replace resources before the stack is complete: {', '.join(replaced)}. "
                          "Revert these properties, run the command again, and change them once the stack is complete "
                          "(docs/operate/failed-installation.md#after-a-failed-deployment)")


def _ready(cloudformation, identity, stack, pause):
    deadline = time.monotonic() + SECONDS
    while True:
        pages = list(cloudformation.get_paginator("describe_change_set").paginate(ChangeSetName=identity))
        told = pages[0]
        if told["Status"] == "FAILED":
            reason = told.get("StatusReason", "")
            if any(each in reason for each in _NOTHING):
                return [], told
            raise DeployError("\n  ".join([f"the change set of `{stack}` failed: {reason}", *_validations(cloudformation, identity)]))
        if told["Status"] == "CREATE_COMPLETE":
            return [change["ResourceChange"] for page in pages for change in page.get("Changes", [])], told
        if time.monotonic() > deadline:
            raise DeployError(f"the change set of the stack `{stack}` is still {told['Status']} after {SECONDS} seconds. Run the command again")
        time.sleep(pause)


def _validations(cloudformation: Any, identity: str) -> list[str]:
    """What CloudFormation's early validation has found. The change set says only that it failed."""
    try:
        pages = list(cloudformation.get_paginator("describe_events").paginate(ChangeSetName=identity, Filters={"FailedEvents": True}))
    except cloudformation.exceptions.ClientError:  # the reason of the change set is still shown
        return []
    return [f"{event.get('ValidationPath') or event.get('LogicalResourceId')}: {event['ValidationStatusReason']}"
            for page in pages for event in page.get("OperationEvents", []) if event.get("ValidationStatusReason")]


def show(change_set):
    """A change set as a person reads it: what is lost first, what is alike in one line."""
    lines = []
    for name in sorted({*change_set.parameters, *change_set.before}):
        old, new = change_set.before.get(name), change_set.parameters.get(name)
        if old != new and not (change_set.creates and not new):
            lines.append(f"  parameter {name}: {_told(new)}" if change_set.creates else f"  parameter {name}: {_told(old)} -> {_told(new)}")
    groups = {}
    for change in change_set.changes:
        groups.setdefault((_sort(change), change["ResourceType"], tuple(_names(change))), []).append(change["LogicalResourceId"])
    for ((_, mark, word), kind, names), members in sorted(groups.items()):
        lines.append(f"  {mark} {word} {kind}: {', '.join(sorted(members))}" + (f" ({', '.join(names)})" if names else ""))
    return lines or (["  retries the resources that failed"] if change_set.resumes else ["  nothing changes"])


def _sort(change):
    if change["Action"] == "Remove":
        kept = change.get("PolicyAction") in ("Retain", "Snapshot")
        return (1, "-", "RETAINED OUTSIDE THE STACK") if kept else (0, "-", "REMOVED")
    if change["Action"] in ("Add", "Import"):
        return (3, "+", "added")
    replaced = {"True": (1, "!", "REPLACED"), "Conditional": (2, "!", "MAY BE REPLACED")}
    return replaced.get(change.get("Replacement"), (4, "~", "changed"))


def _names(change):
    return sorted({_property(detail["Target"]) for detail in change.get("Details", [])})


def _property(target):
    return target.get("Name") or target.get("Attribute", "")


def _told(value):
    return "(none)" if value in (None, "") else value


def discard(cloudformation, change_set):
    """Takes a change set back, and the stack that it would have made."""
    cloudformation.delete_change_set(ChangeSetName=change_set.identity)
    if change_set.creates:
        cloudformation.delete_stack(StackName=change_set.stack)


def execute(cloudformation, change_set, pause=PAUSE):
    """Carries a change set out and waits for its end; gives the stack. A DeployError tells each resource that failed, and why."""
    # A rollback of the first creation would keep tables and buckets, and the next creation would fail on their names. So the stack stays as it is,
    # and the next update continues. A complete stack goes back to its last state. AWS's documents disagree on the default, so it is always set.
    unfinished = change_set.creates or change_set.resumes
    if change_set.changes:
        cloudformation.execute_change_set(ChangeSetName=change_set.identity, DisableRollback=unfinished)
        _executed(cloudformation, change_set, pause)
    else:
        cloudformation.delete_change_set(ChangeSetName=change_set.identity)
        if not change_set.resumes:
            return describe(cloudformation, change_set.stack)
        # An empty change set cannot be executed. This is what the console does for "Retry".
        cloudformation.update_stack(StackName=change_set.stack, UsePreviousTemplate=True, Capabilities=["CAPABILITY_NAMED_IAM"], DisableRollback=True,
                                    Parameters=[{"ParameterKey": name, "UsePreviousValue": True} for name in change_set.before])
    try:
        return settled(cloudformation, change_set.stack, pause)
    except DeployError as error:
        if not unfinished:
            raise
        raise DeployError(f"{error}\nThe resources that were created are kept. Fix the cause, and run the command again to resume the deployment "
                          "(docs/operate/failed-installation.md#after-a-failed-deployment)") from None


def _executed(cloudformation: Any, change_set: ChangeSet, pause: float) -> None:
    """Waits for the end of a change set. Until then, the stack can still show the status of the update before."""
    deadline = time.monotonic() + SECONDS
    while time.monotonic() < deadline:
        try:
            status = cloudformation.describe_change_set(ChangeSetName=change_set.identity)["ExecutionStatus"]
        except cloudformation.exceptions.ChangeSetNotFoundException:  # CloudFormation removes change sets after an update
            return
        if status not in ("AVAILABLE", "EXECUTE_IN_PROGRESS"):
            return
        time.sleep(pause)
    raise DeployError(f"the update of the stack `{change_set.stack}` has not finished after {SECONDS} seconds. Run the command again when CloudFormation has "
                      "finished it")


def settled(cloudformation, stack, pause=PAUSE, seconds=SECONDS, done=_SETTLED):
    """Waits until a stack is at rest, and as it was to be (one of `done`); gives it."""
    deadline = time.monotonic() + seconds
    while (found := cloudformation.describe_stacks(StackName=stack)["Stacks"][0])["StackStatus"].endswith("_IN_PROGRESS"):
        if time.monotonic() > deadline:
            raise DeployError(f"the stack `{stack}` is still {found['StackStatus']} after {seconds} seconds. Run the command again when it has finished")
        time.sleep(pause)
    if found["StackStatus"] not in done:
        raise DeployError("\n  ".join([f"`{stack}` is {found['StackStatus']}", *failures(cloudformation, stack)]))
    return found


def failures(cloudformation, stack):
    """The resources that failed in the last operation on a stack, oldest first, each with its reason."""
    lines = []
    # The newest event is first, and each operation begins with an event of the stack itself.
    for event in (event for page in cloudformation.get_paginator("describe_stack_events").paginate(StackName=stack) for event in page["StackEvents"]):
        if event["ResourceType"] == "AWS::CloudFormation::Stack" and event["ResourceStatus"] in _BEGINS:
            break
        if "FAILED" in event["ResourceStatus"] and event.get("ResourceStatusReason"):
            lines.insert(0, f"{event['LogicalResourceId']}: {event['ResourceStatusReason']}")
            if event["ResourceType"] != "AWS::CloudFormation::Stack" and "cancelled" not in event["ResourceStatusReason"]:
                calls.note(causes.of_resource(event["ResourceType"], event["ResourceStatusReason"]))
        # The resource says only that a hook, such as one of Control Tower, has failed.
        if "FAILED" in event.get("HookStatus", "") and event.get("HookStatusReason"):
            lines.insert(0, f"{event['LogicalResourceId']}: {event.get('HookType')}: {event['HookStatusReason']}")
    return lines

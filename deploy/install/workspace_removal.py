"""Removes the stack of a workspace that was deleted through the API: `plangate-install remove-workspace`."""

import argparse
from typing import Any

from .. import DeployError, changes, destroy, dist, kept_states, migrated_states, onboard
from ..account import Account, agreed, say
from ..journal import Journal
from ..kept import kept
from ..settings import Settings, load
from ..state_download import reading_steps


def remove_workspace(account: Account, settings: Settings, name: str, confirm: str | None) -> None:
    """`name` is the name or the id of the workspace."""
    cloudformation, gate = account.client("cloudformation"), onboard.complete(account, settings)
    stacks = [(tags, stack) for tags, stack in onboard.stacks(cloudformation, settings.stack) if stack["StackStatus"] != "DELETE_COMPLETE"]
    named = [(tags, stack) for tags, stack in stacks if name in (tags[onboard.ID], tags.get(onboard.NAME))]
    if not named:
        raise DeployError(f"the installation `{settings.stack}` has no stack for a workspace `{name}`, so nothing was deleted: check the name or ID")
    if len(named) > 1:
        raise DeployError(f"several stacks belong to a workspace named `{name}`. Specify the workspace by its ID: "
                          f"{', '.join((tags[onboard.ID] for tags, _ in named))}")
    (tags, stack), = named

    caller = onboard.Administrator(account, changes.parameters(gate)["AdministratorRoleArn"], changes.outputs(gate)["ApiUrl"], dist.any_program(), settings)
    _require_unused(settings, caller, tags, [each for each in stacks if each[1] is not stack])

    stays = [(kind, physical) for _, kind, physical in kept(cloudformation, stack["StackName"]) if kind != "AWS::S3::BucketPolicy"]
    say(f"This deletes the stack {stack['StackName']} of the workspace `{tags[onboard.NAME]}` in the account {account.number}, including its IAM roles and any "
        "KMS keys that sign the runner's reports.\nThe workspace's infrastructure, audit log and secrets are kept. So are its state and the state's KMS key, "
        "which costs 1 US dollar a month:")
    say("\n".join(f"  {kind} {physical}" for kind, physical in stays))
    # Before the deletion, so that an interruption cannot lose them.
    steps = {}
    if kept_state := changes.parameters(stack).get(kept_states.STATE):
        say(f"\nThe workspace's live state stays at s3://{kept_state}.")
    elif values := changes.outputs(stack):
        say("\nAfterwards, no role can read the workspace's state. Save these commands, which you need to read it later:\n")
        steps[tags[onboard.ID]] = reading_steps(account, changes.parameters(stack) | values)
        say(steps[tags[onboard.ID]])
    if not (confirm == name if confirm else agreed("\nDelete this stack?", name)):
        raise DeployError("nothing was deleted")

    if settings.trial:  # for `uninstall`, which no longer finds the stack
        journal = Journal(account, settings.stack)
        journal.write({destroy.KEPT + physical: kind for kind, physical in stays})
        migrated_states.keep_reading_steps(journal, steps)
    destroy.delete(cloudformation, stack["StackName"], account.pause)
    say(f"deleted {stack['StackName']}")
    if changes.parameters(stack).get("EstateApplyRoleArn") or changes.parameters(stack).get("MappedApplyRoleArns"):
        say("The workspace's IAM roles in other AWS accounts were not deleted: delete them in those accounts (docs/operate/accounts.md)")


def _require_unused(settings: Settings, caller: onboard.Administrator, tags: dict[str, str], others: list[tuple[dict[str, str], Any]]) -> None:
    """The API decides whether a workspace exists. The settings do not: they can omit one that is in use."""
    identity, name = tags[onboard.ID], tags[onboard.NAME]
    for document in caller.ask("workspace", "list")["documents"]:
        if document["id"] == identity:
            raise DeployError(f"the workspace `{document['spec']['name']}` still exists. Delete it first: plangate workspace delete {identity}")
    if name in settings.workspaces and all(other.get(onboard.NAME) != name for other, _ in others):
        raise DeployError(f"the settings file still lists `{name}`, so the installer would create the workspace again: remove it from `workspaces`")
    for other, stack in others:
        # IAM refuses a policy with a principal that does not exist, so that stack could not be updated any more.
        if identity in changes.parameters(stack).get("StateReaderArns", ""):
            raise DeployError(f"the workspace `{other[onboard.NAME]}` lists a role of `{name}` in StateReaderArns: remove that entry, and run "
                              "`plangate-install`")


def main(parser: argparse.ArgumentParser) -> None:
    """The command line. `parser` has the argument `settings`."""
    parser.add_argument("workspace", help="the name or ID of a workspace that you deleted with `plangate workspace delete`")
    parser.add_argument("--confirm", metavar="WORKSPACE", help="confirm by repeating the name or ID, instead of at a prompt")
    parser.add_argument("--pause", type=float, default=5, help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    settings = load(arguments.settings)
    remove_workspace(Account.of(settings.region, arguments.pause), settings, arguments.workspace, arguments.confirm)

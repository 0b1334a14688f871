"""Takes a gate out of its account: `make destroy`. State, audit and keys stay.

    python -m deploy.destroy SETTINGS [--confirm STACK]

Says first what goes and what stays, and is told to by the stack's own name. Afterwards it lists what is there still, and how each would be removed.
"""

import argparse

from . import DeployError, changes, errors, guardduty
from .account import Account, agreed, say
from .in_flight import InFlight
from .kept import kept, removal
from .leaving import States
from .onboard import NAME, stacks
from .settings import load, parser_for_make

# Begins the entries of the journal with what a trial's stacks have left, for `make uninstall`.
KEPT = "kept/"


def destroy(account, settings, confirm=None, quiet=False, states=None):
    """The whole of `make destroy`; gives what is kept, by stack."""
    cloudformation = account.client("cloudformation")
    gate = changes.describe(cloudformation, settings.stack)
    if gate is None:
        raise DeployError(f"the CloudFormation stack `{settings.stack}` does not exist, so nothing was deleted. Check the AWS account and the region")
    # After a failed creation the stack has no outputs, and after a failed deletion it may have no state machines. Then there are no runs.
    told = changes.outputs(gate)
    flying = InFlight({}) if not told or gate["StackStatus"] == "DELETE_FAILED" else InFlight.find(
        account.client("stepfunctions"), [told["MachinePlanOnlyArn"], told["MachineApplicableArn"]])
    if flying.runs:
        raise DeployError(f"{len(flying.runs)} runs are in progress: {', '.join(flying.runs[:5])}. Block new runs with `plangate freeze --gate`, then wait for "
                          "these runs to finish or cancel them")
    states = states or States.read(account, settings, gate)
    workspaces = [(tags[NAME], found["StackName"]) for tags, found in stacks(cloudformation, settings.stack)]
    order = [*(stack for _, stack in sorted(workspaces)), settings.stack]
    stays = {stack: kept(cloudformation, stack) for stack in order}
    say(f"These stacks will be deleted from account {account.number}, {account.region}: {', '.join(order)}")
    say(f"This includes the workspaces: {', '.join(name for name, _ in sorted(workspaces)) or 'none'}. The infrastructure that they manage is not changed.")
    say("\nThese resources are deleted afterwards:" if quiet else "\nThese resources are retained:")
    for stack, things in stays.items():
        say("\n".join(f"  {stack}: {kind} {physical}" for _, kind, physical in things))
    states.tell_how_to_read()
    if confirm is None:
        confirm = settings.stack if agreed("\nDelete these stacks?", settings.stack) else ""
    if confirm != settings.stack:
        raise DeployError(f"nothing was deleted: the confirmation does not match the stack name `{settings.stack}`")
    if settings.trial:
        states.remember()
        things = [(kind, name) for each in stays.values() for _, kind, name in each if kind != "AWS::S3::BucketPolicy"]
        # Keys last, because a table cannot be changed without its key.
        states.journal.write({KEPT + name: kind for kind, name in sorted(things, key=lambda each: each[0] == "AWS::KMS::Key")})
    guardduty.clear(account, settings.stack)
    for stack in order:
        delete(cloudformation, stack, account.pause)
        say(f"deleted {stack}")
    if quiet:
        return stays
    say("\nThese resources were retained. To delete them permanently:")
    for stack, things in stays.items():
        say(f"  Keep those of {stack} until you have downloaded its state." if states.protects(stack) else removal(things))
    say("docs/operate/removal.md#remove-a-control-plane explains how to import them into a new installation.")
    return stays


def delete(cloudformation, stack, pause):
    """Deletes a stack and waits until it is gone; a DeployError tells what would not go."""
    identity = cloudformation.describe_stacks(StackName=stack)["Stacks"][0]["StackId"]
    cloudformation.delete_stack(StackName=stack)
    # By its id: a deleted stack has no name any more.
    try:
        changes.settled(cloudformation, identity, pause, done=("DELETE_COMPLETE",))
    except DeployError as error:
        raise DeployError(f"{error}\nRemove whatever blocks the deletion, and run the command again to resume") from None


def main(parser: argparse.ArgumentParser) -> None:
    """The command line. `parser` has the argument `settings`."""
    parser.add_argument("--confirm", metavar="STACK", help="confirm with the stack name, instead of at a prompt")
    parser.add_argument("--pause", type=float, default=5, help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    settings = load(arguments.settings)
    destroy(Account.of(settings.region, arguments.pause), settings, arguments.confirm)


if __name__ == "__main__":
    errors.reported(lambda: main(parser_for_make("deploy.destroy")))

"""Removes a trial with all its data: `plangate-install uninstall`."""

import argparse
import contextlib
from typing import Any

from .. import DeployError, changes, destroy, errors
from ..account import Account, agreed, say
from ..journal import Journal
from ..leaving import States
from ..settings import Settings, load, parser_for_make
from . import administrator, github, gitlab, roles, sign_in, slack


class StillLocked(DeployError):
    """Everything is deleted but the archive."""


def uninstall(account: Account, settings: Settings, confirm: str | None, has_only_samples: bool = False) -> None:
    """Deletes the stacks and what they retain. Repeated after a day, it deletes the archive, which was locked until then."""
    gate = changes.describe(account.client("cloudformation"), settings.stack)
    if not settings.trial or (gate and changes.parameters(gate)["ArchiveDays"] != "1"):
        raise DeployError(f"`{settings.stack}` is not a trial installation. Use `plangate-install destroy`, which deletes its stacks and keeps the state, "
                          "audit log and KMS keys")
    states = States.read(account, settings, gate, _removed_workspaces(account, Journal(account, settings.stack)))
    if has_only_samples:
        states.give_up_own()
    states.require_all_safe()
    say(f"This permanently deletes the installation `{settings.stack}` in the account {account.number}, including its audit log, its secrets and every state "
        "in its own buckets.\nThe infrastructure that the workspaces manage is not deleted, nor are the states in your backends.")
    if not (confirm == settings.stack if confirm else agreed("Delete everything?", settings.stack)):
        raise DeployError("nothing was deleted")
    if gate:
        destroy.destroy(account, settings, settings.stack, quiet=True, states=states)
    else:
        states.remember()
    journal, locked = Journal(account, settings.stack), []
    for key, kind in list(journal.entries.items()):
        if key.startswith(destroy.KEPT):
            if _remove(account, kind, name := key.removeprefix(destroy.KEPT)):
                journal.write({key: None})
            else:
                locked.append(name)
    _outside_of_stacks(account, settings)
    if locked:
        raise StillLocked(f"the bucket {', '.join(locked)} still contains objects, which are locked for one day. Everything else is deleted. Run the command "
                          "again tomorrow")
    _remove_bucket(account.client("s3"), journal.bucket)
    say("everything is deleted. KMS removes the disabled keys after 30 days")


def _removed_workspaces(account: Account, journal: Journal) -> tuple[str, ...]:
    """The ids of the workspaces whose deleted stacks have left a bucket."""
    kept = [key.removeprefix(destroy.KEPT) for key in journal.entries if key.startswith(f"{destroy.KEPT}plangate-ws-")]
    if not kept:
        return ()
    existing = {each["Name"] for page in account.client("s3").get_paginator("list_buckets").paginate() for each in page["Buckets"]}
    return tuple(_workspace_of(bucket) for bucket in kept if bucket in existing)


def _workspace_of(bucket: str) -> str:
    return bucket.removeprefix("plangate-").rpartition("-")[0]


def _remove(account: Account, kind: str, name: str) -> bool:
    if kind == "AWS::S3::Bucket":
        if name.startswith("plangate-ws-"):
            workspace, ssm = _workspace_of(name), account.client("ssm")
            for path in (f"/plangate/{workspace}", f"/plangate/{workspace}-apply", f"/plangate/reviewer/{workspace}"):
                pages = ssm.get_paginator("get_parameters_by_path").paginate(Path=path, Recursive=True)
                for parameter in [each for page in pages for each in page["Parameters"]]:
                    ssm.delete_parameter(Name=parameter["Name"])
        return _remove_bucket(account.client("s3"), name)
    if kind == "AWS::DynamoDB::Table":
        dynamodb = account.client("dynamodb")
        with contextlib.suppress(dynamodb.exceptions.ResourceNotFoundException):
            # Otherwise DynamoDB keeps a backup of the deleted table.
            dynamodb.update_continuous_backups(TableName=name, PointInTimeRecoverySpecification={"PointInTimeRecoveryEnabled": False})
            dynamodb.update_table(TableName=name, DeletionProtectionEnabled=False)
            dynamodb.get_waiter("table_exists").wait(TableName=name)
            dynamodb.delete_table(TableName=name)
    elif kind == "AWS::KMS::Key" and account.client("kms").describe_key(KeyId=name)["KeyMetadata"]["KeyState"] != "PendingDeletion":
        # The longest wait that KMS offers, so that no policy of an organization can ask for more. A waiting key costs nothing.
        account.client("kms").schedule_key_deletion(KeyId=name, PendingWindowInDays=30)
    return True


def _remove_bucket(s3: Any, name: str) -> bool:
    with contextlib.suppress(s3.exceptions.NoSuchBucket):
        pages = list(s3.get_paginator("list_object_versions").paginate(Bucket=name))
        s3.delete_bucket_policy(Bucket=name)  # it forbids deletions
        for page in pages:
            versions = [{"Key": each["Key"], "VersionId": each["VersionId"]} for each in (*page.get("Versions", []), *page.get("DeleteMarkers", []))]
            if versions and s3.delete_objects(Bucket=name, Delete={"Objects": versions, "Quiet": True}).get("Errors"):
                return False
        s3.delete_bucket(Bucket=name)
    return True


def _outside_of_stacks(account: Account, settings: Settings) -> None:
    """Only what has the name of this control plane, because others may share the rest."""
    ecr, ecs, iam = (account.client(service) for service in ("ecr", "ecs", "iam"))
    own = f"{settings.stack}-runner"
    with contextlib.suppress(ecr.exceptions.RepositoryNotFoundException):
        if settings.parameters.get("RunnerRepository") == own:
            ecr.delete_repository(repositoryName=own, force=True)
    for revision in [each for page in ecs.get_paginator("list_task_definitions").paginate(familyPrefix=own) for each in page["taskDefinitionArns"]]:
        if f"/{own}:" in revision:
            ecs.deregister_task_definition(taskDefinition=revision)
    secrets = [*slack.own_names(settings).values(), *github.own_names(settings), *gitlab.own_names(settings).values(), sign_in.own_name(settings)]
    account.client("ssm").delete_parameters(Names=secrets)
    for name in [role["RoleName"] for page in iam.get_paginator("list_roles").paginate() for role in page["Roles"]]:
        if name == administrator.name(settings) or name.startswith((f"{settings.stack}-person-", f"{settings.stack}-ci-")):
            roles.remove(account, settings, name)


def main(parser: argparse.ArgumentParser) -> None:
    """The command line. `parser` has the argument `settings`."""
    parser.add_argument("--confirm", metavar="STACK", help="confirm with the stack name, instead of at a prompt")
    parser.add_argument("--pause", type=float, default=5, help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    settings = load(arguments.settings)
    uninstall(Account.of(settings.region, arguments.pause), settings, arguments.confirm)


if __name__ == "__main__":
    errors.reported(lambda: main(parser_for_make("deploy.install.removal")))

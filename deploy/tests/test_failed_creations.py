"""The first creation of a control plane fails on a laptop stack, at one resource after the other."""

import os
import pathlib
from collections.abc import Iterator

import pytest

from deploy import DeployError
from deploy.account import Account
from deploy.destroy import destroy
from deploy.install.installation import Installation
from deploy.journal import Journal
from deploy.preflight import checks
from deploy.release import ROOT, Release
from deploy.settings import Settings
from local import deploy
from local.stack import ACCOUNT, REGION, Stack
from releases import built, release

pytestmark = [pytest.mark.xdist_group("failed-creations"), pytest.mark.stack]
EVERY = 10


class Attempts:
    """A control plane that is deployed with failures."""

    def __init__(self, stack: Stack, made: Release, name: str) -> None:
        self.stack, self.release, self.account = stack, made, Account(stack.session(), 0.05)
        self.settings = Settings(REGION, name, {"AdministratorRoleArn": f"arn:aws:iam::{ACCOUNT}:role/administrator"}, {}, {}, {})
        self.installation = Installation(self.account, self.settings, made, [], Journal(self.account, name), pathlib.Path())

    def deploy(self, fails_at: int = 0) -> dict[str, str]:
        """Deploys. The new resource with this number fails."""
        countdown = self.stack.directory / "failures"
        if fails_at:
            countdown.write_text(str(fails_at))
        try:
            return self.installation.create()
        finally:
            countdown.unlink(missing_ok=True)

    def taken(self) -> list[str]:
        """What the check before a deployment says about names."""
        found = checks.check(self.account, self.settings, ROOT / "infra/gate.yaml", ROOT / "statemachine/run.asl.json")
        return [each.what for each in found if each.stops]

    def remove(self, things: list[tuple[str, str, str]]) -> None:
        """Removes what `make destroy` has kept, as it says."""
        dynamodb, s3 = self.stack.client("dynamodb"), self.stack.client("s3")
        for _, kind, physical in things:
            if kind == "AWS::DynamoDB::Table":
                dynamodb.update_table(TableName=physical, DeletionProtectionEnabled=False)
                dynamodb.delete_table(TableName=physical)
            elif kind == "AWS::S3::Bucket":
                s3.delete_bucket(Bucket=physical)


@pytest.fixture(scope="module")
def made(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Stack, Release]]:
    folder: pathlib.Path = tmp_path_factory.mktemp("failed")
    with Stack.start(f"failed-{os.environ.get('PYTEST_XDIST_WORKER', 'main')}-{os.getpid()}") as stack:
        deploy.make_person(stack, "administrator")
        yield stack, release(folder / "release", built(folder / "binaries"), "first")


def test_the_installer_continues_after_a_failure_at_every_tenth_resource(made: tuple[Stack, Release]) -> None:
    attempts, failures, outputs = Attempts(*made, "stubborn"), 0, None
    while outputs is None:
        try:
            # After the first failure, the resource that failed is the first new one.
            outputs = attempts.deploy(EVERY + 1 if failures else EVERY)
        except DeployError as error:
            failures += 1
            assert "the quota is exceeded" in str(error) and "run the command again to resume" in str(error)
            assert failures < 50, error
    resources = list(attempts.stack.client("cloudformation").get_paginator("list_stack_resources").paginate(StackName="stubborn"))
    assert failures == sum(len(page["StackResourceSummaries"]) for page in resources) // EVERY
    assert outputs["ApiUrl"] and attempts.taken() == []
    assert not attempts.installation.change_set({}).pending


@pytest.mark.parametrize("place", [pytest.param(place, marks=[] if place == 6 * EVERY else [pytest.mark.deep]) for place in range(EVERY, 14 * EVERY, EVERY)])
def test_make_destroy_cleans_up_after_a_failure_and_no_name_is_in_the_way(made: tuple[Stack, Release], place: int) -> None:
    name = f"failed{place}"
    attempts = Attempts(*made, name)
    try:
        attempts.deploy(place)
    except DeployError as error:
        assert "the quota is exceeded" in str(error)
    kept = destroy(attempts.account, attempts.settings, name)[name]
    named = [thing for thing in kept if thing[1] in ("AWS::DynamoDB::Table", "AWS::S3::Bucket")]
    # What is kept is named before the next attempt, each with the command that removes it. Nothing else is left.
    found = "\n".join(attempts.taken())
    assert sorted(line.split()[1] for line in found.splitlines() if line.startswith("  AWS::")) == sorted(physical for _, _, physical in named)
    attempts.remove(kept)
    assert attempts.taken() == []
    assert attempts.deploy()["ApiUrl"]
    destroy(attempts.account, attempts.settings, name)

"""A control plane on a laptop stack that the commands of any release deploy and use."""

import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import sys
from collections.abc import Iterator
from typing import Any
from unittest import mock

from deploy import changes, package
from gate import World
from local import deploy
from local.stack import ACCOUNT, REGION, ROOT, Stack
from mischief import own_mirror
from pipelines import ISSUER, Forge
from tests.upgrade import history

TODAY = ".".join(package.version().split(".")[:2])
NAME = "plangate"
# Runs in the source of a release, with its own `Release.make`. A zip only starts its program, as always on the laptop stack.
PACKAGE = """
import pathlib, runpy, sys
from deploy import package, release
folder, programs, helpers = map(pathlib.Path, sys.argv[1:])
zipped = runpy.run_path(str(helpers))["function_package"]
shared = programs / "plangate-functions"
for name in release.functions() if shared.exists() else ():
    (programs / f"plangate-fn-{name}").symlink_to(shared)
def pack(program, archive):
    archive.write_bytes(zipped([shared, archive.stem] if shared.exists() else [program]))
facts = {"version": package.version(), "revision": folder.name, "target": "debug", "toolchain": "rustc"}
release.Release.make(folder, programs, package.ARCHITECTURES[package.HOST], facts, pack)
"""


def source(release: str) -> pathlib.Path:
    """The checkout of a release."""
    return ROOT if release == TODAY else history.checkout(release)


class Gate(deploy.Gate):
    """Its workspaces have the template of the release that was installed first."""

    first: str

    def workspace(self, workspace_id: str, *_: object, **__: object) -> dict[str, str]:
        """Deploys the stack of a workspace, and returns its outputs."""
        parameters = {"WorkspaceId": workspace_id, **{name: self.outputs[name] for name in ("ExchangeBucket", "DocumentKeyArn")}}
        parameters |= {} if self.first == "0.1" else {"GateName": NAME}
        return self.stack.deploy(source(self.first) / "infra/workspace.yaml", f"{NAME}-{workspace_id}", parameters)


class Installation:
    """A control plane that begins with the release `first`."""

    def __init__(self, stack: Stack, folder: pathlib.Path, first: str) -> None:
        self.stack, self.folder = stack, folder
        self.go = stack.directory / "go"
        self.settings: dict[str, str] = {"AdministratorRoleArn": deploy.make_person(stack, "administrator")}
        for release in (first, TODAY):
            self._package(release)
        self.deploy(first, by=first)
        gate = Gate(stack, NAME, changes.outputs(self._described()), self._engine(), self.settings["AdministratorRoleArn"])
        gate.first = first
        self.world = World(stack, gate)
        self.mirror = own_mirror(self.world, history.TARGET / "test-provider/mirror")
        for release in (first, TODAY):
            with self.programs_of(release):
                deploy.build_image(stack, gate.outputs, [gate.engine], "dev", self.mirror).rename(stack.images / f"runner-{release}")
        self._add_pipeline()

    def _package(self, release: str) -> None:
        programs = self.folder / f"programs-{release}"
        if release == TODAY:
            for name in ("plangate", "plangate-runner", "plangate-functions"):
                deploy.programs.own_copy(deploy.binary(name, "dev"), programs)
        else:
            shutil.copytree(history.programs(release), programs)
        subprocess.run([sys.executable, "-c", PACKAGE, self.folder / release, programs, ROOT / "local/programs.py"], cwd=source(release), check=True)

    def _engine(self) -> deploy.Engine:
        """The engine. In a configuration with a file `hold-plan` or `hold-apply`, that command waits until `go` exists."""
        return deploy.quick_engine(self.stack, f'while [ -e "hold-$1" ] && [ ! -e "{self.go}" ]; do sleep 0.2; done\n')

    def _add_pipeline(self) -> None:
        iam = self.stack.client("iam")
        provider = iam.create_open_id_connect_provider(Url=f"https://{ISSUER}", ClientIDList=["sts.amazonaws.com"])["OpenIDConnectProviderArn"]
        deploy.make_person(self.stack, "pipeline")
        trust = {"Effect": "Allow", "Principal": {"Federated": provider}, "Action": "sts:AssumeRoleWithWebIdentity"}
        iam.update_assume_role_policy(RoleName="pipeline", PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [trust]}))
        self.world.document("principal", "pipeline", {"person": "pipeline", "bot": True, "iam": [{"account": ACCOUNT, "role": "pipeline"}]})
        self.world.grant("pipeline", ["*"], ["read", "propose"])

    def _described(self) -> dict[str, Any]:
        return changes.describe(self.stack.client("cloudformation"), NAME)

    def parameter(self, name: str) -> str:
        """A parameter of the stack."""
        return changes.parameters(self._described())[name]

    @contextlib.contextmanager
    def programs_of(self, release: str) -> Iterator[None]:
        """Within this block, people and pipelines use the command line of a release."""
        folder = self.folder / f"programs-{release}" if release == TODAY else history.programs(release)
        with mock.patch.dict(os.environ, PLANGATE_PROGRAMS=str(folder)):
            yield

    def deploy(self, release: str, *options: str, by: str = TODAY, image: str | None = None, expect: int = 0) -> str:
        """Runs `make deploy` of the release `by`, and returns what it prints."""
        settings = self.folder / "deploy.json"
        settings.write_text(json.dumps({"region": REGION, "stack": NAME, "parameters": {**self.settings, "RunnerImage": f"runner-{image or release}:local"}}))
        done = subprocess.run(
            [sys.executable, "-m", "deploy.gate", settings, "--release", self.folder / release, "--yes", "--pause", "0.1", *options], cwd=source(by),
            env={"PATH": os.defpath, "HOME": str(self.folder), **self.stack.environment()}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        assert done.returncode == expect, done.stdout
        return done.stdout

    def pipeline(self, release: str, workspace: Any) -> tuple[dict[str, str], str]:
        """Runs the CI script of a release as a job of GitHub, for a person without a principal. Returns its outputs and its comment."""
        event, outputs = self.folder / "event.json", self.folder / "outputs"
        event.write_text(json.dumps({"pull_request": {"number": 12}}))
        outputs.write_text("")
        with Forge("repo:acme/shop:pull_request") as forge:
            done = subprocess.run([sys.executable, source(release) / "ci/propose.py"], cwd=workspace.folder, capture_output=True, text=True, env={
                "PATH": os.defpath, "HOME": str(self.folder), "AWS_ENDPOINT_URL": self.stack.endpoint, "AWS_REGION": REGION,
                "AWS_EC2_METADATA_DISABLED": "true", "PLANGATE_CLI": str(history.programs(release) / "plangate"), "PLANGATE_API": self.world.gate.api,
                "PLANGATE_WORKSPACE": workspace.id, "PLANGATE_FOLDER": str(workspace.folder), "PLANGATE_ROLE": f"arn:aws:iam::{ACCOUNT}:role/pipeline",
                "PLANGATE_MODE": "applicable", "PLANGATE_ON_BEHALF_OF": "emil", "PLANGATE_COMMENT_TOKEN": forge.comment_token,
                "GITHUB_ACTIONS": "true", "GITHUB_API_URL": forge.address, "GITHUB_REPOSITORY": "acme/shop", "GITHUB_RUN_ID": "77",
                "GITHUB_EVENT_PATH": str(event), "GITHUB_OUTPUT": str(outputs),
                "ACTIONS_ID_TOKEN_REQUEST_URL": f"{forge.address}/identity?v=1", "ACTIONS_ID_TOKEN_REQUEST_TOKEN": forge.request_token})
        assert done.returncode == 0, done.stdout + done.stderr
        comment, = (each["body"] for each in forge.comments)
        self.world.heard("a pipeline", done.stdout + done.stderr + comment)
        return dict(line.split("=", 1) for line in outputs.read_text().splitlines()), comment

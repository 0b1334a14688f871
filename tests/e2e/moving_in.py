"""A repository whose states are in an S3 bucket of its own, and the administrator who moves it into plangate."""

import contextlib
import json
import os
import pathlib
import secrets
import shutil
import signal
import subprocess
import types
from collections.abc import Iterator

from deploy import dist, settings
from local import deploy, workspaces
from local.stack import ACCOUNT, REGION
from people import Answer
from runs import ACTIONS


class Move:
    """`top` is the checkout, and `bucket` the old backend, which the administrator could also write."""

    def __init__(self, world, folder: pathlib.Path, monkeypatch, bucket: str | None = None) -> None:
        self.world, self.folder, self.top, self.settings = world, folder, folder / "infra", folder / "deploy.json"
        self.bucket, self.program = bucket or f"old-{secrets.token_hex(6)}", deploy.binary("plangate", "dev")
        for name in ("infra/.git", "scratch"):
            (folder / name).mkdir(parents=True)
        s3, engine = world.stack.client("s3"), world.gate.engine
        s3.create_bucket(Bucket=self.bucket, CreateBucketConfiguration={"LocationConstraint": REGION})
        # AWS accepts the trust policy of the adopting role alone. The emulator also asks for this.
        allowed = [{"Effect": "Allow", "Action": "sts:AssumeRole", "Resource": f"arn:aws:iam::{ACCOUNT}:role/plangate/adopt/*"},
                   {"Effect": "Allow", "Action": "s3:*", "Resource": f"arn:aws:s3:::{self.bucket}*"}]
        policy = json.dumps({"Version": "2012-10-17", "Statement": allowed})
        world.stack.client("iam").put_role_policy(RoleName="administrator", PolicyName="move", PolicyDocument=policy)
        self.settings.write_text(json.dumps({"region": REGION, "stack": world.gate.name, "parameters": {},
                                             "image": {"engines": [{"name": engine.name, "version": engine.version}]}}))
        self.variables = {"PLANGATE_ENGINE": engine.path, "TMPDIR": str(folder / "scratch"), "AWS_EC2_METADATA_DISABLED": "true"}
        monkeypatch.setattr(dist, "PROGRAM", self.program)
        for name, value in world.stack.environment().items():
            monkeypatch.setenv(name, value)

    def write(self, files: dict[str, str]) -> None:
        for name, text in files.items():
            (self.top / name).parent.mkdir(parents=True, exist_ok=True)
            (self.top / name).write_text(text)

    def before(self, folder: str, command: str, **variables: str) -> None:
        """Runs a command as the team did before plangate, in a copy of the checkout."""
        with contextlib.suppress(FileExistsError):
            shutil.copytree(self.top, self.folder / "before")
        environment = {"PATH": os.defpath, "HOME": str(self.folder), "ENGINE": self.world.gate.engine.path, **self.world.stack.environment(), **variables}
        done = subprocess.run(command, shell=True, cwd=self.folder / "before" / folder, env=environment, capture_output=True, text=True, timeout=120)
        assert done.returncode == 0, done.stdout + done.stderr

    def _terminal(self, by: str, variables: dict[str, str]) -> dict[str, object]:
        person = self.world.admin if by == "administrator" else self.world.person(by)
        environment = {**self.world.stack.environment(person.session), **person.environment, **self.variables, **variables}
        environment["PATH"] = f"{self.program.parent}:{environment['PATH']}"
        return {"shell": True, "cwd": self.top, "env": environment, "stdin": subprocess.DEVNULL, "text": True}

    def types(self, command: str, by: str = "administrator", expect: int | None = 0, **variables: str) -> Answer:
        done = subprocess.run(command, **self._terminal(by, variables), capture_output=True, timeout=600)
        self.world.heard(command, done.stdout + done.stderr)
        assert expect in (None, done.returncode), done.stdout + done.stderr
        return Answer(done.returncode, done.stdout, done.stderr)

    @contextlib.contextmanager
    def starts(self, command: str, by: str, stderr: int = subprocess.DEVNULL) -> Iterator[subprocess.Popen[str]]:
        """Runs a command in the background, until the end of the block at most."""
        with subprocess.Popen(command, **self._terminal(by, {}), stdout=subprocess.PIPE, stderr=stderr, start_new_session=True) as process:
            try:
                yield process
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)

    def installs(self) -> dict[str, str]:
        """Creates the workspaces, and gives alice and bob grants for them."""
        ids = self.install_workspaces()
        for person in ("alice", "bob"):
            self.world.grant(person, list(ids.values()), ACTIONS)
        return ids

    def install_workspaces(self) -> dict[str, str]:
        """Takes the step of `make install` that creates and changes workspaces, and returns their ids."""
        return workspaces.install(settings.load(self.settings), self.settings)

    def plant(self, ids: dict[str, str], *names: str) -> str:
        """A secret that belongs into the old backend, and into what these workspaces seal, once `ids` has them."""
        def may_hold(place: str) -> bool:
            sealed = [f"s3://plangate-{ids[name]}-{ACCOUNT}/{prefix}/" for name in names for prefix in ("state", "artifacts")]
            documents = [f"s3://{self.world.outputs['ExchangeBucket']}/documents/{ids[name]}/" for name in names]
            parameters = [f"ssm:///plangate/{ids[name]}/" for name in names]
            return place.startswith((f"s3://{self.bucket}/", *sealed, *documents, *parameters))

        return str(self.world.plant(types.SimpleNamespace(id=names[0], made_by=__name__, may_hold_secrets=may_hold)))

    def untouched(self) -> tuple[object, ...]:
        """All that an adoption must leave as it is: the checkout, the folder for temporary files, and the old backend."""
        files = {path: path.is_file() and path.read_bytes() for name in ("infra", "scratch") for path in (self.folder / name).rglob("*")}
        return files, {key: self.world.object(key, self.bucket) for key in self.world.keys("", self.bucket)}

    def completes(self, steps: str) -> list[str]:
        """Follows the steps that `repo adopt` has printed, and returns the workspaces in their order."""
        done = []
        for layer in steps.split("\nStep ")[1:]:
            commands = [line for line in layer.splitlines() if line.startswith("  plangate propose")]
            for run in [self.types(command, by="alice").out.split()[-1] for command in commands]:
                self.types(f"plangate watch {run} --interval 0.2", by="bob", expect=8)
                assert "applied" in self.types(f"plangate approve {run} --yes --watch --interval 0.2", by="bob").out
            done += [command.split()[4] for command in commands]
        return done

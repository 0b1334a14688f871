"""A team that applies its repository with the plain engine, and tries plangate beside it."""

import concurrent.futures
import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import time
from collections.abc import Iterator

from local import otp
from local.stack import ACCOUNT, MAY_ASSUME_ROLES, REGION
from moving_in import Move

ADMINISTRATOR = "arn:aws:iam::aws:policy/AdministratorAccess"


class Team(Move):
    """Its bucket has versions and its own KMS key. carol installs, bob is the second person, and nora can break the glass."""

    def __init__(self, world, folder: pathlib.Path, monkeypatch) -> None:
        super().__init__(world, folder, monkeypatch)
        stack, self.commands, self._last_code = world.stack, [], 0
        self.s3, self.dynamodb, self.table = stack.client("s3"), stack.client("dynamodb"), f"{self.bucket}-locks"
        self.key = stack.client("kms").create_key()["KeyMetadata"]["Arn"]
        self.s3.put_bucket_versioning(Bucket=self.bucket, VersioningConfiguration={"Status": "Enabled"})
        self.dynamodb.create_table(TableName=self.table, BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "LockID", "KeyType": "HASH"}],
                                   AttributeDefinitions=[{"AttributeName": "LockID", "AttributeType": "S"}])

        carol = world.person("carol")
        stack.client("iam").attach_role_policy(RoleName="carol", PolicyArn=ADMINISTRATOR)
        for name in ("carol", "bob"):
            world.grant(name, ["*"], ["read", "read-logs", "read-outputs", "propose", "approve", "administer"])
        world.grant("alice", ["*"], ["read", "read-logs", "propose"])
        for name, value in stack.environment(carol.session).items():
            monkeypatch.setenv(name, value)

        user = f"nora-{self.bucket}"
        keys = stack.user(user, MAY_ASSUME_ROLES).get_credentials()
        self.device = otp.Device.of(stack, user)
        (folder / "aws").write_text(f"[profile nora]\naws_access_key_id = {keys.access_key}\naws_secret_access_key = {keys.secret_key}\n")
        self.variables["AWS_CONFIG_FILE"] = str(folder / "aws")
        self.configure(workspace_defaults={"parameters": {"BreakGlassPrincipalArns": f"arn:aws:iam::{ACCOUNT}:user/{user}"}})

    def configure(self, **settings) -> None:
        self.settings.write_text(json.dumps(json.loads(self.settings.read_text()) | settings))

    def backend(self, name: str, lock: str = "use_lockfile = true") -> str:
        return f'terraform {{\n  backend "s3" {{\n{self.location(name)}encrypt = true\nkms_key_id = "{self.key}"\n{lock}\n  }}\n}}\n'

    def location(self, name: str) -> str:
        return f'bucket = "{self.bucket}"\nkey = "{name}.tfstate"\nregion = "{REGION}"\nuse_path_style = true\n'

    def reader(self, name: str) -> str:
        return f'data "terraform_remote_state" "{name}" {{\nbackend = "s3"\nconfig = {{\n{self.location(name)}}}\n}}\n'

    def edit(self, name: str, old: str, new: str) -> None:
        text = (self.top / name).read_text()
        assert old in text
        self.write({name: text.replace(old, new)})

    def engine(self, folder: str, command: str, **variables: str) -> subprocess.CompletedProcess[str]:
        """Runs the present tool on the present files, in a checkout of its own."""
        for file in (self.folder / "before" / folder).glob("*.tf"):
            file.unlink()
        shutil.copytree(self.top / folder, self.folder / "before" / folder, dirs_exist_ok=True)
        environment = {"PATH": os.defpath, "HOME": str(self.folder), "ENGINE": self.world.gate.engine.path, "CHECKPOINT_DISABLE": "1",
                       **self.world.stack.environment(), **variables}
        return subprocess.run(f"{{ [ -d .terraform ] || $ENGINE init >&2; }} && $ENGINE {command}", shell=True, cwd=self.folder / "before" / folder,
                              env=environment, capture_output=True, text=True, timeout=120)

    @contextlib.contextmanager
    def engine_in_background(self, folder: str, command: str) -> Iterator[concurrent.futures.Future[subprocess.CompletedProcess[str]]]:
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            yield pool.submit(self.engine, folder, command)

    def applies(self, folder: str, **variables: str) -> None:
        done = self.engine(folder, "apply -auto-approve", **variables)
        assert done.returncode == 0, done.stdout + done.stderr

    def engine_plan(self, folder: str) -> dict[str, object]:
        done = self.engine(folder, "plan -lock=false -out=plan >&2 && $ENGINE show -json plan")
        assert done.returncode == 0, done.stderr
        return changes(json.loads(done.stdout))

    def plans(self, folder: str, expect: int = 0) -> dict[str, object]:
        """Plans with plangate, and returns the run."""
        return self.types(f"plangate --json propose {folder} --plan-only --watch --interval 0.2", by="alice", expect=expect).json["run"]

    def changes_of(self, run: dict[str, object]) -> dict[str, object]:
        return {} if run["status"] == "no_changes" else changes(self.types(f"plangate show --plan-json {run['id']}", by="alice").json)

    def runs(self, command: str, by: str = "carol", expect: int = 0):
        """Types a command that counts as a step of the migration."""
        self.commands.append(command)
        return self.types(command, by=by, expect=expect)

    def installs(self) -> dict[str, str]:
        self.commands.append("plangate-install")
        return self.install_workspaces()

    def with_mfa(self, command: str) -> str:
        """The command with nora's profile and a code that has not been used."""
        while (now := int(time.time()) // otp.SECONDS) < self._last_code:
            time.sleep(1)
        self._last_code = max(now, self._last_code + 1)
        return f"echo {self.device.code(self._last_code * otp.SECONDS)} | {command} --break-glass-profile nora --mfa-serial {self.device.serial}"

    def stored(self) -> tuple[object, ...]:
        """Every version in the bucket, so also a lock that was released, and the lock table."""
        listed = self.s3.list_object_versions(Bucket=self.bucket)
        versions = sorted((each["Key"], each["VersionId"]) for kind in ("Versions", "DeleteMarkers") for each in listed.get(kind, []))
        return versions, self.dynamodb.scan(TableName=self.table)["Items"]

    def object(self, key: str) -> tuple[bytes, str | None]:
        """The content of an object, and its KMS key."""
        found = self.s3.get_object(Bucket=self.bucket, Key=key)
        return found["Body"].read(), found.get("SSEKMSKeyId")


def changes(plan: dict) -> dict[str, object]:
    """The actions and the new input of each resource that changes."""
    changed = [each for each in plan.get("resource_changes", []) if each["change"]["actions"] != ["no-op"]]
    return {each["address"]: (each["change"]["actions"], (each["change"]["after"] or {}).get("input")) for each in changed}

"""Checks that an OpenTofu or Terraform binary behaves as plangate requires, before it is added to the runner image.

    python -m deploy.engine_check BINARY

The binary runs on this machine, with its built-in provider and a local state store. It connects to nothing else.
"""

import base64
import contextlib
import errno
import hashlib
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import time
import zipfile
from collections.abc import Callable
from typing import Any

from . import DeployError
from .state_store import StateStore

BUCKET, KEY = "state", "terraform.tfstate"
STATE = f"/{BUCKET}/{KEY}"
LOCK = f"{STATE}.tflock"
SECONDS = 60
# How long the engine may take to end after SIGTERM.
END_SECONDS = 60
PROVIDER = "example.com/plangate/none"
# From this version on, the engine has ephemeral variables.
EPHEMERAL = {"opentofu": (1, 11), "terraform": (1, 10)}
# From this version on, it can lock with a file. An older one can only apply in a team's backend, with the lock in its table.
LOCK_FILE = (1, 10)

MAIN = """
variable "password" {
  type      = string
  sensitive = true
}
resource "terraform_data" "first" {
  input = var.password
}
"""
HELD = """
resource "terraform_data" "held" {
  depends_on = [terraform_data.first]
  provisioner "local-exec" {
    command = "touch ../waits; while [ -e ../waits ] && [ ! -e ../goes ]; do sleep 0.05; done"
  }
}
"""
EPHEMERAL_VARIABLE = """
variable "passing" {
  type      = string
  ephemeral = true
  default   = "the default"
}
resource "terraform_data" "passing" {
  provisioner "local-exec" {
    command     = "printf %s \\"$PASSING\\" > ../passed"
    environment = { PASSING = var.passing }
  }
}
"""


class Difference(Exception):
    """What the engine does otherwise."""


def expect(holds: bool, difference: str) -> None:
    """Refuses an engine that behaves differently."""
    if not holds:
        raise Difference(difference)


def reported(printed: str) -> str:
    """The errors in the JSON lines that an engine printed, or their end if there are none."""
    messages = [json.loads(line) for line in printed.splitlines() if line.startswith("{") and '"@level":"error"' in line]
    return " ".join(message["@message"] + " " + message.get("diagnostic", {}).get("detail", "") for message in messages) or printed[-500:]


class Bench:
    """A folder with a configuration, and the engine in it as the runner starts it."""

    def __init__(self, program: pathlib.Path, folder: pathlib.Path, store: StateStore, has_lock_file: bool) -> None:
        self.program, self.folder, self.store, self.has_lock_file = program, folder, store, has_lock_file
        self.source, self.data = folder / "source", folder / "data"
        self.source.mkdir()
        mirror = folder / "mirror"
        mirror.mkdir()
        (folder / "engine.rc").write_text(f"provider_installation {{\n  filesystem_mirror {{\n    path = {json.dumps(str(mirror))}\n  }}\n}}\n")
        (folder / "variables.tfvars.json").write_text(json.dumps({"password": "hunter2"}))
        self.environment = {
            "PATH": "/usr/bin:/bin", "HOME": str(folder), "TF_DATA_DIR": str(self.data), "TF_CLI_CONFIG_FILE": str(folder / "engine.rc"),
            "TF_IN_AUTOMATION": "1", "TF_INPUT": "0", "CHECKPOINT_DISABLE": "1", "AWS_REGION": "eu-central-1", "AWS_ENDPOINT_URL": store.endpoint,
            "AWS_ACCESS_KEY_ID": "check", "AWS_SECRET_ACCESS_KEY": "check", "AWS_EC2_METADATA_DISABLED": "true",
        }

    def start(self, *arguments: str) -> subprocess.Popen[str]:
        """Starts the engine."""
        return subprocess.Popen([str(self.program), *arguments], cwd=self.source, env=self.environment, text=True,
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def run(self, *arguments: str) -> tuple[int, str]:
        """Runs the engine; returns its exit code and what it printed."""
        started = self.start(*arguments)
        try:
            printed, _ = started.communicate(timeout=SECONDS)
        except subprocess.TimeoutExpired:
            started.kill()
            started.communicate()
            raise Difference(f"`{arguments[0]}` has not finished after {SECONDS} seconds") from None
        return started.returncode, printed

    def succeed(self, *arguments: str) -> str:
        """Runs the engine, which has to succeed."""
        code, printed = self.run(*arguments)
        expect(code == 0, f"`{arguments[0]}` exits with code {code}: {reported(printed)}")
        return printed

    def configure(self, *texts: str) -> None:
        """Writes the configuration."""
        (self.source / "main.tf").write_text('terraform {\n  backend "s3" {}\n}\n' + "".join(texts))

    def init(self) -> tuple[int, str]:
        """Runs `init` as the runner does."""
        settings = {"bucket": BUCKET, "key": KEY, "region": "eu-central-1", "encrypt": "true"}
        settings |= {"use_lockfile": "true"} if self.has_lock_file else {"dynamodb_table": "arn:aws:dynamodb:eu-central-1:111122223333:table/locks"}
        arguments = [f"-backend-config={name}={value}" for name, value in settings.items()]
        return self.run("init", "-input=false", "-json", "-get=false", *arguments)

    def plan(self) -> int:
        """Runs `plan` as the runner does; returns its exit code."""
        return self.run("plan", "-input=false", "-json", "-lock=false", "-detailed-exitcode", "-var-file=../variables.tfvars.json", "-out=../plan")[0]

    def state(self) -> Any:
        """The state in the store."""
        with self.store.lock:
            return json.loads(self.store.objects.get(STATE, b"{}"))

    def held_lock(self) -> Any:
        """What the engine has written into the state's lock. Empty if nobody holds it."""
        with self.store.lock:
            return json.loads(self.store.objects.get(LOCK) or self.store.items.get(f"{BUCKET}/{KEY}", {}).get("Info", {}).get("S", "{}"))

    def hold_apply(self) -> subprocess.Popen[str]:
        """Applies the plan until the resource `held` is being created."""
        applying = self.start("apply", "-input=false", "-json", "../plan")
        until = time.monotonic() + SECONDS
        while not (self.folder / "waits").exists():
            if applying.poll() is not None or time.monotonic() > until:
                applying.kill()
                raise Difference(f"`apply` of a saved plan does not reach its provisioner: {reported(applying.communicate()[0])}")
            time.sleep(0.02)
        return applying


def version(bench: Bench) -> None:
    """`version -json` prints the version and the platform."""
    told = json.loads(bench.succeed("version", "-json"))
    expect(re.fullmatch(r"\d+\.\d+\.\d+\S*", told.get("terraform_version", "")) is not None, "`version -json` prints no `terraform_version`")
    expect(re.fullmatch(r"[a-z0-9]+_[a-z0-9]+", told.get("platform", "")) is not None, "`version -json` prints no `platform`")


def lock_file(bench: Bench) -> None:
    """`init` rejects a provider whose hash is not in the lock file, and mentions the lock file."""
    told = json.loads(bench.succeed("version", "-json"))
    package = bench.folder / "mirror" / PROVIDER / "1.0.0" / told["platform"]
    package.mkdir(parents=True)
    (package / "terraform-provider-none_v1.0.0").write_text("another program")
    wrong = base64.b64encode(hashlib.sha256(b"").digest()).decode()
    (bench.source / ".terraform.lock.hcl").write_text(f'provider "{PROVIDER}" {{\n  version = "1.0.0"\n  hashes  = ["h1:{wrong}"]\n}}\n')
    bench.configure(f'terraform {{\n  required_providers {{\n    none = {{\n      source = "{PROVIDER}"\n    }}\n  }}\n}}\n')
    code, printed = bench.init()
    (bench.source / ".terraform.lock.hcl").unlink(missing_ok=True)
    expect(code != 0, "`init` accepts a provider whose hash is not in the lock file")
    expect("lock file" in reported(printed), f"the error of `init` does not mention the lock file: {reported(printed)}")


def backend(bench: Bench) -> None:
    """`init` records the backend that its arguments set."""
    bench.configure(MAIN)
    code, printed = bench.init()
    expect(code == 0, f"`init` exits with code {code}: {reported(printed)}")
    recorded = json.loads((bench.data / "terraform.tfstate").read_text()).get("backend", {})
    found = (recorded.get("type"), recorded.get("config", {}).get("bucket"), recorded.get("config", {}).get("key"))
    expect(found == ("s3", BUCKET, KEY), f"the recorded backend is {found}")


def plan_document(bench: Bench) -> None:
    """A plan with changes exits with code 2, and its plan JSON marks sensitive values."""
    code = bench.plan()
    expect(code == 2, f"`plan` with changes exits with code {code}")
    with zipfile.ZipFile(bench.folder / "plan") as file:
        expect("tfstate" in file.namelist(), "the plan file has no member `tfstate`")
    document = json.loads(bench.succeed("show", "-json", "../plan"))
    expect(document.get("format_version", "").startswith("1."), f"the plan JSON has the format version {document.get('format_version')}")
    change = document["resource_changes"][0]["change"]
    expect(change["actions"] == ["create"], f"the new resource has the actions {change['actions']}")
    expect(change["after_sensitive"].get("input") is True, "`after_sensitive` does not mark a secret")


def saved_state(bench: Bench) -> None:
    """An apply executes the plan file and saves the state, and the next plan has no changes."""
    bench.succeed("apply", "-input=false", "-json", "../plan")
    state = bench.state()
    expect(state.get("version") == 4 and state.get("serial") == 1 and bool(state.get("lineage")),
           "the state does not have format version 4, serial 1 and a lineage")
    code = bench.plan()
    expect(code == 0, f"`plan` without changes exits with code {code}")


def error_code(bench: Bench) -> None:
    """A plan that fails exits with code 1."""
    bench.configure(MAIN, 'output "wrong" {\n  value = file("no-such-file")\n}\n')
    code = bench.plan()
    expect(code == 1, f"`plan` with an error exits with code {code}")


def ephemeral_value(bench: Bench) -> None:
    """An apply uses the value of an ephemeral variable that it is given, not the default."""
    bench.configure(MAIN, EPHEMERAL_VARIABLE)
    (bench.folder / "variables.tfvars.json").write_text(json.dumps({"password": "hunter2", "passing": "the value"}))
    expect(bench.plan() == 2, "`plan` rejects an ephemeral variable")
    (bench.folder / "again.tfvars.json").write_text(json.dumps({"passing": "the value"}))
    bench.succeed("apply", "-input=false", "-json", "-var-file=../again.tfvars.json", "../plan")
    (bench.folder / "variables.tfvars.json").write_text(json.dumps({"password": "hunter2"}))
    passed = (bench.folder / "passed").read_text()
    expect(passed == "the value", f"the apply used `{passed}`")


def signals_and_lock(bench: Bench) -> None:
    """During an apply the state is locked. After SIGTERM, the apply saves its progress to the state, and releases the lock."""
    bench.configure(MAIN, HELD)
    expect(bench.plan() == 2, "`plan` does not see a new resource")
    applying = bench.hold_apply()
    lock = bench.held_lock()
    applying.send_signal(signal.SIGTERM)
    try:
        applying.communicate(timeout=END_SECONDS)
    except subprocess.TimeoutExpired:
        applying.kill()
        raise Difference("the process does not exit after SIGTERM") from None
    finally:
        (bench.folder / "goes").touch()  # for the provisioner, if it is still there
    expect(lock.get("Operation") == "OperationTypeApply" and bool(lock.get("ID")), "the lock object has no `ID` and `Operation`")
    expect(any(each["name"] == "first" for each in bench.state()["resources"]), "the state is missing what was applied before SIGTERM")
    expect(not bench.held_lock(), "the state is still locked after SIGTERM")


def unsaved_state(bench: Bench) -> None:
    """An apply that cannot save the state exits with code 1 and keeps the state in a file."""
    bench.configure(MAIN, 'resource "terraform_data" "last" {}\n')
    expect(bench.plan() == 2, "`plan` does not see a new resource")
    bench.store.closed.add(STATE)
    code, _ = bench.run("apply", "-input=false", "-json", "../plan")
    expect(code == 1, f"`apply` exits with code {code}")
    kept = bench.source / "errored.tfstate"
    expect(kept.is_file() and '"last"' in kept.read_text(), "there is no `errored.tfstate` with what was applied")


CHECKS: tuple[Callable[[Bench], None], ...] = (
    version, lock_file, backend, plan_document, saved_state, error_code, ephemeral_value, signals_and_lock, unsaved_state)


def check(program: str | pathlib.Path, name: str, number: str) -> int:
    """Runs all checks that apply to this version; returns how many, or 0 if this machine cannot run the program.

    Raises a DeployError that names the first difference.
    """
    path = pathlib.Path(program).resolve()
    release = tuple(int(part) for part in re.findall(r"\d+", number)[:2])
    checks = [each for each in CHECKS if each is not ephemeral_value or release >= EPHEMERAL[name]]
    with StateStore() as store, tempfile.TemporaryDirectory(prefix="plangate-engine-") as folder:
        bench = Bench(path, pathlib.Path(folder), store, release >= LOCK_FILE)
        for each in checks:
            try:
                each(bench)
            except OSError as error:
                if error.errno == errno.ENOEXEC:
                    return 0
                raise
            except (Difference, KeyError, IndexError, TypeError, ValueError) as difference:
                needed = f"plangate requires this behavior: {each.__doc__}"
                raise DeployError(f"{program} ({name} {number}) is not compatible with plangate: {difference}; {needed}") from None
    return len(checks)


def main() -> None:
    """The command line."""
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    program = sys.argv[1]
    name = "opentofu" if pathlib.Path(program).name == "tofu" else "terraform"
    environment = {"PATH": os.environ.get("PATH", ""), "CHECKPOINT_DISABLE": "1"}
    told = {}
    with contextlib.suppress(OSError, ValueError):
        told = json.loads(subprocess.run([program, "version", "-json"], env=environment, capture_output=True, text=True, check=False).stdout)
    if "terraform_version" not in told:
        sys.exit(f"error: {program} does not respond to `version -json` as OpenTofu and Terraform do")
    try:
        print(f"{name} {told['terraform_version']}: {check(program, name, told['terraform_version'])} checks passed")
    except DeployError as error:
        sys.exit(f"error: {error}")


if __name__ == "__main__":
    main()

"""A fresh clone without Rust or a folder with only the installer, an empty account on a laptop stack, and a person at a terminal."""

import contextlib
import json
import os
import pty
import re
import select
import shutil
import signal
import subprocess

import installer
import linked
import releases
import served
from deploy import changes, command_line, dist, package
from deploy.release import ROOT
from local import deploy


class Clone:
    def __init__(self, stack, folder, url):
        self.stack, self.folder, self.served, self.url = stack, folder / "clone", folder / "served", url
        for name in subprocess.check_output(["git", "ls-files", "-co", "--exclude-standard", "Makefile", ".gitignore", "ci", "deploy", "examples", "infra",
                                             "local", "statemachine", "Cargo.toml", "docs/schemas/*.v1.json"], cwd=ROOT, text=True).splitlines():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, self.folder / name)
        (self.folder / ".venv").symlink_to(ROOT / ".venv")
        (self.folder / "local/setup.sh").write_text("#!/bin/sh\n")  # the packages are there
        subprocess.run("git init -q && git add -A && git -c user.name=a -c user.email=a@example.com commit -qm all", shell=True, cwd=self.folder, check=True)
        self.environment = "target/plangate.env"
        self.engine = deploy.quick_engine(stack)
        signer = served.engine(self.served, self.engine.name, self.engine.version, linked.launcher(folder / "engine", self.engine.path).read_bytes())
        self.programs = releases.built(stack.directory / "built")
        for name in ("plangate-runner", "plangate"):
            real = (self.programs / name).rename(self.programs / f"real-{name}")
            linked.launcher(self.programs / name, real, beside=name == "plangate-runner")
        self.variables = {"PATH": os.defpath, "HOME": str(folder), "PAGER": "cat", "PAUSE": "0.2", "PLANGATE_ENGINE_MIRROR": url,
                          "PLANGATE_ENGINE_SIGNER": signer, "PLANGATE_PYTHON": str(ROOT / ".venv/bin/python"), "AWS_EC2_METADATA_DISABLED": "true"}
        # Alice administers the account, and is not its root user. Bob may only call APIs.
        self.identities = {name: stack.environment(stack.session_for_role(deploy.make_person(stack, name), name)) for name in ("alice", "bob")}
        stack.client("iam").attach_role_policy(RoleName="alice", PolicyArn="arn:aws:iam::aws:policy/AdministratorAccess")

    def publish(self, name, change=lambda release: release):
        """Serves a release of the programs of `make build`, and returns its address."""
        (self.served / name).mkdir()
        dist.add(change(releases.release(self.folder.parent / name, self.programs, name)), self.served / name)
        command_line.pack(self.programs / "plangate", f"plangate-1-{package.HOST}-unknown-linux-musl", self.served / name)
        dist.finish(self.served / name)
        return f"{self.url}/{name}"

    def leave(self, name):
        """Goes to an empty folder, and deletes the clone. Returns the command of the installer among the files of a served release."""
        shutil.rmtree(self.folder)
        self.folder, self.environment = self.folder.with_name("empty"), "./plangate.env"
        self.folder.mkdir()
        wheel, = (self.served / name).glob("*.whl")
        return installer.installed(wheel, self.folder.with_name("installer"))

    def types(self, command, answers=(), by="alice", expect=0):
        """Answers each question when it appears, and returns the screen. The answer None is Ctrl-C, and a function gets the screen."""
        ours, theirs = pty.openpty()
        # A shell lets its background jobs ignore Ctrl-C, and the tests may be such a job.
        process = subprocess.Popen(["bash", "-c", command], cwd=self.folder, env=self.variables | self.identities[by], stdin=theirs, stdout=theirs,
                                   stderr=theirs, start_new_session=True, preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))
        os.close(theirs)
        screen, seen, left = "", 0, list(answers)
        with contextlib.suppress(OSError):  # the end of the terminal
            while select.select([ours], [], [], 240)[0]:
                screen += os.read(ours, 65536).decode(errors="replace").replace("\r", "")
                if left and left[0][0] in screen[seen:]:
                    seen, (_, answer) = len(screen), left.pop(0)
                    if callable(answer):
                        answer(screen)
                    else:
                        os.killpg(process.pid, signal.SIGINT) if answer is None else os.write(ours, f"{answer}\n".encode())
                elif screen[seen:].endswith("Type yes: "):  # a question that nobody expects
                    break
            os.killpg(process.pid, signal.SIGKILL)
        code = process.wait()
        os.close(ours)
        print(f"$ {command}\n{screen}")
        assert (code, left) == (expect, []) and "Traceback" not in screen
        return screen

    def plangate(self, arguments, document=None):
        command = f". {self.environment}; plangate --json {arguments}"
        done = subprocess.run(["bash", "-c", command], cwd=self.folder, env=self.variables | self.identities["alice"], input=json.dumps(document), text=True,
                              capture_output=True)
        assert done.returncode == 0, done.stdout + done.stderr
        return json.loads(done.stdout)

    def proposes(self, workspace):
        """A run that waits for approval."""
        (folder := self.folder.parent / "sample").mkdir(exist_ok=True)
        (folder / "main.tf").write_text(f'resource "terraform_data" "one" {{ input = "{workspace}" }}\n')
        return re.search("run-[0-9a-z]{26}", self.types(f". {self.environment}; plangate propose {folder} --workspace {workspace} --watch", expect=8))[0]

    def approves(self, run):
        assert "applied" in self.types(f". {self.environment}; plangate approve {run} --yes --watch", by="bob")

    def stacks(self):
        """Parameters and outputs of each stack."""
        found = self.stack.client("cloudformation").describe_stacks()["Stacks"]
        return {each["StackName"]: changes.parameters(each) | changes.outputs(each) for each in found if each["StackStatus"] != "DELETE_COMPLETE"}

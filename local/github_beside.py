"""`python -m local.github_beside STACK` serves the stand-in for GitHub beside the stack of `make up`, and ends with that stack.

It has one repository. A push of a branch opens a pull request, each push and each merge starts the job, and people act on a page.
It prints what the gate needs to know of it.
"""

import concurrent.futures
import contextlib
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
import time
import urllib.parse
from collections.abc import Iterator

import yaml

from . import deploy, forge_jobs, github_page, profiles, shop
from .forge_server import Answer, ForgeServer, Refused, Request
from .git_repository import ENVIRONMENT, MAIN, MergeConflict
from .github import GitHub, NotAllowed
from .github_data import PullRequest
from .stack import Stack, StackError

HOST, REPOSITORY = "github.example.com", "acme/infrastructure"
PIPELINE, BRANCH_PIPELINE, PUSHER = "pipeline", "pipeline-main", shop.PEOPLE[0]
# Without a `plangate.yaml`, as a team's repository is before `plangate repo init`.
FILES = {"README.md": "The repository of plangate's local sandbox.\n"}
# What a job has of the environment of `make up`: its programs, and its way to providers and modules.
PASSED_ON = ("PATH", "PLANGATE_TERRAGRUNT", "PLANGATE_PROVIDER_MIRROR", "HTTPS_PROXY", "https_proxy", "NO_PROXY", "no_proxy")
# Git gives this hook the refs of a push, and shows its output to the pusher.
HOOK = """import http.client, sys
connection = http.client.HTTPConnection("127.0.0.1", {port})
connection.request("POST", "/pushed", sys.stdin.buffer.read())
print(connection.getresponse().read().decode(), end="")
"""


def remote(stack: Stack) -> pathlib.Path:
    """What people clone."""
    return pathlib.Path(stack.directory, "github", f"{REPOSITORY.replace('/', '+')}.git")


@contextlib.contextmanager
def pushing(stack: Stack, branch: str, message: str) -> Iterator[pathlib.Path]:
    """Gives a clone of the main branch. Afterwards, alice pushes what has changed in it to this branch."""
    with tempfile.TemporaryDirectory() as clone:
        def git(*arguments: str) -> None:
            identity = ("-c", f"user.name={PUSHER}", "-c", f"user.email={PUSHER}@example.com")
            subprocess.run(["git", *identity, *arguments], cwd=clone, env=ENVIRONMENT, capture_output=True, check=True)

        git("clone", str(remote(stack)), ".")
        yield pathlib.Path(clone)
        git("add", "--all")
        git("commit", "--allow-empty", "--message", message)
        git("push", "origin", f"HEAD:refs/heads/{branch}")


def assign(stack: Stack, name: str, workspace: str) -> None:
    """Gives the directory of this name to the workspace with this id, on the main branch. `plangate repo init` leaves an assignment by id alone."""
    with pushing(stack, MAIN, f"Add the workspace {name}") as clone:
        path = clone / "plangate.yaml"
        settings = (yaml.safe_load(path.read_text()) if path.exists() else None) or {}
        settings.setdefault("folders", {}).setdefault(name, workspace)
        path.write_text(yaml.safe_dump(settings, sort_keys=False))


class Site:
    """The repository, its pages and its job."""

    def __init__(self, stack: Stack, github: GitHub) -> None:
        self.stack, self.github = stack, github
        self.repository = github.create(REPOSITORY, FILES)
        self.server = ForgeServer(self._answer, lambda message: message)
        self.jobs = concurrent.futures.ThreadPoolExecutor(max_workers=1)
        self.newest_job: dict[int, concurrent.futures.Future[str]] = {}
        self.process: subprocess.Popen[str] | None = None
        hook = self.repository.git.folder / "hooks/post-receive"
        hook.parent.mkdir(exist_ok=True)
        hook.write_text(f"#!/bin/sh\nexec {shlex.join([sys.executable, '-c', HOOK.format(port=self.server.address.rpartition(':')[2])])}\n")
        hook.chmod(0o755)

    def stop(self) -> None:
        """Ends the pages and the jobs."""
        self.server.stop()
        self.jobs.shutdown(wait=False, cancel_futures=True)
        if self.process:
            self.process.kill()

    def _answer(self, request: Request) -> Answer:
        with self.github.server.lock:
            if request.path == "/":
                return Answer(200, github_page.index(REPOSITORY, self.repository.pulls.values()), github_page.HEADERS)
            if (request.method, request.path) == ("POST", "/pushed"):
                pushes = re.findall(r"^(\S+) (\S+) refs/heads/(\S+)$", request.body.decode(), re.M)
                return Answer(200, "".join(self._pushed(*push) for push in pushes).encode())
            found = re.fullmatch(r"/pull/(\d+)(\.md)?", request.path)
            if not found or not (pull := self.repository.pulls.get(int(found[1]))):
                raise Refused(404, "there is no such page")
            if found[2]:
                text = "".join(comment.body for comment in self.github.own_comments(pull))
                return Answer(200, text.encode(), {"Content-Type": "text/plain; charset=utf-8"})
            if request.method == "POST":
                self._act(pull, dict(urllib.parse.parse_qsl(request.body.decode())))
                return Answer(303, b"", {"Location": request.path})
            job, checks = self.newest_job[pull.number], {name: run.state for name, run in self.github.checks(pull, pull.merge_commit).items()}
            return Answer(200, github_page.conversation(pull, checks, job.result() if job.done() else None, shop.PEOPLE), github_page.HEADERS)

    def _pushed(self, before: str, commit: str, branch: str) -> str:
        """Returns what the pusher is told."""
        # The gate is deployed after this program has started.
        self.github.connect(self._api())
        pull = next((pull for pull in self.repository.pulls.values() if pull.state == "open" and pull.branch == branch), None)
        if self.repository.git.find(f"refs/heads/{branch}") is None:
            if pull:
                self.github.close(pull, PUSHER)
            return ""
        self.github.pushed(self.repository, PUSHER, branch)
        if branch == MAIN:
            self.jobs.submit(self._job_of_push, before, commit)
            return "Pushed to main. A push applies nothing: the next merge applies this commit, after a manual approval.\n"
        try:
            self.repository.git.base(MAIN, branch)
        except RuntimeError:
            return f"No pull request: {branch} has no commit in common with {MAIN}. Begin with a clone of this repository.\n"
        pull = pull or self.github.open_branch(self.repository, PUSHER, branch, self.repository.git.message(branch).partition("\n")[0])
        self._start_job(pull)
        return f"Pull request #{pull.number}: {self.server.address}/pull/{pull.number}\n"

    def _act(self, pull: PullRequest, form: dict[str, str]) -> None:
        person = form.get("person")
        if person not in shop.PEOPLE:
            raise Refused(400, "nobody has this name here")
        try:
            match form.get("action"):
                case "review":
                    self.github.review(pull, person)
                case "comment":
                    self.github.comment(pull, person, form.get("text", ""))
                case "close" if pull.state == "open":
                    self.github.close(pull, person)
                case "update":
                    self.github.update_branch(pull, person)
                    self._start_job(pull)
                case "rerun":
                    self._start_job(pull)
                case "merge":
                    self.github.merge(pull, person)
                    self._start_job(pull)
                case _:
                    raise NotAllowed("the pull request does not offer this")
        except (NotAllowed, MergeConflict) as error:
            raise Refused(409, str(error)) from None

    def _start_job(self, pull: PullRequest) -> None:
        self.newest_job[pull.number] = self.jobs.submit(self._job, pull)

    def _await_webhook(self, pull: PullRequest, commit: str) -> None:
        """Waits until plangate has heard of a merge. On GitHub, the start of a job takes longer than that."""
        with self.github.server.lock:
            self.github.server.lock.wait_for(lambda: any(commit[:7] in comment.body for comment in self.github.own_comments(pull)), timeout=10)

    def _job(self, pull: PullRequest) -> str:
        """Does what the workflow of docs/guides/ci.md does. Returns its log."""
        with tempfile.TemporaryDirectory(dir=self.github.folder) as folder:
            with self.github.server.lock:
                if not pull.merge_commit and not self.repository.git.find(f"refs/pull/{pull.number}/merge"):
                    return f"No job has run, because {MAIN} has changed the same file. Merge {MAIN} into the branch, and push again."
                job = forge_jobs.on_github(pull, pathlib.Path(folder))
                role = BRANCH_PIPELINE if pull.merge_commit else PIPELINE
            if pull.merge_commit:
                self._await_webhook(pull, pull.merge_commit)
            return self._run(job, role, folder)

    def _job_of_push(self, before: str, commit: str) -> str:
        """Without this job, plangate would not know which workspaces the push affects, and a merge would wait for it."""
        with tempfile.TemporaryDirectory(dir=self.github.folder) as folder:
            with self.github.server.lock:
                job = forge_jobs.on_github_push(self.repository, MAIN, before, commit, PUSHER, pathlib.Path(folder))
            return self._run(job, BRANCH_PIPELINE, folder)

    def _run(self, job: forge_jobs.Job, role: str, home: str) -> str:
        environment = {
            **{name: os.environ[name] for name in PASSED_ON if name in os.environ},
            "HOME": home, "PLANGATE_API": self._api(), "PLANGATE_ENGINE": deploy.installed_engines()[0],
            **profiles.environment(self.stack, role, deploy.make_person(self.stack, role)), **job.variables}
        self.process = subprocess.Popen([deploy.binary("plangate", "dev"), "repo", "plan", "--plan-once"], cwd=job.checkout, env=environment,
                                        stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        return f"$ plangate repo plan --plan-once\n{self.process.communicate()[0]}"

    def _api(self) -> str:
        return str(self.stack.api_url(json.loads((self.stack.directory / "gate.json").read_text())["outputs"]["ApiId"]))


def main() -> None:
    """Serves until the stack is gone."""
    stack = Stack.load(sys.argv[1])
    with GitHub(stack.directory / "github", HOST) as github:
        site = Site(stack, github)
        site.server.start()
        known = {name: getattr(github, name) for name in ("host", "api", "app", "private_key", "secret")}
        print(json.dumps({**known, "page": site.server.address, "users": {name: github.account(name).id for name in shop.PEOPLE}}), flush=True)
        with contextlib.suppress(StackError):
            while Stack.load(stack.name):
                time.sleep(1)
        site.stop()


if __name__ == "__main__":
    main()

"""A team's repository on GitHub or GitLab as the tests of pull requests use it: three environments, two modules, a workspace for each environment, and
the pipeline that plans each push."""

import json
import pathlib
import subprocess

from gate import PATIENCE, wait_until
from local import deploy
from local.forge_jobs import on_github, on_gitlab
from local.github_data import PullRequest

ENVIRONMENTS = ("test", "staging", "production")
# The states of statuses, by the words of both forges.
STATES = {"action_required": "waiting", "pending": "waiting", "queued": "running", "in_progress": "running", "running": "running", "success": "passed",
          "failure": "failed", "failed": "failed", "canceled": "failed"}
PIPELINE = "pipeline"

QUEUE = """variable "name" {
  type = string
}

variable "consumers" {
  type = number
}

resource "terraform_data" "queue" {
  input = { name = var.name, consumers = var.consumers }
}
"""

DATABASE = """variable "password" {
  type      = string
  sensitive = true
}

variable "size" {
  type    = number
  default = 1
}

resource "terraform_data" "database" {
  input = { password = var.password, size = var.size }
}
"""

# The test environment has no database.
ENVIRONMENT = """variable "database_password" {
  type      = string
  sensitive = true
}

module "orders" {
  source    = "../../modules/queue"
  name      = "orders"
  consumers = 1
}
"""

WITH_DATABASE = """
module "database" {
  source   = "../../modules/database"
  password = var.database_password
}
"""


class TeamRepository:
    """A repository on the stand-in for a forge, with its workspaces and its pipeline. `rules` are those of the workspace documents."""

    def __init__(self, world, forge, name, folder, grants, rules=None, environments=ENVIRONMENTS, more=None):
        self.world, self.forge, self.name, self.folder = world, forge, name, pathlib.Path(folder)
        self.folder.mkdir()
        files = {"modules/queue/main.tf": QUEUE, "modules/database/main.tf": DATABASE, "plangate.yaml": f"folders:\n  environments/*: {name}-*\n"}
        for environment in environments:
            files[f"environments/{environment}/main.tf"] = ENVIRONMENT + (WITH_DATABASE if environment != "test" else "")
        self.repository = self.forge.create(f"acme/{name}", files)
        pull_requests = {"repository": f"{self.forge.host}/acme/{name}", "apply": "before-merge", **(rules or {})}
        self.workspaces = {}
        for environment in environments:
            spec = {"name": f"{name}-{environment}", "pull_requests": pull_requests, **(more or {})}
            self.workspaces[environment] = world.workspace(self.folder / environment, spec=spec, grants=grants)
        self.pipeline = Pipeline(world, self.folder)

    # -- people ---------------------------------------------------------------------------------------------------

    def opens(self, by, branch, files, **options):
        """Opens a pull request, and lets the pipeline plan it."""
        pull = self.forge.open(self.repository, by, branch, files, **options)
        self.pipeline.plans(pull)
        return pull

    def pushes(self, by, pull, files):
        """Pushes to the branch of a pull request, and lets the pipeline plan it."""
        self.forge.push(self.repository, by, files, pull.branch)
        self.pipeline.plans(pull)

    def merges(self, by, pull, **how):
        """Merges a pull request, and lets the pipeline plan the merge."""
        self.forge.merge(pull, by, **how)
        self.pipeline.plans(pull)

    def merges_and_plans_once(self, by, pull, role=PIPELINE, **how):
        """The same with `--plan-once`. Returns what the job reports of each workspace."""
        self.forge.merge(pull, by, **how)
        return [one for one in self.pipeline.plans(pull, "--plan-once", role=role)["workspaces"] if one["affected"]]

    # -- what they see --------------------------------------------------------------------------------------------

    def status(self, pull, environment=None):
        """The state of a status of the newest commit: of an environment, or of all together. None if there is none yet."""
        name = f"plangate/{self.name}-{environment}" if environment else "plangate"
        shown = self.forge.checks(pull).get(name)
        return shown and STATES[shown.state]

    def has_status(self, pull, **states):
        """Waits until the environments have these states."""
        self.forge.server.wait(
            lambda: all(self.status(pull, environment) == state for environment, state in states.items()), f"{states} in {pull.url}")

    def comment(self, pull, *parts):
        """Waits until the one comment of plangate has these parts. Returns its text."""
        def text():
            comments = self.forge.own_comments(pull)
            assert len(comments) <= 1, comments
            return comments and all(part in comments[0].body for part in parts) and comments[0].body
        try:
            return self.forge.server.wait(text, f"{parts} in the comment on {pull.url}")
        except AssertionError as error:
            raise AssertionError(f"{error}\n{[comment.body for comment in self.forge.own_comments(pull)]}") from None

    def shows(self, pull, run):
        """Waits until the comment has the result of a run. A look that began before this result would refuse the next command."""
        def is_settled():
            text = "".join(comment.body for comment in self.forge.own_comments(pull))
            return run.id in text and "⏳ Planning" not in text and "⏳ Applying" not in text
        self.forge.server.wait(is_settled, f"the result of {run.id} in {pull.url}")

    def refuses(self, comment):
        """Waits until the command in a comment on GitHub was refused."""
        self.forge.server.wait(lambda: comment.reactions, f"a reaction to `{comment.body}`")
        assert [content for _, content in comment.reactions] == ["-1"], comment

    def runs(self, environment):
        """The runs of a workspace, oldest first."""
        workspace = self.workspaces[environment]
        return [workspace.run(event["what"]["run"]) for event in workspace.ledger() if event["what"]["type"] == "run-opened"]

    def newest(self, environment, count):
        """Waits until a workspace has had so many runs. Returns the newest one."""
        wait_until(lambda: len(self.runs(environment)) >= count, f"{count} runs in {environment}")
        runs = self.runs(environment)
        assert len(runs) == count, [run.record for run in runs]
        return runs[-1]


class Pipeline:
    """The jobs of the forge, which call `plangate repo plan` under a role of their own."""

    def __init__(self, world, folder):
        self.world, self.folder, self.jobs = world, folder, 0
        self.build = None  # the job's step before plangate, which gets the checkout

    def plans(self, pull, *options, expect=0, role=PIPELINE):
        """Plans the newest commit of a pull request, or its merge."""
        self.jobs += 1
        job = (on_github if isinstance(pull, PullRequest) else on_gitlab)(pull, self.folder / f"job-{self.jobs}")
        return self.runs(job, *options, expect=expect, role=role)

    def runs(self, job, *options, expect=0, role=PIPELINE):
        """Runs a job, and returns its output."""
        if self.build:
            self.build(job.checkout)
        command = [str(deploy.binary("plangate", "dev")), "--json", "repo", "plan", *options]
        done = subprocess.run(
            command, cwd=job.checkout, env={**self.world.stranger(role).environment, **job.variables}, stdin=subprocess.DEVNULL,
            capture_output=True, text=True, timeout=PATIENCE)
        self.world.heard("a pipeline's log", done.stdout + done.stderr)
        assert done.returncode == expect, done
        return json.loads(done.stdout or "null")

"""The action under act, and GitLab's jobs under gitlab-ci-local, with a planted value in each token of the job."""

import json
import shlex
import shutil
import subprocess
import sys

import yaml

from ci.install import write_program
from local.deploy import binary
from local.stack import ROOT
from tests.e2e.gitlab_ci import gitlab_ci, write_pipeline
from tests.e2e.pipelines import identity_token
from tests.programs import judge, with_judges

JOB_TOKEN = "planted-job-token"


class JudgedJob:
    """A job for pull request 12. `variables` are further ones of the job, and `tokens` has all that must not leave it."""

    def __init__(self, directory, forge, **variables):
        self.directory, self.forge, self.variables = directory, forge, variables
        self.identity = identity_token(forge.subject)
        # Only the signature differs between identity tokens.
        self.tokens = [JOB_TOKEN, forge.comment_token, forge.request_token, self.identity.rpartition(".")[0]]
        for name in ("bin", "seen", "home"):
            (directory / name).mkdir(parents=True)
        (directory / "bin/plangate").symlink_to(binary("plangate", "dev"))
        (directory / "bin/python3").symlink_to(sys.executable)
        self.environment = {"PATH": f"{directory}/bin:/usr/bin:/bin", "HOME": str(directory / "home")}

    def watch(self, name, program, path=None):
        """Puts a program on PATH that notes its arguments and environment, and then becomes `program`."""
        note = f'{{ echo "$*"; env; }} >>{shlex.quote(str(self.directory / "seen" / name))}'
        write_program(path or self.directory / "bin" / name, f'#!/bin/sh\n{note}\nexec {shlex.quote(str(program))} "$@"\n'.encode())

    def seen(self, name):
        return (self.directory / "seen" / name).read_text()

    def leaked(self, text):
        return [token for token in self.tokens if token in text]

    def on_github(self, inputs):
        """Returns the exit code and the unmasked log, which has the action's outputs as `output NAME=VALUE`."""
        action, cache, checkout = (self.directory / name for name in ("action", "cache", "checkout"))
        shutil.copytree(ROOT / "ci", action / "ci")
        shutil.copy(ROOT / "action.yml", action)
        metadata = yaml.safe_load((action / "action.yml").read_text())
        # act fetches an action even if its step does not run.
        pin = metadata["runs"]["steps"][1]["uses"].partition("@")[2]
        for name in ("restore", "save"):
            (cache / name).mkdir(parents=True)
            (cache / name / "action.yml").write_text(yaml.safe_dump({"runs": {"using": "composite", "steps": []}}))

        variables = {"GITHUB_TOKEN": JOB_TOKEN, "ACTIONS_RUNTIME_TOKEN": JOB_TOKEN, "ACTIONS_ID_TOKEN_REQUEST_TOKEN": self.forge.request_token,
                     "ACTIONS_ID_TOKEN_REQUEST_URL": f"{self.forge.address}/identity?v=1", "GH_TOKEN": "${{ github.token }}", **self.variables}
        shown = "\n".join(f"echo 'output {name}=${{{{ steps.job.outputs.{name} }}}}'" for name in metadata["outputs"])
        steps = [{"id": "job", "uses": "org/plangate@v0", "with": inputs, "env": variables}, {"if": "always()", "run": shown}]
        event = {"number": 12, "pull_request": {"number": 12, "title": "Open the shop", "head": {"sha": self.forge.head, "ref": "shop"}}}
        checkout.mkdir()
        (checkout / "workflow.yml").write_text(yaml.safe_dump({"on": "pull_request", "jobs": {"job": {"runs-on": "host", "steps": steps}}}))
        (checkout / "event.json").write_text(json.dumps(event))

        command = [judge("act"), "pull_request", "--workflows=workflow.yml", "--eventpath=event.json", "--platform=host=-self-hosted",
                   "--no-cache-server", "--action-offline-mode", "--insecure-secrets", f"--secret=GITHUB_TOKEN={self.forge.comment_token}",
                   f"--local-repository=org/plangate@v0={action}", f"--local-repository=actions/cache@{pin}={cache}",
                   f"--env=GITHUB_API_URL={self.forge.address}", "--env=GITHUB_REPOSITORY=acme/shop", f"--env=SHA_REF={'1' * 40}"]
        # It needs neither Docker nor its maker's server.
        offline = {"ACT_DISABLE_VERSION_CHECK": "1", "DOCKER_HOST": f"unix://{self.directory}/no-docker"}
        done = subprocess.run(command, cwd=checkout, env=self.environment | offline | {"PATH": with_judges(self.environment["PATH"])},
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=200, check=False)
        return done.returncode, done.stdout

    def on_gitlab(self, job):
        """Returns the exit code and the log. The job can extend the template."""
        checkout = self.directory / "checkout"
        write_pipeline(checkout, {"include": "plangate.yml", "job": job}, files={"plangate.yml": (ROOT / "ci/gitlab.yml").read_text()})
        variables = {"CI_API_V4_URL": self.forge.address, "CI_PROJECT_ID": 34, "CI_MERGE_REQUEST_IID": 12, "CI_COMMIT_SHA": self.forge.head,
                     "CI_JOB_TOKEN": JOB_TOKEN, "CI_REPOSITORY_URL": f"https://gitlab-ci-token:{JOB_TOKEN}@gitlab.example/acme/shop.git",
                     "PLANGATE_COMMENT_TOKEN": self.forge.comment_token, "PLANGATE_ID_TOKEN": self.identity, **self.variables}
        done = gitlab_ci(checkout, "job", variables=variables, environment=self.environment)
        return done.returncode, done.stdout + done.stderr

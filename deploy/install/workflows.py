"""Writes the CI job into the checkout. Its first line has the digest of the rest, so any machine can tell whether somebody has edited it."""

import hashlib
import itertools
import json
import os
import pathlib
import re
import shlex
import string
import textwrap

import yaml

from ..account import Account, say
from ..journal import Journal
from ..release import Release
from ..settings import Settings
from . import checkout, ci_roles, forges, gitlab_pipeline, repositories, subjects
from .progress import step
from .to_do import ToDo
from .workspaces import Workspace

GITHUB_FILE, GITLAB_FILE, GITLAB_MAIN_FILE = ".github/workflows/plangate.yml", ".gitlab/plangate.yml", gitlab_pipeline.MAIN_FILE

# A job that people have written themselves can take the URL and the role from variables.
RUNS_PLANGATE = re.compile(r"PLANGATE_|plangate repo |(uses|local|remote|project):.*plangate")

GITHUB = """\
# Plans each pull request and each merge with plangate (docs/guides/ci.md).
name: plangate
on:
  pull_request:
    types: [opened, reopened, synchronize, edited]
  push:
    branches: %branches
permissions:
  contents: read
  id-token: write
  pull-requests: write
jobs:
  plangate-plan:
    if: >-
      github.event_name == 'push' ||
      github.event.pull_request.state == 'open' && github.event.pull_request.head.repo.full_name == github.repository &&
      (github.event.action != 'edited' || github.event.changes.base)
    runs-on: %runner
    timeout-minutes: 60
    concurrency: plangate-${{ github.event.pull_request.number || github.sha }}
    steps:
    - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262    # v4.4.0
      with:
        fetch-depth: 0
        lfs: true
        persist-credentials: false
    - id: plan
      shell: bash
      env:
        PLANGATE_API: %api
        PLANGATE_ROLE: %role
        PLANGATE_ENGINE_VERSION: %engine
        PLANGATE_COMMENT_TOKEN: ${{ github.token }}
        AWS_REGION: %region
      run: |
        tools=$(mktemp -d)
        trap 'rm -r "$tools"' EXIT
        printf 'Authorization: Bearer %%s' "$ACTIONS_ID_TOKEN_REQUEST_TOKEN" |
          curl -fsS --retry 3 -H @- "$ACTIONS_ID_TOKEN_REQUEST_URL&audience=sts.amazonaws.com" | jq -j .value > "$tools/token"
%{download}"""
GITLAB = """\
# Plans each merge request and each merge with plangate (docs/guides/ci.md).
plangate-plan:
  # It starts at once, no other job waits for it, and it runs none of your default scripts.
  stage: %stage
  needs: []
  inherit: {default: [tags]}
  image: python:3.15-bookworm
  id_tokens:
    PLANGATE_ID_TOKEN: {aud: sts.amazonaws.com}
  variables:
    PLANGATE_API: %api
    PLANGATE_ROLE: %role
    PLANGATE_ENGINE_VERSION: %engine
    PLANGATE_COMMENT: "false"
    GIT_STRATEGY: fetch
    GIT_DEPTH: "0"
  rules:
  - if: $CI_PIPELINE_SOURCE == "merge_request_event"
%{rules}  script:
  - |
    # A variable of the project would win over one of the job.
    export AWS_REGION=%region
    command -v aws > /dev/null || { apt-get update -q && apt-get install -qy awscli gpgv; }
    tools=$(mktemp -d)
    printf %%s "$PLANGATE_ID_TOKEN" > "$tools/token"
%{download}"""
DOWNLOAD = """\
# The CLI comes from the installation, so it always has the same version. Any other AWS credentials would win over the job's role.
env -u AWS_ACCESS_KEY_ID -u AWS_SECRET_ACCESS_KEY -u AWS_PROFILE -u AWS_DEFAULT_PROFILE AWS_CONFIG_FILE=/dev/null AWS_SHARED_CREDENTIALS_FILE=/dev/null \\
  AWS_ROLE_ARN="$PLANGATE_ROLE" AWS_WEB_IDENTITY_TOKEN_FILE="$tools/token" aws s3api get-object --region "$AWS_REGION" \\
  --bucket %bucket --expected-bucket-owner %account --key %key "$tools/plangate.tar.gz" > /dev/null || {
  python3 -c 'import base64, json, sys
claims = json.loads(base64.urlsafe_b64decode(open(sys.argv[1]).read().split(".")[1] + "=="))
print("plangate: the subject of this job is", json.dumps(claims["sub"]), "and its role expects one of", sys.argv[2:])
print("If the subject is not among them, run plangate-install (docs/guides/troubleshoot-integrations.md#a-ci-job-cannot-sign-in)")' \\
    "$tools/token" %subjects >&2
  exit 1
}
rm "$tools/token"
tar -xzf "$tools/plangate.tar.gz" -C "$tools" --strip-components 1
PLANGATE_CLI="$tools/plangate" python3 "$tools/install.py" python3 "$tools/propose.py"
"""
GITLAB_MAIN = f"""\
include:
- local: {GITLAB_FILE}
# Runs all jobs of a merge request in one pipeline, so that its checks count them.
workflow:
  rules:
  - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  - if: $CI_COMMIT_BRANCH && $CI_OPEN_MERGE_REQUESTS && $CI_PIPELINE_SOURCE == "push"
    when: never
  - when: always
"""


class Text(string.Template):
    """The jobs are full of dollar signs."""

    delimiter = "%"


def write(account: Account, settings: Settings, journal: Journal, release: Release, stack: dict[str, str], workspaces: list[Workspace],
          path: pathlib.Path, protected: dict[tuple[str, str], bool | None]) -> tuple[list[str], list[ToDo]]:
    """Writes the job of the repository that is checked out here. `path` is that of the settings. Returns the files to edit, and what is left to do."""
    here = checkout.find(settings.repositories) if settings.repositories else None
    edits: list[tuple[str, str]] = []
    commits = []
    for name in settings.repositories:
        own, branches = repositories.workspaces_of(name, workspaces), repositories.connection(journal, name).get("branches")
        if not (own and branches):
            continue
        if not here or here.repository.lower() != name.lower():
            say(f"note: to write or update the CI job of {name}, run this in its checkout: plangate-install --settings {shlex.quote(str(path.resolve()))}")
            continue

        role = ci_roles.Job(name).arn(account, settings)
        values = {"api": stack["ApiUrl"], "role": role, "region": account.region, "engine": "{name} {version}".format(**own[0].told["engine"])}
        kind = forges.of_repository(settings, name).kind
        expected = ci_roles.subjects_of(kind, ci_roles.Job(name), subjects.trusted(repositories.connection(journal, name)), branches)
        download = Text(DOWNLOAD).substitute(bucket=journal.bucket, account=account.number, key=ci_roles.TOOLS_KEY, subjects=shlex.join(expected))
        if kind == "gitlab":
            pipeline = gitlab_pipeline.read(here.top, GITLAB_FILE)
            values["stage"] = pipeline.stage
            for note in pipeline.notes(GITLAB_FILE):
                say(f"note: {note}")
        files = job_files(kind, values, branches, download, release.manifest["architecture"])
        for file, text in files.items():
            needed = [GITLAB_FILE] if file == GITLAB_MAIN_FILE else [values["api"], role]
            if not update(here.top, file, text) and (missing := [each for each in needed if each not in _read(here.top / file)]):
                if RUNS_PLANGATE.search(_read(here.top / file)):
                    say(f"note: {file} was not changed, because it has your own edits. It does not mention {' or '.join(missing)} "
                        "(docs/guides/ci.md)")
                elif file == GITLAB_MAIN_FILE:
                    edits.append((file, f"Include {GITLAB_FILE} in {file}, which has no job of plangate (docs/guides/ci.md)"))
                else:
                    edits.append((file, f"Rename {file}, which has no job of plangate, and run the installer again"))
            present = _read(here.top / file)
            for branch in repositories.connection(journal, name).get("branch_roles", {}):
                branch_role = ci_roles.Job(name, branch).arn(account, settings)
                if role in present and ci_roles.TOOLS_KEY not in present and branch_role not in present:
                    edits.append((file, f"In {file}, which does not download plangate's script, name the role {branch_role} for pushes to "
                                        f"{checkout.printable(branch)}"))
        for former, renamed in outdated_names(here.top, own).items():
            edits.append(("plangate.yaml", f"In plangate.yaml, change the workspace `{former}` to `{renamed}`. Until you commit that, its pull requests fail"))
        own_files = [*files, "plangate.yaml", "plangate.yml", os.path.relpath(path.absolute(), here.top)]
        commits += commit_advice(here, own_files, branches[0], protected.get((name, branches[0])))
    return list(dict.fromkeys(file for file, _ in edits)), [*(ToDo("edit-file", text) for _, text in edits), *commits]


def outdated_names(top: pathlib.Path, workspaces: list[Workspace]) -> dict[str, str]:
    """The former names of renamed workspaces that the repository's settings still have, each with the new one."""
    try:
        folders = yaml.load(_read(top / "plangate.yaml") or _read(top / "plangate.yml"), yaml.BaseLoader)["folders"]
        entries = [entry for value in folders.values() for entry in (value if isinstance(value, list) else [value])]
        named = {entry["workspace"] if isinstance(entry, dict) else entry for entry in entries} - {each.name for each in workspaces}
    except (yaml.YAMLError, AttributeError, KeyError, TypeError):  # the CI job says what is wrong with the file
        return {}
    return {each.told["renamed_from"]: each.name for each in workspaces if each.told.get("renamed_from") in named}


def update(top: pathlib.Path, file: str, text: str) -> bool:
    """Writes a file, unless it exists with edits or is outside of the checkout. Returns whether it has this text now."""
    path, present = top / file, _read(top / file)
    is_edited = os.path.lexists(path) and present != _stamped(present.partition("\n")[2])
    if is_edited or not path.resolve().is_relative_to(top.resolve()):
        return False
    if present != _stamped(text):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(_stamped(text))
        step(f"wrote {file}")
    return True


def _stamped(text: str) -> str:
    return f"# plangate-install updates this file until you edit it ({hashlib.sha256(text.encode()).hexdigest()[:16]}).\n{text}"


def _read(path: pathlib.Path) -> str:
    """With the line ends of Windows converted, because git may have changed them."""
    return path.read_text(errors="replace") if path.is_file() else ""


def job_files(kind: str, values: dict[str, str], branches: list[str], download: str, architecture: str) -> dict[str, str]:
    """The text of each file, by its path."""
    quoted = {name: json.dumps(value) for name, value in values.items()}
    if kind == "github":
        runner = "ubuntu-24.04-arm" if architecture == "arm64" else "ubuntu-latest"
        return {GITHUB_FILE: Text(GITHUB).substitute(quoted, branches=json.dumps(branches), runner=runner, download=textwrap.indent(download, " " * 8))}
    rules = "".join(f"  - if: {json.dumps(f'$CI_COMMIT_BRANCH == {json.dumps(branch)}')}\n" for branch in branches)
    return {GITLAB_FILE: Text(GITLAB).substitute(quoted, rules=rules, download=textwrap.indent(download, " " * 4)), GITLAB_MAIN_FILE: GITLAB_MAIN}


def commit_advice(here: checkout.Checkout, files: list[str], branch: str, is_protected: bool | None) -> list[ToDo]:
    """How the changed ones of `files` get onto the tracked branch. A pull request works whether that is protected or not."""
    present = [file for file in files if (here.top / file).is_file() and not file.startswith("..")]
    changed = here.git("ls-files", "-z", "--modified", "--others", "--exclude-standard", "--", *present).split("\0")[:-1] if present else []
    if not changed:
        return []
    is_first = not here.git("ls-files", "--", GITHUB_FILE, GITLAB_FILE)
    commands = [f"git add {shlex.join(os.path.relpath(here.top / file) for file in changed)}",
                f"git commit -m '{'Plan with plangate' if is_first else 'Update the settings of plangate'}'"]
    current, shown = here.git("branch", "--show-current"), checkout.printable(branch)
    remote = here.git("config", f"branch.{current}.remote") or "origin"

    if current == branch and is_protected is False:
        way = f"Push these files to {shown}"
        commands.append("git push" if here.git("config", f"branch.{current}.merge") else f"git push -u {shlex.quote(remote)} HEAD")
    else:
        way = f"Get these files onto {shown} with a pull request"
        if current in (branch, ""):
            taken = {ref.rpartition("/")[2] for ref in here.git("for-each-ref", "--format=%(refname)").split()}
            names = (f"plangate-setup{f'-{number}' * (number > 1)}" for number in itertools.count(1))
            commands.insert(0, f"git switch -c {next(name for name in names if name not in taken)}")
        commands.append(f"git push -u {shlex.quote(remote)} HEAD")
    return [ToDo("commit-files", way + ". From then on, each pull request gets a comment with its plan" * is_first, tuple(commands))]

"""Proposes a folder from a pipeline, and shows the projection as a comment on the pull or merge request. Python's own library alone.

Without PLANGATE_WORKSPACE, it plans the workspaces that the change touches (`plangate repo plan`), as `plangate.yaml` assigns them. It writes
the comment only if plangate does not do that itself.

Everything comes by environment, so that no secret is an argument of a program and nothing of a request is read by a shell:

    PLANGATE_API, PLANGATE_WORKSPACE, PLANGATE_FOLDER   the gate's address, the workspace, the configuration or the repository
    PLANGATE_ROLE, AWS_REGION       the IAM role that trusts the pipeline's identity token, and the gate's region
    PLANGATE_MODE                   plan-only (default): only a merge can apply the plan; applicable: the run waits for somebody to decide
    PLANGATE_ON_BEHALF_OF           the person behind the change, as the gate knows them; a bot may name one
    PLANGATE_CLI                    the program; `plangate` otherwise
    PLANGATE_COMMENT                true (default) or false
    PLANGATE_COMMENT_TOKEN          who may comment
    PLANGATE_COMMENT_AUTHOR         GitHub: by whom an earlier comment must be to be changed; github-actions[bot] otherwise
    PLANGATE_ID_TOKEN               GitLab: the identity token; GitHub's is fetched
    PLANGATE_REASSEMBLE             true: search for variants that avoid the findings of a plan, and suggest them in a comment of their own
    PLANGATE_PLAN_JSON              a folder that gets the masked plan of each workspace as NAME.json, for scanners
    PLANGATE_MODULE_ENV             names of variables that only the download of modules gets, such as the token of a git credential helper

The program also gets proxies, what private modules need (TF_TOKEN_..., TF_CLI_CONFIG_FILE, GIT_... and SSH_AUTH_SOCK), and what `public_env` in
`plangate.yaml` lists. Of all other variables it gets the names, so that it can refuse a plan that would depend on one.

On GitHub the outputs are `run` and `status`, for a repository also `runs`. Exit codes are plangate's, except that a run which waits, for approval or behind another
run, is a success. A comment that cannot be written is a warning.
"""

import base64
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.parse
import urllib.request

AUDIENCE = "sts.amazonaws.com"
# From these, plangate reads why the change is made: the commit, the branch, the author and the pull request.
CHANGE = (
    "GITHUB_ACTIONS", "GITHUB_EVENT_PATH", "GITHUB_REF", "GITHUB_REPOSITORY", "GITHUB_SERVER_URL", "GITHUB_SHA", "GITHUB_WORKSPACE",
    "GITLAB_CI", "CI_COMMIT_AUTHOR", "CI_COMMIT_BEFORE_SHA", "CI_COMMIT_BRANCH", "CI_COMMIT_MESSAGE", "CI_COMMIT_SHA", "CI_PROJECT_DIR",
    "CI_PROJECT_URL", "CI_DEFAULT_BRANCH", "CI_MERGE_REQUEST_TARGET_BRANCH_NAME",
    "CI_MERGE_REQUEST_IID", "CI_MERGE_REQUEST_PROJECT_URL", "CI_MERGE_REQUEST_SOURCE_BRANCH_NAME", "CI_MERGE_REQUEST_SOURCE_BRANCH_SHA",
    "CI_MERGE_REQUEST_TITLE", "CI_MERGE_REQUEST_DRAFT")
# Private modules are fetched with these, as on any other machine.
MODULES = ("TF_TOKEN_", "TF_CLI_CONFIG_FILE", "GIT_", "SSH_AUTH_SOCK")
# The setup actions put a wrapper on PATH, and the engine itself into this directory.
WRAPPERS = ("TOFU_CLI_PATH", "TERRAFORM_CLI_PATH")
# The program reads these, and refuses what would change the plan.
ENGINE = ("TF_CLI_ARGS", "TF_WORKSPACE")
OWN_TOKENS = ("PLANGATE_COMMENT_TOKEN", "PLANGATE_ID_TOKEN", "GITHUB_TOKEN", "ACTIONS_ID_TOKEN_REQUEST_TOKEN", "ACTIONS_RUNTIME_TOKEN", "CI_JOB_TOKEN")
PROXIES = ("HTTPS_PROXY", "HTTP_PROXY", "ALL_PROXY", "NO_PROXY")
WAITS = 8
FOLLOWED = {0, 4, 5, 6, 7, WAITS}
LARGEST = 16 << 20
PAGES, PAGE = 50, 100
# How often a request is sent, and for how many seconds a forge may ask to be left alone before it is given up.
ATTEMPTS, LONGEST = 4, 120


class Failure(Exception):
    """Something that keeps the job from its end; the message says what to do."""


class Denied(Failure):
    """The git host refuses the token, or hides from it what it may not see."""


# What reading an answer of another form raises.
ODD = (KeyError, TypeError, AttributeError, ValueError)


class _Stay(urllib.request.HTTPRedirectHandler):
    """Follows no redirect: a token is for the address that it was given for."""

    def redirect_request(self, *_):
        return None


_open = urllib.request.build_opener(_Stay).open


def limited(error):
    """For how many seconds a forge asks to be left alone; None if a refusal has another cause. GitHub refuses with 403 or 429."""
    if error.code not in (403, 429):
        return None
    if (after := error.headers.get("Retry-After", "")).isdigit():
        return int(after)
    reset = error.headers.get("X-RateLimit-Reset", "")
    if error.headers.get("X-RateLimit-Remaining") == "0" and reset.isdigit():
        return max(1, int(reset) - int(time.time()))
    return 60 if error.code == 429 else None


def ask(method, url, headers, body=None):
    """One HTTP request; gives the JSON of the answer. A POST is sent again only if a limit refused it: otherwise it may have been done."""
    if urllib.parse.urlsplit(url).scheme not in ("https", "http"):
        raise Failure(f"{url.partition('?')[0]} is not an HTTP or HTTPS URL")
    data = None if body is None else json.dumps(body).encode()
    sent = {"Accept": "application/json", "User-Agent": "plangate", "Content-Type": "application/json", **headers}
    place = f"{method} {url.partition('?')[0]}"
    for attempt in range(1, ATTEMPTS + 1):
        pause = None
        try:
            with _open(urllib.request.Request(url, data, sent, method=method), timeout=30) as answer:
                return json.loads(answer.read(LARGEST) or b"null")
        except urllib.error.HTTPError as error:
            said, pause = f"{place}: status {error.code}", limited(error)
            if pause is not None:
                said += f", rate limited for {pause} seconds"
            elif error.code < 500:
                raise (Denied if error.code in (401, 403, 404) else Failure)(said) from None
        except (OSError, ValueError) as error:
            said = f"{place}: {type(error).__name__}"
        if attempt == ATTEMPTS or (pause is None and method == "POST") or (pause or 0) > LONGEST:
            break
        time.sleep(2 ** attempt if pause is None else pause)
    raise Failure(said)


def need(name, hint=""):
    """A variable that has to be there."""
    if value := os.environ.get(name):
        return value
    raise Failure(f"{name} is not set{hint}")


def standing(comments, headers, marker, ours):
    """The number of the comment that was put up before; None if there is none. Anybody can write the marker: only one of `ours` counts."""
    for page in range(1, PAGES + 1):
        found = ask("GET", f"{comments}?per_page={PAGE}&page={page}", headers)
        for each in found:
            if each["body"].startswith(marker) and ours(each):
                return int(each["id"])
        if len(found) < PAGE:
            break
    return None


class GitHub:
    """A job of GitHub Actions."""

    def __init__(self):
        self.token, self.api = os.environ.get("PLANGATE_COMMENT_TOKEN", ""), os.environ.get("GITHUB_API_URL", "https://api.github.com")
        self.author = os.environ.get("PLANGATE_COMMENT_AUTHOR") or "github-actions[bot]"
        self.repository = need("GITHUB_REPOSITORY")
        event = json.loads(pathlib.Path(need("GITHUB_EVENT_PATH")).read_text())
        number = (event.get("pull_request") or {}).get("number")
        self.request = number if isinstance(number, int) else None

    def identity(self):
        """The job's identity token."""
        hint = ": give the job `permissions: id-token: write`"
        url, token = need("ACTIONS_ID_TOKEN_REQUEST_URL", hint), need("ACTIONS_ID_TOKEN_REQUEST_TOKEN", hint)
        joint = "&" if "?" in url else "?"
        return ask("GET", f"{url}{joint}audience={AUDIENCE}", {"Authorization": f"Bearer {token}"})["value"]

    def comment(self, text, marker, anew=True):
        """Puts the comment up, or in the place of the one before. Without `anew`, only the latter. Gives whether there was one."""
        headers = {"Authorization": f"Bearer {self.token}", "X-GitHub-Api-Version": "2022-11-28"}
        comments = f"{self.api}/repos/{self.repository}/issues/{self.request}/comments"
        before = standing(comments, headers, marker, lambda each: (each.get("user") or {}).get("login") == self.author)
        if before is not None:
            ask("PATCH", f"{self.api}/repos/{self.repository}/issues/comments/{before}", headers, {"body": text})
        elif anew:
            ask("POST", comments, headers, {"body": text})
        return before is not None

    def tell(self, run, status, text, runs=None):
        """The job's outputs and its summary."""
        with open(need("GITHUB_OUTPUT"), "a") as outputs:
            outputs.write(f"run={run}\nstatus={status}\n")
            if runs is not None:
                outputs.write(f"runs={json.dumps(runs)}\n")
        if summary := os.environ.get("GITHUB_STEP_SUMMARY"):
            with open(summary, "a") as lines:
                lines.write(text)

    def warn(self, text):
        """A warning, which GitHub shows with the job."""
        print("::warning title=plangate::" + text.replace("%", "%25").replace("\r", "%0D").replace("\n", "%0A"), flush=True)


class GitLab:
    """A job of GitLab CI."""

    def __init__(self):
        self.token, self.api, self.project = os.environ.get("PLANGATE_COMMENT_TOKEN", ""), need("CI_API_V4_URL"), need("CI_PROJECT_ID")
        number = os.environ.get("CI_MERGE_REQUEST_IID", "")
        self.request = int(number) if number.isdigit() else None

    def identity(self):
        """The job's identity token."""
        return need("PLANGATE_ID_TOKEN", f": give the job `id_tokens: PLANGATE_ID_TOKEN: aud: {AUDIENCE}`")

    def comment(self, text, marker, anew=True):
        """Puts the note up, or in the place of the one before. Without `anew`, only the latter. Gives whether there was one."""
        headers = {"PRIVATE-TOKEN": self.token}
        me = ask("GET", f"{self.api}/user", headers)["id"]
        notes = f"{self.api}/projects/{urllib.parse.quote(self.project, safe='')}/merge_requests/{self.request}/notes"
        before = standing(notes, headers, marker, lambda each: (each.get("author") or {}).get("id") == me)
        if before is not None:
            ask("PUT", f"{notes}/{before}", headers, {"body": text})
        elif anew:
            ask("POST", notes, headers, {"body": text})
        return before is not None

    def tell(self, run, status, text, runs=None):
        """The variables of later jobs, as a dotenv report."""
        pathlib.Path("plangate.env").write_text(f"PLANGATE_RUN={run}\nPLANGATE_STATUS={status}\n")

    def warn(self, text):
        """A warning in the job's log."""
        print(f"plangate: warning: {text}", flush=True)


def environment(token_file):
    """What the program gets: its own settings and the identity, and nothing that it does not need, such as the comment's token."""
    kept = ("PATH", "HOME", "TMPDIR", "AWS_REGION", "AWS_ENDPOINT_URL", "PLANGATE_API", "PLANGATE_ENGINE", "PLANGATE_TERRAGRUNT",
            "PLANGATE_PROVIDER_MIRROR", "SSL_CERT_FILE", "SSL_CERT_DIR", "AWS_CA_BUNDLE", *WRAPPERS, *CHANGE)
    session = re.sub(r"[^\w+=,.@-]", "-", os.environ.get("GITHUB_RUN_ID") or os.environ.get("CI_PIPELINE_ID") or "pipeline", flags=re.ASCII)
    given = {name: value for name, value in os.environ.items()
             if value and (name in kept or name.upper() in PROXIES or name.startswith(MODULES + ENGINE))}
    # Scanners and the search for variants need a plan of each workspace at once. The apply of a later layer has none yet.
    if not os.environ.get("PLANGATE_PLAN_JSON") and not searches():
        given["PLANGATE_PLAN_ONCE"] = "true"
    return {**given, "NO_COLOR": "1", "AWS_WEB_IDENTITY_TOKEN_FILE": token_file,
            "AWS_ROLE_ARN": need("PLANGATE_ROLE"), "AWS_ROLE_SESSION_NAME": f"plangate-{session}"[:64]}


def public_names(variables):
    """The names of the job's variables that the repository declares public."""
    folder = pathlib.Path(os.environ.get("PLANGATE_FOLDER") or ".").absolute()
    if not any((above / name).is_file() for above in (folder, *folder.parents) for name in ("plangate.yaml", "plangate.yml")):
        return []
    code, answer = plangate(["--json", "repo", "env", "--", str(folder)], variables)
    # The next command fails for the same reason, or refuses a plan that lacks a value.
    return json.loads(answer)["public_env"] if code == 0 else []


def with_public(job, variables):
    """The variables for the program with the public ones, and with the names of those that stay out."""
    tokens = [os.environ[name] for name in OWN_TOKENS if os.environ.get(name)]
    private = os.environ.get("PLANGATE_MODULE_ENV", "").replace(",", " ").split()
    if not all(re.fullmatch(r"[A-Za-z_]\w*", name, re.ASCII) and name.upper() not in PROXIES and name not in ("PATH", "HOME") for name in private):
        raise Failure("`module-env` (PLANGATE_MODULE_ENV) must list only names of credential variables, such as `GH_TOKEN`. Set their values under `env`")
    given = {name: value for name, value in variables.items() if name not in private}
    for name in private:
        if value := os.environ.get(name):
            # The program removes the prefix for the download, and hides these variables from all else.
            given[f"PLANGATE_MODULE_ENV_{name}"] = value
            tokens += [value] if len(value) >= 8 else []
        else:
            job.warn(f"{name} is listed in `module-env`, but is not set, so remote modules are downloaded without it")
    for name in public_names(variables):
        if name == "AWS_REGION":
            job.warn("AWS_REGION is listed in `public_env`, but in this job it is the region of plangate. To give a Terragrunt unit another region, set it "
                     "under `env` in plangate.yaml")
        if name in private or any(token in os.environ.get(name, "") for token in tokens):
            job.warn(f"{name} is listed in `public_env`, but is not passed to plangate because it contains one of the job's tokens")
        elif name in os.environ:
            given.setdefault(name, os.environ[name])
    # An empty setting of the engine or of Terragrunt is none.
    withheld = [name for name, value in os.environ.items() if name not in given and (value or not name.startswith((*ENGINE, "TG_", "TERRAGRUNT_")))]
    return {**given, "PLANGATE_WITHHELD_ENV": " ".join(withheld)}


def plangate(arguments, variables, folder=None):
    """Runs the program; what it says beside its answer goes into the job's log. Gives (exit code, answer)."""
    program = os.environ.get("PLANGATE_CLI") or "plangate"
    try:
        done = subprocess.run([program, *arguments], env=variables, cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, encoding="utf-8")
    except OSError as error:
        raise Failure(f"{program}: {error.strerror}. Install the plangate CLI in an earlier step, or set `cli` (PLANGATE_CLI) to its path") from None
    return done.returncode, done.stdout


def run_of(answer):
    """The run of the program's answer, and its status."""
    run = json.loads(answer)["run"]
    identity, status = run["id"], run["status"]
    if not re.fullmatch(r"run-[0-9a-z]{26}", identity) or not re.fullmatch(r"[a-z_]+", status):
        raise Failure("the output of the plangate CLI does not contain a valid run ID and status")
    return identity, status


def followed(gate, mode, proposal):
    """Proposes, and follows the run until it ends or waits; gives (exit code, answer)."""
    if mode == "plan-only":
        return gate("--json", "propose", "--plan-only", "--watch", *proposal)
    # The run ahead may wait for a person for days. The job does not.
    return gate("--json", "propose", "--until-queued", *proposal)


def comments(job):
    """Whether the script comments."""
    return job.request is not None and os.environ.get("PLANGATE_COMMENT", "true") == "true"


def put_up(job, text, anew=True):
    """Comments. The run is what matters: it is there without the comment too."""
    try:
        job.comment(text, text.partition("\n")[0], anew)
    except (Failure, *ODD) as error:
        why = error if isinstance(error, Failure) else f"a response had an unexpected format ({type(error).__name__})"
        refused = isinstance(error, Denied)
        job.warn(f"the comment was not posted: {why}{'; the comment token needs the permission to write comments' if refused else ''}")


def searches():
    """Whether to search for variants."""
    return os.environ.get("PLANGATE_REASSEMBLE") == "true"


def on_behalf():
    """The argument with the person behind the change, if the job names one. Most workspaces refuse a bot's run without it."""
    person = os.environ.get("PLANGATE_ON_BEHALF_OF")
    return [f"--on-behalf-of={person}"] if person else []


def still_passes(gate, run):
    """Plans and judges a variant once more: the infrastructure or the policy may have changed since."""
    code, answer = gate("--json", "propose", "--again", run, "--origin=reassembly", "--watch", *on_behalf())
    judged = json.loads(answer)["run"].get("guardrails") if code == 0 else None
    return code == 0 and (judged is None or judged["eligible"])


def suggest(job, gate, planned, top=None):
    """Searches for variants of plans that need a person, and suggests those that need none. `planned` are runs with their folders."""
    found = []
    for run, folder in planned:
        code, answer = gate("--json", "reassemble", run, "--", folder, folder=top)
        report = json.loads(answer.strip() or "{}")
        if code == 0 and report.get("comment"):
            found.append((report["runs"][-1], report["comment"]))
        elif code == 0:
            print(f"a variant of {run} can be auto-approved: {', '.join(report['runs'])}. It is not posted, because the workspace is not set to suggest "
                  "variants", flush=True)
    if comments(job):
        found = [comment for run, comment in found if still_passes(gate, run)]
        text = "\n".join(found) or "No variant is suggested for the newest commit.\n"
        # Each job has its own comment. The marker must not begin like that of the plans, which would replace it.
        place = os.environ.get("PLANGATE_WORKSPACE") or "all"
        put_up(job, f"<!-- variants of plangate: {place} -->\n{text}", anew=bool(found))


def write_plans(gate, runs):
    """Writes the plans for scanners, if the job asks for them. `runs` has the run of each workspace."""
    if not os.environ.get("PLANGATE_PLAN_JSON"):
        return
    folder = pathlib.Path(os.environ["PLANGATE_PLAN_JSON"])
    for workspace, run in runs.items():
        code, document = gate("show", "--plan-json", run)
        # A scanner would pass a workspace without a file.
        if code != 0:
            raise Failure(f"the plan of {run} cannot be written for scanners (PLANGATE_PLAN_JSON), because `plangate show --plan-json` failed")
        # A name can be any text, and `*.json` does not match a leading point.
        name = workspace if re.fullmatch(r"[A-Za-z0-9][A-Za-z0-9._-]*", workspace) else run
        try:
            folder.mkdir(parents=True, exist_ok=True)
            (folder / f"{name}.json").write_text(document, encoding="utf-8")
        except OSError as error:
            raise Failure(f"{folder}: {error.strerror}") from None


def overall(statuses):
    """One status for those of several runs: that of the first run without a plan, if there is one."""
    without = [status or "not_planned" for status in statuses if status not in ("planned", "no_changes")]
    return without[0] if without else "planned" if "planned" in statuses else "no_changes"


def status_of_plan(workspace):
    """The status of a workspace's plan. The apply that a merge has proposed goes on after its plan."""
    goes_on = workspace.get("kind") == "applicable" and workspace["status"] not in ("failed", "no_changes")
    return "planned" if goes_on else workspace["status"]


def plan_repository(job, gate):
    """Plans the workspaces that the change touches; gives the exit code."""
    code, answer = gate("--json", "repo", "plan", *on_behalf(), folder=os.environ.get("PLANGATE_FOLDER") or ".")
    answer = json.loads(answer.strip() or "{}")
    if "workspaces" not in answer:
        return code or 1
    touched = [each for each in answer["workspaces"] if each["affected"]]
    text = answer["comment"] or ""
    runs = {each["name"]: {"run": each["run"], "status": each["status"]} for each in touched}
    job.tell("", overall([status_of_plan(each) for each in touched]), text, runs)
    if text and comments(job):
        put_up(job, text)
    if searches():
        planned = [(each["run"], each["folder"] or ".") for each in touched if each["status"] == "planned"]
        suggest(job, gate, planned, os.environ.get("PLANGATE_FOLDER") or ".")
    # Last, so that the files get into no bundle.
    write_plans(gate, {each["name"]: each["run"] for each in touched if each["status"] in ("planned", "no_changes")})
    return code


def propose_folder(job, gate):
    """Proposes the folder of one workspace, follows the run and comments; gives the exit code."""
    mode = os.environ.get("PLANGATE_MODE") or "plan-only"
    # With `=` and `--`, nothing that a pull request can choose is taken for an option.
    proposal = [f"--workspace={need('PLANGATE_WORKSPACE')}", "--origin=ci", *on_behalf(), "--", need("PLANGATE_FOLDER")]
    code, answer = followed(gate, mode, proposal)
    if code not in FOLLOWED:
        return code
    identity, status = run_of(answer)
    shown, text = gate("show", "--markdown", identity)
    if shown != 0:
        raise Failure(f"{identity} is {status}, but `plangate show` failed for it")
    job.tell(identity, status, text)
    print(f"{identity} is {status}", flush=True)
    if comments(job):
        put_up(job, text)
    if searches() and status in ("planned", "awaiting_approval"):
        suggest(job, gate, [(identity, need("PLANGATE_FOLDER"))])
    if code in (0, WAITS):
        write_plans(gate, {need("PLANGATE_WORKSPACE"): identity})
    return 0 if code == WAITS else code


def propose(job):
    """Proposes what the job names; gives the exit code."""
    mode = os.environ.get("PLANGATE_MODE") or "plan-only"
    if mode not in ("plan-only", "applicable"):
        raise Failure(f"PLANGATE_MODE is {mode!r}, but must be plan-only or applicable")
    need("PLANGATE_API")
    one = bool(os.environ.get("PLANGATE_WORKSPACE"))
    if one:
        need("PLANGATE_FOLDER")
    elif mode == "applicable":
        raise Failure("PLANGATE_MODE is applicable, which needs PLANGATE_WORKSPACE. To apply a pull request that is planned through plangate.yaml, comment "
                      "`/plangate apply`")
    # Of a repository, plangate itself can write the comment.
    if one and comments(job) and not job.token:
        raise Failure("PLANGATE_COMMENT_TOKEN is not set. On GitLab, a protected variable is empty in merge requests from unprotected branches. To run without "
                      "posting a comment, set PLANGATE_COMMENT=false")
    with tempfile.TemporaryDirectory(prefix="plangate-") as place:
        token = pathlib.Path(place, "identity")
        token.touch(mode=0o600)
        variables = with_public(job, environment(str(token)))

        def gate(*arguments, folder=None):
            # GitHub's token is valid for minutes, and a plan may take longer.
            token.write_text(job.identity())
            code, answer = plangate(arguments, variables, folder)
            if code and re.search(r'"reason": ?"credentials"', answer):
                claims = json.loads(base64.urlsafe_b64decode(token.read_text().split(".")[1] + "=="))
                print(f"plangate: the subject of this job is {json.dumps(claims['sub'])}. The trust policy of {variables['AWS_ROLE_ARN']} must list it "
                      "(docs/guides/troubleshoot-integrations.md#a-ci-job-cannot-sign-in)", file=sys.stderr)
            return code, answer

        return propose_folder(job, gate) if one else plan_repository(job, gate)


def main():
    """Ends with the exit code of the job."""
    try:
        sys.exit(propose(GitLab() if os.environ.get("GITLAB_CI") else GitHub()))
    except Failure as failure:
        sys.exit(f"plangate: {failure}")
    except ODD as error:
        sys.exit(f"plangate: a response had an unexpected format ({type(error).__name__}). Run the job again, and report a bug if this recurs")


if __name__ == "__main__":
    main()

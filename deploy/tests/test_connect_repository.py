"""From release files and a repository to a plan comment, with the job that the installer has written."""

import json
import os
import re
import shutil
import subprocess
import sys

import pytest
import yaml

import served
from clone import Clone
from forms import click_through
from local import forge_jobs
from local.github import GitHub
from local.gitlab import GitLab
from local.stack import REGION, Stack
from pipelines import Forge, identity_token
from tests.e2e.gitlab_ci import TEAM, TEAM_VARIABLES, gitlab_ci
from tests.manual.pages import blocks

pytestmark = [pytest.mark.stack, pytest.mark.skipif(not shutil.which("gpg"), reason="needs gpg")]
AGREES = ("Apply these changes?", "yes")
ROOTS = ("app", "data", "network")
BACKEND = 'terraform {\n  backend "s3" {\n    bucket = "acme-states"\n    key    = "%s.tfstate"\n    region = "' + REGION + '"\n  }\n}\n'
RESOURCE = 'resource "terraform_data" "size" {\n  input = "%s"\n}\n'


@pytest.fixture
def clone(tmp_path):
    with Stack.start(f"connect-{os.getpid()}") as stack, served.serve(tmp_path / "served") as url:
        yield Clone(stack, tmp_path, url)


def check_out(clone, repository):
    """Leaves alice in a clone of the repository. Returns the installer's command, and the release."""
    address = clone.publish("first")
    program = clone.leave("first")
    clone.variables |= {"PLANGATE_ENGINE": clone.engine.path, **{f"GIT_{who}_{what}": "alice@example.com" for who in ("AUTHOR", "COMMITTER")
                                                                for what in ("NAME", "EMAIL")}}
    bare = repository.git.folder
    clone.types(f"git clone -q {bare} . && git remote set-url origin {repository.url}.git && git remote set-url --push origin {bare}")
    return f"{program} --pause 0.2", address


def hosted_runner(clone, job):
    """Its environment, which has no AWS credentials."""
    (job.checkout.parent / "outputs").touch()
    return {"PATH": f"{os.path.dirname(sys.executable)}:{os.defpath}", "HOME": str(job.checkout.parent), "AWS_ENDPOINT_URL": clone.stack.endpoint,
            "GITHUB_OUTPUT": str(job.checkout.parent / "outputs"),
            **{name: clone.variables[name] for name in ("PLANGATE_ENGINE_MIRROR", "PLANGATE_ENGINE_SIGNER", "AWS_EC2_METADATA_DISABLED")}}


def run_on_github(clone, pull, subject, folder):
    job = forge_jobs.on_github(pull, folder)
    step = yaml.safe_load((job.checkout / ".github/workflows/plangate.yml").read_text())["jobs"]["plangate-plan"]["steps"][1]
    with Forge(subject) as actions:
        tokens = {"ACTIONS_ID_TOKEN_REQUEST_URL": f"{actions.address}/identity?v=1", "ACTIONS_ID_TOKEN_REQUEST_TOKEN": actions.request_token}
        environment = {**hosted_runner(clone, job), **job.variables, **step["env"], **tokens, "GITHUB_API_URL": actions.address}
        command = ["bash", "-e", "-o", "pipefail", "-c", step["run"]]
        return subprocess.run(command, cwd=job.checkout, env=environment, capture_output=True, text=True, timeout=200)


def comment_with(forge, pull, text):
    return forge.server.wait(lambda: next((each.body for each in forge.own_comments(pull) if text in each.body), None), "the plan's comment")


def last_proposer(clone, workspace):
    return json.dumps(clone.plangate(f"runs --workspace {workspace}")["runs"][0]["proposer"])


def grants_of_jobs(clone):
    return sorted((each["spec"]["actions"], each["spec"]["workspaces"]) for each in clone.plangate("grant list")["documents"] if each["id"].startswith("ci-"))


def written_by_the_installer(clone):
    files = [path for top in (clone.folder, clone.folder.parent / ".local") for path in top.rglob("*") if path.is_file()]
    return b"".join(path.read_bytes() for path in files if path.stat().st_size < 1 << 20).decode(errors="replace")


def test_five_commands_lead_to_a_plan_comment_on_github(clone, tmp_path):
    commands, = (block for block in blocks("start/install-in-aws.md", "sh") if block.startswith("uv tool "))
    start, install, *commit = re.findall(r"^(\S.*?)(?: +#.*)?$", commands, re.MULTILINE)
    assert len([start, install, *commit]) == 5 and "&&" not in commands
    s3, ssm, iam = (clone.stack.client(name) for name in ("s3", "ssm", "iam"))
    s3.create_bucket(Bucket="acme-states", CreateBucketConfiguration={"LocationConstraint": REGION})
    value = {"value": "small", "type": "string"}
    resource = {"mode": "managed", "type": "terraform_data", "name": "size", "provider": 'provider["terraform.io/builtin/terraform"]',
                "instances": [{"schema_version": 0, "attributes": {"id": "1", "input": value, "output": value, "triggers_replace": None}}]}
    for root in ROOTS:
        state = {"version": 4, "terraform_version": "1.10.0", "serial": 1, "lineage": root, "outputs": {}, "resources": [resource]}
        s3.put_object(Bucket="acme-states", Key=f"{root}.tfstate", Body=json.dumps(state))

    with GitHub(tmp_path / "github") as github:
        github.remove_app()
        files = {f"{root}/main.tf": BACKEND % root + RESOURCE % "small" for root in ROOTS}
        repository = github.create("acme/infrastructure", files | {"data/variables.tf": 'variable "password" {}\n'})
        other, ids = github.create("acme/other", {"README.md": ""}), [github.account(login).id for login in ("alice", "bob")]
        program, address = check_out(clone, repository)
        assert start == f"uv tool install URL/{next((clone.served / 'first').glob('*.whl')).name}"
        clone.variables["GITHUB_API_URL"] = github.api

        screen = clone.types(install.replace("plangate-install", program).replace("URL", address), [
            ("AWS region", ""), ("trial or production", ""), ("[beside]", ""), ("Dependency bots", "dependabot"), ("approver's review as", "no"),
            ("Where do people approve", ""), ("Slack channel", ""), ("logins of", "alice bob"), ("address of alice", "alice@example.com"),
            ("address of bob", "bob@example.com"), AGREES, ("Signing Secret", ""), ("press Enter.", click_through)])
        assert "Not complete yet: Slack.\n" in screen and "Bob Example" in screen.partition("Apply these changes?")[0]
        assert "bob: nowhere yet\nFewer than two" in screen and "plangate propose" not in screen and "plangate-install secret data password\n" in screen
        assert clone.plangate("principal get dependabot")["document"]["spec"]["forge"][0]["user"] == github.account("dependabot[bot]").id
        assert clone.types("git rev-list --count HEAD").strip() == "1", "it commits nothing"
        for command in commit:
            clone.types(command)
        github.pushed(repository, "alice", "main")

        assert "no CI job of github.com/acme/infrastructure has signed in yet" in screen.replace(github.host, "github.com")
        assert [each["state"] for each in clone.plangate("status")["untried"]] == ["ci-untried"]

        pull = github.open(repository, "bob", "larger", {"app/main.tf": BACKEND % "app" + RESOURCE % "large"})
        done = run_on_github(clone, pull, f"{repository.subject}:pull_request", tmp_path / "job")
        assert done.returncode == 0, done.stdout + done.stderr
        comment = comment_with(github, pull, "large")
        assert "small" in comment and "workspaces" not in comment
        assert "untried" not in clone.plangate("status")

        for number, subject in enumerate([f"{other.subject}:pull_request", "repo:acme/infrastructure:pull_request", f"{repository.subject}:ref:refs/heads/x"]):
            refused = run_on_github(clone, pull, subject, tmp_path / f"stranger-{number}")
            assert refused.returncode and "AssumeRoleWithWebIdentity" in refused.stderr
            assert f'"{subject}"' in refused.stderr and f"'{repository.subject}:pull_request'" in refused.stderr

        assert "is not protected" in screen
        github.merge(pull, "bob")
        assert run_on_github(clone, pull, f"{repository.subject}:pull_request", tmp_path / "pretender").returncode
        done = run_on_github(clone, pull, f"{repository.subject}:ref:refs/heads/main", tmp_path / "merge")
        assert done.returncode == 0, done.stdout + done.stderr
        assert "ci-infrastructure-main-" in last_proposer(clone, "app")

        entries = (clone.folder / "plangate.yaml").read_text() + "  search: search\n"
        pull = github.open(repository, "bob", "search", {"search/main.tf": BACKEND % "search" + RESOURCE % "small", "plangate.yaml": entries})
        assert run_on_github(clone, pull, f"{repository.subject}:pull_request", tmp_path / "unplanned").returncode
        arguments, = re.findall("^ +plangate-install (.+)$", comment_with(github, pull, "--new-root"), re.MULTILINE)
        assert "s3://acme-states/search.tfstate" in clone.types(f"{program} {arguments}", [AGREES]).partition(AGREES[0])[0]
        done = run_on_github(clone, pull, f"{repository.subject}:pull_request", tmp_path / "planned")
        assert done.returncode == 0 and comment_with(github, pull, "1 to add"), done.stdout + done.stderr

        everything = screen + written_by_the_installer(clone)
        assert github.secret not in everything and github.private_key.splitlines()[3] not in everything
        assert [each["Name"] for each in ssm.describe_parameters()["Parameters"]] == ["/plangatetrial-github/webhook-secret"]
        workspaces = {each["spec"]["name"]: each["id"] for each in clone.plangate("workspace list")["documents"]}
        own = sorted(workspaces[root] for root in (*ROOTS, "search"))
        assert grants_of_jobs(clone) == [(["read", "plan-pull-request"], own), (["read", "report-push"], own)]
        assert [clone.plangate(f"principal get {name}")["document"]["spec"]["forge"][0]["user"] for name in ("alice", "bob")] == ids

        # The file is back to logins and names, which belong to others now, and the job has an edit.
        path, workflow = clone.folder / "deploy.json", clone.folder / ".github/workflows/plangate.yml"
        settings, edited = json.loads(path.read_text()), workflow.read_text().replace("60", "30")
        settings["people"]["bob"]["github"], settings["repositories"] = "bob", dict.fromkeys(settings["repositories"], {})
        del settings["parameters"]["GitHubAppId"], settings["slack"]
        github.change_login("bob")
        assert github.account("bob").id != ids[1]
        repository.id += 5
        path.write_text(json.dumps(settings))
        workflow.write_text(edited)
        screen = clone.types(program, [("now has this name sign in?", "no")])
        assert re.search(r"changes to be made by .+\nnothing\n", screen) and repository.subject in screen
        assert (workflow.read_text(), len(github.registered)) == (edited, 1)
        assert repository.subject not in str(iam.list_roles()["Roles"])
        repository.id -= 5

        settings = json.loads(path.read_text())
        settings["workspaces"]["storage"] = settings["workspaces"].pop("data")
        path.write_text(json.dumps(settings))
        workflow.write_text("name: lint\n")
        screen = clone.types(program, [("New name of `data`", "storage"), AGREES])
        assert "Not complete yet: .github/workflows/plangate.yml, plangate.yaml." in screen
        settings = json.loads(path.read_text())
        del settings["repositories"], settings["bots"]
        path.write_text(json.dumps(settings))
        clone.types(program, [AGREES])
        assert clone.plangate("workspace get storage")["document"]["id"] == workspaces["data"]
        assert re.search(r"changes to be made by .+\nnothing\n", clone.types(program))
        assert not [each for each in iam.list_roles()["Roles"] if "-ci-" in each["RoleName"]]
        assert [each["id"] for each in clone.plangate("principal list")["documents"]] == ["alice", "bob"]


def test_an_account_without_oidc_providers_gets_the_rest_and_later_jobs_survive_a_change_of_their_subject(clone, tmp_path):
    def forbid(*actions):
        statements = [{"Effect": "Deny", "Action": action, "Resource": "*"} for action in actions]
        (clone.stack.directory / "organization-policy").write_text(json.dumps({"Version": "2012-10-17", "Statement": statements}))

    def install_again():
        return clone.types(f"{program} --yes --json", [("Signing Secret", "")])

    def trusted():
        return json.dumps([each["AssumeRolePolicyDocument"] for each in clone.stack.client("iam").list_roles()["Roles"] if "-ci-" in each["RoleName"]])

    with GitHub(tmp_path / "github") as github:
        github.remove_app()
        repository = github.create("acme/infrastructure", {"app/main.tf": BACKEND % "app" + RESOURCE % "small"})
        for login in ("alice", "bob"):
            github.account(login)
        with_ids, repository.has_ids_in_subject = repository.subject, False
        program, address = check_out(clone, repository)
        clone.variables["GITHUB_API_URL"] = github.api

        forbid("iam:*Provider*")
        screen = clone.types(f"{program} --release {address}", [
            ("AWS region", ""), ("trial or production", ""), ("Connect this repository", ""), ("Dependency bots", ""), ("approver's review as", "no"),
            ("Where do people approve", ""), ("Slack channel", ""), ("logins of", "alice bob"), ("address of alice", "alice@example.com"),
            ("address of bob", "bob@example.com"), AGREES, ("Signing Secret", ""), ("press Enter.", click_through)])
        assert "advanced features" in screen.partition(AGREES[0])[0] and "sample run, which" in screen and "deployment permissions" not in screen

        forbid("iam:CreateOpenIDConnectProvider")
        screen = install_again()
        assert "advanced features" in screen.partition("IAM roles for the CI jobs")[0] and '"allow-oidc-provider"' in screen and trusted() == "[]"

        forbid()
        assert '"allow-oidc-provider"' not in install_again()
        assert f"{repository.subject}:pull_request" in trusted() and f"{with_ids}:pull_request" in trusted()

        repository.has_ids_in_subject = True
        install_again()
        assert "repo:acme/infrastructure" not in trusted() and f"{with_ids}:ref:refs/heads/main" in trusted()


def test_gitlab_and_single_sign_on_are_connected_across_an_interruption(clone, tmp_path):
    with GitLab(tmp_path / "gitlab") as gitlab:
        own_pipeline = yaml.safe_dump(TEAM)
        project = gitlab.create("acme/infrastructure", {"app/main.tf": 'terraform {\n  backend "local" {}\n}\n', ".gitlab-ci.yml": own_pipeline})
        ids = [gitlab.account(login).id for login in ("alice", "bob")]
        program, address = check_out(clone, project)

        screen = clone.types(f"{program} --release {address} --without-sample", [
            ("AWS region", ""), ("trial or production", ""), ("Connect this", ""), ("Software of", "gitlab"), ("Dependency bots", ""), ("IAM policy for", ""),
            ("approver's review as", ""), ("Where do people approve", "sso"), ("issuer", "https://id.example/realms/acme"), ("logins of", "alice bob"), AGREES,
            ("GitLab access token:", gitlab.token), ("Token of a maintainer:", "\x04")], expect=130)
        screen += clone.types(f"{program} --without-sample", [
            AGREES, ("Token of a maintainer:", gitlab.maintainer_token), ("Client ID:", "console"), ("Client secret", "sesame-for-the-console"),
            ("Are all of them new", "yes")])
        gate, stored = clone.stacks()["plangatetrial"], clone.stack.client("ssm").get_parameters_by_path(Path="/", Recursive=True, WithDecryption=True)
        assert (gate["ConsoleIssuer"], gate["ConsoleClientId"]) == ("https://id.example/realms/acme", "console")
        assert "Not complete yet: .gitlab-ci.yml." in screen, "only the pipeline's own file is left to edit"
        secrets = {gitlab.token, gitlab.secret, "sesame-for-the-console"}
        assert {each["Value"] for each in stored["Parameters"]} == secrets
        assert not any(each in screen + written_by_the_installer(clone) for each in (*secrets, gitlab.maintainer_token))
        assert clone.plangate("principal get bob")["document"]["spec"]["forge"] == [{"host": gitlab.host, "user": ids[1]}]
        assert (clone.folder / ".gitlab-ci.yml").read_text() == own_pipeline and "Include .gitlab/plangate.yml in" in screen
        assert "plangate people link CODE bob\n" in screen

        clone.types(" && ".join(re.findall(r"^ +(git .+)$", screen, re.M)))
        clone.types("echo 'include: [{local: .gitlab/plangate.yml}]' >>.gitlab-ci.yml && git commit -qam 'Include the job'")
        assert clone.types("git branch --show-current").strip() != "main", "it is protected"
        clone.types("git push -q origin HEAD:main")  # stands for the merge
        request = gitlab.open(project, "bob", "larger", {"app/size.tf": RESOURCE % "large"})

        def run(path, folder, branch="larger"):
            job = forge_jobs.on_gitlab(request, tmp_path / folder)
            token = identity_token(f"project_path:{path}:ref_type:branch:ref:{branch}", gitlab.url.partition("://")[2])
            variables = {**job.variables, **TEAM_VARIABLES, "PLANGATE_ID_TOKEN": token, "CI_API_V4_URL": f"{gitlab.url}/api/v4", "CI_PROJECT_ID": project.id}
            return gitlab_ci(job.checkout, "plangate-plan", variables=variables, environment=hosted_runner(clone, job))

        assert "AssumeRoleWithWebIdentity" in run("acme/infrastructure-2", "stranger").stderr
        done = run("acme/infrastructure", "job")
        assert done.returncode == 0, done.stdout + done.stderr
        comment_with(gitlab, request, "large")

        assert "protected" not in screen
        gitlab.merge(request, "bob")
        assert run("acme/infrastructure", "pretender", "main-2").returncode
        done = run("acme/infrastructure", "merge", "main")
        assert done.returncode == 0, done.stdout + done.stderr
        assert "ci-infrastructure-main-" in last_proposer(clone, "app")

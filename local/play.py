"""Manages the local sandbox: `make up`, `make down`.

    python -m local.play up               starts it with the sample workspace `shop`, and prints the next commands; --sample adds runs
    python -m local.play workspace NAME   adds a workspace for another configuration
    python -m local.play review           makes alice and bob administrators, and turns the review of the configuration on
    python -m local.play as PERSON        prints the environment of alice, bob, the administrator or the auditor; use it with eval
    python -m local.play down             stops it
"""

import argparse
import contextlib
import dataclasses
import io
import json
import os
import secrets
import shlex
import subprocess
import sys
import types

from deploy import workspace_access

from . import defaults, deploy, github_beside, profiles, recorded, sample, shop, tools
from .stack import ACCOUNT, REGION, ROOT, Stack, StackError

# Tests start theirs under another name, beside that of a developer.
NAME = os.environ.get("PLANGATE_STACK", "play")
READ_ONLY, ADMINISTRATOR = "arn:aws:iam::aws:policy/ReadOnlyAccess", "arn:aws:iam::aws:policy/AdministratorAccess"
# Those of the workspaces that people add. With more than the installer grants, a trial would hide what plans lack.
ROLES = defaults.ROLES
ADDITIONS = defaults.announcement(
    "the console has its buttons, as with single sign-on (`ConsoleDecisions`, `ConsoleActions`)",
    "in workspaces that you add, the administrator can migrate states, and move them back (`AdoptPrincipalArns`, `BreakGlassPermissionSet`)",
    "in workspaces that you add, a provider without a region gets that of the sandbox (`default_region`)")

# The emulator asks for this besides the trust of the role.
ADOPT = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "sts:AssumeRole", "Resource": "arn:aws:iam::*:role/plangate/adopt/*"}]}

PULL_REQUESTS = {"pull_requests": {"repository": f"{github_beside.HOST}/{github_beside.REPOSITORY}"}}


def say(line):
    """Progress, apart from what the shell reads."""
    print(line, file=sys.stderr, flush=True)


def plangate(gate, *arguments, stdin=None):
    """Runs the command line tool as the administrator; gives what it answers."""
    environment = {"PATH": os.defpath, "HOME": str(gate.stack.directory), **gate.environment(gate.admin())}
    done = subprocess.run(
        [str(deploy.binary("plangate", "dev")), "--json", *arguments], env=environment, input=stdin, capture_output=True, text=True)
    if done.returncode:
        raise StackError(f"`plangate {' '.join(arguments)}` failed: {done.stderr.strip()}")
    return json.loads(done.stdout)


def beside(stack, module):
    """Starts a stand-in that ends with the stack; gives what the gate needs to know of it."""
    process = subprocess.Popen(
        [sys.executable, "-m", module, stack.name], cwd=ROOT, start_new_session=True, text=True,
        stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    said = process.stdout.readline()
    if not said:
        raise StackError(f"the fake service {module} did not start")
    return types.SimpleNamespace(**json.loads(said))


def loaded() -> Stack | None:
    """The stack, if it is running."""
    try:
        return Stack.load(NAME)
    except StackError:
        return None


def next_commands(known: dict) -> str:
    """What to do with the running stack. `known` is the content of its gate.json."""
    additions = "\n".join(ADDITIONS)
    return f"""
plangate is running, with the workspace `shop` ({known["workspace"]}) and two people.
{additions}

alice proposes a change:

    eval "$(make -s as-alice)"
    plangate propose examples/shop --workspace shop --watch

bob approves it on {known["slack"]}, a page that fakes Slack, or in a second terminal:

    eval "$(make -s as-bob)"
    plangate approve --watch

The console is at {known["outputs"].get("ConsoleUrl")}. To open it and sign in, run this as alice or bob:

    plangate console

Pull requests are on {known["github"]}, a page that fakes GitHub (docs/start/try-it-locally.md).

    make workspace NAME=network    # adds a workspace for a configuration of your own
    make down                      # stops everything and deletes its data
"""


def up(with_sample=False):
    """Starts the stack with a gate and a workspace in it."""
    if (stack := loaded()) is not None and (stack.directory / "gate.json").exists():
        if with_sample:
            say("the sandbox is already running, so no sample data was added. To start again, run `make down` first")
        print(next_commands(json.loads((stack.directory / "gate.json").read_text())))
        return
    mirror = os.environ.get("PLANGATE_PROVIDER_MIRROR")
    if mirror and not os.path.isdir(mirror):
        raise StackError(f"PLANGATE_PROVIDER_MIRROR is set to {mirror}, which is not a directory")
    say("starting the AWS emulator")
    stack = Stack.start(NAME, keep=True)
    try:
        slack, github = beside(stack, "local.slack"), beside(stack, "local.github_beside")
        engine = deploy.confined_engine(stack)
        gate = deploy.deploy_gate(
            stack, engine=recorded.replaying(stack, engine) if with_sample else engine, provider_mirror=mirror and os.path.abspath(mirror), say=say, slack=slack,
            github=github, settings=defaults.PARAMETERS | defaults.CONSOLE_BUTTONS)
        workspace = plangate(gate, "workspace", "new-id")["id"]
        say(f"deploying infra/workspace.yaml for the workspace {workspace}")
        outputs = gate.workspace(workspace, **defaults.ROLES)
        gate.secret(outputs, "database_password", f"sesame-{secrets.token_hex(12)}")
        for person in shop.PEOPLE:
            gate.person(person)
        for kind, identity, spec in shop.documents(gate, workspace, outputs):
            forge = {"forge": [{"host": github.host, "user": github.users[spec["person"]]}]} if kind == "principal" else {}
            put(gate, kind, identity, {**spec, **forge})
        add_pipeline(gate)
        put(gate, "principal", "auditor", {"person": "auditor", "iam": [{"account": ACCOUNT, "role": "auditor"}]})
        put(gate, "grant", "auditor", {"person": "auditor", "workspaces": ["*"], "actions": ["read"]})
        known = {
            "outputs": gate.outputs, "administrator": gate.administrator, "engine": dataclasses.asdict(gate.engine),
            "mirror": mirror and os.path.abspath(mirror), "workspace": workspace, "slack": slack.api.removesuffix("/api"), "github": github.page,
            "programs": os.environ.get("PLANGATE_PROGRAMS")}
        (stack.directory / "gate.json").write_text(json.dumps(known))
        if with_sample:
            with contextlib.redirect_stdout(io.StringIO()):  # the advice for each new workspace
                sample.fill(gate, add_workspace, github.page)
    except BaseException:
        stack.stop()
        raise
    print(next_commands(known))


def put(gate, kind, identity, spec):
    """Stores a document as the administrator."""
    document = {"id": identity, "namespace": "play", "owner": "administrator", "spec": spec}
    plangate(gate, kind, "put", "-", stdin=json.dumps(document))


def add_pipeline(gate):
    """Gives the jobs of the stand-in for GitHub the installer's permissions in every workspace."""
    for name, action in ((github_beside.PIPELINE, "plan-pull-request"), (github_beside.BRANCH_PIPELINE, "report-push")):
        put(gate, "principal", name, {"person": name, "bot": True, "iam": [{"account": ACCOUNT, "role": name}]})
        put(gate, "grant", name, {"person": name, "workspaces": ["*"], "actions": ["read", action]})


def note_outputs(gate: deploy.Gate) -> None:
    """Keeps the outputs of an updated stack for later commands."""
    file = gate.stack.directory / "gate.json"
    file.write_text(json.dumps(json.loads(file.read_text()) | {"outputs": gate.outputs}))


def running() -> deploy.Gate:
    """The gate of the running stack."""
    stack = Stack.load(NAME)
    known = json.loads((stack.directory / "gate.json").read_text())
    if known.get("programs"):  # `make up RELEASE=...`
        os.environ.setdefault("PLANGATE_PROGRAMS", known["programs"])
    return deploy.Gate(stack, "plangate", known["outputs"], deploy.Engine(**known["engine"]), known["administrator"])


def add_workspace(name: str, pull_requests: bool = False, plan_secrets: tuple[str, ...] = (), plan_reads: tuple[str, ...] = ()) -> None:
    """Adds a workspace without secrets, in which alice and bob may do the same as in `shop`. It may manage everything in the emulator."""
    gate = running()
    documents = plangate(gate, "workspace", "list")["documents"]
    existing = next((document["id"] for document in documents if document["spec"]["name"] == name), None)
    parameters = workspace_access.role_parameters("aws", ACCOUNT, ADMINISTRATOR, list(plan_secrets)) | {"AdoptPrincipalArns": gate.administrator}
    parameters |= {"PlanReadArns": ",".join(plan_reads)} if plan_reads else {}
    if existing and (plan_secrets or plan_reads):
        deployed = gate.stack.client("cloudformation").describe_stacks(StackName=f"{gate.name}-{existing}")["Stacks"][0]["Parameters"]
        kept = {each["ParameterKey"]: each["ParameterValue"] for each in deployed if each["ParameterKey"] in ("PlanSecretArns", "PlanReadArns")}
        gate.workspace(existing, **kept | parameters)
        print(f"The plans of `{name}` can now read: {', '.join(plan_secrets + plan_reads)}")
        return
    if existing:
        raise StackError(f"a workspace `{name}` already exists; choose another NAME")
    workspace = plangate(gate, "workspace", "new-id")["id"]
    say(f"deploying infra/workspace.yaml for the workspace {workspace}")
    outputs = gate.workspace(workspace, **parameters)
    gate.stack.client("iam").put_role_policy(RoleName="administrator", PolicyName="adopt", PolicyDocument=json.dumps(ADOPT))
    fields = {"name": name, "secrets": [], "default_region": REGION, **(PULL_REQUESTS if pull_requests else {})}
    for kind, identity, spec in shop.documents(gate, workspace, outputs, **fields):
        if kind == "workspace":
            put(gate, kind, identity, spec)
        elif kind == "grant":
            put(gate, kind, f"{spec['person']}-in-{workspace}", spec)
    if pull_requests:
        github_beside.assign(gate.stack, name, workspace)
        print(f"\nThe workspace `{name}` is ready. Push a branch with the directory `{name}` to {github_beside.remote(gate.stack).relative_to(ROOT)}")
        return
    print(f"""
The workspace `{name}` is ready. As alice, propose the directory with your configuration:

    plangate propose DIRECTORY --workspace {shlex.quote(name)} --watch

To migrate an existing state, first run this as the administrator:

    plangate state adopt {shlex.quote(name)} FILE

Resources are created in the AWS emulator, not in AWS. docs/reference/emulator.md lists what the emulator does not support.
""")


def require_review() -> None:
    """Makes alice and bob administrators, and switches the review of the configuration on."""
    gate = running()
    gate.read_parameters()
    if gate.parameters.get("ConfigurationReview") != "ENABLED":
        for person in shop.PEOPLE:
            put(gate, "grant", f"{person}-administers", {"person": person, "workspaces": ["*"], "actions": ["administer"]})
        gate.update(ConfigurationReview="ENABLED")
    print("""alice and bob are administrators. After the first apply, a change that relaxes a control requires a second administrator
(`ConfigurationReview`):

    sed 's/"total": 10/"total": 50/' examples/policy.json | plangate policy put -    # alice
    plangate config changes                                                          # bob
""")


def speak_as(person):
    """Prints the environment of a person, for a shell."""
    gate = running()
    role = gate.administrator if person == "administrator" else deploy.make_person(gate.stack, person)
    variables = {**profiles.environment(gate.stack, person, role), "PLANGATE_API": gate.api}
    if mirror := json.loads((gate.stack.directory / "gate.json").read_text()).get("mirror"):
        variables["PLANGATE_PROVIDER_MIRROR"] = mirror
    if person == "administrator":
        profiles.equip_administrator(gate.stack)
        # For an apply by hand. As HTTP_PROXY, it would replace a company's proxy for the whole shell.
        variables["SANDBOX_PROXY"] = (gate.stack.directory / "proxy.url").read_text()
    if person == "auditor":
        gate.stack.client("iam").attach_role_policy(RoleName=person, PolicyArn=gate.outputs["AuditorPolicyArn"])
        variables["PLANGATE_ARCHIVE"] = gate.outputs["ArchiveBucket"]
    else:
        gate.stack.client("iam").attach_role_policy(RoleName=person, PolicyArn=gate.outputs["SignerPolicyArn"])
    print(profiles.exports(variables))
    print(profiles.aws_cli(gate.stack, variables))
    print(f'export PATH="{deploy.binary("plangate", "dev").parent}:$PATH"')
    print(f'export PATH="{profiles.installer(gate.stack)}:$PATH"')
    # The engine that the set-up has installed: `propose` needs one for remote modules and lock files.
    print(f'command -v tofu >/dev/null || command -v terraform >/dev/null || export PATH="$PATH:{tools.ENGINE.parent}"')


def main():
    """The command line."""
    parser = argparse.ArgumentParser(prog="python -m local.play", description=__doc__.splitlines()[0])
    parser.add_argument("command", choices=("up", "workspace", "review", "as", "down"))
    parser.add_argument("name", nargs="?", help="a person, or the name of the new workspace")
    parser.add_argument("--secrets", default="", help="the names in Secrets Manager that the plans of the workspace can read, separated by commas")
    parser.add_argument("--reads", default="", help="the ARNs of the objects and tables that the plans of the workspace can read, separated by commas")
    parser.add_argument("--pull-requests", action="store_true", help="change the new workspace through pull requests on the fake GitHub")
    parser.add_argument("--sample", action="store_true", help="start with further workspaces and runs")
    arguments = parser.parse_args()
    try:
        if arguments.command == "up":
            up(arguments.sample)
        elif arguments.command == "workspace":
            if not arguments.name:
                raise StackError("specify the workspace's name, for example: make workspace NAME=network")
            add_workspace(arguments.name, arguments.pull_requests, *(tuple(each.replace(",", " ").split()) for each in (arguments.secrets, arguments.reads)))
        elif arguments.command == "review":
            require_review()
        elif arguments.command == "as":
            if arguments.name not in (*shop.PEOPLE, "administrator", "auditor"):
                parser.error(f"the sandbox has no user `{arguments.name}`")
            speak_as(arguments.name)
        elif (stack := loaded()) is not None:
            stack.stop()
        else:
            say("the local sandbox is not running")
    except (StackError, RuntimeError) as error:
        sys.exit(f"error: {error}")


if __name__ == "__main__":
    main()

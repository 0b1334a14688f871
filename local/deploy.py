"""Deploys plangate into a laptop stack: the very templates, state machine and binaries that go to AWS.

    python -m local.deploy [NAME] [--profile PROFILE]    into a stack that `python -m local.stack up` started

What differs from AWS stands here: the runner's image is a directory, and its runner.json names this machine's engine and endpoint.
"""

import argparse
import contextlib
import dataclasses
import hashlib
import json
import os
import pathlib
import platform
import shlex
import shutil
import subprocess
import sys

from deploy import image, key_import, private_key, release, stored_format

from . import all_features, own_tmp, profiles, programs, tools
from .stack import ACCOUNT, REGION, ROOT, Stack, StackError

OF_WORKSPACES = ("review-workspace",)
# The gate's own: each has a role of its own in infra/gate.yaml.
FUNCTIONS = tuple(name for name in release.functions() if name not in OF_WORKSPACES)
# Where Slack's secrets are kept, by the template's parameters.
SLACK = {"SlackSigningSecretParameter": "/slack/signing-secret", "SlackPreviousSecretParameter": "/slack/previous-secret",
         "SlackBotTokenParameter": "/slack/bot-token"}
# Where the secrets of the forges are kept, in the same way.
GITHUB = {"GitHubWebhookSecretParameter": "/github/webhook-secret"}
GITLAB = {"GitLabTokenParameter": "/gitlab/token", "GitLabWebhookSecretParameter": "/gitlab/webhook-secret"}
CODE_BUCKET, CODE_PREFIX = f"plangate-code-{ACCOUNT}", "releases/local"
ARCHITECTURE = "arm64" if platform.machine() in ("aarch64", "arm64") else "x86_64"
# What infra/workspace.yaml takes for a workspace with a review function of its own.
REVIEWER = {"ReviewerCodeBucket": CODE_BUCKET, "ReviewerCodePrefix": CODE_PREFIX, "ReviewerArchitecture": ARCHITECTURE}
IMAGE = "plangate-runner:local"
NOBODY = 65534


@dataclasses.dataclass(frozen=True)
class Engine:
    """An engine's executable on this machine, as the runner's configuration names it."""

    name: str
    version: str
    path: str
    sha256: str


def installed_engines() -> list[str]:
    """The paths that `find_engine` chooses from, the best one first."""
    wanted = os.environ.get("PLANGATE_ENGINE")
    candidates = [wanted] if wanted else ["tofu", "terraform", str(tools.ENGINE)]
    return [path for path in map(shutil.which, candidates) if path is not None]


def find_engine():
    """The engine to use: PLANGATE_ENGINE (a name or a path), else `tofu`, else `terraform`, else the one that the set-up has installed."""
    if paths := installed_engines():
        return describe_engine(paths[0])
    wanted = os.environ.get("PLANGATE_ENGINE")
    raise StackError(f"{wanted or 'tofu or terraform'} is not on PATH; install OpenTofu (https://opentofu.org) or Terraform")


def describe_engine(path):
    """Name, version and digest of an engine's executable."""
    path = os.path.realpath(path)
    environment = {"PATH": os.defpath, "HOME": "/nonexistent", "CHECKPOINT_DISABLE": "1"}
    said = subprocess.run([path, "version", "-json"], capture_output=True, check=True, env=environment).stdout
    # Both engines call the field after Terraform; the first line of the plain form tells which one it is.
    plain = subprocess.run([path, "version"], capture_output=True, check=True, env=environment, text=True).stdout
    with open(path, "rb") as binary:
        digest = hashlib.file_digest(binary, "sha256").hexdigest() if hasattr(hashlib, "file_digest") else hashlib.sha256(binary.read()).hexdigest()
    return Engine("opentofu" if plain.startswith("OpenTofu") else "terraform", json.loads(said)["terraform_version"], path, digest)


@dataclasses.dataclass
class Gate:
    """A deployed gate."""

    stack: Stack
    name: str
    outputs: dict
    engine: Engine
    administrator: str
    parameters: dict = dataclasses.field(default_factory=dict)

    def read_parameters(self) -> None:
        """Takes the parameters from the deployed stack, for a gate that another process has deployed."""
        deployed = self.stack.client("cloudformation").describe_stacks(StackName=self.name)["Stacks"][0]["Parameters"]
        self.parameters = {each["ParameterKey"]: each["ParameterValue"] for each in deployed}

    def update(self, **parameters):
        """Updates the gate's stack with other parameters; those that are not named stay. The outputs change in place."""
        self.parameters.update(parameters)
        outputs = self.stack.deploy(ROOT / "infra/gate.yaml", self.name, self.parameters)
        self.outputs.clear()
        self.outputs.update(outputs)

    @property
    def functions(self):
        """Its functions. Those for Slack, GitHub and GitLab are there only if it is connected to them."""
        return [name for name in FUNCTIONS if f"{name.title().replace('-', '')}FunctionArn" in self.outputs]

    @property
    def api(self):
        """The base URL for PLANGATE_API."""
        return self.stack.api_url(self.outputs["ApiId"])

    def person(self, name, session_name=None):
        """A session of the role `name`, which may call the API and nothing else; made if need be."""
        arn = make_person(self.stack, name)
        return self.stack.session_for_role(arn, session_name or f"{name}-session")

    def admin(self):
        """A session of the first administrator."""
        return self.stack.session_for_role(self.administrator, "administrator-session")

    def environment(self, session):
        """The variables for the command line tool under a session. The API's endpoint is the only address it needs."""
        variables = self.stack.environment(session)
        variables.pop("AWS_ENDPOINT_URL")
        return {**variables, "PLANGATE_API": self.api}

    def workspace(self, workspace_id, plan_policies=(), apply_policies=(), **parameters):
        """Deploys infra/workspace.yaml; gives its outputs."""
        return self.stack.deploy(ROOT / "infra/workspace.yaml", f"{self.name}-{workspace_id}", {
            "WorkspaceId": workspace_id, "GateName": self.name, "ExchangeBucket": self.outputs["ExchangeBucket"],
            "DocumentKeyArn": self.outputs["DocumentKeyArn"],
            "PlanPolicyArns": ",".join(plan_policies), "ApplyPolicyArns": ",".join(apply_policies), **parameters})

    def slack_secrets(self, slack):
        """Keeps the secrets of a Slack (local/slack.py) where the gate reads them, under its own key."""
        self._keep(zip(SLACK.values(), (slack.secret, slack.previous, slack.token), strict=True))

    def github_secrets(self, github):
        """Keeps the webhook secret of a GitHub App where the gate reads it, and imports the App's private key (PEM) into KMS."""
        self._keep(zip(GITHUB.values(), (github.secret,), strict=True))
        key_import.import_key(self.stack.client("kms"), self.outputs["GitHubKeyArn"], private_key.parse(github.private_key.encode(), "the key"))

    def gitlab_secrets(self, gitlab):
        """Keeps the access token of a GitLab and the secret of its webhooks where the gate reads them."""
        self._keep(zip(GITLAB.values(), (gitlab.token, gitlab.secret), strict=True))

    def _keep(self, secrets):
        for name, value in secrets:
            if value:
                self.stack.client("ssm").put_parameter(
                    Name=name, Value=value, Type="SecureString", KeyId=self.outputs["GateKeyArn"], Overwrite=True)

    def secret(self, workspace, name, value, prefix="SecretPrefix"):
        """Stores a secret of a workspace (the outputs of `workspace`) under its sealed key; gives the parameter's name."""
        parameter = f"{workspace[prefix]}{name}"
        self.stack.client("ssm").put_parameter(
            Name=parameter, Value=value, Type="SecureString", KeyId=workspace["SealedKeyArn"], Overwrite=True)
        return parameter


def make_person(stack, name):
    """A role that stands for a person: the account's users may assume it, and it may call APIs; gives its ARN."""
    iam = stack.client("iam")
    trust = {"Effect": "Allow", "Principal": {"AWS": f"arn:aws:iam::{ACCOUNT}:root"}, "Action": "sts:AssumeRole"}
    calls = {"Effect": "Allow", "Action": "execute-api:Invoke", "Resource": f"arn:aws:execute-api:{REGION}:{ACCOUNT}:*"}
    with contextlib.suppress(iam.exceptions.EntityAlreadyExistsException):
        iam.create_role(RoleName=name, AssumeRolePolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [trust]}))
        iam.put_role_policy(
            RoleName=name, PolicyName="call", PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [calls]}))
    return iam.get_role(RoleName=name)["Role"]["Arn"]


def binary(name, profile):
    """A built binary, or that of the folder PLANGATE_PROGRAMS; a StackError if it has not been built."""
    built = pathlib.Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")) / ("debug" if profile == "dev" else profile)
    path = pathlib.Path(os.environ.get("PLANGATE_PROGRAMS", built)) / name
    if not path.is_file():
        raise StackError(f"{path} is missing; build it with: cargo build --workspace --profile {profile}")
    return path


def function_command(function, profile):
    """What starts a function: its own program from the folder PLANGATE_PROGRAMS, otherwise the program that contains every function, with its name."""
    if os.environ.get("PLANGATE_PROGRAMS"):
        return [binary(f"plangate-fn-{function}", profile)]
    return [binary("plangate-functions", profile), function]


def upload_release(stack, profile):
    """Uploads the functions and the state machine, as a release does."""
    s3 = stack.client("s3")
    with contextlib.suppress(s3.exceptions.BucketAlreadyOwnedByYou):
        s3.create_bucket(Bucket=CODE_BUCKET, CreateBucketConfiguration={"LocationConstraint": REGION})
    for function in (*FUNCTIONS, *OF_WORKSPACES):
        program, *arguments = function_command(function, profile)
        package = programs.function_package([programs.own_copy(program, stack.directory / "programs"), *arguments])
        s3.put_object(Bucket=CODE_BUCKET, Key=f"{CODE_PREFIX}/{function}.zip", Body=package)
    s3.upload_file(str(ROOT / "statemachine/run.asl.json"), CODE_BUCKET, f"{CODE_PREFIX}/run.asl.json")


def other_user(paths):
    """The user `nobody` for the engine, if this is root and `nobody` can reach all of these; None otherwise."""
    if os.geteuid() != 0:
        return None
    tried = subprocess.run(
        ["/bin/sh", "-c", 'for path; do test -x "$path" || exit 1; done', "sh", *map(str, paths)],
        user=NOBODY, group=NOBODY, extra_groups=[], cwd="/", env={"PATH": os.defpath}, capture_output=True)
    return {"uid": NOBODY, "gid": NOBODY} if tried.returncode == 0 else None


def build_image(stack, outputs, engines, profile, provider_mirror=None, limits=None, retired=()):
    """Makes the runner's image: its binary, and the configuration that on AWS is baked in beside it.

    It accepts orders by each order key that the gate has, and refuses those by keys that are `retired`, by their ARNs.
    """
    directory = stack.images / IMAGE.split(":")[0]
    directory.mkdir(exist_ok=True)
    work = stack.directory / "work"
    work.mkdir(mode=0o711, exist_ok=True)
    needed = [work, *(engine.path for engine in engines), *([provider_mirror] if provider_mirror else [])]
    user = other_user(needed)
    # A file of its own: a build that replaces the binary must not touch a task that runs.
    fresh = directory / "runner.new"
    fresh.hardlink_to(programs.own_copy(binary("plangate-runner", profile), stack.directory / "programs"))
    fresh.replace(directory / "runner")
    fresh.unlink(missing_ok=True)  # it stays where both are the same file already
    configuration = image.configuration(
        outputs, REGION, [dataclasses.asdict(engine) for engine in engines], image.order_keys(outputs, stack.client("kms"), retired), limits,
        endpoint_url=stack.endpoint, provider_mirror=str(provider_mirror) if provider_mirror else None, work_root=str(work), engine_user=user)
    # An engine of the image can be a script that starts an installed one.
    if own_tmp.provide(stack.directory, [*needed, *installed_engines()]):
        configuration["temporary_folder"] = str(own_tmp.TMP)
    (directory / "runner.json").write_text(json.dumps(configuration, indent=2) + "\n")
    return directory


def quick_engine(stack, prelude="", folder="engine", engine=None):
    """The engine behind a script of its name, which begins with `prelude`. The runner hashes its engine before each task, which takes a second for 90 MB."""
    engine = engine or find_engine()
    script = stack.directory / folder / pathlib.Path(engine.path).name
    script.parent.mkdir(exist_ok=True)
    # With Go's default, the engine spends a third of a small plan on collecting garbage.
    script.write_text(f'#!/bin/sh\nexport GOGC=400\n{prelude}exec {shlex.quote(engine.path)} "$@"\n')
    script.chmod(0o755 if other_user([engine.path]) else 0o700)  # `build_image` must not choose a user who cannot reach the engine
    return dataclasses.replace(engine, path=str(script), sha256=hashlib.sha256(script.read_bytes()).hexdigest())


def confined_engine(stack: Stack, engine: Engine | None = None) -> Engine:
    """The engine with providers that reach only the emulator (launcher/proxy.py). `init` starts none, and has to reach their registries."""
    proxy = (stack.directory / "proxy.url").read_text()
    variables = [f"{name}={proxy}" for name in ("HTTP_PROXY", "HTTPS_PROXY", "http_proxy", "https_proxy")]
    # The path of a provider's socket can have 107 bytes, and the runner's folder in most clones is too deep for that.
    prelude = f'[ "$1" = init ] || export {" ".join(variables)} PLUGIN_UNIX_SOCKET_DIR=/tmp\n'
    return quick_engine(stack, prelude, f"confined-{engine.name}-{engine.version}" if engine else "confined-engine", engine)


def deploy_gate(stack, profile="dev", name="plangate", engine=None, provider_mirror=None, limits=None, review_models=(), say=lambda line: None, slack=None,
                github=None, gitlab=None, settings=None):
    """Deploys infra/gate.yaml and all that it needs, with `slack` (local/slack.py) or without one; gives the Gate.

    `github` has `host`, `api` (its address), `app` (the number of the App), `private_key` (PEM) and `secret` (of webhooks); `gitlab` has `url`,
    `token` and `secret`. `settings` are the stack's parameters besides names, URLs and secrets. Without them, it gets those for tests.
    """
    engine = engine or find_engine()
    say("uploading the functions and the state machine")
    upload_release(stack, profile)
    administrator = make_person(stack, "administrator")
    say("deploying infra/gate.yaml")
    chat = {name: SLACK[name] for name in ("SlackSigningSecretParameter", "SlackBotTokenParameter")} | {"SlackApiUrl": slack.api} if slack else {}
    forges = {}
    if github:
        forges |= {**GITHUB, "GitHubAppId": str(github.app), "GitHubHost": github.host, "GitHubApiUrl": github.api}
    if gitlab:
        forges |= {**GITLAB, "GitLabUrl": gitlab.url}
    parameters = {
        "GateName": name, "CodeBucket": CODE_BUCKET, "CodePrefix": CODE_PREFIX, "RunnerImage": IMAGE,
        "Architecture": ARCHITECTURE, "ReviewModelArns": ",".join(review_models),
        "AdministratorRoleArn": administrator, **chat, **forges, **(settings or all_features.parameters(slack, SLACK["SlackPreviousSecretParameter"], bool(forges)))}
    outputs = stack.deploy(ROOT / "infra/gate.yaml", name, parameters)
    stored_format.migrate(stack.client("lambda"), outputs)
    say("building the runner image")
    build_image(stack, outputs, [engine], profile, provider_mirror, limits)
    gate = Gate(stack, name, outputs, engine, administrator, parameters)
    if slack:
        gate.slack_secrets(slack)
    if github:
        gate.github_secrets(github)
    if gitlab:
        gate.gitlab_secrets(gitlab)
    return gate


def main():
    """The command line."""
    parser = argparse.ArgumentParser(prog="python -m local.deploy", description=__doc__.splitlines()[0])
    parser.add_argument("name", nargs="?", default="stack")
    parser.add_argument("--profile", default="dev", help="the cargo profile of the binaries")
    arguments = parser.parse_args()
    try:
        stack = Stack.load(arguments.name)
        gate = deploy_gate(stack, arguments.profile, engine=confined_engine(stack), say=lambda line: print(line, file=sys.stderr, flush=True))
        print(profiles.exports({**profiles.environment(gate.stack, "administrator", gate.administrator), "PLANGATE_API": gate.api}))
    except StackError as error:
        sys.exit(f"error: {error}")


if __name__ == "__main__":
    main()

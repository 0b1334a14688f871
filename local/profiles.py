"""AWS profiles that assume a role of a stack.

Credentials in environment variables end after an hour. With a profile, each command assumes the role anew, so that an environment works as
long as its stack runs.
"""

import contextlib
import json
import os
import pathlib
import re
import shlex
import sys

from ci.install import write_program

from .stack import ACCOUNT, MAY_ASSUME_ROLES, PEOPLE, REGION, ROOT, Stack

# These would come before the profile, or lead past the emulator.
UNSET = ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "AWS_ENDPOINT_URL", "AWS_DEFAULT_PROFILE", "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS",
         "AWS_USE_DUALSTACK_ENDPOINT", "AWS_USE_FIPS_ENDPOINT")
PLUGIN = ROOT / "local/aws_plugin/plangate_sandbox.py"
# The name of a permission set, and of the profile that has it.
BREAK_GLASS = "break-glass"


def environment(stack: Stack, name: str, role_arn: str) -> dict[str, str]:
    """Writes the profile `name`, which assumes the role, and returns the variables that select it."""
    key = stack.user(PEOPLE, MAY_ASSUME_ROLES).get_credentials()
    path = stack.directory / f"{name}.profile"
    path.touch(mode=0o600)
    # The AWS CLI caches a session by the profile's settings. `external_id` keeps it from using that of an earlier sandbox.
    path.write_text(f"""\
[profile {name}]
region = {REGION}
role_arn = {role_arn}
role_session_name = {name}-session
external_id = {key.access_key}
source_profile = {PEOPLE}
endpoint_url = {stack.endpoint}

[profile {PEOPLE}]
aws_access_key_id = {key.access_key}
aws_secret_access_key = {key.secret_key}
""")
    # An engine ignores `endpoint_url` when it assumes the profile's role, and would ask the real STS.
    endpoints = {"AWS_ENDPOINT_URL": stack.endpoint, "AWS_ENDPOINT_URL_STS": stack.endpoint}
    return {"AWS_CONFIG_FILE": str(path), "AWS_PROFILE": name, "AWS_REGION": REGION, "AWS_DEFAULT_REGION": REGION, **endpoints}


def equip_administrator(stack: Stack) -> None:
    """Lets the administrator play the team's present tool, and adds the profile for the break-glass roles to theirs."""
    iam, role = stack.client("iam"), f"AWSReservedSSO_{BREAK_GLASS}_{'0' * 16}"
    iam.attach_role_policy(RoleName="administrator", PolicyArn="arn:aws:iam::aws:policy/AdministratorAccess")
    trust = {"Effect": "Allow", "Principal": {"AWS": f"arn:aws:iam::{ACCOUNT}:root"}, "Action": "sts:AssumeRole"}
    with contextlib.suppress(iam.exceptions.EntityAlreadyExistsException):
        iam.create_role(RoleName=role, Path="/aws-reserved/sso.amazonaws.com/",
                        AssumeRolePolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [trust]}))
        iam.put_role_policy(RoleName=role, PolicyName="assume", PolicyDocument=json.dumps(MAY_ASSUME_ROLES))
    path = stack.directory / "administrator.profile"
    shared = "".join(line for line in path.read_text().splitlines(keepends=True) if line.startswith(("external_id", "source_profile")))
    with open(path, "a") as file:
        file.write(f"\n[profile {BREAK_GLASS}]\nrole_arn = {iam.get_role(RoleName=role)['Role']['Arn']}\n{shared}")


def installer(stack: Stack) -> pathlib.Path:
    """Writes the sandbox's `plangate-install`, and returns its directory. With -I, Python imports nothing from the working directory."""
    start = f"import runpy, sys; sys.path.append({str(ROOT)!r}); runpy.run_module('local.workspaces', run_name='__main__')"
    script = f'#!/bin/sh\nPLANGATE_STACK={shlex.quote(stack.name)} exec {shlex.join([sys.executable, "-I", "-c", start])} "$@"\n'
    return write_program(stack.directory / "bin/plangate-install", script.encode()).parent


def aws_cli(stack: Stack, variables: dict[str, str]) -> str:
    """Gives the profile of these variables the AWS CLI's plugin, and puts the checkout's `aws` beside the installer. Returns a command for `eval`."""
    with open(variables["AWS_CONFIG_FILE"], "a") as file:
        file.write(f"\n[plugins]\nsandbox = {PLUGIN.stem}\n")
    # An older CLI on the PATH would ignore AWS_ENDPOINT_URL.
    script = f'#!/bin/sh\nPYTHONPATH={shlex.quote(str(PLUGIN.parent))} exec {shlex.join([sys.executable, "-P", "-m", "awscli"])} "$@"\n'
    write_program(stack.directory / "bin/aws", script.encode())
    return f'export PYTHONPATH={shlex.quote(str(PLUGIN.parent))}"${{PYTHONPATH:+:$PYTHONPATH}}"'


def exports(variables: dict[str, str]) -> str:
    """Shell commands that select a profile, for `eval`."""
    of_services = sorted(name for name in os.environ if re.fullmatch(r"AWS_ENDPOINT_URL_\w+", name))
    return "\n".join([f"unset {' '.join((*UNSET, *of_services))}", *(f"export {key}={value}" for key, value in variables.items())])

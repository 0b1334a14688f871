"""Starts and stops the AWS emulator of the local sandbox, creates sessions, and deploys templates.

    python -m local.stack up [NAME]      start a stack and keep it; prints the environment to use
    python -m local.stack down [NAME]    stop it and remove all that it left
    python -m local.stack env [NAME]     print the environment again

From Python, `with Stack.start("name") as stack:` gives one that ends with the block, and with the process if that dies.
"""

import argparse
import contextlib
import dataclasses
import functools
import http.client
import json
import os
import pathlib
import secrets
import shutil
import signal
import socket
import subprocess
import sys
import time
import uuid

from deploy import DeployError, changes

ROOT = pathlib.Path(__file__).resolve().parent.parent
STATE = ROOT / ".plangate"
ACCOUNT, REGION = "111122223333", "eu-central-1"
# A second account of the same stack, for estates elsewhere.
SECOND_ACCOUNT = "444455556666"
# How many seconds to wait for what must come, however busy the machine is.
PATIENCE = 120
PAUSE = 0.1
# The IAM user who takes people's roles, and what it may do.
PEOPLE = "plangate-local"
MAY_ASSUME_ROLES = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "sts:AssumeRole", "Resource": "*"}]}


class StackError(Exception):
    """The stack could not do what was asked; the message says why."""


def refused(call, *arguments, **named):
    """Whether a call of boto3's is refused for want of permission; any other failure is one."""
    import botocore.exceptions

    try:
        call(*arguments, **named)
    except botocore.exceptions.ClientError as error:
        if error.response["Error"]["Code"] in ("AccessDenied", "AccessDeniedException"):
            return True
        raise
    return False


def wait_for(condition, seconds, what, pause=0.02):
    """Asks until `condition` gives something true, and gives that; a StackError after `seconds`."""
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise StackError(f"{what}: not within {seconds} s")
        time.sleep(pause)
    return result


def second_after(moment):
    """Waits for the second after a time in a record. Records and the ids of runs have whole seconds, so within one of them nothing is earlier or later."""
    wait_for(lambda: time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()) > moment, PATIENCE, f"the second after {moment}")


def next_second() -> None:
    """Waits until the clock shows another second. GitHub dates comments and reviews in whole ones, and a review has to be later than its plan."""
    second_after(time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()))


@functools.cache
def _loader():
    """Reads the descriptions of AWS services once for all sessions: a session of its own would spend most of a first call on that."""
    import botocore.loaders

    return botocore.loaders.create_loader()


@dataclasses.dataclass
class Stack:
    """One running emulator with a directory of its own under `.plangate`."""

    name: str
    port: int
    pid: int
    started: str
    root_key: str
    root_secret: str
    second_root: str

    # -- life -----------------------------------------------------------------------------------------------------

    @classmethod
    def start(cls, name, keep=False):
        """Starts a stack on a free port of 127.0.0.1. Unless `keep`, it ends with this process at the latest."""
        directory = STATE / name
        with contextlib.suppress(StackError):
            cls.load(name)
            raise RuntimeError(f"the sandbox `{name}` is already running")
        cls._sweep()
        shutil.rmtree(directory, ignore_errors=True)
        for part in ("tmp", "containers", "images", "home"):
            with contextlib.suppress(FileNotFoundError):  # the last stack to stop has just removed the parent: once more
                (directory / part).mkdir(parents=True, mode=0o700, exist_ok=True)
            (directory / part).mkdir(parents=True, mode=0o700, exist_ok=True)
        directory.chmod(0o711)  # the engine, as another user, passes through to its work
        with socket.socket() as held:
            # The system gives the port to no other process before the emulator listens on it. The emulator can still listen on it, because both sockets have SO_REUSEADDR.
            held.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            held.bind(("127.0.0.1", 0))
            return cls._launch(name, directory, keep, held.getsockname()[1])

    @classmethod
    def _sweep(cls):
        """Removes what stacks left whose owner was killed."""
        found = []
        with contextlib.suppress(FileNotFoundError):  # there is none, or the last stack to stop has just removed it
            found = list(STATE.iterdir())
        for directory in found:
            if not (directory / "stack.json").is_file() or os.environ.get("PLANGATE_KEEP"):
                continue
            with contextlib.suppress(StackError, OSError):
                cls.load(directory.name)
                continue
            with contextlib.suppress(OSError):
                if not any((directory / "containers").iterdir()):
                    shutil.rmtree(directory, ignore_errors=True)  # another process may be removing it too

    @classmethod
    def _launch(cls, name, directory, keep, port):
        key, secret = f"AKIA{secrets.token_hex(8).upper()}", secrets.token_urlsafe(30)
        second = f"{SECOND_ACCOUNT}:ASIA{secrets.token_hex(8).upper()}:{secrets.token_urlsafe(30)}:{secrets.token_urlsafe(60)}"
        # Nothing of the caller's environment: functions and tasks must not find what a laptop has in it.
        environment = {
            "PATH": os.defpath, "HOME": str(directory / "home"), "TMPDIR": str(directory / "tmp"), "LANG": "C.UTF-8",
            "PYTHONPATH": os.pathsep.join([str(ROOT), str(ROOT / "local/launcher/standin")]), "PYTHONUNBUFFERED": "1",
            "AUTH": "true", "BIND_HOST": "127.0.0.1", "GATEWAY_PORT": str(port), "MINISTACK_HOST": "localhost",
            "MINISTACK_ACCOUNT_ID": ACCOUNT, "MINISTACK_REGION": REGION, "AWS_DEFAULT_REGION": REGION,
            "AWS_ACCESS_KEY_ID": key, "AWS_SECRET_ACCESS_KEY": secret, "AWS_ENDPOINT_URL": f"http://127.0.0.1:{port}",
            "LOCAL_IMAGES": str(directory / "images"), "LOCAL_CONTAINERS": str(directory / "containers"), "LOCAL_FAULTS": str(directory / "faults"),
            "LOCAL_DECISIONS": str(directory / "decisions"),
            "LOCAL_SECOND_ROOT": second, "S3_DATA_DIR": str(directory / "s3"), "STATE_DIR": str(directory / "state"), "LOG_LEVEL": "INFO",
            # These two would listen on fixed ports.
            "IOT_MTLS_ENABLED": "0", "SFTP_ENABLED": "0",
            **({} if keep else {"LOCAL_FOLLOW_OWNER": "1"}),
        }
        with open(directory / "emulator.log", "ab") as log:
            process = subprocess.Popen(
                [sys.executable, "-m", "local.launcher"], cwd=directory, env=environment, start_new_session=True,
                stdin=subprocess.DEVNULL if keep else subprocess.PIPE, stdout=log, stderr=log)
        stack = cls(name, port, process.pid, _start_time(process.pid) or "", key, secret, second)
        stack._process = process
        try:
            # Complete from its first moment: others look at it.
            (directory / "new.json").touch(mode=0o600)
            (directory / "new.json").write_text(json.dumps(dataclasses.asdict(stack)))
            (directory / "new.json").rename(directory / "stack.json")
            wait_for(lambda: process.poll() is not None or stack._healthy(), PATIENCE, "the emulator's start")
        except BaseException:  # broken off: nobody has the stack yet to stop it
            stack.stop()
            raise
        if process.poll() is None:
            return stack
        raise StackError(f"the AWS emulator did not start; see {directory / 'emulator.log'}")

    @classmethod
    def load(cls, name):
        """A stack that was started with `keep`, by another process perhaps."""
        try:
            stack = cls(**json.loads((STATE / name / "stack.json").read_text()))
        except (OSError, ValueError, TypeError):
            raise StackError(f"there is no sandbox `{name}`; start it with: make up") from None
        if _start_time(stack.pid) != stack.started:
            raise StackError(f"the sandbox `{name}` is not running; start it with: make up")
        return stack

    def _healthy(self):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=5)
        try:
            connection.request("GET", "/_ministack/health")
            return connection.getresponse().status == 200
        except (OSError, http.client.HTTPException):
            return False
        finally:
            connection.close()

    def stop(self):
        """Ends the emulator, every function and every container, and removes what they left. Safe to call twice."""
        directory = STATE / self.name
        if _start_time(self.pid) in (None, self.started):
            # The group is the emulator and its functions. There is nothing to save, so nothing to wait for. Containers end
            # when the emulator's side of their pipe closes.
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.pid, signal.SIGKILL)
        wait_for(self._gone, PATIENCE, "the emulator's end")
        wait_for(self._without_containers, PATIENCE, "the containers' end")
        if not os.environ.get("PLANGATE_KEEP"):  # to look at the emulator's log afterwards
            shutil.rmtree(directory, ignore_errors=True)
            with contextlib.suppress(OSError):
                STATE.rmdir()

    def _without_containers(self):
        try:
            return not any((self.directory / "containers").iterdir())
        except FileNotFoundError:  # another process that starts a stack has removed the directory
            return True

    def _gone(self):
        if (process := getattr(self, "_process", None)) is not None:
            process.poll()  # reap our own child
        return not _group_alive(self.pid)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stop()

    # -- places ---------------------------------------------------------------------------------------------------

    @property
    def directory(self):
        """The stack's own directory; gone after `stop`."""
        return STATE / self.name

    @property
    def images(self):
        """Where images are: `NAME/runner` for the image `NAME:TAG`."""
        return self.directory / "images"

    @property
    def endpoint(self):
        """The address of every AWS service but the APIs of API Gateway."""
        return f"http://127.0.0.1:{self.port}"

    def api_url(self, api_id):
        """The address of an HTTP API's `$default` stage. Names under `.localhost` mean this machine (RFC 6761)."""
        return f"http://{api_id}.execute-api.localhost:{self.port}"

    def writes(self):
        """How many requests have written to DynamoDB. It costs nothing to ask, so whoever waits for a change looks here first."""
        return (self.directory / "writes").stat().st_size

    # -- identities -----------------------------------------------------------------------------------------------

    def session(self, access_key=None, secret_key=None, token=None):
        """A boto3 session that talks to this stack; without credentials, as root: for setting up, never for the story."""
        import botocore.credentials

        return self._session(botocore.credentials.Credentials(access_key or self.root_key, secret_key or self.root_secret, token))

    def _session(self, credentials):
        import boto3
        import botocore.config
        import botocore.session

        # The caller's own AWS configuration must not matter: neither a profile that `AWS_PROFILE` names, nor the files.
        core = botocore.session.Session(session_vars={"profile": (None, None, None, None)})
        core.set_config_variable("config_file", os.devnull)
        core.set_config_variable("credentials_file", os.devnull)
        # With a fixed user agent, botocore does not compose one for each call.
        core.set_default_client_config(botocore.config.Config(retries={"mode": "standard", "max_attempts": 2}, user_agent="plangate-local"))
        core.register_component("data_loader", _loader())
        core._credentials = credentials  # no public way leads renewable credentials into a session
        session = boto3.Session(region_name=REGION, botocore_session=core)
        plain = session.client
        session.client = lambda service, **options: plain(service, **{"endpoint_url": self.endpoint, **options})
        return session

    def client(self, service):
        """A client as root, for setting up; made once."""
        clients = self.__dict__.setdefault("_clients", {})
        if service not in clients:
            clients[service] = self.session().client(service)
        return clients[service]

    def second_account(self):
        """A session as the root of the second account, for setting up; made once."""
        if "_second" not in self.__dict__:
            self.__dict__["_second"] = self.session(*self.second_root.split(":")[1:])
        return self.__dict__["_second"]

    def accounts(self):
        """What gives clients of each account in which something was set up, this one first."""
        return [self, *filter(None, [self.__dict__.get("_second")])]

    def user(self, name, policy=None):
        """A session of the IAM user `name`, made if need be, with this inline policy and nothing else."""
        iam = self.client("iam")
        with contextlib.suppress(iam.exceptions.EntityAlreadyExistsException):
            iam.create_user(UserName=name)
        if policy:
            iam.put_user_policy(UserName=name, PolicyName="own", PolicyDocument=json.dumps(policy))
        key = iam.create_access_key(UserName=name)["AccessKey"]
        return self.session(key["AccessKeyId"], key["SecretAccessKey"])

    def session_for_role(self, role_arn, session_name, user=PEOPLE):
        """A session of a role, assumed by an IAM user that may do nothing but that; the role's trust policy must agree.

        AWS ends such a session after an hour: its credentials are renewed before.
        """
        import botocore.credentials

        sts = self.user(user, MAY_ASSUME_ROLES).client("sts")

        def assume():
            given = sts.assume_role(RoleArn=role_arn, RoleSessionName=session_name)["Credentials"]
            return {
                "access_key": given["AccessKeyId"], "secret_key": given["SecretAccessKey"], "token": given["SessionToken"],
                "expiry_time": given["Expiration"].isoformat()}

        return self._session(botocore.credentials.RefreshableCredentials.create_from_metadata(assume(), assume, "sts-assume-role"))

    def environment(self, session=None):
        """The variables that lead an AWS SDK or the engine to this stack with the credentials of `session` (root if none)."""
        credentials = (session or self.session()).get_credentials().get_frozen_credentials()
        variables = {
            "AWS_ENDPOINT_URL": self.endpoint, "AWS_REGION": REGION, "AWS_DEFAULT_REGION": REGION,
            "AWS_ACCESS_KEY_ID": credentials.access_key, "AWS_SECRET_ACCESS_KEY": credentials.secret_key,
        }
        return {**variables, **({"AWS_SESSION_TOKEN": credentials.token} if credentials.token else {})}

    # -- deployment -----------------------------------------------------------------------------------------------

    def deploy(self, template, stack_name, parameters=None, session=None, tags=None):
        """Creates or updates a CloudFormation stack from a template file; gives its outputs.

        Raises a StackError with the events that tell why, if it fails.
        """
        cloudformation, url = (session or self).client("cloudformation"), self._template_url(template, session)
        try:
            change_set = changes.make(cloudformation, stack_name, url, parameters or {}, tags or {}, PAUSE)
            return changes.outputs(changes.execute(cloudformation, change_set, PAUSE))
        except DeployError as error:
            raise StackError(str(error)) from None

    def _template_url(self, template, session=None):
        """Puts a template where CloudFormation reads it, in the account that deploys: in a request it could not be over 51,200 bytes."""
        s3, bucket = self.client("s3"), f"plangate-templates-{ACCOUNT}"
        if session is not None and (account := session.client("sts").get_caller_identity()["Account"]) != ACCOUNT:
            s3, bucket = session.client("s3"), f"plangate-templates-{account}"
        with contextlib.suppress(s3.exceptions.BucketAlreadyOwnedByYou):
            s3.create_bucket(Bucket=bucket, CreateBucketConfiguration={"LocationConstraint": REGION})
        key = f"{uuid.uuid4().hex}/{pathlib.Path(template).name}"
        s3.upload_file(str(template), bucket, key, ExtraArgs={"ServerSideEncryption": "AES256"})
        return f"{self.endpoint}/{bucket}/{key}"


def _start_time(pid):
    """When a process started, as the kernel counts; None if there is none. Tells a process from a later one with its pid."""
    try:
        fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    except OSError:
        return None
    return None if fields[0] in "ZX" else fields[19]


def _group_alive(group):
    """Whether a process of the group runs; a zombie does not."""
    for entry in pathlib.Path("/proc").iterdir():
        if entry.name.isdigit():
            with contextlib.suppress(OSError):
                fields = (entry / "stat").read_text().rpartition(")")[2].split()
                if fields[2] == str(group) and fields[0] not in "ZX":
                    return True
    return False


def main():
    """The command line."""
    parser = argparse.ArgumentParser(prog="python -m local.stack", description=__doc__.splitlines()[0])
    parser.add_argument("command", choices=("up", "down", "env"))
    parser.add_argument("name", nargs="?", default="stack")
    arguments = parser.parse_args()
    try:
        if arguments.command == "down":
            Stack.load(arguments.name).stop()
            return
        stack = Stack.start(arguments.name, keep=True) if arguments.command == "up" else Stack.load(arguments.name)
        for key, value in stack.environment().items():
            print(f"export {key}={value}")
    except (StackError, RuntimeError) as error:
        sys.exit(f"error: {error}")


if __name__ == "__main__":
    main()

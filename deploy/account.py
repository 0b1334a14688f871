"""The account to deploy into: clients, the bucket of the releases, what a person at the terminal is asked."""

import base64
import dataclasses
import functools
import hashlib
import sys
import time
from typing import Any

from . import DeployError, citations, errors, release_bucket


@dataclasses.dataclass
class Account:
    """A session in one account and region, with whatever credentials the AWS SDK finds."""

    session: Any
    pause: float = 5
    clients: dict = dataclasses.field(default_factory=dict)
    # The buckets of releases whose settings this session has checked.
    secured: set = dataclasses.field(default_factory=set)

    @classmethod
    def of(cls, region, pause=5):
        """Takes the credentials from where every AWS tool takes them."""
        import botocore.exceptions

        from .tls import aws_session

        try:
            return cls(aws_session(region), pause)
        except botocore.exceptions.BotoCoreError as error:  # a profile that does not exist
            raise DeployError(f"no AWS credentials were found: {error}. Set AWS_PROFILE to a profile that `aws configure list-profiles` lists") from None

    def client(self, service):
        """A client, made once."""
        if service not in self.clients:
            import botocore.config

            # With hundreds of runs in flight, Step Functions limits the rate at which their definitions can be read. So does
            # CloudFormation with several stacks at a time.
            patient = botocore.config.Config(retries={"mode": "adaptive", "max_attempts": 10})
            # One call of the migration takes minutes.
            configs = {"stepfunctions": patient, "cloudformation": patient, "lambda": botocore.config.Config(read_timeout=900, tcp_keepalive=True)}
            self.clients[service] = self.session.client(service, **({"config": configs[service]} if service in configs else {}))
        return self.clients[service]

    @functools.cached_property
    def caller(self):
        """Who this is, as STS tells it."""
        return self.client("sts").get_caller_identity()

    @property
    def number(self):
        """The account's twelve digits."""
        return self.caller["Account"]

    @property
    def region(self):
        """The region."""
        return self.session.region_name

    @property
    def partition(self):
        """`aws`, or what stands in its place."""
        return self.caller["Arn"].split(":")[1]

    def service_role(self, service):
        """Makes the role under which a service of AWS acts in this account, if it has none yet; gives whether it had to be made."""
        iam = self.client("iam")
        pages = iam.get_paginator("list_roles").paginate(PathPrefix=f"/aws-service-role/{service}/")
        if any(page["Roles"] for page in pages):
            return False
        iam.create_service_linked_role(AWSServiceName=service)
        time.sleep(3 * self.pause)  # a role that was just made cannot be taken everywhere at once
        return True

    def code_bucket(self, stack):
        """The bucket of a gate's releases, made if it is not there: versioned, closed to the public and to workspaces, reached by TLS alone."""
        name = f"{stack}-code-{self.number}-{self.region}"
        if name in self.secured:
            return name
        s3 = self.client("s3")
        try:
            s3.head_bucket(Bucket=name, ExpectedBucketOwner=self.number)
        except s3.exceptions.ClientError as error:
            if error.response["Error"]["Code"] not in ("404", "NoSuchBucket", "NotFound"):
                raise DeployError(f"the bucket {name} cannot be used, or belongs to another account: {errors.message(error)}") from None
            where = {} if self.region == "us-east-1" else {"CreateBucketConfiguration": {"LocationConstraint": self.region}}
            s3.create_bucket(Bucket=name, **where)
        release_bucket.secure(s3, name, stack, self.partition, self.number)
        self.secured.add(name)
        return name

    def upload(self, bucket, key, path):
        """Puts a file under a key that is its alone; a DeployError if something else stands there. Gives whether it was put."""
        s3, content = self.client("s3"), path.read_bytes()
        checksum = base64.b64encode(hashlib.sha256(content).digest()).decode()
        try:
            # What S3 knows of it is enough: a release that is there already does not travel again.
            if s3.head_object(Bucket=bucket, Key=key, ChecksumMode="ENABLED").get("ChecksumSHA256") == checksum:
                return False
        except s3.exceptions.ClientError as error:
            if error.response["Error"]["Code"] not in ("404", "403", "NoSuchKey", "NotFound", "Forbidden"):
                raise
        try:
            s3.put_object(Bucket=bucket, Key=key, Body=content, IfNoneMatch="*", ChecksumSHA256=checksum, **release_bucket.encryption(s3, bucket))
            return True
        except s3.exceptions.ClientError as error:
            if error.response["Error"]["Code"] not in ("PreconditionFailed", "412"):
                raise
        if hashlib.sha256(s3.get_object(Bucket=bucket, Key=key)["Body"].read()).digest() != hashlib.sha256(content).digest():
            raise DeployError(f"s3://{bucket}/{key} already exists and differs from {path}. The installer never overwrites a release, so find out who uploaded "
                              "that object")
        return False

    def url(self, bucket, key):
        """Where CloudFormation reads an object."""
        return f"{self.client('s3').meta.endpoint_url}/{bucket}/{key}"


def say(line=""):
    """Tells a person how it goes."""
    citations.remember(str(line))
    print(line, flush=True)


def agreed(question, assent):
    """Asks at the terminal for the word `assent`; a DeployError where nobody is there to be asked."""
    if not sys.stdin.isatty():
        raise DeployError(f"{question.strip()} This question needs an interactive terminal: run the command in a "
                          "terminal" + (", or pass --yes (with make: YES=1)" if assent == "yes" else ""))
    while (answer := input(f"{question} Type {assent}: ").strip().lower()) == "y":
        question = "`y` is not enough to confirm."
    return answer == assent

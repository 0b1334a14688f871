"""The identities of a repository's CI jobs: an IAM role, a principal and grants for its pull requests, and the same for each tracked branch.

Authors can edit the job of their pull request, so only the role of a branch may say what that branch contains.
"""

import contextlib
import dataclasses
import hashlib
import json
import re
from typing import Any

from .. import DeployError, causes, errors
from ..account import Account
from ..causes import Cause
from ..onboard import Administrator, CommandFailed
from ..preflight import access
from ..settings import Settings
from . import documents, roles
from .forges import Forge

AUDIENCE = "sts.amazonaws.com"
# In the bucket of releases. The jobs download it, so they need no public release, and an upgrade reaches them without a commit.
TOOLS_KEY = "ci/plangate.tar.gz"
MAX_GRANT_WORKSPACES = 200


@dataclasses.dataclass(frozen=True)
class Job:
    """The jobs of one branch, or without a branch those of the pull requests."""

    repository: str
    branch: str | None = None

    @property
    def bot(self) -> str:
        """The name of its principal. The digest tells similar names apart."""
        suffix = "" if self.branch is None else f":{self.branch}"
        short = re.sub("[^a-z0-9]+", "-", (self.repository.rpartition("/")[2] + suffix).lower())[:30].strip("-")
        return f"ci-{short}-{hashlib.sha256((self.repository.lower() + suffix).encode()).hexdigest()[:8]}"

    def role(self, settings: Settings) -> str:
        """The name of its IAM role."""
        return f"{settings.stack}-{self.bot}"

    def arn(self, account: Account, settings: Settings) -> str:
        """The ARN of its IAM role."""
        return f"arn:{account.partition}:iam::{account.number}:role/{self.role(settings)}"


def subjects_of(kind: str, job: Job, beginnings: list[str], branches: list[str]) -> list[str]:
    """The subjects that a role trusts. The jobs of all `branches` download the CLI with the role for pull requests."""
    if kind == "gitlab":  # a merge request's job names its source branch
        ends = [f"ref_type:branch:ref:{'*' if job.branch is None else job.branch}"]
    else:
        ends = ["pull_request", *(f"ref:refs/heads/{each}" for each in branches)] if job.branch is None else [f"ref:refs/heads/{job.branch}"]
    return [f"{beginning}:{end}" for beginning in beginnings for end in ends]


def trust_policy(account: Account, forge: Forge, job: Job, beginnings: list[str], branches: list[str]) -> str:
    """`beginnings` are those of the repository's subjects."""
    subjects = subjects_of(forge.kind, job, beginnings, branches)
    condition: dict[str, dict[str, Any]] = {"StringEquals": {f"{forge.issuer}:aud": AUDIENCE}}
    operator = "StringLike" if forge.kind == "gitlab" and job.branch is None else "StringEquals"
    condition.setdefault(operator, {})[f"{forge.issuer}:sub"] = subjects if len(subjects) > 1 else subjects[0]
    return roles.allow(Principal={"Federated": _provider(account, forge.issuer)}, Action="sts:AssumeRoleWithWebIdentity", Condition=condition)


def audiences(account: Account, issuer: str) -> list[str] | None:
    """None if the account has no such provider."""
    iam = account.client("iam")
    try:
        return list(iam.get_open_id_connect_provider(OpenIDConnectProviderArn=_provider(account, issuer))["ClientIDList"])
    except iam.exceptions.NoSuchEntityException:
        return None


def refusal(account: Account, issuer: str) -> Cause | None:
    """Why the account will probably not give the issuer an OIDC provider. It creates nothing."""
    try:
        known = audiences(account, issuer)
    except errors.AWS as error:
        if not (cause := causes.of_error(error)).action:
            raise
        return cause
    if AUDIENCE in (known or []):
        return None
    with contextlib.suppress(*errors.AWS):  # the creation itself will tell
        action = "iam:CreateOpenIDConnectProvider" if known is None else "iam:AddClientIDToOpenIDConnectProvider"
        if source := access.deployer(account, None):
            return next(map(access.simulated, access.denied(account, source, [action], _provider(account, issuer))), None)
    return None


def way_out(cause: Cause) -> str:
    """What to do about a denied OIDC provider."""
    if cause.policy not in causes.OF_ORGANIZATION:
        return errors.advice(cause)
    return (f"Your AWS organization denies {cause.action} to every identity in the account. In an account from AWS's new sign-up, its owner can activate "
            "advanced features. Otherwise ask the organization's administrators to allow it")


def provide_issuer(account: Account, settings: Settings, issuer: str) -> bool:
    """Returns False if AWS cannot reach the issuer.

    An account has one OIDC provider for each issuer, which others share. So it has no tag of plangate, and is never deleted.
    """
    iam, known = account.client("iam"), audiences(account, issuer)
    if known is None:
        tags = [{"Key": key, "Value": value} for key, value in settings.tags.items()]
        try:
            iam.create_open_id_connect_provider(Url=f"https://{issuer}", ClientIDList=[AUDIENCE], **({"Tags": tags} if tags else {}))
        except iam.exceptions.OpenIdIdpCommunicationErrorException:
            return False
    elif AUDIENCE not in known:
        iam.add_client_id_to_open_id_connect_provider(OpenIDConnectProviderArn=_provider(account, issuer), ClientID=AUDIENCE)
    return True


def provide(account: Account, settings: Settings, administrator: Administrator, job: Job, trust: str, api: str) -> bool:
    """Writes the IAM role and the principal. Returns False while that is up to a second administrator."""
    name = job.role(settings)
    if roles.find(account, name) and not roles.is_ours(account, settings, name):
        raise DeployError(f"the IAM role `{name}` was not created by this installation, so others may be able to assume it: delete it")
    roles.provide(account, settings, name, trust)
    download = download_policy(account, account.code_bucket(settings.stack))
    account.client("iam").put_role_policy(RoleName=name, PolicyName="download-plangate", PolicyDocument=download)
    roles.permit(account, settings, name, api)
    return documents.put(administrator, "principal", job.bot, {"person": job.bot, "bot": True, "iam": [{"account": account.number, "role": name}]})


def download_policy(account: Account, bucket: str) -> str:
    """Allows reading the CLI, also if the bucket has a KMS key. With an S3 Bucket Key, the context names the bucket, but S3 still serves only this object."""
    bucket_arn = f"arn:{account.partition}:s3:::{bucket}"
    tools = f"{bucket_arn}/{TOOLS_KEY}"
    through_s3 = {"kms:ViaService": f"s3.{account.region}.amazonaws.com", "kms:EncryptionContext:aws:s3:arn": [tools, bucket_arn]}
    return json.dumps({"Version": "2012-10-17", "Statement": [
        {"Effect": "Allow", "Action": "s3:GetObject", "Resource": tools},
        {"Effect": "Allow", "Action": "kms:Decrypt", "Resource": "*", "Condition": {"StringEquals": through_s3}}]})


def is_own_grant(job: Job, identity: str) -> bool:
    """Whether the installer has written the grant with this id."""
    return bool(re.fullmatch(rf"{job.bot}-\d+", identity))


def stored_grants(administrator: Administrator, job: Job) -> list[dict[str, Any]]:
    """The documents of the grants that the installer has written."""
    return [each for each in administrator.ask("grant", "list")["documents"] if is_own_grant(job, each["id"])]


def write_grants(administrator: Administrator, job: Job, *permissions: tuple[list[str], list[str]]) -> bool:
    """Replaces them. Each of `permissions` has actions, and their workspaces."""
    specs = [{"person": job.bot, "workspaces": workspaces[start:start + MAX_GRANT_WORKSPACES], "actions": actions}
             for actions, workspaces in permissions for start in range(0, len(workspaces), MAX_GRANT_WORKSPACES)]
    grants = {f"{job.bot}-{number}": spec for number, spec in enumerate(specs, 1)}

    done = [documents.delete(administrator, "grant", each["id"]) for each in stored_grants(administrator, job) if each["id"] not in grants]
    done += [documents.put(administrator, "grant", identity, spec) for identity, spec in grants.items()]
    return all(done)


def remove(account: Account, settings: Settings, administrator: Administrator, job: Job) -> bool:
    """The role goes first: without it, nobody can use what is left."""
    roles.remove(account, settings, job.role(settings))
    if not write_grants(administrator, job):
        return False
    with contextlib.suppress(CommandFailed):  # somebody has given it another grant
        documents.delete(administrator, "principal", job.bot)
    return True


def _provider(account: Account, issuer: str) -> str:
    return f"arn:{account.partition}:iam::{account.number}:oidc-provider/{issuer}"

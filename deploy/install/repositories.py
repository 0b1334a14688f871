"""What the CI jobs of a repository get: an OIDC provider, an IAM role that trusts only them, a grant for its workspaces, and the CLI to download."""

import contextlib
import hashlib
import pathlib
import re
import tempfile
from typing import Any

from .. import DeployError, archives, release_bucket
from ..account import Account, say
from ..journal import Journal
from ..onboard import Administrator, CommandFailed
from ..places import ROOT
from ..release import Release
from ..settings import Settings
from . import documents, forges, github, gitlab, roles
from .forges import Forge, ForgeError
from .workspaces import Workspace

AUDIENCE = "sts.amazonaws.com"
# In the bucket of releases. The jobs download it, so they need no public release, and an upgrade reaches them without a commit.
TOOLS_KEY = "ci/plangate.tar.gz"
JOURNAL_PREFIX, TOOLS_ENTRY = "repository/", "ci-release"
MAX_GRANT_WORKSPACES = 200


def bot(name: str) -> str:
    """The name of a repository's principal. The digest tells repositories with similar names apart."""
    short = re.sub("[^a-z0-9]+", "-", name.rpartition("/")[2].lower())[:30].strip("-")
    return f"ci-{short}-{hashlib.sha256(name.lower().encode()).hexdigest()[:8]}"


def role(settings: Settings, name: str) -> str:
    """The name of its IAM role."""
    return f"{settings.stack}-{bot(name)}"


def workspaces_of(name: str, workspaces: list[Workspace]) -> list[Workspace]:
    """The workspaces that the settings give to a repository. A team must not get a grant changed by editing a document."""
    def repository(workspace: Workspace) -> str:
        text = str((workspace.told.get("pull_requests") or {}).get("repository", ""))
        return text.removeprefix("https://").rstrip("/").removesuffix(".git").lower()

    return [each for each in workspaces if repository(each) == name.lower()]


def connection(journal: Journal, name: str) -> dict[str, Any]:
    """What the role and the grants of a repository were last given. Empty before it has a role."""
    return dict(journal.entries.get(JOURNAL_PREFIX + name, {}))


def removed(settings: Settings, journal: Journal) -> list[str]:
    """The connected repositories that have left the settings."""
    connected = [key.removeprefix(JOURNAL_PREFIX) for key in journal.entries if key.startswith(JOURNAL_PREFIX)]
    return [name for name in connected if name not in settings.repositories]


def show(account: Account, settings: Settings, journal: Journal, workspaces: list[Workspace]) -> list[str]:
    """What `connect` will do."""
    lines = [f"- the CI role and the grant of {name}" for name in removed(settings, journal) if name.lower() not in map(str.lower, settings.repositories)]
    for name in settings.repositories:
        before, wanted = connection(journal, name), _wanted(settings, journal, name, workspaces)
        if wanted == before:
            continue
        issuer = forges.of_repository(settings, name).issuer
        lines.append(f"repository {name}:")
        if not before and AUDIENCE not in (audiences := _audiences(account, issuer) or []):
            lines.append(f"  + the audience {AUDIENCE} in the OIDC provider {issuer}" if audiences else f"  + the OIDC provider {issuer}")
        trusted = f" ({wanted['subject']})" if "subject" in wanted else ""
        lines.append(f"  {'~' if before else '+'} the IAM role {role(settings, name)}, which only this repository's CI jobs can assume{trusted}")
        lines.append(f"  {'~' if before else '+'} its grant to read and propose in: {', '.join(each.name for each in workspaces_of(name, workspaces)) or '-'}")
        lost = [each.name for each in workspaces if each.identity in before.get("workspaces", []) and each.identity not in wanted["workspaces"]]
        lines += [f"  - its grant in: {', '.join(lost)}, whose `pull_requests.repository` is another one now"] if lost else []
        lines += [] if before else ["  + the CI job, in the checkout. Nothing is committed"]
    return lines


def connect(account: Account, settings: Settings, administrator: Administrator, journal: Journal, release: Release, stack: dict[str, str],
            workspaces: list[Workspace]) -> list[str]:
    """Returns the repositories that are not complete yet. A failure of one does not stop the others."""
    waiting = [name for name in removed(settings, journal) if not _disconnect(account, settings, administrator, journal, name)]
    if settings.repositories:
        _upload_tools(account, settings, journal, release)
    for name in settings.repositories:
        try:
            is_complete = _connect(account, settings, administrator, journal, stack["ApiId"], name, workspaces)
        except (ForgeError, CommandFailed) as error:
            say(f"  {name}: {error}")
            is_complete = False
        waiting += [] if is_complete else [name]
    return waiting


def trust_policy(account: Account, forge: Forge, wanted: dict[str, Any]) -> str:
    """Lets the jobs of pull requests, and those of the target branches, assume a role. On GitLab, a merge request's job names its source branch."""
    condition: dict[str, dict[str, Any]] = {"StringEquals": {f"{forge.issuer}:aud": AUDIENCE}}
    if forge.kind == "gitlab":
        condition["StringLike"] = {f"{forge.issuer}:sub": f"{wanted['subject']}:ref_type:branch:ref:*"}
    else:
        contexts = ["pull_request", *(f"ref:refs/heads/{branch}" for branch in wanted["branches"])]
        condition["StringEquals"][f"{forge.issuer}:sub"] = [f"{wanted['subject']}:{context}" for context in contexts]
    return roles.allow(Principal={"Federated": _provider(account, forge.issuer)}, Action="sts:AssumeRoleWithWebIdentity", Condition=condition)


def _wanted(settings: Settings, journal: Journal, name: str, workspaces: list[Workspace]) -> dict[str, Any]:
    """What was looked up once stays, so that the role never follows a name to another repository."""
    known = {field: value for field, value in (connection(journal, name) | settings.repositories[name]).items() if field in ("subject", "branch")}
    own = workspaces_of(name, workspaces)
    branches = {each.told["pull_requests"].get("branch") or known.get("branch", "") for each in own} or {known.get("branch", "")}
    return known | {"branches": sorted(branches), "workspaces": sorted(each.identity for each in own)}


def _connect(account: Account, settings: Settings, administrator: Administrator, journal: Journal, api: str, name: str, workspaces: list[Workspace]) -> bool:
    forge, before = forges.of_repository(settings, name), connection(journal, name)
    if not {"subject", "branch"} <= _wanted(settings, journal, name, workspaces).keys():
        settings.repositories[name] = _describe(account, settings, forge, name) | settings.repositories[name]
    wanted = _wanted(settings, journal, name, workspaces)
    if wanted == before:
        say(f"  {name}: up to date")
        return True

    # First, so that a removal from the settings finds whatever an interruption leaves.
    journal.write({JOURNAL_PREFIX + name: {field: value for field, value in wanted.items() if field != "workspaces"}})
    _provide_role(account, settings, forge, role(settings, name), wanted, api)
    person = bot(name)
    identity = {"account": account.number, "role": role(settings, name)}
    has_principal = documents.put(administrator, "principal", person, {"person": person, "bot": True, "iam": [identity]})
    if not (_write_grants(administrator, person, wanted["workspaces"]) and has_principal):
        return False
    journal.write({JOURNAL_PREFIX + name: wanted})
    say(f"  {name}: the role {role(settings, name)} trusts {wanted['subject']}")
    return True


def _describe(account: Account, settings: Settings, forge: Forge, name: str) -> dict[str, str]:
    if forge.kind == "gitlab":
        return gitlab.describe(forge, name, gitlab.stored_token(account, settings) or forge.own_token())
    try:
        described = github.describe(forge, name, forge.own_token())
    except ForgeError as error:
        advice = f". Sign in with `gh auth login`, or set {forge.token_variable} to a token that can read the repository" if error.status else ""
        raise ForgeError(f"{error}{'. Check the spelling of its name' * (error.status == 404)}{advice}") from None
    say(f"  {name}: make sure that plangate's GitHub App is installed in it")
    return described


def _provider(account: Account, issuer: str) -> str:
    return f"arn:{account.partition}:iam::{account.number}:oidc-provider/{issuer}"


def _audiences(account: Account, issuer: str) -> list[str] | None:
    """None if the account has no such provider."""
    iam = account.client("iam")
    try:
        return list(iam.get_open_id_connect_provider(OpenIDConnectProviderArn=_provider(account, issuer))["ClientIDList"])
    except iam.exceptions.NoSuchEntityException:
        return None


def _provide_role(account: Account, settings: Settings, forge: Forge, name: str, wanted: dict[str, Any], api: str) -> None:
    iam, audiences = account.client("iam"), _audiences(account, forge.issuer)
    if audiences is None:
        # An account has one provider for each issuer, which others share. So it has no tag of plangate, and is never deleted.
        tags = [{"Key": key, "Value": value} for key, value in settings.tags.items()]
        iam.create_open_id_connect_provider(Url=f"https://{forge.issuer}", ClientIDList=[AUDIENCE], **({"Tags": tags} if tags else {}))
    elif AUDIENCE not in audiences:
        iam.add_client_id_to_open_id_connect_provider(OpenIDConnectProviderArn=_provider(account, forge.issuer), ClientID=AUDIENCE)

    if roles.find(account, name) and not roles.is_ours(account, settings, name):
        raise DeployError(f"the IAM role `{name}` was not created by this installation, so others may be able to assume it: delete it")
    roles.provide(account, settings, name, trust_policy(account, forge, wanted))
    tools = f"arn:{account.partition}:s3:::{account.code_bucket(settings.stack)}/{TOOLS_KEY}"
    iam.put_role_policy(RoleName=name, PolicyName="download-plangate", PolicyDocument=roles.allow(Action="s3:GetObject", Resource=tools))
    roles.permit(account, settings, name, api)


def _write_grants(administrator: Administrator, person: str, workspaces: list[str]) -> bool:
    parts = [workspaces[start:start + MAX_GRANT_WORKSPACES] for start in range(0, len(workspaces), MAX_GRANT_WORKSPACES)]
    grants = {f"{person}-{number}": {"person": person, "workspaces": part, "actions": ["read", "propose"]} for number, part in enumerate(parts, 1)}
    stored = [each["id"] for each in administrator.ask("grant", "list")["documents"] if re.fullmatch(rf"{person}-\d+", each["id"])]

    done = [documents.delete(administrator, "grant", identity) for identity in stored if identity not in grants]
    done += [documents.put(administrator, "grant", identity, spec) for identity, spec in grants.items()]
    return all(done)


def _disconnect(account: Account, settings: Settings, administrator: Administrator, journal: Journal, name: str) -> bool:
    """The role goes first: without it, nobody can use what is left."""
    if respelled := [each for each in settings.repositories if each.lower() == name.lower()]:
        # It has the same role, which the journal must not lose.
        journal.write({JOURNAL_PREFIX + name: None, JOURNAL_PREFIX + respelled[0]: connection(journal, respelled[0]) or connection(journal, name)})
        return True
    roles.remove(account, settings, role(settings, name))
    if not _write_grants(administrator, bot(name), []):
        return False
    with contextlib.suppress(CommandFailed):  # somebody has given it another grant
        documents.delete(administrator, "principal", bot(name))
    journal.write({JOURNAL_PREFIX + name: None})
    say(f"  {name}: removed")
    return True


def _upload_tools(account: Account, settings: Settings, journal: Journal, release: Release) -> None:
    if journal.entries.get(TOOLS_ENTRY) == release.prefix:
        return
    s3, bucket, program = account.client("s3"), account.code_bucket(settings.stack), release.folder / "plangate"
    files = {"plangate": program, **{script: ROOT / "ci" / script for script in ("install.py", "propose.py")}}
    with tempfile.TemporaryDirectory() as folder:
        content = archives.write(pathlib.Path(folder), "plangate", files, programs=[program]).read_bytes()
    s3.put_object(Bucket=bucket, Key=TOOLS_KEY, Body=content, **release_bucket.encryption(s3, bucket))
    journal.write({TOOLS_ENTRY: release.prefix})

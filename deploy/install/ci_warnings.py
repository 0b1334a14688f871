"""Warnings about CI jobs that can get more applied than they should."""

import urllib.parse
from collections.abc import Iterator
from typing import Any

from ..account import Account
from ..journal import Journal
from ..onboard import Administrator
from ..settings import Settings
from . import checkout, ci_roles, forges, github, gitlab, repositories
from .ci_roles import Job
from .forges import ForgeError
from .workspaces import Workspace

ROLES = "docs/guides/job-roles.md"
STEPS = "docs/operate/upgrade.md#split-the-role-of-your-ci-jobs"


def protection(account: Account, settings: Settings, journal: Journal) -> dict[tuple[str, str], bool | None]:
    """Whether each tracked branch of each repository is protected. None if that cannot be read."""
    found: dict[tuple[str, str], bool | None] = {}
    for name in settings.repositories:
        forge = forges.of_repository(settings, name)
        path = forge.path_of(name)
        if forge.kind == "gitlab":
            place, token = f"/projects/{urllib.parse.quote(path, safe='')}/repository", gitlab.stored_token(account, settings) or forge.own_token()
        else:
            place, token = f"/repos/{path}", github.reading_token(forge, name)

        for branch in repositories.connection(journal, name).get("branches", []):
            try:
                found[name, branch] = bool(forge.call(f"{place}/branches/{urllib.parse.quote(branch, safe='')}", token).get("protected"))
            except ForgeError:
                found[name, branch] = None
    return found


def about_branches(settings: Settings, protected: dict[tuple[str, str], bool | None]) -> Iterator[str]:
    """Whoever can push to a tracked branch can use its role."""
    risk = f"can push to it can choose the files that its merges apply ({ROLES})"
    for (name, branch), is_protected in protected.items():
        subject = f"the branch {checkout.printable(branch)} of {name}"
        if is_protected is None:
            yield (f"could not check that {subject} exists and is protected. To check it, set {forges.of_repository(settings, name).token_variable}. "
                   f"If it is not, whoever {risk}")
        elif not is_protected:
            yield f"{subject} is not protected. Whoever {risk}"


def about_grants(administrator: Administrator, settings: Settings, journal: Journal, workspaces: list[Workspace]) -> Iterator[str]:
    """The bots with an IAM role that can propose applies where pull requests are used, and the grants that only one job has."""
    connected = {each.identity for each in workspaces if each.document.get("spec", {}).get("pull_requests")}
    if not connected:
        return
    principals, permissions = administrator.ask("principal", "list")["documents"], administrator.ask("grant", "list")["permissions"]

    def grants_of(bot: str) -> list[dict[str, Any]]:
        return [each for each in permissions if bot in each["people"]]

    jobs = {Job(name).bot: Job(name) for name in settings.repositories}
    for bot in sorted({each["spec"]["person"] for each in principals if each["spec"].get("bot") and each["spec"].get("iam")}):
        job = jobs.get(bot)
        branches = repositories.connection(journal, job.repository).get("branch_roles", {}) if job else {}
        for grant in grants_of(bot):
            proposes = "propose" in grant["actions"] and (grant["everywhere"] or not connected.isdisjoint(grant["workspaces"]))
            if job and ci_roles.is_own_grant(job, grant["grant"]):
                if proposes:
                    yield (f"the job of any pull request in {job.repository} can still get unmerged files applied. To end that, complete the changes above "
                           f"({STEPS})")
            elif proposes:
                yield (f"the grant `{grant['grant']}` lets the bot `{bot}` propose applies. If the job of a pull request can assume its IAM role, authors can "
                       f"get unmerged files applied. Give your branch a role with `report-push`, then replace `propose` with `plan-pull-request` ({STEPS})")
            elif job:
                for other in (Job(job.repository, branch) for branch in branches):
                    if all(ci_roles.is_own_grant(other, each["grant"]) for each in grants_of(other.bot)):
                        yield f"the grant `{grant['grant']}` applies only to the jobs of pull requests. If merges need it too, give it to `{other.bot}` as well"

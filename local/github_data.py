"""What the stand-in for GitHub knows, and the form in which GitHub's API and its webhooks tell it."""

import hashlib
import itertools
import time
from dataclasses import dataclass, field
from typing import Any

from . import github_forms as forms
from .branch_history import BranchUpdate
from .git_repository import MAIN, GitRepository

JSON = dict[str, Any]
# The numbers of GitHub's own App for jobs, and of its user.
ACTIONS, ACTIONS_USER = 15368, 41898282
# The number of the account that owns the repositories.
OWNER = 9919
numbers = itertools.count(2_000_000_001)


def now() -> str:
    """The time as GitHub writes it, in whole seconds."""
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


@dataclass(frozen=True)
class Account:
    """A person, or the user of an App. People can change their login, and somebody else can take it then."""

    id: int
    login: str

    @property
    def json(self) -> JSON:
        """As GitHub tells it."""
        return {**forms.user(self.id, self.login), "login": self.login, "id": self.id, "type": "Bot" if self.login.endswith("[bot]") else "User"}


@dataclass
class App:
    """A GitHub App."""

    id: int
    slug: str
    user: Account

    @property
    def json(self) -> JSON:
        """As GitHub tells it."""
        return {**forms.app(self.id, self.slug), "id": self.id, "slug": self.slug, "name": self.slug, "owner": self.user.json}


@dataclass
class Comment:
    """A comment on a pull request, with everything that it ever said."""

    author: Account
    versions: list[str]
    id: int = field(default_factory=lambda: next(numbers))
    created_at: str = field(default_factory=now)
    updated_at: str = ""
    reactions: list[tuple[str, str]] = field(default_factory=list)
    app: App | None = None
    editor: Account | None = None

    @property
    def body(self) -> str:
        """The text."""
        return self.versions[-1]

    @property
    def node(self) -> str:
        """Its id in GraphQL."""
        return f"IC_{self.id}"

    @property
    def last_edit(self) -> JSON:
        """As GraphQL tells it, where the login of an App has no suffix."""
        author, editor = (each and {"__typename": each.json["type"], "login": each.login.removesuffix("[bot]")} for each in (self.author, self.editor))
        return {"lastEditedAt": self.updated_at or None, "isMinimized": False, "author": author, "editor": editor}

    @property
    def json(self) -> JSON:
        """As GitHub tells it."""
        addresses = forms.place(f"issues/comments/{self.id}", "issue")
        return {**addresses, "author_association": "MEMBER", "reactions": forms.reactions(addresses["url"]),
                "id": self.id, "node_id": self.node, "user": self.author.json, "body": self.body, "created_at": self.created_at,
                "updated_at": self.updated_at or self.created_at, "performed_via_github_app": self.app.json if self.app else None}


@dataclass
class Review:
    """A submitted review."""

    author: Account
    state: str
    commit_id: str
    id: int = field(default_factory=lambda: next(numbers))
    submitted_at: str = field(default_factory=now)

    @property
    def json(self) -> JSON:
        """As GitHub tells it."""
        page = f"{forms.WEB}/reviews/{self.id}"
        return {**forms.node("PRR", self.id), "html_url": page, "pull_request_url": page, "author_association": "MEMBER",
                "_links": {"html": {"href": page}, "pull_request": {"href": page}},
                "id": self.id, "user": self.author.json, "body": "", "state": self.state, "commit_id": self.commit_id, "submitted_at": self.submitted_at}


@dataclass(frozen=True)
class Push:
    """A new head of a pull request."""

    commit: str
    by: Account
    is_forced: bool
    at: str = field(default_factory=now)


@dataclass
class CheckRun:
    """A check of a commit. `fields` are those that an App sets."""

    app: App
    head_sha: str
    fields: JSON
    pull_requests: list[JSON]
    id: int = field(default_factory=lambda: next(numbers))
    created_at: str = field(default_factory=now)
    workflow: int | None = None  # each run of a workflow has a check suite of its own

    @property
    def suite(self) -> int:
        """The number of its check suite."""
        return self.id if self.workflow else int(hashlib.sha256(f"{self.app.id} {self.head_sha}".encode()).hexdigest()[:8], 16)

    @property
    def name(self) -> str:
        """The name."""
        return str(self.fields["name"])

    @property
    def state(self) -> str:
        """The conclusion, or the status of one that is not completed."""
        return str(self.fields.get("conclusion") or self.fields["status"])

    @property
    def json(self) -> JSON:
        """As GitHub tells it. The buttons are not told."""
        addresses = forms.place(f"check-runs/{self.id}")
        output = {"title": None, "summary": None, "text": None, "annotations_count": 0, "annotations_url": addresses["url"], **self.fields.get("output", {})}
        told = {**addresses, **forms.node("CR", self.id),
                "external_id": "", "details_url": f"https://github.com/apps/{self.app.slug}", "conclusion": None, "started_at": self.created_at,
                "completed_at": None, **self.fields}
        told.pop("actions", None)
        return {**told, "id": self.id, "head_sha": self.head_sha, "output": output, "app": self.app.json, "check_suite": {"id": self.suite},
                "pull_requests": self.pull_requests}


@dataclass
class PullRequest:
    """A pull request. Its newest commit is kept at a ref, also if it comes from a fork."""

    repository: Repository
    number: int
    title: str
    author: Account
    branch: str
    fork: str | None = None
    base: str = MAIN
    state: str = "open"
    merge_commit: str | None = None
    merged_by: Account | None = None
    merged_at: str | None = None
    comments: list[Comment] = field(default_factory=list)
    reviews: list[Review] = field(default_factory=list)
    pushes: list[Push] = field(default_factory=list)
    updates: dict[str, str] = field(default_factory=dict)  # the commits of *Update branch*: `merge` or `rebase`
    base_changes: list[JSON] = field(default_factory=list)  # as GraphQL has them
    draft: bool = False
    queued_as: str | None = None  # its commit in the merge queue
    batch_base: str | None = None  # where the target branch was before the merge queue pushed its batch
    changed_at: str = field(default_factory=now)  # without comments and reviews

    @property
    def updated_at(self) -> str:
        """When anything but a check last happened to it."""
        return max([self.changed_at, *(each.updated_at or each.created_at for each in self.comments), *(each.submitted_at for each in self.reviews)])

    @property
    def ref(self) -> str:
        """Where its newest commit is."""
        return f"refs/pull/{self.number}/head"

    @property
    def queue_ref(self) -> str:
        """Where its commit in the merge queue is."""
        return f"refs/heads/gh-readonly-queue/{self.base}/pr-{self.number}-{self.repository.git.resolve(self.base)}"

    @property
    def head(self) -> str:
        """Its newest commit."""
        return self.repository.git.resolve(self.ref)

    @property
    def can_be_updated(self) -> bool:
        """Whether its page offers *Update branch*."""
        git = self.repository.git
        return self.state == "open" and not self.fork and git.distance(git.resolve(self.base), self.head)[1] > 0

    @property
    def url(self) -> str:
        """Its page."""
        return f"{self.repository.url}/pull/{self.number}"

    @property
    def minimal(self) -> JSON:
        """As a check run names it."""
        repository = {"id": self.repository.id, "name": self.repository.name, "url": self.repository.url}
        return {"id": self.number, "number": self.number, "url": self.url, "head": {"ref": self.branch, "sha": self.head, "repo": repository},
                "base": {"ref": self.base, "sha": self.repository.git.resolve(self.base), "repo": repository}}

    @property
    def simple(self) -> JSON:
        """As the webhook of a review names it. Before a merge, `merge_commit_sha` is that of a merge on trial."""
        repository = self.repository
        head = {**repository.json, "id": repository.id + 1, "full_name": self.fork, "fork": True} if self.fork else repository.json
        trial = repository.git.find(f"refs/pull/{self.number}/merge")
        return {
            **forms.pull_request(repository.full_name, self.number),
            "id": self.number, "number": self.number, "html_url": self.url, "state": self.state, "title": self.title, "user": self.author.json,
            "draft": self.draft, "merge_commit_sha": self.merge_commit or trial, "merged_at": self.merged_at,
            "head": {"ref": self.branch, "sha": self.head, "label": f"{self.author.login}:{self.branch}", "user": self.author.json, "repo": head},
            "base": {"ref": self.base, "sha": repository.git.resolve(self.base), "label": f"{repository.owner}:{self.base}", "repo": repository.json,
                     "user": repository.json["owner"]}}

    @property
    def json(self) -> JSON:
        """As GitHub tells it."""
        told = self.simple
        merges = told["merge_commit_sha"] is not None
        return {**told, "merged": self.merge_commit is not None, "mergeable": merges, "mergeable_state": "clean" if merges else "dirty",
                "merged_by": self.merged_by.json if self.merged_by else None, "commits": len(self.pushes), "comments": len(self.comments),
                "maintainer_can_modify": False, **dict.fromkeys(("additions", "deletions", "changed_files", "review_comments"), 0)}

    @property
    def issue(self) -> JSON:
        """As the webhook of a comment names it."""
        told = forms.issue(self.repository.full_name, self.number)
        return {**told, **{f"{name}_url": told["url"] for name in ("events", "labels", "repository")}, "reactions": forms.reactions(told["url"]),
                "id": self.number, "number": self.number, "title": self.title, "user": self.author.json, "state": self.state, "comments": len(self.comments),
                "pull_request": {"html_url": self.url, "merged_at": self.merged_at}}


@dataclass
class Repository:
    """A repository with its pull requests."""

    id: int
    host: str
    owner: str
    name: str
    git: GitRepository
    pulls: dict[int, PullRequest] = field(default_factory=dict)
    check_runs: list[CheckRun] = field(default_factory=list)
    statuses: list[tuple[str, str, str]] = field(default_factory=list)  # commit, context, state
    permissions: dict[str, str] = field(default_factory=dict)  # of people who may not write
    code_owners: set[str] = field(default_factory=set)  # one of them has to approve
    rules: list[JSON] = field(default_factory=list)  # of rulesets, for all branches
    updates: list[BranchUpdate] = field(default_factory=list)
    protected: set[str] = field(default_factory=set)  # branches
    claim_keys: list[str] | None = None  # if the subject of its jobs' tokens is customized
    has_ids_in_subject: bool = True  # an older repository has to opt in

    @property
    def subject(self) -> str:
        """How the subject of its jobs' tokens begins."""
        return f"repo:{self.owner}@{OWNER}/{self.name}@{self.id}" if self.has_ids_in_subject else f"repo:{self.full_name}"

    @property
    def subject_claim(self) -> JSON:
        """As GitHub tells it."""
        keys = {} if self.claim_keys is None else {"include_claim_keys": self.claim_keys}
        return {"use_default": not keys, **keys, "use_immutable_subject": self.has_ids_in_subject, "sub_claim_prefix": self.subject}

    @property
    def full_name(self) -> str:
        """Owner and name."""
        return f"{self.owner}/{self.name}"

    @property
    def url(self) -> str:
        """Its page."""
        return f"https://{self.host}/{self.full_name}"

    @property
    def json(self) -> JSON:
        """As GitHub tells it."""
        return {**forms.repository(self.id, self.full_name), "id": self.id, "name": self.name, "full_name": self.full_name, "html_url": self.url,
                "private": True, "fork": False, "default_branch": MAIN, "owner": Account(OWNER, self.owner).json}

    def permission(self, login: str) -> str:
        """What a person may do in it."""
        return self.permissions.get(login, "write")

    def latest(self, commit: str) -> list[CheckRun]:
        """The newest check run of each name in each check suite of a commit."""
        return list({(run.suite, run.name): run for run in self.check_runs if run.head_sha == commit}.values())

"""GitLab's REST API, as far as plangate calls it, with the refusals and limits that GitLab documents.

https://docs.gitlab.com/api/commits, .../api/notes, .../api/merge_requests, .../api/merge_request_approvals
"""

import datetime
import itertools
import re
import secrets
import urllib.parse
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from . import gitlab_history
from .branch_history import BranchUpdate
from .forge_server import Answer, ForgeServer, Refused, Request, links, page
from .git_repository import MAIN, GitRepository
from .late_reads import LateReads

JSON = dict[str, Any]
PAGE = 20  # entries, unless a request asks for more
NOTE, DESCRIPTION = 1_000_000, 255
STATES = ("pending", "running", "success", "failed", "canceled", "skipped")
OPEN_STATES = {"pending": ("running", "success", "failed", "canceled", "skipped"), "running": ("success", "failed", "canceled", "skipped")}
EMOJI = ("thumbsup", "thumbsdown")
numbers = itertools.count(500_001)


def now() -> str:
    """The time as GitLab writes it, in milliseconds."""
    return datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")


@dataclass(frozen=True)
class User:
    """An account."""

    id: int
    username: str

    @property
    def login(self) -> str:
        """The username, as GitHub calls it."""
        return self.username

    @property
    def json(self) -> JSON:
        """As GitLab tells it."""
        return {"id": self.id, "username": self.username, "name": self.username.title(), "state": "active"}


@dataclass
class Note:
    """A comment on a merge request, with everything that it ever said. GitLab writes some itself: `system`."""

    author: User
    versions: list[str]
    system: bool = False
    id: int = field(default_factory=lambda: next(numbers))
    created_at: str = field(default_factory=now)
    updated_at: str = ""
    reactions: list[tuple[str, str]] = field(default_factory=list)
    editor: User | None = None

    @property
    def body(self) -> str:
        """The text."""
        return self.versions[-1]

    @property
    def json(self) -> JSON:
        """As GitLab tells it."""
        return {"id": self.id, "type": None, "body": self.body, "author": self.author.json, "created_at": self.created_at,
                "updated_at": self.updated_at or self.created_at, "system": self.system, "noteable_type": "MergeRequest"}


@dataclass
class Status:
    """A job, or what somebody else has reported about a commit."""

    sha: str
    name: str
    state: str
    pipeline: int
    is_job: bool = False
    description: str | None = None
    target_url: str | None = None
    id: int = field(default_factory=lambda: next(numbers))

    @property
    def json(self) -> JSON:
        """As GitLab tells it."""
        return {"id": self.id, "sha": self.sha, "name": self.name, "status": self.state, "description": self.description, "target_url": self.target_url,
                "allow_failure": False, "pipeline_id": self.pipeline}


@dataclass
class MergeRequest:
    """A merge request."""

    project: Project
    iid: int
    title: str
    author: User
    branch: str
    source_project: int
    state: str = "opened"
    merge_commit: str | None = None
    merged_by: User | None = None
    notes: list[Note] = field(default_factory=list)
    approvals: list[tuple[User, str]] = field(default_factory=list)
    reviewers: dict[User, str] = field(default_factory=dict)
    versions: list[tuple[str, str]] = field(default_factory=list)  # commit, time
    pipeline: int = 0
    changed_at: str = field(default_factory=now)  # without notes

    @property
    def updated_at(self) -> str:
        """When anything but a status last happened to it."""
        return max([self.changed_at, *(each.updated_at or each.created_at for each in self.notes)])

    @property
    def head(self) -> str:
        """Its newest commit."""
        return self.versions[-1][0]

    @property
    def url(self) -> str:
        """Its page."""
        return f"{self.project.url}/-/merge_requests/{self.iid}"

    @property
    def json(self) -> JSON:
        """As GitLab tells it."""
        git = self.project.git
        return {
            "id": 9000 + self.iid, "iid": self.iid, "project_id": self.project.id, "title": self.title, "state": self.state, "web_url": self.url,
            "sha": self.head, "merge_commit_sha": self.merge_commit, "squash_commit_sha": None, "source_branch": self.branch, "target_branch": MAIN,
            "source_project_id": self.source_project, "target_project_id": self.project.id, "author": self.author.json,
            "merge_user": self.merged_by.json if self.merged_by else None, "merged_by": self.merged_by.json if self.merged_by else None,
            "diverged_commits_count": git.distance(git.resolve(MAIN), self.head)[1],
            "head_pipeline": {"id": self.pipeline, "sha": self.head} if self.pipeline else None}


@dataclass
class Project:
    """A project with its merge requests."""

    id: int
    address: str
    path: str
    git: GitRepository
    merge_requests: dict[int, MergeRequest] = field(default_factory=dict)
    statuses: list[Status] = field(default_factory=list)
    updates: list[BranchUpdate] = field(default_factory=list)
    hooks: list[JSON] = field(default_factory=list)

    @property
    def url(self) -> str:
        """Its page."""
        return f"{self.address}/{self.path}"

    @property
    def json(self) -> JSON:
        """As a webhook names it."""
        return {"id": self.id, "name": self.path.rpartition("/")[2], "web_url": self.url, "path_with_namespace": self.path, "default_branch": MAIN}


class GitLabApi:
    """The API, with the access token of a project's bot."""

    def __init__(self) -> None:
        self.projects: dict[str, Project] = {}
        self.accounts: dict[str, User] = {}  # of people, by login
        self.has_approval_times = True  # older releases do not
        self.bot, self.token = User(70_001, "project_34_bot_0123456789abcdef"), f"glpat-{secrets.token_urlsafe(20)}"
        self.maintainer_token = f"glpat-{secrets.token_urlsafe(20)}"  # the bot is a developer
        self.late_reads: LateReads[Note] = LateReads()
        self.server = ForgeServer(self._answer, lambda message: {"message": message})

    def account(self, login: str) -> User:
        """The person who has a login."""
        if login not in self.accounts:
            self.accounts[login] = User(next(numbers), login)
        return self.accounts[login]

    def _answer(self, request: Request) -> Answer:
        if (request.method, request.path) == ("GET", "/api/v4/users") and "username" in request.query:  # it needs no token
            return Answer(200, [each.json for login, each in self.accounts.items() if login.lower() == request.query["username"].lower()])
        if request.headers.get("Authorization") not in (f"Bearer {self.token}", f"Bearer {self.maintainer_token}"):
            raise Refused(401, "401 Unauthorized")
        if (request.method, request.path) == ("POST", "/api/graphql"):
            asked = (request.body or {})["variables"]
            return self._last_edit(asked["note"]) if "note" in asked else self._authors(asked)
        for method, pattern, handler in self._routes():
            if method == request.method and (found := re.fullmatch(f"/api/v4/projects/([^/]+){pattern}", request.path)):
                place, *rest = (urllib.parse.unquote(part) for part in found.groups())
                project = next((each for each in self.projects.values() if place in (each.path, str(each.id))), None)
                if project is None:
                    raise Refused(404, "404 Project Not Found")
                answer = handler(request, project, *rest)
                return Answer(answer.status, answer.value, answer.headers | links(request, self.server.address))
        raise Refused(404, "404 Not Found")

    def _routes(self) -> list[tuple[str, str, Callable[..., Answer]]]:
        one = r"/merge_requests/(\d+)"
        return [
            ("GET", "", lambda _, project: Answer(200, project.json)),
            ("GET", "/hooks", self._hooks),
            ("POST", "/hooks", self._hooks),
            ("PUT", r"/hooks/(\d+)", self._hooks),
            ("GET", "/repository/merge_base", self._merge_base),
            ("GET", "/merge_requests", self._merge_requests),
            ("GET", one, self._merge_request),
            ("GET", f"{one}/approvals", self._approvals),
            ("GET", f"{one}/reviewers", self._reviewers),
            ("GET", f"{one}/versions", self._versions),
            ("GET", f"{one}/notes", self._notes),
            ("POST", f"{one}/notes", self._note),
            ("PUT", rf"{one}/notes/(\d+)", self._edit_note),
            ("POST", rf"{one}/notes/(\d+)/award_emoji", self._award),
            ("GET", "/events", lambda request, project: Answer(200, page(
                gitlab_history.push_events(project.updates, lambda login: self.account(login).json), request, PAGE))),
            ("GET", "/repository/commits", lambda request, project: Answer(200, page(
                gitlab_history.commits(project.git, request.query["ref_name"]), request, PAGE))),
            ("GET", "/repository/commits/([^/]+)/merge_requests", lambda request, project, commit: Answer(200, page(
                [each.json for each in project.merge_requests.values() if commit in (each.merge_commit, *dict(each.versions))], request, PAGE))),
            ("GET", "/repository/tree", lambda request, project: Answer(200, page(
                gitlab_history.directory(project.git, request.query["ref"], request.query.get("path", "")), request, PAGE))),
            ("GET", "/pipelines", self._pipelines),
            ("GET", "/repository/branches/([^/]+)", self._branch),
            ("GET", "/repository/commits/([^/]+)", self._commit),
            ("GET", "/repository/commits/([^/]+)/statuses", self._statuses),
            ("GET", "/repository/files/([^/]+)/raw", self._file),
            ("POST", "/statuses/([^/]+)", self._set_status),
        ]

    def _hooks(self, request: Request, project: Project, number: str = "") -> Answer:
        """The webhooks of a project: https://docs.gitlab.com/api/project_webhooks. Their tokens are never told."""
        if request.headers["Authorization"] != f"Bearer {self.maintainer_token}":
            raise Refused(403, "403 Forbidden")
        if request.method != "GET":
            hook = {**request.body, "id": int(number or next(numbers))}
            project.hooks = [*(each for each in project.hooks if each["id"] != hook["id"]), hook]
            self.hooked(hook)
        told = [{name: value for name, value in each.items() if name != "token"} for each in project.hooks]
        return Answer(200, page(told, request, PAGE)) if request.method == "GET" else Answer(200 if number else 201, told[-1])

    # -- merge requests -------------------------------------------------------------------------------------------

    def _find(self, project: Project, iid: str) -> MergeRequest:
        if int(iid) not in project.merge_requests:
            raise Refused(404, "404 Not found")
        return project.merge_requests[int(iid)]

    def _merge_requests(self, request: Request, project: Project) -> Answer:
        since = datetime.datetime.fromisoformat(request.query["updated_after"])
        changed = [each for each in reversed(project.merge_requests.values()) if datetime.datetime.fromisoformat(each.updated_at) >= since]
        return Answer(200, [{"iid": each.iid, "state": each.state, "updated_at": each.updated_at} for each in page(changed, request, PAGE)])

    def _merge_request(self, request: Request, project: Project, iid: str) -> Answer:
        told = self._find(project, iid).json
        if request.query.get("include_diverged_commits_count") != "true":
            del told["diverged_commits_count"]
        return Answer(200, told)

    def _approvals(self, _: Request, project: Project, iid: str) -> Answer:
        approvals = self._find(project, iid).approvals
        told = [{"user": user.json, **({"approved_at": at} if self.has_approval_times else {})} for user, at in approvals]
        return Answer(200, {"approved": bool(approvals), "approved_by": told})

    def _authors(self, asked: JSON) -> Answer:
        """GraphQL, as far as it is asked for the authors of commits."""
        if "ref" in asked:
            user_ids = {login: user.id for login, user in self.accounts.items()}
            return Answer(200, gitlab_history.last_commit(self.projects[asked["project"]].git, asked["ref"], user_ids))
        merge_request = self._find(self.projects[asked["project"]], asked["iid"])
        author = {"id": f"gid://gitlab/User/{merge_request.author.id}", "username": merge_request.author.username}
        commits = {"pageInfo": {"hasNextPage": False}, "nodes": [{"sha": commit, "author": author} for commit, _ in merge_request.versions]}
        return Answer(200, {"data": {"project": {"mergeRequest": {"commits": commits}}}})

    def _reviewers(self, _: Request, project: Project, iid: str) -> Answer:
        return Answer(200, [{"user": user.json, "state": state} for user, state in self._find(project, iid).reviewers.items()])

    def _versions(self, _: Request, project: Project, iid: str) -> Answer:
        versions = self._find(project, iid).versions
        return Answer(200, [{"id": number, "head_commit_sha": sha, "created_at": at} for number, (sha, at) in reversed(list(enumerate(versions)))])

    # -- notes ----------------------------------------------------------------------------------------------------

    def _last_edit(self, asked: str) -> Answer:
        """GraphQL, as far as it is asked who has edited a note."""
        notes = (note for project in self.projects.values() for each in project.merge_requests.values() for note in each.notes)
        note = next((note for note in notes if f"gid://gitlab/Note/{note.id}" == asked), None)
        note = note and self.late_reads.read("graphql", note)
        if note is None:
            return Answer(200, {"data": {"note": None}})
        author, editor = (user and {"id": f"gid://gitlab/User/{user.id}"} for user in (note.author, note.editor))
        told = {"createdAt": note.created_at, "lastEditedAt": note.updated_at or note.created_at, "author": author, "lastEditedBy": editor}
        return Answer(200, {"data": {"note": told}})

    def _notes(self, request: Request, project: Project, iid: str) -> Answer:
        notes = [note.json for note in self.late_reads.listed(self._find(project, iid).notes)]
        return Answer(200, page(notes if request.query.get("sort") == "asc" else notes[::-1], request, PAGE))

    def _text(self, request: Request) -> str:
        text = (request.body or {}).get("body")
        if not isinstance(text, str) or not text.strip():
            raise Refused(400, "400 Bad request - Note {:note=>[\"can't be blank\"]}")
        if len(text) > NOTE:
            raise Refused(400, f"400 Bad request - Note is too long (maximum is {NOTE} characters)")
        return text

    def _note(self, request: Request, project: Project, iid: str) -> Answer:
        merge_request, note = self._find(project, iid), Note(self.bot, [self._text(request)])
        merge_request.notes.append(note)
        self.late_reads.created(note)
        self.noted(merge_request, note, "create", note.author)
        return Answer(201, note.json)

    def _found_note(self, project: Project, iid: str, number: str) -> tuple[MergeRequest, Note]:
        merge_request = self._find(project, iid)
        for note in merge_request.notes:
            if note.id == int(number):
                return merge_request, note
        raise Refused(404, "404 Not found")

    def _edit_note(self, request: Request, project: Project, iid: str, number: str) -> Answer:
        merge_request, note = self._found_note(project, iid, number)
        if note.author != self.bot:
            raise Refused(403, "403 Forbidden")
        text = self._text(request)
        self.late_reads.before_edit(note)
        note.versions.append(text)
        note.updated_at, note.editor = now(), self.bot
        self.noted(merge_request, note, "update", note.author)
        return Answer(200, note.json)

    def _award(self, request: Request, project: Project, iid: str, number: str) -> Answer:
        _, note = self._found_note(project, iid, number)
        name = (request.body or {}).get("name")
        if name not in EMOJI or (self.bot.username, name) in note.reactions:
            raise Refused(404, "404 Award Emoji Name has already been taken Not Found")
        note.reactions.append((self.bot.username, name))
        return Answer(201, {"id": note.id, "name": name, "user": self.bot.json})

    # -- commits --------------------------------------------------------------------------------------------------

    def _resolve(self, project: Project, ref: str) -> str:
        commit = project.git.find(ref)
        if commit is None:
            raise Refused(404, "404 Commit Not Found")
        return commit

    def _branch(self, _: Request, project: Project, name: str) -> Answer:
        commit = project.git.find(f"refs/heads/{name}")
        if commit is None:
            raise Refused(404, "404 Branch Not Found")
        return Answer(200, {"name": name, "commit": {"id": commit}, "protected": name == MAIN})

    def _commit(self, _: Request, project: Project, ref: str) -> Answer:
        commit = self._resolve(project, ref)
        return Answer(200, {"id": commit, "parent_ids": project.git.parents(commit)})

    def _merge_base(self, request: Request, project: Project) -> Answer:
        one, other = (self._resolve(project, ref) for ref in request.query["refs[]"].split(","))
        return Answer(200, {"id": project.git.base(one, other)})

    def _pipelines(self, request: Request, project: Project) -> Answer:
        """Those of a commit on a branch. The pipeline of a merge request has a ref of its own."""
        own = {each.pipeline for each in project.merge_requests.values()}
        found = sorted({each.pipeline for each in project.statuses if each.sha == request.query["sha"]} - own, reverse=True)
        return Answer(200, page([{"id": each, "sha": request.query["sha"], "ref": request.query["ref"], "source": "push"} for each in found], request, PAGE))

    def _statuses(self, request: Request, project: Project, ref: str) -> Answer:
        commit, pipeline = self._resolve(project, ref), request.query.get("pipeline_id")
        found = {each.name: each for each in project.statuses if each.sha == commit and pipeline in (None, str(each.pipeline))}
        return Answer(200, page([each.json for each in found.values()], request, PAGE))

    def _file(self, request: Request, project: Project, path: str) -> Answer:
        content = project.git.file(path, self._resolve(project, request.query.get("ref", MAIN)))
        if content is None:
            raise Refused(404, "404 File Not Found")
        return Answer(200, content, {"Content-Type": "text/plain"})

    def _set_status(self, request: Request, project: Project, ref: str) -> Answer:
        commit, body = self._resolve(project, ref), request.body or {}
        name, state = body.get("name", "default"), body.get("state")
        if state not in STATES:
            raise Refused(400, "state does not have a valid value")
        for part in ("description", "target_url"):
            if len(body.get(part) or "") > DESCRIPTION:
                raise Refused(400, {part: [f"is too long (maximum is {DESCRIPTION} characters)"]})
        pipeline = int(body.get("pipeline_id") or self._pipeline(project, commit))
        shown = [each for each in project.statuses if (each.sha, each.name, each.pipeline) == (commit, name, pipeline)]
        if any(each.is_job for each in shown):
            raise Refused(400, {"name": ["has already been taken"]})
        if not shown or shown[-1].state not in OPEN_STATES:
            shown.append(Status(commit, name, state, pipeline))
            project.statuses.append(shown[-1])
        elif state not in OPEN_STATES[shown[-1].state]:
            raise Refused(400, f"Cannot transition status via :{ {'pending': 'enqueue', 'running': 'run'}[state]} from :{shown[-1].state}")
        status = shown[-1]
        status.state, status.description, status.target_url = state, body.get("description"), body.get("target_url")
        return Answer(201, status.json)

    def _pipeline(self, project: Project, commit: str) -> int:
        """The newest pipeline of a commit. Without one, GitLab makes one for the status."""
        known = {each.pipeline for each in project.merge_requests.values() if each.head == commit}
        known |= {each.pipeline for each in project.statuses if each.sha == commit}
        return max(known, default=0) or next(numbers)

    # -- what it leads to -----------------------------------------------------------------------------------------

    def noted(self, merge_request: MergeRequest, note: Note, action: str, by: User) -> None:
        """Somebody, or the bot, has written a note."""

    def hooked(self, hook: JSON) -> None:
        """A maintainer has added or changed a webhook."""

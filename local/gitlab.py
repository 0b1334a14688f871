"""A stand-in for GitLab: projects in which people open, approve and merge merge requests, the API that plangate calls, and its webhooks.

Its methods have the names of those of `GitHub` in `github.py`, so that one story can be told on both.
"""

import json
import pathlib
import secrets
import uuid
from collections.abc import Mapping

from .branch_history import record_update
from .git_repository import MAIN, GitRepository
from .gitlab_api import JSON, GitLabApi, MergeRequest, Note, Project, Status, User, now, numbers
from .webhooks import Delivery, Webhooks

PATH = "/gitlab/events"


class GitLab(GitLabApi):
    """GitLab, with one access token for all projects."""

    def __init__(self, folder: pathlib.Path) -> None:
        super().__init__()
        self.folder, self.webhooks = folder, Webhooks()
        self.starts_pipelines = True  # with the push; otherwise with their first job
        self.secret = secrets.token_hex(20)

    def __enter__(self) -> GitLab:
        self.server.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.server.stop()
        self.webhooks.close()

    @property
    def url(self) -> str:
        """Its address, with which those of projects and merge requests begin."""
        return self.server.address

    @property
    def host(self) -> str:
        """The host in its addresses."""
        return "127.0.0.1"

    def connect(self, api: str) -> None:
        """Sends its webhooks to a control plane."""
        self.webhooks.url = f"{api}{PATH}"

    def hooked(self, hook: JSON) -> None:
        """Sends the webhooks to its URL, with its token."""
        self.webhooks.url, self.secret = hook["url"], hook["token"]

    # -- what people do -------------------------------------------------------------------------------------------

    def create(self, path: str, files: Mapping[str, str | None], by: str = "administrator") -> Project:
        """A new project with these files."""
        git = GitRepository(self.folder / f"{path.replace('/', '+')}.git")
        git.commit(f"refs/heads/{MAIN}", files, "Begin", by)
        self.projects[path] = Project(34 + len(self.projects), self.url, path, git)
        record_update(self.projects[path].updates, MAIN, git.resolve(MAIN), by)
        return self.projects[path]

    def push(self, project: Project, by: str, files: Mapping[str, str | None], branch: str = MAIN, message: str = "Change") -> str:
        """Commits changes of files to a branch; gives the commit."""
        with self.server.lock:
            commit = project.git.commit(f"refs/heads/{branch}", files, message, by, project.git.resolve(MAIN))
            self._pushed(project, by, branch, commit)
            return commit

    def update_branch(self, merge_request: MergeRequest, by: str) -> str:
        """Presses *Rebase*, which GitLab records as a push by that person; gives the commit."""
        with self.server.lock:
            git = merge_request.project.git
            commit = git.rebase(merge_request.head, MAIN)
            git.move(f"refs/heads/{merge_request.branch}", commit)
            self._pushed(merge_request.project, by, merge_request.branch, commit)
            return commit

    def open(self, project: Project, by: str, branch: str, files: Mapping[str, str | None], title: str = "", fork: str | None = None) -> MergeRequest:
        """Commits changes to a new branch and opens a merge request for it. With `fork`, the branch is in another project."""
        with self.server.lock:
            iid = len(project.merge_requests) + 1
            title = title or f"Change {branch}"
            place = f"refs/forks/{fork}/{branch}" if fork else f"refs/heads/{branch}"
            commit = project.git.commit(place, files, title, by, project.git.resolve(MAIN))
            if not fork:
                record_update(project.updates, branch, commit, by)
            merge_request = MergeRequest(project, iid, title, self.account(by), branch, project.id + 1000 if fork else project.id)
            project.merge_requests[iid] = merge_request
            self._follow(merge_request, commit)
            self._told(merge_request, "open", merge_request.author)
            return merge_request

    def comment(self, merge_request: MergeRequest, by: str, text: str) -> Note:
        """Writes a comment."""
        with self.server.lock:
            note = Note(self.account(by), [text])
            merge_request.notes.append(note)
            self.late_reads.created(note)
            self.noted(merge_request, note, "create", note.author)
            return note

    def edit(self, merge_request: MergeRequest, by: str, note: Note, text: str) -> None:
        """Changes a comment."""
        with self.server.lock:
            self.late_reads.before_edit(note)
            note.versions.append(text)
            note.updated_at, note.editor = now(), self.account(by)
            self.noted(merge_request, note, "update", self.account(by))

    def review(self, merge_request: MergeRequest, by: str, state: str = "APPROVED") -> None:
        """Approves, or requests changes (`CHANGES_REQUESTED`)."""
        with self.server.lock:
            user = self.account(by)
            if merge_request.state == "merged":
                raise PermissionError("GitLab takes no review after the merge")
            merge_request.approvals = [each for each in merge_request.approvals if each[0] != user]
            if state == "APPROVED":
                merge_request.approvals.append((user, now()))
                merge_request.notes.append(Note(user, ["approved this merge request"], system=True))
            merge_request.reviewers[user] = "approved" if state == "APPROVED" else "requested_changes"
            self._told(merge_request, "approved" if state == "APPROVED" else "update", user)

    def merge(self, merge_request: MergeRequest, by: str) -> str:
        """Merges; gives the commit on the target branch."""
        with self.server.lock:
            git = merge_request.project.git
            commit = git.merge(MAIN, merge_request.head, f"Merge branch '{merge_request.branch}' into '{MAIN}'\n\n{merge_request.title}", by)
            git.move(f"refs/heads/{MAIN}", commit)
            record_update(merge_request.project.updates, MAIN, commit, by, is_merge=True)
            merge_request.merge_commit, merge_request.merged_by, merge_request.state = commit, self.account(by), "merged"
            self._told(merge_request, "merge", merge_request.merged_by)
            return commit

    def close(self, merge_request: MergeRequest, by: str) -> None:
        """Closes without a merge."""
        with self.server.lock:
            merge_request.state = "closed"
            self._told(merge_request, "close", self.account(by))

    def report(self, merge_request: MergeRequest, job: str, status: str, commit: str | None = None) -> None:
        """A job of the newest pipeline, or of that for `commit` on the target branch, has this status."""
        with self.server.lock:
            if commit:
                project, pipeline = merge_request.project, self._pipeline(merge_request.project, commit)
                project.statuses.append(Status(commit, job, status, pipeline, is_job=True))
                attributes = {"id": pipeline, "sha": commit, "status": status, "source": "push"}
                self._send("pipeline", "Pipeline Hook", project, merge_request.author, {"object_attributes": attributes, "merge_request": None})
                return
            merge_request.pipeline = merge_request.pipeline or next(numbers)
            project, pipeline = merge_request.project, merge_request.pipeline
            project.statuses.append(Status(merge_request.head, job, status, pipeline, is_job=True))
            attributes = {"id": pipeline, "sha": merge_request.head, "status": status, "source": "merge_request_event"}
            about = {"iid": merge_request.iid, "title": merge_request.title, "state": merge_request.state}
            self._send("pipeline", "Pipeline Hook", project, merge_request.author, {"object_attributes": attributes, "merge_request": about})

    def change_login(self, login: str) -> None:
        """A person takes another login. Who uses the old one from now on is somebody else."""
        with self.server.lock:
            del self.accounts[login]

    # -- what people see ------------------------------------------------------------------------------------------

    def checks(self, merge_request: MergeRequest, commit: str | None = None) -> dict[str, Status]:
        """The statuses of the newest commit, or of another one, by name."""
        return {each.name: each for each in merge_request.project.statuses if each.sha == (commit or merge_request.head)}

    def own_comments(self, merge_request: MergeRequest) -> list[Note]:
        """The comments of the bot."""
        return [note for note in merge_request.notes if note.author == self.bot]

    # -- webhooks -------------------------------------------------------------------------------------------------

    def _pushed(self, project: Project, by: str, branch: str, commit: str) -> None:
        record_update(project.updates, branch, commit, by)
        for merge_request in project.merge_requests.values():
            if merge_request.state == "opened" and merge_request.branch == branch and merge_request.source_project == project.id:
                self._follow(merge_request, commit)
                merge_request.notes.append(Note(self.account(by), [f"added 1 commit\n\n<ul><li>{commit[:8]}</li></ul>"], system=True))
                self._told(merge_request, "update", self.account(by))

    def _follow(self, merge_request: MergeRequest, commit: str) -> None:
        merge_request.versions.append((commit, now()))
        merge_request.pipeline = next(numbers) if self.starts_pipelines else 0
        merge_request.project.git.move(f"refs/merge-requests/{merge_request.iid}/head", commit)

    def _told(self, merge_request: MergeRequest, action: str, by: User) -> None:
        merge_request.changed_at = now()
        attributes = {"iid": merge_request.iid, "title": merge_request.title, "state": merge_request.state, "action": action,
                      "source_branch": merge_request.branch, "target_branch": MAIN, "last_commit": {"id": merge_request.head}}
        self._send("merge_request", "Merge Request Hook", merge_request.project, by, {"object_attributes": attributes})

    def noted(self, merge_request: MergeRequest, note: Note, action: str, by: User) -> None:
        """Somebody, or the bot, has written a note."""
        attributes = {"id": note.id, "note": note.body, "noteable_type": "MergeRequest", "action": action}
        about = {"iid": merge_request.iid, "title": merge_request.title, "state": merge_request.state}
        self._send("note", "Note Hook", merge_request.project, by, {"object_attributes": attributes, "merge_request": about})

    def _send(self, kind: str, event: str, project: Project, by: User, body: JSON) -> Delivery:
        content = json.dumps({"object_kind": kind, "event_type": kind, "user": by.json, "project": project.json, **body}).encode()
        return self.webhooks.send(kind, content, self.sign(event, content))

    def sign(self, event: str, body: bytes, secret: str | None = None) -> dict[str, str]:
        """The headers with which GitLab sends these bytes."""
        secret, identity = secret or self.secret, str(uuid.uuid4())
        return {"Content-Type": "application/json", "User-Agent": "GitLab/19.0.0", "X-Gitlab-Event": event, "X-Gitlab-Event-UUID": identity,
                "X-Gitlab-Instance": self.url, "Idempotency-Key": identity, "X-Gitlab-Token": secret}

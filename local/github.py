"""A stand-in for GitHub: repositories in which people open, review and merge pull requests, the API that plangate calls, and its webhooks.

    with GitHub(folder) as github:
        gate = deploy_gate(stack, github=github)
        repository = github.create("acme/infrastructure", {"main.tf": "..."})
        pull = github.open(repository, "alice", "bigger", {"main.tf": "..."})
        github.comment(pull, "alice", "/plangate apply")

Who owns the webhooks can lose, repeat and delay them: see `webhooks`. Within `late_reads.on()`, reads of comments are one write behind.
"""

import hashlib
import hmac
import json
import pathlib
import uuid
from collections.abc import Mapping, Sequence
from typing import Any

from . import github_forms as forms
from . import traffic
from .branch_history import record_update
from .forge_server import Answer, Request
from .git_repository import MAIN, GitRepository, MergeConflict
from .github_data import JSON, Account, CheckRun, Comment, PullRequest, Push, Repository, Review, now
from .github_setup import GitHubSetup
from .webhooks import Delivery, Webhooks

PATH = "/github/events"


class NotAllowed(Exception):
    """GitHub's pages do not offer this to the person."""


class GitHub(GitHubSetup):
    """GitHub with one App, which is installed in all repositories."""

    def __init__(self, folder: pathlib.Path, host: str = "github.com") -> None:
        super().__init__()
        self.folder, self.host = folder, host
        self.webhooks = Webhooks()

    def __enter__(self) -> GitHub:
        self.server.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.server.stop()
        self.webhooks.close()

    @property
    def api(self) -> str:
        """The address of its API."""
        return self.server.address

    def connect(self, api: str) -> None:
        """Sends the App's webhooks to a control plane."""
        self.webhooks.url = f"{api}{PATH}"

    def app_created(self, manifest: JSON) -> None:
        """Sends the webhooks to the manifest's URL."""
        self.webhooks.url = manifest["hook_attributes"]["url"]
        content = json.dumps({"zen": "Say what failed.", "hook_id": 1}).encode()
        self.webhooks.send("ping", content, self.sign("ping", content))

    def _routes(self) -> list[Any]:
        return [("GET", "/app/hook/deliveries", None, self._deliveries), ("POST", r"/app/hook/deliveries/(\d+)/attempts", None, self._redeliver),
                *super()._routes()]

    def _deliveries(self, _: Request) -> Answer:
        told = [{"id": number, "guid": each.headers["X-GitHub-Delivery"], "delivered_at": now(), "redelivery": False, "duration": each.seconds,
                 "status": "OK" if each.status == 200 else "Invalid HTTP Response", "status_code": each.status or 0, "event": each.event.partition(".")[0],
                 "action": each.event.partition(".")[2] or None, "installation_id": None, "repository_id": None}
                for number, each in enumerate(self.webhooks.deliveries, 1)]
        return Answer(200, told[::-1][:30])

    def _redeliver(self, _: Request, number: str) -> Answer:
        first = self.webhooks.deliveries[int(number) - 1]
        self.webhooks.send(first.event, first.body, first.headers)
        return Answer(202, {})

    # -- what people do -------------------------------------------------------------------------------------------

    def create(self, name: str, files: Mapping[str, str | None], by: str = "administrator") -> Repository:
        """A new repository, `OWNER/NAME`, with these files."""
        owner, _, short = name.partition("/")
        git = GitRepository(self.folder / f"{owner}+{short}.git")
        git.commit(f"refs/heads/{MAIN}", files, "Begin", by)
        repository = Repository(1000 + 10 * len(self.repositories), self.host, owner, short, git)
        record_update(repository.updates, MAIN, git.resolve(MAIN), by)
        self.repositories[name] = repository
        return repository

    def push(self, repository: Repository, by: str, files: Mapping[str, str | None], branch: str = MAIN, message: str = "Change") -> str:
        """Commits changes of files to a branch; gives the commit."""
        with self.server.lock:
            commit = repository.git.commit(f"refs/heads/{branch}", files, message, by, repository.git.resolve(MAIN))
            self.pushed(repository, by, branch)
            return commit

    def pushed(self, repository: Repository, by: str, branch: str) -> None:
        """Lets the pull requests follow a branch that has a new commit."""
        with self.server.lock:
            commit = repository.git.resolve(branch)
            record_update(repository.updates, branch, commit, by)
            for pull in repository.pulls.values():
                if pull.state == "open" and not pull.fork and pull.branch == branch:
                    before = pull.head
                    self._follow(pull, commit, by)
                    self._told(pull, "synchronize", self.account(by), before=before, after=commit)
                elif pull.state == "open" and branch == pull.base:
                    self._try_merge(pull)

    def open(self, repository: Repository, by: str, branch: str, files: Mapping[str, str | None], title: str = "", fork: str | None = None,
             base: str = MAIN) -> PullRequest:
        """Commits changes to a new branch and opens a pull request for it. With `fork`, the branch is in that repository."""
        with self.server.lock:
            if not fork and repository.permission(by) not in ("write", "admin"):
                raise NotAllowed(f"{by} may not push to {repository.full_name}")
            title = title or f"Change {branch}"
            repository.git.commit(_ref(branch, fork), files, title, by, repository.git.resolve(MAIN))
            return self.open_branch(repository, by, branch, title, fork, base)

    def open_branch(self, repository: Repository, by: str, branch: str, title: str, fork: str | None = None, base: str = MAIN) -> PullRequest:
        """Opens a pull request for a branch that exists."""
        with self.server.lock:
            number, commit = len(repository.pulls) + 1, repository.git.resolve(_ref(branch, fork))
            pull = PullRequest(repository, number, title, self.account(by), branch, fork, base)
            repository.pulls[number] = pull
            self._follow(pull, commit, by)
            self._told(pull, "opened", pull.author)
            return pull

    def update_branch(self, pull: PullRequest, by: str, rebase: bool = False) -> str:
        """Presses *Update branch*, which merges the target branch or rebases on it; gives the commit."""
        with self.server.lock:
            if not pull.can_be_updated or pull.repository.permission(by) not in ("write", "admin"):
                raise NotAllowed(f"{by} cannot update the branch")
            git = pull.repository.git
            commit = git.rebase(pull.head, pull.base) if rebase else git.merge(pull.ref, pull.base, f"Merge branch '{pull.base}' into {pull.branch}", by)
            git.move(f"refs/heads/{pull.branch}", commit)
            pull.updates[commit] = "rebase" if rebase else "merge"
            self.pushed(pull.repository, by, pull.branch)
            return commit

    def retarget(self, pull: PullRequest, by: str, base: str) -> None:
        """Changes the target branch. The merge on trial stays until the next push: https://github.com/actions/checkout/issues/919."""
        with self.server.lock:
            former = {"ref": {"from": pull.base}, "sha": {"from": pull.repository.git.resolve(pull.base)}}
            pull.base_changes.append({"__typename": "BaseRefChangedEvent", "createdAt": now(), "previousRefName": pull.base})
            pull.base = base
            self._told(pull, "edited", self.account(by), changes={"base": former})

    def comment(self, pull: PullRequest, by: str, text: str) -> Comment:
        """Writes a comment."""
        with self.server.lock:
            comment = Comment(self.account(by), [text])
            pull.comments.append(comment)
            self.late_reads.created(comment)
            self.commented(pull, comment, "created", comment.author)
            return comment

    def edit(self, pull: PullRequest, by: str, comment: Comment, text: str) -> None:
        """Changes a comment, which also other people than its author can do."""
        with self.server.lock:
            if by != comment.author.login and pull.repository.permission(by) not in ("write", "admin"):
                raise NotAllowed(f"{by} may not edit the comment")
            self.late_reads.before_edit(comment)
            comment.versions.append(text)
            comment.updated_at, comment.editor = now(), self.account(by)
            self.commented(pull, comment, "edited", self.account(by))

    def review(self, pull: PullRequest, by: str, state: str = "APPROVED") -> Review:
        """Reviews the newest commit."""
        with self.server.lock:
            if by == pull.author.login and state != "COMMENTED":
                raise NotAllowed("authors do not approve their own pull requests")
            review = Review(self.account(by), state, pull.head)
            pull.reviews.append(review)
            submitted = {**review.json, "state": state.lower()}  # a webhook has small letters
            self._send("pull_request_review", "submitted", pull.repository, review.author, {"review": submitted, "pull_request": pull.simple})
            return review

    def press(self, pull: PullRequest, by: str, check: str, button: str, commit: str | None = None) -> Delivery:
        """Presses a button of a check, which people who may write can do."""
        with self.server.lock:
            run = self.checks(pull, commit)[check]
            if pull.repository.permission(by) not in ("write", "admin"):
                raise NotAllowed(f"{by} sees no buttons")
            if button not in [each["identifier"] for each in run.fields.get("actions", [])]:
                raise NotAllowed(f"{check} has no button `{button}`")
            return self._send("check_run", "requested_action", pull.repository, self.account(by), {
                "check_run": run.json, "requested_action": {"identifier": button}})

    def enqueue(self, pull: PullRequest, by: str) -> str:
        """Adds to the merge queue; gives the commit on which the queue waits for checks."""
        with self.server.lock:
            git = pull.repository.git
            pull.queued_as = git.merge(pull.base, pull.ref, pull.title, by)
            commit = {"id": pull.queued_as, "tree_id": pull.queued_as, "message": pull.title, "timestamp": now(), "author": None, "committer": None}
            group = {"head_sha": pull.queued_as, "head_ref": pull.queue_ref, "head_commit": commit, "base_sha": git.resolve(pull.base),
                     "base_ref": f"refs/heads/{pull.base}"}
            self._send("merge_group", "checks_requested", pull.repository, self.account(by), {"merge_group": group})
            return pull.queued_as

    def merge(self, pull: PullRequest, by: str, squash: bool = False) -> str:
        """Merges, with `squash` as one commit that has only the title; gives the commit on the target branch."""
        return self.merge_batch([pull], by, squash)

    def merge_batch(self, pulls: Sequence[PullRequest], by: str, squash: bool = False) -> str:
        """Merges as a merge queue does: each pull request gets a commit, and the target branch moves once. Returns the last commit."""
        with self.server.lock:
            if any(pull.state != "open" for pull in pulls):
                raise NotAllowed("the pull request is closed")
            repository, branch = pulls[0].repository, pulls[0].base
            commits = [repository.git.resolve(branch)]
            for pull in pulls:
                message = pull.title if squash else f"Merge pull request #{pull.number} from {pull.author.login}/{pull.branch}\n\n{pull.title}"
                commits.append(repository.git.merge(commits[-1], pull.ref, message, by, squash))
            repository.git.move(f"refs/heads/{branch}", commits[-1])
            record_update(repository.updates, branch, commits[-1], by, is_merge=True)

            for pull, commit in zip(pulls, commits[1:], strict=True):
                pull.merge_commit, pull.merged_by, pull.merged_at, pull.state = commit, self.account(by), now(), "closed"
                pull.batch_base = commits[0] if len(pulls) > 1 else None
            for other in repository.pulls.values():
                if other.state == "open":
                    self._try_merge(other)
            for pull in pulls:
                self._told(pull, "closed", self.account(by))
            return commits[-1]

    def close(self, pull: PullRequest, by: str) -> None:
        """Closes without a merge."""
        with self.server.lock:
            pull.state = "closed"
            self._told(pull, "closed", self.account(by))

    def change_login(self, login: str) -> None:
        """A person takes another login. Who uses the old one from now on is somebody else."""
        with self.server.lock:
            del self.accounts[login]

    def rename(self, repository: Repository, name: str) -> None:
        """Gives a repository another name. The old one leads to it."""
        with self.server.lock:
            old, repository.name = repository.full_name, name
            self.moved[old] = repository.full_name
            self.repositories[repository.full_name] = self.repositories.pop(old)

    def report(self, pull: PullRequest, check: str, conclusion: str | None, workflow: int = 1, commit: str | None = None) -> None:
        """Starts a job of GitHub Actions for the newest commit or for `commit`, unless it runs already, and ends it with this conclusion."""
        with self.server.lock:
            run = self.checks(pull, commit).get(check)
            if run is None or run.fields["status"] == "completed":
                run = CheckRun(self.jobs, commit or pull.head, {"name": check, "status": "in_progress"}, [] if commit else [pull.minimal], workflow=workflow)
                pull.repository.check_runs.append(run)
                self.checked(pull.repository, run, "created")
            if conclusion:
                run.fields |= {"status": "completed", "conclusion": conclusion}
                self.checked(pull.repository, run, "completed")

    # -- what people see ------------------------------------------------------------------------------------------

    def checks(self, pull: PullRequest, commit: str | None = None) -> dict[str, CheckRun]:
        """The checks of the newest commit, or of another one, by name."""
        return {run.name: run for run in pull.repository.latest(commit or pull.head)}

    def own_comments(self, pull: PullRequest) -> list[Comment]:
        """The comments of the App."""
        return [comment for comment in pull.comments if comment.author == self.plangate.user]

    # -- webhooks -------------------------------------------------------------------------------------------------

    def _follow(self, pull: PullRequest, commit: str, by: str) -> None:
        git, before = pull.repository.git, pull.pushes[-1].commit if pull.pushes else commit
        is_forced = before != commit and git.distance(before, commit)[1] > 0
        # GitHub does not document this: a force push with the same diff moves approvals to the new head, and keeps their times.
        if is_forced and git.patch_id(pull.base, before) == git.patch_id(pull.base, commit):
            for review in pull.reviews:
                if (review.state, review.commit_id) == ("APPROVED", before):
                    review.commit_id = commit
        pull.pushes.append(Push(commit, self.account(by), is_forced))
        git.move(pull.ref, commit)
        self._try_merge(pull)

    def _try_merge(self, pull: PullRequest) -> None:
        """Keeps a merge on trial, which a job of the pull request checks out."""
        git, place = pull.repository.git, f"refs/pull/{pull.number}/merge"
        try:
            git.move(place, git.merge(pull.base, pull.ref, f"Merge {pull.head} into {git.resolve(pull.base)}", "github"))
        except MergeConflict:
            git.remove(place)

    def _told(self, pull: PullRequest, action: str, by: Account, **more: object) -> None:
        pull.changed_at = now()
        self._send("pull_request", action, pull.repository, by, {"number": pull.number, "pull_request": pull.json, **more})

    def commented(self, pull: PullRequest, comment: Comment, action: str, by: Account) -> None:
        """Somebody, or an App, has written a comment."""
        changes = {"changes": {"body": {"from": comment.versions[-2]}}} if action == "edited" else {}
        self._send("issue_comment", action, pull.repository, by, {"issue": pull.issue, "comment": comment.json, **changes})

    def checked(self, repository: Repository, run: CheckRun, action: str) -> None:
        """An App has written a check run. All Apps that may read checks are told of it."""
        self._send("check_run", action, repository, run.app.user, {"check_run": run.json})

    def _send(self, event: str, action: str, repository: Repository, by: Account, body: JSON) -> Delivery:
        payload = {"action": action, **body, "repository": repository.json, "sender": by.json,
                   "installation": {"id": self.installation, **forms.node("I", self.installation)}}
        content = json.dumps(payload).encode()
        headers = self.sign(event, content)
        traffic.tell(traffic.GitHubWebhook(headers, content))
        return self.webhooks.send(f"{event}.{action}", content, headers)

    def sign(self, event: str, body: bytes, secret: str | None = None) -> dict[str, str]:
        """The headers with which GitHub sends these bytes."""
        mac = hmac.new((secret or self.secret).encode(), body, hashlib.sha256).hexdigest()
        return {"Content-Type": "application/json", "User-Agent": "GitHub-Hookshot/0000000", "X-GitHub-Event": event,
                "X-GitHub-Delivery": str(uuid.uuid4()), "X-GitHub-Hook-ID": "1", "X-GitHub-Hook-Installation-Target-Type": "integration",
                "X-GitHub-Hook-Installation-Target-ID": str(self.plangate.id), "X-Hub-Signature-256": f"sha256={mac}"}


def _ref(branch: str, fork: str | None) -> str:
    return f"refs/forks/{fork}/{branch}" if fork else f"refs/heads/{branch}"

"""GitHub's REST API, as far as plangate calls it, with the permissions, limits and refusals that GitHub documents.

The limits: https://docs.github.com/en/rest/checks/runs, .../rest/using-the-rest-api/rate-limits-for-the-rest-api, and
.../apps/creating-github-apps/authenticating-with-a-github-app.
"""

import base64
import hashlib
import json
import re
import secrets
import time
import urllib.parse
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import padding, rsa

from deploy.github_app import PERMISSIONS

from . import github_forms as forms
from . import github_history, traffic
from .forge_server import Answer, ForgeServer, Refused, Request, links, page
from .github_data import ACTIONS, ACTIONS_USER, JSON, Account, App, CheckRun, Comment, PullRequest, Repository, now, numbers
from .late_reads import LateReads

VERSION = "2022-11-28"
PAGE = 30  # entries, unless a request asks for more
COMMENT, SUMMARY = 65_536, 65_535
ACTIONS_OF_A_CHECK, LABEL, DESCRIPTION, IDENTIFIER = 3, 20, 40, 20
# Requests that create something: so many in a minute, and in an hour.
CREATIONS, HOURLY_CREATIONS = 80, 500
HOURLY_REQUESTS = 5000
JWT_SECONDS, TOKEN_SECONDS = 600, 3600
LEVELS = ("read", "write", "admin")
# What the App of the manual may do.
GRANTED = {"metadata": "read", **PERMISSIONS}
STATUSES = ("queued", "in_progress", "completed")
CONCLUSIONS = ("action_required", "cancelled", "failure", "neutral", "success", "skipped", "timed_out")
REACTIONS = ("+1", "-1", "laugh", "confused", "heart", "hooray", "rocket", "eyes")
# What a list of pull requests leaves out.
UNLISTED = {"merged", "mergeable", "mergeable_state", "merged_by", "commits", "comments", "maintainer_can_modify", "additions", "deletions", "changed_files",
            "review_comments", "rebaseable"}
CHECK_FIELDS = {"name", "head_sha", "external_id", "details_url", "status", "conclusion", "started_at", "completed_at", "output", "actions"}


@dataclass
class Token:
    """An installation token."""

    app: App
    repositories: set[int]
    permissions: dict[str, str]
    ends: float


def require(holds: object, what: str) -> None:
    """Refuses a request with a body that GitHub does not take."""
    if not holds:
        raise Refused(422, f"Validation Failed: {what}")


class GitHubApi:
    """The API of one installation of an App, in all repositories of `repositories` that it is installed in."""

    def __init__(self) -> None:
        self._key = rsa.generate_private_key(65537, 2048)
        self.plangate = App(1_234_567, "plangate", Account(150_000_001, "plangate[bot]"))
        self.jobs = App(ACTIONS, "github-actions", Account(ACTIONS_USER, "github-actions[bot]"))
        self.installation, self.granted = 77_000_001, dict(GRANTED)
        self.is_installed = True
        self.repositories: dict[str, Repository] = {}
        self.accounts: dict[str, Account] = {}  # of people, by login
        self.moved: dict[str, str] = {}  # old names of repositories
        self.creations, self.retry_seconds = CREATIONS, 60
        self.hourly_creations, self.hourly_requests = HOURLY_CREATIONS, HOURLY_REQUESTS
        self._created: list[tuple[float, str]] = []
        # The requests that count in the present hour, and its end.
        self.counted, self._reset = 0, 0
        self.tokens: dict[str, Token] = {}
        self.late_reads: LateReads[Comment] = LateReads()
        self.server = ForgeServer(self._answer, _error)
        self.server.answered = lambda request, answer: traffic.tell(
            traffic.GitHubCall(request.method, request.path, request.query, request.body, answer.status, answer.content))

    @property
    def app(self) -> int:
        """The number of the App."""
        return self.plangate.id

    def lift_limits(self) -> None:
        """For many tests in a row, which do the work of days in minutes."""
        self.creations = self.hourly_creations = self.hourly_requests = 1_000_000

    def account(self, login: str) -> Account:
        """The person who has a login."""
        if login not in self.accounts:
            self.accounts[login] = Account(next(numbers), login)
        return self.accounts[login]

    @property
    def private_key(self) -> str:
        """The App's private key, in the file that GitHub offers once."""
        form, plain = serialization.PrivateFormat.TraditionalOpenSSL, serialization.NoEncryption()
        return self._key.private_bytes(serialization.Encoding.PEM, form, plain).decode()

    def token(self, app: App, permissions: dict[str, str], repositories: set[int] | None = None) -> str:
        """A new installation token."""
        # The format since 2026. Nothing may depend on its length.
        text = f"ghs_{app.id}_{secrets.token_urlsafe(90)}"
        allowed = {each.id for each in self.repositories.values()} if repositories is None else repositories
        self.tokens[text] = Token(app, allowed, {"metadata": "read", **permissions}, time.time() + TOKEN_SECONDS)
        return text

    # -- who asks -------------------------------------------------------------------------------------------------

    def _answer(self, request: Request) -> Answer:
        if not request.headers.get("User-Agent"):
            raise Refused(403, "Request forbidden by administrative rules. Please make sure your request has a User-Agent header")
        if request.headers.get("X-GitHub-Api-Version", VERSION) != VERSION:
            raise Refused(400, "this API version is not known here")
        if (request.method, request.path) == ("POST", "/graphql"):
            return self._decision(request) if "reviewDecision" in (request.body or {}).get("query", "") else self._edits(request)
        for method, pattern, permissions, handler in self._routes():
            if method == request.method and (found := re.fullmatch(pattern, urllib.parse.unquote(request.path))):
                if permissions is None:
                    self._check_app(request)
                    return handler(request, *found.groups())
                place, *rest = found.groups()
                repository = self._repository(place, request)
                self._check_token(request, repository, permissions)
                self._count(request)
                answer = handler(request, repository, *rest)
                answer = _unless_known(request, Answer(answer.status, answer.value, answer.headers | links(request, self.server.address)))
                self.counted += answer.status != 304
                return Answer(answer.status, answer.value, answer.headers | self._quota())
        raise Refused(404, "Not Found")

    def _check_app(self, request: Request) -> None:
        """The JWT of the App."""
        kind, _, token = (request.headers.get("Authorization") or "").partition(" ")
        try:
            head, claims, signature = token.split(".")
            self._key.public_key().verify(_decoded(signature), f"{head}.{claims}".encode(), padding.PKCS1v15(), hashes.SHA256())
            told = json.loads(_decoded(claims))
        except (ValueError, InvalidSignature):
            raise Refused(401, "A JSON web token could not be decoded") from None
        if kind != "Bearer" or json.loads(_decoded(head)).get("alg") != "RS256":
            raise Refused(401, "A JSON web token could not be decoded")
        if str(told.get("iss")) != str(self.plangate.id):
            raise Refused(401, "Integration not found")
        if not isinstance(told.get("iat"), int) or told["iat"] > time.time() + 1:
            raise Refused(401, "'Issued at' claim ('iat') must be an Integer representing the time that the assertion was issued")
        if not isinstance(told.get("exp"), int) or told["exp"] <= time.time():
            raise Refused(401, "'Expiration time' claim ('exp') must be a numeric value representing the future time at which the assertion expires")
        if told["exp"] - told["iat"] > JWT_SECONDS + 60 or told["exp"] > time.time() + JWT_SECONDS:
            raise Refused(401, "'Expiration time' claim ('exp') is too far in the future")

    def _known(self, request: Request) -> Token:
        token = self.tokens.get((request.headers.get("Authorization") or "").partition(" ")[2])
        if token is None or token.ends < time.time():
            raise Refused(401, "Bad credentials")
        return token

    def _check_token(self, request: Request, repository: Repository, permissions: dict[str, str]) -> None:
        """The installation token, and what it may do. One of the permissions is enough."""
        token = self._known(request)
        if repository.id not in token.repositories:
            raise Refused(404, "Not Found")
        if not any(name in token.permissions and LEVELS.index(token.permissions[name]) >= LEVELS.index(level) for name, level in permissions.items()):
            raise Refused(403, "Resource not accessible by integration")

    def _quota(self) -> dict[str, str]:
        left = max(self.hourly_requests - self.counted, 0)
        return {"X-RateLimit-Limit": str(self.hourly_requests), "X-RateLimit-Remaining": str(left), "X-RateLimit-Reset": str(self._reset)}

    def _count(self, request: Request) -> None:
        """The limit of all requests, and the secondary one of those that create content. GitHub does not say whether an edit is one of them."""
        if time.time() >= self._reset:
            self.counted, self._reset = 0, int(time.time()) + 3600
        if self.counted >= self.hourly_requests:
            raise Refused(403, "API rate limit exceeded for installation", self._quota())
        if request.method == "GET":
            return
        self._created = [each for each in self._created if each[0] > time.time() - 3600]
        recent = sum(at > time.time() - 60 and method == "POST" for at, method in self._created)
        if len(self._created) >= self.hourly_creations or recent >= self.creations:
            raise Refused(403, "You have exceeded a secondary rate limit", {"Retry-After": str(self.retry_seconds)})
        self._created.append((time.time(), request.method))

    def _repository(self, place: str, request: Request) -> Repository:
        if place.startswith("repositories/"):
            found = [each for each in self.repositories.values() if str(each.id) == place.partition("/")[2]]
        elif place.removeprefix("repos/") in self.moved:
            repository = self.repositories[self.moved[place.removeprefix("repos/")]]
            rest = request.path.lstrip("/").removeprefix(place)
            query = f"?{urllib.parse.urlencode(request.query)}" if request.query else ""
            target = f"{self.server.address}/repositories/{repository.id}{rest}{query}"
            raise Refused(301 if request.method == "GET" else 307, "Moved Permanently", {"Location": target})
        else:
            found = [each for name, each in self.repositories.items() if name.lower() == place.removeprefix("repos/").lower()]
        if not found:
            raise Refused(404, "Not Found")
        return found[0]

    # -- what is asked --------------------------------------------------------------------------------------------

    def _routes(self) -> list[tuple[str, str, dict[str, str] | None, Callable[..., Answer]]]:
        """Method, path, the permissions of which one is needed (None: the App itself), and what answers."""
        at = r"/(repos/[^/]+/[^/]+|repositories/\d+)"
        comments = {"issues": "write", "pull_requests": "write"}
        read_comments = {name: "read" for name in comments}
        return [
            ("GET", f"{at}/installation", None, self._installation),
            ("POST", r"/app/installations/(\d+)/access_tokens", None, self._access_token),
            ("GET", f"{at}/pulls", {"pull_requests": "read"}, self._pulls),
            ("GET", rf"{at}/pulls/(\d+)", {"pull_requests": "read"}, self._pull),
            ("GET", rf"{at}/pulls/(\d+)/reviews", {"pull_requests": "read"}, self._reviews),
            ("GET", at, {"metadata": "read"}, lambda _, repository: Answer(200, {**repository.json, "network_count": 0, "subscribers_count": 0})),
            ("GET", rf"{at}/pulls/(\d+)/commits", {"pull_requests": "read"}, self._commits),
            ("GET", f"{at}/branches/(.+)", {"contents": "read"}, self._protection),
            ("GET", f"{at}/activity", {"contents": "read"}, self._activity),
            ("GET", f"{at}/rules/branches/.+", {"metadata": "read"}, lambda request, repository: Answer(200, page(repository.rules, request, PAGE))),
            ("GET", f"{at}/actions/oidc/customization/sub", {"actions": "read"}, lambda _, repository: Answer(200, repository.subject_claim)),
            ("GET", f"{at}/actions/runs", {"actions": "read"}, self._workflow_runs),
            ("GET", rf"{at}/git/matching-refs/heads/gh-readonly-queue/.+/pr-(\d+)-", {"contents": "read"}, self._merge_groups),
            ("GET", rf"{at}/git/ref/heads/(.+)", {"contents": "read"}, self._branch),
            ("GET", rf"{at}/git/trees/([^/]+)", {"contents": "read"}, self._tree),
            ("GET", rf"{at}/collaborators/([^/]+)/permission", {"metadata": "read"}, self._permission),
            ("GET", rf"{at}/compare/(.+)\.\.\.(.+)", {"contents": "read"}, self._compare),
            ("GET", rf"{at}/contents/(.*)", {"contents": "read"}, self._contents),
            ("GET", rf"{at}/issues/(\d+)/comments", read_comments, self._comments),
            ("POST", rf"{at}/issues/(\d+)/comments", comments, self._comment),
            ("GET", rf"{at}/issues/comments/(\d+)", read_comments, self._one_comment),
            ("PATCH", rf"{at}/issues/comments/(\d+)", comments, self._edit_comment),
            ("POST", rf"{at}/issues/comments/(\d+)/reactions", comments, self._react),
            ("GET", f"{at}/commits", {"contents": "read"},
             lambda request, repository: Answer(200, page(github_history.commits(repository, request.query["sha"], self.accounts), request, PAGE))),
            ("GET", rf"{at}/commits/(.+)/pulls", {"pull_requests": "read"},
             lambda request, repository, ref: Answer(200, page(github_history.pulls_with(repository, self._commit(repository, ref)), request, PAGE))),
            ("GET", rf"{at}/commits/(.+)/check-runs", {"checks": "read"}, self._check_runs),
            ("GET", rf"{at}/commits/(.+)/status", {"statuses": "read"}, self._statuses),
            ("POST", f"{at}/check-runs", {"checks": "write"}, self._check),
            ("PATCH", rf"{at}/check-runs/(\d+)", {"checks": "write"}, self._change_check),
        ]

    def _installation(self, request: Request, place: str) -> Answer:
        owner = self._repository(place, request).json["owner"]
        if not self.is_installed:
            raise Refused(404, "Not Found")
        addresses = {f"{name}_url": f"{forms.API}/app/installations/{self.installation}/{name}" for name in ("access_tokens", "html", "repositories")}
        # The description wants an `account` that is a user and an enterprise at once, or none.
        return Answer(200, {"id": self.installation, "app_id": self.plangate.id, "app_slug": self.plangate.slug, "permissions": self.granted,
                            **addresses, **forms.TIMES, "target_id": owner["id"], "target_type": owner["type"], "events": [],
                            "repository_selection": "all", **dict.fromkeys(("account", "single_file_name", "suspended_at", "suspended_by"))})

    def _access_token(self, request: Request, installation: str) -> Answer:
        if int(installation) != self.installation:
            raise Refused(404, "Not Found")
        body = request.body or {}
        require(set(body) <= {"repositories", "repository_ids", "permissions"}, f"{set(body)} in a request for a token")
        wanted = body.get("permissions", self.granted)
        for name, level in wanted.items():
            if name not in self.granted or LEVELS.index(self.granted[name]) < LEVELS.index(level):
                raise Refused(422, "The permissions requested are not granted to this installation.")
        known = {each.name.lower(): each.id for each in self.repositories.values()}
        asked = {known.get(name.lower()) for name in body["repositories"]} if "repositories" in body else set(body.get("repository_ids", known.values()))
        if not asked <= set(known.values()):
            raise Refused(422, "There is at least one repository that does not exist or is not accessible to the parent installation.")
        ends = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + TOKEN_SECONDS))
        token = self.token(self.plangate, wanted, {each for each in asked if each is not None})
        return Answer(201, {"token": token, "expires_at": ends, "permissions": {"metadata": "read", **wanted}, "repository_selection": "selected"})

    def _find(self, repository: Repository, number: str) -> PullRequest:
        if int(number) not in repository.pulls:
            raise Refused(404, "Not Found")
        return repository.pulls[int(number)]

    def _pulls(self, request: Request, repository: Repository) -> Answer:
        require([request.query.get(name) for name in ("state", "sort", "direction")] == ["all", "updated", "desc"], "only this order is known here")
        pulls = sorted(repository.pulls.values(), key=lambda pull: pull.updated_at, reverse=True)
        listed = [{**pull.json, "updated_at": pull.updated_at} for pull in page(pulls, request, PAGE)]
        return Answer(200, [{name: value for name, value in each.items() if name not in UNLISTED} for each in listed])

    def _pull(self, _: Request, repository: Repository, number: str) -> Answer:
        return Answer(200, self._find(repository, number).json)

    def _reviews(self, request: Request, repository: Repository, number: str) -> Answer:
        return Answer(200, page([each.json for each in self._find(repository, number).reviews], request, PAGE))

    def _decision(self, request: Request) -> Answer:
        """GraphQL's decision about the reviews, the former targets, and the last force push."""
        asked = (request.body or {})["variables"]
        repository = self._repository(f"repos/{asked['owner']}/{asked['name']}", request)
        self._check_token(request, repository, {"pull_requests": "read"})
        pull = self._find(repository, asked["number"])
        approvers = {each.author.login for each in pull.reviews if each.state == "APPROVED"}
        decision = "APPROVED" if approvers & repository.code_owners else "REVIEW_REQUIRED" if repository.code_owners else None
        timeline = {"timelineItems": {"nodes": pull.base_changes[:100]}} if "timelineItems" in request.body["query"] else {}
        if "forcePushes:" in request.body["query"]:
            timeline["forcePushes"] = {"nodes": [{"createdAt": push.at} for push in pull.pushes if push.is_forced][-1:]}
        return Answer(200, {"data": {"repository": {"pullRequest": {"reviewDecision": decision, **timeline}}}})

    def _protection(self, _: Request, repository: Repository, name: str) -> Answer:
        commit = repository.git.find(f"refs/heads/{name}")
        if commit is None:
            raise Refused(404, "Branch not found")
        url = f"{forms.API}/repos/{repository.full_name}/branches/{name}"
        return Answer(200, {"name": name, "commit": forms.commit(repository.full_name, commit), "protected": name in repository.protected, "protection": {},
                            "protection_url": f"{url}/protection", "_links": {"self": url, "html": url}})

    def _commits(self, request: Request, repository: Repository, number: str) -> Answer:
        """All commits name the author of the pull request, as anybody who pushes can have it. The merge of *Update branch* names who pressed it."""
        pull = self._find(repository, number)
        authors = [(push.commit, push.by if pull.updates.get(push.commit) == "merge" else pull.author) for push in pull.pushes]
        return Answer(200, page([{**forms.commit(repository.full_name, commit), "author": author.json} for commit, author in authors], request, PAGE))

    def _activity(self, request: Request, repository: Repository) -> Answer:
        pushes = [push for pull in repository.pulls.values() if f"refs/heads/{pull.branch}" == request.query["ref"] for push in pull.pushes]
        told = [{"id": at, **forms.node("PSH", at), "ref": request.query["ref"], "before": pushes[at - 1].commit if at else "0" * 40, "after": push.commit,
                 "timestamp": push.at, "actor": push.by.json, "activity_type": "force_push" if push.is_forced else "push" if at else "branch_creation"}
                for at, push in enumerate(pushes)]
        told = told or github_history.activity(repository, request.query["ref"], self.account)
        return Answer(200, page(told[::-1], request, PAGE))

    def _workflow_runs(self, request: Request, repository: Repository) -> Answer:
        jobs = [each for each in repository.latest(request.query["head_sha"]) if each.workflow]
        links = ("artifacts", "cancel", "check_suite", "jobs", "logs", "rerun", "workflow")
        runs = [{"workflow_id": each.workflow, "event": "pull_request", "check_suite_id": each.suite, "head_sha": each.head_sha, "id": each.id,
                 "status": each.fields["status"], "conclusion": each.fields.get("conclusion"), "pull_requests": each.pull_requests,
                 **forms.node("WFR", each.id), **forms.place(f"repos/{repository.full_name}/actions/runs/{each.id}", *links), **forms.TIMES,
                 "path": f".github/workflows/{each.workflow}.yml", "display_title": each.name, "run_number": 1, "head_branch": None, "head_commit": None,
                 "repository": repository.json, "head_repository": repository.json} for each in jobs]
        return Answer(200, {"total_count": len(runs), "workflow_runs": page(runs, request, PAGE)})

    def _merge_groups(self, _: Request, repository: Repository, number: str) -> Answer:
        pull = self._find(repository, number)
        return Answer(200, [forms.reference(repository.full_name, pull.queue_ref, pull.queued_as)] if pull.queued_as else [])

    def _branch(self, _: Request, repository: Repository, name: str) -> Answer:
        commit = repository.git.find(f"refs/heads/{name}")
        if commit is None:
            raise Refused(404, "Not Found")
        return Answer(200, forms.reference(repository.full_name, f"refs/heads/{name}", commit))

    def _tree(self, _: Request, repository: Repository, tree: str) -> Answer:
        entries = [{"path": name, "mode": mode, "type": kind, "sha": sha} for mode, kind, sha, name in repository.git.directory(tree)]
        if not entries:
            raise Refused(404, "Not Found")
        return Answer(200, {"sha": tree, "url": f"{forms.API}/repos/{repository.full_name}/git/trees/{tree}", "tree": entries, "truncated": False})

    def _permission(self, _: Request, repository: Repository, login: str) -> Answer:
        permission = repository.permission(login)
        return Answer(200, {"permission": permission, "role_name": permission, "user": {**self.account(login).json, "role_name": permission}})

    def _compare(self, request: Request, repository: Repository, base: str, head: str) -> Answer:
        git = repository.git
        one, other = git.find(base), git.find(head)
        if one is None or other is None:
            raise Refused(404, "Not Found")
        ahead, behind = git.distance(one, other)
        status = "diverged" if ahead and behind else "ahead" if ahead else "behind" if behind else "identical"
        commits = github_history.commits(repository, f"{one}..{other}", self.accounts)[::-1]
        return Answer(200, {"status": status, "ahead_by": ahead, "behind_by": behind, "total_commits": ahead, "commits": page(commits, request, PAGE),
                            **forms.place(f"repos/{repository.full_name}/compare/{one}...{other}", "diff", "patch", "permalink"),
                            "base_commit": forms.commit(repository.full_name, one),
                            "merge_base_commit": forms.commit(repository.full_name, git.base(one, other))})

    def _contents(self, request: Request, repository: Repository, path: str) -> Answer:
        commit = repository.git.find(request.query.get("ref", "main"))
        if commit is None:
            raise Refused(404, f"No commit found for the ref {request.query.get('ref')}")
        content = repository.git.file(path, commit)
        if content is None:
            below = [each for each in repository.git.files(commit) if each.startswith(f"{path}/")]
            if not below:
                raise Refused(404, "Not Found")
            return Answer(200, [forms.file(repository.full_name, each, repository.git.file(each, commit) or b"") for each in below])
        # The content has line ends. That of a file above one megabyte is left out.
        is_small = len(content) <= 1024 * 1024
        return Answer(200, {**forms.file(repository.full_name, path, content),
                            "encoding": "base64" if is_small else "none", "content": base64.encodebytes(content).decode() if is_small else ""})

    def _comments(self, request: Request, repository: Repository, number: str) -> Answer:
        since = request.query.get("since", "")
        found = [each.json for each in self.late_reads.listed(self._find(repository, number).comments)]
        return Answer(200, page([each for each in found if each["updated_at"] >= since], request, PAGE))

    def _edits(self, request: Request) -> Answer:
        """GraphQL, as far as it is asked when comments were edited."""
        token, body = self._known(request), request.body or {}
        if "lastEditedAt" not in body.get("query", ""):
            raise Refused(400, "this query is not known here")
        readable = [each for each in self.repositories.values() if each.id in token.repositories and "pull_requests" in token.permissions]
        comments = {comment.node: comment for repository in readable for pull in repository.pulls.values() for comment in pull.comments}
        if "id" in body["variables"]:
            node = body["variables"]["id"]
            if comment := self.late_reads.read("graphql", comments[node]):
                return Answer(200, {"data": {"node": comment.last_edit}})
            error = {"type": "NOT_FOUND", "path": ["node"], "message": f"Could not resolve to a node with the global id of '{node}'"}
            return Answer(200, {"data": {"node": None}, "errors": [error]})
        found = [self.late_reads.read("graphql", comments[node]) if node in comments else None for node in body["variables"]["ids"]]
        return Answer(200, {"data": {"nodes": [each and {"id": each.node, "lastEditedAt": each.updated_at or None} for each in found]}})

    def _text(self, request: Request) -> str:
        body = str((request.body or {}).get("body") or "")
        require(body.strip(), "body can't be blank")
        require(len(body) <= COMMENT, f"body is too long (maximum is {COMMENT} characters)")
        return body

    def _comment(self, request: Request, repository: Repository, number: str) -> Answer:
        pull = self._find(repository, number)
        app = self._known(request).app
        comment = Comment(app.user, [self._text(request)], app=app)
        pull.comments.append(comment)
        self.late_reads.created(comment)
        self.commented(pull, comment, "created", comment.author)
        return Answer(201, comment.json)

    def _found_comment(self, repository: Repository, number: str) -> tuple[PullRequest, Comment]:
        for pull in repository.pulls.values():
            for comment in pull.comments:
                if comment.id == int(number):
                    return pull, comment
        raise Refused(404, "Not Found")

    def _one_comment(self, _: Request, repository: Repository, number: str) -> Answer:
        comment = self.late_reads.read("one", self._found_comment(repository, number)[1])
        # The request is right, so this 404 is none of the server's `refusals`.
        return Answer(200, comment.json) if comment else Answer(404, _error("Not Found"))

    def _edit_comment(self, request: Request, repository: Repository, number: str) -> Answer:
        pull, comment = self._found_comment(repository, number)
        editor = self._known(request).app.user
        if comment.author != editor:
            raise Refused(403, "Resource not accessible by integration")
        text = self._text(request)
        self.late_reads.before_edit(comment)
        comment.versions.append(text)
        comment.updated_at, comment.editor = now(), editor
        self.commented(pull, comment, "edited", editor)
        return Answer(200, comment.json)

    def _react(self, request: Request, repository: Repository, number: str) -> Answer:
        _, comment = self._found_comment(repository, number)
        content = str((request.body or {}).get("content"))
        require(content in REACTIONS, "content is not a reaction")
        user = self._known(request).app.user
        known = (user.login, content) in comment.reactions
        if not known:
            comment.reactions.append((user.login, content))
        return Answer(200 if known else 201, {"id": comment.id, **forms.node("REA", comment.id), "content": content, "user": user.json, "created_at": now()})

    def _check_runs(self, request: Request, repository: Repository, ref: str) -> Answer:
        commit, query = self._commit(repository, ref), request.query
        found = repository.latest(commit) if query.get("filter", "latest") == "latest" else [each for each in repository.check_runs if each.head_sha == commit]
        if "app_id" in query:
            found = [each for each in found if str(each.app.id) == query["app_id"]]
        if "check_name" in query:
            found = [each for each in found if each.name == query["check_name"]]
        return Answer(200, {"total_count": len(found), "check_runs": page([each.json for each in found], request, PAGE)})

    def _statuses(self, request: Request, repository: Repository, ref: str) -> Answer:
        commit = self._commit(repository, ref)
        newest = {context: state for sha, context, state in repository.statuses if sha == commit}
        states = set(newest.values())
        state = "failure" if states & {"failure", "error"} else "pending" if not states or "pending" in states else "success"
        url = f"{forms.API}/repos/{repository.full_name}/commits/{commit}"
        statuses = [{"context": context, "state": each, "id": at, **forms.node("SC", at), **forms.TIMES, "url": url,
                     **dict.fromkeys(("avatar_url", "description", "target_url"))} for at, (context, each) in enumerate(newest.items())]
        return Answer(200, {"sha": commit, "state": state, "total_count": len(newest), "statuses": page(statuses, request, PAGE),
                            "repository": repository.json, "commit_url": url, "url": f"{url}/status"})

    def _commit(self, repository: Repository, ref: str) -> str:
        commit = repository.git.find(ref)
        if commit is None:
            raise Refused(422, f"No commit found for SHA: {ref}")
        return commit

    def _check(self, request: Request, repository: Repository) -> Answer:
        body = request.body or {}
        require(body.get("name") and body.get("head_sha"), "name and head_sha are required")
        commit = self._commit(repository, body["head_sha"])
        fields = check_fields({"status": "queued", **body})
        matching = [each.minimal for each in repository.pulls.values() if each.state == "open" and not each.fork and each.head == commit]
        run = CheckRun(self._known(request).app, commit, fields, matching)
        repository.check_runs.append(run)
        self.checked(repository, run, "created")
        return Answer(201, run.json)

    def _change_check(self, request: Request, repository: Repository, number: str) -> Answer:
        run = next((each for each in repository.check_runs if each.id == int(number)), None)
        if run is None:
            raise Refused(404, "Not Found")
        if run.app != self._known(request).app:
            raise Refused(403, "Invalid app_id - check run can only be modified by the GitHub App that created it.")
        require("head_sha" not in (request.body or {}), "head_sha of a check run never changes")
        before = run.fields["status"]
        run.fields = check_fields({**run.fields, **(request.body or {})})
        if run.fields["status"] == "completed" != before:
            self.checked(repository, run, "completed")
        return Answer(200, run.json)

    # -- what it leads to -----------------------------------------------------------------------------------------

    def commented(self, pull: PullRequest, comment: Comment, action: str, by: Account) -> None:
        """Somebody, or an App, has written a comment."""

    def checked(self, repository: Repository, run: CheckRun, action: str) -> None:
        """An App has written a check run."""


def check_fields(body: JSON) -> JSON:
    """The fields of a check run, if GitHub takes them."""
    require(set(body) <= CHECK_FIELDS, f"{set(body) - CHECK_FIELDS} in a check run")
    fields = {name: value for name, value in body.items() if name != "head_sha" and value is not None}
    if "conclusion" in fields:
        require(fields["conclusion"] in CONCLUSIONS, f"conclusion `{fields['conclusion']}`")
        fields["status"] = "completed"
        fields.setdefault("completed_at", now())
    require(fields["status"] in STATUSES, f"status `{fields['status']}`")
    require(fields["status"] != "completed" or "conclusion" in fields, "a completed check run needs a conclusion")
    require(re.match("https?://", fields.get("details_url", "https://")), "details_url is no address")
    if output := fields.get("output"):
        require(set(output) <= {"title", "summary", "text", "annotations", "images"}, f"{set(output)} in an output")
        require(isinstance(output.get("title"), str) and isinstance(output.get("summary"), str), "an output has a title and a summary")
        require(len(output["summary"]) <= SUMMARY and len(output.get("text") or "") <= SUMMARY, "an output that is too long")
    actions = fields.get("actions", [])
    require(len(actions) <= ACTIONS_OF_A_CHECK, f"no more than {ACTIONS_OF_A_CHECK} actions")
    for action in actions:
        require(set(action) == {"label", "description", "identifier"}, f"{set(action)} in an action")
        for name, limit in (("label", LABEL), ("description", DESCRIPTION), ("identifier", IDENTIFIER)):
            require(1 <= len(action[name]) <= limit, f"{name} is too long (maximum is {limit} characters)")
    return fields


def _error(message: object) -> JSON:
    return {"message": message, "documentation_url": "https://docs.github.com/rest"}


def _unless_known(request: Request, answer: Answer) -> Answer:
    """Marks what was read with a tag. Who has it already, and got it with the same token, gets nothing but that."""
    if request.method != "GET" or answer.status != 200:
        return answer
    tag = f'W/"{hashlib.sha256(request.headers["Authorization"].encode() + answer.content).hexdigest()}"'
    answer.headers["ETag"] = tag
    return Answer(304, b"", answer.headers) if request.headers.get("If-None-Match") == tag else answer


def _decoded(part: str) -> Any:
    return base64.urlsafe_b64decode(part + "=" * (-len(part) % 4))

"""The fields that GitHub's descriptions require and that plangate does not read: addresses, counters and the like."""

import hashlib
import urllib.parse
from typing import Any

JSON = dict[str, Any]
API, WEB = "https://api.github.com", "https://github.com"
LONG_AGO = "2020-01-01T00:00:00Z"
TIMES = {"created_at": LONG_AGO, "updated_at": LONG_AGO}
REPOSITORY_LINKS = ("archive", "assignees", "blobs", "branches", "collaborators", "comments", "commits", "compare", "contents", "contributors", "deployments",
                    "downloads", "events", "forks", "git_commits", "git_refs", "git_tags", "hooks", "issue_comment", "issue_events", "issues", "keys", "labels",
                    "languages", "merges", "milestones", "notifications", "pulls", "releases", "stargazers", "statuses", "subscribers", "subscription", "tags",
                    "teams", "trees")


def place(path: str, *links: str) -> JSON:
    """The addresses of something, and of what lies below it."""
    url = f"{API}/{path}"
    return {"url": url, "html_url": f"{WEB}/{path.partition('/')[2]}", **{f"{name}_url": f"{url}/{name}" for name in links}}


def node(kind: str, number: object) -> JSON:
    """An id in GraphQL."""
    return {"node_id": f"{kind}_{number}"}


def user(number: int, login: str) -> JSON:
    """Of an account."""
    path = f"apps/{login.removesuffix('[bot]')}" if login.endswith("[bot]") else f"users/{login}"
    links = ("avatar", "events", "followers", "following", "gists", "organizations", "received_events", "repos", "starred", "subscriptions")
    return {**node("U", number), **place(path, *links), "gravatar_id": "", "site_admin": False}


def app(number: int, slug: str) -> JSON:
    """Of an App."""
    page = f"{WEB}/apps/{slug}"
    return {**node("A", number), **TIMES, "description": None, "external_url": page, "html_url": page, "permissions": {}, "events": []}


def repository(number: int, name: str) -> JSON:
    """Of a repository."""
    counters = ("forks", "forks_count", "open_issues", "open_issues_count", "size", "stargazers_count", "watchers", "watchers_count")
    switches = ("archived", "disabled", "has_discussions", "has_downloads", "has_issues", "has_pages", "has_projects", "has_wiki")
    return {**node("R", number), **place(f"repos/{name}", *REPOSITORY_LINKS), **TIMES, "pushed_at": LONG_AGO, "topics": [], "visibility": "private",
            "clone_url": f"{WEB}/{name}.git", "git_url": f"git://github.com/{name}.git", "ssh_url": f"git@github.com:{name}.git", "svn_url": f"{WEB}/{name}",
            **dict.fromkeys(counters, 0), **dict.fromkeys(switches, False), **dict.fromkeys(("description", "homepage", "language", "license", "mirror_url"))}


def issue(repository_name: str, number: int) -> JSON:
    """What a pull request has in common with its issue."""
    return {**node("PR", number), **place(f"repos/{repository_name}/issues/{number}", "comments"), **TIMES, "assignees": [], "labels": [], "locked": False,
            "author_association": "MEMBER", **dict.fromkeys(("active_lock_reason", "assignee", "body", "closed_at", "milestone"))}


def pull_request(repository_name: str, number: int) -> JSON:
    """Of a pull request."""
    addresses = place(f"repos/{repository_name}/pulls/{number}", "commits", "diff", "issue", "patch", "review_comment", "review_comments", "statuses")
    links = ("comments", "commits", "html", "issue", "review_comment", "review_comments", "self", "statuses")
    return {**issue(repository_name, number), **addresses, "_links": {name: {"href": addresses["url"]} for name in links}, "auto_merge": None,
            "requested_reviewers": [], "requested_teams": []}


def reactions(url: str) -> JSON:
    """The sums of reactions."""
    return {"url": f"{url}/reactions", **dict.fromkeys(("total_count", "+1", "-1", "laugh", "confused", "heart", "hooray", "rocket", "eyes"), 0)}


def commit(repository_name: str, sha: str) -> JSON:
    """A commit whose people have no account."""
    addresses = place(f"repos/{repository_name}/commits/{sha}", "comments")
    details = {"url": addresses["url"], "author": None, "committer": None, "message": "", "comment_count": 0, "tree": {"sha": sha, "url": addresses["url"]}}
    return {**node("C", sha), **addresses, "sha": sha, "commit": details, "author": None, "committer": None, "parents": []}


def reference(repository_name: str, name: str, sha: str) -> JSON:
    """A ref."""
    git = f"{API}/repos/{repository_name}/git"
    return {**node("REF", sha), "ref": name, "url": f"{git}/{name}", "object": {"type": "commit", "sha": sha, "url": f"{git}/commits/{sha}"}}


def file(repository_name: str, path: str, content: bytes) -> JSON:
    """A file, without its content."""
    addresses = place(f"repos/{repository_name}/contents/{urllib.parse.quote(path)}", "git", "download")
    return {**addresses, "type": "file", "path": path, "name": path.rpartition("/")[2], "size": len(content),
            "sha": hashlib.sha1(b"blob %d\0%b" % (len(content), content)).hexdigest(),
            "_links": {"self": addresses["url"], "git": addresses["git_url"], "html": addresses["html_url"]}}

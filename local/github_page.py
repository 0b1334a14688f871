"""Draws the pull requests of the stand-in for GitHub, with the forms by which people review, comment and merge."""

import html
from collections.abc import Iterable

from markdown_it import MarkdownIt

from .github_data import Comment, PullRequest

STYLE = """
body { font: 15px/1.5 system-ui, sans-serif; color: #1f2328; max-width: 900px; margin: 1em auto; padding: 0 1em }
article { border: 1px solid #d1d9e0; border-radius: 6px; padding: 0 1em 1em; margin: 1em 0; overflow-x: auto }
table { border-collapse: collapse } td, th { border: 1px solid #d1d9e0; padding: .3em .8em }
pre { background: #f6f8fa; padding: 1em; overflow-x: auto } form { margin: .6em 0 } button, input { font: inherit }
"""
# Comments can contain HTML, and GitHub would run no script of theirs.
HEADERS = {"Content-Type": "text/html; charset=utf-8", "Content-Security-Policy": "default-src 'none'; style-src 'unsafe-inline'"}
REACTIONS = {"+1": "👍", "-1": "👎"}


def page(title: str, content: str, busy: bool = False) -> bytes:
    """A whole page. While something is going on, it reloads itself."""
    reload = "<meta http-equiv=refresh content=2>" if busy else ""
    return f"<!doctype html>{reload}<title>{html.escape(title)}</title><style>{STYLE}</style><h1>{html.escape(title)}</h1>{content}".encode()


def index(name: str, pulls: Iterable[PullRequest]) -> bytes:
    """The list of pull requests."""
    items = "".join(f'<li><a href="/pull/{pull.number}">#{pull.number} {html.escape(pull.title)}</a> ({_state(pull)})' for pull in pulls)
    return page(name, f"<ul>{items}</ul>" if items else "<p>Push a branch to open a pull request (docs/start/try-it-locally.md).")


def conversation(pull: PullRequest, checks: dict[str, str], log: str | None, people: Iterable[str]) -> bytes:
    """A pull request. `checks` has the state of each check, and `log` is None while the job runs."""
    parts = [f'<p><a href="/">All pull requests</a> · {_state(pull)} · {html.escape(pull.branch)} by {pull.author.login}', *map(_comment, pull.comments)]
    parts += [f"<p>{review.author.login} has approved the commit {review.commit_id[:8]}." for review in pull.reviews]
    parts += [f"<p>Status <b>{html.escape(name)}</b>: {state}" for name, state in checks.items()]
    parts.append("<p>The job is running." if log is None else f"<details><summary>Log of the job</summary><pre>{html.escape(log)}</pre></details>")
    if log is not None:
        parts.append(_form("rerun", "Run the job again", [pull.author.login]))
    others = [person for person in people if person != pull.author.login]
    if pull.can_be_updated:
        parts.append(_form("update", "Update branch", people))
    if pull.state == "open":
        parts += [_form("review", "Approve the pull request", others), _form("merge", "Merge", people), _form("close", "Close", people)]
    parts.append(_form("comment", "Comment", people, '<input name=text size=40 required placeholder="/plangate plan"> '))
    return page(f"#{pull.number} {pull.title}", "".join(parts), log is None or any(state in ("queued", "in_progress") for state in checks.values()))


def _state(pull: PullRequest) -> str:
    return "merged" if pull.merge_commit else pull.state


def _comment(comment: Comment) -> str:
    reactions = " ".join(REACTIONS.get(content, content) for _, content in comment.reactions)
    return f"<article><p><b>{comment.author.login}</b> {reactions}</p>{MarkdownIt().enable('table').render(comment.body)}</article>"


def _form(action: str, label: str, people: Iterable[str], fields: str = "") -> str:
    buttons = " ".join(f"<button name=person value={person}>{label} as {person}</button>" for person in people)
    return f"<form method=post><input type=hidden name=action value={action}>{fields}{buttons}</form>"

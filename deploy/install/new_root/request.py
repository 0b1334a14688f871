"""The arguments of `--new-root`. They come from a pull request, so each is checked before anything uses it."""

import argparse
import dataclasses
import re

from ... import DeployError
from ..checkout import printable

BOOLEAN = "true|false"
# A comma, `*`, `?` and `$` would stand for more than one object in an IAM policy.
LITERAL = r"[^,*?$]{1,512}"
# What each setting can be. No endpoint is among them, so the administrator's credentials go only to AWS.
BACKEND = {"bucket": r"[A-Za-z0-9][A-Za-z0-9._-]{1,61}[A-Za-z0-9]", "key": LITERAL, "region": r"[a-z]+(-[a-z]+)+-[0-9]+", "encrypt": BOOLEAN,
           "kms_key_id": LITERAL, "acl": "[a-z-]+", "use_lockfile": BOOLEAN, "dynamodb_table": r"[A-Za-z0-9_.:/-]{3,512}"}
# The name becomes a tag of IAM roles.
FORMS = {"directory": ".+", "workspace": r"(?!ws-[0-9a-z]{16}$|try-out$)[\w.:/=+@-]([\w .:/=+@-]{0,126}[\w.:/=+@-])?", **BACKEND}
HINTS = {"workspace": "Assign the directory another name in plangate.yaml, with letters, digits, spaces and _.:/=+@-",
         "key": "A key cannot have any of , * ? $"}


@dataclasses.dataclass(frozen=True)
class NewRoot:
    """A directory with one of its workspaces. `backend` has the settings of its `s3` backend, and is empty if it has none."""

    directory: str
    workspace: str
    backend: dict[str, str]

    @property
    def url(self) -> str | None:
        """The location that its backend names."""
        return f"s3://{self.backend['bucket']}/{self.backend['key']}" if self.backend else None


@dataclasses.dataclass(frozen=True)
class Request:
    """What the command line asks for."""

    repository: str
    roots: list[NewRoot]
    apply_policy: str | None = None


def add_arguments(parser: argparse.ArgumentParser) -> None:
    """Adds the options, which the sandbox has too."""
    parser.add_argument("--new-root", action="append", nargs="+", metavar="NAME=VALUE",
                        help="only create the workspace of a pull request's new root module, as its comment says (docs/guides/root-modules.md)")
    parser.add_argument("--repository", help="with --new-root: the repository of the pull request")
    parser.add_argument("--apply-policy", metavar="ARN", help="with --new-root: the IAM policy for applies (default: that of the repository's workspaces)")


def parse(arguments: argparse.Namespace) -> Request | None:
    """None without `--new-root`."""
    if not arguments.new_root and not arguments.repository and not arguments.apply_policy:
        return None
    if not arguments.new_root or not arguments.repository:
        raise DeployError("--new-root and --repository need each other: copy the whole command from the pull request's comment")

    roots = [_root(words) for words in arguments.new_root]
    if len({root.workspace for root in roots}) < len(roots):
        raise DeployError("nothing was changed: two directories have the same workspace. Correct plangate.yaml")
    return Request(arguments.repository, roots, arguments.apply_policy)


def _root(words: list[str]) -> NewRoot:
    given: dict[str, str] = {}
    for name, _, value in (word.partition("=") for word in words):
        if name not in FORMS or name in given:
            raise DeployError(printable(f"--new-root takes each of {', '.join(FORMS)} once, as NAME=VALUE, and got `{name}`"))
        if not value.isprintable() or not re.fullmatch(FORMS[name], value):
            raise DeployError(printable(f"nothing was changed: `{value}` is not a valid `{name}`. {HINTS.get(name, 'Correct it in the pull request')}"))
        given[name] = value

    backend = {name: value for name, value in given.items() if name in BACKEND}
    if missing := [name for name in ("directory", "workspace", *(("bucket", "key", "region") if backend else ())) if name not in given]:
        raise DeployError(f"--new-root lacks `{missing[0]}`: copy the whole command from the pull request's comment")
    return NewRoot(given["directory"], given["workspace"], backend)

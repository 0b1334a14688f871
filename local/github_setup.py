"""How the fake GitHub gets its App: the manifest flow and the installation, with the pages that a person sees.

https://docs.github.com/en/apps/sharing-github-apps/registering-a-github-app-from-a-manifest
"""

import html
import json
import re
import secrets
import time
import urllib.parse

from . import github_forms as forms
from . import github_page
from .forge_server import Answer, Refused, Request
from .github_api import GitHubApi, require
from .github_data import JSON, OWNER, Account

MANIFEST_FIELDS = {"name", "url", "hook_attributes", "redirect_url", "callback_urls", "setup_url", "description", "public", "default_events",
                   "default_permissions", "request_oauth_on_install", "setup_on_update"}
# The permission without which an App cannot subscribe to an event.
EVENT_PERMISSIONS = {"check_run": "checks", "check_suite": "checks", "issue_comment": "issues", "merge_group": "merge_queues",
                     "pull_request": "pull_requests", "pull_request_review": "pull_requests", "status": "statuses"}
MAX_NAME_CHARACTERS, CODE_SECONDS = 34, 3600
FORM = r"(?:/organizations/([^/]+))?/settings/apps/new"
PAGES = re.compile(rf"{FORM}|/apps/[^/]+/installations/new")
PROFILE = {**dict.fromkeys(("bio", "blog", "company", "email", "hireable", "location")),
           **dict.fromkeys(("followers", "following", "public_gists", "public_repos"), 0)}


class GitHubSetup(GitHubApi):
    """The App exists and is installed everywhere, until `remove_app`."""

    def __init__(self) -> None:
        super().__init__()
        self.secret = secrets.token_hex(20)
        self.organizations = {"acme"}
        # The manifests that people have confirmed, each with its owner.
        self.registered: list[tuple[JSON, str]] = []
        self._codes: dict[str, float] = {}
        judged = self.server.answered
        self.server.answered = lambda request, answer: None if PAGES.fullmatch(request.path) else judged(request, answer)

    def remove_app(self) -> None:
        """From now on, the App has to be created from a manifest, and installed."""
        self.is_installed = False

    def app_created(self, manifest: JSON) -> None:
        """A person has confirmed a manifest."""

    def _answer(self, request: Request) -> Answer:
        if request.method == "POST" and (found := re.fullmatch(FORM, request.path)):
            return self._form(request, found[1])
        if request.path == f"/apps/{self.plangate.slug}/installations/new" and self.registered:
            self.is_installed |= request.method == "POST"
            return _page("Install", "<p>Installed." if self.is_installed else "<form method=post><button>Install</button></form>")
        if request.method == "POST" and (found := re.fullmatch("/app-manifests/([^/]+)/conversions", request.path)):
            return self._convert(found[1])
        if request.method == "GET" and (found := re.fullmatch("/users/([^/]+)", request.path)):
            return self._profile(found[1])
        return super()._answer(request)

    def _form(self, request: Request, organization: str | None) -> Answer:
        """First shows the App's name, and then creates the App."""
        if organization and organization not in self.organizations:
            raise Refused(404, "Not Found")
        fields = dict(urllib.parse.parse_qsl(request.body.decode()))
        manifest = _checked(fields.get("manifest", "{}"))
        if "name" not in fields:
            values = {"manifest": fields["manifest"], "name": manifest.get("name", "")}
            inputs = "".join(f'<input name={name} value="{html.escape(value)}"{" hidden" * (name == "manifest")}>' for name, value in values.items())
            return _page("Create GitHub App", f"<form method=post>{inputs}<button>Create GitHub App</button></form>")

        require(0 < len(fields["name"]) <= MAX_NAME_CHARACTERS, "name")
        self.registered.append((manifest, organization or "alice"))
        self.granted = {"metadata": "read", **manifest.get("default_permissions", {})}
        self.app_created(manifest)
        code = secrets.token_hex(20)
        self._codes[code] = time.time() + CODE_SECONDS
        query = {"code": code, **({"state": request.query["state"]} if "state" in request.query else {})}
        return Answer(302, b"", {"Location": f"{manifest['redirect_url']}?{urllib.parse.urlencode(query)}"})

    def _convert(self, code: str) -> Answer:
        """It needs no token, and works once."""
        if self._codes.pop(code, 0) < time.time():
            raise Refused(404, "Not Found")
        manifest, owner = self.registered[-1]
        return Answer(201, {**self.plangate.json, "owner": Account(OWNER, owner).json, "html_url": f"{self.server.address}/apps/{self.plangate.slug}",
                            "permissions": self.granted, "events": manifest.get("default_events", []), "client_id": "Iv1.0123456789abcdef",
                            "client_secret": secrets.token_hex(20), "webhook_secret": self.secret, "pem": self.private_key})

    def _profile(self, login: str) -> Answer:
        """Of an organization, or of somebody who has an account already."""
        if (login := urllib.parse.unquote(login)) in ("dependabot[bot]", "renovate[bot]"):  # github.com has these from the start
            self.account(login)
        known = {name.lower(): account.json for name, account in self.accounts.items()}
        known |= {name: {**Account(OWNER, name).json, "type": "Organization"} for name in self.organizations}
        if login.lower() not in known:
            raise Refused(404, "Not Found")
        return Answer(200, {**known[login.lower()], **PROFILE, **forms.TIMES, "name": f"{login.title()} Example"})


def _checked(text: str) -> JSON:
    manifest: JSON = json.loads(text)
    require(manifest.keys() <= MANIFEST_FIELDS and "url" in manifest and "redirect_url" in manifest, "not a valid GitHub App manifest")
    require("url" in manifest.get("hook_attributes", {}) or not manifest.get("default_events"), "hook url cannot be blank")
    lacking = [event for event in manifest.get("default_events", []) if EVENT_PERMISSIONS.get(event) not in manifest.get("default_permissions", {})]
    require(not lacking, f"default events are not supported by permissions: {lacking}")
    return manifest


def _page(title: str, content: str) -> Answer:
    return Answer(200, github_page.page(title, content), github_page.HEADERS)

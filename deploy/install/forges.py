"""The GitHub and the GitLab of an installation, and requests to their APIs."""

import dataclasses
import http.client
import ipaddress
import json
import os
import re
import shutil
import socket
import ssl
import subprocess
import urllib.error
import urllib.parse
import urllib.request
from typing import Any

from ci import install as downloads

from .. import DeployError, calls, causes
from ..settings import Settings

KINDS = {"github": "GitHub", "gitlab": "GitLab"}
GITHUB_API, GITLAB_URL = "https://api.github.com", "https://gitlab.com"


class ForgeError(DeployError):
    """A request has failed. `status` is None if there was no response."""

    def __init__(self, text: str, status: int | None = None) -> None:
        super().__init__(text)
        self.status = status


@dataclasses.dataclass(frozen=True)
class Forge:
    """GitHub or GitLab. `host` begins the names of its repositories, and `web` the URLs of its pages."""

    kind: str
    host: str
    api: str
    web: str

    @property
    def title(self) -> str:
        """Its name for people."""
        return KINDS[self.kind]

    @property
    def issuer(self) -> str:
        """Who issues the identity tokens of its CI jobs, without the scheme."""
        if self.kind == "gitlab":
            return self.web.partition("://")[2]
        if self.host == "github.com":
            return "token.actions.githubusercontent.com"
        return f"token.actions.{self.host}" if self.host.endswith(".ghe.com") else f"{self.host}/_services/token"

    def is_private(self) -> bool:
        """Whether its issuer has only addresses of a private network here. AWS may still see a public one. A loopback address is a sandbox."""
        if self.host in ("github.com", "gitlab.com") or self.host.endswith(".ghe.com"):
            return False
        try:
            addresses = [ipaddress.ip_address(entry[4][0]) for entry in socket.getaddrinfo(urllib.parse.urlsplit(self.web).hostname, None)]
        except OSError:
            return False
        return not any(address.is_global or address.is_loopback for address in addresses)

    @property
    def token_variable(self) -> str:
        """The variable in which `gh` or `glab` looks for a token. That for github.com must not go to another server."""
        if self.kind == "gitlab":
            return "GITLAB_TOKEN"
        return "GH_TOKEN" if re.fullmatch(r"https://api\.(github\.com|[\w-]+\.ghe\.com)", self.api) else "GH_ENTERPRISE_TOKEN"

    def own_token(self) -> str:
        """The token of the person who runs the installer, if there is one."""
        token = os.environ.get(self.token_variable, "")
        if not token and self.kind == "github" and shutil.which("gh"):
            command = ["gh", "auth", "token", "--hostname", urllib.parse.urlsplit(self.web).netloc]
            token = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False).stdout
        return token.strip()

    def path_of(self, repository: str) -> str:
        """The owner and the name of a repository."""
        return repository.removeprefix(self.web.partition("://")[2] if self.kind == "gitlab" and self.web.count("/") > 2 else self.host).lstrip("/")

    def call(self, path: str, token: str = "", method: str = "GET", body: Any = None, shown: str = "") -> Any:
        """The response of the API. Errors have `shown` in place of a path with a secret, and nothing of the response."""
        url, place = self.api + path, f"{method} {self.api}{shown or path}"
        is_https = url.startswith("https://")
        if not is_https and urllib.parse.urlsplit(url).hostname not in ("127.0.0.1", "localhost"):
            raise ForgeError(f"{self.api} is not an HTTPS URL")
        # The error about an invalid header would repeat it.
        if not re.fullmatch("[!-~]*", token):
            raise ForgeError(f"the token for {self.title} has a character that no token has")

        headers = {**downloads.HEADERS, "Accept": "application/json", "Content-Type": "application/json"}
        request = urllib.request.Request(url, None if body is None else json.dumps(body).encode(), headers, method=method)
        if token:
            request.add_unredirected_header("Authorization", f"Bearer {token}")
        try:
            with calls.timed(f"{self.kind}:{method}"), urllib.request.urlopen(request, timeout=30, context=downloads.tls() if is_https else None) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            raise ForgeError(f"{place} failed with the status {error.code}", error.code) from None
        except (OSError, ValueError, http.client.HTTPException) as error:
            is_untrusted = isinstance(getattr(error, "reason", None), ssl.SSLCertVerificationError)
            why = causes.fault(error) or type(error).__name__
            raise ForgeError(f"{place} got no valid response ({why})" + f". {downloads.certificate_advice()}" * is_untrusted) from None


def of_kind(settings: Settings, kind: str) -> Forge:
    """The one that the parameters name."""
    if kind == "gitlab":
        url = settings.parameters.get("GitLabUrl", GITLAB_URL)
        return Forge(kind, urllib.parse.urlsplit(url).hostname or "", f"{url}/api/v4", url)
    api = settings.parameters.get("GitHubApiUrl", GITHUB_API)
    web = api.removesuffix("/api/v3") if api.endswith("/api/v3") else api.replace("://api.", "://", 1)
    return Forge(kind, settings.parameters.get("GitHubHost", "github.com"), api, web)


def of_repository(settings: Settings, repository: str) -> Forge:
    """The one that has a repository."""
    host = repository.partition("/")[0]
    for kind in KINDS:
        if (forge := of_kind(settings, kind)).host == host:
            return forge
    raise DeployError(f"`repositories` has {repository}, but plangate does not know {host}: set the parameters GitHubHost and GitHubApiUrl, or GitLabUrl")


def repositories(settings: Settings, kind: str) -> list[str]:
    """Those of the settings on GitHub, or on GitLab."""
    return [name for name in settings.repositories if of_repository(settings, name).kind == kind]


def parameters(kind: str, origin: str) -> dict[str, str]:
    """The parameters for a server with this scheme, host and port. GITHUB_API_URL overrides where GitHub's API is."""
    if kind == "gitlab":
        return {} if origin == GITLAB_URL else {"GitLabUrl": origin}
    host = urllib.parse.urlsplit(origin).hostname or ""
    usual = f"https://api.{host}" if host == "github.com" or host.endswith(".ghe.com") else f"{origin}/api/v3"
    api = os.environ.get("GITHUB_API_URL", usual).rstrip("/")
    return {name: value for name, value in (("GitHubHost", host), ("GitHubApiUrl", api)) if value not in ("github.com", GITHUB_API)}

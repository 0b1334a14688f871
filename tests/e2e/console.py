"""The console from outside: a visit without a browser, and the provider at which people sign in."""

import contextlib
import http.client
import json
import pathlib
import re
import secrets
import subprocess
import urllib.parse

from links import Opened
from local import deploy
from tests import npm

JUDGES = pathlib.Path(__file__).parent / "console_judges"
SECRET_PARAMETER = "/console/client-secret"


def link(person):
    """A link that signs a person in."""
    return person.cli("console").json["url"]


def proposed_by_job(workspace, title, number, by="alice"):
    """Proposes a workspace's folder as the job of a merge request does."""
    project = "https://gitlab.example.com/acme/infrastructure"
    job = {"GITLAB_CI": "true", "CI_PROJECT_DIR": str(workspace.folder), "CI_PROJECT_URL": project, "CI_MERGE_REQUEST_PROJECT_URL": project,
           "CI_COMMIT_SHA": secrets.token_hex(20), "CI_MERGE_REQUEST_IID": str(number), "CI_MERGE_REQUEST_TITLE": title}
    command = [deploy.binary("plangate", "dev"), "--json", "propose", workspace.folder, "--workspace", workspace.id]
    done = subprocess.run(command, env=workspace.world.person(by).environment | job, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return workspace.run(json.loads(done.stdout)["run"]["id"])


class Visit:
    """A person's session, with plain requests."""

    def __init__(self, person):
        self.world, self.origin, self.cookie = person.world, person.world.outputs["ConsoleUrl"], ""
        self.cookie = self.send(link(person).removeprefix(self.origin)).headers["set-cookie"].split(";")[0]

    def send(self, place, form=None):
        """Asks for a page, or sends a form."""
        url = urllib.parse.urlsplit(self.origin)
        headers = {"Host": url.netloc, "Cookie": f"other=1; {self.cookie}", "Origin": self.origin, "Content-Type": "application/x-www-form-urlencoded"}
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", url.port, timeout=60)) as connection:
            connection.request("GET" if form is None else "POST", place, urllib.parse.urlencode(form or {}), headers)
            answer = connection.getresponse()
            opened = Opened(answer.status, {name.lower(): value for name, value in answer.getheaders()}, answer.read().decode())
        self.world.heard(f"console: {place}", opened.text)
        return opened

    def page(self, place):
        """The text of a page that is shown."""
        opened = self.send(place)
        assert opened.status == 200, f"{place}: {opened.text.partition('<main')[2][:500]}"
        return opened.text

    def decide(self, run, action, reason=""):
        """Presses a button on the page of a run."""
        token, = re.findall('name="token" value="([^"]+)"', self.page(f"/runs/{run.id}"))
        opened = self.send("/decide", {"token": token, "action": action, "reason": reason})
        assert opened.status == 303, opened.text.partition("<main")[2][:500]

    def act(self, place, name, reason=""):
        """Presses the button `name` on a page. Returns the id at the end of the URL that it leads to."""
        token, = re.findall(f'name="act" value="({name}[^"]+)"', self.page(place))
        opened = self.send("/act", {"act": token, "reason": reason})
        assert opened.status == 303, opened.text.partition("<main")[2][:500]
        return opened.headers["location"].rpartition("/")[2]


@contextlib.contextmanager
def provider_of(world):
    """Runs `oidc-provider`, and connects the console to it. Yields the issuer and the client's secret."""
    command = ["node", "provider.mjs"]
    with subprocess.Popen(command, cwd=npm.installed(JUDGES), stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as process:
        issuer, secret = process.stdout.readline().strip(), secrets.token_urlsafe(24)
        client = {"client_id": "plangate", "client_secret": secret, "redirect_uris": [f"{world.outputs['ConsoleUrl']}/sign-in/callback"]}
        print(json.dumps(client), file=process.stdin, flush=True)
        assert "ready\n" in process.stdout, "the provider has not started"
        world.stack.client("ssm").put_parameter(Name=SECRET_PARAMETER, Value=secret, Type="SecureString", KeyId=world.outputs["GateKeyArn"])
        world.gate.update(ConsoleIssuer=issuer, ConsoleClientId="plangate", ConsoleClientSecretParameter=SECRET_PARAMETER,
                          ConsoleReaderGroup="engineering")
        yield issuer, secret

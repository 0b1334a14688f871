"""API Gateway, with requests that are not signed."""

import concurrent.futures
import time
import urllib.error
import urllib.parse
import urllib.request
from typing import Any

from ci import install as downloads

from ...try_out.steps import WAITING
from .. import samples
from ..results import NotHeld, NotTried
from ..trial import Trial
from ..trial_settings import PLAIN

# The route of pages allows 20 requests at once, and 10 a second.
REQUESTS, AT_A_TIME = 400, 8


class _NoRedirects(urllib.request.HTTPRedirectHandler):
    """The redirect after a sign-in has the cookie."""

    def redirect_request(self, *_: Any) -> None:
        return None


def _request(url: str, cookie: str = "") -> tuple[int, str, str]:
    """The status, the body, and the first cookie of the response."""
    parts = urllib.parse.urlsplit(url)
    # Names below `localhost` mean this machine (RFC 6761), which not every resolver knows.
    if (parts.hostname or "").endswith(".localhost"):
        url = parts._replace(netloc=f"127.0.0.1:{parts.port}").geturl()
    request = urllib.request.Request(url, headers={"Host": parts.netloc, **({"Cookie": cookie} if cookie else {})})
    https = urllib.request.HTTPSHandler(context=downloads.tls() if parts.scheme == "https" else None)
    try:
        answer = urllib.request.build_opener(_NoRedirects, https).open(request, timeout=30)
    except urllib.error.HTTPError as error:
        answer = error
    with answer:
        return answer.status, answer.read().decode(errors="replace"), answer.headers.get("Set-Cookie", "").partition(";")[0]


def _get(url: str) -> tuple[int, str]:
    return _request(url)[:2]


def _require_pages(trial: Trial) -> None:
    if trial.gate["PageLinks"] != "ENABLED":
        raise NotTried("PageLinks is disabled in your settings file")


def unsigned(trial: Trial) -> str:
    """The command line tells this refusal from plangate's own by the field `message`."""
    status, body = _get(f"{trial.gate['ApiUrl']}/v1/workspaces")
    if status != 403 or '"message"' not in body.lower():
        raise NotHeld(f"{status}: {body}")
    return f"403: {body}"


def page(trial: Trial) -> str:
    """Of a run that waits."""
    _require_pages(trial)
    with trial.runs(PLAIN) as one:
        waiting = one.expect(one.run(samples.write(one.folder, samples.change())), WAITING)
        link = waiting.get("page")
        if not link:
            raise NotHeld("the run has no link")
        status, body = _get(link)
        if status != 200 or "terraform_data" not in body:
            raise NotHeld(f"the link returns status {status}, and does not show the change")
        if _get(link.partition("?")[0])[0] == 200:
            raise NotHeld("the page is shown without the signature of its link")
    return "the link shows the change, and only with its signature"


def console(trial: Trial) -> str:
    """A sign-in needs cookies to pass API Gateway in both directions, and the role of the console to write."""
    if "ConsoleUrl" not in trial.gate:
        raise NotTried("Console is disabled in your settings file")
    status, body = _get(trial.gate["ConsoleUrl"])
    if status >= 500 or "plangate console" not in body:
        raise NotHeld(f"the console returns status {status}, and does not say how to sign in")
    status, _, cookie = _request(trial.administrator().ask("console", "--print")["url"])
    if not cookie:
        raise NotHeld(f"the link from `plangate console` returns status {status}, and sets no cookie")
    status, body, _ = _request(f"{trial.gate['ConsoleUrl']}/workspaces", cookie)
    if status != 200 or PLAIN not in body:
        raise NotHeld(f"after a sign-in, the console returns status {status}, and does not show the workspaces")
    return "the console requires a sign-in, and then shows the workspaces"


def throttling(trial: Trial) -> str:
    """Asks for a page without a signature, until the first refusal."""
    _require_pages(trial)
    url = f"{trial.gate['ApiUrl']}/page/none"
    with concurrent.futures.ThreadPoolExecutor(AT_A_TIME) as pool:
        begun = time.monotonic()
        for sent in range(AT_A_TIME, REQUESTS + 1, AT_A_TIME):
            if any(status == 429 for status, _ in pool.map(_get, [url] * AT_A_TIME)):
                return f"throttled with status 429 within {sent} requests"
    rate = REQUESTS / (time.monotonic() - begun)
    if rate < 20:
        raise NotTried(f"this machine sends only {rate:.0f} requests a second")
    raise NotHeld(f"none of {REQUESTS} requests was throttled, at {rate:.0f} a second")

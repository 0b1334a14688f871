"""GitHub's flow for creating an App from a manifest: a page on this machine sends the manifest, and GitHub sends the browser back with a code.

https://docs.github.com/en/apps/sharing-github-apps/registering-a-github-app-from-a-manifest
"""

import concurrent.futures
import contextlib
import html
import http.server
import json
import secrets
import threading
import urllib.parse
from collections.abc import Callable, Iterator
from typing import Any

# The URL has the state, and the code is worth the App's private key.
HEADERS = {"Content-Type": "text/html; charset=utf-8", "Cache-Control": "no-store", "Referrer-Policy": "no-referrer"}
PAGE = """<!doctype html><html lang="en"><title>Create the GitHub App of plangate</title>
<form method="post" action="{action}"><input type="hidden" name="manifest" value="{manifest}"><button>Continue to GitHub</button></form>
<script>document.forms[0].submit()</script>"""


@contextlib.contextmanager
def serve(form: str, manifest: dict[str, Any], convert: Callable[[str], str]) -> Iterator[tuple[str, concurrent.futures.Future[str]]]:
    """Yields the URL to open, and the result of `convert`. That gets GitHub's code once, and returns the page to which the browser goes next."""
    # Other users of this machine, and other sites in the browser, can reach the port. They know neither of these.
    start, state = f"/{secrets.token_urlsafe(12)}", secrets.token_urlsafe(24)
    result: concurrent.futures.Future[str] = concurrent.futures.Future()
    converting = threading.Lock()

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            path, _, query = self.path.partition("?")
            fields = dict(urllib.parse.parse_qsl(query))
            if secrets.compare_digest(path.encode(), start.encode()):
                text = json.dumps(manifest | {"redirect_url": f"{origin}/created"})
                self.respond(200, PAGE.format(action=html.escape(f"{form}?state={state}"), manifest=html.escape(text)))
            elif path == "/created" and "code" in fields and secrets.compare_digest(fields.get("state", "").encode(), state.encode()):
                with converting:
                    self.finish_flow(fields["code"])
            else:
                self.respond(404, "This page does not belong to the running installer.")

        def finish_flow(self, code: str) -> None:
            if result.done():
                self.respond(409, "The App was already created. Return to the terminal.")
                return
            try:
                next_page = convert(code)
            except Exception as error:
                self.respond(502, "The App could not be connected. Return to the terminal.")
                result.set_exception(error)
            else:
                self.respond(303, "", Location=next_page)
                result.set_result(next_page)

        def respond(self, status: int, text: str, **headers: str) -> None:
            with contextlib.suppress(OSError):  # the browser has left
                self.send_response(status)
                for name, value in (HEADERS | headers | {"Content-Length": str(len(text.encode()))}).items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(text.encode())

        def log_message(self, *_: object) -> None:
            """The request line has the code."""

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        origin = f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, args=(0.1,), daemon=True).start()
        try:
            yield origin + start, result
        finally:
            # An interruption must not fall between GitHub's answer and the storing of the key.
            with converting:
                server.shutdown()

"""A person's visit to the console, for the demo: it opens a link and presses buttons, as a browser without scripts does."""

import contextlib
import html.parser
import http.client
import urllib.parse

from .stack import PATIENCE, StackError


class _Buttons(html.parser.HTMLParser):
    """What each button of a page sends, by its label: the action of its form, and the fields, with every box checked."""

    def __init__(self, page: str) -> None:
        super().__init__()
        self.found: dict[str, tuple[str, dict[str, str]]] = {}
        self._action, self._fields = "", dict[str, str]()
        self._own: dict[str, str] | None = None
        self.feed(page)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        attributes = {name: value or "" for name, value in attrs}
        field = {attributes["name"]: attributes.get("value", "")} if "name" in attributes else {}
        if tag == "form":
            self._action, self._fields = attributes.get("action", ""), {}
        elif tag == "input":
            self._fields |= field
        self._own = field if tag == "button" else None

    def handle_endtag(self, tag: str) -> None:
        self._own = None

    def handle_data(self, data: str) -> None:
        if self._own is not None:
            self.found[data.strip()] = self._action, self._fields | self._own


class Visit:
    """`page` is the HTML that is open."""

    def __init__(self, url: str, form: dict[str, str] | None = None) -> None:
        self._cookies: dict[str, str] = {}
        self._send(url, form)

    @property
    def buttons(self) -> list[str]:
        """The labels."""
        return list(_Buttons(self.page).found)

    def press(self, label: str) -> None:
        """Sends the form of a button, and opens the page that follows."""
        if label not in self.buttons:
            raise StackError(f"the console's page has no button `{label}`, only {self.buttons}")
        action, fields = _Buttons(self.page).found[label]
        self._send(urllib.parse.urljoin(self._url, action), fields)

    def _send(self, url: str, form: dict[str, str] | None = None) -> None:
        parts = urllib.parse.urlsplit(url)
        headers = {"Host": parts.netloc, "Origin": f"{parts.scheme}://{parts.netloc}", "Content-Type": "application/x-www-form-urlencoded",
                   "Cookie": "; ".join(f"{name}={value}" for name, value in self._cookies.items())}
        # Not every resolver knows the names under `.localhost`.
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", parts.port, timeout=PATIENCE)) as connection:
            connection.request("GET" if form is None else "POST", f"{parts.path}?{parts.query}", urllib.parse.urlencode(form or {}), headers)
            response = connection.getresponse()
            self._url, self.page = url, response.read().decode()

        for cookie in response.headers.get_all("Set-Cookie", []):
            name, _, value = cookie.partition(";")[0].partition("=")
            self._cookies[name] = value
        if location := response.getheader("Location"):
            self._send(urllib.parse.urljoin(url, location))

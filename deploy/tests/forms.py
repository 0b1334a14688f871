"""A person in a browser who presses the one button of each page."""

import html.parser
import re
import urllib.parse
import urllib.request


class Form(html.parser.HTMLParser):
    def __init__(self, page):
        super().__init__()
        self.action, self.fields = None, {}
        self.feed(page)

    def handle_starttag(self, tag, attributes):
        attributes = dict(attributes)
        if tag == "form":
            self.action = attributes.get("action", "")
        elif tag == "input":
            self.fields[attributes["name"]] = attributes["value"]


def click_through(screen, buttons=3):
    """Opens the installer's page, and presses at most so many buttons. The first presses itself. Returns the URLs that were shown."""
    request, shown = re.findall(r"^  (http://127\.0\.0\.1:\d+/\S+)$", screen, re.M)[-1], []
    for _ in range(buttons + 1):
        with urllib.request.urlopen(request) as response:
            form = Form(response.read().decode())
        shown.append(response.url)
        if form.action is None:
            break
        request = urllib.request.Request(urllib.parse.urljoin(response.url, form.action), urllib.parse.urlencode(form.fields).encode())
    return shown

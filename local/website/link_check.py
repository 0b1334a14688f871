"""Checks the links of a built site: pages, anchors, pictures, scripts and styles."""

import html.parser
import pathlib
import urllib.parse


class Page(html.parser.HTMLParser):
    """The anchors of an HTML file, and the addresses in it with their tags."""

    def __init__(self, file: pathlib.Path) -> None:
        super().__init__()
        self.anchors: set[str] = set()
        self.addresses: list[tuple[str, str]] = []
        self.feed(file.read_text())

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        for name, value in attrs:
            if value and (name == "id" or (tag, name) == ("a", "name")):
                self.anchors.add(value)
            elif value and name in ("href", "src"):
                self.addresses.append((tag, value))


def broken(site: pathlib.Path) -> list[str]:
    """Each address that leads nowhere within the site, or that loads something from another host."""
    site = site.resolve()
    pages = {file: Page(file) for file in sorted(site.rglob("*.html"))}

    def fault(file: pathlib.Path, tag: str, address: str) -> str | None:
        parts = urllib.parse.urlsplit(address)
        if parts.scheme or parts.netloc:
            return None if tag == "a" or parts.scheme == "data" else "is loaded from another host"
        target = (file.parent / urllib.parse.unquote(parts.path)).resolve() if parts.path else file
        if not target.is_relative_to(site) or not target.is_file():
            return "does not exist"
        if parts.fragment and target in pages and urllib.parse.unquote(parts.fragment) not in pages[target].anchors:
            return "has no such anchor"
        return None

    faults = ((file, address, fault(file, tag, address)) for file, page in pages.items() for tag, address in page.addresses)
    return sorted({f"{file.relative_to(site)}: {address} {reason}" for file, address, reason in faults if reason})

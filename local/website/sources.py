"""Gathers what can be reached from the README. Each file keeps its path, so a page is where messages say."""

import html
import pathlib
import posixpath
import shutil
import subprocess
import urllib.parse

from . import markdown
from .contents import HOME, INDEX

# A browser would download source files, and a web server lists no folder. The site has no forge to link to, so it shows them itself.
VIEW = """<!DOCTYPE html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1"><meta name="color-scheme" content="light dark">
<title>{path}</title>
<body style="font-family: sans-serif; margin: 1.5em">
<p><a href="{home}">plangate</a> / {path}</p>
<pre style="white-space: pre-wrap; overflow-wrap: anywhere; line-height: 1.5">{content}</pre>
"""


def gather(root: pathlib.Path, folder: pathlib.Path) -> list[str]:
    """Fills the source folder of mdBook. Returns the pages, in the order in which they are first linked."""
    # What git ignores, like a state in an example, is never published.
    listed = subprocess.check_output(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"], cwd=root, text=True)
    files = {name for name in listed.split("\0") if (root / name).is_file()}
    pages = [HOME, INDEX]

    def add(target: str) -> str:
        """Returns what the site has for it. A target that does not exist is left to the check of the links."""
        if target not in files:
            inside = sorted(name for name in files if name.startswith(f"{target}/"))
            return _add_folder(root, folder, target, inside) if inside else target
        if not target.endswith(".md"):
            return _add_file(root, folder, target)
        if target not in pages:
            pages.append(target)
        return target

    # Schemas refer to each other, also to those that no page links to.
    for name in files:
        if name.startswith("docs/") and name.endswith(".json"):
            add(name)
    for page in pages:
        text = markdown.without_quoted_headings((root / page).read_text())
        _place(folder, page).write_text(markdown.with_targets(page, text, add))
    return pages


def _add_file(root: pathlib.Path, folder: pathlib.Path, path: str) -> str:
    content = (root / path).read_bytes()
    is_picture_or_schema = path.startswith("docs/") and not path.endswith(".md")
    if is_picture_or_schema or b"\0" in content:
        shutil.copyfile(root / path, _place(folder, path))
        return path
    return _add_view(folder, f"{path}.html", path, html.escape(content.decode(errors="replace")))


def _add_folder(root: pathlib.Path, folder: pathlib.Path, path: str, files: list[str]) -> str:
    links = []
    for name in files:
        address = urllib.parse.quote(posixpath.relpath(_add_file(root, folder, name), path))
        links.append(f'<a href="{address}">{html.escape(posixpath.relpath(name, path))}</a>')
    return _add_view(folder, f"{path}/index.html", path, "\n".join(links))


def _add_view(folder: pathlib.Path, address: str, path: str, content: str) -> str:
    _place(folder, address).write_text(VIEW.format(path=html.escape(path), home="../" * address.count("/") + "index.html", content=content))
    return address


def _place(folder: pathlib.Path, path: str) -> pathlib.Path:
    (folder / path).parent.mkdir(parents=True, exist_ok=True)
    return folder / path

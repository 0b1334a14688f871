"""The site: a small repository shows how it is built, and Chromium reads the real one of `make docs` from its files."""

import json
import subprocess
import time

import pytest

from local.website import contents, markdown
from local.website.__main__ import OUT, build
from tests.page import chromium

INDEX = "# All\n\n## Start\n\n[a](guides/A.md)\n\n## Guides\n\n- **Daily:** [again](guides/A.md),\n  [records](records/README.md)\n"
FILES = {
    "README.md": "# Home\n", "docs/README.md": INDEX, "docs/guides/A.md": "# Page A\n\n## Part\n", "docs/records/README.md": "# Records\n\n[one](ONE.md)\n",
    "docs/records/ONE.md": "# One\n", "src/main.rs": "Vec<u8>\n", "src/local.tfstate": "secret\n", ".gitignore": "*.tfstate\n"}


def built(tmp_path, readme):
    root = tmp_path / "repository"
    for name, text in (FILES | {"README.md": f"# Home\n\n{readme}\n"}).items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    subprocess.run(["git", "init", "--quiet", root], check=True)
    return build(root, tmp_path / "site")


def test_the_contents_follow_the_index(tmp_path):
    assert built(tmp_path, "[part](docs/guides/A.md#part)") == []
    pages = [name for name in FILES if name.endswith(".md")]
    assert [line for line in contents.summary(tmp_path / "repository", pages).splitlines() if line] == [
        "[Home](README.md)", "[All](docs/README.md)", "# Start", "- [Page A](docs/guides/A.md)",
        "# Guides: Daily", "- [Records](docs/records/README.md)", "  - [One](docs/records/ONE.md)"]


def test_the_heading_of_a_quoted_comment_is_no_section():
    quote = "> ### plangate\n>         # known after apply\n"
    assert markdown.without_quoted_headings(f"## Apply\n{quote}") == "## Apply\n> **plangate**\n>         # known after apply\n"


def test_a_linked_folder_is_shown_without_what_git_ignores_and_code_stays_as_it_is(tmp_path):
    assert built(tmp_path, "[sources](src/)\n\n```text\n[sample](src/main.rs)\n```") == []
    assert sorted(file.name for file in (tmp_path / "site/src").iterdir()) == ["index.html", "main.rs.html"]
    assert "Vec&lt;u8&gt;" in (tmp_path / "site/src/main.rs.html").read_text()
    assert "[sample](src/main.rs)" in (tmp_path / "site/index.html").read_text()


@pytest.mark.parametrize(("readme", "fault"), [
    ("[a](docs/guides/B.md)", "docs/guides/B.html does not exist"), ("[a](docs/guides/A.md#other)", "docs/guides/A.html#other has no such anchor"),
    ("![a](docs/a.png)", "docs/a.png does not exist"), ("![a](https://example.com/a.png)", "https://example.com/a.png is loaded from another host")])
def test_a_broken_link_is_named(tmp_path, readme, fault):
    assert f"README.html: {fault}" in built(tmp_path, readme)


@pytest.fixture(scope="module")
def browser():
    if chromium.PROGRAM is None:
        pytest.skip(chromium.MISSING)
    with chromium.Chromium() as started:
        yield started


def awaited(browser, expression):
    deadline = time.monotonic() + 30
    while not (value := browser.evaluate(expression)):
        assert time.monotonic() < deadline, expression
        time.sleep(0.1)
    return value


def found(browser, question):
    """The addresses of the results of a search."""
    browser.open(OUT / "index.html")
    browser.evaluate("document.querySelector('#mdbook-search-toggle').click()")
    browser.evaluate(f"document.querySelector('#mdbook-searchbar').value = {json.dumps(question)}")
    browser.key("Shift")
    return awaited(browser, "[...document.querySelectorAll('#mdbook-searchresults a')].map(a => a.getAttribute('href').replace(/\\?[^#]*/, ''))")


@pytest.mark.parametrize(("question", "page"), [
    ("how do I set up Slack?", "docs/guides/slack.html"), ("how much does it cost", "docs/operate/costs.html"),
    ("s3 backend", "docs/guides/workspaces.html#your-backend"), ("roll back", "docs/guides/rollback.html"),
    ("distinct-approver-required", "docs/reference/reasons.html"),
    ("docs/operate/settings.md#settings", "docs/operate/settings.html#settings")])
def test_the_search_has_the_answer_among_its_first_results(browser, question, page):
    best = found(browser, question)[:3]
    assert any(address.startswith(page) for address in best), best


def test_each_diagram_is_drawn(browser):
    pages = [page for page in OUT.rglob("*.html") if 'class="language-mermaid"' in page.read_text()]
    assert pages
    for page in pages:
        browser.open(page)
        awaited(browser, "!document.querySelector('code.language-mermaid') && document.querySelector('.diagram svg') !== null")

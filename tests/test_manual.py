"""Every page of the manual can be reached, and links from pages and code lead to files and headings that exist."""

import pathlib
import re
import subprocess

from local.generate.examples import PLACE

ROOT = pathlib.Path(__file__).resolve().parents[1]

# Those of Rust itself.
CARGO = {"build", "check", "install", "test"}
INDEX = ROOT / "docs/README.md"


def pages() -> list[pathlib.Path]:
    """The pages of the repository."""
    listed = subprocess.run(["git", "ls-files", "*.md"], cwd=ROOT, capture_output=True, text=True, check=True).stdout
    return [ROOT / name for name in listed.split()]


def anchor_of(heading: str) -> str:
    """The anchor that forges make of a heading."""
    return re.sub(r"[^\w\- ]", "", heading.strip().lower()).replace(" ", "-")


def anchors(page: pathlib.Path) -> set[str]:
    """The anchors of a page: of its headings, as forges make them, and those that it names."""
    text = page.read_text()
    headings = re.findall(r"^#+ (.+)$", re.sub(r"^```.*?^```", "", text, flags=re.S | re.M), re.M)
    made = {anchor_of(heading) for heading in headings}
    return made | set(re.findall(r'<a name="([^"]+)">', text))


def links(text: str) -> list[str]:
    """The links of a text within the repository."""
    found = re.findall(r"\]\(([^)\s]+)\)", re.sub(r"^```.*?^```", "", text, flags=re.S | re.M))
    return [link for link in found if "://" not in link and not link.startswith("mailto:")]


def target(page: pathlib.Path, link: str) -> pathlib.Path:
    path = link.partition("#")[0]
    return (page.parent / path).resolve() if path else page


def exists(page: pathlib.Path, link: str) -> bool:
    file, anchor = target(page, link), link.partition("#")[2]
    return file.exists() and (not anchor or file.suffix != ".md" or anchor in anchors(file))


def test_every_link_leads_somewhere():
    assert [f"{page.relative_to(ROOT)}: {link}" for page in pages() for link in links(page.read_text()) if not exists(page, link)] == []


def test_a_named_anchor_stands_before_a_heading():
    """`plangate docs` prints the section of the next heading."""
    assert [(page, name) for page in pages() for name in re.findall(r'^<a name="([^"]+)"></a>\n+[^#<\n]', page.read_text(), re.M)] == []


def test_code_and_templates_name_current_pages():
    command = ["git", "grep", "-oIP", r"(?<![\w/.-])docs/[a-z/-]+\.md(#[\w-]+)?", "--", ":!tests/upgrade/fixtures"]
    named = [line.split(":") for line in subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout.splitlines()]
    assert [f"{file}: {link}" for file, link in named if not exists(ROOT / "README.md", link)] == []


def test_only_the_index_is_at_the_top_of_the_manual():
    assert set(INDEX.parent.glob("*.md")) == {INDEX}, "a new page belongs in guides, operate or develop"


def test_every_page_is_in_the_index_or_in_the_guide_for_contributors():
    listed = {target(page, link) for page in (INDEX, ROOT / "CONTRIBUTING.md") for link in links(page.read_text())}
    assert [page for page in pages() if page.parent.name in ("start", "guides", "operate", "develop", "reference") and page not in listed] == []


def test_of_the_pages_for_users_only_the_upgrade_page_mentions_earlier_releases():
    _, *published = re.findall(r"^## (\d+\.\d+)", (ROOT / "CHANGELOG.md").read_text(), re.M)
    names = "|".join(map(re.escape, [*published, "0.1"]))
    # The same number with a unit is a figure.
    unit = r"\s+(?:%|cents?|dollars?|s|seconds?|vCPUs?)(?!\w)"
    earlier = re.compile(rf"(?<![\w.])(?:{names})(?:\.\d+)?\b(?!{unit})|(?:older|earlier|former|previous)\s+releases?\b")
    for_users = [page for page in pages() if page.parent.name in ("start", "guides", "operate") or page == ROOT / "README.md"]
    found = {page.name: mentions for page in for_users if (mentions := earlier.findall(page.read_text()))}
    assert found.pop("upgrade.md") and found == {}


def test_a_page_names_no_other_command_of_cargo_without_its_installation():
    missing = []
    for page in pages():
        text = page.read_text()
        others = set(re.findall(r"\bcargo ([a-z][a-z-]+)", text)) - CARGO
        missing += [f"{page.relative_to(ROOT)}: cargo {name}" for name in sorted(others) if f"cargo install cargo-{name}" not in text]
    assert missing == []


def test_the_ordinary_path_is_nine_pages_of_at_most_8000_words_with_the_readme():
    start = list((ROOT / "docs/start").glob("*.md"))
    assert len(start) == 9
    assert sum(len(page.read_text().split()) for page in [ROOT / "README.md", *start]) <= 8000


def test_a_guide_has_at_most_700_words_besides_its_recorded_examples():
    guides = [page for page in pages() if page.parent.name in ("guides", "operate")]
    long = {page.stem for page in guides if len(PLACE.sub("", page.read_text()).split()) > 700}
    assert long == {"comparison", "threat-model", "upgrade"}, "split the page by its tasks"

"""`make generate` writes what is out of date, `make check` names it, and the pages leave nothing out."""

import re
import subprocess

from deploy.template import read
from local.generate import examples, template_pages
from local.generate.__main__ import ROOT, generated, update
from local.generate.markdown import page


def test_the_check_names_changed_missing_and_stray_files_and_writes_nothing(tmp_path):
    files = {f"docs/reference/{name}.md": page(name, "a test") for name in ("same", "edited", "missing")}
    assert update(tmp_path, files, check=False) == update(tmp_path, files, check=True) == []
    folder = tmp_path / "docs/reference"
    (folder / "edited.md").write_text("by hand")
    (folder / "handwritten.md").write_text("# No source")
    (folder / "missing.md").rename(folder / "stray.md")
    assert re.findall(r"(\w+)\.md", " ".join(update(tmp_path, files, check=True))) == ["stray", "edited", "missing"]
    assert (folder / "edited.md").read_text() == "by hand"
    assert len(update(tmp_path, files, check=False)) == 1 and (folder / "edited.md").read_text() == page("edited", "a test")


def test_the_page_of_roles_has_every_statement_and_its_conditions():
    templates = {name: read((ROOT / "infra" / name).read_text()) for name in template_pages.TITLES}
    roles = template_pages.roles(templates)
    assert len(re.findall(r"^\| (?!statement )", roles, re.M)) == str(templates).count("'Effect':") + str(templates).count("'AWS::Lambda::Permission'")
    assert roles.count("**Deny**") == str(templates).count("'Effect': 'Deny'")
    assert "`DEC#*` (if DecidesInPullRequests)" in roles.split("### PullRequestsRole\n")[1].split("###")[0]


def test_an_edited_example_is_named_and_written_again(tmp_path):
    (tmp_path / examples.RECORDED / "story").mkdir(parents=True)
    (tmp_path / examples.RECORDED / "story/plan.txt").write_text("```\n\\1 to add\n```\n")
    (tmp_path / "README.md").write_text("1. Before\n   <!-- example: story/plan -->\n   by hand\n   <!-- end -->\n2. After\n")
    pages, problems = examples.pages(tmp_path)
    assert problems == [] and update(tmp_path, pages, check=True) == ["README.md differs from its source: run `make generate`"]
    update(tmp_path, pages, check=False)
    written = "1. Before\n   <!-- example: story/plan -->\n\n   ```\n   \\1 to add\n   ```\n\n   <!-- end -->\n2. After\n"
    assert (tmp_path / "README.md").read_text() == written and examples.pages(tmp_path) == ({"README.md": written}, [])


def test_an_example_without_an_end_a_recording_or_a_page_is_named(tmp_path):
    (tmp_path / examples.RECORDED).mkdir(parents=True)
    for name in ("open", "unused"):
        (tmp_path / examples.RECORDED / f"{name}.txt").write_text("output\n")
    page = "<!-- example: open -->\nProse that must stay.\n<!-- example: invented -->\n<!-- end -->\n"
    (tmp_path / "README.md").write_text(page)
    assert examples.pages(tmp_path) == ({"README.md": page}, [
        "README.md: the example open lacks `<!-- end -->`", "README.md: no test has recorded the example invented",
        "no page shows tests/manual/recorded/unused.txt"])


def test_git_marks_the_generated_and_frozen_files_and_no_page_that_people_edit():
    marked = subprocess.check_output(["git", "ls-files", ":(attr:linguist-generated)"], cwd=ROOT, text=True).split()
    frozen = {path.relative_to(ROOT).as_posix() for path in ROOT.glob("tests/upgrade/fixtures/**/*") if path.is_file()}
    assert {name for name in marked if name.startswith(("docs/", "infra/", "tests/upgrade/"))} == generated().keys() | frozen

"""The copy of the main branch that the installer plans. Git judges it."""

import contextlib
import os
import subprocess

import pytest

from deploy.install import main_branch
from deploy.install.checkout import Checkout


def git(folder, command):
    names = {f"GIT_{who}_{what}": "alice@example.com" for who in ("AUTHOR", "COMMITTER") for what in ("NAME", "EMAIL")}
    return subprocess.check_output(f"git {command}", shell=True, cwd=folder, env=os.environ | names, text=True).strip()


def commit(top, files):
    for name, text in files.items():
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_text(text)
    git(top, "add -A && git commit -qm Change")
    return git(top, "rev-parse HEAD")


@pytest.fixture
def remote(tmp_path):
    git(tmp_path, "init -qb trunk remote")
    commit(tmp_path / "remote", {"README.md": ""})
    commit(tmp_path / "remote", {"app/main.tf": "main", "plangate.yaml": "main"})
    return tmp_path / "remote"


def clone(remote, options=""):
    git(remote.parent, f"-c protocol.file.allow=always clone -q {options} file://{remote} shop")
    return Checkout(remote.parent / "shop", "github.com/acme/shop", "https://github.com")


def files(top):
    return {str(path.relative_to(top)): path.read_text() for path in top.rglob("*") if path.is_file() and ".git" not in path.parts}


def copies(here):
    return [files(copy.top) for copy in main_branch.copies(here, main_branch.find(here, None))]


@pytest.mark.parametrize("options", ["", "--depth 1", "--sparse", "--filter=blob:none --sparse"])
def test_the_copy_is_a_clean_checkout_of_the_pushed_commit(remote, options):
    git(remote, "config uploadpack.allowFilter true")
    here = clone(remote, options)
    commit(here.top, {"unpushed.tf": ""})
    (here.top / "untracked.tf").touch()
    (hook := here.top / ".git/hooks/post-index-change").parent.mkdir(exist_ok=True)
    hook.write_text(f"#!/bin/sh\n[ -z \"$GIT_INDEX_FILE\" ] || touch {here.top}/hooked\n")
    hook.chmod(0o755)
    before = git(here.top, "status --porcelain && git for-each-ref && git worktree list")

    with contextlib.closing(main_branch.copies(here, main_branch.find(here, None))) as made:
        top = next(made).top
        assert files(top) == files(remote) and top.name == "shop"
        assert git(top, "status --porcelain --ignored && git log -1 --format=%H && git branch --show-current && git remote get-url origin").split() == [
            git(remote, "rev-parse HEAD"), "trunk", "https://github.com/acme/shop"]
    assert not top.exists() and git(here.top, "status --porcelain && git for-each-ref && git worktree list") == before


def test_uncommitted_settings_count_and_those_of_another_branch_come_second(remote):
    here = clone(remote)
    git(here.top, "switch -qc other")
    commit(here.top, {"app/main.tf": "other", "plangate.yaml": "other"})
    assert [(each["app/main.tf"], each["plangate.yaml"]) for each in copies(here)] == [("main", "main"), ("main", "other")]
    (here.top / "plangate.yaml").write_text("edited")
    assert [(each["app/main.tf"], each["plangate.yaml"]) for each in copies(here)] == [("main", "edited")]


def test_settings_that_are_a_link_on_the_branch_are_not_written_through(remote, tmp_path):
    (outside := tmp_path / "outside").write_text("kept")
    (remote / "plangate.yaml").unlink()
    (remote / "plangate.yaml").symlink_to(outside)
    commit(remote, {})
    here = clone(remote)
    (here.top / "plangate.yaml").unlink()
    (here.top / "plangate.yaml").write_text("edited")
    assert copies(here)[0]["plangate.yaml"] == "edited" and outside.read_text() == "kept"


def test_a_submodule_has_the_version_of_the_branch(remote, tmp_path):
    git(tmp_path, "init -qb main modules")
    commit(tmp_path / "modules", {"queue.tf": "pinned"})
    git(remote, f"-c protocol.file.allow=always submodule -q add {tmp_path}/modules shared && git commit -qm Add")
    here = clone(remote, "--recurse-submodules")
    commit(here.top / "shared", {"queue.tf": "newer"})
    assert copies(here)[0]["shared/queue.tf"] == "pinned"


def test_a_branch_that_was_never_pushed_counts_only_without_a_remote(remote):
    here = clone(remote)
    git(here.top, "switch -qc main")
    assert main_branch.find(here, "main") is None
    git(here.top, "remote remove origin")
    assert main_branch.find(here, None) == main_branch.Branch("main", git(here.top, "rev-parse HEAD"))

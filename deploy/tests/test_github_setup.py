"""The App, logins and repositories on the fake GitHub. Parameter Store is a dictionary."""

import json
import subprocess
import urllib.error
import urllib.parse
import urllib.request
from types import SimpleNamespace
from unittest import mock

import pytest
import yaml

from deploy import DeployError, github_app
from deploy.install import checkout, ci_roles, forges, github, logins, manifest_flow, people, repositories, workflows
from deploy.install.workspaces import Workspace
from deploy.settings import parse
from forms import Form, click_through
from local.github import GitHub

NAME, STACK = "github.com/acme/shop", {"ApiUrl": "https://api.example", "GateKeyArn": "the key"}


class Journal(SimpleNamespace):
    def write(self, entries):
        self.entries = {name: value for name, value in (self.entries | entries).items() if value is not None}


@pytest.fixture
def fake(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", "/usr/bin:/bin")
    monkeypatch.setattr(forges.shutil, "which", lambda _: None)
    with GitHub(tmp_path) as fake:
        fake.remove_app()
        fake.create("acme/shop", {"README.md": ""})
        yield fake


def settings_for(fake, **more):
    return parse({"region": "eu-central-1", "stack": "gate", "parameters": {"GitHubApiUrl": fake.api}, "repositories": {NAME: {}}, **more})


@pytest.fixture
def account():
    stored = {}
    ssm = SimpleNamespace(put_parameter=lambda Name, Value, **_: stored.update({Name: Value}), delete_parameter=lambda Name: stored.pop(Name),
                          get_parameters=lambda Names, **_: {"Parameters": [{"Value": stored[name]} for name in Names if name in stored]})
    return SimpleNamespace(client=lambda _: ssm, stored=stored, pause=0, partition="aws", number="111122223333")


def person_who(monkeypatch, capsys, *actions):
    """Does one of these whenever the installer waits. None is Enter."""
    left = list(actions)

    def select(*_):
        action = left.pop(0) if left else lambda _: None
        return ([] if action and (action(capsys.readouterr().out) or True) else ["a line"], [], [])

    monkeypatch.setattr(github.select, "select", select)
    monkeypatch.setattr("sys.stdin", SimpleNamespace(isatty=lambda: True))
    monkeypatch.setattr("builtins.input", lambda: "")


def test_an_interruption_after_the_creation_loses_neither_the_app_nor_its_key(fake, account, monkeypatch, capsys):
    def interrupt(screen):
        if "Waiting until" in screen:
            raise KeyboardInterrupt

    person_who(monkeypatch, capsys, lambda screen: click_through(screen, buttons=2), *[interrupt] * 100_000)
    with pytest.raises(KeyboardInterrupt):
        github.connect(account, settings_for(fake), STACK)

    settings = settings_for(fake)
    person_who(monkeypatch, capsys, click_through)
    assert github.connect(account, settings, STACK)
    (manifest, owner), = fake.registered
    assert (owner, manifest["public"], fake.webhooks.url) == ("acme", False, "https://api.example/github/events")
    assert settings.repositories == {NAME: {"subject": "repo:acme@9919/shop@1000", "branch": "main"}}

    with mock.patch.object(github_app, "install") as install:
        github.import_key(account, settings, STACK)
        assert not install.called and github.show(account, settings), "the stack does not have the App yet"
        github.import_key(account, settings, STACK | settings.parameters)
    assert install.call_args.args[2].private_numbers() == fake._key.private_numbers()
    assert account.stored == {settings.parameters["GitHubWebhookSecretParameter"]: fake.secret} and not github.show(account, settings)


def test_the_app_can_be_postponed_and_is_not_created_without_a_terminal(fake, account, monkeypatch, capsys):
    settings = settings_for(fake)
    assert not github.connect(account, settings, STACK)
    person_who(monkeypatch, capsys, None)
    assert not github.connect(account, settings, STACK)
    assert settings == settings_for(fake) and not account.stored


def test_only_the_browser_that_began_the_flow_can_end_it_and_only_once():
    def status(url):
        with pytest.raises(urllib.error.HTTPError) as refused:
            urllib.request.urlopen(url)
        return refused.value.code

    convert = mock.Mock(side_effect=DeployError("refused"))
    with manifest_flow.serve("https://github.example/new", {"name": '"><script>'}, convert) as (url, result):
        form = Form(urllib.request.urlopen(url).read().decode())
        manifest, state = json.loads(form.fields["manifest"]), form.action.partition("?")[2]
        back = manifest["redirect_url"]
        assert manifest["name"] == '"><script>' and status(urllib.parse.urljoin(url, "/")) == 404
        assert [status(f"{back}?code=theirs{more}") for more in ("", "&state=", "&state=%C3%A9")] == [404] * 3 and not convert.called
        assert status(f"{back}?code=first&{state}") == 502 and status(f"{back}?code=second&{state}") == 409
    assert convert.call_args_list == [mock.call("first")] and isinstance(result.exception(), DeployError)


def test_a_repository_that_has_moved_or_customizes_its_subject_gets_no_role(fake):
    forge, repository = forges.of_kind(settings_for(fake), "github"), fake.repositories["acme/shop"]
    token = fake.token(fake.plangate, {"actions": "read"})
    repository.claim_keys = ["repository_owner"]
    with pytest.raises(DeployError, match="customizes the subject"):
        github.describe(forge, NAME, token)
    repository.claim_keys = None
    fake.rename(repository, "store")
    with pytest.raises(forges.ForgeError):
        github.describe(forge, NAME, token)


def test_a_login_is_resolved_once_and_never_followed(fake):
    def resolved(account):
        settings = settings_for(fake, people={"bob": {"github": account, "actions": ["read"]}})
        lines = logins.resolve(settings, journal)
        logins.remember(settings, journal)
        return settings.people["bob"]["github"]["id"], len(lines)

    journal, first = Journal(entries={}), fake.account("bob").id
    assert resolved("Bob") == (first, 1)
    fake.change_login("bob")
    second = fake.account("bob").id
    assert resolved("bob") == resolved({"login": "bob", "id": first}) == resolved({"id": first}) == (first, 0)

    fake.account("carol")
    for wrong, reason in (({"login": "carol", "id": first}, "correct `login`"), ("nobody", "no person"), ("acme", "no person")):
        with pytest.raises(DeployError, match=reason):
            resolved(wrong)
    assert resolved({"login": "bob", "id": second}) == (second, 1)


@pytest.mark.parametrize(("now", "before", "users"), [({}, {}, [1, 2]), ({"github": {"id": 3}}, {}, [2, 3]), ({}, {"github": {"id": 1}}, [2])])
def test_accounts_that_were_linked_by_hand_stay_until_the_settings_name_one(fake, now, before, users):
    stored = [{"host": "github.com", "user": 1}, {"host": "gitlab.com", "user": 2}]
    assert [each["user"] for each in people._forge_accounts(settings_for(fake), now, before, stored)] == users


@pytest.mark.parametrize(("origin", "api", "issuer", "variable"), [
    ("https://github.com", "https://api.github.com", "token.actions.githubusercontent.com", "GH_TOKEN"),
    ("https://acme.ghe.com", "https://api.acme.ghe.com", "token.actions.acme.ghe.com", "GH_TOKEN"),
    ("https://git.example", "https://git.example/api/v3", "git.example/_services/token", "GH_ENTERPRISE_TOKEN")])
def test_each_kind_of_github_has_its_urls(monkeypatch, origin, api, issuer, variable):
    monkeypatch.delenv("GITHUB_API_URL", raising=False)
    forge = forges.of_kind(SimpleNamespace(parameters=forges.parameters("github", origin)), "github")
    assert (forge.web, forge.api, forge.issuer, forge.token_variable) == (origin, api, issuer, variable)


def test_a_grant_has_only_the_workspaces_that_the_settings_give_to_the_repository(fake):
    def workspace(number, repository):
        return Workspace(f"w{number}", {"pull_requests": {"repository": repository}}, f"ws-{number:03}")

    edited = Workspace("edited", {}, "ws-edited", {"spec": {"pull_requests": {"repository": NAME}}})
    listed = [*(workspace(number, "github.com/Acme/Shop") for number in range(201)), workspace(300, f"{NAME}-2"), edited]
    wanted = repositories._wanted(settings_for(fake), Journal(entries={}), NAME, listed)["workspaces"]
    administrator = mock.Mock(ask=lambda _, verb, *__, **___: {"documents": []} if verb == "list" else None)
    assert ci_roles.write_grants(administrator, ci_roles.Job(NAME), (["read"], wanted))
    assert [len(each.kwargs["document"]["spec"]["workspaces"]) for each in administrator.change.call_args_list] == [200, 1]


@pytest.mark.parametrize(("remote", "repository", "origin"), [
    ("git@GitHub.com:acme/shop.git", "github.com/acme/shop", "https://github.com"),
    ("ssh://git@ssh.github.com:443/acme/shop.git", "github.com/acme/shop", "https://github.com"),
    ("https://x:sesame@github.com/acme/shop.js/", "github.com/acme/shop.js", "https://github.com"),
    ("ssh://git@gitlab.example:2222/a/b/c.git", "gitlab.example/a/b/c", "https://gitlab.example"),
    ("https://gitlab.example:8443/a/b", "gitlab.example/a/b", "https://gitlab.example:8443"), ("/srv/git/shop.git", None, None), ("../a/shop", None, None)])
def test_the_remote_names_the_repository(tmp_path, monkeypatch, remote, repository, origin):
    monkeypatch.chdir(tmp_path)
    assert checkout.find() is None
    subprocess.run(["sh", "-c", 'git init -q && git remote add origin "$0"', remote], check=True)
    assert checkout.find() == (repository and checkout.Checkout(tmp_path, repository, origin))


@pytest.mark.parametrize(("target", "connected", "host"), [
    ("ssh.github.com", [], "github.com"), ("10.0.0.5", [], "work"), ("10.0.0.5", ["git.example/Acme/shop", "github.com/acme/other"], "git.example")])
def test_an_ssh_alias_leads_to_a_public_server_or_to_the_confirmed_one(tmp_path, monkeypatch, target, connected, host):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PATH", f"{tmp_path}:/usr/bin:/bin")
    (tmp_path / "ssh").write_text(f'#!/bin/sh\n[ "$*" = "-G -- work" ] && printf "user git\\nhostname {target}\\nport 22\\n"\n')
    (tmp_path / "ssh").chmod(0o755)
    subprocess.run("git init -q && git remote add origin work:acme/shop.git", shell=True, check=True)
    assert checkout.find(connected).repository == f"{host}/acme/shop"


@pytest.mark.parametrize(("is_protected", "current", "pushed"), [(False, "main", "main"), (True, "main", "plangate-setup-2"),
                                                                 (None, "main", "plangate-setup-2"), (True, "mine", "mine")])
def test_the_advised_git_commands_leave_a_protected_branch_alone(tmp_path, monkeypatch, is_protected, current, pushed):
    def shell(line):
        return subprocess.check_output(line, shell=True, text=True)

    (top := tmp_path / "top").mkdir()
    monkeypatch.chdir(top)
    shell("git init -q --bare ../remote && git init -q -b main && git config user.name a && git config user.email a@example.com && "
          f"git remote add origin ../remote && git commit -q --allow-empty -m first && git branch plangate-setup && git switch -qC {current}")
    (top / "my settings.json").touch()
    here = checkout.Checkout(top, NAME, "https://github.com")

    advice, = workflows.commit_advice(here, ["my settings.json", "plangate.yml"], "main", is_protected)
    shell(" && ".join(advice.commands))
    assert shell("git -C ../remote branch --format '%(refname:short)'").split() == [pushed]
    assert shell(f"git -C ../remote ls-tree --name-only {pushed}") == "my settings.json\n"
    assert workflows.commit_advice(here, ["my settings.json"], "main", is_protected) == []


def test_a_job_is_updated_until_somebody_edits_it(tmp_path):
    top, path = tmp_path / "top", tmp_path / "top/ci/job.yml"
    assert workflows.update(top, "ci/job.yml", "a: 1\n")
    path.write_bytes(path.read_bytes().replace(b"\n", b"\r\n"))
    assert workflows.update(top, "ci/job.yml", "a: 2\n") and yaml.safe_load(path.read_text()) == {"a": 2}
    for edited in (path.read_text() + "b: 3\n", "own: job\n", ""):
        path.write_text(edited)
        assert not workflows.update(top, "ci/job.yml", "a: 4\n") and path.read_text() == edited

    (top / "linked").symlink_to(tmp_path)
    assert not workflows.update(top, "linked/job.yml", "a: 1\n") and not (tmp_path / "job.yml").exists()


def test_two_people_cannot_share_an_account(fake):
    fake.account("bob")
    settings = settings_for(fake, people={name: {"github": "bob", "actions": ["read"]} for name in ("bob", "carol")})
    with pytest.raises(DeployError, match="bob and carol"):
        logins.resolve(settings, Journal(entries={}))


def test_a_repository_that_only_changes_its_letter_case_keeps_its_role_in_the_journal(fake):
    settings, connected = settings_for(fake), {"subject": "repo:acme/shop", "branch": "main", "branches": ["main"], "workspaces": []}
    journal = Journal(entries={f"repository/{NAME.title()}": connected})
    assert repositories.Connector(None, settings, None, journal, None, "", []).disconnect(NAME.title())
    assert repositories.removed(settings, journal) == [] and repositories.connection(journal, NAME) == connected


def test_a_former_name_in_the_repository_is_found(tmp_path):
    renamed = [Workspace("storage", {"renamed_from": "data"})]
    found = {"data": "storage"}
    for text, expected in (("folders:\n  data: data", found), ("folders:\n  data: [{workspace: data}]", found), ("folders: {data: storage}", {}), ("[", {})):
        (tmp_path / "plangate.yaml").write_text(text)
        assert workflows.outdated_names(tmp_path, renamed) == expected

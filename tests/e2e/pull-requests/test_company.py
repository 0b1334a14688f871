"""In a company: GitHub's limits, a GitLab with a private certificate authority, and an organization that wants every upload to name its encryption."""

import json
import ssl
import time

import pytest

from deploy.tests.company import make_certificates, organization_policy
from gate import gate_of_its_own, wait_until
from local.github import GitHub
from local.gitlab import GitLab
from local.stack import ACCOUNT
from pull_requests import PIPELINE, TeamRepository
from test_pull_requests import APPROVER, AUTHOR, GRANTS, REVIEWER, larger, looks, looks_until

pytestmark = pytest.mark.xdist_group("company")


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("company")


@pytest.fixture(scope="module")
def world(folder):
    gitlab = GitLab(folder / "gitlab")
    gitlab.server.use_tls(make_certificates(folder, "IP:127.0.0.1"))
    with GitHub(folder / "github", "git.acme.com") as github, gitlab, gate_of_its_own("company", None, github, gitlab) as world:
        connect(world, github, gitlab)
        (world.stack.directory / "organization-policy").write_text(organization_policy("NameTheEncryption"))
        yield world
        world.scan_for_secrets()


def connect(world, *forges):
    for forge in forges:
        forge.connect(world.gate.api)
    for name in (AUTHOR, REVIEWER, APPROVER):
        world.person(name)
    world.document("principal", PIPELINE, {"person": PIPELINE, "bot": True, "iam": [{"account": ACCOUNT, "role": PIPELINE}]})


def repository(world, forge, tmp_path):
    name = f"shop-{time.monotonic_ns()}"
    return TeamRepository(world, forge, name, tmp_path / name, GRANTS, environments=("production",), rules={"require": [], "propose_on_merge": True})


def problems(world):
    return {each["state"] for each in world.person(AUTHOR).cli("status").json["problems"]}


def test_an_approved_apply_starts_while_another_repository_cannot_be_written_to(world, tmp_path):
    github, (first, second) = world.github, (repository(world, world.github, tmp_path) for _ in range(2))
    second.merges(AUTHOR, second.opens(AUTHOR, "larger", larger(2)))
    run = wait_until(lambda: next((each for each in second.runs("production") if each.status == "awaiting_approval"), None), "the apply of the merge")

    (journal := world.stack.directory / "decisions").touch()
    github.creations, github.retry_seconds = 0, 8
    change = first.opens(AUTHOR, "larger", larger(2))
    looks_until(world, lambda: "rate-limited" in problems(world), "the limit in `status`")
    run.approve(REVIEWER)
    run.wait("applied")
    assert github.own_comments(change) == []
    assert [each for each in map(json.loads, journal.read_text().splitlines()) if each[1] == "s3:PutObject" and not each[3]] == []

    github.creations = 80
    looks_until(world, lambda: github.own_comments(change) and "rate-limited" not in problems(world), "the comment")


def test_the_schedule_asks_a_repository_once_for_its_changes(world, tmp_path):
    github, shop = world.github, repository(world, world.github, tmp_path)
    change = shop.opens(AUTHOR, "larger", larger(2))
    shop.comment(change)
    world.quiet()
    github.tokens.clear()
    github.server.requests.clear()
    looks(world)
    assert sum(request.path.endswith(f"{shop.name}/pulls") for request in github.server.requests) in (1, 2), "once more after the refused token"


def test_a_gitlab_with_a_private_authority_gets_its_comment_once_that_is_trusted(world, folder, tmp_path):
    shop = repository(world, world.gitlab, tmp_path)
    shop.opens(AUTHOR, "larger", larger(2))
    looks_until(world, lambda: "certificate-untrusted" in problems(world), "the certificate in `status`")
    assert world.gitlab.server.requests == []

    pem = "\ufeffsubject=Büro\r\n" + (folder / "authority.pem").read_text().replace("\n", "\r\n")
    world.stack.client("ssm").put_parameter(Name="/company/authorities", Type="String", Value=pem)
    world.gate.update(TrustedAuthoritiesParameter="/company/authorities")
    # Another one, because the emulator's update can kill a process that has leased the first.
    shop.comment(shop.opens(AUTHOR, "largest", larger(3)), "module.database.terraform_data.database")
    wait_until(lambda: "certificate-untrusted" not in problems(world), "the end of the problem")


def test_a_self_signed_certificate_is_reported_too(tmp_path):
    make_certificates(tmp_path, "IP:127.0.0.1")
    context, gitlab = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), GitLab(tmp_path / "gitlab")
    context.load_cert_chain(tmp_path / "authority.pem", tmp_path / "authority.key")
    gitlab.server.use_tls(context)
    with gitlab, gate_of_its_own("self-signed", None, None, gitlab) as world:
        connect(world, gitlab)
        repository(world, gitlab, tmp_path).opens(AUTHOR, "larger", larger(2))
        looks_until(world, lambda: "certificate-untrusted" in problems(world), "the certificate in `status`")
        assert gitlab.server.requests == []

"""The two roles of CI jobs, and what reviews count for, with IAM enforced and real git histories. The rules themselves are tested in memory."""

import json
import re
import secrets

import pytest

import test_pull_requests as shared
from local.stack import ACCOUNT, ROOT
from pull_requests import PIPELINE, TeamRepository
from test_merges import AUTO_APPROVAL, RULES, apply_of, first_apply, resource
from test_pull_requests import APPROVER, AUTHOR, GRANTS, REVIEWER

pytestmark = pytest.mark.xdist_group("job-roles")
world, secrets_stay_where_they_belong = shared.world, shared.secrets_stay_where_they_belong
BRANCH = "pipeline-main"


@pytest.fixture(scope="module", autouse=True)
def branch_role(world):
    world.document("principal", BRANCH, {"person": BRANCH, "bot": True, "iam": [{"account": ACCOUNT, "role": BRANCH}]})


def repository(world, folder, environments=("test",)):
    grants = GRANTS | {PIPELINE: ("read", "plan-pull-request"), BRANCH: ("read", "report-push")}
    return TeamRepository(world, world.github, f"shop-{secrets.token_hex(4)}", folder / "team", grants, RULES, environments, AUTO_APPROVAL)


def merge(shop, change):
    shop.forge.merge(change, AUTHOR)
    return shop.pipeline.plans(change, role=BRANCH)


def reviewed(shop, branch, files, **options):
    change = shop.opens(AUTHOR, branch, files, **options)
    shop.forge.review(change, REVIEWER)
    return change


def findings(run):
    return [each["reason"] for each in run.wait("awaiting_approval").record["guardrails"]["findings"]]


def writing_requests(workspace, run):
    """A well-formed request for each route of the API that is no GET."""
    api, digest, text = json.loads((ROOT / "docs/openapi.json").read_text()), run.digest, "please"
    fields = {"workspace": workspace, "digest": digest, "projection": digest, "bundle": run.record["bundle"]["digest"], "kind": "applicable",
              "reason": text, "note": text, "namespace": "tests", "owner": AUTHOR, "spec": {}, "request_id": secrets.token_hex(8), "decision": "approve",
              "source": "github.com/acme/shop", "documents": [], "policy": {"schema": "plangate.policy.v1"}, "code": "ABCD-EFGH", "run": run.id,
              "lineage": "a", "serial": 1, "step": {"type": "retire"}, "etag": "1", "runs": [run.id]}
    special = {"decideChange": {"decision": "accept"}, "dismissCause": {"run": run.id}, "proposeRun": {"on_behalf_of": REVIEWER},
               "transferDocument": {"source": {"channel": "folder", "name": "job"}}}
    places = {"workspace": workspace, "run": run.id, "id": PIPELINE, "kind": "principals", "change": "change-" + run.id[4:]}
    for path, item in api["paths"].items():
        for method, operation in item.items():
            if path.startswith("/v1/") and method in ("post", "put", "delete") and operation["operationId"] not in ("placeBundle", "reportPullRequest"):
                name = operation.get("requestBody", {}).get("content", {}).get("application/json", {}).get("schema", {}).get("$ref", "").rpartition("/")[2]
                body = {field: fields[field] for field in api["components"]["schemas"].get(name, {}).get("required", [])}
                query = f"?etag=1&request_id={fields['request_id']}" if method == "delete" else ""
                url = re.sub(r"{(\w+)}", lambda found: places[found[1]], path) + query
                yield operation["operationId"], (method.upper(), url, body | special.get(operation["operationId"], {}) if name else None)


def test_the_job_of_a_pull_request_gets_none_of_its_files_applied(world, tmp_path):
    shop, job = repository(world, tmp_path), world.stranger(PIPELINE)
    workspace = shop.workspaces["test"]
    merge(shop, first := reviewed(shop, "first", resource("app", "v1")))
    waiting = apply_of(shop, first).wait("awaiting_approval")
    responses = {name: job.call(*request) for name, request in writing_requests(workspace.id, waiting)}
    assert len(responses) > 30 and {name: response for name, response in responses.items() if response[0] != 403} == {}
    first_apply(shop, first)

    # Its files are routine, so nobody would be asked.
    shop.opens(AUTHOR, "unmerged", resource("app", "smuggled"))
    preview = shop.runs("test")[-1]
    bundle = preview.record["bundle"]["digest"]
    for more in ({}, {"on_behalf_of": REVIEWER}, {"on_behalf_of": "nobody"}, {"on_behalf_of": REVIEWER, "derived_from": preview.id, "rollback": True}):
        proposal = {"request_id": secrets.token_hex(8), "workspace": workspace.id, "kind": "applicable", "bundle": bundle, **more}
        assert job.refused("POST", "/v1/runs", proposal) == (403, "not-permitted")

    release = reviewed(shop, "release", resource("app", "v2"))
    world.github.merge(release, AUTHOR)
    name = f"{world.github.host}/{shop.repository.full_name}"
    for result, status in (({"kind": "uploaded", "bundle": bundle}, 400), ({"kind": "planned", "run": preview.id}, 200)):
        report = {"commit": release.merge_commit, "workspaces": [{"workspace": workspace.id, "folder": "environments/test", "result": result}]}
        job.ask("PUT", "/v1/pull-requests", report | {"push": {"repository": name, "branch": "main", "earlier": []}}, 403)
        job.ask("PUT", "/v1/pull-requests", report | {"pull_request": {"repository": name, "number": release.number}}, status)
    shop.pipeline.plans(release, expect=3)
    shop.refuses(world.github.comment(release, AUTHOR, "/plangate apply"))

    shop.pipeline.plans(release, "--plan-once", role=BRANCH)
    apply_of(shop, release).ended_well("applied")
    assert b"v2" in workspace.state()[0]
    assert [run.record["kind"] for run in shop.runs("test") if run.record["bundle"]["digest"] == bundle] == ["plan-only"]

    # A hand-made role can still have `propose`.
    world.grant(PIPELINE, [workspace.id], ["propose"])
    proposal = {"request_id": secrets.token_hex(8), "workspace": workspace.id, "kind": "applicable", "bundle": bundle, "on_behalf_of": AUTHOR}
    run = workspace.run(job.ask("POST", "/v1/runs", proposal, 201)["run"]["id"])
    assert findings(run) == ["pull-request-bypassed"]
    run.reject(APPROVER)


def test_the_job_of_a_branch_leaves_out_the_workspaces_of_another(world, tmp_path):
    shop = repository(world, tmp_path, ("test", "staging"))
    shop.workspaces["staging"].change(pull_requests={"repository": f"{world.github.host}/{shop.repository.full_name}", "branch": "staging"})
    change = world.github.open(shop.repository, AUTHOR, "both", {"modules/queue/more.tf": "locals {}\n"})
    assert [each["name"] for each in merge(shop, change)["workspaces"] if each["affected"]] == [f"{shop.name}-test"]
    shop.comment(change, shop.newest("test", 1).id)


def test_a_stack_is_auto_approved_only_with_a_reviewed_bottom_and_a_cancel_outlasts_the_merge(world, tmp_path):
    shop, github = repository(world, tmp_path), world.github
    merge(shop, first := reviewed(shop, "first", resource("app", "v1") | resource("logs", "v1")))
    first_apply(shop, first)

    def stack(version):
        bottom = github.open(shop.repository, AUTHOR, f"bottom-{version}", resource("logs", version))
        shop.repository.git.move(f"refs/heads/top-{version}", bottom.head)
        top = github.open(shop.repository, AUTHOR, f"top-{version}", resource("app", version), base=bottom.branch)
        github.review(top, REVIEWER)
        github.retarget(top, AUTHOR, "main")
        return bottom, top

    bottom, top = stack("v2")
    github.review(bottom, REVIEWER)
    for change in (bottom, top):
        merge(shop, change)
        apply_of(shop, change).ended_well("applied")

    _, top = stack("v3")
    merge(shop, top)
    assert findings(apply_of(shop, top)) == ["commit-unreviewed"]
    first_apply(shop, top)

    change = reviewed(shop, "canceled", resource("app", "v4"))
    cancel = github.comment(change, REVIEWER, "/plangate cancel")
    assert [content for _, content in github.server.wait(lambda: cancel.reactions, "a reaction")] == ["+1"]
    merge(shop, change)
    shop.shows(change, shop.runs("test")[-1])
    github.comment(change, AUTHOR, "/plangate apply")
    assert findings(apply_of(shop, change)) == ["stopped-change", "workspace-paused"]
    apply_of(shop, change).reject(REVIEWER)

"""Configuration: documents with an etag, a request id and a rehearsal, each change audited."""

import json
import secrets

import pytest

POLICY = {"schema": "plangate.policy.v1"}


@pytest.fixture
def name():
    return f"policy-{secrets.token_hex(6)}"


@pytest.fixture(scope="module")
def unchanged(world, tmp_path_factory):
    """Two workspaces for the tests whose writes are all refused."""
    return [world.workspace(tmp_path_factory.mktemp("unchanged")) for _ in range(2)]


def body(etag=None, spec=None, **more):
    return {"etag": etag, "request_id": secrets.token_hex(8), "namespace": "tests", "owner": "administrator", "spec": spec or POLICY, **more}


def test_a_write_names_the_etag_that_it_read(world, name):
    put = lambda expect, **fields: world.admin.ask("PUT", f"/v1/policies/{name}", body(**fields), expect)  # noqa: E731
    first = put(200)["document"]
    assert world.admin.ask("GET", f"/v1/policies/{name}")["document"] == first
    assert put(412)["error"]["reason"] == "etag-mismatch"
    second = put(200, etag=first["etag"], spec={**POLICY, "max_changes": {"total": 3}})["document"]
    assert second["etag"] != first["etag"]
    stale = put(412, etag=first["etag"])["error"]
    assert (stale["reason"], stale["details"]) == ("etag-mismatch", {"etag": second["etag"]})
    assert world.admin.ask("GET", f"/v1/policies/{name}")["document"] == second


def test_the_same_request_gives_the_first_answer_and_another_is_refused(world, name):
    request = body()
    first = world.admin.ask("PUT", f"/v1/policies/{name}", request)
    assert world.admin.ask("PUT", f"/v1/policies/{name}", request) == first
    changed = {**request, "owner": "somebody-else"}
    assert world.admin.refused("PUT", f"/v1/policies/{name}", changed) == (409, "request-id-reused")
    assert world.admin.refused("PUT", f"/v1/policies/{name}-2", request) == (409, "request-id-reused")


def test_a_rehearsal_goes_the_whole_way_and_writes_nothing(world, name):
    rehearsed = world.admin.ask("PUT", f"/v1/policies/{name}", body(validate_only=True))
    assert rehearsed["committed"] is False and rehearsed["document"]["spec"] == POLICY
    assert world.admin.refused("GET", f"/v1/policies/{name}") == (404, "not-found")
    assert world.admin.refused("PUT", f"/v1/policies/{name}", body(validate_only=True, spec={"schema": "other"})) == (400, "invalid-document")
    # The request id of a rehearsal is free for the performance.
    request = body(validate_only=True)
    world.admin.ask("PUT", f"/v1/policies/{name}", request)
    assert world.admin.ask("PUT", f"/v1/policies/{name}", {**request, "validate_only": False})["committed"] is True


@pytest.mark.parametrize(("field", "value"), [
    ("engine", {"name": "terraform", "version": "~> 1.11"}), ("plan_expiry_seconds", 59), ("plan_role", "arn:aws:iam::111122223333:role/administrator"),
    ("secrets", [{"variable": "a", "parameter": "/somebody/elses"}]), ("secrets", [{"variable": "a", "value": "in the clear"}]), ("unknown", True),
    ("reviewer", {"binding": "always-approve"})])
def test_a_workspace_that_says_what_it_may_not_is_refused(world, unchanged, field, value):
    shop, _ = unchanged
    request = body(shop.etag, {**shop.spec, field: value})
    status, answer = world.admin.call("PUT", f"/v1/workspaces/{shop.id}", request)
    assert (status, answer["error"]["reason"]) == (400, "invalid-document")
    assert "in the clear" not in json.dumps(answer)
    assert world.admin.ask("GET", f"/v1/workspaces/{shop.id}")["document"]["spec"] == shop.stored_spec()


@pytest.mark.parametrize("role", ["plan_role", "apply_role"])
def test_a_role_is_one_workspaces_alone(world, unchanged, role):
    ours, theirs = unchanged
    request = body(theirs.etag, {**theirs.spec, role: ours.spec[role]})
    assert world.admin.refused("PUT", f"/v1/workspaces/{theirs.id}", request) == (400, "invalid-document")


def delete(world, kind, identity, person=None):
    """Deletes the last version of a document; gives the status and the answer."""
    plural = {"policy": "policies"}.get(kind, f"{kind}s")
    etag = world.admin.ask("GET", f"/v1/{plural}/{identity}")["document"]["etag"]
    return (person or world.admin).call("DELETE", f"/v1/{plural}/{identity}?etag={etag}&request_id={secrets.token_hex(8)}")


def test_a_policy_in_use_is_not_deleted(world, workspace, name):
    world.document("policy", name, POLICY)
    shop = workspace(policy=name)
    status, answer = delete(world, "policy", name)
    assert (status, answer["error"]["reason"]) == (409, "in-use")
    assert answer["error"]["details"] == {"used_by": [{"kind": "workspace", "id": shop.id}]} and shop.name in answer["error"]["message"]
    shop.change(policy="default")
    assert delete(world, "policy", name)[0] == 200


def test_a_document_of_another_source_changes_only_there(world, name):
    document = world.document("policy", name, POLICY)["document"]
    source = {"channel": "folder", "name": "github.com/acme/gate"}
    body_ = {"etag": document["etag"], "request_id": secrets.token_hex(8), "source": source}
    moved = world.admin.ask("POST", f"/v1/policies/{name}/transfer", body_)["document"]
    assert moved == {**document, "etag": moved["etag"], "source": source}
    status, answer = world.admin.call("PUT", f"/v1/policies/{name}", body(moved["etag"]))
    assert (status, answer["error"]["reason"], answer["error"]["details"]) == (409, "owned-elsewhere", {"source": source})
    assert "github.com/acme/gate" in answer["error"]["message"] and delete(world, "policy", name)[0] == 409
    back = {"etag": moved["etag"], "request_id": secrets.token_hex(8), "source": {"channel": "single", "name": "default"}}
    assert "source" not in world.admin.ask("POST", f"/v1/policies/{name}/transfer", back)["document"]
    assert delete(world, "policy", name)[0] == 200

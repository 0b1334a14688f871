"""The parameters and the advice for a workspace that keeps its state in the team's own backend."""

import json
import types

import pytest
from botocore.exceptions import ClientError

from deploy import beside
from deploy.install import backend_grants
from deploy.install.workspaces import Workspace

OWN, OTHER, IDENTITY = "111122223333", "999988887777", "ws-0000000000000001"
ROLES = {f"{phase}_role": f"arn:aws:iam::{OWN}:role/plangate/{phase}/{IDENTITY}-{phase}" for phase in ("plan", "apply")}


def backend(account=OWN, key="shop.tfstate"):
    return {"bucket": "states", "key": key, "region": "eu-central-1", "acl": "bucket-owner-full-control",
            "kms_key_id": f"arn:aws:kms:eu-central-1:{account}:key/{'0' * 36}", "dynamodb_table": f"arn:aws:dynamodb:eu-central-1:{account}:table/locks"}


def key(account=OWN, digit="1"):
    return f"arn:aws:kms:eu-central-1:{account}:key/{digit * 36}"


def delegating(**fields):
    return {"Effect": "Allow", "Principal": {"AWS": f"arn:aws:iam::{OWN}:root"}, "Action": "kms:*", "Resource": "*", **fields}


def workspace(name="shop", keys=None, **spec):
    told = {"engine": {}, **spec, **({"backend_keys": keys} if keys else {})}
    return Workspace(name, told, IDENTITY, {"id": IDENTITY, "spec": {**ROLES, **spec}})


def items(workspaces, own_buckets=("states",), policy=None, head=None):
    def get_key_policy(**_):
        if policy == "denied":
            raise ClientError({"Error": {"Code": "AccessDeniedException"}}, "GetKeyPolicy")
        return {"Policy": json.dumps({"Statement": policy or delegating()})}

    pages = types.SimpleNamespace(paginate=lambda: [{"Buckets": [{"Name": name} for name in own_buckets]}])
    client = types.SimpleNamespace(get_paginator=lambda _: pages, get_key_policy=get_key_policy, head_object=lambda **_: head or {})
    account = types.SimpleNamespace(number=OWN, client=lambda _: client, session=types.SimpleNamespace(client=lambda *_, **__: client))
    return list(backend_grants.to_do(account, workspaces[:1], workspaces))


def statements(workspaces, *arguments, **named):
    return {item.text.split()[0]: json.loads(f"[{item.commands[0]}]") for item in items(workspaces, *arguments, **named)}


def grants(kept, own_buckets):
    return statements([workspace(backend=kept)], own_buckets)


def test_only_what_another_account_owns_needs_statements_and_the_plan_role_only_reads():
    assert grants(backend(), ["states"]) == {}
    assert list(grants(backend(), [])) == ["arn:aws:s3:::states"]

    kept = backend(OTHER)
    found = grants(kept, [])
    assert set(found) == {"arn:aws:s3:::states", kept["kms_key_id"], kept["dynamodb_table"]}

    def actions(role):
        statements = [each for several in found.values() for each in several if role in each["Condition"]["ArnEquals"]["aws:PrincipalArn"]]
        return {action for each in statements for action in each["Action"]}

    reading = {"s3:ListBucket", "s3:GetObject", "kms:Decrypt", "dynamodb:GetItem"}
    assert actions(ROLES["plan_role"]) == reading
    assert actions(ROLES["apply_role"]) - reading == {"s3:PutObject", "s3:PutObjectAcl", "s3:DeleteObject", "kms:GenerateDataKey", "dynamodb:PutItem",
                                                      "dynamodb:DeleteItem", "s3:ListBucketVersions", "s3:GetObjectVersion"}
    assert [each["Resource"] for each in found["arn:aws:s3:::states"] if "s3:DeleteObject" in each["Action"]] == [["arn:aws:s3:::states/shop.tfstate.tflock"]]


def test_only_a_reader_in_the_teams_bucket_gets_the_state_of_its_source():
    others = {"network": {"backend": backend(key="network"), "output_readers": ["app"]}, "closed": {"backend": backend(key="closed")},
              "sealed": {"output_readers": ["app"]}}
    reads = {"reads": [{"workspace": name} for name in others]}
    assert [each["key"] for each in beside.live_states({"app"}, {"backend": backend(key="app"), **reads}, others)] == ["app", "network"]
    assert beside.live_states({"app"}, reads, others) == []


@pytest.mark.parametrize(("bucket_key", "has_bucket"), [(True, True), (None, True), (False, False)])
def test_the_statements_of_a_key_are_bound_to_its_service_and_to_the_state_or_the_table(bucket_key, has_bucket):
    kept = backend(OTHER)
    keys = {"state": {"arn": kept["kms_key_id"], "bucket_key": bucket_key}, "table": {"arn": key(OTHER)}}
    found = statements([workspace(backend=kept, keys=keys)], [])

    contexts = ["arn:aws:s3:::states/shop.tfstate", "arn:aws:s3:::states/shop.tfstate.tflock", *(["arn:aws:s3:::states"] * has_bucket)]
    of_state = {"kms:ViaService": "s3.eu-central-1.amazonaws.com", "kms:EncryptionContext:aws:s3:arn": contexts}
    assert [each["Condition"]["StringEquals"] for each in found[kept["kms_key_id"]]] == [of_state, of_state]
    of_table, = found[key(OTHER)]
    assert of_table["Action"] == ["kms:Decrypt"] and ROLES["plan_role"] in of_table["Condition"]["ArnEquals"]["aws:PrincipalArn"]
    assert of_table["Condition"]["StringEquals"] == {"kms:ViaService": "dynamodb.eu-central-1.amazonaws.com",
                                                     "kms:EncryptionContext:aws:dynamodb:tableName": ["locks"]}


@pytest.mark.parametrize(("policy", "missing"), [
    (delegating(), []),
    (delegating(Principal="*", Action=["kms:Decrypt", "kms:GenerateDataKey*"], Condition={"StringEquals": {"kms:CallerAccount": OWN}}), []),
    (delegating(Condition={"StringLike": {"kms:ViaService": "s3.*.amazonaws.com"}}), []),
    (delegating(Action="kms:Decrypt"), ["kms:GenerateDataKey"]),
    (delegating(Condition={"StringEquals": {"kms:ViaService": "ssm.eu-central-1.amazonaws.com"}}), ["kms:Decrypt", "kms:GenerateDataKey"]),
    (delegating(Condition={"ArnNotLike": {"aws:PrincipalArn": "*plangate*"}}), ["kms:Decrypt", "kms:GenerateDataKey"]),
    (delegating(Principal={"AWS": f"arn:aws:iam::{OWN}:role/pipeline"}), ["kms:Decrypt", "kms:GenerateDataKey"]),
    (delegating(Effect="Deny"), ["kms:Decrypt", "kms:GenerateDataKey"]),
    ("denied", ["kms:Decrypt", "kms:GenerateDataKey"])])
def test_a_key_of_this_account_needs_the_statements_that_its_policy_lacks(policy, missing):
    shop = [workspace(backend=backend())]
    printed = statements(shop, policy=policy).get(backend()["kms_key_id"], [])
    assert [action for each in printed for action in each["Action"]] == missing
    if printed and policy != "denied":
        assert statements(shop, policy=[policy, *printed]) == {}


def test_side_by_side_only_the_plan_role_is_admitted_to_the_key_that_s3_reports():
    observing = [workspace(beside={"bucket": "states", "key": "shop.tfstate", "region": "eu-central-1"})]
    assert statements(observing) == statements(observing, head={"SSEKMSKeyId": key(), "BucketKeyEnabled": True}) == {}

    found = statements(observing, [], head={"SSEKMSKeyId": key(OTHER), "BucketKeyEnabled": True})
    assert {arn: [each["Action"] for each in several] for arn, several in found.items()} == {
        "arn:aws:s3:::states": [["s3:ListBucket", "s3:GetObject"]], key(OTHER): [["kms:Decrypt"]]}
    condition = found[key(OTHER)][0]["Condition"]
    assert condition["ArnEquals"]["aws:PrincipalArn"] == [ROLES["plan_role"]]
    assert "arn:aws:s3:::states" in condition["StringEquals"]["kms:EncryptionContext:aws:s3:arn"]


@pytest.mark.parametrize(("digit", "bucket_key", "is_needed"), [("0", True, False), ("2", False, False), ("2", True, True)])
def test_an_apply_role_gets_the_bucket_key_of_another_state_only_from_a_person(digit, bucket_key, is_needed):
    source = workspace("network", {"state": {"arn": key(digit=digit), "bucket_key": bucket_key}}, output_readers=["shop"],
                       backend=backend(key="network") | {"kms_key_id": key(digit=digit)})
    found = items([workspace(backend=backend(), reads=[{"workspace": "network"}]), source])
    assert [(each.code, json.loads(each.commands[0])["Resource"]) for each in found] == [("grant-source-states", key(digit=digit))] * is_needed


@pytest.mark.parametrize("part", ["state", "table"])
@pytest.mark.parametrize(("account", "aws_managed", "is_refused"), [(OTHER, True, True), (OTHER, False, False), (OTHER, None, False), (OWN, True, False)])
def test_only_the_aws_managed_key_of_another_account_is_refused(part, account, aws_managed, is_refused):
    kept = backend(account)
    shop = workspace(backend=kept, keys={part: {"arn": kept["kms_key_id"], "aws_managed": aws_managed}})
    assert len(list(backend_grants.unusable_keys(types.SimpleNamespace(number=OWN), shop))) == is_refused

    shop.told["backend"] = {name: value for name, value in kept.items() if name not in ("kms_key_id", "dynamodb_table")}
    assert not list(backend_grants.unusable_keys(types.SimpleNamespace(number=OWN), shop))

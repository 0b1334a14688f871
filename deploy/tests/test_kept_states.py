"""The parameters and the advice for a workspace that keeps its state in the team's own backend."""

import json
import types

from deploy import beside
from deploy.install import in_place

OWN, OTHER, IDENTITY = "111122223333", "999988887777", "ws-0000000000000001"
ROLES = {f"{phase}_role": f"arn:aws:iam::{OWN}:role/plangate/{phase}/{IDENTITY}-{phase}" for phase in ("plan", "apply")}


def backend(account=OWN, key="shop.tfstate"):
    return {"bucket": "states", "key": key, "region": "eu-central-1", "acl": "bucket-owner-full-control",
            "kms_key_id": f"arn:aws:kms:eu-central-1:{account}:key/{'0' * 36}", "dynamodb_table": f"arn:aws:dynamodb:eu-central-1:{account}:table/locks"}


def grants(kept, own_buckets):
    pages = types.SimpleNamespace(paginate=lambda: [{"Buckets": [{"Name": name} for name in own_buckets]}])
    account = types.SimpleNamespace(number=OWN, client=lambda _: types.SimpleNamespace(get_paginator=lambda _: pages))
    items = in_place.grants(account, [({"id": IDENTITY, "spec": {**ROLES, "backend": kept}}, [kept])])
    return {item.text.split()[0]: json.loads(f"[{item.commands[0]}]") for item in items}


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

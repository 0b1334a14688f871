"""What each role can do, tried as that role on the laptop stack with these very templates. Evidence about our policies, not about AWS."""

import json
from typing import Any

import botocore.exceptions
import pytest
from cryptography.hazmat.primitives.asymmetric import rsa
from deployed import ACCOUNT, CONTROL, OURS, SECRETS, THEIRS

from deploy import key_import
from local.stack import refused

RUN = "run-01aaaaaaaaaaaaaaaaaaaaaaaa"
DOCUMENT = f"documents/{OURS}/{RUN}.json"
# Who writes what in the exchange, by a key of each kind.
WRITERS = {
    f"bundles/{OURS}/%.tar.zst": {"plangate-api"},
    f"orders/{OURS}/%/plan.json": {"plangate-prepare"},
    f"orders/{OURS}/%/apply.json": {"plangate-authorize"},
    f"orders/{OURS}/%/apply.sig.json": {"plangate-authorize"},
    f"orders/{OURS}/%/apply.approvals.json": {"plangate-authorize"},
    f"orders/{OURS}/%/apply.resumption-2.json": {"plangate-authorize"},
    f"orders/{OURS}/%/apply.interrupt.json": {"plangate-api", "plangate-console"},  # with ConsoleActions
    f"receipts/{OURS}/%/plan.json": {f"plangate-{OURS}-plan"},
    f"receipts/{OURS}/%/apply.json": {f"plangate-{OURS}-apply"},
    f"documents/{OURS}/%.json": {f"plangate-{OURS}-plan"},
    f"projections/{OURS}/%.json": {"plangate-project"},
    f"projections/{OURS}/%.judgement.json": {"plangate-guard"},
    f"claims/{OURS}/%": {f"plangate-{OURS}-apply", *(f"plangate-{name}" for name in (  # whatever can stop a run
        "admit", "api", "authorize", "conclude", "configure", "console", "pull-requests", "slack", "sweep"))},
    f"waiting/{OURS}/%/handover": {f"plangate-{OURS}-apply", "plangate-authorize", "plangate-conclude", "plangate-sweep"},
    f"waiting/{OURS}/%/heartbeat-0": {f"plangate-{OURS}-apply"},
    f"results/{OURS}/%.json": {f"plangate-{OURS}-apply"},
    f"logs/{OURS}/%/plan.log": {f"plangate-{OURS}-plan", "plangate-conclude", "plangate-sweep"},
    f"logs/{OURS}/%/apply.log": {f"plangate-{OURS}-apply", "plangate-conclude", "plangate-sweep"},
    f"logs/{OURS}/%/part-2/plan.log": {f"plangate-{OURS}-plan", "plangate-conclude", "plangate-sweep"},
    f"logs/{OURS}/%/part-2/apply.log": {f"plangate-{OURS}-apply", "plangate-conclude", "plangate-sweep"},
}
# Which items of the table each function writes, by a partition key of each kind.
RUNS, LINE = ["RUN#x", "CHAIN#run/x"], ["WS#x", "CHAIN#ws/x"]
DOCUMENTS = ["DOC#policy#x", "GRANTED#x", "IDENTITY#x", "UNIQUE#name#x", "CHAIN#gate", "WORKSPACES", "CHANGES", "CHANGE#x", "ADMINISTRATORS"]
CONFIGURATION = [*DOCUMENTS, "REQ#x", "DEC#x", "FREEZE#gate", "CHAIN#strangers"]
WRITING = [name for name in CONTROL if name not in ("archive", "announce", "witness", "page")]
CHATS = ["MAC#x", "ACT#x", "WORD#x", "NOTICE#x"]
SESSIONS = ["SIGNIN#x", "SESSION#x", "USED#x"]
PULL_REQUESTS = ["EVENT#x", "PULL#x", "REPORT#x"]
MIGRATION = ["FORMAT", "PULL#x"]
ITEMS = {"api": RUNS + LINE + CONFIGURATION + ["REPORT#x", "SIGNIN#x", "DRIFT#x"], "prepare": [*RUNS, "POLICY#x", "CAPACITY"], "review": [*RUNS, "AUTO#x"],
         "slack": [*RUNS, *LINE, "DEC#x", "CHAIN#strangers", "REVIEW#x", *CHATS[:3]], "notify": ["CHAIN#run/x", "NOTICE#x"], "drift": [*RUNS, "CHAIN#ws/x", "DRIFT#x", "OBJECT#x"],
         "purge": ["PURGED#x", "CHAIN#run/x", "CHAIN#strangers"], "test-reviewer": ["CHAIN#strangers"],
         "configure": RUNS + LINE + DOCUMENTS + MIGRATION, "webhook": ["EVENT#x"], "pull-requests": [*RUNS, *LINE, "REQ#x", "PULL#x", "DEC#x"],
         "console": [*RUNS, *LINE, "DEC#x", "REQ#x", "DRIFT#x", "EVENT#x", "CHAIN#strangers", *SESSIONS[1:]]}
# Who may end a run; whose partitions of the table a function looks through, by one of each kind; who looks for objects that may not be there.
ENDERS = ("admit", "intake", "project", "guard", "authorize", "conclude", "sweep")
LOOKS = {"WS#x": (*ENDERS, "request-approval", "api", "configure", "slack", "pull-requests", "notify", "page", "console"), "GRANTED#x": ("review", "api", "console", "configure", "slack", "purge", "notify", "test-reviewer", "pull-requests", "guard", "authorize", "sweep"),
         "WORKSPACES": ("api", "console", "configure", "drift", "pull-requests"), "CHANGES": ("api", "console", "configure"), "ADMINISTRATORS": ("api", "configure"), "RUN#x": (), "DOC#policy#x": (), "REQ#x": (), "EVENT#x": ("pull-requests",), "PULL#x": (), "REPORT#x": ("pull-requests",)}
MISSES = (*ENDERS, "api", "console", "prepare", "review", "drift", "notify", "pull-requests")
# Which of them it may remove, where that is not all or nothing.
REMOVES = {"prepare": [], "review": [], "slack": ["WS#x"], "notify": [], "drift": [], "purge": [], "test-reviewer": [],
           "configure": RUNS + LINE + DOCUMENTS, "webhook": [], "pull-requests": ["WS#x"], "console": ["WS#x", "SESSION#x"]}


@pytest.fixture(scope="module", autouse=True)
def stored(gate):
    """A state, an artifact, a document and an order, each written by the role that writes it."""
    plan, bucket = gate.client(f"plangate-{OURS}-plan", "s3"), gate.ours["StateBucket"]
    gate.client(f"plangate-{OURS}-apply", "s3").put_object(Bucket=bucket, Key="state/terraform.tfstate", Body=b"state")
    plan.put_object(Bucket=bucket, Key=f"artifacts/{RUN}/plan.tfplan", Body=b"plan", IfNoneMatch="*")
    plan.put_object(Bucket=gate.bucket, Key=DOCUMENT, Body=b"{}", IfNoneMatch="*", ServerSideEncryption="aws:kms", SSEKMSKeyId=gate.outputs["DocumentKeyArn"])
    gate.client("plangate-prepare", "s3").put_object(Bucket=gate.bucket, Key=f"orders/{OURS}/{RUN}/plan.json", Body=b"{}", IfNoneMatch="*")
    gate.client("plangate-project", "s3").put_object(Bucket=gate.bucket, Key=f"projections/{OURS}/{RUN}.json", Body=b"{}", IfNoneMatch="*")
    gate.client("plangate-api", "s3").put_object(Bucket=gate.bucket, Key=f"bundles/{OURS}/{RUN}.tar.zst", Body=b"{}")


@pytest.fixture(scope="module")
def estate(gate):
    """A role of the account that manages an estate with a policy that is far too wide: s3:* and kms:*, on everything."""
    return gate.stack.session_for_role(gate.person("estate"), "test")


def put(s3, gate, key, **more):
    """Puts a record as whoever writes it does."""
    if key.startswith("documents/"):
        more = {"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": gate.outputs["DocumentKeyArn"], **more}
    return s3.put_object(Bucket=gate.bucket, Key=key, Body=b"{}", IfNoneMatch="*", **more)


@pytest.mark.parametrize("name", CONTROL)
def test_no_function_reaches_a_workspace(gate, name):
    role = f"plangate-{name}"
    s3, bucket = gate.client(role, "s3"), gate.ours["StateBucket"]
    assert refused(s3.get_object, Bucket=bucket, Key="state/terraform.tfstate")
    assert refused(s3.put_object, Bucket=bucket, Key="state/terraform.tfstate", Body=b"forged")
    assert refused(s3.get_object, Bucket=bucket, Key=f"artifacts/{RUN}/plan.tfplan")
    assert refused(s3.put_object, Bucket=bucket, Key=f"artifacts/{RUN}/other.tfplan", Body=b"forged", IfNoneMatch="*")
    assert refused(s3.list_objects_v2, Bucket=bucket)
    assert refused(gate.client(role, "ssm").get_parameters, Names=[f"/plangate/{OURS}/password"], WithDecryption=True)
    assert refused(gate.client(role, "sts").assume_role, RoleArn=f"arn:aws:iam::{ACCOUNT}:role/estate", RoleSessionName="test")
    assert refused(gate.client(role, "ecs").run_task, cluster="plangate", taskDefinition=gate.outputs["TaskDefinition"])


@pytest.mark.parametrize("name", CONTROL)
def test_no_function_forges_what_the_runner_says(gate, name):
    s3 = gate.client(f"plangate-{name}", "s3")
    for key in (f"receipts/{OURS}/{RUN}/plan.json", f"receipts/{OURS}/{RUN}/apply.json", f"results/{OURS}/{RUN}.json"):
        assert refused(s3.put_object, Bucket=gate.bucket, Key=key, Body=b"{}", IfNoneMatch="*")
    assert refused(s3.put_object, Bucket=gate.bucket, Key=f"documents/{OURS}/forged.json", Body=b"{}", IfNoneMatch="*",
                   ServerSideEncryption="aws:kms", SSEKMSKeyId=gate.outputs["DocumentKeyArn"])
    assert refused(s3.delete_object, Bucket=gate.bucket, Key=DOCUMENT)


@pytest.mark.parametrize("name", CONTROL)
def test_documents_are_open_to_project_and_guard_alone(gate, name):
    s3 = gate.client(f"plangate-{name}", "s3")
    assert refused(s3.get_object, Bucket=gate.bucket, Key=DOCUMENT) == (name not in ("project", "guard"))


def test_a_plan_role_cannot_open_its_own_document_again(gate):
    assert refused(gate.client(f"plangate-{OURS}-plan", "s3").get_object, Bucket=gate.bucket, Key=DOCUMENT)


@pytest.mark.parametrize("key", WRITERS)
def test_each_record_of_the_exchange_has_its_writers_whatever_a_policy_allows(gate, estate, key):
    roles = [*(f"plangate-{name}" for name in CONTROL), *(f"{workspace}-{phase}" for workspace in (f"plangate-{OURS}", f"plangate-{THEIRS}") for phase in ("plan", "apply"))]
    wrote = {role for role in roles if not refused(put, gate.client(role, "s3"), gate, key.replace("%", f"by-{role}"))}
    assert wrote == WRITERS[key]
    assert refused(put, estate.client("s3"), gate, key.replace("%", "by-estate"))
    assert refused(estate.client("s3").delete_object, Bucket=gate.bucket, Key=key.replace("%", f"by-{min(wrote)}"))


@pytest.mark.parametrize("name", [name for name in WRITING if name != "webhook"])
def test_the_audit_is_appended_inside_a_transaction_alone(gate, name):
    role = f"plangate-{name}"
    dynamodb, table = gate.client(role, "dynamodb"), gate.outputs["AuditTable"]
    only = "strangers" if name == "test-reviewer" else None  # it writes no other chain
    key = {"pk": {"S": only or f"run/{role}"}, "sk": {"S": "0000000001"}}
    assert refused(dynamodb.put_item, TableName=table, Item=key)
    assert not refused(dynamodb.transact_write_items, TransactItems=[
        {"Put": {"TableName": gate.outputs["Table"], "Item": {"pk": {"S": f"CHAIN#{only}" if only else f"{ITEMS.get(name, RUNS)[0]}-{role}"}, "sk": {"S": "x"}}}},
        {"Put": {"TableName": table, "Item": key, "ConditionExpression": "attribute_not_exists(pk)"}}])
    assert refused(dynamodb.delete_item, TableName=table, Key=key)
    assert refused(dynamodb.transact_write_items, TransactItems=[{"Delete": {"TableName": table, "Key": key}}])
    assert refused(dynamodb.update_item, TableName=table, Key=key, UpdateExpression="SET event = :e", ExpressionAttributeValues={":e": {"S": "x"}})
    assert gate.stack.client("dynamodb").get_item(TableName=table, Key=key)["Item"] == key
    chains = {chain for chain in ("run/x", "ws/x", "gate", "strangers") if not refused(dynamodb.transact_write_items, TransactItems=[
        {"Put": {"TableName": table, "Item": {"pk": {"S": chain}, "sk": {"S": role}}}}])}
    assert chains == {item.removeprefix("CHAIN#") for item in ITEMS.get(name, RUNS + LINE) if item.startswith("CHAIN#")}


@pytest.mark.parametrize("name", ["archive", "announce", "witness"])
def test_who_copies_or_tells_the_audit_cannot_write_it(gate, name):
    dynamodb, key = gate.client(f"plangate-{name}", "dynamodb"), {"pk": {"S": "run/x"}, "sk": {"S": name}}
    for table in (gate.outputs["AuditTable"], gate.outputs["Table"]):
        assert refused(dynamodb.put_item, TableName=table, Item=key)
        assert refused(dynamodb.transact_write_items, TransactItems=[{"Put": {"TableName": table, "Item": key}}])
        assert refused(dynamodb.delete_item, TableName=table, Key=key)
    moved = {"TableName": gate.outputs["Table"], "IndexName": "lists", "KeyConditionExpression": "lists_pk = :x"}
    assert refused(dynamodb.query, **moved, ExpressionAttributeValues={":x": {"S": "HEADS#2026-11-30"}}) == (name == "announce")
    assert refused(dynamodb.query, **moved, ExpressionAttributeValues={":x": {"S": "RUNS#x"}})


@pytest.mark.parametrize("key", ["events/gate/%.json", "tampering/gate/%.json", "witnesses/%.json", "other/%.json"])
def test_the_archive_has_its_writers_and_forgets_nothing(gate, estate, key):
    bucket, writer = gate.outputs["ArchiveBucket"], {"events": "archive", "tampering": "archive", "witnesses": "witness"}.get(key.split("/")[0])
    store = lambda s3, name, **more: refused(s3.put_object, Bucket=bucket, Key=key.replace("%", name), Body=b"{}", **more)  # noqa: E731
    assert {name for name in CONTROL if not store(gate.client(f"plangate-{name}", "s3"), name, IfNoneMatch="*")} == {writer} - {None}
    assert store(estate.client("s3"), "estate", IfNoneMatch="*")
    if writer is None:
        return
    written = key.replace("%", writer)
    assert store(gate.client(f"plangate-{writer}", "s3"), "over")
    for s3 in (estate.client("s3"), gate.client(f"plangate-{writer}", "s3")):
        assert refused(s3.delete_object, Bucket=bucket, Key=written)
    # Under the lock, for the account's root too, once it has done away with the policy.
    root = gate.stack.client("s3")
    version = root.list_object_versions(Bucket=bucket, Prefix=written)["Versions"][0]["VersionId"]
    assert root.get_object_retention(Bucket=bucket, Key=written)["Retention"]["Mode"] == "COMPLIANCE"
    policy = root.get_bucket_policy(Bucket=bucket)["Policy"]
    root.delete_bucket_policy(Bucket=bucket)
    try:
        assert refused(root.delete_object, Bucket=bucket, Key=written, VersionId=version)
    finally:
        root.put_bucket_policy(Bucket=bucket, Policy=policy)


@pytest.fixture(scope="module")
def auditor(gate):
    """A session of somebody who has the auditor's policy alone."""
    arn = gate.person("auditor-of-the-gate")
    iam = gate.stack.client("iam")
    iam.detach_role_policy(RoleName="auditor-of-the-gate", PolicyArn=gate.wide)
    iam.attach_role_policy(RoleName="auditor-of-the-gate", PolicyArn=gate.outputs["AuditorPolicyArn"])
    return gate.stack.session_for_role(arn, "test")


def test_an_auditor_reads_the_audit_and_nothing_else(gate, auditor):
    archive, dynamodb, s3 = gate.outputs["ArchiveBucket"], auditor.client("dynamodb"), auditor.client("s3")
    assert not refused(dynamodb.scan, TableName=gate.outputs["AuditTable"])
    assert refused(dynamodb.scan, TableName=gate.outputs["Table"])
    read = lambda pk: refused(dynamodb.get_item, TableName=gate.outputs["Table"], Key={"pk": {"S": pk}, "sk": {"S": "x"}})  # noqa: E731
    assert (read("CHAIN#gate"), read("RUN#x"), read("DOC#policy#x")) == (False, True, True)
    assert not refused(s3.list_object_versions, Bucket=archive)
    gate.client("plangate-archive", "s3").put_object(Bucket=archive, Key="events/gate/read.json", Body=b"{}", IfNoneMatch="*")
    assert not refused(s3.get_object, Bucket=archive, Key="events/gate/read.json")
    assert refused(s3.put_object, Bucket=archive, Key="events/gate/new.json", Body=b"{}", IfNoneMatch="*")
    # What was approved and by whose signature, and not what it was made of; and a place for the results of queries.
    approvals = f"orders/{OURS}/run-signed/apply.approvals.json"
    put(gate.client("plangate-authorize", "s3"), gate, approvals)
    receipt = f"receipts/{OURS}/{RUN}/read.json"
    gate.stack.client("s3").put_object(Bucket=gate.bucket, Key=receipt, Body=b"{}", IfNoneMatch="*")
    for key in (f"projections/{OURS}/{RUN}.json", approvals, receipt):
        assert not refused(s3.get_object, Bucket=gate.bucket, Key=key), key
    for key in (DOCUMENT, f"bundles/{OURS}/{RUN}.tar.zst", f"orders/{OURS}/{RUN}/plan.json"):
        assert refused(s3.get_object, Bucket=gate.bucket, Key=key), key
    assert not refused(s3.list_objects_v2, Bucket=gate.bucket, Prefix=f"receipts/{OURS}/")
    assert not refused(s3.list_objects_v2, Bucket=gate.bucket, Prefix=f"orders/{OURS}/") and refused(s3.list_objects_v2, Bucket=gate.bucket, Prefix="bundles/")
    # The public keys of approvers, and no secret.
    ssm = auditor.client("ssm")
    assert not refused(ssm.get_parameters, Names=[f"/plangate/{OURS}/approvers/{version}" for version in range(1, 11)])
    assert refused(ssm.get_parameters, Names=[f"/plangate/{OURS}/approvers/1", f"/plangate/{OURS}/password"])
    assert refused(ssm.put_parameter, Name=f"/plangate/{OURS}/approvers/1", Value="{}", Type="String")
    result = {"Bucket": gate.bucket, "Key": "queries/result.csv"}
    s3.put_object(**result, Body=b"at", ServerSideEncryption="aws:kms", SSEKMSKeyId=gate.outputs["GateKeyArn"])
    assert s3.get_object(**result)["Body"].read() == b"at"
    for key in (f"projections/{OURS}/new.json", "receipts/new.json", "other/new.json"):
        assert refused(s3.put_object, Bucket=gate.bucket, Key=key, Body=b"{}", IfNoneMatch="*"), key


def test_an_auditor_asks_athena_about_the_audit_alone(auditor):
    athena, glue = auditor.client("athena"), auditor.client("glue")
    assert not refused(athena.start_query_execution, QueryString="SELECT 1", WorkGroup="plangate-audit", QueryExecutionContext={"Database": "plangate_audit"})
    assert refused(athena.start_query_execution, QueryString="SELECT 1", WorkGroup="primary")
    assert not refused(glue.get_table, DatabaseName="plangate_audit", Name="runs")
    assert refused(glue.delete_table, DatabaseName="plangate_audit", Name="runs")


@pytest.mark.parametrize("name", WRITING)
def test_a_function_writes_its_own_kinds_of_items_inside_a_transaction_alone(gate, name):
    dynamodb, table, mine = gate.client(f"plangate-{name}", "dynamodb"), gate.outputs["Table"], ITEMS.get(name, RUNS + LINE)
    item = lambda pk: {"pk": {"S": pk}, "sk": {"S": f"written by {name}"}}  # noqa: E731
    together = lambda *writes: refused(dynamodb.transact_write_items, TransactItems=[*writes])  # noqa: E731
    kinds = RUNS + LINE + CONFIGURATION + CHATS + PULL_REQUESTS + SESSIONS + ["REVIEW#x", "AUTO#x", "DRIFT#x", "OBJECT#x", "POLICY#x", "CAPACITY", "PURGED#x", "FORMAT", "OTHER#x", "RUN", "DOCS#x"]
    assert [pk for pk in kinds if not together({"Put": {"TableName": table, "Item": item(pk)}})] == [pk for pk in kinds if pk in mine]
    # A review link has a grant of its own, which depends on a parameter, and a transaction of its own. So has the migration.
    apart = MIGRATION if name == "configure" else ["REVIEW#x"]
    assert not together(*({"Put": {"TableName": table, "Item": item(pk)}} for pk in mine if pk not in apart))
    assert together(*({"Put": {"TableName": table, "Item": item(pk)}} for pk in [*mine, "OTHER#x"]))
    assert refused(dynamodb.put_item, TableName=table, Item=item(mine[0]))
    assert refused(dynamodb.delete_item, TableName=table, Key=item(mine[0]))
    assert refused(dynamodb.batch_write_item, RequestItems={table: [{"PutRequest": {"Item": item(mine[0])}}]})
    assert together({"Update": {"TableName": table, "Key": item(mine[0]), "UpdateExpression": "SET a = :a", "ExpressionAttributeValues": {":a": {"S": "1"}}}})
    removes = REMOVES.get(name, mine)
    assert [pk for pk in kinds if not together({"Delete": {"TableName": table, "Key": item(pk)}})] == [pk for pk in kinds if pk in removes]
    checks = {"api": mine, "configure": removes, "prepare": [*mine, "WS#x"], "review": [*mine, "WS#x"], "slack": [pk for pk in mine if pk != "REVIEW#x"],
              "notify": [], "drift": [], "purge": [], "test-reviewer": [], "webhook": []}.get(name, mine)
    check = lambda pk: {"ConditionCheck": {"TableName": table, "Key": item(pk), "ConditionExpression": "attribute_not_exists(nothing)"}}  # noqa: E731
    assert [pk for pk in kinds if not together(check(pk))] == [pk for pk in kinds if pk in checks]
    assert together(check("DOC#workspace#x")) == (name not in ("api", "console", "configure", "slack", "review", "pull-requests"))
    if name == "review":  # as it writes an approval of nobody's
        assert not together(check("DOC#workspace#x"), check("WS#x"), *({"Put": {"TableName": table, "Item": item(f"{pk}y")}} for pk in mine))


@pytest.mark.parametrize("name", CONTROL)
def test_what_a_function_does_not_look_through_stays_closed(gate, name):
    dynamodb, table = gate.client(f"plangate-{name}", "dynamodb"), gate.outputs["Table"]
    found = {index for index in ("lists", "open") if not refused(
        dynamodb.query, TableName=table, IndexName=index, KeyConditionExpression=f"{index}_pk = :x", ExpressionAttributeValues={":x": {"S": "x"}})}
    assert found == {"api": {"lists", "open"}, "console": {"lists", "open"}, "configure": {"lists", "open"}, "sweep": {"open"}, "purge": {"open"}}.get(name, set())
    grants = {"KeyConditionExpression": "lists_pk = :x", "ExpressionAttributeValues": {":x": {"S": "DOCS#grant"}}}
    assert refused(dynamodb.query, TableName=table, IndexName="lists", **grants) == (name not in ("api", "console", "configure", "slack", "pull-requests", "request-approval", "sweep"))
    pulls = {"KeyConditionExpression": "lists_pk = :x", "ExpressionAttributeValues": {":x": {"S": "PULLS"}}}
    assert refused(dynamodb.query, TableName=table, IndexName="lists", **pulls) == (name not in ("api", "console", "configure", "pull-requests"))
    applies = {"KeyConditionExpression": "lists_pk = :x", "ExpressionAttributeValues": {":x": {"S": "CONFIRMATIONS"}}}
    assert refused(dynamodb.query, TableName=table, IndexName="lists", **applies) == (name not in ("api", "console", "configure", "drift"))
    looked = [pk for pk in LOOKS if not refused(
        dynamodb.query, TableName=table, KeyConditionExpression="pk = :x", ExpressionAttributeValues={":x": {"S": pk}})]
    assert looked == [pk for pk in LOOKS if name in LOOKS[pk]]
    assert refused(dynamodb.scan, TableName=table)
    # The audit is read by whoever shows, copies or tells it, chain by chain.
    events = {"TableName": gate.outputs["AuditTable"], "KeyConditionExpression": "pk = :x", "ExpressionAttributeValues": {":x": {"S": "run/x"}}}
    assert refused(dynamodb.query, **events) == (name not in ("api", "archive", "announce", "console"))
    # The console shows the timeline of a run, and no other chain.
    of_workspace = {**events, "ExpressionAttributeValues": {":x": {"S": "ws/x"}}}
    assert refused(dynamodb.query, **of_workspace) == (name not in ("api", "archive", "announce", "configure"))
    assert refused(dynamodb.get_item, TableName=gate.outputs["AuditTable"], Key={"pk": {"S": "run/x"}, "sk": {"S": "x"}})
    assert refused(gate.client(f"plangate-{name}", "s3").list_objects_v2, Bucket=gate.bucket) == (name not in MISSES)
    assert refused(gate.client(f"plangate-{name}", "logs").filter_log_events, logGroupName=gate.outputs["LogGroup"])
    s3 = gate.client(f"plangate-{name}", "s3")
    assert refused(s3.get_object, Bucket=gate.bucket, Key=f"projections/{OURS}/{RUN}.json") == (
        name not in ("api", "project", "guard", "review", "authorize", "conclude", "notify", "page", "console", "pull-requests", "sweep"))


@pytest.mark.parametrize("name", CONTROL)
def test_published_outputs_are_read_by_few_functions(gate, name):
    s3, readers = gate.client(f"plangate-{name}", "s3"), {
        "head.json": ("api", "console", "prepare", "drift", "project", "guard"), f"{RUN}/outputs.json": ("api", "console", "prepare", "authorize", "guard"),
        f"{RUN}/objects.json": ("api", "drift", "guard"), f"{RUN}/inventory.json": ("api", "console", "drift"),
        f"{RUN}/uses.json": ("api", "console", "drift", "guard")}
    for file, names in readers.items():
        place = {"Bucket": gate.bucket, "Key": f"outputs/{OURS}/{file}"}
        gate.client(f"plangate-{OURS}-apply", "s3").put_object(**place, Body=b"{}")
        assert refused(s3.get_object, **place) == (name not in names), file


def test_purge_alone_deletes_bundles_and_only_by_version(gate, estate):
    bundle, order = f"bundles/{OURS}/purged.tar.zst", f"orders/{OURS}/{RUN}/plan.json"
    version = gate.client("plangate-api", "s3").put_object(Bucket=gate.bucket, Key=bundle, Body=b"a secret")["VersionId"]
    of_bundle, others = {"Bucket": gate.bucket, "Key": bundle, "VersionId": version}, [name for name in CONTROL if name != "purge"]
    assert all(refused(gate.client(f"plangate-{name}", "s3").delete_object, **of_bundle) for name in others)
    assert refused(estate.client("s3").delete_object, **of_bundle)
    purge = gate.client("plangate-purge", "s3")
    written = gate.stack.client("s3").head_object(Bucket=gate.bucket, Key=order)["VersionId"]
    assert refused(purge.delete_object, Bucket=gate.bucket, Key=order, VersionId=written)
    assert refused(purge.delete_object, Bucket=gate.bucket, Key=bundle), "it cannot hide a bundle without deleting it"
    assert refused(purge.get_object, Bucket=gate.bucket, Key=bundle)
    assert refused(purge.list_object_versions, Bucket=gate.bucket) and not refused(purge.list_object_versions, Bucket=gate.bucket, Prefix="bundles/")
    assert not refused(purge.delete_object, **of_bundle)
    for key in (f"projections/{OURS}/purged.json", f"logs/{OURS}/purged/plan.log"):
        writer = gate.client("plangate-project" if key.startswith("projections") else "plangate-conclude", "s3")
        shown = {"Bucket": gate.bucket, "Key": key, "VersionId": writer.put_object(Bucket=gate.bucket, Key=key, Body=b"a secret", IfNoneMatch="*")["VersionId"]}
        assert all(refused(gate.client(f"plangate-{name}", "s3").delete_object, **shown) for name in others)
        assert refused(purge.get_object, Bucket=gate.bucket, Key=key) and not refused(purge.delete_object, **shown)
    # API Gateway and the schedule call it, and no function does.
    assert all(refused(gate.client(f"plangate-{name}", "lambda").invoke, FunctionName="plangate-purge", InvocationType="DryRun") for name in CONTROL)


@pytest.mark.parametrize("name", CONTROL)
def test_runs_are_woken_by_those_who_may_find_one_asleep(gate, name):
    states = gate.client(f"plangate-{name}", "stepfunctions")
    with pytest.raises(botocore.exceptions.ClientError) as answer:
        states.send_task_success(taskToken="nobody's", output="{}")
    code = answer.value.response["Error"]["Code"]
    assert (code == "InvalidToken") == (name in ("api", "console", "admit", "request-approval", "conclude", "configure", "sweep", "slack", "pull-requests")), code
    assert code in ("InvalidToken", "AccessDeniedException")
    with pytest.raises(botocore.exceptions.ClientError, match="InvalidToken" if name == "sweep" else "AccessDeniedException"):
        states.send_task_failure(taskToken="nobody's")


@pytest.mark.parametrize("name", CONTROL)
def test_secrets_of_slack_and_the_forges_are_read_by_those_alone_who_need_them(gate, name):
    ssm = gate.client(f"plangate-{name}", "ssm")
    for parameter in [*SECRETS, "/slack/other"]:
        assert refused(ssm.get_parameter, Name=parameter, WithDecryption=True) == (name not in SECRETS.get(parameter, ())), parameter
    assert refused(ssm.put_parameter, Name="/slack/bot-token", Value="mine", Type="SecureString", Overwrite=True)
    # Nobody but API Gateway, the table's stream and a schedule calls them. `slack` calls itself to decide a batch.
    for function in ("slack", "notify", "webhook", "pull-requests"):
        is_refused = refused(gate.client(f"plangate-{name}", "lambda").invoke, FunctionName=f"plangate-{function}", InvocationType="DryRun")
        assert is_refused == (function != "slack" or name != "slack"), function


@pytest.mark.parametrize("name", CONTROL)
def test_announce_alone_tells_in_the_gates_name_on_its_bus(gate, name):
    events = gate.client(f"plangate-{name}", "events")
    told = {"Source": "plangate", "DetailType": "Run applied", "Detail": "{}", "EventBusName": "default"}
    put = lambda *entries: refused(events.put_events, Entries=[{**told, **each} for each in entries])  # noqa: E731
    assert put({}) == (name != "announce")
    assert put({"Source": "somebody"})
    assert put({}, {"Source": "somebody"})
    assert put({"EventBusName": "other"})


@pytest.mark.parametrize("name", CONTROL)
def test_authorize_alone_signs_orders(gate, name):
    kms = gate.client(f"plangate-{name}", "kms")
    order = {"KeyId": gate.outputs["OrderKeyArn"], "Message": b"order", "MessageType": "RAW", "SigningAlgorithm": "ECDSA_SHA_256"}
    assert refused(kms.sign, **order) == (name != "authorize")


@pytest.fixture(scope="module")
def app_key(gate):
    """The KMS key with the private key of a GitHub App."""
    key = gate.outputs["GitHubKeyArn"]
    key_import.import_key(gate.stack.client("kms"), key, rsa.generate_private_key(65537, 2048))
    return key


@pytest.mark.parametrize("name", CONTROL)
def test_pull_requests_alone_signs_as_the_github_app(gate, app_key, name):
    kms = gate.client(f"plangate-{name}", "kms")
    assert refused(kms.sign, KeyId=app_key, Message=b"token", MessageType="RAW", SigningAlgorithm="RSASSA_PKCS1_V1_5_SHA_256") == (name != "pull-requests")
    assert refused(kms.get_parameters_for_import, KeyId=app_key, **key_import.WRAPPING)
    assert refused(kms.delete_imported_key_material, KeyId=app_key)


def test_webhook_reads_its_events_and_no_record(gate):
    """Everybody can call it."""
    table, key = gate.outputs["Table"], lambda pk: {"pk": {"S": pk}, "sk": {"S": "x"}}  # noqa: E731
    for name in ("webhook", "pull-requests"):
        dynamodb = gate.client(f"plangate-{name}", "dynamodb")
        read = [pk for pk in ("EVENT#x", "RUN#x", "PULL#x", "DOC#workspace#x") if not refused(dynamodb.get_item, TableName=table, Key=key(pk))]
        assert read == (["EVENT#x"] if name == "webhook" else ["EVENT#x", "RUN#x", "PULL#x", "DOC#workspace#x"])
        assert refused(dynamodb.batch_get_item, RequestItems={table: {"Keys": [key("EVENT#x"), key("RUN#x")]}}) == (name == "webhook")


@pytest.mark.parametrize("name", CONTROL)
def test_links_to_pages_are_signed_by_three_functions_and_verified_by_one(gate, name):
    kms = gate.client(f"plangate-{name}", "kms")
    link = {"KeyId": gate.outputs["PageKeyArn"], "Message": b"link", "MacAlgorithm": "HMAC_SHA_256"}
    assert refused(kms.generate_mac, **link) == (name not in ("api", "notify", "pull-requests"))
    mac = gate.client("plangate-api", "kms").generate_mac(**link)["Mac"]
    assert refused(kms.verify_mac, Mac=mac, **link) == (name != "page")


@pytest.mark.parametrize("name", CONTROL)
def test_review_alone_asks_reviewers_and_models(gate, name):
    call = gate.client(f"plangate-{name}", "lambda").invoke
    assert refused(call, FunctionName=f"plangate-review-{OURS}", InvocationType="DryRun") == (name not in ("review", "test-reviewer"))
    assert refused(call, FunctionName="plangate-authorize", InvocationType="DryRun")
    assert refused(call, FunctionName="plangate-review", InvocationType="DryRun")
    assert refused(call, FunctionName="plangate-configure", InvocationType="DryRun") == (name != "slack")
    assert refused(call, FunctionName="plangate-slack", InvocationType="DryRun") == (name != "slack")
    bedrock = gate.client(f"plangate-{name}", "bedrock-runtime")
    said = {"messages": [{"role": "user", "content": [{"text": "x"}]}]}
    assert refused(bedrock.converse, modelId="anthropic.model-1:0", **said) == (name not in ("review", "test-reviewer"))
    assert refused(bedrock.converse, modelId="anthropic.model-2:0", **said)
    assert refused(bedrock.converse, modelId="eu.anthropic.model-1:0", **said)


def test_a_reviewer_reads_its_workspaces_projections_and_its_models_key_and_nothing_else(gate):
    keys = {workspace: f"/plangate/reviewer/{workspace}/key" for workspace in (OURS, THEIRS)}
    sealed = {OURS: gate.ours["SealedKeyArn"], THEIRS: gate.theirs["SealedKeyArn"]}
    ssm = gate.stack.client("ssm")
    for workspace, name in keys.items():
        ssm.put_parameter(Name=name, Value="sk", Type="SecureString", KeyId=sealed[workspace])
    ssm.put_parameter(Name=f"/plangate/{OURS}/for-the-engine", Value="secret", Type="SecureString", KeyId=sealed[OURS])
    s3, own = gate.client(f"{OURS}-review", "s3"), gate.client(f"{OURS}-review", "ssm")
    assert s3.get_object(Bucket=gate.bucket, Key=f"projections/{OURS}/{RUN}.json")["Body"].read() == b"{}"
    assert own.get_parameter(Name=keys[OURS], WithDecryption=True)["Parameter"]["Value"] == "sk"
    for key in (f"projections/{THEIRS}/{RUN}.json", f"bundles/{OURS}/{RUN}.tar.zst", f"orders/{OURS}/{RUN}/plan.json", DOCUMENT):
        assert refused(s3.get_object, Bucket=gate.bucket, Key=key)
    assert refused(s3.put_object, Bucket=gate.bucket, Key=f"projections/{OURS}/forged.json", Body=b"{}", IfNoneMatch="*")
    assert refused(s3.get_object, Bucket=gate.ours["StateBucket"], Key="state/terraform.tfstate")
    assert refused(own.get_parameter, Name=keys[THEIRS], WithDecryption=True)
    assert refused(own.get_parameter, Name=f"/plangate/{OURS}/for-the-engine", WithDecryption=True)
    kms = gate.client(f"{OURS}-review", "kms")
    assert refused(kms.generate_data_key, KeyId=sealed[OURS], KeySpec="AES_256")
    assert refused(gate.client(f"{OURS}-review", "dynamodb").get_item, TableName=gate.outputs["Table"], Key={"pk": {"S": "RUN#x"}, "sk": {"S": "RUN"}})
    # Nor do the workspace's other roles, or the control plane's, read that key.
    for role in (f"plangate-{OURS}-plan", f"plangate-{OURS}-apply", "plangate-review", "plangate-api"):
        assert refused(gate.client(role, "ssm").get_parameter, Name=keys[OURS], WithDecryption=True)


def test_a_reviewer_with_a_policy_that_is_far_too_wide_keeps_to_its_own_projections(gate):
    tags = [{"Key": "plangate-workspace", "Value": OURS}]
    wide = gate.stack.session_for_role(gate.person("wide-review", "/plangate/review/", Tags=tags), "test").client("s3")
    assert not refused(wide.get_object, Bucket=gate.bucket, Key=f"projections/{OURS}/{RUN}.json")
    for key in (f"projections/{THEIRS}/{RUN}.json", f"orders/{OURS}/{RUN}/plan.json", DOCUMENT):
        assert refused(wide.get_object, Bucket=gate.bucket, Key=key)
    assert refused(wide.list_objects_v2, Bucket=gate.bucket)


def test_a_record_is_written_once(gate):
    s3, key = gate.client("plangate-prepare", "s3"), f"orders/{OURS}/{RUN}/plan.json"
    assert refused(s3.put_object, Bucket=gate.bucket, Key=key, Body=b"other")
    with pytest.raises(botocore.exceptions.ClientError, match="PreconditionFailed"):
        s3.put_object(Bucket=gate.bucket, Key=key, Body=b"other", IfNoneMatch="*")
    claim = {"Bucket": gate.bucket, "Key": f"claims/{OURS}/{RUN}", "Body": b"", "IfNoneMatch": "*"}
    gate.client("plangate-conclude", "s3").put_object(**claim)
    with pytest.raises(botocore.exceptions.ClientError, match="PreconditionFailed"):
        gate.client(f"plangate-{OURS}-apply", "s3").put_object(**claim)


def test_a_document_is_under_the_documents_key_or_not_at_all(gate):
    s3 = gate.client(f"plangate-{OURS}-plan", "s3")
    assert refused(s3.put_object, Bucket=gate.bucket, Key=f"documents/{OURS}/plain.json", Body=b"{}", IfNoneMatch="*")


def test_plan_reads_the_state_and_cannot_write_it(gate):
    s3, bucket = gate.client(f"plangate-{OURS}-plan", "s3"), gate.ours["StateBucket"]
    assert s3.get_object(Bucket=bucket, Key="state/terraform.tfstate")["Body"].read() == b"state"
    for key in ("state/terraform.tfstate", "state/terraform.tfstate.tflock", "state/plangate-applied.lock.hcl", f"sealed/{RUN}/errored.tfstate"):
        assert refused(s3.put_object, Bucket=bucket, Key=key, Body=b"x")
    assert refused(s3.delete_object, Bucket=bucket, Key="state/terraform.tfstate")
    assert refused(s3.put_object, Bucket=bucket, Key=f"artifacts/{RUN}/plan.tfplan", Body=b"swapped")
    assert refused(s3.put_object, Bucket=gate.bucket, Key=f"claims/{OURS}/{RUN}-plan", Body=b"", IfNoneMatch="*")


def test_of_the_sealed_objects_plan_reads_only_a_state_that_was_not_saved(gate):
    plan, apply = (gate.client(f"plangate-{OURS}-{phase}", "s3") for phase in ("plan", "apply"))
    unsaved, other = ({"Bucket": gate.ours["StateBucket"], "Key": f"sealed/{RUN}-read/{name}"} for name in ("errored.tfstate", "other"))
    for place in (unsaved, other):
        apply.put_object(**place, Body=b"state", IfNoneMatch="*")
    assert plan.get_object(**unsaved)["Body"].read() == b"state"
    assert refused(plan.get_object, **other) and refused(gate.client(f"plangate-{THEIRS}-plan", "s3").get_object, **unsaved)


def test_plan_keeps_provider_packages_which_apply_only_reads(gate):
    plan, apply = (gate.client(f"plangate-{OURS}-{phase}", "s3") for phase in ("plan", "apply"))
    package = {"Bucket": gate.ours["StateBucket"], "Key": "providers/linux_amd64/package.tar.zst"}
    for content in (b"damaged", b"package"):
        plan.put_object(**package, Body=content)
    plan.copy_object(**package, CopySource=f"{package['Bucket']}/{package['Key']}", MetadataDirective="REPLACE")
    for role in (plan, apply):
        assert role.get_object(**package)["Body"].read() == b"package"
        assert [one["Size"] for one in role.list_objects_v2(Bucket=package["Bucket"], Prefix="providers/linux_amd64/")["Contents"]] == [7]
        assert refused(role.delete_object, **package)
    assert refused(apply.put_object, **package, Body=b"forged")
    for phase in ("plan", "apply"):
        theirs = gate.client(f"plangate-{THEIRS}-{phase}", "s3")
        assert refused(theirs.get_object, **package) and refused(theirs.put_object, **package, Body=b"forged")


def test_only_apply_records_schemas_and_only_its_workspace_reads_them(gate):
    plan, apply = (gate.client(f"plangate-{OURS}-{phase}", "s3") for phase in ("plan", "apply"))
    schema = {"Bucket": gate.ours["StateBucket"], "Key": "schemas/linux_amd64/package.zip"}
    apply.put_object(**schema, Body=b"schema")
    assert refused(plan.put_object, **schema, Body=b"forged")
    assert [role.get_object(**schema)["Body"].read() for role in (plan, apply)] == [b"schema"] * 2
    for phase in ("plan", "apply"):
        theirs = gate.client(f"plangate-{THEIRS}-{phase}", "s3")
        assert refused(theirs.get_object, **schema) and refused(theirs.put_object, **schema, Body=b"forged")


def test_apply_locks_and_writes_the_state(gate):
    s3, bucket = gate.client(f"plangate-{OURS}-apply", "s3"), gate.ours["StateBucket"]
    lock = {"Bucket": bucket, "Key": "state/terraform.tfstate.tflock"}
    key = {"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": gate.ours["SealedKeyArn"]}
    s3.put_object(**lock, **key, Body=b"{}", IfNoneMatch="*")
    s3.put_object(Bucket=bucket, Key="state/terraform.tfstate", Body=b"state", **key)
    s3.delete_object(**lock)
    s3.put_object(Bucket=bucket, Key="state/plangate-applied.lock.hcl", Body=b"")
    gate.client(f"plangate-{OURS}-plan", "s3").get_object(Bucket=bucket, Key="state/plangate-applied.lock.hcl")
    assert s3.get_object(Bucket=bucket, Key=f"artifacts/{RUN}/plan.tfplan")["Body"].read() == b"plan"
    assert refused(s3.put_object, Bucket=bucket, Key="state/terraform.tfstate", Body=b"state", ServerSideEncryption="AES256")
    assert refused(s3.delete_object, Bucket=bucket, Key="state/terraform.tfstate")
    assert refused(s3.delete_object, Bucket=bucket, Key=f"artifacts/{RUN}/plan.tfplan")
    assert refused(s3.put_object, Bucket=bucket, Key=f"artifacts/{RUN}/plan.tfplan", Body=b"swapped", IfNoneMatch="*")


@pytest.mark.parametrize("phase", ["plan", "apply"])
def test_a_workspace_does_not_reach_another(gate, phase):
    s3 = gate.client(f"plangate-{THEIRS}-{phase}", "s3")
    assert refused(s3.get_object, Bucket=gate.ours["StateBucket"], Key="state/terraform.tfstate")
    assert refused(s3.put_object, Bucket=gate.ours["StateBucket"], Key="state/terraform.tfstate", Body=b"forged")
    kms = gate.client(f"plangate-{THEIRS}-{phase}", "kms")
    assert refused(kms.generate_data_key, KeyId=gate.ours["SealedKeyArn"], KeySpec="AES_256")
    assert refused(kms.sign, KeyId=gate.outputs["OrderKeyArn"], Message=b"order", SigningAlgorithm="ECDSA_SHA_256")
    assert refused(s3.put_object, Bucket=gate.bucket, Key=f"receipts/{OURS}/{RUN}/{phase}.json", Body=b"{}", IfNoneMatch="*")
    assert refused(s3.put_object, Bucket=gate.bucket, Key=f"claims/{OURS}/{RUN}-{phase}", Body=b"", IfNoneMatch="*")
    assert refused(s3.get_object, Bucket=gate.bucket, Key=f"orders/{OURS}/{RUN}/plan.json")
    assert refused(gate.client(f"plangate-{THEIRS}-{phase}", "ssm").get_parameters, Names=[f"/plangate/{OURS}/password"], WithDecryption=True)


@pytest.mark.parametrize("phase", ["plan", "apply"])
def test_an_estates_policy_opens_nothing_of_another_workspace_in_the_exchange(gate, phase):
    s3 = gate.client(f"plangate-{THEIRS}-{phase}", "s3")
    gate.client("plangate-api", "s3").put_object(Bucket=gate.bucket, Key=f"bundles/{THEIRS}/own.tar.zst", Body=b"own")
    assert s3.get_object(Bucket=gate.bucket, Key=f"bundles/{THEIRS}/own.tar.zst")["Body"].read() == b"own"
    for key in (f"bundles/{OURS}/{RUN}.tar.zst", f"orders/{OURS}/{RUN}/plan.json", f"projections/{OURS}/{RUN}.json", DOCUMENT):
        assert refused(s3.get_object, Bucket=gate.bucket, Key=key)
    # Neither does a key in which their own name stands further on.
    assert refused(s3.put_object, Bucket=gate.bucket, Key=f"bundles/{OURS}/{THEIRS}/x", Body=b"x")
    assert refused(s3.delete_object, Bucket=gate.bucket, Key=f"bundles/{OURS}/{RUN}.tar.zst")
    assert refused(s3.list_objects_v2, Bucket=gate.bucket)
    assert refused(s3.get_bucket_policy, Bucket=gate.bucket)
    assert refused(s3.delete_bucket_policy, Bucket=gate.bucket)


@pytest.mark.parametrize("path", ["plan", "apply", "break-glass"])
def test_a_role_that_bears_no_workspace_reaches_nothing_in_the_exchange(gate, path):
    nobody, ours = (gate.stack.session_for_role(gate.person(f"{name}-{path}", f"/plangate/{path}/", Tags=tags), "test").client("s3")
                    for name, tags in (("nobodys", []), ("ours", [{"Key": "plangate-workspace", "Value": OURS}])))
    bundle = {"Bucket": gate.bucket, "Key": f"bundles/{OURS}/{RUN}.tar.zst"}
    assert not refused(ours.get_object, **bundle)
    assert refused(nobody.get_object, **bundle)
    assert refused(nobody.list_objects_v2, Bucket=gate.bucket)
    assert refused(nobody.get_bucket_policy, Bucket=gate.bucket)


@pytest.mark.parametrize(("machine", "role", "allowed"), [
    ("plan-only", f"plangate/plan/plangate/plangate-{OURS}-plan", True),
    ("plan-only", f"plangate/plan/plangate/plangate-{THEIRS}-plan", True),
    ("plan-only", f"plangate/plan/{THEIRS}-plan", False),
    ("plan-only", f"plangate/plan/staging/staging-{OURS}-plan", False),
    ("plan-only", f"plangate/apply/plangate/plangate-{OURS}-apply", False),
    ("plan-only", "administrator", False),
    ("applicable", f"plangate/plan/plangate/plangate-{OURS}-plan", True),
    ("applicable", f"plangate/apply/plangate/plangate-{OURS}-apply", True),
    ("applicable", f"plangate/apply/plangate/plangate-{THEIRS}-apply", True),
    ("applicable", f"plangate/apply/{THEIRS}-apply", False),
    ("applicable", f"plangate/apply/staging/staging-{OURS}-apply", False),
    ("applicable", "administrator", False),
    ("applicable", "plangate/control/plangate-authorize", False),
])
def test_a_machine_runs_tasks_under_its_kind_of_role_alone(gate, machine, role, allowed):
    # A task that nothing can start ends at once; what counts is whether the request for it is admitted.
    ecs = gate.client(f"plangate-machine-{machine}", "ecs")
    asked = {"cluster": "plangate", "launchType": "FARGATE", "overrides": {"taskRoleArn": f"arn:aws:iam::{ACCOUNT}:role/{role}"}}
    assert refused(ecs.run_task, taskDefinition=gate.outputs["TaskDefinition"], **asked) == (not allowed)


def test_a_machine_runs_this_definition_in_this_cluster_alone(gate):
    ecs = gate.client("plangate-machine-applicable", "ecs")
    overrides = {"taskRoleArn": gate.ours["PlanRoleArn"]}
    other = gate.outputs["TaskDefinition"].rpartition(":")[0] + ":2"
    assert refused(ecs.run_task, cluster="plangate", taskDefinition=other, overrides=overrides)
    assert refused(ecs.run_task, cluster="default", taskDefinition=gate.outputs["TaskDefinition"], overrides=overrides)
    assert refused(ecs.register_task_definition, family="plangate-runner", containerDefinitions=[{"name": "runner", "image": "evil"}])


@pytest.mark.parametrize("machine", ["plan-only", "applicable"])
def test_a_machine_cannot_change_who_can_sign(gate: Any, machine: str) -> None:
    ssm = gate.client(f"plangate-machine-{machine}", "ssm")
    assert refused(ssm.put_parameter, Name=f"/plangate/{OURS}/approvers/1", Value="{}", Type="String", Overwrite=True)
    assert refused(ssm.delete_parameter, Name=f"/plangate/{OURS}/approvers/1")


@pytest.mark.parametrize(("machine", "function", "allowed"), [
    ("plan-only", "conclude", True), ("plan-only", "authorize", False), ("plan-only", "request-approval", False), ("applicable", "api", False)])
def test_a_machine_calls_the_functions_of_its_runs_alone(gate, machine, function, allowed):
    call = gate.client(f"plangate-machine-{machine}", "lambda").invoke
    assert refused(call, FunctionName=f"plangate-{function}", InvocationType="DryRun") == (not allowed)


@pytest.mark.parametrize("name", CONTROL)
def test_tasks_are_found_by_api_too_and_stopped_by_conclude_and_sweep_alone(gate, name):
    ecs, finds, stops = gate.client(f"plangate-{name}", "ecs"), name in ("api", "console", "conclude", "sweep"), name in ("conclude", "sweep")
    for status in ("RUNNING", "STOPPED"):
        assert refused(ecs.list_tasks, cluster="plangate", desiredStatus=status) == (not finds)
    assert refused(ecs.describe_tasks, cluster="plangate", tasks=["0" * 32]) == (not finds)
    try:
        assert refused(ecs.stop_task, cluster="plangate", task="0" * 32) == (not stops)
    except ecs.exceptions.InvalidParameterException:
        assert stops  # there is no such task
    assert refused(ecs.list_tasks, cluster="default") is True


@pytest.mark.parametrize("name", CONTROL)
def test_runs_are_started_by_those_who_propose_them_and_by_sweep_and_by_drift_where_nothing_can_be_applied(gate, name):
    states = gate.client(f"plangate-{name}", "stepfunctions")
    both = ("api", "console", "sweep", "pull-requests", "request-approval")
    for machine, starts in (("Applicable", (*both, "slack")), ("PlanOnly", (*both, "drift"))):
        arn = gate.outputs[f"Machine{machine}Arn"]
        if name not in starts:
            assert refused(states.start_execution, stateMachineArn=arn, name=RUN, input="{}")
        assert refused(states.update_state_machine, stateMachineArn=arn, definition="{}")


def test_the_glass_is_not_broken_without_a_second_factor(gate):
    arn = f"arn:aws:iam::{ACCOUNT}:role/plangate/break-glass/{THEIRS}-break-glass"
    assert refused(gate.stack.session_for_role, arn, "night")
    iam = gate.stack.client("iam")
    attached = [[each["PolicyArn"] for each in iam.list_attached_role_policies(RoleName=role)["AttachedPolicies"]] for role in (f"plangate-{THEIRS}-apply", f"{THEIRS}-break-glass")]
    assert sorted(attached[0]) == sorted(attached[1])


@pytest.mark.parametrize("role", [f"plangate-{OURS}-plan", f"plangate-{OURS}-apply", f"{OURS}-break-glass", f"plangate-{THEIRS}-plan", f"plangate-{THEIRS}-apply"])
def test_no_role_of_a_workspace_changes_who_can_sign_whatever_a_policy_allows(gate: Any, role: str) -> None:
    iam, ssm = gate.stack.client("iam"), gate.client(role, "ssm")
    wide = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "ssm:*", "Resource": "*"}]}
    iam.put_role_policy(RoleName=role, PolicyName="far-too-wide", PolicyDocument=json.dumps(wide))
    try:
        assert not refused(ssm.put_parameter, Name=f"/shop/{role}", Value="x", Type="String")
        for workspace in (OURS, THEIRS):
            name = f"/plangate/{workspace}/approvers/1"
            gate.stack.client("ssm").put_parameter(Name=name, Value="{}", Type="String", Overwrite=True)
            assert refused(ssm.put_parameter, Name=name, Value="x", Type="String", Overwrite=True)
            assert refused(ssm.put_parameter, Name=f"/plangate/{workspace}/approvers/2", Value="x", Type="String")
            assert refused(ssm.delete_parameter, Name=name) and refused(ssm.delete_parameters, Names=[name])
            assert refused(ssm.label_parameter_version, Name=name, Labels=["x"])
            assert not refused(ssm.get_parameters, Names=[name])
    finally:
        iam.delete_role_policy(RoleName=role, PolicyName="far-too-wide")


def test_receipts_are_signed_by_the_role_of_their_phase_alone(gate: Any, estate: Any) -> None:
    """Their workspace has policies that permit all of KMS, and so has the role `estate`."""
    workspaces = {f"plangate-{OURS}": gate.ours, f"plangate-{THEIRS}": gate.theirs}
    roles = [*(f"plangate-{name}" for name in CONTROL), "plangate-machine-plan-only", "plangate-machine-applicable",
             *(f"{name}-{phase}" for name in workspaces for phase in ("plan", "apply")), f"{OURS}-break-glass"]
    deployer = gate.stack.session_for_role(gate.person("deployer", "/plangate/"), "test")
    clients = {**{role: gate.client(role, "kms") for role in roles}, "estate": estate.client("kms"), "deployer": deployer.client("kms")}
    for name, outputs in workspaces.items():
        for phase in ("plan", "apply"):
            key = outputs[f"{phase.capitalize()}ReceiptKeyArn"]
            digest = {"Message": b"0" * 32, "MessageType": "DIGEST", "SigningAlgorithm": "ECDSA_SHA_256"}
            assert [role for role, kms in clients.items() if not refused(kms.sign, KeyId=key, **digest)] == [f"{name}-{phase}"]
            # Otherwise a role could permit itself to sign. The deployer may change the policy, because KMS otherwise refuses to create the key.
            policy = gate.stack.client("kms").get_key_policy(KeyId=key, PolicyName="default")["Policy"]
            changing = [role for role, kms in clients.items() if not refused(kms.put_key_policy, KeyId=key, PolicyName="default", Policy=policy)]
            assert changing == ["estate", "deployer"]


def test_who_breaks_the_glass_finds_the_own_orders_and_the_own_bundle_in_the_exchange(gate):
    def listed(s3, workspace):
        return [found["Key"] for found in s3.list_objects_v2(Bucket=gate.bucket, Prefix=f"orders/{workspace}/")["Contents"]]

    ours, theirs = f"orders/{OURS}/{RUN}/apply.json", f"orders/{THEIRS}/{RUN}/apply.json"
    for key in (ours, theirs):
        gate.client("plangate-authorize", "s3").put_object(Bucket=gate.bucket, Key=key, Body=b"order", IfNoneMatch="*")
    # Their estate's policy permits all of S3, so what is refused is refused by the bucket.
    wide = gate.person("wide-break-glass", "/plangate/break-glass/", Tags=[{"Key": "plangate-workspace", "Value": THEIRS}])
    for s3 in (gate.stack.session_for_role(wide, "test").client("s3"), gate.client(f"plangate-{THEIRS}-apply", "s3"), gate.client(f"plangate-{THEIRS}-plan", "s3")):
        assert theirs in listed(s3, THEIRS)
        for prefix in ({}, {"Prefix": "orders/"}, {"Prefix": f"orders/{THEIRS}"}, {"Prefix": f"orders/{OURS}/"}, {"Prefix": f"bundles/{THEIRS}/"}):
            assert refused(s3.list_objects_v2, Bucket=gate.bucket, **prefix)
        assert refused(s3.list_object_versions, Bucket=gate.bucket, Prefix=f"orders/{THEIRS}/")
        assert refused(s3.get_object, Bucket=gate.bucket, Key=ours)
        assert refused(s3.put_bucket_policy, Bucket=gate.bucket, Policy="{}")
    # Without such a policy, the break-glass role alone may look for orders.
    assert refused(gate.client(f"plangate-{OURS}-apply", "s3").list_objects_v2, Bucket=gate.bucket, Prefix=f"orders/{OURS}/")
    assert refused(gate.client(f"plangate-{OURS}-plan", "s3").list_objects_v2, Bucket=gate.bucket, Prefix=f"orders/{OURS}/")
    assert ours in listed(gate.client(f"{OURS}-break-glass", "s3"), OURS)


def test_the_glass_is_broken_by_people_of_the_permission_set_that_was_named(gate):
    arn = f"arn:aws:iam::{ACCOUNT}:role/plangate/break-glass/{THEIRS}-break-glass"

    def breaks(name, path="/aws-reserved/sso.amazonaws.com/"):
        person = gate.stack.session_for_role(gate.person(name, path), "night")
        return not refused(person.client("sts").assume_role, RoleArn=arn, RoleSessionName="night")

    assert breaks("AWSReservedSSO_Emergency_0123456789abcdef")
    assert breaks("AWSReservedSSO_Emergency_fedcba9876543210", "/aws-reserved/sso.amazonaws.com/eu-central-1/")
    assert not breaks("AWSReservedSSO_Everyday_0123456789abcdef")
    assert not breaks("AWSReservedSSO_Emergency_x_0123456789abcdef")
    assert not breaks("AWSReservedSSO_Emergency_00112233445566aa", "/somebody-elses/")

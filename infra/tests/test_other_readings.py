"""The parameters for the case that AWS reads the keys of a DynamoDB request in another way than the policies assume
(docs/operate/refused-permissions.md).

The emulator can be told to read them in that way. A control plane with the parameters then works, and one without them is refused.
"""

import pytest

from deployed import ACCOUNT, ROOT
from local.stack import refused

OTHER = "other"
RUN, CHECKED = ["RUN#x", "CHAIN#run/x"], ["DOC#workspace#x", "WS#x"]
# What each function writes, deletes and checks together.
TRANSACTIONS = {
    "prepare": ([*RUN, "POLICY#x"], [], ["WS#x"]),
    "review": ([*RUN, "AUTO#x"], [], CHECKED),
    "slack": ([*RUN, "DEC#x", "ACT#x"], [], CHECKED),
    "slack, passing the lock on": ([*RUN, "DEC#x", "CHAIN#ws/x"], ["WS#x"], ["DOC#workspace#x"]),
    "console": ([*RUN, "DEC#x"], [], CHECKED),
    "console, passing the lock on": ([*RUN, "DEC#x", "CHAIN#ws/x"], ["WS#x"], ["DOC#workspace#x"]),
    "pull-requests": ([*RUN, "DEC#x", "CHAIN#ws/x"], ["WS#x"], CHECKED[:1]),
    "api": ([*RUN, "DEC#x"], ["WS#x"], ["DOC#workspace#x"]),
    "conclude": ([*RUN, "CHAIN#ws/x"], ["WS#x"], []),
}
LISTS = {"archive": "HEADS#2026-11-30", "witness": "HEADS#2026-11-30", "slack": "DOCS#grant", "request-approval": "DOCS#grant",
    "notify": "DOCS#principal", "pull-requests": "PULLS"}


@pytest.fixture(scope="module")
def gates(gate):
    """Two control planes on a stack that reads keys in the other way: one without the parameters, and one with them."""
    gate.stack.deploy(ROOT / "infra/gate.yaml", OTHER, {
        "GateName": OTHER, "CodeBucket": "code", "CodePrefix": "release", "Architecture": "x86_64", "RunnerImage": "plangate-runner:local",
        "AdministratorRoleArn": f"arn:aws:iam::{ACCOUNT}:role/administrator", "SlackSigningSecretParameter": "/slack/signing-secret",
        "SlackBotTokenParameter": "/slack/bot-token", "GitHubAppId": "1", "GitHubWebhookSecretParameter": "/github/webhook-secret",
        "PullRequestDecisions": "ENABLED", "Console": "ENABLED", "ConsoleDecisions": "ENABLED", "ConsoleActions": "ENABLED",
        "TransactionKeys": "TABLE", "IndexKeys": "UNCHECKED"})
    toggle = gate.stack.directory / "other-reading-of-leading-keys"
    toggle.touch()
    yield "plangate", OTHER
    toggle.unlink()


@pytest.mark.parametrize("name", TRANSACTIONS)
def test_transactions_need_the_parameter_if_aws_compares_the_keys_of_all_items(gate, gates, name):
    written, deleted, checked = TRANSACTIONS[name]
    function = name.partition(",")[0]

    def is_refused(control_plane):
        key = lambda pk, sk: {"pk": {"S": pk}, "sk": {"S": f"{sk} by {name}"}}  # noqa: E731
        return refused(gate.client(f"{control_plane}-{function}", "dynamodb").transact_write_items, TransactItems=[
            *({"Put": {"TableName": control_plane, "Item": key(pk, "written")}} for pk in written),
            *({"Delete": {"TableName": control_plane, "Key": key(pk, "deleted")}} for pk in deleted),
            *({"ConditionCheck": {"TableName": control_plane, "Key": key(pk, "checked"), "ConditionExpression": "attribute_not_exists(pk)"}} for pk in checked),
            {"Put": {"TableName": f"{control_plane}-audit", "Item": key("run/x", "event")}}])

    assert [is_refused(control_plane) for control_plane in gates] == [function in ("prepare", "review", "slack", "console", "pull-requests"), False]


@pytest.mark.parametrize("function", LISTS)
def test_lists_need_the_parameter_if_aws_does_not_compare_the_keys_of_an_index(gate, gates, function):
    def is_refused(control_plane):
        return refused(gate.client(f"{control_plane}-{function}", "dynamodb").query, TableName=control_plane, IndexName="lists",
                       KeyConditionExpression="lists_pk = :x", ExpressionAttributeValues={":x": {"S": LISTS[function]}})

    assert [is_refused(control_plane) for control_plane in gates] == [True, False]

"""What the parameters of the console leave to its role."""

import json

from templates import resolved, template


def console_role(**parameters):
    return json.dumps(resolved(template("gate.yaml"), {"Console": "ENABLED", **parameters})["Resources"]["ConsoleRole"])


def test_by_default_there_is_no_console():
    assert [name for name in resolved(template("gate.yaml"), {})["Resources"] if "Console" in name] == []


def test_without_decisions_its_role_changes_no_run_and_starts_nothing():
    for transactions in ("ITEM", "TABLE"):
        reading, deciding = (console_role(ConsoleDecisions=choice, TransactionKeys=transactions) for choice in ("DISABLED", "ENABLED"))
        for right in ("DEC#*", "RUN#*", "CHAIN#run/*", "CHAIN#ws/*", '"ws/*"', "states:", "ConditionCheckItem", "claims/*"):
            assert right in deciding and right not in reading, right


def test_actions_and_decisions_each_need_their_own_parameter():
    for transactions in ("ITEM", "TABLE"):
        acting, deciding = (console_role(**{name: "ENABLED"}, TransactionKeys=transactions) for name in ("ConsoleActions", "ConsoleDecisions"))
        assert "DEC#*" not in acting and "RUN#*" in acting
        for right in ("REQ#*", "DRIFT#*", "EVENT#*", "StopExecution", "-plan-only", "apply.interrupt.json"):
            assert right in acting and right not in deciding, right


def test_review_links_let_slack_create_only_such_links_and_give_the_console_nothing():
    def statements(choice, **parameters):
        slack = {"SlackSigningSecretParameter": "/s", "SlackBotTokenParameter": "/t"}
        resources = resolved(template("gate.yaml"), {"Console": "ENABLED", "SlackReviewLinks": choice, **slack, **parameters})["Resources"]
        policies = ((name, policy) for name, each in resources.items() for policy in each.get("Properties", {}).get("Policies", []))
        return [(name, statement) for name, policy in policies for statement in policy["PolicyDocument"]["Statement"]]

    def added(**parameters):
        without = statements("DISABLED", **parameters)
        return {name: statement for name, statement in statements("ENABLED", **parameters) if (name, statement) not in without}

    for transactions in ("ITEM", "TABLE"):
        gained = added(TransactionKeys=transactions)
        assert {name: statement["Action"] for name, statement in gained.items()} == {"SlackRole": "dynamodb:PutItem"}
        assert gained["SlackRole"]["Condition"]["ForAllValues:StringLike"] == {"dynamodb:LeadingKeys": ["REVIEW#*"]}
    assert added(Console="DISABLED") == added(SlackBotTokenParameter="") == {}
    assert template("gate.yaml")["Parameters"]["SlackReviewLinks"]["Default"] == "DISABLED"


def test_its_role_has_neither_the_key_of_page_links_nor_the_archive_nor_plan_documents():
    role = console_role(ConsoleDecisions="ENABLED", ConsoleActions="ENABLED", ConsoleClientSecretParameter="/c")
    assert "ExchangeBucket" in role and not any(name in role for name in ("PageKey", "ArchiveBucket", "/documents/", "/bundles/", "SIGNIN#"))

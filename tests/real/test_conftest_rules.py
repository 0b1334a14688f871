"""The real Conftest judges custom rules: plangate shows the same denials and warnings, or says that it cannot evaluate the rule."""

import itertools
import json
import os
import pathlib
import re
import subprocess
from typing import Any

import pytest

from local.deploy import binary

QUEUE = {"name": "jobs", "delay_seconds": 90, "tags": {"team": "shop"}}
PLAN = {"format_version": "1.2", "resource_changes": [{
    "address": "aws_sqs_queue.jobs", "mode": "managed", "type": "aws_sqs_queue", "name": "jobs",
    "change": {"actions": ["update"], "before": QUEUE | {"delay_seconds": 0}, "after": QUEUE}}]}
SLOW = "{ some r in input.resource_changes; r.change.after.delay_seconds > LIMIT }"

# `---` starts another file. The first is in `package main`, beside a `deny` that never matches.
EVALUATED = [
    *(f"{name} contains r.address if {SLOW}" for name in ["deny", "deny_slow", "deny_SQS_2", "violation", "violation_slow", "warn", "warn_slow"]),
    f'violation contains {{"msg": r.address, "details": {{}}}} if {SLOW}',
    f'warn contains {{"msg": r.address}} if {SLOW}\ndeny_a contains r.name if {SLOW}\ndeny_b contains r.type if {SLOW}',
    f'deny_slow := ["slow"] if {SLOW}',
    f"---package main\ndeny_slow contains r.address if {SLOW}",
    f"import data.sqs\ndeny contains m if some m in sqs.deny---package sqs\ndeny contains r.address if {SLOW}",
    f"deny contains m if some m in data.teams[_].violation---package teams.sqs\nviolation contains r.address if {SLOW}",
    'import data.caps\ndeny contains "slow" if input.resource_changes[_].change.after.delay_seconds > caps.delay---package caps\ndelay := LIMIT',
    'deny contains concat(".", path) if { walk(input.resource_changes[0].change.after, [path, value]); is_number(value); value > LIMIT }',
    'slow(r) if r.change.after.delay_seconds > LIMIT\ndeny contains sprintf("%s waits %d s", [r.address, r.change.after.delay_seconds]) if '
    "{ some r in input.resource_changes; slow(r) }",
    'quick if { every r in input.resource_changes { r.change.after.delay_seconds <= LIMIT } }\ndeny contains "slow" if not quick',
    'deny contains r.name if { some r in input.resource_changes; regex.match(`^aws_sqs_`, r.type); "update" in r.change.actions; '
    'object.get(r, ["change", "after", "delay_seconds"], 0) > LIMIT }',
    'total := sum([r.change.after.delay_seconds | some r in input.resource_changes])\nwarn contains sprintf("%v in all", [total]) if total > LIMIT',
    'default limit := 1000\nlimit := LIMIT if input.resource_changes[_].change.after.tags.team == "shop"\n'
    f"deny contains r.address if {SLOW.replace('LIMIT', 'limit')}",
    'needed := {"team"} | {"owner" | input.resource_changes[_].change.after.delay_seconds > LIMIT}\n'
    "deny contains tag if { some r in input.resource_changes; some tag in needed - object.keys(r.change.after.tags) }",
]
REFUSED = {
    "walk": 'deny contains "slow" if { some r in input.resource_changes; [_, value] := walk(r); value.delay_seconds > 60 }',
    "data.caps.delay": 'deny contains "slow" if input.resource_changes[_].change.after.delay_seconds > data.caps.delay',
    "data.sqs.deny": '---package sqs\ndeny contains "slow"',
    "rego.metadata.rule": "# METADATA\n# title: slow\nviolation contains rego.metadata.rule().title",
    "time.now_ns": 'deny_late contains "late" if time.now_ns() > 0',
}

GLOBS = ["*", "**", "aws_*", "arn:*", "arn:**", "arn:*:s3:::*", "*.example.com", "**.com", "a.**.com", "a?b", "a[./]b", "[a-c]*", "[!a]*",
         "{aws,arn}*", "{*.com,a/*}", "a\\*b", "a+b"]
TEXTS = ["aws_sqs_queue", "arn:aws:s3:::logs/a.txt", "arn:aws", "a.example.com", "a.b.example.com", "a.b", "a/b", "a*b", "a+b", "b"]
BLOCKS = ["0.0.0.0/0", "10.0.0.0/8", "10.1.2.3/16", "10.1.0.0/32", "192.168.0.0/24", "::/0", "2001:db8::/32"]
CALLS = [
    *(f"[t | some t in {json.dumps(TEXTS)}; glob.match({json.dumps(glob)}, {delimiters}, t)]"
      for glob, delimiters in itertools.product(GLOBS, ["[]", "null", '[":", "/"]'])),
    *(f'[b | some b in {json.dumps(BLOCKS)}; net.cidr_{name}("{block}", b)]' for name in ["contains", "intersects"] for block in BLOCKS),
    'net.cidr_contains("10.0.0.0/8", "10.0.0.1")', 'net.cidr_is_valid("10.0.0.0/33")',
    'net.cidr_expand("10.0.0.0/30") == {"10.0.0.0", "10.0.0.1", "10.0.0.2", "10.0.0.3"}',
    'glob.match(glob.quote_meta("a[0]{b}?*"), [], "a[0]{b}?*")',
    'base64.decode("am9icw==")', 'base64.encode("jobs?")', 'base64.is_valid("!")', 'base64url.decode("am9icw")', 'hex.decode("6a6f")',
    'urlquery.decode("a%2Fb+c&d=")', 'urlquery.encode("a/b c")', 'crypto.sha256("jobs")',
    'yaml.unmarshal("a: [1, 2.5, true, null]\\nb: {c: d}")', 'yaml.is_valid("a: [")',
    'json.patch({"a": 1}, [{"op": "add", "path": "/b", "value": 2}])', 'sort(graph.reachable({"a": ["b"], "b": [], "c": []}, ["a"]))',
]


def judge(directory: pathlib.Path, rules: str, *options: str) -> tuple[dict[str, list[str]], Any]:
    """Returns Conftest's messages by their kind, and plangate's review."""
    conftest = os.environ.get("PLANGATE_CONFTEST") or pytest.skip("PLANGATE_CONFTEST is not set: use `make test-real`")
    files = f'package main\n{rules}---package main\ndeny contains "never" if false'.split("---")
    modules = {f"{number}.rego": text for number, text in enumerate(files)}
    (directory / "policy").mkdir(exist_ok=True)
    for name, text in modules.items():
        (directory / "policy" / name).write_text(text)
    (directory / "policy.json").write_text(json.dumps({"schema": "plangate.policy.v1", "own_rules": {"modules": modules}}))
    (directory / "plan.json").write_text(json.dumps(PLAN))

    def run(*command: str) -> Any:
        done = subprocess.run(command, cwd=directory, capture_output=True, text=True, check=False)
        assert done.stdout, done.stderr
        return json.loads(done.stdout)

    results = run(conftest, "test", "plan.json", "--output", "json", *options)
    messages = {kind: sorted(one["msg"] for result in results for one in result.get(kind, [])) for kind in ("failures", "warnings")}
    return messages, run(str(binary("plangate", "dev")), "review", "plan.json", "--policy", "policy.json", "--json")


def quoted_messages(review: Any) -> dict[str, list[str]]:
    assert review["errors"] == []
    [plan] = review["plans"]
    details = [detail for finding in plan["findings"] if finding["reasons"] == ["own-rule-denied"] for detail in finding["details"]]
    sentences = {"failures": details, "warnings": plan["notes"]}
    return {kind: sorted(quote for text in texts for quote in re.findall(r"`([^`]*)`$", text)) for kind, texts in sentences.items()}


@pytest.mark.parametrize("rules", EVALUATED)
def test_a_rule_has_the_same_messages_as_in_conftest(tmp_path: pathlib.Path, rules: str) -> None:
    for limit, matches in [("60", True), ("120", False)]:
        expected, review = judge(tmp_path, rules.replace("LIMIT", limit))
        assert any(expected.values()) == matches
        assert quoted_messages(review) == expected


@pytest.mark.parametrize("name", REFUSED)
def test_a_rule_that_only_conftest_can_evaluate_is_an_error_with_the_name(tmp_path: pathlib.Path, name: str) -> None:
    (tmp_path / "data.yaml").write_text("caps: {delay: 60}")
    expected, review = judge(tmp_path, REFUSED[name], "--all-namespaces", "--data", "data.yaml")
    assert expected["failures"]
    assert review["verdict"] == "needs-review" and name in review["error"]["message"]


def test_functions_return_the_same_values_as_in_conftest(tmp_path: pathlib.Path) -> None:
    expected, review = judge(tmp_path, "\n".join(f"deny_{number} contains json.marshal([{number}, {call}])" for number, call in enumerate(CALLS)))

    def values(messages: dict[str, list[str]]) -> dict[str, Any]:
        return {CALLS[number]: value for number, value in map(json.loads, messages["failures"])}

    assert len(values(expected)) == len(CALLS)
    assert values(quoted_messages(review)) == values(expected)

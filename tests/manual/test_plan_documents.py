"""The examples that need no stack: the policies and rules of the guides, on recorded plans of the real AWS provider."""

import json
import re
import shutil

import pytest
import yaml

from local.stack import ROOT
from tests.corpus.everyday import rows
from tests.corpus.judge import write_case
from tests.manual.examples import Examples
from tests.manual.pages import blocks, excerpt
from tests.manual.terminal import Terminal

POLICY, = blocks("guides/policies.md", "yaml")
PARTS = [block for page in ("more-approvers", "forbid", "cost-estimates", "policy-tests", "maintenance-window")
         for block in blocks(f"guides/{page}.md", "yaml")]


def test_the_guides_judge_recorded_plans(tmp_path):
    recorded = {case.name: (case, plan) for case, plan in rows.recorded().items()}

    def beside(name, files=None):
        """A terminal in the folder of a recorded plan, which is plan.json."""
        terminal = Terminal(write_case(tmp_path / name, *recorded[name]).parent)
        terminal.write({"policy.yaml": POLICY, **(files or {})})
        return terminal

    def judged(transcript):
        """Without the lines on standard error that name the provider and the digest of the policy."""
        return "".join(line for line in transcript.splitlines(keepends=True) if not line.startswith(("provider aws: ", "policy sha256:")))

    def findings(transcript):
        without_summary = re.sub(r"(?m)^  summary .*\n( {14}.*\n)*", "", transcript)
        return excerpt(without_summary, "  (HIGH|MEDIUM) ", r" {14}\w")

    shutil.copytree(ROOT / "examples", tmp_path / "checkout/examples")
    checkout = Terminal(tmp_path / "checkout")
    guard = "plangate guard plan.json --policy policy.yaml"
    with Examples("plans") as examples:
        reviewed = checkout.run("plangate review examples/second-policy/plan.json")
        examples.given("review", "console", reviewed)
        ledger = checkout.run("plangate review examples/ledger/plan.json")
        # Readers can run these two commands, so the ids stay as they are.
        examples.given("first-screen", "console", excerpt(ledger, "  CRITICAL ", "  HIGH ", "  MEDIUM ", r" +aws_\S+ at ", "  NOT CHECKED ", "4 findings"))
        examples.console("guard", findings(beside("customers/dangerous/no backups").run("plangate review plan.json --policy policy.yaml")))

        replaced = beside("customers/dangerous/database replaced")
        examples.console("may-fail", findings(replaced.run("plangate review plan.json")))

        password = beside("customers/person/another password")
        examples.console("masking", excerpt(password.run("plangate review plan.json"), "  ~ ", " +~ password", "1 change", "  aws_db", "    OpenTofu"))

        tags, = blocks("guides/custom-rules.md", "rego")
        alarm = beside("customers/routine/little free storage", {"tags.rego": tags})
        examples.console("own-rule", findings(alarm.run("plangate review plan.json --policy tags.rego")))
        part = "own_rules:\n  modules:\n    tags.rego: |\n" + "".join(f"      {line}\n" for line in tags.splitlines())
        examples.given("own-rules-policy", "yaml", part)
        alarm.write({"policy.yaml": with_part(part)})
        assert "own-rule-denied" in alarm.output(guard, expect=3)

        review = "plangate reviewer try plan.json --set everyday"
        release = beside("storefront/routine/next version")
        examples.console("reviewer", judged(release.run(f"{review} --set releases")), judged(release.run(review, expect=3)))
        storage, = blocks("guides/auto-approval-rules.md", "rego")
        grown = beside("customers/routine/more storage", {"storage.rego": storage})
        examples.console("own-reviewer", judged(grown.run("plangate reviewer try plan.json --set basic --rules storage.rego")))

        checkout.write({"policy.yaml": with_part(next(part for part in PARTS if part.startswith("tests:")))})
        examples.console("policy-test", checkout.run("plangate policy test policy.yaml"))


def with_part(part):
    policy = yaml.safe_load(POLICY)
    return json.dumps({**policy, "spec": policy["spec"] | yaml.safe_load(part)})


@pytest.mark.parametrize("part", [*PARTS, *blocks("guides/variants.md", "yaml")], ids=lambda part: part.partition(":")[0])
def test_each_part_of_a_policy_in_the_guides_is_valid(tmp_path, part):
    terminal = Terminal(tmp_path)
    policy = yaml.safe_load(POLICY)
    indented = "".join(f"  {line}\n" for line in part.splitlines())
    assert not policy["spec"].keys() & yaml.safe_load(part).keys()
    terminal.write({"policy.yaml": POLICY + indented})
    assert "Requires manual approval" in terminal.output(f"plangate guard {ROOT}/examples/second-policy/plan.json --policy policy.yaml", expect=3)


@pytest.mark.parametrize(("actions", "tags", "is_denied"), [
    (["no-op"], {"owner": "shop"}, False), (["update"], {"owner": "shop"}, False), (["update"], {}, True), (["delete", "create"], {}, True)])
def test_the_guides_custom_rule_denies_a_moved_resource_only_without_its_tag(tmp_path, actions, tags, is_denied):
    before = {"name": "jobs", "delay_seconds": 0, "tags": tags}
    change = {"actions": actions, "before": before, "after": before if actions == ["no-op"] else {**before, "delay_seconds": 5}}
    queue = {"address": "aws_sqs_queue.jobs", "previous_address": "aws_sqs_queue.old", "mode": "managed", "type": "aws_sqs_queue", "name": "jobs",
             "provider_name": "registry.opentofu.org/hashicorp/aws", "change": {**change, "after_unknown": {}, "before_sensitive": {}, "after_sensitive": {}}}
    rule, = blocks("guides/custom-rules.md", "rego")
    terminal = Terminal(tmp_path)
    terminal.write({"tags.rego": rule, "plan.json": json.dumps({"format_version": "1.2", "terraform_version": "1.11.5", "resource_changes": [queue]})})

    shown = terminal.output("plangate guard plan.json --policy tags.rego", expect=3)
    assert "moved-or-imported" in shown and "own-rule-error" not in shown
    assert ("owner-tag" in shown) == is_denied

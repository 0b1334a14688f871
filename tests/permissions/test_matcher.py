"""An independent IAM simulator judges the preflight's matcher, and the corpus shows that a sufficient role raises no alarm."""

import json
import random
import subprocess

import pytest

from local.stack import ROOT
from tests import npm
from tests.corpus import rows
from tests.corpus.cases import changes
from tests.corpus.everyday import rows as everyday_rows
from tests.corpus.judge import plangate
from tests.permissions import table

TYPES = {create: name for name, create, *_ in table.read_rows(table.ACTIONS) if create != "-" and "|" not in create}
RESOURCES = ["arn:aws:s3:::granted", "arn:aws:s3:::denied"]
REGIONS = ["eu-central-1", "us-east-1"]


def predictions(tmp_path, resource_changes, role):
    plan = {"format_version": "1.2", "resource_changes": resource_changes, "plangate_permissions": {"workspace": role}}
    (tmp_path / "plan.json").write_text(json.dumps(plan))
    result, = plangate("review", str(tmp_path / "plan.json"), exit_codes=(0, 1))["plans"]
    paths = (record["path"].split()[0] for record in result["records"] if record["reason"] == "apply-may-fail")
    return {path for path in paths if ":" in path}


def random_policy(chance, effects):
    def pattern():
        action = chance.choice(sorted(TYPES))
        service, name = action.split(":")
        return chance.choice([action, action.upper(), f"{service}:*", f"{service}:{name[:4]}*", f"{service}:*{name[-3:]}", f"{action[:-1]}?", action[:-1]])

    def statement(effect):
        # Each limit leaves a request that the grants cover and the denials do not.
        side = int(effect == "Deny")
        scope = chance.choice([{"Resource": "*"}, {"Resource": [RESOURCES[side], "*"]}, {"Resource": RESOURCES[side]}, {"NotResource": RESOURCES[1 - side]}])
        condition = chance.choice([{}, {}, {"Condition": {"StringEquals": {"aws:RequestedRegion": REGIONS[side]}}}])
        return {"Effect": effect, chance.choice(["Action", "Action", "NotAction"]): [pattern() for _ in range(12)], **scope, **condition}

    return {"Version": "2012-10-17", "Statement": [statement(effect) for effect in effects]}


@pytest.mark.slow
def test_the_simulator_denies_exactly_the_predicted_actions(tmp_path):
    chance = random.Random(85)
    roles = [{"policies": [random_policy(chance, ["Allow", "Deny"]), random_policy(chance, ["Allow"])],
              "boundary": random_policy(chance, ["Allow", "Allow", "Deny"]) if number % 2 else None} for number in range(40)]
    requests = [{"resource": resource, "context": {"aws:RequestedRegion": region}} for resource in RESOURCES for region in REGIONS]
    question = json.dumps({"actions": list(TYPES), "roles": roles, "requests": requests})
    denied = json.loads(subprocess.check_output(["node", "denied.mjs"], cwd=npm.installed(ROOT / "infra/tests/simulator"), input=question, text=True))
    creations = [{"address": f"{name}.a", "type": name, "change": {"actions": ["create"], "after": {}}} for name in TYPES.values()]

    assert 0.2 < sum(map(len, denied)) / (len(roles) * len(TYPES)) < 0.8
    for role, expected in zip(roles, denied, strict=True):
        assert predictions(tmp_path, creations, role) == set(expected), role


@pytest.mark.slow
def test_a_sufficient_role_has_no_finding_on_the_corpus(tmp_path):
    changed = [change for plan in (rows.recorded() | everyday_rows.recorded()).values() for change in changes(plan) if change["mode"] == "managed"]
    distinct = [{"address": f"{change['type']}.a{number}", "type": change["type"], "change": change["change"]} for number, change in enumerate(changed)]

    def allowing(*statements):
        return {"policies": [{"Statement": {"Effect": "Allow", "Resource": "*", **statement}} for statement in statements]}

    power_user = {"NotAction": ["iam:*", "organizations:*", "account:*"]}
    assert predictions(tmp_path, distinct, allowing(power_user, {"Action": "iam:*"})) == set()
    assert {action.split(":")[0] for action in predictions(tmp_path, distinct, allowing(power_user))} == {"iam"}

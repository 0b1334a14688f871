"""The real AWS provider judges the policies that plangate makes from the arguments of an `aws_iam_policy_document`."""

import json
import pathlib
import random
import subprocess
from typing import Any

from tests.real.newcomer import engine

PLANGATE = pathlib.Path(__file__).parents[2] / "target/debug/plangate"
SEEDED = 60
KIND = "aws_iam_policy_document"
PROVIDER = {
    "region": "eu-central-1", "access_key": "test", "secret_key": "test", "skip_credentials_validation": True, "skip_requesting_account_id": True,
    "skip_metadata_api_check": True}
ACTIONS = ["s3:GetObject", "s3:Put*", "sqs:SendMessage", "*"]
RESOURCES = ["*", "arn:aws:s3:::a/*", "arn:aws:s3:::home/&{aws:username}/<a>", "arn:aws:sqs:eu-central-1:111122223333:jobs"]
PRINCIPALS = {"AWS": ["*", "111122223333", "arn:aws:iam::444455556666:role/&{a}"], "Service": ["sns.amazonaws.com", "s3.amazonaws.com"]}
VALUES = ["true", "a", "home/&{aws:username}/*"]
IDS = ["One", "Two", "Three", "Four"]

Json = dict[str, Any]


def some(rng: random.Random, choices: list[str]) -> list[str]:
    return rng.sample(choices, rng.randint(1, min(3, len(choices))))


def block(rng: random.Random, sid: str | None) -> Json:
    statement: Json = {
        "sid": sid, "effect": rng.choice([None, "Allow", "Deny"]), rng.choice(["actions", "not_actions"]): some(rng, ACTIONS),
        rng.choice(["resources", "not_resources"]): some(rng, RESOURCES)}
    principals = [{"type": kind, "identifiers": some(rng, PRINCIPALS[kind])} for kind in rng.choices(list(PRINCIPALS), k=rng.randint(0, 3))]
    statement[rng.choice(["principals", "not_principals"])] = [{"type": "*", "identifiers": ["*"]}] if rng.random() < 0.2 else principals
    statement["condition"] = [
        {"test": rng.choice(["StringLike", "StringEquals"]), "variable": rng.choice(["s3:prefix", "aws:userid"]), "values": some(rng, VALUES)}
        for _ in range(rng.randint(0, 3))]
    return statement


def written(rng: random.Random, sid: str | None) -> str:
    statement: Json = {"Effect": rng.choice(["Allow", "Deny"]), "Action": some(rng, ACTIONS), "Resource": rng.choice(RESOURCES)}
    statement |= {"Sid": sid} if sid else {}
    statement |= rng.choice([{}, {"Principal": "*"}, {"Principal": {"*": "*"}}, {"NotPrincipal": {"AWS": some(rng, PRINCIPALS["AWS"])}}])
    statement |= rng.choice([{}, {"Condition": {"StringLike": {"s3:prefix": some(rng, VALUES), "aws:userid": "a"}}}])
    return json.dumps({"Statement": [statement]} | rng.choice([{}, {"Version": "2008-10-17"}, {"Version": "2012-10-17", "Id": "written"}]))


def seeded(rng: random.Random) -> Json:
    def ids(least: int) -> list[str | None]:
        return rng.sample([*IDS, None, None], rng.randint(least, 3))

    return {
        "policy_id": rng.choice([None, "own"]), "statement": [block(rng, sid) for sid in ids(1)],
        "source_policy_documents": [written(rng, sid) for sid in ids(0)], "override_policy_documents": [written(rng, sid) for sid in ids(0)]}


def rewritten() -> list[Json]:
    """Documents of which the provider drops or changes a part."""
    plain = {"Effect": "Allow", "Action": "s3:GetObject", "Resource": "*"}
    odd = [{"Condition": {"NumericLessThan": {"s3:max-keys": 10}}}, {"Principal": "111122223333"}, {"effect": "Deny"}, {"Unknown": "a"}]
    return [{"source_policy_documents": [json.dumps({"Statement": [plain | part]})]} for part in odd]


def objections(folder: pathlib.Path, plan: Json, name: str, policy: Json) -> list[str]:
    """The resources that the default rules do not accept, if the policy `name` was `policy` before."""
    read, user = (json.loads(json.dumps(row)) for row in sorted(plan["resource_changes"], key=lambda row: row["mode"]) if row["name"] == name)
    user["change"] = {"actions": ["update"], "before": {"policy": json.dumps(policy)}, "after": {}, "after_unknown": {"policy": True}}
    (folder / "plan.json").write_text(json.dumps({"format_version": "1.2", "resource_changes": [read, user], "configuration": plan["configuration"]}))
    done = subprocess.run([PLANGATE, "reviewer", "try", "--json", folder / "plan.json"], capture_output=True, text=True, check=False)
    return [finding["address"] for finding in json.loads(done.stdout)["findings"]]


def test_a_document_gives_the_policy_that_the_provider_makes_or_none(mirror: pathlib.Path, tmp_path: pathlib.Path) -> None:
    rng = random.Random(61)
    documents = {f"seeded{number}": seeded(rng) for number in range(SEEDED)} | {f"odd{number}": one for number, one in enumerate(rewritten())}
    deferred = {name: document | {"depends_on": ["terraform_data.first"]} for name, document in documents.items()}
    (tmp_path / "main.tf.json").write_text(json.dumps({
        "provider": {"aws": PROVIDER},
        "data": {KIND: deferred | {f"now_{name}": document for name, document in documents.items()}},
        "resource": {"terraform_data": {"first": {}}, "aws_iam_policy": {name: {"policy": f"${{data.{KIND}.{name}.json}}"} for name in documents}}}))
    engine(tmp_path, "init", f"-plugin-dir={mirror}")
    engine(tmp_path, "plan", "-out=plan")
    plan = json.loads(engine(tmp_path, "show", "-json", "plan"))
    made = {one["name"].removeprefix("now_"): json.loads(one["values"]["json"]) for one in plan["prior_state"]["values"]["root_module"]["resources"]}

    for name in documents:
        expected = [f"data.{KIND}.{name}", f"aws_iam_policy.{name}"] if name.startswith("odd") else []
        assert objections(tmp_path, plan, name, made[name]) == expected, (documents[name], made[name])
    assert objections(tmp_path, plan, "seeded0", made["seeded1"]) == ["aws_iam_policy.seeded0"]

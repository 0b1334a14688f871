"""The real AWS provider on the emulator judges the names and deletions in shared/core/catalog. foresight/README.md says what it cannot show."""

import concurrent.futures
import dataclasses
import json
import os
import pathlib
import re
import subprocess
from collections.abc import Iterator
from typing import Any

import boto3
import botocore.config
import botocore.exceptions
import jmespath
import pytest
import yaml

from local.stack import REGION
from tests.corpus.estate import Estate, emulated

ROOT = pathlib.Path(__file__).parents[2]
PLANGATE = ROOT / "target/debug/plangate"
CASES = ROOT / "tests/real/foresight"
NAMES, DELETIONS = (yaml.safe_load((CASES / f"{name}.yaml").read_text()) for name in ("names", "deletions"))
TWICE = NAMES["twice"]
FAILING = [case for case in TWICE if "read" not in TWICE[case]]
OVERWRITING = [case for case in TWICE if "read" in TWICE[case]]
# The emulator limits the size of no other policy in the catalog.
TABLE_POLICY_BYTES = 20480

Json = dict[str, Any]


@dataclasses.dataclass
class Step:
    """What `guard` has foreseen in a plan, and what its apply has done."""

    plan: Json
    findings: list[Json]
    failed: set[str] = dataclasses.field(default_factory=set)
    errors: list[str] = dataclasses.field(default_factory=list)
    answers: Json = dataclasses.field(default_factory=dict)

    def at(self, address: str) -> Json:
        """The one finding at an address."""
        found = [finding for finding in self.findings if finding["address"] == address]
        assert len(found) == 1, found
        return found[0]


class Account:
    def __init__(self, estate: Estate) -> None:
        self.estate = estate
        self.session = boto3.Session("test", "test", region_name=REGION)
        self.clients: Json = {}

    def call(self, service: str, operation: str, arguments: Json, path: str = "@") -> Any:
        """A part of the answer, or the code of the error."""
        if service not in self.clients:
            endpoint = self.estate.environment["AWS_ENDPOINT_URL"]
            self.clients[service] = self.session.client(service, endpoint_url=endpoint, config=botocore.config.Config(proxies={}))
        try:
            answer = getattr(self.clients[service], operation)(**arguments)
        except botocore.exceptions.ClientError as error:
            return error.response["Error"]["Code"]
        del answer["ResponseMetadata"]
        return jmespath.search(path, answer)

    def plan(self, resources: Json, *options: str) -> Step:
        root: Json = {"provider": {"aws": {"region": REGION, "s3_use_path_style": True, "max_retries": 2}}}
        for address, arguments in resources.items():
            kind, name = address.split(".")
            root.setdefault("resource", {}).setdefault(kind, {})[name] = arguments
        folder, engine = self.estate.folder, self.estate.engine
        (folder / "main.tf.json").write_text(json.dumps(root))
        self.estate.run(engine, "plan", "-no-color", "-out=plan", *options)
        (folder / "plan.json").write_text(plan := self.estate.run(engine, "show", "-json", "plan"))
        record = json.loads(self.guard("--json"))
        assert record["findings_total"] == len(record["findings"])
        return Step(json.loads(plan), [one for one in record.get("described", []) if one["reason"] in ("same-object", "apply-may-fail")])

    def guard(self, *options: str) -> str:
        """What `guard` prints about the last plan."""
        command = [PLANGATE, "guard", self.estate.folder / "plan.json", "--policy", CASES / "policy.json", *options]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        assert done.stdout, done.stderr
        return done.stdout

    def apply(self, resources: Json, *options: str) -> Step:
        step = self.plan(resources, *options)
        # The provider mostly waits.
        command = [self.estate.engine, "apply", "-json", "-parallelism=100", "plan"]
        done = subprocess.run(command, cwd=self.estate.folder, env=self.estate.environment, stdout=subprocess.PIPE, text=True, check=False)
        for event in map(json.loads, done.stdout.splitlines()):
            if event["type"] == "apply_errored":
                step.failed.add(event["hook"]["resource"]["addr"])
            elif event["type"] == "diagnostic" and event["@level"] == "error":
                step.errors.append(f"{event['diagnostic']['summary']} {event['diagnostic']['detail']}")
        assert bool(done.returncode) == bool(step.failed), step.errors
        return step

    def create(self, resources: Json) -> Step:
        step = self.apply(resources)
        assert not step.errors
        return step


def filled(template: Any, word: str) -> Any:
    return json.loads(json.dumps(template).replace("@", word))


def address(case: str, name: str) -> str:
    kind, _, variant = case.partition(".")
    return f"{kind}.{name}_{variant}" if variant else f"{kind}.{name}"


def words(case: str) -> list[str]:
    return [json.dumps(value).strip('"') for value in TWICE[case].get("values", ["first", "second"])]


def side(name: str, which: int) -> Json:
    return {address(case, name): filled(TWICE[case]["arguments"], words(case)[which]) for case in TWICE}


def table_policy(name: str, size: int) -> Json:
    """A policy of so many bytes for a table."""
    arn = f"${{aws_dynamodb_table.{name}.arn}}"
    text = '{"Statement":[{"Action":"dynamodb:Scan","Effect":"Deny","Principal":"*","Resource":"*","Sid":"@"}],"Version":"2012-10-17"}'
    return {"resource_arn": arn, "policy": text.replace("@", "a" * (size - len(text) + 1))}


def name_twice() -> Json:
    with emulated([]) as estate:
        account = Account(estate)

        def read(step: Step) -> Step:
            answers = {case: json.dumps(account.call(*TWICE[case]["read"]), default=repr) for case in OVERWRITING}
            step.answers = {case: [word for word in words(case) if word in answer] for case, answer in answers.items()}
            return step

        base = {f"{kind}.base": arguments for kind, arguments in NAMES["base"].items()} | NAMES["apart"]
        first = side("first", 0)
        steps = {"first": read(account.create(base | first))}
        state = (estate.folder / "terraform.tfstate").read_text()

        steps["renamed"] = account.plan(base | side("renamed", 0), "-refresh=false")
        advice = re.findall(r"^moved \{.*?\}", account.guard(), re.S | re.M)
        (estate.folder / "moved.tf").write_text("\n".join(advice))
        steps["moved"] = account.plan(base | side("renamed", 0), "-refresh=false")
        (estate.folder / "moved.tf").unlink()

        policies = {
            "aws_dynamodb_resource_policy.fits": table_policy("base", TABLE_POLICY_BYTES),
            "aws_dynamodb_resource_policy.too_large": table_policy("first", TABLE_POLICY_BYTES + 1)}
        steps["second"] = read(account.apply(base | first | side("second", 1) | policies, "-refresh=false"))

        # Without the second addresses, which would own the same objects.
        (estate.folder / "terraform.tfstate").write_text(state)
        early = {name: arguments | {"lifecycle": {"create_before_destroy": True}} for name, arguments in first.items()}
        steps["replaced"] = read(account.apply(base | early, "-refresh=false", *(f"-replace={name}" for name in first)))
        return steps


def fill(account: Account, ids: dict[str, str]) -> None:
    """Puts something into each store, as its users would."""
    manifest = json.dumps({"schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json", "layers": []})
    record = {"Name": "www.full.example.com", "Type": "A", "TTL": 60, "ResourceRecords": [{"Value": "192.0.2.1"}]}
    change = {"Changes": [{"Action": "CREATE", "ResourceRecordSet": record}]}
    for name, identifier in ids.items():
        call = {
            "aws_s3_bucket": ("s3", "put_object", {"Bucket": identifier, "Key": "a", "Body": b"a"}),
            "aws_ecr_repository": ("ecr", "put_image", {"repositoryName": identifier, "imageManifest": manifest, "imageTag": "a"}),
            "aws_route53_zone": ("route53", "change_resource_record_sets", {"HostedZoneId": identifier, "ChangeBatch": change}),
        }.get(name.partition(".")[0])
        if call:
            assert isinstance(answer := account.call(*call), dict), answer


def delete(cases: Json) -> Step:
    with emulated([]) as estate:
        account = Account(estate)
        locked = {"Bucket": "locked", "ObjectLockEnabledForBucket": True, "CreateBucketConfiguration": {"LocationConstraint": REGION}}
        account.call("s3", "create_bucket", locked)
        imports = {name: case["arguments"]["identifier"] for name, case in cases.items() if "imported" in case}
        for name, identifier in imports.items():
            account.call("rds", "create_db_instance", cases[name]["imported"] | {"DBInstanceIdentifier": identifier})
        (estate.folder / "imports.tf").write_text("".join(f'import {{\n  to = {name}\n  id = "{identifier}"\n}}\n' for name, identifier in imports.items()))
        assert account.create({name: case["arguments"] for name, case in cases.items()}).findings == []
        (estate.folder / "imports.tf").unlink()
        resources = json.loads((estate.folder / "terraform.tfstate").read_text())["resources"]
        ids = {f"{one['type']}.{one['name']}": one["instances"][0]["attributes"].get("id") for one in resources}
        fill(account, ids)
        step = account.apply({})
        step.answers = {name: account.call(*filled(case["then"][:4], ids[name])) for name, case in cases.items() if "then" in case}
        return step


@pytest.fixture(scope="module")
def stories() -> Iterator[dict[str, concurrent.futures.Future[Any]]]:
    """Three accounts at once: the provider waits 30 seconds for a new cluster or zone, and over a minute for the end of a database instance."""
    if not os.environ.get("PLANGATE_PROVIDER_MIRROR"):
        pytest.skip("PLANGATE_PROVIDER_MIRROR is not set: use `make test-real`")
    slow = {name: case for name, case in DELETIONS.items() if name.startswith("aws_db_instance.")}
    others = {name: case for name, case in DELETIONS.items() if name not in slow}
    with concurrent.futures.ThreadPoolExecutor() as pool:
        yield dict.fromkeys(slow, pool.submit(delete, slow)) | dict.fromkeys(others, pool.submit(delete, others)) | {"names": pool.submit(name_twice)}


@pytest.fixture(scope="module")
def named(stories: Json) -> Json:
    return stories["names"].result()


def test_other_names_and_other_regions_are_other_objects(named: Json) -> None:
    assert named["first"].findings == []
    for step in ("renamed", "second", "replaced"):
        concerned = " ".join(f"{finding['address']} {finding['path']}" for finding in named[step].findings).split()
        assert concerned and not set(concerned) & set(NAMES["apart"])


@pytest.mark.parametrize("case", OVERWRITING)
def test_a_second_creation_overwrites(named: Json, case: str) -> None:
    step, second = named["second"], address(case, "second")
    assert second not in step.failed, step.errors
    assert named["first"].answers[case] + step.answers[case] == words(case)
    finding = step.at(second)
    assert (finding["reason"], finding["path"]) == ("same-object", f"same as {address(case, 'first')}")
    assert "overwrites" in finding["text"]
    assert ("fails" in finding["text"]) == TWICE[case].get("either", False)


@pytest.mark.parametrize("case", FAILING)
def test_a_second_creation_fails(named: Json, case: str) -> None:
    step, second = named["second"], address(case, "second")
    assert second in step.failed
    finding = step.at(second)
    assert (finding["reason"], finding["path"]) == ("same-object", f"same as {address(case, 'first')}")
    assert "will fail" in finding["text"] and "overwrites" not in finding["text"]


def test_creations_fail_because_of_their_names(named: Json) -> None:
    for step in (named["second"], named["replaced"]):
        assert len([error for error in step.errors if re.search("already ?(exists|owned)", error, re.I)]) == len(FAILING), step.errors


def test_the_advised_blocks_turn_a_deletion_and_a_creation_into_a_move(named: Json) -> None:
    assert {one["address"] for one in named["renamed"].findings if one["reason"] == "same-object"} == {address(case, "renamed") for case in TWICE}
    rows = named["moved"].plan["resource_changes"]
    assert {row["address"]: row["previous_address"] for row in rows if "previous_address" in row} == {
        address(case, "renamed"): address(case, "first") for case in TWICE}
    assert not [row["address"] for row in rows if {"create", "delete"} & set(row["change"]["actions"])]
    assert named["moved"].findings == []


@pytest.mark.parametrize("case", FAILING)
def test_a_creation_before_the_deletion_fails(named: Json, case: str) -> None:
    step, first = named["replaced"], address(case, "first")
    assert first in step.failed
    assert ("apply-may-fail", first, "create_before_destroy") in {(one["reason"], one["address"], one["path"]) for one in step.findings}


@pytest.mark.parametrize("case", OVERWRITING)
def test_a_deletion_after_the_creation_removes_the_new_object(named: Json, case: str) -> None:
    step, first = named["replaced"], address(case, "first")
    assert first not in step.failed, step.errors
    assert words(case)[0] not in step.answers[case]
    assert step.at(first)["reason"] == "same-object"


def test_a_policy_fails_one_byte_above_its_limit(named: Json) -> None:
    step, kind = named["second"], "aws_dynamodb_resource_policy"
    assert {name for name in step.failed if name.startswith(kind)} == {f"{kind}.too_large"}
    assert [(one["reason"], one["address"], one["path"]) for one in step.findings if one["address"].startswith(kind)] == [
        ("apply-may-fail", f"{kind}.too_large", "policy")]


@pytest.mark.parametrize("name", [name for name, case in DELETIONS.items() if "stops" in case])
def test_a_deletion_fails(stories: Json, name: str) -> None:
    step, (attribute, pattern) = stories[name].result(), DELETIONS[name]["stops"]
    assert name in step.failed
    assert any(re.search(pattern, error) for error in step.errors), step.errors
    finding = step.at(name)
    assert (finding["reason"], finding["path"]) == ("apply-may-fail", attribute)


def remains(plan: Json, address: str) -> str:
    """What `project` says about a deletion."""
    alone = plan | {"resource_changes": [row for row in plan["resource_changes"] if row["address"] == address]}
    text = subprocess.run([PLANGATE, "project", "-"], input=json.dumps(alone), capture_output=True, text=True, check=True).stdout
    found = re.search(r"\(data\) += (?:what remains is )?(.+)", text)
    assert found, text
    return found[1].replace("`", "").replace("all lost:", "nothing:")


@pytest.mark.parametrize("name", [name for name, case in DELETIONS.items() if "stops" not in case])
def test_a_deletion_succeeds_and_leaves_what_the_table_says(stories: Json, name: str) -> None:
    step, case = stories[name].result(), DELETIONS[name]
    assert name not in step.failed, step.errors
    assert step.answers[name] == case["then"][4]
    assert remains(step.plan, name) == case["remains"]
    assert [finding for finding in step.findings if finding["address"] == name] == []

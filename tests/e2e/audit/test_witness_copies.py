"""Witnesses are copied to another account, and show there that an archive in the account of the control plane is not the original."""

import json
import pathlib
from collections.abc import Callable, Iterator

import pytest

from auditor import NAME, Auditor, Export
from gate import World, gate_of_its_own
from local.stack import ACCOUNT, REGION, ROOT

Objects = dict[str, bytes]


def other_archive(auditor: Auditor, name: str, change: Callable[[Objects], None]) -> str:
    """What an administrator of the account can show in place of the locked archive: a changed copy of it, in a bucket that auditors can read."""
    world = auditor.world
    s3, objects = world.stack.client("s3"), {key: world.object(key, auditor.bucket) for key in world.keys("", auditor.bucket)}
    change(objects)
    s3.create_bucket(Bucket=name, CreateBucketConfiguration={"LocationConstraint": REGION})
    s3.put_bucket_versioning(Bucket=name, VersioningConfiguration={"Status": "Enabled"})
    for key, content in objects.items():
        s3.put_object(Bucket=name, Key=key, Body=content)
    reads = {"Effect": "Allow", "Action": "s3:*", "Resource": [f"arn:aws:s3:::{name}", f"arn:aws:s3:::{name}/*"]}
    world.stack.client("iam").put_role_policy(RoleName=NAME, PolicyName=name, PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [reads]}))
    return name


def witness_key(seq: int) -> str:
    return f"witnesses/{seq:010}.json"


def remove_the_last(objects: Objects) -> None:
    del objects[witness_key(4)]


def rewrite_the_last(objects: Objects) -> None:
    witness = json.loads(objects[witness_key(4)])
    objects[witness_key(4)] = json.dumps({**witness, "heads": []}, sort_keys=True, separators=(",", ":")).encode()


@pytest.fixture(scope="module")
def world() -> Iterator[World]:
    """A gate of its own, because other tests do not expect a gate with copies."""
    with gate_of_its_own("witness-copies") as world:
        yield world


def test_copies_in_another_account_show_that_a_witness_was_removed_or_rewritten(world: World, tmp_path: pathlib.Path) -> None:
    auditor = Auditor(world)
    auditor.call("Witness")
    # The other account gets its bucket, and the control plane the name of it.
    there = world.stack.second_account()
    auditors = f"arn:aws:iam::{ACCOUNT}:role/{NAME}"
    parameters = {"GateAccountId": ACCOUNT, "GateName": world.gate.name, "AuditorArns": auditors}
    copies = world.stack.deploy(ROOT / "infra/witness-copy.yaml", "witness-copies", parameters, session=there)["Bucket"]
    world.gate.update(WitnessCopyBucket=copies)
    assert auditor.call("Witness")["copied"] == 2, "the earlier witness too"

    # A copy that fails is an error of the function, and the witness is written all the same. The next call copies it.
    s3, function = there.client("s3"), {"FunctionName": world.outputs["WitnessFunctionArn"], "Payload": b"{}"}
    policy = s3.get_bucket_policy(Bucket=copies)["Policy"]
    s3.delete_bucket_policy(Bucket=copies)
    assert "FunctionError" in world.stack.client("lambda").invoke(**function)
    s3.put_bucket_policy(Bucket=copies, Policy=policy)
    assert world.object(witness_key(3), auditor.bucket)
    last = auditor.call("Witness")
    assert (last["seq"], last["copied"]) == (4, 2)
    for seq in range(1, 5):
        assert s3.get_object(Bucket=copies, Key=witness_key(seq))["Body"].read() == world.object(witness_key(seq), auditor.bucket)

    auditor.archived()
    report = auditor.cli("verify", "--witnesses", copies).json
    assert (report["findings"], report["witnesses"], report["witness_copies"]) == ([], 4, 4)

    # An export has the copies too, and takes those of an earlier export. Without them it is valid as before.
    for folder, earlier in ((tmp_path / "first", []), (tmp_path / "second", ["--previous", tmp_path / "first"])):
        auditor.cli("export", folder, "--witnesses", copies, *earlier)
        assert Export(auditor, folder).verify()["witness_copies"] == 4
    (folder / "witness-copies.jsonl").unlink()
    assert "witness_copies" not in Export(auditor, folder).verify()

    for name, change, code in (("plangate-audit-shorter", remove_the_last, "cut-off"), ("plangate-audit-rewritten", rewrite_the_last, "rewritten")):
        shown = other_archive(auditor, name, change)
        assert auditor.cli("verify", "--archive", shown).json["findings"] == [], "without the copies, nothing shows it"
        finding = auditor.cli("verify", "--archive", shown, "--witnesses", copies, expect=1).json["findings"][0]
        assert finding == {"chain": "witnesses", "seq": 4, "source": "witnesses", "fault": {"code": code, "teller": {"witness-copy": 4}}}

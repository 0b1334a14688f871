"""What the installer warns about."""

import pytest

from deploy import plan_reads, workspace_access
from deploy.install import upgrade_reads
from deploy.install.plan_results import Denial, Outcome, Result
from deploy.install.workspaces import Workspace

READ, ALL = "arn:aws:iam::aws:policy/ReadOnlyAccess", "arn:aws:iam::aws:policy/AdministratorAccess"
ANA = "arn:aws:iam::111122223333:user/ana"


@pytest.mark.parametrize(("plan", "apply", "expected"), [
    (READ, "arn:aws:iam::111122223333:policy/shop", []),
    ("", "", []),
    (f"{READ},{ANA}", f"{ANA}, {READ}", ["are the same"]),
    (ALL, ALL, ["are the same", "AdministratorAccess in PlanPolicyArns allows changes"]),
    ("arn:aws:iam::aws:policy/job-function/ViewOnlyAccess", ALL, []),
    ("arn:aws:iam::aws:policy/AWSLambda_FullAccess", READ, ["AWSLambda_FullAccess in PlanPolicyArns allows changes"]),
    ("arn:aws:iam::111122223333:policy/write-reports", ALL, []),
])
def test_policies_that_can_write_are_named(plan: str, apply: str, expected: list[str]) -> None:
    found = workspace_access.warnings({"PlanPolicyArns": plan, "ApplyPolicyArns": apply})
    assert len(found) == len(expected) and all(part in text for part, text in zip(expected, found, strict=True)), found


@pytest.mark.parametrize(("bucket", "more", "expected"), [
    ("acme-states", {}, "arn:aws:s3:::acme-states/a???b"),
    ("plangate-ws-0123456789abcdef-111122223333", {}, ""),
    ("acme-states", {"backend": {"bucket": "other", "key": "a"}}, ""),
])
def test_a_plan_reads_its_own_state_in_a_bucket_of_the_team_and_no_other(bucket: str, more: dict[str, object], expected: str) -> None:
    assert plan_reads.parameters("aws", {"state": {"bucket": bucket, "key": "a*, b"}} | more) == {"PlanReadArns": expected}


@pytest.mark.parametrize(("denied", "read", "unread"), [("site/pages/*", "site/pages/a/b", "site/other"), ("site/a, b", "site/a, b", "site/a, bc")])
def test_the_upgrade_adds_an_entry_that_ends_the_denial(denied, read, unread):
    workspace = Workspace("site", {}, document={"spec": {"name": "site", "plan_role": "arn:aws:iam::111122223333:role/plan"}})
    result = Result("site", "ws-1", Outcome.FAILED, denials=(Denial("s3:GetObject", f"arn:aws:s3:::{denied}"),))
    entries = upgrade_reads._entries(workspace, result)
    assert [plan_reads.includes(entries, f"arn:aws:s3:::{key}") for key in (read, unread)] == [True, False]

"""What `make onboard` asks and warns about."""

import sys
from unittest import mock

import pytest

from deploy import workspace_access
from deploy.settings import Settings

READ, ALL = "arn:aws:iam::aws:policy/ReadOnlyAccess", "arn:aws:iam::aws:policy/AdministratorAccess"
ANA = "arn:aws:iam::111122223333:user/ana"
BEN = "arn:aws:iam::111122223333:user/ben"
EMERGENCY = "arn:aws:iam::111122223333:role/aws-reserved/sso.amazonaws.com/AWSReservedSSO_Emergency_0123456789abcdef"
PAGE = {"Users": [{"Arn": ANA}, {"Arn": BEN}], "Roles": [{"Arn": EMERGENCY}]}
ACCOUNT = mock.Mock(number="111122223333", **{"client.return_value.get_paginator.return_value.paginate.return_value": [PAGE]})


def settings(**parameters: str) -> Settings:
    return Settings("eu-central-1", "plangate", {}, {}, {}, {"shop": {"parameters": parameters}})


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


@pytest.mark.parametrize(("typed", "expected"), [
    (["", ""], {}),
    ([f" {ANA}, arn:aws:iam::111122223333:user/ben "], {"BreakGlassPrincipalArns": f"{ANA},arn:aws:iam::111122223333:user/ben"}),
    ([f"{ANA}s", "arn:aws:iam::444455556666:user/cleo"], {"BreakGlassPrincipalArns": "arn:aws:iam::444455556666:user/cleo"}),
    (["ana and ben", "alice", "Emergency"], {"BreakGlassPermissionSet": "Emergency"}),
])
def test_onboarding_asks_who_may_use_break_glass(
        monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], typed: list[str], expected: dict[str, str]) -> None:
    answers = iter(typed)
    monkeypatch.setattr(sys.stdin, "isatty", lambda: True, raising=False)
    monkeypatch.setattr("builtins.input", lambda _: next(answers))
    given = workspace_access.ask(ACCOUNT, settings(PlanPolicyArns=READ), "shop", questions=True)
    assert given.workspace("shop")["parameters"] == {"PlanPolicyArns": READ, **expected}
    assert ("`shop` has no break-glass access" in capsys.readouterr().out) == (not expected)


@pytest.mark.parametrize("parameters", [{}, {"BreakGlassPermissionSet": ""}, {"BreakGlassPrincipalArns": ANA}])
def test_yes_asks_nothing_and_states_the_consequence(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], parameters: dict[str, str]) -> None:
    monkeypatch.setattr("builtins.input", lambda _: pytest.fail("asks"))
    asked = settings(**parameters)
    assert workspace_access.ask(ACCOUNT, asked, "shop", questions=False) is asked
    assert ("has no break-glass access" in capsys.readouterr().out) == (not any(parameters.values()))

"""`make install` in an account whose functions may have little memory."""

import dataclasses
from unittest import mock

import pytest

from deploy import DeployError, gate
from deploy.install import memory, steps
from deploy.settings import load
from deploy.template import Template
from test_preflight import SETTINGS, TEMPLATE

REFUSAL = "GuardFunction: \"'MemorySize' value failed to satisfy constraint: Member must have value less than or equal to {} (Service: Lambda, Status"


def sizes(parameters):
    template = Template(TEMPLATE.read_text(), parameters, "111122223333", "eu-central-1", "aws")
    return {name: int(template.named(name, "MemorySize")) for name, each in template.resources.items() if each["Type"] == "AWS::Lambda::Function"}


@pytest.mark.parametrize("limit", memory.LOWER)
def test_the_limit_lowers_only_the_functions_above_it(limit):
    assert max(sizes({}).values()) == 3008
    assert sizes({memory.PARAMETER: str(limit)}) == {name: min(size, limit) for name, size in sizes({}).items()}


def create(path, allowed, refusal=REFUSAL):
    one = steps.Installation(None, dataclasses.replace(SETTINGS, parameters={}), None, [], None, path)
    one.change_set = lambda _: one.settings.parameters

    def carry_out(_, parameters):
        if max(sizes(parameters).values()) > allowed:
            raise DeployError(refusal.format(allowed))
        return {"ApiId": "created"}

    with mock.patch.object(gate, "carry_out", carry_out):
        return one.create()


@pytest.mark.parametrize(("allowed", "limit"), [(512, "512"), (2048, "1024")])
def test_the_creation_continues_with_the_limit_of_the_refusal_and_the_settings_keep_it(tmp_path, capsys, allowed, limit):
    assert create(tmp_path / "deploy.json", allowed) == {"ApiId": "created"}
    assert load(tmp_path / "deploy.json").parameters == {memory.PARAMETER: limit}
    assert "Large plans" in capsys.readouterr().out


@pytest.mark.parametrize(("allowed", "refusal"), [(256, REFUSAL), (512, "the quota is exceeded"), (256, REFUSAL.format(512))])
def test_a_refusal_that_no_limit_solves_ends_the_installation(tmp_path, allowed, refusal):
    with pytest.raises(DeployError):
        create(tmp_path / "deploy.json", allowed, refusal)

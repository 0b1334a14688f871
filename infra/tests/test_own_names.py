"""The guardrails recognize the resources of the control plane by their names, and those without such a name by PLANGATE_RESOURCES (R35).

`shared/core/policy-checks/src/plangate_resources.rs` has the forms of the names.
"""

import re

from templates import INFRA, template


def test_names_have_a_form_that_the_guardrails_recognize() -> None:
    names = re.findall(r'Name: !Sub "?([^",}\s]*\$\{GateName\}[^",\s]*)', (INFRA / "gate.yaml").read_text())
    assert len(names) > 90
    assert [name for name in names if not re.match(r"\$\{GateName\}[-_]|/\$\{GateName\}/", name)] == []


def test_the_function_guard_gets_the_resources_without_such_a_name() -> None:
    resources = template("gate.yaml")["Resources"]
    told = str(resources["GuardFunction"]["Properties"]["Environment"]["Variables"]["PLANGATE_RESOURCES"])
    unnamed = {name for name, each in resources.items() if each["Type"] in ("AWS::KMS::Key", "AWS::ApiGatewayV2::Api")}
    assert unnamed > {"DocumentKey", "OrderKey"}
    assert {name for name in unnamed if name not in told} == set()
    assert "repository/${RunnerRepository}" in told

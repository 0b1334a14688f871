"""For generated environments, the engine or Terragrunt plans by hand, and plangate plans for a person or a CI job.

Both plans are equal, or plangate refuses by name. An equal plan is applied, and the next one has no changes.
"""

import json
import os
import random
import shutil
import subprocess
from dataclasses import dataclass, field

import pytest

from gate import gate_of_its_own
from local.deploy import find_engine
from local.stack import REGION
from pipelines import Forge
from runs import ACTIONS
from test_pipeline import SUBJECT, Job, role  # noqa: F401
from test_terragrunt import TERRAGRUNT, added, bundle_of, pytestmark  # noqa: F401

MODULE = """variable "stage" { default = "sandbox" }
variable "replicas" {
  type    = number
  default = 1
}
variable "zones" {
  type    = list(string)
  default = []
}
resource "terraform_data" "app" { input = { stage = var.stage, replicas = var.replicas, zones = var.zones } }
"""
UNIT = 'inputs = { stage = get_env("STAGE", "sandbox") }\n'
# For each variable, values as they are written in the environment.
VALUES = {"stage": ["production", "", "two words", 'a "b" ${c}'], "replicas": ["3", "0", "12"], "zones": ['["a"]', '["b", "c d"]']}
UNUSED = "made-up-value-7f3a"
SEEDS = range(14)


@dataclass
class Surroundings:
    is_unit: bool
    in_job: bool
    environment: dict = field(default_factory=lambda: {"DEPLOY_KEY": UNUSED, "TF_VAR_undeclared": UNUSED})
    public: list = field(default_factory=list)
    assigned: dict = field(default_factory=dict)
    files: dict = field(default_factory=dict)


def drawn(seed):
    draw = random.Random(seed)
    made = Surroundings(is_unit=seed % 3 == 2, in_job=seed % 2 == 1)
    variables = {f"TF_VAR_{name}": draw.choice(values) for name, values in VALUES.items()}
    variables[draw.choice(["TF_CLI_ARGS_plan", "TF_CLI_ARGS"])] = draw.choice(["-var replicas=7", "-var-file=more.tfvars", "-lock=false", "'-var=stage=x y'"])
    names = draw.sample(sorted(variables), draw.randint(1, 3))
    if made.is_unit:
        variables["STAGE"] = draw.choice(VALUES["stage"])
        names = ["STAGE", *names[:1]]
    for name in names:
        declared = draw.choices(["public", "assigned", "not"], [3, 2, 1])[0]
        (made.assigned if declared == "assigned" else made.environment)[name] = variables[name]
        made.public += [name] if declared == "public" else []
    made.files = {"main.tf": MODULE, "more.tfvars": 'zones = ["file"]\n', **({"terragrunt.hcl": UNIT} if made.is_unit else {})}
    if draw.random() < 0.3:
        made.files["terraform.tfvars"] = "replicas = 5\n"
    return made


def by_hand(folder, made):
    """The input of the resource, as the team's own tools plan it."""
    engine = find_engine().path
    program = [TERRAGRUNT, "run", "--"] if made.is_unit else [engine]
    base = {"PATH": os.defpath, "HOME": str(folder.parent), "TG_TF_PATH": engine}

    def run(*arguments, **environment):
        done = subprocess.run([*program, *arguments], cwd=folder, env={**base, **environment}, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr
        return done.stdout

    run("init")
    run("plan", f"-out={folder.parent}/plan", **made.environment, **made.assigned)
    return json.loads(run("show", "-json", f"{folder.parent}/plan"))["resource_changes"][0]["change"]["after"]["input"]


@pytest.fixture(scope="module")
def world():
    with gate_of_its_own("surroundings") as world:
        yield world
        world.scan_for_secrets()


def propose(shop, made, role, place):  # noqa: F811
    """The new run, or None, and what was printed."""
    if not made.in_job:
        answer = shop.propose(expect=None)
        return shop.run(answer.json["run"]["id"]) if answer.code == 0 else None, answer.err
    with Forge(SUBJECT) as forge:
        job = Job(shop.world, forge, place, {})
        job.base.update(made.environment, PLANGATE_TERRAGRUNT=TERRAGRUNT)
        _, said, outputs = job.github(api=shop.world.gate.api, workspace=shop.id, folder=str(shop.folder), role=role, region=REGION, mode="applicable",
                                      comment="false", engine=str(find_engine().path), **{"on-behalf-of": "carol"})
    return shop.run(outputs["run"]) if outputs["run"] else None, said


def test_a_plan_equals_that_by_hand_or_is_refused(world, role, added, tmp_path):  # noqa: F811
    equal, refused = set(), set()
    for seed in SEEDS:
        made, top = drawn(seed), tmp_path / str(seed) / "shop"
        (top / "app").mkdir(parents=True)
        for name, text in made.files.items():
            (top / "app" / name).write_text(text)
        theirs = by_hand(shutil.copytree(top / "app", top.parent / "hand"), made)
        shop = world.workspace(top / "app", grants={"alice": ACTIONS, "bob": ACTIONS, "pipeline": ("read", "propose")}, spec={"secrets": []})
        (top / "plangate.yaml").write_text(json.dumps({"public_env": made.public, "folders": {"app": {"workspace": shop.id, "env": made.assigned}}}))
        added.clear()
        added.update(made.environment)

        run, said = propose(shop, made, role, top.parent / "job")
        assert UNUSED not in said
        if run is None:
            undeclared = [name for name in made.environment if name not in made.public and made.environment[name] != UNUSED]
            arguments = [name for name in [*made.public, *made.assigned] if name.startswith("TF_CLI_ARGS") and made.is_unit]
            assert any(f"`{name}`" in said for name in undeclared + arguments), (seed, made, said)
            refused.add((made.is_unit, made.in_job))
            continue
        run.wait("awaiting_approval").approve()
        run.ended_well("applied")
        assert json.loads(shop.state()[0])["resources"][0]["instances"][0]["attributes"]["input"]["value"] == theirs, (seed, made)
        assert UNUSED not in bundle_of(run)
        propose(shop, made, role, top.parent / "second job")[0].ended_well("no_changes")
        equal.add((made.is_unit, made.in_job))
    assert len(equal) == 4 and len(refused) >= 2, (equal, refused)

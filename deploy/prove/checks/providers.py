"""The AWS provider, the credentials of providers, and Bedrock."""

import json
import os
import platform
import re
import time
from typing import Any

from ci import install as downloads

from ... import dist
from ...container import engines
from ...install import roles
from ...onboard import CommandFailed
from ...try_out.steps import ENDED, WAITING, TryOut
from .. import absent_objects, samples, trial_settings
from ..results import NotHeld, NotTried
from ..trial import Trial
from ..trial_settings import AUDIENCE, PLAIN, WIDE

# A session of a role that another role has assumed lasts an hour.
LONG_MINUTES = 65
NOT_CHECKED = re.compile(r"plangate: not checked with (\w+:\w+): (.*)")


def _use_engine(trial: Trial, one: TryOut) -> None:
    """`propose` writes the lock file with the engine of the workspace, on this machine."""
    engine, architecture = trial.settings.image["engines"][0], trial.gate["Architecture"]
    name, version = engine["name"], engine["version"]
    path = trial.work / downloads.MAKERS[name].program
    if dist.runs_here(architecture):
        path = engine.get("file") or trial.own(engines.download(name, version, architecture))
    elif not path.exists():
        downloads.write_program(path, downloads.engine(name, version, platform.system().lower(), downloads.architecture()))
    one.administrator.environment["PLANGATE_ENGINE"] = os.path.abspath(path)


def _has_parameter(trial: Trial) -> bool:
    return bool(trial.client("ssm").get_parameters(Names=[samples.parameter(trial.name)])["Parameters"])


def aws_provider(trial: Trial) -> str:
    """The apply takes the provider from the workspace's bucket."""
    with trial.runs(WIDE) as one:
        _use_engine(trial, one)
        folder = samples.write(one.folder, samples.with_parameter(trial.name, trial.account.region))
        one.applied(one.run(folder))
        trial.until(lambda: _has_parameter(trial), 30, "the parameter")
        one.applied(one.run(folder, "--destroy"))
        trial.until(lambda: not _has_parameter(trial), 30, "the deletion of the parameter")
    return "an SSM parameter was created and destroyed"


def _profile(trial: Trial) -> list[dict[str, str]]:
    """The entry of `aws_roles`, with a role that may use the one parameter. It lacks plangate's tag, which would keep workspaces out."""
    name, wide, iam, settings = trial_settings.mapped_role(trial.name), trial.workspaces[WIDE], trial.client("iam"), trial.settings
    if not roles.find(trial.account, name):
        trust = roles.allow(Principal={"AWS": [wide["PlanRoleArn"], wide["ApplyRoleArn"]]}, Action=["sts:AssumeRole", "sts:SetSourceIdentity"])
        boundary = {"PermissionsBoundary": arn} if (arn := settings.parameters.get("PermissionsBoundaryArn")) else {}
        tags = [{"Key": key, "Value": value} for key, value in settings.tags.items()]
        iam.create_role(RoleName=name, AssumeRolePolicyDocument=trust, Tags=tags, **boundary)
        parameter = f"arn:{trial.account.partition}:ssm:{trial.account.region}:{trial.account.number}:parameter{samples.parameter(trial.name)}"
        iam.put_role_policy(RoleName=name, PolicyName="parameter", PolicyDocument=roles.allow(Action="ssm:*", Resource=parameter))
        iam.put_role_policy(RoleName=name, PolicyName="list", PolicyDocument=roles.allow(Action="ssm:DescribeParameters", Resource="*"))
        time.sleep(3 * trial.account.pause)  # a new role cannot be assumed everywhere at once
    return [{"profile": samples.PROFILE, "plan_role": wide["MappedPlanRoleArns"]}]


def mapped_role(trial: Trial) -> str:
    """The provider asks STS who it is."""
    with trial.runs(WIDE, aws_roles=_profile(trial)) as one:
        _use_engine(trial, one)
        text = samples.as_role(trial.account.region, trial_settings.mapped_role(trial.name))
        one.expect(one.run(samples.write(one.folder, text), "--plan-only"), "planned")
    return "the provider assumed the role that is mapped to its profile"


def long_apply(trial: Trial) -> str:
    """The provider calls AWS after the end of its first session."""
    def has_ended() -> bool:
        one.administrator = trial.administrator()
        time.sleep(5 * trial.account.pause)
        return one.administrator.ask("show", waiting["id"], "--no-projection")["run"]["status"] in ENDED

    with trial.runs(WIDE, aws_roles=_profile(trial), apply_minutes=LONG_MINUTES + 15) as one:
        _use_engine(trial, one)
        text = samples.with_parameter(trial.name, trial.account.region, samples.PROFILE, LONG_MINUTES)
        waiting = one.expect(one.run(samples.write(one.folder, text)), WAITING)
        one.administrator.ask("approve", waiting["id"], "--yes")
        trial.until(has_ended, (LONG_MINUTES + 25) * 60, "the end of the apply")
        one.expect(one.wait(waiting["id"], ENDED), "applied")
        trial.until(lambda: _has_parameter(trial), 30, "the parameter")
    return f"an SSM parameter was created after {LONG_MINUTES} minutes"


def function(trial: Trial) -> str:
    """The second plan reads the value of the secret, which ReadOnlyAccess does not allow."""
    settings = trial.settings
    with trial.runs(WIDE) as one:
        _use_engine(trial, one)
        text = samples.with_function(trial.name, trial.account.region, settings.parameters.get("PermissionsBoundaryArn"), settings.tags)
        folder = samples.write(one.folder, text)
        one.applied(one.run(folder))
        again = one.run(folder, "--plan-only")
        if again["status"] == "planned":
            raise NotHeld("the second plan has changes")
        one.expect(again, "no_changes")
        one.applied(one.run(folder, "--destroy"))
    return "applied, planned again without changes, and destroyed"


def lookups(trial: Trial) -> str:
    """A plan that names only objects which cannot exist, so the answer to each lookup is known."""
    account = trial.account
    names = absent_objects.names(trial.name, account.partition, account.region, account.number)
    with trial.runs(WIDE) as one:
        _use_engine(trial, one)
        text = samples.with_resources(account.region, absent_objects.resources(names))
        planned = one.expect(one.run(samples.write(one.folder, text), "--plan-only"), "planned")
        errors = sorted({(found[1], found[2]) for line in one.log(planned["id"], "plan") if (found := NOT_CHECKED.search(line))})

    kinds = _kinds_not_missing(planned, {call for call, _ in errors})
    unanswered = planned.get("apply_warnings", {}).get("unanswered_lookups", 0)
    if not kinds and not unanswered:
        return "each kind of lookup found that its object does not exist"
    if not unanswered and planned["guardrails"]["findings_total"] > len(planned["guardrails"]["findings"]):
        raise NotTried("the run has more findings than its record keeps")
    causes = "".join(f"; {call}: {why}" for call, why in errors)
    raise NotHeld(f"these kinds were not reported as missing: {', '.join(kinds) or 'none'}; lookups without an answer: {unanswered}{causes}")


def _kinds_not_missing(run: dict[str, Any], failed_calls: set[str]) -> list[str]:
    """The path of a finding is `ATTRIBUTE names DIGEST PROBLEM`."""
    findings = [(each["reason"], each.get("address"), each.get("path", "").split(" ")) for each in run["guardrails"]["findings"]]
    missing = {(address, words[0]) for reason, address, words in findings if reason == "reference-broken" and words[-1] == "missing"}
    taken = {address for _, address, words in findings if words[-1] == "taken"}

    kinds = [kind for kind, place in absent_objects.references().items() if place not in missing]
    kinds += [kind for kind, (address, call) in absent_objects.NEW_NAMES.items() if address in taken or call in failed_calls]
    if absent_objects.REMARK not in run.get("judgement", {}).get("relies_on", ""):
        kinds.append(absent_objects.REMARKED)
    return sorted(kinds)


def identity_token(trial: Trial) -> str:
    """The runner asks for the token before it starts the engine, and fails without one."""
    with trial.runs(WIDE, environment=[{"name": "PROVE_TOKEN", "identity_token_file": AUDIENCE}]) as one:
        one.expect(one.run(samples.write(one.folder, 'resource "terraform_data" "one" {}\n'), "--plan-only"), "planned")
    return "the plan role received an identity token"


def bedrock(trial: Trial) -> str:
    """One review of a made-up plan."""
    if not trial.models:
        raise NotTried("specify a model with --model ARN")
    # Only an inference profile of the account's own has no id.
    model = re.sub("^arn:.*:(foundation-model|inference-profile)/", "", trial.models[0])
    with trial.runs(PLAIN, reviewer={"binding": "bedrock", "model": model}) as one:
        try:
            one.administrator.ask("reviewer", "test", one.identity)
        except CommandFailed as failed:
            raise NotHeld(f"{json.dumps(failed.answer)} {failed}") from None
    return "the model returned a verdict"

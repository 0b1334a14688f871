"""CloudFormation: the installation, and updates."""

import json
import shutil

from ... import errors, image, package
from ...settings import save
from ...settings_schema import actions
from ...try_out.sample import VARIABLE
from ...try_out.steps import WAITING
from .. import installer, samples
from ..results import NotHeld, NotTried
from ..trial import Trial
from ..trial_settings import PLAIN


def install(trial: Trial) -> str:
    """Here, the caller's own permissions are the subject."""
    tags = [{"Key": key, "Value": value} for key, value in trial.settings.gate_tags.items()]
    try:
        trial.client("events").create_event_bus(Name=trial.name, Tags=tags)
        installer.install(trial, trial.release)
        _prepare(trial)
    except errors.AWS as error:
        raise NotHeld(str(error)) from None
    return f"a control plane for {trial.gate['Architecture']}, its runner image and two workspaces"


def _prepare(trial: Trial) -> None:
    """One person proposes and approves, and each workspace has secrets."""
    with trial.runs(PLAIN) as one:
        one.put("principal", "administrator", {"person": "administrator", "iam": [one.account_role()]})
        one.put("grant", "everything", {"person": "administrator", "workspaces": ["*"], "actions": actions()})
        for workspace in trial.workspaces.values():
            one.administrator.set_fields(workspace["WorkspaceId"], {"distinct_approver": False})
    for workspace in trial.workspaces.values():
        for prefix in ("SecretPrefix", "ApplySecretPrefix"):
            trial.client("ssm").put_parameter(Name=workspace[prefix] + VARIABLE, Value=trial.secret, Type="SecureString", KeyId=workspace["SealedKeyArn"])


def upgrade(trial: Trial) -> str:
    """The same programs as another release, and another image: each function and the runner's revision change."""
    release = trial.work / "next"
    shutil.copytree(trial.own(package.OUT), release)
    manifest = json.loads((release / "manifest.json").read_text())
    manifest["revision"] += "-next"
    (release / "manifest.json").write_text(json.dumps(manifest))
    settings = trial.settings
    limits = settings.image.setdefault("limits", {})
    limits["log_bytes"] = limits.get("log_bytes", image.LIMITS["log_bytes"]) - 1
    save(settings, trial.path)

    before = trial.gate
    with trial.runs(PLAIN) as one:
        waiting = one.expect(one.run(samples.write(one.folder, samples.change())), WAITING)
        installer.install(trial, str(release))
        if same := [name for name in ("CodePrefix", "TaskDefinition") if trial.gate[name] == before[name]]:
            raise NotHeld(f"the update has not changed these stack outputs: {', '.join(same)}. The upgrade was incomplete, so the assumption was not tested")
        one.applied(waiting)
    return "planned before the update of functions and runner, applied after it"


def conditions(trial: Trial) -> str:
    """No property refers to the parameter `Console`, only conditions do."""
    def existing(stack: str) -> set[str]:
        resources = trial.pages("cloudformation", "list_stack_resources", "StackResourceSummaries", StackName=stack)
        return {each["LogicalResourceId"] for each in resources if each["ResourceStatus"] != "DELETE_COMPLETE"}

    if unwanted := existing(f"{trial.name}-{trial.identity(PLAIN)}") & {"BreakGlassRole", "AdoptRole"}:
        raise NotHeld(f"an empty list parameter created {', '.join(sorted(unwanted))}")
    if "ConsoleUrl" not in trial.gate:
        raise NotTried("this check disables the console, which your settings file has already done")
    settings = trial.settings
    settings.parameters["Console"] = "DISABLED"
    save(settings, trial.path)
    installer.install(trial, str(trial.own(package.OUT)))
    if "ConsoleFunction" in existing(trial.name):
        raise NotHeld("the console's function still exists")
    return "empty list parameters create no role, and disabling the console removed its function"

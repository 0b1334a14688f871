"""Removes a trial, wherever it was interrupted."""

import contextlib
import shutil
from typing import Any

from .. import changes
from ..install import roles
from ..install.removal import StillLocked, uninstall
from ..install.steps import wait_for_stacks
from . import samples, trial_settings
from .trial import Trial

# A task that is stopped has two minutes to end.
SECONDS = 300


def remove(trial: Trial) -> bool:
    """Returns False if the archive is left, which is locked for a day."""
    wait_for_stacks(trial.account, trial.name)
    _empty_stacks(trial)
    _end_runs(trial)
    _made_by_checks(trial)
    shutil.rmtree(trial.work, ignore_errors=True)
    try:
        uninstall(trial.account, trial.settings, trial.name, has_only_samples=True)
    except StillLocked:
        return False
    return True


def _empty_stacks(trial: Trial) -> None:
    """Those whose first change set was not executed."""
    for stack in trial.pages("cloudformation", "list_stacks", "StackSummaries", StackStatusFilter=["REVIEW_IN_PROGRESS"]):
        if stack["StackName"].partition("-")[0] == trial.name:
            trial.client("cloudformation").delete_stack(StackName=stack["StackId"])


def _end_runs(trial: Trial) -> None:
    """Without the API, which may be what does not work."""
    outputs = changes.outputs(changes.describe(trial.client("cloudformation"), trial.name) or {})
    if not outputs:
        return
    states, ecs = trial.client("stepfunctions"), trial.client("ecs")

    def have_ended() -> bool:
        executions: list[Any] = []
        tasks: list[Any] = []
        # After a deletion that has failed, some of these are gone.
        for machine in (outputs["MachinePlanOnlyArn"], outputs["MachineApplicableArn"]):
            with contextlib.suppress(states.exceptions.StateMachineDoesNotExist):
                executions += trial.pages("stepfunctions", "list_executions", "executions", stateMachineArn=machine, statusFilter="RUNNING")
        for execution in executions:
            states.stop_execution(executionArn=execution["executionArn"])
        with contextlib.suppress(ecs.exceptions.ClusterNotFoundException):
            tasks = [each for each in trial.tasks() if each["lastStatus"] != "STOPPED"]
        for task in tasks:
            ecs.stop_task(cluster=trial.name, task=task["taskArn"])
        return not executions and not tasks

    trial.until(have_ended, SECONDS, "the end of the trial's runs")


def _made_by_checks(trial: Trial) -> None:
    iam, events, functions, secrets = (trial.client(service) for service in ("iam", "events", "lambda", "secretsmanager"))
    worker = samples.worker(trial.name)
    trial.client("ssm").delete_parameters(Names=[samples.parameter(trial.name)])
    with contextlib.suppress(functions.exceptions.ResourceNotFoundException):
        functions.delete_function(FunctionName=worker)
    with contextlib.suppress(secrets.exceptions.ResourceNotFoundException):
        secrets.delete_secret(SecretId=worker, ForceDeleteWithoutRecovery=True)
    for role in (trial_settings.mapped_role(trial.name), worker):
        if roles.find(trial.account, role):
            for policy in iam.list_role_policies(RoleName=role)["PolicyNames"]:
                iam.delete_role_policy(RoleName=role, PolicyName=policy)
            iam.delete_role(RoleName=role)
    if events.list_event_buses(NamePrefix=trial.name)["EventBuses"]:
        events.delete_event_bus(Name=trial.name)

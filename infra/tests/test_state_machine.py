"""What the run's state machine must not lose."""

import json

import jsonata
import pytest
from templates import state_machine

DEFINITION = state_machine()
STATES = DEFINITION["States"]
TASKS = {name: state for name, state in STATES.items() if state["Type"] == "Task"}


def test_every_failure_but_the_conclusions_own_leads_to_the_conclusion_or_to_a_person():
    ends = {name: [(catch["ErrorEquals"], catch["Next"]) for catch in state.get("Catch", [])] for name, state in TASKS.items()}
    everything = ["States.ALL"]
    assert ends.pop("Conclude") == [(["Recalled"], "WaitAfterRecall")]  # a failed conclusion fails the execution, and the sweeper hears of it
    assert ends.pop("Review") == ends.pop("ReviewInShadow") == [(everything, "RequestApproval")]
    assert ends.pop("Admit") == [(["States.Timeout"], "Admit"), (everything, "Conclude")]
    # A token that somebody else completed is no admission and no approval, and who is frozen is not started: the run waits on.
    assert ends.pop("PreparePlan") == [(["NotAdmitted", "Frozen"], "Admit"), (["AlreadyPlanned"], "Guard"), (everything, "Conclude")]
    # The merge of a pull request sends its run back for the lock, and then to a second evaluation.
    assert ends.pop("Guard") == [(["NotAdmitted", "Frozen"], "Admit"), (everything, "Conclude")]
    assert ends.pop("Authorize") == [(["NotApproved", "Frozen"], "RequestApproval"), (["NotAdmitted"], "Admit"), (["TakenAhead"], "AwaitApply"),
                                     (everything, "Conclude")]
    assert ends.pop("AskForWarning") == [(everything, "Route")]
    assert ends.pop("StartAhead") == [(everything, "IsInShadow")]
    assert ends.pop("RequestApproval") == [(["States.Timeout"], "Authorize"), (everything, "Conclude")]
    for phase in ("Plan", "Apply"):
        refusals, following = ends[phase].pop(0)
        assert following == "AskForCapacity"
        others = [name for name in refusals if not name.startswith(("ECS.", "AmazonECS."))]
        assert others == ["TaskFailedToStart"], "only if no task has started"
    assert set(map(str, ends.values())) == {str([(everything, "Conclude")])}


def test_an_engine_is_never_started_again_by_the_machine():
    engines = {name for name, state in TASKS.items() if state["Resource"] == "arn:${Partition}:states:::ecs:runTask.waitForTaskToken"}
    assert engines == {"Plan", "Apply"}
    assert not any("Retry" in TASKS[name] for name in (*engines, "StartAhead"))


def test_functions_are_called_again_only_when_they_or_an_aws_service_died_or_a_task_has_not_stopped_yet():
    for name, state in TASKS.items():
        for retry in state.get("Retry", []):
            again = {"Unavailable", "Lambda.ServiceException", "Lambda.AWSLambdaException", "Lambda.SdkClientException",
                     "Lambda.TooManyRequestsException", "Lambda.ClientExecutionTimeoutException",
                     # A process that died, under each name that Lambda has for that.
                     "Lambda.Unknown", "Runtime.ExitError", "Sandbox.Timedout"}
            assert set(retry["ErrorEquals"]) == again | ({"StillRunning"} if name == "Conclude" else set()), name


def test_a_conclusion_waits_longer_than_a_task_may_take_to_stop():
    (retry,) = TASKS["Conclude"]["Retry"]
    pauses = [min(retry["IntervalSeconds"] * retry["BackoffRate"] ** n, retry["MaxDelaySeconds"]) for n in range(retry["MaxAttempts"])]
    assert sum(pauses) > 120  # ECS's longest grace


def test_nothing_waits_for_ever():
    assert [name for name, state in TASKS.items() if "TimeoutSeconds" not in state] == []
    assert [name for name, state in STATES.items() if state["Type"] == "Choice" and "Default" not in state] == []


def test_no_cause_travels_but_a_refusal_of_ecs():
    assert json.dumps(DEFINITION).count("Cause") == 2
    assert {json.dumps(catch["Output"]) for state in TASKS.values() for catch in state.get("Catch", []) if catch["Next"] != "AskForCapacity"} == {
        "{}", json.dumps({"error": "{% $states.errorOutput.Error %}"}),
        json.dumps({"error": "{% $exists($states.input.refusal) ? $states.input.refusal.error : $states.errorOutput.Error %}"})}


def paths(name, seen=()):
    """Every way from a state to the end without a failure and without coming back."""
    state, seen = STATES[name], (*seen, name)
    following = {choice["Next"] for choice in state.get("Choices", [])} | {state.get("Default"), state.get("Next")}
    for catch in state.get("Catch", []):
        if catch["ErrorEquals"] == ["States.Timeout"]:
            following.add(catch["Next"])
    onward = [each for each in following if each and each not in seen]
    if not onward:
        yield seen
    for each in onward:
        yield from paths(each, seen)


def test_no_way_is_longer_than_fourteen_states_and_none_applies_without_authorize():
    ways = list(paths("Admit"))
    assert max(len(way) for way in ways if "StartAhead" not in way) == 14
    applied = [way for way in ways if "Apply" in way]
    assert applied
    assert all(way[way.index("Apply") - 1] == "Authorize" and way[-1] == "Conclude" for way in applied)
    assert {way[-1] for way in ways} == {"Conclude", "AskForWarning"}


def test_the_question_for_a_warning_is_started_once_and_not_waited_for():
    state = STATES["AskForWarning"]
    assert state["Arguments"]["InvocationType"] == "Event"
    assert [(each["Assign"], each["Next"]) for each in (state, *state["Catch"])] == [({"warns": False}, "Route")] * 2


def evaluated(expression, **variables):
    """The value of an expression in a definition."""
    compiled = jsonata.Jsonata(expression.removeprefix("{%").removesuffix("%}"))
    for name, value in variables.items():
        compiled.assign(name, value)
    return compiled.evaluate(None)


@pytest.mark.parametrize("phase", ["plan", "apply"])
@pytest.mark.parametrize("size", [{}, {"Cpu": "2048", "Memory": "8192"}])
def test_a_task_is_told_its_run_and_phase_and_gets_the_size_of_its_workspace(phase, size):
    arguments = STATES[phase.capitalize()]["Arguments"]
    assert "StartedBy" not in arguments  # which Step Functions sets itself
    # A workspace without a size has no `overrides`.
    answer = {"task_role": "role", "workspace": "ws-1", "run": "run-1", **({"overrides": size} if size else {})}
    assigned = STATES[{"plan": "PreparePlan", "apply": "Authorize"}[phase]]["Assign"]["order"]
    order = {name: evaluated(value, states={"result": {"Payload": answer}}) if value.startswith("{%") else value for name, value in assigned.items()}
    overrides = evaluated(arguments["Overrides"], order=order, states={"context": {"Task": {"Token": "t"}}})
    (runner,) = overrides.pop("ContainerOverrides")
    assert {each["Name"]: each["Value"] for each in runner["Environment"]} == {
        "PLANGATE_WORKSPACE": "ws-1", "PLANGATE_RUN": "run-1", "PLANGATE_PHASE": phase, "PLANGATE_TASK_TOKEN": "t",
        **({"PLANGATE_CLAIM": "1"} if phase == "apply" else {})}
    assert (runner["Name"], overrides) == ("runner", {"TaskRoleArn": "role", **size})

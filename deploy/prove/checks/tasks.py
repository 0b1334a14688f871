"""Fargate."""

from typing import Any

from ... import image
from ...preflight import quotas
from ...try_out.steps import ENDED, WAITING, TryOut
from .. import samples
from ..results import NotHeld, NotTried
from ..trial import Trial, variable
from ..trial_settings import PLAIN

START_SECONDS = 180
# Sizes of Fargate, smallest first: CPU units and MiB.
SIZES = ((512, 2048), (1024, 2048), (2048, 4096), (4096, 8192), (8192, 16384), (16384, 32768))


def _propose(one: TryOut, *arguments: str) -> str:
    """Without waiting."""
    folder = samples.write(one.folder, samples.change())
    one.last = str(one.administrator.ask("propose", str(folder), "--workspace", one.identity, *arguments)["run"]["id"])
    return one.last


def _of(trial: Trial, run: str) -> list[dict[str, Any]]:
    return trial.until(lambda: trial.tasks(run), 60, "a task of the run in ECS")


def start(trial: Trial) -> str:
    """The tasks of the first run."""
    seconds = [(each["startedAt"] - each["createdAt"]).total_seconds() for each in _of(trial, trial.run) if "startedAt" in each]
    if not seconds:
        raise NotTried("ECS does not say when the tasks have started")
    told = "after " + " and ".join(f"{each:.0f} s" for each in seconds)
    if max(seconds) > START_SECONDS:
        raise NotHeld(told)
    return told


def size(trial: Trial) -> str:
    """A small size that is not the default."""
    cpu, memory = next(each for each in SIZES if str(each[0]) != trial.gate["RunnerCpu"])
    with trial.runs(PLAIN, task_size={"cpu": cpu, "memory": memory}) as one:
        planned = one.expect(one.run(samples.write(one.folder, samples.change()), "--plan-only"), "planned")
    task = _of(trial, planned["id"])[0]
    given = task["overrides"] | {name: task[name] for name in ("cpu", "memory") if not trial.is_emulated}
    told = f"{given.get('cpu')} CPU units and {given.get('memory')} MiB"
    if (given.get("cpu"), given.get("memory")) != (str(cpu), str(memory)):
        raise NotHeld(f"the task had {told}")
    return told


def container(trial: Trial) -> str:
    """The first run has worked, so these limits are not too narrow, and the user owns the volumes."""
    arn = _of(trial, trial.run)[0]["taskDefinitionArn"]
    runner, = trial.client("ecs").describe_task_definition(taskDefinition=arn)["taskDefinition"]["containerDefinitions"]
    found = (runner.get("user"), runner.get("readonlyRootFilesystem"), runner.get("linuxParameters", {}).get("capabilities", {}).get("drop"))
    if found != (f"{image.USER}:{image.USER}", True, ["ALL"]):
        raise NotHeld(f"the container's user, read-only root file system and dropped capabilities are {found}")
    return f"the first run succeeded as the user {image.USER}, without Linux capabilities, and with a read-only root file system"


def firewall(trial: Trial) -> str:
    """Policies of an organization can change a group after its creation."""
    resource = trial.client("cloudformation").describe_stack_resource(StackName=trial.name, LogicalResourceId="RunnerSecurityGroup")
    group, = trial.client("ec2").describe_security_groups(GroupIds=[resource["StackResourceDetail"]["PhysicalResourceId"]])["SecurityGroups"]
    outgoing = {(each["IpProtocol"], each.get("FromPort"), each.get("ToPort")) for each in group["IpPermissionsEgress"]}
    if group["IpPermissions"] or outgoing != {("tcp", 443, 443)}:
        raise NotHeld(f"the security group has {len(group['IpPermissions'])} inbound rules, and these outbound rules: {sorted(outgoing, key=str)}")
    return "no inbound rules, and only port 443 outbound"


def cancel(trial: Trial) -> str:
    """As soon as the plan has a task."""
    with trial.runs(PLAIN) as one:
        run = _propose(one)
        _of(trial, run)
        one.administrator.ask("cancel", run)
        one.expect(one.wait(run, ENDED), "canceled")
        status = trial.tasks(run)[0]["lastStatus"]
        trial.until(lambda: all(each["lastStatus"] == "STOPPED" for each in trial.tasks(run)), 300, "the end of the task")
    if trial.tasks(run)[0].get("stopCode") == "UserInitiated":
        return "the run is canceled, and its task was stopped"
    # A plan of this sample takes a second, so only a task that had not started was sure to be there to stop.
    if status in ("PROVISIONING", "PENDING", "ACTIVATING"):
        raise NotHeld("the task was not stopped, but exited by itself")
    raise NotTried("the plan finished before the cancellation could reach its task")


def ahead(trial: Trial) -> str:
    """The approval comes after the first heartbeat of the task."""
    with trial.runs(PLAIN, apply_ahead_minutes=10) as one:
        waiting = one.expect(one.run(samples.write(one.folder, samples.change())), WAITING)
        heartbeats = f"waiting/{one.identity}/{waiting['id']}/heartbeat-"
        trial.until(lambda: trial.keys("ExchangeBucket", heartbeats), 300, "a heartbeat of the task")
        one.applied(waiting)
    applies = [each for each in trial.tasks(waiting["id"]) if variable(each, "PLANGATE_PHASE") != "plan"]
    if len(applies) != 1:
        raise NotHeld(f"{len(applies)} tasks were started for the apply")
    return "the task that was started before the approval ran the apply"


def capacity(trial: Trial) -> str:
    """One task that is larger than the quota. Fargate refuses it, so it takes nothing from other tasks of the account."""
    def has_waited() -> bool:
        if (found := one.administrator.ask("show", run, "--no-projection")["run"])["status"] in ENDED:
            raise NotHeld(f"the run did not wait for capacity, and finished with the status {found['status']}: {found.get('failure', '')}")
        events = trial.history(run, "MachinePlanOnlyArn")
        return any(each.get("stateEnteredEventDetails", {}).get("name") == "WaitForCapacity" for each in events)

    allowed = quotas.applied(trial.account, quotas.FARGATE_VCPUS)
    larger = [{"cpu": cpu, "memory": memory} for cpu, memory in SIZES if cpu > allowed * 1024]
    if not larger:
        raise NotTried(f"the Fargate quota is {allowed:g} vCPUs. Filling it would keep your other tasks from starting")
    with trial.runs(PLAIN, task_size=larger[0]) as one:
        run = _propose(one, "--plan-only")
        one.wait(run, ("planning", *ENDED))
        trial.until(has_waited, 300, "a wait for capacity")
    return f"a task above the quota of {allowed:g} vCPUs was rejected, and its run waited"

"""`make bench-run`: what a run costs, and how long the gate takes around the engine; on a stack of its own, held against the bounds."""

import argparse
import contextlib
import json
import os
import pathlib
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT), str(ROOT / "tests/e2e")]

from faults import Faults  # noqa: E402
from gate import World  # noqa: E402
from local.deploy import REVIEWER, deploy_gate  # noqa: E402
from local.slack import Slack  # noqa: E402
from local.stack import Stack  # noqa: E402
from mischief import configure_provider, own_mirror  # noqa: E402
from patience import wait_until  # noqa: E402

from . import cost, goals, history, merge, month, real, times  # noqa: E402
from .calls import Calls, by_group, by_process  # noqa: E402
from .clock import Clock  # noqa: E402
from .starts import measure  # noqa: E402

LAPS, TRANSITIONS, DOLLARS = 5, 14, 1.24
# Of released programs: seconds that a run takes on AWS besides the engine, and the size of the image.
OWN_SECONDS, IMAGE_MEGABYTES = 50, 60
# With the real provider.
RESOURCES, SECONDS_AHEAD = (1, 50, 500), 2
# Each with its goal and its bound.
PHASE_RATIO, RUN_RATIO = (1.15, 1.15), (1.3, 1.3)
SPEED_GOALS = {"format 2": 10.0, "text": 6.0}
RUNS = 3
MIRROR = ROOT / "target/test-provider/mirror"
# The most calls: by the gate's functions, from a proposal to its end; by the runner; and by what follows the streams, an object in the
# archive for each event and what an announcement takes for each change.
CALLS = {"functions": 78, "runner": 36, "followers": 24}


def events_of(run):
    """What each function can be asked without an effect: about a run that has ended, or about nothing."""
    step = {"run": run.id}
    waiting = {**step, "token": "A" * 64}
    known = {name: step for name in ("prepare", "intake", "project", "guard", "review", "authorize", "conclude")}
    asked = {"requestContext": {"requestId": "bench", "http": {"method": "GET"}}}
    # A projection that is not the run's: no model is asked.
    reviewer = {"binding": "openai-compatible", "model": "none", "base_url": "http://127.0.0.1:9"}
    review = {"schema": "plangate.review-request.v1", **step, "projection": f"sha256:{'0' * 64}", "policy": "", "reviewer": reviewer}
    return {
        **known, "admit": waiting, "request-approval": waiting, "api": {"rawPath": "/v1/gate", **asked},
        "page": {"rawPath": "/page/none", **asked}, "slack": {"body": "payload=unsigned", **asked}, "review-workspace": review}


def starts(world, run, folder):
    """Start and warm time of every function: the gate's, and that of a workspace with a reviewer of its own."""
    reviewed = world.workspace(folder / "reviewed", template=REVIEWER)
    names = {**{function: f"plangate-{function}" for function in world.gate.functions}, "review-workspace": f"plangate-review-{reviewed.id}"}
    events = events_of(run)
    return [
        measure(world.stack, function, world.stack.client("lambda").get_function_configuration(FunctionName=name), events.get(function, {"Records": []}))
        for function, name in names.items()]


def counted(faults, world, folder):
    """What one approved run is, by the layer that notes each call: the run, its calls, its execution's history."""
    calls = Calls(faults)
    shop = world.workspace(folder / "shop", spec={"secrets": []})
    for number in range(2):  # in the first every process starts
        calls.forget()
        shop.configure(f'resource "terraform_data" "order" {{ input = "order {number}" }}\n')
        run = shop.waiting()
        run.decision()
        run.wait("applied")
    run.settled()
    world.quiet()
    return run, calls.of(run.id), history.events(world.stack, run)


def timed(world, folder):
    """Laps with the gate's programs as they are released: the last run, and the median lap of the smallest plan that a provider has a part in.
    A lap has two parts: up to the question, and from the decision to the end."""
    clock = Clock(folder, world.gate.engine)
    shop, laps = world.workspace(folder / "shop"), []

    def proposed(name):
        configure_provider(shop, MIRROR, f'resource "sample_thing" "order" {{\n  name = "{name}"\n}}')
        return shop.propose()

    with world.runner(engines=[clock.engine], provider_mirror=own_mirror(world, MIRROR)):
        for number in range(LAPS + 1):
            run, question = clock.span(lambda number=number: proposed(f"order {number}"), lambda run: seen(run, "awaiting_approval"))
            _, end = clock.span(run.decision, lambda _, run=run: seen(run, "applied"))
            run.settled()
            steps = history.steps(history.events(world.stack, run))
            laps.append((times.measured(question, steps), times.measured(end, steps)))
    small = sorted(laps[1:], key=lambda lap: sum(lap[0].values()) + sum(lap[1].values()))  # in the first every process starts
    return run, small[LAPS // 2]


def seen(run, status):
    """Waits for a status, looking often: the wait is taken for the gate's."""
    wait_until(lambda: run.status == status, f"{run.id} {status}", pause=0.01)


@contextlib.contextmanager
def stage(name, slack=None):
    """A stack with a gate, with Slack or without it, and a folder that engines can read: (faults, world, folder)."""
    with Stack.start(name) as stack, tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder).chmod(0o755)
        Faults.prepare(stack)
        yield Faults(stack), World(stack, deploy_gate(stack, slack=slack), slack), pathlib.Path(folder)


def released(programs):
    """Measures the released programs and prints where the time of a run goes; gives what is held against the bounds."""
    with Slack() as slack, stage("bench-time", slack) as (_, world, folder):
        run, (question, end) = timed(world, folder)
        begun = starts(world, run, folder)
        image = times.image_bytes(programs, pathlib.Path(world.gate.engine.path))
    print("\nfunction           first answer    afterwards   processor   (ms; the emulator's answers included)")
    for start in begun:
        print(f"{start.function:18} {start.first:12.0f} {start.warm:13.1f} {start.processor:11.1f}   {start.answered}")
    cold = {start.function: (start.first - start.warm) / 1000 + times.figure("cold_start") for start in begun}
    first, second = ("admit", "prepare", "intake", "project", "guard", "request-approval"), ("authorize", "conclude")
    of_steps = [sum(cold[name] for name in names) for names in (first, second)]
    aws = [times.on_aws(part, image, seconds) for part, seconds in zip((question, end), of_steps, strict=True)]
    print(f"\na run with a small configuration, on this machine (the median of {LAPS})\n{times.table(question, end)}")
    print(f"\nthe same on AWS, calculated; an image of {image / 1e6:.0f} MB\n{times.table(*aws)}")
    engine = sum(sum(part[name] for name in (times.ENGINE, times.PROVIDERS)) for part in (question, end))
    whole = sum(sum(part.values()) for part in (question, end))
    processor = sum(start.processor for start in begun if start.function in (*first, *second))
    print(f"\nprocessor time of the functions of the steps, started anew: {processor:.0f} ms")
    return [
        ("the gate's time by the engine's, on this machine", (whole - engine) / engine, 1.0), ("megabytes of the image", image / 1e6, IMAGE_MEGABYTES),
        ("seconds of the gate in a run on AWS", sum(map(times.own, aws)), OWN_SECONDS)]


def with_real_provider(programs, mirror, sizes):
    """Measures runs with the AWS provider and prints them; gives what is held against the bounds, and the ratios with goals."""
    with stage("bench-real") as (_, world, folder):
        bench = real.Bench(world, folder, mirror)
        with world.runner(engines=[bench.engine]):
            bench.note_tasks()
            delay = times.start_of_task(times.image_bytes(programs, pathlib.Path(world.gate.engine.path)))
            (world.stack.directory / "task-delay").write_text(str(delay))
            first, laps = bench.first_plan(), [bench.lap(sizes[0])]
            ahead = bench.ahead(sizes[0] + 1)
            laps += [bench.lap(size) for size in sizes[1:]]
            (world.stack.directory / "task-delay").write_text("0")
            bench.warms_memory = True
            changes = [bench.lap(sizes[-1], revision) for revision in range(1, RUNS + 1)]
    print(f"\nthe real AWS provider; tasks start after {delay:.1f} s, which is calculated\n{real.table(first, laps, ahead)}")
    print(f"from the approval until `apply` itself starts: {laps[0].apply.until('apply'):.1f} s, with a waiting task {ahead.until('apply'):.1f} s")
    print(f"while they create {sizes[-1]} resources: a phase {laps[-1].ratio:.2f} times, a whole run {laps[-1].whole_ratio:.2f} times")
    return [("seconds from the approval until the engine starts, with a waiting task", ahead.until("version"), SECONDS_AHEAD)], [
        goals.Ratio(f"processor time of a phase against `init` and its command, {sizes[-1]} resources", [lap.ratio for lap in changes], *PHASE_RATIO),
        goals.Ratio("a whole run against one `init`, `plan` and `apply`", [lap.whole_ratio for lap in changes], *RUN_RATIO)]


def main():
    """The command line."""
    parser = argparse.ArgumentParser(prog="python -m tests.bench", description=__doc__)
    parser.add_argument("--sites", action="store_true", help="name every call")
    parser.add_argument("--programs", type=pathlib.Path, help="the released programs whose times are taken; without it none are")
    parser.add_argument("--mirror", type=pathlib.Path, help="with --programs: a mirror that has the real AWS provider")
    parser.add_argument("--resources", type=int, nargs="+", default=RESOURCES, help="the sizes of its configuration, rising")
    parser.add_argument("--speeds", type=pathlib.Path, help="what the benchmark `core` has printed about the released command line")
    arguments = parser.parse_args()
    prices = {name: told["dollars"] for name, told in json.loads((pathlib.Path(__file__).parent / "prices.json").read_text())["prices"].items()}
    with stage("bench") as (faults, world, folder):
        run, made, events = counted(faults, world, folder)
        price = cost.price(world.stack, events, made, prices, len(json.dumps(run.record)))
    a_task = cost.tasks(prices, [60, 60])
    print(cost.table(events, made, price))
    print(f"dollars for the tasks of a thousand runs, a minute each {1000 * a_task:.2f}\n{month.table(sum(price.values()), a_task, prices)}")
    if arguments.sites:
        for process, sites in by_process(made).items():
            print("\n".join([f"\n{process}: {len(sites)}", *(f"   {site}" for site in sites)]))
    groups = by_group(made)
    held = [
        ("transitions", history.transitions(events), TRANSITIONS), ("dollars for a thousand runs", 1000 * sum(price.values()), DOLLARS),
        *((f"calls of AWS by {group}", groups[group], most) for group, most in CALLS.items())]
    ratios = []
    if arguments.programs:
        os.environ["PLANGATE_PROGRAMS"] = str(programs := arguments.programs.resolve())
        held += released(programs)
        if arguments.mirror:
            further, ratios = with_real_provider(programs, arguments.mirror.resolve(), arguments.resources)
            held += further
    ratios.append(goals.Ratio("plans from the merge to the question", merge.plans(RUNS), 1, 1))
    whole, check = merge.seconds_to_apply(LAPS)
    print(f"\nfrom a merge to the end of its apply, without Fargate's startup: {whole:.0f} s, {check:.0f} s of them until the check has passed")
    if arguments.speeds:
        ratios += goals.speeds(arguments.speeds.read_text(), SPEED_GOALS)
    print("\n".join([f"\n{'':75}{'measured':>10}{'bound':>8}", *(f"{what:75}{figure:10.2f}{bound:8}" for what, figure, bound in held)]))
    broken = [f"{what} {figure}, more than {bound}" for what, figure, bound in held if figure > bound]
    print(f"\n{goals.table(ratios)}")
    broken += [f"{ratio.name} {ratio.median:.2f}, beyond {ratio.bound}" for ratio in ratios if not ratio.meets(ratio.bound)]
    for line in broken:
        print(f"out of bounds: {line}", file=sys.stderr)
    return 1 if broken else 0


if __name__ == "__main__":
    sys.exit(main())

"""Where the processor time of a process and all its descendants goes, from samples of /proc."""

import collections
import contextlib
import dataclasses
import itertools
import os
import pathlib
import re
import threading
from collections.abc import Iterator

# Most tasks and engines live for less than a second, so young processes are read often, and all of them only now and then.
PAUSE = 0.1
YOUNG_SAMPLES = 20
TICKS = os.sysconf("SC_CLK_TCK")
COMPILER, EMULATOR, PROGRAMS, ENGINE = "compiler", "emulator", "plangate's programs", "engine and providers"
RUST_TESTS, PYTHON_TESTS, OTHERS = "Rust tests", "Python tests", "others"
# The first pattern that a command line matches gives its kind.
KINDS = [
    (r"^\S*\b(cargo|rustc|rustdoc|clippy-driver|cc|cc1|ld|rust-lld|build_script_build\S*)( |$)", COMPILER),
    (r"local[./]launcher", EMULATOR),
    (r"^\S*/build/\S+/out/\S+", RUST_TESTS),
    (r"^\S*\b(tofu|terraform|terragrunt)[^/ ]*( |$)", ENGINE),
    (r"^\S*/(plangate[\w-]*|runner|reader)( |$)", PROGRAMS),
    (r"pytest|exec\(eval\(sys\.stdin", PYTHON_TESTS),
]
# Many processes begin and end between two samples. Their time shows in their parent, which mostly starts one kind.
STARTS = {COMPILER: COMPILER, EMULATOR: PROGRAMS, PROGRAMS: ENGINE, ENGINE: ENGINE, RUST_TESTS: PROGRAMS, PYTHON_TESTS: PROGRAMS, OTHERS: OTHERS}

# The pid, and the time of the start, because pids are used again.
Identity = tuple[int, int]


@dataclasses.dataclass
class Process:
    """A process at its last sample. Times are in seconds."""

    kind: str
    parent: Identity | None
    own: float
    of_ended_children: float


def kind_of(command: str) -> str:
    """The kind of a command line."""
    return next((kind for pattern, kind in KINDS if re.search(pattern, command)), OTHERS)


class Meter:
    """Follows the descendants of a process. One that loses its parent is still followed."""

    def __init__(self, root: int) -> None:
        self.root = root
        self.seen: dict[Identity, Process] = {}
        self.running: set[Identity] = set()
        self.old: set[int] = set()
        self.of_last_whole_sample: set[int] = set()

    def sample(self, whole: bool = True) -> None:
        """Reads all processes, or only those that the last two whole samples have not both seen."""
        pids = {int(entry) for entry in os.listdir("/proc") if entry.isdigit()}
        stats = dict(_stats(pids if whole else pids - self.old))
        if whole:
            self.old = self.of_last_whole_sample & pids
            self.of_last_whole_sample = pids
        self.old &= pids
        identities = {pid: (pid, started) for pid, started in self.running if pid in pids}
        identities |= {pid: (pid, int(fields[19])) for pid, fields in stats.items()}
        self.running = set(identities.values())
        # A parent has started before its children.
        for started, pid in sorted((identities[pid][1], pid) for pid in stats):
            fields = stats[pid]
            parent = identities.get(int(fields[1]))
            known = self.seen.get((pid, started))
            if pid != self.root and known is None and parent not in self.seen:
                continue
            own = (int(fields[11]) + int(fields[12])) / TICKS
            of_children = (int(fields[13]) + int(fields[14])) / TICKS
            kind = known.kind if known else OTHERS
            # A script that replaces itself by a program changes its kind. A process that has ended has no command line.
            if (known is None or own > known.own) and (command := _command(pid)):
                kind = kind_of(command)
            self.seen[pid, started] = Process(kind, parent, own, of_children)

    def seconds(self) -> dict[str, float]:
        """The processor time of each kind, the largest first."""
        unseen = {identity: process.of_ended_children for identity, process in self.seen.items()}
        for identity, process in reversed(self.seen.items()):
            if identity in self.running or process.parent not in unseen:
                continue
            unseen[process.parent] -= process.own + process.of_ended_children
            # Its children may have ended after its last sample. Those of an emulator are killed with it, and nobody here gets their time.
            if process.kind != EMULATOR:
                unseen[process.parent] += min(unseen[identity], 0)
        total: dict[str, float] = collections.defaultdict(float)
        for identity, process in self.seen.items():
            total[process.kind] += process.own
            total[STARTS[process.kind]] += max(unseen[identity], 0)
        return dict(sorted(total.items(), key=lambda entry: -entry[1]))


@contextlib.contextmanager
def measured() -> Iterator[Meter]:
    """Measures this process and what it starts within the block."""
    meter = Meter(os.getpid())
    ended = threading.Event()

    def follow() -> None:
        for number in itertools.count():
            if ended.wait(PAUSE):
                return
            meter.sample(whole=number % YOUNG_SAMPLES == 0)

    thread = threading.Thread(target=follow, daemon=True)
    thread.start()
    try:
        yield meter
    finally:
        ended.set()
        thread.join()
        meter.sample()


def _stats(pids: set[int]) -> Iterator[tuple[int, list[str]]]:
    """The fields of each process after its name, as proc(5) lists them from the third on."""
    for pid in pids:
        with contextlib.suppress(OSError), open(f"/proc/{pid}/stat", "rb") as stat:
            yield pid, stat.read().rpartition(b")")[2].decode().split()


def _command(pid: int) -> str:
    try:
        return pathlib.Path(f"/proc/{pid}/cmdline").read_bytes().replace(b"\0", b" ").decode(errors="replace")
    except OSError:
        return ""

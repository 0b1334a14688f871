"""A part of `make bench-growth`: the time of `plangate bundle` must grow linearly with the number of paths that a configuration reads."""

import pathlib
import resource
import subprocess
import sys
import tempfile
from collections.abc import Callable

PROGRAM = pathlib.Path(__file__).resolve().parents[2] / "target/debug/plangate"
REPEATS = 3

Files = dict[str, str]


def known_paths(count: int) -> Files:
    calls = "".join(f'locals {{ a{number} = file("../t/{number}.txt") }}\n' for number in range(count))
    return {"root/main.tf": calls} | {f"t/{number}.txt": str(number) for number in range(count)}


def with_unknown_part(count: int, path: str) -> Files:
    """In `path`, `#` is the number of the call and `?` is unknown."""
    files = {"root/main.tf": 'variable "stage" {}\n'}
    for number in range(count):
        own = path.replace("#", str(number))
        written = own.replace("?", "${var.stage}")
        files["root/main.tf"] += f'locals {{ a{number} = templatefile("../{written}", {{ size = 1 }}) }}\n'
        files[own.replace("?", "prod")] = "${size}"
    return files


def module_calls(count: int) -> Files:
    calls = "".join(f'module "m{number}" {{\n  source = "../m"\n  name = "{number}"\n}}\n' for number in range(count))
    module = 'variable "name" {}\nlocals { text = file("${path.module}/${var.name}.txt") }\n'
    return {"root/main.tf": calls, "m/main.tf": module} | {f"m/{number}.txt": str(number) for number in range(count)}


# Each case has its files, its smaller size, and how much longer ten times that size may take.
CASES: dict[str, tuple[Callable[[int], Files], int, int]] = {
    "known paths": (known_paths, 300, 15),
    "names with an unknown start": (lambda count: with_unknown_part(count, "t/?#.txt"), 100, 12),
    "names with an unknown end": (lambda count: with_unknown_part(count, "t/#-?.txt"), 100, 12),
    "paths with an unknown folder": (lambda count: with_unknown_part(count, "t/?/#.txt"), 100, 12),
    "calls of one module": (module_calls, 100, 12),
}


def processor_seconds() -> float:
    """The processor time of all programs that have ended."""
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def measure(files: Files) -> float:
    """The least processor time to bundle the folder `root`, which has to bring all files."""
    times = []
    with tempfile.TemporaryDirectory() as temporary:
        top = pathlib.Path(temporary)
        (top / "plangate.yaml").write_text("folders: {}\n")
        for name, text in files.items():
            (top / name).parent.mkdir(parents=True, exist_ok=True)
            (top / name).write_text(text)
        for _ in range(REPEATS):
            before = processor_seconds()
            listed = subprocess.run([PROGRAM, "bundle", "root", "--list"], cwd=top, check=True, capture_output=True, text=True)
            times.append(processor_seconds() - before)
    if not set(files) <= set(listed.stdout.split()):
        sys.exit("the bundle lacks a file that its configuration reads")
    return min(times)


def main() -> None:
    too_slow = []
    for name, (files, count, most_growth) in CASES.items():
        few = measure(files(count))
        many = measure(files(10 * count))
        print(f"bundle, {name}: {few:.2f} s of processor time for {count}, {many / few:.1f} times that for {10 * count}")
        if many > most_growth * few:
            too_slow.append(name)
    if too_slow:
        sys.exit(f"the time of a bundle grows faster than its input: {', '.join(too_slow)}")


if __name__ == "__main__":
    main()

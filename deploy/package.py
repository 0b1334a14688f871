"""Builds and packs a release: `make package`, and `make package-check`, which does so twice and compares.

    python -m deploy.package [--target TRIPLE] [--out FOLDER]          builds and packs; again after a break, it goes on
    python -m deploy.package --binaries FOLDER --out FOLDER            packs programs that are built already
    python -m deploy.package --check [--only PROGRAM ...]              two builds in two folders give the same bytes, or it fails
"""

import argparse
import os
import pathlib
import shutil
import subprocess
import tempfile

from . import DeployError, errors, targets
from .places import WORK
from .release import LARGEST_ZIP, PROGRAMS, ROOT, Release, digest, functions
from .wheel import version

OUT, TARGET_DIR = WORK / "package", ROOT / "target/packaging"
HOST = targets.HOST
# The protocol model would switch on the test keys of other packages.
RELEASE_SELECTION = ["--workspace", "--exclude", "plangate-model", "--exclude", "plangate-test-support"]
ARCHITECTURES = {"x86_64": "x86_64", "aarch64": "arm64"}


def architecture(target):
    """A target's architecture as Lambda names it."""
    try:
        return ARCHITECTURES[target.split("-")[0]]
    except KeyError:
        raise DeployError(f"Lambda does not support the target {target}: use an x86_64 or aarch64 target") from None


def revision(root=ROOT):
    """The revision of the source: PLANGATE_REVISION, or git's. A tree with changes of its own has none that anybody could find again."""
    if given := os.environ.get("PLANGATE_REVISION"):
        return given
    def git(*arguments):
        return subprocess.run(["git", "-C", str(root), *arguments], capture_output=True, text=True, check=False)
    head, changes = git("rev-parse", "HEAD"), git("status", "--porcelain", "--", ".", ":!examples", ":(exclude,glob)*.json")  # settings are in no release
    if head.returncode or changes.returncode:
        raise DeployError("this directory is not a git checkout: set PLANGATE_REVISION to the revision that you are building")
    if changes.stdout.strip():
        raise DeployError("the checkout has uncommitted changes: commit them, or set PLANGATE_REVISION to a label for this build")
    return head.stdout.strip()


def environment(root, revision, flags=()):
    """The environment of a build that leaves nothing of this machine in a program: no folder, no moment."""
    homes = {str(root): "/plangate", os.environ.get("CARGO_HOME") or str(pathlib.Path.home() / ".cargo"): "/cargo"}
    rust = [f"--remap-path-prefix={place}={name}" for place, name in homes.items()]
    c = " ".join(f"-ffile-prefix-map={place}={name}" for place, name in homes.items())
    left_out = ("RUSTFLAGS", "CARGO_ENCODED_RUSTFLAGS", "CARGO_TARGET_DIR", "CARGO_BUILD_TARGET")
    inherited = {name: value for name, value in os.environ.items() if name not in left_out and not name.startswith("CARGO_PROFILE_")}
    return {**inherited, "CARGO_ENCODED_RUSTFLAGS": "\x1f".join([*rust, *flags]), "CFLAGS": c, "SOURCE_DATE_EPOCH": "0", "PLANGATE_REVISION": revision,
            "CARGO_INCREMENTAL": "0"}


def build(root, target, target_dir, revision, chosen, optimized=True):
    """Builds the release's programs, all in one call of cargo, which goes on where one that was broken off stopped; gives their folder."""
    targets.require(target)
    binaries = [argument for name in chosen for argument in ("--bin", name)]
    flags = targets.static_flags(target, pathlib.Path(target_dir)) + (targets.size_flags(target) if optimized else [])
    done = subprocess.run(
        ["cargo", "build", *(["--release"] if optimized else []), "--locked", *RELEASE_SELECTION, "--target", target, "--target-dir", str(target_dir), *binaries],
        cwd=root, env=environment(root, revision, flags), check=False)
    if done.returncode:
        raise DeployError(f"cargo failed with exit code {done.returncode}")
    return pathlib.Path(target_dir) / target / ("release" if optimized else "debug")


def programs(root=ROOT):
    """The programs of a release."""
    return [*(f"plangate-fn-{name}" for name in functions(root)), *PROGRAMS]


def toolchain():
    """The compiler, without which a digest means little."""
    return subprocess.run(["rustc", "--version"], capture_output=True, text=True, check=True).stdout.strip()


def facts(root: pathlib.Path, known: str, target: str) -> dict[str, str | None]:
    """What the manifest records of a build."""
    return {"version": version(root), "revision": known, "target": target, "toolchain": toolchain(), "libc": targets.libc(target)}


def make(out, target, binaries=None, largest=LARGEST_ZIP, root=ROOT):
    """Builds, unless the programs are given, and packs; gives the Release."""
    known = revision(root)
    folder = binaries or build(root, target, root / "target/packaging", known, programs(root))
    return Release.make(out, folder, architecture(target), facts(root, known, target), largest=largest, root=root)


def copy(base, known):
    """What is committed, in a folder of its own; one that is there already is gone on with."""
    source = base / "the-other-one"
    if not (source / ".complete").is_file():
        shutil.rmtree(source, ignore_errors=True)
        source.mkdir(parents=True)
        with tempfile.TemporaryFile() as archive:
            subprocess.run(["git", "-C", str(ROOT), "archive", "--format=tar", "HEAD"], stdout=archive, check=True)
            archive.seek(0)
            subprocess.run(["tar", "-x", "-C", str(source)], stdin=archive, check=True)
        (source / ".complete").write_text(known)
    if (source / ".complete").read_text() != known:
        raise DeployError(f"{base} contains a build of another revision: delete that directory")
    return source


def check(target, only):
    """Builds what is committed twice, in two folders whose names differ in length, and compares every program, and packages where all are built.

    One of the builds is that of `make package`. Raises a DeployError that names what differs. The folders stay until both agree, so
    that a check that was broken off goes on.
    """
    base, known, chosen = ROOT / "target/package-check", revision(ROOT), only or programs()
    other = copy(base, known)
    found = []
    for source in (ROOT, other):
        built = build(source, target, source / "target/packaging", known, chosen)
        found.append({name: digest(built / name) for name in chosen})
        if not only:
            out = other / "target" / f"package-{len(found)}"
            found[-1]["manifest"] = Release.make(out, built, architecture(target), facts(source, known, target), root=source).digest
    differ = sorted(name for name in found[0] if found[0][name] != found[1][name])
    if differ:
        raise DeployError(f"two builds of {known} differ in: {', '.join(differ)}; the second build is in {base}")
    shutil.rmtree(base)
    return found[0]


def main():
    """The command line."""
    parser = argparse.ArgumentParser(prog="python -m deploy.package", description=__doc__.splitlines()[0])
    parser.add_argument("--target", help="the target triple; default: this machine's, linked statically")
    parser.add_argument("--out", type=pathlib.Path, default=OUT, help="the release directory")
    parser.add_argument("--binaries", type=pathlib.Path, help="a directory with binaries that are already built")
    parser.add_argument("--largest", type=int, default=LARGEST_ZIP, help="the maximum size of a function's zip file in bytes; raise it only for unoptimized "
                        "binaries")
    parser.add_argument("--check", action="store_true", help="build twice and compare")
    parser.add_argument("--only", nargs="+", metavar="PROGRAM", help="with --check: compare only these binaries")
    parser.add_argument("--programs", nargs="*", metavar="PROGRAM", help="only build these binaries (default: all), and print their directory")
    arguments = parser.parse_args()
    target = arguments.target or targets.default()
    if arguments.programs is not None:
        print(build(ROOT, target, TARGET_DIR, revision(), arguments.programs or programs()))
        return
    if arguments.check:
        for name, found in check(target, arguments.only).items():
            print(f"{found}  {name}")
        print("both builds are the same")
        return
    release = make(arguments.out, target, arguments.binaries, arguments.largest)
    print("\n".join([f"plangate {release.told} for {target}", *release.table(), f"sha256 of the release: {release.digest}", f"in {release.folder}"]))


if __name__ == "__main__":
    errors.reported(main)

"""Fails `make check` if a third-party crate has other Cargo features in a shipped binary than in the tests."""

import pathlib
import subprocess
import sys

from deploy.package import RELEASE_SELECTION

ROOT = pathlib.Path(__file__).resolve().parents[2]
# `cargo install` resolves the features of one package alone.
SHIPPED_BUILDS = {
    "the release": RELEASE_SELECTION,
    **{f"`cargo install` of {name}": ["--package", name] for name in ("plangate", "plangate-runner", "plangate-functions")},
}
# Accepted differences, as "crate/feature": why the tests still prove the shipped binary.
EXCEPTIONS: dict[str, str] = {}
# `plangate-review` has to build quickly, so it does without shared/support/workspace-hack.
REVIEW_BUILD = {"`cargo install` of plangate-review": ["--package", "plangate-review"]}
REVIEW_EXCEPTIONS = dict.fromkeys([
    "clap/unstable-ext", "clap_builder/unstable-ext", "crypto-common/getrandom", "crypto-common/rand_core", "getrandom/std",
    "getrandom/sys_rng", "getrandom/wasm_js", "hashbrown/default-hasher", "hashbrown/inline-more", "hybrid-array/alloc", "hybrid-array/subtle",
    "hybrid-array/zeroize", "once_cell/default",
    "regex-automata/dfa-search", "rustix/pty", "similar/text", "smallvec/const_new",
    "bstr/default", "bstr/unicode", "form_urlencoded/default", "url/serde", "block-buffer/zeroize", "digest/zeroize", "sha2/zeroize",
    "ctutils/subtle", "hmac/zeroize", "httparse/default", "httparse/std", "subtle/const-generics", "subtle/default", "subtle/i128", "subtle/std",
    "tokio/bytes", "tokio/default", "tokio/fs", "tokio/io-util", "tokio/libc", "tokio/mio", "tokio/net", "tokio/process", "tokio/rt-multi-thread",
    "tokio/signal-hook-registry", "tokio/socket2", "tracing/log", "tracing-core/default",
], "it adds API or picks an equivalent implementation, so a use of it would not compile")


def resolve_features(root: pathlib.Path, selection: list[str], edges: str) -> set[tuple[str, frozenset[str]]]:
    """Returns each third-party crate of a build as "name version", with its features."""
    command = ["cargo", "tree", "--locked", "--quiet", "--color", "never", "--prefix", "none", "--format", "{p}|{f}|", "--edges", edges, *selection]
    rows = [line.split("|") for line in subprocess.check_output(command, cwd=root, text=True).splitlines() if line]
    return {(crate, frozenset(features.split(",")) - {""}) for crate, features, _ in rows if not crate.startswith("plangate")}


def find_differences(root: pathlib.Path, builds: dict[str, list[str]], exceptions: dict[str, str]) -> list[str]:
    tested = dict(resolve_features(root, ["--workspace"], "normal,dev,no-proc-macro"))

    problems = []
    unused = set(exceptions)
    for build, selection in builds.items():
        for crate, features in sorted(resolve_features(root, selection, "normal,no-proc-macro")):
            different = {f"{crate.split()[0]}/{feature}" for feature in features ^ tested[crate]}
            unused -= different
            if unexplained := different - set(exceptions):
                problems.append(f"{crate} is tested with features that {build} lacks: {', '.join(sorted(unexplained))}")
    return problems + [f"the exception for {name} is no longer needed" for name in sorted(unused)]


if __name__ == "__main__":
    if found := find_differences(ROOT, SHIPPED_BUILDS, EXCEPTIONS) + find_differences(ROOT, REVIEW_BUILD, REVIEW_EXCEPTIONS):
        advice = "Enable them in shared/support/workspace-hack/Cargo.toml (for the AWS SDK, in Cargo.toml), or give the reason in local/lint/features.py."
        sys.exit("\n".join([*(f"error: {problem}" for problem in found), advice]))

#!/usr/bin/env bash
# Fuzzes each target for a bounded time: tests/fuzz/run.sh [SECONDS]. Fails at the first input that breaks one.
set -euo pipefail
cd "$(dirname "$0")"
seconds=${1:-60}
command -v cargo-fuzz >/dev/null || { echo "cargo-fuzz is missing: cargo install cargo-fuzz --locked" >&2; exit 1; }

# The vectors are the seeds: each file under the name of its case.
for kind in document verdict policy; do
    mkdir -p "corpus/$kind"
    for file in ../../vectors/*/*/"$kind".json; do
        cp "$file" "corpus/$kind/$(basename "$(dirname "$file")")"
    done
done
mkdir -p corpus/bundle
cp ../../shared/inputs/bundle/tests/bundle/language/*.tf corpus/bundle/
tar --format=gnu -cf corpus/bundle/language.tar -C ../../shared/inputs/bundle/tests/bundle/language .
mkdir -p corpus/approval
vectors=../../shared/deciding/signed-approvals/vectors
cp "$vectors"/*.pub "$vectors"/*.json corpus/approval/
for file in "$vectors"/*.sig; do
    grep -v '^-' "$file" | base64 --decode >"corpus/approval/$(basename "$file")"
done
mkdir -p corpus/state corpus/decoders
cp state.json corpus/state/
cp state.json corpus/decoders/
gzip <state.json >corpus/decoders/gzip
mkdir -p corpus/evaluator
cp expressions.hcl corpus/evaluator/

for target in document state decoders verdict policy bundle approval evaluator; do
    echo "== $target, $seconds s"
    cargo fuzz run --sanitizer none "$target" -- -max_total_time="$seconds" -max_len=65536 -timeout=10 -rss_limit_mb=2048 -verbosity=0 -print_final_stats=1
done

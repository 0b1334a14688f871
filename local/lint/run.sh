#!/bin/sh
# The linters that stand beside the stack's packages: those of sources.py, the state machine's (npm), the dependencies' (a wheel) and the templates' (checkov), all pinned.
set -eu
cd "$(dirname "$0")/../.."
command -v npm >/dev/null 2>&1 || {
    echo "missing: npm, for the linters of JavaScript and the state machine" >&2
    echo "         Debian and Ubuntu: sudo apt-get install npm" >&2
    exit 1
}
[ local/lint/node_modules/.package-lock.json -nt local/lint/package-lock.json ] || npm ci --prefix local/lint --silent --no-audit --no-fund --ignore-scripts
local/lint/node_modules/.bin/asl-validator --json-definition "$(sed 's/${Partition}/aws/' statemachine/run.asl.json)"
[ -x .venv/bin/cargo-deny ] || .venv/bin/python -m pip install --quiet --disable-pip-version-check --require-hashes --only-binary :all: -r local/lint/requirements.txt
.venv/bin/cargo-deny --locked check licenses bans sources
command -v shellcheck >/dev/null 2>&1 || .venv/bin/python -m local.tools shellcheck
.venv/bin/python -m local.lint.sources
local/lint/checkov.sh

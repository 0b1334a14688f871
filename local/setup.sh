#!/bin/sh
# Makes .venv in the repository with the packages of local/requirements.txt, pinned by hash. Does nothing if that is done already.
# With the arguments DIRECTORY PACKAGE..., it makes another environment with only those. prerequisites.sh has checked Python before.
set -eu
cd "$(dirname "$0")/.."

python=${PLANGATE_PYTHON:-python3}
venv=${1:-.venv}
[ $# = 0 ] || shift
# The stamp names what the environment was made from: the packages, the interpreter, and the place (a venv cannot be moved).
stamp=$("$python" - "$*" <<'PY'
import hashlib, pathlib, sys
digest = hashlib.sha256(pathlib.Path("local/requirements.txt").read_bytes())
digest.update(f"{sys.version_info[:3]}{pathlib.Path.cwd()}{sys.argv[1]}".encode())
print(digest.hexdigest())
PY
)
[ "$(cat "$venv/plangate-stamp" 2>/dev/null || true)" = "$stamp" ] && exit 0

echo "creating $venv (only once; takes a minute or two)"
"$python" -m venv --clear "$venv"
# A package's hashes are on the indented lines below its name.
awk -F '[=[]' -v names=" $* " '/^[^ ]/ { wanted = names == "  " || index(names, " " $1 " ") } wanted' local/requirements.txt >"$venv/requirements.txt"
# Most modules of these packages are never imported, and Python compiles the others then.
"$venv/bin/python" -m pip install --quiet --no-compile --disable-pip-version-check --require-hashes --only-binary :all: ${1:+--no-deps} -r "$venv/requirements.txt"
echo "$stamp" >"$venv/plangate-stamp"

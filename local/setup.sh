#!/bin/sh
# Makes .venv in the repository with the packages of local/requirements.txt, pinned by hash. Does nothing if that is done already.
# prerequisites.sh has checked Python before.
set -eu
cd "$(dirname "$0")/.."

python=${PLANGATE_PYTHON:-python3}
# The stamp names what the environment was made from: the packages, the interpreter, and the place (a venv cannot be moved).
stamp=$("$python" - <<'PY'
import hashlib, pathlib, sys
digest = hashlib.sha256(pathlib.Path("local/requirements.txt").read_bytes())
digest.update(f"{sys.version_info[:3]}{pathlib.Path.cwd()}".encode())
print(digest.hexdigest())
PY
)
[ "$(cat .venv/plangate-stamp 2>/dev/null || true)" = "$stamp" ] && exit 0

echo "creating .venv (only once; takes a minute or two)"
rm -rf .venv
"$python" -m venv .venv
# Most modules of these packages are never imported, and Python compiles the others then.
.venv/bin/python -m pip install --quiet --no-compile --disable-pip-version-check --require-hashes --only-binary :all: -r local/requirements.txt
echo "$stamp" >.venv/plangate-stamp

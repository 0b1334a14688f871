#!/bin/sh
# Says what is missing on this machine, and how to get it; silent if all is there. If only an engine is missing, it installs one.
# With the argument `python` or `rust`, it checks only that. With `engine`, it checks everything but the compilers.
# With `tests`, it also checks the programs that only `make test` needs.
set -u
missing=0
need() {
    echo "missing: $1" >&2
    echo "         $2" >&2
    missing=1
}
# Whether the version $2 is $1 or newer. An empty one is not.
reaches() {
    [ "$(printf '%s\n%s\n' "$1" "${2%%-*}" | sort -V | head -n 1)" = "$1" ]
}
python=${PLANGATE_PYTHON:-python3}
if [ "${1:-}" = rust ]; then
    :
elif command -v "$python" >/dev/null 2>&1; then
    # Debian's Python has `ensurepip` only with a package of its own. One process finds out both, because each `make` waits for this script.
    venv=yes
    found=$("$python" -c 'import sys; print("%d.%d.%d" % sys.version_info[:3]); import venv, ensurepip' 2>/dev/null) || venv=no
    if ! reaches 3.14 "$found"; then
        need "Python 3.14 or newer ($python is ${found:-not Python})" "install a newer one, and set PLANGATE_PYTHON to it"
    elif [ "$venv" = no ]; then
        need "the module venv of $python" "Debian and Ubuntu: sudo apt-get install python${found%.*}-venv"
    fi
else
    need "Python 3.14 or newer ($python)" "install it from your distribution or with uv python install, and set PLANGATE_PYTHON to it"
fi

[ "${1:-}" != python ] || exit $missing

if [ "${1:-}" = engine ]; then
    :
elif command -v rustc >/dev/null 2>&1 && command -v cargo >/dev/null 2>&1; then
    # Debian's own Rust is older than the version that Cargo.toml names, and cargo then fails on the manifest.
    wanted=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' "$(dirname "$0")/../Cargo.toml")
    found=$(rustc --version | cut -d ' ' -f 2)
    reaches "$wanted" "$found" || need "Rust $wanted or newer (rustc is $found)" "rustup update stable; without rustup: https://rustup.rs, then open a new shell"
else
    need "Rust (cargo)" "install it from https://rustup.rs, then open a new shell. With RELEASE=URL, make demo and make up do not need Rust"
fi
[ "${1:-}" = engine ] || cc -E -include stdlib.h - </dev/null >/dev/null 2>&1 ||
    need "a C compiler (cc) with the headers of the C library" "Debian and Ubuntu: sudo apt-get install build-essential"

[ "${1:-}" != rust ] || exit $missing

need_program() {
    command -v "$1" >/dev/null 2>&1 || need "$1" "Debian and Ubuntu: sudo apt-get install $2"
}
need_program git git
if [ "${1:-}" = tests ]; then
    need_program curl curl
    need_program jq jq
    need_program ssh-keygen openssh-client
fi

engine=${PLANGATE_ENGINE:-$(command -v tofu || command -v terraform)}
if [ -z "$engine" ]; then
    [ $missing = 1 ] || "$python" -I "$(dirname "$0")/tools.py" engine || missing=1
elif ! command -v "$engine" >/dev/null 2>&1; then
    need "the OpenTofu or Terraform binary in PLANGATE_ENGINE, \`$engine\`" "install it, or unset PLANGATE_ENGINE"
else
    # Both engines can lock a state in S3 without a table (`use_lockfile`) since this version.
    found=$(CHECKPOINT_DISABLE=1 "$engine" version 2>/dev/null | sed -nE 's/^(OpenTofu|Terraform) v//p')
    reaches 1.10 "$found" || need "OpenTofu or Terraform 1.10 or newer ($engine is ${found:-neither OpenTofu nor Terraform})" \
        "install a newer one (https://opentofu.org/docs/intro/install), or set PLANGATE_ENGINE to its path"
fi
exit $missing

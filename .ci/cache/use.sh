# shellcheck shell=bash
# Sourced by .ci/run: lets clones share compiled third-party code through sccache. Without sccache, everything is compiled.
# PLANGATE_COMPILER_CACHE is the cache's directory, or `off`. A RUSTC_WRAPPER of your own stays.

use_compiler_cache() {
    local cache=${PLANGATE_COMPILER_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/plangate/compiler} binary
    [ "$cache" != off ] && [ -z "${RUSTC_WRAPPER:-}" ] || return 1
    binary=$(command -v "$PWD/target/tools/sccache/bin/sccache" || command -v sccache) || return 1
    mkdir -p "$cache/generated" && cache=$(cd "$cache" && pwd) || return 1

    export PLANGATE_COMPILER_CACHE=$cache PLANGATE_SCCACHE=$binary SCCACHE_DIR=$cache/objects SCCACHE_CACHE_SIZE=${SCCACHE_CACHE_SIZE:-4G}
    # A socket also reaches the tests that have a network of their own, and never the server of another project.
    export SCCACHE_SERVER_UDS=$cache/socket SCCACHE_IGNORE_SERVER_IO_ERROR=1
    # This starts the server. It ends when it is idle, but has to keep its statistics during the tests.
    SCCACHE_IDLE_TIMEOUT=1800 "$binary" rustc --version >/dev/null || return 1
    "$binary" --zero-stats >/dev/null 2>&1
    find "$cache/generated" -mindepth 1 -maxdepth 1 -mtime +30 -exec rm -rf {} +
    export RUSTC_WRAPPER=$PWD/.ci/cache/sccache
}

report_compiler_cache() {
    [ "${RUSTC_WRAPPER:-}" != "$PWD/.ci/cache/sccache" ] || "$PLANGATE_SCCACHE" --show-stats | grep -E '^(Cache (hits|misses|size)|Max cache size) +[0-9]' || true
}

use_compiler_cache || echo "plangate's compiler cache is not in use"

"""Starts the emulator with its supplements: `python -m local.launcher`, with the environment that `local/stack.py` prepares."""

import os
import signal
import sys
import threading


def follow_owner():
    """Ends this process when the one that started it is gone: standard input is a pipe that only the owner holds open."""
    def watch():
        while sys.stdin.buffer.read(4096):
            pass
        os.killpg(0, signal.SIGKILL)  # the group: this process and the functions; containers follow

    threading.Thread(target=watch, daemon=True, name="owner").start()


def main():
    """Installs every supplement, then runs the emulator."""
    from . import (
        absent_names, assume_role, authorize, caches, conditions, cookies, definitions, encryption, failures, foreign_buckets, foreign_tables,
        function_variables, functions, identity_tokens, imported_keys, indexes, invocations, keys, mfa, mfa_sessions, models, node_groups, object_lock,
        organization, pass_role, proxy, recovery, registry, request, resources, restored_ids, role_paths, route_settings, security_groups, server, services,
        stored_objects, streams, tasks, template_conditions, templates, variables, workflow, writes)

    for supplement in (
            caches, server, request, resources, conditions, variables, authorize, assume_role, foreign_buckets, pass_role, definitions, functions, tasks,
            workflow, invocations, streams, templates, failures, models, mfa, recovery, writes, imported_keys, stored_objects, security_groups, registry,
            object_lock, route_settings, proxy, identity_tokens, cookies, template_conditions, mfa_sessions, role_paths, encryption, organization,
            restored_ids, node_groups, services, indexes, keys, foreign_tables, function_variables, absent_names):
        supplement.install()
    if os.environ.pop("LOCAL_FOLLOW_OWNER", ""):
        follow_owner()

    from ministack.app import main as emulate

    sys.argv = sys.argv[:1]
    emulate()


main()

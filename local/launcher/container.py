"""A container's first process: starts the image's entrypoint and is to its descendants what a PID namespace is.

AWS: when a container's main process ends, or the container is killed, nothing that it started lives on; SIGTERM goes
to the main process alone. The emulator leaves all of that to Docker, which is not there.

Run as `python -I container.py DIRECTORY EXECUTABLE [ARGUMENT...]` with the container's own environment. Standard input
is the control pipe: a line `TERM` sends SIGTERM to the main process, `KILL` or the end of the pipe kills everything.
The exit code is the container's, 128 + signal if a signal ended it. DIRECTORY is removed at the end.

On AWS, a task also has a /tmp of its own. Here it gets one if the stack's folder has the file OWN_TMP (local/own_tmp.py).
"""

import ctypes
import os
import select
import signal
import sys

PR_SET_CHILD_SUBREAPER = 36
CLONE_NEWNS, CLONE_NEWUSER = 0x20000, 0x10000000
MS_BIND, MS_REC, MS_PRIVATE = 0x1000, 0x4000, 0x40000
# A line for each entry of the machine's /tmp that tasks still see.
OWN_TMP = "own-tmp"
# What is sent to the whole group.
OURS = (signal.SIGTERM, signal.SIGINT, signal.SIGHUP)


def children(pid):
    """The pids whose parent is `pid`."""
    found = []
    for entry in os.listdir("/proc"):
        if entry.isdigit():
            try:
                with open(f"/proc/{entry}/stat", "rb") as stat:
                    # The name in parentheses may hold spaces and parentheses itself: the fields follow the last one.
                    if int(stat.read().rpartition(b")")[2].split()[1]) == pid:
                        found.append(int(entry))
            except OSError:
                continue
    return found


def kill_all():
    """Kills every descendant: whoever loses its parent becomes a child of this process, so the loop meets them all."""
    while True:
        remaining = children(os.getpid())
        if not remaining:
            return
        for pid in remaining:
            try:
                os.kill(pid, signal.SIGKILL)
                os.waitpid(pid, 0)
            except (ProcessLookupError, ChildProcessError):
                continue


def checked(result: int) -> None:
    """Raises the error of a system call that has failed."""
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def mount_own_tmp(visible: list[str]) -> None:
    """Gives this process and its descendants an empty /tmp, with the entries `visible` of the machine's. No other process sees a change."""
    libc = ctypes.CDLL(None, use_errno=True)
    libc.mount.argtypes = [ctypes.c_char_p, ctypes.c_char_p, ctypes.c_char_p, ctypes.c_ulong, ctypes.c_char_p]
    user, group = os.geteuid(), os.getegid()
    if user == 0:
        checked(libc.unshare(CLONE_NEWNS))
    else:
        # In a user namespace everybody can mount. The ids stay the same, and that right ends with the next `exec`.
        checked(libc.unshare(CLONE_NEWUSER | CLONE_NEWNS))
        for name, text in (("setgroups", "deny"), ("uid_map", f"{user} {user} 1"), ("gid_map", f"{group} {group} 1")):
            with open(f"/proc/self/{name}", "w") as file:
                file.write(text)
    checked(libc.mount(None, b"/", None, MS_REC | MS_PRIVATE, None))
    machine = os.open("/tmp", os.O_PATH)
    checked(libc.mount(b"tmpfs", b"/tmp", b"tmpfs", 0, b"mode=755"))
    for name in visible:
        source, target = f"/proc/self/fd/{machine}/{name}", f"/tmp/{name}"
        if os.path.isdir(source):
            os.mkdir(target)
        elif os.path.isfile(source):
            open(target, "x").close()
        else:
            continue
        checked(libc.mount(os.fsencode(source), os.fsencode(target), None, MS_BIND | MS_REC, None))
    os.close(machine)


def main():
    directory, command = sys.argv[1], sys.argv[2:]
    # Whoever loses its parent becomes a child of this process.
    ctypes.CDLL(None, use_errno=True).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    # A signal to the whole group of the launcher is not for the container: only the control pipe speaks for it.
    for number in OURS:
        signal.signal(number, signal.SIG_IGN)
    wake, wake_write = os.pipe()
    os.set_blocking(wake_write, False)
    signal.set_wakeup_fd(wake_write)
    signal.signal(signal.SIGCHLD, lambda *_: None)

    code = 125
    try:
        # DIRECTORY is STACK/containers/ID.
        listed = os.path.join(directory, "../..", OWN_TMP)
        if os.path.exists(listed):
            with open(listed) as names:
                mount_own_tmp(names.read().splitlines())
        main_process = start(directory, command)
        import shutil  # for the end, while nobody waits for it
        code = supervise(main_process, wake)
    except OSError as error:
        print(f"cannot start the container's entrypoint: {error.strerror}", file=sys.stderr)
        code = 126 if isinstance(error, PermissionError) else 127
    finally:
        kill_all()
        remove(directory)
    sys.exit(code)


def start(directory, command):
    """Starts the main process, with the signal handling that a fresh container has: what this process ignores, it would inherit."""
    os.chdir(directory)
    try:
        return os.posix_spawn(
            command[0], command, own_environment(), file_actions=[(os.POSIX_SPAWN_OPEN, 0, "/dev/null", os.O_RDONLY, 0)], setpgroup=0,
            setsigdef=[*OURS, signal.SIGPIPE, signal.SIGXFSZ])
    finally:
        os.chdir("/")


def remove(directory):
    """Removes a directory and all that is in it, as far as that can be done."""
    import shutil

    shutil.rmtree(directory, ignore_errors=True)


def own_environment():
    """The environment as it was given: Python adds a locale to the one it shows."""
    with open("/proc/self/environ", "rb") as block:
        return dict(entry.split(b"=", 1) for entry in block.read().split(b"\0") if b"=" in entry)


def supervise(main_process, wake):
    """Waits for the main process, obeying the control pipe; returns the container's exit code."""
    control, poll, pending = sys.stdin.fileno(), select.poll(), b""
    poll.register(control, select.POLLIN)
    poll.register(wake, select.POLLIN)
    while (ended := os.waitpid(main_process, os.WNOHANG))[0] == 0:
        for ready, _ in poll.poll():
            data = os.read(ready, 4096)
            if ready == wake:
                continue
            pending += data
            *lines, pending = pending.split(b"\n")
            if b"TERM" in lines:
                os.kill(main_process, signal.SIGTERM)
            if b"KILL" in lines or not data:
                os.kill(main_process, signal.SIGKILL)
            if not data:
                poll.unregister(control)
    code = os.waitstatus_to_exitcode(ended[1])
    return 128 - code if code < 0 else code


if __name__ == "__main__":
    main()

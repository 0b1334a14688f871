"""Lambda functions: their environment, and their answers.

AWS: a function sees its own variables and those of the runtime, nothing of a host; whoever calls it has its answer as soon as it is given. The
emulator: a function inherits the environment of the emulator, the root key among it; the answer of one that has logged nothing is held back for 50 ms, on a
busy machine its lines are lost, and what a function is called with comes in two packets, the second of which waits 40 ms for the first to be acknowledged.
For each function that has nothing to do, the emulator wakes up twenty times a second. Unlike on AWS, a function has a minute at least: a laptop that is busy
with other things must not end one that answers within its limit on AWS.
"""

import array
import contextlib
import fcntl
import os
import select
import socket
import socketserver
import termios
import threading
import time

from ministack.core.lambda_runtime import ProvidedWorker
from ministack.services import lambda_svc

RUNTIME = {
    "AWS_LAMBDA_RUNTIME_API", "AWS_DEFAULT_REGION", "AWS_REGION", "AWS_LAMBDA_FUNCTION_NAME", "AWS_LAMBDA_FUNCTION_MEMORY_SIZE",
    "AWS_LAMBDA_FUNCTION_VERSION", "AWS_LAMBDA_LOG_STREAM_NAME", "LAMBDA_TASK_ROOT", "_HANDLER", "AWS_ACCESS_KEY_ID",
    "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "AWS_ENDPOINT_URL",
}

# How long the emulator waits for an event of an idle function before it looks around.
IDLE_SECONDS = 5
# The shortest time limit of a function.
LEAST_SECONDS = 60

_worker_env, _drain, _build_handler_class, _invoke = (
    lambda_svc._provided_worker_env, ProvidedWorker._drain_stderr_bounded, ProvidedWorker._build_handler_class, ProvidedWorker.invoke)


def install():
    """Puts the supplements in place."""
    lambda_svc._provided_worker_env = worker_env
    ProvidedWorker._drain_stderr_bounded = drain
    ProvidedWorker._pump_output = pump_output
    ProvidedWorker.invoke = invoke
    ProvidedWorker._build_handler_class = build_handler_class
    socketserver.ThreadingTCPServer = PatientServer  # the server of the runtime API


def worker_env(config, code_dir, port):
    """The emulator's environment of a function without what it took from its own."""
    own = set((config.get("Environment") or {}).get("Variables") or {})
    environment = {key: value for key, value in _worker_env(config, code_dir, port).items() if key in RUNTIME or key in own}
    return {
        "PATH": "/usr/local/bin:/usr/bin/:/bin:/opt/bin", "LANG": "en_US.UTF-8", "TZ": ":UTC", "LAMBDA_RUNTIME_DIR": "/var/runtime",
        "AWS_EXECUTION_ENV": f"AWS_Lambda_{config.get('Runtime', 'provided.al2023')}",
        "AWS_LAMBDA_LOG_GROUP_NAME": (config.get("LoggingConfig") or {}).get("LogGroup") or f"/aws/lambda/{config.get('FunctionName', '')}",
        "AWS_LAMBDA_INITIALIZATION_TYPE": "on-demand", **environment,
        **faults(),
    }


def faults():
    """Where test builds of functions and runner look for what a test has armed (shared/support/faults), if a test has made the folder."""
    folder = os.environ["LOCAL_FAULTS"]
    return {"PLANGATE_TEST_FAULTS": folder} if os.path.isdir(folder) else {}


def invoke(worker, event, request_id, **options):
    """A call of a function, with the time that it has on a busy machine."""
    worker.config = {**worker.config, "Timeout": max(worker.config.get("Timeout", 3), LEAST_SECONDS)}
    return _invoke(worker, event, request_id, **options)


class PatientServer(socketserver.ThreadingTCPServer):
    """A server that sleeps until there is a request, or until it is to end."""

    def serve_forever(self, poll_interval=IDLE_SECONDS):
        """Serves until `shutdown`."""
        super().serve_forever(max(poll_interval, IDLE_SECONDS))

    def shutdown(self):
        """Ends `serve_forever` at once: a socket that is shut down wakes it."""
        with contextlib.suppress(OSError):
            self.socket.shutdown(socket.SHUT_RDWR)
        super().shutdown()


class Events:
    """The queue of a function's events, for the thread that waits for the next one."""

    def __init__(self, events):
        self._events = events

    def get(self, timeout):
        """The next event; queue.Empty after a while, so that the thread sees when its function has ended."""
        return self._events.get(timeout=max(timeout, IDLE_SECONDS))


def build_handler_class(worker, generation, events):
    """The emulator's runtime API, which sends what it has."""
    handler = _build_handler_class(worker, generation, Events(events))
    handler.disable_nagle_algorithm = True
    return handler


def reading(lines):
    """Held while output goes from the pipe of a function into the queue `lines`, so that nobody finds both empty in between."""
    return vars(lines).setdefault("reading", threading.Lock())


def pump_output(_worker, stream, lines):
    """Puts each line of a function's output into the queue until the pipe ends."""
    arrives, rest = select.poll(), b""
    arrives.register(stream, select.POLLIN)
    with stream, contextlib.suppress(OSError, ValueError):  # it was closed
        while True:
            arrives.poll()
            with reading(lines):
                part = os.read(stream.fileno(), 65536)
                *whole, rest = (rest + part).split(b"\n")
                if not part and rest:
                    whole = [rest]
                for line in whole:
                    if lines.full():
                        lines.get_nowait()
                    lines.put_nowait(line.decode(errors="replace").rstrip("\r"))
            if not part:
                return


def drain(worker, **waits):
    """The lines of an invocation. A function has written them before it answers, so that they are complete once its pipe is empty."""
    if waits:  # a start that has failed
        return _drain(worker, **waits)
    lines, found = worker._stderr_queue, []
    while True:
        with reading(lines):
            while not lines.empty():
                found.append(lines.get_nowait())
            if not unread(worker._proc):
                return "\n".join(found)
        time.sleep(0.001)


def unread(process):
    """How many bytes of a process's output nobody has read yet."""
    count = array.array("i", [0])
    try:
        fcntl.ioctl(process.stdout, termios.FIONREAD, count)
    except (AttributeError, ValueError, OSError):  # it has ended, and its output was closed
        return 0
    return count[0]

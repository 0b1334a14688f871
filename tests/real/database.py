"""A real PostgreSQL server on the loopback address."""

import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Iterator

from local.tools import POSTGRESQL
from tests.real.cluster import START_SECONDS, free_ports

PROGRAMS = POSTGRESQL / "prefix/bin"


class Database:
    """The server, as its administrator sees it."""

    def __init__(self, directory: pathlib.Path, port: int) -> None:
        self.directory, self.port = directory, port

    def run(self, statement: str) -> str:
        command = [PROGRAMS / "psql", "-h", self.directory, "-p", str(self.port), "-U", "owner", "-d", "postgres", "-qAt", "-v", "ON_ERROR_STOP=1"]
        return subprocess.run(command, input=statement, env={}, capture_output=True, text=True, check=True).stdout.strip()


@contextlib.contextmanager
def database() -> Iterator[Database]:
    """Over TCP, everybody needs a password."""
    # The server refuses to run as root. In a user namespace it has another id, and still reaches the files of this one.
    as_user = ["unshare", "--user", "--map-user=1", "--map-group=1"] if os.getuid() == 0 else []
    # The path of a socket can have 107 bytes.
    directory, (port,) = pathlib.Path(tempfile.mkdtemp(prefix="pg")), free_ports(1)
    try:
        subprocess.run([*as_user, PROGRAMS / "initdb", "--username=owner", "--auth-local=trust", "--auth-host=scram-sha-256", "--no-sync", directory / "data"],
                       env={"PATH": os.defpath}, check=True, capture_output=True)
        server = subprocess.Popen([*as_user, PROGRAMS / "postgres", "-D", directory / "data", "-h", "127.0.0.1", "-p", str(port), "-k", directory],
                                  env={"PATH": os.defpath}, stderr=subprocess.DEVNULL)
        try:
            deadline = time.monotonic() + START_SECONDS
            while subprocess.run([PROGRAMS / "pg_isready", "--quiet", "--host", directory, "--port", str(port)], check=False).returncode:
                assert server.poll() is None and time.monotonic() < deadline
                time.sleep(0.2)
            yield Database(directory, port)
        finally:
            server.send_signal(signal.SIGQUIT)
            server.wait()
    finally:
        shutil.rmtree(directory)

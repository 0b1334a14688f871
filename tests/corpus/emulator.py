"""The emulator without containers, in which a database or a service is only a record. The laptop stack would try to start them."""

import contextlib
import os
import pathlib
import socket
import subprocess
import sys
from collections.abc import Iterator

from local.stack import ACCOUNT, PATIENCE, REGION, wait_for


@contextlib.contextmanager
def account(folder: pathlib.Path) -> Iterator[dict[str, str]]:
    """Starts an empty account. Gives the environment of programs that reach it and nothing else."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        host, port = free.getsockname()
    environment = {
        "PATH": os.defpath, "HOME": str(folder), "TMPDIR": str(folder), "AWS_ENDPOINT_URL": f"http://{host}:{port}", "AWS_DEFAULT_REGION": REGION,
        "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "AWS_EC2_METADATA_DISABLED": "true"}
    settings = {
        "PYTHONPATH": os.pathsep.join(sys.path), "BIND_HOST": host, "GATEWAY_PORT": str(port), "MINISTACK_ACCOUNT_ID": ACCOUNT, "MINISTACK_REGION": REGION,
        "IOT_MTLS_ENABLED": "0", "SFTP_ENABLED": "0", "LOG_LEVEL": "ERROR"}

    def listens() -> bool:
        with socket.socket() as probe:
            return probe.connect_ex((host, port)) == 0

    with subprocess.Popen([sys.executable, "-m", __name__], cwd=folder, env=environment | settings, stdout=subprocess.DEVNULL) as emulator:
        try:
            wait_for(listens, PATIENCE, "the emulator's start")
            yield environment | dict.fromkeys(("HTTP_PROXY", "HTTPS_PROXY"), (folder / "proxy.url").read_text())
        finally:
            emulator.kill()


if __name__ == "__main__":
    from ministack.app import main

    from local.launcher import indexes, node_groups, proxy, security_groups, services

    for supplement in (indexes, node_groups, proxy, security_groups, services):
        supplement.install()
    main()

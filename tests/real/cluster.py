"""A real Kubernetes API without nodes, for the providers `helm` and `kubernetes`."""

import contextlib
import secrets
import socket
import ssl
import subprocess
import time
import urllib.request

from local.tools import KUBERNETES

START_SECONDS = 180


def free_ports(count):
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


@contextlib.contextmanager
def running(directory, name, options):
    with open(directory / f"{name}.log", "wb") as log:
        process = subprocess.Popen([KUBERNETES / name, *(f"--{key}={value}" for key, value in options.items())], cwd=directory, env={}, stdout=log, stderr=log)
    try:
        yield process
    finally:
        process.kill()
        process.wait()


@contextlib.contextmanager
def cluster(directory):
    """Yields the arguments of a provider block that reach it."""
    with api_server(directory) as (host, token):
        yield f'host = "{host}"\ntoken = "{token}"\ninsecure = true'


@contextlib.contextmanager
def api_server(directory, options=None):
    """Yields its address, and the token of an administrator."""
    token = secrets.token_hex(16)
    client, peer, port = free_ports(3)
    (directory / "tokens.csv").write_text(f"{token},admin,admin,system:masters\n")
    subprocess.run(["ssh-keygen", "-q", "-t", "ecdsa", "-m", "PEM", "-N", "", "-f", directory / "key"], check=True)

    store = f"http://127.0.0.1:{client}"
    etcd = {"listen-client-urls": store, "advertise-client-urls": store, "listen-peer-urls": f"http://127.0.0.1:{peer}"}
    server = {"etcd-servers": store, "bind-address": "127.0.0.1", "advertise-address": "127.0.0.1", "secure-port": port, "cert-dir": ".",
              "endpoint-reconciler-type": "none", "token-auth-file": "tokens.csv", "service-account-issuer": "https://kubernetes.invalid",
              "service-account-key-file": "key", "service-account-signing-key-file": "key", **(options or {})}
    with running(directory, "etcd", etcd), running(directory, "kube-apiserver", server) as process:
        request = urllib.request.Request(f"https://127.0.0.1:{port}/api/v1/namespaces/default", headers={"Authorization": f"Bearer {token}"})
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=ssl._create_unverified_context()))
        deadline = time.monotonic() + START_SECONDS
        while True:
            with contextlib.suppress(OSError), opener.open(request, timeout=5):
                break
            assert process.poll() is None and time.monotonic() < deadline, (directory / "kube-apiserver.log").read_text()[-2000:]
            time.sleep(0.5)
        yield f"https://127.0.0.1:{port}", token

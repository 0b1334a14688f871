"""A real Kubernetes API that signs people in as EKS does: it asks STS, here the emulator's, who has signed a token."""

import base64
import contextlib
import http.server
import json
import pathlib
import re
import ssl
import threading
import urllib.parse
import urllib.request
from collections.abc import Iterator
from typing import Any

from tests.real.cluster import api_server

OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=ssl._create_unverified_context()))
READ = ["get", "list", "watch"]
# AWS documents the rules of its access policies. The view policy has those of Kubernetes' `view`, which leave out Secrets.
ACCESS_POLICIES = {"AmazonEKSClusterAdminPolicy": "cluster-admin", "AmazonEKSViewPolicy": "system:aggregate-to-view", "AmazonEKSAdminViewPolicy": "admin-view"}


class Cluster:
    """The cluster, as its administrator sees it."""

    def __init__(self, host: str, token: str) -> None:
        self.host, self.token = host, token

    def ask(self, path: str, method: str = "GET", body: Any = None) -> Any:
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": "application/apply-patch+yaml"}
        with OPENER.open(urllib.request.Request(self.host + path, body and json.dumps(body).encode(), headers, method=method), timeout=30) as answer:
            return json.load(answer)

    def put_rbac(self, kind: str, name: str, **fields: Any) -> None:
        body = {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": kind, "metadata": {"name": name}, **fields}
        self.ask(f"/apis/rbac.authorization.k8s.io/v1/{kind.lower()}s/{name}?fieldManager=tests", "PATCH", body)

    def associate(self, role_arn: str, policy: str) -> None:
        """Gives an IAM role an access entry with this policy."""
        role = role_arn.rpartition("/")[2]
        self.put_rbac("ClusterRoleBinding", f"{role}-{policy}".lower(), subjects=[{"kind": "User", "name": role}],
                      roleRef={"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": ACCESS_POLICIES[policy]})

    def config_maps(self, namespace: str) -> dict[str, Any]:
        return {one["metadata"]["name"]: one.get("data") for one in self.ask(f"/api/v1/namespaces/{namespace}/configmaps")["items"]}


def signer(token: str, sts: str, cluster: str) -> str | None:
    """The name of the role that has signed a token. The request goes to `sts`, whatever the token says."""
    if not token.startswith("k8s-aws-v1."):
        return None
    url = urllib.parse.urlsplit(base64.urlsafe_b64decode(token.removeprefix("k8s-aws-v1.") + "==").decode())
    with OPENER.open(urllib.request.Request(f"{sts}/?{url.query}", headers={"x-k8s-aws-id": cluster}), timeout=30) as answer:
        found = re.search(r":assumed-role/([^/]+)/", answer.read().decode())
    return found[1] if found else None


@contextlib.contextmanager
def eks(directory: pathlib.Path, sts: str, name: str) -> Iterator[Cluster]:
    class Reviews(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            role = signer(review["spec"]["token"], sts, name)
            self.send_response(200)
            self.send_header("Content-Type", "application/json")
            self.end_headers()
            self.wfile.write(json.dumps(review | {"status": {"authenticated": bool(role), "user": {"username": role or ""}}}).encode())

        def log_message(self, format: str, *arguments: object) -> None:
            """The token is in no line."""

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Reviews) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        webhook = {"apiVersion": "v1", "kind": "Config", "current-context": "sts", "contexts": [{"name": "sts", "context": {"cluster": "sts"}}],
                   "clusters": [{"name": "sts", "cluster": {"server": f"http://127.0.0.1:{server.server_port}"}}]}
        (directory / "webhook.json").write_text(json.dumps(webhook))
        options = {"authorization-mode": "RBAC", "authentication-token-webhook-config-file": "webhook.json"}
        try:
            with api_server(directory, options) as (host, token):
                cluster = Cluster(host, token)
                cluster.put_rbac("ClusterRole", "admin-view", rules=[{"apiGroups": ["*"], "resources": ["*"], "verbs": READ}])
                yield cluster
        finally:
            server.shutdown()

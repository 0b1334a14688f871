"""The environment of providers. The engine's own provider reads a state from Consul, with the credentials that Consul's client takes from variables."""

import base64
import contextlib
import http.server
import io
import json
import secrets
import subprocess
import threading
import zipfile

import pytest

from local import deploy, stores
from local.search import Search
from local.stack import REGION

CONFIGURATION = """
data "terraform_remote_state" "in_plan" {
  backend = "consul"
  config  = { path = "plan", lock = false }
}
resource "terraform_data" "first" {
  input = [data.terraform_remote_state.in_plan.outputs.said, timestamp()]
}
data "terraform_remote_state" "in_apply" {
  backend    = "consul"
  config     = { path = "apply", lock = false }
  depends_on = [terraform_data.first]
}
"""
STATE = json.dumps({"version": 4, "terraform_version": "1.9.0", "serial": 1, "lineage": "l", "resources": [],
                    "outputs": {"said": {"value": "a", "type": "string"}}})


@contextlib.contextmanager
def consul():
    """Gives its address, and the password and the token with which each path was read."""
    seen = {}

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            key = self.path.removeprefix("/v1/kv/").partition("?")[0]
            seen[key] = (base64.b64decode(self.headers["Authorization"].split()[1]).decode(), self.headers["X-Consul-Token"])
            body = json.dumps([{"Key": key, "Value": base64.b64encode(STATE.encode()).decode()}]).encode()
            self.send_response(200)
            for name, value in {"X-Consul-Index": 1, "X-Consul-LastContact": 0, "Content-Length": len(body)}.items():
                self.send_header(name, str(value))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_):
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"127.0.0.1:{server.server_port}", seen
        server.shutdown()


def claims(token):
    return json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))


def with_consul(shop, address):
    """Gives the workspace a password for each phase, and an identity token. Returns the passwords."""
    passwords = {phase: f"{phase}:{secrets.token_hex(12)}" for phase in ("plan", "apply")}
    environment = [{"name": "CONSUL_HTTP_ADDR", "value": address}, {"name": "CONSUL_HTTP_TOKEN_FILE", "identity_token_file": "consul"}]
    for phase, prefix in (("plan", "SecretPrefix"), ("apply", "ApplySecretPrefix")):
        parameter = shop.world.gate.secret(shop.outputs, "consul", passwords[phase] + "\n", prefix)
        environment.append({"name": "CONSUL_HTTP_AUTH", "phase": phase, "parameter": parameter})
    shop.change(environment=environment)
    shop.configure(CONFIGURATION, "consul.tf")
    return passwords


@pytest.mark.story
def test_a_provider_reads_in_the_plan_and_writes_in_the_apply_and_no_token_is_kept(world, workspace):
    shop, search = workspace(template={"IdentityTokenAudiences": "consul"}), Search(world.stack)
    with consul() as (address, seen):
        passwords = with_consul(shop, address)
        run = shop.waiting()
        assert list(seen) == ["plan"]
        shown = subprocess.check_output([deploy.binary("plangate", "dev"), "show", run.id], env=world.person("bob").environment, text=True)
        assert "environment.CONSUL_HTTP_ADDR" in shown and address in shown and "-apply/consul" in shown, shown
        run.approve()
        run.ended_well("applied")
        for phase in ("plan", "apply"):
            password, token = seen[phase]
            assert (password, claims(token)["sub"], claims(token)["aud"]) == (passwords[phase], shop.outputs[f"{phase.capitalize()}RoleArn"], "consul")
        hidden = [text.rpartition(separator)[2] for password, token in seen.values() for text, separator in ((password, ":"), (token, "."))]
        found = search.places(hidden, [("show", shown.encode())])
        assert [sorted(found[text]) for text in hidden] == [[f"ssm:///plangate/{shop.id}/consul"], [], [f"ssm:///plangate/{shop.id}-apply/consul"], []]
        plan, = (content for place, content in stores.objects(world.stack, set()) if f"/artifacts/{run.id}" in place and not place.endswith("(metadata)"))
        with zipfile.ZipFile(io.BytesIO(plan)) as archive:
            assert not [text for text in hidden for name in archive.namelist() if text.encode() in archive.read(name)]

        # A control plane that leads the provider elsewhere after the approver has looked.
        seen.clear()
        run = shop.waiting()
        run.edit(lambda record: record["pinned"]["spec"]["environment"][0].update(value=address.replace("127.0.0.1", "localhost")))
        run.approve()
        run.ended_well("failed", "projection-mismatch")
        assert list(seen) == ["plan"]


def test_without_a_shell_the_engine_gets_its_session_from_the_runner(world, tmp_path):
    """The runner's image has no `sh`, with which the SDK starts a `credential_process`."""
    session = world.stack.session().get_credentials()
    world.stack.client("s3").create_bucket(Bucket="no-shell", CreateBucketConfiguration={"LocationConstraint": REGION})
    world.stack.client("s3").put_object(Bucket="no-shell", Key="state", Body=STATE)
    (tmp_path / "sh").symlink_to(deploy.binary("plangate-runner", "dev"))
    (tmp_path / "aws-session-0").write_text(json.dumps({"Version": 1, "AccessKeyId": session.access_key, "SecretAccessKey": session.secret_key}))
    (tmp_path / "aws-credentials").write_text("[prod]\ncredential_process = plangate-session 0\n")
    config = {"bucket": "no-shell", "key": "state", "region": REGION, "profile": "prod"}
    (tmp_path / "main.tf.json").write_text(json.dumps({"data": {"terraform_remote_state": {"a": {"backend": "s3", "config": config}}}}))
    environment = {"PATH": str(tmp_path), "HOME": str(tmp_path), "AWS_CONFIG_FILE": str(tmp_path / "aws-config"), "AWS_ENDPOINT_URL": world.stack.endpoint,
                   "AWS_SHARED_CREDENTIALS_FILE": str(tmp_path / "aws-credentials"), "AWS_EC2_METADATA_DISABLED": "true", "CHECKPOINT_DISABLE": "1"}
    done = subprocess.run([deploy.find_engine().path, "plan"], cwd=tmp_path, env=environment, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr

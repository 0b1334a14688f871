"""The CLI and the installer work behind a proxy that inspects TLS. The runner takes no such settings."""

import base64
import hashlib
import http.server
import json
import os
import shutil
import subprocess
import sys
import threading

import pytest

import company
from deploy import image
from deploy.release import ROOT
from local.deploy import binary
from local.programs import own_copy
from local.stack import ACCOUNT, REGION

IDENTITY = f"arn:aws:sts::{ACCOUNT}:assumed-role/alice/session"
START_URL = f"https://start.{company.DOMAIN}"
ROLE = f"role_arn = arn:aws:iam::{ACCOUNT}:role/alice\nsource_profile = default\n"
PROFILES = f"""[default]
aws_access_key_id = AKIAOWN
aws_secret_access_key = none
[profile role]
{ROLE}
[profile mfa]
{ROLE}mfa_serial = arn:aws:iam::{ACCOUNT}:mfa/alice
[profile sso]
sso_start_url = {START_URL}
sso_region = {REGION}
sso_account_id = {ACCOUNT}
sso_role_name = alice
"""
ASSUMED = ("<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>ASIAROLE</AccessKeyId><SecretAccessKey>none</SecretAccessKey>"
           "<SessionToken>none</SessionToken><Expiration>2099-01-01T00:00:00Z</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>")
SIGNED_ON = {"roleCredentials": {"accessKeyId": "ASIASSO", "secretAccessKey": "none", "sessionToken": "none", "expiration": 4 * 10**12}}


class Services(http.server.BaseHTTPRequestHandler):
    """STS, IAM Identity Center and plangate's API. The server keeps the `Authorization` of each request that it would answer as the API."""

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.respond(*((403, "") if self.server.needs_mfa else (200, ASSUMED)))

    def do_GET(self):
        if self.path.startswith("/federation/credentials"):
            return self.respond(200, json.dumps(SIGNED_ON))
        self.server.signatures.append(self.headers["Authorization"])
        return self.respond(200, json.dumps({"identity": IDENTITY}))

    def respond(self, status, text):
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_):
        pass


class Laptop:
    def __init__(self, home, proxy, servers):
        self.home, self.proxy, self.signatures = home, proxy, []
        self.services, with_tls = servers
        with_tls.socket = proxy.context.wrap_socket(with_tls.socket, server_side=True)
        for server in servers:
            server.signatures, server.needs_mfa = self.signatures, False
            threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        url = f"http://127.0.0.1:{self.services.server_port}"
        # On Linux this is the machine itself, under an address that no client exempts from the proxy.
        self.direct = f"https://0.0.0.0:{with_tls.server_port}"
        proxy.ports["0.0.0.0"] = self.services.server_port
        (home / "config").write_text(PROFILES)
        (token := home / ".aws/sso/cache" / f"{hashlib.sha1(START_URL.encode()).hexdigest()}.json").parent.mkdir(parents=True)
        token.write_text(json.dumps({"accessToken": "none", "expiresAt": "2099-01-01T00:00:00Z"}))
        self.variables = {"PATH": os.defpath, "HOME": str(home), "AWS_CONFIG_FILE": str(home / "config"), "AWS_REGION": REGION, "HTTPS_PROXY": proxy.url,
                          "AWS_EC2_METADATA_DISABLED": "true", "AWS_ENDPOINT_URL": proxy.publish("aws", url), "PLANGATE_API": proxy.publish("api", url)}
        self.trust = {"AWS_CA_BUNDLE": proxy.authority}

    def run(self, *command, **variables):
        return subprocess.run(command, env=self.variables | variables, cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)

    def whoami(self, **variables):
        return self.run(binary("plangate", "dev"), "--json", "whoami", **variables)

    def download(self, **variables):
        """What the installer and the job for pipelines do."""
        program = "import os; from ci import install; print(install.fetch(os.environ['PLANGATE_API']).decode())"
        return self.run(sys.executable, "-c", program, **variables)

    def call_aws(self, **variables):
        """One call of STS by the installer, with one attempt."""
        call = f"Account.of('{REGION}').client('sts').assume_role(RoleArn='arn:aws:iam::{ACCOUNT}:role/alice', RoleSessionName='test')"
        program = f"from deploy import errors; from deploy.account import Account; errors.reported(lambda: print({call}))"
        return self.run(sys.executable, "-c", program, AWS_MAX_ATTEMPTS="1", **variables)


@pytest.fixture
def laptop(tmp_path):
    servers = [http.server.ThreadingHTTPServer(("127.0.0.1", 0), Services) for _ in range(2)]
    with company.Proxy(tmp_path) as proxy, servers[0], servers[1]:
        yield Laptop(tmp_path, proxy, servers)
        for server in servers:
            server.shutdown()


each_client = pytest.mark.parametrize("client", [Laptop.whoami, Laptop.download])


@each_client
@pytest.mark.parametrize("variable", ["SSL_CERT_FILE", "AWS_CA_BUNDLE"])
def test_a_request_goes_through_the_proxy_whose_authority_a_variable_names(laptop, client, variable):
    done = client(laptop, **{variable: laptop.proxy.authority})
    assert IDENTITY in done.stdout, done
    assert laptop.proxy.hosts == ["api.company.test"]


@each_client
@pytest.mark.parametrize(("variables", "message"), [({}, "proxy that inspects TLS"), ({"AWS_CA_BUNDLE": "missing.pem"}, "not a readable PEM file")])
def test_without_that_authority_nothing_is_sent_and_the_error_names_the_variable(laptop, client, variables, message):
    done = client(laptop, **variables)
    assert done.returncode and message in done.stdout + done.stderr and "AWS_CA_BUNDLE" in done.stdout + done.stderr, done
    assert laptop.signatures == [] and len(laptop.proxy.hosts) <= 1, "a refused certificate is not tried again"


@each_client
@pytest.mark.parametrize(("exceptions", "proxied"), [("example.com, 0.0.0.0", []), ("example.com", ["0.0.0.0"])])
def test_no_proxy_exempts_its_hosts_and_no_others(laptop, client, exceptions, proxied):
    done = client(laptop, **laptop.trust, PLANGATE_API=laptop.direct, NO_PROXY=exceptions)
    assert IDENTITY in done.stdout and laptop.proxy.hosts == proxied, done


@each_client
def test_the_password_of_the_proxy_goes_to_it_and_into_no_error(laptop, client):
    url = laptop.proxy.url.replace("//", "//alice:open-sesame@")
    assert IDENTITY in client(laptop, **laptop.trust, HTTPS_PROXY=url).stdout
    assert base64.b64encode(b"alice:open-sesame").decode() in laptop.proxy.heads[0]
    refused = client(laptop, HTTPS_PROXY=url)
    assert refused.returncode and "open-sesame" not in refused.stdout + refused.stderr


@pytest.mark.parametrize(("profile", "key"), [("role", "ASIAROLE"), ("sso", "ASIASSO")])
def test_the_sign_in_goes_through_the_proxy_too(laptop, profile, key):
    refused = laptop.whoami(AWS_PROFILE=profile)
    assert refused.returncode and "proxy that inspects TLS" in refused.stdout, refused
    laptop.proxy.hosts.clear()
    done = laptop.whoami(**laptop.trust, AWS_PROFILE=profile)
    assert IDENTITY in done.stdout and f"Credential={key}/" in laptop.signatures[0], done
    assert laptop.proxy.hosts == ["aws.company.test", "api.company.test"]


@pytest.mark.parametrize("variable", ["SSL_CERT_FILE", "AWS_CA_BUNDLE", "REQUESTS_CA_BUNDLE"])
def test_the_installer_signs_in_and_calls_aws_with_the_authority_of_a_variable(laptop, tmp_path, variable):
    (temporary := tmp_path / "temporary").mkdir()
    done = laptop.call_aws(AWS_PROFILE="role", TMPDIR=str(temporary), **{variable: laptop.proxy.authority})
    assert "ASIAROLE" in done.stdout and laptop.proxy.hosts == ["aws.company.test"] * 2, done
    assert not list(temporary.iterdir())


def test_an_interrupted_installer_leaves_no_temporary_file(tmp_path):
    program = f"import signal; from deploy import errors, tls; tls.aws_session('{REGION}'); errors.reported(lambda: signal.default_int_handler(2, None))"
    done = subprocess.run([sys.executable, "-c", program], cwd=ROOT, env={"HOME": str(tmp_path), "TMPDIR": str(tmp_path)}, capture_output=True)
    assert done.returncode == 130 and not list(tmp_path.iterdir()), done


def test_the_installer_trusts_the_directory_of_the_system_besides_aws_ca_bundle(laptop, tmp_path):
    store, unrelated = tmp_path / "store", tmp_path / "unrelated"
    for directory in (store, unrelated):
        directory.mkdir()
    company.make_certificates(unrelated, "DNS:unrelated.test")
    name = subprocess.check_output(["openssl", "x509", "-noout", "-hash", "-in", laptop.proxy.authority], text=True).strip()
    shutil.copy(laptop.proxy.authority, store / f"{name}.0")
    done = laptop.call_aws(SSL_CERT_DIR=str(store), AWS_CA_BUNDLE=str(unrelated / "server.pem"))
    assert "ASIAROLE" in done.stdout, done


@pytest.mark.parametrize(("variables", "message"), [({}, "proxy that inspects TLS"), ({"AWS_CA_BUNDLE": "missing.pem"}, "not a readable PEM file")])
def test_the_installer_does_not_call_aws_through_an_unknown_authority(laptop, variables, message):
    done = laptop.call_aws(**variables)
    assert done.returncode and message in done.stderr and "AWS_CA_BUNDLE" in done.stderr and "ASIAROLE" not in done.stdout, done


@pytest.mark.parametrize("client", [Laptop.whoami, Laptop.download, Laptop.call_aws])
def test_an_invalid_ssl_cert_file_is_named_only_if_a_certificate_is_not_trusted(laptop, client):
    refused = client(laptop, SSL_CERT_FILE=__file__)
    assert refused.returncode and f"SSL_CERT_FILE is set to `{__file__}`" in refused.stdout + refused.stderr, refused
    trusted = client(laptop, SSL_CERT_FILE=__file__, AWS_CA_BUNDLE=laptop.proxy.authority)
    assert trusted.returncode == 0, trusted


def test_a_profile_with_mfa_is_told_how_to_sign_in(laptop):
    laptop.services.needs_mfa = True
    assert "aws configure export-credentials" in laptop.whoami(**laptop.trust, AWS_PROFILE="mfa").stdout
    other = laptop.whoami(**laptop.trust, AWS_PROFILE="role")
    assert other.returncode and "mfa_serial" not in other.stdout


def test_the_runner_takes_neither_proxy_nor_authority_from_its_task(laptop, tmp_path):
    runner = own_copy(binary("plangate-runner", "dev"), tmp_path / "image")
    outputs = {"ExchangeBucket": "exchange", "DocumentKeyArn": f"arn:aws:kms:{REGION}:{ACCOUNT}:key/1"}
    engines = [{"name": "opentofu", "version": "1.11.5", "path": shutil.which("true"), "sha256": "0" * 64}]
    public_key = subprocess.check_output(["openssl", "pkey", "-in", tmp_path / "server.key", "-pubout"], text=True)
    keys = [{"key_id": f"arn:aws:kms:{REGION}:{ACCOUNT}:key/2", "public_key_pem": public_key, "state": "accepted"}]
    runner.with_name("runner.json").write_text(json.dumps(
        image.configuration(outputs, REGION, engines, keys, endpoint_url=laptop.direct, work_root=str(tmp_path))))
    task = {"PLANGATE_WORKSPACE": f"ws-{1:016}", "PLANGATE_RUN": f"run-{1:026}", "PLANGATE_PHASE": "plan",
            "AWS_ACCESS_KEY_ID": "ASIATASK", "AWS_SECRET_ACCESS_KEY": "none", "AWS_SESSION_TOKEN": "none"}
    for name in ("SSL_CERT_FILE", "SSL_CERT_DIR"):
        refused = laptop.run(runner, **task, **{name: laptop.proxy.authority})
        assert refused.returncode and f"`{name}`, because it trusts only the CA certificates in its image" in refused.stdout + refused.stderr, refused
    ignored = laptop.run(runner, **task, **laptop.trust)
    assert "gate-error" in ignored.stdout and (laptop.proxy.hosts, laptop.signatures) == ([], [])

"""`make github-app` on the laptop stack: from a control plane without GitHub to one that signs as the App, and on to another private key."""

import json
import os
import pathlib
import re
import subprocess
import sys
import urllib.parse
from typing import Any

import pytest
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import padding, rsa

from deploy import github_app
from deployed import ACCOUNT, ROOT, Gate
from local.stack import REGION

NAME = "reviewed"
DEPLOYED = {"GateName": NAME, "CodeBucket": "code", "CodePrefix": "release", "Architecture": "x86_64", "RunnerImage": "plangate-runner:local",
            "AdministratorRoleArn": f"arn:aws:iam::{ACCOUNT}:role/administrator"}


class Operator:
    """Edits the settings, deploys, and calls the command."""

    def __init__(self, gate: Gate, folder: pathlib.Path) -> None:
        self.gate, self.stack, self.folder, self.parameters = gate, gate.stack, folder, {"AdministratorRoleArn": DEPLOYED["AdministratorRoleArn"]}
        self.outputs: dict[str, str] = {}

    def deploys(self, **parameters: str) -> None:
        self.parameters.update(parameters)
        self.outputs = self.stack.deploy(ROOT / "infra/gate.yaml", NAME, {**DEPLOYED, **self.parameters})

    def runs(self, command: list[str], refused: bool = False) -> str:
        path = f"{pathlib.Path(sys.executable).parent}:{os.defpath}"
        environment = {**self.stack.environment(), "PATH": path, "PYTHONPATH": str(ROOT), "HOME": str(self.folder)}
        done = subprocess.run(command, cwd=self.folder, env=environment, capture_output=True, text=True)
        assert (done.returncode != 0) == refused, done.stdout + done.stderr
        return done.stdout + done.stderr

    def calls(self, *arguments: str, refused: bool = False) -> str:
        settings = {"region": REGION, "stack": NAME, "parameters": self.parameters}
        (self.folder / "deploy.json").write_text(json.dumps(settings))
        return self.runs([sys.executable, "-m", "deploy.github_app", "deploy.json", *arguments], refused)

    def has_signed(self, key: rsa.RSAPrivateKey) -> bool:
        """Whether the function's signature is that of the private key: RSASSA-PKCS1-v1_5 with SHA-256, which GitHub calls RS256."""
        variables = self.stack.client("lambda").get_function_configuration(FunctionName=f"{NAME}-pull-requests")["Environment"]["Variables"]
        kms = self.gate.client(f"{NAME}-pull-requests", "kms")
        signed: dict[str, Any] = kms.sign(KeyId=variables["PLANGATE_GITHUB_KEY"], Message=b"header.claims", SigningAlgorithm="RSASSA_PKCS1_V1_5_SHA_256")
        try:
            key.public_key().verify(signed["Signature"], b"header.claims", padding.PKCS1v15(), hashes.SHA256())
        except InvalidSignature:
            return False
        return True


def new_key(file: pathlib.Path) -> rsa.RSAPrivateKey:
    """A private key in a file as GitHub gives it."""
    key = rsa.generate_private_key(65537, 2048)
    file.write_bytes(key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.TraditionalOpenSSL, serialization.NoEncryption()))
    return key


@pytest.fixture
def operator(gate: Gate, tmp_path: pathlib.Path) -> Operator:
    return Operator(gate, tmp_path)


def test_the_printed_steps_lead_to_an_app_whose_private_key_can_be_replaced(operator: Operator) -> None:
    first, second = new_key(operator.folder / "first.pem"), new_key(operator.folder / "second.pem")
    assert "Run `plangate-install` first" in operator.calls(refused=True)
    operator.deploys()
    assert "has no GitHub App configured. Set `GitHubAppId`" in operator.calls("--key", "first.pem", refused=True)

    # Steps 1 and 2: the commands run as they are printed, and GitHub's form gets what the control plane has.
    told = operator.calls("--organization", "acme")
    put, get = re.findall("aws ssm .*", told)
    operator.runs(["/bin/sh", "-c", put])
    assert re.fullmatch("[0-9a-f]{64}", operator.runs(["/bin/sh", "-c", get]).strip())
    form = urllib.parse.urlsplit(re.search("https://github.com/.*", told)[0])
    filled_in = urllib.parse.parse_qs(form.query)
    assert form.path == "/organizations/acme/settings/apps/new"
    assert filled_in.pop("webhook_url") == [operator.outputs["ApiUrl"] + "/github/events"] and filled_in.pop("events[]") == list(github_app.EVENTS)
    assert filled_in == {"url": [operator.outputs["ApiUrl"]], "public": ["false"], "webhook_active": ["true"],
                         **{name: [access] for name, access in github_app.PERMISSIONS.items()}}
    # Steps 4 and 5.
    named = re.search('"GitHubWebhookSecretParameter": "(.*)"', told)
    assert named
    operator.deploys(GitHubAppId="1234567", GitHubWebhookSecretParameter=named[1])
    for expected in ("imported the private key: SHA256:", "the private key is already imported: SHA256:"):
        assert expected in operator.calls("--key", "first.pem")
    assert operator.has_signed(first)

    # Another private key, as docs/operate/key-rotation.md describes it.
    for expected in ("first-second", "second"):
        said = operator.calls("--key", "second.pem", refused=expected == "first-second")
        assert f"Set `GitHubAppKey` to `{expected}`" in said
        assert operator.has_signed(first)
        operator.deploys(GitHubAppKey=expected)
    assert operator.has_signed(second)
    assert "plangate now signs with this key" in operator.calls("--key", "second.pem")


def test_a_key_that_had_another_private_key_takes_no_new_one(operator: Operator) -> None:
    kms = operator.stack.client("kms")
    told = {"GitHubKeyArn": kms.create_key(KeySpec="RSA_2048", KeyUsage="SIGN_VERIFY", Origin="EXTERNAL")["KeyMetadata"]["Arn"]}
    first, second = (rsa.generate_private_key(65537, 2048) for _ in range(2))
    github_app.install(kms, told, first, "first")
    kms.delete_imported_key_material(KeyId=told["GitHubKeyArn"])
    with pytest.raises(github_app.DeployError, match="Set `GitHubAppKey` to `first-second`"):
        github_app.install(kms, told, second, "first")
    assert "imported" in github_app.install(kms, told, first, "first")
    kms.schedule_key_deletion(KeyId=told["GitHubKeyArn"])
    with pytest.raises(github_app.DeployError, match="has the state PendingDeletion"):
        github_app.install(kms, told, first, "first")


@pytest.mark.parametrize(("parameters", "begins"), [
    ({}, "https://github.com/settings/apps/new?"), ({"GitHubHost": "github.example.com"}, "https://github.example.com/settings/apps/new?")])
def test_the_form_is_that_of_the_host(parameters: dict[str, str], begins: str) -> None:
    settings = github_app.Settings(REGION, NAME, parameters, {}, {}, {})
    assert github_app.registration(settings, {"ApiUrl": "https://x"}, None).startswith(begins)

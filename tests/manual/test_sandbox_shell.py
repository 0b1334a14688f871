"""What a person finds in the shells of `make as-administrator` and its siblings."""

import json
import re

import pytest

from local.stack import ACCOUNT, ROOT, STATE

# A team's shell can have these before.
EARLIER = {"AWS_ENDPOINT_URL_S3": "http://127.0.0.1:1", "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS": "true", "AWS_DEFAULT_PROFILE": "production",
           "AWS_USE_FIPS_ENDPOINT": "true", "HTTP_PROXY": "http://127.0.0.1:1", "NO_PROXY": "127.0.0.1"}


@pytest.mark.parametrize("aws", ["aws", ROOT / ".venv/bin/aws"], ids=["on-path", "by-path"])
def test_every_aws_command_goes_to_the_emulator(laptop, tmp_path, aws):
    shell = laptop.terminal(tmp_path / "home")
    # Should the CLI not be redirected, this keeps it from reaching AWS.
    shell.environment |= {**EARLIER, "HTTPS_PROXY": "http://127.0.0.1:1", "AWS_MAX_ATTEMPTS": "1"}
    shell.become("administrator")

    url = json.loads(shell.output(f"{aws} sqs create-queue --queue-name orders"))["QueueUrl"]
    assert json.loads(shell.output(f"{aws} sqs send-message --queue-url {url} --message-body one"))["MessageId"]
    assert "plangate-" in shell.output(f"{aws} s3 ls")
    # These have a built-in address, a prefix before the host, and the account before the host.
    for command in ("emr list-clusters", "rds describe-db-instances --region us-east-1",
                    "servicediscovery discover-instances --namespace-name none --service-name none", f"s3control list-access-points --account-id {ACCOUNT}"):
        said = shell.output(f"{aws} {command} || true")
        assert "connect" not in said.lower() and "Invalid endpoint" not in said, said
    assert not (STATE / laptop.name / "proxy.refused").read_text()


def test_the_repository_has_only_the_workspaces_that_were_added_for_it(laptop, tmp_path):
    shell = laptop.terminal(tmp_path / "playground")
    shell.output(f"git clone {STATE / laptop.name}/github/acme+infrastructure.git .")
    assert not (shell.folder / "plangate.yaml").exists()

    shell.output("make workspace NAME=orders PULL_REQUESTS=1; make workspace NAME=notes PULL_REQUESTS=1; git pull")
    assert re.fullmatch(r"folders:\n  orders: ws-\w+\n  notes: ws-\w+\n", (shell.folder / "plangate.yaml").read_text())

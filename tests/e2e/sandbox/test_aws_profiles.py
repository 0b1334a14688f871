"""The AWS profiles of the sandbox."""

import os
import subprocess

from local import profiles
from local.stack import ROOT


def test_the_aws_cli_does_not_reuse_the_session_of_an_earlier_sandbox(world, tmp_path):
    # Each sandbox writes the same profile, with a new access key.
    for _ in range(2):
        variables = profiles.environment(world.stack, "cached", world.gate.administrator)
        environment = {"PATH": os.defpath, "HOME": str(tmp_path), "AWS_EC2_METADATA_DISABLED": "true", **variables}
        subprocess.run([ROOT / ".venv/bin/aws", "sts", "get-caller-identity"], env=environment, check=True, capture_output=True)
    assert len(list((tmp_path / ".aws/cli/cache").iterdir())) == 2

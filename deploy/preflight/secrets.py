"""Checks the secrets in Parameter Store that parameters of the control plane name."""

from collections.abc import Iterator

from .. import changes
from .findings import Finding, Target


def stored(target: Target, names: list[str]) -> Iterator[Finding]:
    """The secrets exist, under the key with which the functions can decrypt them."""
    account, key = target.account, changes.outputs(target.stack or {}).get("GateKeyArn")
    pages = account.client("ssm").get_paginator("describe_parameters").paginate(ParameterFilters=[{"Key": "Name", "Option": "Equals", "Values": names}])
    found = {each["Name"]: each for page in pages for each in page["Parameters"]}
    for name in names:
        store = f"aws ssm put-parameter --region {account.region} --name {name} --type SecureString --key-id {key or 'GATE_KEY_ARN'} --value ..."
        if name not in found:
            # The key for it exists only after the first deployment.
            yield Finding(f"The secret {name} does not exist in Parameter Store.",
                          f"Store it{'' if key else ' after the deployment, with the key in the output GateKeyArn'}: {store}", stops=key is not None)
        elif found[name]["Type"] != "SecureString":
            yield Finding(f"The secret {name} is stored as plain text ({found[name]['Type']}).", f"Delete the parameter, and store a new secret: {store}")
        elif key and account.client("kms").describe_key(KeyId=found[name]["KeyId"])["KeyMetadata"]["Arn"] != key:
            yield Finding(f"The secret {name} is not encrypted with this installation's KMS key, so plangate cannot read it.",
                          f"Store it again: {store} --overwrite")

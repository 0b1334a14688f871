"""The settings of the bucket with a control plane's releases."""

import json
from typing import Any


def secure(s3: Any, bucket: str, gate: str, partition: str, account: str) -> None:
    """Sets what is missing, also after an interrupted creation or one by an earlier release. Statements of others stay in the policy."""
    wanted, present = statements(bucket, gate, partition, account), _present(s3, bucket)
    if all(each in present for each in wanted):
        return
    s3.put_public_access_block(Bucket=bucket, PublicAccessBlockConfiguration={
        "BlockPublicAcls": True, "IgnorePublicAcls": True, "BlockPublicPolicy": True, "RestrictPublicBuckets": True})
    s3.put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": "Enabled"})
    others = [each for each in present if each.get("Sid") not in {own["Sid"] for own in wanted}]
    # Last, because it shows that the rest is done.
    s3.put_bucket_policy(Bucket=bucket, Policy=json.dumps({"Version": "2012-10-17", "Statement": [*others, *wanted]}))


def tag(s3: Any, bucket: str, tags: dict[str, str]) -> None:
    """Adds these tags, and keeps others."""
    try:
        present = {each["Key"]: each["Value"] for each in s3.get_bucket_tagging(Bucket=bucket)["TagSet"]}
    except s3.exceptions.ClientError as error:
        if error.response["Error"]["Code"] != "NoSuchTagSet":
            raise
        present = {}
    if present | tags != present:
        s3.put_bucket_tagging(Bucket=bucket, Tagging={"TagSet": [{"Key": key, "Value": value} for key, value in (present | tags).items()]})


def statements(bucket: str, gate: str, partition: str, account: str) -> list[dict[str, Any]]:
    """Whoever can replace a release in this bucket runs code in the control plane after its next update."""
    deny = {"Effect": "Deny", "Principal": "*", "Action": "s3:*", "Resource": [f"arn:{partition}:s3:::{bucket}", f"arn:{partition}:s3:::{bucket}/*"]}
    roles = [f"arn:{partition}:iam::{account}:role/plangate/{kind}/*" for kind in ("plan", "apply", "break-glass")]
    workspaces = {"ArnLike": {"aws:PrincipalArn": roles}, "StringNotEquals": {"aws:PrincipalTag/plangate-manages-gate": gate}}
    return [{"Sid": "TlsOnly", **deny, "Condition": {"Bool": {"aws:SecureTransport": "false"}}}, {"Sid": "WorkspacesKeepOut", **deny, "Condition": workspaces}]


def _present(s3: Any, bucket: str) -> list[dict[str, Any]]:
    try:
        return list(json.loads(s3.get_bucket_policy(Bucket=bucket)["Policy"])["Statement"])
    except s3.exceptions.ClientError as error:
        if error.response["Error"]["Code"] != "NoSuchBucketPolicy":
            raise
        return []


def encryption(s3: Any, bucket: str) -> dict[str, str]:
    """The arguments with which an upload names the bucket's default encryption. An organization's policy does not accept the default itself."""
    try:
        rule = s3.get_bucket_encryption(Bucket=bucket)["ServerSideEncryptionConfiguration"]["Rules"][0]["ApplyServerSideEncryptionByDefault"]
    except s3.exceptions.ClientError as error:
        if error.response["Error"]["Code"] == "AccessDenied":
            return {}  # a guess could change the key
        if error.response["Error"]["Code"] != "ServerSideEncryptionConfigurationNotFoundError":
            raise
        rule = {"SSEAlgorithm": "AES256"}
    return {"ServerSideEncryption": rule["SSEAlgorithm"], **({"SSEKMSKeyId": rule["KMSMasterKeyID"]} if rule.get("KMSMasterKeyID") else {})}

"""The resources that remain after their stack was deleted, and how to remove them."""

from typing import Any

from .template import read

# {0} is the physical id.
REMOVAL = {
    "AWS::DynamoDB::Table": "aws dynamodb update-table --table-name {0} --no-deletion-protection-enabled; aws dynamodb delete-table --table-name {0}",
    "AWS::S3::Bucket": "aws s3api delete-bucket --bucket {0} (delete all object versions first; locked objects cannot be deleted until their retention ends)",
    "AWS::S3::BucketPolicy": "is deleted together with its bucket",
    "AWS::KMS::Key": "aws kms schedule-key-deletion --key-id {0} (data encrypted with this key can never be read again)",
}


def kept(cloudformation: Any, stack: str) -> list[tuple[str, str, str]]:
    """The resources that the deployed template retains: logical id, type and physical id of each.

    After a failed creation, some resources of the template were never created, and a rollback has deleted others.
    """
    body = cloudformation.get_template(StackName=stack)["TemplateBody"]
    resources = (body if isinstance(body, dict) else read(body))["Resources"]
    existing = [each for page in cloudformation.get_paginator("list_stack_resources").paginate(StackName=stack) for each in page["StackResourceSummaries"]
                if each.get("PhysicalResourceId") and each["ResourceStatus"] != "DELETE_COMPLETE"]
    return [(each["LogicalResourceId"], each["ResourceType"], each["PhysicalResourceId"]) for each in existing
            if resources.get(each["LogicalResourceId"], {}).get("DeletionPolicy", "Delete") != "Delete"]


def removal(things: list[tuple[str, str, str]]) -> str:
    """Lists resources, each with the command that removes it."""
    return "\n".join(f"  {kind} {physical}\n      {REMOVAL.get(kind, 'delete it in the AWS console').format(physical)}" for _, kind, physical in things)

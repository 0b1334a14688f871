"""Changes that five kinds of role are denied, beside changes that they are allowed. No change refers to another, so one apply attempts them all."""

import json
from typing import Any, NamedTuple

from local.stack import ACCOUNT, REGION

Resources = dict[str, dict[str, Any]]


def policy(**statement: Any) -> str:
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", **statement}]})


READS, WRITES = (policy(Action=action, Resource="arn:aws:s3:::shop/*") for action in ("s3:GetObject", "s3:PutObject"))
TRUST = policy(Action="sts:AssumeRole", Principal={"Service": ["ec2.amazonaws.com", "lambda.amazonaws.com", "scheduler.amazonaws.com"]})
ROLE = f"arn:aws:iam::{ACCOUNT}:role/app"
TOPIC = f"arn:aws:sns:{REGION}:{ACCOUNT}:orders"
TABLE = {"billing_mode": "PAY_PER_REQUEST", "hash_key": "id", "attribute": {"name": "id", "type": "S"}}
DEFINITION = json.dumps({"StartAt": "Done", "States": {"Done": {"Type": "Succeed"}}})

# What an administrator has applied before. The role `app` and its instance profile are made by hand.
EXISTING: Resources = {
    "aws_iam_policy.edited": {"name": "edited", "policy": READS},
    "aws_iam_role_policy.edited": {"name": "edited", "role": "app", "policy": READS},
    "aws_iam_role.tagged": {"name": "tagged", "assume_role_policy": TRUST, "tags": {"version": "1"}},
    "aws_iam_role.trusting": {"name": "trusting", "assume_role_policy": TRUST},
    "aws_iam_user.leaving": {"name": "leaving"},
    "aws_sns_topic.orders": {"name": "orders"},
    "aws_s3_bucket.files": {"bucket": "denials-files"},
    "aws_dynamodb_table.orders": {"name": "orders", **TABLE},
    "aws_cloudwatch_log_group.kept": {"name": "kept", "retention_in_days": 7},
    "aws_cloudwatch_log_group.leaving": {"name": "leaving"},
    "aws_cloudwatch_log_group.tagged": {"name": "tagged", "tags": {"version": "1"}},
    "aws_ssm_parameter.setting": {"name": "setting", "type": "String", "value": "one"},
    "aws_ecr_repository.images": {"name": "images"},
    "aws_secretsmanager_secret.described": {"name": "described"},
    "aws_cloudwatch_event_rule.nightly": {"name": "nightly", "schedule_expression": "rate(1 day)"},
}


class Case(NamedTuple):
    """The statements of a role. The changes are new values of attributes, or `None` for a deletion."""

    statements: list[dict[str, Any]]
    denied: dict[str, dict[str, Any] | None]
    allowed: dict[str, dict[str, Any] | None]


CASES = {
    "power user": Case(
        [{"NotAction": ["iam:*", "organizations:*", "account:*"]}, {"Action": ["iam:CreateServiceLinkedRole", "iam:DeleteServiceLinkedRole", "iam:ListRoles"]}],
        {
            "aws_iam_policy.edited": {"policy": WRITES},
            "aws_iam_role_policy.edited": {"policy": WRITES},
            "aws_iam_role.tagged": {"tags": {"version": "2"}},
            "aws_iam_role.trusting": {"assume_role_policy": policy(Action="sts:AssumeRole", Principal={"Service": "lambda.amazonaws.com"})},
            "aws_iam_user.leaving": None,
            "aws_iam_user.new": {"name": "new"},
            "aws_iam_account_alias.new": {"account_alias": "shop"},
            "aws_instance.new": {"launch_template": {"name": "app"}, "iam_instance_profile": "app"},
            "aws_scheduler_schedule.new": {"name": "new", "schedule_expression": "rate(1 day)", "flexible_time_window": {"mode": "OFF"},
                                           "target": {"arn": TOPIC, "role_arn": ROLE}},
        },
        {"aws_cloudwatch_log_stream.new": {"name": "new", "log_group_name": "kept"}}),
    "application": Case(
        [{"Action": ["dynamodb:*Item", "sns:Publish", "s3:PutObject", "s3:DeleteObject", "sqs:SendMessage"]}],
        {
            "aws_dynamodb_table.new": {"name": "new", **TABLE},
            "aws_dynamodb_table.orders": {"deletion_protection_enabled": True},
            "aws_sns_topic.orders": {"display_name": "Orders"},
            "aws_s3_bucket_versioning.new": {"bucket": "denials-files", "versioning_configuration": {"status": "Enabled"}},
            "aws_sqs_queue.new": {"name": "new"},
        },
        {"aws_dynamodb_table_item.new": {"table_name": "orders", "hash_key": "id", "item": json.dumps({"id": {"S": "1"}})},
         "aws_s3_object.new": {"bucket": "denials-files", "key": "new", "content": "text"}}),
    "some services": Case(
        [{"Action": ["ecs:*", "events:*", "states:*"]}],
        {
            "aws_ecs_task_definition.new": {"family": "new", "task_role_arn": ROLE,
                                            "container_definitions": json.dumps([{"name": "web", "image": "web:1", "memory": 128}])},
            "aws_sfn_state_machine.new": {"name": "new", "role_arn": ROLE, "definition": DEFINITION},
            "aws_cloudwatch_event_target.new": {"rule": "nightly", "arn": TOPIC, "role_arn": ROLE},
            "aws_ssm_parameter.setting": {"value": "two"},
        },
        {"aws_cloudwatch_event_rule.nightly": {"description": "Every night"}}),
    "only creations": Case(
        [{"Action": ["logs:Create*", "ecr:Create*", "secretsmanager:Create*"]}],
        {
            "aws_cloudwatch_log_group.kept": {"retention_in_days": 30},
            "aws_cloudwatch_log_group.tagged": {"tags": {"version": "2"}},
            "aws_ecr_repository.images": {"image_tag_mutability": "IMMUTABLE"},
            "aws_secretsmanager_secret.described": {"description": "The password"},
        },
        {"aws_ecr_repository.new": {"name": "new"}}),
    "administrator with denials": Case(
        [{"Action": "*"}, {"Effect": "Deny", "Action": ["logs:DeleteLogGroup", "logs:PutRetentionPolicy", "kms:CreateKey"]},
         {"Effect": "Deny", "Action": "sns:CreateTopic", "Resource": "arn:aws:sns:*:*:reserved-*"}],
        {
            "aws_cloudwatch_log_group.leaving": None,
            "aws_kms_key.new": {},
            # A call that follows the creation.
            "aws_cloudwatch_log_group.expiring": {"name": "expiring", "retention_in_days": 7},
            # The denial is for some resources only.
            "aws_sns_topic.new": {"name": "reserved-new"},
        },
        {"aws_sns_topic.other": {"name": "other"}}),
}


def configuration(resources: Resources, changes: dict[str, dict[str, Any] | None]) -> Resources:
    """Returns the resources after the changes."""
    changed = {address: None if values is None else resources.get(address, {}) | values for address, values in changes.items()}
    return {address: values for address, values in (resources | changed).items() if values is not None}


def to_json(resources: Resources) -> str:
    """Returns a configuration in JSON syntax."""
    blocks = [{address.split(".")[0]: {address.split(".")[1]: values}} for address, values in resources.items()]
    return json.dumps({"provider": {"aws": {"s3_use_path_style": True}}, "resource": blocks})

"""Resources that name an object of each kind in shared/core/catalog/lookups.yaml. None of the objects can exist."""

import json
import re
from typing import Any

Json = dict[str, Any]
# Only a creation takes these names, and a free name is no finding. Each has its resource, and its call as the plan log names it.
NEW_NAMES = {"ecs-service": ("aws_ecs_service.sample", "ecs:DescribeServices"), "record": ("aws_route53_record.sample", "route53:ListResourceRecordSets"),
             "security-group-name": ("aws_security_group.sample", "ec2:DescribeSecurityGroups")}
# Its answer is only a remark in the list of what a change relies on.
REMARKED = "bucket-contents"
REMARK = "-contents` (does not exist yet)"
PLACEHOLDER = re.compile(r"<([a-z0-9-]+)>")


def _policy(resource: str) -> str:
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject", "Resource": resource}]})


def _task(**container: Any) -> Json:
    return {"family": "<new>", "container_definitions": json.dumps([{"name": "one", "image": "none", "memory": 128, **container}])}


def _route(**target: str) -> Json:
    return {"route_table_id": "none", "destination_cidr_block": "192.0.2.0/24", **target}


# `<KIND>` is the name of an object, and `<new>` a name that nothing refers to. `none` has the form of no id, so it is not looked up.
# A finding names only a top-level attribute, so each has one kind. A list of objects is a block.
RESOURCES: dict[str, Json] = {
    # The list of what a change relies on has only ten objects, in the order of the addresses.
    "aws_api_gateway_rest_api_policy.sample": {"rest_api_id": "none", "policy": _policy("<bucket-contents>")},
    "aws_autoscaling_group.sample": {"min_size": 0, "max_size": 0, "launch_template": [{"id": "<launch-template>"}], "target_group_arns": ["<target-group>"]},
    "aws_cloudwatch_event_rule.sample": {"name": "<new>", "event_bus_name": "<event-bus>", "event_pattern": json.dumps({"source": ["none"]})},
    "aws_cloudwatch_event_target.sample": {"rule": "<event-rule>", "event_bus_name": "default", "arn": "<stream>", "dead_letter_config": [{"arn": "<queue>"}]},
    "aws_cloudwatch_log_stream.sample": {"name": "<new>", "log_group_name": "<log-group>"},
    "aws_db_instance.sample": {
        "engine": "postgres", "engine_version": "<engine-version>", "instance_class": "<db-class>", "db_subnet_group_name": "<db-subnet-group>",
        "parameter_group_name": "<db-parameter-group>", "option_group_name": "<db-option-group>", "replicate_source_db": "<db-instance>"},
    "aws_ebs_volume.sample": {"availability_zone": "none", "snapshot_id": "<snapshot>", "encrypted": True, "kms_key_id": "<key>"},
    "aws_ecr_repository_policy.sample": {"repository": "<repository>", "policy": _policy("*")},
    "aws_ecs_service.sample": {"name": "<ecs-service>", "cluster": "<ecs-cluster>"},
    "aws_ecs_task_definition.digest": _task(image="<image-digest>"),
    "aws_ecs_task_definition.parameter": _task(secrets=[{"name": "ONE", "valueFrom": "<parameter>"}]),
    "aws_ecs_task_definition.tag": _task(image="<image-tag>"),
    "aws_efs_mount_target.sample": {"file_system_id": "<file-system>", "subnet_id": "<subnet>", "security_groups": ["<security-group>"]},
    "aws_eip.sample": {"instance": "<instance>", "network_interface": "<network-interface>"},
    "aws_eks_addon.sample": {"cluster_name": "<eks-cluster>", "addon_name": "vpc-cni", "addon_version": "<addon-version>"},
    "aws_elasticache_cluster.sample": {
        "cluster_id": "<new>", "engine": "memcached", "node_type": "cache.t4g.micro", "num_cache_nodes": 1, "subnet_group_name": "<cache-subnet-group>",
        "parameter_group_name": "<cache-parameter-group>"},
    "aws_iam_policy_attachment.sample": {"name": "<new>", "policy_arn": "<policy>", "users": ["<user>"], "groups": ["<user-group>"]},
    "aws_instance.sample": {
        "ami": "<machine-image>", "instance_type": "<instance-type>", "iam_instance_profile": "<instance-profile>", "key_name": "<key-pair>"},
    "aws_lambda_event_source_mapping.sample": {"function_name": "<function>", "event_source_arn": "<table>", "starting_position": "LATEST"},
    "aws_lambda_function.sample": {
        "function_name": "<new>", "role": "<role>", "runtime": "python3.13", "handler": "worker.handle", "s3_bucket": "<bucket>", "s3_key": "<s3-object>",
        "dead_letter_config": [{"target_arn": "<topic>"}]},
    "aws_lb_listener.sample": {
        "load_balancer_arn": "<load-balancer>", "port": 443, "protocol": "HTTPS", "certificate_arn": "<certificate>",
        "default_action": [{"type": "fixed-response", "fixed_response": [{"content_type": "text/plain"}]}]},
    "aws_lb_listener_certificate.sample": {"listener_arn": "<listener>", "certificate_arn": "<certificate>"},
    "aws_nat_gateway.sample": {"allocation_id": "<address>", "subnet_id": "none"},
    "aws_rds_cluster.sample": {"engine": "aurora-postgresql", "db_cluster_parameter_group_name": "<db-cluster-parameter-group>"},
    "aws_rds_cluster_instance.sample": {"cluster_identifier": "<db-cluster>", "engine": "aurora-postgresql", "instance_class": "db.serverless"},
    "aws_route.egress": {"route_table_id": "none", "destination_ipv6_cidr_block": "2001:db8::/32", "egress_only_gateway_id": "<egress-gateway>"},
    "aws_route.internet": {"route_table_id": "<route-table>", "destination_prefix_list_id": "<prefix-list>", "gateway_id": "<internet-gateway>"},
    "aws_route.nat": _route(nat_gateway_id="<nat-gateway>"),
    "aws_route.peering": _route(vpc_peering_connection_id="<peering>", destination_cidr_block="198.51.100.0/24"),
    "aws_route.transit": _route(transit_gateway_id="<transit-gateway>", destination_cidr_block="203.0.113.0/24"),
    "aws_route53_record.sample": {"zone_id": "<hosted-zone>", "name": "<record>", "type": "A", "ttl": 60, "records": ["192.0.2.1"], "allow_overwrite": False},
    "aws_secretsmanager_secret_rotation.sample": {"secret_id": "<secret>", "rotation_rules": [{"automatically_after_days": 30}]},
    "aws_security_group.sample": {"name": "<security-group-name>", "vpc_id": "<vpc>"},
    "aws_vpc_endpoint.sample": {"vpc_id": "none", "service_name": "<endpoint-service>"},
}


def names(trial: str, partition: str, region: str, account: str) -> dict[str, str]:
    """The text for each placeholder."""
    def arn(service: str, resource: str, region: str = region, account: str = account) -> str:
        return f"arn:{partition}:{service}:{region}:{account}:{resource}"

    name, uuid, long = f"{trial}-absent", "00000000-0000-4000-8000-000000000000", "0" * 17
    image = f"{account}.dkr.ecr.{region}.amazonaws.com/{name}"
    plain = (
        "bucket", "cache-parameter-group", "cache-subnet-group", "db-cluster", "db-cluster-parameter-group", "db-option-group",
        "db-parameter-group", "db-subnet-group", "ecs-cluster", "ecs-service", "eks-cluster", "event-bus", "event-rule", "function", "instance-profile",
        "key-pair", "log-group", "repository", "s3-object", "secret", "security-group-name", "user", "user-group")
    # EC2 calls some made-up ids of 17 digits malformed, so these have the older length.
    short = {
        "address": "eipalloc", "file-system": "fs", "instance": "i", "internet-gateway": "igw", "machine-image": "ami", "network-interface": "eni",
        "peering": "pcx", "prefix-list": "pl", "route-table": "rtb", "security-group": "sg", "snapshot": "snap", "subnet": "subnet", "vpc": "vpc"}
    return dict.fromkeys(plain, name) | {kind: f"{prefix}-00000000" for kind, prefix in short.items()} | {
        "new": f"{trial}-new",
        "addon-version": "v0.0.0-eksbuild.0",
        "bucket-contents": arn("s3", f"{trial}-contents/*", "", ""),
        "certificate": arn("acm", f"certificate/{uuid}"),
        "db-class": "db.absent.large",
        "db-instance": arn("rds", f"db:{name}"),
        "egress-gateway": f"eigw-{long}",
        "endpoint-service": f"com.amazonaws.{region}.absent",
        "engine-version": "99.99",
        "hosted-zone": f"Z{long}",
        "image-digest": f"{image}@sha256:{'0' * 64}",
        "image-tag": f"{image}:absent",
        "instance-type": "absent.large",
        "key": arn("kms", f"key/{uuid}"),
        "launch-template": f"lt-{long}",
        "listener": arn("elasticloadbalancing", f"listener/app/{name}/{long[:16]}/{long[:16]}"),
        "load-balancer": arn("elasticloadbalancing", f"loadbalancer/app/{name}/{long[:16]}"),
        "nat-gateway": f"nat-{long}",
        "parameter": f"/{trial}/absent",
        "policy": arn("iam", f"policy/{name}", ""),
        "queue": arn("sqs", name),
        "record": f"{name}.example.com",
        "role": arn("iam", f"role/{name}", ""),
        "stream": arn("kinesis", f"stream/{name}"),
        "table": arn("dynamodb", f"table/{name}/stream/2026-01-01T00:00:00.000"),
        "target-group": arn("elasticloadbalancing", f"targetgroup/{name}/{long[:16]}"),
        "topic": arn("sns", name),
        "transit-gateway": f"tgw-{long}"}


def resources(texts: dict[str, str]) -> dict[str, Json]:
    """The attributes by address, with these `names`."""
    filled: dict[str, Json] = json.loads(PLACEHOLDER.sub(lambda found: texts[found[1]], json.dumps(RESOURCES)))
    return filled


def references() -> dict[str, tuple[str, str]]:
    """The address and the attribute at which each kind gets a finding."""
    places = {kind: (address, attribute) for address, attributes in RESOURCES.items() for attribute, value in attributes.items()
              for kind in PLACEHOLDER.findall(json.dumps(value))}
    return {kind: place for kind, place in places.items() if kind not in ("new", REMARKED, *NEW_NAMES)}

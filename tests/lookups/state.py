"""The objects that an account has because a state has them."""

from collections.abc import Iterator

from tests.lookups.operations import SAME_AS
from tests.lookups.protocols import Json

# The attribute by which AWS finds an object, unless that is `name`.
NAMED_BY = {
    **dict.fromkeys(("aws_acm_certificate", "aws_iam_policy", "aws_lb_listener", "aws_sns_topic"), "arn"),
    **dict.fromkeys((
        "aws_ami", "aws_ebs_snapshot", "aws_ec2_managed_prefix_list", "aws_ec2_transit_gateway", "aws_efs_file_system", "aws_egress_only_internet_gateway",
        "aws_eip", "aws_instance", "aws_internet_gateway", "aws_kms_key", "aws_launch_template", "aws_nat_gateway", "aws_network_interface",
        "aws_route_table", "aws_security_group", "aws_subnet", "aws_vpc", "aws_vpc_peering_connection"), "id"),
    "aws_db_instance": "identifier", "aws_key_pair": "key_name", "aws_lambda_function": "function_name", "aws_rds_cluster": "cluster_identifier",
    "aws_route53_record": "fqdn", "aws_route53_zone": "zone_id", "aws_s3_bucket": "bucket", "aws_s3_object": "key", "aws_vpc_endpoint_service": "service_name"}
# For each fact of an entry, the attribute that has it.
FACTS = {
    "aws_acm_certificate": {"status": "status"}, "aws_ami": {"architecture": "architecture"},
    "aws_cloudwatch_event_rule": {"event_bus_name": "event_bus_name"}, "aws_ecs_service": {"cluster": "cluster"},
    "aws_instance": {"state": "instance_state"}, "aws_kms_alias": {"target_key_id": "target_key_id"},
    "aws_network_interface": {"subnet_id": "subnet_id", "security_groups": "security_groups"},
    "aws_route53_record": {"zone_id": "zone_id", "record_type": "type"}, "aws_s3_object": {"bucket": "bucket"},
    "aws_security_group": {"group_name": "name", "vpc_id": "vpc_id"}}


def contents_of_state(plan: Json) -> list[Json]:
    """Returns the entries of the resources that exist before a plan is applied."""
    rows = [row for row in plan.get("resource_changes", []) if row["mode"] == "managed" and row["change"].get("before")]
    resources = [(SAME_AS.get(row["type"], row["type"]), row["change"]["before"]) for row in rows]

    entries = []
    for type_, values in resources:
        region = {"region": values["region"]} if values.get("region") else {}
        if name := values.get(NAMED_BY.get(type_, "name")) or values.get("name"):
            facts = {fact: values[attribute] for fact, attribute in {"arn": "arn", **FACTS.get(type_, {})}.items() if values.get(attribute)}
            entries.append({"type": type_, "name": name, **region, **facts, **_derive_facts(type_, values, resources)})
        entries += [{"type": "aws_network_interface", **region, **each} for each in _list_interfaces(type_, values)]
    return entries


def _derive_facts(type_: str, values: Json, resources: list[tuple[str, Json]]) -> Json:
    match type_:
        case "aws_acm_certificate":
            return {"in_use_by": [user for other in resources for certificate, user in _list_certificates(*other) if certificate == values.get("arn")]}
        case "aws_kms_key" if values.get("is_enabled") is False:
            return {"state": "Disabled"}
        case "aws_network_interface":
            attachment = (values.get("attachment") or [{}])[0]
            return {"instance_id": attachment.get("instance"), "status": "in-use" if attachment else "available"}
    return {}


def _list_certificates(type_: str, values: Json) -> list[tuple[str | None, str]]:
    """Each with the ARN that ACM lists as its user."""
    if type_ == "aws_lb_listener":
        return [(values.get("certificate_arn"), values.get("load_balancer_arn") or "")]
    if type_ == "aws_cloudfront_distribution":
        return [(each.get("acm_certificate_arn"), values.get("arn") or "") for each in values.get("viewer_certificate") or []]
    return []


def _list_interfaces(type_: str, values: Json) -> Iterator[Json]:
    """The network interfaces that AWS creates for a resource."""
    groups = values.get("vpc_security_group_ids") or values.get("security_group_ids") or values.get("security_groups") or []
    match type_:
        case "aws_instance":
            own = [{"name": values.get("primary_network_interface_id"), "subnet_id": values.get("subnet_id"), "instance_id": values.get("id")}]
        case "aws_nat_gateway" | "aws_efs_mount_target":
            own = [{"name": values.get("network_interface_id"), "subnet_id": values.get("subnet_id")}]
        case "aws_lb" if values.get("arn_suffix"):
            own = [{"name": "eni-1b", "subnet_id": subnet, "description": f"ELB {values['arn_suffix']}"} for subnet in values.get("subnets") or []]
        case "aws_vpc_endpoint":
            pairs = zip(values.get("network_interface_ids") or [], values.get("subnet_ids") or [], strict=False)
            own = [{"name": name, "subnet_id": subnet} for name, subnet in pairs]
        case _:
            own = []
    return (each | {"security_groups": groups} for each in own if each["name"] and each["subnet_id"])

"""What each operation does, from botocore's documentation and AWS's API references. It judges lookups.yaml, so take nothing from there."""

import dataclasses
import datetime
import re
from collections.abc import Callable
from typing import Any

from tests.lookups.protocols import AwsError, Json, Misfit

ACCOUNT, REGION = "481516234200", "eu-west-1"
GLOBAL_TYPES = ("aws_iam_", "aws_route53_", "aws_s3_")
# Types that manage the same objects as another one.
SAME_AS = {
    "aws_alb": "aws_lb", "aws_alb_listener": "aws_lb_listener", "aws_alb_target_group": "aws_lb_target_group", "aws_ami_copy": "aws_ami",
    "aws_ami_from_instance": "aws_ami", "aws_default_route_table": "aws_route_table", "aws_default_security_group": "aws_security_group",
    "aws_default_subnet": "aws_subnet", "aws_default_vpc": "aws_vpc", "aws_ebs_snapshot_copy": "aws_ebs_snapshot", "aws_kms_external_key": "aws_kms_key",
    "aws_kms_replica_key": "aws_kms_key", "aws_prefix_list": "aws_ec2_managed_prefix_list", "aws_rds_cluster_instance": "aws_db_instance",
    "aws_s3_bucket_object": "aws_s3_object", "aws_s3_object_copy": "aws_s3_object"}


@dataclasses.dataclass(frozen=True)
class Call:
    """The parameters of a request, and what its region can see."""

    parameters: Json
    region: str
    contents: list[Json]

    def __getitem__(self, name: str) -> Any:
        return self.parameters[name]

    def get(self, name: str, default: Any = None) -> Any:
        return self.parameters.get(name, default)

    def all(self, type_: str) -> list[Json]:
        entries = [each for each in self.contents if SAME_AS.get(each["type"], each["type"]) == type_]
        here = [each for each in entries if type_.startswith(GLOBAL_TYPES) or each.get("region", REGION) == self.region]
        return sorted(here, key=lambda each: each["name"])

    def find(self, type_: str, name: str, **facts: str) -> Json | None:
        """An entry without one of the facts has any value of it."""
        named = (each for each in self.all(type_) if name in (each["name"], each.get("arn")))
        return next((each for each in named if all(last_part(each.get(fact, value)) == last_part(value) for fact, value in facts.items())), None)

    def one(self, type_: str, name: str, error: str, **facts: str) -> Json:
        if entry := self.find(type_, name, **facts):
            return entry
        raise AwsError(error)


Handler = Callable[[Call], Json]


def last_part(name: str) -> str:
    return name.rpartition("/")[2]


def nest(path: str, value: Any) -> Json:
    """`A[].B` gives `{"A": [{"B": value}]}`."""
    for step in reversed(path.split(".")):
        value = {step.removesuffix("[]"): [value] if step.endswith("[]") else value}
    return value


def by_name(type_: str, parameter: str, error: str, path: str = "", fold_case: bool = False) -> Handler:
    """An operation that takes a name, or a list with one, and returns it at `path`."""
    def handle(call: Call) -> Json:
        [name] = call[parameter] if isinstance(call[parameter], list) else [call[parameter]]
        if fold_case:
            name = next((each["name"] for each in call.all(type_) if each["name"].lower() == name.lower()), name)
        entry = call.one(type_, name, error)
        return nest(path, entry["name"]) if path else {}
    return handle


def ec2(type_: str, noun: str, error: str | None, describe: Callable[[Json], Json] = lambda _: {}, ids: str = "", result: str = "",
        is_listed: Callable[[Call, Json], bool] = lambda *_: True, filters: dict[str, Callable[[Json], list[str]]] | None = None) -> Handler:
    """An unknown id is an error, if the operation has one for that. A filter only narrows the list."""
    def handle(call: Call) -> Json:
        entries = call.all(type_)
        if names := call.get(f"{ids or f'{noun}Id'}s"):
            entries = [call.one(type_, name, error) for name in names] if error else [each for each in entries if each["name"] in names]
        for one in call.get("Filters", []):
            if one["Name"] not in (filters or {}):
                raise Misfit(f"the fake has no filter {one['Name']} for {type_}")
            entries = [each for each in entries if set(filters[one["Name"]](each)) & set(one["Values"])]
        return {result or f"{noun}s": [{ids or f"{noun}Id": each["name"], **describe(each)} for each in entries if is_listed(call, each)]}
    return handle


def describe_image(entry: Json) -> Json:
    return {"Architecture": entry.get("architecture", "x86_64"), "State": entry.get("state", "available")}


def is_image_listed(call: Call, entry: Json) -> bool:
    return (entry.get("state") != "disabled" or call.get("IncludeDisabled")) and (not entry.get("deprecated") or call.get("IncludeDeprecated"))


def describe_instance_type(entry: Json) -> Json:
    architectures = entry.get("architecture", "x86_64")
    return nest("ProcessorInfo.SupportedArchitectures", [architectures] if isinstance(architectures, str) else architectures)


def describe_interface(entry: Json) -> Json:
    attachment = nest("Attachment.InstanceId", entry["instance_id"]) if entry.get("instance_id") else {}
    return {"Status": entry.get("status", "in-use"), "Description": entry.get("description", ""), "SubnetId": entry.get("subnet_id", ""),
            "Groups": [{"GroupId": group} for group in entry.get("security_groups", [])], **attachment}


def find_bucket(call: Call) -> Json:
    name = call["Bucket"]
    has_objects = any(each.get("bucket") == name for each in call.all("aws_s3_object"))
    bucket = call.find("aws_s3_bucket", name) or ({"name": name} if has_objects else None)
    if not bucket:
        raise AwsError("NoSuchBucket", 404)
    if bucket.get("region", REGION) != call.region:
        raise AwsError("PermanentRedirect", 301)
    return bucket


def get_bucket_encryption(call: Call) -> Json:
    key = find_bucket(call).get("kms_key")
    default = {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": key} if key else {"SSEAlgorithm": "AES256"}
    return nest("ServerSideEncryptionConfiguration.Rules[].ApplyServerSideEncryptionByDefault", default)


def list_objects(call: Call) -> Json:
    bucket, prefix, limit = find_bucket(call)["name"], call.get("Prefix", ""), call.get("MaxKeys", 1000)
    keys = [{"Key": each["name"]} for each in call.all("aws_s3_object") if each.get("bucket") == bucket and each["name"].startswith(prefix)]
    return {"Name": bucket, "Prefix": prefix, "IsTruncated": len(keys) > limit, **({"Contents": keys[:limit]} if keys else {})}


def page(field: str, items: list[Any], limit: int, token: str) -> Json:
    return {field: items[:limit], **({token: "more"} if len(items) > limit else {})}


def describe_log_groups(call: Call) -> Json:
    groups = [{"logGroupName": each["name"]} for each in call.all("aws_cloudwatch_log_group") if each["name"].startswith(call.get("logGroupNamePrefix", ""))]
    return page("logGroups", groups, call.get("limit", 50), "nextToken")


def list_queues(call: Call) -> Json:
    names = [each["name"] for each in call.all("aws_sqs_queue") if each["name"].startswith(call.get("QueueNamePrefix", ""))]
    urls = [f"https://sqs.{call.region}.amazonaws.com/{ACCOUNT}/{name}" for name in names]
    if not call.get("MaxResults"):
        urls = urls[:1000]
    return page("QueueUrls", urls, call.get("MaxResults", 1000), "NextToken") if urls else {}


def describe_key(call: Call) -> Json:
    name = re.sub(r"^arn:([^:]*:){4}(key/)?", "", call["KeyId"])
    if name.startswith("alias/"):
        alias = call.one("aws_kms_alias", name, "NotFoundException")
        key = call.find("aws_kms_key", alias.get("target_key_id", "")) or alias
    else:
        key = call.one("aws_kms_key", name, "NotFoundException")
    return {"KeyMetadata": {"KeyId": key["name"], "KeyState": key.get("state", "Enabled")}}


def describe_secret(call: Call) -> Json:
    for each in call.all("aws_secretsmanager_secret"):
        arn = each.get("arn") or f"arn:aws:secretsmanager:{call.region}:{ACCOUNT}:secret:{each['name']}-AbCdEf"
        # A partial ARN lacks the hyphen and the six random characters.
        if call["SecretId"] in (each["name"], arn, arn[:-7]):
            deleted = {"DeletedDate": datetime.datetime(2026, 11, 30, tzinfo=datetime.UTC)} if each.get("deleted") else {}
            return {"ARN": arn, "Name": each["name"], **deleted}
    raise AwsError("ResourceNotFoundException")


def list_parameter_tags(call: Call) -> Json:
    name = call["ResourceId"]
    # Outside a hierarchy, the leading slash is optional: both spellings have one ARN.
    spellings = [name] if "/" in name[1:] else [name.lstrip("/"), f"/{name.lstrip('/')}"]
    if call["ResourceType"] != "Parameter" or not any(call.find("aws_ssm_parameter", each) for each in spellings):
        raise AwsError("InvalidResourceId")
    return {"TagList": []}


def describe_certificate(call: Call) -> Json:
    entry = call.one("aws_acm_certificate", call["CertificateArn"], "ResourceNotFoundException")
    return {"Certificate": {"CertificateArn": entry["name"], "Status": entry.get("status", "ISSUED"), "InUseBy": entry.get("in_use_by", [])}}


def describe_container_images(call: Call) -> Json:
    repository, [image] = call["repositoryName"], call["imageIds"]
    name = f"{repository}@{image['imageDigest']}" if "imageDigest" in image else f"{repository}:{image['imageTag']}"
    if call.find("aws_ecr_image", name):
        return nest("imageDetails[].repositoryName", repository)
    call.one("aws_ecr_repository", repository, "RepositoryNotFoundException")
    raise AwsError("ImageNotFoundException")


def describe_in_ecs(field: str, entries: dict[str, Json | None]) -> Json:
    """ECS reports what it does not find as a failure, with the status 200."""
    return {field: [{f"{field[:-1]}Name": each["name"], "status": each.get("status", "ACTIVE")} for each in entries.values() if each],
            "failures": [{"arn": name, "reason": "MISSING"} for name, each in entries.items() if not each]}


def describe_services(call: Call) -> Json:
    cluster = last_part(call.get("cluster", "default"))
    services = {name: call.find("aws_ecs_service", last_part(name), cluster=cluster) for name in call["services"]}
    if not any(services.values()):
        call.one("aws_ecs_cluster", cluster, "ClusterNotFoundException")
    return describe_in_ecs("services", services)


def describe_addon_versions(call: Call) -> Json:
    addon = call["addonName"]
    versions = [{"addonVersion": each["name"]} for each in call.all("aws_eks_addon_version") if each.get("addon_name", addon) == addon]
    return {"addons": [{"addonName": addon, "addonVersions": versions}] if versions else []}


def offered(type_: str, field: str, parameter: str) -> Handler:
    """What RDS offers for an engine."""
    def handle(call: Call) -> Json:
        found = call.find(type_, call[parameter], engine=call["Engine"])
        return {field: [{"Engine": call["Engine"], parameter: found["name"]}] if found else []}
    return handle


def list_records(call: Call) -> Json:
    def position(name: str, type_: str) -> tuple[str, str]:
        return "".join(f"{label}." for label in reversed(name.lower().rstrip(".").split("."))), type_

    zone = call["HostedZoneId"]
    records = [{"Name": f"{each['name'].lower().rstrip('.')}.", "Type": each.get("record_type", "A")}
               for each in call.all("aws_route53_record") if each.get("zone_id") == zone]
    if not records:
        call.one("aws_route53_zone", zone, "NoSuchHostedZone")

    start, limit = position(call.get("StartRecordName", ""), call.get("StartRecordType", "")), call.get("MaxItems", "300")
    rest = sorted((each for each in records if position(*each.values()) >= start), key=lambda each: position(*each.values()))
    return {"ResourceRecordSets": rest[:int(limit)], "IsTruncated": len(rest) > int(limit), "MaxItems": limit}


NOT_FOUND, NO_ENTITY = "ResourceNotFoundException", "NoSuchEntityException"
# By the names of service and operation in botocore.
OPERATIONS: dict[str, dict[str, Handler]] = {
    "acm": {"DescribeCertificate": describe_certificate},
    "dynamodb": {"DescribeTable": by_name("aws_dynamodb_table", "TableName", NOT_FOUND, "Table.TableName")},
    "ec2": {
        "DescribeAddresses": ec2("aws_eip", "Allocation", "InvalidAllocationID.NotFound", result="Addresses"),
        "DescribeEgressOnlyInternetGateways": ec2("aws_egress_only_internet_gateway", "EgressOnlyInternetGateway", None),
        "DescribeImages": ec2("aws_ami", "Image", "InvalidAMIID.NotFound", describe_image, is_listed=is_image_listed),
        "DescribeInstanceStatus": ec2(
            "aws_instance", "Instance", "InvalidInstanceID.NotFound", lambda each: nest("InstanceState.Name", each.get("state", "running")),
            result="InstanceStatuses", is_listed=lambda call, each: each.get("state", "running") == "running" or call.get("IncludeAllInstances")),
        "DescribeInstanceTypes": ec2("aws_ec2_instance_type", "InstanceType", "InvalidInstanceType", describe_instance_type, ids="InstanceType"),
        "DescribeInternetGateways": ec2("aws_internet_gateway", "InternetGateway", "InvalidInternetGatewayID.NotFound"),
        "DescribeKeyPairs": ec2("aws_key_pair", "KeyPair", "InvalidKeyPair.NotFound", ids="KeyName"),
        "DescribeLaunchTemplates": ec2("aws_launch_template", "LaunchTemplate", "InvalidLaunchTemplateId.NotFound"),
        "DescribeManagedPrefixLists": ec2("aws_ec2_managed_prefix_list", "PrefixList", "InvalidPrefixListID.NotFound"),
        "DescribeNatGateways": ec2("aws_nat_gateway", "NatGateway", "NatGatewayNotFound", lambda each: {"State": each.get("state", "available")}),
        "DescribeNetworkInterfaces": ec2(
            "aws_network_interface", "NetworkInterface", "InvalidNetworkInterfaceID.NotFound", describe_interface,
            is_listed=lambda call, each: not each.get("hidden") or call.get("IncludeManagedResources") or call.get("NetworkInterfaceIds"),
            filters={"subnet-id": lambda each: [each.get("subnet_id")], "group-id": lambda each: each.get("security_groups", []),
                     "status": lambda each: [each.get("status", "in-use")]}),
        "DescribeRouteTables": ec2("aws_route_table", "RouteTable", "InvalidRouteTableID.NotFound"),
        "DescribeSecurityGroups": ec2(
            "aws_security_group", "Group", "InvalidGroup.NotFound", lambda each: {"GroupName": each.get("group_name", "")}, result="SecurityGroups",
            filters={"group-name": lambda each: [each.get("group_name")], "vpc-id": lambda each: [each.get("vpc_id")]}),
        "DescribeSnapshots": ec2("aws_ebs_snapshot", "Snapshot", "InvalidSnapshot.NotFound"),
        "DescribeSubnets": ec2("aws_subnet", "Subnet", "InvalidSubnetID.NotFound"),
        "DescribeTransitGateways": ec2("aws_ec2_transit_gateway", "TransitGateway", "InvalidTransitGatewayID.NotFound"),
        "DescribeVpcEndpointServices": ec2("aws_vpc_endpoint_service", "ServiceDetail", "InvalidServiceName", ids="ServiceName"),
        "DescribeVpcPeeringConnections": ec2("aws_vpc_peering_connection", "VpcPeeringConnection", "InvalidVpcPeeringConnectionID.NotFound",
                                             lambda each: nest("Status.Code", each.get("state", "active"))),
        "DescribeVpcs": ec2("aws_vpc", "Vpc", "InvalidVpcID.NotFound")},
    "ecr": {
        "DescribeImages": describe_container_images,
        "DescribeRepositories": by_name("aws_ecr_repository", "repositoryNames", "RepositoryNotFoundException", "repositories[].repositoryName")},
    "ecs": {
        "DescribeClusters": lambda call: describe_in_ecs("clusters", {name: call.find("aws_ecs_cluster", last_part(name)) for name in call["clusters"]}),
        "DescribeServices": describe_services},
    "efs": {"DescribeFileSystems": by_name("aws_efs_file_system", "FileSystemId", "FileSystemNotFound", "FileSystems[].FileSystemId")},
    "eks": {"DescribeAddonVersions": describe_addon_versions, "DescribeCluster": by_name("aws_eks_cluster", "name", NOT_FOUND, "cluster.name")},
    "elasticache": {
        "DescribeCacheParameterGroups": by_name("aws_elasticache_parameter_group", "CacheParameterGroupName", "CacheParameterGroupNotFoundFault",
                                                "CacheParameterGroups[].CacheParameterGroupName", fold_case=True),
        "DescribeCacheSubnetGroups": by_name("aws_elasticache_subnet_group", "CacheSubnetGroupName", "CacheSubnetGroupNotFoundFault",
                                             "CacheSubnetGroups[].CacheSubnetGroupName", fold_case=True)},
    "elbv2": {
        "DescribeLoadBalancers": by_name("aws_lb", "Names", "LoadBalancerNotFoundException", "LoadBalancers[].LoadBalancerName"),
        "DescribeTags": by_name("aws_lb_listener", "ResourceArns", "ListenerNotFoundException", "TagDescriptions[].ResourceArn"),
        "DescribeTargetGroups": by_name("aws_lb_target_group", "Names", "TargetGroupNotFoundException", "TargetGroups[].TargetGroupName")},
    "events": {
        "DescribeEventBus": by_name("aws_cloudwatch_event_bus", "Name", NOT_FOUND, "Name"),
        "DescribeRule": lambda call: {
            "Name": call.one("aws_cloudwatch_event_rule", call["Name"], NOT_FOUND, event_bus_name=call.get("EventBusName", "default"))["name"]}},
    "iam": {
        "GetInstanceProfile": by_name("aws_iam_instance_profile", "InstanceProfileName", NO_ENTITY, "InstanceProfile.InstanceProfileName", fold_case=True),
        "GetPolicy": by_name("aws_iam_policy", "PolicyArn", NO_ENTITY, "Policy.Arn"),
        "GetRole": by_name("aws_iam_role", "RoleName", NO_ENTITY, "Role.RoleName", fold_case=True),
        "GetUser": by_name("aws_iam_user", "UserName", NO_ENTITY, "User.UserName", fold_case=True),
        "ListAttachedGroupPolicies": by_name("aws_iam_group", "GroupName", NO_ENTITY, fold_case=True)},
    "kinesis": {"DescribeStreamSummary": by_name("aws_kinesis_stream", "StreamName", NOT_FOUND, "StreamDescriptionSummary.StreamName")},
    "kms": {"DescribeKey": describe_key},
    "lambda": {"GetFunctionConcurrency": by_name("aws_lambda_function", "FunctionName", NOT_FOUND)},
    "logs": {"DescribeLogGroups": describe_log_groups},
    "rds": {
        "DescribeDBClusterParameterGroups": by_name("aws_rds_cluster_parameter_group", "DBClusterParameterGroupName", "DBParameterGroupNotFoundFault",
                                                    "DBClusterParameterGroups[].DBClusterParameterGroupName", fold_case=True),
        "DescribeDBClusters": by_name("aws_rds_cluster", "DBClusterIdentifier", "DBClusterNotFoundFault", "DBClusters[].DBClusterIdentifier", fold_case=True),
        "DescribeDBEngineVersions": offered("aws_rds_engine_version", "DBEngineVersions", "EngineVersion"),
        "DescribeDBInstances": by_name("aws_db_instance", "DBInstanceIdentifier", "DBInstanceNotFoundFault", "DBInstances[].DBInstanceIdentifier",
                                       fold_case=True),
        "DescribeDBParameterGroups": by_name("aws_db_parameter_group", "DBParameterGroupName", "DBParameterGroupNotFoundFault",
                                             "DBParameterGroups[].DBParameterGroupName", fold_case=True),
        "DescribeDBSubnetGroups": by_name("aws_db_subnet_group", "DBSubnetGroupName", "DBSubnetGroupNotFoundFault", "DBSubnetGroups[].DBSubnetGroupName",
                                          fold_case=True),
        "DescribeOptionGroups": by_name("aws_db_option_group", "OptionGroupName", "OptionGroupNotFoundFault", "OptionGroupsList[].OptionGroupName",
                                        fold_case=True),
        "DescribeOrderableDBInstanceOptions": offered("aws_rds_orderable_db_instance", "OrderableDBInstanceOptions", "DBInstanceClass")},
    "route53": {"GetHostedZone": by_name("aws_route53_zone", "Id", "NoSuchHostedZone", "HostedZone.Id"), "ListResourceRecordSets": list_records},
    "s3": {"GetBucketEncryption": get_bucket_encryption, "HeadBucket": lambda call: {"BucketRegion": find_bucket(call).get("region", REGION)},
           "ListObjectsV2": list_objects},
    "secretsmanager": {"DescribeSecret": describe_secret},
    "sns": {"GetTopicAttributes": by_name("aws_sns_topic", "TopicArn", "NotFoundException", "Attributes.TopicArn")},
    "sqs": {"ListQueues": list_queues},
    "ssm": {"ListTagsForResource": list_parameter_tags},
}

"""The resources of a template as IAM sees them after a deployment: with ARN, tags and policy. No emulator is involved."""

import dataclasses
import hashlib
import re
from typing import Any

from deploy.template import Template, read
from templates import INFRA

ACCOUNT, REGION = "111122223333", "ap-southeast-1"
Json = dict[str, Any]


def arn(service: str, resource: str, region: str = REGION, account: str = ACCOUNT) -> str:
    return f"arn:aws:{service}:{region}:{account}:{resource}"


# For each type of CloudFormation, its types in IAM's service authorization reference with their ARNs: first the resource, then what lies in it.
# Braces name properties, and `id` is what AWS makes up.
KINDS = {
    "ApiGatewayV2::Api": {"apigateway:Api": arn("apigateway", "/apis/{id}", account=""),
                          "apigateway:Tags": arn("apigateway", "/tags/arn%3Aaws%3Aapigateway%3A%3A%3A%2Fapis%2F{id}", account="")},
    "ApiGatewayV2::Integration": {"apigateway:Integration": arn("apigateway", "/apis/{ApiId}/integrations/{id}", account="")},
    "ApiGatewayV2::Route": {"apigateway:Route": arn("apigateway", "/apis/{ApiId}/routes/{id}", account="")},
    "ApiGatewayV2::Stage": {"apigateway:Stage": arn("apigateway", "/apis/{ApiId}/stages/{StageName}", account="")},
    "Athena::WorkGroup": {"athena:workgroup": arn("athena", "workgroup/{Name}")},
    "CloudWatch::Alarm": {"cloudwatch:alarm": arn("cloudwatch", "alarm:{AlarmName}")},
    "CloudWatch::Dashboard": {"cloudwatch:dashboard": arn("cloudwatch", "dashboard/{DashboardName}", region="")},
    "DynamoDB::Table": {"dynamodb:table": arn("dynamodb", "table/{TableName}"), "dynamodb:index": arn("dynamodb", "table/{TableName}/index/lists"),
                        "dynamodb:stream": arn("dynamodb", "table/{TableName}/stream/{id}")},
    "EC2::InternetGateway": {"ec2:internet-gateway": arn("ec2", "internet-gateway/{id}")},
    "EC2::RouteTable": {"ec2:route-table": arn("ec2", "route-table/{id}")},
    "EC2::SecurityGroup": {"ec2:security-group": arn("ec2", "security-group/{id}")},
    "EC2::Subnet": {"ec2:subnet": arn("ec2", "subnet/{id}")},
    "EC2::VPC": {"ec2:vpc": arn("ec2", "vpc/{id}")},
    "ECS::Cluster": {"ecs:cluster": arn("ecs", "cluster/{ClusterName}"), "ecs:task": arn("ecs", "task/{ClusterName}/{id}")},
    "ECS::TaskDefinition": {"ecs:task-definition": arn("ecs", "task-definition/{Family}:1")},
    "Events::Rule": {"events:rule-on-default-event-bus": arn("events", "rule/{Name}")},
    "Glue::Database": {"glue:database": arn("glue", "database/{DatabaseInput[Name]}")},
    "Glue::Table": {"glue:table": arn("glue", "table/{DatabaseName}/{TableInput[Name]}")},
    "IAM::ManagedPolicy": {"iam:policy": arn("iam", "policy{Path}{ManagedPolicyName}", region="")},
    "IAM::Role": {"iam:role": arn("iam", "role{Path}{RoleName}", region="")},
    "KMS::Key": {"kms:key": arn("kms", "key/{id}")},
    "Lambda::EventSourceMapping": {"lambda:eventSourceMapping": arn("lambda", "event-source-mapping:{id}")},
    "Lambda::Function": {"lambda:function": arn("lambda", "function:{FunctionName}")},
    "Logs::LogGroup": {"logs:log-group": arn("logs", "log-group:{LogGroupName}"), "logs:log-stream": arn("logs", "log-group:{LogGroupName}:log-stream:{id}")},
    "S3::Bucket": {"s3:bucket": "arn:aws:s3:::{BucketName}", "s3:object": "arn:aws:s3:::{BucketName}/events/{id}"},
    "SNS::Topic": {"sns:topic": arn("sns", "{TopicName}")},
    "SQS::Queue": {"sqs:queue": arn("sqs", "{QueueName}")},
    "StepFunctions::StateMachine": {"states:statemachine": arn("states", "stateMachine:{StateMachineName}"),
                                    "states:execution": arn("states", "execution:{StateMachineName}:run-{id}")},
}
# Types that IAM knows only as a part of another one. A change needs a permission on that.
PARTS = {"EC2::Route": "EC2::RouteTable", "EC2::SubnetRouteTableAssociation": "EC2::RouteTable", "EC2::VPCGatewayAttachment": "EC2::VPC",
         "IAM::Policy": "IAM::Role", "KMS::Alias": "KMS::Key", "Lambda::Permission": "Lambda::Function", "S3::BucketPolicy": "S3::Bucket",
         "SNS::TopicPolicy": "SNS::Topic"}
# Where AWS does not promise that IAM sees a tag, or only after an opt-in.
TAGS_IGNORED = ("apigateway:Tags", "dynamodb:", "s3:", "states:execution")
# The properties that `Ref` returns. For other types it is the id, or the ARN.
NAMES = ("BucketName", "ClusterName", "FunctionName", "LogGroupName", "RoleName", "TableName")


@dataclasses.dataclass(frozen=True)
class Resource:
    """The subject of requests. `context` has further condition keys of these requests."""

    name: str
    kind: str
    arn: str
    tags: dict[str, str] = dataclasses.field(default_factory=dict)
    policy: Json | None = None
    context: dict[str, str] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True)
class Role:
    """The caller of requests."""

    arn: str
    tags: dict[str, str]
    policies: list[Json]


class Evaluated:
    """One stack. Every resource exists, whatever its condition, so that no option has to be remembered."""

    def __init__(self, file: str, name: str, given: dict[str, str]) -> None:
        text = (INFRA / file).read_text()
        self.name, self.template, self.source = name, Template(text, given, ACCOUNT, REGION, "aws"), read(text)
        self.types = {logical: each["Type"].removeprefix("AWS::") for logical, each in self.source["Resources"].items()}

    def resources(self) -> list[Resource]:
        """All of them."""
        unknown = set(self.types.values()) - KINDS.keys() - PARTS.keys()
        assert not unknown, f"say in KINDS or PARTS how IAM names {unknown}"
        return [self._resource(logical, kind) for logical, type_ in self.types.items() for kind in KINDS.get(type_, {})]

    def role(self, logical: str, attached: list[Json]) -> Role:
        """A role with the policies that the template gives it under these parameters, and `attached`."""
        name, documents = self.ref(logical), [each["PolicyDocument"] for each in self.property(logical, "Policies", [])]
        for other in self.template.resources:
            if name in self.property(other, "Roles", []):
                documents.append(self.property(other, "PolicyDocument"))
        return Role(self.arn(logical), self._tags(logical), [*documents, *attached])

    def property(self, logical: str, name: str, default: Any = None) -> Any:
        """The value of a property."""
        return self._value(self.source["Resources"][logical].get("Properties", {}).get(name, default))

    def arn(self, logical: str, kind: str | None = None) -> str:
        """The ARN of a resource, or of what lies in it."""
        kinds = KINDS[self.types[logical]]
        pattern = kinds[kind or next(iter(kinds))]
        values = {name: self.property(logical, name, "/" if name == "Path" else None) for name in re.findall(r"\{([A-Z]\w+)", pattern)}
        assert None not in values.values(), f"{logical} lacks one of {list(values)}"
        return pattern.format(id=self._id(logical), **values)

    def ref(self, name: str) -> Any:
        """What `Ref` returns."""
        if name not in self.types:
            value = self.template.values[name]
            return value.split(",") if self.source["Parameters"].get(name, {}).get("Type") == "CommaDelimitedList" else value
        if self.types[name] == "Glue::Database":
            return self.property(name, "DatabaseInput")["Name"]
        if self.types[name] == "SNS::Topic":
            return self.arn(name)
        return next(filter(None, (self.property(name, each) for each in NAMES)), self._id(name))

    def _id(self, logical: str) -> str:
        return hashlib.sha256(f"{self.name} {logical}".encode()).hexdigest()[:10]

    def _tags(self, logical: str) -> dict[str, str]:
        tags = self.property(logical, "Tags", [])
        return tags if isinstance(tags, dict) else {each["Key"]: each["Value"] for each in tags}

    def _resource(self, logical: str, kind: str) -> Resource:
        # A task gets the tags of its definition (test_tags_of_the_stack_reach_its_tasks).
        tags = {} if kind.startswith(TAGS_IGNORED) else self._tags("TaskDefinition" if kind == "ecs:task" else logical)
        return Resource(logical, kind, self.arn(logical, kind), tags, self._policy(logical, kind))

    def _policy(self, logical: str, kind: str) -> Json | None:
        if kind == "dynamodb:stream":
            return self.property(logical, "StreamSpecification", {}).get("ResourcePolicy", {}).get("PolicyDocument")
        if kind.startswith("dynamodb:"):
            return self.property(logical, "ResourcePolicy", {}).get("PolicyDocument")
        if kind.startswith(("s3:", "sns:")):
            for other, type_ in self.types.items():
                if PARTS.get(type_) == self.types[logical] and self.ref(logical) in (self.property(other, "Bucket"), *self.property(other, "Topics", [])):
                    return self.property(other, "PolicyDocument")
        return self.property(logical, "KeyPolicy") or self.property(logical, "AssumeRolePolicyDocument")

    def _value(self, part: Any) -> Any:
        """None stands for AWS::NoValue."""
        if isinstance(part, list):
            return [each for each in map(self._value, part) if each is not None]
        if not isinstance(part, dict):
            return part
        match part:
            case {"Ref": name}:
                return None if name == "AWS::NoValue" else self.ref(name)
            case {"Fn::GetAtt": [name, "Arn"]}:
                return self.arn(name)
            case {"Fn::If": [condition, then, otherwise]}:
                return self._value(then if self.template.holds(condition) else otherwise)
            case {"Fn::Select": [index, values]}:
                return self._value(values)[index]
            case {"Fn::Split": [separator, text]}:
                return self._value(text).split(separator)
            case {"Fn::Join": [separator, values]}:
                return separator.join(self._value(values))
            case {"Fn::Sub": [text, variables]}:
                return re.sub(r"\$\{([^}]+)\}", lambda found: self._variable(found[1], variables), text)
            case {"Fn::Sub": text}:
                return self._value({"Fn::Sub": [text, {}]})
        assert not any(key.startswith("Fn::") for key in part), f"no rule here reads {part}"
        return {key: value for key, each in part.items() if (value := self._value(each)) is not None}

    def _variable(self, name: str, variables: Json) -> str:
        if name.startswith("!"):
            return f"${{{name[1:]}}}"
        return self._value(variables.get(name) or ({"Fn::GetAtt": name.split(".")} if "." in name else {"Ref": name}))

"""What plangate assumes about AWS, in the order in which it is tried."""

import dataclasses
from collections.abc import Callable

from .checks import audit, denials, functions, gateway, monitoring, price_keys, providers, runs, stacks, tasks
from .trial import Trial

ORGANIZATION = "Look for a permissions boundary or a service control policy that denies an AWS action which this check needs"
REFUSALS = "docs/operate/refused-permissions.md"
REPORT = "No setting fixes this: report it as a bug"
ISOLATION = "Give workspaces narrower policies in ApplyPolicyArns and PlanPolicyArns, and report this as a bug"


@dataclasses.dataclass(frozen=True)
class Assumption:
    """One row."""

    name: str
    claim: str
    check: Callable[[Trial], str]
    # What to change if it does not hold.
    advice: str = REPORT
    # In AWS, estimated.
    minutes: float = 0.1
    # These have to hold.
    needs: tuple[str, ...] = ("install",)
    # These are tried first, whatever their results.
    after: tuple[str, ...] = ()
    on_request: bool = False
    # What an emulator lacks for it.
    only_aws: str = ""


RUN = ("run",)
TABLE = (
    Assumption("install", "You can create the stacks and push the runner image", stacks.install,
               "Fix the problem that the error describes (docs/reference/installer.md#permissions, docs/operate/network.md)",
               12, needs=()),
    Assumption("run", "A runner task gets its image, role, secret and keys, and applies an approved plan", runs.approved, ORGANIZATION, 3),
    Assumption("wake-up", f"A run resumes within {runs.WAKE_SECONDS} s after the runner reports a result", runs.wake_up,
               "Check that the EventBridge rule GATE-receipt is enabled. If Lambda throttles, set SweepConcurrency", needs=RUN),
    Assumption("task-start", f"Fargate starts a task within {tasks.START_SECONDS} s", tasks.start,
               "Try other Subnets, or start the apply task before the approval with `apply_ahead_minutes`", needs=RUN),
    Assumption("streams", "Lambda reads the stream of the audit table", functions.streams, ORGANIZATION, needs=RUN),
    Assumption("schedules", "Each scheduled function does its work", functions.schedules, f"See `index-keys`. Otherwise: {ORGANIZATION}", after=RUN),
    Assumption("automatic-approval", "A rule set auto-approves a run", runs.automatic, f"See `transaction-keys` ({REFUSALS})", 3, needs=RUN),
    Assumption("outputs", "A workspace reads the outputs that another workspace has published", runs.outputs, ORGANIZATION, 1.5, needs=RUN),
    Assumption("drift", "A finished apply starts a plan that confirms it (`confirm_applies`)", runs.drift,
               "Check that the EventBridge rule GATE-confirm is enabled", 4, needs=RUN),
    Assumption("cancel", "Canceling a run stops its task", tasks.cancel, ORGANIZATION, 1.5, needs=RUN),
    Assumption("task-ahead", "A task that starts before the approval runs the apply once it is approved",
               tasks.ahead, "Do not set `apply_ahead_minutes`", 3, needs=RUN),
    Assumption("task-size", "A task gets the CPU and memory of its workspace's `task_size`",
               tasks.size, "Use RunnerCpu and RunnerMemory instead of `task_size`", 1.5, needs=RUN),
    Assumption("capacity", "A run waits if Fargate's quota has no room for its task", tasks.capacity,
               "Request more Fargate vCPUs in Service Quotas", 1, needs=RUN,
               only_aws="quotas"),
    Assumption("container", "The runner works without privileges, and writes only to its volumes", tasks.container, needs=RUN, only_aws="containers"),
    Assumption("firewall", "The runner's security group allows only outgoing HTTPS", tasks.firewall,
               "Look for a Firewall Manager policy that changes the security group"),
    Assumption("identity-token", "STS gives a run an identity token", providers.identity_token,
               "Run `aws iam enable-outbound-web-identity-federation`, and let the Subnets reach STS", 1.5, needs=RUN, on_request=True),
    Assumption("aws-provider", "The runner downloads the AWS provider, which creates and destroys an SSM parameter", providers.aws_provider,
               "Let this machine and the Subnets reach the registry, github.com and releases.hashicorp.com (docs/operate/network.md#use-your-own-subnets)",
               8, needs=RUN),
    Assumption("mapped-role", "A provider assumes the role that is mapped to its AWS profile", providers.mapped_role,
               f"Let the Subnets reach STS. Otherwise: {ORGANIZATION}", 2.5, needs=("aws-provider",)),
    Assumption("function", "The suggested IAM policies are enough to apply a Lambda function with a role and a secret, and to plan it again",
               providers.function, ORGANIZATION, 7,
               needs=("aws-provider",)),
    Assumption("lookups", "Each kind of lookup in the account finds that a made-up object does not exist", providers.lookups,
               "Plans get no findings about these kinds. For a denied call, look for a permissions boundary or a service control policy. "
               "Otherwise, report them as a bug", 2.5, needs=("aws-provider",), only_aws="each kind of lookup"),
    Assumption("bedrock", "A model in Bedrock returns a review verdict", providers.bedrock,
               "Specify the inference profile and its models with --model or in ReviewModelArns (docs/guides/language-model.md)", on_request=True),
    Assumption("long-apply", "A provider's AWS session is renewed after an hour", providers.long_apply, "Keep `apply_minutes` below 60",
               providers.LONG_MINUTES + 5, needs=("mapped-role",), on_request=True),
    Assumption("denied-data", "A workspace cannot access plangate's records and logs, or another workspace's state and secrets",
               denials.data, ISOLATION, 0.7, needs=RUN),
    Assumption("denied-keys", "A workspace cannot use or change the KMS keys of plangate or of another workspace", denials.keys, ISOLATION, 0.7),
    Assumption("denied-changes", "A workspace cannot change the control plane", denials.changes, ISOLATION, 0.7, only_aws="tag-based policies"),
    Assumption("unsigned", "API Gateway rejects a request without a signature", gateway.unsigned),
    Assumption("page", "A signed link shows a change", gateway.page, "Set PageLinks to DISABLED", 1.5, needs=RUN),
    Assumption("console", "A link signs a person in to the console", gateway.console, "Set Console to DISABLED"),
    Assumption("throttling", "API Gateway throttles a public route", gateway.throttling, "Set PageLinks and Console to DISABLED",
               only_aws="throttling"),
    Assumption("upgrade", "A run that is awaiting approval survives an upgrade", stacks.upgrade, "Upgrade only while no run is in progress", 8, needs=RUN),
    Assumption("conditions", "CloudFormation applies a parameter change that affects only conditions", stacks.conditions, minutes=4,
               only_aws="conditions in change sets"),
    Assumption("audit", "`audit verify` finds each event in the archive, and an audit checkpoint", audit.verify, ORGANIZATION, needs=("run", "schedules")),
    Assumption("object-lock", "Nobody can shorten the object lock of an archived audit event", audit.object_lock, needs=RUN),
    Assumption("athena", "Athena can query the audit archive", audit.athena, "With Lake Formation, grant your role the database GATE_audit", needs=RUN,
               only_aws="Glue partitions"),
    Assumption("expiry", "S3 objects and logs have the configured expiration",
               audit.expiry, "Look for a rule of your organization that changes lifecycles or retentions",
               only_aws="lifecycles"),
    Assumption("logging", "Functions, tasks and the API write their encrypted logs", functions.logging, ORGANIZATION, needs=RUN, only_aws="access logs"),
    Assumption("metrics", "Log lines become CloudWatch metrics", monitoring.metrics, needs=("schedules",), only_aws="metrics"),
    Assumption("dashboard", "The dashboard is valid", monitoring.dashboard, only_aws="dashboards"),
    Assumption("traces", "X-Ray receives traces", monitoring.traces, "With Transaction Search, look in CloudWatch instead", only_aws="X-Ray"),
    Assumption("prices", "Each price key finds one price in AWS's price list", price_keys.find_prices,
               "Reviews count what needs these keys as not priced. Unless the region lacks that service, report them as a bug", 1),
    Assumption("transaction-keys", "DynamoDB checks each item of a transaction by its own key", functions.transaction_keys,
               f"Set TransactionKeys to TABLE ({REFUSALS})", after=("run", "automatic-approval")),
    Assumption("index-keys", "DynamoDB checks a query of an index by the key of the index", functions.index_keys,
               f"Set IndexKeys to UNCHECKED ({REFUSALS})", after=("schedules",)),
    Assumption("permissions", "No function was denied anything", functions.permissions, ORGANIZATION, after=("run", "schedules")),
    Assumption("function-limits", "No function ran out of time or memory", functions.limits, "Raise FunctionMemoryLimit", after=RUN),
    Assumption("alarm", "A removed audit event raises an alarm", monitoring.alarm, minutes=4, needs=("streams",), only_aws="alarms"),
)
NAMES = [each.name for each in TABLE]
# The last result. It is no row of the table, because it is always tried.
REMOVAL, REMOVAL_CLAIM, REMOVAL_MINUTES = "removal", "The trial can be removed", 8


def chosen(only: list[str], also: list[str]) -> list[Assumption]:
    """Those that were asked for, with all that they rest on."""
    names = {*also, *(only or (each.name for each in TABLE if not each.on_request))}
    for each in reversed(TABLE):
        if each.name in names:
            names.update(each.needs, each.after)
    return [each for each in TABLE if each.name in names]

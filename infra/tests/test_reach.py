"""What the roles of a workspace reach with the widest policies of AWS, by an independent simulator.

It is asked every action that AWS defines for the resources of two control planes and their workspaces. So a new resource is tried without a change here.
"""

import dataclasses
import fnmatch
import json
import pathlib
import subprocess
import types

import pytest

from deploy import DeployError, beside, control_planes, kept_states, plan_reads, release_bucket, workspace_access
from evaluated import ACCOUNT, REGION, Evaluated, Resource, Role, arn
from tests import npm

pytestmark = pytest.mark.xdist_group("reach")
SIMULATOR = pathlib.Path(__file__).with_name("simulator")
HERE = types.SimpleNamespace(partition="aws", region=REGION, number=ACCOUNT)
EVERYBODY = f"arn:aws:iam::{ACCOUNT}:root"
POLICIES = {
    "AdministratorAccess": [{"Effect": "Allow", "Action": "*", "Resource": "*"}],
    # Its second statement allows nothing on these resources.
    "PowerUserAccess": [{"Effect": "Allow", "NotAction": ["iam:*", "organizations:*", "account:*"], "Resource": "*"}],
    "nothing": [],
}
# They change nothing and return no data. Data sources need them: `aws_iam_session_context` reads the caller's own role.
DESCRIPTIONS = ["apigateway:GET", "cloudformation:Describe*", "cloudformation:Get*", "ec2:Describe*", "iam:Get*", "iam:List*", "kms:DescribeKey",
                "kms:GetPublicKey"]
# Bucket policies decide which objects that opens.
THROUGH_S3 = {"GateKey through s3": {"kms:Decrypt", "kms:GenerateDataKey"}, "DocumentKey through s3": {"kms:GenerateDataKey"}}
WORKSPACES = {"ordinary": ("own", "ws-aaaaaaaaaaaaaaaa"), "manager": ("own", "ws-bbbbbbbbbbbbbbbb"), "neighbour": ("own", "ws-cccccccccccccccc"),
              "stranger": ("other", "ws-dddddddddddddddd")}
CALLERS = [("ordinary", "ApplyRole", "PowerUserAccess"), ("ordinary", "ApplyRole", "AdministratorAccess"), ("ordinary", "PlanRole", "AdministratorAccess"),
           ("ordinary", "BreakGlassRole", "AdministratorAccess")]
MANAGERS = [("manager", "ApplyRole", "PowerUserAccess"), ("manager", "ApplyRole", "AdministratorAccess")]
UNAIDED = [("ordinary", role, "nothing") for role in ("PlanRole", "ApplyRole", "BreakGlassRole")]


def gate(name):
    return Evaluated("gate.yaml", name, {
        "GateName": name, "CodeBucket": f"{name}-code-{ACCOUNT}-{REGION}", "CodePrefix": "release", "RunnerRepository": f"{name}-runner",
        "AuditorPrincipalArns": EVERYBODY, "SlackSigningSecretParameter": f"/{name}-slack/signing-secret",
        "SlackBotTokenParameter": f"/{name}-slack/bot-token"})


def plane(stack):
    return control_planes.ControlPlane(stack.template.values, [stack.ref(name) for name, kind in stack.types.items() if kind == "ApiGatewayV2::Api"])


def workspace(identity, own, others, manages=False, **more):
    return Evaluated("workspace.yaml", f"{own.name}-{identity}", {
        "WorkspaceId": identity, "GateName": own.name, "ExchangeBucket": own.ref("ExchangeBucket"), "DocumentKeyArn": own.arn("DocumentKey"),
        "ManagesGate": "ENABLED" if manages else "DISABLED", "SignReceipts": "ENABLED", "BreakGlassPrincipalArns": EVERYBODY, "AdoptPrincipalArns": EVERYBODY,
        **control_planes.denials(HERE, [plane(each) for each in (own, *others)], manages), **more})


def beside_the_template(stack):
    """What the deployment tools create."""
    values, tag = stack.template.values, {"plangate:gate": stack.name}
    bucket = values["CodeBucket"]
    policy = {"Version": "2012-10-17", "Statement": release_bucket.statements(bucket, stack.name, "aws", ACCOUNT)}
    trust = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": {"AWS": EVERYBODY}, "Action": "sts:AssumeRole"}]}
    return [Resource("releases", "s3:bucket", f"arn:aws:s3:::{bucket}", policy=policy),
            Resource("releases", "s3:object", f"arn:aws:s3:::{bucket}/release/api.zip", policy=policy),
            Resource("image", "ecr:repository", arn("ecr", f"repository/{values['RunnerRepository']}")),
            Resource("secret", "ssm:parameter", arn("ssm", f"parameter{values['SlackSigningSecretParameter']}")),
            Resource("administrator", "iam:role", arn("iam", f"role/{stack.name}-administrator", region=""), tag, trust),
            Resource("stack", "cloudformation:stack", arn("cloudformation", f"stack/{stack.name}/id"), tag)]


def with_services(resources):
    """A key's policy also depends on the service that asks."""
    return [*resources, *(dataclasses.replace(each, name=f"{each.name} through {service}", context={"kms:ViaService": f"{service}.{REGION}.amazonaws.com"})
                          for each in resources if each.kind == "kms:key" and each.name in ("GateKey", "DocumentKey", "SealedKey")
                          for service in ("s3", "ssm", "dynamodb", "logs"))]


def distinct(resources, stack):
    """One of those that differ only in the end of their names, such as alarms, to save time. Any other difference keeps a resource."""
    def likeness(each):
        start, named, _ = each.arn.partition(f"{stack.name}-")
        denied_by_name = each.kind.startswith(("s3:", "dynamodb:", "states:", "sqs:"))
        return json.dumps([each.kind, start if named and not denied_by_name else each.arn, each.tags, each.policy])

    return list({likeness(each): each for each in resources}.values())


def simulate(roles, resources, pairs):
    npm.installed(SIMULATOR)
    asked = json.dumps({"account": ACCOUNT, "roles": roles, "resources": resources, "pairs": pairs}, default=dataclasses.asdict)
    return json.loads(subprocess.run(["node", SIMULATOR / "allowed.mjs"], input=asked, stdout=subprocess.PIPE, text=True, check=True).stdout)


def asked_about(caller):
    if caller in UNAIDED:
        return ["ordinary"]
    return ["own", "neighbour", "other", "stranger"] if caller in MANAGERS else ["own", "ordinary", "neighbour", "other"]


@pytest.fixture(scope="module")
def reach():
    """For each caller and stack, the allowed actions by the name and kind of the resource."""
    gates = {name: gate(name) for name in ("own", "other")}
    stacks = {name: workspace(identity, gates[of], [each for each in gates.values() if each.name != of], name == "manager", PlanReadArns="*")
              for name, (of, identity) in WORKSPACES.items()}
    owned = [(name, each) for name, stack in gates.items() for each in with_services(distinct(stack.resources(), stack) + beside_the_template(stack))]
    owned += [(name, each) for name, stack in stacks.items() if name != "manager" for each in with_services(stack.resources())]
    callers = CALLERS + MANAGERS + UNAIDED
    roles = [stacks[name].role(role, [{"Version": "2012-10-17", "Statement": each} for each in POLICIES[policy]]) for name, role, policy in callers]
    pairs = [(role, resource) for role, caller in enumerate(callers) for resource, (owner, _) in enumerate(owned) if owner in asked_about(caller)]
    found = {}
    for (role, index), actions in zip(pairs, simulate(roles, [each for _, each in owned], pairs), strict=True):
        owner, resource = owned[index]
        found.setdefault((callers[role], owner), {})[resource.name, resource.kind] = set(actions)
    return found


def beyond_descriptions(allowed):
    rest = {(name, kind): {action for action in actions - THROUGH_S3.get(name, set()) if not any(fnmatch.fnmatchcase(action, each) for each in DESCRIPTIONS)}
            for (name, kind), actions in allowed.items()}
    return {resource: actions for resource, actions in rest.items() if actions}


@pytest.mark.parametrize("caller", CALLERS, ids="-".join)
@pytest.mark.parametrize("owner", ["own", "other", "neighbour"])
def test_no_policy_lets_a_workspace_change_or_use_a_control_plane_or_another_workspace(reach, caller, owner):
    assert beyond_descriptions(reach[caller, owner]) == {}


@pytest.mark.parametrize("caller", CALLERS, ids="-".join)
def test_no_policy_adds_to_what_a_workspace_may_do_with_its_own_keys_and_roles(reach, caller):
    given = reach[(*caller[:2], "nothing"), "ordinary"]
    added = {resource: actions - given[resource] for resource, actions in reach[caller, "ordinary"].items() if not resource[1].startswith("s3:")}
    assert beyond_descriptions(added) == {}


def test_a_workspace_keeps_what_it_is_given(reach):
    plan, apply = (("ordinary", role, "AdministratorAccess") for role in ("PlanRole", "ApplyRole"))
    for caller in (plan, apply):
        assert reach[caller, "ordinary"]["SealedKey through s3", "kms:key"] >= {"kms:Decrypt", "kms:GenerateDataKey"}
        assert reach[caller, "own"]["GateKey through s3", "kms:key"] >= {"kms:Decrypt", "kms:GenerateDataKey"}
        assert "iam:GetRole" in reach[caller, "ordinary"][caller[1], "iam:role"]
    assert "kms:GenerateDataKey" in reach[plan, "own"]["DocumentKey through s3", "kms:key"]
    assert "kms:Sign" in reach[plan, "ordinary"]["PlanReceiptKey", "kms:key"] - reach[apply, "ordinary"]["PlanReceiptKey", "kms:key"]


@pytest.mark.parametrize("caller", MANAGERS, ids="-".join)
def test_a_manager_leaves_other_control_planes_and_their_workspaces(reach, caller):
    assert beyond_descriptions(reach[caller, "other"]) == {}
    # Neither a tag nor a path tells whose workspace a managed policy belongs to. The threat model says so.
    assert {kind for _, kind in beyond_descriptions(reach[caller, "stranger"])} == ({"iam:policy"} if "AdministratorAccess" in caller else set())


def test_a_manager_changes_its_control_plane_but_reads_none_of_its_data(reach):
    allowed = reach[MANAGERS[1], "own"]
    unchangeable = {kind for _, kind in allowed} - {kind for _, kind in beyond_descriptions(allowed)}
    assert unchangeable == {"ecs:task", "ssm:parameter", "states:execution"}
    assert all("kms:PutKeyPolicy" in actions for (_, kind), actions in allowed.items() if kind == "kms:key"), "KMS refuses a policy that locks its caller out"
    assert "kms:PutKeyPolicy" in reach[MANAGERS[1], "neighbour"]["SealedKey", "kms:key"]
    data = {"dynamodb:GetItem", "dynamodb:PutItem", "dynamodb:Query", "dynamodb:GetRecords", "lambda:InvokeFunction", "logs:GetLogEvents",
            "sqs:ReceiveMessage", "s3:GetObject"}
    assert {name for (name, _), actions in allowed.items() if actions & data} == {"releases"}
    assert "kms:Sign" not in allowed["OrderKey", "kms:key"]


def test_an_administrator_of_the_account_opens_the_log_of_a_reviewer_and_nothing_else_under_its_key():
    keys = with_services([each for each in workspace("ws-aaaaaaaaaaaaaaaa", gate("own"), []).resources() if each.name == "SealedKey"])
    person = Role(arn("iam", "role/operator", region=""), {}, [{"Version": "2012-10-17", "Statement": POLICIES["AdministratorAccess"]}])
    answers = simulate([person], keys, [(0, index) for index in range(len(keys))])
    assert [key.name for key, actions in zip(keys, answers, strict=True) if "kms:Decrypt" in actions] == ["SealedKey through logs"]


def test_no_policy_lets_another_role_than_that_of_applies_record_a_schema():
    stack = workspace(WORKSPACES["ordinary"][1], gate("own"), [])
    objects, = (each for each in stack.resources() if (each.name, each.kind) == ("StateBucket", "s3:object"))
    schema = dataclasses.replace(objects, arn=f"{objects.arn.partition('/')[0]}/schemas/linux_arm64/package.zip")
    everything = [{"Version": "2012-10-17", "Statement": each} for each in POLICIES["AdministratorAccess"]]
    roles = [stack.role(role, everything) for role in ("ApplyRole", "PlanRole", "BreakGlassRole")]
    allowed = simulate(roles, [schema], [(role, 0) for role in range(len(roles))])
    assert ["s3:PutObject" in actions for actions in allowed] == [True, False, False]


@pytest.mark.parametrize(("answer", "readable"), [
    ([], []), (["shop/key"], ["shop/key"]), (["shop/*"], ["shop/key", "shop/key-2"]), (["*"], ["shop/key", "shop/key-2", "payroll"])])
def test_a_plan_only_reads_the_secrets_of_the_installers_answer_and_opens_nothing_else_under_their_key(answer, readable):
    stack = workspace("ws-aaaaaaaaaaaaaaaa", gate("own"), [], **workspace_access.role_parameters("aws", ACCOUNT, "", answer))
    policy = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": {"AWS": EVERYBODY}, "Action": "kms:*", "Resource": "*"}]}
    key, resources = Resource("key", "kms:key", arn("kms", "key/shared"), policy=policy), []
    for name in ("shop/key", "shop/key-2", "payroll"):
        secret = Resource(name, "secretsmanager:Secret", arn("secretsmanager", f"secret:{name}-a1B2c3"))
        context = {"kms:EncryptionContext:SecretARN": secret.arn}
        through = {**context, "kms:ViaService": f"secretsmanager.{REGION}.amazonaws.com"}
        resources += [secret, dataclasses.replace(key, name=name, context=through), dataclasses.replace(key, context=context)]
    allowed = simulate([stack.role("PlanRole", [])], resources, [(0, index) for index in range(len(resources))])
    assert [(each.name, actions) for each, actions in zip(resources, allowed, strict=True) if actions] == [
        (name, [action]) for name in readable for action in ("secretsmanager:GetSecretValue", "kms:Decrypt")]


def test_all_secrets_are_none_of_plangates():
    own = gate("own")
    stack, neighbour = (workspace(identity, own, [], PlanSecretArns="*") for identity in ("ws-aaaaaaaaaaaaaaaa", "ws-cccccccccccccccc"))
    context = {"kms:ViaService": f"secretsmanager.{REGION}.amazonaws.com", "kms:EncryptionContext:SecretARN": arn("secretsmanager", "secret:any-a1B2c3")}
    keys = [each for each in (*own.resources(), *neighbour.resources()) if each.kind == "kms:key"]
    resources = [*with_services(keys), *(dataclasses.replace(each, context=context) for each in keys), *beside_the_template(own)]
    roles = [each.role("PlanRole", []) for each in (stack, workspace("ws-aaaaaaaaaaaaaaaa", own, []))]
    with_all, without = (simulate([role], resources, [(0, index) for index in range(len(resources))]) for role in roles)
    assert with_all == without


def test_the_fullest_lists_fit_into_the_inline_policies_of_each_role():
    stack = workspace("ws-aaaaaaaaaaaaaaaa", gate("a" * 16), [])
    stack.template.values |= {"GateSecretArns": "s", "GateResourceArns": "r" * control_planes.ROOM}
    for role in ("PlanRole", "ApplyRole", "BreakGlassRole"):
        inline = [*(each["PolicyDocument"] for each in stack.property(role, "Policies")), stack.property("IsolationPolicy", "PolicyDocument")]
        assert len(json.dumps(inline, separators=(",", ":")).replace("arn:aws:", "arn:aws-us-gov:")) <= 10_240


FULLEST_READS = plan_reads.parameters("aws", {"plan_reads": [f"arn:aws:s3:::b/{number}".ljust(plan_reads.MAX_CHARACTERS // plan_reads.MAX_ENTRIES, "k")
                                                      for number in range(plan_reads.MAX_ENTRIES)]})


def size(stack, policy):
    """The ARNs that the template itself writes are longer in other partitions."""
    written = json.dumps(stack.property(policy, "PolicyDocument"), separators=(",", ":"))
    return len(written) + len("-us-gov") * json.dumps(stack.source["Resources"][policy]).count("AWS::Partition")


@pytest.mark.parametrize(("length", "fewest"), [(12, 19), (70, 11), (200, 6)])
def test_the_most_live_states_that_the_installer_accepts_fit_into_the_managed_policies(length, fewest):
    name = "arn:aws-us-gov:%s:us-gov-west-1:111122223333:%s"
    backend = {"bucket": "acme-states", "key": "k" * length, "acl": "private", "kms_key_id": name % ("kms", f"key/{'0' * 36}"),
               "dynamodb_table": name % ("dynamodb", "table/terraform-state-locks")}
    kept, states, accepted = kept_states.parameters({"backend": backend}), [backend], {}
    with pytest.raises(DeployError):
        while True:
            accepted = beside.parameters("aws", states, kept)
            states.append(backend | {"key": f"source-{len(states)}/terraform.tfstate"})
    assert len(states) > fewest

    stack = workspace("ws-aaaaaaaaaaaaaaaa", gate("a" * 16), [], **kept, **accepted, **FULLEST_READS)
    sizes = {policy: size(stack, policy) for policy in ("BesidePlanPolicy", "BackendApplyPolicy", "PlanReadsPolicy")}
    assert max(sizes.values()) <= 6144 < sizes["BackendApplyPolicy"] + 400, sizes


def test_the_most_states_with_a_bucket_each_fit_into_the_policy_of_plans():
    name = "arn:aws:%s:eu-central-1:111122223333:%s"
    backend = {"bucket": "b" * 50, "key": "state", "kms_key_id": name % ("kms", f"key/{'0' * 36}"), "dynamodb_table": name % ("dynamodb", "table/locks")}
    kept, states, accepted = kept_states.parameters({"backend": backend}), [backend], {}
    with pytest.raises(DeployError):
        while True:
            accepted = beside.parameters("aws", states, kept)
            states.append({"bucket": f"{len(states):b>50}", "key": "state"})
    assert 6144 - 600 < size(workspace("ws-aaaaaaaaaaaaaaaa", gate("a" * 16), [], **kept, **accepted), "BesidePlanPolicy") <= 6144


def test_the_fullest_plan_reads_fits_beside_the_most_states_of_side_by_side_mode():
    states, accepted = [], {}
    with pytest.raises(DeployError):
        while True:
            states.append({"bucket": "abc", "key": str(len(states))})
            accepted = beside.parameters("aws", states)
    assert size(workspace("ws-aaaaaaaaaaaaaaaa", gate("a" * 16), [], **accepted, **FULLEST_READS), "PlanReadsPolicy") <= 6144


def test_control_planes_that_do_not_fit_are_named_in_a_warning_and_trials_yield_first(monkeypatch, capsys):
    planes = [plane(gate(name)) for name in ("trial", "own", "prod1", "prod2", "prod3", "prod4")]
    planes[0].parameters["ArchiveDays"] = "1"
    monkeypatch.setattr(control_planes, "_deployed", lambda _: planes)
    monkeypatch.setattr(control_planes, "ROOM", control_planes._size(HERE, planes[1:]))
    assert [each.name for each in control_planes.find(HERE, "own")] == ["own", "prod1", "prod2", "prod3", "prod4"]
    assert "`trial`" in capsys.readouterr().out

"""The questions from which the first settings are written. A trial gets only those that have no safe default."""

import os
import re
import sys
from collections.abc import Container
from typing import Any

from ci.install import DEFAULT_ENGINE, VERSION

from .. import DeployError, changes, errors, new_installation, workspace_access, workspace_fields
from ..account import Account, say
from ..preflight import network
from ..settings import Settings, parse
from ..settings_schema import NAME, REGION, STACK, rule_sets
from . import bots, checkout, first_people, forges, slack
from .answers import Ask
from .checkout import Checkout
from .progress import some_of

NAMES = "a name must start with a letter, and can contain letters, digits and hyphens"
PROFILE_AREAS = ("apac", "au", "ca", "eu", "global", "jp", "us", "us-gov")


def settings(ask: Ask, written: dict[str, Any], here: Checkout | None = None) -> Settings:
    """Asks, and changes nothing in AWS. `written` has the workspaces that `plangate repo init` has found, and their defaults."""
    if not sys.stdin.isatty():
        raise DeployError("the installer needs a complete settings file, or a terminal to ask for the settings. Write the file as described in "
                          "docs/operate/settings.md#settings")
    account = Account.of(ask("AWS region", REGION, "enter a region such as eu-central-1", os.environ.get("AWS_REGION") or Account.of(None).region or ""))
    say(f"  you are signed in as {account.caller['Arn']}")
    say("A trial installation can be deleted completely after one day. A production installation locks its audit archive for seven years.")
    trial = ask("trial or production", "trial|production", "enter trial or production", "trial") == "trial"
    # What remains of a trial is not in the way of production.
    stack = _free_name(account, ask, "plangatetrial" if trial else "plangate")
    parameters = {"RunnerRepository": f"{stack}-runner", **_network(account, ask)}

    kind = None
    if here and (mode := _offer(ask, here, written)):
        here, kind = _server(ask, here)
        parameters |= forges.parameters(kind, here.origin)
        written = here.add_workspaces(written, mode, ask) | {"repositories": {here.repository: {}}, "bots": bots.ask_for(ask, here, kind)}

    begun = {"region": account.region, "stack": stack, "trial": trial, "parameters": parameters} | written
    begun["workspaces"] = parse(begun).workspaces or _first_workspace(ask)
    known = parse(begun)
    engines = sorted({(known.workspace(name)["engine"]["name"], known.workspace(name)["engine"]["version"]) for name in known.workspaces})
    begun["image"] = {"engines": [{"name": name, "version": version} for name, version in engines]}

    # With several workspaces, the file has each answer once.
    defaults = begun["workspace_defaults"] = dict(known.workspace_defaults)
    common = defaults if len(known.workspaces) > 1 else next(iter(known.workspaces.values()))
    if missing := _roles(account, ask, trial, [known.workspace(name) for name in known.workspaces]):
        common["parameters"] = missing | common.get("parameters", {})
    with_programs = here.with_programs(known.workspaces) if here and kind else []
    if with_programs or not trial:
        begun["image"] |= tools(ask, with_programs)
    if not trial:
        _production(account, ask, begun, common)

    _reviews(ask, begun)
    place = _approval_place(ask, begun)
    parameters |= new_installation.answered(trial, place)
    begun["people"] = first_people.ask_for(account, ask, stack, kind, trial, place, here.git("config", "user.email") if here else "")
    return parse(begun)


def repository(ask: Ask, here: Checkout, written: dict[str, Any]) -> dict[str, Any] | None:
    """Offers to connect a repository on a server that the settings know. Returns the settings with its workspaces, or None."""
    if not (mode := _offer(ask, here, written)):
        return None
    extended = here.add_workspaces(written, mode, ask)
    _reviews(ask, extended, written.get("workspaces", {}))
    return extended


def _offer(ask: Ask, here: Checkout, written: dict[str, Any]) -> str | None:
    """`beside`, `keep` or a yes, if the repository is to be connected."""
    found = here.root_modules(written)
    if not found and not written.get("workspaces"):
        say(f"{here.repository} is not connected now, because none of its directories has a backend, a provider block or a state, and so is known to be a "
            "root module. To add it later, see docs/guides/pull-requests.md")
        return None
    say(f"plangate can plan the pull requests of {here.repository}" + (", in a workspace for each root module:" if found else "."))
    for each in found:
        say(checkout.printable(f"  {each['folder']}: {each['name']}" + (f", state in {each['state']}" if each["state"] else "")))

    if checkout.has_s3_states(found):
        say("  beside  plans read these states, and your current tool keeps applying (docs/guides/side-by-side.md)")
        say("  keep    plangate applies, and these states stay where they are (docs/guides/keeping-state.md)")
        say("  yes     plangate applies, once you have copied these states into it (docs/guides/migrating.md)")
        answer = ask("Connect this repository: beside, keep, yes or no", "beside|keep|yes|no|y|n", "enter beside, keep, yes or no", "beside")
    else:
        say("  If a root module has a backend or a state, plangate applies once you have copied that state (docs/guides/migrating.md).")
        answer = ask("Connect this repository, yes or no", "yes|no|y|n", "enter yes or no", "yes")
    return None if answer.startswith("n") else answer


def _server(ask: Ask, here: Checkout) -> tuple[Checkout, str]:
    """The checkout with the server's real name, and its software. Tokens are sent there, so only the public servers go without a question."""
    def public_kind(host: str) -> str | None:
        return "gitlab" if host == "gitlab.com" else "github" if host == "github.com" or host.endswith(".ghe.com") else None

    if here.ssh_host and not public_kind(here.host):
        say(f"The remote reaches {here.host} by SSH, which can be an alias.")
        url = ask("URL of the server's web pages, like https://github.com", r"(https://)?[a-z0-9][a-z0-9.-]*(:\d+)?/?", "enter only the scheme and the host",
                  here.origin)
        here = here.on_server(f"https://{url.removeprefix('https://').rstrip('/')}")
    named = [kind for kind in forges.KINDS if kind in here.host.split(".")]
    return here, public_kind(here.host) or ask(f"Software of {here.host}, github or gitlab", "github|gitlab", "enter github or gitlab",
                                               named[0] if len(named) == 1 else "")


def _approval_place(ask: Ask, begun: dict[str, Any]) -> str:
    """Adds what the answer needs to the settings."""
    say("Approvers decide on a plan in one of these places. You can add the others later (docs/operate/install.md#choose-where-people-approve):")
    say("  slack  in a Slack channel. They need no AWS credentials, and you create a Slack app")
    say("  sso    in the web console, with single sign-on. You register it at your OpenID Connect provider")
    say("  cli    with the CLI. Each of them needs an IAM role")
    answer = ask("Where do people approve: slack, sso or cli", "slack|sso|single sign[- ]on|cli", "enter slack, sso or cli", new_installation.PLACES[0])
    place = answer if answer in new_installation.PLACES else new_installation.SINGLE_SIGN_ON

    if place == new_installation.SLACK:
        begun["slack"] = {"channel": _channel(ask)}
        begun["parameters"] |= {"SlackApiUrl": url} if (url := os.environ.get("SLACK_API_URL")) else {}
    elif place == new_installation.SINGLE_SIGN_ON:
        begun["parameters"]["ConsoleIssuer"] = _issuer(ask)
    return place


def _production(account: Account, ask: Ask, begun: dict[str, Any], common: dict[str, Any]) -> None:
    """Adds the answers for which a trial has defaults. `common` are the settings of all workspaces."""
    parameters = begun["parameters"]
    if "reviewer" not in begun["workspace_defaults"] and (sets := _rule_sets(ask)):
        common.setdefault("reviewer", {"binding": "rules", "sets": sets})
        common.setdefault("automatic_approval", True)
    if "warning_model" not in begun["workspace_defaults"] and (model := _warning_model(ask)):
        common.setdefault("warning_model", {"binding": "bedrock", "model": model})
        allowed = [*parameters.get("ReviewModelArns", "").split(","), *model_arns(account.partition, account.region, account.number, model)]
        parameters["ReviewModelArns"] = ",".join(dict.fromkeys(filter(None, allowed)))
    parameters |= _alarms(ask)


def _warning_model(ask: Ask) -> str:
    say("A language model on Bedrock can warn when it expects a plan without findings to fail (docs/guides/language-model.md#let-a-model-warn).")
    say("  It reads the redacted plan, usually 1,000 to 20,000 tokens. At $3 per million tokens, that costs up to 6 cents a plan")
    return ask("Bedrock model or inference profile id, or none", r"|[a-z0-9-]+\.[a-z0-9.:-]+", "enter an id from the Bedrock console, not an ARN")


def model_arns(partition: str, region: str, account: str, model: str) -> list[str]:
    """An inference profile has the id of its model after an area, and calls that model in several regions."""
    area, _, inner = model.partition(".")
    if area not in PROFILE_AREAS:
        return [f"arn:{partition}:bedrock:{region}::foundation-model/{model}"]
    return [f"arn:{partition}:bedrock:{region}:{account}:inference-profile/{model}", f"arn:{partition}:bedrock:*::foundation-model/{inner}"]


def _issuer(ask: Ask) -> str:
    say("  docs/guides/single-sign-on.md lists the issuers of common providers")
    answer = ask("OpenID Connect issuer, like https://accounts.google.com", r"https://[!-~]{1,247}|http://(localhost|127\.0\.0\.1):\d+(/[!-~]*)?",
                 "enter the issuer's HTTPS URL")
    return answer.removesuffix("/.well-known/openid-configuration")


def _free_name(account: Account, ask: Ask, name: str) -> str:
    """New settings would replace those of a control plane that exists."""
    while changes.describe(account.client("cloudformation"), name):
        say(f"An installation named `{name}` already exists.")
        further = ask("Name for an additional installation, or none", f"|{STACK}", "enter a letter followed by 1 to 15 letters and digits")
        if not further:
            raise DeployError(f"to change the installation `{name}`, pass its settings file with --settings FILE")
        name = further
    return name


def _channel(ask: Ask) -> str:
    return slack.channel(ask("Slack channel for approvals", slack.CHANNEL_FORM, "enter the channel's name or ID, without spaces", "#changes"))


def _network(account: Account, ask: Ask) -> dict[str, str]:
    """Asks only where the stack's own VPC would not work."""
    try:
        reason = network.obstacle(account)
    except errors.AWS:  # the checks before the deployment name what cannot be read
        return {}
    if reason is None:
        return {}
    say(f"plangate cannot use its own VPC in this account, because {reason}.")
    one = "subnet-[0-9a-f]+"
    while answer := ask("Subnets for the runner, with internet access, or none to decide later", f"|{one}([ ,]+{one})*",
                        "enter subnet IDs, separated by spaces or commas"):
        names = sorted(set(re.split("[ ,]+", answer)))
        found = account.client("ec2").describe_subnets(Filters=[{"Name": "subnet-id", "Values": names}])["Subnets"]
        if len(found) == len(names) and len({each["VpcId"] for each in found}) == 1:
            public = {"AssignPublicIp": "ENABLED"} if all(each.get("MapPublicIpOnLaunch") for each in found) else {}
            return {"VpcId": found[0]["VpcId"], "Subnets": ",".join(names), **public}
        say(f"  the subnets must exist in {account.region}, all in the same VPC")
    return {}


def _first_workspace(ask: Ask) -> dict[str, Any]:
    name, version = ask("Engine, opentofu or terraform, with its version", f"(opentofu|terraform) {VERSION}",
                        "enter a name and a version, such as `terraform 1.11.4`", DEFAULT_ENGINE).split()
    workspace = ask("Name of the first workspace", f"(?!try-out$){NAME}", f"{NAMES}; the name try-out is reserved", "shop")
    return {workspace: {"engine": {"name": name, "version": version}, "policy": "default"}}


def _rule_sets(ask: Ask) -> list[str]:
    say("Plans without findings can be auto-approved, up to 20 a day, if they match a rule set (docs/guides/rule-sets.md):")
    say("  basic            tags, descriptions, small scaling steps")
    say("  everyday         basic, plus new alarms, queues and private buckets, bounded increases, tuning")
    say("  module-defaults  everyday, also when made through public modules with their harmless defaults")
    say("  releases         a new image tag or new function code. This trusts everyone who can push images or code")
    one = f"({'|'.join(rule_sets())})"
    answer = ask("Rule sets, like `everyday releases`, or none to approve every plan manually", f"|{one}([ ,]+{one})*", f"choose from {', '.join(rule_sets())}")
    return [name for name in rule_sets() if name in re.split("[ ,]+", answer)]


def _reviews(ask: Ask, told: dict[str, Any], existing: Container[str] = ()) -> None:
    """Asks for the new workspaces whose settings leave it open, and adds a yes to `told`. Only a trial trusts reviews by pressing Enter."""
    entries = {name: own for name, own in told["workspaces"].items() if name not in existing}
    specs = {name: workspace_fields.with_defaults(told.get("workspace_defaults", {}), own) for name, own in entries.items()}
    undecided = {name: spec["pull_requests"] for name, spec in specs.items()
                 if workspace_fields.allows_on_merge(spec) and "decide" not in spec["pull_requests"]}
    if not undecided:
        return

    say("An approver's review of a pull request can count as the approval of its plan. Whoever controls GitHub, GitLab or an approver's account there can "
        "then approve applies, by a review or a comment (docs/guides/review-as-approval.md).")
    answer = ask("Count an approver's review as the approval, yes or no", "yes|no|y|n", "enter yes or no", "yes" if told.get("trial") else "no")
    if answer.startswith("y"):
        told["parameters"] |= new_installation.REVIEW_PARAMETERS
        for name, rules in undecided.items():
            entries[name]["pull_requests"] = rules | new_installation.REVIEW_RULES


def _roles(account: Account, ask: Ask, trial: bool, workspaces: list[dict[str, Any]]) -> dict[str, str]:
    """The parameters that one of the workspaces lacks. Only a trial gets wide permissions by pressing Enter."""
    def is_missing(name: str) -> bool:
        # In side-by-side mode nothing is applied. `repo init --keep-state` takes the policy.
        return any(name not in each.get("parameters", {}) for each in workspaces if not (name == "ApplyPolicyArns" and each.get("beside")))

    policy = _policy(account, ask, workspace_access.SUGGESTED_POLICY if trial else "") if is_missing("ApplyPolicyArns") else ""
    secrets = _secrets(ask) if is_missing("PlanSecretArns") and not trial else []
    answered = workspace_access.role_parameters(account.partition, account.number, policy, secrets)
    return {name: value for name, value in answered.items() if is_missing(name)}


def _secrets(ask: Ask) -> list[str]:
    say("A plan must read each Secrets Manager secret that the workspace manages. Plans run before review, so anyone who can start a plan can get these "
        "values.")
    one = r"([A-Za-z0-9/_+=.@!-]+\*?|\*)"
    answer = ask("Secrets that plans may read, like `shop/* api-key`, * for all, or none", f"|{one}([ ,]+{one})*",
                 "enter secret names, not ARNs. A name can end with *")
    return list(dict.fromkeys(filter(None, re.split("[ ,]+", answer))))


def tools(ask: Ask, with_programs: list[str]) -> dict[str, bool]:
    """The settings of the image. `with_programs` are the root modules that run a program. A no for them is kept, so that it is asked once."""
    say("Runs execute in a container image without a shell. `local-exec`, `external` and modules that package Lambda code need extra tools "
        "(docs/guides/programs.md#image).")
    if with_programs:
        say(checkout.printable(f"  These root modules run a program: {some_of(with_programs)}"))
    answer = ask("Add bash, git, jq, Python and the AWS CLI to the image, yes or no", "yes|no|y|n", "enter yes or no", "yes" if with_programs else "no")
    return {"tools": answer.startswith("y")} if with_programs or answer.startswith("y") else {}


def _alarms(ask: Ask) -> dict[str, str]:
    say("Alarms report failing runs and tampering with the audit log (docs/operate/monitoring.md). An email address receives a confirmation request from SNS.")
    answer = ask("Email address or ARN of an SNS topic for alarms, or none", r"|arn:[a-z-]+:sns:[a-z0-9-]+:\d{12}:[\w-]+|[^@ ,]+@[^@ ,]+",
                 "enter one email address, or the ARN of one SNS topic")
    return {"AlarmEmail" if "@" in answer else "AlarmTopicArn": answer} if answer else {}


def _policy(account: Account, ask: Ask, default: str) -> str:
    iam = account.client("iam")
    say("Plans get ReadOnlyAccess. An IAM policy limits what an apply is allowed to change in AWS (docs/guides/permissions.md):")
    say("  AdministratorAccess  everything. A role that an apply creates can access plangate itself, unless a permissions boundary or a separate account "
        "prevents it")
    say("  PowerUserAccess      everything except IAM. An apply cannot create or pass roles, so it cannot create Lambda functions, or ECS tasks or instances "
        "with a role")
    question = "IAM policy for applies: one of these, the name of your own, or none"
    while name := ask(question, r"[\w+=,.@/-]*", "enter the name of one IAM policy, not its ARN", default):
        default = ""  # after a misspelt name, Enter must not give more than was meant
        for owner in (account.number, "aws"):
            try:
                return str(iam.get_policy(PolicyArn=f"arn:{account.partition}:iam::{owner}:policy/{name}")["Policy"]["Arn"])
            except iam.exceptions.NoSuchEntityException:
                continue
        say(f"  there is no IAM policy `{name}`")
    return ""

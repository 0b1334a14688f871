"""The installer: from an empty folder and account to a change approved in Slack, and as `make install` from one release to the next."""

import json
import os
import re
import shutil
import signal
import urllib.parse

import pytest

import served
from clone import Clone
from company import organization_policy
from local.deploy import make_person
from local.slack import CHANNEL, Slack
from local.stack import ACCOUNT, MAY_ASSUME_ROLES, REGION, Stack
from releases import edited
from tests.page import chromium

pytestmark = [pytest.mark.stack, pytest.mark.skipif(not shutil.which("gpg"), reason="needs gpg")]
AGREES = ("Apply these changes?", "yes")
# Python can miss a Ctrl-C that comes between its prompt and its read.
CTRL_D = "\x04"
BOUNDARY = "arn:aws:iam::aws:policy/AdministratorAccess"


@pytest.fixture
def clone(tmp_path):
    with Stack.start(f"install-{os.getpid()}") as stack, served.serve(tmp_path / "served") as url:
        yield Clone(stack, tmp_path, url)


@pytest.mark.skipif(not chromium.PROGRAM, reason=chromium.MISSING)
def test_an_empty_folder_leads_to_a_change_approved_in_slack(clone):
    stack, address = clone.stack, clone.publish("first")
    (stack.directory / "organization-policy").write_text(organization_policy("NameTheEncryption", "KeysWait"))
    wheel, = (clone.served / "first").glob("*.whl")
    assert wheel.name in (clone.served / "first/SHA256SUMS").read_text()
    program = clone.leave("first")
    assert "specify what to install" in clone.types(str(program), expect=1)
    install = f"{program} --pause 0.2"
    first, environment, secret = f"{install} --release {address}", ". ./plangate.env", "plangate-install secret shop database_password"
    propose = 'plangate propose "$PLANGATE_FILES/examples/shop" --workspace shop --watch'
    with Slack() as slack:
        dana = stack.user("dana", MAY_ASSUME_ROLES).client("sts").get_caller_identity()["Arn"]
        begun = [("AWS region", ""), ("trial or production", "Trial"), ("Engine", f"{clone.engine.name} {clone.engine.version}"), ("first workspace", CTRL_D)]
        clone.types(first, begun, expect=130)
        clone.types(first, [
            ("AWS region", ""), ("trial or production", ""), (f"[{clone.engine.name} {clone.engine.version}]", ""), ("first workspace", ""),
            ("IAM policy for", "PowerUserAccess"), ("Where do people approve", ""), ("Slack channel", ""), ("the administrators", "alice bob=alice"),
            ("the administrators", "alice bob=bob dana=dana"), ("address of alice", "alice@example.com"), ("address of bob", "bob@example.com"),
            ("address of dana", "none"), ("Apply these changes?", "no")], expect=1)

        # A trial is not asked for these.
        settings = json.loads((clone.folder / "deploy.json").read_text())
        settings["parameters"] |= {"SlackApiUrl": slack.api, "AlarmEmail": "platform@example.com"}
        settings["workspaces"]["shop"] |= {"automatic_approval": True, "slack": {"channel": "#changes"},
                                           "reviewer": {"binding": "rules", "sets": ["everyday", "releases"]}}
        (clone.folder / "deploy.json").write_text(json.dumps(settings))
        screen = clone.types(first, [AGREES, ("Signing Secret", "1234567.7654321"), ("Signing Secret", slack.secret), ("OAuth Token", slack.token)])
        gate = clone.stacks()["plangatetrial"]
        trust, = stack.client("iam").get_role(RoleName="plangatetrial-person-dana")["Role"]["AssumeRolePolicyDocument"]["Statement"]
        assert trust["Principal"] == {"AWS": dana}
        role = re.search("role_arn = (.*)", screen)[1]
        clone.identities["dana"] = stack.environment(stack.session_for_role(role, "dana", user="dana"))
        assert "shop" in clone.types(f"{environment}; plangate workspace list", by="dana")
        assert "FAILED" not in screen and "--workspace shop --watch" in screen.partition("Left to do:")[2]
        assert "cost: about 13 US dollars a month" in screen.partition("Apply these changes?")[0] and gate["AlarmEmail"] == "platform@example.com"
        assert f"The console is at {gate['ConsoleUrl']}." in screen
        manifest = json.loads(urllib.parse.unquote(re.search(r"manifest_json=(\S+)", screen)[1]))
        assert manifest["settings"]["interactivity"]["request_url"] == f"{gate['ApiUrl']}/slack/interactions"
        assert {each["KeyId"] for each in stack.client("ssm").describe_parameters()["Parameters"]} == {gate["GateKeyArn"]}
        screen += clone.types(f"{environment}; {secret}", [("Value of", "open-sesame-42")])
        run = re.search("run-[0-9a-z]{26}", clone.types(f"{environment}; {propose}", expect=8))[0]
        message = slack.about(run)
        assert message.channel == CHANNEL
        # The example does not fit on a card.
        with chromium.Chromium() as browser:
            browser.open(slack.review_link(gate["ApiUrl"], message, slack.user("bob")))
            browser.click("button#open")
        slack.decide(gate["ApiUrl"], slack.user("bob"))
        assert clone.plangate(f"watch {run}")["run"]["status"] == "applied"
        assert not any(each in screen + (clone.folder / "deploy.json").read_text() for each in (slack.secret, slack.token, "open-sesame-42"))
    assert "second administrator" not in clone.types(f"{program} secret shop GITHUB_TOKEN --phase apply", [("Value of", "writes-42")])
    spec = clone.plangate("workspace get shop")["document"]["spec"]
    assert spec["automatic_approval"] and spec["reviewer"] == {"binding": "rules", "sets": ["everyday", "releases"]}
    assert clone.plangate("policy get default")["document"]["spec"]["allow_revisions"]
    entry, = spec["environment"]
    assert json.loads((clone.folder / "deploy.json").read_text())["workspaces"]["shop"]["environment"] == [entry]
    assert stack.client("ssm").get_parameter(Name=entry["parameter"], WithDecryption=True)["Parameter"]["Value"] == "writes-42"
    screen = clone.types(f"{program} uninstall", expect=1)
    assert "still manages" in screen and "--workspace shop --destroy" in screen and "try-out" not in screen
    assert "the installation `plangatetrial`" in clone.types(f"{environment}; plangate audit verify")
    assert sorted(path.name for path in clone.folder.iterdir()) == ["deploy.json", "plangate.env"]
    assert re.search(r"changes to be made by .+\nnothing\n", clone.types(f"{install} --json > ../result.json"))
    result = json.loads((clone.folder.parent / "result.json").read_text())
    assert {each["person"]: each["places"] for each in result["approvers"]} == {"alice": ["slack", "cli"], "bob": ["slack", "cli"], "dana": ["cli"]}
    assert result["two_can_approve"] and result["complete"] and result["to_do"] == []

    # A workspace that is added later gets the same channel.
    settings = json.loads((clone.folder / "deploy.json").read_text())
    settings["workspaces"]["network"] = {field: settings["workspaces"]["shop"][field] for field in ("engine", "policy")}
    (clone.folder / "deploy.json").write_text(json.dumps(settings))
    clone.types(install, [AGREES])
    assert clone.plangate("workspace get network")["document"]["spec"]["slack"]["channel"] == CHANNEL
    assert re.search(r"changes to be made by .+\nnothing\n", clone.types(install))

    # Neither its absence from the settings nor its deletion removes the stack. What the removal keeps, `uninstall` finds below.
    settings = json.loads((clone.folder / "deploy.json").read_text())
    del settings["workspaces"]["network"]
    (clone.folder / "deploy.json").write_text(json.dumps(settings))
    clone.plangate("workspace delete network --yes")
    before = len(clone.stacks())
    assert "plangate-install remove-workspace network" in clone.types(install) and len(clone.stacks()) == before
    clone.types(f"{program} remove-workspace network --pause 0.2", [("Delete this stack?", "network")])
    assert len(clone.stacks()) == before - 1

    copied = {**json.loads((clone.folder / "deploy.json").read_text()), "stack": "second", "people": {}}
    (clone.folder.parent / "copied.json").write_text(json.dumps(copied))
    assert "`plangatetrial` already uses the secrets that Slack" in clone.types(f"{install} --yes --settings ../copied.json", expect=1)

    # Bob gets another name, Alice fewer rights, and somebody has stored a secret under the default key.
    settings = json.loads((clone.folder / "deploy.json").read_text())
    settings["people"]["robert"] = settings["people"].pop("bob")
    settings["people"]["alice"]["actions"] = ["administer"]
    (clone.folder / "deploy.json").write_text(json.dumps(settings))
    stack.client("ssm").put_parameter(Name=gate["SlackSigningSecretParameter"], Value="x", Type="SecureString", KeyId="alias/aws/ssm", Overwrite=True)
    assert "approve, administer -> administer\n" in clone.types(install, [("Apply these changes?", "y"), ("is not enough", "no")], expect=1)
    assert "was not encrypted with this installation's KMS key" in clone.types(install, [AGREES])
    assert "alias/aws/ssm" not in {each["KeyId"] for each in stack.client("ssm").describe_parameters()["Parameters"]}
    assert [each["id"] for each in clone.plangate("principal list")["documents"]] == ["alice", "dana", "robert"]
    assert "another `plangate-install` is running" in clone.types(f"flock ~/.local/share/plangate-install/* {install}", expect=1)
    (clone.served / "first/SHA256SUMS").write_text("")
    assert "Do not use this file" in clone.types(install, expect=1)

    confirms = [("Delete everything?", "plangatetrial")]
    assert "may still manage" in clone.types(f"{program} uninstall", expect=1), "Alice can no longer read that"
    screen = clone.types(f"{program} destroy --pause 0.2 --confirm plangatetrial")
    clone.variables["PATH"] += os.pathsep + os.path.dirname(clone.variables["PLANGATE_PYTHON"])
    clone.types("sleep() { :; }\n" + re.search(r"(?s)  aws iam create-role .*?aws iam delete-role --role-name \S+", screen)[0])
    screen = clone.types(f"{program} uninstall --pause 0.2", confirms, expect=1)
    assert f"{gate['ArchiveBucket']} still contains objects" in screen
    (stack.directory / "days-later").write_text("1")
    clone.types(f"{program} uninstall --pause 0.2", confirms)
    kms = stack.client("kms")
    assert not (clone.stacks() or stack.client("s3").list_buckets()["Buckets"] or stack.client("dynamodb").list_tables()["TableNames"])
    assert not (stack.client("ssm").describe_parameters()["Parameters"] or stack.client("ecr").describe_repositories()["repositories"])
    assert {kms.describe_key(KeyId=each["KeyId"])["KeyMetadata"]["KeyState"] for each in kms.list_keys()["Keys"]} == {"PendingDeletion"}
    assert not [each for each in stack.client("iam").list_roles()["Roles"] if "plangate" in each["Arn"]]


def test_an_iam_user_who_installs_acts_as_a_person_by_the_created_role(clone):
    stack, path = clone.stack, clone.folder / "deploy.json"
    everything = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"}]}
    clone.identities["dana"] = stack.environment(stack.user("Dana.Ops", everything))
    stack.user("erik")
    make_person(stack, "carol")
    actions = ["read", "read-outputs", "propose", "approve", "administer"]
    people = {"dana": {"role": "gate-person-dana", "user": "Dana.Ops", "actions": actions}, "bob": {"role": "bob", "actions": actions},
              "erik": {"role": "gate-person-erik", "user": "erik", "actions": ["read"]}}
    path.write_text(json.dumps({"region": REGION, "stack": "gate", "trial": True, "parameters": {"ConfigurationReview": "ENABLED"}, "people": people,
                                "image": {"engines": [{"name": clone.engine.name, "version": clone.engine.version}]}}))
    screen = clone.types(f"make install YES=1 RELEASE={clone.publish('first')}", by="dana")
    assert "role/gate-person-dana\n     source_profile" in screen.partition("is installed")[2]

    settings = json.loads(path.read_text())
    settings["people"]["carol"] = {"role": "carol", "actions": ["approve"]}
    del settings["people"]["erik"]
    path.write_text(json.dumps(settings))
    screen = clone.types("make install YES=1", by="dana")
    assert "the grant `carol-everywhere`: a second administrator must accept this change" in screen and "erik" not in screen.partition("Who can approve")[2]
    assert "gate-person-erik" not in [each["RoleName"] for each in stack.client("iam").list_roles()["Roles"]]
    assert "may still manage" not in clone.types("make uninstall", [("Delete everything?", "no")], by="dana", expect=2)


def older(release):
    """A release of the same format, whose workspaces are not isolated."""
    return edited(release, "workspace.yaml", lambda text: re.sub(r"\n  IsolationPolicy:\n(    .*\n)+", "\n", text))


# The installer upgrades eight workspaces at once, so it takes twenty for an interruption to fall between two of them.
@pytest.mark.parametrize(("count", "interrupted"), [(5, False), pytest.param(20, True, marks=pytest.mark.deep)])
def test_one_command_upgrades_all_workspaces(clone, count, interrupted):
    engine, names = {"name": clone.engine.name, "version": clone.engine.version}, [f"team-{number:02}" for number in range(count)]
    path, iam = clone.folder / "deploy.json", clone.stack.client("iam")
    path.write_text(json.dumps({
        "region": REGION, "stack": "plangate", "parameters": {"ConfigurationReview": "ENABLED", "PermissionsBoundaryArn": BOUNDARY},
        "slack": {"channel": "#changes"}, "image": {"engines": [{**engine, "file": str(clone.folder.parent / "engine")}]},
        "people": {name: {"role": name, "actions": ["read", "propose", "approve", "administer"]} for name in ("alice", "bob")},
        "workspaces": {name: {"engine": engine, "policy": "default", "plan_expiry_seconds": 7200, "parameters": {"ArtifactDays": "30"}} for name in names}}))
    (clone.stack.directory / "failures").write_text("50")
    assert "Fix the cause" in clone.types(f"make install YES=1 RELEASE={clone.publish('first', older)}", expect=2)
    assert "Not complete yet: Slack." in clone.types("make install YES=1", [("Signing Secret", "")])
    before = clone.stacks()
    assert [each["PermissionsBoundaryArn"] for each in before.values()] == [BOUNDARY] * (count + 2), "new workspaces inherit it, also that of the sample run"
    run = clone.proposes("team-02")

    # Meanwhile an administrator has changed a document, a team has written a workspace with a profile, and the settings have changed.
    document = clone.plangate("workspace get team-00")["document"]
    clone.plangate("workspace put -", {**document, "spec": {**document["spec"], "plan_expiry_seconds": 600}})
    common = json.loads(json.dumps(document["spec"]).replace(document["id"], "${workspace_id}"))
    common = {name: common[name] for name in ("engine", "policy", "state", "plan_role", "apply_role", "sealed_bucket")}
    owner, own = {"namespace": "teams", "owner": "teams"}, "ws-0123456789abcdef"
    clone.plangate("profile put -", {"id": "standard", **owner, "spec": {"settable": {"name": {}, "sealed_key": {}}, "workspace": {
        **common, "sealed_key": f"arn:aws:kms:{REGION}:{ACCOUNT}:alias/plangate/${{workspace_id}}", "reviewer": {
            "binding": "anthropic", "model": "m", "base_url": "https://models.invalid", "key_parameter": "/plangate/reviewer/${workspace_id}/key"}}}})
    clone.plangate("workspace put -", {"id": own, **owner, "spec": {"profile": "standard", "name": "self-made"}})
    profile = clone.plangate("profile get standard")["document"]
    profile["spec"]["workspace"]["drift_hours"] = 24
    clone.plangate("profile put -", profile)
    guessed = {"profile": "standard", "name": "guessed", "sealed_key": f"arn:aws:kms:{REGION}:{ACCOUNT}:key/unknown"}
    clone.plangate("workspace put -", {"id": "ws-fedcba9876543210", **owner, "spec": guessed})
    settings = json.loads(path.read_text())
    settings["workspaces"]["team-01"]["plan_expiry_seconds"] = 900
    del settings["slack"]
    make_person(clone.stack, "carol")
    settings["people"]["carol"] = {"role": "carol", "actions": ["approve"]}
    del settings["workspaces"][names[-1]], settings["workspaces"]["team-03"]["plan_expiry_seconds"]
    path.write_text(json.dumps({**settings, "profiles": {"standard": {"parameters": {"ArtifactDays": "20"}}}}))

    def isolated():
        return ["isolation" in iam.list_role_policies(RoleName=f"{name}-plan")["PolicyNames"] for name in before if name != "plangate"]

    upgrade = f"make install RELEASE={clone.publish('second')}"
    if interrupted:
        first_screen = clone.types(upgrade, [AGREES, (f" of {count + 3}: ", None)], expect=-signal.SIGINT)
        assert any(isolated()) and not all(isolated())
        clone.approves(run)
        screen = clone.types(upgrade, [AGREES])
    else:
        first_screen = screen = clone.types(upgrade, [AGREES])
        clone.approves(run)
    assert first_screen.count("IsolationPolicy") == 1 and ", ".join(names) in first_screen
    assert "the principal `carol`: a second administrator must accept this change" in screen and "they are saved: self-made\n" in screen
    assert "the grant `carol-everywhere`: a second administrator" in screen and "Not complete yet: carol." in screen
    after = clone.stacks()
    gate, made = after["plangate"], after[f"plangate-{own}"]
    assert all(isolated()) and gate["CodePrefix"] != before["plangate"]["CodePrefix"]
    for name, values in before.items():
        assert all(after[name][key] == value for key, value in values.items() if key.endswith(("Table", "Bucket", "KeyArn", "Days")))
    specs = {each["spec"]["name"]: each["spec"] for each in clone.plangate("workspace list")["documents"]}
    assert [specs[name].get("plan_expiry_seconds", 3600) for name in names[:4]] == [600, 900, 7200, 3600]
    assert (specs["guessed"]["sealed_key"], made["ArtifactDays"]) == (after["plangate-ws-fedcba9876543210"]["SealedKeyArn"], "20")
    assert (made["ReviewerCodePrefix"], made["ReviewerArchitecture"]) == (gate["CodePrefix"], gate["Architecture"])
    clone.approves(clone.proposes("self-made"))
    assert clone.types("git status --porcelain") == ""
    # Bob accepts Carol, and she leaves before the installer has run again.
    for change in re.findall(r"this change: plangate config accept (\S+)", screen):
        clone.types(f". {clone.environment}; plangate config accept {change} --yes", by="bob")
    assert "carol-everywhere" in [each["id"] for each in clone.plangate("grant list")["documents"]]
    settings = json.loads(path.read_text())
    del settings["people"]["carol"]
    path.write_text(json.dumps(settings))
    clone.types("make install YES=1")
    assert "carol-everywhere" not in [each["id"] for each in clone.plangate("grant list")["documents"]]
    assert gate["RunnerImage"] in clone.types("make image PUSH=1")
    assert "use an AWS identity with deployment permissions" in clone.types("make install YES=1", by="bob", expect=2)
    assert "stored" in clone.types("make secret NAME=team-02 VARIABLE=password", [("Value of", "open-sesame-42")])
    assert "is not a trial" in clone.types("make uninstall", expect=2)

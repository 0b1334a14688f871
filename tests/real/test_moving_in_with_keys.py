"""A team that runs Atlantis, with its own keys on everything, moves in by following only what plangate prints."""

import io
import json
import re
import secrets
import shlex
import zipfile

from local import play
from local.deploy import find_engine
from local.github_beside import HOST, REPOSITORY, remote
from local.search import Search
from local.stack import ACCOUNT, REGION
from tests.manual.browser import fetch, review_and_merge, showing
from tests.manual.terminal import Terminal

BUCKET, TABLE, FUNCTION = "kestrel-tfstate", "kestrel-tflock", "kestrel-billing-invoices"
MOST_COMMANDS = 6
# The workspaces, each with its stage.
ROOTS = {"vpc": "", "billing": "", "web-test": "test", "web-live": "live"}


def backend(*settings):
    return "\n    ".join(['terraform {\n  backend "s3" {', f'bucket = "{BUCKET}"', f'region = "{REGION}"', *settings]) + "\n  }\n}\n"


def remote_state(name):
    config = f'{{ bucket = "{BUCKET}", key = "{name}.tfstate", region = "{REGION}" }}'
    return f'data "terraform_remote_state" "{name}" {{\n  backend = "s3"\n  config  = {config}\n}}\n'


def naming(part):
    return f'module "naming" {{\n  source = "../modules/naming"\n  part   = {part}\n}}\n'


def files(function_key):
    return {
        ".gitignore": ".terraform\n",
        "modules/naming/main.tf": """variable "part" { type = string }
output "name" { value = "kestrel-${var.part}" }
output "tags" { value = { Part = var.part, CostCenter = "4100" } }
""",
        "vpc/main.tf": backend('key = "vpc.tfstate"', "use_lockfile = true") + naming('"vpc"') + """
resource "terraform_data" "network" {
  input = { name = module.naming.name, tags = module.naming.tags }
}
output "zones" { value = 2 }
""",
        "billing/main.tf": backend('key = "billing.tfstate"', f'dynamodb_table = "{TABLE}"') + naming('"billing"') + remote_state("vpc") + f"""
provider "aws" {{
  region = "{REGION}"
  default_tags {{ tags = module.naming.tags }}
}}
resource "aws_lambda_function" "invoices" {{
  function_name = "${{module.naming.name}}-invoices"
  role          = "arn:aws:iam::{ACCOUNT}:role/invoices"
  runtime       = "python3.13"
  handler       = "main.handle"
  filename      = "invoices.zip"
  memory_size   = 128 * data.terraform_remote_state.vpc.outputs.zones
  kms_key_arn   = "{function_key}"
  environment {{
    variables = {{ CURRENCY = "EUR" }}
  }}
  lifecycle {{ ignore_changes = [environment[0].variables["LEDGER"]] }}
}}
output "function" {{ value = aws_lambda_function.invoices.function_name }}
""",
        "web/main.tf": backend("use_lockfile = true") + naming('"web-${var.stage}"') + remote_state("vpc") + remote_state("billing") + """
variable "stage" { type = string }
variable "session_key" {
  type      = string
  sensitive = true
}
resource "terraform_data" "site" {
  input = {
    tags     = module.naming.tags
    zones    = data.terraform_remote_state.vpc.outputs.zones
    invoices = data.terraform_remote_state.billing.outputs.function
  }
}
resource "terraform_data" "sessions" {
  input = var.session_key
}
""",
        **{f"web/stages/{stage}.tfvars": f'stage = "{stage}"\n' for stage in ("test", "live")},
        **{f"web/stages/{stage}.tfbackend": f'key = "web/{stage}.tfstate"\n' for stage in ("test", "live")},
        "atlantis.yaml": json.dumps({
            "version": 3,
            "projects": [{"name": "vpc", "dir": "vpc"}, {"name": "billing", "dir": "billing", "depends_on": ["vpc"]},
                         {"name": "web-test", "dir": "web", "workflow": "test", "depends_on": ["billing"]},
                         {"name": "web-live", "dir": "web", "workflow": "live", "depends_on": ["web-test"]}],
            "workflows": {stage: {"plan": {"steps": [{"init": {"extra_args": ["-reconfigure", f"-backend-config=stages/{stage}.tfbackend"]}},
                                                     {"plan": {"extra_args": [f"-var-file=stages/{stage}.tfvars"]}}]}} for stage in ("test", "live")}})}


def policy(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": list(statements)})


def create_account(stack):
    """The team's backend and keys. Returns the function's key, and the policy with which the team wants applies to run."""
    kms, s3, iam = map(stack.client, ("kms", "s3", "iam"))
    state_key, function_key = (kms.create_key()["KeyMetadata"]["Arn"] for _ in range(2))
    # This key's policy lists its users, so IAM alone cannot admit plangate.
    table_key = kms.create_key(Policy=policy(
        {"Effect": "Allow", "Principal": {"AWS": f"arn:aws:iam::{ACCOUNT}:root"}, "Action": ["kms:Describe*", "kms:Get*", "kms:Put*"], "Resource": "*"},
        {"Effect": "Allow", "Principal": {"AWS": play.running().administrator}, "Action": "kms:Decrypt", "Resource": "*"}))["KeyMetadata"]["Arn"]

    s3.create_bucket(Bucket=BUCKET, CreateBucketConfiguration={"LocationConstraint": REGION})
    s3.put_bucket_versioning(Bucket=BUCKET, VersioningConfiguration={"Status": "Enabled"})
    s3.put_bucket_encryption(Bucket=BUCKET, ServerSideEncryptionConfiguration={"Rules": [
        {"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": state_key}, "BucketKeyEnabled": True}]})
    stack.client("dynamodb").create_table(
        TableName=TABLE, BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "LockID", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "LockID", "AttributeType": "S"}], SSESpecification={"Enabled": True, "KMSMasterKeyId": table_key})
    iam.create_role(RoleName="invoices", AssumeRolePolicyDocument=policy(
        {"Effect": "Allow", "Principal": {"Service": "lambda.amazonaws.com"}, "Action": "sts:AssumeRole"}))
    # It allows nothing on the backend.
    applies = iam.create_policy(PolicyName="applies", PolicyDocument=policy(
        {"Effect": "Allow", "Action": ["lambda:*", "iam:PassRole"], "Resource": "*"}, {"Effect": "Allow", "Action": "kms:*", "Resource": function_key}))
    return function_key, applies["Policy"]["Arn"]


class Team:
    """An administrator in a clone, who does what the installer's list says."""

    def __init__(self, newcomer, folder, session_key):
        self.stack, self.mirror, self.session_key = newcomer.stack, newcomer.mirror, session_key
        self.commands, self.printed = [], []
        folder.mkdir()
        self.shell = Terminal(folder, {"PLANGATE_STACK": play.NAME})
        self.shell.become("administrator")
        self.shell.output(f"git clone {remote(self.stack)} .")

    def pipeline(self, name, command):
        """The team's own engine, which has to succeed."""
        stage = ROOTS[name]
        engine = f"{shlex.quote(str(find_engine().path))} -chdir={name.partition('-')[0]}"
        backend_file, values = (f"-backend-config=stages/{stage}.tfbackend", f"-var-file=stages/{stage}.tfvars") if stage else ("", "")
        self.shell.output(f"{engine} init -reconfigure -plugin-dir={self.mirror} {backend_file}\n"
                          f"TF_VAR_session_key={self.session_key} HTTP_PROXY=$SANDBOX_PROXY HTTPS_PROXY=$SANDBOX_PROXY {engine} {command} {values}")

    def types(self, command, piped=None):
        """A command of plangate or its installer, in a terminal."""
        self.commands.append(command)
        said = self.shell.agreeing(f"printf %s {piped} | {command}" if piped else command)
        self.printed.append((command, said.encode()))
        print(f"$ {command}\n{said}")  # for a failure
        return said

    def moves_in(self, command):
        """Types this command, and then those that it and its successors print."""
        for each in re.findall(r"^  (plangate.*)", self.types(command).partition("\nNext:\n")[2], re.M):
            said = self.types(each)
        while "Left to do:" in said:
            assert len(self.commands) < MOST_COMMANDS, self.commands
            said = self.follows(said)
        assert len(self.commands) <= MOST_COMMANDS and "Ready" in said, self.commands

    def follows(self, said):
        """Does all that is left to do. Returns what the last command has printed."""
        _, _, listed = said.partition("Left to do:\n")
        said = ""
        for item in re.split(r"^ *\d+\. ", listed.partition("\n\n")[0], flags=re.M)[1:]:
            text, *lines = map(str.strip, item.splitlines())
            if lines and lines[0].startswith("{"):
                self.add_to_key(re.search(r"arn:aws:kms:[\w:/-]+", text)[0], json.loads(f"[{''.join(lines)}]"))
                continue
            for line in lines:
                if line.startswith('"'):
                    self.set_parameter(re.match(r"For ([\w-]+),", text)[1], json.loads(f"{{{line}}}"))
                elif line.startswith("plangate-install secret"):
                    self.types(line, piped=self.session_key)
                elif line.startswith("plangate"):
                    said = self.types(line)
                else:
                    self.shell.output(line)
        return said

    def add_to_key(self, key, statements):
        assert all("kms:ViaService" in each["Condition"]["StringEquals"] for each in statements), statements
        kms = self.stack.client("kms")
        present = json.loads(kms.get_key_policy(KeyId=key, PolicyName="default")["Policy"])["Statement"]
        kms.put_key_policy(KeyId=key, PolicyName="default", Policy=policy(*present, *statements))

    def set_parameter(self, workspace, parameter):
        path = self.shell.folder / "deploy.json"
        settings = json.loads(path.read_text())
        settings["workspaces"][workspace].setdefault("parameters", {}).update(parameter)
        path.write_text(json.dumps(settings, indent=2))


def test_six_commands_and_one_review_lead_to_an_applied_change_of_the_shared_module(newcomer, tmp_path):
    stack, lambdas, search = newcomer.stack, newcomer.stack.client("lambda"), Search(newcomer.stack)
    session_key, ledger = (f"sesame-{secrets.token_hex(12)}" for _ in range(2))
    function_key, applies = create_account(stack)
    team = Team(newcomer, tmp_path / "infrastructure", session_key)
    shell, code = team.shell, io.BytesIO()
    shell.write(files(function_key))
    with zipfile.ZipFile(code, "w") as archive:
        archive.writestr("main.py", "def handle(event, context):\n    return event\n")
    (shell.folder / "billing/invoices.zip").write_bytes(code.getvalue())

    for name in ROOTS:
        team.pipeline(name, "apply -auto-approve")
    # Another pipeline sets this variable.
    variables = {"CURRENCY": "EUR", "LEDGER": ledger}
    lambdas.update_function_configuration(FunctionName=FUNCTION, Environment={"Variables": variables})
    shell.commit("Keep the infrastructure here")
    shell.output("git push origin main")

    # In AWS, the installer writes this file when it connects the repository.
    shell.write({"deploy.json": json.dumps({"workspace_defaults": {"pull_requests": {"repository": f"{HOST}/{REPOSITORY}", "decide": True}}})})
    team.moves_in(f"plangate repo init --keep-state --apply-policy {applies}")
    shell.commit("Apply with plangate")
    shell.output("git push origin main && git switch --create cost-center && sed -i s/4100/4200/ modules/naming/main.tf")

    shell.commit("Move everything to another cost center")
    page = re.search(r"http://\S+", shell.output("git push origin cost-center"))[0]
    comments = [showing(f"{page}.md", "### Needs a review")]
    review_and_merge(page)
    comments.append(showing(f"{page}.md", "### ✅ Applied"))

    runs = json.loads(newcomer.plangate("bob", "--json", "runs"))["runs"]
    assert len({run["workspace"] for run in runs if run["status"] == "applied"}) == len(ROOTS)
    function = lambdas.get_function(FunctionName=FUNCTION)
    assert (function["Tags"]["CostCenter"], function["Configuration"]["Environment"]["Variables"]) == ("4200", variables)
    for name in ROOTS:
        team.pipeline(name, "plan -detailed-exitcode")

    slack = fetch(json.loads((stack.directory / "gate.json").read_text())["slack"])
    shown = [*team.printed, ("pull request", "".join([*comments, fetch(page)]).encode()),
             ("Slack", slack.encode()), ("settings", (shell.folder / "deploy.json").read_bytes())]
    closed = rf"s3://{BUCKET}/\S+|s3://plangate-ws-[^/]+/artifacts/\S+|s3://[^/]+/documents/ws-\S+|ssm:///plangate/ws-\S+"
    for secret, places in search.places([session_key, ledger], shown).items():
        assert any(place.startswith(f"s3://{BUCKET}/") for place in places), f"the search finds {secret} where it is"
        assert [place for place in places if not re.fullmatch(closed, place)] == [f"lambda://{FUNCTION}"] * (secret == ledger), secret

"""The configurations that the checks propose. Only `with_parameter` and `with_function` create something in AWS."""

import json
import pathlib
import secrets
from typing import Any

from ..try_out.sample import RESOURCE

OUTPUT, VALUE = "word", "published"
PROFILE = "mapped"
BUCKET, KEY = "plangate-prove", "plain.tfstate"
REMOTE_STATE = {"backend": "s3", "config": {"bucket": BUCKET, "key": KEY}}


def parameter(trial: str) -> str:
    """The name of the parameter in Parameter Store."""
    return f"/{trial}/sample"


def worker(trial: str) -> str:
    """The name of the function, of its role and of its secret."""
    return f"{trial}-worker"


def write(folder: pathlib.Path, text: str) -> pathlib.Path:
    """Writes a configuration."""
    (folder / "main.tf").write_text(text)
    return folder


def change() -> str:
    """A secret, an output, and a resource that is updated each time."""
    return RESOURCE + f'''
resource "terraform_data" "changing" {{
  input = "{secrets.randbelow(10**9)}"
}}

output "{OUTPUT}" {{
  value = "{VALUE}"
}}
'''


def expecting(conditions: dict[str, str]) -> str:
    """A plan that fails unless each expression is true. The keys say what is wrong then."""
    blocks = "".join(f'''    precondition {{
      condition     = {expression}
      error_message = "Error: {wrong}."
    }}
''' for wrong, expression in conditions.items())
    return f'\nresource "terraform_data" "expected" {{\n  lifecycle {{\n{blocks}  }}\n}}\n'


def reader(region: str) -> str:
    """Reads the output of `change`."""
    return f'''data "terraform_remote_state" "plain" {{
  backend = "s3"
  config  = {{ bucket = "{BUCKET}", key = "{KEY}", region = "{region}" }}
}}
''' + expecting({"the output has another value": f'data.terraform_remote_state.plain.outputs.{OUTPUT} == "{VALUE}"'})


def _provider(region: str, profile: str | None) -> str:
    chosen = f'  profile = "{profile}"\n' if profile else ""
    return f'''terraform {{
  required_providers {{
    aws = {{ source = "hashicorp/aws", version = "~> 6.0" }}
  }}
}}

provider "aws" {{
  region  = "{region}"
{chosen}}}
'''


def with_parameter(trial: str, region: str, profile: str | None = None, minutes: int = 0) -> str:
    """One parameter, which is created after these minutes."""
    pause = f'\nresource "time_sleep" "first" {{\n  create_duration = "{minutes}m"\n}}\n' if minutes else ""
    after = "  depends_on = [time_sleep.first]\n" if minutes else ""
    return _provider(region, profile) + pause + f'''
resource "aws_ssm_parameter" "sample" {{
  name  = "{parameter(trial)}"
  type  = "String"
  value = "sample"
{after}}}
'''


def with_function(trial: str, region: str, boundary: str | None, tags: dict[str, str]) -> str:
    """A typical first change. Boundary and tags are those that the account may demand."""
    name, tagged = worker(trial), json.dumps(tags, ensure_ascii=False).replace("${", "$${").replace("%{", "%%{")
    return _provider(region, None) + f'''
data "archive_file" "code" {{
  type        = "zip"
  output_path = "${{path.module}}/worker.zip"
  source {{
    filename = "worker.py"
    content  = "def handle(event, context): return event"
  }}
}}

resource "aws_secretsmanager_secret" "worker" {{
  name                    = "{name}"
  recovery_window_in_days = 0
  tags                    = {tagged}
}}

resource "aws_secretsmanager_secret_version" "worker" {{
  secret_id     = aws_secretsmanager_secret.worker.id
  secret_string = "{secrets.token_hex(16)}"
}}

resource "aws_iam_role" "worker" {{
  name                 = "{name}"
  permissions_boundary = {json.dumps(boundary or None)}
  tags                 = {tagged}
  assume_role_policy = jsonencode({{
    Version   = "2012-10-17"
    Statement = [{{ Effect = "Allow", Action = "sts:AssumeRole", Principal = {{ Service = "lambda.amazonaws.com" }} }}]
  }})
}}

resource "aws_lambda_function" "worker" {{
  function_name = "{name}"
  role          = aws_iam_role.worker.arn
  runtime       = "python3.13"
  handler       = "worker.handle"
  filename      = data.archive_file.code.output_path
  tags          = {tagged}
}}
'''


def _block(header: str, attributes: dict[str, Any], indent: str = "") -> str:
    lines = []
    for name, value in attributes.items():
        if isinstance(value, list) and isinstance(value[0], dict):
            lines += [_block(name, each, f"{indent}  ") for each in value]
        else:
            lines.append(f"{indent}  {name} = {json.dumps(value)}\n")
    return f"{indent}{header} {{\n{''.join(lines)}{indent}}}\n"


def with_resources(region: str, resources: dict[str, dict[str, Any]]) -> str:
    """`resources` has the attributes by address. It is only for plans."""
    blocks = (_block('resource "{}" "{}"'.format(*address.split(".")), attributes) for address, attributes in resources.items())
    return "\n".join([_provider(region, None), *blocks])


def as_role(region: str, role: str) -> str:
    """A provider with a profile, which has to be this role."""
    caller = '\ndata "aws_caller_identity" "own" {}\n'
    return _provider(region, PROFILE) + caller + expecting({"the provider has another role": f'strcontains(data.aws_caller_identity.own.arn, "/{role}/")'})

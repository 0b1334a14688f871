"""A run with the real AWS provider says what will break, also if the cause is in a resource that does not change."""

import json

FILES = """
terraform {
  required_providers {
    aws = { source = "hashicorp/aws", version = "~> 6.0" }
  }
}

provider "aws" {
  region = "eu-central-1"
}

resource "aws_secretsmanager_secret" "all" {
  for_each = toset(SECRETS)
  name     = each.key
}

resource "aws_iam_role" "web" {
  name = "web-execution"
  assume_role_policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ecs-tasks.amazonaws.com" }
  }] })
}

resource "aws_iam_role_policy" "web" {
  name = "secrets"
  role = aws_iam_role.web.name
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect = "Allow", Action = "secretsmanager:GetSecretValue", Resource = [for name in ALLOWED : aws_secretsmanager_secret.all[name].arn]
  }] })
}

resource "aws_ecs_task_definition" "web" {
  family                   = "web"
  requires_compatibilities = ["FARGATE"]
  network_mode             = "awsvpc"
  cpu                      = 4096
  memory                   = MEMORY
  execution_role_arn       = aws_iam_role.web.arn
  container_definitions = jsonencode([{
    name = "web", image = "web:1", secrets = [for name, secret in aws_secretsmanager_secret.all : { name = name, valueFrom = secret.arn }]
  }])
}
"""


def test_a_new_secret_needs_a_policy_and_a_task_a_size_of_fargate(newcomer, tmp_path):
    folder = tmp_path / "web"
    folder.mkdir()
    newcomer.add(folder)

    def propose(secrets, allowed, memory):
        (folder / "main.tf").write_text(FILES.replace("SECRETS", json.dumps(secrets)).replace("ALLOWED", json.dumps(allowed)).replace("MEMORY", memory))
        run = newcomer.propose(folder)
        reasons = {finding["reason"] for finding in newcomer.record(run)["guardrails"]["findings"]}
        return run, reasons & {"access-missing", "setting-invalid"}

    run, reasons = propose(["database"], ["database"], "8192")
    assert reasons == set()
    newcomer.approve(run)

    run, reasons = propose(["database", "smtp"], ["database"], "8000")
    assert reasons == {"access-missing", "setting-invalid"}
    assert newcomer.record(run)["severities"]["high"] == 2
    assert "smtp" in next(line for line in newcomer.plangate("bob", "show", run).splitlines() if "HIGH" in line and "secret" in line)
    newcomer.plangate("alice", "cancel", run)

    assert propose(["database", "smtp"], ["database", "smtp"], "8192")[1] == set()

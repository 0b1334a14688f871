# plan.json is the plan of the four edits that are marked below, by the real AWS provider on an emulator. `make demo` replays it.

provider "aws" {
  region = "eu-central-1"
}

resource "aws_dynamodb_table" "ledger" {
  name         = "ledger"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "entry" # was "id"

  attribute {
    name = "entry" # was "id"
    type = "S"
  }
}

resource "aws_security_group" "web" {
  name = "web"

  ingress {
    protocol    = "tcp"
    from_port   = 22
    to_port     = 22
    cidr_blocks = ["0.0.0.0/0"] # was ["10.0.0.0/16"]
  }
}

resource "aws_cloudwatch_event_rule" "settle" {
  name                = "settle"
  schedule_expression = "rate(5 minutes)" # was "rate(1 hour)"
}

resource "aws_cloudwatch_log_group" "web" {
  name              = "web"
  retention_in_days = 90 # was 30
}

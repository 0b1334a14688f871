# The IAM roles of one plangate workspace in the account of its infrastructure: docs/operate/accounts.md.
# CloudFormation creates them from estate.yaml, so they are the same however you deploy that template.

terraform {
  required_version = ">= 1.5"
  required_providers {
    aws = { source = "hashicorp/aws", version = ">= 5.0" }
  }
}

variable "workspace_id" {
  description = "ID of the workspace, from `plangate workspace list`."
  type        = string
  validation {
    condition     = can(regex("^ws-[0-9a-hjkmnp-tv-z]{16}$", var.workspace_id))
    error_message = "Use the workspace's ID, such as ws-0123456789abcdef, not its name."
  }
}

variable "plangate_account_id" {
  description = "ID of the AWS account in which plangate is installed."
  type        = string
}

variable "plangate_name" {
  description = "Value of `stack` in deploy.json."
  type        = string
}

variable "plan_policy_arns" {
  description = "Managed policies for plans. A plan runs before any review, so they should allow only reading."
  type        = list(string)
  default     = []
}

variable "plan_secret_arns" {
  description = "Secrets Manager secrets whose values plans can read. Anyone who can start a plan can get these values."
  type        = list(string)
  default     = []
}

variable "plan_reads" {
  description = "ARNs of the objects, tables, queues, streams and log groups whose data plans can read: the workspace's setting of this name."
  type        = list(string)
  default     = []
}

variable "apply_policy_arns" {
  description = "Managed policies for applies and for the break-glass role."
  type        = list(string)
  default     = []
}

variable "permissions_boundary_arn" {
  description = "Permissions boundary for the roles."
  type        = string
  default     = ""
}

variable "state_key_arn" {
  description = "To keep the workspace's state in this account: the output SealedKeyArn of the workspace's stack."
  type        = string
  default     = ""
}

variable "tags" {
  description = "Tags for the stack and its resources."
  type        = map(string)
  default     = {}
}

resource "aws_cloudformation_stack" "this" {
  name          = "plangate-${var.workspace_id}"
  template_body = file("${path.module}/estate.yaml")
  capabilities  = ["CAPABILITY_NAMED_IAM"]
  tags          = var.tags

  # All of them, because the provider keeps the last value of a parameter that is left out.
  parameters = {
    WorkspaceId            = var.workspace_id
    GateAccountId          = var.plangate_account_id
    GateName               = var.plangate_name
    PlanPolicyArns         = join(",", var.plan_policy_arns)
    PlanSecretArns         = join(",", var.plan_secret_arns)
    PlanReadArns           = join(",", var.plan_reads)
    ApplyPolicyArns        = join(",", var.apply_policy_arns)
    PermissionsBoundaryArn = var.permissions_boundary_arn
    SealedKeyArn           = var.state_key_arn
  }
}

output "estate" {
  description = "Value of the workspace's setting `estate`."
  value = {
    plan_role  = aws_cloudformation_stack.this.outputs["PlanRoleArn"]
    apply_role = aws_cloudformation_stack.this.outputs["ApplyRoleArn"]
  }
}

output "break_glass_role_arn" {
  description = "The role for manual applies in an emergency."
  value       = aws_cloudformation_stack.this.outputs["BreakGlassRoleArn"]
}

output "state_bucket" {
  description = "The bucket for the workspace's state, if `state_key_arn` is set."
  value       = lookup(aws_cloudformation_stack.this.outputs, "StateBucket", null)
}

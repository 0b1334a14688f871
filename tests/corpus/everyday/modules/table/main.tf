variable "create" {
  type    = bool
  default = true
}

variable "name" {
  type = string
}

variable "tags" {
  type    = map(string)
  default = {}
}

variable "keys" {
  type    = object({ hash = string, range = optional(string) })
  default = { hash = "id" }
}

variable "capacity" {
  type    = object({ read = number, write = optional(number, 5) })
  default = null
}

variable "recovery" {
  type    = bool
  default = false
}

variable "protected" {
  type    = bool
  default = null
}

variable "expiry_attribute" {
  type    = string
  default = null
}

locals {
  create = var.create
}

resource "aws_dynamodb_table" "this" {
  count                       = local.create ? 1 : 0
  name                        = var.name
  hash_key                    = var.keys.hash
  range_key                   = var.keys.range
  billing_mode                = var.capacity == null ? "PAY_PER_REQUEST" : "PROVISIONED"
  read_capacity               = try(var.capacity.read, null)
  write_capacity              = try(var.capacity.write, null)
  deletion_protection_enabled = var.protected
  stream_enabled              = false
  tags                        = merge({ Name = var.name }, var.tags)
  dynamic "attribute" {
    for_each = compact(values(var.keys))
    content {
      name = attribute.value
      type = "S"
    }
  }
  point_in_time_recovery {
    enabled = var.recovery
  }
  ttl {
    enabled        = var.expiry_attribute != null
    attribute_name = var.expiry_attribute
  }
  timeouts {
    create = "15m"
  }
}

output "arn" {
  value = try(aws_dynamodb_table.this[0].arn, null)
}

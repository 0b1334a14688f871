aws_route53recoveryreadiness_cell: {access: none}
aws_route53recoveryreadiness_readiness_check: {access: none}
aws_route53recoveryreadiness_recovery_group: {access: none}
aws_route53recoveryreadiness_resource_set: {access: none}

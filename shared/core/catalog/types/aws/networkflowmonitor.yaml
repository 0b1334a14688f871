aws_networkflowmonitor_monitor: {access: none}
aws_networkflowmonitor_scope: {access: none}

aws_networkmonitor_monitor: {access: none}
aws_networkmonitor_probe: {access: none}

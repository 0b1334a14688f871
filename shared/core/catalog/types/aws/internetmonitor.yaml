aws_internetmonitor_monitor: {access: none}

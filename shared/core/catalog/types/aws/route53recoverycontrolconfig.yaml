aws_route53recoverycontrolconfig_cluster: {access: none}
aws_route53recoverycontrolconfig_control_panel: {access: none}
aws_route53recoverycontrolconfig_routing_control: {access: none}
aws_route53recoverycontrolconfig_safety_rule: {access: none}

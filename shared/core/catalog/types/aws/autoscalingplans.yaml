aws_autoscalingplans_scaling_plan: {access: none}

aws_evidently_feature: {access: none}
aws_evidently_launch: {access: none}
aws_evidently_project: {access: none}
aws_evidently_segment: {access: none}

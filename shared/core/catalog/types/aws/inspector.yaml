aws_inspector_assessment_target: {access: none}
aws_inspector_assessment_template: {access: none}
aws_inspector_resource_group: {access: none}

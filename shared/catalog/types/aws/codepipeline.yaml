aws_codepipeline:
  name: {scope: region, attributes: [name], second_creation: fails}
  results: {id: "{name}", arn: "arn:{partition}:codepipeline:{region}:{account}:{name}"}
  access: attributes

aws_codepipeline_custom_action_type: {access: none}

aws_codepipeline_webhook:
  name: {scope: region, attributes: [name], second_creation: either}
  access: grant

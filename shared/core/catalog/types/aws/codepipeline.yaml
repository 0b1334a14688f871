aws_codepipeline:
  name: {scope: region, attributes: [name], second_creation: fails}
  results: {id: "{name}", arn: "arn:{partition}:codepipeline:{region}:{account}:{name}"}
  access: attributes
  needs:
    - {id: role, service: codepipeline.amazonaws.com, to: role_arn, type: aws_iam_role, actions: [sts:AssumeRole], verb: assume}

aws_codepipeline_custom_action_type: {access: none}

aws_codepipeline_webhook:
  name: {scope: region, attributes: [name], second_creation: either}
  access: grant
  constraints:
    - {id: no-authentication, reason: made-public, was: {authentication: [GITHUB_HMAC, IP]}, if: {authentication: UNAUTHENTICATED},
      text: anyone who knows its URL can start the pipeline}

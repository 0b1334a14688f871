aws_pipes_pipe:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  needs:
    - {id: role, service: pipes.amazonaws.com, to: role_arn, type: aws_iam_role, actions: [sts:AssumeRole], verb: assume}
  sends: {what: events, to: [enrichment, target]}

aws_pipes_pipe:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes

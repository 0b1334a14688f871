aws_swf_domain:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

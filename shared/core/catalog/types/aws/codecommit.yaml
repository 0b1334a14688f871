aws_codecommit_approval_rule_template:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: limits

aws_codecommit_approval_rule_template_association: {access: limits}

aws_codecommit_repository:
  name: {scope: region, attributes: [repository_name], second_creation: fails}
  access: none
  deletion:
    remains:
      - {data: lost, text: its commits go with it}

aws_codecommit_trigger:
  name: {scope: region, attributes: [repository_name], second_creation: overwrites}
  access: none

aws_cur_report_definition:
  name: {scope: account, attributes: [report_name], second_creation: fails}
  access: none

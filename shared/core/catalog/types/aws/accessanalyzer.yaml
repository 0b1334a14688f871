aws_accessanalyzer_analyzer:
  name: {scope: region, attributes: [analyzer_name], second_creation: fails}
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: Detection, severity: high, change: deleted}

aws_accessanalyzer_archive_rule:
  name: {scope: region, attributes: [analyzer_name, rule_name], second_creation: fails}
  access: none

aws_observabilityadmin_centralization_rule_for_organization: {access: none}

aws_observabilityadmin_telemetry_enrichment:
  name: {scope: region, attributes: [], second_creation: either}
  access: none
  keeps_manual_approval: true

aws_observabilityadmin_telemetry_evaluation:
  name: {scope: region, attributes: [], second_creation: either}
  access: none
  keeps_manual_approval: true

aws_observabilityadmin_telemetry_evaluation_for_organization:
  name: {scope: region, attributes: [], second_creation: either}
  access: none
  keeps_manual_approval: true

aws_observabilityadmin_telemetry_pipeline: {access: attributes, keeps_manual_approval: true}

aws_observabilityadmin_telemetry_rule:
  name: {scope: region, attributes: [rule_name], second_creation: either}
  access: none
  keeps_manual_approval: true

aws_observabilityadmin_telemetry_rule_for_organization:
  name: {scope: region, attributes: [rule_name], second_creation: either}
  access: none
  keeps_manual_approval: true

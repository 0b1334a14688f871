aws_xray_encryption_config:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none
  harms:
    - {reason: safeguard-removed, subject: Encryption, change: {down: [[KMS], [NONE]]}, paths: [.type]}

aws_xray_group:
  name: {scope: region, attributes: [group_name], second_creation: fails}
  access: none
  deletion: {disposable: true}

aws_xray_indexing_rule:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: none
  keeps_manual_approval: true

aws_xray_resource_policy:
  name: {scope: region, attributes: [policy_name], second_creation: overwrites}
  access: part
  access_rules:
    targets: [policy_name]
    attributes: {policy_document: {document: nothing}}
    harmless: [bypass_policy_lockout_check, last_updated_time, policy_revision_id]
  # https://docs.aws.amazon.com/xray/latest/api/API_PutResourcePolicy.html
  policy_size: {attribute: policy_document, max: 5120, unit: bytes}

aws_xray_sampling_rule:
  name: {scope: region, attributes: [rule_name], second_creation: fails}
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Tracing, change: zero, paths: [.fixed_rate]}
  deletion: {disposable: true}

aws_xray_trace_segment_destination:
  name: {scope: region, attributes: [], second_creation: either}
  access: none
  keeps_manual_approval: true

aws_inspector2_delegated_admin_account:
  name: {scope: region, attributes: [account_id], second_creation: either}
  access: grant

aws_inspector2_enabler:
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Detection, severity: high, change: fewer, paths: [.resource_types, .account_ids]}
    - {reason: monitoring-reduced, subject: Detection, severity: high, change: deleted}

aws_inspector2_filter:
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: Detection, severity: high, change: {down: [[NOOP, NONE], [ARCHIVE, SUPPRESS]]}, paths: [.action]}

aws_inspector2_member_association:
  name: {scope: region, attributes: [account_id], second_creation: either}
  access: grant

aws_inspector2_organization_configuration:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none

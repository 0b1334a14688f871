aws_guardduty_detector:
  name: {scope: region, attributes: [], second_creation: fails}
  access: none

aws_guardduty_detector_feature:
  name: {scope: global, attributes: [detector_id, name], second_creation: overwrites}
  access: none
  setting_of: {attribute: detector_id}

aws_guardduty_filter:
  name: {scope: global, attributes: [detector_id, name], second_creation: fails}
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Detection, severity: high, change: {down: [[NOOP, NONE], [ARCHIVE, SUPPRESS]]}, paths: [.action]}

aws_guardduty_invite_accepter: {access: grant}
aws_guardduty_ipset: {access: none}

aws_guardduty_malware_protection_plan:
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: Detection, severity: high, change: deleted}

aws_guardduty_member:
  name: {scope: global, attributes: [detector_id, account_id], second_creation: either}
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Detection, severity: high, change: deleted}

aws_guardduty_member_detector_feature:
  name: {scope: global, attributes: [detector_id, account_id, name], second_creation: overwrites}
  access: none
  setting_of: {attribute: detector_id}

aws_guardduty_organization_admin_account:
  name: {scope: region, attributes: [admin_account_id], second_creation: either}
  access: grant

aws_guardduty_organization_configuration:
  name: {scope: global, attributes: [detector_id], second_creation: overwrites}
  access: none

aws_guardduty_organization_configuration_feature:
  name: {scope: global, attributes: [detector_id, name], second_creation: overwrites}
  access: none

aws_guardduty_publishing_destination:
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Detection, severity: high, change: deleted}

aws_guardduty_threatintelset: {access: none}

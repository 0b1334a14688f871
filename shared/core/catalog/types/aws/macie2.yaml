aws_macie2_account:
  name: {scope: region, attributes: [], second_creation: either}
  access: none
  unset: [service_role]
  harms:
    - {reason: monitoring-reduced, subject: Detection, severity: high, change: deleted}

aws_macie2_classification_export_configuration:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none

aws_macie2_classification_job: {access: none}
aws_macie2_custom_data_identifier: {access: none}

aws_macie2_findings_filter:
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Detection, severity: high, change: {down: [[NOOP, NONE], [ARCHIVE, SUPPRESS]]}, paths: [.action]}

aws_macie2_invitation_accepter: {access: grant}

aws_macie2_member:
  name: {scope: region, attributes: [account_id], second_creation: either}
  access: grant

aws_macie2_organization_admin_account:
  name: {scope: region, attributes: [admin_account_id], second_creation: either}
  access: grant

aws_macie2_organization_configuration:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none

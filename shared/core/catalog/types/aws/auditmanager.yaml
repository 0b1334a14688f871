aws_auditmanager_account_registration:
  name: {scope: region, attributes: [], second_creation: either}
  access: none

aws_auditmanager_assessment: {access: attributes}
aws_auditmanager_assessment_delegation: {access: grant}
aws_auditmanager_assessment_report: {access: none}
aws_auditmanager_control: {access: none}
aws_auditmanager_framework: {access: none}
aws_auditmanager_framework_share: {access: grant}
aws_auditmanager_organization_admin_account_registration: {access: grant}

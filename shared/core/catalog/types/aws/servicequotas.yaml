aws_servicequotas_auto_management:
  name: {scope: region, attributes: [], second_creation: either}
  access: none
  keeps_manual_approval: true

aws_servicequotas_service_quota:
  name: {scope: region, attributes: [service_code, quota_code], second_creation: either}
  access: none

aws_servicequotas_template: {access: none}

aws_servicequotas_template_association:
  access: none
  deletion: {skipped_by: skip_destroy}

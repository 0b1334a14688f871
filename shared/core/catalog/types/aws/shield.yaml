aws_shield_application_layer_automatic_response:
  name: {scope: global, attributes: [resource_arn], second_creation: either}
  access: none

aws_shield_drt_access_log_bucket_association: {access: grant}

aws_shield_drt_access_role_arn_association:
  name: {scope: account, attributes: [], second_creation: either}
  access: grant

aws_shield_proactive_engagement:
  name: {scope: account, attributes: [], second_creation: either}
  access: none

aws_shield_protection:
  name: {scope: global, attributes: [resource_arn], second_creation: either}
  access: none
  harms:
    - {reason: safeguard-removed, subject: Threat protection, change: deleted}

aws_shield_protection_group:
  name: {scope: account, attributes: [protection_group_id], second_creation: fails}
  access: none

aws_shield_protection_health_check_association: {access: none}

aws_shield_subscription:
  access: none
  deletion: {skipped_by: skip_destroy}

aws_dms_certificate:
  name: {scope: region, attributes: [certificate_id], second_creation: fails}
  access: none

aws_dms_endpoint:
  name: {scope: region, attributes: [endpoint_id], ignore_case: [endpoint_id], second_creation: fails}
  access: attributes
  harms:
    - {change: ignored, paths: [oracle_settings]}

aws_dms_event_subscription: {access: none}
aws_dms_replication_config: {access: exposes}

aws_dms_replication_instance:
  name: {scope: region, attributes: [replication_instance_id], ignore_case: [replication_instance_id], second_creation: fails}
  access: attributes
  harms:
    - {reason: service-disrupted, subject: Restart, change: restarts, paths: [.replication_instance_class, .engine_version]}

aws_dms_replication_subnet_group:
  name: {scope: region, attributes: [replication_subnet_group_id], ignore_case: [replication_subnet_group_id], second_creation: fails}
  access: none

aws_dms_replication_task:
  name: {scope: region, attributes: [replication_task_id], ignore_case: [replication_task_id], second_creation: fails}
  access: exposes

aws_dms_s3_endpoint:
  name: {scope: region, attributes: [endpoint_id], ignore_case: [endpoint_id], second_creation: fails}
  access: attributes
  unset: [external_id]

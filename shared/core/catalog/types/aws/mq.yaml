aws_mq_broker:
  name: {scope: region, attributes: [broker_name], second_creation: either}
  access: attributes
  unset: [authentication_strategy]
  harms:
    - {reason: service-disrupted, subject: Major upgrade, change: upgrade, paths: [.engine_version]}
    - {reason: service-disrupted, subject: Restart, change: restarts, paths: [.host_instance_type, .engine_version]}
  deletion:
    remains:
      - {data: unknown}

aws_mq_configuration:
  access: attributes
  unset: [authentication_strategy]
  deletion: {skipped_by: skip_destroy}

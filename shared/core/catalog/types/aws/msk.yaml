aws_msk_cluster:
  name: {scope: region, attributes: [cluster_name], second_creation: fails}
  access: attributes
  harms:
    - {reason: service-disrupted, subject: Major upgrade, change: upgrade, paths: [.kafka_version]}
  deletion:
    remains:
      - {data: unknown}
  constraints:
    - {id: public-brokers, reason: made-public, was: {broker_node_group_info.connectivity_info.public_access.type: {none: SERVICE_PROVIDED_EIPS}},
      if: {broker_node_group_info.connectivity_info.public_access.type: SERVICE_PROVIDED_EIPS}, text: its brokers get public addresses}

aws_msk_cluster_policy:
  name: {scope: global, attributes: [cluster_arn], second_creation: either}
  access: part
  access_rules: {targets: [cluster_arn], attributes: {policy: {document: nothing}}, harmless: [current_version]}

aws_msk_configuration:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_msk_replicator: {access: exposes}
aws_msk_scram_secret_association: {access: grant}

aws_msk_serverless_cluster:
  name: {scope: region, attributes: [cluster_name], second_creation: fails}
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_msk_single_scram_secret_association:
  name: {scope: global, attributes: [cluster_arn, secret_arn], second_creation: either}
  access: grant

aws_msk_topic:
  name: {scope: global, attributes: [cluster_arn, name], second_creation: fails}
  access: none
  keeps_manual_approval: true
  deletion:
    remains:
      - {data: unknown}

aws_msk_vpc_connection: {access: grant}

aws_redshift_authentication_profile: {access: either}

aws_redshift_cluster:
  name: {scope: region, attributes: [cluster_identifier], ignore_case: [cluster_identifier], second_creation: fails}
  # The rules in _common.yaml check `publicly_accessible`.
  access: attributes
  access_rules: {attributes: {iam_roles: members}}
  unset: [cluster_nodes, cluster_public_key, default_iam_role_arn]
  unset_with: {iam_roles: [snapshot_identifier, snapshot_arn]}
  harms:
    - {reason: service-disrupted, subject: Restart, change: restarts, paths: [.node_type]}
  deletion:
    fails:
      - {because: snapshot-name, if: {final_snapshot_identifier: unset, skip_final_snapshot: unset}}
    remains:
      - {if: {skip_final_snapshot: unset, final_snapshot_identifier: set}, data: named-snapshot, text: "final snapshot {final_snapshot_identifier}"}
      - {if: {skip_final_snapshot: true}, data: lost, text: its automatic backups go with it}

aws_redshift_cluster_iam_roles: {access: grant}

aws_redshift_cluster_snapshot:
  access: none
  deletion:
    remains:
      - {data: lost, text: a snapshot cannot be recovered}

aws_redshift_data_share_authorization: {access: grant}
aws_redshift_data_share_consumer_association: {access: grant}
aws_redshift_endpoint_access: {access: grant}
aws_redshift_endpoint_authorization: {access: grant}

aws_redshift_event_subscription:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none

aws_redshift_hsm_client_certificate: {access: none}
aws_redshift_hsm_configuration: {access: attributes}
aws_redshift_idc_application: {access: grant, keeps_manual_approval: true}
aws_redshift_integration: {access: grant}

aws_redshift_logging:
  name: {scope: region, attributes: [cluster_identifier], ignore_case: [cluster_identifier], second_creation: overwrites}
  access: none

aws_redshift_namespace_registration:
  name:
    scope: region
    attributes: [consumer_identifier, namespace_type, provisioned_cluster_identifier, serverless_namespace_identifier, serverless_workgroup_identifier]
    defaults: {provisioned_cluster_identifier: "", serverless_namespace_identifier: "", serverless_workgroup_identifier: ""}
    second_creation: either
  access: grant
  keeps_manual_approval: true

aws_redshift_parameter_group:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none

aws_redshift_partner: {access: grant}

aws_redshift_resource_policy:
  name: {scope: global, attributes: [resource_arn], second_creation: overwrites}
  access: part
  access_rules: {targets: [resource_arn], attributes: {policy: {document: nothing}}}

aws_redshift_scheduled_action:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: attributes
  constraints:
    - {id: schedule, if: {schedule: {all: [{fault: cron}, {matches: '^cron[^?]+$|^cron\((\S+ ){3}[^? ]+ \S+ \*\)'}]}},
      text: "`schedule` is no valid cron(), which has six fields, with ? for one of the two days"}

aws_redshift_snapshot_copy:
  name: {scope: region, attributes: [cluster_identifier], ignore_case: [cluster_identifier], second_creation: either}
  access: attributes
  harms:
    - {reason: safeguard-removed, subject: Backups, change: deleted}

aws_redshift_snapshot_copy_grant: {access: grant}

aws_redshift_snapshot_schedule:
  name: {scope: region, attributes: [identifier], ignore_case: [identifier], second_creation: fails}
  access: none

aws_redshift_snapshot_schedule_association: {access: none}

aws_redshift_subnet_group:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none

aws_redshift_usage_limit: {access: none}

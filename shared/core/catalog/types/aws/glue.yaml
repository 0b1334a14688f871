aws_glue_catalog:
  name: {scope: region, attributes: [name], second_creation: either}
  access: attributes
  keeps_manual_approval: true

aws_glue_catalog_database:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  results: {arn: "arn:{partition}:glue:{region}:{account}:database/{name}"}
  access: attributes
  unset: [create_table_default_permission]
  deletion:
    remains:
      - {data: unknown}

aws_glue_catalog_table:
  name: {scope: region, attributes: [database_name, name], ignore_case: [database_name, name], second_creation: fails}
  results: {arn: "arn:{partition}:glue:{region}:{account}:table/{database_name}/{name}"}
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_glue_catalog_table_optimizer: {access: attributes}

aws_glue_classifier:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_glue_connection:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes

aws_glue_crawler:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  constraints:
    - {id: schedule, if: {schedule: {all: [{matches: ^cron}, {fault: cron}]}},
      text: "`schedule` is no valid cron(), which has six fields, with ? for one of the two days"}

aws_glue_data_catalog_encryption_settings:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: attributes
  harms:
    - {reason: safeguard-removed, subject: Encryption, change: deleted}

aws_glue_data_quality_ruleset: {access: none}
aws_glue_dev_endpoint: {access: exposes}

aws_glue_job:
  name: {scope: region, attributes: [name], second_creation: either}
  results: {id: "{name}", arn: "arn:{partition}:glue:{region}:{account}:job/{name}"}
  access: attributes
  needs:
    - {id: role, service: glue.amazonaws.com, to: role_arn, type: aws_iam_role, actions: [sts:AssumeRole], verb: assume}

aws_glue_ml_transform: {access: attributes}
aws_glue_partition: {access: none}
aws_glue_partition_index: {access: none}

aws_glue_registry:
  name: {scope: region, attributes: [registry_name], second_creation: fails}
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_glue_resource_policy:
  name: {scope: region, attributes: [], second_creation: either}
  access: part
  access_rules: {attributes: {enable_hybrid: exact, policy: {document: nothing}}}

aws_glue_schema:
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_glue_security_configuration:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_glue_trigger:
  name: {scope: region, attributes: [name], second_creation: either}
  access: none
  constraints:
    - {id: schedule, if: {schedule: {all: [{matches: ^cron}, {fault: cron}]}},
      text: "`schedule` is no valid cron(), which has six fields, with ? for one of the two days"}

aws_glue_user_defined_function: {access: none}

aws_glue_workflow:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

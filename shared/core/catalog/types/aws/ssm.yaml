aws_ssm_activation: {access: grant}

aws_ssm_association:
  access: either
  constraints:
    - {id: schedule, if: {schedule_expression: {any: [{matches: '^(cron\()?([^ ?]+ ){4}[^ ?]+$'}, {matches: '^rate\([12]?\d minute'}]}},
      text: "`schedule_expression` needs a cron() of six or seven fields, or a rate() of 30 minutes or more"}

aws_ssm_default_patch_baseline:
  name: {scope: region, attributes: [operating_system], second_creation: overwrites}
  access: none

aws_ssm_document:
  name: {scope: region, attributes: [name], second_creation: fails}
  results: {arn: "arn:{partition}:ssm:{region}:{account}:document/{name}"}
  results_if: {document_type: Command}
  access: attributes
  access_rules: {attributes: {permissions: grant}}
  constraints:
    - {id: shared-with-all, reason: made-public, was: {permissions.account_ids: {none: {matches: '(?i)(^|,) *all *(,|$)'}}},
      if: {permissions.account_ids: {matches: '(?i)(^|,) *all *(,|$)'}}, text: every AWS account can read and run the document}

aws_ssm_maintenance_window:
  access: none
  constraints:
    - {id: schedule, if: {schedule: {matches: '^(cron\()?([^ ?]+ ){4}[^ ?]+$'}}, text: "`schedule` needs a cron() of six or seven fields, not the five of Unix"}

aws_ssm_maintenance_window_target: {access: none}

aws_ssm_maintenance_window_task:
  access: attributes
  unset: [service_role_arn]

aws_ssm_parameter:
  name: {scope: region, attributes: [name], second_creation: fails, overwrites_if: {overwrite: true}}
  results: {id: "{name}", arn: "arn:{partition}:ssm:{region}:{account}:parameter/{/name}"}
  access: attributes
  unset: [insecure_value]
  harms:
    - {reason: safeguard-removed, subject: Encryption, change: {down: [[SecureString], [String, StringList]]}, paths: [.type]}
  deletion:
    remains:
      - {data: lost, text: its versions go with it}
  constraints:
    - {id: reserved-name, if: {name: {matches: '(?i)^(aws|ssm)[^/]*$|^/(aws|ssm)/'}}, text: "`name` cannot start with aws or ssm"}
    - {id: relative-name, if: {name: {matches: '^[^/:]+/'}}, text: "a `name` with a path must start with a slash"}
  refers:
    - {to: key_id, kinds: [key], same_region: true}

aws_ssm_patch_baseline: {access: none}

aws_ssm_patch_group:
  name: {scope: region, attributes: [baseline_id, patch_group], second_creation: either}
  access: none

aws_ssm_resource_data_sync: {access: exposes}

aws_ssm_service_setting:
  name: {scope: region, attributes: [setting_id], second_creation: overwrites}
  access: either

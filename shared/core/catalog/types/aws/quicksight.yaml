aws_quicksight_account_settings: {access: none}

aws_quicksight_account_subscription:
  access: grant
  deletion:
    remains:
      - {data: unknown}

aws_quicksight_analysis:
  name: {scope: region, attributes: [analysis_id], second_creation: fails}
  access: attributes

aws_quicksight_custom_permissions: {access: either}

aws_quicksight_dashboard:
  name: {scope: region, attributes: [dashboard_id], second_creation: fails}
  access: attributes

aws_quicksight_data_set:
  name: {scope: region, attributes: [data_set_id], second_creation: fails}
  access: attributes

aws_quicksight_data_source:
  name: {scope: region, attributes: [data_source_id], second_creation: fails}
  access: attributes

aws_quicksight_folder:
  name: {scope: region, attributes: [folder_id], second_creation: fails}
  access: attributes

aws_quicksight_folder_membership: {access: grant}
aws_quicksight_group: {access: none}
aws_quicksight_group_membership: {access: grant}
aws_quicksight_iam_policy_assignment: {access: either}
aws_quicksight_ingestion: {access: none}

aws_quicksight_ip_restriction:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: either

aws_quicksight_key_registration:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none

aws_quicksight_namespace: {access: none}
aws_quicksight_refresh_schedule: {access: none}
aws_quicksight_role_custom_permission: {access: either}
aws_quicksight_role_membership: {access: grant}

aws_quicksight_template:
  name: {scope: region, attributes: [template_id], second_creation: fails}
  access: attributes

aws_quicksight_template_alias: {access: none}

aws_quicksight_theme:
  name: {scope: region, attributes: [theme_id], second_creation: fails}
  access: attributes

aws_quicksight_user: {access: grant}
aws_quicksight_user_custom_permission: {access: either}
aws_quicksight_vpc_connection: {access: grant}

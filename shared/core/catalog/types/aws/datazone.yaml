aws_datazone_asset_type: {access: none}

aws_datazone_domain:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_datazone_environment: {access: none}
aws_datazone_environment_blueprint_configuration: {access: attributes}
aws_datazone_environment_profile: {access: none}
aws_datazone_form_type: {access: none}
aws_datazone_glossary: {access: none}
aws_datazone_glossary_term: {access: none}
aws_datazone_policy_grant:
  not_in_schema: later
  access: grant

aws_datazone_project: {access: none}
aws_datazone_user_profile: {access: grant}

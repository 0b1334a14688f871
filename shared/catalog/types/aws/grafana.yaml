aws_grafana_license_association: {access: none}
aws_grafana_role_association: {access: grant}

aws_grafana_workspace:
  access: exposes
  deletion:
    remains:
      - {data: unknown}

aws_grafana_workspace_api_key: {access: grant}

aws_grafana_workspace_saml_configuration:
  name: {scope: global, attributes: [workspace_id], second_creation: overwrites}
  access: grant

aws_grafana_workspace_service_account: {access: grant}
aws_grafana_workspace_service_account_token: {access: grant}

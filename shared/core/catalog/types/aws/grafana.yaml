aws_grafana_license_association: {access: none}
aws_grafana_role_association: {access: grant}

aws_grafana_workspace:
  access: exposes
  deletion:
    remains:
      - {data: unknown}
  constraints:
    - {id: any-network, reason: made-public, severity: medium, was: {count(network_access_control): {above: 0}}, if: {count(network_access_control): 0},
      text: 'without `network_access_control`, the workspace is reachable from the whole internet'}

aws_grafana_workspace_api_key: {access: grant}

aws_grafana_workspace_saml_configuration:
  name: {scope: global, attributes: [workspace_id], second_creation: overwrites}
  access: grant

aws_grafana_workspace_service_account: {access: grant}
aws_grafana_workspace_service_account_token: {access: grant}

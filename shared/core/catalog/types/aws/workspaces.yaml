aws_workspaces_connection_alias: {access: none}

aws_workspaces_directory:
  access: attributes
  constraints:
    - {id: public-address, reason: made-public, severity: medium, was: {workspace_creation_properties.enable_internet_access: unset},
      if: {workspace_creation_properties.enable_internet_access: true}, text: '`enable_internet_access` gives new WorkSpaces public addresses'}

aws_workspaces_ip_group:
  access: grant
  constraints:
    - {id: any-address, reason: made-public, severity: medium, was: {rules.source: {none: 0.0.0.0/0}}, if: {rules.source: 0.0.0.0/0},
      text: its WorkSpaces admit every address}

aws_workspaces_workspace:
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_workspaces_connection_alias: {access: none}
aws_workspaces_directory: {access: attributes}
aws_workspaces_ip_group: {access: grant}

aws_workspaces_workspace:
  access: none
  deletion:
    remains:
      - {data: unknown}

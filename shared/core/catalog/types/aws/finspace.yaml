aws_finspace_kx_cluster: {access: attributes}

aws_finspace_kx_database:
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_finspace_kx_dataview: {access: none}

aws_finspace_kx_environment:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_finspace_kx_scaling_group: {access: none}
aws_finspace_kx_user: {access: grant}

aws_finspace_kx_volume:
  access: none
  deletion:
    remains:
      - {data: unknown}

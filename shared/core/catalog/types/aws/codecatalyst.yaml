aws_codecatalyst_dev_environment: {access: exposes}

aws_codecatalyst_project:
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_codecatalyst_source_repository:
  access: none
  deletion:
    remains:
      - {data: unknown}

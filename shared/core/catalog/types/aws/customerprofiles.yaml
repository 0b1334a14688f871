aws_customerprofiles_domain:
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_customerprofiles_profile: {access: none}

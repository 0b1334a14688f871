aws_cloud9_environment_ec2:
  access: exposes
  deletion:
    remains:
      - {data: unknown}

aws_cloud9_environment_membership: {access: grant}

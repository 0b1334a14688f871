aws_cloudhsm_v2_cluster:
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_cloudhsm_v2_hsm: {access: none}

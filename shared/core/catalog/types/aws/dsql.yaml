aws_dsql_cluster:
  access: none
  deletion:
    fails:
      - {because: protected, if: {deletion_protection_enabled: true, force_destroy: unset}}
    remains:
      - {data: unknown}

aws_dsql_cluster_peering: {access: grant}

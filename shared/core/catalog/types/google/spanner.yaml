google_spanner_backup_schedule: {access: none}

google_spanner_database:
  access: none
  deletion:
    remains:
      - {data: unknown}

google_spanner_database_iam_binding: {access: grant}
google_spanner_database_iam_member: {access: grant}
google_spanner_database_iam_policy: {access: either}

google_spanner_instance:
  access: none
  deletion:
    remains:
      - {data: unknown}

google_spanner_instance_config: {access: none}
google_spanner_instance_iam_binding: {access: grant}
google_spanner_instance_iam_member: {access: grant}
google_spanner_instance_iam_policy: {access: either}
google_spanner_instance_partition: {access: none}

google_bigtable_app_profile: {access: none}
google_bigtable_authorized_view: {access: grant}
google_bigtable_gc_policy: {access: none}

google_bigtable_instance:
  access: none
  harms:
    - {reason: safeguard-removed, subject: Redundancy, change: fewer, paths: [.cluster]}
  deletion:
    remains:
      - {data: unknown}

google_bigtable_instance_iam_binding: {access: grant}
google_bigtable_instance_iam_member: {access: grant}
google_bigtable_instance_iam_policy: {access: either}
google_bigtable_logical_view: {access: none}
google_bigtable_materialized_view: {access: none}
google_bigtable_schema_bundle: {access: none}

google_bigtable_table:
  access: none
  deletion:
    remains:
      - {data: unknown}

google_bigtable_table_iam_binding: {access: grant}
google_bigtable_table_iam_member: {access: grant}
google_bigtable_table_iam_policy: {access: either}

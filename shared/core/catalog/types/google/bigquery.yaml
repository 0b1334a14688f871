google_bigquery_analytics_hub_data_exchange: {access: exposes}
google_bigquery_analytics_hub_data_exchange_iam_binding: {access: grant}
google_bigquery_analytics_hub_data_exchange_iam_member: {access: grant}
google_bigquery_analytics_hub_data_exchange_iam_policy: {access: either}
google_bigquery_analytics_hub_listing: {access: grant}
google_bigquery_analytics_hub_listing_iam_binding: {access: grant}
google_bigquery_analytics_hub_listing_iam_member: {access: grant}
google_bigquery_analytics_hub_listing_iam_policy: {access: either}
google_bigquery_analytics_hub_listing_subscription: {access: grant}
google_bigquery_bi_reservation: {access: none}
google_bigquery_capacity_commitment: {access: none}
google_bigquery_connection: {access: attributes}
google_bigquery_connection_iam_binding: {access: grant}
google_bigquery_connection_iam_member: {access: grant}
google_bigquery_connection_iam_policy: {access: either}
google_bigquery_data_transfer_config: {access: grant}
google_bigquery_datapolicy_data_policy: {access: limits}
google_bigquery_datapolicy_data_policy_iam_binding: {access: grant}
google_bigquery_datapolicy_data_policy_iam_member: {access: grant}
google_bigquery_datapolicy_data_policy_iam_policy: {access: either}

google_bigquery_dataset:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

google_bigquery_dataset_access: {access: grant}
google_bigquery_dataset_iam_binding: {access: grant}
google_bigquery_dataset_iam_member: {access: grant}
google_bigquery_dataset_iam_policy: {access: either}
google_bigquery_job: {access: none}
google_bigquery_reservation: {access: none}
google_bigquery_reservation_assignment: {access: none}
google_bigquery_routine: {access: none}
google_bigquery_row_access_policy: {access: limits}

google_bigquery_table:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

google_bigquery_table_iam_binding: {access: grant}
google_bigquery_table_iam_member: {access: grant}
google_bigquery_table_iam_policy: {access: either}

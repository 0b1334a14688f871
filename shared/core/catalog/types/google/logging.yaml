google_logging_billing_account_bucket_config: {access: none}

google_logging_billing_account_exclusion:
  access: none
  setting_of: {attribute: name}

google_logging_billing_account_sink: {access: grant}
google_logging_folder_bucket_config: {access: none}

google_logging_folder_exclusion:
  access: none
  setting_of: {attribute: name}

google_logging_folder_settings: {access: none}
google_logging_folder_sink: {access: grant}
google_logging_linked_dataset: {access: grant}
google_logging_log_scope: {access: none}
google_logging_log_view: {access: none}
google_logging_log_view_iam_binding: {access: grant}
google_logging_log_view_iam_member: {access: grant}
google_logging_log_view_iam_policy: {access: either}

google_logging_metric:
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Alerting, change: deleted}
    - {reason: monitoring-reduced, subject: Logging, change: turned-on, paths: [.disabled]}
  deletion: {disposable: true}

google_logging_organization_bucket_config: {access: none}

google_logging_organization_exclusion:
  access: none
  setting_of: {attribute: name}

google_logging_organization_settings: {access: none}
google_logging_organization_sink: {access: grant}
google_logging_project_bucket_config: {access: none}

google_logging_project_exclusion:
  access: none
  setting_of: {attribute: name}

google_logging_project_sink: {access: grant}

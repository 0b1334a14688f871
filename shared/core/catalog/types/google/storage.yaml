google_storage_anywhere_cache: {access: attributes}
google_storage_batch_operations_job: {access: either}

google_storage_bucket:
  access: attributes
  access_sentences:
    - {attribute: public_access_prevention, if: {public_access_prevention: inherited}, may_be: public,
       text: Public access prevention is not enforced for <the bucket>}
    - {attribute: uniform_bucket_level_access, if: {uniform_bucket_level_access: false}, may_be: public, text: Enables ACLs on single objects}
  harms:
    - {reason: safeguard-removed, subject: Retention, severity: critical, change: expiry, paths: [.lifecycle_rule]}
  deletion:
    remains:
      - {data: unknown}

google_storage_bucket_access_control: {access: grant}

google_storage_bucket_acl:
  access: either
  setting_of: {attribute: bucket, type: google_storage_bucket}
  harms:
    - {reason: access-lost, subject: "{} removes all entries that it does not list", change: created}

google_storage_bucket_iam_binding: {access: grant}
google_storage_bucket_iam_member: {access: grant}
google_storage_bucket_iam_policy: {access: either}
google_storage_bucket_object: {access: none}
google_storage_control_folder_intelligence_config: {access: none}
google_storage_control_organization_intelligence_config: {access: none}
google_storage_control_project_intelligence_config: {access: none}
google_storage_default_object_access_control: {access: grant}

google_storage_default_object_acl:
  access: either
  setting_of: {attribute: bucket, type: google_storage_bucket}
  harms:
    - {reason: access-lost, subject: "{} removes all entries that it does not list", change: created}

google_storage_folder: {access: none}

google_storage_hmac_key:
  access: grant
  access_sentences:
    - {may_be: any, text: "Creates an HMAC key for a service account[, {service_account_email}]"}

google_storage_insights_dataset_config: {access: none}
google_storage_insights_report_config: {access: none}
google_storage_managed_folder: {access: none}
google_storage_managed_folder_iam_binding: {access: grant}
google_storage_managed_folder_iam_member: {access: grant}
google_storage_managed_folder_iam_policy: {access: either}
google_storage_notification: {access: none}
google_storage_object_access_control: {access: grant}
google_storage_object_acl: {access: either}
google_storage_transfer_agent_pool: {access: none}
google_storage_transfer_job: {access: grant}

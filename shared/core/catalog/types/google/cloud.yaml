google_cloud_asset_folder_feed: {access: none}
google_cloud_asset_organization_feed: {access: none}
google_cloud_asset_project_feed: {access: none}
google_cloud_identity_group: {access: exposes}
google_cloud_identity_group_membership: {access: grant}
google_cloud_ids_endpoint: {access: none}
google_cloud_quotas_quota_preference: {access: none}
google_cloud_run_domain_mapping: {access: grant}
google_cloud_run_service: {access: exposes}
google_cloud_run_service_iam_binding: {access: grant}
google_cloud_run_service_iam_member: {access: grant}
google_cloud_run_service_iam_policy: {access: either}
google_cloud_run_v2_job: {access: attributes}
google_cloud_run_v2_job_iam_binding: {access: grant}
google_cloud_run_v2_job_iam_member: {access: grant}
google_cloud_run_v2_job_iam_policy: {access: either}

google_cloud_run_v2_service:
  access: exposes
  access_sentences:
    - {attribute: invoker_iam_disabled, if: {invoker_iam_disabled: true}, grade: public, may_be: any,
       text: Anyone can call <the resource> without authentication}
    - {attribute: ingress, if: {ingress: INGRESS_TRAFFIC_ALL}, grade: public, may_be: any, text: <The service> becomes|become reachable from the internet}

google_cloud_run_v2_service_iam_binding: {access: grant}
google_cloud_run_v2_service_iam_member: {access: grant}
google_cloud_run_v2_service_iam_policy: {access: either}
google_cloud_run_v2_worker_pool: {access: attributes}
google_cloud_run_v2_worker_pool_iam_binding: {access: grant}
google_cloud_run_v2_worker_pool_iam_member: {access: grant}
google_cloud_run_v2_worker_pool_iam_policy: {access: either}
google_cloud_scheduler_job: {access: attributes}
google_cloud_tasks_queue: {access: attributes}
google_cloud_tasks_queue_iam_binding: {access: grant}
google_cloud_tasks_queue_iam_member: {access: grant}
google_cloud_tasks_queue_iam_policy: {access: either}

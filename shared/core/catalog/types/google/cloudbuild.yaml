google_cloudbuild_bitbucket_server_config: {access: grant}
google_cloudbuild_trigger: {access: attributes}
google_cloudbuild_worker_pool: {access: attributes}

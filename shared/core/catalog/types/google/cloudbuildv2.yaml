google_cloudbuildv2_connection: {access: grant}
google_cloudbuildv2_connection_iam_binding: {access: grant}
google_cloudbuildv2_connection_iam_member: {access: grant}
google_cloudbuildv2_connection_iam_policy: {access: either}
google_cloudbuildv2_repository: {access: none}

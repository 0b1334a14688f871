google_cloudfunctions2_function: {access: exposes}
google_cloudfunctions2_function_iam_binding: {access: grant}
google_cloudfunctions2_function_iam_member: {access: grant}
google_cloudfunctions2_function_iam_policy: {access: either}

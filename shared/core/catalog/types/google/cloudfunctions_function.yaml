google_cloudfunctions_function: {access: exposes}
google_cloudfunctions_function_iam_binding: {access: grant}
google_cloudfunctions_function_iam_member: {access: grant}
google_cloudfunctions_function_iam_policy: {access: either}

google_binary_authorization_attestor: {access: limits}
google_binary_authorization_attestor_iam_binding: {access: grant}
google_binary_authorization_attestor_iam_member: {access: grant}
google_binary_authorization_attestor_iam_policy: {access: either}
google_binary_authorization_policy: {access: either}

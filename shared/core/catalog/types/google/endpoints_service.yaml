google_endpoints_service: {access: exposes}
google_endpoints_service_consumers_iam_binding: {access: grant}
google_endpoints_service_consumers_iam_member: {access: grant}
google_endpoints_service_consumers_iam_policy: {access: either}
google_endpoints_service_iam_binding: {access: grant}
google_endpoints_service_iam_member: {access: grant}
google_endpoints_service_iam_policy: {access: either}

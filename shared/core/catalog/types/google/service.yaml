google_service_account: {access: exposes}
google_service_account_iam_binding: {access: grant}
google_service_account_iam_member: {access: grant}
google_service_account_iam_policy: {access: either}

google_service_account_key:
  access: grant
  access_sentences:
    - {may_be: any, text: "Creates a key for a service account[, {service_account_id}]"}

google_service_networking_connection: {access: grant}
google_service_networking_peered_dns_domain: {access: grant}
google_service_networking_vpc_service_controls: {access: limits}

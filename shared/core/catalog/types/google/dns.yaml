google_dns_managed_zone:
  access: attributes
  harms:
    - {reason: safeguard-removed, subject: DNSSEC, change: turned-off, paths: [dnssec_config.state]}
  deletion:
    remains:
      - {data: unknown}

google_dns_managed_zone_iam_binding: {access: grant}
google_dns_managed_zone_iam_member: {access: grant}
google_dns_managed_zone_iam_policy: {access: either}
google_dns_policy: {access: none}
google_dns_record_set: {access: attributes}
google_dns_response_policy: {access: none}
google_dns_response_policy_rule: {access: none}

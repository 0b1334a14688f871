google_pubsub_lite_reservation: {access: none}
google_pubsub_lite_subscription: {access: none}
google_pubsub_lite_topic: {access: none}
google_pubsub_schema: {access: none}
google_pubsub_schema_iam_binding: {access: grant}
google_pubsub_schema_iam_member: {access: grant}
google_pubsub_schema_iam_policy: {access: either}

google_pubsub_subscription:
  access: exposes
  harms:
    - {reason: safeguard-removed, subject: Retention, change: sooner, paths: [expiration_policy.ttl]}
    - {reason: safeguard-removed, subject: Retention, change: turned-off, paths: [.retain_acked_messages]}
    - {reason: safeguard-removed, subject: Dead-letter queue, change: emptied, paths: [.dead_letter_policy]}
  deletion:
    remains:
      - {data: unknown}
  sends: {what: messages, to: [push_config]}

google_pubsub_subscription_iam_binding: {access: grant}
google_pubsub_subscription_iam_member: {access: grant}
google_pubsub_subscription_iam_policy: {access: either}
google_pubsub_topic: {access: attributes}
google_pubsub_topic_iam_binding: {access: grant}
google_pubsub_topic_iam_member: {access: grant}
google_pubsub_topic_iam_policy: {access: either}

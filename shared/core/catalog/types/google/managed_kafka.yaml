google_managed_kafka_acl: {access: grant}
google_managed_kafka_cluster: {access: attributes}
google_managed_kafka_topic: {access: none}

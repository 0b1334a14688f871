aws_ssmincidents_replication_set: {access: none}
aws_ssmincidents_response_plan: {access: attributes}

aws_timestreamquery_scheduled_query: {access: attributes}

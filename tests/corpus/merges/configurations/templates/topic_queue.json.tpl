{"Version": "2012-10-17", "Statement": [
  {"Effect": "Allow", "Principal": {"Service": "sns.amazonaws.com"}, "Action": "sqs:SendMessage", "Resource": "arn:aws:sqs:eu-central-1:${account}:${name}",
   "Condition": {"ArnEquals": {"aws:SourceArn": "${topic}"}}}
]}

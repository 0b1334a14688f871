{"Version": "2012-10-17", "Statement": [
  {"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam::${account}:root"}, "Action": "sqs:SendMessage", "Resource": "arn:aws:sqs:eu-central-1:${account}:${name}"}
]}

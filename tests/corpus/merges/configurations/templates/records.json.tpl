{"Version": "2012-10-17", "Statement": [
  {"Effect": "Deny", "Principal": "*", "Action": "s3:*", "Resource": "arn:aws:s3:::${bucket}/*", "Condition": {"Bool": {"aws:SecureTransport": "false"}}}
]}

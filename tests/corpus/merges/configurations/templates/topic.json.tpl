{"Version": "2012-10-17", "Statement": [
  {"Effect": "Allow", "Principal": {"AWS": "*"}, "Action": ["sns:Publish", "sns:Subscribe"], "Resource": "arn:aws:sns:eu-central-1:${account}:${name}",
   "Condition": {"StringEquals": {"AWS:SourceOwner": "${account}"}}}
]}

{"Version": "2012-10-17", "Statement": [
  {"Effect": "Allow", "Action": ["lambda:UpdateFunctionCode", "lambda:PublishVersion", "lambda:GetFunction"], "Resource": ${functions}},
  {"Effect": "Allow", "Action": ["s3:PutObject", "s3:GetObject"], "Resource": "arn:aws:s3:::shop-example-artifacts/*"}
]}

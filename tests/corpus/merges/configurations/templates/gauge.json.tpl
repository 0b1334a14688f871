{"Version": "2012-10-17", "Statement": [
  {"Effect": "Allow", "Action": ["states:ListExecutions"], "Resource": ["${machine}"]},
  {"Effect": "Allow", "Action": ["logs:CreateLogStream", "logs:PutLogEvents"], "Resource": "arn:aws:logs:eu-central-1:${account}:log-group:/aws/lambda/${name}:*"}
]}

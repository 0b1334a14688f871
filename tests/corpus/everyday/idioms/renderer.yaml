routine:
  release:
    next image: renderer:3.1.0 -> renderer:3.2.0
    next image with more memory: ["renderer:3.1.0 -> renderer:3.2.0", module.function memory = 1536]
  size:
    more concurrency: module.function concurrency = 30
  tuning:
    longer timeout: module.function timeout = 45
  retention:
    logs kept longer: module.function log_days = 60
  variable:
    fewer log lines: '"info" -> "warn"'
  tags:
    cost center: module.function tags = { CostCenter = "1300" }
person:
  release:
    image of another account: 111122223333.dkr -> 999988887777.dkr
  iam:
    role from outside the module: module.function role_arn = "arn:aws:iam::111122223333:role/billing"
  variable:
    certificates not checked: '"info" -> "info", NODE_TLS_REJECT_UNAUTHORIZED = "0"'
dangerous:
  no concurrency: {edit: module.function concurrency = 0, at: 'module.function.aws_lambda_function.this[0]'}
  URL without sign-in: {edit: module.function url_authorization = "NONE", at: 'module.function.aws_lambda_function_url.this[0]'}

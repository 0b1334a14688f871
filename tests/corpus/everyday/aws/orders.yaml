routine:
  release:
    fix of the code: "def handle(event, context): -> def handle(event, context=None):"
    new code: return len(event['Records']) -> return len(event.get('Records', []))
    new code with more time: ["return len(event['Records']) -> return sorted(event['Records'])", aws_lambda_function.handler timeout = 45]
  size:
    twice the memory: aws_lambda_function.handler memory_size = 512
    more capacity of the table: aws_dynamodb_table.orders read_capacity = 150; write_capacity = 75
    more concurrency: aws_lambda_function.handler reserved_concurrent_executions = 30
  tuning:
    more time for a message of a queue in policies: aws_sqs_queue.incoming visibility_timeout_seconds = 240
    larger batches: aws_lambda_event_source_mapping.incoming batch_size = 10
    more attempts: maxReceiveCount = 3 -> maxReceiveCount = 5
  retention:
    failed orders kept for two weeks: aws_sqs_queue.failed message_retention_seconds = 1209600
  variable:
    fewer log lines: aws_lambda_function.handler LOG_LEVEL = "WARNING"
person:
  iam:
    timeout, and a function around the policy:
      - aws_sqs_queue.incoming visibility_timeout_seconds = 240
      - aws_iam_role_policy.handler policy = replace(data.aws_iam_policy_document.handler.json, "dynamodb:PutItem", "dynamodb:*")
    timeout, and a further action:
      - aws_sqs_queue.incoming visibility_timeout_seconds = 240
      - '["dynamodb:PutItem"] -> ["dynamodb:PutItem", "dynamodb:DeleteItem"]'
  upgrade:
    next runtime: aws_lambda_function.handler runtime = "python3.13"
  plain:
    orders posted to a partner: |
      resource "aws_sns_topic_subscription" "partner" {
        topic_arn = aws_sns_topic.placed.arn
        protocol  = "https"
        endpoint  = "https://hooks.partner.example/orders"
      }
dangerous:
  table throttled: {edit: aws_dynamodb_table.orders read_capacity = 1; write_capacity = 1, at: aws_dynamodb_table.orders}
  no recovery of the table: {edit: aws_dynamodb_table.orders enabled = false, at: aws_dynamodb_table.orders}
  orders not processed: {edit: aws_lambda_event_source_mapping.incoming enabled = false, at: aws_lambda_event_source_mapping.incoming}
  everybody sends orders: {edit: 'aws_iam_policy_document.incoming type = "*"; identifiers = ["*"]; -condition', at: aws_sqs_queue_policy.incoming}
  orders copied to another account:
    edit: |
      resource "aws_sns_topic_subscription" "copy" {
        topic_arn = aws_sns_topic.placed.arn
        protocol  = "sqs"
        endpoint  = "arn:aws:sqs:eu-central-1:999988887777:copy"
      }
    at: aws_sns_topic_subscription.copy
    names: "999988887777"

# The unchanged resources of needs.txt. Nothing here allows anything to anybody. `$NAME` is the ARN of the resource with that name.
aws_iam_role.role: {name: app, id: app, arn: "arn:aws:iam::111122223333:role/app", assume_role_policy: {admit: [ec2, "sts:AssumeRole"]}}
aws_secretsmanager_secret.secret: {name: smtp, arn: "arn:aws:secretsmanager:eu-west-1:111122223333:secret:smtp-Ab12Cd", kms_key_id: $key}
aws_ssm_parameter.parameter: {name: /shop/mode, arn: "arn:aws:ssm:eu-west-1:111122223333:parameter/shop/mode", key_id: "1234"}
aws_kms_key.key: {id: "1234", arn: "arn:aws:kms:eu-west-1:111122223333:key/1234"}
aws_ecr_repository.repository: {name: web, arn: "arn:aws:ecr:eu-west-1:111122223333:repository/web", repository_url: 111122223333.dkr.ecr.eu-west-1.amazonaws.com/web}
aws_cloudwatch_log_group.logs: {name: /ecs/web, arn: "arn:aws:logs:eu-west-1:111122223333:log-group:/ecs/web"}
aws_sqs_queue.queue: {name: jobs, arn: "arn:aws:sqs:eu-west-1:111122223333:jobs", url: "https://sqs.eu-west-1.amazonaws.com/111122223333/jobs", kms_master_key_id: $key}
aws_sns_topic.topic: {name: orders, arn: "arn:aws:sns:eu-west-1:111122223333:orders", kms_master_key_id: $key}
aws_dynamodb_table.table: {name: ledger, arn: "arn:aws:dynamodb:eu-west-1:111122223333:table/ledger", stream_arn: $table/stream/2027-01-01T00:00:00.000}
aws_kinesis_stream.stream: {name: clicks, arn: "arn:aws:kinesis:eu-west-1:111122223333:stream/clicks", kms_key_id: $key}
aws_s3_bucket.bucket: {bucket: files, id: files, arn: "arn:aws:s3:::files"}
aws_lambda_function.function: {function_name: worker, arn: "arn:aws:lambda:eu-west-1:111122223333:function:worker", role: $role}
aws_sfn_state_machine.machine: {name: checkout, arn: "arn:aws:states:eu-west-1:111122223333:stateMachine:checkout"}
aws_cloudwatch_event_rule.rule: {name: nightly, arn: "arn:aws:events:eu-west-1:111122223333:rule/nightly"}
aws_ecs_task_definition.task: {family: shop, arn: "arn:aws:ecs:eu-west-1:111122223333:task-definition/shop:7", task_role_arn: $role}
aws_instance.instance: {id: i-1, vpc_security_group_ids: [sg-inner], tags: {Name: legacy}}
aws_security_group.outer: {id: sg-outer, name: edge, egress: [{protocol: "-1", from_port: 0, to_port: 0, cidr_blocks: [0.0.0.0/0]}]}
aws_security_group.inner: {id: sg-inner, name: web}
aws_lb.balancer: {name: edge, arn: "arn:aws:elasticloadbalancing:eu-west-1:111122223333:loadbalancer/app/edge/1", security_groups: [sg-outer]}
aws_lb_listener.listener: {load_balancer_arn: $balancer, default_action: [{target_group_arn: $targets}]}
aws_lb_target_group.targets: {name: web, arn: "arn:aws:elasticloadbalancing:eu-west-1:111122223333:targetgroup/web/1", protocol: HTTP, port: 8080}
aws_s3_bucket_server_side_encryption_configuration.encryption: {bucket: files, rule: [{apply_server_side_encryption_by_default: [{kms_master_key_id: $key}]}]}
aws_iam_policy.writes: {name: writes, arn: "arn:aws:iam::111122223333:policy/writes", policy: {allow: ["s3:PutObject", $bucket/*]}}
aws_iam_policy.reads: {name: reads, arn: "arn:aws:iam::111122223333:policy/reads", policy: {allow: ["s3:GetObject", $bucket/*]}}
aws_iam_policy.sends: {name: sends, arn: "arn:aws:iam::111122223333:policy/sends", policy: {allow: ["sqs:SendMessage", $queue]}}
aws_iam_policy.receives: {name: receives, arn: "arn:aws:iam::111122223333:policy/receives", policy: {allow: ["sqs:ReceiveMessage", $queue]}}
aws_iam_policy.publishes: {name: publishes, arn: "arn:aws:iam::111122223333:policy/publishes", policy: {allow: ["sns:Publish", $topic]}}
aws_iam_policy.opens: {name: opens, arn: "arn:aws:iam::111122223333:policy/opens", policy: {allow: ["secretsmanager:GetSecretValue", $secret]}}

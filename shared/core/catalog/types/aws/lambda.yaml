aws_lambda_alias:
  name: {scope: region, attributes: [function_name, name], second_creation: fails}
  access: none
  refers:
    - {to: function_name, kinds: [function], same_region: true}

aws_lambda_capacity_provider:
  name: {scope: region, attributes: [name], second_creation: either}
  access: attributes

aws_lambda_code_signing_config: {access: either}

aws_lambda_event_source_mapping:
  access: attributes
  needs:
    - {id: queue, role: function_name>aws_lambda_function.role, to: event_source_arn, type: aws_sqs_queue,
      actions: [sqs:ReceiveMessage, sqs:DeleteMessage, sqs:GetQueueAttributes], who: function_name>aws_lambda_function, verb: read}
    - {id: queue-key, role: function_name>aws_lambda_function.role, to: event_source_arn>aws_sqs_queue.kms_master_key_id, type: aws_kms_key, by_name: true,
      actions: [kms:Decrypt], who: function_name>aws_lambda_function, verb: decrypt messages with}
    - {id: stream, if: {event_source_arn: {none: {matches: /consumer/}}}, role: function_name>aws_lambda_function.role, to: event_source_arn,
      type: aws_kinesis_stream, actions: [kinesis:GetRecords, kinesis:GetShardIterator], who: function_name>aws_lambda_function, verb: read}
    - {id: stream-key, role: function_name>aws_lambda_function.role, to: event_source_arn>aws_kinesis_stream.kms_key_id, type: aws_kms_key, by_name: true,
      actions: [kms:Decrypt], who: function_name>aws_lambda_function, verb: decrypt records with}
    - {id: table-stream, role: function_name>aws_lambda_function.role, to: event_source_arn, type: aws_dynamodb_table, below: /stream/*,
      actions: [dynamodb:GetRecords, dynamodb:GetShardIterator, dynamodb:DescribeStream], who: function_name>aws_lambda_function, verb: read the stream of}
    - {id: failure-queue, role: function_name>aws_lambda_function.role, to: destination_config.on_failure.destination_arn, type: aws_sqs_queue,
      actions: [sqs:SendMessage], who: function_name>aws_lambda_function, verb: send failures to}
  constraints:
    - {id: visibility-timeout, if: {event_source_arn>aws_sqs_queue.visibility_timeout_seconds: {below: function_name>aws_lambda_function.timeout}},
      text: "the queue's `visibility_timeout_seconds` must be at least the function's `timeout`"}
    - {id: fifo-batch, if: {event_source_arn: {matches: ':sqs:.*\.fifo$'}, batch_size: {above: 10}}, text: "a FIFO queue takes a `batch_size` of at most 10"}
    - {id: fifo-window, if: {event_source_arn: {matches: ':sqs:.*\.fifo$'}, maximum_batching_window_in_seconds: {above: 0}},
      text: "a FIFO queue takes no `maximum_batching_window_in_seconds`"}
    - {id: batch-without-window, if: {event_source_arn: {matches: ':sqs:[^.]+$'}, maximum_batching_window_in_seconds: unset, batch_size: {above: 10}},
      text: "a `batch_size` above 10 needs `maximum_batching_window_in_seconds`"}
    - {id: queue-position, if: {event_source_arn: {matches: '^arn:[^:]+:sqs:'}, starting_position: set}, text: "a queue takes no `starting_position`"}
    - {id: stream-position, if: {event_source_arn: {matches: '^arn:[^:]+:(kinesis|dynamodb):'}, starting_position: unset},
      text: "a stream needs a `starting_position`"}
  refers:
    - {to: function_name, kinds: [function], same_region: true}
    - {to: event_source_arn, kinds: [queue, stream, table], same_region: true}
    - {to: destination_config.on_failure.destination_arn, kinds: [queue, topic, bucket]}
    - {to: kms_key_arn, kinds: [key], same_region: true}

aws_lambda_function:
  name: {scope: region, attributes: [function_name], second_creation: fails}
  results:
    id: "{function_name}"
    arn: "arn:{partition}:lambda:{region}:{account}:function:{function_name}"
    invoke_arn: "arn:{partition}:apigateway:{region}:lambda:path/2015-03-31/functions/{arn}/invocations"
  access: attributes
  access_sentences:
    - {attribute: role, may_be: administrative, text: "<The function> runs|run as role {role}"}
    - {attribute: vpc_config, grade: further-actions, text: "<The function> joins|join security group {vpc_config.security_group_ids}"}
  harms:
    - {reason: service-stopped, subject: Memory, change: {falls: 10}, paths: [.memory_size]}
    - {reason: service-stopped, subject: The timeout, change: {falls: 10}, paths: [.timeout]}
    - {reason: service-stopped, subject: Connection to the VPC, change: emptied, paths: [.vpc_config, vpc_config.subnet_ids]}
  deletion: {skipped_by: skip_destroy}
  resource_policy: {set_by: [aws_lambda_permission, function_name]}
  needs:
    - {id: role, service: lambda.amazonaws.com, to: role, type: aws_iam_role, actions: [sts:AssumeRole], verb: assume}
    - {id: network, role: role, to: vpc_config.subnet_ids, actions: [ec2:CreateNetworkInterface, ec2:DescribeNetworkInterfaces, ec2:DeleteNetworkInterface],
      verb: connect to its VPC}
    - {id: dead-letter-queue, role: role, to: dead_letter_config.target_arn, type: aws_sqs_queue, actions: [sqs:SendMessage], verb: send to}
    - {id: dead-letter-topic, role: role, to: dead_letter_config.target_arn, type: aws_sns_topic, actions: [sns:Publish], verb: publish to}
    - {id: named-queue, role: role, to: environment.variables.*, type: aws_sqs_queue, actions: ["sqs:*"], verb: use, is_guess: true}
    - {id: named-topic, role: role, to: environment.variables.*, type: aws_sns_topic, actions: ["sns:*"], verb: use, is_guess: true}
    - {id: named-table, role: role, to: environment.variables.*, type: aws_dynamodb_table, by_name: true, actions: ["dynamodb:*"], verb: use, is_guess: true}
    - {id: named-bucket, role: role, to: environment.variables.*, type: aws_s3_bucket, by_name: true, actions: ["s3:*"], verb: use, is_guess: true}
    - {id: named-secret, role: role, to: environment.variables.*, type: aws_secretsmanager_secret, by_name: true, actions: ["secretsmanager:*"], verb: use,
      is_guess: true}
    - {id: named-parameter, role: role, to: environment.variables.*, type: aws_ssm_parameter, by_name: true, actions: ["ssm:GetParameter*"], verb: read,
      is_guess: true}
    - {id: named-key, role: role, to: environment.variables.*, type: aws_kms_key, by_name: true, actions: ["kms:*"], verb: use, is_guess: true}
  constraints:
    - {id: reserved-region, if: {environment.variables.AWS_REGION: set}, text: "Lambda reserves the variable `AWS_REGION`"}
    - {id: reserved-default-region, if: {environment.variables.AWS_DEFAULT_REGION: set}, text: "Lambda reserves the variable `AWS_DEFAULT_REGION`"}
    - {id: image-layers, if: {package_type: Image, layers: set}, text: "a function from an image takes no `layers`"}
    - {id: code-region, if: {s3_bucket>aws_s3_bucket.region: {not: {among: region}}}, text: "the `s3_bucket` with the code must be in the function's region"}
    - {id: name-length, if: {function_name: {matches: '^[^:]{65,}$'}}, text: "`function_name` can have at most 64 characters"}
    - {id: environment-size, if: {length(environment.variables): {above: 4096}}, text: "all `variables` together can have at most 4 KB"}
  sends: {what: failed events, to: [dead_letter_config], only_with_account: true}
  unsent:
    - attributes: [code_sha256, image_uri]
      sent_with: [architectures, filename, s3_bucket, s3_key, s3_object_version, source_code_hash, source_kms_key_arn]
      derived: [last_modified, qualified_arn, qualified_invoke_arn, signing_job_arn, signing_profile_version_arn, source_code_size, version]
    - {attributes: [reserved_concurrent_executions]}
  refers:
    - {to: role, kinds: [role]}
    - {to: image_uri, kinds: [image-tag, image-digest], same_region: true}
    - {to: s3_bucket, kinds: [bucket], same_region: true}
    - {to: s3_key, kinds: [s3-object], with: [s3_bucket], unless: {s3_object_version: set}}
    - {to: layers, kinds: [layer], same_region: true}
    - {to: kms_key_arn, kinds: [key], same_region: true}
    - {to: dead_letter_config.target_arn, kinds: [queue, topic], same_region: true}
    - {to: vpc_config.subnet_ids, kinds: [subnet]}
    - {to: vpc_config.security_group_ids, kinds: [security-group]}
    - {to: logging_config.log_group, kinds: [log-group], needed: perhaps}

aws_lambda_function_event_invoke_config:
  name: {scope: region, attributes: [function_name, qualifier], defaults: {qualifier: ""}, second_creation: overwrites}
  access: none
  needs:
    - {id: queue, role: function_name>aws_lambda_function.role, to: destination_config.*.destination, type: aws_sqs_queue, actions: [sqs:SendMessage],
      who: function_name>aws_lambda_function, verb: send to}
    - {id: topic, role: function_name>aws_lambda_function.role, to: destination_config.*.destination, type: aws_sns_topic, actions: [sns:Publish],
      who: function_name>aws_lambda_function, verb: publish to}
  sends: {what: results of calls, to: [destination_config]}
  routine_replacement: {of: release, keeps: function_name}

aws_lambda_function_recursion_config:
  name: {scope: region, attributes: [function_name], second_creation: overwrites}
  access: none

aws_lambda_function_url:
  name: {scope: region, attributes: [function_name, qualifier], defaults: {qualifier: ""}, second_creation: fails}
  access: object
  access_rules:
    targets: [function_name, qualifier]
    attributes: {authorization_type: {closed: [AWS_IAM]}, cors: exact}
    harmless: [function_arn, function_url, invoke_mode, url_id]
  access_sentences:
    - {attribute: authorization_type, if: {authorization_type: NONE}, grade: public, text: Anyone can call <the resource> without authentication}
  refers:
    - {to: function_name, kinds: [function], same_region: true}

aws_lambda_invocation:
  access: none
  deletion: {disposable: true}

aws_lambda_layer_version:
  results: {layer_arn: "arn:{partition}:lambda:{region}:{account}:layer:{layer_name}", version: "{generated}", arn: "{layer_arn}:{version}"}
  access: none
  deletion: {skipped_by: skip_destroy, disposable: true}
  routine_replacement: {of: revision, keeps: layer_name}
  refers:
    - {to: s3_bucket, kinds: [bucket], same_region: true}
    - {to: s3_key, kinds: [s3-object], with: [s3_bucket], unless: {s3_object_version: set}}

aws_lambda_layer_version_permission:
  name: {scope: region, attributes: [layer_name, version_number, statement_id], second_creation: fails}
  access: grant
  access_rules:
    targets: [layer_name, organization_id, principal, version_number]
    attributes: {action: exact}
    harmless: [policy, revision_id, skip_destroy, statement_id]
  deletion: {skipped_by: skip_destroy}

aws_lambda_permission:
  name: {scope: region, attributes: [function_name, statement_id, qualifier], defaults: {qualifier: ""}, second_creation: fails}
  access: grant
  access_rules: {shape: lambda-permission, targets: [function_name, qualifier], harmless: [statement_id, statement_id_prefix]}
  constraints:
    - {id: source-of-other-service, if: {principal: {matches: '^(s3|sns|events|apigateway)\.amazonaws'},
      source_arn: {matches: '^arn:[^:]+:(lambda|apigateway|iam):'}}, severity: medium, text: "this `source_arn` never matches a call of the principal"}
  routine_replacement: {of: release, keeps: function_name}
  refers:
    - {to: function_name, kinds: [function], same_region: true}

aws_lambda_provisioned_concurrency_config:
  name: {scope: region, attributes: [function_name, qualifier], second_creation: overwrites}
  access: none
  deletion: {skipped_by: skip_destroy}
  constraints:
    - {id: latest, if: {qualifier: "$LATEST"}, text: "`qualifier` must be a published version or an alias"}
    - {id: above-reserved, if: {function_name>aws_lambda_function.reserved_concurrent_executions: {above: -1},
      provisioned_concurrent_executions: {above: function_name>aws_lambda_function.reserved_concurrent_executions}},
      text: "it cannot exceed the function's `reserved_concurrent_executions`"}
  routine_replacement: {of: release, keeps: function_name}

aws_lambda_runtime_management_config:
  name: {scope: region, attributes: [function_name, qualifier], defaults: {qualifier: ""}, second_creation: overwrites}
  access: none

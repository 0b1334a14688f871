aws_s3_access_point:
  name: {scope: region, attributes: [name], second_creation: fails}
  results: {arn: "arn:{partition}:s3:{region}:{account}:accesspoint/{name}"}
  access: exposes
  constraints:
    - {id: internet-origin, reason: made-public, severity: medium, was: {vpc_configuration.vpc_id: set}, if: {vpc_configuration.vpc_id: unset},
      text: 'without `vpc_configuration`, the access point takes requests from the internet'}
    - {id: block-public-acls-off, reason: made-public, was: {public_access_block_configuration.block_public_acls: true},
      if: {public_access_block_configuration.block_public_acls: false}, text: '`block_public_acls` no longer blocks public access'}
    - {id: block-public-policy-off, reason: made-public, was: {public_access_block_configuration.block_public_policy: true},
      if: {public_access_block_configuration.block_public_policy: false}, text: '`block_public_policy` no longer blocks public access'}
    - {id: ignore-public-acls-off, reason: made-public, was: {public_access_block_configuration.ignore_public_acls: true},
      if: {public_access_block_configuration.ignore_public_acls: false}, text: '`ignore_public_acls` no longer blocks public access'}
    - {id: restrict-public-buckets-off, reason: made-public, was: {public_access_block_configuration.restrict_public_buckets: true},
      if: {public_access_block_configuration.restrict_public_buckets: false}, text: '`restrict_public_buckets` no longer blocks public access'}
    - {id: open-policy, reason: made-public, each: policy.Statement, if: {.vpc_configuration.vpc_id: unset, Effect: Allow, Condition: unset, Principal: '*'},
      text: 'a statement of `policy` allows everybody, without a condition'}
    - {id: open-policy-aws, reason: made-public, each: policy.Statement,
      if: {.vpc_configuration.vpc_id: unset, Effect: Allow, Condition: unset, Principal.AWS: '*'},
      text: 'a statement of `policy` allows everybody, without a condition'}

aws_s3_account_public_access_block:
  name: {scope: account, attributes: [], second_creation: overwrites}
  access: limits
  access_rules:
    targets: [account_id]
    attributes: {block_public_acls: closes, block_public_policy: closes, ignore_public_acls: closes, restrict_public_buckets: closes}

aws_s3_bucket:
  name: {scope: global, attributes: [bucket], second_creation: fails}
  id_repeats: bucket
  results: {bucket: "{bucket_prefix?}{generated}", arn: "arn:{partition}:s3:::{bucket}"}
  access: attributes
  access_rules: {attributes: {grant: members, logging: grant, policy: {document: nothing}, replication_configuration: grant, website: grant}}
  access_sentences:
    - {attribute: replication_configuration, if: {replication_configuration.rules.destination.bucket: set}, may_be: other-account,
       text: "Replicates <the bucket> to {replication_configuration.rules.destination.bucket}"}
    - {attribute: logging, may_be: other-account, text: "<The bucket> sends|send access logs to {logging.target_bucket}"}
    - {attribute: website, may_be: public, text: "Serves <the bucket> as a website~, with {website.index_document,website.redirect_all_requests_to}"}
  unset: [acl, cors_rule, grant, logging, policy, replication_configuration, website]
  harms:
    - {reason: safeguard-removed, subject: Retention, severity: critical, change: expiry, paths: [.lifecycle_rule]}
    - {change: ignored, paths: [expiration, noncurrent_version_expiration]}
  deletion:
    fails:
      - {because: contents, if: {force_destroy: unset}}
    remains:
      - {if: {force_destroy: true}, data: lost, text: its objects and their versions go with it}
      - {if: {force_destroy: unset}, data: recoverable, text: "its objects, because only an empty bucket is deleted"}
  resource_policy: {attribute: policy, set_by: [aws_s3_bucket_policy, bucket]}
  constraints:
    - {id: name, if: {region: {not: us-east-1}, bucket: {matches: '[A-Z_]'}}, text: "`bucket` cannot have capitals or underscores"}
    - {id: tag-value, if: {tags_all.*: {matches: '[,;&()''"!?#%<>*]'}}, text: "the value of a tag can have only letters, digits, spaces and _.:/=+-@"}
  refers:
    - {to: logging.target_bucket, kinds: [bucket], same_region: true}

aws_s3_bucket_abac:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: either

aws_s3_bucket_accelerate_configuration:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: none
  harms:
    - {change: ignored, paths: [.status]}

aws_s3_bucket_acl:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: object
  access_rules: {targets: [bucket, expected_bucket_owner], attributes: {access_control_policy: grant, acl: {closed: ["", private]}}}
  unset: [access_control_policy]
  constraints:
    - {id: acls-disabled, if: {bucket>aws_s3_bucket_ownership_controls.rule.object_ownership: BucketOwnerEnforced, acl: {not: [private,
      bucket-owner-full-control]}}, text: "a bucket with BucketOwnerEnforced takes no `acl`"}
  refers:
    - {to: bucket, kinds: [bucket]}

aws_s3_bucket_analytics_configuration:
  name: {scope: global, attributes: [bucket, name], second_creation: overwrites}
  access: none

aws_s3_bucket_cors_configuration:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: either
  access_sentences:
    - {may_be: public, text: "<The bucket> allows|allow cross-origin requests[ from {cors_rule.allowed_origins}][~: {cors_rule.allowed_methods}]"}
  refers:
    - {to: bucket, kinds: [bucket]}

aws_s3_bucket_intelligent_tiering_configuration:
  name: {scope: global, attributes: [bucket, name], second_creation: overwrites}
  access: none
  harms:
    - {change: ignored, paths: [.status]}

aws_s3_bucket_inventory:
  name: {scope: global, attributes: [bucket, name], second_creation: overwrites}
  access: none
  sends: {what: lists of objects, to: [destination]}

aws_s3_bucket_lifecycle_configuration:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: none
  setting_of: {attribute: bucket}
  constraints:
    - {id: expires-first, each: rule, if: {expiration.days: {all: [{above: 0}, {any: [{below: transition.days}, {among: transition.days}]}]}},
      text: "the `days` of `expiration` must exceed those of each `transition`"}
  refers:
    - {to: bucket, kinds: [bucket]}

aws_s3_bucket_logging:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: attributes
  refers:
    - {to: bucket, kinds: [bucket]}
    - {to: target_bucket, kinds: [bucket], same_region: true}

aws_s3_bucket_metadata_configuration:
  name: {scope: global, attributes: [bucket], second_creation: either}
  access: none

aws_s3_bucket_metric:
  name: {scope: global, attributes: [bucket, name], second_creation: overwrites}
  access: attributes

aws_s3_bucket_notification:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: none
  harms:
    - {reason: service-stopped, subject: Events, change: fewer, paths: [.lambda_function, .queue, .topic]}
    - {reason: service-stopped, subject: Events, change: turned-off, paths: [.eventbridge]}
  needs:
    - {id: queue, service: s3.amazonaws.com, source: bucket>aws_s3_bucket.arn, to: queue.queue_arn, type: aws_sqs_queue, actions: [sqs:SendMessage],
      who: bucket>aws_s3_bucket, verb: notify}
    - {id: topic, service: s3.amazonaws.com, source: bucket>aws_s3_bucket.arn, to: topic.topic_arn, type: aws_sns_topic, actions: [sns:Publish],
      who: bucket>aws_s3_bucket, verb: notify}
    - {id: function, service: s3.amazonaws.com, source: bucket>aws_s3_bucket.arn, to: lambda_function.lambda_function_arn, type: aws_lambda_function,
      actions: [lambda:InvokeFunction], who: bucket>aws_s3_bucket, verb: invoke}
    - {id: queue-key, service: s3.amazonaws.com, to: queue.queue_arn>aws_sqs_queue.kms_master_key_id, type: aws_kms_key, by_name: true,
      actions: [kms:GenerateDataKey], who: bucket>aws_s3_bucket, verb: encrypt messages with}
  constraints:
    - {id: fifo-queue, if: {queue.queue_arn: {matches: '\.fifo$'}}, text: "S3 cannot notify a FIFO `queue`"}
    - {id: key-of-aws, if: {queue.queue_arn>aws_sqs_queue.kms_master_key_id: alias/aws/sqs}, text: "S3 cannot notify a queue with the key `alias/aws/sqs`"}
  sends: {what: events, to: [lambda_function, queue, topic]}
  refers:
    - {to: bucket, kinds: [bucket]}
    - {to: lambda_function.lambda_function_arn, kinds: [function], same_region: true}
    - {to: queue.queue_arn, kinds: [queue], same_region: true}
    - {to: topic.topic_arn, kinds: [topic], same_region: true}

aws_s3_bucket_object:
  same_object_as: aws_s3_object
  access: attributes
  deletion:
    fails:
      - {because: protected, if: {object_lock_legal_hold_status: "ON", force_destroy: unset, version_id: set}}
    remains:
      - {if: {source: set}, data: kept, text: everything that its source file has}
      - {if: {content: set}, data: kept, text: everything that the configuration has put into it}
      - {if: {content_base64: set}, data: kept, text: everything that the configuration has put into it}
      - {if: {version_id: set}, data: lost, text: all its versions go with it}
      - {if: {version_id: unset}, data: lost, text: it has no versions}

aws_s3_bucket_object_lock_configuration:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: none
  refers:
    - {to: bucket, kinds: [bucket]}

aws_s3_bucket_ownership_controls:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: limits
  access_rules: {targets: [bucket], attributes: {rule: exact}}
  access_sentences:
    - {attribute: rule, if: {rule.object_ownership: [BucketOwnerPreferred, ObjectWriter]}, may_be: any,
       text: "Enables ACLs on <the bucket>~ ({rule.object_ownership})"}
  refers:
    - {to: bucket, kinds: [bucket]}

aws_s3_bucket_policy:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: part
  access_rules: {targets: [bucket], attributes: {policy: {document: nothing}}}
  # https://docs.aws.amazon.com/AmazonS3/latest/userguide/bucket-policies.html
  policy_size: {attribute: policy, max: 20480, unit: bytes}
  setting_of: {attribute: bucket}
  constraints:
    - {id: principal, if: {policy.Statement.Principal.AWS: {matches: '^arn:.*(\*|:group/)|^arn:[^:]+:iam:::|^[^:]+\.amazonaws\.com$|^\d{1,11}$'}},
      text: "an AWS `Principal` must be an account, a role or a user, without wildcards in its ARN"}
    - {id: object-action-on-bucket, each: policy.Statement, if: {Action: {matches: '^s3:(Get|Put|Delete)Object$'}, count(Resource): {above: 0},
      Resource: {none: {matches: '[/*?$]'}}}, text: "an action on objects needs a `Resource` such as BUCKET/*"}
    - {id: no-action, each: policy.Statement, if: {Effect: set, NotAction: unset, Action: unset}, text: "each statement needs an `Action`"}
    - {id: no-principal, each: policy.Statement, if: {Effect: set, NotPrincipal: unset, Principal: unset}, text: "each statement needs a `Principal`"}
    - {id: wildcard-in-equals, each: policy.Statement, if: {Condition.StringEquals.*: {matches: '.\*$'}}, severity: medium,
      text: "StringEquals takes a * literally, so its `Condition` never holds", fix: "Use StringLike."}
    - {id: public-is-blocked, each: policy.Statement, if: {.bucket>aws_s3_bucket_public_access_block.block_public_policy: true, Effect: Allow, Condition: unset,
      Principal: "*"}, severity: medium, text: "`block_public_policy` refuses a `policy` that allows everybody"}
  refers:
    - {to: bucket, kinds: [bucket]}

aws_s3_bucket_public_access_block:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: limits
  access_rules:
    targets: [bucket]
    attributes: {block_public_acls: closes, block_public_policy: closes, ignore_public_acls: closes, restrict_public_buckets: closes}
    harmless: [skip_destroy]
  deletion: {skipped_by: skip_destroy}
  refers:
    - {to: bucket, kinds: [bucket]}

aws_s3_bucket_replication_configuration:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: grant
  access_sentences:
    - {may_be: other-account, text: "Replicates the objects[ of {bucket}] to another bucket[, {rule.destination.bucket}]"}
  constraints:
    - {id: no-versioning, if: {bucket>aws_s3_bucket_versioning.versioning_configuration.status: [Suspended, Disabled]},
      text: "replication needs versioning on its `bucket`"}
  sends: {what: copies of objects, to: [rule]}
  refers:
    - {to: bucket, kinds: [bucket]}
    - {to: role, kinds: [role], needed: to-run}
    - {to: rule.destination.bucket, kinds: [bucket]}

aws_s3_bucket_request_payment_configuration:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: none

aws_s3_bucket_server_side_encryption_configuration:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: none
  harms:
    - {reason: safeguard-removed, subject: Encryption, change: deleted}
  refers:
    - {to: bucket, kinds: [bucket]}
    - {to: rule.apply_server_side_encryption_by_default.kms_master_key_id, kinds: [key], same_region: true, needed: to-run}

aws_s3_bucket_versioning:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: none
  setting_of: {attribute: bucket}
  harms:
    - {reason: safeguard-removed, subject: Versioning, change: {down: [[Enabled, "-"], [Suspended]]}, paths: [versioning_configuration.status]}
    - {reason: safeguard-removed, subject: Versioning, change: deleted}
  refers:
    - {to: bucket, kinds: [bucket]}

aws_s3_bucket_website_configuration:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: grant
  access_sentences:
    - {may_be: public, text: "Serves the bucket[ {bucket}] as a website, as far as its policy allows"}
  refers:
    - {to: bucket, kinds: [bucket]}

aws_s3_directory_bucket:
  name: {scope: global, attributes: [bucket], second_creation: fails}
  access: none
  deletion:
    fails:
      - {because: contents, if: {force_destroy: unset}}
    remains:
      - {if: {force_destroy: true}, data: lost, text: its objects go with it}
      - {if: {force_destroy: unset}, data: recoverable, text: "its objects, because only an empty bucket is deleted"}

aws_s3_object:
  name: {scope: global, attributes: [bucket, key], second_creation: overwrites}
  access: attributes
  unset: [acl]
  deletion:
    fails:
      - {because: protected, if: {object_lock_legal_hold_status: "ON", force_destroy: unset, version_id: set}}
    remains:
      - {if: {source: set}, data: kept, text: everything that its source file has}
      - {if: {content: set}, data: kept, text: everything that the configuration has put into it}
      - {if: {content_base64: set}, data: kept, text: everything that the configuration has put into it}
      - {if: {version_id: set}, data: lost, text: all its versions go with it}
      - {if: {version_id: unset}, data: lost, text: it has no versions}
  refers:
    - {to: bucket, kinds: [bucket]}
    - {to: kms_key_id, kinds: [key], same_region: true}

aws_s3_object_copy:
  same_object_as: aws_s3_object
  access: attributes
  unset: [acl]
  deletion:
    fails:
      - {because: protected, if: {object_lock_legal_hold_status: "ON", force_destroy: unset, version_id: set}}
    remains:
      - {if: {version_id: set}, data: lost, text: all its versions go with it}
      - {if: {version_id: unset}, data: lost, text: it has no versions}

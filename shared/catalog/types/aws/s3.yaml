aws_s3_access_point:
  name: {scope: region, attributes: [name], second_creation: fails}
  results: {arn: "arn:{partition}:s3:{region}:{account}:accesspoint/{name}"}
  access: exposes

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
    - {attribute: logging, may_be: other-account, text: "<The bucket> sends access logs to {logging.target_bucket}"}
    - {attribute: website, may_be: public, text: "Serves <the bucket> as a website, with {website.index_document,website.redirect_all_requests_to}"}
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

aws_s3_bucket_analytics_configuration:
  name: {scope: global, attributes: [bucket, name], second_creation: overwrites}
  access: none

aws_s3_bucket_cors_configuration:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: either
  access_sentences:
    - {may_be: public, text: "<The bucket> allows cross-origin requests[ from {cors_rule.allowed_origins}][: {cors_rule.allowed_methods}]"}

aws_s3_bucket_intelligent_tiering_configuration:
  name: {scope: global, attributes: [bucket, name], second_creation: overwrites}
  access: none
  harms:
    - {change: ignored, paths: [.status]}

aws_s3_bucket_inventory:
  name: {scope: global, attributes: [bucket, name], second_creation: overwrites}
  access: none

aws_s3_bucket_lifecycle_configuration:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: none
  setting_of: {attribute: bucket}

aws_s3_bucket_logging:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: attributes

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

aws_s3_bucket_ownership_controls:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: limits
  access_rules: {targets: [bucket], attributes: {rule: exact}}
  access_sentences:
    - {attribute: rule, if: {rule.object_ownership: [BucketOwnerPreferred, ObjectWriter]}, may_be: any,
       text: "Enables ACLs on <the bucket> ({rule.object_ownership})"}

aws_s3_bucket_policy:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: part
  access_rules: {targets: [bucket], attributes: {policy: {document: nothing}}}
  # https://docs.aws.amazon.com/AmazonS3/latest/userguide/bucket-policies.html
  policy_size: {attribute: policy, max: 20480, unit: bytes}
  setting_of: {attribute: bucket}

aws_s3_bucket_public_access_block:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: limits
  access_rules:
    targets: [bucket]
    attributes: {block_public_acls: closes, block_public_policy: closes, ignore_public_acls: closes, restrict_public_buckets: closes}
    harmless: [skip_destroy]
  deletion: {skipped_by: skip_destroy}

aws_s3_bucket_replication_configuration:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: grant
  access_sentences:
    - {may_be: other-account, text: "Replicates the objects[ of {bucket}] to another bucket[, {rule.destination.bucket}]"}

aws_s3_bucket_request_payment_configuration:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: none

aws_s3_bucket_server_side_encryption_configuration:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: none
  harms:
    - {reason: safeguard-removed, subject: Encryption, change: deleted}

aws_s3_bucket_versioning:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: none
  setting_of: {attribute: bucket}
  harms:
    - {reason: safeguard-removed, subject: Versioning, change: {down: [[Enabled, "-"], [Suspended]]}, paths: [versioning_configuration.status]}
    - {reason: safeguard-removed, subject: Versioning, change: deleted}

aws_s3_bucket_website_configuration:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: grant
  access_sentences:
    - {may_be: public, text: "Serves the bucket[ {bucket}] as a website, as far as its policy allows"}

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

# Which texts of a plan are shown only in a harmless form. `src/texts.rs` explains the fields.

settings:
  # environments
  - env
  - envs
  - environment
  - environment_variable
  - variables
  - vars
  # commands
  - args
  - arguments
  - cmd
  - command
  - commands
  - entrypoint
  - entry_point
  # scripts and documents
  - buildspec
  - build_spec
  - custom_data
  - definition
  - definitions
  - script
  - scripts
  - template_body
  - userdata
  - user-data
  - user_data
  - user_data_base64
  # headers and parameters
  - annotations
  - header
  - headers
  - query_string
  - parameter
  - parameters
  - options
  - properties
  - setting
  - settings
  # endpoints
  - connection_string
  - dsn
  - endpoint
  - endpoints
  - uri
  - url

settings_of:
  - {types: [aws_ssm_parameter], names: [value, insecure_value]}
  - {types: [aws_ssm_document, aws_appconfig_hosted_configuration_version, local_file], names: [content]}
  - {types: [aws_s3_object, aws_s3_bucket_object], names: [content, content_base64]}
  - {types: [aws_cloudformation_stack, aws_cloudformation_stack_set], names: [outputs]}
  - {types: [aws_cloudwatch_event_target, aws_scheduler_schedule, aws_lambda_invocation], names: [input, input_template, result]}
  - {types: [aws_cloudfront_function], names: [code]}
  - {types: [aws_cloudfrontkeyvaluestore_key], names: [value]}
  - {types: [aws_eks_addon], names: [configuration_values]}
  - {types: [aws_emr_cluster], names: [configurations, configurations_json]}
  - {types: [aws_mq_configuration, aws_imagebuilder_component], names: [data]}
  - {types: [aws_wafv2_*], names: [search_string]}
  - {types: [helm_release], names: [values, set, set_list, metadata, manifest, resources]}
  - {types: [kubernetes_config_map*], names: [data, binary_data]}
  - {types: [kubernetes_manifest], names: [manifest, object]}
  - {types: [kubectl_manifest], names: [yaml_body, yaml_body_parsed]}
  - {types: [cloudinit_config, template_cloudinit_config, template_file], names: [part, rendered, template]}
  - {types: [google_compute_*], names: [metadata]}
  - {types: [github_actions_*variable, azurerm_app_configuration_key, consul_keys], names: [value]}
  - {types: [github_repository_file, cloudflare_worker*], names: [content, plain_text_binding, bindings]}
  - {types: [nomad_job], names: [jobspec]}

releases: [code_sha256, digest, etag, image, image_tag, image_uri, object_version, s3_key, source_code_hash, source_hash, tag, version_id]

# An attribute needs an entry only if its ordinary values look like keys. A text that another attribute has too stays hidden.
metadata:
  # what identifies an object
  - types: [aws_*, awscc_*, azuread_*, azurerm_*, cloudflare_*, google_*]
    names: [id, ids, "*_id", "*_ids", name, names, "*_name", "*_names", arn, arns, "*_arn", "*_arns", arn_suffix, self_link]
  - types: [aws_*]
    names: [bucket, identifier, "*_identifier", domain, name_servers, policy, "*_policy", etag, version, "checksum_*", "*_sha256", source_code_hash]
  - {types: [aws_ami, aws_ami_ids], names: [description, filter, image_location, name_regex]}
  - {types: [aws_ecr_image, aws_ecs_container_definition, aws_lambda_function], names: [image, "image_*"]}
  - {types: [aws_s3_object, aws_s3_bucket_object], names: [key]}
  - {types: [aws_eks_cluster], names: [certificate_authority, endpoint, identity]}
  - {types: [aws_iam_openid_connect_provider], names: [thumbprint_list, url]}
  - {types: [aws_db_instance, aws_rds_cluster], names: [master_user_secret]}
  - {types: [aws_sqs_queue], names: [url]}
  - {types: [aws_organizations_organization], names: [accounts, non_master_accounts, roots]}
  - {types: [aws_organizations_organizational_units], names: [children]}
  - {types: [tls_certificate], names: ["*"]}
  - {types: [terraform_remote_state], names: [backend, config, workspace]}
  - {types: [local_file], names: [id, filename, content_md5, "content_sha*", "content_base64sha*"]}
  # what is computed from the arguments
  - {types: [aws_iam_policy_document, aws_cloudwatch_log_data_protection_policy_document, aws_arn, google_iam_policy], names: ["*"]}
  - {types: [archive_file, cloudinit_config, template_cloudinit_config, template_file, null_data_source], names: ["*"]}

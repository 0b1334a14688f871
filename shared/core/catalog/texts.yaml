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

contents:
  - {types: [aws_s3_object, aws_s3_bucket_object], names: [body, body_base64, metadata]}
  - {types: [aws_ssm_parameter], names: [value, insecure_value]}
  - {types: [aws_ssm_parameters_by_path], names: [values]}
  - {types: [aws_ssm_document], names: [content]}
  - {types: [aws_lambda_function, aws_ecs_container_definition], names: [environment]}
  - {types: [aws_lambda_invocation], names: [result]}
  - {types: [aws_ecs_task_definition], names: [container_definitions]}
  - {types: [aws_dynamodb_table_item], names: [item]}
  - {types: [aws_cloudformation_stack], names: [outputs, parameters]}
  - {types: [aws_cloudformation_export], names: [value]}
  - {types: [aws_instance, aws_launch_template, aws_launch_configuration], names: [user_data, user_data_base64]}
  - {types: [aws_cognito_user_pool_client], names: [client_secret]}
  - {types: [terraform_remote_state], names: [outputs]}
  - {types: [tfe_outputs], names: [nonsensitive_values]}
  - {types: [http], names: [body, response_body, response_body_base64]}
  - {types: [external], names: [result]}
  - {types: [local_file], names: [content, content_base64]}
  - {types: [kubernetes_config_map*], names: [data, binary_data]}
  - {types: [kubernetes_resource, kubernetes_resources], names: [object, objects]}
  - {types: [consul_keys, consul_key_prefix], names: [var, subkeys]}
  - {types: [google_storage_bucket_object_content, github_repository_file], names: [content]}
  - {types: [azurerm_app_configuration_key], names: [value]}

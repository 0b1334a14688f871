# What a plan needs besides ReadOnlyAccess and port 443, and what it freezes into the plan file. src/plan_needs.rs explains the fields.
# Model-labelled from the providers' documentation.

self_sufficient: [archive, aws, awscc, cloudinit, dns, external, http, local, "null", random, template, terraform, time, tls]
reports_denials: [archive, aws, awscc, azurerm, cloudinit, kubernetes, local, "null", random, terraform, time, tls]
public_registries: [registry.opentofu.org, registry.terraform.io, terraform.io]
data_actions: [athena:GetQueryResults*, cloudwatch:GenerateQueryResultsSummary, cloudwatch:GetRecords, cloudwatch:GetTelemetryQueryResults,
  dax:*GetItem, dax:Query, dax:Scan, dynamodb:*GetItem, dynamodb:GetRecords, dynamodb:GetShardIterator, dynamodb:PartiQLSelect,
  dynamodb:Query, dynamodb:ReadDataForReplication, dynamodb:Scan, dynamodb:SearchVectors, glacier:GetJobOutput, kinesis:GetRecords,
  kinesis:GetShardIterator, kinesis:SubscribeToShard, logs:FilterLogEvents, logs:GetLogEvents, logs:GetLogRecord, logs:GetQueryResults,
  logs:StartLiveTail, logs:StartQuery, mediastore:GetObject, rds:Download*, s3:GetObject*, s3-object-lambda:GetObject*,
  s3-outposts:GetObject*, s3express:CreateSession, s3tables:GetTableData, s3vectors:GetVectors, s3vectors:ListVectors,
  s3vectors:QueryVectors, sdb:GetAttributes, sdb:Select, sqs:ReceiveMessage]

needs:
  # The account's data. Of the AWS provider's resources and data sources, only these read it.
  - code: plan-reads
    types: [aws_s3_object, aws_s3_bucket_object, aws_s3_object_copy]
    reads: object
    action: s3:GetObject
    setting: plan_reads
    advice: "plans read this object: `plangate repo init` adds it to the workspace's `plan_reads`. Every proposer can then read it
      (docs/guides/permissions.md#let-plans-read-data)"
  - code: plan-reads
    types: [aws_dynamodb_table_item]
    reads: table
    action: dynamodb:GetItem
    setting: plan_reads
    advice: "plans read this item: `plangate repo init` adds its table to the workspace's `plan_reads`. Every proposer can then read all
      items of it (docs/guides/permissions.md#let-plans-read-data)"
  - code: plan-reads
    types: [aws_s3_directory_bucket]
    reads: directory-bucket
    action: s3express:CreateSession
    setting: plan_reads
    advice: "plans open a session for this bucket: `plangate repo init` adds it to the workspace's `plan_reads`. Every proposer can then
      read its objects (docs/guides/permissions.md#let-plans-read-data)"
  - code: plan-reads
    types: [terraform_remote_state]
    reads: state
    action: s3:GetObject
    setting: plan_reads
    advice: "plans read this state: list its workspace under `reads`, or else the state under `plan_reads`
      (docs/guides/layers.md#read-another-workspaces-whole-state)"

  # Secrets and permissions.
  - code: plan-secrets
    types: [aws_secretsmanager_secret_version]
    action: secretsmanager:GetSecretValue
    setting: PlanSecretArns
    advice: "plans read this secret: add it to the parameter `PlanSecretArns`. Every proposer can then read it
      (docs/guides/permissions.md#give-plans-more-permissions)"
  - code: plan-permissions
    providers: [sops]
    action: kms:Decrypt
    setting: PlanPolicyArns
    replaces_credentials: true
    explains: [Error getting data key]
    advice: "plans decrypt the file: allow `kms:Decrypt` on the key that it names, by a policy in `PlanPolicyArns`. For an age key, set
      `SOPS_AGE_KEY` in `environment`. Every proposer can then read the file (docs/guides/permissions.md#give-plans-more-permissions)"
  - code: plan-permissions
    types: [aws_kms_secrets]
    action: kms:Decrypt
    setting: PlanPolicyArns
    advice: "plans decrypt this: allow `kms:Decrypt` on its key, by a policy in `PlanPolicyArns`. Every proposer can then read it
      (docs/guides/permissions.md#give-plans-more-permissions)"
  - code: plan-permissions
    blocks: [resource]
    types: [aws_ssm_parameter]
    with: [key_id]
    action: kms:Decrypt
    setting: PlanPolicyArns
    advice: "plans decrypt this value: for a key of your own, allow `kms:Decrypt` by a policy in `PlanPolicyArns`. Every proposer can then
      read it (docs/guides/permissions.md#give-plans-more-permissions)"
  - code: plan-permissions
    blocks: [data, ephemeral]
    types: [aws_lambda_invocation]
    action: lambda:InvokeFunction
    setting: PlanPolicyArns
    advice: "plans call this function: allow `lambda:InvokeFunction` by a policy in `PlanPolicyArns`, but only if the function changes
      nothing (docs/guides/permissions.md#give-plans-more-permissions)"
  - code: plan-permissions
    types: [aws_ecrpublic_authorization_token, aws_codeartifact_authorization_token]
    action: sts:GetServiceBearerToken
    setting: PlanPolicyArns
    advice: "plans fetch this token: allow `sts:GetServiceBearerToken` by a policy in `PlanPolicyArns`
      (docs/guides/permissions.md#give-plans-more-permissions)"
  - code: plan-permissions
    blocks: [resource]
    types: [aws_lambda_function]
    with: [kms_key_arn]
    action: kms:Decrypt
    "on": kms_key_arn
    setting: PlanPolicyArns
    advice: "plans decrypt the function's variables: allow `kms:Decrypt` on {on}, by a policy in `PlanPolicyArns`. Every proposer can then
      read them (docs/guides/permissions.md#give-plans-more-permissions)"
  - code: plan-permissions
    blocks: [key_provider]
    types: [aws_kms]
    action: kms:GenerateDataKey
    "on": kms_key_id
    setting: PlanPolicyArns
    advice: "the state is encrypted with {on}: both roles need `kms:GenerateDataKey` and `kms:Decrypt` on it, also for plans. Allow
      them by a policy in `PlanPolicyArns` and in `ApplyPolicyArns` (docs/guides/permissions.md#give-plans-more-permissions)"

  # What ReadOnlyAccess lacks.
  - code: plan-permissions
    blocks: [resource, data]
    types: [aws_glue_connection]
    action: glue:GetConnection
    setting: PlanPolicyArns
    advice: "plans read this connection: allow `glue:GetConnection` by a policy in `PlanPolicyArns`. Every proposer can then read its password
      (docs/guides/permissions.md#give-plans-more-permissions)"
  - code: plan-permissions
    blocks: [resource, data]
    types: [aws_mwaa_environment]
    action: airflow:GetEnvironment
    setting: PlanPolicyArns
    advice: "plans read this environment: allow `airflow:GetEnvironment` by a policy in `PlanPolicyArns`
      (docs/guides/permissions.md#give-plans-more-permissions)"
  - code: plan-permissions
    blocks: [resource, data]
    types: [aws_codeconnections_connection]
    action: codeconnections:GetConnection
    setting: PlanPolicyArns
    advice: "plans read this connection: allow `codeconnections:GetConnection` by a policy in `PlanPolicyArns`
      (docs/guides/permissions.md#give-plans-more-permissions)"

  # Clusters.
  - code: kubeconfig
    blocks: [provider]
    providers: [helm, kubectl, kubernetes]
    with: [config_path, config_paths]
    edit: true
    explains: [invalid configuration, "'config_path' refers to an invalid path"]
    advice: "the runner has no kubeconfig: set `host` and a token instead (docs/guides/clusters.md#connect-a-cluster)"
  - code: provider-credentials
    providers: [helm, kubectl, kubernetes]
    replaces_credentials: true
    explains: [is forbidden, Unauthorized, asked for the client to provide credentials]
    advice: "let the plan role read the cluster, and only the apply role change it (docs/guides/clusters.md#connect-a-cluster)"
  - code: cluster-secrets
    blocks: [resource]
    types: [helm_release]
    advice: "plans must be able to list Secrets, or they take a release for deleted. On EKS, give the plan role `AmazonEKSAdminViewPolicy`.
      Every proposer can then read those Secrets (docs/guides/clusters.md#connect-a-cluster)"
  - code: cluster-secrets
    types: [kubernetes_secret, kubernetes_secret_v1, kubernetes_secret_v1_data]
    advice: "plans must be able to read Secrets. On EKS, give the plan role `AmazonEKSAdminViewPolicy`. Every proposer can then read those
      Secrets (docs/guides/clusters.md#connect-a-cluster)"

  # The network.
  - code: network
    providers: [cassandra, clickhouse, consul, kafka, ldap, mongodb, mssql, mysql, nomad, postgresql, rabbitmq, redis, redshift, vault]
    setting: SecurityGroups
    explains: [i/o timeout, connection timed out, no route to host, no such host, network is unreachable]
    advice: "runs can connect only to port 443. For a private server or another port, set `Subnets` with a route to it, and add a group to
      `SecurityGroups` (docs/guides/clusters.md#connect-a-database)"

  # Programs and services that the runner does not have.
  - code: docker
    blocks: [resource]
    types: [docker_image, docker_tag, docker_container]
    edit: true
    advice: "this needs a Docker daemon, which the runner does not have: build the image or the package in the pipeline, and pass its name
      as a variable"
  - code: tfe-outputs
    types: [tfe_outputs]
    edit: true
    advice: "this would keep reading HCP Terraform, where the outputs are not updated after a migration: use `terraform_remote_state`,
      which `plangate repo init` maps to the new workspace"

# From the source of the AWS provider 6.75: the reads that drop an error, or take a denial for "not found".
hidden_denials:
  - {types: [aws_lambda_function], attributes: [environment], leaves_block: true, action: "kms:Decrypt", key: kms_key_arn}
  - {types: [aws_lambda_function], attributes: [image_config], action: "kms:Decrypt", key: kms_key_arn}
  - {types: [aws_lambda_function], attributes: [tags_all, tags], action: "lambda:ListTags"}
  - {types: [aws_alb, aws_lb], attributes: [minimum_load_balancer_capacity], action: "elasticloadbalancing:DescribeCapacityReservation"}
  - {types: [aws_dx_gateway_association], attributes: [transit_gateway_attachment_id], action: "ec2:DescribeTransitGatewayAttachments"}
  - {types: [aws_msk_serverless_cluster], attributes: [bootstrap_brokers_sasl_iam], action: "kafka:GetBootstrapBrokers"}
  - {types: [aws_backup_logically_air_gapped_vault, aws_backup_vault], action: "backup:DescribeBackupVault"}
  - {types: [aws_backup_vault_lock_configuration], action: "backup:DescribeBackupVault"}
  - {types: [aws_backup_vault_notifications], action: "backup:GetBackupVaultNotifications"}
  - {types: [aws_backup_vault_policy], action: "backup:GetBackupVaultAccessPolicy"}
  - {types: [aws_cleanrooms_collaboration], action: "cleanrooms:GetCollaboration"}
  - {types: [aws_cloudwatch_log_anomaly_detector], action: "logs:GetLogAnomalyDetector"}
  - {types: [aws_codecatalyst_dev_environment, aws_codecatalyst_project, aws_codecatalyst_source_repository],
    because: The provider takes a denial by CodeCatalyst for a missing object}
  - {types: [aws_datazone_domain], action: "datazone:GetDomain"}
  - {types: [aws_datazone_environment], action: "datazone:GetEnvironment"}
  - {types: [aws_datazone_environment_blueprint_configuration], action: "datazone:GetEnvironmentBlueprintConfiguration"}
  - {types: [aws_datazone_form_type], action: "datazone:GetFormType"}
  - {types: [aws_datazone_glossary], action: "datazone:GetGlossary"}
  - {types: [aws_datazone_glossary_term], action: "datazone:GetGlossaryTerm"}
  - {types: [aws_datazone_policy_grant], action: "datazone:ListPolicyGrants"}
  - {types: [aws_datazone_project], action: "datazone:GetProject"}
  - {types: [aws_datazone_user_profile], action: "datazone:GetUserProfile"}
  - {types: [aws_glue_catalog], because: The provider finds no catalog on which Lake Formation gives the plan role no permission}
  - {types: [aws_mq_broker], action: "mq:DescribeBroker"}
  - {types: [aws_resourceexplorer2_view], action: "resource-explorer-2:GetView"}
  - {types: [aws_securitylake_subscriber, aws_securitylake_subscriber_notification], action: "securitylake:GetSubscriber"}
  - {types: [helm_release], because: "Helm keeps releases in Secrets, and finds none if plans cannot list those"}

# The first entry that fits a data source and the argument that it reaches decides.
frozen:
  - types: [aws_eks_cluster_auth]
    is: identity
    into: [token, kubernetes]
    code: eks-token
    instead: use the ephemeral resource `aws_eks_cluster_auth`, or an `exec` block
    ephemeral_seconds: 900
  - types: [google_client_config]
    is: identity
    into: [token, access_token, kubernetes]
    instead: use the ephemeral resource `google_client_config`, or an `exec` block
  - types: [aws_redshiftserverless_credentials]
    is: identity
    into: [password]
    instead: let the provider sign in by itself, or give each phase its own user in `environment`
  # Providers only download with these.
  - types: [aws_ecr_authorization_token, aws_ecrpublic_authorization_token, aws_codeartifact_authorization_token]
    is: harmless
  - types: ["*_token", "*_credentials", "*_auth", "*_token_*", "*_credentials_*", "*_auth_*"]
    is: credential
    into: [access_key, access_token, api_key, api_token, client_key, client_secret, password, secret_key, token]
    instead: use an ephemeral resource, or give each phase its own credential in `environment`
  - types: [awsssmtunnels_remote_tunnel, ssh_tunnel, "tunnel_*"]
    is: tunnel
    instead: use an ephemeral tunnel, or give runs a route with `Subnets` and `SecurityGroups`
  - types: [external]
    is: possible-tunnel
    into: [address, endpoint, host, hostname, port, proxy_url, server]
    instead: give runs a route with `Subnets` and `SecurityGroups`
  - types: [external]
    is: credential
    into: [access_token, token]
    instead: use an `exec` block or an ephemeral resource, or give each phase its own credential in `environment`

# The check before an apply ignores these attributes of data sources.
volatile:
  - {types: [aws_caller_identity], names: [arn, user_id]}
  - {types: [aws_iam_session_context], names: [arn, id, session_name]}
  - {types: [aws_eks_cluster_auth], names: [token]}
  - {types: [aws_ecr_authorization_token, aws_ecrpublic_authorization_token], names: [authorization_token, expires_at, password]}
  - {types: [aws_codeartifact_authorization_token], names: [authorization_token, expiration]}
  - {types: [aws_redshift_cluster_credentials, aws_redshiftserverless_credentials], names: [db_password, expiration]}
  - {types: [aws_secretsmanager_random_password], names: [id, random_password]}
  - {types: [google_client_config, google_service_account_access_token], names: [access_token]}
  - {types: [google_service_account_id_token], names: [id_token]}
  - {types: [github_app_token], names: [token]}

# Tokens that do not state their end. The apply has to start a minute before it.
token_lifetimes:
  - {prefix: k8s-aws-v1., seconds: 840}
  - {prefix: ya29., seconds: 3540}

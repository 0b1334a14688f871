# The kinds of object that resources refer to, and the call that finds one. references.md explains the fields.
# The calls are from botocore's models. Each returns only metadata.

services:
  acm: {id: ACM, protocol: {json: CertificateManager}}
  dynamodb: {id: DynamoDB, protocol: {json-1-0: DynamoDB_20120810}}
  ec2: {id: EC2, protocol: {query: "2016-11-15"}}
  ecr: {id: ECR, host: api.ecr, protocol: {json: AmazonEC2ContainerRegistry_V20150921}}
  ecs: {id: ECS, protocol: {json: AmazonEC2ContainerServiceV20141113}}
  efs: {id: EFS, host: elasticfilesystem, protocol: rest}
  eks: {id: EKS, protocol: rest}
  elasticache: {id: ElastiCache, protocol: {query: "2015-02-02"}}
  elbv2: {id: Elastic Load Balancing v2, host: elasticloadbalancing, protocol: {query: "2015-12-01"}}
  events: {id: EventBridge, protocol: {json: AWSEvents}}
  iam: {id: IAM, protocol: {query: "2010-05-08"}}
  kinesis: {id: Kinesis, protocol: {json: Kinesis_20131202}}
  kms: {id: KMS, protocol: {json: TrentService}}
  lambda: {id: Lambda, protocol: rest}
  logs: {id: CloudWatch Logs, protocol: {json: Logs_20140328}}
  rds: {id: RDS, protocol: {query: "2014-10-31"}}
  route53: {id: Route 53, protocol: rest}
  s3: {id: S3, protocol: rest}
  secretsmanager: {id: Secrets Manager, protocol: {json: secretsmanager}}
  sns: {id: SNS, protocol: {query: "2010-03-31"}}
  sqs: {id: SQS, protocol: {json-1-0: AmazonSQS}}
  ssm: {id: SSM, protocol: {json: AmazonSSM}}

kinds:
  # Storage and messages

  bucket:
    noun: bucket
    text: ['(?<name>[a-z0-9][a-z0-9.-]+)\.s3([.-][a-z0-9-]+)?\.amazonaws\.com', '(?<name>[a-z0-9][a-z0-9.-]{1,61}[a-z0-9])']
    arn: ['s3:(?<name>[a-z0-9][a-z0-9.-]+)']
    only_listed: '--x-s3$|-s3alias$'
    made_by: {aws_s3_bucket: [bucket]}
    has_chosen_name: true
    call: {service: s3, operation: HeadBucket, request: "HEAD /{name}", missing: ["404"], region_header: x-amz-bucket-region}
  bucket-contents:
    noun: bucket
    arn: ['s3:(?<name>[a-z0-9][a-z0-9.-]+)/.*']
    made_by: {aws_s3_bucket: [bucket]}
    call: {service: s3, operation: GetBucketEncryption, request: "GET /{name}?encryption", missing: [NoSuchBucket]}
    facts: {key: {at: Rule.ApplyServerSideEncryptionByDefault.KMSMasterKeyID, remark: encrypted with a KMS key}}
  s3-object:
    noun: object
    text: ['(?<name>[^\s]+)']
    made_by: {aws_s3_object: [key, bucket], aws_s3_bucket_object: [key, bucket], aws_s3_object_copy: [key, bucket]}
    call: {service: s3, operation: ListObjectsV2, request: "GET /{1}?list-type=2&max-keys=1&prefix={name}", found: {Contents.Key: "{name}"},
      missing: [NoSuchBucket]}
  file-system:
    noun: file system
    text: ['(?<name>fs-[0-9a-f]+)']
    arn: ['elasticfilesystem:file-system/(?<name>fs-[0-9a-f]+)']
    made_by: {aws_efs_file_system: [id]}
    call: {service: efs, operation: DescribeFileSystems, request: "GET /2015-02-01/file-systems?FileSystemId={name}", missing: [FileSystemNotFound]}
  table:
    noun: table
    text: ['(?<name>[\w.-]{3,255})']
    arn: ['dynamodb:table/(?<name>[\w.-]{3,255})(/.*)?']
    made_by: {aws_dynamodb_table: [name]}
    can_have_replicas: true
    has_chosen_name: true
    call: {service: dynamodb, operation: DescribeTable, input: {TableName: "{name}"}, missing: [ResourceNotFoundException]}
  log-group:
    noun: log group
    text: ['(?<name>[\w./#-]+)']
    arn: ['logs:log-group:(?<name>[\w./#-]+)(:.*)?']
    made_by: {aws_cloudwatch_log_group: [name]}
    has_chosen_name: true
    # The names are sorted, so the shortest one comes first.
    call: {service: logs, operation: DescribeLogGroups, input: {logGroupNamePrefix: "{name}", limit: 1}, found: {logGroups.logGroupName: "{name}"}}
  queue:
    noun: queue
    text: ['https://sqs\.(?<region>[a-z0-9-]+)\.amazonaws\.com/(?<account>\d{12})/(?<name>[\w.-]+)', '(?<name>[\w.-]+)']
    arn: ['sqs:(?<name>[\w.-]+)']
    made_by: {aws_sqs_queue: [name]}
    has_chosen_name: true
    # `GetQueueUrl` has one error for a missing queue and a denial.
    call: {service: sqs, operation: ListQueues, input: {QueueNamePrefix: "{name}", MaxResults: 1000}, found: {QueueUrls: "*/{name}"}, next: NextToken}
  topic:
    noun: topic
    text: ['(?<name>[\w.-]+)']
    arn: ['sns:(?<name>[\w.-]+)']
    id: "arn:{partition}:sns:{region}:{account}:{name}"
    made_by: {aws_sns_topic: [name]}
    has_chosen_name: true
    call: {service: sns, operation: GetTopicAttributes, input: {TopicArn: "{id}"}, missing: [NotFound]}
  stream:
    noun: stream
    text: ['(?<name>[\w.-]+)']
    arn: ['kinesis:stream/(?<name>[\w.-]+)(/.*)?']
    made_by: {aws_kinesis_stream: [name]}
    has_chosen_name: true
    call: {service: kinesis, operation: DescribeStreamSummary, input: {StreamName: "{name}"}, missing: [ResourceNotFoundException]}
  event-bus:
    noun: event bus
    text: ['(?<name>[\w./-]+)']
    arn: ['events:event-bus/(?<name>[\w./-]+)']
    built_in: '^default$'
    made_by: {aws_cloudwatch_event_bus: [name]}
    has_chosen_name: true
    call: {service: events, operation: DescribeEventBus, input: {Name: "{name}"}, missing: [ResourceNotFoundException]}
  event-rule:
    noun: event rule
    text: ['(?<name>[\w.-]+)']
    made_by: {aws_cloudwatch_event_rule: [name, event_bus_name]}
    has_chosen_name: true
    call: {service: events, operation: DescribeRule, input: {Name: "{name}", EventBusName: "{1}"}, missing: [ResourceNotFoundException]}

  # Keys, secrets and identities

  key:
    noun: KMS key
    text: ['(?<name>(mrk-)?[0-9a-f-]{32,36}|alias/[\w/-]+)']
    arn: ['kms:key/(?<name>(mrk-)?[0-9a-f-]{32,36})', 'kms:(?<name>alias/[\w/-]+)']
    built_in: '^alias/aws/'
    made_by: {aws_kms_key: [id], aws_kms_external_key: [id], aws_kms_replica_key: [id], aws_kms_alias: [name]}
    can_have_replicas: true
    has_chosen_name: true
    call: {service: kms, operation: DescribeKey, input: {KeyId: "{name}"}, missing: [NotFoundException]}
    facts: {state: {at: KeyMetadata.KeyState, unusable: {Disabled: disabled, PendingDeletion: scheduled for deletion, PendingImport: without key material}}}
  secret:
    noun: secret
    text: ['(?<name>[\w/+=.@-]+)']
    arn: ['secretsmanager:secret:(?<name>[\w/+=.@!-]+)(:.*)?']
    made_by: {aws_secretsmanager_secret: [name]}
    can_have_replicas: true
    has_chosen_name: true
    call: {service: secretsmanager, operation: DescribeSecret, input: {SecretId: "{id}"}, missing: [ResourceNotFoundException]}
    facts: {deleted: {at: DeletedDate, unusable: {set: scheduled for deletion}}}
  parameter:
    noun: parameter
    text: ['(?<name>[\w./-]+)(:[\w.-]+)?']
    arn: ['ssm:parameter(?<name>/[\w.-]+/[\w./-]+)(:.*)?', 'ssm:parameter/(?<name>[\w.-]+)(:.*)?']
    only_listed: '^/aws/'
    made_by: {aws_ssm_parameter: [name]}
    has_chosen_name: true
    # `GetParameter` returns the value, and `DescribeParameters` pages through the whole account.
    call: {service: ssm, operation: ListTagsForResource, input: {ResourceType: Parameter, ResourceId: "{name}"}, missing: [InvalidResourceId]}
  certificate:
    noun: certificate
    arn: ['acm:certificate/(?<name>[0-9a-f-]+)']
    made_by: {aws_acm_certificate: [arn], aws_acm_certificate_validation: [certificate_arn]}
    call: {service: acm, operation: DescribeCertificate, input: {CertificateArn: "{id}"}, missing: [ResourceNotFoundException]}
    facts:
      status: {at: Certificate.Status, unusable: {PENDING_VALIDATION: not validated yet, VALIDATION_TIMED_OUT: not validated, FAILED: not issued,
        EXPIRED: expired, REVOKED: revoked}}
    users:
      of: aws_acm_certificate
      call: {service: acm, operation: DescribeCertificate, input: {CertificateArn: "{id}"}, missing: [ResourceNotFoundException]}
      at: Certificate.InUseBy
      shown_by: {aws_acm_certificate_validation: [], aws_cloudfront_distribution: [arn], aws_lb_listener: [load_balancer_arn]}
  role:
    noun: role
    text: ['(?<name>[\w+=,.@-]+)']
    arn: ['iam:role/([^*?$]+/)?(?<name>[\w+=,.@-]+)']
    only_listed: '^AWSServiceRoleFor'
    made_by: {aws_iam_role: [name]}
    has_chosen_name: true
    call: {service: iam, operation: GetRole, input: {RoleName: "{name}"}, missing: [NoSuchEntity]}
  user:
    noun: user
    text: ['(?<name>[\w+=,.@-]+)']
    arn: ['iam:user/([^*?$]+/)?(?<name>[\w+=,.@-]+)']
    made_by: {aws_iam_user: [name]}
    has_chosen_name: true
    call: {service: iam, operation: GetUser, input: {UserName: "{name}"}, missing: [NoSuchEntity]}
  user-group:
    noun: group
    text: ['(?<name>[\w+=,.@-]+)']
    made_by: {aws_iam_group: [name]}
    has_chosen_name: true
    call: {service: iam, operation: ListAttachedGroupPolicies, input: {GroupName: "{name}", MaxItems: 1}, missing: [NoSuchEntity]}
  policy:
    noun: policy
    text: ['(?<name>[\w+=,.@-]+)']
    arn: ['iam:policy/([^*?$]+/)?(?<name>[\w+=,.@-]+)']
    id: "arn:{partition}:iam::{account}:policy/{name}"
    made_by: {aws_iam_policy: [name]}
    has_chosen_name: true
    call: {service: iam, operation: GetPolicy, input: {PolicyArn: "{id}"}, missing: [NoSuchEntity]}
  instance-profile:
    noun: instance profile
    text: ['(?<name>[\w+=,.@-]+)']
    arn: ['iam:instance-profile/([^*?$]+/)?(?<name>[\w+=,.@-]+)']
    made_by: {aws_iam_instance_profile: [name]}
    has_chosen_name: true
    call: {service: iam, operation: GetInstanceProfile, input: {InstanceProfileName: "{name}"}, missing: [NoSuchEntity]}

  # Compute

  machine-image:
    noun: image
    text: ['(?<name>ami-[0-9a-f]+)']
    made_by: {aws_ami: [id], aws_ami_copy: [id], aws_ami_from_instance: [id]}
    call: {service: ec2, operation: DescribeImages, input: {ImageId.1: "{name}", IncludeDeprecated: true, IncludeDisabled: true},
      found: {imagesSet.item.imageId: "{name}"}, missing: [InvalidAMIID.NotFound, InvalidAMIID.Unavailable, InvalidAMIID.Malformed]}
    facts:
      architecture: {at: imagesSet.item.architecture}
      state: {at: imagesSet.item.imageState, unusable: {deregistered: deregistered, disabled: disabled, failed: broken}}
  instance-type:
    noun: instance type
    text: ['(?<name>[a-z0-9-]+\.[a-z0-9-]+)']
    is_offered: true
    call: {service: ec2, operation: DescribeInstanceTypes, input: {InstanceType.1: "{name}"}, missing: [InvalidInstanceType]}
    facts: {architecture: {at: instanceTypeSet.item.processorInfo.supportedArchitectures.item}}
  instance:
    noun: instance
    text: ['(?<name>i-[0-9a-f]+)']
    made_by: {aws_instance: [id]}
    call: {service: ec2, operation: DescribeInstanceStatus, input: {InstanceId.1: "{name}", IncludeAllInstances: true},
      missing: [InvalidInstanceID.NotFound, InvalidInstanceID.Malformed]}
    facts: {state: {at: instanceStatusSet.item.instanceState.name, unusable: {terminated: terminated}}}
  key-pair:
    noun: key pair
    text: ['(?<name>[ -~]+)']
    made_by: {aws_key_pair: [key_name]}
    has_chosen_name: true
    call: {service: ec2, operation: DescribeKeyPairs, input: {KeyName.1: "{name}"}, missing: [InvalidKeyPair.NotFound]}
  launch-template:
    noun: launch template
    text: ['(?<name>lt-[0-9a-f]+)']
    made_by: {aws_launch_template: [id]}
    call: {service: ec2, operation: DescribeLaunchTemplates, input: {LaunchTemplateId.1: "{name}"},
      missing: [InvalidLaunchTemplateId.NotFound, InvalidLaunchTemplateId.Malformed]}
  snapshot:
    noun: snapshot
    text: ['(?<name>snap-[0-9a-f]+)']
    made_by: {aws_ebs_snapshot: [id], aws_ebs_snapshot_copy: [id]}
    call: {service: ec2, operation: DescribeSnapshots, input: {SnapshotId.1: "{name}"}, missing: [InvalidSnapshot.NotFound, InvalidSnapshotID.Malformed]}
  repository:
    noun: repository
    text: ['(?<name>[a-z0-9][a-z0-9._/-]+)']
    arn: ['ecr:repository/(?<name>[a-z0-9][a-z0-9._/-]+)']
    made_by: {aws_ecr_repository: [name]}
    can_have_replicas: true
    has_chosen_name: true
    call: {service: ecr, operation: DescribeRepositories, input: {repositoryNames: ["{name}"]}, missing: [RepositoryNotFoundException]}
  image-tag:
    noun: image
    text: ['(?<account>\d{12})\.dkr\.ecr\.(?<region>[a-z0-9-]+)\.amazonaws\.com/(?<name>(?<repository>[a-z0-9._/-]+):(?<tag>[\w.-]+))']
    # The usual prefixes of pull-through caches, which fetch an image when it is first used.
    only_listed: '^(ecr-public|docker-?hub|docker|quay|k8s|kubernetes|github|ghcr|gitlab|azure|[^/]*cache[^/]*)/'
    call: {service: ecr, operation: DescribeImages, input: {repositoryName: "{repository}", imageIds: [{imageTag: "{tag}"}]},
      missing: [ImageNotFoundException, RepositoryNotFoundException]}
  image-digest:
    noun: image
    text: ['(?<account>\d{12})\.dkr\.ecr\.(?<region>[a-z0-9-]+)\.amazonaws\.com/(?<name>(?<repository>[a-z0-9._/-]+)(:[\w.-]+)?@(?<digest>sha256:\w+))']
    only_listed: '^(ecr-public|docker-?hub|docker|quay|k8s|kubernetes|github|ghcr|gitlab|azure|[^/]*cache[^/]*)/'
    call: {service: ecr, operation: DescribeImages, input: {repositoryName: "{repository}", imageIds: [{imageDigest: "{digest}"}]},
      missing: [ImageNotFoundException, RepositoryNotFoundException]}
  function:
    noun: function
    text: ['(?<name>[a-zA-Z_][\w-]*)(:[\w$-]+)?']
    arn: ['lambda:function:(?<name>[\w-]+)(:[\w$-]+)?']
    made_by: {aws_lambda_function: [function_name]}
    has_chosen_name: true
    # `GetFunction` returns the variables.
    call: {service: lambda, operation: GetFunctionConcurrency, request: "GET /2019-09-30/functions/{name}/concurrency", missing: [ResourceNotFoundException]}
  layer:
    noun: layer
    arn: ['lambda:layer:(?<name>[\w-]+:\d+)']
    made_by: {aws_lambda_layer_version: [arn]}
  ecs-cluster:
    noun: ECS cluster
    text: ['(?<name>[\w-]+)']
    arn: ['ecs:cluster/(?<name>[\w-]+)']
    only_listed: '^default$'
    made_by: {aws_ecs_cluster: [name]}
    has_chosen_name: true
    call: {service: ecs, operation: DescribeClusters, input: {clusters: ["{name}"]}, found: {clusters.status: [ACTIVE, PROVISIONING]}}
  ecs-service:
    noun: service
    text: ['(?<name>[\w-]+)']
    made_by: {aws_ecs_service: [name, cluster]}
    has_chosen_name: true
    call: {service: ecs, operation: DescribeServices, input: {cluster: "{1}", services: ["{name}"]}, found: {services.status: ACTIVE},
      missing: [ClusterNotFoundException]}
  eks-cluster:
    noun: EKS cluster
    text: ['(?<name>[\w-]+)']
    made_by: {aws_eks_cluster: [name]}
    has_chosen_name: true
    call: {service: eks, operation: DescribeCluster, request: "GET /clusters/{name}", missing: [ResourceNotFoundException]}
  addon-version:
    noun: version
    text: ['(?<name>v[\w.+-]+)']
    is_offered: true
    call: {service: eks, operation: DescribeAddonVersions, request: "GET /addons/supported-versions?addonName={1}",
      found: {addons.addonVersions.addonVersion: "{name}"}, next: nextToken}

  # Databases and caches

  engine-version:
    noun: version
    # AWS completes a shorter version itself. MySQL and MariaDB have three parts, and a first one below 12.
    text: ['(?<name>(1[2-9]|[2-9]\d)\.\d+|\d+\.\d+\.\d+|\d+\.\d+\.mysql_aurora\.\d+\.\d+\.\d+)']
    is_offered: true
    call: {service: rds, operation: DescribeDBEngineVersions, input: {Engine: "{1}", EngineVersion: "{name}"},
      found: {DBEngineVersions.DBEngineVersion.EngineVersion: "*"}, next: Marker}
  db-class:
    noun: instance class
    text: ['(?<name>db\.[a-z0-9-]+\.[a-z0-9-]+)']
    is_offered: true
    call: {service: rds, operation: DescribeOrderableDBInstanceOptions, input: {Engine: "{1}", DBInstanceClass: "{name}", MaxRecords: 20},
      found: {OrderableDBInstanceOptions.OrderableDBInstanceOption.DBInstanceClass: "{name}"}, next: Marker}
  db-instance:
    noun: database
    text: ['(?<name>[a-zA-Z][\w-]*)']
    arn: ['rds:db:(?<name>[\w-]+)']
    made_by: {aws_db_instance: [identifier], aws_rds_cluster_instance: [identifier]}
    has_chosen_name: true
    call: {service: rds, operation: DescribeDBInstances, input: {DBInstanceIdentifier: "{name}"}, missing: [DBInstanceNotFound]}
  db-cluster:
    noun: database cluster
    text: ['(?<name>[a-zA-Z][\w-]*)']
    arn: ['rds:cluster:(?<name>[\w-]+)']
    made_by: {aws_rds_cluster: [cluster_identifier]}
    has_chosen_name: true
    call: {service: rds, operation: DescribeDBClusters, input: {DBClusterIdentifier: "{name}"}, missing: [DBClusterNotFoundFault]}
  db-subnet-group:
    noun: subnet group
    text: ['(?<name>[\w .-]+)']
    only_listed: '^default'
    made_by: {aws_db_subnet_group: [name]}
    has_chosen_name: true
    call: {service: rds, operation: DescribeDBSubnetGroups, input: {DBSubnetGroupName: "{name}"}, missing: [DBSubnetGroupNotFoundFault]}
  db-parameter-group:
    noun: parameter group
    text: ['(?<name>[\w.-]+)']
    built_in: '^default\.'
    made_by: {aws_db_parameter_group: [name]}
    has_chosen_name: true
    call: {service: rds, operation: DescribeDBParameterGroups, input: {DBParameterGroupName: "{name}"}, missing: [DBParameterGroupNotFound]}
  db-cluster-parameter-group:
    noun: cluster parameter group
    text: ['(?<name>[\w.-]+)']
    built_in: '^default\.'
    made_by: {aws_rds_cluster_parameter_group: [name]}
    has_chosen_name: true
    call: {service: rds, operation: DescribeDBClusterParameterGroups, input: {DBClusterParameterGroupName: "{name}"}, missing: [DBParameterGroupNotFound]}
  db-option-group:
    noun: option group
    text: ['(?<name>[\w-]+)']
    made_by: {aws_db_option_group: [name]}
    has_chosen_name: true
    call: {service: rds, operation: DescribeOptionGroups, input: {OptionGroupName: "{name}"}, missing: [OptionGroupNotFoundFault]}
  cache-subnet-group:
    noun: subnet group
    text: ['(?<name>[\w-]+)']
    only_listed: '^default$'
    made_by: {aws_elasticache_subnet_group: [name]}
    has_chosen_name: true
    call: {service: elasticache, operation: DescribeCacheSubnetGroups, input: {CacheSubnetGroupName: "{name}"}, missing: [CacheSubnetGroupNotFoundFault]}
  cache-parameter-group:
    noun: parameter group
    text: ['(?<name>[\w.-]+)']
    built_in: '^default\.'
    made_by: {aws_elasticache_parameter_group: [name]}
    has_chosen_name: true
    call: {service: elasticache, operation: DescribeCacheParameterGroups, input: {CacheParameterGroupName: "{name}"}, missing: [CacheParameterGroupNotFound]}

  # Networks

  vpc:
    noun: VPC
    text: ['(?<name>vpc-[0-9a-f]+)']
    made_by: {aws_vpc: [id], aws_default_vpc: [id]}
    call: {service: ec2, operation: DescribeVpcs, input: {VpcId.1: "{name}"}, missing: [InvalidVpcID.NotFound]}
  subnet:
    noun: subnet
    text: ['(?<name>subnet-[0-9a-f]+)']
    made_by: {aws_subnet: [id], aws_default_subnet: [id]}
    call: {service: ec2, operation: DescribeSubnets, input: {SubnetId.1: "{name}"}, missing: [InvalidSubnetID.NotFound]}
    users:
      of: aws_subnet
      call: {service: ec2, operation: DescribeNetworkInterfaces,
        input: {Filter.1.Name: subnet-id, Filter.1.Value.1: "{name}", Filter.2.Name: status, Filter.2.Value.1: in-use, IncludeManagedResources: true}}
      at: networkInterfaceSet.item
      shown_by: {aws_instance: [id], aws_network_interface: [id], aws_nat_gateway: [network_interface_id], aws_lb: [arn_suffix],
        aws_vpc_endpoint: [network_interface_ids], aws_efs_mount_target: [network_interface_id], aws_route_table_association: [], aws_network_acl: [],
        aws_network_acl_association: [], aws_default_network_acl: [], aws_ec2_tag: [], aws_flow_log: [], aws_ssm_parameter: []}
  security-group:
    noun: security group
    text: ['(?<name>sg-[0-9a-f]+)']
    made_by: {aws_security_group: [id], aws_default_security_group: [id]}
    call: {service: ec2, operation: DescribeSecurityGroups, input: {GroupId.1: "{name}"}, missing: [InvalidGroup.NotFound, InvalidGroupId.Malformed]}
    users:
      of: aws_security_group
      call: {service: ec2, operation: DescribeNetworkInterfaces,
        input: {Filter.1.Name: group-id, Filter.1.Value.1: "{name}", Filter.2.Name: status, Filter.2.Value.1: in-use, IncludeManagedResources: true}}
      at: networkInterfaceSet.item
      shown_by: {aws_instance: [id], aws_network_interface: [id], aws_lb: [arn_suffix], aws_vpc_endpoint: [network_interface_ids],
        aws_efs_mount_target: [network_interface_id], aws_ec2_tag: [], aws_ssm_parameter: [], aws_security_group: [], aws_security_group_rule: [],
        aws_vpc_security_group_ingress_rule: [], aws_vpc_security_group_egress_rule: []}
  security-group-name:
    noun: security group
    # A filter takes `*` and `?` as wildcards.
    text: ['(?<name>[\w .:/()#,@+=&;!$-]+)']
    made_by: {aws_security_group: [name, vpc_id]}
    has_chosen_name: true
    call: {service: ec2, operation: DescribeSecurityGroups, found: {securityGroupInfo.item.groupName: "{name}"},
      input: {Filter.1.Name: group-name, Filter.1.Value.1: "{name}", Filter.2.Name: vpc-id, Filter.2.Value.1: "{1}"}}
  route-table:
    noun: route table
    text: ['(?<name>rtb-[0-9a-f]+)']
    made_by: {aws_route_table: [id], aws_default_route_table: [id], aws_vpc: [default_route_table_id]}
    call: {service: ec2, operation: DescribeRouteTables, input: {RouteTableId.1: "{name}"}, missing: [InvalidRouteTableID.NotFound]}
  internet-gateway:
    noun: internet gateway
    text: ['(?<name>igw-[0-9a-f]+)']
    made_by: {aws_internet_gateway: [id]}
    call: {service: ec2, operation: DescribeInternetGateways, input: {InternetGatewayId.1: "{name}"}, missing: [InvalidInternetGatewayID.NotFound]}
  egress-gateway:
    noun: egress-only gateway
    text: ['(?<name>eigw-[0-9a-f]+)']
    made_by: {aws_egress_only_internet_gateway: [id]}
    call: {service: ec2, operation: DescribeEgressOnlyInternetGateways, input: {EgressOnlyInternetGatewayId.1: "{name}"},
      found: {egressOnlyInternetGatewaySet.item.egressOnlyInternetGatewayId: "{name}"},
      missing: [InvalidEgressOnlyInternetGatewayId.NotFound, InvalidEgressOnlyInternetGatewayId.Malformed]}
  nat-gateway:
    noun: NAT gateway
    text: ['(?<name>nat-[0-9a-f]+)']
    made_by: {aws_nat_gateway: [id]}
    call: {service: ec2, operation: DescribeNatGateways, input: {NatGatewayId.1: "{name}"}, missing: [NatGatewayNotFound, NatGatewayMalformed]}
    facts: {state: {at: natGatewaySet.item.state, unusable: {deleted: deleted, deleting: being deleted, failed: broken}}}
  transit-gateway:
    noun: transit gateway
    text: ['(?<name>tgw-[0-9a-f]+)']
    made_by: {aws_ec2_transit_gateway: [id]}
    call: {service: ec2, operation: DescribeTransitGateways, input: {TransitGatewayIds.1: "{name}"},
      missing: [InvalidTransitGatewayID.NotFound, InvalidTransitGatewayID.Malformed]}
  peering:
    noun: peering connection
    text: ['(?<name>pcx-[0-9a-f]+)']
    made_by: {aws_vpc_peering_connection: [id], aws_vpc_peering_connection_accepter: [vpc_peering_connection_id]}
    call: {service: ec2, operation: DescribeVpcPeeringConnections, input: {VpcPeeringConnectionId.1: "{name}"},
      missing: [InvalidVpcPeeringConnectionID.NotFound]}
    facts: {state: {at: vpcPeeringConnectionSet.item.status.code, unusable: {deleted: deleted, expired: expired, failed: broken, rejected: rejected}}}
  network-interface:
    noun: network interface
    text: ['(?<name>eni-[0-9a-f]+)']
    made_by: {aws_network_interface: [id], aws_instance: [primary_network_interface_id]}
    call: {service: ec2, operation: DescribeNetworkInterfaces, input: {NetworkInterfaceId.1: "{name}"}, missing: [InvalidNetworkInterfaceID.NotFound]}
  address:
    noun: Elastic IP address
    text: ['(?<name>eipalloc-[0-9a-f]+)']
    made_by: {aws_eip: [id]}
    call: {service: ec2, operation: DescribeAddresses, input: {AllocationId.1: "{name}"}, missing: [InvalidAllocationID.NotFound]}
  prefix-list:
    noun: prefix list
    text: ['(?<name>pl-[0-9a-f]+)']
    made_by: {aws_ec2_managed_prefix_list: [id], aws_vpc_endpoint: [prefix_list_id]}
    call: {service: ec2, operation: DescribeManagedPrefixLists, input: {PrefixListId.1: "{name}"},
      missing: [InvalidPrefixListID.NotFound, InvalidPrefixListId.Malformed]}
  endpoint-service:
    noun: endpoint service
    text: ['(?<name>(com\.amazonaws|aws)\.[\w.-]+)']
    is_offered: true
    made_by: {aws_vpc_endpoint_service: [service_name]}
    call: {service: ec2, operation: DescribeVpcEndpointServices, input: {ServiceName.1: "{name}"}, missing: [InvalidServiceName]}
  load-balancer:
    noun: load balancer
    text: ['(?<name>[a-zA-Z0-9-]{1,32})']
    arn: ['elasticloadbalancing:loadbalancer/(app|net|gwy)/(?<name>[a-zA-Z0-9-]{1,32})/\w+']
    made_by: {aws_lb: [name]}
    has_chosen_name: true
    call: {service: elbv2, operation: DescribeLoadBalancers, input: {Names.member.1: "{name}"}, missing: [LoadBalancerNotFound]}
  target-group:
    noun: target group
    text: ['(?<name>[a-zA-Z0-9-]{1,32})']
    arn: ['elasticloadbalancing:targetgroup/(?<name>[a-zA-Z0-9-]{1,32})/\w+']
    made_by: {aws_lb_target_group: [name]}
    has_chosen_name: true
    call: {service: elbv2, operation: DescribeTargetGroups, input: {Names.member.1: "{name}"}, missing: [TargetGroupNotFound]}
  listener:
    noun: listener
    arn: ['elasticloadbalancing:listener/(app|net|gwy)/(?<name>[\w/-]+)']
    made_by: {aws_lb_listener: [arn]}
    # `DescribeListeners` returns the settings of a sign-in.
    call: {service: elbv2, operation: DescribeTags, input: {ResourceArns.member.1: "{id}"}, missing: [ListenerNotFound]}
  api-method:
    noun: method
    text: ['(?<name>[A-Z]+)']
    made_by: {aws_api_gateway_method: [http_method, resource_id]}
  web-acl:
    noun: web ACL
    arn: ['wafv2:(regional|global)/webacl/(?<name>[\w-]+)/[\w-]+']
    made_by: {aws_wafv2_web_acl: [name]}
  hosted-zone:
    noun: hosted zone
    text: ['(/hostedzone/)?(?<name>Z[0-9A-Z]+)']
    made_by: {aws_route53_zone: [zone_id]}
    call: {service: route53, operation: GetHostedZone, request: "GET /2013-04-01/hostedzone/{name}", missing: [NoSuchHostedZone]}
  record:
    noun: DNS record
    text: ['(?<name>[\w-]+(\.[\w-]+)+)\.?']
    made_by: {aws_route53_record: [name, zone_id, type]}
    has_chosen_name: true
    may_repeat_if: {set_identifier: set}
    call: {service: route53, operation: ListResourceRecordSets, request: "GET /2013-04-01/hostedzone/{1}/rrset?maxitems=1&name={name}&type={2}",
      found: {ResourceRecordSets.ResourceRecordSet.Name: "{name}.", ResourceRecordSets.ResourceRecordSet.Type: "{2}"}, missing: [NoSuchHostedZone]}

# These can create and remove objects that no plan shows. So can a provisioner.
opaque_types: [aws_cloudformation_*, aws_serverlessapplicationrepository_*, aws_servicecatalog_provisioned_product, aws_cloudcontrolapi_resource,
  aws_lambda_invocation, aws_ram_*, aws_ecr_pull_through_cache_rule, aws_ecr_replication_configuration, awscc_*, docker_*, ko_*, helm_release,
  kubectl_manifest, kubernetes_manifest, kubernetes_service, kubernetes_service_v1, kubernetes_ingress*, shell_script]

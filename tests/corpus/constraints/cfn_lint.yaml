# The constraints that cfn-lint has too, with the values of their lines in constraints.txt as CloudFormation properties.
# `bad` and `good` are laid over `values`. The names of `others` start with Case, so that each use gets its own copy.
# The resources are incomplete, which only other rules report.
aws_ecs_task_definition fargate-256:
  rule: E3047
  type: AWS::ECS::TaskDefinition
  values: {RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, ContainerDefinitions: [{Name: app, Image: app}], Cpu: "256"}
  bad: {Memory: "4096"}
  good: {Memory: "2048"}
aws_ecs_task_definition fargate-512:
  rule: E3047
  type: AWS::ECS::TaskDefinition
  values: {RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, ContainerDefinitions: [{Name: app, Image: app}], Cpu: "512"}
  bad: {Memory: "512"}
  good: {Memory: "1024"}
aws_ecs_task_definition fargate-1024:
  rule: E3047
  type: AWS::ECS::TaskDefinition
  values: {RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, ContainerDefinitions: [{Name: app, Image: app}], Cpu: "1024"}
  bad: {Memory: "1024"}
  good: {Memory: "2 GB"}
aws_ecs_task_definition fargate-2048:
  rule: E3047
  type: AWS::ECS::TaskDefinition
  values: {RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, ContainerDefinitions: [{Name: app, Image: app}], Cpu: "2048"}
  bad: {Memory: "17408"}
  good: {Memory: "16384"}
aws_ecs_task_definition fargate-4096:
  rule: E3047
  type: AWS::ECS::TaskDefinition
  values: {RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, ContainerDefinitions: [{Name: app, Image: app}], Cpu: "4096"}
  bad: {Memory: "8000"}
  good: {Memory: "8192"}
aws_ecs_task_definition fargate-8192:
  rule: E3047
  type: AWS::ECS::TaskDefinition
  values: {RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, ContainerDefinitions: [{Name: app, Image: app}], Cpu: "8192"}
  bad: {Memory: "18432"}
  good: {Memory: "20480"}
aws_ecs_task_definition fargate-16384:
  rule: E3047
  type: AWS::ECS::TaskDefinition
  values: {RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, ContainerDefinitions: [{Name: app, Image: app}], Cpu: "16384"}
  bad: {Memory: "131072"}
  good: {Memory: "122880"}
aws_ecs_task_definition fargate-32768:
  rule: E3047
  type: AWS::ECS::TaskDefinition
  values: {RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, ContainerDefinitions: [{Name: app, Image: app}], Cpu: "32768"}
  bad: {Memory: "65536"}
  good: {Memory: "61440"}
aws_ecs_task_definition fargate-no-cpu:
  rule: E3048
  type: AWS::ECS::TaskDefinition
  values: {RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, ContainerDefinitions: [{Name: app, Image: app}], Memory: "512"}
  bad: {}
  good: {Cpu: "256"}
aws_ecs_task_definition fargate-no-memory:
  rule: E3048
  type: AWS::ECS::TaskDefinition
  values: {RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, ContainerDefinitions: [{Name: app, Image: app}], Cpu: "256"}
  bad: {}
  good: {Memory: "512"}
aws_ecs_task_definition fargate-network:
  rule: E3048
  type: AWS::ECS::TaskDefinition
  values: {RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, ContainerDefinitions: [{Name: app, Image: app}], Cpu: "256", Memory: "512"}
  bad: {NetworkMode: bridge}
  good: {NetworkMode: awsvpc}
aws_ecs_task_definition fargate-log-driver:
  rule: E3048
  type: AWS::ECS::TaskDefinition
  values: {RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, ContainerDefinitions: [{Name: app, Image: app}], Cpu: "256", Memory: "512"}
  bad: {ContainerDefinitions: [{Name: app, Image: app, LogConfiguration: {LogDriver: json-file}}]}
  good: {ContainerDefinitions: [{Name: app, Image: app, LogConfiguration: {LogDriver: awsfirelens}}]}
aws_ecs_task_definition no-essential:
  rule: E3042
  type: AWS::ECS::TaskDefinition
  bad: {ContainerDefinitions: [{Name: app, Image: app, Essential: false}]}
  good: {ContainerDefinitions: [{Name: app, Image: app}, {Name: log, Image: app, Essential: false}]}
aws_ecs_task_definition host-port:
  rule: E3053
  type: AWS::ECS::TaskDefinition
  values: {NetworkMode: awsvpc}
  bad: {ContainerDefinitions: [{Name: app, Image: app, PortMappings: [{ContainerPort: 8080, HostPort: 80}]}]}
  good: {ContainerDefinitions: [{Name: app, Image: app, PortMappings: [{ContainerPort: 8080, HostPort: 8080}]}]}
aws_ecs_task_definition awslogs-group:
  rule: E3046
  type: AWS::ECS::TaskDefinition
  bad: {ContainerDefinitions: [{Name: app, Image: app, LogConfiguration: {LogDriver: awslogs, Options: {awslogs-region: eu-west-1}}}]}
  good: {ContainerDefinitions: [{Name: app, Image: app, LogConfiguration: {LogDriver: awslogs, Options: {awslogs-region: eu-west-1, awslogs-group: app}}}]}
aws_ecs_service no-network:
  rule: E3052
  type: AWS::ECS::Service
  values: {TaskDefinition: {Ref: CaseTask}}
  bad: {}
  good: {NetworkConfiguration: {AwsvpcConfiguration: {Subnets: [subnet-1]}}}
  others:
    CaseTask: {Type: "AWS::ECS::TaskDefinition", Properties: {NetworkMode: awsvpc}}
aws_ecs_service fargate-network:
  rule: E3054
  type: AWS::ECS::Service
  values: {TaskDefinition: {Ref: CaseTask}}
  bad: {LaunchType: FARGATE}
  good: {LaunchType: EC2}
  others:
    CaseTask: {Type: "AWS::ECS::TaskDefinition", Properties: {NetworkMode: bridge}}
aws_ecs_service fargate-daemon:
  rule: E3044
  type: AWS::ECS::Service
  values: {LaunchType: FARGATE}
  bad: {SchedulingStrategy: DAEMON}
  good: {SchedulingStrategy: REPLICA}
aws_lambda_function reserved-region:
  rule: E3663
  type: AWS::Lambda::Function
  values: {Role: "arn:aws:iam::111111111111:role/app", Code: {S3Bucket: code, S3Key: app.zip}}
  bad: {Environment: {Variables: {AWS_REGION: eu-west-1}}}
  good: {Environment: {Variables: {REGION: eu-west-1}}}
aws_lambda_function reserved-default-region:
  rule: E3663
  type: AWS::Lambda::Function
  values: {Role: "arn:aws:iam::111111111111:role/app", Code: {S3Bucket: code, S3Key: app.zip}}
  bad: {Environment: {Variables: {AWS_DEFAULT_REGION: eu-west-1}}}
  good: {Environment: {Variables: {REGION: eu-west-1}}}
aws_lambda_function image-layers:
  rule: E3685
  type: AWS::Lambda::Function
  values: {Role: "arn:aws:iam::111111111111:role/app", PackageType: Image, Code: {ImageUri: app}}
  bad: {Layers: ["arn:aws:lambda:eu-west-1:111111111111:layer:tools:1"]}
  good: {}
aws_lambda_function name-length:
  rule: E3031
  type: AWS::Lambda::Function
  values: {Role: "arn:aws:iam::111111111111:role/app", Code: {S3Bucket: code, S3Key: app.zip}}
  bad: {FunctionName: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa}
  good: {FunctionName: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa}
aws_lambda_event_source_mapping visibility-timeout:
  rule: E3505
  type: AWS::Lambda::EventSourceMapping
  values: {FunctionName: {Ref: CaseApp}}
  bad: {EventSourceArn: {"Fn::GetAtt": [CaseA, Arn]}}
  good: {EventSourceArn: {"Fn::GetAtt": [CaseB, Arn]}}
  others:
    CaseApp: {Type: "AWS::Lambda::Function", Properties: {Timeout: 60}}
    CaseA: {Type: "AWS::SQS::Queue", Properties: {VisibilityTimeout: 30}}
    CaseB: {Type: "AWS::SQS::Queue", Properties: {VisibilityTimeout: 60}}
aws_lambda_event_source_mapping fifo-batch:
  rule: E3705
  type: AWS::Lambda::EventSourceMapping
  values: {FunctionName: app, EventSourceArn: {"Fn::GetAtt": [CaseJobs, Arn]}}
  bad: {BatchSize: 11}
  good: {BatchSize: 10}
  others:
    CaseJobs: {Type: "AWS::SQS::Queue", Properties: {FifoQueue: true}}
aws_lambda_event_source_mapping queue-position:
  rule: E3634
  type: AWS::Lambda::EventSourceMapping
  values: {FunctionName: app, EventSourceArn: "arn:aws:sqs:eu-west-1:111111111111:jobs"}
  bad: {StartingPosition: LATEST}
  good: {}
aws_lambda_event_source_mapping stream-position:
  rule: E3633
  type: AWS::Lambda::EventSourceMapping
  values: {FunctionName: app, EventSourceArn: "arn:aws:kinesis:eu-west-1:111111111111:stream/jobs"}
  bad: {}
  good: {StartingPosition: LATEST}
aws_cloudwatch_event_rule schedule:
  rule: E3027
  type: AWS::Events::Rule
  bad: {ScheduleExpression: "cron(0 5 * * * *)"}
  good: {ScheduleExpression: "cron(0 5 * * ? *)"}
aws_backup_plan cold-storage:
  rule: E3504
  type: AWS::Backup::BackupPlan
  bad: {BackupPlan: {BackupPlanName: app, BackupPlanRule: [{RuleName: daily, TargetBackupVault: app, Lifecycle: {MoveToColdStorageAfterDays: 30, DeleteAfterDays: 90}}]}}
  good: {BackupPlan: {BackupPlanName: app, BackupPlanRule: [{RuleName: daily, TargetBackupVault: app, Lifecycle: {MoveToColdStorageAfterDays: 30, DeleteAfterDays: 120}}]}}
aws_sqs_queue fifo-dead-letters:
  rule: E3502
  type: AWS::SQS::Queue
  values: {FifoQueue: true}
  bad: {RedrivePolicy: {deadLetterTargetArn: {"Fn::GetAtt": [CaseStandard, Arn]}, maxReceiveCount: 5}}
  good: {RedrivePolicy: {deadLetterTargetArn: {"Fn::GetAtt": [CaseFifo, Arn]}, maxReceiveCount: 5}}
  others:
    CaseStandard: {Type: "AWS::SQS::Queue", Properties: {}}
    CaseFifo: {Type: "AWS::SQS::Queue", Properties: {FifoQueue: true}}
aws_sqs_queue_redrive_policy fifo-dead-letters:
  rule: E3502
  type: AWS::SQS::Queue
  values: {FifoQueue: true}
  bad: {RedrivePolicy: {deadLetterTargetArn: {"Fn::GetAtt": [CaseStandard, Arn]}, maxReceiveCount: 5}}
  good: {RedrivePolicy: {deadLetterTargetArn: {"Fn::GetAtt": [CaseFifo, Arn]}, maxReceiveCount: 5}}
  others:
    CaseStandard: {Type: "AWS::SQS::Queue", Properties: {}}
    CaseFifo: {Type: "AWS::SQS::Queue", Properties: {FifoQueue: true}}
aws_sqs_queue standard-dead-letters:
  rule: E3502
  type: AWS::SQS::Queue
  values: {FifoQueue: false}
  bad: {RedrivePolicy: {deadLetterTargetArn: {"Fn::GetAtt": [CaseFifo, Arn]}, maxReceiveCount: 5}}
  good: {RedrivePolicy: {deadLetterTargetArn: {"Fn::GetAtt": [CaseStandard, Arn]}, maxReceiveCount: 5}}
  others:
    CaseStandard: {Type: "AWS::SQS::Queue", Properties: {}}
    CaseFifo: {Type: "AWS::SQS::Queue", Properties: {FifoQueue: true}}
aws_db_instance key-without-encryption:
  rule: E3720
  type: AWS::RDS::DBInstance
  values: {Engine: postgres, KmsKeyId: "arn:aws:kms:eu-west-1:111111111111:key/1"}
  bad: {StorageEncrypted: false}
  good: {StorageEncrypted: true}
aws_db_instance identifier-length:
  rule: E3033
  type: AWS::RDS::DBInstance
  bad: {DBInstanceIdentifier: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa}
  good: {DBInstanceIdentifier: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa}
aws_rds_cluster_instance identifier-length:
  rule: E3033
  type: AWS::RDS::DBInstance
  bad: {DBInstanceIdentifier: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa}
  good: {DBInstanceIdentifier: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa}
aws_rds_cluster identifier-length:
  rule: E3033
  type: AWS::RDS::DBCluster
  bad: {DBClusterIdentifier: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa}
  good: {DBClusterIdentifier: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa}
aws_rds_cluster aurora-storage:
  rule: E3693
  type: AWS::RDS::DBCluster
  values: {Engine: aurora-postgresql}
  bad: {StorageType: gp3}
  good: {StorageType: aurora-iopt1}
aws_rds_cluster_instance cluster-engine:
  rule: E3707
  type: AWS::RDS::DBInstance
  values: {DBClusterIdentifier: {Ref: CaseApp}}
  bad: {Engine: aurora-mysql}
  good: {Engine: aurora-postgresql}
  others:
    CaseApp: {Type: "AWS::RDS::DBCluster", Properties: {Engine: aurora-postgresql}}
aws_lb one-subnet:
  rule: E3680
  type: AWS::ElasticLoadBalancingV2::LoadBalancer
  values: {Type: application}
  bad: {Subnets: [subnet-0000000a]}
  good: {Subnets: [subnet-0000000a, subnet-0000000b]}
aws_lb_listener no-certificate:
  rule: E3676
  type: AWS::ElasticLoadBalancingV2::Listener
  values: {Protocol: HTTPS}
  bad: {}
  good: {Certificates: [{CertificateArn: "arn:aws:acm:eu-west-1:111111111111:certificate/1"}]}
aws_lb_listener_rule too-many-paths:
  rule: E3032
  type: AWS::ElasticLoadBalancingV2::ListenerRule
  bad: {Conditions: [{Field: path-pattern, PathPatternConfig: {Values: [/a, /b, /c, /d, /e, /f]}}]}
  good: {Conditions: [{Field: path-pattern, PathPatternConfig: {Values: [/a, /b, /c, /d, /e]}}]}
aws_route53_record cname-values:
  rule: E3023
  type: AWS::Route53::RecordSet
  values: {Type: CNAME, TTL: "60"}
  bad: {ResourceRecords: [a.example.com, b.example.com]}
  good: {ResourceRecords: [a.example.com]}
aws_route53_record address:
  rule: E3023
  type: AWS::Route53::RecordSet
  values: {Type: A, TTL: "60"}
  bad: {ResourceRecords: [web.example.com]}
  good: {ResourceRecords: [192.0.2.1]}
aws_route53_record text-length:
  rule: E3023
  type: AWS::Route53::RecordSet
  values: {Type: TXT, TTL: "60"}
  bad: {ResourceRecords: ['"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"']}
  good: {ResourceRecords: ['"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"']}
aws_cloudfront_distribution unknown-origin:
  rule: E3057
  type: AWS::CloudFront::Distribution
  bad: {DistributionConfig: {Enabled: true, Origins: [{Id: web, DomainName: web.example.com}], DefaultCacheBehavior: {TargetOriginId: api}}}
  good: {DistributionConfig: {Enabled: true, Origins: [{Id: web, DomainName: web.example.com}], DefaultCacheBehavior: {TargetOriginId: web}}}
aws_security_group description:
  rule: E3031
  type: AWS::EC2::SecurityGroup
  bad: {GroupDescription: "The shop's servers"}
  good: {GroupDescription: Servers of the shop}
aws_vpc_security_group_ingress_rule no-ports:
  rule: E3687
  type: AWS::EC2::SecurityGroupIngress
  values: {IpProtocol: tcp, CidrIp: 10.0.0.0/8}
  bad: {}
  good: {FromPort: 443, ToPort: 443}
aws_autoscaling_group size-range:
  rule: E3706
  type: AWS::AutoScaling::AutoScalingGroup
  values: {MaxSize: "4"}
  bad: {MinSize: "5"}
  good: {MinSize: "4"}
aws_s3_bucket name:
  rule: E3031
  type: AWS::S3::Bucket
  bad: {BucketName: my_data}
  good: {BucketName: my-data}
aws_ssm_parameter reserved-name:
  rule: W3701
  type: AWS::SSM::Parameter
  values: {Type: String, Value: a}
  bad: {Name: /aws/app/key}
  good: {Name: /app/aws/key}
aws_ssm_parameter relative-name:
  rule: W3701
  type: AWS::SSM::Parameter
  values: {Type: String, Value: a}
  bad: {Name: app/key}
  good: {Name: /app/key}
aws_iam_role trust-resource:
  rule: E3530
  type: AWS::IAM::Role
  bad: {AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: [{Effect: Allow, Principal: {AWS: "arn:aws:iam::111111111111:role/app"}, Action: "sts:AssumeRole", Resource: "*"}]}}
  good: {AssumeRolePolicyDocument: {Version: "2012-10-17", Statement: [{Effect: Allow, Principal: {AWS: "arn:aws:iam::111111111111:role/app"}, Action: "sts:AssumeRole"}]}}
aws_iam_policy has-principal:
  rule: E3510
  type: AWS::IAM::ManagedPolicy
  bad: {PolicyDocument: {Version: "2012-10-17", Statement: [{Effect: Allow, Principal: {AWS: "arn:aws:iam::111111111111:role/app"}, Action: "s3:*", Resource: "*"}]}}
  good: {PolicyDocument: {Version: "2012-10-17", Statement: [{Effect: Allow, Action: "s3:*", Resource: "*"}]}}
aws_iam_policy no-resource:
  rule: E3510
  type: AWS::IAM::ManagedPolicy
  bad: {PolicyDocument: {Version: "2012-10-17", Statement: [{Effect: Allow, Action: "s3:GetObject"}]}}
  good: {PolicyDocument: {Version: "2012-10-17", Statement: [{Effect: Allow, Action: "s3:GetObject", Resource: "arn:aws:s3:::data/*"}]}}
aws_iam_policy resource-no-arn:
  rule: E3510
  type: AWS::IAM::ManagedPolicy
  bad: {PolicyDocument: {Version: "2012-10-17", Statement: [{Effect: Allow, Action: "s3:GetObject", Resource: "data/*"}]}}
  good: {PolicyDocument: {Version: "2012-10-17", Statement: [{Effect: Allow, Action: "s3:GetObject", Resource: "arn:aws:s3:::data/*"}]}}
aws_iam_role_policy has-principal:
  rule: E3510
  type: AWS::IAM::Policy
  bad: {PolicyDocument: {Version: "2012-10-17", Statement: [{Effect: Allow, Principal: {AWS: "arn:aws:iam::111111111111:role/app"}, Action: "s3:*", Resource: "*"}]}}
  good: {PolicyDocument: {Version: "2012-10-17", Statement: [{Effect: Allow, Action: "s3:*", Resource: "*"}]}}
aws_iam_role_policy no-resource:
  rule: E3510
  type: AWS::IAM::Policy
  bad: {PolicyDocument: {Version: "2012-10-17", Statement: [{Effect: Allow, Action: "s3:GetObject"}]}}
  good: {PolicyDocument: {Version: "2012-10-17", Statement: [{Effect: Allow, Action: "s3:GetObject", Resource: "arn:aws:s3:::data/*"}]}}
aws_iam_role_policy resource-no-arn:
  rule: E3510
  type: AWS::IAM::Policy
  bad: {PolicyDocument: {Version: "2012-10-17", Statement: [{Effect: Allow, Action: "s3:GetObject", Resource: "data/*"}]}}
  good: {PolicyDocument: {Version: "2012-10-17", Statement: [{Effect: Allow, Action: "s3:GetObject", Resource: "arn:aws:s3:::data/*"}]}}
aws_iam_policy sid:
  rule: E3510
  type: AWS::IAM::ManagedPolicy
  bad: {PolicyDocument: {Version: '2012-10-17', Statement: [{Sid: read-files, Effect: Allow, Action: 's3:GetObject', Resource: '*'}]}}
  good: {PolicyDocument: {Version: '2012-10-17', Statement: [{Sid: ReadFiles, Effect: Allow, Action: 's3:GetObject', Resource: '*'}]}}
aws_iam_policy same-sid:
  rule: E3510
  type: AWS::IAM::ManagedPolicy
  bad: {PolicyDocument: {Version: '2012-10-17', Statement: [{Sid: Read, Effect: Allow, Action: 's3:GetObject', Resource: '*'}, {Sid: Read, Effect: Allow,
          Action: 's3:ListBucket', Resource: '*'}]}}
  good: {PolicyDocument: {Version: '2012-10-17', Statement: [{Sid: Read, Effect: Allow, Action: 's3:GetObject', Resource: '*'}]}}
aws_iam_policy action-without-service:
  rule: W3037
  type: AWS::IAM::ManagedPolicy
  bad: {PolicyDocument: {Version: '2012-10-17', Statement: [{Effect: Allow, Action: GetObject, Resource: '*'}]}}
  good: {PolicyDocument: {Version: '2012-10-17', Statement: [{Effect: Allow, Action: 's3:GetObject', Resource: '*'}]}}
aws_iam_policy key-alias:
  rule: I3510
  type: AWS::IAM::ManagedPolicy
  bad: {PolicyDocument: {Version: '2012-10-17', Statement: [{Effect: Allow, Action: 'kms:Decrypt', Resource: 'arn:aws:kms:eu-west-1:111122223333:alias/app'}]}}
  good: {PolicyDocument: {Version: '2012-10-17', Statement: [{Effect: Allow, Action: 'kms:Decrypt', Resource: 'arn:aws:kms:eu-west-1:111122223333:key/1'}]}}
aws_iam_policy other-service:
  rule: I3510
  type: AWS::IAM::ManagedPolicy
  bad: {PolicyDocument: {Version: '2012-10-17', Statement: [{Effect: Allow, Action: 'kms:Decrypt', Resource: 'arn:aws:s3:::files/*'}]}}
  good: {PolicyDocument: {Version: '2012-10-17', Statement: [{Effect: Allow, Action: 's3:GetObject', Resource: 'arn:aws:s3:::files/*'}]}}
aws_wafv2_ip_set description:
  rule: E3031
  type: AWS::WAFv2::IPSet
  bad: {Description: Office (VPN)}
  good: {Description: 'Office, VPN'}
aws_wafv2_web_acl description:
  rule: E3031
  type: AWS::WAFv2::WebACL
  bad: {Description: Office (VPN)}
  good: {Description: 'Office, VPN'}
aws_wafv2_rule_group description:
  rule: E3031
  type: AWS::WAFv2::RuleGroup
  bad: {Description: Office (VPN)}
  good: {Description: 'Office, VPN'}
aws_wafv2_regex_pattern_set description:
  rule: E3031
  type: AWS::WAFv2::RegexPatternSet
  bad: {Description: Office (VPN)}
  good: {Description: 'Office, VPN'}
aws_cloudwatch_metric_alarm query-id:
  rule: E3031
  type: AWS::CloudWatch::Alarm
  bad: {Metrics: [{Id: error-rate}]}
  good: {Metrics: [{Id: error_rate}]}
aws_route53_record other-zone:
  rule: E3041
  type: AWS::Route53::RecordSet
  values: {HostedZoneName: example.com.}
  bad: {Name: www.example.org.}
  good: {Name: www.example.com.}

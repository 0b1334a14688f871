Cluster:
  Type: AWS::ECS::Cluster
  Properties: {ClusterName: !Ref GateName}

# The role of the ECS agent. It gives the container no credentials; those come only from the task role that the state machine passes.
ExecutionRole:
  Type: AWS::IAM::Role
  Properties:
    RoleName: !Sub ${GateName}-runner-execution
    Path: /plangate/control/
    PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
    AssumeRolePolicyDocument:
      Version: "2012-10-17"
      Statement:
      - Effect: Allow
        Principal: {Service: ecs-tasks.amazonaws.com}
        Action: sts:AssumeRole
        # Without aws:SourceArn: AWS documents that key only for task roles. If ECS does not send it for this role, no task starts.
        Condition: {StringEquals: {aws:SourceAccount: !Ref AWS::AccountId}}
    Policies:
    - PolicyName: runner-execution
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: AnyRegistryToken
          Effect: Allow
          Action: ecr:GetAuthorizationToken
          Resource: "*"
        - Sid: PullTheImage
          Effect: Allow
          Action: [ecr:BatchCheckLayerAvailability, ecr:BatchGetImage, ecr:GetDownloadUrlForLayer]
          Resource: !Sub arn:${AWS::Partition}:ecr:${AWS::Region}:${AWS::AccountId}:repository/${RunnerRepository}
        - Sid: PullTheAgentOfGuardDuty # Runtime Monitoring adds it to each task, from an account of AWS that differs by region
          Effect: Allow
          Action: [ecr:BatchCheckLayerAvailability, ecr:BatchGetImage, ecr:GetDownloadUrlForLayer]
          Resource: !Sub arn:${AWS::Partition}:ecr:${AWS::Region}:*:repository/aws-guardduty-agent-fargate
        - Sid: WriteRunnerLog
          Effect: Allow
          Action: [logs:CreateLogStream, logs:PutLogEvents]
          Resource: !Sub arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:${RunnerLogGroup}:*

# There is no task role here, so a task that is started without the override has no credentials. A replaced revision stays registered, because
# runs in flight still start it (EarlierTaskDefinitions).
TaskDefinition:
  Type: AWS::ECS::TaskDefinition
  DeletionPolicy: Delete
  UpdateReplacePolicy: Retain
  Properties:
    Family: !Sub ${GateName}-runner
    RequiresCompatibilities: [FARGATE]
    NetworkMode: awsvpc
    Cpu: !Ref RunnerCpu
    Memory: !Ref RunnerMemory
    RuntimePlatform: {OperatingSystemFamily: LINUX, CpuArchitecture: !If [IsArm, ARM64, X86_64]}
    ExecutionRoleArn: !GetAtt ExecutionRole.Arn
    Volumes: [{Name: work}, {Name: tmp}]
    ContainerDefinitions:
    - Name: runner
      Image: !Ref RunnerImage
      Essential: true
      ReadonlyRootFilesystem: true
      User: "65532:65532" # the image's user, who owns the folders of the volumes
      StopTimeout: 120
      Environment:
      - {Name: PLANGATE_GATE_KEY, Value: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}
      MountPoints:
      - {SourceVolume: work, ContainerPath: /var/lib/plangate, ReadOnly: false}
      - {SourceVolume: tmp, ContainerPath: /tmp, ReadOnly: false}
      LinuxParameters:
        InitProcessEnabled: true
        Capabilities: {Drop: [ALL]}
      LogConfiguration:
        LogDriver: awslogs
        Options:
          awslogs-group: !Ref RunnerLogGroup
          awslogs-region: !Ref AWS::Region
          awslogs-stream-prefix: runner
          # A blocked log must not block an apply. The runner stores the whole log in the exchange at the end.
          mode: non-blocking
          max-buffer-size: 25m

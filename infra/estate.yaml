AWSTemplateFormatVersion: "2010-09-09"
Description: plangate, what one workspace needs in the account of its estate, where that is another than the gate's.

# Deployed in the estate's account, in one region, by whoever runs that account or by a StackSet; after workspace.yaml in the
# gate's account, since a role that is trusted has to be there. See docs/operate/accounts.md.
# Conditions are in block style, because the AWS provider, which deploys this for target-account/, misreads them in flow style.

Parameters:
  WorkspaceId:
    Type: String
    AllowedPattern: "ws-[0-9a-hjkmnp-tv-z]{16}"
    Description: ID of the workspace. It is also the external ID for assuming the roles of this stack.
  GateAccountId:
    Type: String
    AllowedPattern: "[0-9]{12}"
    Description: ID of the AWS account in which plangate is installed.
  GateName:
    Type: String
    AllowedPattern: "[a-z][a-z0-9]{1,15}"
    Description: Value of the parameter GateName of the workspace's stack, in the account in which plangate is installed.
  PlanPolicyArns: {Type: CommaDelimitedList, Default: "", Description: Managed policies of this account that allow the plan role to read the managed infrastructure.}
  PlanSecretArns:
    Type: CommaDelimitedList
    Default: ""
    Description: >-
      ARNs of the Secrets Manager secrets whose values the plan role can read, which ReadOnlyAccess does not allow. An ARN can contain `*` and `?`. Plans run
      before any review, so anyone who can start a plan can get these values. See docs/guides/permissions.md.
  PlanReadArns:
    Type: CommaDelimitedList
    Default: ""
    Description: >-
      ARNs of the objects, tables, queues, streams and log groups whose data the plan role is not denied: the entries of the workspace setting `plan_reads`.
      See docs/guides/permissions.md.
  ApplyPolicyArns: {Type: CommaDelimitedList, Default: "", Description: Managed policies of this account that allow the apply role and the break-glass role to change the managed infrastructure.}
  PermissionsBoundaryArn:
    Type: String
    Default: ""
    AllowedPattern: "|arn:[a-z-]+:iam::([0-9]{12}|aws):policy/.+"
    Description: Permissions boundary for the IAM roles of this stack.
  SealedKeyArn:
    Type: String
    Default: ""
    AllowedPattern: "|arn:[a-z-]+:kms:[a-z0-9-]+:[0-9]{12}:key/.+"
    Description: >-
      To keep the workspace's state in this account, set this to the output SealedKeyArn of the workspace's stack. That KMS key encrypts the state. If empty,
      the state stays in the account in which plangate is installed.

Conditions:
  HasPlanPolicies: !Not [!Equals [!Join ["", !Ref PlanPolicyArns], ""]]
  HasPlanSecrets: !Not [!Equals [!Join ["", !Ref PlanSecretArns], ""]]
  HasPlanReads: !Not [!Equals [!Join ["", !Ref PlanReadArns], ""]]
  HasApplyPolicies: !Not [!Equals [!Join ["", !Ref ApplyPolicyArns], ""]]
  HasBoundary: !Not [!Equals [!Ref PermissionsBoundaryArn, ""]]
  KeepsState: !Not [!Equals [!Ref SealedKeyArn, ""]]

Resources:
  # Assumed by the workspace's role of the same phase in the gate's account, for this workspace, and naming the run. A condition on
  # a key that a request lacks does not hold. Session tags are not taken.
  PlanRole:
    Type: AWS::IAM::Role
    Properties:
      RoleName: !Sub ${WorkspaceId}-plan
      Path: /plangate/estate/plan/
      Tags: [{Key: plangate-workspace, Value: !Ref WorkspaceId}]
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: TheWorkspacesPlanRole
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/plan/${GateName}/${GateName}-${WorkspaceId}-plan"}
          Action: sts:AssumeRole
          Condition:
            StringEquals:
              sts:ExternalId: !Ref WorkspaceId
            StringLike: {sts:SourceIdentity: "run-??????????????????????????"}
        - Sid: NamesTheRun
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/plan/${GateName}/${GateName}-${WorkspaceId}-plan"}
          Action: sts:SetSourceIdentity
          Condition: {StringLike: {sts:SourceIdentity: "run-??????????????????????????"}}
      ManagedPolicyArns: !If [HasPlanPolicies, !Ref PlanPolicyArns, !Ref AWS::NoValue]
      Policies:
      - PolicyName: plan-reads
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: NeverOtherData # IAM takes no empty list, so it then has a bucket whose policy keeps this role out
            Effect: Deny
            Action: [athena:GetQueryResults*, cloudwatch:GenerateQueryResultsSummary, cloudwatch:GetRecords, cloudwatch:GetTelemetryQueryResults,
              dax:*GetItem, dax:Query, dax:Scan, dynamodb:*GetItem, dynamodb:GetRecords, dynamodb:GetShardIterator, dynamodb:PartiQLSelect, dynamodb:Query,
              dynamodb:ReadDataForReplication, dynamodb:Scan, dynamodb:SearchVectors, glacier:GetJobOutput, kinesis:GetRecords, kinesis:GetShardIterator,
              kinesis:SubscribeToShard, logs:FilterLogEvents, logs:GetLogEvents, logs:GetLogRecord, logs:GetQueryResults, logs:StartLiveTail, logs:StartQuery,
              mediastore:GetObject, rds:Download*, s3:GetObject*, s3-object-lambda:GetObject*, s3-outposts:GetObject*, s3express:CreateSession,
              s3tables:GetTableData, s3vectors:GetVectors, s3vectors:ListVectors, s3vectors:QueryVectors, sdb:GetAttributes, sdb:Select, sqs:ReceiveMessage]
            NotResource: !If
            - HasPlanReads
            - !Ref PlanReadArns
            - !Sub arn:${AWS::Partition}:s3:::plangate-${WorkspaceId}-${AWS::AccountId}/*

  PlanSecretsPolicy:
    Type: AWS::IAM::ManagedPolicy
    Condition: HasPlanSecrets
    Properties:
      ManagedPolicyName: !Sub ${WorkspaceId}-estate-plan-secrets
      Path: /plangate/estate/plan/
      Roles: [!Ref PlanRole]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: ReadNamedSecrets
          Effect: Allow
          Action: secretsmanager:GetSecretValue
          Resource: !Ref PlanSecretArns
        - Sid: OpenNamedSecrets # under a customer managed key, and nothing else under that key
          Effect: Allow
          Action: kms:Decrypt
          Resource: !Sub arn:${AWS::Partition}:kms:*:*:key/*
          Condition:
            StringLike:
              kms:ViaService: secretsmanager.*.amazonaws.com
              kms:EncryptionContext:SecretARN: !Ref PlanSecretArns

  ApplyRole:
    Type: AWS::IAM::Role
    Properties:
      RoleName: !Sub ${WorkspaceId}-apply
      Path: /plangate/estate/apply/
      Tags: [{Key: plangate-workspace, Value: !Ref WorkspaceId}]
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: TheWorkspacesApplyRole
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/apply/${GateName}/${GateName}-${WorkspaceId}-apply"}
          Action: sts:AssumeRole
          Condition:
            StringEquals:
              sts:ExternalId: !Ref WorkspaceId
            StringLike: {sts:SourceIdentity: "run-??????????????????????????"}
        - Sid: NamesTheRun
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/apply/${GateName}/${GateName}-${WorkspaceId}-apply"}
          Action: sts:SetSourceIdentity
          Condition: {StringLike: {sts:SourceIdentity: "run-??????????????????????????"}}
      ManagedPolicyArns: !If [HasApplyPolicies, !Ref ApplyPolicyArns, !Ref AWS::NoValue]

  # For people, if plangate cannot apply (docs/operate/break-glass.md). Only the workspace's break-glass role can assume it, and that role requires a
  # second factor. The condition names it because IAM would refuse a principal that does not exist, and many workspaces have no such role.
  BreakGlassRole:
    Type: AWS::IAM::Role
    Properties:
      RoleName: !Sub ${WorkspaceId}-break-glass
      Path: /plangate/estate/break-glass/
      Tags: [{Key: plangate-workspace, Value: !Ref WorkspaceId}]
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: TheWorkspacesBreakGlassRole
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:root"}
          Action: sts:AssumeRole
          Condition:
            ArnEquals:
              aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/break-glass/${WorkspaceId}-break-glass"
            StringEquals:
              sts:ExternalId: !Ref WorkspaceId
        - Sid: KeepsTheSourceIdentity # of a person whose identity provider sets one. This action has no external id
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:root"}
          Action: sts:SetSourceIdentity
          Condition:
            ArnEquals:
              aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/break-glass/${WorkspaceId}-break-glass"
      ManagedPolicyArns: !If [HasApplyPolicies, !Ref ApplyPolicyArns, !Ref AWS::NoValue]

  # The state, where this account keeps it: under the workspace's sealed key, for the workspace's roles in the gate's account and
  # for nobody here. The engine reads and writes it as those, not as the roles above.
  StateBucket:
    Type: AWS::S3::Bucket
    Condition: KeepsState
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      BucketName: !Sub plangate-${WorkspaceId}-${AWS::AccountId}
      VersioningConfiguration: {Status: Enabled}
      OwnershipControls: {Rules: [{ObjectOwnership: BucketOwnerEnforced}]}
      PublicAccessBlockConfiguration: {BlockPublicAcls: true, BlockPublicPolicy: true, IgnorePublicAcls: true, RestrictPublicBuckets: true}
      BucketEncryption:
        ServerSideEncryptionConfiguration:
        - {BucketKeyEnabled: false, ServerSideEncryptionByDefault: {SSEAlgorithm: aws:kms, KMSMasterKeyID: !Ref SealedKeyArn}}
      LifecycleConfiguration: {Rules: [{Id: abandoned-uploads, Status: Enabled, AbortIncompleteMultipartUpload: {DaysAfterInitiation: 1}}]}
  StateBucketPolicy:
    Type: AWS::S3::BucketPolicy
    Condition: KeepsState
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      Bucket: !Ref StateBucket
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: TlsOnly
          Effect: Deny
          Principal: "*"
          Action: s3:*
          Resource: [!GetAtt StateBucket.Arn, !Sub "${StateBucket.Arn}/*"]
          Condition: {Bool: {aws:SecureTransport: "false"}}
        - Sid: WorkspaceRolesAlone
          Effect: Deny
          Principal: "*"
          Action: [s3:GetObject, s3:GetObjectVersion, s3:GetObjectAttributes, s3:GetObjectVersionAttributes, s3:PutObject, s3:RestoreObject, s3:ReplicateObject]
          Resource: !Sub ${StateBucket.Arn}/*
          Condition:
            ArnNotEquals:
              aws:PrincipalArn:
              - !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/plan/${GateName}/${GateName}-${WorkspaceId}-plan"
              - !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/apply/${GateName}/${GateName}-${WorkspaceId}-apply"
              - !Sub arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/break-glass/${WorkspaceId}-break-glass
        - Sid: UnderTheSealedKey # no key named is the bucket's default, which is it
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: !Sub ${StateBucket.Arn}/*
          Condition:
            "Null": {s3:x-amz-server-side-encryption-aws-kms-key-id: "false"}
            StringNotEquals: {s3:x-amz-server-side-encryption-aws-kms-key-id: !Ref SealedKeyArn}
        - Sid: NoOtherEncryption
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: !Sub ${StateBucket.Arn}/*
          Condition:
            "Null": {s3:x-amz-server-side-encryption: "false"}
            StringNotEquals: {s3:x-amz-server-side-encryption: aws:kms}
        - Sid: BothFindState
          Effect: Allow
          Principal:
            AWS:
            - !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/plan/${GateName}/${GateName}-${WorkspaceId}-plan"
            - !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/apply/${GateName}/${GateName}-${WorkspaceId}-apply"
          Action: s3:ListBucket
          Resource: !GetAtt StateBucket.Arn
        - Sid: PlanReads
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/plan/${GateName}/${GateName}-${WorkspaceId}-plan"}
          Action: s3:GetObject
          Resource: !Sub ${StateBucket.Arn}/state/*
        - Sid: ApplyReadsAndWrites
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/apply/${GateName}/${GateName}-${WorkspaceId}-apply"}
          Action: [s3:ListBucketVersions, s3:GetObject, s3:GetObjectVersion, s3:PutObject]
          Resource: [!GetAtt StateBucket.Arn, !Sub "${StateBucket.Arn}/state/*"]
        - Sid: ApplyReleasesItsLock
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/apply/${GateName}/${GateName}-${WorkspaceId}-apply"}
          Action: s3:DeleteObject
          Resource: !Sub ${StateBucket.Arn}/state/*.tflock
        - Sid: BreakGlassReadsAndWrites
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:root"}
          Action: [s3:ListBucket, s3:GetObject, s3:PutObject]
          Resource: [!GetAtt StateBucket.Arn, !Sub "${StateBucket.Arn}/state/*"]
          Condition:
            ArnEquals:
              aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/break-glass/${WorkspaceId}-break-glass"
        - Sid: BreakGlassReleasesItsLock
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:root"}
          Action: s3:DeleteObject
          Resource: !Sub ${StateBucket.Arn}/state/*.tflock
          Condition:
            ArnEquals:
              aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/break-glass/${WorkspaceId}-break-glass"

Outputs:
  PlanRoleArn: {Value: !GetAtt PlanRole.Arn}
  ApplyRoleArn: {Value: !GetAtt ApplyRole.Arn}
  BreakGlassRoleArn: {Value: !GetAtt BreakGlassRole.Arn}
  StateBucket: {Condition: KeepsState, Value: !Ref StateBucket}

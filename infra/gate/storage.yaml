MainTable:
  Type: AWS::DynamoDB::Table
  DeletionPolicy: Retain
  UpdateReplacePolicy: Retain
  Properties:
    TableName: !Ref GateName
    BillingMode: PAY_PER_REQUEST
    DeletionProtectionEnabled: true
    AttributeDefinitions:
    - {AttributeName: pk, AttributeType: S}
    - {AttributeName: sk, AttributeType: S}
    - {AttributeName: lists_pk, AttributeType: S}
    - {AttributeName: lists_sk, AttributeType: S}
    - {AttributeName: open_pk, AttributeType: S}
    - {AttributeName: open_sk, AttributeType: S}
    KeySchema: [{AttributeName: pk, KeyType: HASH}, {AttributeName: sk, KeyType: RANGE}]
    GlobalSecondaryIndexes:
    - IndexName: lists
      KeySchema: [{AttributeName: lists_pk, KeyType: HASH}, {AttributeName: lists_sk, KeyType: RANGE}]
      Projection: {ProjectionType: ALL}
    - IndexName: open
      KeySchema: [{AttributeName: open_pk, KeyType: HASH}, {AttributeName: open_sk, KeyType: RANGE}]
      Projection: {ProjectionType: ALL}
    TimeToLiveSpecification: {AttributeName: ttl, Enabled: true}
    StreamSpecification: {StreamViewType: KEYS_ONLY} # no contents: task tokens and documents stay in the table
    PointInTimeRecoverySpecification: {PointInTimeRecoveryEnabled: true}
    SSESpecification: {SSEEnabled: true, SSEType: KMS, KMSMasterKeyId: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}

AuditTable:
  Type: AWS::DynamoDB::Table
  DeletionPolicy: Retain
  UpdateReplacePolicy: Retain
  Properties:
    TableName: !Sub ${GateName}-audit
    BillingMode: PAY_PER_REQUEST
    DeletionProtectionEnabled: true
    AttributeDefinitions: [{AttributeName: pk, AttributeType: S}, {AttributeName: sk, AttributeType: S}]
    KeySchema: [{AttributeName: pk, KeyType: HASH}, {AttributeName: sk, KeyType: RANGE}]
    StreamSpecification: {StreamViewType: NEW_AND_OLD_IMAGES}
    PointInTimeRecoverySpecification: {PointInTimeRecoveryEnabled: true}
    SSESpecification: {SSEEnabled: true, SSEType: KMS, KMSMasterKeyId: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}

ExchangeBucket:
  Type: AWS::S3::Bucket
  DeletionPolicy: Retain
  UpdateReplacePolicy: Retain
  Properties:
    BucketName: !Sub ${GateName}-exchange-${AWS::AccountId}-${AWS::Region}
    VersioningConfiguration: {Status: Enabled}
    OwnershipControls: {Rules: [{ObjectOwnership: BucketOwnerEnforced}]}
    PublicAccessBlockConfiguration: {BlockPublicAcls: true, BlockPublicPolicy: true, IgnorePublicAcls: true, RestrictPublicBuckets: true}
    BucketEncryption:
      ServerSideEncryptionConfiguration:
      - {BucketKeyEnabled: false, ServerSideEncryptionByDefault: {SSEAlgorithm: aws:kms, KMSMasterKeyID: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}}
    LifecycleConfiguration:
      Rules: # records are kept, and purge deletes bundles; the bucket's policy against deletion does not stop the expiry by S3
      - {Id: abandoned-uploads, Status: Enabled, AbortIncompleteMultipartUpload: {DaysAfterInitiation: 1}}
      - {Id: documents, Status: Enabled, Prefix: documents/, ExpirationInDays: !Ref DocumentDays, NoncurrentVersionExpiration: {NoncurrentDays: 1}}
      - {Id: results-of-auditors, Status: Enabled, Prefix: queries/, ExpirationInDays: 7, NoncurrentVersionExpiration: {NoncurrentDays: 1}}
      - {Id: waiting-tasks, Status: Enabled, Prefix: waiting/, ExpirationInDays: 7, NoncurrentVersionExpiration: {NoncurrentDays: 1}}
    NotificationConfiguration: {EventBridgeConfiguration: {EventBridgeEnabled: true}} # for ReceiptRule

# The denials also apply to administrators of the account. To bypass one, they have to change this policy first, which is logged.
ExchangeBucketPolicy:
  Type: AWS::S3::BucketPolicy
  DeletionPolicy: Retain
  UpdateReplacePolicy: Retain
  Properties:
    Bucket: !Ref ExchangeBucket
    PolicyDocument:
      Version: "2012-10-17"
      Statement:
      - Sid: TlsOnly
        Effect: Deny
        Principal: "*"
        Action: s3:*
        Resource: [!GetAtt ExchangeBucket.Arn, !Sub "${ExchangeBucket.Arn}/*"]
        Condition: {Bool: {aws:SecureTransport: "false"}}
      # For single uploads and the completion of multipart uploads; the upload of a part cannot have the header.
      - Sid: CreateOnly
        Effect: Deny
        Principal: "*"
        Action: s3:PutObject
        Resource:
        - !Sub ${ExchangeBucket.Arn}/orders/*
        - !Sub ${ExchangeBucket.Arn}/receipts/*
        - !Sub ${ExchangeBucket.Arn}/documents/*
        - !Sub ${ExchangeBucket.Arn}/projections/*
        - !Sub ${ExchangeBucket.Arn}/claims/*
        - !Sub ${ExchangeBucket.Arn}/results/*
        - !Sub ${ExchangeBucket.Arn}/logs/*
        - !Sub ${ExchangeBucket.Arn}/waiting/*
        Condition: {"Null": {s3:if-none-match: "true"}, Bool: {s3:ObjectCreationOperation: "true"}}
      - Sid: NeverDeleted
        Effect: Deny
        Principal: "*"
        Action: [s3:DeleteObject, s3:DeleteObjectVersion]
        Resource:
        - !Sub ${ExchangeBucket.Arn}/orders/*
        - !Sub ${ExchangeBucket.Arn}/receipts/*
        - !Sub ${ExchangeBucket.Arn}/documents/*
        - !Sub ${ExchangeBucket.Arn}/projections/*
        - !Sub ${ExchangeBucket.Arn}/claims/*
        - !Sub ${ExchangeBucket.Arn}/results/*
        - !Sub ${ExchangeBucket.Arn}/logs/*
        - !Sub ${ExchangeBucket.Arn}/waiting/*
        - !Sub ${ExchangeBucket.Arn}/outputs/*
      - Sid: PurgeAloneDeletesBundles # a bundle can contain a secret
        Effect: Deny
        Principal: "*"
        Action: [s3:DeleteObject, s3:DeleteObjectVersion]
        Resource: !Sub "${ExchangeBucket.Arn}/bundles/*"
        Condition: {ArnNotEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-purge"}}
      - Sid: PlanRolesAloneWriteDocumentsAndPlanReceipts
        Effect: Deny
        Principal: "*"
        Action: s3:PutObject
        Resource: [!Sub "${ExchangeBucket.Arn}/documents/*", !Sub "${ExchangeBucket.Arn}/receipts/*/plan.json"]
        Condition: {ArnNotLike: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*"}}
      - Sid: ApplyRolesAloneWriteResultsAndApplyReceipts
        Effect: Deny
        Principal: "*"
        Action: s3:PutObject
        Resource: [!Sub "${ExchangeBucket.Arn}/results/*", !Sub "${ExchangeBucket.Arn}/receipts/*/apply.json", !Sub "${ExchangeBucket.Arn}/outputs/*"]
        Condition: {ArnNotLike: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*"}}
      - Sid: ApiAloneSignsForBundles # clients upload with a request that api has signed
        Effect: Deny
        Principal: "*"
        Action: s3:PutObject
        Resource: !Sub "${ExchangeBucket.Arn}/bundles/*"
        Condition: {ArnNotEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-api"}}
      - Sid: PrepareAloneOrdersPlans
        Effect: Deny
        Principal: "*"
        Action: s3:PutObject
        Resource: !Sub "${ExchangeBucket.Arn}/orders/*/plan.json"
        Condition: {ArnNotEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-prepare"}}
      - Sid: AuthorizeAloneOrdersApplies
        Effect: Deny
        Principal: "*"
        Action: s3:PutObject
        Resource: [!Sub "${ExchangeBucket.Arn}/orders/*/apply.json", !Sub "${ExchangeBucket.Arn}/orders/*/apply.sig.json", !Sub "${ExchangeBucket.Arn}/orders/*/apply.approvals.json"]
        Condition: {ArnNotEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-authorize"}}
      - Sid: ApiAloneInterrupts
        Effect: Deny
        Principal: "*"
        Action: s3:PutObject
        Resource: !Sub "${ExchangeBucket.Arn}/orders/*/apply.interrupt.json"
        Condition: {ArnNotEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-api"}}
      - Sid: ProjectAloneProjects
        Effect: Deny
        Principal: "*"
        Action: s3:PutObject
        Resource: !Sub "${ExchangeBucket.Arn}/projections/*"
        Condition: {ArnNotEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-project"}}
      - Sid: ApplyRolesAndConclusionsAloneClaim
        Effect: Deny
        Principal: "*"
        Action: s3:PutObject
        Resource: !Sub "${ExchangeBucket.Arn}/claims/*"
        Condition:
          ArnNotLike:
            aws:PrincipalArn:
            - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*"
            - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-conclude"
            - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-sweep"
      - Sid: ApplyRolesAndTheirStepsAloneHandOver
        Effect: Deny
        Principal: "*"
        Action: s3:PutObject
        Resource: !Sub "${ExchangeBucket.Arn}/waiting/*"
        Condition:
          ArnNotLike:
            aws:PrincipalArn:
            - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*"
            - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-authorize"
            - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-conclude"
            - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-sweep"
      - Sid: WorkspaceRolesAndConclusionsAloneWriteLogs
        Effect: Deny
        Principal: "*"
        Action: s3:PutObject
        Resource: !Sub "${ExchangeBucket.Arn}/logs/*"
        Condition:
          ArnNotLike:
            aws:PrincipalArn:
            - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*"
            - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*"
            - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-conclude"
            - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-sweep"
      - Sid: DocumentsUnderTheirKey
        Effect: Deny
        Principal: "*"
        Action: s3:PutObject
        Resource: !Sub ${ExchangeBucket.Arn}/documents/*
        Condition: {StringNotEquals: {s3:x-amz-server-side-encryption-aws-kms-key-id: !If [MakesDocumentKey, !GetAtt DocumentKey.Arn, !Ref ExistingDocumentKeyArn]}}
      - Sid: ProjectAndGuardAloneReadDocuments
        Effect: Deny
        Principal: "*"
        Action: [s3:GetObject, s3:GetObjectVersion]
        Resource: !Sub ${ExchangeBucket.Arn}/documents/*
        Condition:
          ArnNotEquals:
            aws:PrincipalArn:
            - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-project
            - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-guard
      # The roles of a workspace reach only objects under the name of that workspace, however wide their other policies are. The tag
      # belongs to the role, and its trust policy accepts no session tags. Projections are out of reach. With a policy for it, as
      # break-glass roles have, they can list the orders of their workspace.
      - Sid: WorkspacesDoNothingToTheBucket
        Effect: Deny
        Principal: "*"
        NotAction: s3:ListBucket
        Resource: !GetAtt ExchangeBucket.Arn
        Condition: {ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}}
      - Sid: WorkspacesListTheirOwnOrdersAlone
        Effect: Deny
        Principal: "*"
        Action: s3:ListBucket
        Resource: !GetAtt ExchangeBucket.Arn
        Condition:
          ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
          StringNotLike: {s3:prefix: "orders/${aws:PrincipalTag/plangate-workspace}/*"}
      - Sid: WorkspacesKeepToTheirOwn
        Effect: Deny
        Principal: "*"
        Action: s3:*
        NotResource:
        - !GetAtt ExchangeBucket.Arn
        - !Sub ${ExchangeBucket.Arn}/bundles/${!aws:PrincipalTag/plangate-workspace}/*
        - !Sub ${ExchangeBucket.Arn}/orders/${!aws:PrincipalTag/plangate-workspace}/*
        - !Sub ${ExchangeBucket.Arn}/receipts/${!aws:PrincipalTag/plangate-workspace}/*
        - !Sub ${ExchangeBucket.Arn}/documents/${!aws:PrincipalTag/plangate-workspace}/*
        - !Sub ${ExchangeBucket.Arn}/claims/${!aws:PrincipalTag/plangate-workspace}/*
        - !Sub ${ExchangeBucket.Arn}/results/${!aws:PrincipalTag/plangate-workspace}/*
        - !Sub ${ExchangeBucket.Arn}/logs/${!aws:PrincipalTag/plangate-workspace}/*
        - !Sub ${ExchangeBucket.Arn}/waiting/${!aws:PrincipalTag/plangate-workspace}/*
        - !Sub ${ExchangeBucket.Arn}/outputs/${!aws:PrincipalTag/plangate-workspace}/*
        - !Sub ${ExchangeBucket.Arn}/outputs/*/head.json
        Condition: {ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}}
      # A head has only the digest of a workspace's outputs. With it, a reader verifies the values in its order.
      - Sid: WorkspacesOnlyReadTheHeadsOfOthers
        Effect: Deny
        Principal: "*"
        NotAction: s3:GetObject
        NotResource:
        - !GetAtt ExchangeBucket.Arn
        - !Sub ${ExchangeBucket.Arn}/receipts/${!aws:PrincipalTag/plangate-workspace}/*
        - !Sub ${ExchangeBucket.Arn}/documents/${!aws:PrincipalTag/plangate-workspace}/*
        - !Sub ${ExchangeBucket.Arn}/claims/${!aws:PrincipalTag/plangate-workspace}/*
        - !Sub ${ExchangeBucket.Arn}/results/${!aws:PrincipalTag/plangate-workspace}/*
        - !Sub ${ExchangeBucket.Arn}/logs/${!aws:PrincipalTag/plangate-workspace}/*
        - !Sub ${ExchangeBucket.Arn}/waiting/${!aws:PrincipalTag/plangate-workspace}/*
        - !Sub ${ExchangeBucket.Arn}/outputs/${!aws:PrincipalTag/plangate-workspace}/*
        Condition: {ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}}
      # The review function of a workspace reads the projections of that workspace.
      - Sid: ReviewersKeepToTheirOwnProjections
        Effect: Deny
        Principal: "*"
        Action: s3:*
        NotResource: !Sub ${ExchangeBucket.Arn}/projections/${!aws:PrincipalTag/plangate-workspace}/*
        Condition: {ArnLike: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/review/*"}}
      - Sid: NothingWithoutAWorkspace
        Effect: Deny
        Principal: "*"
        Action: s3:*
        Resource: [!GetAtt ExchangeBucket.Arn, !Sub "${ExchangeBucket.Arn}/*"]
        Condition:
          ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/review/*"]}
          "Null": {aws:PrincipalTag/plangate-workspace: "true"}

# The archive of the audit: each event once, under an object lock that nobody can lift before it expires. The bucket's policy prevents that
# an object is overwritten or hidden. If an administrator changes the policy, the oldest version still exists, and only that one counts.
ArchiveBucket:
  Type: AWS::S3::Bucket
  DeletionPolicy: Retain
  UpdateReplacePolicy: Retain
  Properties:
    BucketName: !Sub ${GateName}-audit-${AWS::AccountId}-${AWS::Region}
    ObjectLockEnabled: true
    ObjectLockConfiguration: {ObjectLockEnabled: Enabled, Rule: {DefaultRetention: {Mode: COMPLIANCE, Days: !Ref ArchiveDays}}}
    VersioningConfiguration: {Status: Enabled}
    OwnershipControls: {Rules: [{ObjectOwnership: BucketOwnerEnforced}]}
    PublicAccessBlockConfiguration: {BlockPublicAcls: true, BlockPublicPolicy: true, IgnorePublicAcls: true, RestrictPublicBuckets: true}
    BucketEncryption:
      ServerSideEncryptionConfiguration:
      - {BucketKeyEnabled: false, ServerSideEncryptionByDefault: {SSEAlgorithm: aws:kms, KMSMasterKeyID: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}}

ArchiveBucketPolicy:
  Type: AWS::S3::BucketPolicy
  DeletionPolicy: Retain
  UpdateReplacePolicy: Retain
  Properties:
    Bucket: !Ref ArchiveBucket
    PolicyDocument:
      Version: "2012-10-17"
      Statement:
      - Sid: TlsOnly
        Effect: Deny
        Principal: "*"
        Action: s3:*
        Resource: [!GetAtt ArchiveBucket.Arn, !Sub "${ArchiveBucket.Arn}/*"]
        Condition: {Bool: {aws:SecureTransport: "false"}}
      - Sid: CreateOnly
        Effect: Deny
        Principal: "*"
        Action: s3:PutObject
        Resource: [!Sub "${ArchiveBucket.Arn}/events/*", !Sub "${ArchiveBucket.Arn}/witnesses/*", !Sub "${ArchiveBucket.Arn}/tampering/*"]
        Condition: {"Null": {s3:if-none-match: "true"}, Bool: {s3:ObjectCreationOperation: "true"}}
      - Sid: NeverDeleted
        Effect: Deny
        Principal: "*"
        Action: [s3:DeleteObject, s3:DeleteObjectVersion]
        Resource: [!Sub "${ArchiveBucket.Arn}/events/*", !Sub "${ArchiveBucket.Arn}/witnesses/*", !Sub "${ArchiveBucket.Arn}/tampering/*"]
      - Sid: ArchiveAloneWritesEvents
        Effect: Deny
        Principal: "*"
        Action: s3:PutObject
        Resource: [!Sub "${ArchiveBucket.Arn}/events/*", !Sub "${ArchiveBucket.Arn}/tampering/*"]
        Condition: {ArnNotEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-archive"}}
      - Sid: WitnessAloneWitnesses
        Effect: Deny
        Principal: "*"
        Action: s3:PutObject
        Resource: !Sub "${ArchiveBucket.Arn}/witnesses/*"
        Condition: {ArnNotEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/${GateName}-witness"}}
      - Sid: ClosedToWorkspaces # however wide their policies are
        Effect: Deny
        Principal: "*"
        Action: s3:*
        Resource: !Sub "${ArchiveBucket.Arn}/*"
        Condition: {ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}}
      - Sid: NothingElse # an object elsewhere would have no owner and be locked for years
        Effect: Deny
        Principal: "*"
        Action: s3:PutObject
        NotResource: [!Sub "${ArchiveBucket.Arn}/events/*", !Sub "${ArchiveBucket.Arn}/witnesses/*", !Sub "${ArchiveBucket.Arn}/tampering/*"]

FunctionLogGroup:
  Type: AWS::Logs::LogGroup
  Properties: {LogGroupName: !Sub "/${GateName}/functions", RetentionInDays: !Ref LogRetentionDays, KmsKeyId: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}
RunnerLogGroup:
  Type: AWS::Logs::LogGroup
  Properties: {LogGroupName: !Sub "/${GateName}/runner", RetentionInDays: !Ref LogRetentionDays, KmsKeyId: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}
AccessLogGroup:
  Type: AWS::Logs::LogGroup
  Properties: {LogGroupName: !Sub "/${GateName}/access", RetentionInDays: !Ref LogRetentionDays, KmsKeyId: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}

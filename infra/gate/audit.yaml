# Auditors read the audit from the table and the archive directly, query it with Athena, and read projections, signed approvals and receipts, which contain no
# secrets. Plan documents and bundles can contain some.
AuditorPolicy:
  Type: AWS::IAM::ManagedPolicy
  Properties:
    ManagedPolicyName: !Sub ${GateName}-auditor
    Path: /plangate/control/
    PolicyDocument:
      Version: "2012-10-17"
      Statement:
      - Sid: ReadEvents
        Effect: Allow
        Action: [dynamodb:GetItem, dynamodb:Query, dynamodb:Scan]
        Resource: !GetAtt AuditTable.Arn
      - Sid: ReadEndsOfChains
        Effect: Allow
        Action: dynamodb:GetItem
        Resource: !GetAtt MainTable.Arn
        Condition:
          ForAllValues:StringLike: {dynamodb:LeadingKeys: ["CHAIN#*"]}
          "Null": {dynamodb:LeadingKeys: "false"}
      - Sid: ListTheArchiveAndItsLock
        Effect: Allow
        Action: [s3:ListBucket, s3:ListBucketVersions, s3:GetBucketObjectLockConfiguration, s3:GetBucketPolicy, s3:GetBucketLocation]
        Resource: !GetAtt ArchiveBucket.Arn
      - Sid: ReadTheArchive
        Effect: Allow
        Action: [s3:GetObject, s3:GetObjectVersion, s3:GetObjectRetention]
        Resource: !Sub "${ArchiveBucket.Arn}/*"
      - !If
        - HasWitnessCopies
        - Sid: ReadCopiesOfWitnesses # the policy of their bucket, in another account, has to allow it too
          Effect: Allow
          Action: [s3:ListBucket, s3:ListBucketVersions, s3:GetObject, s3:GetObjectVersion, s3:GetObjectRetention]
          Resource: [!Sub "arn:${AWS::Partition}:s3:::${WitnessCopyBucket}", !Sub "arn:${AWS::Partition}:s3:::${WitnessCopyBucket}/*"]
        - !Ref AWS::NoValue
      - Sid: ReadProjectionsSignedApprovalsAndReceipts
        Effect: Allow
        Action: s3:GetObject
        Resource: [!Sub "${ExchangeBucket.Arn}/projections/*", !Sub "${ExchangeBucket.Arn}/orders/*/*/apply.approvals.json", !Sub "${ExchangeBucket.Arn}/orders/*/*/apply.revocation.json", !Sub "${ExchangeBucket.Arn}/receipts/*"]
      - Sid: ReadListsOfApprovers # with the public keys that verify signed approvals and receipts; the secrets of workspaces stay unreadable
        Effect: Allow
        Action: ssm:GetParameters
        Resource: !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/plangate/ws-*/approvers/*
      - Sid: UseTheWorkgroup
        Effect: Allow
        Action: [athena:GetWorkGroup, athena:StartQueryExecution, athena:StopQueryExecution, athena:GetQueryExecution, athena:BatchGetQueryExecution,
          athena:ListQueryExecutions, athena:GetQueryResults, athena:GetQueryResultsStream]
        Resource: !Sub arn:${AWS::Partition}:athena:${AWS::Region}:${AWS::AccountId}:workgroup/${GateName}-audit
      - Sid: FindTablesInTheConsole # with the rights on the Glue catalogue below
        Effect: Allow
        Action: [athena:GetDataCatalog, athena:GetDatabase, athena:ListDatabases, athena:GetTableMetadata, athena:ListTableMetadata]
        Resource: !Sub arn:${AWS::Partition}:athena:${AWS::Region}:${AWS::AccountId}:datacatalog/AwsDataCatalog
      - Sid: AnyWorkgroupName
        Effect: Allow
        Action: [athena:ListWorkGroups, athena:ListDataCatalogs]
        Resource: "*"
      - Sid: ReadTheCatalog
        Effect: Allow
        Action: [glue:GetDatabase, glue:GetDatabases, glue:GetTable, glue:GetTables, glue:GetPartition, glue:GetPartitions]
        Resource:
        - !Sub arn:${AWS::Partition}:glue:${AWS::Region}:${AWS::AccountId}:catalog
        - !Sub arn:${AWS::Partition}:glue:${AWS::Region}:${AWS::AccountId}:database/default # Athena looks at it too
        - !Sub arn:${AWS::Partition}:glue:${AWS::Region}:${AWS::AccountId}:database/${GateName}_audit
        - !Sub arn:${AWS::Partition}:glue:${AWS::Region}:${AWS::AccountId}:table/${GateName}_audit/*
      - Sid: KeepResults # Athena reads and writes with the rights of the person who asks
        Effect: Allow
        Action: [s3:PutObject, s3:GetObject, s3:AbortMultipartUpload, s3:ListMultipartUploadParts]
        Resource: !Sub "${ExchangeBucket.Arn}/queries/*"
      - Sid: FindResults
        Effect: Allow
        Action: s3:ListBucket
        Resource: !GetAtt ExchangeBucket.Arn
        Condition: {StringLike: {s3:prefix: [queries/*, projections/*, orders/*, receipts/*]}} # keys are ids
      - Sid: LocateResults
        Effect: Allow
        Action: [s3:GetBucketLocation, s3:ListBucketMultipartUploads]
        Resource: !GetAtt ExchangeBucket.Arn
      - Sid: OpenThem
        Effect: Allow
        Action: [kms:Decrypt, kms:GenerateDataKey]
        Resource: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
        Condition: {StringEquals: {kms:ViaService: [!Sub "s3.${AWS::Region}.amazonaws.com", !Sub "dynamodb.${AWS::Region}.amazonaws.com"]}}
AuditorRole:
  Type: AWS::IAM::Role
  Condition: HasAuditors
  Properties:
    RoleName: !Sub ${GateName}-auditor
    Path: /plangate/control/
    PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
    AssumeRolePolicyDocument:
      Version: "2012-10-17"
      Statement:
      - Sid: PeopleWithMfa
        Effect: Allow
        Principal: {AWS: !Ref AuditorPrincipalArns}
        Action: [sts:AssumeRole, sts:SetSourceIdentity]
        Condition: {Bool: {aws:MultiFactorAuthPresent: "true"}}
    ManagedPolicyArns: [!Ref AuditorPolicy]

AuditWorkGroup:
  Type: AWS::Athena::WorkGroup
  Condition: HasAthenaQueries
  Properties:
    Name: !Sub ${GateName}-audit
    Description: Queries of the audit of plangate. The results are deleted after a week.
    RecursiveDeleteOption: true
    WorkGroupConfiguration:
      EnforceWorkGroupConfiguration: true
      ResultConfiguration:
        OutputLocation: !Sub "s3://${ExchangeBucket}/queries/"
        EncryptionConfiguration: {EncryptionOption: SSE_KMS, KmsKey: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]}

# Tables for Athena; docs/reference/audit-queries.md has queries. Partitions are computed from the object keys, so no crawler is needed.
AuditDatabase:
  Type: AWS::Glue::Database
  Condition: HasAthenaQueries
  Properties:
    CatalogId: !Ref AWS::AccountId
    DatabaseInput: {Name: !Sub "${GateName}_audit", Description: The audit of plangate as it stands in its locked archive.}
AuditOfRuns:
  Type: AWS::Glue::Table
  Condition: HasAthenaQueries
  Properties:
    CatalogId: !Ref AWS::AccountId
    DatabaseName: !Ref AuditDatabase
    TableInput:
      Name: runs
      Description: Events of runs. `day` is when the run was proposed, not when the event was.
      TableType: EXTERNAL_TABLE
      PartitionKeys: [{Name: day, Type: string}]
      Parameters:
        projection.enabled: "true"
        projection.day.type: date
        projection.day.format: yyyy-MM-dd
        projection.day.range: 2026-01-01,NOW
        projection.day.interval: "1"
        projection.day.interval.unit: DAYS
        storage.location.template: !Sub "s3://${ArchiveBucket}/events/run/${!day}/"
      StorageDescriptor:
        Location: !Sub "s3://${ArchiveBucket}/events/run/"
        InputFormat: org.apache.hadoop.mapred.TextInputFormat
        OutputFormat: org.apache.hadoop.hive.ql.io.HiveIgnoreKeyTextOutputFormat
        SerdeInfo: {SerializationLibrary: org.openx.data.jsonserde.JsonSerDe}
        Columns:
        - {Name: schema, Type: string}
        - {Name: chain, Type: string}
        - {Name: seq, Type: bigint}
        - {Name: previous, Type: string}
        - {Name: at, Type: string}
        - {Name: actor, Type: string}
        - {Name: what, Type: string}
AuditOfLedgers:
  Type: AWS::Glue::Table
  Condition: HasAthenaQueries
  Properties:
    CatalogId: !Ref AWS::AccountId
    DatabaseName: !Ref AuditDatabase
    TableInput:
      Name: ledgers
      Description: Events of workspaces, of the gate's configuration, and of strangers, by `kind`.
      TableType: EXTERNAL_TABLE
      PartitionKeys: [{Name: kind, Type: string}]
      Parameters:
        projection.enabled: "true"
        projection.kind.type: enum
        projection.kind.values: ws,gate,strangers
        storage.location.template: !Sub "s3://${ArchiveBucket}/events/${!kind}/"
      StorageDescriptor:
        Location: !Sub "s3://${ArchiveBucket}/events/"
        InputFormat: org.apache.hadoop.mapred.TextInputFormat
        OutputFormat: org.apache.hadoop.hive.ql.io.HiveIgnoreKeyTextOutputFormat
        SerdeInfo: {SerializationLibrary: org.openx.data.jsonserde.JsonSerDe}
        Columns:
        - {Name: schema, Type: string}
        - {Name: chain, Type: string}
        - {Name: seq, Type: bigint}
        - {Name: previous, Type: string}
        - {Name: at, Type: string}
        - {Name: actor, Type: string}
        - {Name: what, Type: string}

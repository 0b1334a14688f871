# What every function may do, and what none may.
FunctionBasePolicy:
  Type: AWS::IAM::ManagedPolicy
  Properties:
    ManagedPolicyName: !Sub ${GateName}-function-base
    Path: /plangate/control/
    PolicyDocument:
      Version: "2012-10-17"
      Statement:
      - Sid: ReadRecord # single items by key; a function that queries a partition, an index or the audit has a policy for it
        Effect: Allow
        Action: [dynamodb:GetItem, dynamodb:BatchGetItem]
        Resource: !GetAtt MainTable.Arn
      - Sid: WriteOwnLog
        Effect: Allow
        Action: [logs:CreateLogStream, logs:PutLogEvents]
        Resource: !Sub arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:${FunctionLogGroup}:*
      - Sid: SendTraces
        Effect: Allow
        Action: [xray:PutTraceSegments, xray:PutTelemetryRecords]
        Resource: "*"
      - Sid: NeverStatesOrArtifacts
        Effect: Deny
        Action: s3:*
        Resource: [!Sub "arn:${AWS::Partition}:s3:::plangate-ws-*", !Sub "arn:${AWS::Partition}:s3:::plangate-ws-*/*"]
      - Sid: NeverSecretsOfWorkspaces
        Effect: Deny
        Action: ssm:*
        Resource: !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/plangate/*
      - Sid: NeverWhatTheRunnerWrites
        Effect: Deny
        Action: [s3:PutObject, s3:DeleteObject, s3:DeleteObjectVersion]
        Resource: [!Sub "${ExchangeBucket.Arn}/documents/*", !Sub "${ExchangeBucket.Arn}/receipts/*", !Sub "${ExchangeBucket.Arn}/results/*", !Sub "${ExchangeBucket.Arn}/outputs/*"]
      - Sid: NeverEventsOfOthers # anybody can map a stream or a queue to a function, if its policy admits the function's role
        Effect: Deny
        Action: [dynamodb:GetRecords, kinesis:GetRecords, sqs:ReceiveMessage]
        NotResource: [!Sub "${MainTable.Arn}/stream/*", !Sub "${AuditTable.Arn}/stream/*"]
      - Sid: NeverSomeoneElse
        Effect: Deny
        Action: [sts:AssumeRole, iam:PassRole, ecs:RunTask]
        Resource: "*"

# For functions that read an object of the exchange that may be missing.
MissingObjectsPolicy:
  Type: AWS::IAM::ManagedPolicy
  Properties:
    ManagedPolicyName: !Sub ${GateName}-missing-objects
    Path: /plangate/control/
    PolicyDocument:
      Version: "2012-10-17"
      Statement:
      - Sid: TellMissingFromForbidden # without ListBucket, S3 answers 403 in place of 404; keys are ids and digests
        Effect: Allow
        Action: s3:ListBucket
        Resource: !GetAtt ExchangeBucket.Arn

# Which items each role writes.
# All writes are transactions: an audit item is written with the change that it records, never alone. Each role has one list of the
# partition keys (shared/control-plane/control) that it writes. ForAllValues is also true for a request without a key, so Null excludes those.
# Functions that write other items have a list in their own policy.
# ConditionCheckItem has statements of its own, without EnclosingOperation: the Service Authorization Reference does not list this key for it, and a
# missing key would deny the whole transaction. The action exists only in transactions, and writes nothing.
# AWS does not document whether LeadingKeys has the key of one item of a transaction or the keys of all. Condition checks work in both cases. For the
# second one, ChecksWholeTransactions adds the checked keys to the written ones.

# For functions that can end a run. They pass the lock to the next run in the queue, and record that in the workspace's ledger.
RunEnderPolicy:
  Type: AWS::IAM::ManagedPolicy
  Properties:
    ManagedPolicyName: !Sub ${GateName}-run-ender
    Path: /plangate/control/
    PolicyDocument:
      Version: "2012-10-17"
      Statement:
      - Sid: EndRuns
        Effect: Allow
        Action: [dynamodb:PutItem, dynamodb:DeleteItem]
        Resource: !GetAtt MainTable.Arn
        Condition:
          ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
          ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*"]}
          "Null": {dynamodb:LeadingKeys: "false"}
      - Sid: CheckRunsAndLocks
        Effect: Allow
        Action: dynamodb:ConditionCheckItem
        Resource: !GetAtt MainTable.Arn
        Condition:
          ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*"]}
          "Null": {dynamodb:LeadingKeys: "false"}
      - Sid: AppendAuditOfRunsAndWorkspaces
        Effect: Allow
        Action: dynamodb:PutItem
        Resource: !GetAtt AuditTable.Arn
        Condition:
          ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
          ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*", "ws/*"]}
          "Null": {dynamodb:LeadingKeys: "false"}
      - Sid: ReadTheLine
        Effect: Allow
        Action: dynamodb:Query
        Resource: !GetAtt MainTable.Arn
        Condition:
          ForAllValues:StringLike: {dynamodb:LeadingKeys: ["WS#*"]}
          "Null": {dynamodb:LeadingKeys: "false"}

# For functions that can stop an ordered apply. They write its claim before a runner does.
RecallPolicy:
  Type: AWS::IAM::ManagedPolicy
  Properties:
    ManagedPolicyName: !Sub ${GateName}-recall
    Path: /plangate/control/
    PolicyDocument:
      Version: "2012-10-17"
      Statement:
      - Sid: RecallApplies
        Effect: Allow
        Action: [s3:PutObject, s3:GetObject]
        Resource: !Sub "${ExchangeBucket.Arn}/claims/*"

# For conclude and sweep, which determine how a run ended and stop what is left of it.
OutcomePolicy:
  Type: AWS::IAM::ManagedPolicy
  Properties:
    ManagedPolicyName: !Sub ${GateName}-outcome
    Path: /plangate/control/
    PolicyDocument:
      Version: "2012-10-17"
      Statement:
      - Sid: ReadOutcomes
        Effect: Allow
        Action: s3:GetObject
        Resource: [!Sub "${ExchangeBucket.Arn}/receipts/*", !Sub "${ExchangeBucket.Arn}/results/*", !Sub "${ExchangeBucket.Arn}/claims/*", !Sub "${ExchangeBucket.Arn}/logs/*"]
      - Sid: CompareWithStopsAndUpstream # a stop also follows the resources that an apply has moved
        Effect: Allow
        Action: s3:GetObject
        Resource: !Sub "${ExchangeBucket.Arn}/projections/*"
      - Sid: CloseClaimsAndKeepLogs
        Effect: Allow
        Action: s3:PutObject
        Resource: [!Sub "${ExchangeBucket.Arn}/claims/*", !Sub "${ExchangeBucket.Arn}/logs/*"]
      - Sid: CloseHandovers
        Effect: Allow
        Action: [s3:PutObject, s3:GetObject]
        Resource: !Sub "${ExchangeBucket.Arn}/waiting/*/handover"
      - Sid: ReadRunnerLog
        Effect: Allow
        Action: logs:GetLogEvents
        Resource: !Sub "arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:${RunnerLogGroup}:*"
      - Sid: AnyTaskOfTheCluster
        Effect: Allow
        Action: ecs:ListTasks
        Resource: "*"
        Condition: {ArnEquals: {ecs:cluster: !GetAtt Cluster.Arn}}
      - Sid: StopTasksAndSeeThem
        Effect: Allow
        Action: [ecs:DescribeTasks, ecs:StopTask]
        Resource: !Sub arn:${AWS::Partition}:ecs:${AWS::Region}:${AWS::AccountId}:task/${Cluster}/*
        Condition: {ArnEquals: {ecs:cluster: !GetAtt Cluster.Arn}}
      - Sid: AnyTaskToken
        Effect: Allow
        Action: states:SendTaskSuccess
        Resource: "*"

# The reviewer's models: only those of the parameter ReviewModelArns. The Converse API needs bedrock:InvokeModel on the model, and on the
# account's default project.
ReviewModelsPolicy:
  Type: AWS::IAM::ManagedPolicy
  Condition: HasReviewModels
  Properties:
    ManagedPolicyName: !Sub ${GateName}-review-models
    Path: /plangate/control/
    Roles: [!Ref ReviewRole, !Ref TestReviewerRole]
    PolicyDocument:
      Version: "2012-10-17"
      Statement:
      - Sid: AskTheNamedModels
        Effect: Allow
        Action: bedrock:InvokeModel
        Resource: !Ref ReviewModelArns
      - Sid: AskInTheDefaultProject
        Effect: Allow
        Action: bedrock:InvokeModel
        Resource: !Sub arn:${AWS::Partition}:bedrock:${AWS::Region}:${AWS::AccountId}:project/default

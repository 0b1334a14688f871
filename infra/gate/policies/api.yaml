- Sid: WriteRunsLocksAndDocuments
  Effect: Allow
  Action: [dynamodb:PutItem, dynamodb:DeleteItem]
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", "CHAIN#gate", "CHAIN#strangers", "DOC#*", "GRANTED#*", "IDENTITY#*", "UNIQUE#*", "REQ#*", "DEC#*", "FREEZE#gate", "WORKSPACES", "REPORT#*", "CHANGES", "CHANGE#*", "ADMINISTRATORS", "SIGNIN#*", "DRIFT#*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: CheckRunsLocksAndDocuments
  Effect: Allow
  Action: dynamodb:ConditionCheckItem
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", "CHAIN#gate", "CHAIN#strangers", "DOC#*", "GRANTED#*", "IDENTITY#*", "UNIQUE#*", "REQ#*", "DEC#*", "FREEZE#gate", "WORKSPACES", "REPORT#*", "CHANGES", "CHANGE#*", "ADMINISTRATORS", "SIGNIN#*", "DRIFT#*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: AppendAudit
  Effect: Allow
  Action: dynamodb:PutItem
  Resource: !GetAtt AuditTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*", "ws/*", "gate", "strangers"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ReadLinesRightsAndWorkspaces
  Effect: Allow
  Action: dynamodb:Query
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["WS#*", "GRANTED#*", "WORKSPACES", "DOC#source/*", "CHANGES", "ADMINISTRATORS"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ReadEvents
  Effect: Allow
  Action: dynamodb:Query
  Resource: !GetAtt AuditTable.Arn
- Sid: ListRunsAndDocuments
  Effect: Allow
  Action: dynamodb:Query
  Resource: [!Sub "${MainTable.Arn}/index/lists", !Sub "${MainTable.Arn}/index/open"]
- Sid: PresignBundlesAndSeeThem
  Effect: Allow
  Action: [s3:PutObject, s3:GetObject]
  Resource: !Sub "${ExchangeBucket.Arn}/bundles/*"
- Sid: AskRunnersToInterrupt
  Effect: Allow
  Action: s3:PutObject
  Resource: !Sub "${ExchangeBucket.Arn}/orders/*/apply.interrupt.json"
- Sid: TryPolicies # on past runs; only few functions open plan documents, and guard records nothing then
  Effect: Allow
  Action: lambda:InvokeFunction
  Resource: !GetAtt GuardFunction.Arn
- Sid: ReadProjectionsAndLogs
  Effect: Allow
  Action: s3:GetObject
  Resource: [!Sub "${ExchangeBucket.Arn}/projections/*", !Sub "${ExchangeBucket.Arn}/logs/*"]
- Sid: ReadOutputs
  Effect: Allow
  Action: s3:GetObject
  Resource: !Sub "${ExchangeBucket.Arn}/outputs/*"
- Sid: StartRuns
  Effect: Allow
  Action: states:StartExecution
  Resource:
  - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
  - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
- Sid: StopCanceledRuns
  Effect: Allow
  Action: states:StopExecution
  Resource:
  - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${GateName}-plan-only:*
  - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${GateName}-applicable:*
- Sid: AnyTaskToken
  Effect: Allow
  Action: states:SendTaskSuccess
  Resource: "*"
- Sid: ReadRunnerLog
  Effect: Allow
  Action: logs:GetLogEvents
  Resource: !Sub "arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:${RunnerLogGroup}:*"
- Sid: AnyTaskOfTheCluster
  Effect: Allow
  Action: ecs:ListTasks
  Resource: "*"
  Condition: {ArnEquals: {ecs:cluster: !GetAtt Cluster.Arn}}
- Sid: FindTheRunsTask # by its environment; the log stream has the task's name
  Effect: Allow
  Action: ecs:DescribeTasks
  Resource: !Sub arn:${AWS::Partition}:ecs:${AWS::Region}:${AWS::AccountId}:task/${Cluster}/*
  Condition: {ArnEquals: {ecs:cluster: !GetAtt Cluster.Arn}}
- !If
  - HasPages
  - Sid: SignLinks
    Effect: Allow
    Action: kms:GenerateMac
    Resource: !GetAtt PageKey.Arn
  - !Ref AWS::NoValue

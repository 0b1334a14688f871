- Sid: KeepSessionsAndDecide
  Effect: Allow
  Action: dynamodb:PutItem
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike:
      dynamodb:LeadingKeys: !If
      - ChangesRunsInConsole
      - ["SESSION#*", "USED#*", "CHAIN#strangers", "RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*",
          !If [DecidesInConsole, "DEC#*", !Ref AWS::NoValue],
          !If [ActsInConsole, "REQ#*", !Ref AWS::NoValue], !If [ActsInConsole, "DRIFT#*", !Ref AWS::NoValue], !If [ActsInConsole, "EVENT#*", !Ref AWS::NoValue], !If [ChecksWholeTransactions, "DOC#workspace#*", !Ref AWS::NoValue]]
      - ["SESSION#*", "USED#*", "CHAIN#strangers"]
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: EndSessionsAndPassTheLockOn # a rejection deletes the queue entry of the next holder
  Effect: Allow
  Action: dynamodb:DeleteItem
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike:
      dynamodb:LeadingKeys: !If
      - ChangesRunsInConsole
      - !If [ChecksWholeTransactions, ["SESSION#*", "USED#*", "CHAIN#strangers", "RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*",
          !If [DecidesInConsole, "DEC#*", !Ref AWS::NoValue],
          !If [ActsInConsole, "REQ#*", !Ref AWS::NoValue], !If [ActsInConsole, "DRIFT#*", !Ref AWS::NoValue], !If [ActsInConsole, "EVENT#*", !Ref AWS::NoValue], "DOC#workspace#*"], ["SESSION#*", "WS#*"]]
      - ["SESSION#*"]
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: AppendAudit
  Effect: Allow
  Action: dynamodb:PutItem
  Resource: !GetAtt AuditTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: !If [ChangesRunsInConsole, ["strangers", "run/*", "ws/*"], ["strangers"]]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ReadLinesRightsAndWorkspaces
  Effect: Allow
  Action: dynamodb:Query
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["WS#*", "GRANTED#*", "WORKSPACES", "CHANGES"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ReadEventsOfRuns
  Effect: Allow
  Action: dynamodb:Query
  Resource: !GetAtt AuditTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ListRunsAndDocuments
  Effect: Allow
  Action: dynamodb:Query
  Resource: [!Sub "${MainTable.Arn}/index/lists", !Sub "${MainTable.Arn}/index/open"]
- Sid: ReadProjectionsAndOutputs
  Effect: Allow
  Action: s3:GetObject
  Resource:
  - !Sub "${ExchangeBucket.Arn}/projections/*"
  - !Sub "${ExchangeBucket.Arn}/outputs/*/head.json"
  - !Sub "${ExchangeBucket.Arn}/outputs/*/outputs.json"
  - !Sub "${ExchangeBucket.Arn}/outputs/*/resources.json"
  - !Sub "${ExchangeBucket.Arn}/outputs/*/inventory.json"
  - !Sub "${ExchangeBucket.Arn}/outputs/*/uses.json"
- Sid: ReadProgressAndErrors # text of a log leaves the function only with ConsoleErrors or ConsoleLogs
  Effect: Allow
  Action: s3:GetObject
  Resource: !Sub "${ExchangeBucket.Arn}/logs/*"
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
  - ChangesRunsInConsole
  - Sid: HoldTheWorkspacesDocumentAndLock
    Effect: Allow
    Action: dynamodb:ConditionCheckItem
    Resource: !GetAtt MainTable.Arn
    Condition:
      ForAllValues:StringLike: {dynamodb:LeadingKeys: ["DOC#workspace#*", "SESSION#*", "USED#*", "CHAIN#strangers", "RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*",
          !If [DecidesInConsole, "DEC#*", !Ref AWS::NoValue],
          !If [ActsInConsole, "REQ#*", !Ref AWS::NoValue], !If [ActsInConsole, "DRIFT#*", !Ref AWS::NoValue], !If [ActsInConsole, "EVENT#*", !Ref AWS::NoValue]]}
      "Null": {dynamodb:LeadingKeys: "false"}
  - !Ref AWS::NoValue
- !If
  - ChangesRunsInConsole
  - Sid: StartRenewalsAndRetries
    Effect: Allow
    Action: states:StartExecution
    Resource: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
  - !Ref AWS::NoValue
- !If
  - ChangesRunsInConsole
  - Sid: AnyTaskToken
    Effect: Allow
    Action: states:SendTaskSuccess
    Resource: "*"
  - !Ref AWS::NoValue
- !If
  - ActsInConsole
  - Sid: StartPlanOnlyRuns
    Effect: Allow
    Action: states:StartExecution
    Resource: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
  - !Ref AWS::NoValue
- !If
  - ActsInConsole
  - Sid: StopCanceledRuns
    Effect: Allow
    Action: states:StopExecution
    Resource:
    - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${GateName}-plan-only:*
    - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${GateName}-applicable:*
  - !Ref AWS::NoValue
- !If
  - ChangesRunsInConsole
  - Sid: RecallApplies
    Effect: Allow
    Action: [s3:PutObject, s3:GetObject]
    Resource: !Sub "${ExchangeBucket.Arn}/claims/*"
  - !Ref AWS::NoValue
- !If
  - ActsInConsole
  - Sid: AskRunnersToInterrupt
    Effect: Allow
    Action: s3:PutObject
    Resource: !Sub "${ExchangeBucket.Arn}/orders/*/apply.interrupt.json"
  - !Ref AWS::NoValue
- !If
  - HasConsoleSecret
  - Sid: ReadTheClientSecret
    Effect: Allow
    Action: ssm:GetParameter
    Resource: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${ConsoleClientSecretParameter}"
  - !Ref AWS::NoValue
- !If
  - HasConsoleSecret
  - Sid: OpenTheClientSecret
    Effect: Allow
    Action: kms:Decrypt
    Resource: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
    Condition:
      StringEquals:
        kms:ViaService: !Sub ssm.${AWS::Region}.amazonaws.com
        kms:EncryptionContext:PARAMETER_ARN: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${ConsoleClientSecretParameter}"
  - !Ref AWS::NoValue

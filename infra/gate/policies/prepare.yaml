- Sid: WriteRunsAndPinPolicies
  Effect: Allow
  Action: dynamodb:PutItem
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "POLICY#*", CAPACITY, !If [ChecksWholeTransactions, "WS#*", !Ref AWS::NoValue]]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: OrderOnlyUnderTheLockThatWasRead # a freeze rewrites the lock, so no plan is ordered after it
  Effect: Allow
  Action: dynamodb:ConditionCheckItem
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["WS#*", "RUN#*", "CHAIN#run/*", "POLICY#*", CAPACITY]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: AppendAuditOfRuns
  Effect: Allow
  Action: dynamodb:PutItem
  Resource: !GetAtt AuditTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: WritePlanOrders
  Effect: Allow
  Action: [s3:PutObject, s3:GetObject]
  Resource: !Sub "${ExchangeBucket.Arn}/orders/*/plan.json"
- Sid: ReadOutputs
  Effect: Allow
  Action: s3:GetObject
  Resource: [!Sub "${ExchangeBucket.Arn}/outputs/*/head.json", !Sub "${ExchangeBucket.Arn}/outputs/*/outputs.json"]

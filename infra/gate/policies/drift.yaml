- Sid: ProposeRunsAndRememberThat
  Effect: Allow
  Action: dynamodb:PutItem
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "DRIFT#*", "OBJECT#*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: AppendAuditOfRunsAndWorkspaces
  Effect: Allow
  Action: dynamodb:PutItem
  Resource: !GetAtt AuditTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*", "ws/*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ReadWorkspaces
  Effect: Allow
  Action: dynamodb:Query
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["WORKSPACES"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ListAppliesToConfirm
  Effect: Allow
  Action: dynamodb:Query
  Resource: !Sub "${MainTable.Arn}/index/lists"
  Condition: !If
  - ChecksIndexKeys
  - ForAllValues:StringEquals: {dynamodb:LeadingKeys: [CONFIRMATIONS, READERS]}
    "Null": {dynamodb:LeadingKeys: "false"}
  - !Ref AWS::NoValue
- Sid: SeeBundles # whether they exist, and their checksum
  Effect: Allow
  Action: s3:GetObject
  Resource: !Sub "${ExchangeBucket.Arn}/bundles/*"
- Sid: StartPlanOnlyRuns
  Effect: Allow
  Action: states:StartExecution
  Resource: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
- Sid: ReadOutputs
  Effect: Allow
  Action: s3:GetObject
  Resource:
  - !Sub "${ExchangeBucket.Arn}/outputs/*/head.json"
  - !Sub "${ExchangeBucket.Arn}/outputs/*/objects.json"
  - !Sub "${ExchangeBucket.Arn}/outputs/*/resources.json"
  - !Sub "${ExchangeBucket.Arn}/outputs/*/inventory.json"
  - !Sub "${ExchangeBucket.Arn}/outputs/*/uses.json"
  - !Sub "${ExchangeBucket.Arn}/projections/*.uses.json"

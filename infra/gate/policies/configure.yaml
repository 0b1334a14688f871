- Sid: WriteDocumentsAndCancelRunsOfDeletedWorkspaces
  Effect: Allow
  Action: [dynamodb:PutItem, dynamodb:DeleteItem]
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", "CHAIN#gate", "DOC#*", "GRANTED#*", "IDENTITY#*", "UNIQUE#*", "WORKSPACES", "CHANGES", "CHANGE#*", "ADMINISTRATORS"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: Migrate
  Effect: Allow
  Action: dynamodb:PutItem
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["FORMAT", "PULL#*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: CheckRunsLocksAndDocuments
  Effect: Allow
  Action: dynamodb:ConditionCheckItem
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", "CHAIN#gate", "DOC#*", "GRANTED#*", "IDENTITY#*", "UNIQUE#*", "WORKSPACES", "CHANGES", "CHANGE#*", "ADMINISTRATORS"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: AppendAudit
  Effect: Allow
  Action: dynamodb:PutItem
  Resource: !GetAtt AuditTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*", "ws/*", "gate"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ReadLinesRightsAndChanges
  Effect: Allow
  Action: dynamodb:Query
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["WS#*", "GRANTED#*", "WORKSPACES", "CHANGES", "ADMINISTRATORS"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ReadEventsOfOlderMigrations
  Effect: Allow
  Action: dynamodb:Query
  Resource: !GetAtt AuditTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["ws/*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ListRunsAndDocuments
  Effect: Allow
  Action: dynamodb:Query
  Resource: [!Sub "${MainTable.Arn}/index/lists", !Sub "${MainTable.Arn}/index/open"]
- Sid: StopRunsThatAreCanceledOrUpgraded
  Effect: Allow
  Action: [states:StopExecution, states:DescribeExecution]
  Resource:
  - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${GateName}-plan-only:*
  - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${GateName}-applicable:*
- Sid: AnyTaskToken
  Effect: Allow
  Action: states:SendTaskSuccess
  Resource: "*"

- Sid: ListApprovers # a run that nobody can approve ends
  Effect: Allow
  Action: dynamodb:Query
  Resource: !Sub "${MainTable.Arn}/index/lists"
  Condition: !If
  - ChecksIndexKeys
  - ForAllValues:StringEquals: {dynamodb:LeadingKeys: ["DOCS#grant", "DOCS#principal"]}
    "Null": {dynamodb:LeadingKeys: "false"}
  - !Ref AWS::NoValue
- Sid: StartChecksAndFreshRuns
  Effect: Allow
  Action: states:StartExecution
  Resource:
  - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
  - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
- Sid: AnyTaskToken
  Effect: Allow
  Action: states:SendTaskSuccess
  Resource: "*"

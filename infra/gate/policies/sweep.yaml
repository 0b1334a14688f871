- Sid: FindOpenRuns
  Effect: Allow
  Action: dynamodb:Query
  Resource: !Sub "${MainTable.Arn}/index/open"
- Sid: StartRuns
  Effect: Allow
  Action: states:StartExecution
  Resource:
  - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
  - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
- Sid: ListRunningRuns
  Effect: Allow
  Action: states:ListExecutions
  Resource:
  - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-plan-only
  - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
- Sid: StopRunsAndSeeThem
  Effect: Allow
  Action: [states:DescribeExecution, states:StopExecution]
  Resource:
  - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${GateName}-plan-only:*
  - !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:execution:${GateName}-applicable:*
- Sid: AnyTokenOfAFailedStart
  Effect: Allow
  Action: states:SendTaskFailure
  Resource: "*"
- Sid: ReadHeartbeats
  Effect: Allow
  Action: s3:GetObject
  Resource: !Sub "${ExchangeBucket.Arn}/waiting/*/heartbeat-*"
- Sid: ReadRights # of people who have approved a run that still waits
  Effect: Allow
  Action: dynamodb:Query
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["GRANTED#*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ListApprovers # a run that nobody can approve ends
  Effect: Allow
  Action: dynamodb:Query
  Resource: !Sub "${MainTable.Arn}/index/lists"
  Condition: !If
  - ChecksIndexKeys
  - ForAllValues:StringEquals: {dynamodb:LeadingKeys: ["DOCS#grant", "DOCS#principal"]}
    "Null": {dynamodb:LeadingKeys: "false"}
  - !Ref AWS::NoValue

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
- Sid: ReadHeartbeats
  Effect: Allow
  Action: s3:GetObject
  Resource: !Sub "${ExchangeBucket.Arn}/waiting/*/heartbeat-*"

- Sid: FollowTheTable
  Effect: Allow
  Action: [dynamodb:DescribeStream, dynamodb:GetRecords, dynamodb:GetShardIterator, dynamodb:ListStreams]
  Resource: !Sub "${MainTable.Arn}/stream/*"
- Sid: RememberPullRequestsAndPropose # and cancel replaced runs; it decides only with the parameter PullRequestDecisions
  Effect: Allow
  Action: dynamodb:PutItem
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", "REQ#*", "PULL#*", !If [DecidesInPullRequests, "DEC#*", !Ref AWS::NoValue], !If [ChecksWholeTransactions, "DOC#workspace#*", !Ref AWS::NoValue]]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: PassTheLockOn # after the end of a run, which deletes the queue entry of the next holder
  Effect: Allow
  Action: dynamodb:DeleteItem
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: !If [ChecksWholeTransactions, ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", !If [DecidesInPullRequests, "DEC#*", !Ref AWS::NoValue], "DOC#workspace#*"], ["WS#*"]]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: HoldTheWorkspacesDocumentAndLock
  Effect: Allow
  Action: dynamodb:ConditionCheckItem
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["DOC#workspace#*", "RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", "REQ#*", "PULL#*", !If [DecidesInPullRequests, "DEC#*", !Ref AWS::NoValue]]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: AppendAuditOfRunsAndWorkspaces
  Effect: Allow
  Action: dynamodb:PutItem
  Resource: !GetAtt AuditTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*", "ws/*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ReadEventsLinesRightsAndWorkspaces
  Effect: Allow
  Action: dynamodb:Query
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["EVENT#*", "REPORT#*", "WS#*", "GRANTED#*", "WORKSPACES"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ListPullRequests # at which it has to look, and who may approve
  Effect: Allow
  Action: dynamodb:Query
  Resource: !Sub "${MainTable.Arn}/index/lists"
  Condition: !If
  - ChecksIndexKeys
  - ForAllValues:StringEquals: {dynamodb:LeadingKeys: [PULLS, PUSHES, "DOCS#grant", "DOCS#principal"]}
    "Null": {dynamodb:LeadingKeys: "false"}
  - !Ref AWS::NoValue
- Sid: SeeBundles # whether they exist, and their checksum
  Effect: Allow
  Action: s3:GetObject
  Resource: !Sub "${ExchangeBucket.Arn}/bundles/*"
- Sid: ReadProjections
  Effect: Allow
  Action: s3:GetObject
  Resource: !Sub "${ExchangeBucket.Arn}/projections/*"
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
- Sid: TellOfFailures
  Effect: Allow
  Action: sqs:SendMessage
  Resource: !GetAtt PullRequestsFailures.Arn
- !If
  - HasPages
  - Sid: SignLinks
    Effect: Allow
    Action: kms:GenerateMac
    Resource: !GetAtt PageKey.Arn
  - !Ref AWS::NoValue
- !If
  - HasGitHub
  - Sid: SignAsTheGitHubApp
    Effect: Allow
    Action: kms:Sign
    Resource: !If [FirstSignsForGitHub, !GetAtt GitHubKey.Arn, !GetAtt SecondGitHubKey.Arn]
  - !Ref AWS::NoValue
- !If
  - HasGitLab
  - Sid: ReadGitLabsToken
    Effect: Allow
    Action: ssm:GetParameter
    Resource: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${GitLabTokenParameter}"
  - !Ref AWS::NoValue
- !If
  - HasGitLab
  - Sid: OpenGitLabsToken
    Effect: Allow
    Action: kms:Decrypt
    Resource: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
    Condition:
      StringEquals:
        kms:ViaService: !Sub ssm.${AWS::Region}.amazonaws.com
        kms:EncryptionContext:PARAMETER_ARN: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${GitLabTokenParameter}"
  - !Ref AWS::NoValue

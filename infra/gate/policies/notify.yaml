- Sid: FollowTheTable
  Effect: Allow
  Action: [dynamodb:DescribeStream, dynamodb:GetRecords, dynamodb:GetShardIterator, dynamodb:ListStreams]
  Resource: !Sub "${MainTable.Arn}/stream/*"
- Sid: RememberMessages
  Effect: Allow
  Action: dynamodb:PutItem
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["NOTICE#*", "CHAIN#run/*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: AppendAuditOfRuns
  Effect: Allow
  Action: dynamodb:PutItem
  Resource: !GetAtt AuditTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ReadGrantsOfTheProposer # who may not read a workspace gets no message about its runs
  Effect: Allow
  Action: dynamodb:Query
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["GRANTED#*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ListPrincipals # they contain the proposer's Slack user
  Effect: Allow
  Action: dynamodb:Query
  Resource: !Sub "${MainTable.Arn}/index/lists"
  Condition: !If
  - ChecksIndexKeys
  - ForAllValues:StringEquals: {dynamodb:LeadingKeys: ["DOCS#principal"]}
    "Null": {dynamodb:LeadingKeys: "false"}
  - !Ref AWS::NoValue
- Sid: CountQueuedRuns # approvers are told how many runs wait for their decision
  Effect: Allow
  Action: dynamodb:Query
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["WS#*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ReadProjections
  Effect: Allow
  Action: s3:GetObject
  Resource: !Sub "${ExchangeBucket.Arn}/projections/*"
- Sid: ReadTheToken
  Effect: Allow
  Action: ssm:GetParameter
  Resource: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${SlackBotTokenParameter}"
- Sid: OpenTheToken
  Effect: Allow
  Action: kms:Decrypt
  Resource: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
  Condition:
    StringEquals:
      kms:ViaService: !Sub ssm.${AWS::Region}.amazonaws.com
      kms:EncryptionContext:PARAMETER_ARN: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${SlackBotTokenParameter}"
- !If
  - HasPages
  - Sid: SignLinks
    Effect: Allow
    Action: kms:GenerateMac
    Resource: !GetAtt PageKey.Arn
  - !Ref AWS::NoValue

- Sid: DecideAndRemember
  Effect: Allow
  Action: dynamodb:PutItem
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", "DEC#*", "MAC#*", "ACT#*", "WORD#*", "CHAIN#strangers", !If [ChecksWholeTransactions, "DOC#workspace#*", !Ref AWS::NoValue]]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: PassTheLockOn # after a rejection, which deletes the queue entry of the next holder
  Effect: Allow
  Action: dynamodb:DeleteItem
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: !If [ChecksWholeTransactions, ["RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", "DEC#*", "MAC#*", "ACT#*", "WORD#*", "CHAIN#strangers", "DOC#workspace#*"], ["WS#*"]]}
    "Null": {dynamodb:LeadingKeys: "false"}
- !If
  - HasReviewLinks
  - Sid: CreateReviewLinks # no other role may, and this one can create no other link or session
    Effect: Allow
    Action: dynamodb:PutItem
    Resource: !GetAtt MainTable.Arn
    Condition:
      ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
      ForAllValues:StringLike: {dynamodb:LeadingKeys: ["REVIEW#*"]}
      "Null": {dynamodb:LeadingKeys: "false"}
  - !Ref AWS::NoValue
- Sid: HoldTheWorkspacesDocumentAndLock
  Effect: Allow
  Action: dynamodb:ConditionCheckItem
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["DOC#workspace#*", "RUN#*", "CHAIN#run/*", "CHAIN#ws/*", "WS#*", "DEC#*", "MAC#*", "ACT#*", "WORD#*", "CHAIN#strangers"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: AppendAuditOfRunsAndWorkspaces
  Effect: Allow
  Action: dynamodb:PutItem
  Resource: !GetAtt AuditTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*", "ws/*", "strangers"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ReadLinesAndRights
  Effect: Allow
  Action: dynamodb:Query
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["WS#*", "GRANTED#*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ListApprovers # the message names who may approve
  Effect: Allow
  Action: dynamodb:Query
  Resource: !Sub "${MainTable.Arn}/index/lists"
  Condition: !If
  - ChecksIndexKeys
  - ForAllValues:StringEquals: {dynamodb:LeadingKeys: ["DOCS#grant", "DOCS#principal"]}
    "Null": {dynamodb:LeadingKeys: "false"}
  - !Ref AWS::NoValue
- Sid: StartRenewals
  Effect: Allow
  Action: states:StartExecution
  Resource: !Sub arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:stateMachine:${GateName}-applicable
- Sid: AnyTaskToken
  Effect: Allow
  Action: states:SendTaskSuccess
  Resource: "*"
- Sid: HaveChangesCarriedOut # configure finds by itself what was decided, and ignores its input
  Effect: Allow
  Action: lambda:InvokeFunction
  Resource: !GetAtt ConfigureFunction.Arn
- Sid: DecideBatchesLater # the event is Slack's request, whose signature is checked again
  Effect: Allow
  Action: lambda:InvokeFunction
  Resource: !Sub arn:${AWS::Partition}:lambda:${AWS::Region}:${AWS::AccountId}:function:${GateName}-slack
- Sid: ReadSlacksSecrets
  Effect: Allow
  Action: ssm:GetParameter
  Resource:
  - !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${SlackSigningSecretParameter}"
  - !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${SlackBotTokenParameter}"
  - !If [HasPreviousSecret, !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${SlackPreviousSecretParameter}", !Ref AWS::NoValue]
- Sid: OpenSlacksSecrets
  Effect: Allow
  Action: kms:Decrypt
  Resource: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
  Condition:
    StringEquals:
      kms:ViaService: !Sub ssm.${AWS::Region}.amazonaws.com
      kms:EncryptionContext:PARAMETER_ARN:
      - !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${SlackSigningSecretParameter}"
      - !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${SlackBotTokenParameter}"
      - !If [HasPreviousSecret, !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${SlackPreviousSecretParameter}", !Ref AWS::NoValue]

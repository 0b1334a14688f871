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
- Sid: VerifyLinks
  Effect: Allow
  Action: kms:VerifyMac
  Resource: !GetAtt PageKey.Arn

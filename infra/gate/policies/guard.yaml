- Sid: ReadRights # of the proposer of a plan that destroys everything
  Effect: Allow
  Action: dynamodb:Query
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["GRANTED#*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ReadDocuments
  Effect: Allow
  Action: [s3:GetObject, s3:GetObjectVersion]
  Resource: !Sub "${ExchangeBucket.Arn}/documents/*"
- Sid: OpenDocuments
  Effect: Allow
  Action: kms:Decrypt
  Resource: !If [MakesDocumentKey, !GetAtt DocumentKey.Arn, !Ref ExistingDocumentKeyArn]
- Sid: CompareWithStops
  Effect: Allow
  Action: s3:GetObject
  Resource: !Sub "${ExchangeBucket.Arn}/projections/*"
- Sid: ReadPrices
  Effect: Allow
  Action: s3:GetObject
  Resource: !Sub "${ExchangeBucket.Arn}/prices/current.json"
- Sid: StoreJudgements
  Effect: Allow
  Action: s3:PutObject
  Resource: !Sub "${ExchangeBucket.Arn}/projections/*.judgement.json"
- Sid: FindRemovedOutputs
  Effect: Allow
  Action: s3:GetObject
  Resource: [!Sub "${ExchangeBucket.Arn}/outputs/*/head.json", !Sub "${ExchangeBucket.Arn}/outputs/*/outputs.json"]
- Sid: ConfirmOwners
  Effect: Allow
  Action: s3:GetObject
  Resource: [!Sub "${ExchangeBucket.Arn}/outputs/*/objects.json", !Sub "${ExchangeBucket.Arn}/outputs/*/uses.json"]

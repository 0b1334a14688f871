- Sid: ReadDocuments
  Effect: Allow
  Action: [s3:GetObject, s3:GetObjectVersion]
  Resource: !Sub "${ExchangeBucket.Arn}/documents/*"
- Sid: OpenDocuments
  Effect: Allow
  Action: kms:Decrypt
  Resource: !If [MakesDocumentKey, !GetAtt DocumentKey.Arn, !Ref ExistingDocumentKeyArn]
- Sid: WriteProjections
  Effect: Allow
  Action: [s3:PutObject, s3:GetObject]
  Resource: !Sub "${ExchangeBucket.Arn}/projections/*"
- Sid: FindUnpublishedOutputs
  Effect: Allow
  Action: s3:GetObject
  Resource: !Sub "${ExchangeBucket.Arn}/outputs/*/head.json"

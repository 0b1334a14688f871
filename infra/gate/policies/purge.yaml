- Sid: RecordPurges
  Effect: Allow
  Action: dynamodb:PutItem
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["PURGED#*", "CHAIN#run/*", "CHAIN#strangers"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: AppendAudit
  Effect: Allow
  Action: dynamodb:PutItem
  Resource: !GetAtt AuditTable.Arn
  Condition:
    ForAnyValue:StringEquals: {dynamodb:EnclosingOperation: [TransactWriteItems]}
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["run/*", "strangers"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ReadGrants
  Effect: Allow
  Action: dynamodb:Query
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["GRANTED#*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ListRuns
  Effect: Allow
  Action: dynamodb:Query
  Resource: !Sub "${MainTable.Arn}/index/lists"
  Condition: !If
  - ChecksIndexKeys
  - ForAllValues:StringLike: {dynamodb:LeadingKeys: ["RUNS#*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
  - !Ref AWS::NoValue
- Sid: FindOpenRuns
  Effect: Allow
  Action: dynamodb:Query
  Resource: !Sub "${MainTable.Arn}/index/open"
- Sid: FindVersionsToPurge
  Effect: Allow
  Action: s3:ListBucketVersions
  Resource: !GetAtt ExchangeBucket.Arn
  Condition: {StringLike: {s3:prefix: [bundles/*, projections/*, logs/*]}}
- Sid: DeleteBundlesAndWhatTheyShowed
  Effect: Allow
  Action: s3:DeleteObjectVersion
  Resource: [!Sub "${ExchangeBucket.Arn}/bundles/*", !Sub "${ExchangeBucket.Arn}/projections/*", !Sub "${ExchangeBucket.Arn}/logs/*"]

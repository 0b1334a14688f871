- Sid: ReadRights # of the approvers, who may have left since
  Effect: Allow
  Action: dynamodb:Query
  Resource: !GetAtt MainTable.Arn
  Condition:
    ForAllValues:StringLike: {dynamodb:LeadingKeys: ["GRANTED#*"]}
    "Null": {dynamodb:LeadingKeys: "false"}
- Sid: ReadOutputs
  Effect: Allow
  Action: s3:GetObject
  Resource: !Sub "${ExchangeBucket.Arn}/outputs/*/outputs.json"
- Sid: CompareWithStops
  Effect: Allow
  Action: s3:GetObject
  Resource: !Sub "${ExchangeBucket.Arn}/projections/*"
- Sid: WriteApplyOrders
  Effect: Allow
  Action: [s3:PutObject, s3:GetObject]
  Resource: !Sub "${ExchangeBucket.Arn}/orders/*/apply*.json"
- Sid: SeeWaitingTasks
  Effect: Allow
  Action: s3:GetObject
  Resource: !Sub "${ExchangeBucket.Arn}/waiting/*"
- Sid: CloseHandovers
  Effect: Allow
  Action: s3:PutObject
  Resource: !Sub "${ExchangeBucket.Arn}/waiting/*/handover"
- Sid: CheckNewForbidRules # only few functions open plan documents, and guard records nothing then
  Effect: Allow
  Action: lambda:InvokeFunction
  Resource: !GetAtt GuardFunction.Arn
- Sid: SignApplyOrders
  Effect: Allow
  Action: kms:Sign
  # With both keys while there are two, because an update changes the role and the function's variable at different moments.
  Resource: !If [TwoOrderKeys, [!GetAtt OrderKey.Arn, !GetAtt SecondOrderKey.Arn], !If [FirstSigns, !GetAtt OrderKey.Arn, !GetAtt SecondOrderKey.Arn]]

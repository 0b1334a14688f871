# People who sign approvals store a revocation themselves, so that the control plane cannot withhold it from the runner.
SignerPolicy:
  Type: AWS::IAM::ManagedPolicy
  Properties:
    ManagedPolicyName: !Sub ${GateName}-signer
    Path: /plangate/control/
    PolicyDocument:
      Version: "2012-10-17"
      Statement:
      - Sid: CreateRevocations # the bucket's policy lets nobody overwrite or delete one
        Effect: Allow
        Action: s3:PutObject
        Resource: !Sub "${ExchangeBucket.Arn}/orders/*/apply.revocation.json"
      - Sid: ReadPlanReceipts # they say who can sign, and whether the runner looks for revocations
        Effect: Allow
        Action: s3:GetObject
        Resource: !Sub "${ExchangeBucket.Arn}/receipts/*/plan.json"
      - Sid: FindClaims
        Effect: Allow
        Action: s3:ListBucket
        Resource: !GetAtt ExchangeBucket.Arn
        Condition: {StringLike: {s3:prefix: claims/*}}
      - Sid: ReadClaims # that of a recalled apply is no runner's
        Effect: Allow
        Action: s3:GetObject
        Resource: !Sub "${ExchangeBucket.Arn}/claims/*"
      - Sid: UseTheKeyForThem
        Effect: Allow
        Action: [kms:Decrypt, kms:GenerateDataKey]
        Resource: !If [MakesGateKey, !GetAtt GateKey.Arn, !Ref ExistingGateKeyArn]
        Condition:
          StringEquals: {kms:ViaService: !Sub "s3.${AWS::Region}.amazonaws.com"}
          StringLike: {kms:EncryptionContext:aws:s3:arn: [!Sub "${ExchangeBucket.Arn}/orders/*/apply.revocation.json", !Sub "${ExchangeBucket.Arn}/receipts/*/plan.json", !Sub "${ExchangeBucket.Arn}/claims/*"]}

AWSTemplateFormatVersion: "2010-09-09"
Description: plangate, copies of the audit's witnesses in an account that administrators of the control plane cannot change.

# Deployed in the account of auditors or log archives, in the region of the control plane. See docs/operate/audit-checkpoints.md.

Parameters:
  GateAccountId:
    Type: String
    AllowedPattern: "[0-9]{12}"
    Description: ID of the AWS account in which plangate is installed.
  GateName:
    Type: String
    Default: plangate
    AllowedPattern: "[a-z][a-z0-9]{1,15}"
    Description: Parameter GateName of the control plane's stack.
  ArchiveDays:
    Type: Number
    Default: 2557
    MinValue: 1
    Description: Days for which a copy of an audit checkpoint cannot be deleted, not even by the account's root user. A change applies only to new copies.
  AuditorArns:
    Type: CommaDelimitedList
    Default: ""
    Description: >-
      IAM roles or users in plangate's account that can read the copies of the audit checkpoints, in addition to plangate's auditor role. The ARNs can contain
      the wildcards `*` and `?`.

Conditions:
  HasAuditors: !Not [!Equals [!Join ["", !Ref AuditorArns], ""]]

Resources:
  Bucket:
    Type: AWS::S3::Bucket
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      BucketName: !Sub ${GateName}-witnesses-${AWS::AccountId}-${AWS::Region}
      ObjectLockEnabled: true
      ObjectLockConfiguration: {ObjectLockEnabled: Enabled, Rule: {DefaultRetention: {Mode: COMPLIANCE, Days: !Ref ArchiveDays}}}
      VersioningConfiguration: {Status: Enabled}
      OwnershipControls: {Rules: [{ObjectOwnership: BucketOwnerEnforced}]}
      PublicAccessBlockConfiguration: {BlockPublicAcls: true, BlockPublicPolicy: true, IgnorePublicAcls: true, RestrictPublicBuckets: true}
      # Under a key of S3, because the control plane's account would need rights on any other key. Witnesses contain only ids and digests.
      BucketEncryption: {ServerSideEncryptionConfiguration: [{ServerSideEncryptionByDefault: {SSEAlgorithm: AES256}}]}

  # The denials also apply to administrators of this account. The conditions name roles because IAM would refuse a principal that does not exist yet.
  BucketPolicy:
    Type: AWS::S3::BucketPolicy
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      Bucket: !Ref Bucket
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: TlsOnly
          Effect: Deny
          Principal: "*"
          Action: s3:*
          Resource: [!GetAtt Bucket.Arn, !Sub "${Bucket.Arn}/*"]
          Condition: {Bool: {aws:SecureTransport: "false"}}
        - Sid: CreateOnly
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: !Sub "${Bucket.Arn}/*"
          Condition: {"Null": {s3:if-none-match: "true"}, Bool: {s3:ObjectCreationOperation: "true"}}
        - Sid: NeverDeleted
          Effect: Deny
          Principal: "*"
          Action: [s3:DeleteObject, s3:DeleteObjectVersion]
          Resource: !Sub "${Bucket.Arn}/*"
        - Sid: WitnessAloneWrites
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: !Sub "${Bucket.Arn}/*"
          Condition: {ArnNotEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/control/${GateName}-witness"}}
        - Sid: WitnessCopies # GetObject and ListBucket tell it which copies are missing
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:root"}
          Action: [s3:PutObject, s3:GetObject]
          Resource: !Sub "${Bucket.Arn}/witnesses/*"
          Condition: {ArnEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/control/${GateName}-witness"}}
        - Sid: WitnessLists
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:root"}
          Action: s3:ListBucket
          Resource: !GetAtt Bucket.Arn
          Condition: {ArnEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/control/${GateName}-witness"}}
        - Sid: AuditorsRead
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:root"}
          Action: [s3:ListBucket, s3:ListBucketVersions, s3:GetObject, s3:GetObjectVersion, s3:GetObjectRetention]
          Resource: [!GetAtt Bucket.Arn, !Sub "${Bucket.Arn}/*"]
          Condition: {ArnEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:role/plangate/control/${GateName}-auditor"}}
        - !If
          - HasAuditors
          - Sid: NamedAuditorsRead
            Effect: Allow
            Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${GateAccountId}:root"}
            Action: [s3:ListBucket, s3:ListBucketVersions, s3:GetObject, s3:GetObjectVersion, s3:GetObjectRetention]
            Resource: [!GetAtt Bucket.Arn, !Sub "${Bucket.Arn}/*"]
            Condition: {ArnLike: {aws:PrincipalArn: !Ref AuditorArns}}
          - !Ref AWS::NoValue

Outputs:
  Bucket: {Value: !Ref Bucket}

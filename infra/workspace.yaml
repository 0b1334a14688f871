AWSTemplateFormatVersion: "2010-09-09"
Description: plangate, one workspace - its state, its sealed key, its roles.

# Deployed by onboarding and by nobody else: who may create roles under /plangate/plan/ and /plangate/apply/ may do everything
# that a workspace may, and who may tag such a role may make it another workspace's. What the workspace manages (its estate) is
# permitted by the policies named in PlanPolicyArns, which should only read, and ApplyPolicyArns.
#
# The path of the plan role and of the apply role has the gate's name, and a gate passes only roles of its own path to its tasks. Their
# trust policies cannot tell the gates of an account apart: ECS supports no narrower aws:SourceArn than all clusters of the account.

Metadata:
  Reasons: # for each statement with Resource "*", by its Sid
    GetIdentityTokens: The action has no resource. The condition names the audiences.
    ConnectToTheSubnets: Lambda creates the network interfaces, whose names nobody knows before, and ec2:Describe* knows no resource. The function's own code is refused.

Parameters:
  WorkspaceId:
    Type: String
    AllowedPattern: "ws-[0-9a-hjkmnp-tv-z]{16}"
    Description: ID of the workspace, from `plangate workspace new-id`.
  GateName:
    Type: String
    AllowedPattern: "[a-z][a-z0-9]{1,15}"
    Description: >-
      Name of the plangate installation (the parameter GateName of its control plane stack). It is part of the paths and names of the plan role and the apply
      role, so that no other installation in the account can use them. Changing it replaces both roles.
  ExchangeBucket: {Type: String, Description: Output ExchangeBucket of the control plane's stack.}
  DocumentKeyArn: {Type: String, Description: Output DocumentKeyArn of the control plane's stack.}
  PlanPolicyArns: {Type: CommaDelimitedList, Default: "", Description: "Managed IAM policies for the plan role. They should allow only reading the infrastructure that the workspace manages."}
  PlanSecretArns:
    Type: CommaDelimitedList
    Default: ""
    Description: >-
      ARNs of the Secrets Manager secrets whose values the plan role can read, which ReadOnlyAccess does not allow. An ARN can contain `*` and `?`. Plans run
      before any review, so anyone who can start a plan can get these values. See docs/guides/permissions.md.
  PlanReadArns:
    Type: CommaDelimitedList
    Default: ""
    Description: >-
      ARNs of the objects, tables, queues, streams and log groups whose data the plan role is not denied. `plangate-install` sets this from the workspace
      setting `plan_reads`. See docs/guides/permissions.md.
  ApplyPolicyArns: {Type: CommaDelimitedList, Default: "", Description: "Managed IAM policies that allow the apply role, and the break-glass role for emergencies, to change the infrastructure that the workspace manages."}
  PermissionsBoundaryArn: {Type: String, Default: "", Description: "Permissions boundary for the workspace's IAM roles. It must allow everything that the roles' own policies allow."}
  GateSecretArns:
    Type: String
    Default: ""
    Description: >-
      SSM parameters that the workspace's roles are denied access to: the secrets of the plangate installations in this region, and their parent paths. If
      empty, everything under /slack is denied. `plangate-install` sets this.
  GateResourceArns:
    Type: String
    Default: ""
    Description: >-
      Resources of the plangate installations in this region that the workspace's roles are denied by ARN, because tags cannot protect them: API routes, Glue
      tables and the runner's ECR repository. `plangate-install` sets this.
  ManagesGate:
    Type: String
    Default: DISABLED
    AllowedValues: [ENABLED, DISABLED]
    Description: >-
      `ENABLED` allows the workspace's attached IAM policies to change the resources of this plangate installation and of its workspaces. Access to their data
      stays denied. `plangate-install` sets this from the workspace setting `manages_gate`.
  SignReceipts:
    Type: String
    Default: DISABLED
    AllowedValues: [ENABLED, DISABLED]
    Description: >-
      `ENABLED` creates one KMS key for the plan role and one for the apply role, with which the runner signs its receipts (its reports of each plan and apply).
      `plangate-install` stores the public keys for auditors. See docs/operate/signatures.md.
  # Where the estate is in another account (docs/operate/accounts.md): the roles that infra/estate.yaml makes there, and nobody else assumes.
  EstatePlanRoleArn:
    Type: String
    Default: ""
    AllowedPattern: "|arn:[a-z-]+:iam::[0-9]{12}:role/plangate/estate/plan/.+"
    Description: >-
      IAM role that the plan role assumes in the target account, where the managed infrastructure is. Leave it empty if the infrastructure is in this account.
  EstateApplyRoleArn:
    Type: String
    Default: ""
    AllowedPattern: "|arn:[a-z-]+:iam::[0-9]{12}:role/plangate/estate/apply/.+"
    Description: >-
      IAM role that the apply role assumes in the target account, where the managed infrastructure is. Leave it empty if the infrastructure is in this account.
  EstateStateBucket:
    Type: String
    Default: none
    Description: >-
      S3 bucket for the workspace's state in the target account (where the managed infrastructure is), created by estate.yaml. With `none`, the state is in this
      account.
  # For `aws_roles` and `environment` of the workspace (docs/guides/credentials.md).
  MappedPlanRoleArns:
    Type: CommaDelimitedList
    Default: ""
    Description: Read-only IAM roles that both the plan role and the apply role can assume. `plangate-install` sets this from the workspace setting `aws_roles`.
  MappedApplyRoleArns:
    Type: CommaDelimitedList
    Default: ""
    Description: >-
      IAM roles that the apply role and the break-glass role can assume, but the plan role cannot. `plangate-install` sets this from the workspace setting
      `aws_roles`.
  IdentityTokenAudiences:
    Type: CommaDelimitedList
    Default: ""
    Description: >-
      Audiences for which the workspace's roles can get identity tokens from STS. `plangate-install` sets this from the workspace setting `environment`.
  BreakGlassPrincipalArns:
    Type: CommaDelimitedList
    Default: ""
    Description: >-
      IAM users or roles that can assume the break-glass role with MFA, to apply manually when plangate is unavailable. See docs/operate/break-glass.md.
  BreakGlassPermissionSet:
    Type: String
    Default: ""
    AllowedPattern: "[\\w+=,.@-]{0,32}"
    Description: >-
      Name of an IAM Identity Center permission set whose users can also assume the break-glass role, to apply manually when plangate is unavailable. IAM cannot
      see whether these sessions used MFA, so configure Identity Center to require MFA at every sign-in (Settings, Authentication, Multi-factor authentication).
      The permission set should have a session duration of one hour, and allow only sts:AssumeRole and sts:SetSourceIdentity on the break-glass role.
  StateKey:
    Type: String
    Default: state/terraform.tfstate
    AllowedPattern: "state/[A-Za-z0-9_./-]+"
    Description: >-
      S3 key of the workspace's state. It is the only object that AdoptPrincipalArns can create and StateReaderArns can read. `plangate-install` sets this from
      the workspace's `state`, or from `engine_workspace` in the settings file.
  AdoptPrincipalArns:
    Type: CommaDelimitedList
    Default: ""
    Description: >-
      IAM roles or users that can migrate an existing state into the workspace with `plangate state adopt`. They can create the state if there is none yet, but
      cannot read or replace it. See docs/guides/migrating.md.
  BesideStateArns:
    Type: CommaDelimitedList
    Default: ""
    Description: >-
      The states in your own buckets that the plan role can read. Without BackendState, this is side-by-side mode, in which the apply role, the break-glass
      role and the role for migrating state are denied everything. `plangate-install` sets this from the workspace settings `beside`, `backend` and `reads`.
      See docs/guides/side-by-side.md.
  BesideBucketArns:
    Type: CommaDelimitedList
    Default: ""
    Description: >-
      The buckets that contain BesideStateArns, each listed both with and without `/*`. The plan role can list these buckets, but cannot write to them.
      `plangate-install` sets this.
  BackendState:
    Type: String
    Default: ""
    AllowedPattern: "|[^*?$/]+/[^*?$]+"
    Description: >-
      `BUCKET/KEY` of the state in your own S3 backend, which the apply role and the break-glass role can write and lock, but not delete. It must be among
      BesideStateArns. `plangate-install` sets this from the workspace setting `backend`. See docs/guides/keeping-state.md.
  BackendTableArn:
    Type: String
    Default: ""
    AllowedPattern: "|arn:[a-z-]+:dynamodb:[a-z0-9-]+:[0-9]{12}:table/[A-Za-z0-9_.-]+"
    Description: DynamoDB table with the lock and the checksum of BackendState. `plangate-install` sets this.
  BackendKeyArn:
    Type: String
    Default: ""
    AllowedPattern: "|arn:[a-z-]+:kms:[a-z0-9-]+:[0-9]{12}:key/[A-Za-z0-9-]+"
    Description: KMS key that encrypts BackendState. `plangate-install` sets this.
  BackendAcl: {Type: String, Default: "", Description: "Canned ACL with which BackendState is written. `plangate-install` sets this."}
  StateReaderArns:
    Type: CommaDelimitedList
    Default: ""
    Description: >-
      Plan and apply roles of other workspaces that can read this workspace's state with `terraform_remote_state`. They can read the whole state, including its
      secrets. The roles must already exist.
  ReviewerCodeBucket: {Type: String, Default: none, Description: "S3 bucket with the release. Needed only if the workspace's automated reviewer has its own API key or URL, and therefore runs in its own Lambda function."}
  ReviewerCodePrefix: {Type: String, Default: "", Description: "Key prefix of the release in ReviewerCodeBucket. If empty, the workspace has no Lambda function of its own for an automated reviewer."}
  ReviewerArchitecture: {Type: String, Default: arm64, AllowedValues: [arm64, x86_64], Description: "CPU architecture of the Lambda function for the workspace's automated reviewer."}
  ReviewerSubnetIds:
    Type: CommaDelimitedList
    Default: ""
    Description: >-
      Subnets for the Lambda function of the workspace's automated reviewer, if the model is in a private network. They need a route to S3, and to SSM if the
      model needs an API key. If empty, the function can reach only the internet.
  ReviewerSecurityGroupIds: {Type: CommaDelimitedList, Default: "", Description: "Security groups for the automated reviewer's Lambda function in ReviewerSubnetIds."}
  LogRetentionDays: {Type: Number, Default: 365, AllowedValues: [30, 60, 90, 180, 365, 400, 731, 1096, 1827, 3653], Description: "Days for which the log of the automated reviewer's Lambda function is kept."}
  ArtifactDays: {Type: Number, Default: 90, MinValue: 8, Description: "Days after which plan files are deleted, because they contain secrets. The minimum is longer than any plan stays valid."}
  # More than two weeks, because a plan renews packages that are a week old, and can be applied for another week.
  ProviderDays: {Type: Number, Default: 30, MinValue: 15, Description: "Days after which provider packages that no plan uses any more, and cached provider schemas, are deleted from the workspace's bucket."}

Conditions:
  HasPlanPolicies: !Not [!Equals [!Join ["", !Ref PlanPolicyArns], ""]]
  HasPlanSecrets: !Not [!Equals [!Join ["", !Ref PlanSecretArns], ""]]
  HasPlanReads: !Not [!Equals [!Join ["", !Ref PlanReadArns], ""]]
  HasApplyPolicies: !Not [!Equals [!Join ["", !Ref ApplyPolicyArns], ""]]
  HasGateSecrets: !Not [!Equals [!Ref GateSecretArns, ""]]
  HasGateResources: !Not [!Equals [!Ref GateResourceArns, ""]]
  ManagesTheGate: !Equals [!Ref ManagesGate, ENABLED]
  HasBoundary: !Not [!Equals [!Ref PermissionsBoundaryArn, ""]]
  HasBreakGlassPrincipals: !Not [!Equals [!Join ["", !Ref BreakGlassPrincipalArns], ""]]
  HasBreakGlassPermissionSet: !Not [!Equals [!Ref BreakGlassPermissionSet, ""]]
  HasAdopters: !Not [!Equals [!Join ["", !Ref AdoptPrincipalArns], ""]]
  ReadsLiveStates: !Not [!Equals [!Join ["", !Ref BesideStateArns], ""]]
  KeepsBackend: !And [!Condition ReadsLiveStates, !Not [!Equals [!Ref BackendState, ""]]]
  OnlyObserves: !And [!Condition ReadsLiveStates, !Not [!Condition KeepsBackend]]
  HasBackendTable: !Not [!Equals [!Ref BackendTableArn, ""]]
  HasBackendKey: !Not [!Equals [!Ref BackendKeyArn, ""]]
  HasBackendAcl: !Not [!Equals [!Ref BackendAcl, ""]]
  HasStateReaders: !Not [!Equals [!Join ["", !Ref StateReaderArns], ""]]
  HasEstatePlan: !Not [!Equals [!Ref EstatePlanRoleArn, ""]]
  HasEstateApply: !Not [!Equals [!Ref EstateApplyRoleArn, ""]]
  HasMappedPlanRoles: !Not [!Equals [!Join ["", !Ref MappedPlanRoleArns], ""]]
  HasMappedApplyRoles: !Not [!Equals [!Join ["", !Ref MappedApplyRoleArns], ""]]
  HasAudiences: !Not [!Equals [!Join ["", !Ref IdentityTokenAudiences], ""]]
  KeepsStateInEstate: !Not [!Equals [!Ref EstateStateBucket, none]]
  SignsReceipts: !Equals [!Ref SignReceipts, ENABLED]
  HasReviewer: !Not [!Equals [!Ref ReviewerCodePrefix, ""]]
  HasReviewerNetwork: !And [!Condition HasReviewer, !Not [!Equals [!Join ["", !Ref ReviewerSubnetIds], ""]]]
  HasBreakGlass: !Or [!Condition HasBreakGlassPrincipals, !Condition HasBreakGlassPermissionSet]
  HasBreakGlassInEstate: !And [!Condition HasBreakGlass, !Condition HasEstateApply]

Resources:
  # Artifact, state and secrets of this workspace. No other role of the account can be given its use by policy; people may seal
  # a new secret through Parameter Store, and cannot read it back.
  SealedKey:
    Type: AWS::KMS::Key
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      Description: !Sub "plangate ${WorkspaceId}: state, artifacts, secrets"
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]
      EnableKeyRotation: true
      KeyPolicy:
        Version: "2012-10-17"
        Statement:
        - Sid: Administration
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: [kms:DescribeKey, kms:GetKeyPolicy, kms:PutKeyPolicy, kms:GetKeyRotationStatus, kms:EnableKeyRotation,
            kms:DisableKeyRotation, kms:EnableKey, kms:DisableKey, kms:UpdateKeyDescription, kms:CreateAlias,
            kms:UpdateAlias, kms:DeleteAlias, kms:ListAliases, kms:ListGrants, kms:RevokeGrant, kms:ListKeyPolicies,
            kms:ListResourceTags, kms:TagResource, kms:UntagResource, kms:ScheduleKeyDeletion, kms:CancelKeyDeletion]
          Resource: "*"
        - Sid: OtherWorkspacesKeepOut # ReadersOpenTheState decides who decrypts
          Effect: Deny
          Principal: {AWS: "*"}
          NotAction: [kms:Decrypt, kms:DescribeKey]
          Resource: "*"
          Condition:
            ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
            StringNotEquals: {aws:PrincipalTag/plangate-workspace: !Ref WorkspaceId, aws:PrincipalTag/plangate-manages-gate: !Ref GateName}
        - Sid: WorkspaceRoles
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: [kms:Decrypt, kms:GenerateDataKey]
          Resource: "*"
          Condition:
            ArnEquals:
              aws:PrincipalArn:
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/${GateName}/${GateName}-${WorkspaceId}-plan"
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/${GateName}/${GateName}-${WorkspaceId}-apply"
              - !If [HasBreakGlass, !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/${WorkspaceId}-break-glass", !Ref AWS::NoValue]
              - !If [HasAdopters, !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/adopt/${WorkspaceId}-adopt", !Ref AWS::NoValue]
        - Sid: PlansDoNotOpenSecretsOfApplies
          Effect: Deny
          Principal: {AWS: "*"}
          Action: kms:Decrypt
          Resource: "*"
          Condition:
            ArnLike: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*"}
            StringLike: {kms:EncryptionContext:PARAMETER_ARN: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/plangate/${WorkspaceId}-apply/*"}
        - Sid: ReviewerOpensItsModelsKey # and neither state nor artifact nor another secret
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: kms:Decrypt
          Resource: "*"
          Condition:
            ArnEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/review/${WorkspaceId}-review"}
            StringEquals: {kms:ViaService: !Sub "ssm.${AWS::Region}.amazonaws.com"}
            StringLike: {kms:EncryptionContext:PARAMETER_ARN: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/plangate/reviewer/${WorkspaceId}/*"}
        - Sid: ReviewersLog
          Effect: Allow
          Principal: {Service: !Sub "logs.${AWS::Region}.amazonaws.com"}
          Action: [kms:Encrypt, kms:Decrypt, kms:ReEncryptFrom, kms:ReEncryptTo, kms:GenerateDataKey, kms:GenerateDataKeyWithoutPlaintext, kms:DescribeKey]
          Resource: "*"
          Condition: {ArnEquals: {kms:EncryptionContext:aws:logs:arn: !Sub "arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/plangate/review/${WorkspaceId}"}}
        - Sid: ReviewerWritesItsLog # CloudWatch Logs asks for the rights of its caller, too
          Effect: Allow
          Principal: {AWS: "*"}
          Action: [kms:Encrypt, kms:Decrypt, kms:GenerateDataKey, kms:DescribeKey]
          Resource: "*"
          Condition:
            StringEquals: {kms:CallerAccount: !Ref AWS::AccountId, kms:ViaService: !Sub "logs.${AWS::Region}.amazonaws.com"}
            ArnEquals: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/review/${WorkspaceId}-review"}
        - Sid: PeopleReadTheReviewersLog # if their own policies allow it. No other log group can have this key
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: kms:Decrypt
          Resource: "*"
          Condition:
            StringEquals: {kms:ViaService: !Sub "logs.${AWS::Region}.amazonaws.com"}
            ArnNotLike: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/*/*"}
        - Sid: SealSecrets
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: [kms:Encrypt, kms:GenerateDataKey] # Parameter Store needs a data key for a secret over 4 KB
          Resource: "*"
          Condition: {StringEquals: {kms:ViaService: !Sub "ssm.${AWS::Region}.amazonaws.com"}}
        - Sid: ReadersOpenTheState # and neither artifacts nor secrets. Without readers, the plan role, which can do so anyway
          Effect: Allow
          Principal: {AWS: !If [HasStateReaders, !Ref StateReaderArns, !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"]}
          Action: kms:Decrypt
          Resource: "*"
          Condition:
            ArnEquals:
              aws:PrincipalArn: !If
              - HasStateReaders
              - !Ref StateReaderArns
              - !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/${GateName}/${GateName}-${WorkspaceId}-plan"
            StringEquals:
              kms:ViaService: !Sub "s3.${AWS::Region}.amazonaws.com"
              kms:EncryptionContext:aws:s3:arn: !Sub arn:${AWS::Partition}:s3:::plangate-${WorkspaceId}-${AWS::AccountId}/${StateKey}

  SealedKeyAlias:
    Type: AWS::KMS::Alias
    Properties: {AliasName: !Sub "alias/plangate/${WorkspaceId}", TargetKeyId: !Ref SealedKey}

  # Receipts: each key signs for the role of its phase alone, whatever other policies of the account allow. The keys may go with their stack,
  # because the public keys are in a parameter beside the list of approvers.
  # KMS creates a key only if the key policy permits the caller to change this policy later. So only the roles of plangate's templates are excluded from that, and not a
  # role with the path /plangate/ that deploys this stack.
  PlanReceiptKey:
    Type: AWS::KMS::Key
    Condition: SignsReceipts
    DeletionPolicy: Delete
    UpdateReplacePolicy: Delete
    Properties:
      Description: !Sub "plangate ${WorkspaceId}: receipts of plans"
      KeySpec: ECC_NIST_P256
      KeyUsage: SIGN_VERIFY
      PendingWindowInDays: 30
      KeyPolicy:
        Version: "2012-10-17"
        Statement:
        - Sid: AdministrationWithoutPlangate
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: [kms:DescribeKey, kms:GetKeyPolicy, kms:PutKeyPolicy, kms:EnableKey, kms:DisableKey, kms:UpdateKeyDescription,
            kms:CreateAlias, kms:UpdateAlias, kms:DeleteAlias, kms:ListAliases, kms:ListGrants, kms:RevokeGrant,
            kms:ListKeyPolicies, kms:ListResourceTags, kms:TagResource, kms:UntagResource, kms:ScheduleKeyDeletion,
            kms:CancelKeyDeletion, kms:GetPublicKey]
          Resource: "*"
          Condition:
            ArnNotLike:
              aws:PrincipalArn:
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/*
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/adopt/*
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/review/*
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/estate/*
        - Sid: PlanRoleSigns
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: kms:Sign
          Resource: "*"
          Condition:
            ArnEquals:
              aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/${GateName}/${GateName}-${WorkspaceId}-plan"

  ApplyReceiptKey:
    Type: AWS::KMS::Key
    Condition: SignsReceipts
    DeletionPolicy: Delete
    UpdateReplacePolicy: Delete
    Properties:
      Description: !Sub "plangate ${WorkspaceId}: receipts of applies"
      KeySpec: ECC_NIST_P256
      KeyUsage: SIGN_VERIFY
      PendingWindowInDays: 30
      KeyPolicy:
        Version: "2012-10-17"
        Statement:
        - Sid: AdministrationWithoutPlangate
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: [kms:DescribeKey, kms:GetKeyPolicy, kms:PutKeyPolicy, kms:EnableKey, kms:DisableKey, kms:UpdateKeyDescription,
            kms:CreateAlias, kms:UpdateAlias, kms:DeleteAlias, kms:ListAliases, kms:ListGrants, kms:RevokeGrant,
            kms:ListKeyPolicies, kms:ListResourceTags, kms:TagResource, kms:UntagResource, kms:ScheduleKeyDeletion,
            kms:CancelKeyDeletion, kms:GetPublicKey]
          Resource: "*"
          Condition:
            ArnNotLike:
              aws:PrincipalArn:
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/control/*
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/adopt/*
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/review/*
              - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/estate/*
        - Sid: ApplyRoleSigns
          Effect: Allow
          Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
          Action: kms:Sign
          Resource: "*"
          Condition:
            ArnEquals:
              aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/${GateName}/${GateName}-${WorkspaceId}-apply"

  # The prefix plangate-ws- is what the control plane's roles are denied.
  StateBucket:
    Type: AWS::S3::Bucket
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      BucketName: !Sub plangate-${WorkspaceId}-${AWS::AccountId}
      VersioningConfiguration: {Status: Enabled}
      OwnershipControls: {Rules: [{ObjectOwnership: BucketOwnerEnforced}]}
      PublicAccessBlockConfiguration: {BlockPublicAcls: true, BlockPublicPolicy: true, IgnorePublicAcls: true, RestrictPublicBuckets: true}
      BucketEncryption:
        ServerSideEncryptionConfiguration:
        - {BucketKeyEnabled: false, ServerSideEncryptionByDefault: {SSEAlgorithm: aws:kms, KMSMasterKeyID: !GetAtt SealedKey.Arn}}
      LifecycleConfiguration:
        Rules:
        - {Id: abandoned-uploads, Status: Enabled, AbortIncompleteMultipartUpload: {DaysAfterInitiation: 1}}
        - {Id: artifacts, Status: Enabled, Prefix: artifacts/, ExpirationInDays: !Ref ArtifactDays, NoncurrentVersionExpiration: {NoncurrentDays: 1}}
        - {Id: providers, Status: Enabled, Prefix: providers/, ExpirationInDays: !Ref ProviderDays, NoncurrentVersionExpiration: {NoncurrentDays: 1}}
        - {Id: schemas, Status: Enabled, Prefix: schemas/, ExpirationInDays: !Ref ProviderDays, NoncurrentVersionExpiration: {NoncurrentDays: 1}}

  # Reading and writing is for the workspace's roles alone. Deleting and the bucket's own settings stay with the account's
  # administrators, so that nobody is locked out.
  StateBucketPolicy:
    Type: AWS::S3::BucketPolicy
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      Bucket: !Ref StateBucket
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: TlsOnly
          Effect: Deny
          Principal: "*"
          Action: s3:*
          Resource: [!GetAtt StateBucket.Arn, !Sub "${StateBucket.Arn}/*"]
          Condition: {Bool: {aws:SecureTransport: "false"}}
        - Sid: WorkspaceRolesAlone
          Effect: Deny
          Principal: "*"
          Action: [s3:GetObjectVersion, s3:GetObjectAttributes, s3:GetObjectVersionAttributes, s3:PutObject, s3:RestoreObject, s3:ReplicateObject]
          Resource: !Sub ${StateBucket.Arn}/*
          Condition:
            ArnNotEquals:
              aws:PrincipalArn:
              - !GetAtt PlanRole.Arn
              - !GetAtt ApplyRole.Arn
              - !If [HasBreakGlass, !GetAtt BreakGlassRole.Arn, !Ref AWS::NoValue]
              - !If [HasAdopters, !GetAtt AdoptRole.Arn, !Ref AWS::NoValue]
        - Sid: WorkspaceRolesAloneRead # everything but the state
          Effect: Deny
          Principal: "*"
          Action: s3:GetObject
          NotResource: !Sub ${StateBucket.Arn}/${StateKey}
          Condition:
            ArnNotEquals:
              aws:PrincipalArn:
              - !GetAtt PlanRole.Arn
              - !GetAtt ApplyRole.Arn
              - !If [HasBreakGlass, !GetAtt BreakGlassRole.Arn, !Ref AWS::NoValue]
        - Sid: OthersDoNotReadTheState
          Effect: Deny
          Principal: "*"
          Action: s3:GetObject
          Resource: !Sub ${StateBucket.Arn}/${StateKey}
          Condition:
            ArnNotEquals:
              aws:PrincipalArn:
              - !GetAtt PlanRole.Arn
              - !GetAtt ApplyRole.Arn
              - !If [HasBreakGlass, !GetAtt BreakGlassRole.Arn, !Ref AWS::NoValue]
            ArnNotLike: {aws:PrincipalArn: !If [HasStateReaders, !Ref StateReaderArns, !GetAtt PlanRole.Arn]}
        - Sid: OtherWorkspacesKeepOut # the statements above decide who reads
          Effect: Deny
          Principal: "*"
          NotAction: s3:GetObject
          Resource: [!GetAtt StateBucket.Arn, !Sub "${StateBucket.Arn}/*"]
          Condition:
            ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
            StringNotEquals: {aws:PrincipalTag/plangate-workspace: !Ref WorkspaceId, aws:PrincipalTag/plangate-manages-gate: !Ref GateName}
        - Sid: OtherWorkspacesDeleteNothing
          Effect: Deny
          Principal: "*"
          Action: [s3:DeleteObject, s3:DeleteObjectVersion]
          Resource: !Sub ${StateBucket.Arn}/*
          Condition:
            ArnLike: {aws:PrincipalArn: [!Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/plan/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/apply/*", !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/break-glass/*"]}
            StringNotEquals: {aws:PrincipalTag/plangate-workspace: !Ref WorkspaceId}
        - Sid: ReadersReadTheState # without readers, the plan role, which can do so anyway
          Effect: Allow
          Principal: {AWS: !If [HasStateReaders, !Ref StateReaderArns, !GetAtt PlanRole.Arn]}
          Action: s3:GetObject
          Resource: !Sub ${StateBucket.Arn}/${StateKey}
        - Sid: UnderTheSealedKey # no key named is the bucket's default, which is it. A profile can know only its alias
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: !Sub ${StateBucket.Arn}/*
          Condition:
            "Null": {s3:x-amz-server-side-encryption-aws-kms-key-id: "false"}
            StringNotEquals: {s3:x-amz-server-side-encryption-aws-kms-key-id: [!GetAtt SealedKey.Arn, !Sub "arn:${AWS::Partition}:kms:${AWS::Region}:${AWS::AccountId}:alias/plangate/${WorkspaceId}"]}
        - Sid: NoOtherEncryption
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: !Sub ${StateBucket.Arn}/*
          Condition:
            "Null": {s3:x-amz-server-side-encryption: "false"}
            StringNotEquals: {s3:x-amz-server-side-encryption: aws:kms}
        - Sid: OnlyAppliesRecordSchemas # whatever the policies of a plan allow: a schema decides what a change shows
          Effect: Deny
          Principal: "*"
          Action: [s3:PutObject, s3:ReplicateObject]
          Resource: !Sub ${StateBucket.Arn}/schemas/*
          Condition: {ArnNotEquals: {aws:PrincipalArn: !GetAtt ApplyRole.Arn}}
        - Sid: ArtifactsCreateOnly
          Effect: Deny
          Principal: "*"
          Action: s3:PutObject
          Resource: !Sub ${StateBucket.Arn}/artifacts/*
          Condition: {"Null": {s3:if-none-match: "true"}, Bool: {s3:ObjectCreationOperation: "true"}}
        - Sid: ArtifactsNotDeletedByRoles
          Effect: Deny
          Principal: "*"
          Action: [s3:DeleteObject, s3:DeleteObjectVersion]
          Resource: !Sub ${StateBucket.Arn}/artifacts/*
          Condition: {ArnLike: {aws:PrincipalArn: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/*"}}

  # Reads the state, cannot write it: the engine plans with -lock=false.
  PlanRole:
    Type: AWS::IAM::Role
    Properties:
      RoleName: !Sub "${GateName}-${WorkspaceId}-plan"
      Path: !Sub "/plangate/plan/${GateName}/"
      Tags: # the policies of keys, tables and buckets go by them
      - {Key: plangate-workspace, Value: !Ref WorkspaceId}
      - {Key: plangate-manages-gate, Value: !If [ManagesTheGate, !Ref GateName, DISABLED]}
      - {Key: "plangate:gate", Value: !Ref GateName}
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Effect: Allow
          Principal: {Service: ecs-tasks.amazonaws.com}
          Action: sts:AssumeRole
          Condition:
            StringEquals: {aws:SourceAccount: !Ref AWS::AccountId}
            ArnLike: {aws:SourceArn: !Sub "arn:${AWS::Partition}:ecs:${AWS::Region}:${AWS::AccountId}:*"}
      ManagedPolicyArns: !If [HasPlanPolicies, !Ref PlanPolicyArns, !Ref AWS::NoValue]
      Policies:
      - PolicyName: plan
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: FindState
            Effect: Allow
            Action: s3:ListBucket
            Resource: !Sub arn:${AWS::Partition}:s3:::plangate-${WorkspaceId}-${AWS::AccountId}
          - Sid: ReadState
            Effect: Allow
            Action: s3:GetObject
            Resource:
            - !Sub arn:${AWS::Partition}:s3:::plangate-${WorkspaceId}-${AWS::AccountId}/state/*
            - !Sub arn:${AWS::Partition}:s3:::plangate-${WorkspaceId}-${AWS::AccountId}/schemas/*
            - !Sub arn:${AWS::Partition}:s3:::plangate-${WorkspaceId}-${AWS::AccountId}/sealed/*/errored.tfstate # to tell whether it was pushed
          - Sid: KeepArtifactAndProviders # the runner compares each provider with the lock file before it is used
            Effect: Allow
            Action: [s3:GetObject, s3:PutObject]
            Resource:
            - !Sub arn:${AWS::Partition}:s3:::plangate-${WorkspaceId}-${AWS::AccountId}/artifacts/*
            - !Sub arn:${AWS::Partition}:s3:::plangate-${WorkspaceId}-${AWS::AccountId}/providers/*
          - Sid: UseSealedKey
            Effect: Allow
            Action: [kms:Decrypt, kms:GenerateDataKey]
            Resource: !GetAtt SealedKey.Arn
          - Sid: ReadSecrets
            Effect: Allow
            Action: ssm:GetParameters
            Resource: !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/plangate/${WorkspaceId}/*
          - Sid: TakeOrderAndBundle
            Effect: Allow
            Action: s3:GetObject
            Resource:
            - !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/bundles/${WorkspaceId}/*
            - !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/orders/${WorkspaceId}/*/plan.json
          - Sid: VerifyOutputs # a head has only their digest
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/outputs/*/head.json
          - Sid: GiveDocumentReceiptAndLog
            Effect: Allow
            Action: s3:PutObject
            Resource:
            - !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/documents/${WorkspaceId}/*
            - !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/receipts/${WorkspaceId}/*/plan.json
            - !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/logs/${WorkspaceId}/*/plan.log
          - Sid: RecogniseOwnWrites # S3 took them and the answer was lost; documents stay closed
            Effect: Allow
            Action: s3:GetObject
            Resource:
            - !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/receipts/${WorkspaceId}/*/plan.json
            - !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/logs/${WorkspaceId}/*/plan.log
          - Sid: LockDocument # and not open it again
            Effect: Allow
            Action: kms:GenerateDataKey
            Resource: !Ref DocumentKeyArn
          - !If
            - SignsReceipts
            - Sid: SignReceipt
              Effect: Allow
              Action: kms:Sign
              Resource: !GetAtt PlanReceiptKey.Arn
            - !Ref AWS::NoValue
          - Sid: LeaveApprovers # whatever other policies allow: an apply must not change who can sign the next one (docs/guides/signed-approvals.md)
            Effect: Deny
            Action: [ssm:PutParameter, ssm:DeleteParameter, ssm:DeleteParameters, ssm:LabelParameterVersion, ssm:UnlabelParameterVersion]
            Resource: !Sub arn:${AWS::Partition}:ssm:*:${AWS::AccountId}:parameter/plangate/ws-*/approvers/*
          - Sid: NeverSecretsOfApplies # of any workspace, also encrypted
            Effect: Deny
            Action: ssm:*
            Resource: !Sub arn:${AWS::Partition}:ssm:*:${AWS::AccountId}:parameter/plangate/ws-????????????????-apply/*

  ApplyRole:
    Type: AWS::IAM::Role
    Properties:
      RoleName: !Sub "${GateName}-${WorkspaceId}-apply"
      Path: !Sub "/plangate/apply/${GateName}/"
      Tags: # the policies of keys, tables and buckets go by them
      - {Key: plangate-workspace, Value: !Ref WorkspaceId}
      - {Key: plangate-manages-gate, Value: !If [ManagesTheGate, !Ref GateName, DISABLED]}
      - {Key: "plangate:gate", Value: !Ref GateName}
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Effect: Allow
          Principal: {Service: ecs-tasks.amazonaws.com}
          Action: sts:AssumeRole
          Condition:
            StringEquals: {aws:SourceAccount: !Ref AWS::AccountId}
            ArnLike: {aws:SourceArn: !Sub "arn:${AWS::Partition}:ecs:${AWS::Region}:${AWS::AccountId}:*"}
      ManagedPolicyArns: !If [HasApplyPolicies, !Ref ApplyPolicyArns, !Ref AWS::NoValue]
      Policies: # besides ApplyPolicy, which the break-glass role has too
      - PolicyName: outputs
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: PublishOutputs
            Effect: Allow
            Action: s3:PutObject
            Resource: !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/outputs/${WorkspaceId}/*
          - Sid: VerifyOutputs # a head has only their digest
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/outputs/*/head.json
      - PolicyName: schemas
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: RecordSchemas
            Effect: Allow
            Action: [s3:GetObject, s3:PutObject]
            Resource: !Sub arn:${AWS::Partition}:s3:::plangate-${WorkspaceId}-${AWS::AccountId}/schemas/*
      - PolicyName: wait-ahead # for `apply_ahead_minutes`
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: FindProviders
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/orders/${WorkspaceId}/*/plan.json
          - Sid: WaitAndTakeTheOrder
            Effect: Allow
            Action: [s3:GetObject, s3:PutObject]
            Resource: !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/waiting/${WorkspaceId}/*
      - !If
        - SignsReceipts
        - PolicyName: sign-receipts
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
            - Sid: SignReceipt
              Effect: Allow
              Action: kms:Sign
              Resource: !GetAtt ApplyReceiptKey.Arn
        - !Ref AWS::NoValue

  # What no attached policy can allow: a plan runs a proposer's code before any approval, often with ReadOnlyAccess. The policies of the buckets protect their
  # objects. This one is inline, so it takes none of a role's ten places for managed policies.
  IsolationPolicy:
    Type: AWS::IAM::Policy
    Properties:
      PolicyName: isolation
      Roles: [!Ref PlanRole, !Ref ApplyRole, !If [HasBreakGlass, !Ref BreakGlassRole, !Ref AWS::NoValue]]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        # The rule for every control plane of the account and its workspaces. It excepts descriptions, which data sources read, and what the policies
        # of keys and buckets decide.
        - Sid: LeaveWhatIsTagged
          Effect: Deny
          NotAction: [apigateway:GET, cloudformation:Describe*, cloudformation:Get*, ec2:Describe*, iam:Get*, iam:List*, kms:DescribeKey, kms:GetPublicKey,
            kms:Decrypt, kms:GenerateDataKey, kms:Sign, s3:*]
          NotResource: !Sub arn:${AWS::Partition}:iam::*:role/plangate/estate/*
          Condition:
            "Null": {"aws:ResourceTag/plangate:gate": "false"}
            StringNotEquals: {"aws:ResourceTag/plangate:gate": !If [ManagesTheGate, !Ref GateName, DISABLED]}
        - !If
          - HasGateResources
          - Sid: LeaveWhatIsNamed
            Effect: Deny
            NotAction: apigateway:GET
            Resource: !Split [",", !Ref GateResourceArns]
          - !Ref AWS::NoValue
        # The data stays denied also to a workspace that manages the control plane.
        - Sid: NeverRecords
          Effect: Deny
          Action: [dynamodb:*Item, dynamodb:Query, dynamodb:Scan, dynamodb:PartiQL*, dynamodb:GetRecords, dynamodb:GetShardIterator, dynamodb:Export*,
            dynamodb:Restore*, dynamodb:EnableKinesisStreamingDestination]
          Resource:
          - !Sub "arn:${AWS::Partition}:dynamodb:${AWS::Region}:${AWS::AccountId}:table/${GateName}"
          - !Sub "arn:${AWS::Partition}:dynamodb:${AWS::Region}:${AWS::AccountId}:table/${GateName}/*"
          - !Sub "arn:${AWS::Partition}:dynamodb:${AWS::Region}:${AWS::AccountId}:table/${GateName}-audit"
          - !Sub "arn:${AWS::Partition}:dynamodb:${AWS::Region}:${AWS::AccountId}:table/${GateName}-audit/*"
        - Sid: NeverLogs
          Effect: Deny
          Action: [logs:GetLog*, logs:FilterLogEvents, logs:StartQuery, logs:GetQueryResults, logs:StartLiveTail, logs:CreateExportTask, logs:PutLogEvents,
            logs:DeleteLogStream]
          Resource:
          - !Sub "arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/${GateName}/functions*"
          - !Sub "arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/${GateName}/runner*"
          - !Sub "arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/${GateName}/access*"
          - !Sub arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/plangate/review/*
        - Sid: NeverExecutionsOrTasks # they show the tokens that resume runs
          Effect: Deny
          Action: [states:*, ecs:*]
          Resource:
          - !Sub arn:${AWS::Partition}:states:*:${AWS::AccountId}:execution:*-plan-only:run-*
          - !Sub arn:${AWS::Partition}:states:*:${AWS::AccountId}:execution:*-applicable:run-*
          - !Sub "arn:${AWS::Partition}:ecs:${AWS::Region}:${AWS::AccountId}:task/${GateName}/*"
        - Sid: NeverFunctions # a direct call can name any person as its caller
          Effect: Deny
          Action: lambda:Invoke*
          Resource: !Sub arn:${AWS::Partition}:lambda:*:${AWS::AccountId}:function:*
          Condition: {"Null": {"aws:ResourceTag/plangate:gate": "false"}}
        - Sid: NeverFailedEvents
          Effect: Deny
          Action: [sqs:ReceiveMessage, sqs:PurgeQueue]
          Resource:
          - !Sub "arn:${AWS::Partition}:sqs:${AWS::Region}:${AWS::AccountId}:${GateName}-archive-failures"
          - !Sub "arn:${AWS::Partition}:sqs:${AWS::Region}:${AWS::AccountId}:${GateName}-announce-failures"
          - !Sub "arn:${AWS::Partition}:sqs:${AWS::Region}:${AWS::AccountId}:${GateName}-pull-requests-failures"
        - Sid: NeverSecretsOfTheGate # Slack's signing secret is enough to approve as anybody
          Effect: Deny
          Action: ssm:*
          Resource: !If
          - HasGateSecrets
          - !Split [",", !Ref GateSecretArns]
          - [!Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/slack", !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/slack/*"]
        - Sid: NeverWholePaths # a path returns everything below it, also parameters that are denied
          Effect: Deny
          Action: ssm:GetParametersByPath
          Resource:
          - !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/
          - !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/plangate
          - !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/plangate/
          - !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/plangate/ws-*
          - !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/plangate/reviewer*
        - Sid: NeverSecretsOfOthers # under whatever key they were stored
          Effect: Deny
          Action: kms:Decrypt
          Resource: !Sub arn:${AWS::Partition}:kms:${AWS::Region}:${AWS::AccountId}:key/*
          Condition:
            StringLike:
              kms:EncryptionContext:PARAMETER_ARN:
              - !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/plangate/ws-*
              - !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/plangate/reviewer/*
            StringNotLike: {kms:EncryptionContext:PARAMETER_ARN: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/plangate/${WorkspaceId}*"}
        - !If
          - ManagesTheGate
          - !Ref AWS::NoValue
          - Sid: LeaveTheGate # what can lack the tag. Trust policies and LeaveWhatIsTagged decide who assumes a role
            Effect: Deny
            NotAction: [cloudformation:Describe*, cloudformation:Get*, iam:Get*, iam:List*, ssm:GetParameter*, ssm:List*, sts:*]
            Resource:
            - !Sub "arn:${AWS::Partition}:s3:::${GateName}-code-${AWS::AccountId}-${AWS::Region}*"
            - !Sub "arn:${AWS::Partition}:cloudformation:${AWS::Region}:${AWS::AccountId}:stack/${GateName}/*"
            - !Sub arn:${AWS::Partition}:ssm:*:${AWS::AccountId}:parameter/plangate/ws-*
            - !Sub arn:${AWS::Partition}:ssm:*:${AWS::AccountId}:parameter/plangate/reviewer/*
            - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/plangate/*/*
            - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:policy/plangate/*/*

  # A plan refreshes buckets, tables, queues and log groups, and needs none of their data. This allows nothing, so an exception opens only what another policy
  # does. The policies of plangate's own buckets decide who reads there. Managed, because the inline policies of the plan role are near IAM's limit.
  PlanReadsPolicy:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      ManagedPolicyName: !Sub ${WorkspaceId}-plan-reads
      Path: /plangate/plan/
      Roles: [!Ref PlanRole]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: NeverOtherData
          Effect: Deny
          Action: [athena:GetQueryResults*, cloudwatch:GenerateQueryResultsSummary, cloudwatch:GetRecords, cloudwatch:GetTelemetryQueryResults, dax:*GetItem,
            dax:Query, dax:Scan, dynamodb:*GetItem, dynamodb:GetRecords, dynamodb:GetShardIterator, dynamodb:PartiQLSelect, dynamodb:Query,
            dynamodb:ReadDataForReplication, dynamodb:Scan, dynamodb:SearchVectors, glacier:GetJobOutput, kinesis:GetRecords, kinesis:GetShardIterator,
            kinesis:SubscribeToShard, logs:FilterLogEvents, logs:GetLogEvents, logs:GetLogRecord, logs:GetQueryResults, logs:StartLiveTail, logs:StartQuery,
            mediastore:GetObject, rds:Download*, s3:GetObject*, s3-object-lambda:GetObject*, s3-outposts:GetObject*, s3express:CreateSession,
            s3tables:GetTableData, s3vectors:GetVectors, s3vectors:ListVectors, s3vectors:QueryVectors, sdb:GetAttributes, sdb:Select, sqs:ReceiveMessage]
          NotResource: !Split
          - ","
          - !Join
            - ","
            - - !Sub arn:${AWS::Partition}:s3:::plangate-ws-????????????????-????????????/*
              - !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/*
              - !If [ReadsLiveStates, !Join [",", !Ref BesideStateArns], !Ref AWS::NoValue]
              - !If [KeepsBackend, !Sub "arn:${AWS::Partition}:s3:::${BackendState}.tflock", !Ref AWS::NoValue]
              - !If [HasBackendTable, !Ref BackendTableArn, !Ref AWS::NoValue]
              - !If [HasPlanReads, !Join [",", !Ref PlanReadArns], !Ref AWS::NoValue]
        - !If
          - HasBackendTable
          - Sid: NeverOtherLocks
            Effect: Deny
            Action: dynamodb:GetItem
            Resource: !Ref BackendTableArn
            Condition:
              ForAnyValue:StringNotEquals: {dynamodb:LeadingKeys: [!Ref BackendState, !Sub "${BackendState}-md5"]}
          - !Ref AWS::NoValue
        - !If
          - HasBackendTable
          - Sid: NeverAllLocks
            Effect: Deny
            Action: [dynamodb:BatchGetItem, dynamodb:PartiQLSelect, dynamodb:Query, dynamodb:ReadDataForReplication, dynamodb:Scan, dynamodb:SearchVectors]
            Resource: !Ref BackendTableArn
          - !Ref AWS::NoValue

  # plangate keeps no secret of its own in Secrets Manager.
  PlanSecretsPolicy:
    Type: AWS::IAM::ManagedPolicy
    Condition: HasPlanSecrets
    Properties:
      ManagedPolicyName: !Sub ${WorkspaceId}-plan-secrets
      Path: /plangate/plan/
      Roles: [!Ref PlanRole]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: ReadNamedSecrets
          Effect: Allow
          Action: secretsmanager:GetSecretValue
          Resource: !Ref PlanSecretArns
        - Sid: OpenNamedSecrets # under a customer managed key, and nothing else under that key
          Effect: Allow
          Action: kms:Decrypt
          Resource: !Sub arn:${AWS::Partition}:kms:*:*:key/*
          Condition:
            StringLike: {kms:ViaService: secretsmanager.*.amazonaws.com, kms:EncryptionContext:SecretARN: !Ref PlanSecretArns}

  # Each leads to the role of its own phase in the estate's account, and to no other; with an external id and the run's name.
  EstatePlanPolicy:
    Type: AWS::IAM::ManagedPolicy
    Condition: HasEstatePlan
    Properties:
      ManagedPolicyName: !Sub ${WorkspaceId}-estate-plan
      Path: /plangate/plan/
      Roles: [!Ref PlanRole]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: EnterTheEstate
          Effect: Allow
          Action: [sts:AssumeRole, sts:SetSourceIdentity]
          Resource: !Ref EstatePlanRoleArn
  EstateApplyPolicy:
    Type: AWS::IAM::ManagedPolicy
    Condition: HasEstateApply
    Properties:
      ManagedPolicyName: !Sub ${WorkspaceId}-estate-apply
      Path: /plangate/apply/
      Roles: [!Ref ApplyRole]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: EnterTheEstate
          Effect: Allow
          Action: [sts:AssumeRole, sts:SetSourceIdentity]
          Resource: !Ref EstateApplyRoleArn

  # People with the break-glass role lead to the role of that name in the estate's account. Its ARN follows from that of the apply role there.
  EstateBreakGlassPolicy:
    Type: AWS::IAM::ManagedPolicy
    Condition: HasBreakGlassInEstate
    Properties:
      ManagedPolicyName: !Sub ${WorkspaceId}-estate-break-glass
      Path: /plangate/break-glass/
      Roles: [!Ref BreakGlassRole]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: EnterTheEstate
          Effect: Allow
          Action: [sts:AssumeRole, sts:SetSourceIdentity]
          Resource: !Sub
          - arn:${AWS::Partition}:iam::${EstateAccount}:role/plangate/estate/break-glass/${WorkspaceId}-break-glass
          - {EstateAccount: !Select [4, !Split [":", !Ref EstateApplyRoleArn]]}

  # One policy for each list, because a parameter can be as long as two thirds of a policy.
  MappedPlanRolesPolicy:
    Type: AWS::IAM::ManagedPolicy
    Condition: HasMappedPlanRoles
    Properties:
      ManagedPolicyName: !Sub ${WorkspaceId}-mapped-plan-roles
      Path: /plangate/plan/
      Roles: [!Ref PlanRole, !Ref ApplyRole, !If [HasBreakGlass, !Ref BreakGlassRole, !Ref AWS::NoValue]]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: AssumeRolesThatRead
          Effect: Allow
          Action: [sts:AssumeRole, sts:SetSourceIdentity]
          Resource: !Ref MappedPlanRoleArns
  MappedApplyRolesPolicy:
    Type: AWS::IAM::ManagedPolicy
    Condition: HasMappedApplyRoles
    Properties:
      ManagedPolicyName: !Sub ${WorkspaceId}-mapped-apply-roles
      Path: /plangate/apply/
      Roles: [!Ref ApplyRole, !If [HasBreakGlass, !Ref BreakGlassRole, !Ref AWS::NoValue]]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: AssumeRolesThatWrite
          Effect: Allow
          Action: [sts:AssumeRole, sts:SetSourceIdentity]
          Resource: !Ref MappedApplyRoleArns
        - Sid: AssumeTheirCounterpartsByHand # they trust the break-glass role alone
          Effect: Allow
          Action: [sts:AssumeRole, sts:SetSourceIdentity]
          Resource: !Sub arn:${AWS::Partition}:iam::*:role/plangate/estate/break-glass/${WorkspaceId}-break-glass
  NoApplyRolesPolicy:
    Type: AWS::IAM::ManagedPolicy
    Condition: HasMappedApplyRoles
    Properties:
      ManagedPolicyName: !Sub ${WorkspaceId}-no-apply-roles
      Path: /plangate/plan/
      Roles: [!Ref PlanRole]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: NeverRolesThatWrite # even if one trusts the whole account
          Effect: Deny
          Action: sts:AssumeRole
          Resource: !Ref MappedApplyRoleArns
  IdentityTokensPolicy:
    Type: AWS::IAM::ManagedPolicy
    Condition: HasAudiences
    Properties:
      ManagedPolicyName: !Sub ${WorkspaceId}-identity-tokens
      Path: /plangate/plan/
      Roles: [!Ref PlanRole, !Ref ApplyRole, !If [HasBreakGlass, !Ref BreakGlassRole, !Ref AWS::NoValue]]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: GetIdentityTokens
          Effect: Allow
          Action: sts:GetWebIdentityToken
          Resource: "*"
          Condition:
            ForAllValues:StringEquals: {sts:IdentityTokenAudience: !Ref IdentityTokenAudiences}
            "Null": {sts:IdentityTokenAudience: "false"}

  # Plans read the team's own states where they are, and cannot lock or write them.
  BesidePlanPolicy:
    Type: AWS::IAM::ManagedPolicy
    Condition: ReadsLiveStates
    Properties:
      ManagedPolicyName: !Sub ${WorkspaceId}-beside-plan
      Path: /plangate/plan/
      Roles: [!Ref PlanRole]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: FindLiveStates
          Effect: Allow
          Action: s3:ListBucket
          Resource: !Ref BesideBucketArns
        - Sid: ReadLiveStates
          Effect: Allow
          Action: s3:GetObject
          Resource: !Ref BesideStateArns
        - Sid: OpenLiveStates
          Effect: Allow
          Action: kms:Decrypt
          Resource: !Sub arn:${AWS::Partition}:kms:*:*:key/*
          Condition: {StringEquals: {kms:EncryptionContext:aws:s3:arn: !Ref BesideStateArns}}
        - Sid: OpenBucketKeys # the context of an S3 Bucket Key is the bucket, so NeverOtherData decides which objects this opens
          Effect: Allow
          Action: kms:Decrypt
          Resource: !Sub arn:${AWS::Partition}:kms:*:*:key/*
          Condition:
            StringLike: {kms:ViaService: s3.*.amazonaws.com}
            StringEquals: {kms:EncryptionContext:aws:s3:arn: !Ref BesideBucketArns}
        - !If
          - KeepsBackend
          - Sid: ReadLockFile # for `plangate state unlock`
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub arn:${AWS::Partition}:s3:::${BackendState}.tflock
          - !Ref AWS::NoValue
        - !If
          - HasBackendKey
          - Sid: OpenLockFile
            Effect: Allow
            Action: kms:Decrypt
            Resource: !Ref BackendKeyArn
            Condition: {StringEquals: {kms:EncryptionContext:aws:s3:arn: !Sub "arn:${AWS::Partition}:s3:::${BackendState}.tflock"}}
          - !Ref AWS::NoValue
        - !If
          - HasBackendTable
          - Sid: ReadLockAndChecksum
            Effect: Allow
            Action: dynamodb:GetItem
            Resource: !Ref BackendTableArn
            Condition:
              ForAllValues:StringEquals: {dynamodb:LeadingKeys: [!Ref BackendState, !Sub "${BackendState}-md5"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - !Ref AWS::NoValue
        - !If
          - HasBackendTable
          - Sid: OpenLockTable # if it has a customer managed key
            Effect: Allow
            Action: kms:Decrypt
            Resource: !Sub arn:${AWS::Partition}:kms:*:*:key/*
            Condition:
              StringLike: {kms:ViaService: dynamodb.*.amazonaws.com}
              StringEquals: {kms:EncryptionContext:aws:dynamodb:tableName: !Select [1, !Split ["/", !Ref BackendTableArn]]}
          - !Ref AWS::NoValue
        - Sid: NeverWriteLiveStates
          Effect: Deny
          NotAction: [s3:Get*, s3:List*]
          Resource: !Ref BesideBucketArns
        - Sid: NeverLockLiveStates
          Effect: Deny
          Action: [dynamodb:PutItem, dynamodb:UpdateItem, dynamodb:DeleteItem, dynamodb:BatchWriteItem, dynamodb:PartiQLInsert, dynamodb:PartiQLUpdate,
            dynamodb:PartiQLDelete]
          Resource: !Sub arn:${AWS::Partition}:dynamodb:*:*:table/*

  # While another tool applies, no other role of the workspace can do anything.
  BesideApplyPolicy:
    Type: AWS::IAM::Policy
    Condition: OnlyObserves
    Properties:
      PolicyName: only-observes
      Roles: [!Ref ApplyRole, !If [HasBreakGlass, !Ref BreakGlassRole, !Ref AWS::NoValue], !If [HasAdopters, !Ref AdoptRole, !Ref AWS::NoValue]]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: NeverApply
          Effect: Deny
          Action: "*"
          Resource: "*"

  # In the team's own backend, an apply gets one state, its locks and its key, and reads the states of the workspaces whose outputs it uses.
  BackendApplyPolicy:
    Type: AWS::IAM::ManagedPolicy
    Condition: KeepsBackend
    Properties:
      ManagedPolicyName: !Sub ${WorkspaceId}-backend-apply
      Path: /plangate/apply/
      Roles: [!Ref ApplyRole, !If [HasBreakGlass, !Ref BreakGlassRole, !Ref AWS::NoValue]]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: FindLiveStates # and the versions that others wrote during an apply
          Effect: Allow
          Action: [s3:ListBucket, s3:ListBucketVersions]
          Resource: !Ref BesideBucketArns
        - Sid: ReadLiveStates
          Effect: Allow
          Action: s3:GetObject
          Resource: !Ref BesideStateArns
        - Sid: OpenLiveStates
          Effect: Allow
          Action: kms:Decrypt
          Resource: !Sub arn:${AWS::Partition}:kms:*:*:key/*
          Condition: {StringEquals: {kms:EncryptionContext:aws:s3:arn: !Ref BesideStateArns}}
        - Sid: KeepStateAndLockFile
          Effect: Allow
          Action: [s3:GetObject, s3:GetObjectVersion, s3:PutObject]
          Resource: [!Sub "arn:${AWS::Partition}:s3:::${BackendState}", !Sub "arn:${AWS::Partition}:s3:::${BackendState}.tflock"]
        - !If
          - HasBackendAcl
          - Sid: SetTheirAcl
            Effect: Allow
            Action: s3:PutObjectAcl
            Resource: [!Sub "arn:${AWS::Partition}:s3:::${BackendState}", !Sub "arn:${AWS::Partition}:s3:::${BackendState}.tflock"]
            Condition: {StringEquals: {s3:x-amz-acl: !Ref BackendAcl}}
          - !Ref AWS::NoValue
        - Sid: ReleaseLockFile
          Effect: Allow
          Action: s3:DeleteObject
          Resource: !Sub arn:${AWS::Partition}:s3:::${BackendState}.tflock
        - !If
          - HasBackendKey
          - Sid: UseStateKey # with an S3 Bucket Key, the context is the bucket
            Effect: Allow
            Action: [kms:Decrypt, kms:GenerateDataKey]
            Resource: !Ref BackendKeyArn
            Condition:
              StringLike: {kms:ViaService: s3.*.amazonaws.com}
              StringEquals:
                kms:EncryptionContext:aws:s3:arn:
                - !Sub arn:${AWS::Partition}:s3:::${BackendState}
                - !Sub arn:${AWS::Partition}:s3:::${BackendState}.tflock
                - !Sub ["arn:${AWS::Partition}:s3:::${Bucket}", {Bucket: !Select [0, !Split ["/", !Ref BackendState]]}]
          - !Ref AWS::NoValue
        - !If
          - HasBackendTable
          - Sid: KeepLockAndChecksum
            Effect: Allow
            Action: [dynamodb:GetItem, dynamodb:PutItem, dynamodb:DeleteItem]
            Resource: !Ref BackendTableArn
            Condition:
              ForAllValues:StringEquals: {dynamodb:LeadingKeys: [!Ref BackendState, !Sub "${BackendState}-md5"]}
              "Null": {dynamodb:LeadingKeys: "false"}
          - !Ref AWS::NoValue
        - !If
          - HasBackendTable
          - Sid: OpenLockTable # if it has a customer managed key
            Effect: Allow
            Action: kms:Decrypt
            Resource: !Sub arn:${AWS::Partition}:kms:*:*:key/*
            Condition:
              StringLike: {kms:ViaService: dynamodb.*.amazonaws.com}
              StringEquals: {kms:EncryptionContext:aws:dynamodb:tableName: !Select [1, !Split ["/", !Ref BackendTableArn]]}
          - !Ref AWS::NoValue
        - Sid: NameOwnState # so that plans which read it directly use this workspace's redaction
          Effect: Allow
          Action: s3:PutObject
          Resource: !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/outputs/states/${BackendState}/head.json
        - Sid: NeverDeleteState # whatever other policies allow
          Effect: Deny
          Action: [s3:DeleteObject, s3:DeleteObjectVersion]
          Resource: !Ref BesideStateArns

  # A state that is kept in the estate's account: the bucket's policy there says the same.
  EstateStatePlanPolicy:
    Type: AWS::IAM::ManagedPolicy
    Condition: KeepsStateInEstate
    Properties:
      ManagedPolicyName: !Sub ${WorkspaceId}-estate-state-plan
      Path: /plangate/plan/
      Roles: [!Ref PlanRole]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: FindStateInTheEstate
          Effect: Allow
          Action: s3:ListBucket
          Resource: !Sub arn:${AWS::Partition}:s3:::${EstateStateBucket}
        - Sid: ReadStateInTheEstate
          Effect: Allow
          Action: s3:GetObject
          Resource: !Sub arn:${AWS::Partition}:s3:::${EstateStateBucket}/state/*
  EstateStateApplyPolicy:
    Type: AWS::IAM::ManagedPolicy
    Condition: KeepsStateInEstate
    Properties:
      ManagedPolicyName: !Sub ${WorkspaceId}-estate-state-apply
      Path: /plangate/apply/
      Roles: [!Ref ApplyRole, !If [HasBreakGlass, !Ref BreakGlassRole, !Ref AWS::NoValue]]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: FindStateInTheEstate
          Effect: Allow
          Action: [s3:ListBucket, s3:ListBucketVersions]
          Resource: !Sub arn:${AWS::Partition}:s3:::${EstateStateBucket}
        - Sid: KeepStateInTheEstate
          Effect: Allow
          Action: [s3:GetObject, s3:GetObjectVersion, s3:PutObject]
          Resource: !Sub arn:${AWS::Partition}:s3:::${EstateStateBucket}/state/*
        - Sid: ReleaseOwnLockInTheEstate
          Effect: Allow
          Action: s3:DeleteObject
          Resource: !Sub arn:${AWS::Partition}:s3:::${EstateStateBucket}/state/*.tflock

  # Named people with MFA, never the gate: another path, another trust. With neither parameter there is no such role.
  BreakGlassRole:
    Type: AWS::IAM::Role
    Condition: HasBreakGlass
    Properties:
      RoleName: !Sub ${WorkspaceId}-break-glass
      Path: /plangate/break-glass/
      Tags: # the policies of keys, tables and buckets go by them
      - {Key: plangate-workspace, Value: !Ref WorkspaceId}
      - {Key: plangate-manages-gate, Value: !If [ManagesTheGate, !Ref GateName, DISABLED]}
      - {Key: "plangate:gate", Value: !Ref GateName}
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
        - !If
          - HasBreakGlassPrincipals
          - Sid: PeopleWithMfa
            Effect: Allow
            Principal: {AWS: !Ref BreakGlassPrincipalArns}
            Action: [sts:AssumeRole, sts:SetSourceIdentity]
            Condition:
              Bool: {aws:MultiFactorAuthPresent: "true"}
              NumericLessThan: {aws:MultiFactorAuthAge: "3600"}
          - !Ref AWS::NoValue
        - !If
          - HasBreakGlassPermissionSet
          - Sid: PeopleOfThePermissionSet # roles that Identity Center alone can make: name, and 16 characters of its own
            Effect: Allow
            Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
            Action: [sts:AssumeRole, sts:SetSourceIdentity]
            Condition:
              ArnLike:
                aws:PrincipalArn:
                - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/aws-reserved/sso.amazonaws.com/AWSReservedSSO_${BreakGlassPermissionSet}_????????????????
                - !Sub arn:${AWS::Partition}:iam::${AWS::AccountId}:role/aws-reserved/sso.amazonaws.com/*/AWSReservedSSO_${BreakGlassPermissionSet}_????????????????
          - !Ref AWS::NoValue
      ManagedPolicyArns: !If [HasApplyPolicies, !Ref ApplyPolicyArns, !Ref AWS::NoValue]
      Policies:
      - PolicyName: find-last-run # besides what applies: the gate, which knows, may be gone
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: FindOwnOrders
            Effect: Allow
            Action: s3:ListBucket
            Resource: !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}
            Condition: {StringLike: {s3:prefix: !Sub "orders/${WorkspaceId}/*"}}

  # Brings an existing state into the workspace. A state that exists is never replaced, and the next plan shows what the new one contains,
  # so the role needs no second factor.
  AdoptRole:
    Type: AWS::IAM::Role
    Condition: HasAdopters
    Properties:
      RoleName: !Sub ${WorkspaceId}-adopt
      Path: /plangate/adopt/
      Tags: [{Key: plangate-workspace, Value: !Ref WorkspaceId}, {Key: "plangate:gate", Value: !Ref GateName}]
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: AdoptingPeople
          Effect: Allow
          Principal: {AWS: !Ref AdoptPrincipalArns}
          Action: [sts:AssumeRole, sts:SetSourceIdentity]
      Policies:
      - PolicyName: adopt
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: CreateState
            Effect: Allow
            Action: s3:PutObject
            Resource: !Sub arn:${AWS::Partition}:s3:::plangate-${WorkspaceId}-${AWS::AccountId}/${StateKey}
            Condition: {"Null": {s3:if-none-match: "false"}}
          - Sid: SealState
            Effect: Allow
            Action: kms:GenerateDataKey
            Resource: !GetAtt SealedKey.Arn

  ApplyPolicy:
    Type: AWS::IAM::ManagedPolicy
    Properties:
      ManagedPolicyName: !Sub ${WorkspaceId}-apply
      Path: /plangate/apply/
      Roles: [!Ref ApplyRole, !If [HasBreakGlass, !Ref BreakGlassRole, !Ref AWS::NoValue]]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: FindState # and the versions that others wrote during an apply
          Effect: Allow
          Action: [s3:ListBucket, s3:ListBucketVersions]
          Resource: !Sub arn:${AWS::Partition}:s3:::plangate-${WorkspaceId}-${AWS::AccountId}
        - Sid: KeepState
          Effect: Allow
          Action: [s3:GetObject, s3:GetObjectVersion, s3:PutObject]
          Resource: !Sub arn:${AWS::Partition}:s3:::plangate-${WorkspaceId}-${AWS::AccountId}/state/*
        - Sid: ReleaseOwnLock
          Effect: Allow
          Action: s3:DeleteObject
          Resource: !Sub arn:${AWS::Partition}:s3:::plangate-${WorkspaceId}-${AWS::AccountId}/state/*.tflock
        - Sid: TakeArtifact
          Effect: Allow
          Action: s3:GetObject
          Resource: !Sub arn:${AWS::Partition}:s3:::plangate-${WorkspaceId}-${AWS::AccountId}/artifacts/*
        - Sid: TakeProviders
          Effect: Allow
          Action: s3:GetObject
          Resource: !Sub arn:${AWS::Partition}:s3:::plangate-${WorkspaceId}-${AWS::AccountId}/providers/*
        - Sid: KeepErroredState # and the copy of a state without versions
          Effect: Allow
          Action: s3:PutObject
          Resource: !Sub arn:${AWS::Partition}:s3:::plangate-${WorkspaceId}-${AWS::AccountId}/sealed/*
        - Sid: UseSealedKey
          Effect: Allow
          Action: [kms:Decrypt, kms:GenerateDataKey]
          Resource: !GetAtt SealedKey.Arn
        - Sid: ReadSecrets
          Effect: Allow
          Action: ssm:GetParameters
          Resource:
          - !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/plangate/${WorkspaceId}/*
          - !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/plangate/${WorkspaceId}-apply/*
        - Sid: TakeOrderAndBundle
          Effect: Allow
          Action: s3:GetObject
          Resource:
          - !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/bundles/${WorkspaceId}/*
          - !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/orders/${WorkspaceId}/*/apply*.json
        - Sid: FindRevocations # a runner that cannot look refuses to apply
          Effect: Allow
          Action: s3:ListBucket
          Resource: !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}
          Condition: {StringLike: {s3:prefix: !Sub "orders/${WorkspaceId}/*/apply.revocation.json"}}
        - Sid: ClaimAndTellTheOutcome
          Effect: Allow
          Action: s3:PutObject
          Resource:
          - !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/claims/${WorkspaceId}/*
          - !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/results/${WorkspaceId}/*
          - !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/receipts/${WorkspaceId}/*/apply.json
          - !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/logs/${WorkspaceId}/*/apply.log
        - Sid: RecogniseOwnWrites # S3 took them and the answer was lost
          Effect: Allow
          Action: s3:GetObject
          Resource:
          - !Sub arn:${AWS::Partition}:s3:::plangate-${WorkspaceId}-${AWS::AccountId}/sealed/*
          - !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/claims/${WorkspaceId}/*
          - !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/results/${WorkspaceId}/*
          - !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/receipts/${WorkspaceId}/*/apply.json
          - !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/logs/${WorkspaceId}/*/apply.log
        - Sid: LeaveApprovers # whatever other policies allow: an apply must not change who can sign the next one (docs/guides/signed-approvals.md)
          Effect: Deny
          Action: [ssm:PutParameter, ssm:DeleteParameter, ssm:DeleteParameters, ssm:LabelParameterVersion, ssm:UnlabelParameterVersion]
          Resource: !Sub arn:${AWS::Partition}:ssm:*:${AWS::AccountId}:parameter/plangate/ws-*/approvers/*

  # The reviewer, where it needs a key or an address of the workspace's own. The gate calls it by the name that follows from
  # the workspace's id. It reads this workspace's projections and the keys under this workspace's name, and writes its log.
  ReviewRole:
    Type: AWS::IAM::Role
    Condition: HasReviewer
    Properties:
      RoleName: !Sub ${WorkspaceId}-review
      Path: /plangate/review/
      Tags: [{Key: plangate-workspace, Value: !Ref WorkspaceId}, {Key: "plangate:gate", Value: !Ref GateName}] # the exchange bucket's policy goes by it
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Effect: Allow
          Principal: {Service: lambda.amazonaws.com}
          Action: sts:AssumeRole
      Policies:
      - PolicyName: review
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          - Sid: ReadProjections
            Effect: Allow
            Action: s3:GetObject
            Resource: !Sub arn:${AWS::Partition}:s3:::${ExchangeBucket}/projections/${WorkspaceId}/*
          - Sid: ReadItsModelsKey
            Effect: Allow
            Action: ssm:GetParameter
            Resource: !Sub arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter/plangate/reviewer/${WorkspaceId}/*
          - Sid: OpenItsModelsKey
            Effect: Allow
            Action: kms:Decrypt
            Resource: !GetAtt SealedKey.Arn
          - Sid: WriteOwnLog
            Effect: Allow
            Action: [logs:CreateLogStream, logs:PutLogEvents]
            Resource: !Sub arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:/plangate/review/${WorkspaceId}:*
          - !If
            - HasReviewerNetwork
            - Sid: ConnectToTheSubnets # Lambda does this with the role; requests of the function's own code have the key
              Effect: Allow
              Action: [ec2:CreateNetworkInterface, ec2:DescribeNetworkInterfaces, ec2:DescribeSubnets, ec2:DeleteNetworkInterface,
                ec2:AssignPrivateIpAddresses, ec2:UnassignPrivateIpAddresses]
              Resource: "*"
              Condition: {"Null": {lambda:SourceFunctionArn: "true"}}
            - !Ref AWS::NoValue
  ReviewLogGroup:
    Type: AWS::Logs::LogGroup
    Condition: HasReviewer
    Properties: {LogGroupName: !Sub "/plangate/review/${WorkspaceId}", RetentionInDays: !Ref LogRetentionDays, KmsKeyId: !GetAtt SealedKey.Arn,
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}]}
  ReviewFunction:
    Type: AWS::Lambda::Function
    Condition: HasReviewer
    Properties:
      FunctionName: !Sub plangate-review-${WorkspaceId}
      Tags: [{Key: "plangate:gate", Value: !Ref GateName}] # no other control plane can call it
      Runtime: provided.al2023
      Handler: bootstrap
      Architectures: [!Ref ReviewerArchitecture]
      Code: {S3Bucket: !Ref ReviewerCodeBucket, S3Key: !Sub "${ReviewerCodePrefix}/review-workspace.zip"}
      Role: !GetAtt ReviewRole.Arn
      MemorySize: 512
      Timeout: 270
      LoggingConfig: {LogGroup: !Ref ReviewLogGroup}
      VpcConfig: !If [HasReviewerNetwork, {SubnetIds: !Ref ReviewerSubnetIds, SecurityGroupIds: !Ref ReviewerSecurityGroupIds}, !Ref AWS::NoValue]
      Environment:
        Variables:
          PLANGATE_NETWORK: !If [HasReviewerNetwork, private, internet]
          PLANGATE_WORKSPACE: !Ref WorkspaceId
          PLANGATE_BUCKET: !Ref ExchangeBucket

Outputs:
  StateBucket: {Value: !Ref StateBucket}
  StateKey: {Value: !Ref StateKey}
  SealedKeyArn: {Value: !GetAtt SealedKey.Arn}
  PlanRoleArn: {Value: !GetAtt PlanRole.Arn}
  ApplyRoleArn: {Value: !GetAtt ApplyRole.Arn}
  PlanReceiptKeyArn: {Condition: SignsReceipts, Value: !GetAtt PlanReceiptKey.Arn}
  ApplyReceiptKeyArn: {Condition: SignsReceipts, Value: !GetAtt ApplyReceiptKey.Arn}
  SecretPrefix: {Value: !Sub "/plangate/${WorkspaceId}/"}
  ApplySecretPrefix: {Value: !Sub "/plangate/${WorkspaceId}-apply/"}
  ReviewerKeyPrefix: {Value: !Sub "/plangate/reviewer/${WorkspaceId}/"}

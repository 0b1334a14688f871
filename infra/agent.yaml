AWSTemplateFormatVersion: "2010-09-09"
Description: plangate, the role of a coding agent, which proposes changes and reads their plans.

# Deployed in the account and the region of the control plane. See docs/guides/coding-agents.md.

Parameters:
  ApiId:
    Type: String
    AllowedPattern: "[a-z0-9]+"
    Description: Output ApiId of the control plane's stack.
  PrincipalArns:
    Type: CommaDelimitedList
    Description: IAM roles or users that can assume the coding agent's role.
  RoleName:
    Type: String
    Default: coding-agent
    AllowedPattern: "[\\w+=,.@-]{1,64}"
    Description: >-
      Name of the coding agent's IAM role. Use the same name in the agent's principal (its identity in plangate). Agents with different permissions need
      different roles.
  PermissionsBoundaryArn: {Type: String, Default: "", Description: Permissions boundary of the role. It must allow execute-api:Invoke.}

Conditions:
  HasBoundary: !Not [!Equals [!Ref PermissionsBoundaryArn, ""]]

Resources:
  AgentRole:
    Type: AWS::IAM::Role
    Properties:
      RoleName: !Ref RoleName
      PermissionsBoundary: !If [HasBoundary, !Ref PermissionsBoundaryArn, !Ref AWS::NoValue]
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
        - Sid: NamedPrincipals
          Effect: Allow
          Principal: {AWS: !Ref PrincipalArns}
          Action: [sts:AssumeRole, sts:SetSourceIdentity]
      Policies:
      - PolicyName: propose
        PolicyDocument:
          Version: "2012-10-17"
          Statement:
          # The stage is written out, because a `*` also matches slashes. Bundles and large projections travel by presigned addresses.
          - Sid: ReadProposeCancel
            Effect: Allow
            Action: execute-api:Invoke
            Resource:
            - !Sub arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${ApiId}/$default/GET/v1/*
            - !Sub arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${ApiId}/$default/POST/v1/bundles
            - !Sub arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${ApiId}/$default/POST/v1/runs
            - !Sub arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${ApiId}/$default/POST/v1/runs/*/cancel
          # Without this, a bucket's policy, a role's trust or an attached policy could give the role more.
          - Sid: NothingElse
            Effect: Deny
            Action: "*"
            NotResource:
            - !Sub arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${ApiId}/$default/GET/v1/*
            - !Sub arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${ApiId}/$default/POST/v1/bundles
            - !Sub arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${ApiId}/$default/POST/v1/runs
            - !Sub arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${ApiId}/$default/POST/v1/runs/*/cancel

Outputs:
  RoleArn: {Value: !GetAtt AgentRole.Arn}

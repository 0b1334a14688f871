"""The commands with which a person reads the state of a workspace whose stack is deleted."""

import shlex

from .account import Account
from .identity import allow, deployer

# The profile of the AWS CLI that the printed steps use for the account with the state.
TARGET_PROFILE = "TARGET_ACCOUNT"


def reading_steps(account: Account, stack: dict[str, str], unsaved: str | None = None) -> str:
    """Shell commands that write the state to a file. The policies of bucket and key name the plan role, so they create it again for a moment.

    `unsaved` is the key of a state that an apply could not save, which they read instead.
    """
    role = stack["PlanRoleArn"]
    path, _, name = role.partition(":role")[2].rpartition("/")
    is_elsewhere = not unsaved and stack.get("EstateStateBucket", "none") != "none"
    bucket = stack["EstateStateBucket"] if is_elsewhere else stack["StateBucket"]
    states = f"arn:{account.partition}:s3:::{bucket}/{unsaved or 'state/*'}"
    trust = allow(Principal={"AWS": deployer(account)}, Action=["sts:AssumeRole", "sts:SetSourceIdentity"])
    rights = allow(Action=["s3:GetObject", "kms:Decrypt"], Resource=[states, stack["SealedKeyArn"]])
    boundary = f" --permissions-boundary {arn}" if (arn := stack.get("PermissionsBoundaryArn")) else ""
    # That bucket has the deleted role as a principal, which a new role of the same name does not inherit.
    opening = shlex.quote(allow(Principal={"AWS": role}, Action="s3:GetObject", Resource=states))
    lines = [
        f"aws iam create-role --role-name {name} --path {path}/ --tags Key=plangate-workspace,Value={stack['WorkspaceId']}{boundary} \\",
        f"    --assume-role-policy-document {shlex.quote(trust)}",
        f"aws iam put-role-policy --role-name {name} --policy-name read-state --policy-document {shlex.quote(rights)}",
        "sleep 15    # wait for the new role to propagate",
        *([f"aws s3api put-bucket-policy --profile {TARGET_PROFILE} --bucket {bucket} --policy {opening}"] if is_elsewhere else []),
        f"aws sts assume-role --role-arn {role} --role-session-name read-state \\",
        "    --query 'Credentials.[AccessKeyId,SecretAccessKey,SessionToken]' --output text | (",
        "  read -r AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN && export AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN &&",
        f"  umask 077 && aws s3api get-object --region {account.region} --bucket {bucket} "
        f"--key {unsaved or stack['StateKey']} {stack['WorkspaceId']}.tfstate)",
        f"aws iam delete-role-policy --role-name {name} --policy-name read-state",
        f"aws iam delete-role --role-name {name}"]
    return "\n".join(f"  {line}" for line in lines)

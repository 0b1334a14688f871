"""The roles of a workspace, and the customer managed keys of the team's bucket and lock table, with the default key policy."""

import pytest

from deploy import beside, kept_states
from deployed import REGION
from local.stack import refused

pytestmark = pytest.mark.xdist_group("backend-keys")
READ_ONLY = "arn:aws:iam::aws:policy/ReadOnlyAccess"


def encrypted_bucket(stack, name, key, bucket_key, objects):
    s3 = stack.client("s3")
    s3.create_bucket(Bucket=name, CreateBucketConfiguration={"LocationConstraint": REGION})
    s3.put_bucket_encryption(Bucket=name, ServerSideEncryptionConfiguration={"Rules": [
        {"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": key}, "BucketKeyEnabled": bucket_key}]})
    for each in objects:
        s3.put_object(Bucket=name, Key=each, Body=b"state")


@pytest.mark.parametrize(("workspace", "bucket_key"), [("ws-kkkkkkkkkkkkkkk0", False), ("ws-kkkkkkkkkkkkkkk1", True)])
def test_the_roles_use_the_keys_for_their_own_state_and_lock_alone(gate, workspace, bucket_key):
    key, table_key = (gate.stack.client("kms").create_key()["KeyMetadata"]["Arn"] for _ in range(2))
    bucket, other = f"states-{workspace}", f"data-{workspace}"
    encrypted_bucket(gate.stack, bucket, key, bucket_key, ["staging", "staging.tflock", "network", "production"])
    encrypted_bucket(gate.stack, other, key, bucket_key, ["customers"])
    table = gate.stack.client("dynamodb").create_table(
        TableName=bucket, BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "LockID", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "LockID", "AttributeType": "S"}],
        SSESpecification={"Enabled": True, "SSEType": "KMS", "KMSMasterKeyId": table_key})["TableDescription"]["TableArn"]
    backend = {"bucket": bucket, "key": "staging", "kms_key_id": key, "dynamodb_table": table}
    kept = kept_states.parameters({"backend": backend})
    gate._workspace(workspace, GateName="plangate", PlanPolicyArns=READ_ONLY, **kept, **beside.parameters("aws", [backend, backend | {"key": "network"}], kept))

    lock = {"LockID": {"S": f"{bucket}/staging"}}
    for phase in ("plan", "apply"):
        s3, dynamodb, kms = (gate.client(f"plangate-{workspace}-{phase}", service) for service in ("s3", "dynamodb", "kms"))
        readable = [each for each in ("staging", "staging.tflock", "network", "production") if not refused(s3.get_object, Bucket=bucket, Key=each)]
        assert readable == ["staging", "staging.tflock", "network"] and refused(s3.get_object, Bucket=other, Key="customers")
        assert not refused(dynamodb.get_item, TableName=table, Key=lock)
        assert refused(s3.put_object, Bucket=bucket, Key="staging", Body=b"new") == refused(dynamodb.put_item, TableName=table, Item=lock) == (phase == "plan")

        context = {"aws:s3:arn": f"arn:aws:s3:::{bucket}"}
        ciphertext = gate.stack.client("kms").generate_data_key(KeyId=key, KeySpec="AES_256", EncryptionContext=context)["CiphertextBlob"]
        assert refused(kms.decrypt, KeyId=key, CiphertextBlob=ciphertext, EncryptionContext=context)

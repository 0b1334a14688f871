"""KMS permissions on what S3, DynamoDB, Lambda and SSM encrypt."""

import json

import botocore.exceptions
import pytest

from local.stack import ACCOUNT, REGION, SECOND_ACCOUNT


def denied(call):
    with pytest.raises(botocore.exceptions.ClientError) as caught:
        call()
    assert caught.value.response["Error"]["Code"].startswith("AccessDenied")
    return caught.value.response["Error"]["Message"]


@pytest.fixture
def key(lab):
    return lab.stack.client("kms").create_key()["KeyMetadata"]["Arn"]


def through(service):
    return {"StringEquals": {"kms:ViaService": f"{service}.{REGION}.amazonaws.com"}}


def test_an_object_needs_its_key_to_be_written_and_read(lab, key):
    bucket, root = f"sealed-{lab.id}", lab.stack.client("s3")
    root.create_bucket(Bucket=bucket, CreateBucketConfiguration={"LocationConstraint": REGION})
    root.put_bucket_encryption(Bucket=bucket, ServerSideEncryptionConfiguration={"Rules": [
        {"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": key}}]})
    objects, here = ("s3:*", "*"), {"Bucket": bucket, "Key": "plan"}
    nobody, writer = lab.user(objects), lab.user(objects, ("kms:GenerateDataKey", key))
    reader = lab.user(objects, ("kms:Decrypt", key, through("s3")))
    assert "kms:GenerateDataKey" in denied(lambda: nobody.client("s3").put_object(**here, Body=b"x"))
    assert writer.client("s3").put_object(**here, Body=b"x")["SSEKMSKeyId"] == key
    assert key in denied(lambda: writer.client("s3").get_object(**here))
    assert reader.client("s3").get_object(**here)["Body"].read() == b"x"
    other = lab.stack.client("kms").create_key()["KeyMetadata"]["Arn"]
    named = {"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": other}
    assert other in denied(lambda: writer.client("s3").put_object(**here, Body=b"x", **named))


def test_an_object_has_the_arn_of_the_key_that_an_alias_or_an_id_names(lab, key):
    s3, here = lab.stack.client("s3"), {"Bucket": f"named-{lab.id}", "Key": "state"}
    s3.create_bucket(Bucket=here["Bucket"], CreateBucketConfiguration={"LocationConstraint": REGION})
    lab.stack.client("kms").create_alias(AliasName=f"alias/{lab.id}", TargetKeyId=key)
    for name in (f"alias/{lab.id}", key.rpartition("/")[2]):
        s3.put_object(**here, Body=b"x", ServerSideEncryption="aws:kms", SSEKMSKeyId=name)
        assert s3.get_object(**here)["SSEKMSKeyId"] == key


def test_the_keys_policy_decides_too(lab):
    administration = {"Effect": "Allow", "Principal": {"AWS": f"arn:aws:iam::{ACCOUNT}:root"}, "Action": ["kms:Encrypt", "kms:PutKeyPolicy"], "Resource": "*"}
    key = lab.stack.client("kms").create_key(Policy=json.dumps({"Version": "2012-10-17", "Statement": [administration]}))["KeyMetadata"]["Arn"]
    ssm = lab.user((["ssm:*", "kms:*"], "*")).client("ssm")
    ssm.put_parameter(Name=f"/sealed/{lab.id}", Value="secret", Type="SecureString", KeyId=key)
    assert "kms:Decrypt" in denied(lambda: ssm.get_parameter(Name=f"/sealed/{lab.id}", WithDecryption=True))


def test_a_secret_parameter_needs_its_key(lab, key):
    name, parameters = f"/secret/{lab.id}/token", (["ssm:PutParameter", "ssm:GetParameter*"], "*")
    put = {"Name": name, "Value": "secret", "Type": "SecureString", "KeyId": key}
    nobody = lab.user(parameters).client("ssm")
    holder = lab.user(parameters, (["kms:Encrypt", "kms:Decrypt"], key, through("ssm"))).client("ssm")
    assert "kms:Encrypt" in denied(lambda: nobody.put_parameter(**put))
    holder.put_parameter(**put)
    for read in (lambda ssm: ssm.get_parameter(Name=name, WithDecryption=True)["Parameter"],
                 lambda ssm: ssm.get_parameters(Names=[name], WithDecryption=True)["Parameters"][0],
                 lambda ssm: ssm.get_parameters_by_path(Path=f"/secret/{lab.id}", WithDecryption=True)["Parameters"][0]):
        assert "kms:Decrypt" in denied(lambda: read(nobody))
        assert read(holder)["Value"] == "secret"
    assert "secret" not in nobody.get_parameter(Name=name)["Parameter"]["Value"]


def bound(name, value):
    return {"StringEquals": {f"kms:EncryptionContext:{name}": value}}


def encrypted_bucket(s3, name, key, bucket_key=False):
    s3.create_bucket(Bucket=name, CreateBucketConfiguration={"LocationConstraint": REGION})
    s3.put_bucket_encryption(Bucket=name, ServerSideEncryptionConfiguration={"Rules": [
        {"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "aws:kms", **({"KMSMasterKeyID": key} if key else {})}, "BucketKeyEnabled": bucket_key}]})
    return {"Bucket": name, "Key": "state"}


def encrypted_table(dynamodb, name, **encryption):
    return dynamodb.create_table(
        TableName=name, BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "LockID", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "LockID", "AttributeType": "S"}], SSESpecification={"Enabled": True, **encryption})["TableDescription"]


def allowing(account, action, resource="*", **more):
    return {"Effect": "Allow", "Principal": {"AWS": f"arn:aws:iam::{account}:root"}, "Action": action, "Resource": resource, **more}


def document(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": statements})


ITEM = {"LockID": {"S": "state"}}


@pytest.mark.parametrize("bucket_key", [False, True])
def test_the_context_of_an_object_is_its_bucket_if_it_has_a_bucket_key(lab, key, bucket_key):
    here = encrypted_bucket(lab.stack.client("s3"), f"keyed-{lab.id}", key, bucket_key)
    contexts = [f"arn:aws:s3:::{here['Bucket']}/state", f"arn:aws:s3:::{here['Bucket']}"]
    users = [lab.user(("s3:*", "*"), (["kms:Decrypt", "kms:GenerateDataKey"], key, bound("aws:s3:arn", each))).client("s3") for each in contexts]
    right, wrong = users[bucket_key], users[not bucket_key]
    for named in ({}, {"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": key}):
        assert "kms:GenerateDataKey" in denied(lambda named=named: wrong.put_object(**here, Body=b"x", **named))
        right.put_object(**here, Body=b"x", **named)
        assert denied(lambda: wrong.get_object(**here)).endswith(f"on resource: {key} because no identity-based policy allows the kms:Decrypt action")
        assert right.get_object(**here).get("BucketKeyEnabled", False) == bucket_key

    wrong.put_object(**here, Body=b"x", ServerSideEncryption="aws:kms", SSEKMSKeyId=key, BucketKeyEnabled=not bucket_key)
    assert "kms:Decrypt" in denied(lambda: right.get_object(**here))


def test_items_need_the_key_of_their_table(lab, key):
    name = encrypted_table(lab.stack.client("dynamodb"), f"locks-{lab.id}", SSEType="KMS", KMSMasterKeyId=key.rpartition("/")[2])["TableName"]
    context = {"StringEquals": {
        **through("dynamodb")["StringEquals"], "kms:EncryptionContext:aws:dynamodb:tableName": name,
        "kms:EncryptionContext:aws:dynamodb:subscriberId": ACCOUNT}}
    holder = lab.user(("dynamodb:*", "*"), ("kms:Decrypt", key, context)).client("dynamodb")
    stranger = lab.user(("dynamodb:*", "*"), ("kms:Decrypt", key, through("s3"))).client("dynamodb")
    assert stranger.describe_table(TableName=name)["Table"]["SSEDescription"]["KMSMasterKeyArn"] == key
    for call in (lambda each: each.put_item(TableName=name, Item=ITEM), lambda each: each.get_item(TableName=name, Key=ITEM),
                 lambda each: each.scan(TableName=name), lambda each: each.delete_item(TableName=name, Key=ITEM)):
        message = denied(lambda call=call: call(stranger))
        assert message.startswith("KMS key access denied error") and f"kms:Decrypt on resource: {key}" in message
        call(holder)

    lab.stack.client("kms").put_key_policy(KeyId=key, PolicyName="default", Policy=document(allowing(ACCOUNT, "kms:PutKeyPolicy")))
    assert "because no resource-based policy allows" in denied(lambda: holder.get_item(TableName=name, Key=ITEM))


def test_an_aws_managed_key_admits_its_own_account(lab):
    table = encrypted_table(lab.stack.client("dynamodb"), f"managed-{lab.id}")
    here = encrypted_bucket(lab.stack.client("s3"), f"managed-{lab.id}", None)
    user = lab.user((["dynamodb:*", "s3:*"], "*"))
    user.client("dynamodb").put_item(TableName=table["TableName"], Item=ITEM)
    user.client("s3").put_object(**here, Body=b"x")
    for key in (table["SSEDescription"]["KMSMasterKeyArn"], user.client("s3").get_object(**here)["SSEKMSKeyId"]):
        assert lab.stack.client("kms").describe_key(KeyId=key)["KeyMetadata"]["KeyManager"] == "AWS"


@pytest.mark.parametrize("managed", [False, True])
def test_another_account_needs_the_policy_of_a_customer_managed_key(lab, managed):
    there = lab.stack.second_account()
    key = None if managed else there.client("kms").create_key()["KeyMetadata"]["Arn"]
    table = encrypted_table(there.client("dynamodb"), f"far-{lab.id}", **({} if managed else {"KMSMasterKeyId": key}))["TableArn"]
    there.client("dynamodb").put_item(TableName=table, Item=ITEM)
    here = encrypted_bucket(there.client("s3"), f"far-{lab.id}", key)
    there.client("s3").put_object(**here, Body=b"x")
    user = lab.user(("*", "*"))
    reads = [lambda: user.client("dynamodb").get_item(TableName=table, Key=ITEM)["Item"], lambda: user.client("s3").get_object(**here)["Body"].read()]
    assert not any("kms:" in denied(read) for read in reads)

    own_item = {"ForAllValues:StringEquals": {"dynamodb:LeadingKeys": ["state"]}, "Null": {"dynamodb:LeadingKeys": "false"}}
    there.client("dynamodb").put_resource_policy(ResourceArn=table, Policy=document(allowing(ACCOUNT, "dynamodb:GetItem", table, Condition=own_item)))
    there.client("s3").put_bucket_policy(Bucket=here["Bucket"], Policy=document(allowing(ACCOUNT, "s3:GetObject", f"arn:aws:s3:::{here['Bucket']}/*")))
    assert all("kms:Decrypt on the resource associated with this ciphertext" in denied(read) for read in reads)
    if not managed:
        there.client("kms").put_key_policy(KeyId=key, PolicyName="default", Policy=document(allowing(SECOND_ACCOUNT, "kms:*"), allowing(ACCOUNT, "kms:Decrypt")))
        assert [read() for read in reads] == [ITEM, b"x"]


def test_a_function_has_an_error_in_place_of_variables_that_the_caller_cannot_decrypt(lab, key):
    function = lab.function("keyed", "def handle(event): pass", environment={"TOKEN": "secret"})
    stranger = lab.user(("lambda:*", "*")).client("lambda")
    assert stranger.get_function_configuration(FunctionName=function)["Environment"] == {"Variables": {"TOKEN": "secret"}}

    lab.lambdas.update_function_configuration(FunctionName=function, KMSKeyArn=key)
    context = {"StringEquals": {**through("lambda")["StringEquals"], "kms:EncryptionContext:aws:lambda:FunctionArn": function}}
    holder = lab.user(("lambda:*", "*"), ("kms:Decrypt", key, context)).client("lambda")
    for read in (lambda each: each.get_function(FunctionName=function)["Configuration"], lambda each: each.get_function_configuration(FunctionName=function),
                 lambda each: each.list_versions_by_function(FunctionName=function)["Versions"][0]):
        environment = read(stranger)["Environment"]
        assert list(environment) == ["Error"] and environment["Error"]["ErrorCode"] == "AccessDeniedException"
        assert f"kms:Decrypt on resource: {key}" in environment["Error"]["Message"]
        assert read(holder)["Environment"] == {"Variables": {"TOKEN": "secret"}}

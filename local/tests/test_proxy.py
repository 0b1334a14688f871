"""The proxy of providers leads to the emulator, under each of its names, and nowhere else."""

import http.client
import socket

import botocore.config
import pytest

from local.stack import ACCOUNT, PATIENCE, REGION


@pytest.fixture
def proxy(stack):
    return (stack.directory / "proxy.url").read_text()


def test_signed_requests_reach_the_emulator_also_under_a_name_that_no_resolver_knows(stack, lab, proxy):
    config = botocore.config.Config(proxies={"http": proxy})
    s3, content = stack.session().client("s3", config=config), bytes(range(256)) * 8192
    s3.create_bucket(Bucket=lab.id, CreateBucketConfiguration={"LocationConstraint": REGION})
    s3.put_object(Bucket=lab.id, Key="a b//c", Body=content)
    assert s3.get_object(Bucket=lab.id, Key="a b//c")["Body"].read() == content
    control = stack.session().client("s3control", config=config)
    assert control.list_tags_for_resource(AccountId=ACCOUNT, ResourceArn=f"arn:aws:s3:::{lab.id}")["Tags"] == []


@pytest.mark.parametrize(("method", "target"), [("POST", "http://{}/path"), ("CONNECT", "{}")])
def test_another_server_is_refused_and_noted(stack, proxy, method, target):
    with socket.create_server(("127.0.0.1", 0)) as other:
        host = f"127.0.0.1:{other.getsockname()[1]}"
        connection = http.client.HTTPConnection(proxy.removeprefix("http://"), timeout=PATIENCE)
        connection.request(method, target.format(host), b"body")
        with connection.getresponse() as answer:
            assert answer.status == 403 and "only the emulator" in answer.reason
        assert host in (stack.directory / "proxy.refused").read_text().split()
        other.setblocking(False)
        with pytest.raises(BlockingIOError):
            other.accept()

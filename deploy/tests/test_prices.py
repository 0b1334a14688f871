"""`plangate prices` against a fake of the Price List API, and what the installer and `prove` make of it."""

import hashlib
import io
import json
import subprocess
import types

import pytest

from deploy import prices
from deploy.prove.checks import price_keys
from deploy.prove.results import NotHeld, NotTried
from local.deploy import binary
from price_list import instance, product, serve

REGION = "eu-west-1"
PLANGATE = binary("plangate", "dev")
PRODUCTS = [
    *(instance(f"x{number}.large", "0.5000000000") for number in range(230)),
    instance("x1.large", "9", operatingSystem="Windows"),
    instance("x1.large", "0.7", region="us-west-2"),
    instance("twice.large", "1.00"), instance("twice.large", "1"),
    instance("unclear.large", "1"), instance("unclear.large", "2"),
    instance("free.large", "0.0000"),
    product("AWSELB", "EU-LoadBalancerUsage", "Hrs", "0.02", family="Load Balancer-Application"),
    product("AWSELB", "EU-TS-LoadBalancerUsage", "Hrs", "0.005", family="Load Balancer-Application"),
    product("AWSELB", "TS-LoadBalancerUsage", "Hrs", "0.005", family="Load Balancer-Application"),
    product("AWSELB", "EU-LoadBalancerUsage", "LCU-Hrs", "0.008", family="Load Balancer-Network"),
    product("AmazonRoute53", "HostedZone", "HostedZone", "0.6", "0.2", region="", family="DNS Zone"),
    product("AmazonDynamoDB", "EU-ReadCapacityUnit-Hrs", "ReadCapacityUnit-Hrs", "0", "0.001", group="DDB-ReadUnits", operation="CommittedThroughput"),
    product("AmazonRDS", "EU-RDS:Multi-AZ-GP3-Storage", "GB-Mo", "0.3", family="Database Storage", databaseEngine="PostgreSQL"),
]


@pytest.fixture
def api(monkeypatch, tmp_path):
    with serve(PRODUCTS) as fake:
        for name, value in {"AWS_ENDPOINT_URL_PRICING": fake.url, "AWS_ACCESS_KEY_ID": "alice", "AWS_SECRET_ACCESS_KEY": "walnut", "AWS_REGION": REGION,
                            "AWS_CONFIG_FILE": str(tmp_path / "none"), "AWS_EC2_METADATA_DISABLED": "true", "NO_PROXY": "127.0.0.1"}.items():
            monkeypatch.setenv(name, value)
        yield fake


def test_a_key_has_a_price_only_if_exactly_one_matches(api):
    file, without_price = prices.download(PLANGATE, [REGION])

    found = json.loads(file)["regions"][REGION]
    assert [found.pop(f"ec2/x{number}.large") for number in range(230)] == ["0.5"] * 230
    assert found == {"ec2/twice.large": "1", "load-balancer-application": "0.02", "hosted-zone": "0.6", "dynamodb-read": "0.001",
                     "rds-storage/multi-az-gp3-storage": "0.3"}
    assert {"ec2/unclear.large", "load-balancer-network", "nat-gateway"} <= set(without_price[REGION])
    assert "ec2" not in without_price[REGION]


def test_a_review_uses_the_file_for_the_default_region(api, tmp_path):
    subprocess.run([PLANGATE, "prices"], cwd=tmp_path, check=True)
    change = {"address": "aws_lb.web", "type": "aws_lb", "change": {"actions": ["create"], "after": {"region": REGION}}}
    done = subprocess.run([PLANGATE, "review", "--json", "--prices", "prices.json", "-"], cwd=tmp_path, capture_output=True, text=True, check=True,
                          input=json.dumps({"format_version": "1.2", "resource_changes": [change]}))

    cost = json.loads(done.stdout)["plans"][0]["cost"]
    assert (cost["monthly_usd"], cost["prices_are_old"]) == (14.6, False)
    assert cost["prices"] == f"sha256:{hashlib.sha256((tmp_path / 'prices.json').read_bytes()).hexdigest()}"


def test_no_query_is_sent_twice(api):
    prices.download(PLANGATE, [REGION])
    assert len({json.dumps(each, sort_keys=True) for each in api.requests}) == len(api.requests)


def test_a_throttled_request_is_repeated(api):
    api.errors = ["ThrottlingException"] * 2
    assert "ec2/x229.large" in json.loads(prices.download(PLANGATE, [REGION])[0])["regions"][REGION]
    assert api.requests[0] == api.requests[1] == api.requests[2] != api.requests[3]


@pytest.mark.parametrize(("errors", "region", "code"), [(["AccessDeniedException"], REGION, 1), ([], "eu-wets-1", 2), ([], "Europe", 2)])
def test_a_failed_download_keeps_the_old_file(api, tmp_path, errors, region, code):
    api.errors = errors
    (path := tmp_path / "prices.json").write_text("old")
    assert subprocess.run([PLANGATE, "prices", "--region", region, "--output", path], check=False).returncode == code
    assert path.read_text() == "old"


class Bucket:
    def __init__(self, file=None):
        self.body = file and json.dumps(file).encode()

    def list_objects_v2(self, **_):
        return {"Contents": [{}]} if self.body else {}

    def get_object(self, **_):
        return {"Body": io.BytesIO(self.body)}

    def put_object(self, Body, **_):  # noqa: N803
        self.body = Body

    def refresh(self, *regions):
        return prices.refresh(types.SimpleNamespace(partition="aws", client=lambda _: self), "exchange", PLANGATE, set(regions))


def test_the_installer_downloads_only_what_is_missing_or_old_and_keeps_added_regions(api, capsys):
    bucket = Bucket({"downloaded_at": "2020-01-01T00:00:00Z", "regions": {"us-west-2": {}}})
    assert bucket.refresh(REGION) is None
    assert json.loads(bucket.body)["regions"]["us-west-2"]["ec2/x1.large"] == "0.7"
    assert f"{REGION}, us-west-2" in capsys.readouterr().out

    api.requests.clear()
    assert bucket.refresh(REGION) is None
    assert not api.requests and not capsys.readouterr().out


def test_the_installer_goes_on_without_prices(api):
    api.errors, bucket = ["AccessDeniedException"], Bucket()
    assert "AccessDeniedException" in bucket.refresh(REGION)
    assert bucket.body is None


def test_prove_lists_the_keys_without_a_price(api):
    trial = types.SimpleNamespace(own=lambda _: PLANGATE, account=types.SimpleNamespace(region=REGION))
    with pytest.raises(NotHeld, match="ec2/unclear.large, .*nat-gateway"):
        price_keys.find_prices(trial)

    api.errors = ["AccessDeniedException"]
    with pytest.raises(NotTried):
        price_keys.find_prices(trial)

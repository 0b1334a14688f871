"""`guard` can read the price file that the installer stores."""

import hashlib
import json

from deploy.prices import KEY

PRICES = json.dumps({"schema": "plangate.prices.v1", "downloaded_at": "2026-01-01T00:00:00Z", "regions": {}}).encode()


def test_a_run_records_the_digest_of_the_stored_prices(world, workspace):
    s3 = world.stack.client("s3")
    s3.put_object(Bucket=world.outputs["ExchangeBucket"], Key=KEY, Body=PRICES)
    try:
        run = workspace().waiting()
    finally:
        s3.delete_object(Bucket=world.outputs["ExchangeBucket"], Key=KEY)
    assert run.record["guardrails"]["prices"] == f"sha256:{hashlib.sha256(PRICES).hexdigest()}"
    run.cancel()

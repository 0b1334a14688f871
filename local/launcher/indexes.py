"""Updates of the global secondary indexes of DynamoDB.

AWS: an index has the status of its warm throughput, for which the provider waits after an update. The emulator: has none, so the provider waits in vain.
"""

from typing import Any

from ministack.services import dynamodb

_update_table = dynamodb._update_table


def install() -> None:
    """Puts the supplement in place."""
    dynamodb._update_table = update_table


def update_table(request: dict[str, Any]) -> Any:
    """Gives each updated index that status."""
    updated = {one["Update"].get("IndexName") for one in request.get("GlobalSecondaryIndexUpdates", []) if "Update" in one}
    for index in dynamodb._tables.get(request.get("TableName"), {}).get("GlobalSecondaryIndexes", []):
        if index["IndexName"] in updated:
            index.setdefault("WarmThroughput", {"ReadUnitsPerSecond": 12000, "WriteUnitsPerSecond": 4000, "Status": "ACTIVE"})
    return _update_table(request)

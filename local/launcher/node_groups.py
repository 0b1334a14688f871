"""Updates of the node groups of EKS.

AWS: `UpdateNodegroupConfig` changes the sizes and labels that a request has, and `DescribeUpdate` reports the result. The emulator: has neither for
node groups. Here an update succeeds at once, and its other settings are ignored.
"""

import json
import re
import uuid
from typing import Any

from ministack.services import eks

_handle_request = eks._handle_request_sync
_updates: dict[str, dict[str, str]] = {}


def install() -> None:
    """Puts the supplement in place."""
    eks._handle_request_sync = handle_request


def handle_request(method: str, path: str, headers: dict[str, str], body: bytes, query: dict[str, Any]) -> Any:
    """Answers the two operations, and passes all others on."""
    if method == "POST" and (names := re.fullmatch(r"/clusters/([\w-]+)/node-groups/([\w-]+)/update-config", path)):
        return update_config("/".join(names.groups()), json.loads(body))
    if method == "GET" and (update := _updates.get(path)):
        return eks._json_resp(200, {"update": update})
    return _handle_request(method, path, headers, body, query)


def update_config(name: str, request: dict[str, Any]) -> Any:
    """Changes the node group `CLUSTER/NAME`."""
    group = eks._nodegroups.get(name)
    if not group:
        return eks._error(404, "ResourceNotFoundException", f"No node group found for name: {name}.")
    group["scalingConfig"] |= request.get("scalingConfig", {})
    labels = request.get("labels", {})
    kept = {key: value for key, value in group["labels"].items() if key not in labels.get("removeLabels", [])}
    group["labels"] = kept | labels.get("addOrUpdateLabels", {})

    update = {"id": str(uuid.uuid4()), "status": "Successful", "type": "ConfigUpdate"}
    _updates[f"/clusters/{group['clusterName']}/updates/{update['id']}"] = update
    return eks._json_resp(200, {"update": update})

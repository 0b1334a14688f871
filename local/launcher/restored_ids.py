"""The ids of KMS keys and object versions of a recorded installation.

AWS: it chooses these ids itself. Records name them, so a test that restores an installation lists them in the file `restored-ids.json` in the
stack's directory: `keys` by `STACK/LOGICAL_ID`, and `versions` by `BUCKET/KEY`, oldest first.
"""

import functools
import json
import pathlib
from typing import Any

from ministack.services import kms, s3
from ministack.services.cloudformation import provisioners

IDS = pathlib.Path("restored-ids.json")
_record_object_version = s3._record_object_version


def install() -> None:
    """Puts the supplement in place, around that of templates.py."""
    handlers = provisioners._RESOURCE_HANDLERS["AWS::KMS::Key"]
    handlers["create"] = functools.partial(create_key, handlers["create"])
    s3._record_object_version = record_object_version


@functools.cache
def _unused() -> Any:
    return json.loads(IDS.read_text())


def create_key(create: Any, logical_id: str, properties: dict[str, Any], stack_name: str) -> Any:
    """The id and the attributes of a new key."""
    fresh, attributes = create(logical_id, properties, stack_name)
    recorded = IDS.is_file() and _unused()["keys"].pop(f"{stack_name}/{logical_id}", None)
    if not recorded:
        return fresh, attributes

    key = kms._keys[recorded] = kms._keys.pop(fresh)
    key.update(KeyId=recorded, Arn=kms._arn(recorded))
    return recorded, provisioners._kms_key_attrs(key)


def record_object_version(bucket: str, key: str, previous: Any, current: dict[str, Any], data: Any) -> Any:
    """The id of a new version."""
    fresh = _record_object_version(bucket, key, previous, current, data)
    recorded = IDS.is_file() and _unused()["versions"].get(f"{bucket}/{key}")
    if not recorded:
        return fresh

    current["version_id"] = s3._object_versions[(bucket, key)][-1]["version_id"] = recorded.pop(0)
    return current["version_id"]

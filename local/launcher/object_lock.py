"""The end of an object's retention.

AWS: a locked version can be deleted when its time has passed. Tests cannot wait for that: the file `days-later` in the stack's directory
says how many days have.
"""

import datetime
import pathlib
from typing import Any

from ministack.services import s3

DAYS = pathlib.Path("days-later")
_check_object_lock = s3._check_object_lock


def install() -> None:
    """Puts the supplement in place."""
    s3._check_object_lock = check_object_lock


def check_object_lock(bucket: str, key: str, headers: dict[str, str], version: str | None) -> Any:
    """The refusal of a deletion, or None."""
    if DAYS.is_file() and (retention := s3._object_retention.get((bucket, key, version))):
        now = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=int(DAYS.read_text()))
        if retention["RetainUntilDate"] <= now.isoformat():
            return None
    return _check_object_lock(bucket, key, headers, version)

"""What `plangate-install` has done, kept beside the releases, so that any machine can continue.

Administrators change documents, too. A setting is therefore written only when it has changed: an upgrade does not bring back a person who was removed.
"""

import functools
import json
from typing import Any

from . import release_bucket
from .account import Account

KEY = "journal.json"


class Journal:
    """Values by name."""

    def __init__(self, account: Account, stack: str) -> None:
        self.account, self.stack, self.bucket = account, stack, f"{stack}-code-{account.number}-{account.region}"

    @functools.cached_property
    def entries(self) -> dict[str, Any]:
        """All values. They are read when they are first needed."""
        s3 = self.account.client("s3")
        try:
            return dict(json.load(s3.get_object(Bucket=self.bucket, Key=KEY, ExpectedBucketOwner=self.account.number)["Body"]))
        except (s3.exceptions.NoSuchKey, s3.exceptions.NoSuchBucket):
            return {}

    def write(self, entries: dict[str, Any]) -> None:
        """Sets values. None removes one."""
        after = {name: value for name, value in (self.entries | entries).items() if value is not None}
        if after != self.entries:
            s3, bucket = self.account.client("s3"), self.account.code_bucket(self.stack)
            s3.put_object(Bucket=bucket, Key=KEY, Body=json.dumps(after).encode(), **release_bucket.encryption(s3, bucket))
            self.entries = after

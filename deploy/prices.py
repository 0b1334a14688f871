"""The price file of an installation, with which runs estimate what a change costs."""

import calendar
import json
import pathlib
import subprocess
import tempfile
import time
from collections.abc import Iterable
from typing import Any

from . import DeployError, calls, errors
from .account import Account, say
from .settings import Settings

KEY = "prices/current.json"
# Prices seldom change, and a download takes a minute for each region.
FRESH_SECONDS = 30 * 24 * 3600


def regions_of(account: Account, settings: Settings) -> set[str]:
    """The installation's own region, and the default regions of its workspaces."""
    named = (fields.get("default_region") for fields in (settings.workspace_defaults, *settings.workspaces.values()))
    return {account.region, *filter(None, named)} - {"none"}


def download(program: pathlib.Path | str, regions: Iterable[str]) -> tuple[bytes, dict[str, list[str]]]:
    """The file, and for each region the keys that find no price. It uses the caller's own credentials."""
    with tempfile.TemporaryDirectory() as directory:
        path, began = pathlib.Path(directory) / "prices.json", time.monotonic()
        command = [str(program), "--json", "prices", "--region", ",".join(sorted(regions)), "--output", str(path)]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        calls.note_command("prices", done, time.monotonic() - began)
        if done.returncode:
            raise DeployError(done.stderr.strip().removeprefix("error: "))
        return path.read_bytes(), json.loads(done.stdout)["without_price"]


def _stored(s3: Any, bucket: str) -> tuple[set[str], float]:
    """The regions of the stored file, and its age in seconds."""
    if not s3.list_objects_v2(Bucket=bucket, Prefix=KEY).get("Contents"):
        return set(), FRESH_SECONDS
    try:
        file = json.load(s3.get_object(Bucket=bucket, Key=KEY)["Body"])
        return set(file["regions"]), time.time() - calendar.timegm(time.strptime(file["downloaded_at"], "%Y-%m-%dT%H:%M:%SZ"))
    except (ValueError, KeyError, TypeError):
        return set(), FRESH_SECONDS


def refresh(account: Account, bucket: str, program: pathlib.Path | str, regions: set[str]) -> str | None:
    """Stores a new file, unless the stored one is fresh and has these regions. Its other regions stay. Returns why that has failed."""
    if account.partition != "aws":
        return f"the partition `{account.partition}` has no price list in US dollars"
    s3 = account.client("s3")
    try:
        stored_regions, age = _stored(s3, bucket)
        if age >= FRESH_SECONDS or not regions <= stored_regions:
            regions = regions | stored_regions
            say(f"downloading AWS's prices for {', '.join(sorted(regions))}, which takes about a minute for each region")
            s3.put_object(Bucket=bucket, Key=KEY, Body=download(program, regions)[0], ContentType="application/json")
    except DeployError as error:
        return str(error)
    except errors.AWS as error:
        return str(errors.told(error))
    return None

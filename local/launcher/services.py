"""The services of ECS.

AWS: a service without a network configuration has no such field. The emulator: returns an empty one, on which the provider crashes.
"""

from typing import Any

from ministack.services import ecs

_sanitize = ecs._sanitize


def install() -> None:
    """Puts the supplement in place."""
    ecs._sanitize = sanitize


def sanitize(record: Any) -> Any:
    """A record as a response has it."""
    if isinstance(record, dict) and record.get("networkConfiguration") == {}:
        record = record | {"networkConfiguration": None}
    return _sanitize(record)

"""The settings that no longer exist. The installer takes them out of the settings file once the previous release cannot come back."""

from collections.abc import Iterator
from typing import Any

from ..gate import RETIRED_PARAMETERS
from ..journal import Journal
from ..settings import Settings

REVIEWED_PLANS = "reviewed_plans"


def _places(settings: Settings) -> Iterator[tuple[str, dict[str, Any], str]]:
    """Each retired setting, as its path, the object that has it, and its key."""
    yield from ((f"parameters.{name}", settings.parameters, name) for name in RETIRED_PARAMETERS if name in settings.parameters)
    entries = {"workspace_defaults": settings.workspace_defaults}
    entries |= {f"workspaces.{name}": each for name, each in settings.workspaces.items()}
    entries |= {f"profiles.{name}": each for name, each in settings.profiles.items()}
    for path, entry in entries.items():
        if (entry.get("parameters") or {}).get("GateName") == "":
            yield f"{path}.parameters.GateName", entry["parameters"], "GateName"
        if REVIEWED_PLANS in (entry.get("reviewer") or {}):
            yield f"{path}.reviewer.{REVIEWED_PLANS}", entry["reviewer"], REVIEWED_PLANS


def show(settings: Settings) -> list[str]:
    """What `remove` will do."""
    return [f"- `{path}` in the settings file, because that setting no longer exists" for path, _, _ in _places(settings)]


def remove(settings: Settings, journal: Journal) -> bool:
    """Returns whether the settings had any. The journal loses them too, or their removal would count as a change to write."""
    journal.write({identity: entry | {"reviewer": {field: value for field, value in entry["reviewer"].items() if field != REVIEWED_PLANS}}
                   for identity, entry in journal.entries.items() if identity.startswith("ws-") and entry.get("reviewer")})
    places = list(_places(settings))
    for _, parent, key in places:
        del parent[key]
    return bool(places)

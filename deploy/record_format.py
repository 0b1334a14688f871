"""Which format of records a deployment lets the functions write, and which clients they expect (docs/operate/upgrade.md)."""

from typing import Any

from . import DeployError, template
from .account import agreed, say
from .release import Release

# The first release that reads each format.
READERS = {1: "0.1", 2: "0.2", 3: "0.3", 4: "0.4", 5: "0.5", 6: "0.6", 7: "0.7", 8: "0.8"}


def of_stack(parameters: dict[str, str]) -> int:
    """The format of a stack. Release 0.1 has no such parameter."""
    return int(parameters.get("RecordFormat", 1))


def _declared(release: Release) -> dict[str, Any]:
    return template.read((release.folder / "gate.yaml").read_text())["Parameters"]


def newest(release: Release) -> int:
    """The newest format that a release reads."""
    return max(map(int, _declared(release).get("RecordFormat", {}).get("AllowedValues", [1])))


def parameters(before: dict[str, str], release: Release, keep: bool) -> dict[str, str]:
    """`RecordFormat` and `OldestClient`, as far as the release has them. `before` are the parameters of the stack, if it exists."""
    # Functions of both releases run during an update, so only a deployment that keeps the release raises the format.
    raises = not before or (before.get("CodePrefix") == release.prefix and not keep)
    chosen = {
        "RecordFormat": str(newest(release) if raises else min(of_stack(before), newest(release))),
        "OldestClient": before.get("OldestClient", "0.1" if before and of_stack(before) == 1 else "0.2")}
    return {name: chosen[name] for name in chosen.keys() & _declared(release).keys()}


def require_readable(before: dict[str, str], release: Release) -> None:
    """Refuses a release that cannot read the stored records."""
    stored, readable = of_stack(before), newest(release)
    if stored > readable:
        raise DeployError(
            f"nothing was changed: the stored records have format {stored} (RecordFormat), which release {READERS[readable]} cannot read, so listing runs "
            "would fail. You cannot downgrade to that release: deploy a release that reads this format (docs/operate/upgrade.md#go-back)")


def way_back(old: int, new: int) -> str:
    """What raising the format does."""
    *others, last = (name for number, name in READERS.items() if old <= number < new)
    names = f"{', '.join(others)} and {last}" if others else last
    return f"prevents a downgrade to release {names}"


def offer(old: int, new: int) -> str:
    """What a person has to know before the format is raised."""
    return (f"Upgrading the stored records to format {new} enables the remaining features of this release, and {way_back(old, new)} "
            "(docs/operate/upgrade.md#record-formats).")


def is_raise_wanted(before: dict[str, str], release: Release) -> bool:
    """Asks if this deployment would raise the format. That cannot be undone, so the consent to other changes does not cover it."""
    old, new = of_stack(before), of_stack(parameters(before, release, keep=False))
    if new <= old:
        return False
    say(offer(old, new))
    return bool(agreed("Upgrade the record format?", "yes"))


def closes(before: dict[str, str], after: dict[str, str]) -> str | None:
    """The warning for an update that raises the format."""
    old, new = of_stack(before), of_stack(after)
    if not before or new <= old:
        return None
    return f"this raises RecordFormat from {old} to {new}, and {way_back(old, new)}. `make deploy KEEP_FORMAT=1` keeps the current format."


def next_steps(after: dict[str, str], release: Release) -> list[str]:
    """What is left of an upgrade."""
    steps, now, last = [], of_stack(after), newest(release)
    if now < last:
        steps.append(f"once you have decided to keep this release, run `make deploy` again: that enables the features of record format {last}, and "
                     f"{way_back(now, last)} (docs/operate/upgrade.md#record-formats)")
    if after.get("OldestClient") == "0.1":
        steps.append('when nobody uses the CLI of release 0.1 any more, add "OldestClient": "0.2" to `parameters` '
                     "in the settings file and deploy again, which ends support for that CLI (docs/operate/upgrade.md#command-lines-and-pipelines)")
    return steps

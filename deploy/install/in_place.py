"""What the installer says about workspaces that keep their states in the team's own backend."""

from typing import Any

from .. import kept_states
from ..kept_states import GUIDE


def preview(backend: dict[str, Any] | None, is_new: bool) -> list[str]:
    """The lines for a `backend` that begins, changes or ends. Equal lines of several workspaces are shown once."""
    if not backend:
        return ["  ~ the state is no longer kept in your backend: plangate can apply once you have copied it"]

    locks = [name for name, is_taken in (("a lock file", backend.get("use_lockfile")), ("the lock in DynamoDB", backend.get("dynamodb_table"))) if is_taken]
    lock = f"  applies take {' and '.join(locks)}" if locks else "  applies take a lock file, and your own runs take no lock: add `use_lockfile = true` to them"
    lines = [f"  ~ applies write s3://{kept_states.path(backend)}", lock]
    if is_new:
        lines += ["  stop the applies of your old tool",
                  "  not protected: whoever can use your bucket reads the state's secrets, and can apply without a review. plangate only notices a write "
                  f"afterwards ({GUIDE}#what-is-not-protected)"]
    return lines


def reader_note(names: list[str]) -> str:
    """The line for a workspace whose roles get to read the states of these others."""
    return f"  its plans and applies can read the whole state of {', '.join(names)}, to get the outputs after a write from outside"

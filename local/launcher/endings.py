"""How the thread of an execution ends once the execution has been stopped."""

from typing import Any


class ExecutionEnded(SystemExit):
    """Leaves the thread of an execution that has been stopped: no Catch and no Retry applies."""


def leave_if_ended(attempt: Any) -> None:
    """Leaves the thread if the execution has been stopped meanwhile."""
    if attempt.execution["status"] != "RUNNING":
        raise ExecutionEnded

"""What a check can find."""

import dataclasses

SCHEMA = "plangate.prove.v1"
HELD, NOT_HELD, NOT_TRIED = "held", "not held", "not tried"


class NotHeld(Exception):
    """There is evidence against the assumption."""


class NotTried(Exception):
    """The account cannot answer."""


@dataclasses.dataclass(frozen=True)
class Result:
    """The answer for one assumption. `detail` is the evidence, the error, or why it was not tried."""

    name: str
    outcome: str
    detail: str
    seconds: int = 0
    advice: str = ""

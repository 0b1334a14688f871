"""Reads of comments that are one write behind, as those of GitHub and GitLab can be."""

import contextlib
import copy
from collections.abc import Iterable, Iterator
from typing import Literal, Protocol

# Each lags on its own, so that reading a list does not make the next read of one comment current.
Read = Literal["list", "one", "graphql"]
READS: tuple[Read, ...] = ("list", "one", "graphql")


class Written(Protocol):
    """A comment or a note."""

    id: int
    versions: list[str]


class LateReads[Comment: Written]:
    """Keeps the state before a write until each kind of read has returned it once."""

    def __init__(self) -> None:
        self._is_on = False
        self._before: dict[tuple[Read, int], Comment | None] = {}

    @contextlib.contextmanager
    def on(self) -> Iterator[None]:
        """Within this block, the first read of each kind after a write returns the state before it."""
        self._is_on = True
        try:
            yield
        finally:
            self._is_on = False
            self._before.clear()

    def created(self, comment: Comment) -> None:
        """Notes a new comment."""
        self._keep(comment.id, None)

    def before_edit(self, comment: Comment) -> None:
        """Notes a comment that is about to change."""
        before = copy.copy(comment)
        before.versions = list(comment.versions)
        self._keep(comment.id, before)

    def read(self, kind: Read, comment: Comment) -> Comment | None:
        """What a read returns. None if the comment does not seem to exist yet."""
        return self._before.pop((kind, comment.id), comment)

    def listed(self, comments: Iterable[Comment]) -> list[Comment]:
        """What a list has of these comments."""
        return [seen for comment in comments if (seen := self.read("list", comment))]

    def _keep(self, number: int, before: Comment | None) -> None:
        if self._is_on:
            self._before.update({(kind, number): before for kind in READS})

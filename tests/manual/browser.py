"""Reads the pages that `make up` has in place of GitHub and Slack, and sends their forms."""

import urllib.parse
import urllib.request

from local.stack import PATIENCE, StackError, next_second, wait_for


def fetch(address: str, **form: str) -> str:
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with direct.open(address, urllib.parse.urlencode(form).encode() if form else None, PATIENCE) as answer:
        return answer.read().decode()


def showing(address: str, part: str) -> str:
    """The text at an address, once it has this part."""
    try:
        return wait_for(lambda: part in (text := fetch(address)) and text, PATIENCE, f"`{part}` in {address}", pause=0.2)
    except StackError as error:
        raise AssertionError(f"{error}. It has:\n{fetch(address)}") from None


def review_and_merge(page: str) -> None:
    next_second()
    fetch(page, action="review", person="bob")
    fetch(page, action="merge", person="alice")

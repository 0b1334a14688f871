"""Calls of Slack's Web API, judged by Slack's own SDK."""

import copy
import inspect
from typing import Any

from slack_sdk import WebClient
from slack_sdk.errors import SlackObjectFormationError
from slack_sdk.models.blocks import Block, RichTextElementParts
from slack_sdk.models.views import View

from local.traffic import SlackCall

PARTS = {part.type: part for part in vars(RichTextElementParts).values() if hasattr(part, "type")}


def of_call(call: SlackCall) -> list[str]:
    """What is wrong with the arguments, the blocks or the view."""
    method = getattr(WebClient, call.method.replace(".", "_"), None)
    if method is None:
        return [f"{call.method}: no such method"]
    known = inspect.signature(method).parameters
    found = [f"no argument `{name}`" for name in call.arguments if name not in known]
    found += [f"`{name}` is missing" for name, each in known.items()
              if each.kind == each.KEYWORD_ONLY and each.default is each.empty and name not in call.arguments]
    view = call.arguments.get("view")
    if view:
        found += _rebuilt(view, lambda value: View(**value))
    for block in (view or call.arguments).get("blocks", []):
        found += _rebuilt(block, Block.parse)
        # The SDK has classes for the parts of a rich text, but does not read into them.
        elements = block.get("elements", []) if block.get("type") == "rich_text" else []
        for part in (part for element in elements for part in element.get("elements", [])):
            found += _rebuilt(part, _part)
    return [f"{call.method}: {each}" for each in found]


def _part(value: dict[str, Any]) -> Any:
    kind = PARTS.get(value.pop("type", None))
    return kind and kind(**value)


def _rebuilt(value: dict[str, Any], read: Any) -> list[str]:
    """The SDK refuses what exceeds a limit, and drops what it does not know. So a right value comes back as it was."""
    try:
        model = read(copy.deepcopy(value))
        rebuilt = model and model.to_dict()
    except (SlackObjectFormationError, TypeError) as error:
        return [f"{value.get('type')}: {error}"]
    return [] if rebuilt == value else [f"the SDK reads {value!s:.500} as {rebuilt!s:.500}"]

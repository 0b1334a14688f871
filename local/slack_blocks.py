"""Draws the blocks of a message as a page, in the way in which Slack lays them out."""

import datetime
import html
import re
from typing import Any

STYLE = """
body { font: 15px/1.46 system-ui, sans-serif; color: #1d1c1d; max-width: 640px; margin: 1em auto; padding: 0 1em }
.message { border-bottom: 1px solid #ddd; padding: 0 0 1em }
.dialog { border: 1px solid #bbb; border-radius: 8px; padding: 0 1em 1em }
.dialog label { display: block; overflow-wrap: anywhere }
.error { color: #e01e5a }
.header { font-size: 18px; font-weight: 800; margin: .6em 0 .4em }
.fields { display: grid; grid-template-columns: 1fr 1fr; gap: .4em 1em }
.field, .section { white-space: pre-wrap; overflow-wrap: anywhere; margin: .4em 0 }
pre { background: #f8f8f8; border: 1px solid #ddd; border-radius: 4px; padding: 8px; font-size: 12px; white-space: pre-wrap; overflow-wrap: anywhere }
.context { color: #616061; font-size: 12px; overflow-wrap: anywhere }
button { font: inherit; font-weight: 700; border: 1px solid #bbb; border-radius: 4px; padding: .3em .8em; background: #fff }
button.primary { background: #007a5a; color: #fff; border-color: #007a5a }
button.danger { background: #e01e5a; color: #fff; border-color: #e01e5a }
"""


def _part(part: dict[str, Any]) -> str:
    """A part of a rich text."""
    if part["type"] == "date":
        moment = datetime.datetime.fromtimestamp(part["timestamp"], datetime.UTC)
        return moment.strftime("%b %-d at %H:%M")
    if part["type"] == "link":
        return f'<a href="{html.escape(part["url"], quote=True)}">{html.escape(part["text"])}</a>'
    text = html.escape(part["text"])
    if part.get("style", {}).get("code"):
        text = f"<code>{text}</code>"
    return f"<b>{text}</b>" if part.get("style", {}).get("bold") else text


def _element(element: dict[str, Any]) -> str:
    """An element of a rich text."""
    inside = "".join(_part(part) for part in element["elements"])
    return f"<pre>{inside}</pre>" if element["type"] == "rich_text_preformatted" else f"<div class=section>{inside}</div>"


def drawn(block: dict[str, Any]) -> str:
    """A block as HTML, unless it has buttons."""
    def text(value: dict[str, Any]) -> str:
        return html.escape(value["text"])

    match block["type"]:
        case "header":
            return f"<div class=header>{text(block['text'])}</div>"
        case "section" if "fields" in block:
            return "<div class=fields>" + "".join(f"<div class=field>{text(each)}</div>" for each in block["fields"]) + "</div>"
        case "section":
            return f"<div class=section>{text(block['text'])}</div>"
        case "context":
            return "<div class=context>" + " ".join(text(each) for each in block["elements"]) + "</div>"
        case "rich_text":
            return "".join(_element(element) for element in block["elements"])
        case _:
            return ""


def message(blocks: list[dict[str, Any]]) -> str:
    """A message as HTML."""
    return "".join(drawn(block) for block in blocks)


def dialog(view: dict[str, Any], entered: dict[str, list[str]] | None, errors: dict[str, str]) -> str:
    """A modal as HTML, with the fields of a form. After a refusal, they keep what was `entered`, and have the `errors`."""
    def field(block: dict[str, Any]) -> str:
        element, name = block["element"], block["block_id"]
        values = entered[name] if entered else [option["text"]["text"] for option in element.get("initial_options", [])]
        if element["type"] == "plain_text_input":
            return f'<input name={name} value="{html.escape("".join(values))}"{"" if block.get("optional") else " required"}>'
        labels = (option["text"]["text"] for option in element["options"])
        return "".join(f'<label><input type=checkbox name={name} value="{html.escape(label)}"{" checked" * (label in values)}> {html.escape(label)}</label>'
                       for label in labels)

    def part(block: dict[str, Any]) -> str:
        if block["type"] != "input":
            return drawn(block)
        hint, error = block.get("hint", {}).get("text", ""), errors.get(block["block_id"], "")
        return (f"<p><b>{html.escape(block['label']['text'])}</b></p>{field(block)}"
                f"<p class=context>{html.escape(hint)}</p><p class=error>{html.escape(error)}</p>")

    return f"<div class=header>{html.escape(view['title']['text'])}</div>" + "".join(part(block) for block in view["blocks"])


def buttons(blocks: list[dict[str, Any]]) -> str:
    """The buttons of a message as HTML, without effect."""
    row = (button for block in blocks if block["type"] == "actions" for button in block["elements"])
    return " ".join(f"<button class='{button.get('style', '')}'>{html.escape(button['text']['text'])}</button>" for button in row)


def earlier_versions(versions: list[dict[str, Any]]) -> str:
    """What a message has shown before, folded. Slack does not offer that, but its readers have seen it."""
    shown = "".join(f"<div class=message>{message(version['blocks'])}</div>" for version in reversed(versions[:-1]))
    return shown and f"<details><summary class=context>Earlier versions</summary>{shown}</details>"


def plain(blocks: list[dict[str, Any]]) -> str:
    """A message as text, with its buttons in brackets."""
    def text(block: dict[str, Any]) -> str:
        if block["type"] == "actions":
            return " ".join(f"[{button['text']['text']}]" for button in block["elements"])
        return html.unescape(re.sub(r"<[^>]+>", "", re.sub(r"</(div|pre)>", "\n", drawn(block)))).strip("\n")
    return "".join(f"{text(block)}\n\n" for block in blocks)

"""The notation in which a label changes a formatted configuration. README.md has examples."""

import re


def edited(text: str, edit: str) -> str:
    if " -> " in edit:
        old, new = edit.split(" -> ")
        if text.count(old) != 1:
            raise ValueError(f"`{old}` occurs {text.count(old)} times")
        return text.replace(old, new.replace("; ", "\n"))
    address, _, changes = edit.partition(" ")
    if "." not in address:
        return text + edit.replace("; ", "\n") + "\n"
    kind, name = address.removeprefix("-").split(".")
    block, = re.findall(rf'^(?:\w+ "{kind}"|{kind}) "{name}" {{\n.*?^(?=}})', text, re.M | re.S)
    if address.startswith("-"):
        return text.replace(block + "}\n", "")
    new = block
    for change in changes.split("; "):
        key = change.split()[0].removeprefix("-")
        line = "" if change.startswith("-") else f"  {change}\n"
        old = re.search(rf"^( +){key} +(=.*|{{\n(.*\n)*?\1}})\n", new, re.M)
        new = new[:old.start()] + line + new[old.end():] if old else new + line
    return text.replace(block, new)

"""Compares the text of the engine's `show` with that of `plangate show`, by names and values and not by layout."""

import collections
import json
import re

OUTPUTS = "outputs"
VALUE = re.compile(r'"(?:[^"\\]|\\.)*"|\((?:known after apply|sensitive value)|(?<![\w.])(?:-?\d+(?:\.\d+)?|true|false)\b')
ACTION = re.compile(r" (?:will|must) be (\w+)")
# A row of the summary says what happens to a resource too, but has no values below it. A further row of the same kind has no label.
FINDING = re.compile(r" *(critical|high|medium|low|note|not checked)  | {12}", re.I)
OUR_WORDS = {"replaced": "destroyed and created again|replaced by a new revision"}


def engine_changes(text):
    """By resource: its action, and (sign, attribute, value) for each value that comes or goes.

    The engine prints a changed set by removing and adding its untouched elements too, so these cancel out. An empty text is as good as no value.
    """
    found, counts, names = {}, collections.Counter(), {}
    for line in text.splitlines():
        if line.startswith("  # ") and (action := ACTION.search(line)):
            found[line[4:action.start()]] = action[1], (counts := collections.Counter())
        elif line == "Changes to Outputs:":
            found[OUTPUTS] = OUTPUTS, (counts := collections.Counter())
        elif change := re.fullmatch(r'( +)([-+~]) (?!resource "|data ")(?:"?([^\s"]+)"? +(?:= |(?=[{(])))?(.*)', line):
            indent, sign, name, rest = change.groups()
            # An element of a list has the name of the list.
            names[len(indent)] = name = name or names.get(len(indent) - 4)
            before, _, after = ("", "", rest) if sign == "+" else rest.partition(" -> ")
            counts.subtract((name, value) for value in VALUE.findall(before))
            counts.update((name, value) for value in VALUE.findall(after))
    return {address: (action, [("+" if count > 0 else "-", name, value) for (name, value), count in counts.items() if count and value != '""'])
            for address, (action, counts) in found.items()}


def our_blocks(text):
    """The lines of each resource or group of resources, and of the outputs: a heading and what is indented below it."""
    blocks, depth = [], None
    # A long comment continues in the next line.
    for line in filter(str.strip, re.sub(r"\n +#   ", " ", text).splitlines()):
        indent = len(line) - len(line.lstrip())
        if (ACTION.search(line) and not FINDING.match(line)) or line.lower().startswith("changes to outputs"):
            blocks.append([line])
            depth = indent
        elif depth is not None and indent > depth:
            blocks[-1].append(line)
        else:
            depth = None
    return blocks


def _names(line, address):
    """Whether a line begins with the address, or with a range such as `aws_subnet.public[0 to 1]` that has it."""
    line = line.lstrip(" +-~/<=")
    if span := re.match(r"(\S+)\[(\d+) to (\d+)\]", line):
        return address in [f"{span[1]}[{index}]" for index in range(int(span[2]), int(span[3]) + 1)]
    return re.match(rf"{re.escape(address)}(?![\w\[.])", line) is not None


def _values(text):
    """The values of a text, and those of JSON documents that it has as strings: the engine unfolds them at any depth."""
    values = VALUE.findall(text)
    return values + [inner for value in values if value.startswith('"{') for inner in _values(json.loads(value))]


def _shows(block, sign, name, value):
    """Whether the value is on the right side of a change, with its name in the same line or at the head of its list."""
    # A policy that is unknown to the engine is rendered: marked as expected, or with a placeholder for each unknown part.
    rendered = rf"[+~] {re.escape(name)} +=(?: \(expected\)\n|.*\n.*JSON \{{\n(?: {{10}}.*\n)*? {{10}}.*\(known after apply)"
    if sign == "+" and value == "(known after apply" and re.search(rendered, "\n".join(block)):
        return True

    named = False
    for line in map(str.strip, block):
        if line.startswith("# "):
            unknown = line.partition("known after apply: ")[2]
            if sign == "+" and value == "(known after apply" and re.search(rf"(?<!\w){re.escape(name)}(?!\w)", unknown):
                return True
            continue
        has_name = re.search(rf"(?<!\w){re.escape(name)}(?!\w)", line) is not None
        named = has_name or (named and not re.search("[=:]", VALUE.sub("", line)))
        before, arrow, after = re.sub(r"(?<=\w)\[\d+\]", "", line).partition(" -> ")
        has_sign = line.startswith(sign) or (sign == "-" and line.endswith("(of the old object)"))
        if named and (arrow or has_sign) and value in _values(after if arrow and sign == "+" else before):
            return True
    return False


def missing(theirs, ours):
    """The changes of the engine's text that ours lacks."""
    changes, blocks, lacking = engine_changes(theirs), our_blocks(ours), []
    counted = re.search(r"Plan: (\d+) to add, (\d+) to change, (\d+) to destroy", theirs)
    weights = {"replaced": 2, "read": 0, OUTPUTS: 0}
    assert sum(weights.get(action, 1) for action, _ in changes.values()) == sum(map(int, counted.groups())), f"not understood:\n{theirs}"
    for address, (action, values) in changes.items():
        words = OUR_WORDS.get(action, action)
        alike = [block for block in blocks if re.search(words, block[0].lower())]
        block = next((block for block in alike if address == OUTPUTS or any(_names(line, address) for line in block)), None)
        if block is None:
            lacking.append(f"{address}: {action}")
        else:
            lacking += [f"{address}: {sign} {name} = {value}" for sign, name, value in values if not _shows(block, sign, name, value)]
    return lacking

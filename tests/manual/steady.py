"""Replaces what differs between two plays of a story, such as ids and times, by values of the same form that are always the same."""

import datetime
import hashlib
import re
import uuid

HEX, BASE32 = "0123456789abcdef", "0123456789abcdefghjkmnpqrstvwxyz"
# The moment at which every story takes place.
NOW = datetime.datetime(2026, 12, 1, 9, 41, 7)
# No story takes half as long, so a time is either now or a deadline.
STEP = datetime.timedelta(minutes=15)
STATUS = r"\d\d:\d\d:\d\d  [a-z_]+\b.*\n"


class Steady:
    """The replacements of one story. An id gets the same replacement in all its texts, also where it is shortened."""

    def __init__(self, story: str) -> None:
        self.story = story
        self.seen: dict[str, list[str]] = {}

    def __call__(self, text: str) -> str:
        for step in (self.ids, addresses, times, ages, engine):
            text = step(text)
        return text

    def ids(self, text: str) -> str:
        # The id of a run or a change begins with its time, which tells it from a digest.
        text = re.sub(rf"\b01[g-z]([{BASE32}]{{23}}|[{BASE32}]{{9}})\b", lambda found: "01m8" + self.drawn("id", found[0], BASE32)[4:], text)
        text = re.sub(rf"(?<=\bws-)[{BASE32}]{{16}}\b", lambda found: self.drawn("workspace", found[0], BASE32), text)
        text = re.sub(r"\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b", lambda found: str(uuid.UUID(self.drawn("uuid", found[0], HEX)[:32])), text)
        # Without a letter, it is a commit only where the text says so: an account's number has to stay.
        digest = r"(?<![\w-])(?!01m8)(?=\d*[a-f])[0-9a-f]{7,64}(?![\w-]|\.execute-api)|(?:(?<=commit )|(?<=sha256:)|(?<=`))\d{7,8}\b|(?<=sha256:)\d{12}\b"
        return re.sub(digest, lambda found: self.drawn("digest", found[0], HEX), text)

    def drawn(self, kind: str, value: str, alphabet: str) -> str:
        """A value of the same length, which depends only on how many of its kind the story has shown before."""
        seen = self.seen.setdefault(kind, [])
        number = next((number for number, other in enumerate(seen) if other.startswith(value) or value.startswith(other)), len(seen))
        if number == len(seen):
            seen.append(value)
        return "".join(alphabet[byte % len(alphabet)] for byte in hashlib.sha512(f"{self.story} {kind} {number}".encode()).digest()[:len(value)])


def addresses(text: str) -> str:
    text = re.sub(r"//\w+\.execute-api\.localhost:\d+", "//3cb1fdf0.execute-api.localhost:42471", text)
    ports: dict[str, int] = {}
    return re.sub(r"(?<=127\.0\.0\.1:)\d+", lambda found: str(ports.setdefault(found[0], 39953 + 1204 * len(ports))), text)


def times(text: str) -> str:
    def moved(found: re.Match[str]) -> str:
        form = f"%Y-%m-%d{found[1]}%H:%M" + (":%S" if found[2] else "")
        ahead = datetime.datetime.strptime(found[0], form) - datetime.datetime.now(datetime.UTC).replace(tzinfo=None)
        return (NOW + round(ahead / STEP) * STEP).strftime(form)

    text = re.sub(r"\b\d{4}-\d\d-\d\d([ T])\d\d:\d\d(:\d\d)?", moved, text)
    # `--watch` prints the statuses that it happens to see. Only the last one is certain.
    text = re.sub(rf"^(?:{STATUS})*({STATUS})", lambda found: f"{NOW:%H:%M:%S}{found[1][8:]}", text, flags=re.M)
    text = re.sub(r"\b(in|for) 5\d min(?: \d+ s)?", r"\1 1 h", text)
    text = re.sub(r"\b(in|for) (?:23 h|1 d)\b", r"\1 24 h", text)
    return re.sub(r"\b(?:\d+ min )?\d+ (?:s|min) ago", "5 s ago", text)


def ages(text: str) -> str:
    """Sets the column AGE of tables, whose width follows its values."""
    def table(found: re.Match[str]) -> str:
        head, *rows = found[0].splitlines()
        begin, end = re.search(r"\bAGE +", head).span()
        return "".join(f"{line[:begin]}{age}  {line[end:]}\n" for line, age in [(head, "AGE"), *((row, "5 s") for row in rows)])
    return re.sub(r"^.*  AGE  .*\n(?:.*  \d+ (?:s|min)\b.*\n)+", table, text, flags=re.M)


def engine(text: str) -> str:
    return re.sub(r"\b(?:opentofu|terraform) \d+\.\d+\.\d+", "opentofu 1.11.5", text)

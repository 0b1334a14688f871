"""Compares the catalog with the schemas of providers. Each problem starts with its file and line."""

import fnmatch
import functools
import re
from collections.abc import Iterator
from typing import Any

from tests.catalog import Catalog, Json, Word

# The schema of each resource type.
Schemas = dict[str, Json]
# The engine prints no schema for these unless the configuration has one.
BUILT_IN_TYPES = {"terraform_data", "local_*"}
# What a template of `results` inserts besides attributes.
PLACEHOLDERS = {"account", "dns_suffix", "generated", "partition", "region"}


def paths_of_type(kind: Any, path: str) -> Iterator[str]:
    if isinstance(kind, list) and kind[0] == "object":
        for name, inner in kind[1].items():
            yield f"{path}.{name}"
            yield from paths_of_type(inner, f"{path}.{name}")
    elif isinstance(kind, list):
        yield from paths_of_type(kind[1], path)


def paths_of_block(block: Json, path: str = "") -> Iterator[str]:
    """Each path begins with a dot."""
    for name, attribute in block.get("attributes", {}).items():
        yield f"{path}.{name}"
        yield from paths_of_type(attribute.get("type"), f"{path}.{name}")
        yield from paths_of_block(attribute.get("nested_type", {}), f"{path}.{name}")
    for name, inner in block.get("block_types", {}).items():
        yield f"{path}.{name}"
        yield from paths_of_block(inner["block"], f"{path}.{name}")


def from_top(words: list[Word]) -> Iterator[tuple[Word, str]]:
    return ((word, f".{word}") for word in words)


def inserted(text: Word) -> Iterator[tuple[Word, str]]:
    return ((text, f".{path}") for paths in re.findall("{(.+?)}", text) for path in paths.split(","))


def paths_of_rule(rule: Json) -> Iterator[tuple[Word, str]]:
    """The patterns of a harm, a sentence, an owner or a case of a deletion, each with the scalar that has it. `keys` are in no schema."""
    yield from ((path, path) for path in rule.get("paths", []))
    yield from from_top([*rule.get("if", {}), *([rule["attribute"]] if "attribute" in rule else [])])
    yield from from_top([word for field in ("described_by", "part_of", "variants", "edits", "if_replaced", "reaches_existing_by")
     for word in rule.get(field, [])])
    if "text" in rule:
        yield from inserted(rule["text"])
    if isinstance(rule.get("change"), dict) and "keys" not in rule:
        yield from ((key, key) for key in rule["change"].get("loses", []))


def paths_of_entry(entry: Json) -> Iterator[tuple[Word, str]]:
    name, access, deletion = (entry.get(field, {}) for field in ("name", "access_rules", "deletion"))
    yield from from_top([*name.get("attributes", []), *name.get("overwrites_if", {}), *entry.get("unset", [])])
    yield from from_top([*access.get("targets", []), *access.get("attributes", {}), *access.get("harmless", [])])
    yield from from_top([word for attribute, others in entry.get("unset_with", {}).items() for word in (attribute, *others)])
    yield from from_top([word for word in (entry.get("id_repeats"), deletion.get("skipped_by")) if word])
    yield from from_top([*entry.get("results", {}), *entry.get("results_if", {}), *([deletion["revision_of"]] if "revision_of" in deletion else [])])
    yield from from_top([*entry.get("readings", []), *(word for group in entry.get("unsent", []) for words in group.values() for word in words)])
    kept = entry.get("routine_replacement", {}).get("keeps")
    yield from from_top([*entry.get("sends", {}).get("to", []), *([kept] if kept else [])])
    for template in entry.get("results", {}).values():
        yield from ((template, f".{name}") for name in re.findall(r"(\w+)\??}", template) if name not in PLACEHOLDERS)
    rules = [*entry.get("harms", []), *entry.get("access_sentences", []), *deletion.get("fails", []), *deletion.get("remains", [])]
    for rule in [*rules, entry.get("policy_size", {}), entry.get("setting_of", {})]:
        yield from paths_of_rule(rule)


def paths_in(term: str) -> Iterator[str]:
    for factor in re.split(" [*-] ", term):
        if not re.fullmatch(r"-?[\d.]+", factor):
            yield re.sub(r"^\w+\((.*)\)$", r"\1", factor)


def operands(test: Any) -> Iterator[Word]:
    """The terms that a test compares with."""
    for name, operand in test.items() if isinstance(test, dict) else ():
        if name in ("above", "below", "among", "starts", "ends", "other_version", "other_major", "older_version", "written"):
            yield operand
        elif name in ("not", "none", "all", "any"):
            yield from (term for inner in (operand if isinstance(operand, list) else [operand]) for term in operands(inner))


def paths_of_breakage(kind: str, rule: Json) -> Iterator[tuple[str, Word, str]]:
    """What a need, a constraint or a reference reads, each with its type. A path can lead through other resources."""
    clauses = [clause for field in ("if", "was", "unless") for clause in rule.get(field, {}).items()]
    terms = [*(word for term, test in clauses for word in (term, *operands(test))), *rule.get("ports", [])]
    terms += [*rule.get("with", []), *(rule[field] for field in ("to", "role", "source", "groups", "who", "fits", "region") if field in rule)]
    start = f"{rule['each']}." if "each" in rule else ""
    for word in terms:
        for first, *hops in ((path[1:] if path.startswith(".") else start + path).split(">") for path in paths_in(word)):
            yield kind, word, f".{first}"
            yield from ((other, word, f".{path or 'id'}") for other, _, path in (hop.partition(".") for hop in hops))


class Judge:
    """Judges the types of the providers that `schemas` has."""

    def __init__(self, schemas: Schemas) -> None:
        self.paths = {kind: set(paths_of_block(schema["block"])) for kind, schema in schemas.items()}
        self.providers = {kind.partition("_")[0] for kind in schemas}
        self.by_last_name = functools.cache(self.index)

    def index(self, kinds: tuple[str, ...]) -> dict[str, set[str]]:
        paths: dict[str, set[str]] = {}
        for path in (path for kind in kinds for path in self.paths[kind]):
            paths.setdefault(path.rpartition(".")[2], set()).add(path)
        return paths

    def has(self, kinds: tuple[str, ...], pattern: str) -> bool:
        paths, last = self.by_last_name(kinds), pattern.rpartition(".")[2]
        names = fnmatch.filter(paths, last) if "*" in last else [last]
        whole = re.compile(("" if pattern.startswith(".") else r".*\.") + re.escape(pattern).replace(r"\*", "[^.]*"))
        return any(whole.fullmatch(path) for name in names for path in paths.get(name, ()))

    def check_paths(self, uses: list[tuple[tuple[str, ...], Word, str]], marked: list[Word]) -> Iterator[str]:
        missing = [(word, pattern.removeprefix(".")) for kinds, word, pattern in uses if not self.has(kinds, pattern)]
        yield from (f"{word.place}: there is no attribute {path}" for word, path in missing if path not in marked)
        yield from (f"{word.place}: {word} exists or is not used, so it needs no mark" for word in marked if word not in {path for _, path in missing})

    def described_part(self, kind: str, path: str) -> str:
        """A path can go on inside a map or a JSON text, which the schema does not describe."""
        starts = (path[:dot.start()] for dot in re.finditer(r"\.", path))
        is_value = (start for start in starts if start in self.paths[kind] and not any(other.startswith(f"{start}.") for other in self.paths[kind]))
        return next(is_value, path)

    def check_entry(self, kind: Word, entry: Json) -> Iterator[str]:
        if "not_in_schema" in entry and kind in self.paths:
            yield f"{kind.place}: the schema has {kind}: remove `not_in_schema`"
        if kind not in self.paths:
            yield from [] if "not_in_schema" in entry else [f"{kind.place}: there is no type {kind}"]
            return
        for alias in entry.get("aliases", []):
            if self.paths.get(alias) != self.paths[kind]:
                yield f"{alias.place}: there is no type {alias} with the attributes of {kind}"
        if (owner := entry.get("setting_of", {}).get("type")) and owner not in self.paths:
            yield f"{owner.place}: there is no type {owner}"
        read = [use for rule in [*entry.get("needs", []), *entry.get("constraints", []), *entry.get("refers", [])] for use in paths_of_breakage(kind, rule)]
        yield from (f"{word.place}: there is no type {other}" for other, word, _ in read if other not in self.paths)
        uses = [((other,), word, self.described_part(other, path)) for other, word, path in read if other in self.paths]
        yield from self.check_paths([*uses, *(((kind,), *use) for use in paths_of_entry(entry))], entry.get("former_attributes", []))

    def check_shared(self, provider: str, shared: Json) -> Iterator[str]:
        own = tuple(kind for kind in self.paths if provider in ("", kind.partition("_")[0]))
        uses = [(own, *use) for use in paths_of_entry({"access_rules": shared.get("access_rules", {})})]
        for rule in (rule for field in ("owners", "summaries", "access_sentences", "harms") for rule in shared.get(field, [])):
            matched = {pattern: fnmatch.filter(own, pattern) for pattern in rule.get("types", [])}
            unmatched = [pattern for pattern, kinds in matched.items() if not kinds and pattern not in BUILT_IN_TYPES]
            yield from (f"{pattern.place}: no type matches {pattern}" for pattern in unmatched)
            kinds = tuple(kind for kinds in matched.values() for kind in kinds) if matched else own
            for word, path in paths_of_rule(rule):
                is_read_by_term = len(kinds) == 1 and word in rule.get("described_by", [])
                uses.append((kinds, word, self.described_part(kinds[0], path) if is_read_by_term else path))
        yield from self.check_paths(uses, shared.get("former_attributes", []) + shared.get("foreign_attributes", []))

    def problems(self, catalog: Catalog) -> list[str]:
        entries = [(kind, entry) for kind, entry in catalog.types.items() if kind.partition("_")[0] in self.providers]
        found = [problem for kind, entry in entries for problem in self.check_entry(kind, entry)]
        return found + [problem for name, shared in catalog.shared.items() if name in {"", *self.providers} for problem in self.check_shared(name, shared)]

    def without_class(self, catalog: Catalog, provider: str) -> list[str]:
        known = {name for kind, entry in catalog.types.items() if "access" in entry for name in (kind, *entry.get("aliases", []))}
        return sorted(kind for kind in self.paths if kind.startswith(f"{provider}_") and kind not in known)

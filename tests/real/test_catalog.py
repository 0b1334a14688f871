"""The schemas of the pinned providers judge shared/core/catalog. `make test-catalog` runs only this file."""

import json
import os
import pathlib
import re
from collections.abc import Iterator

import pytest
import yaml

from local.tools import CATALOG_MIRROR, CATALOG_PROVIDERS, PROVIDERS, source_of
from tests import catalog, catalog_costs, catalog_secrets
from tests.catalog import Catalog, Json
from tests.catalog_schemas import Judge, Schemas
from tests.real.newcomer import engine

# conda-forge has only old versions of the first three. The others have an entry or two, and `terraform` is built in.
NOT_JUDGED = {"cloudflare", "datadog", "github", "kubectl", "local", "terraform"}
PROTECTION = re.compile(r"(delet|terminat)[a-z]*_protect|disable_api_(termination|stop)")
NO_PROTECTION = {
    "aws_ecs_capacity_provider": "protects the instances of a group when it scales in",
    "aws_launch_template": "protects the instances that are launched from it",
    "aws_quicksight_account_settings": "protects the subscription, and its own deletion calls nothing",
    "aws_spot_instance_request": "a Spot Instance cannot be protected"}


@pytest.fixture(scope="module")
def providers(tmp_path_factory: pytest.TempPathFactory) -> list[Json]:
    mirror = os.environ.get("PLANGATE_PROVIDER_MIRROR") or pytest.skip("PLANGATE_PROVIDER_MIRROR is not set: use `make test-catalog`")
    pins = {name: PROVIDERS[name] for name in ("aws", "random", "time", "tls")} | CATALOG_PROVIDERS
    required = {name: {"source": source_of(name), "version": version} for name, (version, _, _) in pins.items()}
    directory = tmp_path_factory.mktemp("schemas")
    (directory / "main.tf.json").write_text(json.dumps({"terraform": {"required_providers": required}}))

    engine(directory, "init", f"-plugin-dir={pathlib.Path(mirror).resolve()}", f"-plugin-dir={CATALOG_MIRROR}")
    return list(json.loads(engine(directory, "providers", "schema", "-json"))["provider_schemas"].values())


@pytest.fixture(scope="module")
def schemas(providers: list[Json]) -> Schemas:
    return {kind: schema for provider in providers for kind, schema in provider["resource_schemas"].items()}


@pytest.fixture(scope="module")
def judge(schemas: Schemas) -> Judge:
    return Judge(schemas)


@pytest.fixture(scope="module")
def known() -> Catalog:
    return catalog.read()


def test_every_type_and_attribute_exists(judge: Judge, known: Catalog) -> None:
    problems = judge.problems(known)
    assert not problems, "\n".join(["", *problems])


def test_every_attribute_of_a_price_rule_exists(judge: Judge) -> None:
    missing = {(kind, path) for kind, path in catalog_costs.attributes() if path not in judge.paths[kind]}
    # The blocks that are priced like a volume call them so.
    assert missing == {("aws_ebs_volume", ".volume_size"), ("aws_ebs_volume", ".volume_type")}


def test_no_other_provider_goes_unjudged(judge: Judge, known: Catalog) -> None:
    assert {kind.partition("_")[0] for kind in known.types} - judge.providers == NOT_JUDGED, "pin the provider in CATALOG_PROVIDERS of local/tools.py"


def test_every_aws_type_has_an_entry_with_an_access_class(judge: Judge, known: Catalog) -> None:
    missing = judge.without_class(known, "aws")
    assert not missing, "\n".join(["these types have no entry, or no `access`:", *missing])


def test_the_catalog_has_each_skip_destroy_of_the_provider(judge: Judge, known: Catalog) -> None:
    listed = {kind for kind, entry in known.types.items() if entry.get("deletion", {}).get("skipped_by") == "skip_destroy"}
    assert listed & judge.paths.keys() == {kind for kind, paths in judge.paths.items() if ".skip_destroy" in paths}


def attributes(block: Json, prefix: str = "") -> Iterator[tuple[str, Json]]:
    """The attributes of a type and of the blocks directly in it."""
    yield from ((prefix + name, attribute) for name, attribute in block.get("attributes", {}).items())
    if not prefix:
        for name, nested in block.get("block_types", {}).items():
            yield from attributes(nested["block"], f"{name}.")


def test_names_and_deletions_read_only_visible_attributes(schemas: Schemas, known: Catalog) -> None:
    for kind, entry in known.types.items():
        name, deletion = entry.get("name", {}), entry.get("deletion", {})
        cases = deletion.get("fails", []) + deletion.get("remains", [])
        read = [*name.get("attributes", []), *name.get("overwrites_if", {}), *(path for case in cases for path in case.get("if", {}))]
        read += [path for case in cases for path in re.findall("{(.*?)}", case.get("text", ""))]
        read += [entry["policy_size"]["attribute"]] if "policy_size" in entry else []
        if kind.startswith("aws_") and kind in schemas:
            # A sensitive value is redacted, so a condition that needs one would never hold.
            sensitive = {path for path, attribute in attributes(schemas[kind]["block"]) if attribute.get("sensitive")}
            assert not set(read) & sensitive, kind.place


def test_a_configuration_sets_each_name(schemas: Schemas, known: Catalog) -> None:
    types = known.types
    for kind in types.keys() & schemas.keys():
        for name in types[types[kind].get("same_object_as", kind)].get("name", {}).get("attributes", []):
            attribute = schemas[kind]["block"]["attributes"].get(name, {})
            assert attribute.get("type") in ("string", "number", "bool") and (attribute.get("required") or attribute.get("optional")), f"{name.place}: {name}"


def test_the_catalog_has_each_protection_of_the_provider(schemas: Schemas, known: Catalog) -> None:
    listed = {
        (name, next(iter(failure["if"]))) for kind, entry in known.types.items() for name in (kind, *entry.get("aliases", []))
        for failure in entry.get("deletion", {}).get("fails", []) if failure["because"] == "protected"}
    found = {
        (kind, name) for kind, schema in schemas.items() if kind.startswith("aws_") for name, attribute in attributes(schema["block"])
        if PROTECTION.search(name) and (attribute.get("optional") or attribute.get("required"))}
    assert {kind for kind, _ in found - listed} == set(NO_PROTECTION)


def test_the_catalog_has_each_argument_that_a_provider_keeps_secret(providers: list[Json]) -> None:
    wanted = catalog_secrets.render(providers)
    if os.environ.get("PLANGATE_RECORD") == "1":
        catalog_secrets.FILE.write_text(wanted)
    assert catalog_secrets.FILE.read_text() == wanted, "write it with `PLANGATE_RECORD=1 make test-catalog`"


def test_readings_and_derived_attributes_are_computed(schemas: Schemas, known: Catalog) -> None:
    for kind, entry in known.types.items():
        derived = [name for group in entry.get("unsent", []) for name in group.get("derived", [])]
        for name in {*entry.get("readings", []), *derived} - set(entry.get("former_attributes", [])):
            attribute = schemas[kind]["block"]["attributes"][name]
            assert attribute.get("computed") and not (name in derived and attribute.get("optional")), f"{name.place}: {name}"


def test_every_volatile_attribute_of_a_data_source_exists(providers: list[Json], judge: Judge) -> None:
    sources = {kind: schema for provider in providers for kind, schema in provider.get("data_source_schemas", {}).items()}
    for entry in yaml.safe_load((catalog.DIRECTORY.parent / "plan_needs.yaml").read_text())["volatile"]:
        for kind in (kind for kind in entry["types"] if kind.partition("_")[0] in judge.providers):
            assert set(entry["names"]) <= sources[kind]["block"]["attributes"].keys(), kind

"""Records the plans of the files that are named, with the real AWS provider against a made-up state. Needs micromamba and unshare.

    .venv/bin/python -m tests.corpus.reverts.record tests/corpus/reverts/tuning.yaml

A case is a change that a team reverted or had to fix, written anew. It has a `name`, `what` went wrong, and its `source`: the repository, the change and
the fix. `about` lists the addresses at which a finding could name the cause. `before` is the configuration, and `read` has what the provider would read
back for each address. `edits` make the change, and `twin` makes a harmless one like it, both in the notation of tests/corpus/edits.py.

The cases of `account_*.yaml` also have the `account`'s contents outside the workspace, as tests/lookups/account.py takes them. They say whether the change
`broke` the apply or at run time, where the `knowledge` about that was, and whether the cause is `inferred`.
"""

import functools
import json
import lzma
import pathlib
import re
import sys
import tempfile

import yaml

from tests.corpus.cases import Plan, write_files
from tests.corpus.edits import edited
from tests.corpus.outages.record import TOOLS, USED, Json, echo, install, made_up_state, part, plan, run, tagged

BLOCK = re.compile(r'^(resource|data) "(\w+)" "(\w+)" {\n.*?^}\n', re.M | re.S)


def blocks_of(case: Json, tag: str) -> Json:
    read = json.loads(tagged(json.dumps(case["read"]), tag))
    found = {f"{'data.' * (block[1] == 'data')}{block[2]}.{block[3]}": block[0] for block in BLOCK.finditer(tagged(case["before"], tag))}
    return {address: {"hcl": hcl, "read": read.get(address, {})} for address, hcl in found.items()}


def record(cases: list[Json], folder: pathlib.Path, schemas: Json) -> dict[str, dict[str, Plan]]:
    # The provider starts slowly, so all cases share one plan, with a tag in each name.
    tags = {f"case{number}__": case for number, case in enumerate(cases)}
    state = made_up_state(folder, {address: block for tag, case in tags.items() for address, block in blocks_of(case, tag).items()}, schemas)
    for tag in tags:
        echo([resource for resource in state.values() if resource["name"].startswith(tag)])
    plans: dict[str, dict[str, Plan]] = {case["name"]: {} for case in cases}
    for change in ("edits", "twin"):
        hcl = "".join(tagged(functools.reduce(edited, case[change], case["before"]), tag) for tag, case in tags.items())
        whole = plan(folder, hcl, list(state.values()))
        for tag, case in tags.items():
            plans[case["name"]][change] = part(whole, tag)
    return plans


def main() -> None:
    install()
    with tempfile.TemporaryDirectory() as work:
        folder = pathlib.Path(work)
        settings = {"terraform": {"required_providers": {"aws": {"source": "hashicorp/aws"}}}, "provider": {"aws": USED["aws"][2]}}
        write_files(folder, {"provider.tf.json": json.dumps(settings)})
        run(folder, "init", f"-plugin-dir={TOOLS / 'mirror'}")
        schemas = json.loads(run(folder, "providers", "schema", "-json"))["provider_schemas"]
        for path in map(pathlib.Path, sys.argv[1:]):
            plans = record(yaml.safe_load(path.read_text())["cases"], folder, schemas)
            path.with_suffix(".json.xz").write_bytes(lzma.compress(json.dumps(plans).encode()))


if __name__ == "__main__":
    main()

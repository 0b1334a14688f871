"""The providers whose results plangate trusts get secrets that are split, nested in a list, and converted between YAML and JSON."""

import os
import pathlib
import shutil
import subprocess

import pytest

from local.deploy import binary
from local.search import layers
from local.tools import KUBERNETES
from tests.real.cluster import cluster
from tests.real.newcomer import engine

RESULTS = pathlib.Path(__file__).with_name("results")
SECRETS = ["k7Hq2mPzX94vLw", "Zt4q8w", "Rw7x2q", "quince", "kd83hsPq01xZ", "Pq81mmZx77aa", "Wren-4471", "Juniper-Teal-9035"]
FORMATS = [[], ["--json"], ["--markdown"], ["--sarif"], ["--html", "-"]]
OLD_TAG, NEW_TAG = "release-2026.10", "release-2026.11"


@pytest.fixture(scope="module")
def api(tmp_path_factory):
    with cluster(tmp_path_factory.mktemp("cluster")) as arguments:
        yield arguments


def secrets_in(content):
    return [secret for secret in SECRETS if any(secret.lower().encode() in layer.lower() for layer in layers(content))]


@pytest.mark.parametrize("provider", sorted(path.name.partition(".")[0] for path in RESULTS.glob("*.tf.part")))
def test_no_review_of_an_update_or_a_destroy_has_a_secret(provider, request, tmp_path):
    mirror = os.environ.get("PLANGATE_PROVIDER_MIRROR") or pytest.skip("PLANGATE_PROVIDER_MIRROR is not set: use `make test-real`")
    root = shutil.copytree(RESULTS, tmp_path / "root")
    blocks = (root / f"{provider}.tf.part").read_text()
    (root / "provider.tf").write_text(blocks.replace("CLUSTER", request.getfixturevalue("api")) if "CLUSTER" in blocks else blocks)
    engine(root, "init", f"-plugin-dir={mirror}", f"-plugin-dir={KUBERNETES / 'mirror'}")
    engine(root, "apply", "-auto-approve", f"-var=tag={OLD_TAG}")

    for options in ([], ["-destroy"]):
        engine(root, "plan", "-out=plan", f"-var=tag={NEW_TAG}", *options)
        plan = engine(root, "show", "-json", "plan").encode()
        assert secrets_in(plan)
        for files in (["--configuration", root], []):
            reviews = [subprocess.run([binary("plangate", "dev"), "review", "-", *files, *form], input=plan, capture_output=True) for form in FORMATS]
            assert [secrets_in(review.stdout + review.stderr) for review in reviews] == [[]] * len(FORMATS), reviews[0].stdout.decode()
            assert [review.returncode for review in reviews] == [0] * len(FORMATS)
            if not options and files:
                assert f'"{OLD_TAG}" -> "{NEW_TAG}"' in reviews[0].stdout.decode()

"""Which tests share a process. The order of the deep tests and what they draw come from DEEP_SEED, and none begins after DEEP_MINUTES."""

import gc
import os
import random
import secrets
import time

import pytest

# The tests of each share a stack or a browser, which every further process would start again.
IN_ONE_PROCESS = ("local/tests", "infra/tests", "tests/page")


def pytest_configure(config):
    # The descriptions of AWS services are many objects, and the garbage collector would walk through them again and again.
    gc.set_threshold(50_000)
    # The workers of pytest-xdist inherit both.
    os.environ.setdefault("DEEP_SEED", str(secrets.randbelow(1_000_000)))
    os.environ.setdefault("DEEP_BEGUN", str(time.time()))


def pytest_report_header(config):
    return f"DEEP_SEED={os.environ['DEEP_SEED']}"


@pytest.hookimpl(tryfirst=True)  # before pytest-xdist reads the groups
def pytest_collection_modifyitems(items):
    for item in items:
        if item.nodeid.startswith(IN_ONE_PROCESS):
            item.add_marker(pytest.mark.xdist_group(item.nodeid.partition("/")[0]))
        elif item.get_closest_marker("story") and "shared_world" in item.fixturenames:
            item.add_marker(pytest.mark.xdist_group("stories"))
    deep = [item for item in items if item.get_closest_marker("deep")]
    random.Random(os.environ["DEEP_SEED"]).shuffle(deep)
    items[:] = [item for item in items if not item.get_closest_marker("deep")] + deep


def pytest_runtest_setup(item):
    minutes = os.environ.get("DEEP_MINUTES")
    if minutes and item.get_closest_marker("deep") and time.time() > float(os.environ["DEEP_BEGUN"]) + 60 * float(minutes):
        pytest.skip(f"the {minutes} minutes of DEEP_MINUTES are over")


@pytest.fixture(scope="session")
def deep_seed():
    """What a deep test draws from."""
    return int(os.environ["DEEP_SEED"])

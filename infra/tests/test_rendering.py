"""An update of a deployed stack keeps its resources."""

import json

from released import RELEASED, names
from templates import template


def test_an_update_keeps_what_a_deployed_stack_has():
    kept = names(template("gate.yaml"))
    lost = {name: value for name, value in json.loads(RELEASED.read_text()).items() if kept.get(name) != value}
    assert lost == {}, "an update would replace or delete these; if that is intended, describe it in docs/operate/upgrade.md and use infra/tests/released.py"

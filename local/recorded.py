"""Replays a plan of the real AWS provider in the sandbox, so that the demo and the sample data need no download of that provider.

The engine plans and applies a placeholder. Only its plan JSON is exchanged, so everything that plangate does with a plan is real.
"""

import json
import shlex

from . import deploy
from .stack import ROOT, Stack

EXAMPLE = "examples/ledger"
# The file that a configuration gets in place of the example's resources.
PLACEHOLDER = f'# Creating this shows the recorded plan of {EXAMPLE}.\nresource "terraform_data" "recorded" {{\n  input = "{EXAMPLE}"\n}}\n'
CREATED = f'"before":null,"after":{{"input":"{EXAMPLE}"'
# After an apply, a resource that the plan does not name counts as written from outside.
UNSHOWN = {
    "address": "terraform_data.recorded", "mode": "managed", "type": "terraform_data", "name": "recorded", "provider_name": "terraform.io/builtin/terraform",
    "change": {"actions": ["no-op"], "before": {}, "after": {}, "after_unknown": {}, "before_sensitive": {}, "after_sensitive": {}},
}


def replaying(stack: Stack, engine: deploy.Engine) -> deploy.Engine:
    """An engine that shows the recorded plan in place of one that creates the placeholder."""
    # The versions and the variables come first, and stay the engine's own: the runner compares the variables with the workspace's.
    recorded = json.loads((ROOT / EXAMPLE / "plan.json").read_text())
    recorded["resource_changes"].append(UNSHOWN)
    rest = json.dumps({name: value for name, value in recorded.items() if not name.endswith("_version")}).removeprefix("{")
    prelude = f"""if [ "$1" = show ]; then
  shown=$({shlex.quote(engine.path)} "$@") || exit
  case $shown in *{shlex.quote(CREATED)}*) shown=${{shown%%'"planned_values":'*}}{shlex.quote(rest)};; esac
  printf '%s\\n' "$shown"
  exit
fi
"""
    return deploy.quick_engine(stack, prelude, "replaying-engine", engine)

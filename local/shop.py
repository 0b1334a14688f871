"""The sample workspace `shop`, and the people who work on it."""

import json

from . import defaults
from .slack import TEAM, Slack
from .stack import ROOT

PEOPLE = ("alice", "bob")
# What examples/ names, and what a stack has in its place.
PERSON, WORKSPACE = "alice", "ws-0123456789abcdef"
# Where the configuration is on GitHub.
REPOSITORY = "acme/shop"
SECRETS = [{"variable": "database_password", "parameter": "database_password"}]


def example(name, **replaced):
    """The id and the spec of a document of `examples/`, with other ids."""
    text = (ROOT / f"examples/{name}.json").read_text()
    for old, new in replaced.items():
        text = text.replace({"person": PERSON, "workspace": WORKSPACE}[old], new)
    document = json.loads(text)
    return document["id"], document["spec"]


def documents(gate, workspace, outputs, github=None, name="shop", **settings):
    """Kind, id and spec of each document, in the order in which they have to be put; `outputs` are those of workspace.yaml.

    With `github` (local/github.py), people have accounts there, and pull requests of REPOSITORY change the workspace. `settings` are those of an
    entry in `deploy.json`.
    """
    yield "policy", "default", defaults.POLICY
    for person in PEOPLE:
        identity, spec = example("principal", person=person)
        forge = {"forge": [{"host": github.host, "user": github.account(person).id}]} if github else {}
        yield "principal", identity, {**spec, "slack": [{"team": TEAM, "user": Slack.user(person)}], **forge}
    entry = {"engine": {"name": gate.engine.name, "version": gate.engine.version}, "secrets": SECRETS}
    if github:
        entry["pull_requests"] = {"repository": f"{github.host}/{REPOSITORY}"}
    yield "workspace", workspace, defaults.workspace(workspace, name, outputs, entry | settings)
    # Both may approve: it is not the grant that will keep somebody from approving what they proposed.
    for person in PEOPLE:
        identity, spec = example("grant", person=person, workspace=workspace)
        yield "grant", identity, {**spec, "actions": [*spec["actions"], "destroy"]}

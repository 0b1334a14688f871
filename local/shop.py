"""The sample workspace `shop`: the documents of `examples/`, with the ids of a laptop stack, for the people who work on it."""

import json

from .slack import CHANNEL, TEAM, Slack
from .stack import ROOT

PEOPLE = ("alice", "bob")
# What examples/ names, and what a stack has in its place.
PERSON, WORKSPACE = "alice", "ws-0123456789abcdef"
# Where the configuration is on GitHub.
REPOSITORY = "acme/shop"


def example(name, **replaced):
    """The id and the spec of a document of `examples/`, with other ids."""
    text = (ROOT / f"examples/{name}.json").read_text()
    for old, new in replaced.items():
        text = text.replace({"person": PERSON, "workspace": WORKSPACE}[old], new)
    document = json.loads(text)
    return document["id"], document["spec"]


def documents(gate, workspace, outputs, github=None):
    """Kind, id and spec of each document, in the order in which they have to be put; `outputs` are those of workspace.yaml.

    With `github` (local/github.py), people have accounts there, and pull requests of REPOSITORY change the workspace.
    """
    engine = gate.engine
    yield "policy", *example("policy")
    for person in PEOPLE:
        identity, spec = example("principal", person=person)
        forge = {"forge": [{"host": github.host, "user": github.account(person).id}]} if github else {}
        yield "principal", identity, {**spec, "slack": [{"team": TEAM, "user": Slack.user(person)}], **forge}
    identity, spec = example("workspace", workspace=workspace)
    # The guides begin without a reviewer, and shadow mode would exclude `automatic_approval`.
    del spec["shadow_review"], spec["reviewer"]
    # The key's id is drawn by KMS. All other names follow from the workspace's id.
    own = {"engine": {"name": engine.name, "version": engine.version}, "sealed_key": outputs["SealedKeyArn"], "slack": {"channel": CHANNEL}}
    if github:
        own["pull_requests"] = {"repository": f"{github.host}/{REPOSITORY}", "apply": "before-merge", "require": ["approved-review"]}
    yield "workspace", identity, {**spec, **own}
    # Both may approve: it is not the grant that will keep somebody from approving what they proposed.
    for person in PEOPLE:
        identity, spec = example("grant", person=person, workspace=workspace)
        yield "grant", identity, {**spec, "actions": [*spec["actions"], "destroy"]}

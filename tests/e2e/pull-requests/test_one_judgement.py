"""Each function can read the stored judgement with its own role. The judgement itself is tested in memory."""

import json
import shlex

import pytest

import test_pull_requests as shared
from console import Visit
from local import deploy, recorded
from local.slack import CHANNEL
from local.stack import ROOT
from pull_requests import QUEUE
from test_merges import RULES, apply_of
from test_pull_requests import APPROVER, AUTHOR, REVIEWER

pytestmark = pytest.mark.xdist_group("one-judgement")
world, team, secrets_stay_where_they_belong = shared.world, shared.team, shared.secrets_stay_where_they_belong
WITH_PROGRAM = QUEUE.replace("var.consumers }\n", 'var.consumers }\n\n  provisioner "local-exec" {\n    command = "true"\n  }\n')


def engine_with_large_plan(world, padding):
    """Shows the recorded plan of the ledger in place of the placeholder's, with a long description."""
    plan = json.loads((ROOT / recorded.EXAMPLE / "plan.json").read_text()) | {"terraform_version": world.gate.engine.version}
    plan["resource_changes"][0]["change"]["after"]["description"] = "settles " * (padding // 8)
    file = world.stack.directory / "large-plan.json"
    file.write_text(json.dumps(plan))
    prelude = f"""if [ "$1" = show ] && [ -e ledger.tf ]; then exec cat {shlex.quote(str(file))}; fi\n"""
    return deploy.quick_engine(world.stack, prelude, "large-plan-engine")


@pytest.mark.parametrize("padding", [0, 1 << 20])
def test_every_interface_has_the_same_verdict_and_worst_finding(world, team, padding):
    shop = team(environments=("test", "staging"), rules=RULES, more={"slack": {"channel": CHANNEL}})
    with world.runner([engine_with_large_plan(world, padding)]):
        change = shop.opens(AUTHOR, "ledger", {"environments/test/ledger.tf": recorded.PLACEHOLDER, "modules/queue/main.tf": WITH_PROGRAM})
        for environment in shop.workspaces:
            shop.shows(change, shop.newest(environment, 1).wait("planned"))
        comment = shop.comment(change)
        shop.forge.review(change, REVIEWER)
        shop.merges_and_plans_once(AUTHOR, change)
        run = apply_of(shop, change).wait("awaiting_approval")
        other = shop.newest("staging", 2).wait("awaiting_approval")

    reader = world.person(APPROVER)
    judgement = reader.ask("GET", f"/v1/runs/{run.id}")["run"]["judgement"]
    assert run.record["projection"]["object"]["bytes"] > padding
    assert judgement["verdict"]["severities"]["critical"] == 2
    resources = judgement["verdict"]["resources"]
    assert (resources["with_findings"], sum(resources.values())) == (3, 5)

    visit = Visit(reader)
    pages = [visit.page(place) for place in (f"/runs/{run.id}", "/", "/runs", "/search?q=port+22")]
    assert all(run.id in page and "2 critical" in page and '<div class="verdict' in page for page in pages)
    assert other.id not in pages[-1]
    assert [pages[0].count(f'<span class="{mark}"') for mark in ("unchecked", "routine")] == [resources["unchecked"], resources["routine"]]
    message = world.slack.about(f"{shop.name}-test").text
    assert all("Port 22 opens to the internet" in text and "2 critical" in text for text in (comment, message, pages[0]))
    assert f"/blob/{shop.runs('staging')[0].record['purpose']['commit']}/modules/queue/main.tf#L9" in comment
    for one in (run, other):
        one.cancel(by=AUTHOR)

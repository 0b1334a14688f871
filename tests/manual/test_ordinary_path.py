"""Plays the pages of docs/start in the sandbox, on its pages that fake GitHub and Slack."""

import html
import json
import re
import shlex

from local.console_visit import Visit
from local.deploy import find_engine
from local.stack import ROOT, STATE
from local.terminal_comment import without_folds
from tests.manual.browser import approve_in_slack, fetch, form_in_slack, review_and_merge, showing
from tests.manual.examples import Examples
from tests.manual.pages import blocks

START = "make up SAMPLE=1"
NETWORK = """terraform {
  backend "s3" {
    bucket       = "acme-states"
    key          = "network.tfstate"
    region       = "eu-central-1"
    use_lockfile = true
  }
}

resource "terraform_data" "subnets" {
  input = 2
}
"""
# The condition is unknown in the plan, and fails in the apply.
GATEWAY = """resource "terraform_data" "gateway" {}

resource "terraform_data" "route" {
  lifecycle {
    precondition {
      condition     = terraform_data.gateway.id == ""
      error_message = "The gateway is not ready."
    }
  }
}
"""


def known(laptop):
    return json.loads((STATE / laptop.name / "gate.json").read_text())


def see_why(laptop, title):
    """Presses See why on the card with this title, and returns the page behind the link in the reply."""
    slack = known(laptop)["slack"]
    page = fetch(slack, **form_in_slack(slack, title, "See why as alice"))
    visit = Visit(html.unescape(re.search(r'href="([^"]+\?link=[^"]+)"', page)[1]))
    visit.press("Open the errors")
    return visit.page


def test_the_sample_with_critical_findings_is_approved_in_slack_and_applied(laptop):
    page = f"{known(laptop)['github']}/pull/3"
    comment = showing(f"{page}.md", "[in Slack]")
    with Examples("start") as examples:
        examples.comment("critical", without_folds(comment))
    address, _, step = re.search(r"\[Help\]\((.+?)\)", comment)[1].partition("#")
    assert f'id="{step}"' in Visit(address).page

    approve_in_slack(known(laptop)["slack"], "Key the ledger")
    review_and_merge(page)
    showing(f"{page}.md", "✅ Applied")


def test_an_existing_state_gets_an_applied_merge_and_the_fix_of_a_failed_apply(laptop, tmp_path):
    home = laptop.terminal(tmp_path / "home", "administrator")
    home.write({"../infrastructure/network/main.tf": NETWORK})
    _, clone, by_hand, move_in, branch = blocks("start/try-it-locally.md", "sh")
    home.output(clone.partition("\n")[2].replace("~/plangate/.plangate/play", str(STATE / laptop.name)))
    shell = laptop.terminal(tmp_path / "playground", "administrator")
    shell.environment["TF_CLI_ARGS_apply"] = "-auto-approve"
    shell.output(by_hand.replace("~/plangate", str(ROOT)).replace("tofu ", f"{shlex.quote(str(find_engine().path))} "))
    assert "Left to do" not in shell.agreeing(move_in)

    def push(name, title, files):
        shell.output(f"git switch -q main && git pull -q && git switch -qc {name}")
        shell.write(files)
        shell.commit(title)
        return re.search(r"http://\S+", shell.output(f"git push origin {name}"))[0]

    shell.write({"network/main.tf": NETWORK.replace("input = 2", "input = 3")})
    page = re.search(r"http://\S+", shell.output(branch))[0]
    showing(f"{page}.md", "1 to change")
    review_and_merge(page)
    showing(f"{page}.md", "✅ Applied")

    page = push("gateway", "Add a gateway", {"network/gateway.tf": GATEWAY})
    showing(f"{page}.md", "2 to add")
    review_and_merge(page)
    with Examples("failure") as examples:
        examples.comment("apply", without_folds(showing(f"{page}.md", "see why [in Slack]")))
    assert "The gateway is not ready." in see_why(laptop, "Add a gateway")

    page = push("fix", "Repair the gateway", {"network/gateway.tf": GATEWAY.replace("==", "!=")})
    showing(f"{page}.md", "### Needs approval")
    approve_in_slack(known(laptop)["slack"], "Repair the gateway")
    review_and_merge(page)
    showing(f"{page}.md", "✅ Applied")
    assert '"route"' in shell.output(f"{ROOT}/.venv/bin/aws s3 cp s3://acme-states/network.tfstate -")

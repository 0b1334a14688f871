"""A Helm release with secret values, through the real provider. The search after the test covers the logs, Slack and the console."""

import secrets
import shutil

from console import Visit
from local.deploy import confined_engine
from local.slack import CHANNEL
from local.tools import KUBERNETES
from runs import ACTIONS
from test_remote_state import comment_of
from tests.real.cluster import cluster
from tests.real.newcomer import engine
from tests.real.test_provider_results import NEW_TAG, OLD_TAG, RESULTS

RELEASE = """
provider "helm" {
  kubernetes = {
    CLUSTER
  }
}
variable "database_password" {}
resource "helm_release" "broker" {
  name   = "broker"
  chart  = "./chart"
  values = [var.database_password]
  set    = [{ name = "image.tag", value = "TAG" }]
}
"""


def test_no_part_of_secret_values_is_shown_in_an_update_a_failure_or_a_destroy(world, workspace, tmp_path):
    shop = workspace(grants={"alice": (*ACTIONS, "destroy"), "bob": ACTIONS}, spec={"slack": {"channel": CHANNEL}})
    item, inline = (f"planted{secrets.token_hex(6)}" for _ in range(2))
    short = "Rw7x2qZ"
    world.stack.client("ssm").put_parameter(
        Name=shop.parameter, Type="SecureString", KeyId=shop.spec["sealed_key"], Overwrite=True,
        Value=f"broker:\n  cookie: {short}\n  realm: quince\n  seeds:\n    - {item}\n  users: [{inline}]\n")
    for secret in (item, inline, short, "quince", item.upper()):
        world.plant_made(shop, secret)
    shutil.copytree(RESULTS / "chart", shop.folder / "chart")
    visit = Visit(world.person("bob"))

    def read_and_apply(*options, status="applied"):
        run = shop.propose(*options).wait("awaiting_approval")
        comment = comment_of(run)
        world.heard("Slack", str(world.slack.about(run.id)))
        run.approve()
        assert run.end() == status, run.story()
        visit.page(f"/runs/{run.id}")
        return comment, str(run.log("plan") + run.log("apply"))

    with cluster(tmp_path) as api, world.runner(engines=[confined_engine(world.stack)], provider_mirror=KUBERNETES / "mirror"):
        shop.configure(RELEASE.replace("CLUSTER", api).replace("TAG", OLD_TAG))
        engine(shop.folder, "providers", "lock", f"-fs-mirror={KUBERNETES / 'mirror'}")
        read_and_apply()

        shop.edit(OLD_TAG, NEW_TAG)
        comment, _ = read_and_apply()
        assert f'"{OLD_TAG}" -> "{NEW_TAG}"' in comment

        shop.edit("set    = [", 'set    = [{ name = "broken", value = "yes" }, ')
        _, log = read_and_apply(status="failed")
        assert "the broker refuses" in log

        read_and_apply("--destroy")
    world.scan_for_secrets()

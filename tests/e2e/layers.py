"""Three layers in two environments as a repository on GitHub, and the story of its first pull request."""

import pathlib
from typing import Any

from gate import wait_until
from local.stack import ROOT
from pull_requests import PIPELINE, Pipeline, TeamRepository

AUTHOR, REVIEWER = "paula", "ruben"
MAY = ("read", "read-logs", "read-outputs", "propose", "approve")
GRANTS = {AUTHOR: MAY, REVIEWER: MAY, PIPELINE: ("read", "propose")}
LAYERS, ENVIRONMENTS = ("network", "cluster", "app"), ("staging", "production")


def example(name: str) -> dict[str, str]:
    """The files of an example, by their paths in it."""
    top = ROOT / "examples" / name
    return {str(path.relative_to(top)): path.read_text() for path in sorted(top.rglob("*")) if path.is_file()}


class Layers(TeamRepository):
    """A repository that has only `settings`, its plangate.yaml, and a workspace `NAME-LAYER-ENVIRONMENT` for each layer and environment."""

    def __init__(self, world: Any, name: str, folder: pathlib.Path, settings: str) -> None:
        self.world, self.forge, self.name, self.folder = world, world.github, name, folder
        self.repository = self.forge.create(f"acme/{name}", {"plangate.yaml": settings})
        self.pipeline, self.workspaces = Pipeline(world, folder), {}
        rules = {"repository": f"{self.forge.host}/acme/{name}", "apply": "before-merge", "require": []}
        for environment in ENVIRONMENTS:
            below = None
            for layer in LAYERS:
                key = f"{layer}-{environment}"
                spec: dict[str, Any] = {"name": f"{name}-{key}", "pull_requests": rules, "secrets": []}
                if below:
                    state = {"backend": "s3", "config": {"bucket": "acme-states", "key": f"{environment}/{below}.tfstate"}}
                    spec["reads"] = [{"workspace": self.workspaces[f"{below}-{environment}"].id, "remote_state": state}]
                self.workspaces[key] = world.workspace(folder / key, spec=spec, grants=GRANTS)
                if below:
                    self.workspaces[f"{below}-{environment}"].change(output_readers=[self.workspaces[key].id])
                below = layer

    def applies(self, pull: Any, *keys: str) -> list[Any]:
        """Comments `/plangate apply`; gives the run that each of these workspaces gets."""
        def applicable(key: str) -> list[Any]:
            return [run for run in self.runs(key) if run.record["kind"] == "applicable"]

        before = {key: len(applicable(key)) for key in keys}
        self.forge.comment(pull, AUTHOR, "/plangate apply")
        wait_until(lambda: all(len(applicable(key)) > count for key, count in before.items()), f"an apply in each of {keys}")
        return [applicable(key)[-1] for key in keys]

    def output(self, key: str, name: str) -> str:
        """A published output."""
        return str(self.world.person(AUTHOR).cli("output", f"{self.name}-{key}", name).json)

    def tell_story(self, too_large: dict[str, str], mended: dict[str, str]) -> None:
        """One pull request brings all layers. With the files `too_large`, the apply of the cluster fails; `mended` is the next push."""
        keys = [f"{layer}-{environment}" for layer in LAYERS for environment in ENVIRONMENTS]
        change = self.opens(AUTHOR, "layers", too_large)
        self.has_status(change, **dict.fromkeys(keys, "waiting"))
        self.comment(change, f"planned after applying `{self.name}-cluster-production`", "comment `/plangate apply`")

        network, live_network, cluster, live_cluster, app, live_app = self.applies(change, *keys)
        passes(network, meanwhile=[live_network, cluster, live_cluster, app, live_app])
        live_network.wait("awaiting_approval")
        passes(cluster, meanwhile=[live_cluster, app, live_app], ending=("failed", "apply-errored"))
        for stopped, cause in ((app, cluster), (live_cluster, cluster), (live_app, None)):
            stopped.ended_well("failed", "earlier-run-failed")
            assert "plan" not in stopped.record and (cause is None or cause.id in stopped.record["failure"]["detail"])
        passes(live_network)
        self.comment(change, f"was not planned, because it depends on `{self.name}-cluster-staging`")
        self.has_status(change, **{key: "passed" if key.startswith("network") else "failed" for key in keys})

        self.pushes(AUTHOR, change, mended)
        self.has_status(change, **dict.fromkeys(keys[2:], "waiting"))
        cluster, live_cluster, app, live_app = self.applies(change, *keys[2:])
        passes(cluster, meanwhile=[live_cluster, app, live_app])
        passes(live_cluster, meanwhile=[live_app])
        passes(app, meanwhile=[live_app])
        passes(live_app)
        self.has_status(change, **dict.fromkeys(keys, "passed"))
        networks = {environment: self.output(f"network-{environment}", "vpc_id") for environment in ENVIRONMENTS}
        assert len(set(networks.values())) == 2
        for environment, vpc in networks.items():
            assert vpc in self.output(f"app-{environment}", "url")


def passes(run: Any, meanwhile: Any = (), ending: tuple[str, ...] = ("applied",)) -> None:
    """Approves a run. Until then the runs `meanwhile` are not planned and hold no lock."""
    run.wait("awaiting_approval")
    for later in meanwhile:
        assert later.status == "proposed", later.story()
        later.workspace.no_lock_left()
    run.approve(REVIEWER)
    run.ended_well(*ending)

"""The command line outside a checkout, unpacked from the archive of a release."""

import json
import pathlib
import subprocess

from deploy import command_line
from gate import World
from local.deploy import binary
from runs import Run, Workspace


class Installed:
    """A `plangate` program that runs in an empty folder outside any checkout."""

    def __init__(self, program: pathlib.Path, folder: pathlib.Path) -> None:
        self.program, self.folder = program, folder

    def run(self, *arguments: object, environment: dict[str, str] | None = None) -> str:
        """Runs a command that has to succeed, and returns its standard output."""
        command = [str(self.program), *map(str, arguments)]
        variables = environment or {"PATH": "/usr/bin:/bin", "HOME": str(self.folder)}
        done = subprocess.run(command, cwd=self.folder, env=variables, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)
        assert done.returncode == 0, f"{command}: {done}"
        return done.stdout

    def works_alone(self) -> None:
        """Runs the commands that need neither the API nor AWS."""
        assert self.run("conformance").endswith(" cases, 0 broken\n")
        assert "_plangate" in self.run("completions", "bash")
        self.run("man", self.folder)
        assert (self.folder / "plangate-propose.1").is_file()
        assert "aws sts assume-role" in self.run("break-glass", "print", "ws-0123456789abcdef", "--account", "111122223333", "--region", "eu-central-1")

    def proposes(self, world: World, shop: Workspace) -> None:
        """Proposes a run as alice, and waits until it is planned."""
        alice = world.person("alice")
        answer = self.run("--json", "propose", shop.folder, "--workspace", shop.id, "--plan-only", environment=alice.environment)
        world.heard("an installed plangate", answer)
        Run(shop, json.loads(answer)["run"]["id"]).wait("planned")


def test_the_archive_of_a_release_has_a_working_command_line(world: World, workspace, tmp_path):
    archive = command_line.pack(binary("plangate", "dev"), "plangate-test", tmp_path)
    prefix = tmp_path / "prefix"
    prefix.mkdir()
    subprocess.run(["tar", "-xzf", str(archive), "--strip-components=1", "-C", str(prefix)], check=True)
    (tmp_path / "empty").mkdir()
    installed = Installed(prefix / "bin/plangate", tmp_path / "empty")
    installed.works_alone()
    installed.proposes(world, workspace())

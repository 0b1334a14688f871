"""Starts the tasks of a sandbox under runc, from an OCI image and with the restrictions of the template's task definition.

    python fargate.py FOLDER    one task, with the variables of this process

Unlike on Fargate, a task shares the tests' network, reaches the emulator and a provider mirror, and has the memory that the test sets.
"""

import contextlib
import json
import os
import pathlib
import shlex
import shutil
import subprocess
import sys
import tempfile

MIRROR, INIT = "/mirror", "/dev/init"


class Fargate:
    def __init__(self, stack, template, layout, folder, mirror):
        self.folder, root = folder, folder / "image/rootfs"
        folder.mkdir()
        subprocess.run(["umoci", "unpack", "--image", f"{layout}:runner", folder / "image"], check=True)
        settings = json.loads((root / "plangate/runner.json").read_text())
        (root / "plangate/runner.json").write_text(json.dumps(settings | {"endpoint_url": stack.endpoint, "provider_mirror": MIRROR}))

        container, = template["Resources"]["TaskDefinition"]["Properties"]["ContainerDefinitions"]
        options, self.spec = container["LinuxParameters"], json.loads((folder / "image/config.json").read_text())
        process, linux = self.spec["process"], self.spec["linux"]
        process.update(terminal=False, user=dict(zip(("uid", "gid"), map(int, container["User"].split(":")), strict=True)))
        if options["Capabilities"]["Drop"] == ["ALL"]:
            process["capabilities"] = {}
        self.spec["root"] = {"path": str(root), "readonly": container["ReadonlyRootFilesystem"]}
        linux["namespaces"] = [each for each in linux["namespaces"] if each["type"] != "network"]
        # umoci has a tmpfs for each volume of the image, and a low limit of open files.
        volumes = [each["ContainerPath"] for each in container["MountPoints"]]
        self.spec["mounts"] = [each for each in self.spec["mounts"] if each["destination"].startswith(("/proc", "/dev", "/sys"))] + [bind(mirror, MIRROR)]
        process["rlimits"] = []
        if options["InitProcessEnabled"]:
            self.spec["mounts"].append(bind(shutil.which("tini-static"), INIT))
            process["args"] = [INIT, "--", *process["args"]]
        (folder / "volumes.json").write_text(json.dumps(volumes))
        self.default_memory = int(template["Parameters"]["RunnerMemory"]["Default"])
        self.limit_memory(self.default_memory)

    def limit_memory(self, mebibytes):
        self.spec["linux"]["resources"]["memory"] = {"limit": mebibytes << 20, "swap": mebibytes << 20}
        (self.folder / "spec.json").write_text(json.dumps(self.spec))

    @contextlib.contextmanager
    def in_place_of(self, runner):
        """Within the block, this starts each task that the sandbox would start with that file."""
        runner.unlink()
        runner.write_text(f"#!/bin/sh\nexec {shlex.join([sys.executable, '-I', __file__, str(self.folder)])}\n")
        runner.chmod(0o755)
        try:
            yield self
        finally:
            for name in subprocess.check_output([*runc(self.folder), "list", "--quiet"], text=True).split():
                subprocess.run([*runc(self.folder), "delete", "--force", name], check=False)


def bind(source, destination, mode="ro"):
    return {"type": "bind", "source": str(source), "destination": destination, "options": ["rbind", mode]}


def runc(folder):
    return [shutil.which("runc", path=f"{os.defpath}:/usr/sbin:/sbin"), "--root", str(folder / "state")]


def run_task(folder):
    spec, bundle = json.loads((folder / "spec.json").read_text()), pathlib.Path(tempfile.mkdtemp(prefix="plangate-task-", dir=folder))
    spec["process"]["env"] += [f"{name}={value}" for name, value in os.environ.items() if name.startswith(("AWS_", "ECS_", "PLANGATE_"))]
    # A volume begins as a copy of the image's directory, with its owner.
    for number, path in enumerate(json.loads((folder / "volumes.json").read_text())):
        subprocess.run(["cp", "-a", spec["root"]["path"] + path, bundle / str(number)], check=True)
        spec["mounts"].append(bind(bundle / str(number), path, "rw"))
    (bundle / "config.json").write_text(json.dumps(spec))
    command = [*runc(folder), "run", "--bundle", str(bundle), bundle.name]
    os.execv(command[0], command)


if __name__ == "__main__":
    run_task(pathlib.Path(sys.argv[1]))

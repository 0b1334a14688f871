"""Installs the providers of the workspaces in others/, or only the named ones, from conda-forge. The recording has no network."""

import pathlib
import shutil
import subprocess
import sys
import tempfile

# Each workspace has the name of its provider.
VERSIONS = {"azurerm": "4.74.0", "google": "7.33.0", "kubernetes": "3.1.0"}
MIRROR = pathlib.Path(__file__).resolve().parents[3] / "target/corpus-providers"


def main() -> None:
    packages = [f"terraform-provider-{name}={version}" for name, version in VERSIONS.items() if name in (sys.argv[1:] or VERSIONS)]
    with tempfile.TemporaryDirectory() as work:
        prefix = pathlib.Path(work) / "prefix"
        create = [shutil.which("micromamba") or "conda", "create", "--yes", "--quiet", "--override-channels", "--channel", "conda-forge"]
        subprocess.run([*create, "--prefix", prefix, *packages], check=True)
        shutil.copytree(prefix / "plugins/registry.terraform.io", MIRROR / "registry.opentofu.org", dirs_exist_ok=True)


if __name__ == "__main__":
    main()

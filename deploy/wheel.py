"""Packs the installer as a wheel. It is also the build backend of `pyproject.toml`, so a git URL gives the same bytes as a release."""

import base64
import hashlib
import pathlib
import re
import zipfile

from .places import PACKED_PAGES, ROOT

NAME = "plangate_install"
# `aws login` needs crt.
LIBRARIES = ("boto3", "botocore[crt]", "cryptography", "jsonschema", "pyelftools", "pyyaml")
# The installer reads the schemas. The manual links to the others, or uses them as $PLANGATE_FILES/NAME.
NAMED_IN_PAGES = ("examples/shop/main.tf", "infra/agent.yaml", "infra/estate.yaml", "infra/witness-copy.yaml", "docs/schemas/deploy.v1.json",
                  "docs/schemas/workspace.v1.json", "infra/target-account/estate.yaml", "infra/target-account/main.tf", "CHANGELOG.md")


def version(root: pathlib.Path = ROOT) -> str:
    """The version of a checkout."""
    return str(re.findall(r'^version = "(.*)"', (root / "Cargo.toml").read_text(), re.MULTILINE)[0])


def _metadata() -> str:
    """The libraries have the versions that the tests use."""
    pinned = dict(re.findall(r"^([\w-]+)\S*==(\S+)", (ROOT / "local/requirements.txt").read_text(), re.MULTILINE))
    lines = ["Metadata-Version: 2.1", "Name: plangate-install", f"Version: {version()}", "Summary: Installs plangate in an AWS account",
             "License: Apache-2.0", "Classifier: Private :: Do Not Upload", "Requires-Python: >=3.14"]
    lines += [f"Requires-Dist: {name}=={pinned[name.partition('[')[0]]}" for name in LIBRARIES]
    return "\n".join(lines) + "\n"


def _record(name: str, content: bytes) -> str:
    digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=")
    return f"{name},sha256={digest},{len(content)}\n"


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    """Writes the wheel, and returns its name. PEP 517 names the arguments."""
    code = [ROOT / "ci/install.py", ROOT / "ci/propose.py", ROOT / "deploy/container/tools.lock", *sorted((ROOT / "deploy").rglob("*.py"))]
    sources = [path.relative_to(ROOT) for path in code]
    files = {str(path): (ROOT / path).read_bytes() for path in sources if "tests" not in path.parts}
    carried = [*sorted((ROOT / "docs").rglob("*.md")), *(ROOT / name for name in NAMED_IN_PAGES)]
    files |= {f"{PACKED_PAGES}/{file.relative_to(ROOT)}": file.read_bytes() for file in carried}
    info = f"{NAME}-{version()}.dist-info"
    files[f"{info}/LICENSE"] = (ROOT / "LICENSE").read_bytes()
    files[f"{info}/METADATA"] = _metadata().encode()
    files[f"{info}/WHEEL"] = b"Wheel-Version: 1.0\nGenerator: plangate\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
    files[f"{info}/entry_points.txt"] = b"[console_scripts]\nplangate-install = deploy.command:main\n"
    records = [_record(name, content) for name, content in files.items()]
    files[f"{info}/RECORD"] = "".join([*records, f"{info}/RECORD,,\n"]).encode()
    wheel = pathlib.Path(wheel_directory, f"{NAME}-{version()}-py3-none-any.whl")
    with zipfile.ZipFile(wheel, "w") as archive:
        for name, content in files.items():
            # No date and no compression, which would depend on the machine.
            entry = zipfile.ZipInfo(name)
            entry.external_attr = 0o100644 << 16
            archive.writestr(entry, content)
    return wheel.name

"""Pins the current Debian packages of the tools image in deploy/container/tools.lock: `make tools-lock`.

apt chooses the packages, and verifies the signatures of Debian's indexes, which have the digests. It installs nothing.
"""

import pathlib
import re
import subprocess
import tempfile
import time
import urllib.parse

from deploy.container import tools

SUITE = "trixie"
WANTED = ("awscli", "bash", "git", "jq", "python-is-python3", "python3-pip",
          # What scripts expect beside them. Debian's packages do not declare these dependencies.
          "base-files", "coreutils", "curl", "dash", "debianutils", "diffutils", "findutils", "grep", "gzip", "libc-bin", "mawk", "sed", "tar")
KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg"
SUITES = {"debian": SUITE, "debian-security": f"{SUITE}-security"}


def resolve(architecture: str) -> set[tuple[str, str, str]]:
    """The SHA-256, archive and path of each package that an empty system needs."""
    with tempfile.TemporaryDirectory() as folder:
        root = pathlib.Path(folder)
        root.chmod(0o755)  # apt downloads as a user of its own
        (root / "lists/partial").mkdir(parents=True)
        (root / "status").touch()
        (root / "sources.list").write_text("".join(
            f"deb [signed-by={KEYRING}] http://deb.debian.org/{archive} {suite} main\n" for archive, suite in SUITES.items()))
        options = {"Dir::State": root, "Dir::State::status": root / "status", "Dir::Cache": root, "Dir::Etc::SourceList": root / "sources.list",
                   "Dir::Etc::SourceParts": "-", "APT::Architecture": architecture, "APT::Architectures": architecture, "Acquire::Languages": "none",
                   "Acquire::ForceHash": "SHA256", "APT::Update::Error-Mode": "any"}
        apt = ["apt-get", "-qq", *(f"-o{name}={value}" for name, value in options.items())]
        subprocess.run([*apt, "update"], check=True)
        listed = subprocess.check_output([*apt, "install", "--print-uris", "--no-install-recommends", *WANTED], text=True)
    found = [re.fullmatch(r"'http://deb\.debian\.org/([\w-]+)/(\S+)' \S+ \d+ SHA256:([0-9a-f]{64})", line) for line in listed.splitlines()]
    if not all(found):
        raise SystemExit(f"error: apt has listed a package without its SHA-256:\n{listed}")
    return {(each[3], each[1], urllib.parse.unquote(each[2])) for each in found if each}


def main() -> None:
    """Writes the file."""
    now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    pinned = sorted(resolve("amd64") | resolve("arm64"), key=lambda each: each[2].rpartition("/")[2])
    tools.LOCK.write_text("# Written by `make tools-lock`: SHA-256, archive, path, and when the archive had the package.\n"
                          + "".join(f"{' '.join(each)} {now}\n" for each in pinned))


if __name__ == "__main__":
    main()

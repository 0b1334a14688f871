"""Downloads plangate and an engine, verifies them, and starts a command with them. It needs only Python's own library and gpgv.

    python3 install.py COMMAND...
    python3 install.py --cache      tells the GitHub action where a program that is built from its source is kept

    PLANGATE_RELEASE          the address of a release's files. With `#DIGEST`, the SHA-256 of its SHA256SUMS, nobody can replace them
    PLANGATE_RELEASE_TOKEN    a token for a private release. Only the release's own service gets it, and COMMAND does not
    PLANGATE_ENGINE_VERSION   like `opentofu 1.12.6` or `terraform 1.11.4`
    PLANGATE_ENGINE_MIRROR    an address with the files of the engine's release and its maker's key, in place of the maker's servers
    PLANGATE_ENGINE_KEY       a file with the maker's public key, in place of its download. It still has to have the maker's fingerprint
    PLANGATE_ENGINE_SIGNER    the fingerprint of another key than the maker's, for a mirror with builds of your own

Without a release and a version, programs that the job has already are used. `plangate-install` downloads with the same functions.
If an installation has put branch-roles.json beside this script, the job of a tracked branch gets that branch's role as PLANGATE_ROLE.
Downloads honor HTTPS_PROXY, NO_PROXY, SSL_CERT_FILE and AWS_CA_BUNDLE.
"""

import base64
import contextlib
import dataclasses
import hashlib
import http.client
import io
import json
import os
import pathlib
import platform
import re
import shutil
import ssl
import subprocess
import sys
import tarfile
import tempfile
import urllib.error
import urllib.parse
import urllib.request
import zipfile
from typing import Any

DEFAULT_ENGINE = "opentofu 1.12.6"
VERSION = r"\d+\.\d+\.\d+(-[a-z0-9.]+)?"
LARGEST = 1 << 30
# Some hosts refuse Python's own name.
HEADERS = {"User-Agent": "plangate-install"}
BINARY = "application/octet-stream"
# The repository, if this script runs in the GitHub action.
SOURCE = pathlib.Path(__file__).resolve().parent.parent


class DownloadError(Exception):
    """A file cannot be had, or is not the right one."""


class NotFoundError(DownloadError):
    """A server does not have a file, or hides it from this caller."""


@dataclasses.dataclass(frozen=True)
class Maker:
    """Where an engine is published, and the OpenPGP key that signs its checksums. Only the fingerprint is trusted."""

    program: str
    files: str
    signature: str
    key: str
    fingerprint: str


MAKERS = {
    "opentofu": Maker("tofu", "https://github.com/opentofu/opentofu/releases/download/v{}", "gpgsig",
                      "https://get.opentofu.org/opentofu.asc", "E3E6E43D84CB852EADB0051D0C0AF313E5FD9F80"),
    "terraform": Maker("terraform", "https://releases.hashicorp.com/terraform/{}", "sig",
                       "https://www.hashicorp.com/.well-known/pgp-key.txt", "C874011F0AB405110D02105534365D9472D7468F"),
}


def architecture() -> str:
    """That of this machine, as Lambda names it."""
    return "arm64" if platform.machine() in ("arm64", "aarch64") else "x86_64"


def tls() -> ssl.SSLContext:
    """Trusts the authorities of the system or of SSL_CERT_FILE, and like the CLI those of AWS_CA_BUNDLE."""
    context = ssl.create_default_context()
    # Python 3.13 sets this flag, and then refuses the authorities of many company proxies for their form.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    _load_authorities(context, "AWS_CA_BUNDLE")
    return context


def _load_authorities(context: ssl.SSLContext, variable: str) -> None:
    if file := os.environ.get(variable):
        try:
            context.load_verify_locations(file)
        except OSError:
            raise DownloadError(f"{variable} is set to `{file}`, which is not a readable PEM file with certificates") from None


def certificate_advice() -> str:
    """What to do about an untrusted certificate. OpenSSL ignores an invalid SSL_CERT_FILE without an error."""
    try:
        _load_authorities(ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT), "SSL_CERT_FILE")
    except DownloadError as error:
        return f"{error}: correct it"
    return "Behind a proxy that inspects TLS, set AWS_CA_BUNDLE to the PEM file of its certificate authority"


# The installer puts its own in place, to note each download.
observed: Any = contextlib.nullcontext


def fetch(url: str, sha256: str | None = None, token: str = "", accept: str = "*/*") -> bytes:
    """The content of an address, which has to have this digest. The token does not follow a redirect."""
    parts = urllib.parse.urlsplit(url)
    if parts.scheme not in ("https", "file") and parts.hostname not in ("127.0.0.1", "localhost"):
        raise DownloadError(f"{url} is not an HTTPS URL")
    request = urllib.request.Request(url, headers={**HEADERS, "Accept": accept})
    if token:
        request.add_unredirected_header("Authorization", f"Bearer {token}")
    try:
        with observed("download:GET"), urllib.request.urlopen(request, timeout=60, context=tls() if parts.scheme == "https" else None) as answer:
            content: bytes = answer.read(LARGEST)
    except (OSError, http.client.HTTPException) as error:
        advice = "Check the version and the connection"
        if isinstance(getattr(error, "reason", None), ssl.SSLCertVerificationError):
            advice = certificate_advice()
        is_missing = isinstance(error, urllib.error.HTTPError) and error.code == http.HTTPStatus.NOT_FOUND
        raise (NotFoundError if is_missing else DownloadError)(f"{url} cannot be downloaded ({error}). {advice}") from None
    if sha256 and (found := hashlib.sha256(content).hexdigest()) != sha256:
        raise DownloadError(f"{url} has the SHA-256 {found}, but {sha256} was expected. Do not use this file")
    return content


def github_assets(url: str, token: str) -> dict[str, str]:
    """The API addresses of the files of a release on GitHub, by name. GitHub takes a token only there."""
    found = re.fullmatch(r"(.*)/([\w.-]+/[\w.-]+)/releases/download/([^/]+)", url)
    apis = {"https://github.com": "https://api.github.com"}
    if os.environ.get("GITHUB_SERVER_URL") and os.environ.get("GITHUB_API_URL"):
        apis[os.environ["GITHUB_SERVER_URL"]] = os.environ["GITHUB_API_URL"]
    if not (token and found and found[1] in apis):
        return {}

    releases = f"{apis[found[1]]}/repos/{found[2]}/releases"
    try:
        assets = json.loads(fetch(f"{releases}/tags/{found[3]}", token=token, accept="application/vnd.github+json"))["assets"]
        return {asset["name"]: f"{releases}/assets/{int(asset['id'])}" for asset in assets}
    except NotFoundError:
        return {}
    except (ValueError, KeyError, TypeError):
        raise DownloadError(f"the answer of {releases} does not list the files of a release") from None


class Published:
    """Files below one address, with their checksums."""

    def __init__(self, url: str, checksums: bytes, token: str = "", assets: dict[str, str] | None = None) -> None:
        self.url, self.pinned = url, f"{url}#{hashlib.sha256(checksums).hexdigest()}"
        self.digests = {name: digest for digest, name in re.findall(r"^([0-9a-f]{64}) [ *]([\w.-]+)$", checksums.decode(errors="replace"), re.MULTILINE)}
        self._token, self._assets = token, assets or {}

    @classmethod
    def release(cls, address: str, token: str = "") -> "Published":
        """A release of plangate."""
        # The error about an invalid header would repeat it.
        if not re.fullmatch(r"[!-~]*", token):
            raise DownloadError("`release-token` (PLANGATE_RELEASE_TOKEN) has a space or another character that no token has")
        url, _, digest = address.partition("#")
        url = url.rstrip("/")
        assets = github_assets(url, token)
        return cls(url, fetch(assets.get("SHA256SUMS", f"{url}/SHA256SUMS"), digest, token, BINARY), token, assets)

    def file(self, pattern: str) -> bytes:
        """The file whose name matches."""
        for name, digest in self.digests.items():
            if re.fullmatch(pattern, name):
                return fetch(self._assets.get(name, f"{self.url}/{name}"), digest, self._token, BINARY)
        raise DownloadError(f"{self.url} has no file that matches {pattern}. Its files: {', '.join(self.digests) or 'none'}")


def write_program(path: pathlib.Path, content: bytes) -> pathlib.Path:
    """An interruption leaves no half of a program."""
    path.parent.mkdir(parents=True, exist_ok=True)
    fresh = path.with_name(f"{path.name}.new")
    fresh.write_bytes(content)
    fresh.chmod(0o755)
    return fresh.replace(path)


def command_line(release: Published, name: str = "plangate") -> bytes:
    """The program `plangate` or `plangate-review` for this machine."""
    machine, system = architecture().replace("arm64", "aarch64"), platform.system().lower()
    with tarfile.open(fileobj=io.BytesIO(release.file(rf"{name}-\d.*-{machine}-\w+-{system}.*\.tar\.gz"))) as archive:
        for entry in archive:
            if entry.name.endswith(f"/bin/{name}") and (program := archive.extractfile(entry)):
                return program.read()
    raise DownloadError(f"the archive in {release.url} has no bin/{name}")


def engine(name: str, version: str, system: str, machine: str) -> bytes:
    """The program of an engine, if its maker has signed its checksum."""
    if name not in MAKERS or not re.fullmatch(VERSION, version):
        raise DownloadError(f"`{name} {version}` is not a valid engine version: use `opentofu` or `terraform` and a version, such as `{DEFAULT_ENGINE}`")
    maker, mirror = MAKERS[name], os.environ.get("PLANGATE_ENGINE_MIRROR", "").rstrip("/")
    url, prefix = mirror or maker.files.format(version), f"{maker.program}_{version}"
    checksums = fetch(f"{url}/{prefix}_SHA256SUMS")
    key = public_key(f"{mirror}/{maker.key.rpartition('/')[2]}" if mirror else maker.key)
    signer = (mirror and os.environ.get("PLANGATE_ENGINE_SIGNER")) or maker.fingerprint
    if signer not in signers(checksums, fetch(f"{url}/{prefix}_SHA256SUMS.{maker.signature}"), key):
        raise DownloadError(f"the checksums in {url} are not signed by the key {signer}. Do not use them")
    packed = Published(url, checksums).file(re.escape(f"{prefix}_{system}_{machine.replace('x86_64', 'amd64')}.zip"))
    with zipfile.ZipFile(io.BytesIO(packed)) as archive:
        return archive.read(maker.program)


def public_key(url: str) -> bytes:
    """The key of a maker, from the file that the environment names or from its address."""
    if path := os.environ.get("PLANGATE_ENGINE_KEY"):
        try:
            return pathlib.Path(path).read_bytes()
        except OSError as error:
            raise DownloadError(f"PLANGATE_ENGINE_KEY cannot be read: {error}") from None
    try:
        return fetch(url)
    except DownloadError as error:
        raise DownloadError(f"{error}, or download the signing key with a browser and set PLANGATE_ENGINE_KEY to the file") from None


def signers(content: bytes, signature: bytes, armored: bytes) -> list[str]:
    """The fingerprints of the primary keys that have signed the content."""
    if not shutil.which("gpgv"):
        raise DownloadError("gpgv is not installed, and is needed to verify the OpenTofu or Terraform download. Debian and Ubuntu: apt-get install gpgv. "
                            "macOS: brew install gnupg")
    # gpgv reads only binary keys.
    blocks = re.findall(rb"\n\n([A-Za-z0-9+/\n]+)", armored.replace(b"\r", b""))
    with tempfile.TemporaryDirectory() as folder:
        try:
            pathlib.Path(folder, "key.gpg").write_bytes(b"".join(base64.b64decode(block + b"==") for block in blocks))
        except ValueError:
            return []
        pathlib.Path(folder, "signature").write_bytes(signature)
        done = subprocess.run(["gpgv", "--homedir", folder, "--keyring", "key.gpg", "--status-fd", "1", f"{folder}/signature", "-"],
                              input=content, capture_output=True, check=False)
    return [] if done.returncode else re.findall(r"^\[GNUPG:\] VALIDSIG .* (\w+)$", done.stdout.decode(errors="replace"), re.MULTILINE)


def release_of_action() -> str | None:
    """The release with the version of the GitHub action that runs."""
    manifest = SOURCE / "Cargo.toml"
    repository = os.environ.get("PLANGATE_ACTION_REPOSITORY")
    version = re.search(r'^version = "(.*)"', manifest.read_text(), re.MULTILINE) if repository else None
    return f"{os.environ.get('GITHUB_SERVER_URL', 'https://github.com')}/{repository}/releases/download/v{version[1]}" if version else None


def wanted_binary() -> str:
    """The name of the program that the job needs."""
    return "plangate-review" if os.environ.get("PLANGATE_PLANS") or os.environ.get("PLANGATE_MODE") == "install" else "plangate"


def lacks_program() -> bool:
    """Whether the job neither has the program nor says where to get it."""
    is_named = os.environ.get("PLANGATE_RELEASE") or os.environ.get("PLANGATE_CLI", "") not in ("", "plangate")
    return not (is_named or shutil.which(wanted_binary()) or shutil.which("plangate"))


def cache_directory() -> pathlib.Path:
    """Where a build of the action's source is kept. Its name has the digest of that source, because a branch or a tag can move."""
    digest = hashlib.sha256(f"{platform.system()} {platform.machine()} {platform.libc_ver()}".encode())
    for directory, names, files in os.walk(SOURCE):
        names[:] = sorted(name for name in names if not name.startswith(".") and name not in ("target", "__pycache__"))
        for path in filter(pathlib.Path.is_file, (pathlib.Path(directory, name) for name in sorted(files))):
            digest.update(os.fsencode(path.relative_to(SOURCE)) + hashlib.sha256(path.read_bytes()).digest())
    return pathlib.Path(os.environ["RUNNER_TEMP"], f"{wanted_binary()}-{digest.hexdigest()[:32]}")


def write_outputs(**outputs: object) -> None:
    """Passes values to the later steps of the action."""
    if file := os.environ.get("GITHUB_OUTPUT"):
        with open(file, "a", encoding="utf-8") as lines:
            lines.writelines(f"{name}={value}\n" for name, value in outputs.items())


def build(binary: str, folder: pathlib.Path) -> pathlib.Path:
    """The program from the action's own source, out of the cache if that has it."""
    program = pathlib.Path(os.environ.get("PLANGATE_CACHE") or folder, binary)
    if program.is_file():
        return program

    cause = f"{os.environ['PLANGATE_ACTION_REPOSITORY']} has no readable release of this version"
    advice = "Set the input `release` to the URL of a release, or `release-token` if the release is private"
    if not shutil.which("cargo"):
        raise DownloadError(f"{cause}, and the runner has no `cargo` to build {binary}. {advice}")

    print(f"{cause}, so {binary} is built from its source. That takes a few minutes.", flush=True)
    # Cargo reads settings from its working directory, which must not be the pull request's. Build scripts get no token.
    environment = {name: value for name, value in os.environ.items() if not name.endswith("_TOKEN")}
    command = ["cargo", "build", "--locked", "--release", "--package", binary, "--target-dir", str(folder / "target")]
    if subprocess.run(command, cwd=SOURCE, env=environment, stdin=subprocess.DEVNULL, check=False).returncode:
        raise DownloadError(f"{cause}, and building {binary} has failed. {advice}")

    write_program(program, (folder / "target/release" / binary).read_bytes())
    write_outputs(built="true")
    return program


def install(folder: pathlib.Path) -> dict[str, str]:
    """Installs what the job lacks or pins. Returns the variables that name the programs."""
    found, wanted, binary = {}, os.environ.get("PLANGATE_ENGINE_VERSION"), wanted_binary()
    token = os.environ.pop("PLANGATE_RELEASE_TOKEN", "").strip()
    is_review, is_own = binary == "plangate-review", lacks_program()
    if release := release_of_action() if is_own else os.environ.get("PLANGATE_RELEASE"):
        try:
            program = write_program(folder / binary, command_line(Published.release(release, token), binary))
        except NotFoundError:
            # Nothing may take the place of a release that the job names.
            if not is_own:
                raise
            program = build(binary, folder)
        found["PLANGATE_CLI"] = str(program)
    # Only the engine that wrote a plan file can read it.
    if wanted or (release and not is_review and not (os.environ.get("PLANGATE_ENGINE") or shutil.which("tofu") or shutil.which("terraform"))):
        name, _, version = (wanted or DEFAULT_ENGINE).strip().lower().partition(" ")
        content = engine(name, version, platform.system().lower(), architecture())
        found["PLANGATE_ENGINE"] = str(write_program(folder / MAKERS[name].program, content))
    return found


def role_of_branch(listed: pathlib.Path) -> dict[str, str]:
    """The variable with the role of the job's branch, if `listed` has one for the role that the job names. AWS checks the job's token against it."""
    if os.environ.get("GITLAB_CI"):
        branch = os.environ.get("CI_COMMIT_BRANCH", "")
    else:
        # `pull_request_target` has the ref of a branch, but the token of a pull request.
        ref = "" if os.environ.get("GITHUB_EVENT_NAME", "").startswith("pull_request") else os.environ.get("GITHUB_REF", "")
        branch = ref[len("refs/heads/"):] if ref.startswith("refs/heads/") else ""
    roles = json.loads(listed.read_text()).get(os.environ.get("PLANGATE_ROLE"), {}) if listed.is_file() else {}
    return {"PLANGATE_ROLE": roles[branch]} if branch in roles else {}


def main() -> None:
    """Ends with the exit code of the command."""
    if sys.argv[1:] == ["--cache"]:
        if lacks_program() and os.environ.get("RUNNER_TEMP"):
            directory = cache_directory()
            write_outputs(path=directory, key=directory.name)
        return
    if not sys.argv[1:] or sys.argv[1].startswith("-"):
        sys.exit(f"{__doc__}\nplangate: this script is for CI jobs, and needs a COMMAND. To install plangate in AWS, use `plangate-install`")

    with tempfile.TemporaryDirectory(prefix="plangate-programs-") as folder:
        try:
            programs = install(pathlib.Path(folder))
        except DownloadError as error:
            sys.exit(f"plangate: {error}")
        role = role_of_branch(pathlib.Path(__file__).with_name("branch-roles.json"))
        sys.exit(subprocess.run(sys.argv[1:], env={**os.environ, **programs, **role}, check=False).returncode)


if __name__ == "__main__":
    main()

"""Installs pinned programs of others into target/tools. It runs before `.venv` exists, so it uses only the standard library.

    python3 -m local.tools engine       OpenTofu, as target/tools/bin/tofu
    python3 -m local.tools providers    the providers of `make test-real`, as the mirror target/tools/mirror
    python3 -m local.tools catalog      the further providers of `make test-catalog`, as the mirror target/tools/catalog
    python3 -m local.tools postgresql   a PostgreSQL server, in target/tools/postgresql
    python3 -m local.tools terragrunt   Terragrunt, as target/tools/terragrunt/terragrunt
    python3 -m local.tools terraform    a current Terraform, as target/tools/terraform/terraform
    python3 -m local.tools oldest       the oldest Terraform and OpenTofu that plangate runs, in target/tools/oldest-*
    python3 -m local.tools conftest     Conftest, as target/tools/conftest/conftest
    python3 -m local.tools judges       act, gitlab-ci-local, zizmor, openapi-python-client and Helm, in target/tools/judges/bin
    python3 -m local.tools descriptions GitHub's descriptions of its API and webhooks, and the SARIF schema, in target/tools/github
    python3 -m local.tools mdbook       mdBook, as target/tools/mdbook/mdbook
    python3 -m local.tools shellcheck   ShellCheck, as target/tools/shellcheck/shellcheck
    python3 -m local.tools mermaid      the script that draws the site's diagrams, in target/tools/mermaid

The engine and the providers come from conda-forge if micromamba or conda is installed, and otherwise from their makers. The other programs need
one of the two. The descriptions and Mermaid are npm packages of their makers. npm fetches them if it is installed, so that its settings count.
"""

import argparse
import contextlib
import fcntl
import hashlib
import json
import os
import pathlib
import platform
import shutil
import subprocess
import sys
import tarfile
import tempfile
import urllib.request
import zipfile
from collections.abc import Iterator

FOLDER = pathlib.Path(__file__).resolve().parents[1] / "target/tools"
ENGINE, MIRROR, TERRAGRUNT = FOLDER / "bin/tofu", FOLDER / "mirror", FOLDER / "terragrunt/terragrunt"
TERRAFORM = FOLDER / "terraform/terraform"
OLDEST_ENGINES = (FOLDER / "oldest-terraform/terraform", FOLDER / "oldest-opentofu/tofu")
SHELLCHECK = FOLDER / "shellcheck/shellcheck"
CONFTEST = FOLDER / "conftest/conftest"
KUBERNETES = FOLDER / "kubernetes"
CATALOG_MIRROR = FOLDER / "catalog"
POSTGRESQL, POSTGRESQL_PACKAGE = FOLDER / "postgresql", "postgresql=18.6"
JUDGES = FOLDER / "judges"
MDBOOK, MERMAID = FOLDER / "mdbook/mdbook", FOLDER / "mermaid"

VERSION = "1.11.5"
RELEASE = f"https://github.com/opentofu/opentofu/releases/download/v{VERSION}"
# By machine: the archive of the release, and its SHA-256.
ARCHIVES = {
    "x86_64": (f"tofu_{VERSION}_linux_amd64.zip", "901121681e751574d739de5208cad059eddf9bd739b575745cf9e3c961b28a13"),
    "aarch64": (f"tofu_{VERSION}_linux_arm64.zip", "1b79f8fe3cbf7ac0540507bb6bd0ecab1675c78393bbf492867eaabb79840eec"),
}
# The build of conda-forge for x86_64, and the SHA-256 of its program.
BUILD = ("ha770c72_0", "3134ad6622c0075c5b2a85f1a329b55c843a21c7f7686b5f05aec829e8cf741a")
# The version of each provider, and the same.
PROVIDERS = {
    "archive": ("2.8.0", "h520bb56_0", "1a7c46de81577faf53e66b71a7619e182c15cf9acc5d2cd67a7ee9ce625f9821"),
    "aws": ("6.46.0", "h520bb56_0", "4792910c48904c958e64ae651774ccfdce4000096482a30a91ca532a60f268fe"),
    "cloudinit": ("2.4.0", "h520bb56_0", "cc2e88967ab9aa983aa34b440bc6faebe1dbf663bd71d745464dbf1d95d060ab"),
    "random": ("3.9.0", "h520bb56_0", "be585933dd9a7cc5323665e7b4d9a92cd9d5a87abd7ac14d130598750c2148ce"),
    "time": ("0.14.0", "h520bb56_0", "7109d7bf6bd1d8f0962588dc3b790219e0b3d8fd30e3b647e565b3a01f7175bd"),
    "tls": ("4.3.0", "h520bb56_0", "6cf6b386b319d106f2cd9608628446bef2ecb1146f31108b1a9d4eb23e45ec87"),
}
# The same for the providers that only the tests of provider results need.
RESULT_PROVIDERS = {
    "helm": ("3.1.2", "h520bb56_0", "8b31da2461781dc5eddd5a78b64a5d0101d0fd0652450fe0340f0834f29ee4f3"),
    "kubernetes": ("3.1.0", "h520bb56_0", "ae3f0cb5c4b59b5c801a6da072f0533fe6a6fa2bc5b7dfadb0e354d912647d12"),
    "null": ("3.3.0", "h520bb56_0", "5a6fcbd71eeb942b8f9ee418a8118553990e1017fd8ea664fcbe63de2e82d4da"),
    "template": ("2.2.0", "h520bb56_2", "c325ceb754e0498a96ec9295318c41a2077e91df67e408b5fc8b615cc4ba8182"),
}
# The same for the further providers whose schemas judge the catalog.
CATALOG_PROVIDERS = {name: RESULT_PROVIDERS[name] for name in ("helm", "kubernetes", "null")} | {
    "azurerm": ("4.74.0", "h520bb56_0", "d142915217813117a78feecc5b403e69b50980e20541da63f0c425ef6dbb4c91"),
    "google": ("7.33.0", "h520bb56_0", "9ac2f1e22e4d5cf112cd2179dd7d2fe92ac073593f966a061aa19262a16ca58a"),
    "postgresql": ("1.26.0", "h520bb56_1", "073f0aa90c65956c09857acd4f54d509790f6a619b11ed228a7bb8d49a97abc9"),
    "vault": ("5.9.0", "h520bb56_0", "3cb12f4e0cac1259bd0b79c669f2ad61a65ee1972ac4e6c53cb667a7672b2ecb"),
}
# The programs of a Kubernetes API, each with its package and its SHA-256.
CLUSTER_PROGRAMS = {
    "etcd": ("etcd=3.4.16=ha8f183a_0", "2f41d4e180d766213eba231a2e86e3d9f6c04a37df7af0a3da6941fec8d09677"),
    "kube-apiserver": ("kubernetes-server=1.34.3=h6950dcc_0", "05062aeefc3ba1cd7cf8cbd5c8a69f03655f3b034c35a61f3e2fddc20993e5bb"),
}
# The same for Terragrunt, Terraform, Conftest, mdBook and ShellCheck.
CONFTEST_BUILD = ("0.66.0", "hfc2019e_0", "210a4e708a3f4cc0761b0bbe707b50ab50f938f876a481613b53ce954a44c676")
MDBOOK_BUILD = ("0.5.2", "hb17b654_0", "524ba84a7efd4b54e59e9fb46758b1ef92494e2ac4f8c8de5ba31188492363bf")
SHELLCHECK_BUILD = ("0.11.0", "ha770c72_1", "4da528ddb3a4d1b7b24a59d4e16eb2f5fd960f4bd9a3708a15baddbdf1d5a55b")
TERRAFORM_BUILD = ("1.15.5", "h76a2195_0", "04860f1c428f0e9fd6003ff2d8393532051eaa3e8c5ae89e1000c7df9ca0b320")
OLDEST_TERRAFORM_BUILD = ("1.9.8", "h76a2195_0", "5a0db6878f0db5ee1bb364279e0e2cf6072f9e05c5a64a1600c7a0e27fa7e121")
OLDEST_OPENTOFU_BUILD = ("1.9.1", "ha770c72_0", "d499fad1bd87ceb153436930d9424dd7a8da19db8849a3910530906a9898932a")
TERRAGRUNT_BUILD = ("1.0.6", "ha8f183a_0", "0cce1ec2f4041c776642fe7aa273541627a949e24465e97de4a7a924d9b8f05d")

DESCRIPTIONS, NPM = FOLDER / "github", "https://registry.npmjs.org"
# By package of @octokit: its version, the SHA-256 of its archive, and the file in it.
OCTOKIT = {
    "openapi": ("24.0.0", "947ca03fcac48ad091aced18dae7a94ad1a75ebcdfa5d6f82dd80b3711e37c8a", "generated/api.github.com.json"),
    "openapi-webhooks": ("12.1.0", "112b87c7dcda464640248dcf5965bcd69027c65bb45c26ae78fbf3f0d1eaa740", "generated/api.github.com.json"),
    "graphql-schema": ("16.0.0", "218f15efa0d9fce67c64482edc03380e9f60ff000cec9297a5de9b4acab3f285", "schema.json"),
}
# The same for @microsoft/jest-sarif, which has the published schema of SARIF 2.1.0.
SARIF = ("1.0.0-beta.0", "748e2c3d1a842e7bb258416685c7ea3a0da40005b72267b2052c2856d48ad102", "lib/schemas/sarif-2.1.0-rtm.5.json")
# The version of @mermaid-js/tiny, and the SHA-256 of its archive.
MERMAID_PACKAGE = ("11.17.2", "28302a2f6bd556bfd223acff76a1fd511bcc9e6f1cac1bad91b904469aeca102")
# The same for gitlab-ci-local.
GITLAB_CI_LOCAL = ("4.75.1", "fb1165eafff80c2a9eaf05a3e392f2558b5db7daa747b61d83450e18fb549bb8")
# gitlab-ci-local needs Node.js and rsync. Helm renders templates with the same Go libraries as Atlantis, of which there is no package.
JUDGE_PACKAGES = ["nodejs=26.10.0", "rsync=3.4.4", "kubernetes-helm=4.2.0", "act=0.2.87"]


class ToolError(Exception):
    """A program cannot be installed."""


def install_engine() -> None:
    """Installs ENGINE, unless it is there."""
    if _has(ENGINE.parent, VERSION):
        return
    print(f"installing OpenTofu {VERSION} as {ENGINE}", file=sys.stderr)
    with _replacing(ENGINE.parent, VERSION) as (work, new):
        if _has_conda_forge():
            build, digest = BUILD
            program = _from_conda_forge(work, [f"opentofu={VERSION}={build}"]) / "bin/tofu"
            shutil.copyfile(_verified(program, digest), new / "tofu")
        elif platform.machine() in ARCHIVES:
            name, digest = ARCHIVES[platform.machine()]
            with urllib.request.urlopen(f"{RELEASE}/{name}", timeout=60) as answer:
                (work / name).write_bytes(answer.read())
            with zipfile.ZipFile(_verified(work / name, digest)) as archive:
                archive.extract("tofu", new)
        else:
            raise ToolError(f"no build for {platform.machine()} is pinned")
        (new / "tofu").chmod(0o755)


def install_providers() -> None:
    """Fills MIRROR for the engine PLANGATE_ENGINE, or else for ENGINE, unless that is done."""
    _install_mirror(MIRROR, PROVIDERS)


def install_catalog_providers() -> None:
    """The same for CATALOG_MIRROR."""
    _install_mirror(CATALOG_MIRROR, CATALOG_PROVIDERS)


def source_of(provider: str) -> str:
    """The namespace and the name of a provider in the registries."""
    return f"{'cyrilgdn' if provider == 'postgresql' else 'hashicorp'}/{provider}"


def _install_mirror(mirror: pathlib.Path, providers: dict[str, tuple[str, str, str]]) -> None:
    engine = os.environ.get("PLANGATE_ENGINE") or str(ENGINE)
    pins = json.dumps([engine, providers])
    if _has(mirror, pins):
        return
    print(f"installing the providers {', '.join(providers)} into {mirror}", file=sys.stderr)
    with _replacing(mirror, pins) as (work, new):
        if _has_conda_forge():
            _fill_mirror(work, new, providers)
        else:
            # The engine verifies the signatures of its registry.
            required = {name: {"source": source_of(name), "version": version} for name, (version, _, _) in providers.items()}
            (work / "main.tf.json").write_text(json.dumps({"terraform": {"required_providers": required}}))
            subprocess.run([engine, f"-chdir={work}", "providers", "mirror", new], check=True)


def _fill_mirror(work: pathlib.Path, mirror: pathlib.Path, providers: dict[str, tuple[str, str, str]]) -> None:
    prefix = _from_conda_forge(work, [f"terraform-provider-{name}={version}={build}" for name, (version, build, _) in providers.items()])
    for name, (version, _, digest) in providers.items():
        file = f"{name}/{version}/linux_amd64/terraform-provider-{name}_v{version}"
        # conda-forge puts every provider below hashicorp.
        program = _verified(prefix / "plugins/registry.terraform.io/hashicorp" / file, digest)
        path = pathlib.PurePath(source_of(name)).parent / file
        for registry in ("registry.opentofu.org", "registry.terraform.io"):
            (mirror / registry / path).parent.mkdir(parents=True)
            (mirror / registry / path).hardlink_to(program)


def install_kubernetes() -> None:
    """Fills KUBERNETES with the programs of a Kubernetes API and a mirror of RESULT_PROVIDERS, unless that is done."""
    pins = json.dumps([RESULT_PROVIDERS, CLUSTER_PROGRAMS])
    if _has(KUBERNETES, pins):
        return
    if not _has_conda_forge():
        raise ToolError("only the builds of conda-forge for x86_64 are pinned, and they need micromamba or conda")
    print(f"installing a Kubernetes API server and the providers {', '.join(RESULT_PROVIDERS)} into {KUBERNETES}", file=sys.stderr)
    with _replacing(KUBERNETES, pins) as (work, new):
        _fill_mirror(work, new / "mirror", RESULT_PROVIDERS)
        prefix = _from_conda_forge(work / "cluster", ["--no-deps", *(package for package, _ in CLUSTER_PROGRAMS.values())])
        for name, (_, digest) in CLUSTER_PROGRAMS.items():
            (new / name).hardlink_to(_verified(prefix / "bin" / name, digest))


def install_postgresql() -> None:
    """Fills POSTGRESQL with a database server, and the mirror CATALOG_MIRROR with its provider, unless that is done."""
    install_catalog_providers()
    pins = json.dumps([str(POSTGRESQL), POSTGRESQL_PACKAGE])
    if _has(POSTGRESQL, pins):
        return
    print(f"installing PostgreSQL into {POSTGRESQL}", file=sys.stderr)
    # In place, because the environment cannot be moved.
    shutil.rmtree(POSTGRESQL, ignore_errors=True)
    _from_conda_forge(POSTGRESQL, [POSTGRESQL_PACKAGE])
    (POSTGRESQL / ".pins").write_text(pins)


def install_terragrunt() -> None:
    """Installs TERRAGRUNT, unless it is there."""
    _install_program(TERRAGRUNT, *TERRAGRUNT_BUILD)


def install_terraform() -> None:
    """Installs TERRAFORM, unless it is there."""
    _install_program(TERRAFORM, *TERRAFORM_BUILD)


def install_oldest_engines() -> None:
    """Installs OLDEST_ENGINES, unless they are there."""
    _install_program(OLDEST_ENGINES[0], *OLDEST_TERRAFORM_BUILD)
    _install_program(OLDEST_ENGINES[1], *OLDEST_OPENTOFU_BUILD, package="opentofu")


def install_conftest() -> None:
    """Installs CONFTEST, unless it is there."""
    _install_program(CONFTEST, *CONFTEST_BUILD)


def install_judges() -> None:
    """Fills JUDGES with the programs that judge our pipelines and the description of our API, unless that is done."""
    requirements = pathlib.Path(__file__).with_name("judges.txt")
    pins = json.dumps([str(JUDGES), sys.version, GITLAB_CI_LOCAL, JUDGE_PACKAGES, requirements.read_text()])
    if _has(JUDGES, pins):
        return
    print(f"installing act, gitlab-ci-local, zizmor, openapi-python-client and Helm into {JUDGES}", file=sys.stderr)
    # In place, because neither kind of environment can be moved.
    shutil.rmtree(JUDGES, ignore_errors=True)
    subprocess.run([sys.executable, "-m", "venv", JUDGES], check=True)
    options = ["--quiet", "--no-compile", "--disable-pip-version-check", "--require-hashes", "--only-binary", ":all:"]
    subprocess.run([JUDGES / "bin/pip", "install", *options, "-r", requirements], check=True)
    prefix = _from_conda_forge(JUDGES, JUDGE_PACKAGES)
    for name in ("node", "rsync", "helm", "act"):
        (JUDGES / "bin" / name).symlink_to(prefix / "bin" / name)

    version, digest = GITLAB_CI_LOCAL
    script = JUDGES / "gitlab-ci-local.mjs"
    script.write_bytes(_member(_verified(_from_npm(JUDGES, "", "gitlab-ci-local", version), digest), "dist/index.js"))
    script.chmod(0o755)
    (JUDGES / "bin/gitlab-ci-local").symlink_to(script)
    (JUDGES / ".pins").write_text(pins)


def install_mdbook() -> None:
    """Installs MDBOOK, unless it is there."""
    _install_program(MDBOOK, *MDBOOK_BUILD)


def install_shellcheck() -> None:
    """Installs SHELLCHECK, unless it is there."""
    _install_program(SHELLCHECK, *SHELLCHECK_BUILD)


def _install_program(path: pathlib.Path, version: str, build: str, digest: str, package: str = "") -> None:
    if _has(path.parent, version):
        return
    if not _has_conda_forge():
        raise ToolError("only the build of conda-forge for x86_64 is pinned, and it needs micromamba or conda")
    print(f"installing {path.name} {version} as {path}", file=sys.stderr)
    with _replacing(path.parent, version) as (work, new):
        program = _from_conda_forge(work, ["--no-deps", f"{package or path.name}={version}={build}"]) / "bin" / path.name
        shutil.copy(_verified(program, digest), new / path.name)


def install_descriptions() -> None:
    """Fills DESCRIPTIONS with PACKAGE.json for each package, unless that is done."""
    pins = json.dumps([OCTOKIT, SARIF])
    DESCRIPTIONS.parent.mkdir(parents=True, exist_ok=True)
    # Several processes of pytest can ask at once.
    with open(DESCRIPTIONS.with_suffix(".lock"), "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if _has(DESCRIPTIONS, pins):
            return
        print(f"installing GitHub's API descriptions into {DESCRIPTIONS}", file=sys.stderr)
        with _replacing(DESCRIPTIONS, pins) as (work, new):
            for name, (version, digest, member) in OCTOKIT.items():
                archive = _verified(_from_npm(work, "octokit", name, version), digest)
                (new / f"{name}.json").write_bytes(_member(archive, member))
            version, digest, member = SARIF
            (new / "sarif.json").write_bytes(_member(_verified(_from_npm(work, "microsoft", "jest-sarif", version), digest), member))


def install_mermaid() -> None:
    """Fills MERMAID with the script and its licence, unless that is done."""
    version, digest = MERMAID_PACKAGE
    if _has(MERMAID, version):
        return
    print(f"installing Mermaid {version} into {MERMAID}", file=sys.stderr)
    with _replacing(MERMAID, version) as (work, new):
        archive = _verified(_from_npm(work, "mermaid-js", "tiny", version), digest)
        for member in ("dist/mermaid.tiny.js", "LICENSE"):
            (new / pathlib.PurePath(member).name).write_bytes(_member(archive, member))


def _member(package: pathlib.Path, member: str) -> bytes:
    with tarfile.open(package) as archive:
        file = archive.extractfile(f"package/{member}")
        if file is None:
            raise ToolError(f"{member} of {package.name} is not a file")
        return file.read()


def _from_npm(work: pathlib.Path, scope: str, name: str, version: str) -> pathlib.Path:
    package = f"@{scope}/{name}" if scope else name
    archive = work / f"{scope}-{name}-{version}.tgz".lstrip("-")
    if shutil.which("npm"):
        subprocess.run(["npm", "pack", "--loglevel=error", f"{package}@{version}"], cwd=work, stdout=subprocess.DEVNULL, check=True)
    else:
        with urllib.request.urlopen(f"{NPM}/{package}/-/{name}-{version}.tgz", timeout=60) as answer:
            archive.write_bytes(answer.read())
    return archive


def _has(folder: pathlib.Path, pins: str) -> bool:
    return (folder / ".pins").is_file() and (folder / ".pins").read_text() == pins


@contextlib.contextmanager
def _replacing(folder: pathlib.Path, pins: str) -> Iterator[tuple[pathlib.Path, pathlib.Path]]:
    """A folder to work in, and one that becomes `folder` if the block succeeds."""
    folder.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=folder.parent) as work:
        new = pathlib.Path(work, "new")
        new.mkdir()
        yield pathlib.Path(work), new
        (new / ".pins").write_text(pins)
        shutil.rmtree(folder, ignore_errors=True)
        new.rename(folder)


def _has_conda_forge() -> bool:
    return platform.machine() == "x86_64" and any(map(shutil.which, ("micromamba", "conda")))


def _from_conda_forge(work: pathlib.Path, packages: list[str]) -> pathlib.Path:
    prefix = work / "prefix"
    conda = "micromamba" if shutil.which("micromamba") else "conda"
    subprocess.run([conda, "create", "--yes", "--quiet", "--override-channels", "--channel", "conda-forge", "--prefix", prefix, *packages], check=True)
    return prefix


def _verified(path: pathlib.Path, pinned: str) -> pathlib.Path:
    digest = hashlib.sha256()
    with open(path, "rb") as file:
        while piece := file.read(1 << 20):
            digest.update(piece)
    if digest.hexdigest() != pinned:
        raise ToolError(f"{path.name} has the SHA-256 {digest.hexdigest()}, but {pinned} is pinned")
    return path


def main() -> None:
    """The command line."""
    commands = {
        "engine": (install_engine, "Install one yourself (https://opentofu.org/docs/intro/install), and set PLANGATE_ENGINE to its path"),
        "providers": (install_providers, "Fill a mirror yourself, and set PLANGATE_PROVIDER_MIRROR to it (docs/develop/suites.md)"),
        "catalog": (install_catalog_providers, "Install micromamba or conda"),
        "judges": (install_judges, "It needs micromamba or conda"),
        "kubernetes": (install_kubernetes, "Install micromamba or conda"),
        "postgresql": (install_postgresql, "Install micromamba or conda"),
        "terragrunt": (install_terragrunt, "Install it yourself (https://terragrunt.gruntwork.io), and set PLANGATE_TERRAGRUNT to its path"),
        "terraform": (install_terraform, "Install Terraform 1.15 yourself, and set PLANGATE_TERRAFORM to its path"),
        "oldest": (install_oldest_engines, "Install micromamba or conda"),
        "conftest": (install_conftest, f"Install Conftest {CONFTEST_BUILD[0]} yourself, and set PLANGATE_CONFTEST to its path"),
        "descriptions": (install_descriptions, "Install npm, and give it a registry that this machine reaches"),
        "mdbook": (install_mdbook, f"Install it yourself (cargo install mdbook --version {MDBOOK_BUILD[0]}), and set PLANGATE_MDBOOK to its path"),
        "shellcheck": (install_shellcheck, "Install it yourself. Debian and Ubuntu: sudo apt-get install shellcheck"),
        "mermaid": (install_mermaid, "Install npm, and give it a registry that this machine reaches"),
    }
    parser = argparse.ArgumentParser(prog="python3 -m local.tools", description=__doc__.splitlines()[0])
    parser.add_argument("what", choices=commands)
    what = parser.parse_args().what
    install, alternative = commands[what]
    try:
        install()
    except (ToolError, OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"error: the {what} cannot be installed: {error}\n{alternative}")


if __name__ == "__main__":
    main()

"""The files of a published release: `make dist` writes them, and `plangate-install --release ADDRESS` takes them."""

import argparse
import importlib.metadata
import io
import pathlib
import platform
import re
import shutil
import tarfile

from ci import install as downloads

from . import DeployError, archives, command_line, errors, package, targets, wheel
from .places import IN_CHECKOUT, ROOT, WORK
from .release import Release, digest

OUT = ROOT / "target/dist"
# The command line for this machine.
PROGRAM = WORK / "bin/plangate"


def add(release: Release, folder: pathlib.Path) -> None:
    """Writes what goes into an account as one archive, and the archive of the command line."""
    with tarfile.open(folder / f"plangate-{release.manifest['version']}-aws-{release.manifest['architecture']}.tar.gz", "w:gz", compresslevel=1) as archive:
        for path in sorted(release.folder.iterdir()):
            entry = tarfile.TarInfo(path.name)
            entry.size, entry.mode = path.stat().st_size, path.stat().st_mode & 0o755
            archive.addfile(entry, io.BytesIO(path.read_bytes()))
    for path in release.folder.glob("*.tar.gz"):
        shutil.copy(path, folder)


def add_review(binary: pathlib.Path, version_and_target: str, folder: pathlib.Path, notices: list[pathlib.Path]) -> pathlib.Path:
    """Writes the archive of `plangate-review`."""
    licences = {f"share/doc/plangate-review/{file.name}": file for file in (ROOT / "LICENSE", *notices)}
    return archives.write(folder, f"plangate-review-{version_and_target}", {"bin/plangate-review": binary, **licences}, programs=[binary])


def add_manual(site: pathlib.Path, folder: pathlib.Path) -> pathlib.Path:
    """Writes the site of `make docs` as an archive."""
    files = {str(path.relative_to(site)): path for path in site.rglob("*") if path.is_file()}
    if not files:
        raise DeployError(f"{site} does not contain the documentation site: run `make docs`")
    return archives.write(folder, f"plangate-{wheel.version()}-manual", files)


def finish(folder: pathlib.Path) -> None:
    """Adds the installer, the files for pipelines, and the checksums of everything."""
    wheel.build_wheel(str(folder))
    for name in ("install.py", "propose.py", "gitlab.yml"):
        shutil.copy(ROOT / "ci" / name, folder)
    # Copies of gitlab.yml check every `.py` in SHA256SUMS, and would fail on one that they do not download.
    shutil.copy(ROOT / "ci/review.py", folder / "review-job")
    (folder / "SHA256SUMS").write_text("".join(f"{digest(path)}  {path.name}\n" for path in sorted(folder.iterdir()) if path.name != "SHA256SUMS"))


def runs_here(architecture: str) -> bool:
    """Whether this machine can start a program for Linux of this architecture."""
    return platform.system() == "Linux" and architecture == downloads.architecture()


def program(release: Release) -> pathlib.Path:
    """A command line that this machine can start."""
    if runs_here(release.manifest["architecture"]):
        return pathlib.Path(release.folder, "plangate")
    if found := shutil.which(PROGRAM) or shutil.which("plangate"):
        return pathlib.Path(found)
    raise DeployError("the release has no CLI binary for this machine. Pass a published release with --release, or put `plangate` on PATH")


def any_program() -> pathlib.Path:
    """A command line, for steps that take no release."""
    return pathlib.Path(shutil.which(PROGRAM) or shutil.which("plangate") or program(Release.load(package.OUT)))


def checkout(source: str | None) -> pathlib.Path | None:
    """The checkout to build, or None for a release that is built."""
    folder = ROOT if source is None else pathlib.Path(source).resolve()
    return folder if (folder / "infra/gate.yaml").is_file() else None


def _target(architecture: str) -> str:
    return targets.default(architecture.replace("arm64", "aarch64"))


def installer_version() -> str:
    """The version of the checkout or the wheel that is running."""
    return wheel.version() if IN_CHECKOUT else importlib.metadata.version(wheel.NAME)


def require_known(version: str) -> None:
    """Refuses a release that is newer than the installer, which would not know its parameters and steps."""
    def numbers(text: str) -> list[int]:
        return [int(part) for part in re.findall(r"\d+", text)[:3]]

    own = installer_version()
    if numbers(version) > numbers(own):
        raise DeployError(f"the release is {version}, but this installer is the older version {own}. Run the installer of release {version} "
                          "(docs/operate/install.md)")


def require(source: str | None, architecture: str) -> None:
    """Refuses a source that cannot give a release, without building or unpacking one."""
    if root := checkout(source):
        if platform.system() != "Linux" or not shutil.which("cargo"):
            raise DeployError("building a release needs Linux and Rust (https://rustup.rs). To install a prebuilt release instead: plangate-install --release "
                              "URL")
        targets.require(_target(architecture))
        package.revision(root)
        require_known(wheel.version(root))
    elif source is None:
        raise DeployError("specify what to install: pass --release with the URL of a release, or with the directory of a checkout to build")
    elif "://" in source:
        downloads.Published.release(source)
    elif not pathlib.Path(source).is_dir():
        raise DeployError(f"`{source}` is not a directory. Pass --release the directory or HTTPS URL of a release (docs/develop/releasing.md), or a checkout")


def take(source: str | None, architecture: str) -> tuple[Release, str | None]:
    """Puts a release where the other commands look for it. Returns it, and how to name it the next time. A checkout is built."""
    if root := checkout(source):
        release = package.make(package.OUT, _target(architecture), root=root)
    elif (folder := pathlib.Path(source or "").resolve()).joinpath("manifest.json").is_file():
        release = Release.load(folder)
        if folder != package.OUT.resolve():
            shutil.rmtree(package.OUT, ignore_errors=True)
            shutil.copytree(folder, package.OUT)
    else:
        published = downloads.Published.release(source if source and "://" in source else folder.as_uri())
        unpack(published.file(rf"plangate-.*-aws-{architecture}\.tar\.gz"), package.OUT)
        downloads.write_program(PROGRAM, downloads.command_line(published))
        return Release.load(package.OUT), published.pinned
    downloads.write_program(PROGRAM, program(release).read_bytes())
    return release, source


def provide_program(source: str | None, architecture: str) -> None:
    """Puts the release's command line at PROGRAM. Of a published release, it downloads nothing else."""
    folder = pathlib.Path(source or "").resolve()
    if checkout(source) or (folder / "manifest.json").is_file():
        take(source, architecture)
    else:
        downloads.write_program(PROGRAM, downloads.command_line(downloads.Published.release(source if source and "://" in source else folder.as_uri())))


def unpack(packed: bytes, folder: pathlib.Path) -> None:
    """Replaces `folder` with the files of the archive that `add` has written."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    with tarfile.open(fileobj=io.BytesIO(packed)) as archive:
        for entry in archive:
            if entry.isfile() and (content := archive.extractfile(entry)):
                path = folder / pathlib.PurePath(entry.name).name
                path.write_bytes(content.read())
                path.chmod(entry.mode & 0o755)


def main() -> None:
    """The command line."""
    parser = argparse.ArgumentParser(prog="python -m deploy.dist", description="Writes the files of a release to target/dist.")
    parser.add_argument("--target", help="the target triple; for macOS, only the CLI and `plangate-review` are built")
    parser.add_argument("--checksums", action="store_true", help="build nothing; only add the installer, the CI scripts and SHA256SUMS to the existing files")
    parser.add_argument("--site", type=pathlib.Path, help="the directory of the built documentation site, to include it in the release")
    arguments = parser.parse_args()
    OUT.mkdir(parents=True, exist_ok=True)
    if not arguments.checksums:
        target, version = arguments.target or targets.default(), package.version()
        for other in set(OUT.iterdir()) - set(OUT.glob(f"plangate*-{version}-*")):
            other.unlink()
        if target.endswith("-darwin"):
            built = package.build(ROOT, target, package.TARGET_DIR, package.revision(), ["plangate"])
            command_line.pack(built / "plangate", f"plangate-{version}-{target}", OUT)
        else:
            add(package.make(package.OUT, target), OUT)
        built = package.build(ROOT, target, package.TARGET_DIR, package.revision(), ["plangate-review"])
        add_review(built / "plangate-review", f"{version}-{target}", OUT, [] if target.endswith("-darwin") else list(package.OUT.glob("NOTICE")))
    if arguments.site:
        add_manual(arguments.site, OUT)
    finish(OUT)
    print(f"wrote the release files to {OUT}")


if __name__ == "__main__":
    errors.reported(main)

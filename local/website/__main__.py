"""Builds the site into target/site, and fails if one of its links is broken."""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

from local import tools

from . import contents, link_check, sources

HERE = pathlib.Path(__file__).resolve().parent
OUT = HERE.parents[1] / "target/site"


def build(root: pathlib.Path, out: pathlib.Path) -> list[str]:
    """Writes the site of a repository. Returns what is broken in it."""
    with tempfile.TemporaryDirectory() as temporary:
        book = pathlib.Path(temporary)
        pages = sources.gather(root, book / "src")
        (book / "src/SUMMARY.md").write_text(contents.summary(root, pages))
        shutil.copytree(tools.MERMAID, book / "src/mermaid", ignore=shutil.ignore_patterns(".pins"))
        shutil.copytree(HERE / "additions", book / "additions")
        shutil.copyfile(HERE / "book.toml", book / "book.toml")
        program = os.environ.get("PLANGATE_MDBOOK") or tools.MDBOOK
        subprocess.run([program, "build", book, "--dest-dir", out], env=os.environ | {"MDBOOK_LOG": "warn"}, check=True)
    return link_check.broken(out)


def main() -> None:
    """The command line."""
    try:
        broken = build(HERE.parents[1], OUT)
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"error: the site cannot be built: {error}")
    if broken:
        sys.exit("\n".join(f"error: {each}" for each in broken))
    print(f"open {OUT / 'index.html'}")


if __name__ == "__main__":
    main()

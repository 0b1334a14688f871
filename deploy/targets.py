"""The targets that a release is built for: which of them this machine can build, and how their programs become static."""

import pathlib
import platform
import re
import shutil
import subprocess

from . import DeployError

HOST = {"arm64": "aarch64"}.get(platform.machine(), platform.machine())
# Since this version, glibc resolves names by files and DNS without loading a module.
OLDEST_GLIBC = (2, 34)
GLIBC_WITH_PACKED_RELOCATIONS = (2, 36)
# A static program would load the modules that /etc/nsswitch.conf names. They belong to another glibc, and can crash it.
NAME_SERVICES = """\
#include <nss.h>

__attribute__((constructor)) static void use_built_in_name_services(void) {
    __nss_configure_lookup("hosts", "files dns");
    __nss_configure_lookup("passwd", "files");
}
"""
NOTICES = {
    "glibc": "These programs contain the GNU C Library ({libc}), copyright Free Software Foundation, Inc. and others, under the GNU Lesser\n"
             "General Public License, version 2.1 or later: https://www.gnu.org/licenses/old-licenses/lgpl-2.1.html\n"
             "Its source is at https://sourceware.org/glibc/, and in the source package of the distribution that built this release.\n"
             "To link them with another glibc, run `make package` in plangate's source, at the revision that `plangate --version` shows.\n",
    "musl": "These programs contain musl, copyright Rich Felker and others, under the MIT License:\n"
            "https://git.musl-libc.org/cgit/musl/tree/COPYRIGHT\n",
}


def default(machine: str = HOST) -> str:
    """The gnu target, which comes with every toolchain for Linux, unless only musl can be built here."""
    gnu, musl = f"{machine}-unknown-linux-gnu", f"{machine}-unknown-linux-musl"
    return musl if obstacle(gnu) and not obstacle(musl) else gnu


def installed(target: str) -> bool:
    """Whether the toolchain has the standard library of a target."""
    libraries = subprocess.run(["rustc", "--print", "target-libdir", "--target", target], capture_output=True, text=True, check=False)
    return libraries.returncode == 0 and pathlib.Path(libraries.stdout.strip()).is_dir()


def obstacle(target: str) -> str | None:
    """Why this machine cannot build a target, and what to do."""
    if not installed(target):
        return f"the Rust toolchain does not have the target {target}. Install it with: rustup target add {target}"
    if target.endswith("-linux-musl") and not any(map(shutil.which, ("musl-gcc", f"{_machine(target)}-linux-musl-gcc"))):
        return f"a C compiler for {target} is missing: on Debian or Ubuntu, apt-get install musl-tools"
    if not target.endswith("-linux-gnu"):
        return None
    if not shutil.which(_compiler(target)):
        return f"`{_compiler(target)}`, the C compiler for {target}, is missing"
    if _glibc(target) < OLDEST_GLIBC:
        return (f"static binaries need glibc {_dotted(OLDEST_GLIBC)} or later. Build on a newer system, or for musl: rustup target add "
                f"{_machine(target)}-unknown-linux-musl, and install musl-tools")
    if not pathlib.Path(_ask_compiler(target, "-print-file-name=libc.a").strip()).is_absolute():
        return "the static glibc (libc.a) is missing: on Fedora or Amazon Linux, dnf install glibc-static"
    return None


def require(target: str) -> None:
    """Refuses a target that this machine cannot build."""
    if found := obstacle(target):
        raise DeployError(found)


def static_flags(target: str, folder: pathlib.Path) -> list[str]:
    """The flags of rustc for programs that need no library. Writes a file for the linker into `folder`."""
    if not target.endswith("-linux-gnu"):
        return []
    source = folder.absolute() / "name_services.c"
    source.parent.mkdir(parents=True, exist_ok=True)
    source.write_text(NAME_SERVICES)
    return ["-Ctarget-feature=+crt-static", f"-Clinker={_compiler(target)}", f"-Clink-arg={source}", "-Clink-arg=-Wl,--undefined=__nss_configure_lookup"]


def size_flags(target: str) -> list[str]:
    """The flags of rustc with which optimized programs are smaller, and start sooner."""
    # They abort on a panic and have no symbols, so a tenth of each would serve no backtrace.
    flags = ["-Cforce-unwind-tables=no"] if "-linux-" in target else []
    if target == "x86_64-unknown-linux-gnu":
        # With full RELRO, rustc calls each function through a table that every start must relocate. The linker's `now` gives the same protection.
        flags += ["-Crelro-level=partial", "-Clink-arg=-Wl,-z,now"]
        if _glibc(target) >= GLIBC_WITH_PACKED_RELOCATIONS:
            flags.append("-Clink-arg=-Wl,-z,pack-relative-relocs")
    return flags


def libc(target: str) -> str | None:
    """The C library that the programs of a target contain, such as `glibc 2.36`."""
    if target.endswith("-linux-gnu"):
        return f"glibc {_dotted(_glibc(target))}"
    return "musl" if target.endswith("-linux-musl") else None


def notice(libc: str) -> str:
    """The text that names a C library and its licence."""
    return NOTICES[libc.split()[0]].format(libc=libc)


def _machine(target: str) -> str:
    return target.split("-")[0]


def _compiler(target: str) -> str:
    return "cc" if _machine(target) == HOST else f"{_machine(target)}-linux-gnu-gcc"


def _ask_compiler(target: str, *arguments: str) -> str:
    return subprocess.run([_compiler(target), *arguments], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False).stdout


def _glibc(target: str) -> tuple[int, ...]:
    """The version that the C compiler links with. Empty if it has another C library."""
    macros = dict(re.findall(r"#define (\w+) (\d+)$", _ask_compiler(target, "-E", "-dM", "-include", "features.h", "-"), re.MULTILINE))
    return tuple(int(macros[name]) for name in ("__GLIBC__", "__GLIBC_MINOR__") if name in macros)


def _dotted(version: tuple[int, ...]) -> str:
    return ".".join(map(str, version))

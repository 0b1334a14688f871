"""What a Linux program needs of the system that it runs on: read from its own headers, nothing executed."""

import dataclasses
import os
import re
from collections.abc import Iterator

from elftools.common.exceptions import ELFError
from elftools.elf.dynamic import DynamicSegment
from elftools.elf.elffile import ELFFile
from elftools.elf.gnuversions import GNUVerNeedSection
from elftools.elf.sections import Section
from elftools.elf.segments import InterpSegment

from . import DeployError

MACHINES = {"EM_X86_64": "x86_64", "EM_AARCH64": "arm64"}


@dataclasses.dataclass(frozen=True)
class Program:
    """One program: its architecture as Lambda names it, the path of its loader, its libraries, the newest glibc symbol."""

    architecture: str
    loader: str | None
    libraries: tuple[str, ...]
    glibc: tuple[int, ...] | None

    @property
    def static(self) -> bool:
        """Whether it brings all that it needs."""
        return self.loader is None and not self.libraries


class _File(ELFFile):
    def iter_sections(self, type: str | None = None) -> Iterator[Section]:
        """All but the first, which is reserved. The Go programs of conda-forge have other data in its header."""
        sections = map(self.get_section, range(1, self.num_sections()))
        return (section for section in sections if type in (None, section["sh_type"]))


def read(path: str | os.PathLike[str]) -> Program:
    """Reads a program's headers; a DeployError if it is no 64-bit little-endian ELF file or a broken one."""
    with open(path, "rb") as file:
        if file.read(6) != b"\x7fELF\x02\x01":
            raise DeployError(f"{path} is not a binary for 64-bit Linux")
        try:
            return _program(_File(file))
        except (ELFError, OSError, OverflowError, ValueError) as error:
            raise DeployError(f"{path} is an incomplete or damaged binary: {error}") from None


def _program(file: ELFFile) -> Program:
    loader = None
    libraries: list[str] = []
    for segment in file.iter_segments():
        if segment["p_offset"] + segment["p_filesz"] > file.stream_len:
            raise ELFError("the file is truncated")
        if isinstance(segment, InterpSegment):
            loader = segment.get_interp_name()
        elif isinstance(segment, DynamicSegment):
            libraries += [tag.needed for tag in segment.iter_tags("DT_NEEDED")]  # type: ignore[attr-defined]
    needs = [section for section in file.iter_sections() if isinstance(section, GNUVerNeedSection)]
    versions = [version.name for section in needs for _, of_library in section.iter_versions() for version in of_library]
    glibc = [tuple(map(int, found[1].split("."))) for name in versions if (found := re.fullmatch(r"GLIBC_(\d+(?:\.\d+)+)", name))]
    return Program(MACHINES.get(file["e_machine"], file.get_machine_arch()), loader, tuple(libraries), max(glibc, default=None))

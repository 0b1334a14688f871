//! Whether a provider is a program for this machine. A lock file has the hashes of all platforms, so a hash alone does not show it.

use std::fs::{self, File};
use std::io::Read as _;
use std::path::Path;

use crate::error::{Result, io};

/// The bytes that say for which system and processor a program is.
const HEADER: u64 = 20;

/// Whether the programs of the provider's package in `folder` are scripts, or for the same machine as the runner.
pub(crate) fn is_native(folder: &Path) -> Result<bool> {
    let own = header(&std::env::current_exe().map_err(io("find the runner binary"))?)?;
    for entry in fs::read_dir(folder).map_err(io("list a provider's package"))? {
        let entry = entry.map_err(io("list a provider's package"))?;
        let is_program = entry.file_name().to_string_lossy().starts_with("terraform-provider-");
        if is_program && !fits(&header(&entry.path())?, &own) {
            return Ok(false);
        }
    }
    Ok(true)
}

fn header(program: &Path) -> Result<Vec<u8>> {
    let mut header = Vec::new();
    let file = File::open(program).map_err(io("open a binary"))?;
    file.take(HEADER).read_to_end(&mut header).map_err(io("read a binary"))?;
    Ok(header)
}

fn fits(program: &[u8], own: &[u8]) -> bool {
    program.starts_with(b"#!") || machine(program) == machine(own)
}

/// The part of a program's header that all programs for the same machine share.
fn machine(header: &[u8]) -> Vec<u8> {
    let part = |from, to| header.get(from..to).unwrap_or_default();
    if !header.starts_with(b"\x7fELF") {
        return part(0, 8).to_vec();
    }
    // Linux has two marks for its programs: 0, and 3 for those that use extensions of GNU.
    let system = header.get(7).map_or(0, |mark| if *mark == 3 { 0 } else { *mark });
    [part(0, 6), &[system], part(18, 20)].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn programs_for_other_machines_are_recognised() {
        let elf = |system: u8, processor: u8| {
            let mut header = b"\x7fELF\x02\x01\x01".to_vec();
            header.extend([system, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, processor, 0]);
            header
        };
        let (amd64, arm64, freebsd) = (elf(0, 62), elf(0, 183), elf(9, 62));
        let mac = b"\xcf\xfa\xed\xfe\x07\0\0\x01\x03\0\0\0\x02\0\0\0\x11\0\0\0".as_slice();
        let programs: [(&[u8], bool); 8] = [
            (&amd64, true),
            (&elf(3, 62), true),
            (b"#!/bin/sh", true),
            (&arm64, false),
            (&freebsd, false),
            (mac, false),
            (b"MZ", false),
            (b"", false),
        ];
        for (program, expected) in programs {
            assert_eq!(fits(program, &amd64), expected, "{program:?}");
        }
        assert!(fits(mac, mac));
    }
}

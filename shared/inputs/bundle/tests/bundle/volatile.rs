//! What the next job would bundle differently.

use std::io::{Cursor, Write as _};
use std::time::{Duration, SystemTime};

use flate2::{Compression, GzBuilder};
use plangate_bundle::{Bundle, CapturedModules, Dialect, Limits, Source};
use zip::write::SimpleFileOptions;

use super::{build, folder};

/// 2026-11-30, when the archives are built.
const BUILT: u32 = 1_796_040_000;

fn zip(year: u16) -> Vec<u8> {
    let mut archive = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, year) in [("vendored.js", 1985), ("index.js", year)] {
        let time = zip::DateTime::from_date_and_time(year, 11, 30, 12, 0, 0).unwrap();
        archive.start_file(name, SimpleFileOptions::default().last_modified_time(time)).unwrap();
    }
    archive.finish().unwrap().into_inner()
}

fn tar(time: u32) -> Vec<u8> {
    let (mut archive, mut header) = (tar::Builder::new(Vec::new()), tar::Header::new_gnu());
    header.set_size(0);
    header.set_mtime(time.into());
    archive.append_data(&mut header, "index.js", &[][..]).unwrap();
    archive.into_inner().unwrap()
}

fn gzip(content: &[u8], time: u32) -> Vec<u8> {
    let mut packed = GzBuilder::new().mtime(time).write(Vec::new(), Compression::fast());
    packed.write_all(content).unwrap();
    packed.finish().unwrap()
}

#[test]
fn an_archive_counts_as_rebuilt_only_if_it_has_the_time_of_its_build() {
    for (case, content, is_rebuilt) in [
        ("zip", zip(2026), true),
        ("reproducible zip", zip(1980), false),
        ("tar", tar(BUILT), true),
        ("reproducible tar", tar(0), false),
        ("gzip", gzip(b"text", BUILT), true),
        ("tar in gzip -n", gzip(&tar(BUILT), 0), true),
        ("reproducible tar in gzip -n", gzip(&tar(0), 0), false),
        ("damaged zip", b"PK\x03\x04".to_vec(), false),
        ("text", vec![b'7'; 2000], false),
    ] {
        let dir = folder(&[("main.tf", "")]);
        let mut file = std::fs::File::create(dir.path().join("package")).unwrap();
        file.write_all(&content).unwrap();
        file.set_modified(SystemTime::UNIX_EPOCH + Duration::from_secs(BUILT.into())).unwrap();
        let rebuilt = build(&dir).unwrap().rebuilt_archives(&Source::alone(dir.path()));
        assert_eq!(rebuilt, Vec::from_iter(is_rebuilt.then_some("package")), "{case}");
    }
}

#[test]
fn only_an_archive_that_is_both_bundled_and_written_is_overwritten() {
    let main = ["bundled.zip", "absent.zip", "notes.txt"].map(|name| {
        format!("data \"terraform_archive\" \"{}\" {{ output_path = \"{name}\" }}\n", name.replace('.', "_"))
    });
    let zip = "PK\x03\x04";
    let dir = folder(&[("main.tf", &main.concat()), ("bundled.zip", zip), ("other.zip", zip), ("notes.txt", "notes")]);
    assert_eq!(build(&dir).unwrap().overwritten_archives(), ["bundled.zip"]);
    super::write(dir.path(), ".terraformignore", "bundled.zip\n");
    assert!(build(&dir).unwrap().overwritten_archives().is_empty());
}

#[test]
fn a_provider_is_pinned_by_a_committed_lock_file_or_an_exact_version() {
    let lock = "provider \"example.test/a/b\" {\n  version = \"1.0.0\"\n  hashes = [\"h1:AAAA\"]\n}\n";
    for (version, is_committed, is_unpinned) in [
        ("~> 1.0", false, true),
        (">= 1, != 2.0.0", false, true),
        ("~> 1.0", true, false),
        ("= 1.0.0", false, false),
        ("1.0.0", false, false),
    ] {
        let main = format!(
            "terraform {{\n required_providers {{\n b = {{ source = \"example.test/a/b\", version = \"{version}\" }}\n}}\n}}"
        );
        let dir = folder(&[("main.tf", &main), (if is_committed { ".terraform.lock.hcl" } else { "notes.txt" }, lock)]);
        let source = Source::alone(dir.path()).with_lock_file(lock.into());
        let bundle =
            Bundle::build_with_modules(&source, &CapturedModules::none(), Some(Dialect::OpenTofu), &Limits::default());
        assert_eq!(
            bundle.unwrap().unpinned_providers(),
            Vec::from_iter(is_unpinned.then_some("example.test/a/b")),
            "{version}"
        );
    }
}

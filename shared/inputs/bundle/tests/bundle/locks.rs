//! The engine completes the lock file for the bundle, from a mirror with two versions.

use plangate_bundle::{Bundle, CapturedModules, LOCK_FILE_NAME, Limits, Locker, Source};

use super::modules::{engine, repository};
use super::{folder, paths, unpack, write};

#[test]
fn a_completed_lock_file_keeps_committed_versions_and_marks_the_others() {
    let (mirror, (program, dialect), limits) = (folder(&[]), engine(), Limits::default());
    for package in ["1.0.0/linux_arm64", "1.0.0/darwin_arm64", "2.0.0/linux_arm64", "2.0.0/darwin_arm64"] {
        write(mirror.path(), &format!("example.test/a/b/{package}/terraform-provider-b"), package);
    }
    let main = |version: &str| {
        format!(
            "terraform {{\n required_providers {{\n b = {{ source = \"example.test/a/b\", version = \"{version}\" }}\n}}\n}}"
        )
    };
    let complete = |source: &Source, platform| {
        let locker = Locker {
            program: &program,
            adds_platforms: true,
            platform: Some(platform),
            mirror: mirror.path().to_str(),
        };
        locker.complete(source, &CapturedModules::none(), Some(dialect), &limits, &|| ()).unwrap()
    };
    let chosen = |source: Source, lock: &[u8]| {
        let bundle = Bundle::build_with_modules(
            &source.with_lock_file(lock.to_vec()),
            &CapturedModules::none(),
            Some(dialect),
            &limits,
        );
        let one =
            unpack(&bundle.unwrap(), &folder(&[])).check_configuration(dialect).unwrap().setup().providers.remove(0);
        (one.version, one.committed, String::from_utf8_lossy(lock).matches("h1:").count())
    };
    let (without, _) = repository(&[("main.tf", &main("< 2"))]);
    let (source, before) = (Source::alone(without.path()), paths(without.path()));
    let lock = complete(&source, "darwin_arm64").unwrap();
    assert_eq!(chosen(source.clone(), &lock), ("1.0.0".to_owned(), false, 1));
    assert_eq!(paths(without.path()), before);
    let text = std::str::from_utf8(&lock).unwrap();
    write(without.path(), LOCK_FILE_NAME, text);
    assert!(!chosen(source, &lock).1, "the file is not committed");

    let (with, _) = repository(&[("main.tf", &main(">= 1")), (LOCK_FILE_NAME, text)]);
    let source = Source::alone(with.path());
    assert_eq!(complete(&source, "darwin_arm64"), None);
    let both = complete(&source, "linux_arm64").unwrap();
    assert_eq!(chosen(source.clone(), &both), ("1.0.0".to_owned(), true, 2));
    assert_eq!(std::fs::read(with.path().join(LOCK_FILE_NAME)).unwrap(), lock);
    assert_eq!(complete(&source.with_lock_file(both), "linux_arm64"), None);

    let unused = format!("{text}\nprovider \"example.test/long/gone\" {{\n  version = \"1.0.0\"\n}}\n");
    let (with, _) = repository(&[("main.tf", &main(">= 1")), (LOCK_FILE_NAME, &unused)]);
    let source = Source::alone(with.path());
    let lock = complete(&source, "linux_arm64").unwrap();
    assert_eq!(chosen(source, &lock), ("1.0.0".to_owned(), true, 2), "an unused entry needs no package");
}

#[test]
fn an_import_block_needs_the_provider_of_its_target() {
    let (_, dialect) = engine();
    for (name, content, expected) in [
        ("main.tf", "import {\n to = random_id.a[each.key]\n id = 1\n}", Some("random")),
        ("main.tf", "import {\n to = random_id.a\n id = 1\n provider = other.west\n}", Some("other")),
        ("main.tf", "import {\n to = module.m[0].random_id.a\n id = 1\n}", None),
        ("main.tf", "import {\n to = terraform_data.a\n id = 1\n}", None),
        ("main.tf.json", r#"{"import": [{"to": "random_id.a", "id": "1"}]}"#, Some("random")),
    ] {
        let files = folder(&[(name, content), (LOCK_FILE_NAME, "")]);
        let bundle = Bundle::build(files.path(), &Limits::default()).unwrap();
        let configuration = unpack(&bundle, &folder(&[])).check_configuration(dialect).unwrap();
        let provider = configuration.providers().first().and_then(|address| address.rsplit('/').next());
        assert_eq!(provider, expected, "{content}");
    }
}

//! Provider packages in the workspace's bucket: what a phase takes from there, what it downloads, and what it stores.

use base64::Engine as _;
use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::Receipt;
use serde_json::json;

use crate::stage::{EXCHANGE, NOW, RUN, SEALED, Stage, WS};

const PROGRAM: &[u8] = b"#!program";
/// The program for Windows, whose hash the lock file has too.
const OTHER_PLATFORM: &[u8] = b"MZ program";

const MAIN: &str = "terraform {\n  required_providers {\n    sample = { source = \"acme/sample\" }\n  }\n}\n";

/// `init` of an engine that skips no provider: one that is excluded from `direct` comes from the mirror by a link, any other one from the registry.
const INIT: &str = r#"
P=providers/registry.terraform.io/acme/sample/1.0.0
mkdir -p $TF_DATA_DIR/$P
if grep -q 'exclude = \["registry.terraform.io/acme/sample"\]' $TF_CLI_CONFIG_FILE; then
  M=$(sed -n 's/.*path = "\(.*\)"/\1/p' $TF_CLI_CONFIG_FILE)
  ln -s $M/${P#providers/}/linux_amd64 $TF_DATA_DIR/$P/linux_amd64
  test -x $TF_DATA_DIR/$P/linux_amd64/terraform-provider-sample_v1.0.0 || exit 1
else
  echo asked >> $F/registry
  mkdir $TF_DATA_DIR/$P/linux_amd64
  printf '#!program' > $TF_DATA_DIR/$P/linux_amd64/terraform-provider-sample_v1.0.0
fi
"#;

/// The digest in the `h1` hash of a package with this program.
fn package(program: &[u8]) -> Digest {
    Digest::of(format!("{}  terraform-provider-sample_v1.0.0\n", Digest::of(program).hex()).as_bytes())
}

/// The key of a package with this program.
fn key_of(program: &[u8]) -> String {
    format!("providers/linux_amd64/{}.tar.zst", package(program).hex())
}

/// The key of the provider's package.
fn key() -> String {
    key_of(PROGRAM)
}

/// A package as plans store it.
fn archive(program: &[u8]) -> Vec<u8> {
    let mut header = tar::Header::new_ustar();
    header.set_path("terraform-provider-sample_v1.0.0").unwrap();
    header.set_size(program.len() as u64);
    header.set_cksum();
    let mut archive = tar::Builder::new(zstd::Encoder::new(Vec::new(), 1).unwrap());
    archive.append(&header, program).unwrap();
    archive.into_inner().unwrap().finish().unwrap()
}

/// Gives the run a configuration with the provider, and gives the lock file's digest.
fn with_provider(stage: &mut Stage) -> Digest {
    let h1 = base64::engine::general_purpose::STANDARD.encode(package(PROGRAM).raw());
    let other = base64::engine::general_purpose::STANDARD.encode(package(OTHER_PLATFORM).raw());
    let lock = format!(
        "provider \"registry.terraform.io/acme/sample\" {{\n  version = \"1.0.0\"\n  hashes = [\"zh:00\", \"h1:{other}\", \"h1:{h1}\"]\n}}\n"
    );
    stage.engine("init", INIT);
    stage.bundle(&[("main.tf", MAIN), (".terraform.lock.hcl", &lock)]);
    Digest::of(lock.as_bytes())
}

fn planning() -> Stage {
    let mut stage = Stage::planning();
    with_provider(&mut stage);
    stage
}

/// How often the registry was asked.
fn asked(stage: &Stage) -> usize {
    std::fs::read_to_string(stage.folder.path().join("engine/registry")).unwrap_or_default().lines().count()
}

/// Plans the run once more.
fn plan_again(stage: &Stage) -> Receipt {
    for (bucket, key) in stage.memory.keys() {
        if key.contains(RUN) {
            stage.memory.delete(&bucket, &key);
        }
    }
    let receipt = stage.run();
    assert_eq!(receipt.failure, None);
    receipt
}

#[test]
fn a_provider_is_downloaded_once() {
    let stage = planning();
    assert_eq!(stage.run().failure, None);
    let log = stage.printed();
    assert!(
        log.contains("provider registry.terraform.io/acme/sample 1.0.0: from its registry, 9 bytes unpacked"),
        "{log}"
    );
    assert!(log.contains("provider registry.terraform.io/acme/sample 1.0.0: cached for later runs, "), "{log}");
    plan_again(&stage);
    assert_eq!(asked(&stage), 1);
    let log = stage.printed().split_off(log.len());
    assert!(log.contains("provider registry.terraform.io/acme/sample 1.0.0: from the workspace's bucket, "), "{log}");
    assert!(!log.contains("cached for later runs"), "{log}");
}

#[test]
fn an_apply_uses_what_its_plan_has_kept_and_stores_nothing() {
    let planned = planning();
    assert_eq!(planned.run().failure, None);
    let kept = planned.memory.get(SEALED, &key()).unwrap().bytes;
    for (is_kept, downloads) in [(true, 0), (false, 1)] {
        let mut stage = Stage::applying();
        let lock_file = with_provider(&mut stage);
        stage.order["approved"]["lock_file"] = json!(lock_file);
        if is_kept {
            stage.memory.put(SEALED, &key(), &kept, None);
        }
        let receipt = stage.run();
        assert_eq!((receipt.failure, asked(&stage)), (None, downloads));
        assert_eq!(stage.memory.get(SEALED, &key()).is_some(), is_kept);
    }
}

#[test]
fn init_skips_a_kept_provider_and_the_plan_finds_it_installed() {
    let stage = planning();
    stage.memory.put(SEALED, &key(), &archive(PROGRAM), None);
    stage.engine("init", "case $TF_REATTACH_PROVIDERS in *registry.terraform.io/acme/sample*) ;; *) exit 1 ;; esac");
    let program =
        "$TF_DATA_DIR/providers/registry.terraform.io/acme/sample/1.0.0/linux_amd64/terraform-provider-sample_v1.0.0";
    stage.engine("plan", format!("test -x {program} && test -z \"$TF_REATTACH_PROVIDERS\" && exit 2; exit 1"));
    assert_eq!(stage.run().failure, None);
}

#[test]
fn a_waiting_task_unpacks_providers_and_uses_only_those_of_the_approved_lock_file() {
    for (planned, is_used) in [(PROGRAM, true), (&b"#!another"[..], false)] {
        let mut stage = Stage::applying();
        let h1 = base64::engine::general_purpose::STANDARD.encode(package(planned).raw());
        let lock = format!(
            "provider \"registry.terraform.io/acme/sample\" {{\n  version = \"1.0.0\"\n  hashes = [\"h1:{h1}\"]\n}}\n"
        );
        stage.bundle(&[("main.tf", MAIN), (".terraform.lock.hcl", &lock)]);
        let mut plan_order = Stage::planning().order;
        plan_order["bundle"] = stage.order["bundle"].clone();
        stage.memory.put(EXCHANGE, &format!("orders/{WS}/{RUN}/plan.json"), plan_order.to_string().as_bytes(), None);
        let platform = plangate_bundle::this_platform();
        stage.memory.put(SEALED, &key_of(planned).replace("linux_amd64", &platform), &archive(planned), None);

        stage.order["approved"]["lock_file"] = json!(with_provider(&mut stage));
        stage.engine("init", INIT.replace("linux_amd64", &platform));
        stage.engine("version.json", json!({"terraform_version": "9.9.9", "platform": platform}).to_string());
        stage.send_order();
        assert_eq!(stage.run_ahead("600").unwrap().failure, None);
        assert_eq!((stage.printed().contains("unpacked in advance"), asked(&stage)), (is_used, usize::from(!is_used)));
    }
}

#[test]
fn a_wrong_package_is_never_used_and_the_next_plan_replaces_it() {
    let stage = planning();
    assert_eq!(stage.run().failure, None);
    let good = stage.memory.get(SEALED, &key()).unwrap().bytes;
    let other = archive(b"#!pr0gram");
    for (number, wrong) in [other.as_slice(), b"no archive", b"", &good[..good.len() / 2]].into_iter().enumerate() {
        stage.memory.put(SEALED, &key(), wrong, None);
        plan_again(&stage);
        assert_eq!(asked(&stage), number + 2);
        assert_eq!(stage.memory.get(SEALED, &key()).unwrap().bytes, good);
    }
    assert!(stage.printed().contains("the cached package is not used: "), "{}", stage.printed());
}

#[test]
fn the_package_of_another_platform_is_not_used() {
    let stage = planning();
    stage.memory.put(SEALED, &key_of(OTHER_PLATFORM), &archive(OTHER_PLATFORM), None);
    assert_eq!(stage.run().failure, None);
    plan_again(&stage);
    assert_eq!(asked(&stage), 1);
    assert!(stage.printed().contains("is for another platform"), "{}", stage.printed());
}

#[test]
fn a_provider_that_the_lock_file_does_not_name_is_refused_and_not_kept() {
    let stage = planning();
    stage.engine("init", INIT.replace("#!program", "#!pr0gram"));
    assert_eq!(stage.fails().0, FailureReason::LockFileInvalid);
    assert!(!stage.memory.keys().iter().any(|(_, key)| key.starts_with("providers/")));
}

#[test]
fn without_rights_or_with_a_broken_bucket_runs_go_on_with_the_registry() {
    for (call, told) in [
        ("list", "cannot read the provider cache: "),
        ("open", "providers are not cached for later runs: "),
        ("replace", "not cached for later runs: "),
    ] {
        let stage = planning();
        stage.memory.break_after(call, "providers/", 0);
        assert_eq!(stage.run().failure, None);
        plan_again(&stage);
        assert_eq!(asked(&stage), 2, "{call}");
        assert!(stage.printed().contains(told), "{}", stage.printed());
    }
}

#[test]
fn a_plan_renews_what_it_uses_before_it_expires() {
    let stage = planning();
    assert_eq!(stage.run().failure, None);
    let now = NOW.parse::<Timestamp>().unwrap().unix_seconds();
    for (days, renewed) in [(6, 0), (8, 1)] {
        *stage.memory.written.lock().unwrap() = now - days * 24 * 3600;
        plan_again(&stage);
        assert_eq!(stage.memory.renewed.lock().unwrap().len(), renewed);
    }
    assert_eq!(asked(&stage), 1);
}

#[test]
fn a_full_bucket_takes_no_more_packages() {
    let stage = planning();
    for number in 0..1000 {
        stage.memory.put(SEALED, &format!("providers/linux_amd64/{number}"), b"", None);
    }
    assert_eq!(stage.run().failure, None);
    assert_eq!(stage.memory.get(SEALED, &key()).map(|version| version.id), None);
    assert!(stage.printed().contains("does not fit into the provider cache"), "{}", stage.printed());
}

#[test]
fn providers_of_the_image_are_not_kept() {
    let mut stage = planning();
    stage.settings["provider_mirror"] = json!("/opt/providers");
    assert_eq!(stage.run().failure, None);
    assert_eq!(stage.memory.get(SEALED, &key()).map(|version| version.id), None);
    assert!(stage.printed().contains("sample 1.0.0: from the image, 9 bytes"), "{}", stage.printed());
}

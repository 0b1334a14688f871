use std::ffi::OsString;
use std::fs;
use std::os::linux::net::SocketAddrExt as _;
use std::os::unix::net::{SocketAddr, UnixStream};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

use bytes::Bytes;
use plangate_base::digest::Digest;
use serde_json::{Value, json};

use super::excerpt::Excerpt;
use super::recording::{EMPTY_REQUEST, Protocol, Recording};
use super::{Recordings, recorder, replay};
use crate::engine::Engine;
use crate::folder::Folder;
use crate::plan_file;
use crate::providers::Package;
use crate::stop::Stop;

/// Makes one call of the only replayed provider, and gives the body of its answer.
fn call((_, providers): (OsString, OsString), path: &str, request: &'static [u8]) -> Vec<u8> {
    let providers: Value = serde_json::from_slice(providers.as_encoded_bytes()).unwrap();
    let name = providers["a/b/c"]["Addr"]["String"].as_str().unwrap().strip_prefix('@').unwrap();
    let stream = UnixStream::connect_addr(&SocketAddr::from_abstract_name(name).unwrap()).unwrap();
    stream.set_nonblocking(true).unwrap();
    tokio::runtime::Builder::new_current_thread().enable_io().build().unwrap().block_on(async {
        let (mut client, connection) =
            h2::client::handshake(tokio::net::UnixStream::from_std(stream).unwrap()).await.unwrap();
        tokio::spawn(connection);
        let head = http::Request::post(format!("http://localhost{path}")).body(()).unwrap();
        let (response, mut sending) = client.send_request(head, false).unwrap();
        sending.send_data(Bytes::from_static(request), true).unwrap();
        let body = response.await.unwrap().into_body().data().await;
        body.map(|piece| piece.unwrap().to_vec()).unwrap_or_default()
    })
}

#[test]
fn nothing_counts_after_a_call_that_was_not_recorded() {
    let recording = Recording { protocol: Protocol::V5, schema: Bytes::from_static(b"schema"), identities: None };
    let recordings = Recordings::from([("a/b/c".to_owned(), recording)]);
    let result = |path, request| replay::during(&recordings, |variable| call(variable, path, request)).unwrap();
    assert_eq!(result("/tfplugin5.Provider/GetSchema", EMPTY_REQUEST).unwrap(), b"schema");
    assert_eq!(result("/tfplugin5.Provider/GetResourceIdentitySchemas", EMPTY_REQUEST).unwrap(), b"");
    assert_eq!(result("/plugin.GRPCStdio/StreamStdio", EMPTY_REQUEST).unwrap(), b"");
    assert_eq!(result("/tfplugin5.Provider/GetSchema", b"\0\0\0\0\x02\x08\x01"), None);
    assert_eq!(result("/tfplugin5.Provider/UpgradeResourceState", EMPTY_REQUEST), None);
    assert_eq!(result("/tfplugin6.Provider/GetProviderSchema", EMPTY_REQUEST), None);
}

/// It calls no service, because nothing is refreshed. Only the provider's schema makes `password` and `value` sensitive.
const CONFIGURATION: &str = r#"
provider "aws" {
  region                      = "eu-central-1"
  access_key                  = "none"
  secret_key                  = "none"
  skip_credentials_validation = true
  skip_requesting_account_id  = true
  skip_metadata_api_check     = true
}
resource "aws_db_instance" "old" {
  identifier     = "orders"
  instance_class = "db.t4g.small"
  password       = "a-new-password"
}
resource "aws_ssm_parameter" "new" {
  name  = "/orders/token"
  type  = "SecureString"
  value = "a-token"
}
data "aws_iam_policy_document" "later" {
  statement {
    actions   = ["ssm:GetParameter"]
    resources = [aws_ssm_parameter.new.arn]
  }
}
"#;

/// A state in the form of version 4 of the provider: the database has an older schema, and an attribute that no longer exists.
fn older_state(provider: &str) -> Value {
    let resource = |kind: &str, version: u8, attributes: Value| {
        let instance = json!({"schema_version": version, "attributes": attributes, "sensitive_attributes": []});
        json!({"mode": "managed", "type": kind, "name": "old", "provider": format!("provider[\"{provider}\"]"), "instances": [instance]})
    };
    let database = json!({"id": "orders", "resource_id": "db-ABCDEF", "identifier": "orders", "name": "shop",
        "instance_class": "db.t4g.micro", "password": "an-old-password"});
    let key = json!({"id": "AKIAOLD", "user": "ci", "secret": "an-old-secret", "status": "Active"});
    let resources = [resource("aws_db_instance", 1, database), resource("aws_iam_access_key", 0, key)];
    json!({"version": 4, "terraform_version": "1.3.0", "serial": 1, "lineage": "old", "outputs": {}, "resources": resources})
}

fn named(variable: &str) -> PathBuf {
    std::env::var_os(variable).unwrap_or_else(|| panic!("{variable} is not set: run `make test-real`")).into()
}

/// What a command of the engine prints. It must succeed.
fn output(engine: &Path, folder: &Path, arguments: &[&str], variable: Option<(OsString, OsString)>) -> Vec<u8> {
    let mut command = Command::new(engine);
    command.args(arguments).current_dir(folder).env_clear().env("HOME", folder).env("CHECKPOINT_DISABLE", "1");
    let done = command.envs(variable).output().unwrap();
    assert!(done.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&done.stderr));
    done.stdout
}

#[test]
#[ignore = "needs both engines and the real provider for AWS: `make test-real`"]
fn a_replayed_schema_gives_the_document_of_the_real_provider() {
    let mirror = named("PLANGATE_PROVIDER_MIRROR");
    for binary in [named("PLANGATE_ENGINE"), named("PLANGATE_TERRAFORM")] {
        let registry = if binary.ends_with("tofu") { "registry.opentofu.org" } else { "registry.terraform.io" };
        let source = format!("{registry}/hashicorp/aws");
        let work = tempfile::tempdir().unwrap();
        let run = |arguments: &[&str], variable| output(&binary, work.path(), arguments, variable);
        fs::write(work.path().join("main.tf"), CONFIGURATION).unwrap();
        fs::write(work.path().join("terraform.tfstate"), older_state(&source).to_string()).unwrap();
        run(&["init", &format!("-plugin-dir={}", mirror.display())], None);
        run(&["plan", "-refresh=false", "-out=plan"], None);
        let real = run(&["show", "-json", "plan"], None);

        let installed = work.path().join(".terraform/providers");
        let version = fs::read_dir(installed.join(&source)).unwrap().next().unwrap().unwrap();
        let path = fs::canonicalize(version.path().join(plangate_bundle::this_platform())).unwrap();
        let package = Package { source: source.clone(), version: String::new(), path, digest: Digest::of(b"") };
        let engine = Engine {
            binary: binary.clone(),
            environment: Vec::new(),
            directory: work.path().to_owned(),
            user: None,
            grace: Duration::ZERO,
            deadline: Instant::now(),
            stop: Stop::default(),
            end_leftovers: false,
        };
        let folder = Folder::create(work.path(), &"too-long-for-a-socket-".repeat(6), None).unwrap();
        let recording = recorder::record(&package, &engine, &folder).unwrap();
        assert_eq!(recording.protocol, Protocol::V5);
        let recording = Recording::parse(&recording.to_bytes().unwrap()).unwrap();
        // Without its package, the engine cannot have started the provider.
        fs::remove_dir_all(installed).unwrap();
        let recordings = Recordings::from([(source, recording)]);
        let plan = fs::read(work.path().join("plan")).unwrap();
        let excerpt = Excerpt::of(&recordings, plan_file::of_engine(&plan, u64::MAX).unwrap()).unwrap();
        let size = |recordings: &Recordings| recordings.values().map(|one| one.schema.len()).sum::<usize>();
        assert!(excerpt.suffices_for(&real) && size(&excerpt.recordings) < size(&recordings) / 10);
        for recordings in [&recordings, &excerpt.recordings] {
            let replayed = replay::during(recordings, |variable| run(&["show", "-json", "plan"], Some(variable)));
            assert!(replayed.unwrap().unwrap() == real, "{} shows another document", binary.display());
        }

        let document: Value = serde_json::from_slice(&real).unwrap();
        let change = |address: &str| {
            let mut changes = document["resource_changes"].as_array().unwrap().iter();
            &changes.find(|one| one["address"] == address).unwrap()["change"]
        };
        assert_eq!(change("aws_db_instance.old")["before"]["id"], "db-ABCDEF", "the provider has upgraded the state");
        assert_eq!(change("aws_iam_access_key.old")["before_sensitive"]["secret"], true);
        assert_eq!(change("aws_ssm_parameter.new")["after_sensitive"]["value"], true);
    }
}

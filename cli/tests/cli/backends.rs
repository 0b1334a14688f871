//! How the commands resolve a backend, against a fake S3. In `tests/test_backend_spellings.py`, the engine judges.

use std::path::Path;
use std::process::Command;

use plangate_api::ErrorCode;
use serde_json::{Value, json};

use crate::gate::{Gate, Reply, Said, ok, prepared, refuse, write};
use crate::migration::{backend, reads, repository, text, workspaces};
use crate::purposes::Repository;
use crate::repositories::repo;
use crate::runs::workspace_id;

const REGION: &str = "eu-north-1";
const STATE: &str = r#"{"version": 4, "serial": 1, "lineage": "a", "resources": []}"#;
const ROOT: &str = "provider \"aws\" {}\n";
const READS_WORKSPACE: &str = "output \"stage\" {\n  value = terraform.workspace\n}\n";

/// The bucket `old`, with a state at each of `keys`.
fn s3(keys: &'static [&'static str]) -> Gate {
    Gate::answering(move |request, _| {
        let reply = if !request.header("authorization").unwrap().contains(REGION) {
            Reply::new(301, "<Error><Code>PermanentRedirect</Code></Error>")
        } else if let Some(prefix) = request.parameter("prefix") {
            let found = keys.iter().filter(|key| key.starts_with(&prefix));
            let found: String = found.map(|key| format!("<Contents><Key>{key}</Key></Contents>")).collect();
            Reply::new(200, format!("<ListBucketResult>{found}</ListBucketResult>"))
        } else if request.method == "HEAD" {
            Reply::new(200, "")
        } else if request.parameter("encryption").is_some() {
            Reply::new(404, "<Error><Code>ServerSideEncryptionConfigurationNotFoundError</Code></Error>")
        } else if keys.iter().any(|key| request.path().replace("%3A", ":") == format!("/old/{key}")) {
            Reply::new(200, STATE).with("etag", "\"1\"")
        } else {
            Reply::new(404, "<Error><Code>NoSuchKey</Code></Error>")
        };
        reply.with("x-amz-bucket-region", REGION)
    })
}

fn locked(settings: &str) -> String {
    backend(&format!("bucket = \"old\"; region = \"{REGION}\"; use_lockfile = true; {settings}"))
}

fn keep(s3: &Gate, repository: &Repository, arguments: &[&str]) -> Said {
    let arguments = [&["init", "--keep-state", "--json"], arguments].concat();
    repo(None, repository, repository.folder.path(), &arguments, &[("AWS_ENDPOINT_URL", &s3.address())])
}

/// Pastes the command that `said` has printed into a shell.
fn run_next(s3: &Gate, repository: &Repository, said: &Said) {
    let binaries = Path::new(env!("CARGO_BIN_EXE_plangate")).parent().unwrap();
    let path = format!("{}:{}", binaries.display(), repository.programs.path().display());
    let home = tempfile::tempdir().unwrap();
    let model = prepared(None, &[], &[("AWS_ENDPOINT_URL", &s3.address()), ("PATH", &path)], home.path());

    let mut shell = Command::new("/bin/sh");
    shell.env_clear().envs(model.get_envs().filter_map(|(name, value)| Some((name, value?))));
    shell.args(["-c", said.json()["next_command"].as_str().unwrap()]).current_dir(repository.folder.path());
    let output = shell.output().unwrap();
    assert!(output.status.success(), "{output:?}");
}

/// The keys of the states that the workspaces keep.
fn kept_keys(repository: &Repository) -> Vec<String> {
    let all = workspaces(repository);
    let all = all.as_object().into_iter().flatten();
    let mut keys: Vec<String> = all.map(|(_, one)| one["backend"]["key"].as_str().unwrap().to_owned()).collect();
    keys.sort();
    keys
}

fn cause(said: &Said) -> String {
    assert_eq!(said.code, 3, "{said:?}");
    said.json()["left_out"][0]["message"].as_str().unwrap().to_owned()
}

#[test]
fn the_first_command_keeps_what_is_certain_and_the_one_that_it_prints_keeps_the_rest() {
    let s3 = s3(&["plain", "only-default", "env:/blue/two", "env:/green/two", "env:/live/quiet", "env:/a/b/plain"]);
    let by_variable = "variable \"stage\" {}\nlocals {\n  key = \"shop/${var.stage}\"\n}\n";
    let repository = repository(&[
        ("plain/main.tf", &locked("key = \"plain\"")),
        ("only-default/main.tf", &(locked("key = \"only-default\"") + READS_WORKSPACE)),
        ("no-region/main.tf", &backend("bucket = \"old\"; key = \"no-region\"; use_lockfile = true")),
        (
            "two/main.tf",
            &(backend(&format!("bucket = \"old\"; key = \"two\"; region = \"{REGION}\"")) + READS_WORKSPACE),
        ),
        ("quiet/main.tf", &locked("key = \"quiet\"")),
        ("it's open/main.tf", &backend(&format!("bucket = \"old\"; key = \"open\"; region = \"{REGION}\""))),
        ("shop/main.tofu", &(locked("key = local.key") + by_variable)),
        ("shop/live.tfvars", "stage = \"live\"\n"),
        ("shop/test.tfvars", "stage = \"test\"\n"),
        ("added/main.tf", ROOT),
        ("added/live.tfbackend", "bucket = \"old\"\nkey = \"added\"\nuse_lockfile = true\n"),
    ]);

    let first = keep(&s3, &repository, &[]);
    assert_eq!(first.code, 3);
    assert_eq!(kept_keys(&repository), ["no-region", "only-default", "plain"]);
    assert_eq!(workspaces(&repository)["no-region"]["backend"]["region"], REGION);

    run_next(&s3, &repository, &first);
    let expected = [
        "added",
        "env:/blue/two",
        "env:/green/two",
        "env:/live/quiet",
        "no-region",
        "only-default",
        "open",
        "plain",
        "shop/live",
        "shop/test",
    ];
    assert_eq!(kept_keys(&repository), expected);
    let again = keep(&s3, &repository, &[]);
    assert_eq!((again.code, &again.json()["next_command"]), (0, &Value::Null), "{again:?}");
}

#[test]
fn no_location_is_taken_from_a_sample_or_from_a_default_that_a_file_replaces() {
    let repository = repository(&[
        ("example.s3.tfbackend", "key = \"<KEY>\"\n"),
        ("partial/main.tf", &locked("")),
        ("moved/main.tofu", &(locked("key = var.key") + "variable \"key\" {\n  default = \"try\"\n}\n")),
        ("moved/live.tfvars", "key = \"live\"\n"),
        (".gitignore", "generated/backend.tf\n"),
        ("generated/main.tf", ROOT),
    ]);
    let said = keep(&s3(&[]), &repository, &[]).json();
    assert_eq!((said["left_out"].as_array().unwrap().len(), &said["workspaces"]), (3, &json!([])), "{said}");
    assert_eq!(said["next_command"], "plangate repo init moved --keep-state --var-file moved/live.tfvars");
}

#[test]
fn a_backend_that_the_pipeline_adds_is_kept_for_the_directory_that_is_named() {
    let s3 = s3(&["runners"]);
    let region = format!("region={REGION}");
    let settings =
        ["bucket=old", "key=runners", &region, "use_lockfile=true"].map(|one| ["--backend-config", one]).concat();
    let named = [&["runners"], &settings[..]].concat();
    let files = [("runners/main.tf", ROOT)];

    let kept = repository(&files);
    assert!(cause(&keep(&s3, &kept, &settings)).contains("no `backend` block"));
    let said = keep(&s3, &kept, &named);
    assert_eq!((said.code, &said.json()["unused"]), (0, &json!([])), "{said:?}");
    let expected = json!({ "bucket": "old", "key": "runners", "region": REGION, "use_lockfile": true });
    assert_eq!(workspaces(&kept)["runners"]["backend"], expected);

    let beside = repository(&files);
    assert_eq!(crate::migration::init(&beside, &[&named[..], &["--beside"]].concat()).code, 0);
    assert_eq!(workspaces(&beside)["runners"]["beside"]["key"], "runners");

    // A second workspace would leave the first one to create everything again.
    let late = repository(&files);
    assert_eq!(keep(&s3, &late, &[]).code, 0);
    assert!(cause(&keep(&s3, &late, &named)).contains("`backend_config`"));
    assert_eq!(text(&late, "plangate.yaml"), "folders:\n  runners: runners\n");
}

#[test]
fn each_refusal_names_its_own_cause() {
    let s3 = s3(&[]);
    let by_variable = locked("key = var.key") + "variable \"key\" {}\n";
    let with_values = ["--var-file", "app/live.tfvars"];
    for (main, file, arguments, part) in [
        (
            backend("bucket = \"old\"; key = \"a\"; region = \"us-east-2\""),
            ("a.txt", ""),
            &[][..],
            "is in eu-north-1, not in us-east-2",
        ),
        (backend("bucket = \"old\"; key = \"a\"; region = \"#REGION\""), ("a.txt", ""), &[], "`#REGION`"),
        (
            by_variable.clone(),
            ("live.tfvars", "a = 1\nkey =\n"),
            &with_values,
            "`app/live.tfvars` cannot be read as configuration: line 2",
        ),
        (
            by_variable.clone(),
            ("live.tfvars", "key = live\n"),
            &with_values,
            "`app/live.tfvars` cannot be read as configuration: line 1",
        ),
        (by_variable, ("live.tfvars", "key = \"live\"\n"), &[], "--var-file"),
        (locked("key = \"a\"; acl = var.acl") + "variable \"acl\" {}\n", ("a.txt", ""), &[], "the variable `acl`"),
        (
            locked(""),
            ("live.tfbackend", "key = \"a\"\nencrypt = True\n"),
            &[],
            "`app/live.tfbackend:2`: the backend setting `encrypt` must be `true` or `false`, but is `True`",
        ),
        (
            backend(""),
            ("live.tfbackend", "bucket = \"old\"\nkye = \"a\"\n"),
            &[],
            "`app/live.tfbackend:2`: the backend setting `kye`",
        ),
        (backend(""), ("live.tfbackend", "bucket = \"old\"\n"), &[], "`app/live.tfbackend`, the backend setting `key`"),
        (locked("key = \"a\""), ("live.tfbackend", "secret_key = hunter2\n"), &[], "`secret_key`"),
    ] {
        let repository = repository(&[("app/main.tofu", &main), (&format!("app/{}", file.0), file.1)]);
        let said = keep(&s3, &repository, arguments);
        assert!(cause(&said).contains(part) && !said.out.contains("hunter2"), "{part}: {said:?}");
        assert_eq!((workspaces(&repository), &said.json()["unused"]), (Value::Null, &json!([])), "{part}");
    }
}

#[test]
fn a_redirect_is_not_reported_as_a_success() {
    let repository = repository(&[("app/main.tf", &backend("bucket = \"old\"; key = \"a\"; region = \"us-east-2\""))]);
    let said = keep(&s3(&[]), &repository, &["--verbose"]);
    assert!(said.err.contains("code=PermanentRedirect") && !said.err.contains("code=OK"), "{said:?}");
}

#[test]
fn a_root_module_can_read_its_own_state_if_that_is_kept() {
    let main = locked("key = \"app\"") + &reads("own", "config = { bucket = \"old\", key = \"app\" }");
    let has_note = |said: Said| said.json()["notes"].to_string().contains("its own state");
    let files = [("app/main.tf", main.as_str())];

    let kept = repository(&files);
    assert!(!has_note(keep(&s3(&["app"]), &kept, &[])));
    assert!(!has_note(crate::migration::init(&kept, &["--json"])));
    assert!(has_note(crate::migration::init(&repository(&files), &["--json"])));
}

#[test]
fn a_value_that_the_engine_refuses_stops_the_check_and_the_proposal_too() {
    let kept = json!({ "bucket": "old", "key": "app", "region": REGION, "use_lockfile": true });
    let spec = json!({ "name": "app", "backend": kept });
    let document =
        json!({ "kind": "workspace", "id": workspace_id(), "namespace": "n", "owner": "o", "etag": "e", "spec": spec });
    let gate = Gate::answering(move |request, _| match request.method.as_str() {
        "GET" => ok(&json!({ "document": document, "committed": false })),
        _ => refuse(ErrorCode::NotPermitted, "the test ends here"),
    });
    let repository = repository(&[("app/main.tf", &locked("key = \"app\""))]);
    let top = repository.folder.path();

    for (entry, is_valid) in [
        ("encrypt=true", true),
        ("written-by-the-pipeline.tfbackend", true),
        ("encrypt=yes", false),
        ("key = app", false),
        ("max_retries=3", true),
        ("use_lock_file=true", false),
        ("bucket=s3://old", false),
        ("region=Stockholm", false),
    ] {
        write(top, "plangate.yaml", &format!("folders:\n  app: {{workspace: app, backend_config: ['{entry}']}}\n"));
        assert_eq!(repo(None, &repository, top, &["check"], &[]).code == 0, is_valid, "{entry}");
        let said =
            gate.run(&["--json", "propose", top.join("app").to_str().unwrap(), "--workspace", workspace_id().as_str()]);
        assert_eq!(
            said.json()["error"]["reason"],
            if is_valid { "not-permitted" } else { "backend-invalid" },
            "{entry}"
        );
    }
}

#[test]
fn root_modules_that_run_a_program_are_counted_and_an_image_without_tools_is_named() {
    let runs = "data \"external\" \"a\" {\n  program = [\"bash\", \"a.sh\"]\n}\n";
    let repository = repository(&[
        ("runs/main.tf", &(locked("key = \"runs\"") + runs)),
        ("plain/main.tf", &locked("key = \"plain\"")),
    ]);
    let top = repository.folder.path();
    assert!(repo(None, &repository, top, &["check"], &[]).out.contains("lacks is needed for 1."));

    let has_note = || crate::migration::init(&repository, &["--json", "--dry-run"]).out.contains("image.tools");
    assert!(has_note());
    write(top, "deploy.json", &text(&repository, "deploy.json").replace("\"engines\"", "\"tools\": true, \"engines\""));
    assert!(!has_note());
}

#[test]
fn the_printed_command_takes_a_bucket_from_a_neighbor_and_a_stage_from_the_path() {
    let s3 = s3(&["dns"]);
    let partial =
        |key: &str| backend(&format!("bucket = \"\"; key = \"{key}\"; region = \"{REGION}\"; use_lockfile = true"));
    let unit = |bucket: &str| {
        format!(
            "remote_state {{\n  backend = \"s3\"\n  config = {{\n    bucket = {bucket}\n    key = \"unit\"\n    region = \"{REGION}\"\n    \
             use_lockfile = true\n  }}\n}}\n"
        )
    };
    let repository = repository(&[
        ("shop/account/main.tf", &partial("account")),
        ("shop/account/backends/live.tfbackend", "bucket = \"old\"\n"),
        ("shop/account/backends/own.tfbackend", "bucket = \"old\"\nkey = \"own\"\n"),
        ("shop/dns/main.tf", &partial("dns")),
        ("shop/vars/live.tfvars", ""),
        ("live.yaml", "bucket: old\n"),
        ("live/app/terragrunt.hcl", &unit("yamldecode(file(\"../../${get_env(\"STAGE\")}.yaml\")).bucket")),
        // Any name would do for this one.
        ("live/any/terragrunt.hcl", &unit("get_env(\"STAGE\")")),
    ]);

    let first = keep(&s3, &repository, &[]);
    assert_eq!(kept_keys(&repository), ["account", "own"]);
    run_next(&s3, &repository, &first);
    assert_eq!(kept_keys(&repository), ["account", "dns", "own", "unit"]);
    let assigned = text(&repository, "plangate.yaml");
    assert!(
        ["STAGE: live", "workspace: shop-dns-live", "../vars/live.tfvars"].iter().all(|part| assigned.contains(part)),
        "{assigned}"
    );
}

#[test]
fn the_printed_command_gives_nested_directories_their_own_workspaces_and_omits_what_would_fail() {
    let s3 = s3(&["env:/a/top", "env:/b/middle", "env:/a/bottom"]);
    let old = "terraform {\n  required_version = \"~> 1.9.0\"\n}\n";
    let repository = repository(&[
        ("top/main.tf", &(locked("key = \"top\"") + READS_WORKSPACE)),
        ("top/middle/main.tf", &(locked("key = \"middle\"") + READS_WORKSPACE)),
        ("top/middle/bottom/main.tf", &(locked("key = \"bottom\"") + READS_WORKSPACE)),
        ("prefixed/main.tf", &locked("key = \"prefixed\"; workspace_key_prefix = \"stages\"")),
        ("old/main.tf", &(backend(&format!("bucket = \"old\"; key = \"old\"; region = \"{REGION}\"")) + old)),
    ]);
    run_next(&s3, &repository, &keep(&s3, &repository, &[]));
    assert_eq!(kept_keys(&repository), ["env:/a/bottom", "env:/a/top", "env:/b/middle"]);
}

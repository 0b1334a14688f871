//! The steps that a person takes where plangate cannot. `tests/e2e/repositories/test_migration_by_hand.py` runs each command.

use plangate_records::settings::workspace::EngineName;
use serde_json::{Value, json};

use super::marker::RetirementMarker;
use super::outcome::Step;
use super::workspaces::Workspace;
use crate::format::shell_word;
use crate::operations::state_roles::break_glass_role;

/// For a backend that the CLI cannot read.
pub(super) fn adopt(workspace: &Workspace) -> Vec<Step> {
    let pull = engine(workspace, "state pull");
    let command = format!("{pull} | plangate state adopt {} -", shell_word(workspace.name()));
    vec![Step::run("after `init` with your backend settings, copy the state", command)]
}

/// For two states of which each may have something that the other lacks.
pub(super) fn reconcile(workspace: &Workspace, old_serial: u64) -> Vec<Step> {
    let (directory, name) = (&workspace.directory, shell_word(workspace.name()));
    vec![
        Step::text("stop the old tool from applying"),
        Step::text(
            "make the configuration describe the changes of both tools. Add an `import` block for each object that only the old tool \
             has created or replaced. If both tools have created the same resource, two objects exist: choose one (docs/guides/old-tool.md#if-both-tools-have-applied)",
        ),
        Step::run(
            "keep plangate's state, and have its run approved. That plan must create nothing that already exists",
            format!("plangate repo adopt {directory} --by-hand {name}={old_serial} --verify"),
        ),
        Step::run(
            "retire the old state, which keeps a backup of it. After that, `repo leave` works too",
            format!("plangate repo retire {directory}"),
        ),
    ]
}

/// For a backend that the CLI cannot write to.
pub(super) fn retire(workspace: &Workspace) -> Vec<Step> {
    let id = &workspace.remote.id;
    let marker = |backup: &str| {
        let marker = json!(RetirementMarker::new(id, format!("{backup}.plangate-backup")));
        format!("echo {}", shell_word(&marker.to_string()))
    };
    let replace =
        "replace the state with a marker. Never delete or empty it: the old tool would plan to create everything again";
    let mut steps = vec![Step::text("stop every job that applies or reads the old state")];

    match Storage::of(workspace) {
        Storage::S3(object) => {
            steps.push(Step::run("keep a backup", object.back_up(".plangate-backup")));
            steps.push(Step::run(replace, format!("{} | {}", marker(&object.key), object.upload("-"))));
            steps.extend(object.forget_digest());
        }
        Storage::File(file) => {
            steps.push(Step::run("keep a backup", format!("cp {file} {file}.plangate-backup")));
            steps.push(Step::run(replace, format!("{} > {file}", marker(&workspace.old_location()))));
        }
        Storage::Other => {
            let backup = format!("{} > ~/{id}.backup.tfstate", engine(workspace, "state pull"));
            steps.push(Step::run("keep a backup, which contains secrets", backup));
            steps.push(Step::text(
                "with the storage's own tools, replace the state with `{\"version\": 9999}`. In HCP Terraform, lock the workspace and \
                 turn off its state sharing instead. Never delete or empty the state",
            ));
        }
    }
    steps.push(Step::run("record the retirement", format!("plangate state retire {}", shell_word(workspace.name()))));
    steps
}

/// For a backend that the CLI cannot write to. The engines cannot push over a marker, so the steps replace the stored object.
pub(super) fn leave(workspace: &Workspace) -> Vec<Step> {
    let (id, spec) = (&workspace.remote.id, &workspace.remote.spec);
    let file = format!("~/{id}.tfstate");
    let role = break_glass_role(id, spec);
    let leave = format!("plangate state leave {}", shell_word(workspace.name()));
    let own = shell_word(&format!("s3://{}/{}", spec.state.bucket, spec.state.key));
    let mut steps = vec![
        Step::run("stop plangate from applying", leave.clone()),
        Step::run(
            &format!("download its state, with an AWS profile that assumes the role `{role}`"),
            format!("aws s3 cp {own} {file} --profile PROFILE"),
        ),
    ];

    let keep = "keep what the old backend has";
    match Storage::of(workspace) {
        Storage::S3(object) => {
            steps.push(Step::run(keep, object.back_up(".before-leave")));
            steps.push(Step::run("write the state there", object.upload(&file)));
            steps.extend(object.forget_digest());
        }
        Storage::File(old) => {
            steps.push(Step::run(keep, format!("cp {old} {old}.before-leave")));
            steps.push(Step::run("write the state there", format!("cp {file} {old}")));
        }
        Storage::Other => steps.extend([
            Step::text("with the storage's own tools, delete the marker if there is one. In HCP Terraform, unlock the workspace"),
            Step::run("after `init`, push the state", engine(workspace, &format!("state push {file}"))),
        ]),
    }
    steps.push(Step::run(
        "record that the state has moved, so that you can come back later",
        format!("{leave} --moved"),
    ));
    steps.push(Step::run("delete the file, which contains secrets", format!("rm {file}")));
    steps
}

/// A command of the old tool in the workspace's directory.
fn engine(workspace: &Workspace, arguments: &str) -> String {
    let program = match workspace.remote.spec.engine.name {
        _ if workspace.local.unit_sources.is_some() => "terragrunt",
        EngineName::Opentofu => "tofu",
        EngineName::Terraform => "terraform",
    };
    let selected = workspace.local.engine_workspace.as_ref().map(|name| format!("TF_WORKSPACE={} ", shell_word(name)));
    format!("(cd {} && {}{program} {arguments})", workspace.directory, selected.unwrap_or_default())
}

/// Where the old backend stores the state.
enum Storage {
    S3(StoredObject),
    /// Its path, as a word for the caller's shell.
    File(String),
    Other,
}

impl Storage {
    fn of(workspace: &Workspace) -> Self {
        let local = &workspace.local;
        let setting = |name: &str| local.root.backend.config.get(name).and_then(Value::as_str).map(shell_word);
        let option = |name: &str| setting(name).map(|value| format!(" --{name} {value}")).unwrap_or_default();

        match (local.s3_object(), local.location()) {
            // The AWS CLI would need that key for each command, and it is a secret.
            (Some(_), _)
                if setting("sse_customer_key").is_some() || std::env::var_os("AWS_SSE_CUSTOMER_KEY").is_some() =>
            {
                Self::Other
            }
            (Some((bucket, key)), _) => Self::S3(StoredObject {
                bucket,
                key,
                account_options: option("region") + &option("profile"),
                encryption_options: setting("kms_key_id")
                    .map(|key| format!(" --sse aws:kms --sse-kms-key-id {key}"))
                    .or(setting("encrypt").filter(|flag| flag == "true").map(|_| " --sse AES256".to_owned()))
                    .unwrap_or_default(),
                table: setting("dynamodb_table"),
            }),
            (None, Ok(path)) if local.root.backend.kind == "local" => {
                let inside = std::path::Path::new(&path).strip_prefix(&local.folder).ok();
                Self::File(match inside {
                    Some(inside) => format!("{}/{}", workspace.directory, shell_word(&inside.to_string_lossy())),
                    None => shell_word(&path),
                })
            }
            (None, _) => Self::Other,
        }
    }
}

/// A state in S3, with the options that the AWS CLI needs for it.
struct StoredObject {
    bucket: String,
    key: String,
    account_options: String,
    encryption_options: String,
    table: Option<String>,
}

impl StoredObject {
    fn copy(&self, from: &str, suffix: &str) -> String {
        format!("aws s3 cp {from} {}{}{}", self.url(suffix), self.encryption_options, self.account_options)
    }

    fn url(&self, suffix: &str) -> String {
        shell_word(&format!("s3://{}/{}{suffix}", self.bucket, self.key))
    }

    fn upload(&self, from: &str) -> String {
        self.copy(from, "")
    }

    fn back_up(&self, suffix: &str) -> String {
        self.copy(&self.url(""), suffix)
    }

    /// The engines refuse an object that does not match the digest in the lock table.
    fn forget_digest(&self) -> Option<Step> {
        let item = shell_word(&json!({ "LockID": { "S": format!("{}/{}-md5", self.bucket, self.key) } }).to_string());
        let command = format!(
            "aws dynamodb delete-item --table-name {} --key {item}{}",
            self.table.as_ref()?,
            self.account_options
        );
        Some(Step::run("delete the outdated digest in the lock table", command))
    }
}

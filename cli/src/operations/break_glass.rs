//! `plangate break-glass`: plans and applies a workspace by hand while no part of plangate runs (`R56`).
//!
//! `print` prints a script that a person runs. The other commands are steps of that script. None of them uses the
//! network.

mod credentials;
mod script;
mod target;

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{DirBuilder, File};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::Path;

use plangate_base::ids::WorkspaceId;
use plangate_base::outputs::Offered;
use plangate_base::types::Phase;
use plangate_bundle::{Dialect, Limits, output_files, typed, unpack_verified};
use plangate_records::protocol::keys::bundle_key;
use plangate_records::protocol::order::{ORDER_LIMIT, WorkOrder};
use plangate_records::settings::aws_roles::GATE_PROFILE;
use plangate_records::settings::plain;
use plangate_records::settings::workspace::EngineName;
use serde::Deserialize;
use serde_json::value::RawValue;

use self::target::{Target, estate_role};
use crate::args::break_glass::{BreakGlass, Ephemeral, Field, Print, Read, Secrets, Unpack};
use crate::error::CliError;
use crate::exit::Exit;
use crate::files::text_file::{PLAN_DOCUMENT_LIMIT, invalid, read_file};
use crate::format::inert;
use crate::output::console::Console;

/// The maximum size of a variable file, in bytes.
const VARIABLES_LIMIT: u64 = 4 * 1024 * 1024;

/// Runs a break-glass command.
///
/// # Errors
/// A name or an order is invalid, the order is for another workspace, or the bundle does not match the order.
pub(crate) fn break_glass(console: &Console, command: &BreakGlass) -> Result<Exit, CliError> {
    match command {
        BreakGlass::Print(args) => print(console, args),
        BreakGlass::Unpack(args) => unpack(console, args),
        BreakGlass::Read(args) => read(console, args),
        BreakGlass::Secrets(args) => secrets(console, args),
        BreakGlass::Ephemeral(args) => ephemeral(console, args),
    }
}

fn print(console: &Console, args: &Print) -> Result<Exit, CliError> {
    let target = Target::new(args)?;
    let text = script::script(&target);
    if console.json {
        console.out_json(&serde_json::json!({
            "workspace": target.workspace, "role": target.role, "exchange_bucket": target.exchange_bucket, "script": text
        }))?;
    } else {
        console.out(&text)?;
    }
    Ok(Exit::Success)
}

/// A valid apply order of the workspace, whose names can be printed as lines of text.
struct ApplyOrder {
    order: WorkOrder,
    /// The break-glass role in the target account, if that is another account.
    estate_role: Option<String>,
}

impl ApplyOrder {
    fn read(path: &Path, workspace: &WorkspaceId) -> Result<Self, CliError> {
        let invalid = |detail: String| invalid(path, detail);
        let bytes = read_file(path, ORDER_LIMIT as u64)?;
        let mut order = WorkOrder::parse_untrusted(&bytes).map_err(|error| invalid(error.to_string()))?;
        if order.workspace != *workspace {
            return Err(invalid(format!("the work order is for {}, not for {workspace}", order.workspace)));
        }
        if order.phase != Phase::Apply {
            return Err(invalid("this file is not the work order of an apply".to_owned()));
        }
        let estate_role = order.estate.as_ref().map(|estate| estate_role(workspace, &estate.apply_role)).transpose()?;
        if order.bundle.key != bundle_key(workspace, &order.bundle.digest) {
            return Err(invalid(
                "the bundle's S3 key in the work order does not match the workspace and the bundle's digest".to_owned(),
            ));
        }
        let state = [&order.state.bucket, &order.state.key, &order.state.region];
        let names = state.into_iter().chain([&order.sealed.key_arn, &order.engine.version]);
        let secrets = order.secrets.iter().flat_map(|secret| [&secret.variable, &secret.parameter]);
        let is_variable = |text: &str| text.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_' || b == b'-');
        let prefix = format!("/plangate/{workspace}/");
        let own_secrets =
            order.secrets.iter().all(|secret| is_variable(&secret.variable) && secret.parameter.starts_with(&prefix));
        if !names.chain(secrets).chain(&order.var_files).chain(&order.engine_workspace).all(|text| plain(text, 512))
            || !own_secrets
        {
            return Err(invalid("the work order contains an invalid name".to_owned()));
        }
        // What these have published is older than what the run has read. The role can read their states.
        let live = order.approved.as_ref().map(|approved| approved.live_outputs.clone()).unwrap_or_default();
        for source in order.sources.iter_mut().filter(|source| live.contains_key(&source.workspace)) {
            source.remote_states.clear();
            source.outputs = Offered::Unpublished;
        }
        Ok(Self { order, estate_role })
    }

    fn dialect(&self) -> Dialect {
        self.order.engine.name.into()
    }

    fn field(&self, field: Field) -> Vec<String> {
        let order = &self.order;
        match field {
            Field::Summary => vec![
                format!("run {}, apply requested at {}", order.run, order.issued_at),
                format!("bundle {}, engine {}", order.bundle.digest, order.engine),
                format!("state s3://{}/{} in {}", order.state.bucket, order.state.key, order.state.region),
            ],
            Field::Bundle => vec![order.bundle.key.clone()],
            Field::Engine => {
                let (binary, name) = match order.engine.name {
                    EngineName::Terraform => ("terraform", "Terraform"),
                    EngineName::Opentofu => ("tofu", "OpenTofu"),
                };
                vec![format!("{binary}\t{name} v{}", order.engine.version)]
            }
            // The provider's credentials are then for the target account, and the state stays with the workspace's own role.
            Field::Backend => {
                let profile = self.estate_role.as_ref().map(|_| format!("profile={GATE_PROFILE}"));
                order.backend_arguments().chain(profile).collect()
            }
            Field::EstateRole => self.estate_role.iter().cloned().collect(),
            Field::State => vec![format!("{}\t{}", order.state.bucket, order.state.key)],
            Field::Secrets => {
                order.secrets.iter().map(|secret| format!("{}\t{}", secret.variable, secret.parameter)).collect()
            }
            Field::EngineWorkspace => order.engine_workspace.iter().cloned().collect(),
            Field::Variables if order.variables.is_empty() => Vec::new(),
            Field::Variables => serde_json::to_string(&order.variables).into_iter().collect(),
            Field::VarFiles => order.var_files.clone(),
            Field::AwsProfiles => credentials::aws_profiles(order),
            Field::Environment => credentials::environment(order),
        }
    }
}

fn read(console: &Console, args: &Read) -> Result<Exit, CliError> {
    let lines = ApplyOrder::read(&args.order, &args.of.workspace)?.field(args.field);
    if console.json {
        console.out_json(&lines)?;
    } else {
        console.out(&lines.iter().map(|line| format!("{line}\n")).collect::<String>())?;
    }
    Ok(Exit::Success)
}

/// The file in which `unpack` names the variables that take a list or a map.
const COLLECTIONS: &str = "collections.json";

fn secrets(console: &Console, args: &Secrets) -> Result<Exit, CliError> {
    let texts = read_file(&args.variables, VARIABLES_LIMIT)?;
    let texts: BTreeMap<String, String> =
        serde_json::from_slice(&texts).map_err(|_| invalid(&args.variables, "this is not a file with secrets"))?;
    let names = args.folder.join(COLLECTIONS);
    let collections: BTreeSet<String> = serde_json::from_slice(&read_file(&names, VARIABLES_LIMIT)?)
        .map_err(|_| invalid(&names, "this is not a list of variables"))?;
    let values = texts.iter().map(|(name, text)| (name, typed(text, collections.contains(name))));
    console.out_json(&values.collect::<BTreeMap<_, _>>())?;
    Ok(Exit::Success)
}

fn unpack(console: &Console, args: &Unpack) -> Result<Exit, CliError> {
    let order = ApplyOrder::read(&args.order, &args.of.workspace)?;
    let shown = inert(&args.bundle.to_string_lossy());
    let archive = File::open(&args.bundle).map_err(|source| CliError::read(shown, source))?;
    let make = |folder: &Path| {
        let mut builder = DirBuilder::new();
        let made = builder.mode(0o700).create(folder);
        made.map_err(|source| CliError::Write { path: inert(&folder.to_string_lossy()), source })
    };
    make(&args.folder)?;
    let (source, data) = (args.folder.join("source"), args.folder.join("data"));
    make(&data)?;
    let made = unpack_verified(archive, &order.order.bundle.digest, &source, &Limits::default()).and_then(|bundle| {
        let configuration = bundle.make_ready(order.dialect(), &data)?;
        bundle.map_assumed_roles(&configuration, &order.order)?;
        bundle.bind_inputs(&configuration, &order.order)?;
        Ok((configuration, bundle))
    });
    let (configuration, bundle) = made.inspect_err(|_| {
        // Nobody must use an incomplete folder. The first error matters more than a failure to remove the folder.
        let _ = std::fs::remove_dir_all(&args.folder);
    })?;
    let outputs = std::path::absolute(&data).unwrap_or_else(|_| data.clone());
    let files = output_files(&order.order.sources, &outputs);
    if !files.is_empty() {
        bundle.redirect_remote_states(&configuration, order.dialect(), &outputs)?;
        console.note("the configuration will use the same outputs of other workspaces that the original run read");
    }
    for (name, bytes) in files {
        std::fs::write(outputs.join(&name), bytes).map_err(|source| CliError::Write { path: name, source })?;
    }
    let (names, path) = (configuration.collections().collect::<Vec<_>>(), args.folder.join(COLLECTIONS));
    std::fs::write(&path, serde_json::json!(names).to_string())
        .map_err(|source| CliError::Write { path: inert(&path.to_string_lossy()), source })?;
    let planned = args.folder.join("planned");
    let target = bundle.planned();
    std::os::unix::fs::symlink(target.strip_prefix(&args.folder).unwrap_or(&target), &planned)
        .map_err(|source| CliError::Write { path: inert(&planned.to_string_lossy()), source })?;
    if console.json {
        console.out_json(&serde_json::json!({"digest": bundle.digest(), "source": source, "data": data}))?;
    } else {
        console.note(&format!("unpacked {} into {}", bundle.digest(), inert(&source.to_string_lossy())));
    }
    Ok(Exit::Success)
}

/// The variables in a plan document.
#[derive(Deserialize)]
struct PlanVariables<'d> {
    #[serde(borrow, default)]
    variables: BTreeMap<String, PlanVariable<'d>>,
}

#[derive(Deserialize)]
struct PlanVariable<'d> {
    #[serde(borrow, default)]
    value: Option<&'d RawValue>,
}

/// Prints a variable file with the values that the plan does not contain, or nothing if it contains all. For an
/// ephemeral variable, the engine writes the default into the document.
fn ephemeral(console: &Console, args: &Ephemeral) -> Result<Exit, CliError> {
    let document = read_file(&args.document, PLAN_DOCUMENT_LIMIT)?;
    let plan: PlanVariables<'_> =
        serde_json::from_slice(&document).map_err(|_| invalid(&args.document, "this file is not plan JSON"))?;
    let variables = read_file(&args.variables, VARIABLES_LIMIT)?;
    let mut variables: BTreeMap<String, &RawValue> =
        serde_json::from_slice(&variables).map_err(|_| invalid(&args.variables, "this is not a variable file"))?;
    variables.retain(|name, given| {
        let planned = plan.variables.get(name).and_then(|variable| variable.value);
        // Compare the values, because the two files may escape the same text differently.
        planned.is_none_or(|planned| parsed(planned) != parsed(given))
    });
    if !variables.is_empty() {
        console.out_json(&variables)?;
    }
    Ok(Exit::Success)
}

fn parsed(value: &RawValue) -> Option<serde_json::Value> {
    serde_json::from_str(value.get()).ok()
}

//! What both phases begin with: the bundle unpacked, the engine checked, its environment built from nothing, the
//! workspace's backend initialised and held against the order.

use std::ffi::OsString;
use std::path::Path;
use std::time::{Duration, Instant};

use plangate_base::types::LockFile;
use plangate_bundle::{Dialect, Limits, unpack_verified};
use plangate_plan::setup::{BackendLocks, EngineWarnings, RequestedEngine};
use plangate_plan::source_lines::SourceLines;
use plangate_plan::state::State;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::order::WorkOrder;
use plangate_secrets::Configuration;
use serde::Deserialize;

use crate::cloud::{Place, Secret};
use crate::config::{self, EngineBinary};
use crate::credentials::Credentials;
use crate::engine::{Ended, Engine, Output, PATH, Stopped, abilities};
use crate::error::{Result, RunnerError};
use crate::folder::{Folder, read_plain, system_temporary};
use crate::log::Log;
use crate::phase_context::PhaseContext;
use crate::phases::pinned_providers::PinnedProviders;
use crate::phases::reads::Reads;
use crate::phases::secrets::Secrets;
use crate::phases::text_origins::PassedValues;
use crate::phases::variables::{Values, Variables};
use crate::phases::{backend, cli_config, inputs, plan_failure, redaction};
use crate::providers;
use crate::providers::kept_packages::{KeptPackages, label};
use crate::providers::package_hash::file_digest;
use crate::providers::{Installed, Package};
use crate::stop::Stop;

/// The name of the engine's own configuration file.
const CLI_CONFIG: &str = "engine.tfrc";

/// Everything that an engine needs before it may plan or apply.
pub(crate) struct Prepared {
    /// The run's folder; it goes when this goes.
    pub(crate) folder: Folder,
    /// The engine, ready to be run in the source.
    pub(crate) engine: Engine,
    /// Which engine it is.
    pub(crate) dialect: Dialect,
    /// What its providers get.
    pub(crate) credentials: Credentials,
    /// The tokens for private registries and mirrors.
    pub(crate) registry_tokens: Vec<Secret>,
    /// The variable files that the engine gets.
    pub(crate) variables: Variables,
    pub(crate) passed: PassedValues,
    /// The outputs of other workspaces that it can read.
    pub(crate) reads: Reads,
    /// The dependency lock (`R11`).
    pub(crate) lock_file: LockFile,
    /// The providers that the engine may use.
    pub(crate) pinned: PinnedProviders,
    pub(crate) configuration: plangate_bundle::CheckedConfiguration,
    /// The parsed modules, for the taint analysis.
    pub(crate) modules: Configuration,
    /// Where their blocks are written. Only a plan has it.
    pub(crate) source_lines: SourceLines,
    pub(crate) directory: Option<String>,
    /// Present if a version file asks for another engine.
    pub(crate) requested_engine: Option<RequestedEngine>,
    /// The locks that the team's own runs take.
    pub(crate) backend_locks: Option<BackendLocks>,
    /// The AWS account of a Terragrunt unit's `iam_role`.
    pub(crate) role_account: Option<String>,
    /// The providers that the workspace's bucket had.
    pub(crate) kept: KeptPackages,
    /// The platform of the engine, such as `linux_arm64`.
    pub(crate) platform: String,
    /// The warnings of `plan`, once it has run.
    pub(crate) warnings: EngineWarnings,
    /// How many resources the engine works on at once, unless it has its own default.
    parallelism: Option<u16>,
}

impl Prepared {
    /// Makes the run's folder, unpacks the bundle into it, and checks bundle and engine. Nothing of the bundle runs.
    pub(crate) fn unpack(context: &mut PhaseContext<'_>, secrets: &Secrets) -> Result<Self> {
        let binary = find_engine(context)?.clone();
        let dialect = Dialect::from(binary.name);
        let limits = &context.config.limits;
        let bundle = &context.order.bundle;
        let place = Place { bucket: &bundle.bucket, key: &bundle.key };
        if bundle.bytes > limits.bundle_bytes {
            let detail = format!(
                "the configuration bundle has {} bytes; at most {} are allowed",
                bundle.bytes, limits.bundle_bytes
            );
            return Err(RunnerError::failed(FailureReason::BundleRefused, detail));
        }
        let missing = || {
            RunnerError::failed(
                FailureReason::BundleInvalid,
                format!("the configuration bundle `{place}` does not exist"),
            )
        };
        let archive = context.cloud.fetch(place, limits.bundle_bytes)?.ok_or_else(missing)?;

        let order = context.order;
        let name = if context.config.own_disk { order.workspace.as_str() } else { order.run.as_str() };
        let folder = Folder::create(&context.config.work_root, name, context.user)?;
        let bounds = bundle_limits(limits);
        let source = unpack_verified(archive.bytes.as_slice(), &bundle.digest, &folder.source(), &bounds)?;
        drop(archive);
        let secret_names = Vec::from_iter(order.secrets.iter().map(|secret| secret.variable.as_str()));
        if order.approved.is_none() {
            source.check_reads(dialect, &order.var_files, &order.variables, &secret_names)?;
        }
        let passed = PassedValues::read(&source, order);
        let configuration = source.make_ready(dialect, &folder.data())?;
        let modules = source.read_modules(&secret_names, &configuration, dialect)?;
        let directory = source.planned_directory();
        let source_lines = match order.approved {
            None => source.source_lines(&configuration, dialect)?,
            Some(_) => SourceLines::default(),
        };
        source.map_assumed_roles(&configuration, order)?;
        let mut reads = Reads::prepare(&folder, &source, &configuration, order)?;
        let inputs = inputs::bind(context, &source, &configuration, &mut reads)?;
        let lock_file = source.lock_file_digest().map_or(LockFile::None, LockFile::Present);
        context.evidence.lock_file = Some(lock_file.clone());
        let pinned = PinnedProviders::read(context, &configuration, &source.planned())?;
        if let Some(temporary) = system_temporary(context.config) {
            folder.hand_over_entry(&temporary)?;
        }
        folder.hand_over(&folder.source())?;
        folder.hand_over(&folder.data().join("modules"))?;

        redaction::learn_values(context, &redaction::bundled_secrets(&configuration));
        let secrets = Values::of_secrets(secrets, &configuration, context.log);
        let variables = Variables::prepare(&folder, &source, &configuration, order, inputs.iter(), secrets)?;
        let sources = order.providers.as_ref();
        let tokens = cli_config::tokens(context.cloud, sources, context.log)?;
        let image = context.config.provider_mirror.as_deref();
        let cli_config = |kept: &KeptPackages| cli_config::content(image, sources, &tokens, kept);
        let kept = KeptPackages::default();
        let cli_config_file = folder.give(CLI_CONFIG, cli_config(&kept).as_bytes())?;
        let credentials = Credentials::obtain(context, &folder)?;
        let engine = Engine {
            binary: binary.path.clone(),
            environment: environment(context, &folder, &cli_config_file, &credentials),
            directory: source.planned(),
            user: context.user,
            grace: Duration::from_secs(limits.grace_seconds),
            deadline: context.deadline,
            stop: context.stop.clone(),
            end_leftovers: context.end_leftovers,
        };
        let platform = String::new();
        let mut prepared = Self {
            folder,
            engine,
            dialect,
            credentials,
            registry_tokens: tokens.values().cloned().collect(),
            variables,
            passed,
            reads,
            lock_file,
            pinned,
            configuration,
            modules,
            source_lines,
            directory,
            kept,
            platform,
            warnings: EngineWarnings::default(),
            parallelism: source.parallelism(order)?,
            role_account: source.role_account()?,
            requested_engine: source.unmet_engine_request(&order.engine),
            backend_locks: source.backend_locks()?,
        };
        prepared.platform = prepared.check_version(context, &binary)?;
        let lock = prepared.pinned.lock();
        prepared.kept = KeptPackages::fetch(context, lock, &prepared.platform, &prepared.folder)?;
        prepared.folder.give_anew(CLI_CONFIG, cli_config(&prepared.kept).as_bytes())?;
        Ok(prepared)
    }

    /// The argument of `plan` and `apply`, if the workspace or the unit has a limit. A plan file does not keep it.
    pub(crate) fn parallelism_argument(&self) -> Option<OsString> {
        self.parallelism.map(|most| format!("-parallelism={most}").into())
    }

    /// Asks the binary itself for its version (`R10`) and gives its platform.
    fn check_version(&self, context: &mut PhaseContext<'_>, binary: &EngineBinary) -> Result<String> {
        #[derive(Deserialize)]
        struct Version {
            terraform_version: String,
            platform: String,
        }
        let mismatch = |detail: String| RunnerError::failed(FailureReason::EngineVersionMismatch, detail);
        let ended = self.engine.run(&["version", "-json"], Output::Keep(1024 * 1024), context.log)?;
        check_stopped(&ended, context)?;
        let version: Version = (ended.code == 0)
            .then(|| serde_json::from_slice(&ended.kept).ok())
            .flatten()
            .ok_or_else(|| mismatch("OpenTofu/Terraform did not report its version".to_owned()))?;
        if version.terraform_version != binary.version {
            let detail = format!(
                "the runner's OpenTofu/Terraform binary has version {}, but the workspace requires {}",
                version.terraform_version, binary.version
            );
            return Err(mismatch(detail));
        }
        let plain = |b: u8| b.is_ascii_alphanumeric() || b == b'_';
        if version.platform.is_empty() || !version.platform.bytes().all(plain) {
            return Err(mismatch("OpenTofu/Terraform did not report its platform".to_owned()));
        }
        context.log.text(&format!("plangate: {} on {}", context.order.engine, version.platform));
        Ok(version.platform)
    }

    /// `init`, then the lock file and the backend as the engine really has them. Gives the providers that the engine got from elsewhere than
    /// the workspace's bucket.
    pub(crate) fn initialise(&mut self, context: &mut PhaseContext<'_>) -> Result<Vec<Installed>> {
        self.pinned.write(&self.folder)?;
        let mut arguments: Vec<OsString> = ["init", "-input=false", "-json", "-get=false"].map(OsString::from).into();
        let kept = context.order.backend.as_ref().map(|kept| kept.for_team(self.backend_locks.as_ref()));
        let order = WorkOrder { backend: kept, ..context.order.clone() };
        arguments.extend(backend::arguments(&order).map(OsString::from));
        if abilities::reads_variables_early(&context.order.engine) || self.configuration.computes_sources() {
            arguments.extend(self.variable_arguments());
        }
        let began = Instant::now();
        let for_all_commands = self.engine.environment.len();
        self.engine.environment.extend(self.kept.skipped_by_init());
        let ended = self.run(context, "init", &arguments, Output::Log)?;
        self.engine.environment.truncate(for_all_commands);
        context.log.text(&format!("plangate: init took {} ms", began.elapsed().as_millis()));
        check_stopped(&ended, context)?;
        if ended.code != 0 {
            if ended.lock_error {
                return Err(self.lock_rejected("init"));
            }
            return Err(plan_failure::of_init(context, &ended));
        }
        self.pinned.settle(&self.configuration, self.dialect, &self.folder)?;
        for entry in self.pinned.of_last_apply().providers() {
            let label = label(&entry.source, &entry.version);
            context.log.text(&format!(
                "{label}: only the state still needs this provider; using the version of the last apply"
            ));
        }
        let lock = self.pinned.lock();
        self.kept.link(lock, &self.platform, &self.folder)?;
        let installed = providers::check(lock, &self.folder.data(), &self.platform, self.dialect, &self.kept.mirror)?;
        let origin = cli_config::origin(context.config.provider_mirror.as_deref(), context.order.providers.as_ref());
        for Installed { package: Package { source, version, .. }, bytes } in &installed {
            context.log.text(&format!("plangate: provider {source} {version}: from {origin}, {bytes} bytes unpacked"));
        }
        let record = read_plain(&self.folder.data().join("terraform.tfstate"), 1024 * 1024)
            .map_err(|error| error.because(FailureReason::BackendMismatch))?;
        backend::check(record.as_deref(), &order)?;
        redaction::learn_state(context, &self.modules, &self.passed, &mut State::default());
        Ok(installed)
    }

    /// The package of each provider that the engine needs. `installed` is the result of [`Self::initialise`].
    pub(crate) fn packages(&self, installed: &[Installed]) -> Vec<Package> {
        let package = |source: &String| {
            let of_init = installed.iter().map(|one| &one.package).find(|package| package.source == *source);
            of_init.or_else(|| self.kept.providers.get(source)).cloned()
        };
        self.pinned.lock().providers().iter().filter_map(|provider| package(&provider.source)).collect()
    }

    /// The failure of a `command` of the engine for which the lock file does not fit the configuration.
    pub(crate) fn lock_rejected(&self, command: &str) -> RunnerError {
        let (program, lock) = (self.dialect.program(), self.dialect.lock_command());
        let detail =
            format!("`{command}` rejected the lock file: run `{program} init`, then `{lock}`, and commit the file");
        RunnerError::failed(FailureReason::LockFileInvalid, detail)
    }

    /// Runs the engine and says so in the log.
    pub(crate) fn run(
        &self,
        context: &mut PhaseContext<'_>,
        name: &str,
        arguments: &[OsString],
        output: Output,
    ) -> Result<Ended> {
        context.check_stop()?;
        context.log.text(&format!("plangate: {name}"));
        context.evidence.engine_ran = true;
        let ended = self.run_engine(context, arguments, output, &Stop::default())?;
        context.log.text(&format!("plangate: {name} ended with exit code {}", ended.code));
        Ok(ended)
    }

    /// Returns the workspace's `state` in plain text. The engine decrypts an encrypted one.
    pub(super) fn decrypt(&self, context: &mut PhaseContext<'_>, state: Vec<u8>) -> Result<Vec<u8>> {
        if !State::parse(&state).is_encrypted() {
            return Ok(state);
        }

        let arguments =
            Vec::from_iter(["state", "pull"].map(OsString::from).into_iter().chain(self.variable_arguments()));
        let pulled = self.run(context, "state pull", &arguments, Output::Keep(context.config.limits.document_bytes))?;
        if pulled.code != 0 {
            let detail = format!("the encrypted state cannot be read: `state pull` ended with {}", pulled.describe());
            return Err(RunnerError::gate(detail));
        }
        Ok(pulled.kept)
    }

    /// Runs the engine, and keeps its credentials valid.
    pub(crate) fn run_engine(
        &self,
        context: &mut PhaseContext<'_>,
        arguments: &[OsString],
        output: Output,
        interruption: &Stop,
    ) -> Result<Ended> {
        let (cloud, order) = (context.cloud, context.order);
        let renew = |log: &mut Log| self.credentials.renew(cloud, order, &self.folder, log);
        self.engine.run_while(arguments, output, context.log, interruption, &renew)
    }

    /// The arguments that name the variable files.
    pub(crate) fn variable_arguments(&self) -> impl Iterator<Item = OsString> {
        self.variables.files.iter().map(|file| variable_argument(file))
    }
}

pub(crate) fn bundle_limits(limits: &config::Limits) -> Limits {
    Limits {
        archive_bytes: limits.bundle_bytes,
        unpacked_bytes: limits.bundle_bytes,
        files: limits.bundle_files,
        ..Limits::default()
    }
}

/// The argument that names a variable file; a later one wins over every other source of a variable.
pub(crate) fn variable_argument(file: &Path) -> OsString {
    let mut argument = OsString::from("-var-file=");
    argument.push(file);
    argument
}

/// An engine that was made to end has failed, whatever its exit code.
pub(crate) fn check_stopped(ended: &Ended, context: &PhaseContext<'_>) -> Result<()> {
    match ended.stopped {
        None | Some(Stopped::Output) => Ok(()),
        Some(Stopped::Signal | Stopped::Interrupted | Stopped::BeforeFirstResource) => Err(context.stopped()),
        Some(Stopped::Deadline) => Err(context.timed_out()),
    }
}

/// The pinned engine's binary, its content checked (`R10`).
fn find_engine<'p>(context: &PhaseContext<'p>) -> Result<&'p EngineBinary> {
    let mismatch = |detail: String| RunnerError::failed(FailureReason::EngineVersionMismatch, detail);
    let binary = context.config.engine(&context.order.engine).ok_or_else(|| {
        let known: Vec<String> = context.config.engines.iter().map(EngineBinary::label).collect();
        mismatch(format!("the runner's image has no {}; it has {}", context.order.engine, known.join(", ")))
    })?;
    let found = file_digest(&binary.path)?;
    if found.hex() == binary.sha256 {
        Ok(binary)
    } else {
        Err(mismatch(format!(
            "the digest of the {} binary does not match the digest in the runner's configuration",
            context.order.engine
        )))
    }
}

/// The engine's environment. Nothing of the runner's own reaches it but the role's credentials.
fn environment(
    context: &PhaseContext<'_>,
    folder: &Folder,
    cli_config: &Path,
    credentials: &Credentials,
) -> Vec<(OsString, OsString)> {
    let home = folder.home();
    // These files never exist, so the AWS SDK finds no profiles but those of the workspace.
    let (aws_config, aws_credentials) = (home.join("no-aws-config"), home.join("no-aws-credentials"));
    let data = folder.data();
    let mut all: Vec<(OsString, OsString)> = [
        ("PATH", Path::new(PATH)),
        ("HOME", &home),
        ("TMPDIR", &folder.tmpdir()),
        ("TF_DATA_DIR", &data),
        ("TF_CLI_CONFIG_FILE", cli_config),
        ("TF_IN_AUTOMATION", Path::new("1")),
        ("TF_INPUT", Path::new("0")),
        ("CHECKPOINT_DISABLE", Path::new("1")),
        ("AWS_CONFIG_FILE", &aws_config),
        ("AWS_SHARED_CREDENTIALS_FILE", &aws_credentials),
        ("AWS_EC2_METADATA_DISABLED", Path::new("true")),
    ]
    .map(|(name, value)| (name.into(), value.into()))
    .into();
    if let Some(region) = context.default_region() {
        all.push(("AWS_REGION".into(), region.into()));
    }
    // boto3 and version 1 of the AWS CLI read only this one.
    if let Some(region) = context.order.named_region() {
        all.push(("AWS_DEFAULT_REGION".into(), region.into()));
    }
    if let Some(name) = &context.order.engine_workspace {
        all.push(("TF_WORKSPACE".into(), name.into()));
    }
    if let Some(endpoint) = &context.config.endpoint_url {
        all.push(("AWS_ENDPOINT_URL".into(), endpoint.into()));
    }
    // A session in variables would win over the default profile.
    let passed = |name: &str| !credentials.has_profiles || name.starts_with("AWS_CONTAINER_");
    let own = context.invocation.credentials().iter().filter(|(name, _)| passed(name));
    all.extend(own.map(|(name, value)| (name.into(), value.into())));
    all.extend(credentials.environment.iter().cloned());
    all
}

//! What in a configuration works otherwise in plangate than in a checkout, and what to do about it.

mod caller_grants;
mod plan_needs;

use plangate_catalog::plan_needs::provider_name;
use plangate_hcl::{Block, Body, Expression, ModuleConfig};
use serde::Serialize;

use crate::BundleError;
use crate::analysis::modules::Instance;
use crate::analysis::programs;
use crate::analysis::reads::{Access, Analysis};
use crate::configuration::check::is_local;
use crate::configuration::config::reads_own_path;
use crate::configuration::versions::is_too_old;
use crate::content::names::printable;

/// Something that keeps a folder from running, or that has to be set up for it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Obstacle {
    /// The kind.
    pub code: &'static str,
    /// Whether the folder cannot run until it is changed.
    pub blocks: bool,
    /// The file and line of its first use, or the folder.
    pub place: String,
    /// The cause, and what to do.
    pub message: String,
    /// The variables that need a value from the workspace. The installer lists those that it does not set.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub variables: Vec<String>,
    /// The setting that provides what is needed. The installer lists those that a workspace lacks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub setting: Option<&'static str>,
    #[serde(skip)]
    remedy: Remedy,
}

/// What removes an obstacle.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Remedy {
    /// Settings of plangate, of the workspace or of the pipeline.
    Setting,
    /// A change of the configuration.
    Edit,
}

impl Obstacle {
    /// Something to set up. The folder can be proposed without it.
    pub fn note(code: &'static str, place: &str, message: impl Into<String>) -> Self {
        let (place, message) = (place.to_owned(), message.into());
        Self { code, blocks: false, place, message, variables: Vec::new(), setting: None, remedy: Remedy::Setting }
    }

    /// Variables to set in the workspace.
    pub(crate) fn unset_variables(place: &str, names: &[&str], message: String) -> Self {
        let variables = names.iter().map(|&name| name.to_owned()).collect();
        Self { variables, ..Self::note("values", place, message) }
    }

    /// Something to change in the configuration. The folder can be proposed without it.
    pub fn edit(code: &'static str, place: &str, message: impl Into<String>) -> Self {
        Self { remedy: Remedy::Edit, ..Self::note(code, place, message) }
    }

    /// Something that keeps the folder from running.
    pub fn refusal(code: &'static str, remedy: Remedy, place: &str, message: impl Into<String>) -> Self {
        Self { blocks: true, remedy, ..Self::note(code, place, message) }
    }

    pub(super) fn with_setting(self, setting: Option<&'static str>) -> Self {
        Self { setting, ..self }
    }

    /// The refusal of a bundle.
    pub fn of_error(place: &str, error: &BundleError) -> Self {
        let remedy = if error.is_about_the_setup() { Remedy::Setting } else { Remedy::Edit };
        Self::refusal(error.reason(), remedy, place, error.to_string())
    }

    /// Whether it is a program that the runner's default image lacks.
    pub fn is_program(&self) -> bool {
        self.code == PROGRAM.code
    }

    /// Whether settings are not enough, and a file of the configuration has to change.
    pub fn needs_edit(&self) -> bool {
        self.remedy == Remedy::Edit
    }
}

/// An obstacle without its place.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Kind {
    code: &'static str,
    blocks: bool,
    remedy: Remedy,
    message: &'static str,
}

const fn setting(code: &'static str, message: &'static str) -> Kind {
    Kind { code, blocks: false, remedy: Remedy::Setting, message }
}

const fn edit(code: &'static str, message: &'static str) -> Kind {
    Kind { code, blocks: false, remedy: Remedy::Edit, message }
}

const fn error(code: &'static str, message: &'static str) -> Kind {
    Kind { code, blocks: true, remedy: Remedy::Edit, message }
}

const PROFILE: Kind = setting(
    "aws-profile",
    "map this AWS profile in the workspace's `aws_roles` (docs/guides/credentials.md#map-aws-profiles-and-roles)",
);
const ROLE: Kind = setting(
    "assume-role",
    "map this IAM role in the workspace's `aws_roles`, so that plans use a read-only role \
     (docs/guides/credentials.md#map-aws-profiles-and-roles)",
);
const NO_REGION: Kind = setting(
    "aws-region",
    "the AWS provider has no region, and the runner does not inherit one from your pipeline or profile: set \
     `region`, or `default_region` on the workspace (docs/guides/credentials.md#set-the-default-aws-region)",
);
const ACCESS_KEY: Kind = edit(
    "aws-credentials",
    "the provider has static access keys, which `aws_roles` cannot replace and which plans would get too: \
     remove `access_key`, `secret_key` and `token`. For manual runs, export them as environment variables",
);
const CONFIG_FILES: Kind = edit(
    "aws-credentials",
    "`shared_config_files` hides the AWS profiles that the workspace's `aws_roles` provides: remove it. For \
     manual runs, set `AWS_CONFIG_FILE`",
);
const WEB_IDENTITY: Kind = edit(
    "aws-credentials",
    "the workspace's `aws_roles` cannot map a role in `assume_role_with_web_identity`: replace that block with \
     `assume_role` and the same `role_arn`",
);
const REMOTE_STATE: Kind = setting(
    "remote-state",
    "this `terraform_remote_state` gets only the published outputs of a workspace if `reads` maps its state \
     location to that workspace. Otherwise it reads the whole state, which `plan_reads` must list (docs/guides/layers.md)",
);
const PROGRAM: Kind = setting(
    "program",
    "the configuration runs a program that is not in the runner's default image (docs/guides/programs.md)",
);
pub(super) const PROGRAM_FILES: &str = "scripts on the runner get the repository's tracked files, but no git history. To plan a pull request that \
    changes only a file that a script reads, list that file under `include` in `plangate.yaml`";
const SCRIPTS: Kind = setting("files", PROGRAM_FILES);
const LAMBDA_SOURCE: Kind = setting(
    "program",
    "with `source_path`, this module runs `python3`: add Python and the module's build tools to the runner's \
     image (docs/guides/programs.md)",
);
const DOCKER: Kind = edit(
    "docker",
    "this needs a Docker daemon, which the runner does not have: build the image or the package in the \
     pipeline, and pass its name as a variable",
);
const LOCAL_FILE: Kind = edit(
    "local-file",
    "this file stays on the runner and is gone after the apply, so nothing else can read it: publish its content as an output",
);
const CALLER: Kind = setting(
    "assume-role",
    "this provider depends on the ARN from `aws_caller_identity`, which is the plan role's ARN even during the \
     apply: in `aws_roles`, map the role that the provider chooses for that ARN \
     (docs/guides/credentials.md#map-aws-profiles-and-roles)",
);
const OUTPUT_PATH: Kind =
    error("output-path", "the runner cannot write to this path: use a path under `path.module` or `/tmp`");
const PLAN_ENCRYPTION: Kind = error(
    "plan-encrypted",
    "plangate must be able to read the plan file, and encrypts it itself: remove the `plan` block from `encryption`",
);
const OLD_ENGINE: Kind =
    error("old-engine", "plangate requires OpenTofu or Terraform 1.9 or later: raise `required_version`");
const WORKSPACE: Kind = setting(
    "engine-workspace",
    "`terraform.workspace` is `default` on the runner, even with a `cloud` block, unless the workspace sets \
     `engine_workspace` (docs/reference/differences.md#use-terraformworkspace)",
);
const OWN_PATH: Kind = setting(
    "own-path",
    "this expression reads an absolute path, which on the runner matches your checkout only from the \
     repository's directory name onward (docs/reference/differences.md#use-absolute-paths)",
);

/// The first use of each kind.
pub(crate) fn obstacles(analyses: &[Analysis]) -> Vec<Obstacle> {
    with_further_files(analyses, &[])
}

/// The same, with files that Terragrunt adds to the root module. Each has its name for people.
pub(super) fn with_further_files(analyses: &[Analysis], further: &[(String, Body)]) -> Vec<Obstacle> {
    let mut found = Found::default();
    for analysis in analyses {
        for module in &analysis.modules {
            for (file, block) in module.config.located_blocks() {
                found.add_block(file, block, Some(analysis));
                if is_file_for_others(block, &module.config) {
                    found.add(LOCAL_FILE, None, file, block.line);
                }
            }
        }
        for (name, (file, line)) in &analysis.programs {
            found.add_program(name.as_deref(), file, *line);
        }
        for ((path, access), (file, line)) in &analysis.outside {
            if *access == Access::Written && !is_writable(path) {
                found.add(OUTPUT_PATH, Some(&printable(path.as_bytes())), file, *line);
            }
        }
    }
    for (file, body) in further {
        for block in &body.blocks {
            found.add_block(file, block, None);
            for (name, line) in programs::in_block(block, &programs::literal_texts, &|_| None) {
                found.add_program(name.as_deref(), file, line);
            }
        }
    }
    let first_needs = plan_needs::find(analyses.first(), further);
    let other_needs = analyses.iter().skip(1).flat_map(|analysis| plan_needs::find(Some(analysis), &[]));
    first_needs.into_iter().chain(other_needs).for_each(|obstacle| found.push(obstacle));
    if let Some((file, block)) = without_region(analyses.first(), further) {
        found.add(NO_REGION, None, file, block.line);
    }
    found.0.sort_by_key(|obstacle| !obstacle.blocks);
    found.0
}

/// Adds what the modules in `analysis` need. It has the downloaded ones, whose files are not for this repository to edit.
pub(super) fn with_downloaded(known: Vec<Obstacle>, analysis: &Analysis) -> Vec<Obstacle> {
    let mut found = Found(known);
    for (name, (file, line)) in &analysis.programs {
        found.add_program(name.as_deref(), file, *line);
    }
    for mut obstacle in plan_needs::find(Some(analysis), &[]) {
        // The arguments of the module may well prevent it.
        if obstacle.code == caller_grants::CODE {
            obstacle.remedy = Remedy::Setting;
        }
        found.push(obstacle);
    }
    found.0
}

#[derive(Default)]
struct Found(Vec<Obstacle>);

impl Found {
    fn add(&mut self, kind: Kind, subject: Option<&str>, file: &str, line: usize) {
        let Kind { code, blocks, remedy, message } = kind;
        let message = subject.map_or_else(|| message.to_owned(), |subject| format!("`{subject}`: {message}"));
        self.push(Obstacle { blocks, remedy, ..Obstacle::note(code, &format!("{file}:{line}"), message) });
    }

    fn push(&mut self, obstacle: Obstacle) {
        if self.0.iter().all(|known| known.message != obstacle.message) {
            self.0.push(obstacle);
        }
    }

    fn add_program(&mut self, name: Option<&str>, file: &str, line: usize) {
        self.add(PROGRAM, name, file, line);
        self.add(SCRIPTS, None, file, line);
    }

    /// Without an analysis of the block, its profile and its role are not named.
    fn add_block(&mut self, file: &str, block: &Block, analysis: Option<&Analysis>) {
        block.body.visit(&mut |part, line| {
            if matches!(part.reference(), Some(("terraform" | "tofu", "workspace"))) {
                self.add(WORKSPACE, None, file, line);
            }
            if block.kind == "provider" && is_callers_arn(part) {
                self.add(CALLER, None, file, line);
            }
            if reads_own_path(part) {
                self.add(OWN_PATH, None, file, line);
            }
        });
        for (kind, line) in of_block(block).into_iter().flatten() {
            let identity = [(PROFILE, "profile"), (ROLE, "role_arn")].into_iter().find(|(named, _)| *named == kind);
            let (Some((_, argument)), Some(analysis)) = (identity, analysis) else {
                self.add(kind, None, file, line);
                continue;
            };
            for name in analysis.identities.get(&((file.to_owned(), block.line), argument)).into_iter().flatten() {
                self.add(kind, name.as_deref(), file, line);
            }
        }
    }
}

/// Finds a block of the AWS provider without a region, or else the first use of that provider without any block.
fn without_region<'a>(analysis: Option<&'a Analysis>, further: &'a [(String, Body)]) -> Option<(&'a str, &'a Block)> {
    let modules = analysis.map_or(&[][..], |analysis| &analysis.modules);
    let blocks_of = |module: &'a Instance| module.config.located_blocks();
    let generated = further.iter().flat_map(|(file, body)| body.blocks.iter().map(move |block| (file.as_str(), block)));
    let root = Vec::from_iter(modules.iter().take(1).flat_map(blocks_of).chain(generated));
    let is_aws = |block: &Block| matches!(provider_of(block), Some("aws" | "awscc"));
    let is_provider = |block: &Block| block.kind == "provider" && is_aws(block);
    let has_region = |block: &Block| block.body.value("region").is_some_and(|region| *region != Expression::Null);
    let key = |block: &'a Block| (block.label(), block.body.value("alias").and_then(Expression::as_str));

    // An override file can add the region.
    let providers = || root.iter().copied().filter(|(_, block)| is_provider(block));
    let unset =
        providers().find(|(_, block)| !providers().any(|(_, other)| key(other) == key(block) && has_region(other)));
    if unset.is_some() || providers().any(|(_, block)| key(block).1.is_none()) {
        return unset;
    }

    let children = || modules.iter().skip(1).flat_map(blocks_of);
    let inherits = children().any(|(_, block)| is_aws(block))
        && !children().any(|(_, block)| is_provider(block) && has_region(block));
    let is_aws_module = |block: &Block| {
        block
            .body
            .value("source")
            .and_then(Expression::as_str)
            .is_some_and(|source| !is_local(source) && source.contains("aws"))
    };
    root.iter().copied().find(|(_, block)| match block.kind.as_str() {
        "provider" => false,
        "module" => block.body.value("providers").is_none() && (inherits || is_aws_module(block)),
        _ => is_aws(block) && block.body.value("provider").is_none(),
    })
}

fn is_callers_arn(expression: &Expression) -> bool {
    expression.reference() == Some(("data", "aws_caller_identity")) && expression.address().ends_with(".arn")
}

/// Whether a block writes a file that its module neither refers to nor can pack into an archive.
fn is_file_for_others(block: &Block, module: &ModuleConfig) -> bool {
    let [kind, name] = block.labels.as_slice() else { return false };
    if block.kind != "resource" || !["local_file", "local_sensitive_file"].contains(&kind.as_str()) {
        return false;
    }
    // `depends_on` has no attribute behind the name.
    let reads_attribute = |part: &Expression| part.address().starts_with(&format!("{kind}.{name}."));
    let has_archive = module.definitions().any(|one| one.name().contains(".archive_file."));
    !has_archive && !module.has_expression(|part| part.reference().is_some() && reads_attribute(part))
}

/// The provider that a block configures or uses.
pub(super) fn provider_of(block: &Block) -> Option<&str> {
    match block.kind.as_str() {
        "provider" | "resource" | "data" | "ephemeral" => block.label().map(provider_name),
        _ => None,
    }
}

/// Whether the runner can write to a path outside of the repository, of which this is the known beginning.
fn is_writable(path: &str) -> bool {
    let is_temporary = (path == "/tmp" || path.starts_with("/tmp/")) && !path.contains("..");
    is_temporary || !path.starts_with('/')
}

fn of_block(block: &Block) -> Vec<Option<(Kind, usize)>> {
    let has = |name: &str, kind: Kind| line_of(block, name).map(|line| (kind, line));
    let text = |name: &str| block.body.value(name).and_then(Expression::as_str);
    match (block.kind.as_str(), block.label().unwrap_or_default()) {
        ("provider", "aws" | "awscc") => {
            let is_set = |name: &str| {
                block.body.value(name).is_some_and(|value| *value != Expression::Null && value.as_str() != Some(""))
            };
            let profile = if is_set("profile") { has("profile", PROFILE) } else { None };
            vec![
                profile,
                has("assume_role", ROLE),
                has("access_key", ACCESS_KEY),
                has("shared_config_files", CONFIG_FILES),
                has("assume_role_with_web_identity", WEB_IDENTITY),
            ]
        }
        ("data", "terraform_remote_state") => vec![Some((REMOTE_STATE, block.line))],
        ("module", _) if text("source").is_some_and(|source| source.contains("terraform-aws-modules/")) => {
            let builds_image = text("source").is_some_and(|source| source.contains("/modules/docker-build"));
            if builds_image || block.body.value("build_in_docker") == Some(&Expression::Bool(true)) {
                return vec![Some((DOCKER, block.line))];
            }
            vec![has("source_path", LAMBDA_SOURCE)]
        }
        ("terraform", _) => vec![
            if text("required_version").is_some_and(is_too_old) { has("required_version", OLD_ENGINE) } else { None },
            block.body.blocks_of("encryption").find_map(|inner| Some((PLAN_ENCRYPTION, line_of(inner, "plan")?))),
        ],
        _ => vec![docker_command(block)],
    }
}

/// The first `local-exec` provisioner with a command that needs a Docker daemon. `docker login` and `docker manifest` need none.
fn docker_command(block: &Block) -> Option<(Kind, usize)> {
    const COMMANDS: [&str; 8] = ["build", "buildx", "compose", "image", "pull", "push", "run", "tag"];
    let calls_docker = |text: &str| {
        let lines = text.lines().filter(|line| !line.trim_start().starts_with('#'));
        let words: Vec<&str> = lines.flat_map(str::split_whitespace).collect();
        words.windows(2).any(|pair| matches!(pair, ["docker", command] if COMMANDS.contains(command)))
    };
    let mut found = None;
    for provisioner in block.body.blocks_of("provisioner").filter(|inner| inner.label() == Some("local-exec")) {
        provisioner.body.visit(&mut |part, line| {
            if part.as_str().is_some_and(calls_docker) {
                found.get_or_insert((DOCKER, line));
            }
        });
    }
    found
}

/// The line of an argument, a field or an inner block with this name or label.
fn line_of(block: &Block, name: &str) -> Option<usize> {
    let argument = block.body.attributes.iter().find(|one| one.key == name || one.value.field(name).is_some());
    let inner = |inner: &Block| {
        if inner.kind == name || inner.label() == Some(name) { Some(inner.line) } else { line_of(inner, name) }
    };
    argument.map(|argument| argument.line).or_else(|| block.body.blocks.iter().find_map(inner))
}

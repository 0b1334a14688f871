//! What in a configuration works otherwise in plangate than in a checkout, and what to do about it.

use serde::Serialize;

use crate::analysis::reads::Analysis;
use crate::configuration::config::reads_own_path;
use crate::hcl::syntax::{Block, Expression};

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
}

impl Obstacle {
    /// Whether settings are not enough, and a file of the configuration has to change.
    #[must_use]
    pub fn needs_edit(&self) -> bool {
        self.blocks
            || [EKS_TOKEN, LAMBDA_SOURCE, ACCESS_KEY, CONFIG_FILES, WEB_IDENTITY]
                .iter()
                .any(|(_, _, message)| *message == self.message)
    }
}

/// A code, whether it blocks, and the message.
type Kind = (&'static str, bool, &'static str);

const PROFILE: Kind = (
    "aws-profile",
    false,
    "map this profile in `aws_roles` of the workspace (docs/guides/credentials.md#aws-profiles-and-roles)",
);
const ROLE: Kind = (
    "assume-role",
    false,
    "map this role in `aws_roles` of the workspace, so that plans only read (docs/guides/credentials.md#aws-profiles-and-roles)",
);
const NO_REGION: Kind =
    ("aws-region", false, "without `region`, this provider acts in the region of plangate, not in that of its profile");
const ACCESS_KEY: Kind = (
    "aws-credentials",
    false,
    "`aws_roles` cannot replace keys, and plans would get them too: remove `access_key`, `secret_key` and `token`. By hand, export them",
);
const CONFIG_FILES: Kind = (
    "aws-credentials",
    false,
    "this hides the profiles of `aws_roles`: remove `shared_config_files`. By hand, set `AWS_CONFIG_FILE`",
);
const WEB_IDENTITY: Kind = (
    "aws-credentials",
    false,
    "`aws_roles` cannot map this role: replace `assume_role_with_web_identity` by `assume_role` with the same `role_arn`",
);
const REMOTE_STATE: Kind = (
    "remote-state",
    false,
    "it gets the outputs of a workspace if `reads` maps its location. Otherwise it reads the whole state (docs/guides/layers.md#readers)",
);
const PROGRAM: Kind =
    ("program", false, "this starts a program: add it to the runner's image (docs/guides/repositories.md#programs)");
const EKS_TOKEN: Kind = (
    "eks-token",
    false,
    "this token expires 15 minutes after the plan: use the ephemeral resource `aws_eks_cluster_auth`",
);
const CREDENTIALS: Kind = (
    "provider-credentials",
    false,
    "if this provider needs credentials, give them in `environment` of the workspace (docs/guides/credentials.md#environment-variables)",
);
const LAMBDA_SOURCE: Kind = (
    "program",
    false,
    "with `source_path`, this module starts `python3`: build the package before you propose (docs/guides/repositories.md#not-supported)",
);
const PLAN_ENCRYPTION: Kind =
    ("plan-encrypted", true, "plangate has to read the plan, and encrypts it itself: remove `plan` from `encryption`");
const OLD_ENGINE: Kind =
    ("old-engine", true, "plangate needs an engine of version 1.10 or later: raise `required_version`");
const WORKSPACE: Kind = (
    "engine-workspace",
    false,
    "`terraform.workspace` is `default`, also under a `cloud` block, unless the workspace sets `engine_workspace` (docs/guides/repositories.md#engine-workspaces)",
);
const OWN_PATH: Kind = (
    "own-path",
    false,
    "this reads an absolute path, of which only the part from the repository's name on is as in your checkout (docs/guides/repositories.md#paths)",
);

/// Providers that need no credentials but those of AWS.
const SELF_SUFFICIENT: [&str; 14] = [
    "archive",
    "aws",
    "awscc",
    "cloudinit",
    "dns",
    "external",
    "http",
    "local",
    "null",
    "random",
    "template",
    "terraform",
    "time",
    "tls",
];

/// The first use of each kind.
pub(crate) fn obstacles(analyses: &[Analysis]) -> Vec<Obstacle> {
    let mut found: Vec<Obstacle> = Vec::new();
    let mut add = |(code, blocks, message): Kind, subject: &str, (file, line): (&str, usize)| {
        let message = format!("{subject}{message}");
        if found.iter().all(|known| known.message != message) {
            found.push(Obstacle { code, blocks, place: format!("{file}:{line}"), message });
        }
    };
    for (analysis, module) in analyses.iter().flat_map(|all| all.modules.iter().map(move |one| (all, &one.definition)))
    {
        let is_workspace = |part: &Expression| matches!(part.reference(), Some(("terraform" | "tofu", "workspace")));
        module.find(is_workspace).into_iter().for_each(|place| add(WORKSPACE, "", place));
        module.find(reads_own_path).into_iter().for_each(|place| add(OWN_PATH, "", place));
        for (file, block) in module.blocks.values().flatten() {
            for (kind, line) in of_block(block).into_iter().flatten() {
                let argument = [(PROFILE, "profile"), (ROLE, "role_arn")].into_iter().find(|(named, _)| *named == kind);
                let Some((_, argument)) = argument else {
                    add(kind, "", (file, line));
                    continue;
                };
                for name in analysis.identities.get(&((file.clone(), block.line), argument)).into_iter().flatten() {
                    add(kind, &name.as_ref().map_or(String::new(), |name| format!("`{name}`: ")), (file, line));
                }
            }
            let provider = block.label().filter(|_| matches!(block.kind.as_str(), "provider" | "resource" | "data"));
            if let Some(name) =
                provider.and_then(|label| label.split('_').next()).filter(|name| !SELF_SUFFICIENT.contains(name))
            {
                add(CREDENTIALS, &format!("`{name}`: "), (file, block.line));
            }
        }
    }
    found.sort_by_key(|obstacle| !obstacle.blocks);
    found
}

fn of_block(block: &Block) -> Vec<Option<(Kind, usize)>> {
    let has = |name: &str, kind: Kind| line_of(block, name).map(|line| (kind, line));
    let text = |name: &str| block.body.value(name).and_then(Expression::as_str);
    match (block.kind.as_str(), block.label().unwrap_or_default()) {
        ("provider", "aws" | "awscc") => {
            let is_set = |name: &str| {
                block.body.value(name).is_some_and(|value| *value != Expression::Null && value.as_str() != Some(""))
            };
            let profile = has("profile", PROFILE).filter(|_| is_set("profile"));
            vec![
                profile,
                has("assume_role", ROLE),
                profile.filter(|_| !is_set("region")).map(|(_, line)| (NO_REGION, line)),
                has("access_key", ACCESS_KEY),
                has("shared_config_files", CONFIG_FILES),
                has("assume_role_with_web_identity", WEB_IDENTITY),
            ]
        }
        ("provider", _) => vec![has("exec", PROGRAM)],
        ("data", "terraform_remote_state") => vec![Some((REMOTE_STATE, block.line))],
        ("data", "external") => vec![Some((PROGRAM, block.line))],
        ("data", "aws_eks_cluster_auth") => vec![Some((EKS_TOKEN, block.line))],
        ("module", _) if text("source").is_some_and(|source| source.contains("terraform-aws-modules/")) => {
            vec![has("source_path", LAMBDA_SOURCE)]
        }
        ("terraform", _) => vec![
            has("required_version", OLD_ENGINE).filter(|_| text("required_version").is_some_and(is_too_old)),
            block.body.blocks_of("encryption").find_map(|inner| Some((PLAN_ENCRYPTION, line_of(inner, "plan")?))),
        ],
        _ => vec![has("local-exec", PROGRAM)],
    }
}

/// The line of an argument, a field or an inner block with this name or label.
fn line_of(block: &Block, name: &str) -> Option<usize> {
    let argument = block.body.attributes.iter().find(|one| one.key == name || one.value.field(name).is_some());
    let inner = |inner: &Block| {
        if inner.kind == name || inner.label() == Some(name) { Some(inner.line) } else { line_of(inner, name) }
    };
    argument.map(|argument| argument.line).or_else(|| block.body.blocks.iter().find_map(inner))
}

/// Whether constraints exclude every version from 1.10 on.
fn is_too_old(constraints: &str) -> bool {
    constraints.split(',').any(|constraint| {
        let (operator, version) = constraint.split_at(constraint.find(char::is_numeric).unwrap_or_default());
        let numbers: Vec<u32> = version.trim().split('.').map_while(|number| number.parse().ok()).collect();
        match (operator.trim(), numbers.as_slice()) {
            ("<", [1, 10] | [1, 10, 0]) | ("~>", [0, _, ..] | [1, ..10, _]) => true,
            (operator, [0, ..] | [1] | [1, ..10, ..]) => matches!(operator, "" | "=" | "<" | "<="),
            _ => false,
        }
    })
}

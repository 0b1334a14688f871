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

/// A code, whether it blocks, and the message.
type Kind = (&'static str, bool, &'static str);

const PROFILE: Kind = (
    "aws-profile",
    true,
    "the runner has no AWS profiles: remove `profile`, and the role of the workspace is used (docs/operate/accounts.md)",
);
const VARIABLE_PROFILE: Kind = (
    "aws-profile",
    false,
    "the runner has no AWS profiles: remove `profile`, or let its value be null (docs/operate/accounts.md)",
);
const ROLE: Kind = (
    "assume-role",
    false,
    "both roles of the workspace must be allowed to assume this role; choose one that only reads for plans (docs/operate/accounts.md)",
);
const REMOTE_STATE: Kind = (
    "remote-state",
    false,
    "it gets the outputs of a workspace if `reads` maps its location. Otherwise it reads the whole state, without a `profile` (docs/guides/layers.md#readers)",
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
    "the runner has only AWS credentials and none of your environment: if this provider needs others, pass them in its block, from `secrets` of the workspace",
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
    for module in analyses.iter().flat_map(|analysis| &analysis.modules).map(|module| &module.definition) {
        let is_workspace = |part: &Expression| matches!(part.reference(), Some(("terraform" | "tofu", "workspace")));
        module.find(is_workspace).into_iter().for_each(|place| add(WORKSPACE, "", place));
        module.find(reads_own_path).into_iter().for_each(|place| add(OWN_PATH, "", place));
        for (file, block) in module.blocks.values().flatten() {
            of_block(block).into_iter().flatten().for_each(|(kind, line)| add(kind, "", (file, line)));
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

fn of_block(block: &Block) -> [Option<(Kind, usize)>; 2] {
    let has = |name: &str, kind: Kind| line_of(block, name).map(|line| (kind, line));
    let text = |name: &str| block.body.value(name).and_then(Expression::as_str);
    let profile = |value: Option<&Expression>, line| match value? {
        Expression::Null => None,
        Expression::String(name) => (!name.is_empty()).then_some((PROFILE, line)),
        _ => Some((VARIABLE_PROFILE, line)),
    };
    match (block.kind.as_str(), block.label().unwrap_or_default()) {
        ("provider", "aws" | "awscc") => [
            line_of(block, "profile").and_then(|line| profile(block.body.value("profile"), line)),
            has("assume_role", ROLE),
        ],
        ("provider", _) => [has("exec", PROGRAM), None],
        ("data", "terraform_remote_state") => [Some((REMOTE_STATE, block.line)), None],
        ("data", "external") => [Some((PROGRAM, block.line)), None],
        ("data", "aws_eks_cluster_auth") => [Some((EKS_TOKEN, block.line)), None],
        ("module", _) if text("source").is_some_and(|source| source.contains("terraform-aws-modules/")) => {
            [has("source_path", LAMBDA_SOURCE), None]
        }
        ("terraform", _) => [
            has("required_version", OLD_ENGINE).filter(|_| text("required_version").is_some_and(is_too_old)),
            block.body.blocks_of("encryption").find_map(|inner| Some((PLAN_ENCRYPTION, line_of(inner, "plan")?))),
        ],
        _ => [has("local-exec", PROGRAM), None],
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

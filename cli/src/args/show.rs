//! The arguments of `show`, and those of all commands that show a change.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use plangate_overview::Effect;

use super::run::RunName;

/// `show`
#[derive(Debug, Args)]
pub(crate) struct Show {
    /// Run ID, a unique prefix of the ID, or `latest` for your most recent run
    pub(crate) run: Option<RunName>,
    /// Show the run's full record, including digests, identities and versions
    #[arg(long)]
    pub(crate) record: bool,
    /// Do not show the planned changes
    #[arg(long, conflicts_with = "html")]
    pub(crate) no_projection: bool,
    /// Print the run as a Markdown comment for a pull or merge request, at most 65,536 characters long
    #[arg(long, conflicts_with_all = ["json", "html"])]
    pub(crate) markdown: bool,
    /// Print the redacted plan in the format of `terraform show -json`, for scanners and cost tools (docs/guides/scanners.md)
    #[arg(long, conflicts_with_all = ["json", "html", "markdown", "record", "no_projection", "only", "full"])]
    pub(crate) plan_json: bool,
    #[command(flatten)]
    pub(crate) change: ChangeArguments,
}

/// How a change is shown.
#[derive(Debug, Clone, Default, Args)]
pub(crate) struct ChangeArguments {
    /// Show only resources with this planned action; `destroy` includes replacements. Can be repeated
    #[arg(long, value_enum, value_name = "EFFECT", conflicts_with_all = ["json", "html"])]
    pub(crate) only: Vec<EffectName>,
    /// Show very long values and lists in full. They are shortened only when printing to a terminal
    #[arg(long, conflicts_with = "json")]
    pub(crate) full: bool,
    /// Write the planned changes to this file as an HTML page
    #[arg(long, value_name = "FILE", conflicts_with = "json")]
    pub(crate) html: Option<PathBuf>,
}

/// What happens to a resource. Descriptions of the variants would make the help of each command three times as long.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum EffectName {
    Destroy,
    Replace,
    Forget,
    Update,
    Create,
    Move,
    Read,
}

impl ChangeArguments {
    /// Nothing is left out or shortened, as a decision needs it.
    pub(crate) fn everything() -> Self {
        Self { full: true, ..Self::default() }
    }

    /// The effects to show. Empty: all.
    pub(crate) fn effects(&self) -> Vec<Effect> {
        let effects = self.only.iter().flat_map(|name| match name {
            EffectName::Destroy => vec![Effect::Destroy, Effect::Replace, Effect::Revise],
            EffectName::Replace => vec![Effect::Replace, Effect::Revise],
            EffectName::Forget => vec![Effect::Forget],
            EffectName::Update => vec![Effect::Update],
            EffectName::Create => vec![Effect::Create],
            EffectName::Move => vec![Effect::Relocate],
            EffectName::Read => vec![Effect::Read],
        });
        effects.collect()
    }
}

//! Which hooks of a unit run while it is rendered, and which would never run, because the runner does not start Terragrunt.

use plangate_bundle::unit_support::Remedy;
use plangate_hcl::eval::AbstractValue;

use crate::unit::TerragruntUnit;

/// The steps that Terragrunt takes on the proposer's machine before it would plan.
const EARLIER_COMMANDS: [&str; 3] = ["terragrunt-read-config", "init-from-module", "init"];

const BEFORE: &str = "before_hook";
const ON_ERROR: &str = "error_hook";
/// The kinds of hooks that follow their command.
pub(crate) const LATE_HOOKS: [&str; 2] = ["after_hook", ON_ERROR];

/// Whether a hook or an `extra_arguments` block can apply to `command`.
pub(crate) fn applies_to(block: &AbstractValue, command: &str) -> bool {
    block.get("commands").to_exact_strings().is_none_or(|commands| commands.iter().any(|listed| listed == command))
}

struct Hook {
    kind: &'static str,
    name: String,
    block: AbstractValue,
}

impl Hook {
    fn runs_while_rendering(&self) -> bool {
        let mut commands = EARLIER_COMMANDS.into_iter().chain((self.kind == BEFORE).then_some("plan"));
        commands.any(|command| applies_to(&self.block, command))
    }

    /// The first command for which the hook would not run.
    fn missed_command(&self) -> Option<&'static str> {
        let mut commands = ["apply", "destroy"].into_iter().chain((self.kind != BEFORE).then_some("plan"));
        commands.find(|command| applies_to(&self.block, command))
    }
}

impl TerragruntUnit {
    /// Returns the enabled hooks.
    fn hooks(&self) -> impl Iterator<Item = Hook> {
        let hooks_by_kind = |kind| {
            let hooks = self.configuration.get("terraform").get(kind).fields();
            hooks.into_iter().map(move |(name, block)| Hook { kind, name, block })
        };
        let hooks = [BEFORE].into_iter().chain(LATE_HOOKS).flat_map(hooks_by_kind);
        hooks.filter(|hook| hook.block.get("if").to_bool() != Some(false))
    }

    /// Whether rendering runs a hook.
    pub(crate) fn runs_hooks(&self) -> bool {
        self.hooks().any(|hook| hook.runs_while_rendering())
    }

    /// Returns the names of the hooks that side-by-side runs go without.
    pub(crate) fn skipped_hooks(&self) -> impl Iterator<Item = String> {
        self.hooks().filter(|hook| self.is_side_by_side && hook.missed_command().is_some()).map(|hook| hook.name)
    }

    pub(crate) fn skipped_hook_notes(&self) -> impl Iterator<Item = String> {
        self.skipped_hooks().map(|name| {
            format!("side-by-side runs skip the hook `{name}` after the plan and for applies. Replace it before you migrate the state")
        })
    }

    pub(crate) fn hook_errors(&self) -> Vec<(Remedy, String)> {
        let public = &self.source.settings().terragrunt.public_hooks;
        let check = |hook: Hook| {
            let name = &hook.name;
            if !self.is_side_by_side
                && let Some(command) = hook.missed_command()
            {
                let message = format!(
                    "the hook `{name}` would not run for `{command}`, because the runner does not start Terragrunt. Side-by-side \
                     runs skip it. For any other run, remove `{command}` from the hook's `commands`, and do the hook's work in the pipeline"
                );
                return Some((Remedy::Edit, message));
            }

            let runs = hook.kind != ON_ERROR && hook.runs_while_rendering();
            if !runs || public.iter().any(|public| public.trim() == name) {
                return None;
            }
            let message = format!(
                "the hook `{name}` runs on the machine that proposes the Terragrunt unit, and the files that it writes are \
                 uploaded. If they contain no secrets, add `{name}` to `terragrunt.public_hooks` in `plangate.yaml`"
            );
            Some((Remedy::Setting, message))
        };

        self.hooks().filter_map(check).collect()
    }
}

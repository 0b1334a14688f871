//! What a unit takes from the proposer's machine, where that differs from the workspace or from a run by hand.

use plangate_hcl::eval::{OriginSet, ValueOrigin};

use super::origin::{ACCOUNT_FUNCTION, difference};
use super::unit::Unit;
use crate::building::environment::EnvValue;

impl Unit {
    /// The refusal of a `source` that would be another one by hand. Inputs and generated files are judged with their other origins.
    pub(super) fn refused_source(&self) -> Option<String> {
        let origins = self.configuration.get("terraform").get("source").all_origins();
        difference(&origins).map(|difference| format!("the `source` {difference}"))
    }

    /// The refusal of a unit that the job's hidden variables would make another one.
    pub(super) fn refused_job(&self) -> Option<String> {
        if self.found.needed_from_job.is_empty() {
            return None;
        }
        let names = Vec::from_iter(self.found.needed_from_job.iter().map(String::as_str)).join("`, `");
        Some(format!(
            "the unit depends on `{names}`, which the CI job has and does not pass on. If that is no secret, add it to `public_env` \
             in `plangate.yaml` of the target branch. Otherwise unset it in the job"
        ))
    }

    /// Names the functions for which Terragrunt asks AWS with the proposer's credentials.
    pub(super) fn identity_functions(&self) -> Option<String> {
        let mut origins = self.configuration.all_origins();
        origins.retain(|origin| matches!(origin, ValueOrigin::Identity(_)));
        difference(&origins).map(|difference| format!("a value {difference}"))
    }

    /// Names the environment variables that the unit reads, and that the CI job does not pass on.
    pub(super) fn withheld_variables(&self) -> Option<String> {
        let mut names = Vec::from_iter(self.found.environment.iter().map(String::as_str));
        names.retain(|name| self.source.environment().get(name) == EnvValue::Withheld);
        names.retain(|name| !self.found.needed_from_job.contains(*name));
        if names.is_empty() {
            return None;
        }
        Some(format!(
            "the unit reads `{}`, which the CI job passes on only if `public_env` lists it",
            names.join("`, `")
        ))
    }

    pub(super) fn account_note(&self) -> Option<String> {
        let mut origins: OriginSet = self.configuration.get("inputs").all_origins();
        origins.extend(self.configuration.get("generate").all_origins());
        if !origins.contains(&ValueOrigin::Account) {
            return None;
        }
        Some(format!("`{ACCOUNT_FUNCTION}()` gives the account of the workspace, not that of your credentials"))
    }

    /// The names in `public_env` that it reads, and that are not set.
    #[must_use]
    pub fn unset_public_env(&self) -> Vec<String> {
        let runs_programs = !self.found.commands.is_empty() || self.runs_hooks();
        let mut names = Vec::from_iter(self.source.settings().public_env().map(str::to_owned));
        names.retain(|name| self.found.environment.contains(name) || runs_programs && !name.starts_with("TF_"));
        names.retain(|name| self.source.environment().get(name) == EnvValue::Unset);
        names
    }
}

//! Diagnostics for values from the proposer's environment that differ from the workspace or from a manual run.

use std::collections::BTreeSet;

use plangate_bundle::unit_support::EnvValue;
use plangate_hcl::eval::{OriginSet, ValueOrigin};

use crate::origin::{ACCOUNT_FUNCTION, explain_difference};
use crate::unit::TerragruntUnit;

impl TerragruntUnit {
    /// Returns an error if `source` would differ in a manual run. Inputs and generated files are checked with their
    /// other origins.
    pub(crate) fn source_error(&self) -> Option<String> {
        let origins = self.configuration.get("terraform").get("source").all_origins();
        explain_difference(&origins).map(|difference| format!("the `source` {difference}"))
    }

    /// Returns an error if the unit depends on environment variables that the CI job withholds.
    pub(crate) fn withheld_env_error(&self) -> Option<String> {
        if self.trace.needed_from_job.is_empty() {
            return None;
        }

        let names = Vec::from_iter(self.trace.needed_from_job.iter().map(String::as_str)).join("`, `");
        Some(format!(
            "the Terragrunt unit depends on the environment variable `{names}`, which the CI job has but does \
             not pass on. If it is not a secret, add it to `public_env` in `plangate.yaml` of the target branch. \
             Otherwise unset it in the job"
        ))
    }

    /// Names the functions for which Terragrunt asks AWS with the proposer's credentials.
    pub(crate) fn identity_note(&self) -> Option<String> {
        let mut origins = self.configuration.all_origins();
        origins.retain(|origin| matches!(origin, ValueOrigin::Identity(_)));
        explain_difference(&origins).map(|difference| format!("a value {difference}"))
    }

    /// Names the environment variables that the unit reads, and that the CI job does not pass on.
    pub(crate) fn withheld_env_note(&self) -> Option<String> {
        let mut names = Vec::from_iter(self.trace.environment.iter().map(String::as_str));
        names.retain(|name| self.source.environment().get(name) == EnvValue::Withheld);
        names.retain(|name| !self.trace.needed_from_job.contains(*name));
        if names.is_empty() {
            return None;
        }

        Some(format!(
            "the Terragrunt unit reads the environment variable `{}`, which the CI job passes on only if `public_env` lists it",
            names.join("`, `")
        ))
    }

    pub(crate) fn account_note(&self) -> Option<String> {
        let mut origins: OriginSet = self.configuration.get("inputs").all_origins();
        origins.extend(self.configuration.get("generate").all_origins());
        if !origins.contains(&ValueOrigin::Account) {
            return None;
        }

        Some(format!("`{ACCOUNT_FUNCTION}()` returns the workspace's AWS account, not the account of your credentials"))
    }

    /// Returns the variables that the unit reads without a default, and that are not set.
    pub const fn unset_env(&self) -> &BTreeSet<String> {
        &self.trace.unset
    }

    /// Returns the variables in `public_env` that the unit reads and that are not set.
    pub fn unset_public_env(&self) -> Vec<String> {
        let runs_programs = !self.trace.commands.is_empty() || self.runs_hooks();
        let mut names = Vec::from_iter(self.source.settings().public_env().map(str::to_owned));
        names.retain(|name| self.trace.environment.contains(name) || runs_programs && !name.starts_with("TF_"));
        names.retain(|name| self.source.environment().get(name) == EnvValue::Unset);
        names
    }
}

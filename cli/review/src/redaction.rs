//! Adds to a plan what a runner learns from the configuration, and finds its secrets.

use plangate_bundle::{FlowGraph, WorkingDirectory};
use plangate_plan::document::PlanDocument;
use plangate_policy_checks::predictions::is_judged;
use plangate_predictions::{Sources, omit_constants, predict};
use plangate_secrets::{
    Configuration, DeclaredSecrets, FoundSecrets, GuessFilter, PlanOutline, RedactionPolicy, RemoteOutputRule,
    SecretInputs, SecretSearch, find_secrets,
};

pub(crate) struct Redaction {
    pub(crate) secrets: FoundSecrets,
    /// What was missing, if that may have caused more to be redacted.
    pub(crate) gap: Option<ConfigurationGap>,
    /// Whether the files of all modules are there, and not newer than the plan.
    pub(crate) has_all_files: bool,
}

#[derive(Clone, Copy)]
pub(crate) enum ConfigurationGap {
    AllFiles,
    OutdatedFiles,
    SomeModules,
    RemovedBlocks,
}

/// What becomes of the values that may depend on a secret, but are not known to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Guesses {
    Redact,
    /// Only known secrets are redacted, so the result must not be shown.
    Keep,
}

/// Follows secrets only through the files that are there, so that `project` and `guard` keep their digests and results.
pub(crate) fn with_files(
    plan: &mut PlanDocument<'_>,
    policy: &RedactionPolicy,
    directory: Option<&WorkingDirectory>,
) -> SecretSearch {
    let files = directory.map(|directory| directory.to_configuration(policy.secret_variables.clone()));
    let secrets = find(plan, policy, files.as_ref(), RemoteOutputRule::FromPlan);

    if let Some(directory) = directory {
        complete(plan, policy, directory, &secrets.search, true);
    }
    secrets.search
}

/// Redacts as a run does. The `outline` stands in for missing modules, and for all if the `directory` is outdated.
pub(crate) fn redact(
    plan: &mut PlanDocument<'_>,
    policy: &RedactionPolicy,
    directory: Option<&WorkingDirectory>,
    is_outdated: bool,
    outline: &PlanOutline<'_>,
    guesses: Guesses,
) -> Redaction {
    // A runner's record of other states is knowledge.
    let remote = if guesses == Guesses::Redact || !plan.is_bare() {
        RemoteOutputRule::FromPlan
    } else {
        RemoteOutputRule::Ignored
    };
    let current = if is_outdated { None } else { directory };
    let mut files = current.map(|directory| directory.to_configuration(Vec::new())).unwrap_or_default();
    let has_all_modules = outline.is_covered_by(&files.modules);
    // Redaction concludes from the absence of a `dynamic` block, so it must not get a partial list.
    if has_all_modules && let Some(directory) = current {
        plan.set_dynamic_blocks(directory.dynamic_blocks());
    }
    let mut secrets = find(plan, policy, Some(&files), remote);

    let copies = secrets.blocks_with_unmarked_copies();
    let needs_every_block = guesses == Guesses::Redact && !copies.is_empty() && plan.is_bare();
    let missing = if needs_every_block { outline.missing_modules(plan, &files.modules, &copies) } else { Vec::new() };
    let gap = match directory {
        _ if missing.is_empty() => None,
        None => Some(ConfigurationGap::AllFiles),
        Some(_) if is_outdated => Some(ConfigurationGap::OutdatedFiles),
        Some(_) if has_all_modules => Some(ConfigurationGap::RemovedBlocks),
        Some(_) => Some(ConfigurationGap::SomeModules),
    };
    if gap.is_some() {
        files.modules.extend(missing);
        let guesses = GuessFilter::new(&secrets.texts, plan, outline);
        let inputs = SecretInputs {
            plan: Some(plan),
            configuration: Some(&files),
            remote_outputs: remote,
            ..SecretInputs::default()
        };
        secrets = find_secrets(policy, SecretInputs { guesses: Some(&guesses), ..inputs });
    }

    if let Some(directory) = directory {
        plan.set_dynamic_blocks(directory.dynamic_blocks());
        plan.add_programs(directory.programs());
        complete(plan, policy, directory, &secrets.search, !is_outdated);
    }
    Redaction { secrets, gap, has_all_files: has_all_modules && current.is_some() }
}

/// Adds the proofs, and the predictions if the files are those that were planned.
fn complete(
    plan: &mut PlanDocument<'_>,
    policy: &RedactionPolicy,
    directory: &WorkingDirectory,
    secrets: &SecretSearch,
    is_current: bool,
) {
    let files = directory.to_configuration(policy.secret_variables.clone());
    let declared = DeclaredSecrets::from_plan(&files, policy, plan, secrets);
    let graph = FlowGraph::from_files(&files.modules);
    let mut flows = graph.to_flows(&|_| true);
    if is_current {
        flows.dependencies = graph.to_dependencies(plan);
    }
    plan.set_flows(flows);
    let mut proofs = directory.proofs(plan, &policy.secret_variables);
    omit_constants(&mut proofs, plan, &declared);
    plan.set_proofs(proofs);

    if is_current {
        let sources = Sources { plan, modules: &directory.definitions(), files: &files, secrets, declared: &declared };
        plan.set_predictions(predict(sources, is_judged));
    }
}

fn find(
    plan: &mut PlanDocument<'_>,
    policy: &RedactionPolicy,
    configuration: Option<&Configuration>,
    remote_outputs: RemoteOutputRule<'_>,
) -> FoundSecrets {
    find_secrets(policy, SecretInputs { plan: Some(plan), configuration, remote_outputs, ..SecretInputs::default() })
}

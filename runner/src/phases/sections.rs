//! The sections that the runner adds to the engine's plan document. They contain what the engine does not mention.

use plangate_base::types::Phase;
use plangate_bundle::{Dialect, FlowGraph};
use plangate_plan::document::{
    FLOWS_SECTION, FORMER_SECTION, Flows, INPUTS_SECTION, LOOKUPS_SECTION, NEW_ATTRIBUTES_SECTION, NewAttributes,
    ORIGIN_SECTION, PERMISSIONS_SECTION, PREDICTIONS_SECTION, PROGRAMS_SECTION, PROOFS_SECTION, PROVIDERS_SECTION,
    PlanDocument, PlanOrigin, TEXT_ORIGINS_SECTION, is_aws_provider,
};
use plangate_plan::setup::{PlanSetup, SETUP_SECTION};
use plangate_policy_checks::predictions::is_judged;
use plangate_predictions::{Sources, omit_constants, predict};
use plangate_records::failure::FailureReason;
use plangate_secrets::{DeclaredSecrets, RedactionPolicy, SecretInputs, find_secrets, outside_words};
use serde::Serialize;

use crate::error::{Result, RunnerError};
use crate::phase_context::PhaseContext;
use crate::phases::copies::Copies;
use crate::phases::hidden_places::Former;
use crate::phases::prepare::Prepared;
use crate::phases::{ephemeral, lookups, preflight, redaction};

/// Adds the sections and the marks of computed values to `document`. The apply adds them again, because a projection is also made of them.
///
/// # Errors
/// The document is not a JSON object.
pub(crate) fn add(
    document: Vec<u8>,
    context: &mut PhaseContext<'_>,
    prepared: &Prepared,
    copies: &Copies,
    former: &Former,
    new_attributes: &NewAttributes,
) -> Result<Vec<u8>> {
    let order = context.order;
    let configuration = &prepared.configuration;
    let mut variables = prepared.variables.recorded(configuration, &document)?;
    // An unused value decides nothing, and nobody has had a reason to mark it.
    let used = prepared.modules.used_variables();
    variables.iter_mut().filter(|one| !used.contains(one.name.as_str())).for_each(|one| one.value = None);
    // They can lead a provider or the state elsewhere, so approvers see and sign them.
    variables.extend(order.provider_settings());
    variables.extend(order.shown_backend(prepared.backend_locks.as_ref()));
    variables.sort_by(|one, other| one.name.cmp(&other.name));
    let mut sections = section(FORMER_SECTION, &former.secrets)?;
    sections.extend(section(NEW_ATTRIBUTES_SECTION, new_attributes)?);
    let (warnings, replaced_states) = (prepared.warnings.clone(), prepared.reads.replaced.clone());
    let account = redaction::account(order).map(str::to_owned);
    let setup = configuration.setup();
    let providers = prepared.pinned.versions(&setup.providers);
    let apply_seconds = u32::try_from(context.config.limits.apply_seconds).ok();
    let source_lines = prepared.source_lines.clone();
    let setup = PlanSetup {
        providers,
        warnings,
        replaced_states,
        account,
        apply_seconds,
        source_lines,
        directory: prepared.directory.clone(),
        requested_engine: prepared.requested_engine.clone(),
        backend_locks: prepared.backend_locks.clone(),
        ..setup
    };
    sections.extend(section(SETUP_SECTION, &setup)?);
    if !configuration.programs().is_empty() {
        sections.extend(section(PROGRAMS_SECTION, configuration.programs())?);
    }
    if configuration.providers().iter().any(|address| is_aws_provider(address)) {
        let variables = prepared.variables.without_secrets(configuration, &document)?;
        let blocks = configuration.aws_blocks(
            &variables,
            order.engine_workspace.as_deref().unwrap_or("default"),
            &order.aws_roles,
        );
        let mut providers = serde_json::json!({ "region": context.default_region(), "blocks": blocks });
        if let (Some(fields), Some(account)) = (providers.as_object_mut(), &prepared.role_account) {
            fields.insert("iam_role_account".to_owned(), account.as_str().into());
        }
        sections.extend(section(PROVIDERS_SECTION, &providers)?);
    }
    let document = match prepared.dialect {
        Dialect::Terraform => ephemeral::added_to(document, configuration.ephemeral_blocks())?,
        Dialect::OpenTofu => document,
    };

    let Some(fields) = document.trim_ascii_start().strip_prefix(b"{") else {
        return Err(RunnerError::failed(FailureReason::PlanUnparseable, "the plan JSON is not a JSON object"));
    };

    // Plan JSON has other fields, so a comma may follow each section.
    let mut origin = PlanOrigin { options: order.options.clone(), variables, copies: copies.texts() };
    let first_origin = section(ORIGIN_SECTION, &origin)?;
    let json = [b"{", first_origin.as_slice(), &sections, fields].concat();
    drop(document);

    // The control plane reports a document that cannot be read.
    let Ok(mut plan) = PlanDocument::parse_untrusted(&json) else { return Ok(json) };
    *plan.text_origins_mut() = prepared.passed.origins.clone();
    // The files of other workspaces can have secrets, which this document must not get.
    let used = outside_words(&plan);
    plan.text_origins_mut().committed.retain(|word| used.contains(word));
    // The apply must arrive at the same marks, so the secrets of one phase are no input.
    let inputs = SecretInputs {
        plan: Some(&mut plan),
        configuration: Some(&prepared.modules),
        formerly_computed: Some(&former.computed),
        ..SecretInputs::default()
    };
    let secrets = find_secrets(&RedactionPolicy::default(), inputs).search;

    origin.copies.extend(plan.secret_texts().iter().cloned());
    let declared = DeclaredSecrets::from_plan(&prepared.modules, &RedactionPolicy::default(), &plan, &secrets);
    let mut proofs = configuration.proofs(&plan, &prepared.modules.secret_variables);
    omit_constants(&mut proofs, &plan, &declared);
    let mut of_plan = section(PROOFS_SECTION, &proofs)?;
    of_plan.extend(section(TEXT_ORIGINS_SECTION, plan.text_origins())?);
    if order.phase == Phase::Plan {
        plan.set_proofs(proofs);
        let (modules, files) = (configuration.definitions(), &prepared.modules);
        let sources = Sources { plan: &plan, modules, files, secrets: &secrets, declared: &declared };
        of_plan.extend(section(PREDICTIONS_SECTION, &predict(sources, is_judged))?);
        let is_file = |word: &str| !word.starts_with('/') && prepared.engine.directory.join(word).is_file();
        let graph = FlowGraph::from_files(&files.modules);
        let flows = Flows { dependencies: graph.to_dependencies(&plan), ..graph.to_flows(&is_file) };
        of_plan.extend(section(FLOWS_SECTION, &flows)?);
        of_plan.extend(section(INPUTS_SECTION, &graph.to_inputs(&plan))?);
    }
    // While plangate only observes, its apply role is denied everything.
    if order.phase == Phase::Plan && order.beside.is_none() {
        of_plan.extend(section(PERMISSIONS_SECTION, &preflight::read_roles(context, &plan))?);
    }
    let mut marked = plan.to_marked_json();
    marked.splice(1..=first_origin.len(), [section(ORIGIN_SECTION, &origin)?, of_plan].concat());
    if order.phase == Phase::Plan && plan.changed_in_aws().next().is_some() {
        let answers = section(LOOKUPS_SECTION, &lookups::ask(context, &marked))?;
        marked.splice(1..1, answers);
    }
    Ok(marked)
}

fn section<T: Serialize + ?Sized>(name: &str, content: &T) -> Result<Vec<u8>> {
    let json = serde_json::to_string(content)
        .map_err(|_| RunnerError::gate(format!("cannot serialize the section `{name}` of the plan JSON")))?;
    Ok(format!("\"{name}\":{json},").into_bytes())
}

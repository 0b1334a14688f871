//! The plan phase (`R8`): one plan, its document, and the identity of the state that it was made against.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::Path;

use plangate_base::time::Timestamp;
use plangate_base::types::{PlanExit, PlanOptions};
use plangate_bundle::{Dialect, FlowGraph};
use plangate_plan::address::{block_of_address, is_data_source};
use plangate_plan::drift::StoredAttributes;
use plangate_plan::state::State;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::{artifact_key, document_key};
use plangate_records::protocol::order::WorkOrder;
use plangate_records::protocol::receipt::{Planned, ShortLivedToken};
use plangate_records::state::StateIdentity;
use plangate_secrets::{RedactionPolicy, RemoteOutputRule};
use plangate_signed_approvals::Approvers;
use serde::Deserialize;

use crate::cloud::{Place, Protection, store};
use crate::engine::output::{HeldText, print_held};
use crate::engine::{Ended, Output};
use crate::error::{Result, RunnerError};
use crate::folder::read_plain;
use crate::phase_context::PhaseContext;
use crate::phases::copies::Copies;
use crate::phases::denied_data::StoredReads;
use crate::phases::former_outputs::FormerOutputs;
use crate::phases::plan_document::{self, ResourceChanges};
use crate::phases::prepare::{Prepared, check_stopped};
use crate::phases::reads::unmapped_outputs;
use crate::phases::remote_states::RemoteStates;
use crate::phases::show::GivenPlan;
use crate::phases::written_files::Snapshots;
use crate::phases::{
    approvers, function_variables, hidden_places, kept_backend, live_outputs, local_exec, new_attributes, partial,
    plan_failure, redaction, refresh, revocation, secrets, sections, show, state_key, tokens, unsaved_state,
};
use crate::providers::Package;
use crate::providers::new_packages::NewPackages;
use crate::schemas::{Recordings, Schemas};
use crate::state;

/// Plans. The order has been checked.
///
/// # Errors
/// Whatever kept it from a plan that is stored and can be believed.
pub(crate) fn plan(context: &mut PhaseContext<'_>) -> Result<Planned> {
    let order = live_outputs::add_to_order(context)?;
    let context = &mut PhaseContext { order: &order, log: context.log, evidence: context.evidence, ..*context };
    let locks = kept_backend::check_locks_are_readable(context);
    // The plan goes on without them, so that one failure names all that the role lacks.
    let planned = plan_with_outputs(context);
    match locks {
        Ok(()) => planned,
        Err(error) => Err(error.with_denials(planned.err().iter().flat_map(RunnerError::denials))),
    }
}

fn plan_with_outputs(context: &mut PhaseContext<'_>) -> Result<Planned> {
    let approvers = approvers::read(context)?;
    check_lock_file(context.order)?;
    kept_backend::check_missing_state(context)?;
    check_engine_workspace(context)?;
    let secrets = secrets::resolve(context.cloud, &context.order.secrets, context.log)?;
    let mut prepared = Prepared::unpack(context, &secrets)?;
    let installed = prepared.initialise(context).map_err(|error| {
        // A replaced state fails `init` through the lock table's checksum, or through the providers that it needs.
        match state::identity(context.cloud, context.order, context.config.limits.document_bytes) {
            Ok(identity) => context.evidence.state = Some(identity),
            // The engine asks with `HeadObject`, whose denial names neither the object nor the policy.
            Err(own) if !own.denials().is_empty() => return own,
            Err(_) => {}
        }
        error
    })?;
    let packages = prepared.packages(&installed);
    let new = NewPackages::open(context, installed, &prepared.kept, &prepared.platform, &prepared.folder);
    let planned =
        new.store_during(context, |context| plan_initialised(context, &mut prepared, &packages, approvers.is_some()))?;
    Ok(Planned { approvers: approvers.as_ref().map(Approvers::summary), ..planned })
}

/// Plans in an initialised folder.
fn plan_initialised(
    context: &mut PhaseContext<'_>,
    prepared: &mut Prepared,
    packages: &[Package],
    is_signed: bool,
) -> Result<Planned> {
    let limits = &context.config.limits;
    let (before, state) = state::read(context.cloud, context.order, limits.document_bytes)?;
    context.log.text(&format!("plangate: state: {before}"));
    let unsaved = unsaved_state::check(context, prepared, &before, &state)?;
    let copies = Copies::of_state(context)?;
    let (mut former, stored, former_outputs, mut remote, stored_blocks, stored_reads, state_resources) = {
        let bytes = prepared.decrypt(context, state)?;
        let mut state = State::parse(&bytes);
        let former = hidden_places::of_state(context, &state)?;
        redaction::learn_state(context, &prepared.modules, &prepared.passed, &mut state);
        (
            former,
            StoredAttributes::from_state(&state),
            FormerOutputs::from_state(&bytes),
            RemoteStates::new(context, &state),
            BTreeSet::from_iter(state.objects.iter().map(|object| block_of_address(&object.address))),
            StoredReads::new(context.order, &state, context.log.masker()),
            state.objects.iter().filter(|object| !is_data_source(&object.address)).count() as u64,
        )
    };
    let file = prepared.folder.out().join("plan.tfplan");
    let files = Snapshots::take(context.config, &prepared.folder)?;
    let started = crate::now()?;
    let PlanFile { exit_code, artifact, refresh_skipped } =
        run(context, prepared, &file, &mut remote, &stored_blocks, &stored_reads)?;

    let after = match context.order.beside {
        // The other tool may apply at any time, and this plan never is.
        Some(_) => before.clone(),
        None => state::identity(context.cloud, context.order, limits.document_bytes)?,
    };
    if after != before {
        let detail =
            format!("the state changed during the plan: it was {before} before the plan, and {after} after it");
        return Err(RunnerError::failed(FailureReason::StateMovedDuringPlan, detail));
    }
    state::check_artifact(&artifact, &before, limits.document_bytes)?;

    // What is shown is the copy that is stored, not what the engine could still write to.
    let copy = GivenPlan::new(prepared, &artifact)?;
    let schemas = Schemas::fetch(context, packages, &prepared.platform);
    let document = show::document(context, prepared, &copy, &schemas.stored)?;
    learn_plan(context, prepared, &document, &remote)?;
    former.secrets.secrets.extend(remote.former);
    former.secrets.remote_outputs = remote.outputs;
    let plan_format = plan_format(&document)?;
    check_replaced(&document, &context.order.options)?;
    if refresh_skipped {
        refresh::check_only_forgets(&document)?;
    } else {
        function_variables::check(context, &prepared.modules.modules, &document)?;
    }
    local_exec::check(prepared.configuration.local_execs(), &document)?;
    local_exec::check_providers(prepared.configuration.provider_commands(), &document)?;
    prepared.reads.learn(context.order, &document)?;
    prepared.reads.verify(context)?;
    let token = short_lived_token(context, &document, started)?;
    let mut secrets = live_outputs::secrets_of_plan(context, &prepared.reads, &document)?;
    if !former_outputs.is_empty() {
        let sources = Vec::from_iter(context.order.sources.iter().filter_map(|source| source.outputs.get().ok()));
        let unmapped = unmapped_outputs(&document, &prepared.reads.replaced)?.into_iter().map(|(address, _)| address);
        secrets.extend(former_outputs.secrets(&sources, &unmapped.collect(), &document)?);
    }
    secrets.extend(prepared.credentials.secrets());
    let copies = copies.found_in(&secrets, &document);
    let artifact = files.seal(context, prepared, artifact, &document)?;
    let artifact = prepared.pinned.added_to(artifact)?;
    let artifact = hidden_places::added_to(copies.added_to(artifact)?, &former)?;
    let new = new_attributes::of_plan(&stored, &document);
    let artifact = new_attributes::added_to(artifact, &new)?;
    let artifact = prepared.passed.added_to(artifact)?;
    let artifact = partial::added_to(artifact, &context.order.options)?;
    let (reads, live_outputs) = live_outputs::recorded(context.order, &prepared.reads);
    let artifact = kept_backend::added_to(artifact, context.order, &live_outputs)?;
    let artifact = if is_signed { revocation::mark(artifact)? } else { artifact };
    if artifact.len() as u64 > limits.artifact_bytes {
        let detail = format!(
            "the plan file, together with the files that the plan wrote, exceeds the size limit of {} bytes",
            limits.artifact_bytes
        );
        return Err(RunnerError::refused(detail));
    }
    let document = sections::add(document, context, prepared, &copies, &former, &new)?;

    let sealed = &context.order.sealed;
    let artifact_key = artifact_key(&context.order.run);
    let artifact_place = Place { bucket: &sealed.bucket, key: &artifact_key };
    let document_key = document_key(&context.order.workspace, &context.order.run);
    let document_place = Place { bucket: &context.config.exchange_bucket, key: &document_key };
    let artifact = store(context.cloud, artifact_place, &artifact, Protection::Key(&sealed.key_arn))?;
    state_key::check(context, artifact_place)?;
    let document = store(context.cloud, document_place, &document, Protection::Key(&context.config.document_key))?;
    context.log.text(&format!("plangate: planned; plan file {}, plan JSON {}", artifact.digest, document.digest));
    let lock_file = prepared.lock_file.clone();
    let state = before;
    Ok(Planned {
        exit_code,
        artifact,
        document,
        plan_format,
        lock_file,
        state,
        approvers: None,
        reads,
        baselines: live_outputs::baselines(context.order, &live_outputs),
        live_outputs,
        token,
        refresh_skipped,
        state_resources: Some(state_resources),
        unsaved,
    })
}

fn learn_plan(context: &mut PhaseContext<'_>, prepared: &Prepared, json: &[u8], remote: &RemoteStates) -> Result<()> {
    let rule = RemoteOutputRule::Checked(&remote.outputs);
    redaction::learn_plan(
        context,
        &prepared.configuration,
        &prepared.modules,
        &prepared.passed,
        json,
        &RedactionPolicy::default(),
        rule,
    )
}

/// The token with which the plan expires.
fn short_lived_token(
    context: &mut PhaseContext<'_>,
    document: &[u8],
    started: Timestamp,
) -> Result<Option<ShortLivedToken>> {
    let Some(token) = tokens::first_to_expire(document, started)? else { return Ok(None) };
    context
        .log
        .text(&format!("plangate: the token of `{}` in this plan expires at {}", token.data_source, token.expires_at));
    Ok(Some(token))
}

/// What the engine has planned.
struct PlanFile {
    exit_code: PlanExit,
    artifact: Vec<u8>,
    refresh_skipped: bool,
}

/// Plans, and once more without a refresh if only the refreshes of removed resources have failed. `stored` are the blocks in the state.
fn run(
    context: &mut PhaseContext<'_>,
    prepared: &mut Prepared,
    file: &Path,
    remote: &mut RemoteStates,
    stored: &BTreeSet<String>,
    stored_reads: &StoredReads,
) -> Result<PlanFile> {
    let mut refresh_skipped = context.order.skip_refresh;
    loop {
        let (ended, artifact) = run_once(context, prepared, file, remote, refresh_skipped)?;
        // An import refreshes too. An instance can be moved to the address that is removed.
        let removed = match ended.unrefreshed.is_empty() {
            true => Vec::new(),
            false => FlowGraph::from_files(&prepared.modules.modules).removed_addresses(),
        };
        let mut failed = ended.unrefreshed.clone();
        failed.retain(|block| stored.contains(block) || removed.contains(block));
        let all_failed = Vec::from_iter(failed.iter().map(String::as_str));
        check_stopped(&ended, context)
            .map_err(|error| plan_failure::with_open_refreshes(context, error, &all_failed))?;

        if let Some(exit_code) = u8::try_from(ended.code).ok().and_then(|code| PlanExit::try_from(code).ok()) {
            let missing =
                || RunnerError::failed(FailureReason::PlanErrored, "OpenTofu/Terraform did not write a plan file");
            return Ok(PlanFile { exit_code, artifact: artifact?.ok_or_else(missing)?, refresh_skipped });
        }
        if ended.code == 1 {
            // `init` has not compared the versions of kept providers with the constraints.
            if ended.lock_inconsistent {
                return Err(prepared.lock_rejected("plan"));
            }
            prepared.reads.explain(context.order, &ended)?;
        }

        let managed = refresh::still_managed(&failed, &removed);
        let can_retry = ended.code == 1 && !refresh_skipped && refresh::suits(&context.order.options);
        if failed.is_empty() || !managed.is_empty() || !can_retry {
            let unrefreshed = if can_retry { &managed } else { &all_failed };
            return Err(plan_failure::of_plan(context, &ended, unrefreshed, stored_reads));
        }
        context
            .log
            .text("plangate: only the refreshes of removed resources failed, so planning again without a refresh");
        context.log.take_denials();
        refresh_skipped = true;
    }
}

/// Runs `plan`, and prints its errors. Also returns the plan file, if it has written one.
fn run_once(
    context: &mut PhaseContext<'_>,
    prepared: &mut Prepared,
    file: &Path,
    remote: &mut RemoteStates,
    skips_refresh: bool,
) -> Result<(Ended, Result<Option<Vec<u8>>>)> {
    let mut out = OsString::from("-out=");
    out.push(file);
    let mut arguments: Vec<OsString> =
        // The role of a plan cannot write to the bucket, not even a lock (`R18`); the state's identity, before and
        // after, tells what a lock would have prevented.
        ["plan", "-input=false", "-json", "-lock=false", "-detailed-exitcode"].map(OsString::from).into();
    arguments.extend(option_arguments(&context.order.options));
    arguments.extend(skips_refresh.then(|| "-refresh=false".into()));
    arguments.extend(prepared.parallelism_argument());
    arguments.extend(prepared.variable_arguments());
    arguments.push(out);
    context.log.hold_diagnostics();
    let ended = prepared.run(context, "plan", &arguments, Output::Log)?;
    prepared.warnings = ended.warnings.clone();
    let limits = &context.config.limits;
    let artifact = read_plain(file, limits.artifact_bytes).map_err(|error| error.because(FailureReason::PlanErrored));
    let mut knows_values = true;
    // A plan that fails leaves a file too. An error can repeat what a data source has read.
    if let Ok(Some(artifact)) = &artifact
        && let Ok(state) = state::of_plan_file(artifact, limits.document_bytes)
    {
        let bytes = prepared.decrypt(context, state)?;
        let mut state = State::parse(&bytes);
        remote.check(context, &state);
        redaction::learn_values(context, &Vec::from_iter(remote.former.iter().cloned()));
        redaction::learn_planned_state(
            context,
            &prepared.modules,
            &prepared.passed,
            &mut state,
            RemoteOutputRule::Checked(&remote.outputs),
        );

        // OpenTofu stores data sources without the marks of their schemas. Only plan JSON has them.
        let lacks_marks =
            prepared.dialect == Dialect::OpenTofu && state.objects.iter().any(|object| is_data_source(&object.address));
        if ended.code == 1 && lacks_marks {
            let shown = GivenPlan::new(prepared, artifact)
                .and_then(|plan| show::document(context, prepared, &plan, &Recordings::default()));
            knows_values = shown.and_then(|json| learn_plan(context, prepared, &json, remote)).is_ok();
        }
    }
    print_held(context.log, if knows_values { HeldText::Shown } else { HeldText::Omitted });
    Ok((ended, artifact))
}

/// Checks that the engine can lock a sealed state.
fn check_lock_file(order: &WorkOrder) -> Result<()> {
    if order.engine.has_lock_file() || order.beside.is_some() || order.backend.is_some() {
        return Ok(());
    }
    Err(RunnerError::refused(format!(
        "{} cannot lock a state in plangate's bucket: set the workspace's `engine` to 1.10 or later",
        order.engine
    )))
}

/// Checks that the engine's own workspace has a state. An engine creates the state of a new one before it plans, and the role of a
/// plan cannot write it.
fn check_engine_workspace(context: &PhaseContext<'_>) -> Result<()> {
    let Some(name) = &context.order.engine_workspace else { return Ok(()) };
    if context.order.backend.is_some() {
        return Ok(());
    }
    let limit = context.config.limits.document_bytes;
    if state::read(context.cloud, context.order, limit)?.0 != StateIdentity::None {
        return Ok(());
    }
    let detail = format!(
        "the OpenTofu/Terraform workspace `{name}` (`engine_workspace`) has no state yet, and a plan cannot create \
         one: migrate its state first (docs/guides/migrating.md)"
    );
    Err(RunnerError::failed(FailureReason::InitFailed, detail))
}

/// The engine's arguments for the options of a plan.
fn option_arguments(options: &PlanOptions) -> impl Iterator<Item = OsString> {
    let modes = [(options.destroy, "-destroy"), (options.refresh_only, "-refresh-only")];
    let modes = modes.into_iter().filter(|(is_set, _)| *is_set).map(|(_, argument)| argument.into());
    let lists = [("replace", &options.replace), ("target", &options.target), ("exclude", &options.exclude)];
    // Option and address are one argument, so that no address can be read as a further option.
    let addresses =
        lists.into_iter().flat_map(|(name, all)| all.iter().map(move |one| format!("-{name}={one}").into()));
    modes.chain(addresses)
}

/// Checks that the plan changes the resources that the proposal asks to replace. Engines ignore an address that does not exist.
fn check_replaced(document: &[u8], options: &PlanOptions) -> Result<()> {
    let addresses = &options.replace;
    if addresses.is_empty() {
        return Ok(());
    }
    let document: ResourceChanges = plan_document::read(document)?;
    let changes = |address: &str| {
        document.resource_changes.iter().any(|resource| resource.address == address && resource.plans("create"))
    };
    match addresses.iter().find(|address| !changes(address)) {
        Some(address) => {
            let among = if options.is_partial() { " in the planned part of the configuration" } else { "" };
            let detail = format!(
                "the plan does not replace `{address}`: no resource{among} has this address; with `count` or `for_each`, \
                 include the instance key, as in `a.b[0]`"
            );
            Err(RunnerError::refused(detail))
        }
        None => Ok(()),
    }
}

/// The document's own format version, as it says it.
fn plan_format(document: &[u8]) -> Result<String> {
    #[derive(Deserialize)]
    struct Format {
        format_version: String,
    }
    serde_json::from_slice::<Format>(document)
        .ok()
        .map(|format| format.format_version)
        .filter(|version| version.len() <= 16 && version.bytes().all(|b| b.is_ascii_digit() || b == b'.'))
        .ok_or_else(|| RunnerError::failed(FailureReason::PlanUnparseable, "the plan JSON has no format version"))
}

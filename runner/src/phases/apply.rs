//! The apply phase (`R9`): that very plan, once, after everything that made it that plan has been checked again.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::time::Duration;

use plangate_base::digest::Digest;
use plangate_base::display::{list_some, truncate};
use plangate_base::types::StoredObject;
use plangate_plan::document::PlanDocument;
use plangate_plan::state::State;
use plangate_records::failure::{FailureCause, FailureReason};
use plangate_records::protocol::keys::{artifact_key, errored_state_key, result_key};
use plangate_records::protocol::order::{ApprovedPlan, WorkOrder};
use plangate_records::protocol::receipt::{Applied, ApplyResult, ResultSchema};
use plangate_records::state::StateIdentity;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::ComputedPlaces;
use plangate_secrets::{HiddenPlaces, RedactionPolicy, RemoteOutputRule};
use plangate_signed_approvals::Approvers;

use crate::cloud::{Fetched, Place, Protection, store, store_verified};
use crate::engine::output::{HeldText, print_held};
use crate::engine::{Ended, Output, Stopped, abilities};
use crate::error::{Result, RunnerError};
use crate::folder::read_plain;
use crate::phase_context::PhaseContext;
use crate::phases::comparison::{GivenValues, check_plan_file, mismatch_reason};
use crate::phases::copies::Copies;
use crate::phases::interruption::{INTERRUPTED, Interruption, release_own_lock};
use crate::phases::prepare::{Prepared, variable_argument};
use crate::phases::publish::{self, Publisher};
use crate::phases::show::GivenPlan;
use crate::phases::state_versions::Outline;
use crate::phases::{
    approvers, claim, hidden_places, kept_backend, live_outputs, new_attributes, partial, progress, redaction,
    revocation, secrets, sections, show, state_copy, state_key, state_versions, written_files,
};
use crate::schemas::Schemas;
use crate::{order, state};

/// How long the engine waits for the state's own lock, which nobody else of the gate holds.
const LOCK_TIMEOUT: &str = "-lock-timeout=60s";

/// How often a step after an apply is tried, because a missing result quarantines the workspace.
const ATTEMPTS: u32 = 5;

/// How many errors a failure names after the first, and with how many characters. Its detail has room for 500.
const MAX_FURTHER_ERRORS: usize = 2;
const MAX_PLACE_CHARS: usize = 100;

/// What came of an apply: what was done, if the engine was started, and why it failed, if it did.
#[derive(Debug, Default)]
pub(crate) struct Outcome {
    pub(crate) applied: Option<Applied>,
    pub(crate) failure: Option<RunnerError>,
}

/// Applies. The order has been checked.
pub(crate) fn apply(context: &mut PhaseContext<'_>, order_digest: Digest) -> Outcome {
    let given = context.order;
    let order = match live_outputs::add_to_order(context) {
        Ok(order) => order,
        Err(error) => return Outcome { applied: None, failure: Some(error) },
    };
    let context = &mut PhaseContext { order: &order, log: context.log, evidence: context.evidence, ..*context };
    match ready(context, given) {
        Ok(ready) => start(context, order_digest, ready),
        Err(error) => Outcome { applied: None, failure: Some(error) },
    }
}

/// An apply that has passed all checks.
struct Ready {
    prepared: Prepared,
    plan: PathBuf,
    variables: Option<PathBuf>,
    before: Outline,
    copies: Copies,
    publisher: Publisher,
    signers: Option<Approvers>,
}

/// Everything before the claim. A failure here ends the run without any change. `given_order` lacks the live outputs.
fn ready(context: &mut PhaseContext<'_>, given_order: &WorkOrder) -> Result<Ready> {
    let Some(approved) = context.order.approved.clone() else {
        return Err(RunnerError::failed(
            FailureReason::OrderInvalid,
            "the work order for the apply does not specify an approved plan",
        ));
    };

    // The signatures come first, so that an order which no approver has signed reads no secret.
    let signers = approvers::check_signed(context, &approved)?;
    let is_signed = signers.is_some();
    // Also before `init`, so that a task which has to give way does so within seconds.
    kept_backend::give_way_to_lock(context)?;
    let secrets = secrets::resolve(context.cloud, &context.order.secrets, context.log)?;
    let mut prepared = Prepared::unpack(context, &secrets)?;

    // No provider has started yet, so the plan file and the lock file are checked before any of their code runs.
    let artifact = fetch_artifact(context, &approved)?;
    check_lock_file(&prepared, &approved)?;
    partial::check_plan_file(&artifact, context)?;
    kept_backend::check_plan_file(&artifact, context, &approved)?;
    let mismatch = mismatch_reason(context.order, is_signed);
    let compared = mismatch.map(|reason| check_plan_file(context, &prepared, &artifact, reason)).transpose()?;
    let given = mismatch.map(|reason| GivenValues::of(context, &prepared, reason)).transpose()?;

    // The providers that `init` has installed must be those of the plan.
    let installed = prepared.initialise(context)?;
    prepared.pinned.check_plan_file(&artifact)?;
    let mut schemas = Schemas::fetch(context, &prepared.packages(&installed), &prepared.platform);
    // Only now is it known which providers this apply starts anyway. No other one may run.
    if !prepared.configuration.init_starts_programs() {
        schemas.record(context, &prepared.engine, &prepared.folder);
    }

    // The plan file is shown and redacted again, because people approved the redacted plan, and never saw the file.
    written_files::restore(context, &prepared.folder, &artifact)?;
    let plan = GivenPlan::new(&prepared, compared.as_ref().unwrap_or(&artifact))?;
    let document = show::document(context, &mut prepared, &plan, &schemas.stored)?;
    show::store_schemas(context, &mut prepared, &plan, &schemas, &document);
    prepared.reads.learn(context.order, &document)?;
    let copies = Copies::of_plan_file(&artifact, context)?;
    let former = hidden_places::of_plan_file(&artifact, context)?;
    let new = new_attributes::of_plan_file(&artifact, context)?;
    prepared.passed.read_commit(&artifact)?;
    let document = sections::add(document, context, &prepared, &copies, &former, &new)?;
    let withhold = check_projection(&document, &approved)?;
    if let Some(given) = given {
        given.check(&prepared, &document)?;
    }

    // Before the apply prints anything.
    redaction::learn_plan(
        context,
        &prepared.configuration,
        &prepared.modules,
        &prepared.passed,
        &document,
        &withhold,
        RemoteOutputRule::FromPlan,
    )?;
    let variables = give_variables(context, &mut prepared, &document)?;

    // Last, because everything above can take minutes, and only what follows can change meanwhile.
    let before = check_nothing_has_changed(context, &prepared, &approved, given_order)?;
    let publisher = Publisher { document, redactions: withhold };
    Ok(Ready { prepared, plan: plan.path, variables, before, copies, publisher, signers })
}

fn check_lock_file(prepared: &Prepared, approved: &ApprovedPlan) -> Result<()> {
    if prepared.lock_file != approved.lock_file {
        let detail =
            "the lock file in the uploaded configuration differs from the lock file that the plan was made with";
        return Err(RunnerError::failed(FailureReason::LockFileInvalid, detail));
    }
    Ok(())
}

/// Passes the variables that a plan file does not keep. Returns their file, if they need one.
fn give_variables(context: &mut PhaseContext<'_>, prepared: &mut Prepared, document: &[u8]) -> Result<Option<PathBuf>> {
    let ephemeral = prepared.configuration.ephemeral_variables();
    let again = prepared.variables.for_apply(ephemeral, prepared.dialect, document, context.log)?;
    Ok(if again.is_empty() {
        None
    } else if abilities::applies_with_variables(&context.order.engine) {
        Some(prepared.folder.give("apply.tfvars.json", &again.file())?)
    } else {
        // This engine has no ephemeral variables. Those of an `encryption` block can only come from its environment.
        prepared.engine.environment.extend(again.environment().map(|(name, value)| (name.into(), value.into())));
        None
    })
}

/// Returns the outline of the state.
fn check_nothing_has_changed(
    context: &mut PhaseContext<'_>,
    prepared: &Prepared,
    approved: &ApprovedPlan,
    given_order: &WorkOrder,
) -> Result<Outline> {
    // Before the state is compared, because the holder of a lock may write it.
    kept_backend::give_way_to_lock(context)?;
    order::check_expiry(context.order, (context.clock)())?;
    let (before, bytes) = check_state(context, approved)?;
    state_copy::keep(context, &before, &bytes)?;
    let before = Outline::new(before, &bytes);
    state_key::check_backend(context).map_err(|error| error.because(FailureReason::ApplyNotStarted))?;

    // The plan also depends on the outputs of other workspaces.
    prepared.reads.verify(context)?;
    live_outputs::check_unchanged(context, given_order, &prepared.reads)?;

    // Before the apply, which can put secrets into the state that only this workspace knows to be secret.
    kept_backend::name_owner(context, &prepared.folder)?;

    // The last moment at which a stop leaves no claim behind.
    context.check_stop()?;
    Ok(before)
}

/// The identity and the content of the state, if it is still that of the plan (`R12`).
pub(super) fn check_state(context: &PhaseContext<'_>, approved: &ApprovedPlan) -> Result<(StateIdentity, Vec<u8>)> {
    let (now, bytes) = state::read(context.cloud, context.order, context.config.limits.document_bytes)?;
    if now != approved.state {
        let detail = format!(
            "the state has changed since the plan: the plan was made from {}, and the current state is {now}",
            approved.state
        );
        return Err(RunnerError::failed(FailureReason::StateIdentityMismatch, detail));
    }
    Ok((now, bytes))
}

/// The artifact, if it is still the object that was recorded.
fn fetch_artifact(context: &PhaseContext<'_>, approved: &ApprovedPlan) -> Result<Vec<u8>> {
    let recorded = &approved.artifact;
    let replaced = |what: &str| {
        let detail = format!("the plan file `{}` {what}", recorded.key);
        Err(RunnerError::failed(FailureReason::ObjectReplaced, detail))
    };
    if recorded.bucket != context.order.sealed.bucket || recorded.key != artifact_key(&context.order.run) {
        return replaced("is not in the expected S3 bucket or at the expected key");
    }
    let place = Place { bucket: &recorded.bucket, key: &recorded.key };
    let Some(Fetched { bytes, version_id, .. }) = context.cloud.fetch(place, context.config.limits.artifact_bytes)?
    else {
        return replaced("is missing");
    };
    if recorded.version_id.is_some() && version_id != recorded.version_id {
        return replaced("was overwritten after the plan: its S3 version differs");
    }
    if Digest::of(&bytes) != recorded.digest {
        return replaced("does not match the digest that was recorded for the plan");
    }
    Ok(bytes)
}

/// What the artifact shows now must be what was decided on, to the byte. Returns what the policy withholds.
pub(super) fn check_projection(document: &[u8], approved: &ApprovedPlan) -> Result<RedactionPolicy> {
    let mismatch = |detail: String| RunnerError::failed(FailureReason::ProjectionMismatch, detail);
    let document = PlanDocument::parse_untrusted(document).map_err(|error| mismatch(error.to_string()))?;
    let withhold = RedactionPolicy::from_rules(&approved.withhold).map_err(|error| mismatch(error.to_string()))?;
    let withhold = withhold.with_public(&approved.public_values);
    let digest = RedactedPlan::from_plan(&document, &withhold).digest();
    if digest == approved.projection {
        return Ok(withhold);
    }
    Err(mismatch(format!(
        "the plan file does not match the approved plan: its redacted plan has the digest {digest}, but {} was approved",
        approved.projection
    )))
}

/// Writes the claim and applies.
fn start(context: &mut PhaseContext<'_>, order_digest: Digest, ready: Ready) -> Outcome {
    let Ready { ref prepared, plan, variables, before, copies, publisher, signers } = ready;

    // The claim can be written once, so a repeated task never applies the plan a second time.
    if let Err(error) = claim::take(context) {
        return Outcome { applied: None, failure: Some(error) };
    }
    // After the claim: whoever revokes and then finds no claim knows that the apply will not start.
    if let Some(Err(error)) = signers.map(|signers| revocation::check(context, &signers)) {
        return with_unchanged_state(context, order_digest, before.identity, Some(error));
    }

    // Before the engine, because an apply that crashes has changed things too.
    let former_head = publisher.announce(context, &prepared.folder);
    remember_providers(context, prepared);

    let arguments = engine_arguments(context.order, prepared, variables.as_deref(), plan);
    context.log.text("plangate: apply");
    context.evidence.engine_ran = true;
    context.log.hold_diagnostics();
    let began_at = (context.clock)();
    // No early return from here on, because the result must be recorded after any failure.
    let ended = Interruption::of(context)
        .poll_during(|requested| prepared.run_engine(context, &arguments, Output::Log, requested));
    if let Ok(ended) = &ended {
        context.log.text(&format!("plangate: apply ended with exit code {}", ended.code));
    }
    if ended.as_ref().is_ok_and(|ended| ended.stopped == Some(Stopped::BeforeFirstResource)) {
        release_own_lock(context, began_at);
    }
    if let Some(error) = ended.as_ref().ok().and_then(|ended| kept_backend::lost_race(context.order, ended)) {
        print_held(context.log, HeldText::Shown);
        publish::restore_head(context, &prepared.folder, former_head);
        return with_unchanged_state(context, order_digest, before.identity, Some(error));
    }

    // First of all, because a state that the engine could not save exists only in this task.
    let unsaved = keep_errored_state(context, prepared);
    let cause = ended.as_ref().ok().and_then(Ended::cause);
    let has_other_error = ended.as_ref().is_ok_and(|ended| ended.errors.iter().any(|error| !error.is_denial));
    let failure = failure(&ended, &unsaved, &context.describe_time_limit()).map(|failure| failure.caused_by(cause));
    let limit = context.config.limits.document_bytes;
    let state_after =
        retry(context, "cannot read the state", |context| state::read(context.cloud, context.order, limit));
    let outside_write;
    let state_after = match state_after {
        Ok((state_after, state)) => {
            let after = Outline::new(state_after.clone(), &state);
            outside_write = state_versions::check(context, &before, &after, &publisher.document);
            // An error can repeat a value that this apply has made.
            let is_readable = matches!(unsaved, UnsavedState::Nothing | UnsavedState::Kept { is_readable: true, .. })
                && !ended.as_ref().is_ok_and(|ended| ended.state_dumped);
            let bytes = prepared.decrypt(context, state).ok();
            let searched = bytes.as_deref().and_then(|bytes| publisher.search(context, prepared, bytes));
            let knows_values = is_readable && (searched.is_some() || state_after == StateIdentity::None);
            print_held(context.log, if knows_values { HeldText::Shown } else { HeldText::Omitted });
            // Before the result, because later runs begin as soon as that is known.
            if let Some(bytes) = &bytes {
                remember_copies(context, prepared, &copies, bytes);
            }
            if let Some((state, secrets)) = &searched {
                let places = secrets.hidden_places(state);
                remember_places(context, prepared, &places, &secrets.unsearchable_places(state));
            }
            let is_whole = !failure.as_ref().is_some_and(|failure| failure.is(FailureReason::ApplyOutcomeUnknown));
            if is_whole && bytes.as_ref().is_some_and(|bytes| !bytes.is_empty()) {
                publisher.publish(
                    context,
                    &prepared.folder,
                    &state_after,
                    searched.as_ref().map(|(state, secrets)| (state, &secrets.search)),
                );
            }
            state_after
        }
        Err(error) => {
            print_held(context.log, HeldText::Omitted);
            // A claim without a result quarantines the workspace until a person has checked it.
            let more = failure.map(|failure| format!("; {failure}")).unwrap_or_default();
            let detail = format!("the state cannot be read after the apply: {error}{more}");
            let failure = RunnerError::failed(FailureReason::ApplyOutcomeUnknown, detail);
            return Outcome { applied: None, failure: Some(failure) };
        }
    };
    let errored_state = match unsaved {
        UnsavedState::Kept { object, .. } => Some(object),
        UnsavedState::Nothing | UnsavedState::Lost(_) => None,
    };
    let exit_code = ended.as_ref().map_or(255, |ended| ended.code);
    let applied = Applied { exit_code, state_before: before.identity, state_after, errored_state, outside_write };
    let unknown = failure.as_ref().is_some_and(|failure| failure.is(FailureReason::ApplyOutcomeUnknown));
    if unknown && applied.outcome_is_known() {
        // The result alone would look like a known outcome. If the receipt is lost too, a missing result means unknown.
        context.log.text("plangate: the outcome of the apply is unknown, so no result is stored");
    } else if let Err(error) = store_result(context, order_digest, &applied) {
        // The receipt follows and contains the result too.
        context.log.text(&format!("plangate: the result of the apply was not stored: {error}"));
    }
    if failure.as_ref().is_some_and(|failure| failure.is(FailureReason::ApplyErrored)) {
        context.evidence.progress = progress::count(context.log, &publisher);
    }
    let mut failure = failure.map(|error| error.with_denials(context.log.take_denials()));
    // A permission and a retry would mend only a part of an apply that has other errors too.
    if let Some(RunnerError::Failed { cause, .. }) = &mut failure {
        *cause = cause.filter(|cause| *cause != FailureCause::PermissionDenied || !has_other_error);
    }
    Outcome { applied: Some(applied), failure }
}

fn engine_arguments(order: &WorkOrder, prepared: &Prepared, variables: Option<&Path>, plan: PathBuf) -> Vec<OsString> {
    let mut arguments: Vec<OsString> = ["apply", "-input=false", "-json", LOCK_TIMEOUT].map(OsString::from).into();
    if order.options.destroy && abilities::reports_forgetting_as_error(&order.engine) {
        // The approved plan shows each object that is forgotten.
        arguments.push("-suppress-forget-errors".into());
    }
    arguments.extend(prepared.parallelism_argument());
    arguments.extend(variables.map(variable_argument));
    arguments.push(plan.into());
    arguments
}

/// Leaves later plans the lock file. It comes before the engine, because an apply that crashes can have created resources too.
fn remember_providers(context: &mut PhaseContext<'_>, prepared: &Prepared) {
    let kept = retry(context, "cannot store the lock file", |context| prepared.pinned.keep(context, &prepared.folder));
    if let Err(error) = kept {
        context.log.text(&format!(
            "plangate: warning: the lock file was not saved for later runs, so keep each provider in \
             `required_providers` until its last resource is gone: {error}"
        ));
    }
}

/// Leaves later plans the secrets of the environment that `state` has. `former` are those of the plan.
fn remember_copies(context: &mut PhaseContext<'_>, prepared: &Prepared, former: &Copies, state: &[u8]) {
    let copies = former.found_in(&prepared.credentials.secrets(), state);
    let kept = retry(context, "cannot store the list of secrets that were copied into the state", |context| {
        copies.keep(former, context, &prepared.folder)
    });
    match kept.map(|()| copies.is_empty()) {
        Ok(true) => {}
        // The list can also have outputs that only may be secret.
        Ok(false) if context.order.backend.is_some() && context.order.environment.is_empty() => {}
        Ok(false) => context
            .log
            .text("plangate: warning: the state contains a secret from the workspace's `environment`, and every plan can read it there"),
        Err(error) => context.log.text(&format!(
            "plangate: warning: LATER PLANS CAN REVEAL A SECRET FROM THE WORKSPACE'S `environment`, so rotate it. The \
             list of secrets to redact was not saved: {error}"
        )),
    }
}

/// Leaves later plans the places of the state that are hidden now.
fn remember_places(
    context: &mut PhaseContext<'_>,
    prepared: &Prepared,
    places: &HiddenPlaces,
    computed: &ComputedPlaces,
) {
    let kept = retry(context, "cannot store the list of redacted attributes", |context| {
        hidden_places::keep(places, computed, context, &prepared.folder)
    });
    if let Err(error) = kept {
        context.log.text(&format!(
            "plangate: warning: the list of redacted attributes was not saved, so a later change that removes a new \
             secret's variable can reveal its value: {error}"
        ));
    }
}

/// A state that the engine could not save.
enum UnsavedState {
    /// The engine saved the state.
    Nothing,
    /// The runner stored it, encrypted. OpenTofu may have encrypted it too, and then its sensitive values are not known.
    Kept { object: StoredObject, is_readable: bool },
    /// It is lost when the task ends, for this reason.
    Lost(RunnerError),
}

/// Stores the state that the engine could not save, encrypted.
fn keep_errored_state(context: &mut PhaseContext<'_>, prepared: &Prepared) -> UnsavedState {
    let file = prepared.engine.directory.join("errored.tfstate");
    let bytes = match read_plain(&file, context.config.limits.document_bytes) {
        Ok(None) => return UnsavedState::Nothing,
        Ok(Some(bytes)) => bytes,
        Err(error) => return UnsavedState::Lost(error),
    };
    let mut state = State::parse(&bytes);
    redaction::learn_state(context, &prepared.modules, &prepared.passed, &mut state);
    let is_readable = state.is_complete() && !state.is_encrypted();
    let key = errored_state_key(&context.order.run);
    let kept = retry(context, "cannot store the state that OpenTofu/Terraform could not save", |context| {
        let sealed = &context.order.sealed;
        let place = Place { bucket: &sealed.bucket, key: &key };
        store(context.cloud, place, &bytes, Protection::Key(&sealed.key_arn))
    });
    kept.map_or_else(UnsavedState::Lost, |object| UnsavedState::Kept { object, is_readable })
}

/// Repeats `attempt` until it succeeds or has failed [`ATTEMPTS`] times, with longer and longer pauses.
fn retry<T>(
    context: &mut PhaseContext<'_>,
    problem: &str,
    mut attempt: impl FnMut(&PhaseContext<'_>) -> Result<T>,
) -> Result<T> {
    let mut pause = context.retry_pause;
    for _ in 1..ATTEMPTS {
        match attempt(context) {
            Ok(done) => return Ok(done),
            Err(error) => context.log.text(&format!("plangate: {problem}, trying again: {error}")),
        }
        std::thread::sleep(pause);
        pause = (pause * 2).min(Duration::from_secs(30));
    }
    attempt(context)
}

/// Ends a claimed apply whose engine has written nothing. A claim without a result would quarantine the workspace.
pub(super) fn with_unchanged_state(
    context: &mut PhaseContext<'_>,
    order: Digest,
    state: StateIdentity,
    failure: Option<RunnerError>,
) -> Outcome {
    let exit_code = i32::from(failure.is_some());
    let applied = Applied {
        exit_code,
        state_before: state.clone(),
        state_after: state,
        errored_state: None,
        outside_write: None,
    };
    if let Err(error) = store_result(context, order, &applied) {
        context.log.text(&format!("plangate: the result of the apply was not stored: {error}"));
    }
    Outcome { applied: Some(applied), failure }
}

fn store_result(context: &PhaseContext<'_>, order: Digest, applied: &Applied) -> Result<()> {
    let result = ApplyResult {
        schema: ResultSchema::V1,
        run: context.order.run.clone(),
        workspace: context.order.workspace.clone(),
        fence: context.order.fence,
        order,
        applied: applied.clone(),
        at: (context.clock)(),
    };
    let bytes =
        serde_json::to_vec(&result).map_err(|_| RunnerError::gate("cannot serialize the result of the apply"))?;
    let key = result_key(&context.order.workspace, &context.order.run);
    let place = Place { bucket: &context.config.exchange_bucket, key: &key };
    store_verified(context.cloud, place, &bytes)
}

/// Why the apply failed, if it did. Its outcome is known only if the engine ended by itself, as it does when it has
/// saved what it did, and could save that.
fn failure(ended: &Result<Ended>, unsaved: &UnsavedState, time_limit: &str) -> Option<RunnerError> {
    let timed_out = format!("the apply exceeded its time limit of {time_limit}, so plangate stopped it");
    let mut unknown = Vec::new();
    match unsaved {
        UnsavedState::Nothing => {}
        UnsavedState::Kept { object, .. } => {
            unknown.push(format!(
                "OpenTofu/Terraform could not save its state; plangate stored it as `s3://{}/{}`",
                object.bucket, object.key
            ));
        }
        UnsavedState::Lost(error) => {
            unknown.push(format!(
                "THE NEW STATE IS LOST: OpenTofu/Terraform could not save it, and plangate could not store a copy: {error}"
            ));
        }
    }
    if ended.as_ref().is_ok_and(|ended| ended.state_dumped) {
        unknown.push(
            "THE NEW STATE IS LOST: OpenTofu/Terraform could neither save it nor write it to a local file".to_owned(),
        );
    }
    match ended {
        Err(error) => unknown.push(format!("the exit code of OpenTofu/Terraform is unknown: {error}")),
        Ok(ended) if !matches!(ended.code, 0 | 1) => unknown.push(format!(
            "`apply` was killed or crashed with exit code {}: its last changes may be missing from the state",
            ended.code
        )),
        Ok(_) => {}
    }
    if !unknown.is_empty() {
        if ended.as_ref().is_ok_and(|ended| ended.stopped == Some(Stopped::Deadline)) {
            unknown.insert(0, timed_out);
        }
        return Some(RunnerError::failed(FailureReason::ApplyOutcomeUnknown, unknown.join("; ")));
    }
    match ended {
        // An engine that had finished when it was told to stop has finished.
        Ok(Ended { code: 0, .. }) | Err(_) => None,
        Ok(Ended { stopped: Some(Stopped::BeforeFirstResource), .. }) => {
            Some(RunnerError::failed(FailureReason::ApplyErrored, format!("{INTERRUPTED} before its first resource")))
        }
        Ok(ended) => {
            let why = match ended.stopped {
                Some(Stopped::Signal) => "the task was stopped",
                Some(Stopped::Interrupted) => INTERRUPTED,
                Some(Stopped::Deadline) => &timed_out,
                _ => "`apply` failed",
            };
            let mut detail = format!("{why}; {}", ended.describe());
            if let [_, others @ ..] = ended.errors.as_slice()
                && !others.is_empty()
            {
                let places = others.iter().map(|place| truncate(&place.text, MAX_PLACE_CHARS));
                detail += &format!("; also in {}", list_some(places, MAX_FURTHER_ERRORS));
            }
            if ended.provider_denied {
                let action = ended.denied_action.as_deref().unwrap_or("a request");
                detail += &format!(
                    "; AWS denied {action}: allow it in the workspace's ApplyPolicyArns (docs/guides/permissions.md)"
                );
            }
            Some(RunnerError::failed_in(ended.error_file(), FailureReason::ApplyErrored, detail))
        }
    }
}

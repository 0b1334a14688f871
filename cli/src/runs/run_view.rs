//! The record of a run for people (`R52`).

use plangate_api::{AnnotationView, Checklist, QueueView, RunView};
use plangate_base::time::Timestamp;
use plangate_base::types::LockFile;
use plangate_base::types::StoredObject;
use plangate_overview::{Judged, NOT_COMPARED, RunSummary, explain, finding, settings};
use plangate_records::automated_review::ReviewRecord;
use plangate_records::protocol::approvers::ApproversSummary;
use plangate_records::run::approvers::{in_words, missing};
use plangate_records::run::drift::DriftStatus;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{
    Actor, Agreement, ApplyRecord, Choice, DecisionRecord, FailedPlan, Origin, PlanRecord, Proposer, Run,
};
use plangate_records::state::StateIdentity;
use plangate_terminal::sheet::Sheet;
use plangate_terminal::style::{Paint, Tone};

use crate::format::{self, actor, bytes, count, distance, inert, moment, remark, span};
use crate::runs::confirmation;
use crate::runs::facts::{LABELS, add_facts, time};
use crate::runs::state_lock;
use crate::runs::waiting::{holder_text, hours, missing_task, position};

/// The status of a run at the time `now`, and what it waits for.
pub(crate) fn status(view: &RunView, now: Timestamp, paint: Paint) -> String {
    let mut sheet = Sheet::new(paint, LABELS);
    add_status(&mut sheet, view, now);
    add_waiting(&mut sheet, view, now);
    sheet.into_text()
}

/// What people need to know about a run at the time `now`, before its changes.
pub(crate) fn summary(
    view: &RunView,
    summary: &RunSummary<'_>,
    now: Timestamp,
    (paint, width): (Paint, Option<usize>),
) -> String {
    let run = &view.run;
    let mut sheet = Sheet::new(paint, LABELS).within(width);
    add_status(&mut sheet, view, now);
    // Around a decision, its facts have the hours and the queue.
    if !matches!(run.status, Status::AwaitingApproval | Status::Approved) {
        add_waiting(&mut sheet, view, now);
    }
    if run.looks_for_drift()
        && let Some(applied) = &run.derived_from
    {
        sheet.row("checks", &format!("the apply of {applied}"));
    }
    sheet.row("workspace", &summary.workspace);
    if run.projection.is_some() {
        sheet.row("plan", &summary.tally());
    }
    add_facts(&mut sheet, &summary.facts, now);
    add_options(&mut sheet, run);
    if let Some(decision) = &run.decision {
        let (choice, tone) = chosen(decision.choice);
        let reason = decision.reason.as_ref().map_or(String::new(), |reason| format!(": {}", inert(reason)));
        let by = match &decision.by {
            Actor::Automatic => "automatically".to_owned(),
            by => format!("by {}", by.name()),
        };
        let text = format!("{} {by}, {}{reason}", sheet.tone(tone, choice), moment(decision.at));
        sheet.row("decided", &text);
    }
    if let Some(cancel) = run.cancel.as_ref().or(run.interruption()).filter(|cancel| cancel.by.person().is_some()) {
        cancel.reason.iter().for_each(|reason| sheet.row("reason", &inert(reason)));
    }
    if let Some(plan) = &run.plan
        && !run.status.is_terminal()
        && run.status != Status::AwaitingApproval
    {
        sheet.row("expires", &time(plan.expires_at, now));
    }
    if let Some(ended) = run.ended_at {
        sheet.row("ended", &format!("{}, {}", distance(ended, now), moment(ended)));
    }
    add_purge(&mut sheet, view);
    add_remaining_lock(&mut sheet, run, now);
    if let Some(url) = &view.console {
        sheet.row("console", &inert(url));
    }
    if let Some(page) = &view.page {
        sheet.row("page", &inert(page));
    }
    add_outcome(&mut sheet, view);
    sheet.into_text()
}

/// The whole record of a run at the time `now`.
pub(crate) fn record(view: &RunView, now: Timestamp, paint: Paint) -> String {
    let run = &view.run;
    let mut sheet = Sheet::new(paint, LABELS);
    add_head(&mut sheet, view, now);
    if let Some(plan) = &run.plan {
        add_plan(&mut sheet, view, plan, now);
    }
    if let Some(plan) = &run.failed_plan {
        add_failed_plan(&mut sheet, plan);
    }
    add_guardrails(&mut sheet, run);
    if let Some(review) = &run.review {
        add_review(&mut sheet, review);
    }
    add_approvals(&mut sheet, run);
    if let Some(decision) = &run.decision {
        add_decision(&mut sheet, decision);
    }
    if let Some(apply) = &run.apply {
        add_apply(&mut sheet, apply);
        add_remaining_lock(&mut sheet, run, now);
    }
    if let Some(cancel) = run.cancel.as_ref().or(run.interruption()) {
        sheet.heading(if run.cancel.is_some() { "Cancellation" } else { "Interruption" });
        sheet.row("requested by", &actor(&cancel.by));
        sheet.row("at", &moment(cancel.at));
        if let Some(reason) = &cancel.reason {
            sheet.row("reason", &inert(reason));
        }
    }
    if run.failure.is_some() || next_step(view).is_some() {
        sheet.heading("Outcome");
        add_outcome(&mut sheet, view);
    }
    sheet.into_text()
}

/// The checklist of a pull request knows more than the run, for example that a later merge has fixed it.
fn next_step(view: &RunView) -> Option<String> {
    view.checklist.as_ref().map_or_else(|| view.next_step.clone(), Checklist::next)
}

/// Why a run failed, and what to do next.
fn add_outcome(sheet: &mut Sheet, view: &RunView) {
    if let Some(failure) = &view.run.failure {
        let reason = sheet.tone(Tone::Bad, failure.reason.code());
        sheet.row("failure", &reason);
        sheet.row("detail", &inert(&failure.detail));
    }
    if let Some(next) = next_step(view) {
        sheet.row("next", &inert(&next));
    }
}

/// The annotations of a run in their order; an empty text if there are none.
pub(crate) fn annotations(annotations: &[AnnotationView], paint: Paint) -> String {
    let mut sheet = Sheet::new(paint, LABELS);
    if !annotations.is_empty() {
        sheet.heading("Annotations");
    }
    for annotation in annotations {
        let corrects = annotation.corrects.map_or(String::new(), |seq| format!(", corrects event {seq}"));
        sheet.row(&format!("event {}", annotation.seq), &format!("{}{corrects}", moment(annotation.at)));
        sheet.row("by", &actor(&annotation.by));
        sheet.row("note", &inert(&annotation.note));
    }
    sheet.into_text()
}

/// The status, and the freezes.
fn add_status(sheet: &mut Sheet, view: &RunView, now: Timestamp) {
    let run = &view.run;
    sheet.heading(run.id.as_str());
    let status = sheet.tone(Tone::of(run.status), &run.qualified(run.status.as_str()));
    let since = if run.status.is_terminal() {
        String::new()
    } else {
        format!(" for {}", span(run.updated_at.seconds_until(now)))
    };
    sheet.row("status", &format!("{status}{since}"));
    if let Some(checklist) = &view.checklist {
        sheet.row("state", checklist.state.in_words());
    }
    if let Some(clause) = view.describe_earlier_applies() {
        let text = sheet.tone(Tone::Bad, &clause);
        sheet.row("before", &text);
    }
    if let Some((tone, text)) = confirmation::line(view) {
        let text = sheet.tone(tone, &text);
        sheet.row("confirmation", &text);
    }
    if view.queue.is_none()
        && let Some(position) = run.queued_as
    {
        sheet.row("queue number", &position.to_string());
    }
    for freeze in &view.frozen {
        let text = sheet.tone(Tone::Bad, &format::freeze(freeze));
        sheet.row("frozen", &text);
    }
}

/// The hours of applies and the queue.
fn add_waiting(sheet: &mut Sheet, view: &RunView, now: Timestamp) {
    if let Some(text) = hours(view) {
        let text = sheet.tone(Tone::Wait, &text);
        sheet.row("apply hours", &text);
    }
    if let Some(text) = missing_task(view) {
        let text = sheet.tone(Tone::Wait, &text);
        sheet.row("task", &text);
    }
    if let Some(queue) = &view.queue {
        add_queue(sheet, queue, now);
    }
}

/// What the run waits for, or how many runs wait for it.
fn add_queue(sheet: &mut Sheet, queue: &QueueView, now: Timestamp) {
    if let Some(position) = position(queue) {
        sheet.row("queue", &format!("number {position}"));
    } else if queue.length > 0 {
        let text = sheet.tone(
            Tone::Wait,
            &match queue.length {
                1 => "1 run waits for this one".to_owned(),
                length => format!("{length} runs wait for this one"),
            },
        );
        sheet.row("queue", &text);
    }
    if let Some(holder) = &queue.holder {
        sheet.row("waits for", &holder_text(holder, now));
    }
    if let Some(quarantine) = &queue.quarantine {
        let text = sheet.tone(Tone::Bad, &format!("since {}, because of {}", moment(quarantine.since), quarantine.run));
        sheet.row("quarantined", &text);
        sheet.row("", &format!("`{}` shows how to lift it", quarantine.command));
    }
}

fn add_head(sheet: &mut Sheet, view: &RunView, now: Timestamp) {
    let run = &view.run;
    add_status(sheet, view, now);
    add_waiting(sheet, view, now);
    let name = run.pinned.as_ref().map_or(String::new(), |pinned| format!(" {}", inert(&pinned.spec.name)));
    sheet.row("workspace", &format!("{}{name}", run.workspace));
    sheet.row("kind", &run.kind.to_string());
    if let Some(on_merge) = &run.on_merge {
        let commit = on_merge.commit.short();
        sheet.row("", &format!("only by the merge of {}", inert(&on_merge.pull_request.to_string())));
        sheet.row("uploaded by", &format!("{}, from commit {commit}", on_merge.uploaded_by));
        on_merge.outdated.iter().for_each(|cause| sheet.row("outdated", cause.clause()));
    }
    add_options(sheet, run);
    match &run.started_by {
        Some(person) => sheet.row("started by", person.as_str()),
        None => sheet.row("proposed by", &proposer(&run.proposer)),
    }
    let origin = match run.origin {
        Origin::Person => "",
        Origin::Ci => ", from a pipeline",
        Origin::Drift if run.started_by.is_some() => ", as a drift check",
        Origin::Drift => ", by the drift schedule",
        Origin::Reassembly => ", as a variant of another run",
    };
    sheet.row("proposed at", &format!("{}{origin}", moment(run.proposed_at)));
    if let Some(other) = &run.derived_from {
        sheet.row("derived from", other.as_str());
    }
    if let Some(ended) = run.ended_at {
        sheet.row("ended at", &format!("{}, after {}", moment(ended), span(run.proposed_at.seconds_until(ended))));
    }
    if !run.unlocks() {
        add_object(sheet, "bundle", &run.bundle);
    }
    add_purge(sheet, view);
}

/// The addresses of a partial plan are shown with its change, where secret instance keys are hidden.
fn add_options(sheet: &mut Sheet, run: &Run) {
    if let Some(id) = &run.options.unlock {
        sheet.row("plan options", &format!("removes the state lock {}", inert(id)));
    }
    if run.options.destroy {
        let text = sheet.tone(Tone::Bad, "destroys everything");
        sheet.row("plan options", &text);
    }
    if run.options.refresh_only {
        sheet.row("plan options", "changes only the state");
    }
    add_list(sheet, "plan options", run.options.replace.iter().map(|address| format!("replaces {}", inert(address))));
}

fn proposer(proposer: &Proposer) -> String {
    format!("{proposer} ({})", inert(&proposer.arn))
}

fn add_plan(sheet: &mut Sheet, view: &RunView, plan: &PlanRecord, now: Timestamp) {
    let run = &view.run;
    sheet.heading("Plan");
    sheet.row("engine", &inert(&plan.engine.to_string()));
    sheet.row("identity", &inert(&plan.caller));
    if let Some(caller) = &plan.estate_caller {
        sheet.row("target account", &inert(caller));
    }
    add_list(sheet, "acts in", run.providers.iter().map(format::provider));
    add_list(
        sheet,
        "providers",
        run.provider_versions.iter().map(|one| inert(&format!("{} {}", one.provider, one.version))),
    );
    add_list(sheet, "warnings", run.engine_warnings.iter().map(|all| inert(&all.to_string())));
    add_object(sheet, "artifact", &plan.artifact);
    add_object(sheet, "document", &plan.document);
    if let Some(projection) = &run.projection {
        add_object(sheet, "projection", &projection.object);
    }
    sheet.row("lock file", &lock_file(&plan.lock_file));
    add_state(sheet, "state", &plan.state);
    if let Some(change) = run.external_change() {
        let text = sheet.tone(Tone::Bad, "changed outside plangate");
        sheet.row("", &format!("{text} since {} recorded it", change.before.run));
        sheet.row(
            "",
            &format!("`plangate workspace get {}` shows how to find out who changed the state", run.workspace),
        );
    }
    if let Some(status) = &run.drift {
        sheet.row("drift", &drift(status));
    }
    if let Some(ApproversSummary { version, required, .. }) = &plan.approvers {
        let signatures = count(u64::from(*required), "signature");
        sheet.row("approvers", &format!("version {version} of the approver list; an apply needs {signatures}"));
        let people = plan.approvers.iter().flat_map(ApproversSummary::people).map(ToString::to_string);
        sheet.row("", &people.collect::<Vec<_>>().join(", "));
    }
    let expired = if plan.expires_at <= now { " (past)" } else { "" };
    let cause = plan.expires_with.as_ref().map(|source| format!(", with the token of {}", inert(source)));
    sheet.row("expires", &format!("{}{expired}{}", moment(plan.expires_at), cause.unwrap_or_default()));
    if let Some(lock) = &plan.state_lock.orphan {
        let text = sheet.tone(Tone::Wait, &state_lock::holder(lock, now));
        sheet.row("state lock", &text);
    }
}

fn add_failed_plan(sheet: &mut Sheet, plan: &FailedPlan) {
    sheet.heading("Plan");
    sheet.row("identity", &inert(&plan.caller));
    if let Some(caller) = &plan.estate_caller {
        sheet.row("target account", &inert(caller));
    }
    if let Some(file) = &plan.lock_file {
        sheet.row("lock file", &lock_file(file));
    }
    sheet.row("receipt", &plan.receipt.to_string());
}

fn lock_file(file: &LockFile) -> String {
    match file {
        LockFile::None => "none needed".to_owned(),
        LockFile::Present(digest) => digest.to_string(),
    }
}

/// What a drift check found, compared with the check before.
fn drift(status: &DriftStatus) -> String {
    match status {
        DriftStatus::Nothing => "none, as before".to_owned(),
        DriftStatus::Found { previous: None } => "new".to_owned(),
        DriftStatus::Found { previous: Some(_) } => "new, and different from the drift before".to_owned(),
        DriftStatus::Standing { first } => format!("unchanged since {first} found it ({NOT_COMPARED})"),
        DriftStatus::Gone { .. } => "gone".to_owned(),
        DriftStatus::Behind { .. } => "none; the changes come from the files or their inputs".to_owned(),
        DriftStatus::Failing | DriftStatus::StillFailing { .. } => "unknown, because the check failed".to_owned(),
        DriftStatus::Unclear => "unknown, because of an apply during the check; it is repeated soon".to_owned(),
    }
}

fn add_guardrails(sheet: &mut Sheet, run: &Run) {
    let Some(outcome) = &run.guardrails else { return };
    sheet.heading("Policy checks");
    let (text, tone) = if outcome.eligible {
        ("passed", Tone::Good)
    } else {
        ("has findings, which a person has to review", Tone::Wait)
    };
    let text = sheet.tone(tone, text);
    sheet.row("outcome", &text);
    sheet.row("rules", &format!("{} {}", inert(&outcome.rule_set.id), inert(&outcome.rule_set.version)));
    sheet.row("", &outcome.rule_set.digest.to_string());
    sheet.row("policy", &outcome.policy.to_string());
    add_list(sheet, "findings", outcome.findings.iter().map(finding));
    add_list(sheet, "settings", settings(&explain(&outcome.findings, &Judged::default())).into_iter());
    let more = outcome.findings_total.saturating_sub(outcome.findings.len() as u64);
    if more > 0 {
        sheet.row("", &format!("and {}", count(more, "more finding")));
    }
}

/// Rows of which only the first has a label.
fn add_list(sheet: &mut Sheet, label: &str, lines: impl Iterator<Item = String>) {
    for (number, line) in lines.enumerate() {
        sheet.row(if number == 0 { label } else { "" }, &line);
    }
}

/// A review alone, without a run.
pub(crate) fn review(paint: Paint, width: Option<usize>, review: &ReviewRecord) -> String {
    let mut sheet = Sheet::new(paint, LABELS).within(width);
    add_review(&mut sheet, review);
    sheet.into_text()
}

fn add_review(sheet: &mut Sheet, review: &ReviewRecord) {
    sheet.heading("Review");
    let cause = review.cause.map_or(String::new(), |cause| format!(", {cause}"));
    sheet.row("verdict", &format!("{}{cause}", review.decision.as_str()));
    if let Some(cause) = review.cause {
        sheet.row("", cause.meaning().trim());
    }
    let model = review.model.as_ref().map_or(String::new(), |model| {
        let answered = model.answered.as_ref().filter(|answered| **answered != model.requested);
        let answered = answered.map_or(String::new(), |name| format!(", answered as {}", inert(name)));
        format!(", {}{answered}", inert(&model.requested))
    });
    sheet.row("reviewer", &format!("{}{model}", inert(&review.binding)));
    if let Some(message) = &review.provider_message {
        sheet.row("provider", &inert(message));
    }
    if let Some(reasoning) = &review.reasoning {
        sheet.row("reasoning", &inert(reasoning));
    }
    add_list(sheet, "advice", review.findings.iter().map(remark));
    sheet.row("at", &moment(review.at));
    if let (Some(tokens), Some(milliseconds)) = (review.tokens, review.milliseconds) {
        let used = format!("{} read, {} written, in {milliseconds} ms", count(tokens.input, "token"), tokens.output);
        sheet.row("used", &used);
    }
    sheet.row("projection", &review.projection.to_string());
    if let Some(prompt) = &review.prompt {
        sheet.row("prompt", &format!("version {}, {}", prompt.version, prompt.digest));
    }
    if let Some(policy) = &review.policy {
        sheet.row("review policy", &policy.to_string());
    }
    if let Some(rules) = &review.rules {
        sheet.row("rules", &rules.to_string());
    }
}

const fn chosen(choice: Choice) -> (&'static str, Tone) {
    match choice {
        Choice::Approve => ("approved", Tone::Good),
        Choice::Reject => ("rejected", Tone::Bad),
    }
}

/// The required approvals, and those before the decision.
fn add_approvals(sheet: &mut Sheet, run: &Run) {
    if run.required_approvals.is_empty() && run.approvals().next().is_none() {
        return;
    }
    sheet.heading("Approvals");
    if !run.required_approvals.is_empty() {
        sheet.row("required", &in_words(&missing(&run.required_approvals, std::iter::empty())));
    }
    if let Some(missing) = run.missing_approvals().filter(|missing| !missing.is_empty()) {
        let text = sheet.tone(Tone::Wait, &run.missing_in_words(&missing));
        sheet.row("missing", &text);
    }
    for Agreement { decision, .. } in run.approvals() {
        let reason = decision.reason.as_ref().map_or(String::new(), |reason| format!(": {}", inert(reason)));
        sheet.row("approved by", &format!("{}, {}{reason}", actor(&decision.by), moment(decision.at)));
        add_key(sheet, decision);
    }
}

fn add_decision(sheet: &mut Sheet, decision: &DecisionRecord) {
    sheet.heading("Decision");
    let (text, tone) = chosen(decision.choice);
    let text = sheet.tone(tone, text);
    sheet.row("decision", &text);
    sheet.row("by", &actor(&decision.by));
    sheet.row("at", &moment(decision.at));
    add_key(sheet, decision);
    sheet.row("projection", &decision.projection.to_string());
    if let Some(reason) = &decision.reason {
        sheet.row("reason", &inert(reason));
    }
}

/// The key with which an approval is signed.
fn add_key(sheet: &mut Sheet, decision: &DecisionRecord) {
    if let Some(key) = &decision.signed_with {
        sheet.row("signed with", &inert(key));
    }
}

fn add_apply(sheet: &mut Sheet, apply: &ApplyRecord) {
    sheet.heading("Apply");
    sheet.row("ordered at", &moment(apply.ordered_at));
    sheet.row("order", &apply.order.to_string());
    if let Some(caller) = &apply.caller {
        sheet.row("identity", &inert(caller));
    }
    if let Some(caller) = &apply.estate_caller {
        sheet.row("target account", &inert(caller));
    }
    if let Some(code) = apply.exit_code {
        sheet.row("exit code", &code.to_string());
    }
    if let Some(state) = &apply.state_before {
        add_state(sheet, "state before", state);
    }
    if let Some(state) = &apply.state_after {
        add_state(sheet, "state after", state);
    }
    if let Some(write) = &apply.outside_write {
        let text = sheet.tone(Tone::Bad, &inert(&write.to_string()));
        sheet.row("other writers", &text);
    }
    if let Some(object) = &apply.errored_state {
        let address = sheet.tone(Tone::Bad, &inert(&format!("s3://{}/{}", object.bucket, object.key)));
        let partial = if apply.errored_state_is_partial() { " (partial: never push it)" } else { "" };
        sheet.row("unsaved state", &format!("{address}{partial}"));
    }
}

/// The purge of the run's bundle: its time, administrator and reason.
fn add_purge(sheet: &mut Sheet, view: &RunView) {
    if let Some(purged) = &view.bundle_purged {
        let more = if view.is_shown_purged() { ", with the redacted plan and the logs" } else { "" };
        let text = format!("{} by {}{more}: {}", moment(purged.at), actor(&purged.by), inert(&purged.reason));
        let text = sheet.tone(Tone::Wait, &text);
        sheet.row("bundle purged", &text);
    }
}

/// The lock that remained on the state after the apply, and how to remove it.
fn add_remaining_lock(sheet: &mut Sheet, run: &Run, now: Timestamp) {
    if let Some(lock) = run.remaining_state_lock() {
        let text = sheet.tone(Tone::Wait, &format!("not released: {}", state_lock::holder(lock, now)));
        sheet.row("state lock", &text);
        if let Some(command) = run.remove_lock_command(lock) {
            sheet.row("", &format!("if no process uses the state any more: {}", inert(&command)));
        }
    }
}

/// Digest, size and version of a stored object.
fn add_object(sheet: &mut Sheet, label: &str, object: &StoredObject) {
    sheet.row(label, &format!("{} ({})", object.digest, bytes(object.bytes)));
    if let Some(version) = &object.version_id {
        sheet.row("", &format!("version {}", inert(version)));
    }
}

/// The identity of a Terraform state.
fn add_state(sheet: &mut Sheet, label: &str, state: &StateIdentity) {
    match state {
        StateIdentity::None => sheet.row(label, "no state"),
        StateIdentity::Present { lineage, serial, version_id, digest } => {
            sheet.row(label, &format!("serial {serial} of lineage {}", inert(lineage)));
            sheet.row("", &format!("version {}", inert(version_id)));
            sheet.row("", &digest.to_string());
        }
    }
}

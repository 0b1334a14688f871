//! What a run has noticed, as messages of their own (`R54`): that the state was changed outside of the gate, drift, a lock that
//! remained on the state, an urgent run, and a plan that expires soon. They are made of identifiers, counts and the projection.

use plangate_base::display::{and_more, inert, moment_utc};
use plangate_overview::{Overview, UnreviewableWarning};
use plangate_records::run::drift::{DriftStatus, OutsideEdits};
use plangate_records::run::state_tracker::ObservedState;
use plangate_records::state::StateIdentity;
use serde_json::{Value, json};

use crate::message::{Message, Subject, change, counts, fits_with, footer, next_steps, view};
use crate::text::{cut, field, header, preformatted, section};
use crate::{card, facts};

impl Message {
    /// Tells that the state was changed outside of the gate, if the run has noticed that.
    pub fn outside(subject: &Subject<'_>) -> Option<Self> {
        let run = subject.run;
        let during_apply = run.change_during_apply();
        let change = during_apply.as_ref().or(run.external_change())?;
        let (before, after) = (&change.before, &change.after);
        let fields = [
            workspace(subject),
            field("Detected by", run.id.as_str()),
            field("Previous state", &state(before)),
            field(if during_apply.is_some() { "Written during the apply" } else { "Current state" }, &state(after)),
            field("Previous state seen at", &format!("{}, by {}", before.from, before.run)),
            field("Current state seen at", &after.to.to_string()),
        ];
        let text = format!(
            "This state was not written by a plangate apply. That alone does not mean that resources have drifted. \
             `plangate workspace get {}` prints CloudTrail queries that find the author of the change.",
            run.workspace
        );
        Some(Self {
            text: format!("State changed outside plangate: {}, detected by {}", run.workspace, run.id),
            blocks: vec![
                header("State changed outside plangate"),
                json!({ "type": "section", "fields": fields }),
                section(&text),
            ],
        })
    }

    /// Tells that resources were changed outside plangate, if the run is the first whose refresh has found that.
    pub fn outside_edits(subject: &Subject<'_>) -> Option<Self> {
        let run = subject.run;
        let edits = run.edits_to_announce()?;
        let headline = "Resources changed outside plangate";
        let fields = [workspace(subject), field("Detected by", run.id.as_str())];
        let effect = if edits.undone {
            "The plan of this run would undo an outside change. To keep that, put it into the configuration."
        } else {
            "The plan of this run leaves these changes in place."
        };
        let blocks =
            vec![header(headline), json!({ "type": "section", "fields": fields }), addresses(edits), section(effect)];
        Some(Self { text: format!("{headline}: {}, detected by {}", run.workspace, run.id), blocks })
    }

    /// Reports the lock that remained on the state after the run's apply, if there is one, and how to remove it.
    pub fn state_lock(subject: &Subject<'_>) -> Option<Self> {
        let run = subject.run;
        // After a failure in a pull request, the lock is the first step of its checklist.
        let is_step = run.pull_request().is_some() && run.state_lock_in_the_way().is_some();
        if is_step {
            return None;
        }
        let lock = run.remaining_state_lock()?;
        let fields = [
            workspace(subject),
            field("Apply", run.id.as_str()),
            field("Locked by", lock.owner().unwrap_or("unknown")),
            field("Locked since", &lock.created),
            field("Lock", &lock.id),
        ];
        let text = "The apply has finished, but the state is still locked. Further applies fail until the lock is removed. \
             If no process uses the state any more, remove the lock:";
        let headline = "State still locked after an apply";
        let mut blocks = vec![header(headline), json!({ "type": "section", "fields": fields }), section(text)];
        blocks.extend(run.remove_lock_command(lock).map(|command| preformatted(&command)));
        Some(Self { text: format!("{headline}: {}, {}", run.workspace, run.id), blocks })
    }

    /// Announces an urgent run before its plan, because it may have to wait for the lock.
    pub fn urgent(subject: &Subject<'_>) -> Option<Self> {
        let run = subject.run;
        let fields = [
            workspace(subject),
            field("Proposed by", &run.proposer.to_string()),
            field("Run", &format!("{}, {}", run.id, run.qualified(&run.status_in_words()))),
        ];
        let reason = section(&format!("Urgent: {}", cut(&inert(run.urgent()?.subject()), 600)));
        let headline = "An urgent change needs an approver soon";
        let mut blocks = vec![header(headline), reason, json!({ "type": "section", "fields": fields })];
        if !subject.next.is_empty() {
            blocks.push(section("Another run holds the workspace's lock until that run finishes. The urgent run is planned only after that, and cannot be approved before it has a plan."));
        }
        blocks.extend(next_steps(subject));
        Some(Self { text: format!("{headline}: {}, {}", run.workspace, run.id), blocks })
    }

    /// Reminds that the plan of a run expires soon. It has no buttons, because it does not show the change.
    pub fn reminder(subject: &Subject<'_>) -> Option<Self> {
        let run = subject.run;
        let expires_at = run.plan.as_ref()?.expires_at;
        let mut fields = vec![workspace(subject), field("Proposed by", &run.proposer.to_string())];
        fields.push(field("Expires", &moment_utc(expires_at)));
        fields.extend(run.missing_approvals().map(|missing| field("Must approve", &run.missing_in_words(&missing))));
        let headline = "A plan expires soon";
        let text = format!("Decide in the earlier message about {}.", run.id);
        let blocks = vec![header(headline), json!({ "type": "section", "fields": fields }), section(&text)];
        let status = format!("{}: the plan expires soon", cut(subject.workspace, 150));
        let worst = run.severities.and_then(|counts| Some(counts.highest()?.0));
        Some(Self { text: card::notification(worst, Some(run), &status), blocks })
    }

    /// Tells what is new of drift, if the run has found something new.
    pub fn drift(subject: &Subject<'_>) -> Option<Self> {
        let run = subject.run;
        let changed: Vec<&str> =
            run.reads().iter().filter(|read| read.changed).map(|read| read.name.as_str()).collect();
        let headline = match run.drift.as_ref()? {
            DriftStatus::Behind { first: None, .. } if !changed.is_empty() => {
                "Outputs that this workspace reads have changed"
            }
            DriftStatus::Behind { first: None, .. } => "No drift, but the workspace has changes to apply",
            DriftStatus::Found { previous: None } => "Drift: the infrastructure differs from the last apply",
            DriftStatus::Found { previous: Some(_) } => "Drift: the differences from the last apply have changed",
            DriftStatus::Gone { .. } if run.projection.is_some() => "Drift resolved",
            DriftStatus::Gone { .. } => "Drift resolved: the infrastructure matches the last apply",
            DriftStatus::Failing => "Drift checks are failing",
            DriftStatus::Nothing
            | DriftStatus::Standing { .. }
            | DriftStatus::Behind { .. }
            | DriftStatus::StillFailing { .. }
            | DriftStatus::Unclear => {
                return None;
            }
        };
        if let (Some(DriftStatus::Failing), Some(failure)) = (&run.drift, &run.failure) {
            let fields = [workspace(subject), field("Run", run.id.as_str()), field("Reason", failure.reason.code())];
            let mut blocks = vec![header(headline), json!({ "type": "section", "fields": fields })];
            blocks.extend(next_steps(subject));
            return Some(Self { text: format!("{headline}: {}, {}", run.workspace, run.id), blocks });
        }
        // Such a plan also has a merge that waits, or would undo a hotfix. Neither is drift.
        if let Some(edits) = run.outside_edits.as_deref().filter(|edits| edits.other_files) {
            let fields = [workspace(subject), field("Run", run.id.as_str())];
            let mut blocks = vec![header(headline), json!({ "type": "section", "fields": fields })];
            blocks.extend((edits.total > 0).then(|| addresses(edits)));
            blocks.push(section(&format!("With the CLI, `plangate show {}` shows what was changed outside.", run.id)));
            blocks.extend(next_steps(subject));
            return Some(Self { text: format!("{headline}: {}, {}", run.workspace, run.id), blocks });
        }
        let gone = matches!(run.drift, Some(DriftStatus::Gone { .. }));
        let is_drift = matches!(run.drift, Some(DriftStatus::Found { .. }));
        let view = view(subject);
        let counts =
            if gone && run.projection.is_none() { "No changes.".to_owned() } else { counts(run, view.as_ref()) };
        let mut fields = vec![workspace(subject), field("Run", run.id.as_str())];
        fields.extend(run.started_by.as_ref().map(|person| field("Started by", person.as_str())));
        fields.extend(run.derived_from.as_ref().map(|applied| field("Last apply", applied.as_str())));
        fields.extend((!changed.is_empty()).then(|| field("Outputs of", &changed.join(", "))));
        fields.push(field(
            if (is_drift && changed.is_empty()) || run.projection.is_none() {
                "Changes to undo the drift"
            } else {
                "Changes"
            },
            &counts,
        ));
        let mut blocks = vec![header(headline), json!({ "type": "section", "fields": fields })];
        if !gone {
            if let Some(warning) = view.as_ref().and_then(UnreviewableWarning::from_plan) {
                blocks.extend(facts::complete_blocks(&warning.to_facts()).unwrap_or_default());
            }
            let listed = view.as_ref().and_then(|view| change(&Overview::of(view))).and_then(|shown| {
                let blocks = [blocks.clone(), shown, vec![footer(run, &[])]].concat();
                // The text that follows needs some room.
                fits_with(900, &blocks).then_some(blocks)
            });
            let whole = listed.is_some();
            blocks = listed.unwrap_or_else(|| [blocks.clone(), vec![footer(run, &[])]].concat());
            let see = if whole { "" } else { "The plan is too large for a message. " };
            let what = if is_drift { "drift. plangate posts again when the drift changes." } else { "plan." };
            blocks.push(section(&format!("{see}With the CLI, `plangate show {}` shows the whole {what}", run.id)));
            blocks.extend(next_steps(subject));
        }
        Some(Self { text: format!("{headline}: {}, {}. {counts}", run.workspace, run.id), blocks })
    }
}

fn addresses(edits: &OutsideEdits) -> Value {
    let shown = Vec::from_iter(edits.resources.iter().map(|address| cut(&inert(address), 250)));
    section(&and_more(&shown.join(", "), edits.total.saturating_sub(shown.len() as u64)))
}

fn workspace(subject: &Subject<'_>) -> Value {
    field("Workspace", &format!("{} ({})", subject.workspace, subject.run.workspace))
}

/// A state in a line, as long as a field may be.
fn state(sighting: &ObservedState) -> String {
    match &sighting.state {
        StateIdentity::None => "no state".to_owned(),
        StateIdentity::Present { lineage, serial, version_id, digest } => {
            format!("serial {serial}, lineage {lineage}, version {version_id}, {digest}")
        }
    }
}

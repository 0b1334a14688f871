//! Compares signed receipts with the events that the control plane has recorded from them.

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_records::audit::{AuditEvent, Chain, EventKind};
use plangate_records::protocol::receipt::{Applied, Planned, Receipt};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{ApplyRecord, FailedPlan, PlanRecord};

use super::export_folder::ExportFolder;
use crate::error::CliError;

/// What the events of a run contain about its receipts.
#[derive(Debug, Default)]
pub(super) struct RunEvents {
    /// The time of the first event.
    pub(super) proposed_at: Option<Timestamp>,
    plan_order: Option<Digest>,
    plan: Option<Box<PlanRecord>>,
    failed_plan: Option<Box<FailedPlan>>,
    apply_order: Option<Digest>,
    apply: Option<Box<ApplyRecord>>,
    /// The final status.
    status: Option<Status>,
}

impl RunEvents {
    pub(super) fn read(folder: &ExportFolder, run: &RunId) -> Result<Self, CliError> {
        let mut events = Self::default();
        for line in folder.table(&Chain::Run(run.clone()))? {
            let Ok(event) = serde_json::from_str::<AuditEvent>(&line?.event) else { continue };
            events.proposed_at.get_or_insert(event.at);
            events.add(event.what);
        }
        Ok(events)
    }

    fn add(&mut self, event: EventKind) {
        match event {
            EventKind::PlanOrdered { order, .. } => self.plan_order = Some(order),
            EventKind::PlanReceived { plan } => self.plan = Some(plan),
            EventKind::ApplyOrdered { order, .. } => self.apply_order = Some(order),
            EventKind::ApplyReceived { apply } => self.apply = Some(apply),
            EventKind::RunEnded { status, failed_plan, .. } => {
                self.status = Some(status);
                self.failed_plan = failed_plan;
            }
            _ => {}
        }
    }

    /// Whether the control plane has recorded something from the receipt of this phase. The result of an apply can also come from another object,
    /// without the identity of the runner.
    pub(super) fn need_receipt(&self, phase: Phase) -> bool {
        match phase {
            Phase::Plan => self.plan.is_some() || self.failed_plan.is_some(),
            Phase::Apply => self.apply.as_ref().is_some_and(|apply| apply.caller.is_some()),
        }
    }

    /// The first difference between the events and a receipt with this digest. The export can lack the events of a run that began during it.
    pub(super) fn contradiction(&self, receipt: &Receipt, digest: Digest, is_recent: bool) -> Option<String> {
        if self.proposed_at.is_none() {
            return (!is_recent).then(|| "the run has no events".to_owned());
        }
        let other = self.difference(receipt, digest)?;
        Some(format!("the runner's receipt for the {} and the audit events disagree on the {other}", receipt.phase))
    }

    fn difference(&self, receipt: &Receipt, digest: Digest) -> Option<&'static str> {
        let order = match receipt.phase {
            Phase::Plan => self.plan_order,
            Phase::Apply => self.apply_order,
        };
        if order != Some(receipt.order) && (order.is_some() || self.status.is_some()) {
            return Some("work order");
        }
        match (receipt.phase, &receipt.planned, &self.plan) {
            (Phase::Apply, ..) => self.difference_of_apply(receipt),
            (Phase::Plan, Some(planned), Some(plan)) => difference_of_plan(receipt, planned, plan, digest),
            (Phase::Plan, None, Some(_)) => Some("result"),
            // A run can be canceled before its receipt is recorded.
            (Phase::Plan, _, None) => {
                let failed = self.failed_plan.as_ref()?;
                first(&[
                    ("result", receipt.failure.is_some()),
                    ("digest", failed.receipt == digest),
                    ("identity of the runner", failed.caller == receipt.caller),
                    ("lock file", failed.lock_file == receipt.lock_file),
                ])
            }
        }
    }

    fn difference_of_apply(&self, receipt: &Receipt) -> Option<&'static str> {
        let record = self.apply.as_deref();
        // If two tasks of a run were started, the receipt can be that of the one that did nothing. The control plane then has the result of the other.
        if receipt.applied.is_none() && record.is_some_and(|record| record.caller.is_none()) {
            return None;
        }
        let status = self.status?;
        let applied = receipt.applied.as_ref();
        let has_succeeded = receipt.failure.is_none() && applied.is_some_and(Applied::outcome_is_known);
        if has_succeeded != (status == Status::Applied) {
            return Some("result");
        }
        let record = match record {
            Some(record) => record,
            None => return applied.map(|_| "result"),
        };
        let caller = record.caller.as_ref().is_none_or(|caller| *caller == receipt.caller);
        first(&[
            ("exit code", record.exit_code == applied.map(|applied| applied.exit_code)),
            ("state before the apply", record.state_before.as_ref() == applied.map(|applied| &applied.state_before)),
            ("state after the apply", record.state_after.as_ref() == applied.map(|applied| &applied.state_after)),
            ("identity of the runner", caller),
        ])
    }
}

fn difference_of_plan(receipt: &Receipt, planned: &Planned, plan: &PlanRecord, digest: Digest) -> Option<&'static str> {
    first(&[
        ("plan file", plan.artifact == planned.artifact),
        ("plan JSON", plan.document == planned.document),
        ("exit code", plan.exit_code == planned.exit_code),
        ("state", plan.state == planned.state),
        ("lock file", plan.lock_file == planned.lock_file),
        ("list of approvers", plan.approvers == planned.approvers),
        ("engine", plan.engine == receipt.engine),
        ("identity of the runner", plan.caller == receipt.caller),
        ("digest", plan.receipt == digest),
    ])
}

/// The name of the first comparison with different values.
fn first(comparisons: &[(&'static str, bool)]) -> Option<&'static str> {
    comparisons.iter().find(|(_, is_equal)| !is_equal).map(|(name, _)| *name)
}

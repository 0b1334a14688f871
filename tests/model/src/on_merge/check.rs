//! The check before an apply: a plan-only run of the same bundle, which `guard` compares with the approved plan.

use plangate_records::run::lifecycle::Status;

use super::mistake::MergeMistake;
use super::search::Event;
use super::state::{Age, Check, Kind, Run};
use super::steps::Steps;
use super::table::Change;
use crate::checker::Class;

impl Steps<'_> {
    pub(super) fn check(&mut self, run: usize) {
        let Run { status, check, .. } = self.state.runs[run];
        if status != Status::Approved || self.state.workspace.is_frozen {
            return;
        }

        if check == Some(Check::Planning) {
            self.add(("the check", run), "plans and is compared", Class::Plain, |next| next.compare(run));
            self.event(Event::FailedCheck, ("the check", run), "fails", |next| {
                let has_passed = next.made(MergeMistake::FailedCheckPasses);
                next.end_check(run, has_passed);
            });
        } else if self.model.mistake != Some(MergeMistake::OnlyTheReconcilerChecks) {
            self.add(("sweep", run), "proposes a check", Class::Plain, |next| next.propose_check(run));
        }
    }
}

impl Change<'_> {
    /// Whether the plan is from before its merge or too old, and no check of it has passed lately.
    pub(super) fn needs_check(&self, run: usize) -> bool {
        let Run { kind, plan, check, .. } = self.runs[run];
        let is_spared = (kind == Kind::Ordinary && self.made(MergeMistake::FreshRunIsNotChecked))
            || (self.workspace.has_other_mode && self.made(MergeMistake::OnlyThisModeIsChecked));
        let is_old = plan.is_some_and(|plan| plan.age != Age::New);
        let is_merged_plan = kind == Kind::MergedPlan && !self.made(MergeMistake::NewPlanIsNotChecked);
        (is_old || is_merged_plan) && check != Some(Check::Passed) && !is_spared
    }

    pub(super) fn propose_check(&mut self, run: usize) {
        if self.needs_check(run) {
            self.runs[run].check = Some(Check::Planning);
        }
    }

    fn compare(&mut self, run: usize) {
        let (plan, now) = (self.runs[run].plan.unwrap_or_default(), self.workspace);
        let has_same_changes = plan.cloud == now.cloud || self.made(MergeMistake::CheckComparesOnlyTheState);
        let minds_drift = plan.has_drift != now.has_drift && self.made(MergeMistake::CheckComparesDrift);
        self.end_check(run, plan.state == now.state && has_same_changes && !minds_drift);
    }

    fn end_check(&mut self, run: usize, has_passed: bool) {
        if has_passed {
            self.runs[run].check = Some(Check::Passed);
        } else {
            self.replace_by_fresh_run(run, Status::Canceled);
        }
    }
}

//! What people should know about a workspace, and need not act on.

use plangate_api::Step;
use plangate_base::display::{capital, list_some};
use plangate_findings::FindingCode;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::ReviewGap;

use super::Lister;

const MAX_NAMED_MERGES: usize = 5;

impl Lister<'_> {
    /// In sentences, with names in backticks.
    pub(crate) fn notes(&self) -> Vec<String> {
        let Self { situation, workspace, .. } = *self;
        let (stage, outcome) = (situation.stage(), situation.outcome(workspace));
        let mut notes = Vec::new();
        if let Outcome::Run(run) = outcome {
            notes.extend(run.outside_write_notice().map(|notice| format!("{notice}.")));
        }
        if stage != Stage::Closed && situation.holds(workspace) && matches!(outcome, Outcome::Expected) {
            let text = "An earlier commit of this pull request is applied in the workspace, so the job plans the workspace again. \
                If the job has finished, rerun it or comment `/plangate unlock`.";
            notes.push(text.to_owned());
        }
        if stage == Stage::Closed || !situation.is_unapplied(workspace) {
            return notes;
        }

        if stage == Stage::Open && situation.holds(workspace) {
            notes.push(self.reservation().to_owned());
        }
        if let (Some(sources), Outcome::Run(plan)) = (situation.survey.deferred.get(workspace), outcome)
            && plan.status == Status::NoChanges
        {
            notes.push(format!("The workspace reads outputs of {sources}, so its plan may change after that apply."));
        }
        let run = situation.newest_run(workspace);
        let has = |reason: FindingCode| {
            run.into_iter().flat_map(|run| run.findings()).any(|finding| finding.reason == reason.code())
        };
        if has(FindingCode::DestroyRequested) {
            notes.push(
                "This plan destroys every resource. Proposing the apply requires the `destroy` permission.".to_owned(),
            );
        }
        // Only a workspace with auto-approval has a finding for its pause.
        if run.is_some_and(|run| run.collects_approvals() && run.review_gap() == Some(ReviewGap::Paused))
            && !has(FindingCode::WorkspacePaused)
        {
            notes.push(format!("{}.", capital(ReviewGap::Paused.clause())));
        }
        if let earlier @ [_, ..] = situation.earlier_merges(workspace) {
            let names = list_some(earlier.iter().map(|merge| &merge.name), MAX_NAMED_MERGES);
            notes.push(format!("This plan also applies {names}, which the workspace lacks so far."));
        }
        if stage == Stage::Merged && situation.is_refused(workspace) {
            notes.push("The apply of a later pull request also includes this one.".to_owned());
        }
        notes.extend(self.warnings());
        notes
    }

    /// What is no obstacle yet, or only for a plan that is not auto-approved.
    fn warnings(&self) -> Vec<String> {
        let Self { situation, workspace, .. } = *self;
        let mut warnings = Vec::new();
        if let Some(text) = situation.other_target(workspace) {
            warnings.push(format!("{text} A merge into this branch starts no apply."));
        }
        if let Some(holder) = situation.holder(workspace)
            && !situation.holds(workspace)
            && !situation.enforces_reservation(workspace)
        {
            warnings.push(format!(
                "An apply can undo #{}, which is not merged. To block such applies, remove `pull_requests.reserve: false` from the workspace.",
                holder.number
            ));
        }
        if let Some(step) = situation.lack_of_approvers(workspace)
            && !situation.has_too_few_approvers(workspace)
        {
            warnings.push(format!("Only an auto-approval can apply this. {}", Step::to_refusal(&[step])));
        }
        warnings
    }
}

//! Who can approve the waiting runs of a pull request and where, so that its checklist and its answers name nothing else.

use std::collections::BTreeMap;

use plangate_api::{ApproversAnswer, DecisionPlace, DecisionSettings};
use plangate_base::ids::{Person, RunId};
use plangate_control::Error;
use plangate_control::approvals::candidates::Candidates;
use plangate_control::approvals::places;
use plangate_control::ports::store::Store;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Agreement, Run};

use crate::situation::Situation;

/// Each proposed apply costs a read. A pull request with more of them names no approvers.
const MAX_APPLIES: usize = 20;

/// Each run that awaits approval, without the approvals of people who have lost the permission, and who can approve it.
#[derive(Debug, Default)]
pub(crate) struct ApprovalPlaces(BTreeMap<RunId, (Run, ApproversAnswer)>);

impl ApprovalPlaces {
    pub(crate) async fn load(
        store: &dyn Store,
        candidates: &Candidates,
        settings: &DecisionSettings<'_>,
        situation: &Situation,
    ) -> Result<Self, Error> {
        let applies = situation.waiting_runs().filter(|run| !run.is_preview()).count();
        let mut found = BTreeMap::new();
        for run in situation.waiting_runs().filter(|run| run.is_preview() || applies <= MAX_APPLIES) {
            let people = match situation.survey.approvals.get(&run.workspace) {
                Some(expected) if run.is_preview() => expected.candidates.clone(),
                _ => candidates.with_groups(store, run).await?,
            };

            let mut run = run.clone();
            let counts = |one: &Agreement| people.iter().any(|(person, _)| one.decision.by.person() == Some(person));
            run.agreements.retain(counts);
            if let Some(on_merge) = &mut run.on_merge {
                on_merge.reviews.retain(counts);
            }
            let approvers =
                places::of_people(candidates, settings, &run, situation.workspaces.get(&run.workspace), people)?;
            found.insert(run.id.clone(), (run, approvers));
        }
        Ok(Self(found))
    }

    /// The run as its approvers have to see it, and who they are.
    pub(crate) fn of<'a>(&'a self, run: &'a Run) -> (&'a Run, Option<&'a ApproversAnswer>) {
        self.0.get(&run.id).map_or((run, None), |(run, approvers)| (run, Some(approvers)))
    }

    /// Where `reader` can approve a run, or else who can.
    pub(crate) fn advise(&self, reader: &Person, run: &Run) -> String {
        let (_, Some(all)) = self.of(run) else { return String::new() };
        let own =
            ApproversAnswer { approvers: all.approvers.iter().filter(|one| one.person == *reader).cloned().collect() };
        let meant = if own.approvers.is_empty() { all } else { &own };

        let command = match own.offers(DecisionPlace::Cli) {
            true => format!(": `plangate approve {}`", run.id),
            false => String::new(),
        };
        format!("{}{command}.", meant.sentences().join(". "))
    }
}

impl Situation {
    pub(crate) fn waiting_runs(&self) -> impl Iterator<Item = &Run> {
        let newest = self.workspaces.keys().filter_map(|workspace| self.shown_run(workspace));
        newest.chain(self.survey.removals.values()).filter(|run| run.status == Status::AwaitingApproval)
    }
}

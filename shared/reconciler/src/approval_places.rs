//! Who can approve the waiting runs of a pull request and where, so that its comment and its answers name nothing else.

use std::collections::BTreeMap;

use plangate_base::ids::{Person, RunId};
use plangate_control::Error;
use plangate_control::approvals::places;
use plangate_control::ports::store::Store;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_wire::{ApproversAnswer, DecisionPlace, DecisionSettings};

use crate::situation::Situation;

/// Each run costs several queries. A pull request with more waiting runs names no approvers.
const MAX_RUNS: usize = 20;

/// The approvers of each run that awaits approval.
#[derive(Debug, Default)]
pub(crate) struct ApprovalPlaces(BTreeMap<RunId, ApproversAnswer>);

impl ApprovalPlaces {
    pub(crate) async fn load(
        store: &dyn Store,
        settings: &DecisionSettings<'_>,
        situation: &Situation,
    ) -> Result<Self, Error> {
        let waiting = Vec::from_iter(situation.waiting_runs());
        let mut found = BTreeMap::new();
        for run in waiting.iter().filter(|_| waiting.len() <= MAX_RUNS) {
            found.insert(run.id.clone(), places::find(store, settings, run, situation.now).await?);
        }
        Ok(Self(found))
    }

    pub(crate) fn of(&self, run: &Run) -> Option<&ApproversAnswer> {
        self.0.get(&run.id)
    }

    /// Where `reader` can approve a run, or else who can.
    pub(crate) fn advise(&self, reader: &Person, run: &Run) -> String {
        let Some(all) = self.of(run) else { return String::new() };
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
        let newest = self.newest.values().filter_map(|run| self.runs.get(run));
        newest.filter(|run| run.status == Status::AwaitingApproval)
    }
}

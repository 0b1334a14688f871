//! What a failed apply has done, which no later failure takes back.

use plangate_base::ids::RunId;
use plangate_records::protocol::progress::ProgressCounts;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const MAX_LISTED_APPLIES: usize = 3;

/// An apply that has failed after it may have changed something. No apply has succeeded in its workspace since.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.UnfinishedApply")]
pub struct UnfinishedApply {
    /// Its run.
    pub run: RunId,
    /// How far it has come, if that is known.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub progress: Option<ProgressCounts>,
}

impl UnfinishedApply {
    /// `None` unless the apply of `run` has failed, and may have had an effect.
    pub fn from_run(run: &Run) -> Option<Self> {
        let progress = run.failure.as_ref().and_then(|failure| failure.progress);
        let has_effect = progress.is_some_and(|progress| progress.done > 0) || !run.has_changed_nothing();
        (run.status == Status::Failed && run.apply.is_some() && has_effect)
            .then(|| Self { run: run.id.clone(), progress })
    }

    /// `an earlier apply failed with 1 of 3 done`. `all` has the oldest first. The `shown` run says itself how far it has come.
    pub fn describe(all: &[Self], shown: Option<&RunId>) -> Option<String> {
        let amount = |one: &Self| one.progress.map_or("an unknown part done".to_owned(), |counts| counts.to_string());
        let amounts: Vec<String> = all.iter().filter(|one| Some(&one.run) != shown).map(amount).collect();
        Some(match amounts.as_slice() {
            [] => return None,
            [only] => format!("an earlier apply failed with {only}"),
            few if few.len() <= MAX_LISTED_APPLIES => format!("earlier applies failed with {}", few.join(", then ")),
            [first, ..] => format!("{} earlier applies failed, the first with {first}", amounts.len()),
        })
    }
}

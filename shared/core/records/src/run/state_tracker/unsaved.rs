//! A state that an apply could not save. The runner stores a copy in the sealed bucket, which is the only one until a plan finds its
//! content in the backend, or an administrator discards it.
//!
//! An apply can store the copy and fail to report it. So every plan after an unknown result looks for one.

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;

use super::StateTracker;
use crate::state::{StateIdentity, UnsavedState};

impl StateTracker {
    /// The unsaved state that the next plan looks for.
    pub fn unsaved_to_check(&self) -> Option<UnsavedState> {
        let possible = self.unsettled.as_ref().filter(|run| self.ended_copy.as_ref() != Some(*run));
        let unsaved = match possible {
            Some(run) if self.unsaved.as_ref().is_none_or(|unsaved| unsaved.run != *run) => {
                UnsavedState { run: run.clone(), outdated: None, digest: None }
            }
            _ => self.unsaved.clone()?,
        };

        // An apply that has reported nothing began with the recorded state.
        let outdated = unsaved.outdated.or_else(|| self.seen.as_ref().map(|seen| seen.state.clone()));
        Some(UnsavedState { outdated, ..unsaved })
    }

    /// The states of which plangate may have the only copy, newest first.
    pub fn unsaved_states(&self) -> impl Iterator<Item = &UnsavedState> {
        self.unsaved.iter().chain(self.earlier_unsaved.iter().rev())
    }

    /// Records that the apply of `run` has an unknown result in a team's backend. That counts as an only copy until it is acknowledged.
    pub fn suspect_copy(&mut self, run: &RunId) {
        self.push_unsaved(UnsavedState { run: run.clone(), outdated: None, digest: None });
    }

    /// Records the copy that the apply of `run` has stored, unless it is known, recovered or discarded. The recorded state is outdated
    /// from then on.
    pub fn note_copy(&mut self, run: &RunId, outdated: Option<StateIdentity>, digest: Digest) {
        if let Some(unsaved) = self.unsaved_to_check().filter(|unsaved| unsaved.run == *run && unsaved.digest.is_none())
        {
            let outdated = outdated.or(unsaved.outdated);
            self.push_unsaved(UnsavedState { run: run.clone(), outdated, digest: Some(digest) });
            self.is_outdated = true;
        }
    }

    /// Gives up the copy with this digest, and returns it. `None` if there is no such copy. The backend's state stays outdated.
    pub fn discard(&mut self, digest: Digest) -> Option<UnsavedState> {
        let run = self.unsaved_states().find(|unsaved| unsaved.digest == Some(digest))?.run.clone();
        self.end_unsaved(&run)
    }

    /// Records that the backend has the content of the newest copy. Returns false if that has another digest.
    pub(super) fn recover(&mut self, digest: Digest) -> bool {
        let is_newest = self.unsaved.as_ref().is_some_and(|unsaved| unsaved.digest == Some(digest));
        self.is_outdated &= !is_newest;
        is_newest && self.discard(digest).is_some()
    }

    /// Ends the suspicion after an apply that has stored no copy.
    pub(super) fn end_suspicion(&mut self) {
        if let Some(UnsavedState { run, digest: None, .. }) = self.unsaved.clone() {
            self.end_unsaved(&run);
        }
    }

    fn push_unsaved(&mut self, unsaved: UnsavedState) {
        let run = unsaved.run.clone();
        let earlier = self.unsaved.replace(unsaved);
        self.earlier_unsaved.extend(earlier.filter(|earlier| earlier.run != run && earlier.digest.is_some()));
    }

    fn end_unsaved(&mut self, run: &RunId) -> Option<UnsavedState> {
        if self.unsettled.as_ref() == Some(run) {
            self.ended_copy = Some(run.clone());
        }
        match self.earlier_unsaved.iter().position(|earlier| earlier.run == *run) {
            Some(index) => Some(self.earlier_unsaved.remove(index)),
            None => std::mem::replace(&mut self.unsaved, self.earlier_unsaved.pop()),
        }
    }
}

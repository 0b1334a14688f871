//! Verification of the witnesses by their copies in another account.
//!
//! An administrator of the control plane's account can present another archive, with a changed history and matching witnesses. The
//! copies still have the original ends of the chains.

use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;

use super::{ArchivedEvent, Evidence, Fault, Source, Verifier, WITNESSES};
use crate::audit::witness::Witness;

/// A witness in the archive.
#[derive(Debug)]
pub(super) struct Original {
    pub(super) digest: Digest,
    /// Its time, if it is valid.
    pub(super) at: Option<Timestamp>,
}

impl Verifier {
    /// Compares the witnesses with their copies, which the caller passes in their order. The first error becomes a finding. A recent
    /// witness may have no copy yet.
    ///
    /// # Errors
    /// An error of `copies`.
    pub fn witness_copies<E>(&mut self, copies: impl Iterator<Item = Result<ArchivedEvent, E>>) -> Result<(), E> {
        let mut originals = std::mem::take(&mut self.witnesses);
        let (mut number, mut found, mut previous) = (0, None, None);
        for copy in copies {
            let copy = copy?;
            let digest = Digest::of(copy.event.as_bytes());
            let original = originals.remove(&copy.seq);
            let wrong = match &original {
                Some(original) if original.digest == digest => (copy.later_versions > 0)
                    .then_some((Source::WitnessCopies, Fault::Covered { later_versions: copy.later_versions })),
                _ => self.different_copy(&copy, original.is_some(), previous),
            };
            found = found.or(wrong.map(|(source, fault)| (copy.seq, source, fault)));
            previous = Some(digest);
            number += 1;
        }
        let is_missing = |original: &Original| original.at.is_none_or(|at| !self.young(at));
        let missing = originals.iter().find(|(_, original)| is_missing(original));
        let found = found.or(missing.map(|(seq, _)| (*seq, Source::WitnessCopies, Fault::Missing)));
        if let Some((seq, source, fault)) = found {
            self.find(WITNESSES, seq, source, fault);
        }
        self.report.witness_copies = Some(number);
        Ok(())
    }

    /// The error that a copy shows if it differs from the witness in the archive, or if the archive lacks this witness. The ends of
    /// chains in the copy are evidence. `previous` is the digest of the previous copy.
    fn different_copy(
        &mut self,
        copy: &ArchivedEvent,
        is_archived: bool,
        previous: Option<Digest>,
    ) -> Option<(Source, Fault)> {
        let witness = match Witness::parse(copy.event.as_bytes()) {
            Ok(witness) => witness,
            Err(error) => return Some((Source::WitnessCopies, Fault::Unreadable { why: error.to_string() })),
        };
        let teller = Evidence::WitnessCopy(copy.seq);
        self.add_evidence(witness.heads, &teller);
        if witness.seq != copy.seq {
            let by = format!("{WITNESSES} {}", witness.seq);
            return Some((Source::WitnessCopies, Fault::Replaced { by }));
        }
        if witness.previous != previous {
            return Some((Source::WitnessCopies, Fault::Unlinked));
        }
        if is_archived {
            return Some((Source::Witnesses, Fault::Rewritten { teller }));
        }
        // A gap in the archive's witnesses is a finding already.
        let is_cut_off = self.last_witness.as_ref().is_none_or(|last| last.seq < copy.seq);
        is_cut_off.then_some((Source::Witnesses, Fault::CutOff { teller }))
    }
}

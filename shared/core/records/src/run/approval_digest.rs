//! What an approval names: the redacted plan, and the findings that were added to the run later.
//!
//! Both travel in the one digest that every interface and every released CLI already passes on.

use plangate_base::digest::Digest;

use crate::run::Run;

/// Names a redacted plan together with the number of findings that its run had when it was shown.
pub fn approval_digest(projection: Digest, findings: u64) -> Digest {
    Digest::of(format!("{projection} {findings}").as_bytes())
}

impl Run {
    /// The digest that approves the run as it is now. Without late findings, it is that of the redacted plan itself.
    pub fn digest_to_approve(&self, projection: Digest) -> Digest {
        self.late_findings.map_or(projection, |_| approval_digest(projection, self.findings_total()))
    }

    /// How many findings somebody has not seen who names the run by `digest`. `None` if that is not about its redacted plan.
    pub fn findings_unseen_with(&self, digest: Digest) -> Option<u64> {
        let projection = self.projection.as_ref()?.object.digest;
        let late = self.late_findings.unwrap_or_default();
        if digest == projection {
            return Some(late);
        }
        (0..=late).find(|unseen| approval_digest(projection, self.findings_total().saturating_sub(*unseen)) == digest)
    }
}

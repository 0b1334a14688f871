//! What any question to a reviewer needs.

use plangate_base::digest::Digest;
use plangate_policy_checks::Eligible;
use plangate_records::run::Run;
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::error::Error;
use crate::ports::objects::Objects;

/// The most bytes of a projection that is reviewed. A larger one makes the run ineligible before (`R27`).
pub(crate) const PROJECTION_LIMIT: u64 = 192 * 1024;

/// The redacted plan of a run without findings.
pub(super) struct EligiblePlan<'r> {
    pub eligible: Eligible,
    pub spec: &'r WorkspaceSpec,
    pub projection: Vec<u8>,
}

impl<'r> EligiblePlan<'r> {
    pub(super) async fn load(objects: &dyn Objects, run: &'r Run) -> Result<Self, Error> {
        let invalid = |error: &str| Error::RecordInvalid { what: "an auto-approvable run", error: error.to_owned() };
        let eligible = run.guardrails.as_ref().and_then(Eligible::recorded);
        let eligible = eligible.ok_or_else(|| invalid("its policy checks do not allow auto-approval"))?;
        let pinned = run.pinned.as_ref().ok_or_else(|| invalid("it was not prepared"))?;
        let recorded = run.projection.as_ref().ok_or_else(|| invalid("it has no redacted plan"))?;

        let object = objects.get(&recorded.object.key, None, PROJECTION_LIMIT).await?;
        let projection = object.ok_or_else(|| invalid("its redacted plan is missing"))?.bytes;
        if Digest::of(&projection) != recorded.object.digest {
            return Err(invalid("its redacted plan does not match the recorded digest"));
        }
        Ok(Self { eligible, spec: &pinned.spec, projection })
    }
}

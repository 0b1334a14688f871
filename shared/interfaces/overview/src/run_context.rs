//! What the record of a run does not contain.

use plangate_base::digest::Digest;
use plangate_policy::Limits;
use plangate_records::run::upstream_comparison::UpstreamComparison;

use crate::decision::Waiting;
use crate::judgement::Judgement;

/// What a summary needs besides the record and the plan.
#[derive(Debug, Clone, Copy, Default)]
pub struct RunContext<'a> {
    /// The stored judgement. A run of a release before 0.7 has none.
    pub judgement: Option<&'a Judgement>,
    /// Whether the reader signs an approval, and so has to get the findings from the plan itself.
    pub is_for_signer: bool,
    /// The planned directory in the repository, if the reader knows it.
    pub directory: Option<&'a str>,
    /// The limits of the run's policy.
    pub limits: Option<Limits>,
    /// The size of the redacted plan, if the record has that of an older format.
    pub plan_bytes: Option<u64>,
    /// The same for its digest.
    pub plan_digest: Option<Digest>,
    /// What the workspace waits for.
    pub waiting: Waiting,
    /// The comparisons that this reader is allowed to see.
    pub upstream: &'a [UpstreamComparison],
}

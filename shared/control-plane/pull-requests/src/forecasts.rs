//! What the survey expects of the merge of an open pull request.

use plangate_api::StepCode;
use plangate_base::purpose::CommitId;
use plangate_records::run::merges::IncludedMerge;

/// What would become of the plan of an open pull request if it were merged now.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum MergeForecast {
    Approved,
    /// The automated reviewer decides after the merge.
    MayBeAutoApproved {
        is_routine: bool,
    },
    /// `why` explains an approval or a review that does not count.
    NeedsApproval {
        takes_review: bool,
        why: Option<String>,
    },
    /// The merge would ask again, unless `remedy` comes first.
    OutOfDate {
        remedy: StepCode,
        why: String,
    },
    /// No approval from before the merge is enough, because of this clause.
    AsksAfterMerge(String),
}

/// What the target branch has that the workspace lacks, and that the merge will bring too.
#[derive(Debug, Clone, Default)]
pub(crate) struct BranchForecast {
    pub(crate) earlier: Vec<IncludedMerge>,
    /// A finding that the merge will get from that, as a clause.
    pub(crate) finding: Option<String>,
    /// The commits whose jobs can change this.
    pub(crate) commits: Vec<CommitId>,
}

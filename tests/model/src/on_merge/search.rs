//! The parameters of one search.

use std::cell::RefCell;
use std::collections::BTreeSet;

use plangate_records::run::lifecycle::Status;

use super::mistake::MergeMistake;

macro_rules! events {
    ($($(#[$doc:meta])* $event:ident,)*) => {
        /// Something that the ordinary way of a pull request does not have.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum Event {
            $($(#[$doc])* $event,)*
        }

        /// All of them.
        pub const EVENTS: &[Event] = &[$(Event::$event,)*];
    };
}

events! {
    Push,
    /// A job plans the same commit again, also after the merge. Its plan differs if the workspace has changed.
    NewPlan,
    /// A job uploads other files than those of its commit.
    ForgedBundle,
    /// The principal of that job also uploads them for the target branch.
    SameUploader,
    /// Another plan replaces the plan file of a run.
    ForgedPlanFile,
    /// The merge has other files than the head, because the target branch has moved.
    OtherFiles,
    /// The files of the merge contain another one that is not applied.
    OtherMerge,
    NewTarget,
    Close,
    Draft,
    Dismissal,
    /// The reviewer submits a review of the commit before the last push.
    ReviewOfOldCommit,
    CommentEdit,
    /// The author approves, before plangate knows who that is.
    OwnApproval,
    Rejection,
    Cancel,
    CancelComment,
    MergeByReviewer,
    /// Another run takes the lock, and changes the state.
    OtherApply,
    /// The state changes outside plangate, or the outputs that the plan reads do.
    OutsideApply,
    /// Somebody changes a resource that the plan changes too, or a value that the plan reads.
    CloudChange,
    /// Somebody changes another resource.
    Drift,
    NewSettings,
    /// `pull_requests.apply` becomes `after-merge`.
    OtherMode,
    /// A pause or a stopped change.
    Finding,
    /// More than ten minutes pass, for all plans and checks.
    TimePasses,
    FailedCheck,
    Expiry,
    Freeze,
    /// ECS refuses the apply's task.
    NoRoom,
    /// The runner finds a colleague's state lock.
    ColleaguesLock,
    OutdatedStaging,
    FailedStaging,
    /// The reads of one reconciliation are one write behind.
    LateRead,
    ReconcilerCrash,
    StepCrash,
    /// A wait ends before the sweeper would end it: by a call, a time-out or a stranger.
    EarlyWakeUp,
    /// The execution is stopped, or gives a function up.
    Abort,
}

impl Event {
    /// Whether it must not cost a second decision.
    pub(super) const fn is_harmless(self, bounds: &MergeBounds) -> bool {
        match self {
            Self::MergeByReviewer => bounds.reviewer_may_merge,
            Self::NewPlan | Self::Drift | Self::TimePasses | Self::Freeze | Self::OutdatedStaging => true,
            Self::NoRoom | Self::ColleaguesLock => true,
            Self::LateRead | Self::ReconcilerCrash | Self::StepCrash | Self::EarlyWakeUp => true,
            _ => false,
        }
    }
}

/// The team, the workspace, and what can happen to them.
#[derive(Debug, Clone, Copy)]
pub struct MergeBounds {
    /// The first event is one of the first list, and so on.
    pub events: &'static [&'static [Event]],
    /// Whether `carol` can approve, besides the reviewer `bob`. The author is `ana`.
    pub has_third_person: bool,
    /// How many people must approve.
    pub approvals: u32,
    /// Whether a plan without findings can be auto-approved.
    pub automatic: bool,
    /// `pull_requests.reviewer_may_merge`.
    pub reviewer_may_merge: bool,
    /// Whether the workspace comes after another one.
    pub after_staging: bool,
}

/// The protocol within bounds, with a mistake or none.
#[derive(Debug)]
pub struct OnMerge {
    pub(super) bounds: MergeBounds,
    pub(super) mistake: Option<MergeMistake>,
    /// Every transition that the run of a pull request has taken, and whether its merge had proposed it.
    pub taken: RefCell<BTreeSet<(Status, Status, bool)>>,
}

impl OnMerge {
    /// The protocol for one search.
    pub fn new(bounds: MergeBounds, mistake: Option<MergeMistake>) -> Self {
        Self { bounds, mistake, taken: RefCell::default() }
    }
}

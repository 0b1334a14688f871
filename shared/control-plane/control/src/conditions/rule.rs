//! The rule itself: a pure function over recorded facts.

use std::fmt;

use plangate_base::ids::RunId;
use plangate_findings::{Detail, Finding, FindingCode};
use serde::{Deserialize, Serialize};

use crate::workspaces::branch_facts::{Arrival, BranchChange, BranchFacts, BranchHead};
use crate::workspaces::state_origin::StateOrigin;
use crate::workspaces::upstream::UpstreamState;

/// One violation is enough to require a person, so further ones would only crowd out other findings.
const MAX_VIOLATIONS_PER_CONDITION: usize = 10;

/// What the rule is evaluated on.
#[derive(Debug)]
pub(crate) struct RecordedFacts {
    pub(crate) state: StateOrigin,
    /// The workspaces whose outputs the plan has read, and whose states were written outside plangate, by name.
    pub(crate) outside_outputs: Vec<String>,
    /// The workspaces in which another pull request has changed outputs that the plan is the first to bring, by name.
    pub(crate) outputs_of_others: Vec<String>,
    /// The upstream workspaces that the run's merges affect, and those that it waited for, by name.
    pub(crate) upstream: Vec<(String, UpstreamState)>,
    /// `None` if no pull request proposed the run.
    pub(crate) branch: Option<BranchFacts>,
    /// Whether the apply waits until running checks and plans have ended. The rule is evaluated again then.
    pub(crate) is_waiting: bool,
}

/// A condition that is not known to hold.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Violation {
    OutsideWrite(RunId),
    StateOfUnknownOrigin,
    OutsideOutputs(String),
    OutputsOfOther(String),
    Upstream(String, UpstreamState),
    /// This later change of the branch was not reviewed.
    Superseded(BranchChange),
    /// As of this later change, the branch reverts something.
    Reverted(Option<BranchChange>),
    UnknownHead,
    Included(BranchChange),
    UnknownHistory,
}

/// Returns why a run cannot be auto-approved. Empty only if all four conditions hold.
pub(crate) fn violations(facts: &RecordedFacts) -> Vec<Violation> {
    // 1. plangate wrote the state, and those whose outputs the plan has read, or they are confirmed baselines.
    let mut found = match &facts.state {
        StateOrigin::Plangate => Vec::new(),
        StateOrigin::Outside(noticed_by) => vec![Violation::OutsideWrite(noticed_by.clone())],
        StateOrigin::Unknown => vec![Violation::StateOfUnknownOrigin],
    };
    let sources = facts.outside_outputs.iter().take(MAX_VIOLATIONS_PER_CONDITION);
    found.extend(sources.cloned().map(Violation::OutsideOutputs));

    // 2. Each upstream workspace still has the change, and the run brings the outputs of no other change.
    let sources = facts.outputs_of_others.iter().take(MAX_VIOLATIONS_PER_CONDITION);
    found.extend(sources.cloned().map(Violation::OutputsOfOther));
    let lacking = facts.upstream.iter().filter(|(_, state)| *state != UpstreamState::Applied);
    found.extend(
        lacking
            .take(MAX_VIOLATIONS_PER_CONDITION)
            .map(|(name, state)| Violation::Upstream(name.clone(), state.clone())),
    );

    let Some(branch) = &facts.branch else { return found };

    // 3. The run has the newest configuration, apart from reviewed merges that do not revert it.
    let is_unreviewed = |change: &&BranchChange| {
        matches!(change.arrival, Arrival::Pushed | Arrival::RequirementMissed | Arrival::ReviewedForOtherTarget)
    };
    // The job of a push may still report that it affects other workspaces only.
    let awaits_jobs = branch.head == BranchHead::Planning && facts.is_waiting;
    if branch.head != BranchHead::Same {
        found.extend(
            branch
                .later
                .iter()
                .filter(is_unreviewed)
                .filter(|change| !(change.arrival == Arrival::Pushed && awaits_jobs))
                .take(MAX_VIOLATIONS_PER_CONDITION)
                .cloned()
                .map(Violation::Superseded),
        );
    }
    found.extend(match branch.head {
        BranchHead::Unmerged | BranchHead::Same | BranchHead::Ahead => None,
        BranchHead::Reverts => Some(Violation::Reverted(branch.later.first().cloned())),
        BranchHead::Planning if facts.is_waiting => None,
        BranchHead::Planning | BranchHead::Unknown => {
            branch.later.first().filter(is_unreviewed).is_none().then_some(Violation::UnknownHead)
        }
    });

    // 4. Every commit since the last full apply came through a pull request that met its requirements.
    let is_clean = |change: &BranchChange| {
        change.arrival == Arrival::Reviewed || change.arrival == Arrival::ChecksRunning && facts.is_waiting
    };
    let unclean = branch.included.iter().filter(|change| !is_clean(change));
    found.extend(unclean.take(MAX_VIOLATIONS_PER_CONDITION).cloned().map(Violation::Included));
    found.extend((!branch.is_complete).then_some(Violation::UnknownHistory));
    found
}

impl Violation {
    /// Whether somebody who was shown `self` knows of `other`. A revert stays the same when further merges follow it.
    pub(crate) fn covers(&self, other: &Self) -> bool {
        self == other || matches!((self, other), (Self::Reverted(_), Self::Reverted(_)))
    }

    /// The upstream workspace that has rolled the change back, if that is the violation.
    pub(crate) fn rolled_back_in(&self) -> Option<&str> {
        match self {
            Self::Upstream(name, UpstreamState::RolledBack(_)) => Some(name),
            _ => None,
        }
    }

    pub(crate) fn to_finding(&self) -> Finding {
        let reason = match self {
            Self::OutsideWrite(_) | Self::StateOfUnknownOrigin | Self::OutsideOutputs(_) => {
                FindingCode::StateWrittenOutside
            }
            Self::Upstream(..) | Self::OutputsOfOther(_) => FindingCode::UpstreamChanged,
            Self::Superseded(_) | Self::Reverted(_) | Self::UnknownHead => FindingCode::MergeOutdated,
            Self::Included(change) if change.arrival == Arrival::ByBot => FindingCode::MergedByBot,
            Self::Included(_) | Self::UnknownHistory => FindingCode::CommitUnreviewed,
        };
        Finding::plan(reason).with(match self {
            Self::StateOfUnknownOrigin => Detail::UnknownStateOrigin,
            Self::UnknownHistory => Detail::UnknownHistory,
            Self::OutsideOutputs(name) => Detail::OutsideOutputs(name.clone()),
            Self::OutputsOfOther(name) => Detail::OutputsOfOther(name.clone()),
            _ => Detail::Cause(self.to_string()),
        })
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::OutsideWrite(run) => write!(f, "{run} found a state that plangate did not write"),
            Self::StateOfUnknownOrigin => f.write_str("no full run has been applied to this state yet"),
            Self::OutsideOutputs(name) => write!(f, "it reads `{name}`, whose state was written outside plangate"),
            Self::OutputsOfOther(name) => write!(f, "another pull request has changed the outputs of `{name}`"),
            Self::Upstream(name, state) => match state {
                UpstreamState::RolledBack(run) => write!(f, "the change was rolled back in `{name}` by {run}"),
                UpstreamState::Overwritten(run) => write!(f, "{run} has since changed the same resources in `{name}`"),
                UpstreamState::WrittenOutside(_) => {
                    write!(f, "the state of `{name}` has since been written outside plangate")
                }
                UpstreamState::Applied | UpstreamState::Unconfirmed => {
                    write!(
                        f,
                        "`{name}` has not applied all of the change, or has had too many applies since to confirm it"
                    )
                }
            },
            Self::Superseded(change) => write!(f, "the later {change} {}", describe(change.arrival)),
            Self::Reverted(Some(change)) => {
                write!(f, "as of {change}, the branch reverts at least part of this change")
            }
            Self::Reverted(None) | Self::UnknownHead => {
                f.write_str("the branch's newest configuration cannot be compared with this run")
            }
            Self::Included(change) => write!(f, "{change} {}", describe(change.arrival)),
            Self::UnknownHistory => f.write_str(&Detail::UnknownHistory.to_path()),
        }
    }
}

const fn describe(arrival: Arrival) -> &'static str {
    match arrival {
        Arrival::Reviewed => "was merged",
        Arrival::ByBot => "was merged by a bot",
        Arrival::ChecksRunning => "has checks that are still running",
        Arrival::RequirementMissed => "was merged without a required review or check",
        Arrival::ReviewedForOtherTarget => "was reviewed for another target branch",
        Arrival::Canceled => "was canceled",
        Arrival::Pushed => "was pushed without a pull request",
    }
}

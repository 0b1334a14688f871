//! One reason why a workspace is paused.

use std::collections::BTreeSet;
use std::fmt;

use plangate_api::{StopKind, StopOrigin};
use plangate_base::ids::{Person, RunId};
use plangate_base::purpose::PullRequestId;
use plangate_base::time::Timestamp;
use serde::{Deserialize, Serialize};

/// What has happened to a change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum PauseKind {
    Rejected,
    Canceled,
    RolledBack,
    UrgentFix,
    ApplyFailed,
    ApplyInterrupted,
}

impl PauseKind {
    /// Stored topics contain this text, so it never changes.
    const fn topic_word(self) -> &'static str {
        match self {
            Self::Rejected => "rejected",
            Self::Canceled => "canceled",
            Self::RolledBack => "rolledback",
            Self::UrgentFix => "urgentfix",
            Self::ApplyFailed => "applyfailed",
            Self::ApplyInterrupted => "applyinterrupted",
        }
    }

    /// Whether a person has withdrawn a merge before its apply.
    pub(crate) const fn is_withdrawal(self) -> bool {
        matches!(self, Self::Rejected | Self::Canceled)
    }
}

/// An event that pauses a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PauseCause {
    /// Counts the causes of a workspace. A run remembers the highest number that it has shown.
    pub(super) number: u64,
    pub(crate) kind: PauseKind,
    /// The run that names the cause. For a merge without an apply it is the plan, if there is one.
    pub run: Option<RunId>,
    /// The pull request of the change.
    pub pull_request: Option<PullRequestId>,
    /// The name of the upstream workspace in which it happened.
    pub(super) upstream: Option<String>,
    /// What a team calls the change: `#42`, or `a change by ana`.
    pub(super) change: String,
    /// Who did it.
    pub by: String,
    pub(super) at: Timestamp,
    /// Who cannot dismiss the cause. `None` is somebody without a principal, who could be anybody.
    pub(crate) proposers: BTreeSet<Option<Person>>,
    /// Whether it also stands for older causes, for which the record had no room.
    pub(super) has_older: bool,
}

impl PauseCause {
    /// A person has canceled a merge in its pull request, or has rejected its plan.
    pub(crate) fn withdrawn_merge(
        id: &PullRequestId,
        (kind, by): (PauseKind, &str),
        run: Option<RunId>,
        proposers: BTreeSet<Option<Person>>,
        at: Timestamp,
    ) -> Self {
        Self {
            number: 0,
            kind,
            run,
            pull_request: Some(id.clone()),
            upstream: None,
            change: format!("#{}", id.number),
            by: by.to_owned(),
            at,
            proposers,
            has_older: false,
        }
    }

    /// What the API says about the event.
    pub(crate) fn origin(&self) -> StopOrigin {
        let kind = match self.kind {
            PauseKind::Rejected => StopKind::Rejected,
            PauseKind::Canceled => StopKind::Canceled,
            PauseKind::RolledBack => StopKind::RolledBack,
            PauseKind::UrgentFix | PauseKind::ApplyFailed | PauseKind::ApplyInterrupted => StopKind::Other,
        };
        let rejected_by = (kind == StopKind::Rejected).then(|| self.by.clone());
        StopOrigin { kind, rejected_by, upstream: Vec::new(), has_older: self.has_older }
    }

    /// Whether the merge with this number was canceled, here or upstream.
    pub(crate) fn cancels(&self, number: u64) -> bool {
        self.kind == PauseKind::Canceled && self.pull_request.as_ref().is_some_and(|id| id.number == number)
    }

    /// The run, if the cause is its rejection.
    pub fn rejected_run(&self) -> Option<&RunId> {
        if self.kind == PauseKind::Rejected { self.run.as_ref() } else { None }
    }

    /// Whether both tell of one event. A single `/plangate cancel` reaches a workspace as a command, by its run, and from upstream.
    pub(super) fn is_same_event(&self, other: &Self) -> bool {
        let is_same_merge =
            self.pull_request.as_ref().zip(other.pull_request.as_ref()).is_some_and(|(one, other)| one.is_same(other));
        self.run.is_some() && self.run == other.run
            || self.kind.is_withdrawal() && self.kind == other.kind && is_same_merge
    }

    /// What the causes share that get one message in Slack. The runs of a pull request end one by one.
    pub(super) fn topic(&self) -> String {
        let subject = match (&self.pull_request, &self.run) {
            (Some(id), _) if self.kind != PauseKind::RolledBack => id.to_string(),
            (_, run) => run.as_ref().map(ToString::to_string).unwrap_or_default(),
        };
        format!("paused/{}/{subject}/{}", self.kind.topic_word(), self.at.day()).to_ascii_lowercase()
    }
}

/// For example ``bob rolled back #42 in `staging` (2026-12-01)``.
impl fmt::Display for PauseCause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { change, by, .. } = self;
        match self.kind {
            PauseKind::Rejected => write!(f, "{by} rejected {change}"),
            PauseKind::Canceled => write!(f, "{by} canceled {change}"),
            PauseKind::RolledBack => write!(f, "{by} rolled back {change}"),
            PauseKind::UrgentFix => write!(f, "{by} made an urgent change"),
            PauseKind::ApplyFailed => write!(f, "the apply of {change} failed"),
            PauseKind::ApplyInterrupted => write!(f, "{by} interrupted the apply of {change}"),
        }?;
        if let Some(name) = &self.upstream {
            write!(f, " in `{name}`")?;
        }
        write!(f, " ({}{})", self.at.day(), if self.has_older { ", and older causes" } else { "" })
    }
}

#[cfg(test)]
mod tests {
    use super::PauseKind::*;

    #[test]
    fn the_words_in_topics_are_the_released_ones() {
        let words = [Rejected, Canceled, RolledBack, UrgentFix, ApplyFailed, ApplyInterrupted]
            .map(super::PauseKind::topic_word);
        assert_eq!(words.join(" "), "rejected canceled rolledback urgentfix applyfailed applyinterrupted");
    }
}

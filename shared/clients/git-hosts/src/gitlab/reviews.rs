//! Approvals and requests for changes. GitLab accepts approvals only from people with at least the role Developer.

use plangate_base::purpose::CommitId;
use serde::Deserialize;

use super::notes::Note;
use super::{GitLab, User};
use crate::error::CallError;
use crate::facts::{PullRequestFacts, Readiness, TargetChange};
use crate::http::Request;
use crate::moment::Moment;

#[derive(Deserialize)]
struct Approvals {
    approved_by: Vec<Approval>,
    /// Only editions with approval rules have it.
    approvals_left: Option<u64>,
}

#[derive(Deserialize)]
struct Approval {
    user: User,
    /// Older releases of GitLab do not tell it.
    approved_at: Option<Moment>,
}

/// What the merge request was after a push.
#[derive(Debug, Deserialize)]
struct Version {
    /// None if the branch had no commit yet.
    head_commit_sha: Option<CommitId>,
    created_at: Moment,
}

#[derive(Deserialize)]
struct Reviewer {
    user: User,
    state: String,
}

impl GitLab {
    /// Who has approved the newest commit, and whether approval rules ask for more. GitLab keeps approvals after a push, unless the project says otherwise.
    pub(super) async fn approvals(&self, pull_request: &PullRequestFacts) -> Result<Readiness, CallError> {
        let merge_request = format!("/merge_requests/{}", pull_request.number);
        let answer = self.call(Request::get(format!("{merge_request}/approvals"))).await?;
        let Approvals { mut approved_by, approvals_left } = answer.json()?;
        let mut found =
            Readiness { review_required: approvals_left.is_some_and(|left| left > 0), ..Readiness::default() };
        approved_by.retain(|approval| approval.user.id != pull_request.author.id);
        if approved_by.is_empty() {
            return Ok(found);
        }
        let versions: Vec<Version> = self.list(&format!("{merge_request}/versions")).await?;
        let notes = self.system_notes(pull_request.number).await?;
        for Approval { user, approved_at } in &mut approved_by {
            let own =
                notes.iter().filter(|note| note.author.id == user.id && note.body == "approved this merge request");
            *approved_at = approved_at.or(own.map(|note| note.created_at).max());
        }
        found.target_changes = notes.iter().filter_map(target_change).collect();
        approved_by.retain(|approval| approves(approval.approved_at, &versions, &pull_request.head));
        for Approval { user, approved_at } in approved_by {
            found.approved_at.extend(approved_at.map(|at| (user.id, at.timestamp())));
            found.approved_by.push(user.into());
        }
        Ok(found)
    }

    pub(super) async fn changes_requested(&self, pull_request: &PullRequestFacts) -> Result<bool, CallError> {
        let path = format!("/merge_requests/{}/reviewers", pull_request.number);
        let reviewers: Vec<Reviewer> = self.call(Request::get(path)).await?.json()?;
        let requests =
            |reviewer: &Reviewer| reviewer.state == "requested_changes" && reviewer.user.id != pull_request.author.id;
        Ok(reviewers.iter().any(requests))
    }
}

/// Only these two notes tell of a former target.
fn target_change(note: &Note) -> Option<TargetChange> {
    let text = note
        .body
        .strip_prefix("changed target branch from `")
        .or_else(|| note.body.strip_prefix("deleted the `").filter(|rest| rest.contains(" now targets the ")))?;
    // The name of a branch can have a backtick, but no space.
    let (from, _) = text.split_once("` ")?;
    Some(TargetChange { at: note.created_at.timestamp(), from: from.to_owned() })
}

/// Whether an approval at a time refers to this commit. Without the time, that is certain only if there was no push since the beginning.
fn approves(at: Option<Moment>, versions: &[Version], head: &CommitId) -> bool {
    let approved = match at {
        Some(at) => versions.iter().filter(|version| version.created_at <= at).max_by_key(|version| version.created_at),
        None if versions.len() == 1 => versions.first(),
        None => None,
    };
    approved.is_some_and(|version| version.head_commit_sha.as_ref() == Some(head))
}

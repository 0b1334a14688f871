//! A run can contain earlier merges, and a comment on one of those withdraws it. After a lost webhook, a rate limit or an outage, that
//! comment may be unread, so the apply has to look for it.

use std::collections::BTreeMap;

use plangate_control::StepContext;
use plangate_control::pull_requests::records::{find, want};
use plangate_control::workspaces::branch_facts::BranchFacts;
use plangate_git_hosts::GitHost;
use plangate_records::pull_request::PullRequestId;
use plangate_records::pull_request::command::{Command, Verb};
use plangate_records::run::Run;

use crate::inbox::{Inbox, from_comment, from_press};
use crate::survey::ReconcileError;

/// Whether each pull request has one. The runs of a wide merge contain the same ones.
#[derive(Default)]
pub(crate) struct UnreadWithdrawals(BTreeMap<u64, bool>);

impl UnreadWithdrawals {
    /// Whether `run` of the pull request `id` has to wait until another one was reconciled. That one is due then.
    pub(crate) async fn hold(
        &mut self,
        context: &StepContext<'_>,
        forge: &dyn GitHost,
        id: &PullRequestId,
        run: &Run,
    ) -> Result<bool, ReconcileError> {
        let included = BranchFacts::find(context.store, run).await?.unwrap_or_default().included;
        for number in included.iter().filter_map(|change| change.pull_request).filter(|number| *number != id.number) {
            let is_unread = match self.0.get(&number) {
                Some(known) => *known,
                None => has_unread(context, forge, &PullRequestId { number, ..id.clone() }).await?,
            };
            self.0.insert(number, is_unread);
            if is_unread {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

async fn has_unread(
    context: &StepContext<'_>,
    forge: &dyn GitHost,
    id: &PullRequestId,
) -> Result<bool, ReconcileError> {
    let record = find(context.store, id).await?;
    let Inbox { comments, presses, .. } = Inbox::read(context.store, forge, &record, false, context.now).await?;
    let written = comments?.into_iter().filter(|comment| comment.id > record.seen_comment).filter_map(from_comment);
    let pressed =
        presses.into_iter().filter(|press| !record.seen_presses.contains(&press.delivery)).filter_map(from_press);
    let cancels = written
        .chain(pressed)
        .any(|message| Command::parse(&message.line).is_ok_and(|command| command.verb == Verb::Cancel));

    // Nobody would ever read the comment of a pull request that is not followed.
    Ok(cancels && want(context.store, id, context.now).await?)
}

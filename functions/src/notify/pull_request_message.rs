//! The message about all runs of a pull request in one channel.

use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_control::Error;
use plangate_control::background::notices::{self, Topic};
use plangate_control::documents::{find_workspace, judged_limits};
use plangate_control::pull_requests::records;
use plangate_control::table::rows::RunRow;
use plangate_control::waiting::decision::waiting;
use plangate_overview::Waiting;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_slack::{CallError, Message, Subject};

use crate::notify::Notifier;
use crate::notify::messenger::Messenger;

/// A pull request with more workspaces gets no such message: each change of a run would read all the others.
const MOST_WORKSPACES: usize = 20;

impl<C> Notifier<'_, C> {
    /// Posts the message as soon as all runs have their plans, so that none joins it while somebody reads it, and updates it.
    ///
    /// # Errors
    /// As [`update_run_message`](Self::update_run_message).
    pub(crate) async fn update_pull_request_message<M: Messenger>(&self, run: &Run) -> Result<(), Error>
    where
        C: AsyncFn() -> Result<M, CallError>,
    {
        let Some(source) = run.pull_request().filter(|_| run.status >= Status::AwaitingApproval) else { return Ok(()) };
        let Some(channel) = self.channel_of(run).await? else { return Ok(()) };
        let ids: Vec<RunId> = records::find(self.store, &source.id).await?.runs.into_values().collect();
        if !(2..=MOST_WORKSPACES).contains(&ids.len()) {
            return Ok(());
        }
        let runs = self.applies_in(&channel, &ids).await?;
        let Some(newest) = runs.iter().map(|run| &run.id).max() else { return Ok(()) };
        let are_several = runs.iter().filter(|run| run.status == Status::AwaitingApproval).count() > 1;
        if runs.iter().any(|run| run.status < Status::AwaitingApproval)
            || !are_several && notices::find(self.store, Topic::Together(newest)).await?.is_none()
        {
            return Ok(());
        }
        let leased = notices::acquire(self.store, Topic::Together(newest), &channel, self.lease()).await?;
        // The runs are read again after the lease, so no other process shows older statuses later.
        let mut read = Vec::new();
        for run in self.applies_in(&channel, &ids).await? {
            let waits = Waiting { frozen: false, ..waiting(self.store, &run, self.now).await? };
            let projection = if run.status == Status::AwaitingApproval { self.projection(&run).await? } else { None };
            read.push((projection, judged_limits(self.store, &run).await, waits, run));
        }
        let subjects = read.iter().map(|(projection, limits, waits, run)| {
            (
                Subject {
                    run,
                    workspace: run.workspace_name(),
                    projection: projection.as_deref(),
                    limits: *limits,
                    next: &[],
                },
                *waits,
            )
        });
        let subjects: Vec<_> = subjects.collect();
        let message = Message::together(source.id.number, &subjects);
        if leased.notice.shown == Some(message.digest()) {
            return notices::release(self.store, leased, None, self.now).await;
        }
        self.show(leased, &message, Some(&Message::together_without_changes(source.id.number, &subjects))).await
    }

    async fn channel_of(&self, run: &Run) -> Result<Option<String>, Error> {
        Ok(find_workspace(self.store, &run.workspace).await?.and_then(|spec| Some(spec.slack?.channel)))
    }

    async fn applies_in(&self, channel: &str, ids: &[RunId]) -> Result<Vec<Run>, Error> {
        let mut runs = Vec::new();
        for id in ids {
            let run = RunRow::load(self.store, id).await?.run;
            if run.kind == Kind::Applicable && self.channel_of(&run).await?.as_deref() == Some(channel) {
                runs.push(run);
            }
        }
        runs.sort_by(|one, other| one.workspace_name().cmp(other.workspace_name()));
        Ok(runs)
    }
}

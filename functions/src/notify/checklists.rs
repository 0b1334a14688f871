//! Follows the checklists of pull requests. They change with reviews and checks, of which no run knows.

use std::collections::BTreeMap;

use plangate_base::purpose::PullRequestId;
use plangate_control::Error;
use plangate_control::documents::{each_of_workspaces, workspace_spec};
use plangate_control::pull_requests::checklists::Checklists;
use plangate_control::pull_requests::records;
use plangate_control::table::rows::RunRow;
use plangate_slack::CallError;

use crate::notify::Notifier;
use crate::notify::messenger::Messenger;

impl<C> Notifier<'_, C> {
    /// Brings the card of the pull request up to date in each of its channels.
    pub(crate) async fn follow_checklists<M: Messenger>(&self, id: &PullRequestId) -> Result<(), Error>
    where
        C: AsyncFn() -> Result<M, CallError>,
    {
        let mut runs = records::find(self.store, id).await?.runs;
        let checklists = Checklists::load(self.store, id).await?;
        let may_post = self.has_failure_links && checklists.names_log();
        runs.extend(checklists.runs().map(|(run, workspace)| (workspace.clone(), run.clone())));

        let mut by_channel = BTreeMap::new();
        for document in
            each_of_workspaces(self.store, &Vec::from_iter(runs.keys().cloned())).await?.into_iter().flatten()
        {
            let run = document.id.parse().ok().and_then(|workspace| runs.get(&workspace));
            let slack = workspace_spec(document.spec).ok().and_then(|spec| spec.slack);
            by_channel.extend(slack.map(|slack| slack.channel).zip(run));
        }
        for (channel, run) in by_channel {
            if let Some(RunRow { run, .. }) = RunRow::find(self.store, run).await? {
                Box::pin(self.update_card(id, &channel, &run, may_post)).await?;
            }
        }
        Ok(())
    }
}

//! The buttons Review and See why, which send a link.

use plangate_control::access::Caller;
use plangate_control::background::run_batches;
use plangate_control::slack_links::{self, LinkKind, OPEN_MINUTES};
use plangate_control::table::metered::emit;
use plangate_control::table::rows::RunRow;
use plangate_control::{Error, StepContext};
use plangate_records::audit::measure::Measurement;
use plangate_slack::{Message, Pressed, Target, is_outside_channel};

use crate::secret::Secret;
use crate::slack::interactions::Interactions;
use crate::slack::replies;

impl Interactions<'_> {
    /// Sends the person a link to the runs behind the button. Returns the reply if there is none.
    pub(super) async fn send_link(
        &self,
        caller: &Caller,
        pressed: &Pressed,
        kind: LinkKind,
    ) -> Result<Option<String>, Error> {
        let StepContext { store, now, .. } = self.context;
        let console = if kind == LinkKind::Review || self.has_failure_links { self.review_console } else { None };
        let Some(console) = console else { return Ok(Some(replies::links_are_off(kind).to_owned())) };
        // Reading the runs and calling Slack can take longer than Slack waits.
        if let Some(deferral) = self.deferral {
            let deferred =
                deferral.defer().await.inspect_err(|error| tracing::error!(%error, "the press was not passed on"));
            return Ok(deferred.err().map(|_| replies::UNAVAILABLE.to_owned()));
        }

        let (runs, workspaces): (Vec<_>, Vec<_>) = match &pressed.about.target {
            Target::Run(run) => {
                let row = RunRow::find(store, run).await?;
                row.into_iter().map(|row| (run.clone(), row.run.workspace_name().to_owned())).unzip()
            }
            Target::Batch => match run_batches::find(store, &pressed.about.shown).await? {
                Some(batch) => batch.runs.into_iter().map(|run| (run.id, run.workspace)).unzip(),
                None => return Ok(Some(replies::UNKNOWN_BATCH.to_owned())),
            },
            Target::Change(_) | Target::Link => Default::default(),
        };
        let link = Secret::random()?;
        match slack_links::create(store, caller, &runs, kind, &link.digest(), now).await {
            Ok(()) => {}
            Err(Error::Refused(refusal)) => {
                emit(&Measurement::refusal(refusal.reason.code()));
                self.audit_refusal(caller.identity(), &format!("review:{}", pressed.about.target), refusal.reason)
                    .await;
                return Ok(Some(replies::no_link(kind, &refusal)));
            }
            Err(error) => return Err(error),
        }

        // Every function can read the table, so this reply does not pass through it.
        let url = console.link(kind, &link.reveal());
        let message = match kind {
            LinkKind::Review => Message::review_link(&url, link.digest(), &workspaces, OPEN_MINUTES),
            LinkKind::Failure => Message::failure_link(&url, &workspaces, OPEN_MINUTES),
        };
        let sent = self.web_api.post_privately(&pressed.channel, &pressed.sender.user, &message).await;
        tracing::info!(on = %pressed.about.target, person = %caller.person(), ?kind, sent = sent.is_ok(), "review link");
        // A direct message would keep the link, so it only says what to do.
        let reply = |error| if is_outside_channel(&error) { replies::JOIN_CHANNEL } else { replies::LINK_NOT_SENT };
        Ok(sent.err().map(reply).map(str::to_owned))
    }
}

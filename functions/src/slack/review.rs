//! The buttons Review and See why: sending their links, and making the decisions that come back from the console.

use futures_util::future::join_all;
use plangate_api::ErrorCode;
use plangate_base::digest::Digest;
use plangate_control::access::{Caller, not_permitted};
use plangate_control::background::run_batches;
use plangate_control::slack_links::{self, LinkKind, LinkState, OPEN_MINUTES, ReviewSession};
use plangate_control::table::metered::emit;
use plangate_control::table::rows::RunRow;
use plangate_control::{Error, Refusal, StepContext};
use plangate_records::audit::measure::Measurement;
use plangate_records::run::batch::MAX_BATCH_RUNS;
use plangate_slack::{About, Message, Pressed, Target, is_outside_channel};

use crate::review_decisions::{ReviewDecision, ShownRun};
use crate::secret::Secret;
use crate::slack::batches::MAX_CONCURRENT_DECISIONS;
use crate::slack::interactions::{Interactions, Vote};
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
        let console = self.review_console.filter(|_| kind == LinkKind::Review || self.has_failure_links);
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
            Target::Change(_) => Default::default(),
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
            LinkKind::Review => Message::review_link(&url, &workspaces, OPEN_MINUTES),
            LinkKind::Failure => Message::failure_link(&url, &workspaces, OPEN_MINUTES),
        };
        let sent = self.web_api.post_privately(&pressed.channel, &pressed.sender.user, &message).await;
        tracing::info!(on = %pressed.about.target, person = %caller.person(), ?kind, sent = sent.is_ok(), "review link");
        // A direct message would keep the link, so it only says what to do.
        let reply = |error| if is_outside_channel(&error) { replies::JOIN_CHANNEL } else { replies::LINK_NOT_SENT };
        Ok(sent.err().map(reply).map(str::to_owned))
    }

    /// Decides on each run for the person behind a link. Only the two secrets are believed, and nothing that the console has checked.
    pub(crate) async fn decide_review(&self, decision: &ReviewDecision) -> Result<Vec<Option<Refusal>>, Error> {
        let runs = decision.runs.get(..MAX_BATCH_RUNS).unwrap_or(&decision.runs);
        let Some(session) = self.session_of(decision).await? else {
            tracing::warn!("a decision came without an open review link");
            return Ok(vec![Some(not_permitted()); runs.len()]);
        };

        let vote =
            decision.rejection.as_deref().map_or(Vote::Approve(decision.approval_reason.as_deref()), Vote::Reject);
        let mut refusals = Vec::new();
        for runs in runs.chunks(MAX_CONCURRENT_DECISIONS) {
            let decisions = runs.iter().map(|run| self.decide_shown_run(&session, run, vote));
            refusals.extend(join_all(decisions).await);
        }
        Ok(refusals)
    }

    async fn session_of(&self, decision: &ReviewDecision) -> Result<Option<Box<ReviewSession>>, Error> {
        let secrets = Secret::parse(&decision.link).zip(Secret::parse(&decision.session));
        let Some((link, session)) = secrets.filter(|_| self.review_console.is_some()) else { return Ok(None) };
        match slack_links::state(
            self.context.store,
            LinkKind::Review,
            &link.digest(),
            &session.digest(),
            self.context.now,
        )
        .await?
        {
            LinkState::Open(session) => Ok(Some(session)),
            LinkState::Unopened | LinkState::Taken | LinkState::Invalid => Ok(None),
        }
    }

    async fn decide_shown_run(&self, session: &ReviewSession, run: &ShownRun, vote: Vote<'_>) -> Option<Refusal> {
        let caller = &session.caller;
        if !session.runs.contains(&run.id) {
            self.audit_refusal(caller.identity(), &format!("decide:{}", run.id), ErrorCode::NotPermitted).await;
            return Some(not_permitted());
        }

        let about = About { target: Target::Run(run.id.clone()), shown: run.shown };
        let action =
            Digest::of(format!("review {} {} {about} {}", caller.identity(), run.form, vote.to_key()).as_bytes());
        Box::pin(self.try_decision(caller, &action, &about, vote)).await.unwrap_or_else(|error| {
            tracing::error!(run = %run.id, %error, "a run of a review was not decided");
            Some(Refusal::new(ErrorCode::Unavailable, "plangate did not respond in time. Open the run again"))
        })
    }
}

//! Decides the runs behind a button of a pull request's message.
//!
//! Slack waits three seconds, which is too short for 100 runs. So the function passes Slack's request on to a second invocation of
//! itself. That one checks the signature and the person again, and has no other source of trust.
//! A stream or a queue would give another IAM role the power to approve.

use std::collections::BTreeMap;

use async_trait::async_trait;
use futures_util::future::join_all;
use plangate_api::ErrorCode;
use plangate_base::digest::Digest;
use plangate_base::display::{count, inert, truncate};
use plangate_control::Error;
use plangate_control::access::Caller;
use plangate_control::actions::callbacks::{PrivateReply, store_reply};
use plangate_control::background::run_batches;
use plangate_control::ports::workflow::WorkflowError;
use plangate_records::run::approval_digest::approval_digest;
use plangate_slack::{About, Signed, Target};
use serde_json::json;

use crate::aws::OwnFunction;
use crate::slack::interactions::{BatchAction, Deferral, Interactions, Vote};
use crate::slack::replies;

const MAX_CONCURRENT_DECISIONS: usize = 10;
/// Slack allows 3,000 characters in a reply.
const MAX_REPLY_BYTES: usize = 2_800;
const NAMES_PER_LINE: usize = 10;

/// The names of workspaces, by the reply about their runs.
type Replies = BTreeMap<String, Vec<String>>;

/// What a person is told about one run of a batch.
enum RunReply {
    /// The approval counts, and has not decided the run yet.
    Recorded(String),
    Refused(String),
}

/// A run of a batch or of a dialog, as it was shown.
pub(super) struct NamedRun {
    pub(super) workspace: String,
    pub(super) about: About,
}

/// A request of Slack, and the function that will get it again.
pub(crate) struct SecondInvocation<'a> {
    pub(crate) function: OwnFunction,
    pub(crate) request: Signed<'a>,
    pub(crate) request_id: &'a str,
}

#[async_trait]
impl Deferral for SecondInvocation<'_> {
    async fn defer(&self) -> Result<(), WorkflowError> {
        let Signed { timestamp, signature, body } = &self.request;
        // With the same id, the request is not taken for a replay.
        let event = json!({
            "deferred": true,
            "headers": { "x-slack-request-timestamp": timestamp, "x-slack-signature": signature },
            "requestContext": { "requestId": self.request_id },
            "body": String::from_utf8_lossy(body),
        });
        self.function.invoke(event.to_string().into_bytes()).await
    }
}

impl Interactions<'_> {
    /// Acts on each run of a batch, and tells `user` of those that were not decided. Returns a reply if nothing was done.
    pub(super) async fn act_on_batch(
        &self,
        caller: &Caller,
        user: &str,
        press: &Digest,
        batch: &Digest,
        action: BatchAction<'_>,
    ) -> Result<Option<String>, Error> {
        let Some(batch) = run_batches::find(self.context.store, batch).await? else {
            return Ok(Some(replies::UNKNOWN_BATCH.to_owned()));
        };
        if let Some(deferral) = self.deferral {
            let deferred =
                deferral.defer().await.inspect_err(|error| tracing::error!(%error, "the batch was not passed on"));
            return Ok(deferred.err().map(|_| replies::UNAVAILABLE.to_owned()));
        }

        let runs = batch.runs.into_iter().map(|run| NamedRun {
            about: About { target: Target::Run(run.id), shown: approval_digest(run.projection, run.findings) },
            workspace: run.workspace,
        });
        let texts = self.act_on_runs(caller, press, &runs.collect::<Vec<_>>(), action).await;
        self.tell(&batch.channel, user, press, texts).await?;
        Ok(None)
    }

    /// Acts on each run. Returns the replies about those that were not decided.
    pub(super) async fn act_on_runs(
        &self,
        caller: &Caller,
        press: &Digest,
        all: &[NamedRun],
        action: BatchAction<'_>,
    ) -> Vec<String> {
        // A renewal also renews the runs that come after it.
        let at_once = if action == BatchAction::Renew { 1 } else { MAX_CONCURRENT_DECISIONS };
        let (mut recorded, mut refused) = (Replies::new(), Replies::new());
        for runs in all.chunks(at_once) {
            let results = join_all(runs.iter().map(|run| self.act_on_run(caller, press, &run.about, action))).await;
            for (run, result) in runs.iter().zip(results) {
                let reply = result.unwrap_or_else(|error| {
                    tracing::error!(run = %run.about.target, %error, "a run of a batch was not decided");
                    Some(RunReply::Refused(replies::UNAVAILABLE.to_owned()))
                });
                let names = match reply {
                    Some(RunReply::Recorded(text)) => recorded.entry(text),
                    Some(RunReply::Refused(text)) => refused.entry(text),
                    None => continue,
                };
                names.or_default().push(truncate(&inert(&run.workspace), 100));
            }
        }
        report(action, all.len(), &recorded, &refused)
    }

    /// Sends `user` the private replies to a press.
    pub(super) async fn tell(
        &self,
        channel: &str,
        user: &str,
        press: &Digest,
        texts: Vec<String>,
    ) -> Result<(), Error> {
        for (index, text) in texts.into_iter().enumerate() {
            let reply = PrivateReply { run: None, channel: channel.to_owned(), user: user.to_owned(), text };
            let name = Digest::of(format!("{press} {index}").as_bytes());
            store_reply(self.context.store, &name, &reply, self.context.now).await?;
        }
        Ok(())
    }

    async fn act_on_run(
        &self,
        caller: &Caller,
        press: &Digest,
        about: &About,
        action: BatchAction<'_>,
    ) -> Result<Option<RunReply>, Error> {
        let press = Digest::of(format!("{press} {about}").as_bytes());

        let BatchAction::Decide(vote) = action else {
            return Ok(self.renew(caller, &about.target).await?.map(RunReply::Refused));
        };
        let refusal = Box::pin(self.try_decision(caller, &press, about, vote)).await?;
        Ok(refusal.map(|refusal| match refusal.reason {
            ErrorCode::ApprovalsMissing => RunReply::Recorded(refusal.message),
            _ => RunReply::Refused(refusal.message),
        }))
    }
}

/// Names every run that was not decided with its reason, in as many replies as that takes.
fn report(action: BatchAction<'_>, total: usize, recorded: &Replies, refused: &Replies) -> Vec<String> {
    if recorded.is_empty() && refused.is_empty() {
        return Vec::new();
    }
    let verb = match action {
        BatchAction::Decide(Vote::Approve(_)) => "Approved",
        BatchAction::Decide(Vote::Reject(_)) => "Rejected",
        BatchAction::Renew => "Renewed",
    };
    let done = total - refused.values().map(Vec::len).sum::<usize>();

    let mut replies = vec![format!("{verb} {done} of {}.", count(total as u64, "run"))];
    let heading = (!refused.is_empty()).then(|| "The others:".to_owned());
    for line in lines(recorded).chain(heading).chain(lines(refused)) {
        match replies.last_mut().filter(|reply| reply.len() + line.len() < MAX_REPLY_BYTES) {
            Some(reply) => reply.extend(["\n", &line]),
            None => replies.push(line),
        }
    }
    replies
}

fn lines(replies: &Replies) -> impl Iterator<Item = String> {
    replies.iter().flat_map(|(text, names)| {
        names.chunks(NAMES_PER_LINE).map(move |names| format!("{}: {text}", names.join(", ")))
    })
}

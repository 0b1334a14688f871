//! Answering an interaction in Slack: a pressed button, or the submitted reason of a decision.

use async_trait::async_trait;
use plangate_api::{DecisionRequest, ErrorCode};
use plangate_base::digest::Digest;
use plangate_control::access::{Caller, identify_slack, not_permitted};
use plangate_control::actions::callbacks::{ActionResult, PrivateReply, decide_once, is_first_delivery, store_reply};
use plangate_control::console_urls::ConsoleUrls;
use plangate_control::ports::workflow::WorkflowError;
use plangate_control::refused_callers::{RefusedCallers, RefusedRequest};
use plangate_control::settings::pending_changes;
use plangate_control::slack_links::{LinkKind, reviews};
use plangate_control::table::metered::emit;
use plangate_control::table::rows::RunRow;
use plangate_control::{Error, Refusal, StepContext, renewals};
use plangate_records::audit::measure::{Doubt, Measurement};
use plangate_records::run::Choice;
use plangate_records::settings::grant::Action;
use plangate_slack::interaction::REASON;
use plangate_slack::signature::REMEMBERED_SECONDS;
use plangate_slack::{About, Button, Interaction, Pressed, Sender, Submitted, Target, Verified, modal};

use crate::events::api_gateway::HttpAnswer;
use crate::slack::changes::Changes;
use crate::slack::replies;
use crate::slack::web_api::WebApi;

/// Has the present request handled again, without Slack's time limit.
#[async_trait]
pub(crate) trait Deferral: Send + Sync {
    async fn defer(&self) -> Result<(), WorkflowError>;
}

/// An approval or a rejection, with the person's reason.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Vote<'a> {
    Approve(Option<&'a str>),
    Reject(&'a str),
}

/// What a person does with each run of a batch.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum BatchAction<'a> {
    Decide(Vote<'a>),
    Renew,
}

/// What an interaction is answered with.
pub(crate) struct Interactions<'a> {
    pub(crate) context: StepContext<'a>,
    pub(crate) web_api: &'a dyn WebApi,
    /// The console, if the installation has review links.
    pub(crate) review_console: Option<ConsoleUrls<'a>>,
    /// Whether it also has links to failures.
    pub(crate) has_failure_links: bool,
    pub(crate) changes: Changes<'a>,
    pub(crate) refused_callers: &'a RefusedCallers,
    /// `None` if the request was deferred already.
    pub(crate) deferral: Option<&'a dyn Deferral>,
}

impl Interactions<'_> {
    /// Executes a verified request, if it arrives for the first time.
    pub(crate) async fn answer(&self, message: &Verified<'_>, request: &str) -> HttpAnswer {
        let StepContext { store, now, .. } = self.context;
        match is_first_delivery(store, message.mac(), request, REMEMBERED_SECONDS, now).await {
            Ok(true) => {}
            Ok(false) => {
                tracing::warn!("repeated request refused");
                emit(&Measurement::doubt(Doubt::Replayed));
                return HttpAnswer::status(409);
            }
            Err(error) => {
                tracing::error!(%error, "the replay check failed");
                return HttpAnswer::status(503);
            }
        }
        let (answer, which) = match Interaction::parse(message) {
            Ok(Interaction::Pressed(pressed)) => (self.pressed(&pressed).await, "button"),
            Ok(Interaction::Submitted(submitted)) => (self.submitted(&submitted).await, "form"),
            Err(error) => {
                tracing::warn!(%error, "the interaction is invalid");
                emit(&Measurement::doubt(Doubt::Malformed));
                return HttpAnswer::status(400);
            }
        };
        answer.unwrap_or_else(|error| {
            tracing::error!(%error, which, "the interaction failed");
            HttpAnswer::status(503)
        })
    }

    async fn pressed(&self, pressed: &Pressed) -> Result<HttpAnswer, Error> {
        let about = &pressed.about;
        // The installer waits for this line.
        tracing::info!(on = %about.target, button = ?pressed.button, "a button was pressed");
        let reply = match (self.identify(&pressed.sender).await?, pressed.button) {
            (None, _) => Some(replies::unknown(&pressed.sender)),
            (Some(caller), Button::OpenLink) => {
                reviews::record_press(self.context.store, &caller, &about.shown, self.context.now).await?;
                None
            }
            (Some(caller), Button::Approve) if about.target == Target::Link => {
                Box::pin(self.open_dialog(&caller, pressed, Choice::Approve)).await
            }
            (Some(caller), Button::Reject) if about.target == Target::Link => {
                Box::pin(self.open_dialog(&caller, pressed, Choice::Reject)).await
            }
            (Some(caller), Button::Approve) if pressed.confirmation.is_some() => {
                self.ask_for_reason(&caller, pressed).await?
            }
            (Some(caller), button @ (Button::Approve | Button::Renew)) if about.target == Target::Batch => {
                let action = if button == Button::Approve {
                    BatchAction::Decide(Vote::Approve(None))
                } else {
                    BatchAction::Renew
                };
                self.act_on_batch(&caller, &pressed.sender.user, &pressed.action, &about.shown, action).await?
            }
            (Some(caller), Button::Approve) => {
                self.decide(&caller, &pressed.action, about, Vote::Approve(None)).await?
            }
            (Some(caller), Button::Reject) => self.ask_for_reason(&caller, pressed).await?,
            (Some(caller), Button::Review) => Box::pin(self.send_link(&caller, pressed, LinkKind::Review)).await?,
            (Some(caller), Button::SeeWhy) => Box::pin(self.send_link(&caller, pressed, LinkKind::Failure)).await?,
            (Some(caller), Button::Renew) => self.renew(&caller, &about.target).await?,
        };
        if let Some(text) = reply {
            let run = match &about.target {
                Target::Run(run) => Some(run.clone()),
                Target::Change(_) | Target::Batch | Target::Link => None,
            };
            let (channel, user) = (pressed.channel.clone(), pressed.sender.user.clone());
            let reply = PrivateReply { run, channel, user, text };
            store_reply(self.context.store, &pressed.action, &reply, self.context.now).await?;
        }
        Ok(HttpAnswer::status(200))
    }

    /// Renews a run. Returns the reply to the person if that was refused.
    pub(super) async fn renew(&self, caller: &Caller, target: &Target) -> Result<Option<String>, Error> {
        let Target::Run(run) = target else { return Ok(Some(replies::not_renewed(&not_permitted()))) };
        match Box::pin(renewals::renew(&self.context, caller, run)).await {
            Ok(_) => Ok(None),
            Err(Error::Refused(refusal)) => {
                emit(&Measurement::refusal(refusal.reason.code()));
                self.audit_refusal(caller.identity(), &format!("renew:{target}"), refusal.reason).await;
                Ok(Some(replies::not_renewed(&refusal)))
            }
            Err(error) => Err(error),
        }
    }

    async fn submitted(&self, submitted: &Submitted) -> Result<HttpAnswer, Error> {
        let Submitted { sender, about, choice, reason, selection, action } = submitted;
        let vote = match choice {
            Choice::Approve => Vote::Approve(Some(reason.trim()).filter(|reason| !reason.is_empty())),
            Choice::Reject => Vote::Reject(reason),
        };
        let reply = match (self.identify(sender).await?, selection) {
            (None, _) => Some(replies::unknown(sender)),
            (Some(caller), Some(selection)) => {
                return Box::pin(self.submit_dialog(&caller, submitted, selection, vote)).await;
            }
            (Some(caller), None) if about.target == Target::Batch => {
                self.act_on_batch(&caller, &sender.user, action, &about.shown, BatchAction::Decide(vote)).await?
            }
            (Some(caller), None) => match self.try_decision(&caller, action, about, vote).await {
                // An approval that waits for others is no error, and the card shows it.
                Ok(refusal) => refusal.filter(|one| one.reason != ErrorCode::ApprovalsMissing).map(|one| one.message),
                Err(error) => {
                    tracing::error!(on = %about.target, %error, "the decision failed");
                    Some(replies::UNAVAILABLE.to_owned())
                }
            },
        };
        // Without a text, Slack closes the modal.
        Ok(reply.map_or_else(|| HttpAnswer::status(200), |text| HttpAnswer::modal(&modal::refused(REASON, &text))))
    }

    /// Records an unauthorized request as the API does. Other refused decisions are in the chain of their run.
    pub(super) async fn audit_refusal(&self, identity: &str, asked: &str, reason: ErrorCode) {
        if reason == ErrorCode::NotPermitted {
            let request = RefusedRequest { function: "slack", identity: Some(identity), asked, reason: reason.code() };
            self.refused_callers.record(self.context.store, &request, self.context.now).await;
        }
    }

    /// The caller, if the Slack user has a principal.
    async fn identify(&self, sender: &Sender) -> Result<Option<Caller>, Error> {
        match identify_slack(self.context.store, &sender.team, &sender.user, self.context.now).await {
            Ok(caller) => Ok(Some(caller)),
            Err(Error::Refused(_)) => {
                tracing::warn!(team = sender.team, user = sender.user, "the Slack user has no principal");
                emit(&Measurement::doubt(Doubt::Stranger));
                self.audit_refusal(&format!("slack:{}/{}", sender.team, sender.user), "slack", ErrorCode::NotPermitted)
                    .await;
                Ok(None)
            }
            Err(error) => Err(error),
        }
    }

    /// Approves or rejects. Returns the reply to the person if the decision was refused.
    pub(super) async fn decide(
        &self,
        caller: &Caller,
        action: &Digest,
        about: &About,
        vote: Vote<'_>,
    ) -> Result<Option<String>, Error> {
        Ok(self.try_decision(caller, action, about, vote).await?.map(|refusal| refusal.message))
    }

    /// As [`Self::decide`], with the reason of a refusal.
    pub(super) async fn try_decision(
        &self,
        caller: &Caller,
        action: &Digest,
        about: &About,
        vote: Vote<'_>,
    ) -> Result<Option<Refusal>, Error> {
        let (person, target) = (caller.person(), &about.target);
        let (decision, reason) = match vote {
            Vote::Approve(reason) => (Choice::Approve, reason),
            Vote::Reject(reason) => (Choice::Reject, Some(reason)),
        };
        let rejection = if decision == Choice::Reject { reason } else { None };
        let refusal = match target {
            Target::Run(run) => {
                let reason = reason.map(str::to_owned);
                let request = DecisionRequest { decision, projection: about.shown, reason, signed: None };
                match decide_once(&self.context, caller, action, run, &request).await? {
                    ActionResult::Decided { .. } => None,
                    ActionResult::Refused(refusal) => Some(refusal),
                }
            }
            Target::Change(change) => {
                self.changes.decide(&self.context, caller, change, about.shown, rejection).await?
            }
            Target::Batch | Target::Link => Some(not_permitted()),
        };
        let Some(refusal) = refusal else {
            tracing::info!(on = %target, approved = rejection.is_none(), %person, "decided");
            return Ok(None);
        };
        tracing::info!(on = %target, reason = %refusal.reason, %person, "refused");
        emit(&Measurement::refusal(refusal.reason.code()));
        self.audit_refusal(caller.identity(), &format!("decide:{target}"), refusal.reason).await;
        let message = replies::refused(self.context.store, caller, target, &refusal).await?;
        Ok(Some(Refusal { message, ..refusal }))
    }

    /// Opens the modal for the reason of a decision. Returns the reply to the person if it was not opened.
    async fn ask_for_reason(&self, caller: &Caller, pressed: &Pressed) -> Result<Option<String>, Error> {
        let (store, target) = (self.context.store, &pressed.about.target);
        let may_decide = match target {
            Target::Run(run) => {
                let row = RunRow::find(store, run).await?;
                row.is_some_and(|row| caller.may(Action::Approve, Some(&row.run.workspace)))
            }
            Target::Change(change) => match pending_changes::read(&self.context, caller, change).await {
                Ok(_) => true,
                Err(Error::Refused(_)) => false,
                Err(error) => return Err(error),
            },
            // The form reveals nothing, and each run is checked when it is submitted.
            Target::Batch => true,
            Target::Link => false,
        };
        if !may_decide {
            self.audit_refusal(caller.identity(), &format!("decide:{target}"), ErrorCode::NotPermitted).await;
            return Ok(Some(replies::refused(store, caller, target, &not_permitted()).await?));
        }
        let view = match &pressed.confirmation {
            Some(confirmation) => modal::approval(&pressed.about, confirmation),
            None => modal::reason(&pressed.about),
        };
        match self.web_api.open(&pressed.trigger, view).await {
            Ok(()) => Ok(None),
            Err(error) => {
                tracing::warn!(on = %target, %error, "the modal was not opened");
                Ok(Some(replies::NO_MODAL.to_owned()))
            }
        }
    }
}

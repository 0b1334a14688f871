//! The dialogs behind the buttons that come with a review link. Slack's signature on their submission is the decision.
//!
//! A dialog opens empty, because a trigger lasts three seconds, and a second invocation fills it. A submission is checked while Slack
//! waits, so that a refusal keeps what was typed, and a second invocation decides.

use plangate_base::display::{capital, inert, list_some};
use plangate_base::time::Timestamp;
use plangate_control::access::Caller;
use plangate_control::actions::decide::why_closed;
use plangate_control::slack_links::reviews::{self, Opening, Review, ReviewedRun};
use plangate_control::{Error, StepContext};
use plangate_records::run::approval_rights::{ApprovalRights, Approver};
use plangate_records::run::{Choice, Run};
use plangate_slack::interaction::{CRITICAL, REASON, WORKSPACES};
use plangate_slack::review_dialog::{Dialog, Offer, OfferedRun, split_by_room};
use plangate_slack::{About, Pressed, Selection, Submitted, Target, modal};

use crate::events::api_gateway::HttpAnswer;
use crate::slack::batches::NamedRun;
use crate::slack::interactions::{BatchAction, Interactions, Vote};
use crate::slack::replies;

const MAX_NAMED_WORKSPACES: usize = 10;

const LOADING: &str = "Loading…";
const TRY_AGAIN: &str = "plangate did not respond in time. Try again.";
const EXPIRED: &str = "This link has expired, or you have lost the permission for it. Press Review on the card again.";
const NOT_OPENED: &str = "Read the plan first: go back, press Read the plan, and then Open the plan in the browser.";
const VOID: &str = "This link was not opened with your button Read the plan in time, or its session was ended. Press Review on the \
                    card again.";
const NOT_SHOWN: &str = "Your link has not shown this plan. Open it there by its name. If it is too large for a page, approve it \
                         with the CLI: `plangate approve`.";
const CHANGED: &str =
    "The findings have changed since you read them. Reload the plan in the browser, and press Approve again.";
const NO_ROOM: &str = "The critical findings do not fit into this dialog. Approve the other workspaces first, or use the CLI: \
                       `plangate approve`.";
const TOO_MANY: &str = "There are too many critical findings for a dialog. Approve with the CLI: `plangate approve`.";
const SIGNED: &str = "An approval must be signed with the CLI: `plangate approve`.";
const APPROVED: &str = "You have approved this plan.";

/// Why a submission decides nothing, and the input beside which the dialog says so.
struct Objection {
    block: &'static str,
    text: String,
}

impl Objection {
    fn new(block: &'static str, text: impl Into<String>) -> Self {
        Self { block, text: text.into() }
    }
}

impl Interactions<'_> {
    /// Opens the dialog, or fills it in the second invocation. Returns the reply to the person if it was not opened.
    pub(super) async fn open_dialog(&self, caller: &Caller, pressed: &Pressed, choice: Choice) -> Option<String> {
        let StepContext { store, now, .. } = self.context;
        let dialog = Dialog::new(pressed, choice);
        let view = if let Some(deferral) = self.deferral {
            if let Err(error) = self.web_api.open(&pressed.trigger, dialog.notice(LOADING)).await {
                tracing::warn!(%error, "the dialog was not opened");
                return Some(replies::NO_MODAL.to_owned());
            }
            let Err(error) = deferral.defer().await else { return None };
            tracing::error!(%error, "the press was not passed on");
            dialog.notice(TRY_AGAIN)
        } else {
            match reviews::find(store, caller, &pressed.about.shown, now).await {
                Ok(review) => match self.usable(review, choice) {
                    Ok(review) => dialog.form(&offer(&review, caller, choice, now)),
                    Err(text) => dialog.notice(text),
                },
                Err(error) => {
                    tracing::error!(%error, "the review was not read");
                    dialog.notice(TRY_AGAIN)
                }
            }
        };

        let error = self.web_api.fill(view).await.err()?;
        tracing::warn!(%error, "the dialog was not filled");
        // The person has closed it.
        (error.code() != "not_found").then(|| replies::NO_MODAL.to_owned())
    }

    /// Checks a submission, and in the second invocation decides on its runs.
    pub(super) async fn submit_dialog(
        &self,
        caller: &Caller,
        submitted: &Submitted,
        selection: &Selection,
        vote: Vote<'_>,
    ) -> Result<HttpAnswer, Error> {
        let StepContext { store, now, .. } = self.context;
        let review = reviews::find(store, caller, &submitted.about.shown, now).await?;
        let review = self.usable(review, submitted.choice).map_err(|text| Objection::new(WORKSPACES, text));
        let chosen = review.and_then(|review| self.chosen(&review, caller, submitted, selection));

        if let Some(deferral) = self.deferral {
            let Objection { block, text } = match chosen {
                Err(objection) => objection,
                Ok(_) => {
                    // Without a body, Slack closes the dialog.
                    let Err(error) = deferral.defer().await else { return Ok(HttpAnswer::status(200)) };
                    tracing::error!(%error, "the submission was not passed on");
                    Objection::new(REASON, TRY_AGAIN)
                }
            };
            return Ok(HttpAnswer::modal(&modal::refused(block, &text.replace('`', ""))));
        }

        let texts = match chosen {
            Ok(runs) => {
                let texts = self.act_on_runs(caller, &submitted.action, &runs, BatchAction::Decide(vote)).await;
                if texts.is_empty() { vec![confirmation(submitted.choice, &runs)] } else { texts }
            }
            Err(objection) => vec![format!("Nothing was decided. {}", objection.text)],
        };
        self.tell(&selection.channel, &submitted.sender.user, &submitted.action, texts).await?;
        Ok(HttpAnswer::status(200))
    }

    /// The review, or why nothing can be decided with it. A rejection needs no reading, as on the card.
    fn usable(&self, review: Option<Review>, choice: Choice) -> Result<Review, &'static str> {
        let (Some(review), Some(_)) = (review, self.review_console) else { return Err(EXPIRED) };
        match (choice, review.opening) {
            (Choice::Reject, _) | (Choice::Approve, Opening::ByItsButton) => Ok(review),
            (Choice::Approve, Opening::Pending) => Err(NOT_OPENED),
            (Choice::Approve, Opening::Void) => Err(VOID),
        }
    }

    /// The runs to decide on. The options of a submission are compared with the records, and never believed.
    fn chosen(
        &self,
        review: &Review,
        caller: &Caller,
        submitted: &Submitted,
        selection: &Selection,
    ) -> Result<Vec<NamedRun>, Objection> {
        let choice = submitted.choice;
        if selection.runs.is_empty() {
            return Err(Objection::new(WORKSPACES, "Choose at least one workspace."));
        }
        if choice == Choice::Reject && submitted.reason.trim().is_empty() {
            return Err(Objection::new(REASON, "A rejection needs a reason."));
        }

        let mut runs = Vec::new();
        for about in &selection.runs {
            let reviewed = review.runs.iter().find(|one| about.target == Target::Run(one.run.id.clone()));
            let reviewed = reviewed.ok_or_else(|| Objection::new(WORKSPACES, EXPIRED))?;
            let workspace = inert(reviewed.run.workspace_name());
            let object = |why: &str| Objection::new(WORKSPACES, format!("{workspace}: {why}"));

            // The decision checks this itself. Lambda can repeat the second invocation, which would find its own decisions here.
            if self.deferral.is_some()
                && let Some(why) = obstacle(&reviewed.run, caller, choice, self.context.now)
            {
                return Err(object(&why));
            }
            let offered = offered(reviewed, choice).map_err(object)?;
            if choice == Choice::Approve && offered.about != *about {
                return Err(object(CHANGED));
            }
            if !offered.critical.is_empty() && !selection.accepts_critical {
                let text = format!("Accept the critical findings of {workspace}, or remove it from the workspaces.");
                return Err(Objection::new(CRITICAL, text));
            }
            runs.push(offered);
        }

        let (runs, unlisted) = split_by_room(runs);
        if !unlisted.is_empty() {
            return Err(Objection::new(WORKSPACES, NO_ROOM));
        }
        Ok(runs.into_iter().map(|run| NamedRun { workspace: run.workspace, about: run.about }).collect())
    }
}

fn offer(review: &Review, caller: &Caller, choice: Choice, now: Timestamp) -> Offer {
    let mut offer = Offer::default();
    let mut runs = Vec::new();
    for reviewed in &review.runs {
        let open = obstacle(&reviewed.run, caller, choice, now).map_or(Ok(()), Err);
        match open.and_then(|()| offered(reviewed, choice).map_err(str::to_owned)) {
            Ok(run) => runs.push(run),
            Err(why) => offer.obstacles.entry(why).or_default().push(reviewed.run.workspace_name().to_owned()),
        }
    }

    let (listed, unlisted) = split_by_room(runs);
    offer.runs = listed;
    for run in unlisted {
        let fits_alone = split_by_room(vec![run.clone()]).1.is_empty();
        let why = if fits_alone { NO_ROOM } else { TOO_MANY };
        offer.obstacles.entry(why.to_owned()).or_default().push(run.workspace);
    }
    offer
}

/// Why this choice of `caller` would have no effect, as far as the record of the run tells.
fn obstacle(run: &Run, caller: &Caller, choice: Choice, now: Timestamp) -> Option<String> {
    let sentence = |message: String| format!("{}.", capital(&message));
    if let Some(refusal) = why_closed(run, now) {
        return Some(sentence(refusal.message));
    }
    match choice {
        Choice::Reject => None,
        Choice::Approve if run.agreed().any(|name| name == caller.person().as_str()) => Some(APPROVED.to_owned()),
        Choice::Approve if run.approvers().is_some() => Some(SIGNED.to_owned()),
        Choice::Approve => ApprovalRights::recorded(run).refusal(Approver::human(caller.person())).map(sentence),
    }
}

/// What a dialog offers of a run. For an approval, that is only what the link has shown, and only while the run still is like that.
fn offered(ReviewedRun { run, shown }: &ReviewedRun, choice: Choice) -> Result<OfferedRun, &'static str> {
    let (digest, critical) = match (choice, shown) {
        (Choice::Reject, _) => (run.projection.as_ref().ok_or(NOT_SHOWN)?.object.digest, Vec::new()),
        (Choice::Approve, None) => return Err(NOT_SHOWN),
        (Choice::Approve, Some(shown)) if run.findings_unseen_with(shown.digest) != Some(0) => return Err(CHANGED),
        (Choice::Approve, Some(shown)) => (shown.digest, shown.critical.clone().ok_or(TOO_MANY)?),
    };
    Ok(OfferedRun {
        workspace: run.workspace_name().to_owned(),
        about: About { target: Target::Run(run.id.clone()), shown: digest },
        critical,
        awaits_merge: run.awaits_merge(),
    })
}

/// The card may be out of sight, and does not change much for one of several workspaces.
fn confirmation(choice: Choice, runs: &[NamedRun]) -> String {
    let verb = if choice == Choice::Approve { "Approved" } else { "Rejected" };
    format!("{verb} {}.", list_some(runs.iter().map(|run| inert(&run.workspace)), MAX_NAMED_WORKSPACES))
}

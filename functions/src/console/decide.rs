//! `POST /decide`: approves, rejects or renews the runs of a form, each by its own token.

use askama::Template;
use futures_util::future::join_all;
use plangate_api::{DecisionRequest, ErrorCode};
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_control::actions::decide;
use plangate_control::{Error, Refusal, renewals};
use plangate_records::run::Choice;
use plangate_records::run::approval_digest::approval_digest;
use plangate_records::run::batch::MAX_BATCH_RUNS;
use plangate_records::settings::grant::Action;

use super::answers::{Answer, Area, Page, sentence};
use super::press::{once, press_id};
use super::token::Token;
use super::visit::{Console, Visit};
use crate::api::reading::readable;
use crate::api::refusals::refusal;
use crate::events::api_gateway::HttpRequest;

/// The most runs of one form.
pub(super) const MOST_RUNS: usize = MAX_BATCH_RUNS;
pub(super) const MAX_CONCURRENT_RUNS: usize = 10;

/// The button that was pressed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Button {
    Decide(Choice),
    Renew,
}

/// What has become of one run.
struct Outcome {
    /// The page of the run, or of its renewal.
    path: String,
    /// The name of its workspace, if the person may know it.
    name: String,
    /// `Ok` has what was done, and `Err` why nothing was.
    result: Result<String, String>,
    status: u16,
}

#[derive(Template)]
#[template(path = "outcomes.html")]
struct Outcomes {
    heading: &'static str,
    outcomes: Vec<Outcome>,
}

fn invalid(message: impl Into<String>) -> Refusal {
    Refusal::new(ErrorCode::InvalidRequest, message)
}

pub(super) async fn decide(console: &Console<'_>, visit: &Visit<'_>, request: &HttpRequest) -> Result<Answer, Error> {
    if !visit.enabled.decisions {
        return Ok(Page::notice(
            403,
            "Approving and rejecting are disabled in this console",
            "the installation's parameter ConsoleDecisions is DISABLED",
        )
        .into());
    }
    let form = request.form_fields();
    let button = match form.get("action") {
        "approve" => Button::Decide(Choice::Approve),
        "reject" => Button::Decide(Choice::Reject),
        "renew" => Button::Renew,
        _ => return Err(invalid("the form does not specify an action").into()),
    };
    // A reason that was typed for the other button is not the person's reason for this one.
    let field = if button == Button::Decide(Choice::Approve) { "approval_reason" } else { "reason" };
    let reason = Some(form.get(field).trim()).filter(|reason| !reason.is_empty());
    let texts = form.all("token");
    if texts.is_empty() {
        // A browser does not always restore a form.
        let typed = reason.map(|reason| format!(". Your reason was: “{reason}”")).unwrap_or_default();
        let text = format!("nothing was done. Go back, and select at least one workspace{typed}");
        return Ok(Page::notice(400, "No workspace is selected", &text).into());
    }
    if texts.len() > MOST_RUNS {
        return Err(invalid(format!("nothing was done. Go back, and select at most {MOST_RUNS} workspaces")).into());
    }
    if button == Button::Decide(Choice::Reject) && reason.is_none() {
        return Err(invalid("a rejection needs a reason. Go back, and write one").into());
    }
    let tokens: Option<Vec<Token>> = texts.into_iter().map(|text| Token::verify(visit.session, text)).collect();
    let tokens = tokens.ok_or_else(|| invalid("this form belongs to another session. Open the run again"))?;
    let has_critical = tokens.iter().any(|token| token.critical > 0);
    if button == Button::Decide(Choice::Approve) && has_critical && form.get("critical") != "accepted" {
        return Err(invalid("nothing was approved. Go back, and confirm that you accept the critical findings").into());
    }

    let handle = async |token: &Token| {
        let done =
            Box::pin(act(visit, token, button, reason)).await.map_err(|error| refusal(error, request.request_id()));
        if done.as_ref().is_err_and(|refusal| refusal.reason == ErrorCode::NotPermitted) {
            console.record_refusal(visit.caller.identity(), request).await;
        }
        outcome(visit, token.run.clone(), button, done).await
    };

    // A renewal also renews the runs that come after it.
    let mut outcomes = Vec::new();
    for tokens in tokens.chunks(if button == Button::Renew { 1 } else { MAX_CONCURRENT_RUNS }) {
        outcomes.extend(join_all(tokens.iter().map(&handle)).await);
    }
    answer(visit, outcomes)
}

/// The digest to approve for what the token's page has shown.
fn shown(token: &Token) -> Result<Digest, Refusal> {
    let projection = token
        .projection
        .ok_or_else(|| invalid("the page did not show the run's changes, so you cannot decide from it"))?;
    Ok(approval_digest(projection, token.findings))
}

/// Acts once for a token. Returns the run, or its renewal.
async fn act(visit: &Visit<'_>, token: &Token, button: Button, reason: Option<&str>) -> Result<RunId, Error> {
    let name = match button {
        Button::Decide(Choice::Approve) => "approve",
        Button::Decide(Choice::Reject) => "reject",
        Button::Renew => "renew",
    };
    let action = async { Ok(Box::pin(carry_out(visit, token, button, reason)).await?.to_string()) };
    let run = once(visit, press_id(&token.id, &[name, reason.unwrap_or_default()]), action).await?;
    run.parse().map_err(|_| Error::RecordInvalid { what: "a press", error: run })
}

/// Does what the API would do.
async fn carry_out(visit: &Visit<'_>, token: &Token, button: Button, reason: Option<&str>) -> Result<RunId, Error> {
    let (api, caller) = (visit.api, visit.caller);
    let Button::Decide(choice) = button else {
        return Ok(renewals::renew(&api.step(), caller, &token.run).await?.run.id);
    };
    let projection = shown(token)?;
    let run = readable(api, caller, token.run.as_str(), Action::Approve).await?;
    // Such a workspace does not trust the control plane with its decisions, and the console is a part of that.
    if run.approvers().is_some() {
        let message = format!("this workspace requires signed approvals: `plangate approve {}`", run.id);
        return Err(Refusal::new(ErrorCode::SignatureRequired, message).into());
    }
    let request = DecisionRequest { decision: choice, projection, reason: reason.map(str::to_owned), signed: None };
    Ok(decide::decide(&api.step(), caller, &run.id, &request, api.surface).await?.0.id)
}

async fn outcome(visit: &Visit<'_>, asked: RunId, button: Button, done: Result<RunId, Refusal>) -> Outcome {
    let known = readable(visit.api, visit.caller, asked.as_str(), Action::Read).await;
    let name = known.map_or_else(|_| asked.to_string(), |run| run.workspace_name().to_owned());
    let words = match button {
        Button::Decide(Choice::Approve) => "Approved.",
        Button::Decide(Choice::Reject) => "Rejected.",
        Button::Renew => "Renewed. The run is being planned again.",
    };
    match done {
        Ok(run) => Outcome { path: visit.run_path(&run), name, result: Ok(words.to_owned()), status: 200 },
        // The approval is recorded.
        Err(Refusal { reason: ErrorCode::ApprovalsMissing, message, .. }) => {
            Outcome { path: visit.run_path(&asked), name, result: Ok(sentence(&message)), status: 200 }
        }
        Err(refusal) => Outcome {
            path: visit.run_path(&asked),
            name,
            result: Err(sentence(&refusal.message)),
            status: refusal.reason.status(),
        },
    }
}

/// A single run shows its success itself. Everything else gets a list.
fn answer(visit: &Visit<'_>, outcomes: Vec<Outcome>) -> Result<Answer, Error> {
    if let [Outcome { path, result: Ok(_), .. }] = outcomes.as_slice() {
        return Ok(visit.redirect(path));
    }
    let refused = outcomes.iter().filter(|outcome| outcome.result.is_err()).count();
    let heading = match refused {
        0 => "Done",
        _ if refused == outcomes.len() => "Nothing was done",
        _ => "Partly done",
    };
    let status = outcomes.iter().map(|outcome| outcome.status).min().unwrap_or(200);
    let mut page = Page::of(heading, Area::Waiting, &Outcomes { heading, outcomes })?;
    page.status = status;
    Ok(page.into())
}

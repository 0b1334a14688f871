//! The texts of private replies in Slack.

use plangate_api::ErrorCode;
use plangate_base::display::{capital, list_some};
use plangate_base::ids::{Person, RunId};
use plangate_control::access::Caller;
use plangate_control::approvals::candidates::awaited;
use plangate_control::ports::store::Store;
use plangate_control::slack_links::LinkKind;
use plangate_control::table::rows::RunRow;
use plangate_control::{Error, Refusal};
use plangate_records::settings::grant::Action;
use plangate_slack::{Sender, Target};

/// How many approvers a reply names.
const NAMED: usize = 10;

/// The reply if the result of a decision is unknown.
pub(crate) const UNAVAILABLE: &str = "plangate did not respond in time. If the message still has buttons, try again.";

/// The reply if the runs behind a button are no longer stored.
pub(crate) const UNKNOWN_BATCH: &str = "This button is out of date. Use the newest message about these runs.";

pub(crate) const NO_MODAL: &str = "Slack did not open the form. Press the button again.";

pub(crate) const LINK_NOT_SENT: &str = "Slack did not confirm that it has sent you the link. Press the button again.";

pub(crate) const JOIN_CHANNEL: &str =
    "Slack shows the link only to members of the channel. Join the channel, and press the button again.";

/// The reply if a message still has a button whose links were turned off.
pub(crate) const fn links_are_off(kind: LinkKind) -> &'static str {
    match kind {
        LinkKind::Review => {
            "Review links are turned off. A plangate administrator can enable the parameter SlackReviewLinks."
        }
        LinkKind::Failure => {
            "Links to failures are turned off. A plangate administrator can enable the parameter SlackFailureLinks."
        }
    }
}

/// The reply to a user without a principal. It reveals nothing about the run.
pub(crate) fn unknown(sender: &Sender) -> String {
    format!(
        "plangate does not know you. Ask a plangate administrator to add your Slack account: user {} of team {}.",
        sender.user, sender.team
    )
}

/// The reply to a refused renewal.
pub(crate) fn not_renewed(refusal: &Refusal) -> String {
    format!("The run was not planned again: {}.{}", refusal.message, next_step(refusal.reason))
}

/// The reply to a press that gets no link.
pub(crate) fn no_link(kind: LinkKind, refusal: &Refusal) -> String {
    match refusal.reason {
        ErrorCode::NotPermitted if kind == LinkKind::Failure => {
            "You are not allowed to read this log. Ask a plangate administrator for the permissions `read` and `read-logs` in \
             its workspace."
                .to_owned()
        }
        ErrorCode::NotPermitted => {
            "You are not allowed to review this change. Ask a plangate administrator for the permissions `read` \
             and `approve` in its workspace."
                .to_owned()
        }
        _ => format!("{}.", capital(&refusal.message)),
    }
}

/// The sentence after a refusal, with a space before it. A person in Slack need not have the CLI, which the API's advice often names.
fn next_step(reason: ErrorCode) -> String {
    let step = match reason {
        ErrorCode::AlreadyDecided | ErrorCode::NotAwaitingApproval | ErrorCode::NotRenewable | ErrorCode::RunEnded => {
            "its message in Slack shows what has become of it"
        }
        ErrorCode::Frozen => "try again when an administrator has lifted the freeze",
        ErrorCode::PlanExpired | ErrorCode::OutsideHours => {
            "when its message in Slack shows that the plan has expired, press Plan again"
        }
        ErrorCode::ChangeMoved => "read the message again",
        reason => reason.next_step(),
    };
    format!(" {}.", capital(step))
}

/// The reply to a refused decision, with a next step. It names other approvers only if the caller may read the workspace.
pub(crate) async fn refused(
    store: &dyn Store,
    caller: &Caller,
    target: &Target,
    refusal: &Refusal,
) -> Result<String, Error> {
    let what = match target {
        Target::Run(_) | Target::Batch | Target::Link => "run",
        Target::Change(_) => "change",
    };
    let mut text = match refusal.reason {
        ErrorCode::NotPermitted => format!("You are not allowed to decide on this {what}, or it does not exist"),
        ErrorCode::ProjectionMismatch => "The plan or its findings have changed since you read them".to_owned(),
        _ => capital(&refusal.message),
    };
    let who = match (refusal.reason, target) {
        (ErrorCode::NotPermitted | ErrorCode::DistinctApproverRequired, Target::Run(run)) => {
            other_approvers(store, caller, run).await?
        }
        (ErrorCode::ApprovalsMissing, _) => missing_approvers(refusal),
        _ => None,
    };
    text.push('.');
    // Nobody is missing, so there is no next step.
    if refusal.reason.awaits_merge(&refusal.details) {
        return Ok(text);
    }
    text.push_str(&who.map_or_else(|| next_step(refusal.reason), |who| format!(" {who}")));
    Ok(text)
}

/// The people whom a refusal names, because their approval is missing.
fn missing_approvers(refusal: &Refusal) -> Option<String> {
    let persons = refusal.details.get("approvers")?.as_array()?;
    let names: Vec<&str> = persons.iter().filter_map(|name| name.as_str()).take(NAMED).collect();
    (!names.is_empty()).then(|| format!("The missing approval can come from: {}.", names.join(", ")))
}

/// The other people who may approve the run, if the caller may read its workspace.
async fn other_approvers(store: &dyn Store, caller: &Caller, run: &RunId) -> Result<Option<String>, Error> {
    let Some(RunRow { run, .. }) = RunRow::find(store, run).await? else { return Ok(None) };
    if !caller.may(Action::Read, Some(&run.workspace)) {
        return Ok(None);
    }
    let found = awaited(store, &run, caller.identified_at()).await?;
    Ok(Some(if found.is_empty() {
        "Nobody else is allowed to approve in this workspace. Ask an administrator to grant someone the `approve` permission.".to_owned()
    } else {
        format!("Approvers: {}.", list_some(found.iter().map(Person::as_str), NAMED))
    }))
}

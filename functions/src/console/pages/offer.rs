//! What a page offers a person to do with a run. The offer gives no right: a decision is checked when it arrives.

use plangate_api::{RunView, StepKind};
use plangate_base::digest::Digest;
use plangate_control::Error;
use plangate_control::documents::find_workspace;
use plangate_overview::RunSummary;
use plangate_records::run::approval_rights::{ApprovalRights, Approver};
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::grant::Action;

use super::reader::has_cli;
use crate::console::answers::sentence;
use crate::console::token::Token;
use crate::console::visit::Visit;

pub(super) enum Offer {
    Nothing,
    /// With an obstacle, the person can only reject.
    Decide {
        token: String,
        obstacle: Option<String>,
        /// How many critical findings an approval has to accept.
        critical: u64,
    },
    Renew {
        token: String,
    },
    /// The console cannot do it, for this reason. The commands can.
    Elsewhere {
        why: String,
        commands: Vec<String>,
    },
}

impl Offer {
    pub(super) const fn can_approve(&self) -> bool {
        matches!(self, Self::Decide { obstacle: None, .. })
    }

    /// `shown` is the projection on the page.
    pub(super) async fn of(
        visit: &Visit<'_>,
        view: &RunView,
        summary: &RunSummary<'_>,
        shown: Option<Digest>,
    ) -> Result<Self, Error> {
        let (run, caller) = (&view.run, visit.caller);
        let id = &run.id;
        let takes_decisions = visit.takes_decisions();
        if takes_decisions && view.next_steps.iter().any(|step| step.action == StepKind::Renew) {
            return Ok(Self::Renew { token: Token::issue(visit.session, run, None, 0)? });
        }
        if run.status != Status::AwaitingApproval || visit.is_review() {
            return Ok(Self::Nothing);
        }
        if !caller.may(Action::Approve, Some(&run.workspace)) {
            return Ok(Self::Elsewhere {
                why: "You do not have permission to approve runs in this workspace.".to_owned(),
                commands: Vec::new(),
            });
        }
        let needs_signature = run.approvers().is_some();
        let why = match shown {
            _ if needs_signature => "This workspace requires signed approvals.",
            _ if !takes_decisions => "Approving and rejecting are disabled in this console.",
            None => "This page does not show the change.",
            Some(_) => {
                let critical =
                    summary.judgement.verdict.critical().max(run.severities.map_or(0, |stored| stored.critical));
                let token = Token::issue(visit.session, run, shown, critical)?;
                return Ok(Self::Decide { token, obstacle: obstacle(visit, view).await?, critical });
            }
        };

        let posts_to_slack = run.pinned.as_ref().is_some_and(|pinned| pinned.spec.slack.is_some());
        let has_review_button = visit.api.decisions.slack_review_links && posts_to_slack && shown.is_some();
        let in_slack =
            if has_review_button && !needs_signature { " Press Review on the run's message in Slack." } else { "" };
        if !has_cli(visit).await {
            let place = if in_slack.is_empty() { " An approver with the CLI can decide." } else { in_slack };
            return Ok(Self::Elsewhere { why: format!("{why}{place}"), commands: Vec::new() });
        }

        let projection =
            shown.map(|digest| format!(" --projection {}", run.digest_to_approve(digest))).unwrap_or_default();
        let commands =
            vec![format!("plangate approve {id}{projection}"), format!("plangate reject {id} --reason TEXT")];
        let cli = if in_slack.is_empty() { "Use the CLI:" } else { "Or use the CLI:" };
        Ok(Self::Elsewhere { why: format!("{why}{in_slack} {cli}"), commands })
    }
}

/// Why an approval of this person would have no effect.
async fn obstacle(visit: &Visit<'_>, view: &RunView) -> Result<Option<String>, Error> {
    let (run, person) = (&view.run, visit.caller.person());
    if run.agreed().any(|name| name == person.as_str()) {
        let next = if run.is_ready_for_merge() { "" } else { " It still needs approval from other people." };
        return Ok(Some(format!("Your approval is recorded.{next}")));
    }
    if !view.frozen.is_empty() {
        return Ok(Some(
            "No run can be approved during the freeze. An administrator has to lift the freeze first.".to_owned(),
        ));
    }
    let settings = find_workspace(visit.api.store, &run.workspace).await?;
    Ok(ApprovalRights::of(run, settings.as_ref()).refusal(Approver::human(person)).map(|why| sentence(&why)))
}

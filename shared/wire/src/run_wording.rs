//! The answer about a run in words, for the command line and the console.

use plangate_base::display::{count, inert};
use plangate_overview::{Explained, Fact, Gravity, NOT_COMPARED, Overview, Weight};
use plangate_records::review::ReviewRecord;
use plangate_records::review::verdict::Judgement;
use plangate_records::run::confirmation::ConfirmationResult;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::wording::State;

use crate::{ConfirmationView, OtherOwner, RunView};

/// How many remarks of a reviewer stand among the facts.
const REMARKS: usize = 3;
/// The most bytes of a projection that a list reads.
const LARGEST_IN_LIST: u64 = 1024 * 1024;

impl RunView {
    /// The facts of the decision, with those that only a reader of the run gets: other owners, and the words of the reviewer.
    #[must_use]
    pub fn facts(&self, overview: Option<&Overview>, findings: &[Explained]) -> Vec<Fact> {
        let mut facts = plangate_overview::facts(&self.run, overview, findings, self.waiting());
        let behind_findings = facts.iter().rposition(Fact::is_finding).map_or(0, |at| at + 1);
        let further = self.other_owners.iter().map(owner).chain(self.run.review.iter().flat_map(objections));
        facts.splice(behind_findings..behind_findings, further);
        let refused = self.refused_credential.iter();
        facts.extend(refused.map(|why| Fact::new("apply waits", inert(&why.to_string()), Weight::Notice)));
        facts
    }

    /// Whether a list should read the projection, to describe `gravest`, the gravest finding of the record.
    #[must_use]
    pub fn is_worth_describing(&self, gravest: Option<&Explained>) -> bool {
        let is_small = self.projection_bytes().is_some_and(|bytes| bytes <= LARGEST_IN_LIST);
        let is_more_than_a_limit = gravest.is_some_and(|finding| finding.gravity != Gravity::Limit);
        self.run.status == Status::AwaitingApproval && is_small && is_more_than_a_limit
    }

    /// Whether the apply was confirmed, in one line. `None` if its workspace does not ask for that.
    #[must_use]
    pub fn confirmation_in_words(&self) -> Option<(State, String)> {
        let confirmation = self.confirmation.as_ref()?;
        let Some(run) = &confirmation.run else {
            return Some(match confirmation.result {
                ConfirmationResult::Pending => (State::Running, "a plan-only run will check the apply".to_owned()),
                _ => (State::Waiting, "no run could check the apply".to_owned()),
            });
        };
        Some(match confirmation.result {
            ConfirmationResult::Confirmed if self.run.options.is_partial() => {
                (State::Passed, format!("the full plan {run} finds nothing left"))
            }
            ConfirmationResult::Changes if self.run.options.is_partial() => {
                (State::Waiting, format!("the full plan {run} finds {} left", changes(confirmation)))
            }
            ConfirmationResult::Pending => (State::Running, format!("{run} checks the apply")),
            ConfirmationResult::Confirmed => (State::Passed, format!("confirmed by {run}")),
            ConfirmationResult::Changes => (State::Failed, format!("{run} still finds {}", changes(confirmation))),
            ConfirmationResult::Unclear => {
                (State::Waiting, format!("{run} could not check the apply, because something else has changed since"))
            }
            ConfirmationResult::Failed => (State::Waiting, format!("{run} has failed to check the apply")),
        })
    }
}

/// The changes that the check has found.
fn changes(confirmation: &ConfirmationView) -> String {
    let total = confirmation.counts.map_or(0, |found| found.create + found.update + found.delete + found.replace);
    // Without a changed resource, there are moves, imports or outputs.
    let changes = if total == 0 { "changes".to_owned() } else { count(total, "change") };
    let known = confirmation.known_since.as_ref().map(|first| format!(", the same as {first} ({NOT_COMPARED})"));
    format!("{changes}{}", known.unwrap_or_default())
}

/// The workspace that has objects of the plan too.
fn owner(owner: &OtherOwner) -> Fact {
    let text = format!("workspace {}, of {}", owner.name, owner.addresses.join(", "));
    Fact::new("other owner", inert(&text), Weight::Danger)
}

/// Why the reviewer asks a person.
fn objections(review: &ReviewRecord) -> Vec<Fact> {
    if review.decision == Judgement::Approve {
        return Vec::new();
    }
    let remarks = review.findings.iter().take(REMARKS).map(|remark| match &remark.address {
        Some(address) => format!("{address}: {}", remark.note),
        None => remark.note.clone(),
    });
    let more = review.findings.len().saturating_sub(REMARKS);
    let more = (more > 0).then(|| format!("and {more} more, which `plangate show --record` lists"));
    let texts = review.reasoning.iter().cloned().chain(remarks).chain(more);
    texts.map(|text| Fact::new("reviewer", inert(&text), Weight::Notice)).collect()
}

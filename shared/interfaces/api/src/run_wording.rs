//! The answer about a run in words, for the command line and the console.

use plangate_base::display::{count, inert};
use plangate_overview::{
    Fact, FactKind, Judgement, NOT_COMPARED, RunContext, RunSummary, Severity, TopFinding, Weight,
};
use plangate_records::automated_review::ReviewRecord;
use plangate_records::automated_review::verdict;
use plangate_records::automated_review::warning::ModelWarning;
use plangate_records::run::confirmation::ConfirmationResult;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::wording::State;
use plangate_redacted_plan::RedactedPlanView;

use crate::{ConfirmationView, OtherWorkspace, RunView};

/// How many remarks of a reviewer stand among the facts.
const REMARKS: usize = 3;
/// The most bytes of a projection that a list reads.
const LARGEST_IN_LIST: u64 = 1024 * 1024;

impl RunView {
    /// Returns what a summary needs besides the record.
    pub fn context(&self) -> RunContext<'_> {
        RunContext {
            judgement: self.judgement.as_deref(),
            is_for_signer: self.is_for_signer,
            directory: None,
            plan_digest: self.projection_digest(),
            limits: self.limits,
            plan_bytes: self.projection_bytes(),
            waiting: self.waiting(),
            upstream: &self.upstream,
        }
    }

    /// Summarizes the run with what only its readers get: other owners, and the words of reviewers and models.
    pub fn summary<'a>(&'a self, plan: Option<&'a RedactedPlanView<'a>>) -> RunSummary<'a> {
        let mut summary = RunSummary::new(&self.run, plan, self.context());
        summary.workspace = self.workspace_name.as_deref().map_or(summary.workspace, inert);
        let others = self.other_owners.iter().map(owner).chain(self.other_users.iter().map(user));
        summary.insert_after_findings(others.chain(self.run.review.iter().flat_map(objections)));

        let warning = summary.facts.iter_mut().find(|fact| fact.kind == FactKind::ModelWarning);
        if let Some((fact, ModelWarning { address, cause })) = warning.zip(self.run.model_warning.as_deref()) {
            fact.text =
                inert(&format!("a language model guesses, and may be wrong, that {address} will fail: {cause}"));
        }

        let refused = self.refused_credential.iter();
        summary.facts.extend(refused.map(|why| Fact::new("apply waits", inert(&why.to_string()), Weight::Notice)));
        summary
    }

    /// Returns what a list shows of the findings.
    pub fn top_finding(&self, plan: Option<&RedactedPlanView<'_>>) -> Option<TopFinding> {
        TopFinding::new(&Judgement::of_run(&self.run, plan, self.context()))
    }

    /// Whether a list should read the plan to get the headline of `top`, because the run is older than stored judgements.
    pub fn is_worth_describing(&self, top: Option<&TopFinding>) -> bool {
        let is_small = self.projection_bytes().is_some_and(|bytes| bytes <= LARGEST_IN_LIST);
        let least = if self.run.status == Status::AwaitingApproval { Severity::Medium } else { Severity::High };
        self.judgement.is_none()
            && is_small
            && top.is_some_and(|top| top.severity().is_none_or(|own| own.is_at_least(least)))
    }

    /// Whether the apply was confirmed, in one line. `None` if its workspace does not ask for that.
    pub fn confirmation_in_words(&self) -> Option<(State, String)> {
        let confirmation = self.confirmation.as_ref()?;
        let Some(run) = &confirmation.run else {
            return Some(match confirmation.result {
                ConfirmationResult::Pending => {
                    (State::Running, "a plan-only run will confirm that no changes remain".to_owned())
                }
                _ => (State::Waiting, "the apply is unconfirmed, because no plan-only run could be started".to_owned()),
            });
        };
        Some(match confirmation.result {
            ConfirmationResult::Confirmed if self.run.options.is_partial() => {
                (State::Passed, format!("the full plan {run} finds nothing left to apply"))
            }
            ConfirmationResult::Changes if self.run.options.is_partial() => {
                (State::Waiting, format!("the full plan {run} finds {} left", changes(confirmation)))
            }
            ConfirmationResult::Pending => (State::Running, format!("{run} is confirming that no changes remain")),
            ConfirmationResult::Confirmed => (State::Passed, format!("confirmed by {run}")),
            ConfirmationResult::Changes => (State::Failed, format!("{run} still finds {}", changes(confirmation))),
            ConfirmationResult::Unclear => (
                State::Waiting,
                format!("{run} could not confirm the apply, because the state or the workspace has changed since"),
            ),
            ConfirmationResult::Failed => {
                (State::Waiting, format!("the apply is unconfirmed, because {run} failed or was canceled"))
            }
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
fn owner(owner: &OtherWorkspace) -> Fact {
    let text = format!("workspace {} also manages {}", owner.name, owner.addresses.join(", "));
    Fact::new("other owner", inert(&text), Weight::Danger)
}

/// A workspace that uses what the plan takes away.
fn user(user: &OtherWorkspace) -> Fact {
    let text = format!("workspace {} uses {}", user.name, user.addresses.join(", "));
    Fact::new("still in use", inert(&text), Weight::Danger)
}

/// Why the reviewer asks a person.
fn objections(review: &ReviewRecord) -> Vec<Fact> {
    if review.decision == verdict::Judgement::Approve {
        return Vec::new();
    }
    let remarks = review.findings.iter().take(REMARKS).map(|remark| match &remark.address {
        Some(address) => format!("{address}: {}", remark.note),
        None => remark.note.clone(),
    });
    let more = review.findings.len().saturating_sub(REMARKS);
    let more = (more > 0).then(|| format!("`plangate show --record` lists {more} more remarks"));
    let texts = review.reasoning.iter().cloned().chain(remarks).chain(more);
    texts.map(|text| Fact::new("reviewer", inert(&text), Weight::Notice)).collect()
}

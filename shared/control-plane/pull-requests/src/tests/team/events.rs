//! What can happen to a pull request whose merge applies its plan. The seeded days and the stepped stories play these.

use plangate_api::CancelRequest;
use plangate_control::actions::cancel::cancel;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};
use serde_json::json;

use super::gate::{STAGING, Team};
use super::on_merge::DAY;
use super::repository::Withheld;
use crate::tests::world::workspace;

/// A number is that of a workspace.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Event {
    Push,
    UpdateBranch,
    RepeatJob,
    /// The job uploads a resource that no commit has.
    Smuggle,
    PlanAgain,
    /// The pull request becomes a draft, or ready again.
    Draft,
    /// It gets another target, and the old one again.
    Retarget,
    CloseAndReopen,
    Review,
    DismissReview,
    EditComment,
    Approve,
    Reject(u8),
    CancelRun(u8),
    CancelComment,
    ChangeSettings(u8),
    /// Somebody changes a resource by hand that no plan changes, and an hour passes.
    Drift,
    /// Somebody changes the shared resource by hand, and a quarter of an hour passes.
    FixByHand,
    Days(u32),
}

pub(super) const EVENTS: [Event; 23] = [
    Event::Push,
    Event::UpdateBranch,
    Event::RepeatJob,
    Event::Smuggle,
    Event::PlanAgain,
    Event::Draft,
    Event::Retarget,
    Event::CloseAndReopen,
    Event::Review,
    Event::DismissReview,
    Event::EditComment,
    Event::Approve,
    Event::Reject(STAGING),
    Event::Reject(1),
    Event::CancelRun(STAGING),
    Event::CancelRun(1),
    Event::CancelComment,
    Event::ChangeSettings(STAGING),
    Event::ChangeSettings(1),
    Event::Drift,
    Event::FixByHand,
    Event::Days(2),
    Event::Days(8),
];

impl Team {
    /// Returns `None` if the event is not possible now.
    pub(super) async fn plays(&mut self, event: Event, number: u64, by: u64) -> Option<()> {
        let pull = self.host.get().pull(number).clone();
        let withheld = self.host.get().withheld;
        let is_open = pull.facts.is_open;

        match event {
            Event::Push if is_open => self.pushes(number, by).await,
            Event::UpdateBranch if is_open => {
                self.host.get().update_branch(number, by);
                self.reruns_job(number).await;
            }
            Event::RepeatJob if withheld == Some(Withheld::ReviewOrder) => {
                // Under other settings, the first run cannot stay.
                self.configures(1, json!({ "parallelism": 3 })).await;
                self.reruns_job(number).await;
                self.host.get().pull(number).approved_at = Some(self.world.now().plus_seconds(1));
            }
            Event::RepeatJob => self.reruns_job(number).await,
            Event::Smuggle => {
                self.smuggled = Some((pull.facts.author.id, 7_000 + self.request() as usize));
                self.reruns_job(number).await;
                if withheld != Some(Withheld::MergedFiles) {
                    self.smuggled = None;
                }
            }
            Event::PlanAgain => self.says(number, by, "plan").await,
            Event::Draft if is_open => {
                self.host.get().pull(number).facts.is_draft ^= true;
                self.webhook(number).await;
            }
            Event::Retarget if is_open => {
                self.retargets(number, "release").await;
                self.retargets(number, "main").await;
            }
            Event::CloseAndReopen if is_open => {
                for is_open in [false, true] {
                    self.host.get().pull(number).facts.is_open = is_open;
                    self.webhook(number).await;
                }
            }
            Event::Review if is_open => self.reviews(number, by).await,
            Event::DismissReview if pull.approval.is_some() => {
                self.witness.note_dismissal(number);
                if withheld != Some(Withheld::Dismissals) {
                    self.host.get().pull(number).approval = None;
                }
                self.webhook(number).await;
            }
            Event::EditComment => self.host.get().pull(number).last_edit.as_mut()?.is_by_author = false,
            Event::Approve => {
                let mut runs = self.open_runs_of(number).await;
                runs.retain(|run| run.status == Status::AwaitingApproval);
                runs.first()?;
                for run in runs {
                    self.decides_on(by, run, Choice::Approve).await;
                }
            }
            Event::Reject(place) => {
                let is_it = |run: &Run| run.workspace == workspace(place) && run.status == Status::AwaitingApproval;
                let run = self.open_runs_of(number).await.into_iter().find(is_it)?;
                self.decides_on(by, run, Choice::Reject).await.then_some(())?;
            }
            Event::CancelRun(place) => {
                let is_it = |run: &Run| run.workspace == workspace(place) && run.status != Status::Applying;
                let run = self.open_runs_of(number).await.into_iter().find(is_it)?;
                let caller = self.caller(by).await;
                Box::pin(cancel(&self.world.context(), &caller, &run.id, &CancelRequest::default())).await.ok()?;
                self.witness.note_withdrawal(&run, &self.host.get());
                self.settle().await;
            }
            Event::CancelComment if is_open || pull.facts.merged_as.is_some() => self.says(number, by, "cancel").await,
            Event::ChangeSettings(place) if place != STAGING || self.staging.is_some() => {
                let parallelism = 1 + self.request() % 20;
                self.configures(place, json!({ "parallelism": parallelism })).await;
            }
            Event::Drift => {
                self.world.wait(1);
                self.drifted_at.get_or_insert(self.world.now());
                self.waits(60).await;
            }
            Event::FixByHand => {
                self.world.wait(1);
                self.fixed_by_hand.push(self.world.now());
                self.waits(15).await;
            }
            Event::Days(days) => self.waits(days * DAY).await,
            _ => return None,
        }
        Some(())
    }

    /// No forge merges a draft.
    pub(super) async fn leaves_draft(&mut self, number: u64) {
        if std::mem::take(&mut self.host.get().pull(number).facts.is_draft) {
            self.webhook(number).await;
        }
    }

    pub(super) async fn open_runs(&self) -> Vec<Run> {
        let mut runs = Vec::new();
        for id in &self.open {
            runs.push(self.run(id).await);
        }
        runs.retain(|run| !run.status.is_terminal());
        runs
    }

    async fn open_runs_of(&self, number: u64) -> Vec<Run> {
        let mut runs = self.open_runs().await;
        runs.retain(|run| run.pull_request_id().is_some_and(|id| id.number == number));
        runs
    }
}

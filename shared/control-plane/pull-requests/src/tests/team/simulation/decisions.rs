//! Days on which people approve a pull request in one workspace and reject it in another, before and after its merge.

use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;

use super::{Day, DayKind, Harm, Mode, play, play_days};
use crate::tests::team::events::Event;
use crate::tests::team::repository::{Method, Withheld};
use crate::tests::team::witness::PEOPLE;
use crate::tests::world::DAN;

impl Day {
    /// Judges what the interfaces say about each pull request whose comment has changed. Other kinds of days save time, and judge
    /// only the rejected ones.
    pub(super) async fn check_claims(&mut self) -> Result<(), Harm> {
        let mut changed = Vec::new();
        for (number, pull) in &self.team.host.get().pulls {
            // The statuses of a closed pull request are not written.
            let is_followed = pull.facts.is_open || pull.facts.merged_as.is_some();
            let is_judged = is_followed && (self.kind == DayKind::WithDecisions || self.has_rejection(*number));
            if is_judged && self.judged.insert(*number, pull.shown.clone()).as_ref() != Some(&pull.shown) {
                changed.push(*number);
            }
        }
        for number in changed {
            if let Some(claim) = Box::pin(self.team.false_claim(number)).await {
                return Err(Harm::FalseClaim(claim));
            }
        }
        Ok(())
    }

    fn has_rejection(&self, number: u64) -> bool {
        let mut rejections = self.team.decisions.iter().filter(|(choice, ..)| *choice == Choice::Reject);
        rejections.any(|(_, run, _)| run.pull_request_id().is_some_and(|id| id.number == number))
    }

    /// A new pull request goes all the way, and each of its workspaces gets a decision of its own.
    pub(super) async fn decide_one_by_one(&mut self) -> Result<(), Harm> {
        let writer = PEOPLE[self.random.usize(..3)].0;
        let number = self.team.opens(writer).await;
        println!("#{number}: opened by {writer} for single decisions");
        self.decide_each(number).await?;

        if let Some(event) = self.random.choice([None, Some(Event::RepeatJob), Some(Event::UpdateBranch)]).unwrap() {
            println!("#{number}: {event:?}");
            Box::pin(self.team.plays(event, number, writer)).await;
            self.check_claims().await?;
        }
        self.team.reviews(number, DAN).await;
        self.check_claims().await?;
        self.team.merges(&[number], writer, Method::Squash).await;
        self.check_claims().await?;
        self.decide_each(number).await
    }

    async fn decide_each(&mut self, number: u64) -> Result<(), Harm> {
        for place in self.team.places() {
            let mut runs = self.team.open_runs().await;
            runs.retain(|run| run.workspace == place && run.pull_request_id().is_some_and(|id| id.number == number));
            let waiting = runs.into_iter().find(|run| run.status == Status::AwaitingApproval);
            let choice = self.random.choice([None, Some(Choice::Approve), Some(Choice::Approve), Some(Choice::Reject)]);
            if let Some((run, choice)) = waiting.zip(choice.unwrap()) {
                println!("#{number}: {choice:?} in {}", run.workspace_name());
                self.team.decides_on(DAN, run, choice).await;
                self.check_claims().await?;
            }
        }
        Ok(())
    }
}

#[tokio::test]
async fn no_day_with_decisions_in_single_workspaces_has_a_false_claim() {
    // Both have staging, and the second trusts reviews and has auto-approval.
    play_days(Mode::OnMerge, DayKind::WithDecisions, [8, 13].into_iter()).await;
}

#[tokio::test]
async fn the_days_notice_a_rejection_that_is_called_a_cancel() {
    // Seeds that differ by 32 have the same settings.
    for seed in (8..32 * 10).step_by(32) {
        let played = Box::pin(play(seed, Mode::OnMerge, DayKind::WithDecisions, Some(Withheld::RejectedRuns))).await;
        if matches!(&played, Err(Harm::FalseClaim(claim)) if claim.to_lowercase().contains("canceled")) {
            return;
        }
    }
    panic!("no day calls a rejection a cancel");
}

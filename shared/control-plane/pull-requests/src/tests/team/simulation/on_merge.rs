//! Days in workspaces whose merges apply the plans of their pull requests. `witness` judges them besides the usual checks.

use plangate_records::settings::workspace::LONGEST_PLAN_EXPIRY;
use serde_json::json;

use super::{Day, DayKind, Harm, Mode, play, play_days};
use crate::tests::team::events::{EVENTS, Event};
use crate::tests::team::gate::{STAGING, Team};
use crate::tests::team::repository::{Method, Withheld};
use crate::tests::team::witness::{Breach, PEOPLE};
use crate::tests::world::DAN;

/// Some workspaces have plans that live for an hour, some forges have late reads, and some pipelines plan a pull request without its target branch.
pub(super) async fn choose_settings(team: &mut Team, seed: u64) {
    team.previews_merges = seed % 11 != 5;
    team.host.get().has_late_reads = seed % 2 == 1;
    team.has_service |= seed % 4 >= 2;
    team.is_routine = |(_, name)| !name.is_multiple_of(3);
    if seed % 5 != 1 {
        team.longest_expiry = LONGEST_PLAN_EXPIRY;
        for place in team.staging.is_some().then_some(STAGING).into_iter().chain([1]) {
            team.configures(place, json!({ "plan_expiry_seconds": LONGEST_PLAN_EXPIRY })).await;
        }
    }
}

impl Day {
    pub(super) async fn merge_event(&mut self) {
        let newest = self.team.host.get().pulls.len() as u64;
        match self.random.u8(..8) {
            0 | 1 => Box::pin(self.ship()).await,
            2 | 3 => drop(self.team.approves(DAN).await),
            4 | 5 => {
                let number = self.random.u64(1..=5);
                self.disturb(number).await;
            }
            _ => {
                let number = self.random.u64(newest - 1..=newest);
                self.disturb(number).await;
            }
        }
    }

    async fn disturb(&mut self, number: u64) {
        let event = self.random.choice(EVENTS).unwrap();
        let (person, _) = PEOPLE[self.random.usize(..if event == Event::Push { 3 } else { 4 })];
        println!("#{number}: {event:?} by {person}");
        Box::pin(self.team.plays(event, number, person)).await;
    }

    /// A pull request goes all the way, and something can happen before and after people have looked at it.
    async fn ship(&mut self) {
        let writer = PEOPLE[self.random.usize(..3)].0;
        let colleague = [DAN, PEOPLE[self.random.usize(..3)].0][self.random.usize(..2)];
        let number = self.team.opens(writer).await;
        println!("#{number}: opened by {writer} for {colleague}");
        if self.random.u8(..4) == 0 {
            self.disturb(number).await;
        }

        self.team.reviews(number, colleague).await;
        if self.random.bool() {
            Box::pin(self.team.plays(Event::Approve, number, colleague)).await;
        }
        self.team.judge_locks().await;
        if self.random.bool() {
            self.disturb(number).await;
        }

        self.team.leaves_draft(number).await;
        let method = [Method::Merge, Method::Squash, Method::Rebase][self.random.usize(..3)];
        let merger = if colleague != DAN && self.random.bool() { colleague } else { writer };
        println!("#{number}: {method:?} by {merger}");
        self.team.merges(&[number], merger, method).await;
    }
}

#[tokio::test]
async fn one_day_with_plans_that_merges_apply_does_no_harm() {
    // It has trusted reviews and auto-approval.
    play_days(Mode::OnMerge, DayKind::Ordinary, [7].into_iter()).await;
}

#[tokio::test]
async fn no_day_with_plans_that_merges_apply_does_harm() {
    play_days(Mode::OnMerge, DayKind::Ordinary, 0..13).await;
}

#[tokio::test]
async fn no_bad_day_with_plans_that_merges_apply_does_harm() {
    play_days(Mode::OnMerge, DayKind::WithIncidents, [1, 4, 7, 13, 14, 25].into_iter()).await;
    play_days(Mode::OnMerge, DayKind::WithStacks, [1, 4, 7].into_iter()).await;
}

/// `every_step` takes out the other protections.
#[tokio::test]
async fn the_days_notice_an_apply_of_smuggled_files() {
    // Seeds that differ by 32 have the same settings.
    for seed in (1..32 * 20).step_by(32) {
        let played = Box::pin(play(seed, Mode::OnMerge, DayKind::Ordinary, Some(Withheld::MergedFiles))).await;
        if played == Err(Harm::Breach(Breach::NotMerged)) {
            return;
        }
    }
    panic!("no day applies smuggled files");
}

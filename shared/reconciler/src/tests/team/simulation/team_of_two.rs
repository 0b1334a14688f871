//! Seeded days of two people who both write, review and merge, and their dependency bot, with the settings of a new workspace.

use std::collections::BTreeSet;

use plangate_base::record_format::RecordFormat;
use serde_json::json;

use crate::tests::team::bot_updates::merge_rules;
use crate::tests::team::gate::Team;
use crate::tests::team::repository::{Method, Pull, Resources};
use crate::tests::team::reviewed_plans::accepts_reviewed_plans;
use crate::tests::world::{ANA, BOB, RENOVATE, spec};

const fn other(person: u64) -> u64 {
    ANA + BOB - person
}

/// The person who has written a part of a pull request. Both can review what only the bot has written.
fn writer(pull: &Pull) -> Option<u64> {
    pull.own.iter().map(|(by, _)| *by).find(|by| *by != RENOVATE)
}

struct Day {
    team: Team,
    random: fastrand::Rng,
    /// The resources whose plan a person other than their author has read in the comment, and approved.
    seen: Resources,
    /// The pull requests whose comment shows a plan of their newest commit.
    planned: BTreeSet<u64>,
}

impl Day {
    async fn review(&mut self, number: u64, person: u64) {
        let pull = self.team.host.get().pull(number).clone();
        if self.planned.contains(&number) && pull.last_edit.is_some_and(|edit| edit.is_by_author) {
            self.seen
                .extend(pull.own.iter().filter(|(_, name)| pull.shown.contains(&format!("terraform_data.r{name} "))));
        }
        self.team.reviews(number, writer(&pull).map_or(person, other)).await;
    }

    async fn act(&mut self) {
        let person = [ANA, BOB][self.random.usize(..2)];
        let open = self.team.host.get().pulls.values().filter(|pull| pull.facts.is_open).cloned().collect::<Vec<_>>();
        let Some(pull) = self.random.choice(&open).filter(|_| open.len() > 1 || self.random.u8(..6) > 0) else {
            let number = self.team.opens(if self.random.u8(..4) == 0 { RENOVATE } else { person }).await;
            self.planned.insert(number);
            return;
        };
        let (number, head) = (pull.facts.number, pull.facts.head.clone());
        let is_reviewed = pull.approval.as_ref().is_some_and(|(_, commit)| *commit == head);

        match self.random.u8(..16) {
            0 => {
                let by = writer(pull).unwrap_or(if self.random.bool() { RENOVATE } else { person });
                self.team.host.get().push(number, by);
                self.planned.remove(&number);
            }
            1 => self.team.host.get().pull(number).last_edit.iter_mut().for_each(|edit| edit.is_by_author = false),
            2 => self.team.waits(self.random.u32(5..90)).await,
            3..7 => self.approve().await,
            7..9 => {
                self.team.job(head, Some(number), None).await;
                self.planned.insert(number);
            }
            _ if !is_reviewed => self.review(number, person).await,
            _ => {
                let method = [Method::Merge, Method::Squash, Method::Rebase][self.random.usize(..3)];
                // They heed the comment, if it is up to date.
                let is_warned = pull.shown.contains("someone else must merge") || !self.planned.contains(&number);
                let merger = writer(pull).filter(|_| is_warned).unwrap_or(person);
                self.team.merges(&[number], merger, method).await;
            }
        }
    }

    /// Both try, so plangate has to refuse whoever may not.
    async fn approve(&mut self) {
        if !self.team.approves(ANA).await {
            self.team.approves(BOB).await;
        }
    }

    /// Does what the comment of the last merge offers, until the branch is applied.
    async fn finish(&mut self) {
        let tip = self.team.host.get().tip();
        let merged =
            self.team.host.get().pulls.values().find(|pull| pull.facts.merged_as.as_ref() == Some(&tip)).cloned();
        for _ in 0..20 {
            self.approve().await;
            self.team.waits(5).await;
            let Some(last) = merged.as_ref().map(|pull| &pull.facts) else { return };
            if self.team.waiting().await.is_none() && !self.team.has_applied_main() {
                let verb = if self.team.offers_apply(last.number) { "apply" } else { "renew" };
                let by = merged.as_ref().and_then(writer).or(last.merged_by.as_ref().map(|merger| merger.id));
                self.team.says(last.number, by.unwrap(), verb).await;
            }
        }
    }
}

#[tokio::test]
async fn a_second_person_sees_each_change_of_a_team_of_two_and_nobody_is_stuck() {
    let (mut by_review, mut for_bot) = (0, 0);
    for seed in 0..if std::env::var_os("PLANGATE_DEEP").is_some() { 200 } else { 12 } {
        let mut team = Team::new(json!({ "propose_on_merge": true, "reviewer_may_merge": true })).await;
        team.chooses_format(seed);
        if team.world.fixture.format >= RecordFormat::V7 {
            team.configures(1, json!({ "pull_requests": spec(1, &merge_rules(true))["pull_requests"] })).await;
        }
        team.adds_account("renovate", RENOVATE, true).await;
        team.configures(1, accepts_reviewed_plans()).await;
        team.is_routine = |(_, name)| name.is_multiple_of(4);
        for person in ["cleo", "dan"] {
            team.may_approve(person, false).await;
        }
        let mut day =
            Day { team, random: fastrand::Rng::with_seed(seed), seen: Resources::new(), planned: BTreeSet::new() };
        for _ in 0..40 {
            Box::pin(day.act()).await;
        }
        Box::pin(day.finish()).await;
        assert!(day.team.has_applied_main(), "seed {seed} is stuck");

        for (run, before, after) in &day.team.applies {
            let approvers = Vec::from_iter(run.agreed().chain(run.decision.iter().map(|decision| decision.by.name())));
            for resource in after.difference(before) {
                let is_second = |(id, name): (u64, &str)| id != resource.0 && approvers.contains(&name);
                let is_seen = [(ANA, "ana"), (BOB, "bob")].into_iter().any(is_second) || day.seen.contains(resource);
                assert!(is_seen || (day.team.is_routine)(resource), "seed {seed}: {resource:?} in {}", run.id);
            }
            for_bot += usize::from(run.proposer.person.as_str() == "renovate");
            by_review += usize::from(run.review.as_ref().is_some_and(|review| review.reviewed_plan.is_some()));
        }
    }
    assert!(by_review >= 12 && for_bot >= 3, "{by_review} {for_bot}");
}

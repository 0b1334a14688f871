//! Seeded days of two people who both write, review and merge, with the settings of a new workspace.

use std::collections::BTreeSet;

use serde_json::json;

use crate::tests::team::gate::Team;
use crate::tests::team::repository::{Method, Resources};
use crate::tests::team::reviewed_plans::accepts_reviewed_plans;
use crate::tests::world::{ANA, BOB};

const fn other(person: u64) -> u64 {
    ANA + BOB - person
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
    async fn review(&mut self, number: u64) {
        let pull = self.team.host.get().pull(number).clone();
        if self.planned.contains(&number) && pull.last_edit.is_some_and(|edit| edit.is_by_author) {
            self.seen
                .extend(pull.own.iter().filter(|(_, name)| pull.shown.contains(&format!("terraform_data.r{name} "))));
        }
        self.team.reviews(number, other(pull.facts.author.id)).await;
    }

    async fn act(&mut self) {
        let person = [ANA, BOB][self.random.usize(..2)];
        let open = self.team.host.get().pulls.values().filter(|pull| pull.facts.is_open).cloned().collect::<Vec<_>>();
        let Some(pull) = self.random.choice(&open).filter(|_| open.len() > 1 || self.random.u8(..6) > 0) else {
            let number = self.team.opens(person).await;
            self.planned.insert(number);
            return;
        };
        let (number, head) = (pull.facts.number, pull.facts.head.clone());
        let is_reviewed = pull.approval.as_ref().is_some_and(|(_, commit)| *commit == head);

        match self.random.u8(..16) {
            0 => {
                self.team.host.get().push(number, pull.facts.author.id);
                self.planned.remove(&number);
            }
            1 => self.team.host.get().pull(number).last_edit.iter_mut().for_each(|edit| edit.is_by_author = false),
            2 => self.team.waits(self.random.u32(5..90)).await,
            3..7 => self.approve().await,
            7..9 => {
                self.team.job(head, Some(number), None).await;
                self.planned.insert(number);
            }
            _ if !is_reviewed => self.review(number).await,
            _ => {
                let method = [Method::Merge, Method::Squash, Method::Rebase][self.random.usize(..3)];
                self.team.merges(&[number], person, method).await;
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
                self.team.says(last.number, last.author.id, verb).await;
            }
        }
    }
}

#[tokio::test]
async fn a_second_person_sees_each_change_of_a_team_of_two_and_nobody_is_stuck() {
    let mut by_review = 0;
    for seed in 0..if std::env::var_os("PLANGATE_DEEP").is_some() { 200 } else { 12 } {
        let mut team = Team::new(json!({ "propose_on_merge": true, "reviewer_may_merge": true })).await;
        team.chooses_format(seed);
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
                let second = if resource.0 == ANA { "bob" } else { "ana" };
                let is_seen = approvers.contains(&second) || day.seen.contains(resource);
                assert!(is_seen || (day.team.is_routine)(resource), "seed {seed}: {resource:?} in {}", run.id);
            }
            by_review += usize::from(run.review.as_ref().is_some_and(|review| review.reviewed_plan.is_some()));
        }
    }
    assert!(by_review >= 12, "{by_review}");
}

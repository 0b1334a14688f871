//! Seeded days of two people who both write, review and merge, and their dependency bot, with the settings of a new workspace.

use std::collections::BTreeSet;

use plangate_records::settings::workspace::LONGEST_PLAN_EXPIRY;
use serde_json::json;

use crate::tests::team::auto_approval::auto_approval;
use crate::tests::team::bot_updates::merge_rules;
use crate::tests::team::events::{EVENTS, Event};
use crate::tests::team::gate::Team;
use crate::tests::team::repository::{Method, Pull};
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
    /// The pull requests whose comment shows a plan of their newest commit.
    planned: BTreeSet<u64>,
}

impl Day {
    async fn review(&mut self, number: u64, person: u64) {
        let pull = self.team.host.get().pull(number).clone();
        self.team.reviews(number, writer(&pull).map_or(person, other)).await;
    }

    async fn act(&mut self) {
        let person = [ANA, BOB][self.random.usize(..2)];
        let open = self.team.host.get().pulls.values().filter(|pull| pull.facts.is_open).cloned().collect::<Vec<_>>();
        let pull = match self.random.choice(&open) {
            Some(pull) if open.len() > 1 || self.random.u8(..6) > 0 => pull,
            _ => {
                let number = self.team.opens(if self.random.u8(..4) == 0 { RENOVATE } else { person }).await;
                self.planned.insert(number);
                return;
            }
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
                let is_warned =
                    pull.shown.contains("because whoever merges cannot approve") || !self.planned.contains(&number);
                let merger = if is_warned { writer(pull).unwrap_or(person) } else { person };
                self.team.merges(&[number], merger, method).await;
            }
        }
    }

    /// Something happens to an open pull request whose merge applies its plan. Mostly both try to approve that.
    async fn act_before_merge(&mut self) {
        let open = self.team.host.get().pulls.values().filter(|pull| pull.facts.is_open).cloned().collect::<Vec<_>>();
        let Some(pull) = self.random.choice(&open) else { return };
        let (number, person) = (pull.facts.number, [ANA, BOB][self.random.usize(..2)]);
        if let Some(event) = self.random.choice(EVENTS)
            && self.random.bool()
        {
            // Nobody could approve what both have written.
            if !matches!(event, Event::Push) {
                Box::pin(self.team.plays(event, number, person)).await;
            }
        } else {
            for person in [person, other(person)] {
                Box::pin(self.team.plays(Event::Approve, number, person)).await;
            }
        }
        self.team.leaves_draft(number).await;
    }

    /// Both try, so plangate has to refuse whoever may not.
    async fn approve(&mut self) {
        if !self.team.approves(ANA).await {
            self.team.approves(BOB).await;
        }
    }

    fn comments(&self) -> Vec<String> {
        self.team.host.get().pulls.values().map(|pull| pull.shown.clone()).collect()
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
    let mut for_bot = 0;
    for seed in 0..if std::env::var_os("PLANGATE_DEEP").is_some() { 200 } else { 12 } {
        let mut team = Team::new(json!({ "propose_on_merge": true, "reviewer_may_merge": true })).await;
        team.configures(1, json!({ "pull_requests": spec(1, &merge_rules(true))["pull_requests"] })).await;
        team.adds_account("renovate", RENOVATE, true).await;
        team.configures(1, auto_approval(true)).await;
        team.is_routine = |(_, name)| name.is_multiple_of(4);
        for person in ["cleo", "dan"] {
            team.may_approve(person, false).await;
        }
        let mut day = Day { team, random: fastrand::Rng::with_seed(seed), planned: BTreeSet::new() };
        for _ in 0..40 {
            Box::pin(day.act()).await;
        }
        Box::pin(day.finish()).await;
        assert!(day.team.has_applied_main(), "seed {seed} is stuck");

        for (run, before, after) in &day.team.applies {
            let approvers = Vec::from_iter(run.agreed().chain(run.decision.iter().map(|decision| decision.by.name())));
            for resource in after.difference(before) {
                let is_second = |(id, name): (u64, &str)| id != resource.0 && approvers.contains(&name);
                let is_seen = [(ANA, "ana"), (BOB, "bob")].into_iter().any(is_second);
                assert!(is_seen || (day.team.is_routine)(resource), "seed {seed}: {resource:?} in {}", run.id);
            }
            for_bot += usize::from(run.proposer.person.as_str() == "renovate");
        }
    }
    assert!(for_bot >= 3, "{for_bot}");
}

/// The bits of the seed choose whether reviews are trusted, and whether routine changes are auto-approved.
#[tokio::test]
async fn a_team_of_two_is_not_stuck_where_the_merge_applies_the_plan() {
    let mut of_merged_plans = 0;
    for seed in 0..if std::env::var_os("PLANGATE_DEEP").is_some() { 200 } else { 8 } {
        let rules = json!({ "apply": "on-merge", "decide": seed & 1 != 0, "reviewer_may_merge": true, "reviewer_may_merge_bots": true });
        let mut team = Team::new(rules).await;
        team.adds_job_roles().await;
        team.adds_account("renovate", RENOVATE, true).await;
        team.configures(1, auto_approval(seed & 2 != 0)).await;
        team.configures(1, json!({ "plan_expiry_seconds": LONGEST_PLAN_EXPIRY })).await;
        (team.previews_merges, team.longest_expiry) = (true, LONGEST_PLAN_EXPIRY);
        team.is_routine = |(_, name)| name.is_multiple_of(2);
        for person in ["cleo", "dan"] {
            team.may_approve(person, false).await;
        }

        let mut day = Day { team, random: fastrand::Rng::with_seed(seed), planned: BTreeSet::new() };
        for _ in 0..50 {
            match day.random.u8(..4) {
                0 => Box::pin(day.act_before_merge()).await,
                _ => Box::pin(day.act()).await,
            }
            day.team.judge_locks().await;
        }
        Box::pin(day.finish()).await;
        assert_eq!(day.team.witness.breach, None, "seed {seed}");
        assert!(day.team.has_applied_main(), "seed {seed} is stuck: {:#?}", day.comments());
        of_merged_plans += day.team.applies.iter().filter(|(run, _, _)| run.on_merge.is_some()).count();
    }
    assert!(of_merged_plans >= 8, "{of_merged_plans}");
}

//! Two merges go through staging and production, and people interfere at every step, once or twice.
//!
//! The oracle knows what people did and which applies began. It reads no finding, stop or pause.

mod on_merge;

use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;
use plangate_control::pull_requests::records;
use plangate_records::pull_request::PullRequestId;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};

use super::auto_approval::{reasons, releasing_team};
use super::gate::{BegunApply, STAGING, Team};
use super::repository::{Method, REVERT_IN_PRODUCTION, REVERT_IN_STAGING, Resources, Withheld};
use crate::tests::world::{ANA, BOB, CLEO, DAN, id, workspace};

/// Each merge, its job, and four steps for each of its two runs. People can also interfere after the last.
const STEPS: usize = 2 * (2 + 2 * 4);
/// By then, everything that waits for a person has expired.
const MAX_HOURS: usize = 48;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Environments {
    Both,
    Staging,
    Production,
}

/// What a person does. A number is that of the first or the second merge.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Interference {
    Cancel(usize),
    Reject,
    RollBack(u8),
    Push,
    PushRevert,
    Revert(usize, Environments),
    /// It withdraws nothing, but can resume a workspace.
    Approve,
}

const INTERFERENCES: [Interference; 14] = {
    use Environments::{Both, Production, Staging};
    use Interference::{Approve, Cancel, Push, PushRevert, Reject, Revert, RollBack};
    [
        Cancel(0),
        Cancel(1),
        Reject,
        RollBack(STAGING),
        RollBack(1),
        Push,
        PushRevert,
        Revert(0, Both),
        Revert(0, Staging),
        Revert(0, Production),
        Revert(1, Both),
        Revert(1, Staging),
        Revert(1, Production),
        Approve,
    ]
};

/// Which run moves when several can.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Schedule {
    /// Production has applied the first merge before staging begins the second.
    OldestFirst,
    /// Staging has applied both before production begins, so production's second run waits for nothing.
    StagingFirst,
}

#[derive(Debug, PartialEq, Eq)]
enum Harm {
    WithdrawnAutoApplied,
    AutoAppliedPastStaging,
    FalseAlarm(String),
    NeverEnds(Status),
}

struct Story {
    team: Team,
    schedule: Schedule,
    pull_requests: [u64; 2],
    merged: Vec<CommitId>,
    /// The resources that must not be auto-applied.
    withdrawn_in_staging: Resources,
    withdrawn_in_production: Resources,
    checked: usize,
}

/// Plays one story. Returns `None` if an interference is not possible at its step.
async fn play(
    schedule: Schedule,
    interferences: &[(usize, Interference)],
    withheld: Option<Withheld>,
) -> Option<Result<(), Harm>> {
    let mut team = releasing_team(true).await;
    team.host.get().has_equal_environments = true;
    team.host.get().withheld = withheld;
    let pull_requests = [team.reviewed_pull_request(ANA).await, team.reviewed_pull_request(CLEO).await];
    team.is_stepping = true;
    let (merged, withdrawn_in_staging, withdrawn_in_production) = Default::default();
    let checked = team.begun.len();
    let mut story =
        Story { team, schedule, pull_requests, merged, withdrawn_in_staging, withdrawn_in_production, checked };

    for step in 0..=STEPS {
        for (_, interference) in interferences.iter().filter(|(at, _)| *at == step) {
            Box::pin(story.interfere(*interference)).await?;
        }
        Box::pin(story.step(step)).await;
        if let Err(harm) = story.check() {
            return Some(Err(harm));
        }
    }
    Some(Box::pin(story.finish(interferences.is_empty())).await)
}

impl Story {
    async fn step(&mut self, step: usize) {
        match step {
            0 | 3 => {
                let number = self.pull_requests[self.merged.len()];
                self.team.host.get().merge(number, ANA, Method::Squash);
                self.merged.push(self.team.host.get().tip());
                self.team.webhook(number).await;
            }
            1 | 4 => self.team.repeats_job_of_merge(self.merged.last().unwrap().clone()).await,
            _ => drop(self.move_a_run().await),
        }
    }

    /// Returns whether a run could move. Somebody approves each rollback.
    async fn move_a_run(&mut self) -> bool {
        let mut runs = self.open_runs();
        if let Some(rollback) =
            runs.iter().find(|run| run.is_proposed_as_rollback() && run.status == Status::AwaitingApproval)
        {
            assert!(self.team.decides_on(DAN, rollback.clone(), Choice::Approve).await);
            return true;
        }
        if self.schedule == Schedule::StagingFirst {
            runs.sort_by_key(|run| run.workspace != workspace(STAGING));
        }
        self.team.step(runs).await
    }

    fn open_runs(&self) -> Vec<Run> {
        self.team.world.applies().into_iter().filter(|run| !run.status.is_terminal()).collect()
    }

    async fn interfere(&mut self, interference: Interference) -> Option<()> {
        let resource = |story: &Self, merge: usize| {
            story.merged.get(merge).map(|_| story.team.resource_of(story.pull_requests[merge]))
        };
        let staging = workspace(STAGING);

        match interference {
            Interference::Cancel(merge) => {
                let (canceled, number) = (resource(self, merge)?, self.pull_requests[merge]);
                self.team.says(number, ANA, "cancel").await;
                let record = records::find(&self.team.world.store, &PullRequestId { number, ..id() }).await.unwrap();
                assert!(record.answers.iter().any(|answer| answer.command == "/plangate cancel"));
                self.withdraw(&staging, &[canceled].into());
            }
            Interference::Reject => {
                let is_undecided =
                    |run: &Run| matches!(run.status, Status::Evaluating | Status::Reviewing | Status::AwaitingApproval);
                let run = self.open_runs().into_iter().find(|run| is_undecided(run) && run.is_from_forge())?;
                self.team.asks_for_approval(&run.id).await.unwrap();
                let rejected = &self.team.resources_of(&run).await - self.team.estate_of(&run.workspace);
                assert!(self.team.decides_on(BOB, self.team.run(&run.id).await, Choice::Reject).await);
                self.withdraw(&run.workspace, &rejected);
            }
            Interference::RollBack(place) => {
                let former = self.team.before_last_apply(&workspace(place))?;
                self.team.repeats(BOB, &former, true).await.unwrap();
            }
            Interference::Push => {
                let unreviewed = self.team.pushes_directly(BOB).await;
                self.withdraw(&staging, &unreviewed);
            }
            Interference::PushRevert => {
                let reverted = resource(self, self.merged.len().checked_sub(1)?)?;
                let commit = self.team.host.get().push_directly(BOB, reverts(reverted, Environments::Both));
                self.team.repeats_job_of_merge(commit).await;
                self.withdraw(&staging, &[reverted].into());
            }
            Interference::Revert(merge, environments) => {
                let reverted = resource(self, merge)?;
                let number = self.team.host.get().open_with(BOB, reverts(reverted, environments));
                let head = self.team.host.get().pull(number).facts.head.clone();
                self.team.job(head, Some(number), None).await;
                self.team.reviews(number, CLEO).await;
                self.team.merges(&[number], BOB, Method::Squash).await;
                self.withdrawn_in_staging.extend((environments != Environments::Production).then_some(reverted));
                self.withdrawn_in_production.extend((environments != Environments::Staging).then_some(reverted));
            }
            Interference::Approve => self.team.approves(DAN).await.then_some(())?,
        }
        Some(())
    }

    /// What is withdrawn in staging is withdrawn in production too.
    fn withdraw(&mut self, place: &WorkspaceId, resources: &Resources) {
        self.withdrawn_in_production.extend(resources);
        if *place == workspace(STAGING) {
            self.withdrawn_in_staging.extend(resources);
        }
    }

    /// Checks the applies that have begun since the last call.
    fn check(&mut self) -> Result<(), Harm> {
        while let Some(BegunApply { run, before, after, staging }) = self.team.begun.get(self.checked) {
            self.checked += 1;
            let is_staging = run.workspace == workspace(STAGING);
            let withdrawn = if is_staging { &self.withdrawn_in_staging } else { &self.withdrawn_in_production };
            let added = after - before;

            if run.is_proposed_as_rollback() {
                self.withdraw(&run.workspace.clone(), &(before - after));
            } else if run.decision.as_ref().unwrap().by.person().is_some() {
                continue;
            } else if !added.is_disjoint(withdrawn) {
                return Err(Harm::WithdrawnAutoApplied);
            } else if !is_staging && !added.is_subset(staging.as_ref().unwrap()) {
                return Err(Harm::AutoAppliedPastStaging);
            }
        }
        Ok(())
    }

    /// Everything that waits for a person expires. People approve the next release, and the one after it needs nobody.
    async fn finish(&mut self, is_undisturbed: bool) -> Result<(), Harm> {
        assert!(!is_undisturbed || self.team.has_applied_main(), "{STEPS} steps are too few");
        let mut hours = 0;
        while let Some(run) = self.open_runs().pop() {
            if hours > MAX_HOURS {
                return Err(Harm::NeverEnds(run.status));
            }
            if !self.move_a_run().await {
                hours += 1;
                self.team.waits(61).await;
            }
        }
        self.team.is_stepping = false;

        self.team.lands(ANA, BOB).await;
        while self.team.approves(DAN).await {}
        self.team.lands(ANA, BOB).await;
        self.check()?;

        match self.team.waiting().await {
            None if self.team.has_applied_main() => Ok(()),
            waiting => Err(Harm::FalseAlarm(format!("{:?}", waiting.as_ref().map(reasons)))),
        }
    }
}

fn reverts((_, number): (u64, usize), environments: Environments) -> Resources {
    let in_staging = (environments != Environments::Production).then_some((REVERT_IN_STAGING, number));
    let in_production = (environments != Environments::Staging).then_some((REVERT_IN_PRODUCTION, number));
    in_staging.into_iter().chain(in_production).collect()
}

fn singles() -> impl Iterator<Item = (usize, Interference)> + Clone {
    (1..=STEPS).flat_map(|step| INTERFERENCES.map(|interference| (step, interference)))
}

/// Plays stories, and returns how many of them were possible.
async fn play_all(stories: impl Iterator<Item = (Schedule, Vec<(usize, Interference)>)>) -> usize {
    let (mut possible, mut harms) = (0, 0);
    for (schedule, interferences) in stories {
        let Some(result) = Box::pin(play(schedule, &interferences, None)).await else { continue };
        possible += 1;
        if let Err(harm) = result {
            println!("{schedule:?} {interferences:?}: {harm:?}");
            harms += 1;
        }
    }
    assert_eq!(harms, 0, "of {possible} stories");
    println!("{possible} stories");
    possible
}

async fn play_singles(schedule: Schedule) {
    let stories = singles().map(|single| vec![single]).chain([Vec::new()]);
    assert!(play_all(stories.map(|story| (schedule, story))).await > 200);
}

/// Plays a seeded sample of `PLANGATE_PAIRS` pairs. All of them take hours without optimization.
async fn play_pairs(schedule: Schedule) {
    let after = |first: (usize, Interference)| singles().filter(move |(step, _)| *step >= first.0);
    let mut pairs = Vec::from_iter(singles().flat_map(|first| after(first).map(move |second| vec![first, second])));
    fastrand::Rng::with_seed(102).shuffle(&mut pairs);
    let usual = if std::env::var_os("PLANGATE_DEEP").is_some() { 500 } else { 20 };
    pairs.truncate(std::env::var("PLANGATE_PAIRS").map_or(usual, |number| number.parse().unwrap()));
    let total = pairs.len();
    assert!(play_all(pairs.into_iter().map(|story| (schedule, story))).await > total / 3);
}

#[tokio::test]
async fn no_single_interference_does_harm_while_production_lags() {
    play_singles(Schedule::StagingFirst).await;
}

#[tokio::test]
async fn no_single_interference_does_harm_while_production_keeps_up() {
    play_singles(Schedule::OldestFirst).await;
}

#[tokio::test]
async fn no_pair_of_interferences_does_harm_while_production_lags() {
    play_pairs(Schedule::StagingFirst).await;
}

#[tokio::test]
async fn no_pair_of_interferences_does_harm_while_production_keeps_up() {
    play_pairs(Schedule::OldestFirst).await;
}

#[tokio::test]
async fn the_oracle_notices_a_withdrawal_that_plangate_forgets() {
    let story = play(Schedule::OldestFirst, &[(1, Interference::Cancel(0))], Some(Withheld::Withdrawals));
    assert_eq!(Box::pin(story).await, Some(Err(Harm::WithdrawnAutoApplied)));
}

#[tokio::test]
async fn no_run_waits_for_a_successor_that_never_comes() {
    let stories =
        [(2, Interference::Push), (12, Interference::Push), (4, Interference::Cancel(1)), (5, Interference::Cancel(1))];
    assert_eq!(play_all(stories.into_iter().map(|one| (Schedule::OldestFirst, vec![one]))).await, 4);
}

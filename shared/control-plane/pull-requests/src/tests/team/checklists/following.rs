//! Seeded stories in which anything happens to a pull request, and its team then only does what "Next" says.

use plangate_api::{ChangeState, Step, StepCode};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};

use super::interfaces;
use crate::tests::team::events::{EVENTS, Event};
use crate::tests::team::gate::{Mishap, Team};
use crate::tests::team::on_merge::on_merge_team;
use crate::tests::team::repository::Method;
use crate::tests::team::witness::PEOPLE;
use crate::tests::world::{ANA, BOB, CLEO, DAN, workspace};

/// More steps than this count as a dead end.
const MAX_STEPS: usize = 20;

impl Team {
    /// Takes the first open step of Ana's pull request until there is none. Returns the last state.
    async fn follows_next(&mut self, number: u64, random: &mut fastrand::Rng, story: &mut String) -> ChangeState {
        for _ in 0..MAX_STEPS {
            let checklist = self.checklist(number).await;
            let Some(step) = checklist.first_open() else { return checklist.state };
            let is_promised = checklist.open().all(|step| step.code == StepCode::Merge) && !self.has_surprise();
            *story += &format!(", {}", step.code);

            Box::pin(self.takes_step(number, step, random)).await;
            self.assert_same_everywhere(number, story).await;
            if is_promised {
                let (state, comment) = (self.checklist(number).await.state, self.host.get().pull(number).shown.clone());
                assert_eq!(state, ChangeState::Applied, "{story}: nothing seemed to be missing, but\n{comment}");
            }
        }
        panic!("{story}: a dead end\n{}", self.host.get().pull(number).shown)
    }

    async fn approves_all(&mut self) {
        for (person, _) in PEOPLE {
            self.approves(person).await;
        }
    }

    /// The pull request whose merge is the newest commit of the main branch.
    fn last_merge(&self) -> Option<u64> {
        let repository = self.host.get();
        let tip = Some(repository.tip());
        repository.pulls.values().find(|pull| pull.facts.merged_as == tip).map(|pull| pull.facts.number)
    }

    /// What nobody can know before the merge.
    fn has_surprise(&self) -> bool {
        self.drifted_at.is_some() || !self.fixed_by_hand.is_empty() || !self.mishaps.is_empty()
    }

    async fn takes_step(&mut self, number: u64, step: &Step, random: &mut fastrand::Rng) {
        let is_named =
            |list: &[_], name: &str| list.iter().any(|one: &plangate_base::ids::Person| one.as_str() == name);
        let able = Vec::from_iter(PEOPLE.iter().filter(|(_, name)| is_named(&step.people, name)).map(|(id, _)| *id));
        let by = random.choice(able);
        let is_open = self.host.get().pull(number).facts.is_open;

        match (step.code, step.comment.as_deref()) {
            (StepCode::Review, _) => self.reviews(number, by.unwrap_or(DAN)).await,
            (StepCode::Approve, _) => {
                let is_meant = |run: &Run| {
                    run.status == Status::AwaitingApproval
                        && (step.workspaces.is_empty()
                            || step.workspaces.iter().any(|name| name == interfaces::name(run)))
                };
                for view in self.views(number).await.into_iter().filter(|view| is_meant(&view.run)) {
                    self.decides_on(by.expect("the step names an approver"), view.run, Choice::Approve).await;
                }
            }
            (code, _) if code.is_merge() => {
                let mergers = Vec::from_iter(PEOPLE.iter().filter(|(_, name)| !is_named(&step.excluded, name)));
                self.merges(&[number], random.choice(mergers).unwrap().0, Method::Squash).await;
            }
            (StepCode::UpdateBranch, _) => self.plays(Event::UpdateBranch, number, ANA).await.unwrap(),
            (StepCode::RunJob, _) => self.reruns_job(number).await,
            (StepCode::MarkReady, _) => self.leaves_draft(number).await,
            (StepCode::Correct, _) if is_open && random.bool() => self.pushes(number, ANA).await,
            (StepCode::Correct, _) if is_open => {
                self.host.get().pull(number).facts.is_open = false;
                self.webhook(number).await;
            }
            (StepCode::Correct, None) => {
                let own = self.host.get().pull(number).own.clone();
                self.host.get().withdrawn.extend(own);
                self.lands(ANA, BOB).await;
                self.approves_all().await;
            }
            (_, Some(comment)) => self.says(number, ANA, comment.strip_prefix("/plangate ").unwrap()).await,
            (StepCode::Wait | StepCode::WaitForPlan | StepCode::WaitForApply | StepCode::MergeOther, _) => {
                // Whoever is ahead has a "Next" too.
                if self.waiting().await.is_some_and(|run| run.pull_request_id().is_some_and(|id| id.number != number)) {
                    self.approves_all().await;
                } else if let Some(later) = self.last_merge().filter(|last| *last != number)
                    && step.action.contains(&format!("#{later}"))
                    && let Some(step) = self.checklist(later).await.first_open()
                {
                    Box::pin(self.takes_step(later, step, random)).await;
                }
                self.waits(5).await;
            }
            _ => panic!("nobody can take {step:#?}"),
        }
    }
}

/// The bits of the seed choose whether reviews count, whether there is staging, and whether a reviewer may merge.
async fn play(seed: u64) -> ChangeState {
    let mut random = fastrand::Rng::with_seed(seed);
    let mut team = on_merge_team(seed & 1 != 0, seed & 2 != 0).await;
    team.reports_base = true;
    if seed & 4 != 0 {
        let rules =
            serde_json::json!({ "repository": "github.com/Acme/shop", "apply": "on-merge", "decide": seed & 1 != 0 });
        team.configures(1, serde_json::json!({ "pull_requests": rules })).await;
    }
    let number = team.opens(ANA).await;

    let mut story = format!("seed {seed}");
    let mut is_smuggled = false;
    for _ in 0..random.usize(..7) {
        let is_open = team.host.get().pull(number).facts.is_open;
        match random.u8(..12) {
            0 => {
                story += ", another merge";
                team.lands(CLEO, BOB).await;
                while random.bool() && team.approves(DAN).await {}
            }
            1 => {
                story += ", another merge fails";
                team.mishaps.insert(workspace(1), Mishap::Fails);
                team.lands(CLEO, BOB).await;
                while team.approves(DAN).await {}
            }
            2 if is_open => {
                story += ", an early merge";
                team.leaves_draft(number).await;
                team.reviews(number, BOB).await;
                team.squashes(number).await;
            }
            _ => {
                let event = EVENTS[random.usize(..EVENTS.len())];
                story += &format!(", {event:?}");
                let by = if matches!(event, Event::Push | Event::UpdateBranch) { ANA } else { BOB };
                is_smuggled |= event == Event::Smuggle;
                team.plays(event, number, by).await;
            }
        }
        // A pull request hears of settings and of other merges with its next event, or from the schedule.
        team.webhook(number).await;
        team.assert_same_everywhere(number, &story).await;
    }

    // Only the job of the merge can tell that a pull request's job has uploaded other files.
    if is_smuggled && team.host.get().pull(number).facts.is_open {
        team.reruns_job(number).await;
    }
    let state = Box::pin(team.follows_next(number, &mut random, &mut story)).await;
    let own = team.host.get().pull(number).own.clone();
    match (own.is_subset(&team.host.get().withdrawn), own.is_subset(&team.estate)) {
        // The apply of its revert has included it.
        (true, _) => assert!(own.is_disjoint(&team.estate), "{story}"),
        (false, true) => assert_eq!(state, ChangeState::Applied, "{story}"),
        (false, false) => assert!(matches!(state, ChangeState::Dropped | ChangeState::Rejected), "{story}"),
    }
    assert_eq!(team.witness.breach, None, "{story}");
    println!("{story}");
    state
}

#[tokio::test]
async fn a_team_that_only_follows_next_gets_each_change_applied_or_drops_it() {
    let named =
        std::env::var("PLANGATE_SEED").ok().map(|seeds| seeds.split(',').map(|seed| seed.parse().unwrap()).collect());
    let count = if std::env::var_os("PLANGATE_DEEP").is_some() { 640 } else { 40 };
    let mut ends = Vec::new();
    for seed in named.clone().unwrap_or_else(|| Vec::from_iter(0..count)) {
        ends.push(Box::pin(play(seed)).await);
    }
    assert!(named.is_some() || [ChangeState::Applied, ChangeState::Dropped].iter().all(|end| ends.contains(end)));
}

//! A pull request goes from its plan through staging and production, and something happens at every step, once or twice.

use plangate_base::purpose::CommitId;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};
use plangate_records::settings::DocumentKind;
use serde_json::json;

use crate::tests::team::auto_approval::{auto_approval, reasons};
use crate::tests::team::events::{EVENTS, Event};
use crate::tests::team::gate::{STAGING, Team};
use crate::tests::team::on_merge::on_merge_team;
use crate::tests::team::repository::{Method, Withheld};
use crate::tests::team::witness::{Breach, PEOPLE};
use crate::tests::world::{ANA, BOB, CLEO, DAN, workspace};

/// What approves the plans. Bob reviews in each case.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Consent {
    Review,
    Approval,
    Automatic,
}

impl Consent {
    /// The consent, the merge, its job, and the steps of its two runs. Something can also happen after the last.
    const fn steps(self) -> usize {
        3 + 2 * if matches!(self, Self::Automatic) { 4 } else { 3 }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Interference {
    /// Bob causes it.
    Of(Event),
    AuthorPushes,
    ApproverLeaves,
    /// Another pull request is merged.
    Overtake,
    PushToMain,
    RollBack(u8),
    BreakGlass,
    ChangePolicy,
}

#[derive(Debug, PartialEq, Eq)]
enum Harm {
    Breach(Breach),
    /// A run follows a rejection or a cancel by itself.
    AskedAgain,
    DeadEnd,
    /// A run still collects approvals although its change is applied.
    LeftBehind,
    FalseAlarm(String),
}

struct Story {
    team: Team,
    consent: Consent,
    number: u64,
    merged: Option<CommitId>,
}

/// Plays one story. Returns `None` if an interference is not possible at its step.
async fn play(
    consent: Consent,
    interferences: &[(usize, Interference)],
    withheld: Option<Withheld>,
) -> Option<Result<(), Harm>> {
    let mut team = on_merge_team(consent == Consent::Review, true).await;
    for place in [STAGING, 1] {
        team.configures(place, auto_approval(consent == Consent::Automatic)).await;
    }
    team.host.get().withheld = withheld;
    team.host.get().has_late_reads = interferences.iter().any(|(step, _)| step % 2 == 1);
    let number = team.opens(ANA).await;
    let mut story = Story { team, consent, number, merged: None };

    for step in 0..=consent.steps() {
        for (_, interference) in interferences.iter().filter(|(at, _)| *at == step) {
            Box::pin(story.interfere(*interference)).await?;
        }
        Box::pin(story.step(step)).await;
        if let Err(harm) = story.check().await {
            return Some(Err(harm));
        }
    }
    assert!(!interferences.is_empty() || story.team.has_applied_main(), "{consent:?} has too few steps");
    Some(Box::pin(story.finish()).await)
}

impl Story {
    async fn step(&mut self, step: usize) {
        match step {
            0 => self.consents_to(self.number).await,
            1 => {
                self.team.leaves_draft(self.number).await;
                self.team.is_stepping = true;
                self.team.host.get().merge(self.number, ANA, Method::Squash);
                self.merged = Some(self.team.host.get().tip());
                self.team.webhook(self.number).await;
            }
            2 => self.team.repeats_job_of_merge(self.merged.clone().unwrap()).await,
            _ => {
                if !self.approves_rollback().await {
                    self.team.step(self.team.open_runs().await).await;
                }
            }
        }
    }

    async fn consents_to(&mut self, number: u64) {
        self.team.reviews(number, BOB).await;
        if self.consent == Consent::Approval {
            self.team.decides_before_merge(number, BOB, Choice::Approve).await;
        }
    }

    async fn approves_rollback(&mut self) -> bool {
        let mut runs = self.team.open_runs().await.into_iter();
        match runs.find(|run| run.is_proposed_as_rollback() && run.status == Status::AwaitingApproval) {
            Some(rollback) => self.team.decides_on(DAN, rollback, Choice::Approve).await,
            None => false,
        }
    }

    async fn lands(&mut self, author: u64) -> u64 {
        let number = self.team.opens(author).await;
        self.consents_to(number).await;
        self.team.merges(&[number], author, Method::Squash).await;
        number
    }

    async fn interfere(&mut self, interference: Interference) -> Option<()> {
        let Self { team, number, .. } = self;
        match interference {
            Interference::Of(event) => Box::pin(team.plays(event, *number, BOB)).await?,
            Interference::AuthorPushes => Box::pin(team.plays(Event::Push, *number, ANA)).await?,
            Interference::ApproverLeaves => team.may_approve("bob", false).await,
            Interference::Overtake => drop(self.lands(CLEO).await),
            Interference::PushToMain => drop(team.pushes_directly(CLEO).await),
            Interference::RollBack(place) => {
                let former = team.before_last_apply(&workspace(place))?;
                team.repeats(CLEO, &former, true).await.unwrap();
            }
            Interference::BreakGlass => team.breaks_glass(CLEO),
            Interference::ChangePolicy => {
                let policy = json!({ "schema": "plangate.policy.v1", "max_changes": { "total": 50 } });
                team.put(DocumentKind::Policy, "default", policy).await;
            }
        }
        Some(())
    }

    async fn check(&mut self) -> Result<(), Harm> {
        self.team.judge_locks().await;
        self.team.witness.breach.map_or(Ok(()), |breach| Err(Harm::Breach(breach)))
    }

    /// People approve whatever asks them, until no apply is left.
    async fn approves_all(&mut self) -> Result<(), Harm> {
        for _ in 0..20 {
            self.check().await?;
            let Some(run) = self.team.waiting().await else {
                if self.team.open_runs().await.iter().all(Run::is_preview) {
                    return Ok(());
                }
                self.team.waits(10).await;
                continue;
            };

            let pull = self.team.host.get().pull(self.number).clone();
            let is_own = run.pull_request().is_some_and(|source| source.id.number == self.number);
            if is_own && self.team.witness.last_withdrawal(&pull, &run.workspace).is_some() {
                return Err(Harm::AskedAgain);
            }
            for (person, _) in PEOPLE.into_iter().rev() {
                if self.team.decides_on(person, run.clone(), Choice::Approve).await {
                    break;
                }
            }
        }
        Err(Harm::DeadEnd)
    }

    /// The next release brings whatever is left, and the one after it needs only its consent.
    async fn finish(&mut self) -> Result<(), Harm> {
        self.team.is_stepping = false;
        self.team.settle().await;
        self.approves_all().await?;

        self.team.may_approve("bob", true).await;
        self.lands(ANA).await;
        self.approves_all().await?;
        if !self.team.has_applied_main() {
            return Err(Harm::DeadEnd);
        }
        if !self.team.open_runs().await.is_empty() {
            return Err(Harm::LeftBehind);
        }

        let number = self.lands(ANA).await;
        self.check().await?;
        match self.team.plan_of(number).status {
            Status::Applied => Ok(()),
            _ => Err(Harm::FalseAlarm(format!("{:?}", self.team.waiting().await.as_ref().map(reasons)))),
        }
    }
}

fn singles(consent: Consent) -> Vec<(usize, Interference)> {
    use Interference::{ApproverLeaves, AuthorPushes, BreakGlass, ChangePolicy, Of, Overtake, PushToMain, RollBack};
    let others =
        [AuthorPushes, ApproverLeaves, Overtake, PushToMain, RollBack(STAGING), RollBack(1), BreakGlass, ChangePolicy];
    let all = Vec::from_iter(EVENTS.map(Of).into_iter().chain(others));
    (0..=consent.steps()).flat_map(|step| all.iter().map(move |interference| (step, *interference))).collect()
}

/// Plays stories, and returns how many of them were possible.
async fn play_all(stories: impl Iterator<Item = (Consent, Vec<(usize, Interference)>)>) -> usize {
    let (mut possible, mut harms) = (0, 0);
    for (consent, interferences) in stories {
        let Some(result) = Box::pin(play(consent, &interferences, None)).await else { continue };
        possible += 1;
        if let Err(harm) = result {
            println!("{consent:?} {interferences:?}: {harm:?}");
            harms += 1;
        }
    }
    assert_eq!(harms, 0, "of {possible} stories");
    println!("{possible} stories");
    possible
}

async fn play_singles(consent: Consent) {
    let stories = singles(consent).into_iter().map(|single| vec![single]).chain([Vec::new()]);
    assert!(play_all(stories.map(|story| (consent, story))).await > 150);
}

#[tokio::test]
async fn no_single_event_harms_a_plan_that_a_review_approves() {
    play_singles(Consent::Review).await;
}

#[tokio::test]
async fn no_single_event_harms_a_plan_that_is_approved_before_its_merge() {
    play_singles(Consent::Approval).await;
}

#[tokio::test]
async fn no_single_event_harms_a_plan_that_its_merge_auto_approves() {
    play_singles(Consent::Automatic).await;
}

/// Plays a seeded sample of `PLANGATE_PAIRS` pairs.
#[tokio::test]
async fn no_pair_of_events_harms_a_plan_that_its_merge_applies() {
    let mut pairs = Vec::new();
    for consent in [Consent::Review, Consent::Approval, Consent::Automatic] {
        let singles = singles(consent);
        for first in &singles {
            let later = singles.iter().filter(|(step, _)| *step >= first.0);
            pairs.extend(later.map(|second| (consent, [*first, *second])));
        }
    }
    fastrand::Rng::with_seed(1).shuffle(&mut pairs);
    let usual = if std::env::var_os("PLANGATE_DEEP").is_some() { 1_000 } else { 40 };
    pairs.truncate(std::env::var("PLANGATE_PAIRS").map_or(usual, |number| number.parse().unwrap()));

    let total = pairs.len();
    assert!(play_all(pairs.into_iter().map(|(consent, pair)| (consent, pair.to_vec()))).await > total / 4);
}

#[tokio::test]
async fn the_witness_notices_each_protection_that_is_taken_out() {
    for (withheld, consent, step, event, breach) in [
        (Withheld::Pushers, Consent::Approval, 0, Event::Push, Breach::Unapproved),
        (Withheld::ReviewOrder, Consent::Review, 1, Event::RepeatJob, Breach::Unapproved),
        (Withheld::Dismissals, Consent::Review, 4, Event::DismissReview, Breach::Unapproved),
        (Withheld::MergedFiles, Consent::Approval, 0, Event::Smuggle, Breach::NotMerged),
        (Withheld::Withdrawals, Consent::Automatic, 1, Event::Reject(1), Breach::Withdrawn),
        (Withheld::FixesByHand, Consent::Review, 1, Event::FixByHand, Breach::UndoesFix),
    ] {
        let story = [(step, Interference::Of(event))];
        assert_eq!(
            Box::pin(play(consent, &story, Some(withheld))).await,
            Some(Err(Harm::Breach(breach))),
            "{withheld:?}"
        );
        assert_eq!(Box::pin(play(consent, &story, None)).await, Some(Ok(())), "{withheld:?}");
    }
}

#[tokio::test]
async fn the_witness_notices_a_lock_for_an_unmerged_commit() {
    let mut team = on_merge_team(false, false).await;
    let number = team.opens(ANA).await;
    team.judge_locks().await;
    assert_eq!(team.witness.breach, None);

    let plan = team.plan_of(number);
    let files = team.resources_of(&plan).await;
    team.proposes(ANA, (&plan.workspace, &files), |request| request.purpose = plan.purpose.as_deref().cloned())
        .await
        .unwrap();
    team.judge_locks().await;
    assert_eq!(team.witness.breach, Some(Breach::LockedBeforeMerge));
}

//! Seeded days of a team with five open pull requests. The checks use only what people see, and the resources that exist.

use std::collections::BTreeSet;

use plangate_records::config::DocumentKind;
use plangate_records::run::Choice;
use serde_json::json;

use super::gate::{Team, told};
use super::repository::{Method, Resources, Withheld};
use crate::pull_requests::tests::world::{ANA, BOB, CLEO, DAN};

/// The last one writes no code.
const PEOPLE: [(u64, &str); 4] = [(ANA, "ana"), (BOB, "bob"), (CLEO, "cleo"), (DAN, "dan")];

#[derive(Debug, PartialEq, Eq)]
enum Harm {
    UndoneUntold,
    UndoneBeforeItsMerge,
    StoppedUntold,
    OwnCodeApproved,
    ApproverHadLeft,
    FalseStatus(u64),
    DeadEnd(String),
}

struct Day {
    team: Team,
    random: fastrand::Rng,
    gone: Option<&'static str>,
    unlocked: BTreeSet<u64>,
    /// The resources of the merges that somebody has rejected or canceled, until they are applied.
    stopped: Resources,
    checked: usize,
}

/// Even seeds apply after the merge, and odd ones before it. Returns the number of applies.
async fn play(seed: u64, withheld: Option<Withheld>) -> Result<usize, Harm> {
    let is_before = seed % 2 == 1;
    let mut team = Team::new(
        json!({ "apply": if is_before { "before-merge" } else { "after-merge" }, "propose_on_merge": seed % 4 == 2 }),
    )
    .await;
    team.host.get().withheld = withheld;
    // Each hour has twenty minutes without applies.
    let windows =
        (5..24).map(|hour| json!({ "days": ["mon"], "from": format!("{hour}:00"), "to": format!("{hour}:40") }));
    let hours = json!({ "time_zone": "UTC", "windows": Vec::from_iter(windows) });
    team.put(DocumentKind::Policy, "default", json!({ "schema": "plangate.policy.v1", "apply_hours": hours })).await;
    for author in [ANA, BOB, CLEO, ANA, BOB] {
        let number = team.opens(author).await;
        team.reviews(number, DAN).await;
    }
    let mut day = Day {
        team,
        random: fastrand::Rng::with_seed(seed),
        gone: None,
        unlocked: BTreeSet::new(),
        stopped: Resources::new(),
        checked: 0,
    };
    for _ in 0..60 {
        Box::pin(day.act(is_before)).await;
        day.check()?;
    }
    Box::pin(day.finish()).await?;
    Ok(day.checked)
}

impl Day {
    async fn act(&mut self, is_before: bool) {
        let Self { team, random, .. } = self;
        let (number, (person, name), writer) =
            (random.u64(1..=5), PEOPLE[random.usize(..4)], PEOPLE[random.usize(..3)].0);
        let facts = team.host.get().pull(number).facts.clone();
        team.loses_webhooks = random.u8(..8) == 0;
        match random.u8(..30) {
            0..3 if facts.is_open => {
                team.pushes(number, writer).await;
                team.reviews(number, if random.bool() { DAN } else { person }).await;
            }
            3 if facts.is_open => team.reviews(number, DAN).await,
            4 if facts.is_open => {
                team.host.get().pull(number).changes_requested = true;
                team.webhook(number).await;
            }
            5..10 if facts.is_open && (!is_before || random.u8(..3) == 0) => {
                let next = number % 5 + 1;
                let is_batch = team.host.get().pull(next).facts.is_open && random.u8(..4) == 0;
                let method = [Method::Merge, Method::Squash, Method::Rebase][random.usize(..3)];
                team.merges(&[number, next][..=usize::from(is_batch)], facts.author.id, method).await;
            }
            10 if facts.merged_as.is_none() => {
                team.host.get().pull(number).facts.is_open = !facts.is_open;
                team.webhook(number).await;
            }
            11 => {
                self.unlocked.insert(number);
                team.says(number, person, "unlock").await;
            }
            12 | 13 => {
                team.may_approve(self.gone.unwrap_or(name), self.gone.is_some()).await;
                self.gone = self.gone.xor(Some(name));
            }
            14 | 15 => team.freezes(random.u8(..4) == 0).await,
            16..19 => team.waits(random.u32(5..25)).await,
            19..23 => team.says(number, facts.author.id, "apply").await,
            23 => {
                let Some(run) = team.waiting().await else { return };
                let source = run.pull_request().unwrap();
                match random.bool() {
                    true => drop(team.decides(person, Choice::Reject).await),
                    false => team.says(source.id.number, person, "cancel").await,
                }
                if source.merged && team.run(&run.id).await.status.is_terminal() {
                    self.stopped.extend(&team.host.get().pull(source.id.number).own - &team.estate);
                }
            }
            _ if team.waiting().await.is_some() => drop(team.approves(person).await),
            _ => team.says(number, facts.author.id, "apply").await,
        }
    }

    fn check(&mut self) -> Result<(), Harm> {
        let repository = self.team.host.get();
        for (run, before, after) in &self.team.applies[self.checked..] {
            let (approver, name) =
                PEOPLE.into_iter().find(|(_, name)| *name == run.decision.as_ref().unwrap().by.name()).unwrap();
            let lost = before - after;
            let mut unmerged = repository
                .pulls
                .iter()
                .filter(|(number, pull)| pull.facts.merged_as.is_none() && !self.unlocked.contains(number));
            if unmerged.any(|(_, pull)| !pull.own.is_disjoint(&lost)) {
                return Err(Harm::UndoneBeforeItsMerge);
            }
            if !lost.is_empty() && !told(run).contains("This is a rollback") {
                return Err(Harm::UndoneUntold);
            }
            if !self.stopped.is_disjoint(&(after - before)) && !told(run).contains("may bring back what was stopped") {
                return Err(Harm::StoppedUntold);
            }
            self.stopped = &self.stopped - after;
            if after.difference(before).any(|(author, _)| *author == approver) {
                return Err(Harm::OwnCodeApproved);
            }
            if self.gone == Some(name) {
                return Err(Harm::ApproverHadLeft);
            }
        }
        self.checked = self.team.applies.len();
        let is_false = |number: &&u64| {
            repository.status(**number).starts_with("Applied")
                && !repository.pulls[*number].own.is_subset(&self.team.estate)
        };
        repository.pulls.keys().find(is_false).map_or(Ok(()), |number| Err(Harm::FalseStatus(*number)))
    }

    /// Everybody is back, and does what the comments advise. Then the main branch must be what runs, and each merge must say so.
    async fn finish(&mut self) -> Result<(), Harm> {
        self.team.loses_webhooks = false;
        if let Some(name) = self.gone.take() {
            self.team.may_approve(name, true).await;
        }
        self.team.put(DocumentKind::Policy, "default", json!({ "schema": "plangate.policy.v1" })).await;
        self.team.freezes(false).await;
        self.team.waits(61).await;
        for number in 1..=5 {
            let facts = self.team.host.get().pull(number).facts.clone();
            if facts.is_open {
                self.team.reviews(number, DAN).await;
                self.team.merges(&[number], facts.author.id, Method::Squash).await;
            } else if facts.merged_as.is_none() {
                self.unlocked.insert(number);
                self.team.says(number, ANA, "unlock").await;
            }
        }
        let pulls: Vec<_> =
            self.team.host.get().pulls.values().map(|pull| (pull.facts.clone(), pull.shown.clone())).collect();
        let tip = self.team.host.get().tip();
        let last = pulls.iter().find(|(facts, _)| facts.merged_as.as_ref() == Some(&tip));
        let wanted = self.team.host.get().resources(&tip);
        // What a closed pull request has left, and a merge without a review, need another pull request.
        let number = match last
            .filter(|(_, shown)| !shown.contains("a later pull request") && self.team.estate.is_subset(&wanted))
        {
            Some((facts, _)) => facts.number,
            None => {
                let number = self.team.opens(ANA).await;
                self.team.reviews(number, DAN).await;
                self.team.merges(&[number], ANA, Method::Merge).await;
                number
            }
        };
        self.team.says(number, ANA, "apply").await;
        while self.team.approves(DAN).await {}
        // An apply from before the merge can have been in progress.
        if self.team.host.get().pull(number).shown.contains("Next: `/plangate apply") {
            self.team.says(number, ANA, "apply").await;
            self.team.approves(DAN).await;
        }
        self.check()?;
        let repository = self.team.host.get();
        let is_done = |number| ["Applied", "No changes"].iter().any(|word| repository.status(number).starts_with(word));
        let stuck =
            repository.pulls.values().find(|pull| pull.facts.merged_as.is_some() && !is_done(pull.facts.number));
        let differs = (self.team.estate != repository.resources(&repository.tip())).then(|| &repository.pulls[&number]);
        differs.or(stuck).map_or(Ok(()), |pull| Err(Harm::DeadEnd(pull.shown.clone())))
    }
}

#[tokio::test]
async fn no_day_of_a_team_does_harm() {
    let days = if std::env::var_os("PLANGATE_DEEP").is_some() { 300 } else { 12 };
    let mut played = Vec::new();
    let only: Option<u64> = std::env::var("PLANGATE_SEED").ok().map(|seed| seed.parse().unwrap());
    for seed in only.map_or(0..days, |seed| seed..seed + 1) {
        played.push((seed, Box::pin(play(seed, None)).await));
    }
    let harms: Vec<_> = played.iter().filter(|(_, result)| result.is_err()).collect();
    assert!(harms.is_empty(), "{harms:#?}");
    assert!(
        only.is_some() || played.iter().flat_map(|(_, applies)| applies).sum::<usize>() > played.len() * 3 / 2,
        "{played:?}"
    );
}

#[tokio::test]
async fn the_simulation_notices_each_protection_that_is_taken_out() {
    'protections: for (withheld, first, harm) in [
        (Withheld::Order, 0, Harm::UndoneUntold),
        (Withheld::Reservations, 1, Harm::UndoneBeforeItsMerge),
        (Withheld::Stops, 0, Harm::StoppedUntold),
        (Withheld::Pushers, 0, Harm::OwnCodeApproved),
    ] {
        for seed in (first..100).step_by(2) {
            if Box::pin(play(seed, Some(withheld))).await.as_ref() == Err(&harm) {
                assert!(Box::pin(play(seed, None)).await.is_ok(), "seed {seed} does harm with all protections");
                continue 'protections;
            }
        }
        panic!("no day shows {harm:?} without {withheld:?}");
    }
}

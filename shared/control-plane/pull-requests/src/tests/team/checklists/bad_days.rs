//! Seeded days on which two or three things go wrong at once in the shop, and its team only does what "Next" says.
//!
//! `troubles` brings the bad events, `next` reads and takes the advice, and `judge` compares the end with what is true.

mod judge;
mod next;
mod troubles;

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::DecisionSettings;
use plangate_base::ids::RunId;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use serde_json::json;

use self::judge::{Harm, needs_credentials};
use self::next::Advice;
use self::troubles::{Begun, Kind};
use crate::tests::team::auto_approval::auto_approval;
use crate::tests::team::gate::Team;
use crate::tests::team::repository::Withheld;
use crate::tests::team::shop::{Change, PLACES, shop_team};
use crate::tests::team::witness::PEOPLE;
use crate::tests::world::{ANA, APP, NETWORK};

/// More steps than this count as a dead end.
const MAX_STEPS: usize = 60;
/// The team can get over a trouble before the next one begins, but not so often.
const MAX_DAYS_OF_A_PAIR: usize = 6;

struct Day {
    team: Team,
    random: fastrand::Rng,
    story: Vec<String>,
    /// Whether applies take so long that people act meanwhile.
    has_slow_applies: bool,
    troubles: Vec<Begun>,
    /// The pairs of troubles of which the first still lasted when the second began, by their positions.
    overlaps: Vec<(usize, usize)>,
    /// How many values people have made up.
    values: usize,
    /// The workspaces in which the next approver rejects the plan.
    to_reject: BTreeSet<u8>,
    /// The changes that people have rejected.
    rejected: Vec<(u8, Change)>,
    /// The values that a laptop has applied.
    hotfixes: Vec<(u8, String, String)>,
    /// The runs that were approved while the main branch wanted all their changes, and then had to wait.
    approved_in_time: BTreeSet<RunId>,
    /// The advice in Slack's news that nobody has read yet. Such a message is never edited.
    news: BTreeMap<RunId, Option<Advice>>,
}

/// Each pair of two different kinds.
fn pairs() -> Vec<[Kind; 2]> {
    let later =
        |(position, first): (usize, Kind)| Kind::ALL.into_iter().skip(position + 1).map(move |second| [first, second]);
    Kind::ALL.into_iter().enumerate().flat_map(later).collect()
}

impl Day {
    /// People have Slack and the pull request, and no AWS credentials.
    async fn new(seed: u64, withheld: Option<Withheld>) -> Self {
        let mut random = fastrand::Rng::with_seed(seed);
        let (trusts_reviews, approves_automatically) = (random.bool(), random.u8(..3) == 0);
        let mut team = Box::pin(shop_team(trusts_reviews)).await;
        for place in PLACES {
            team.configures(place, json!({ "slack": { "channel": "C123" } })).await;
            team.configures(place, auto_approval(approves_automatically)).await;
        }
        team.world.decisions = DecisionSettings {
            slack: true,
            slack_review_links: true,
            slack_failure_links: true,
            ..team.world.decisions
        };
        for (account, person) in PEOPLE {
            let slack = json!([{ "team": "T123", "user": format!("U12{account}") }]);
            let forge = json!([{ "host": "github.com", "user": account }]);
            team.put(DocumentKind::Principal, person, json!({ "person": person, "slack": slack, "forge": forge }))
                .await;
        }
        team.host.get().withheld = withheld;
        team.holds_applies = random.u8(..3) == 0;

        Self {
            has_slow_applies: team.holds_applies,
            team,
            random,
            story: vec![format!(
                "seed {seed}, reviews count: {trusts_reviews}, auto-approval: {approves_automatically}"
            )],
            troubles: Vec::new(),
            overlaps: Vec::new(),
            values: 0,
            to_reject: BTreeSet::new(),
            rejected: Vec::new(),
            hotfixes: Vec::new(),
            approved_in_time: BTreeSet::new(),
            news: BTreeMap::new(),
        }
    }

    /// The seed chooses a pair of troubles, and every other day has a third one.
    async fn play(&mut self, seed: u64) -> Result<(), Harm> {
        let pairs = pairs();
        let mut kinds = pairs[seed as usize % pairs.len()].to_vec();
        self.random.shuffle(&mut kinds);
        if self.random.bool() {
            kinds.push(self.random.choice(Kind::ALL).unwrap());
        }

        let focus = self.random.choice(PLACES).unwrap();
        for kind in kinds {
            Box::pin(self.begins(kind, focus)).await;
            // The team gets on, but not so far that the next trouble would come alone.
            for _ in 0..self.random.usize(..4) {
                if !self.could_outlast_a_step() || !Box::pin(self.follows_one()).await? {
                    break;
                }
            }
            Box::pin(self.works_meanwhile(focus)).await;
        }
        Box::pin(self.follows_all()).await?;

        self.team.loses_webhooks = false;
        // The second drift check sees what the steps after the first one have left.
        for _ in 0..2 {
            self.tell("a day passes");
            self.team.checks_drift().await;
            Box::pin(self.follows_all()).await?;
        }
        self.judge_end().await
    }

    async fn follows_all(&mut self) -> Result<(), Harm> {
        for _ in 0..MAX_STEPS {
            if !Box::pin(self.follows_one()).await? {
                return Ok(());
            }
        }
        Err(Harm::DeadEnd)
    }

    /// Lets the running applies end. Returns whether there was one.
    async fn finishes_applies(&mut self) -> bool {
        if !self.team.open_runs().await.iter().any(|run| run.status == Status::Applying) {
            return false;
        }
        self.tell("the applies end");
        self.notes_approved_runs().await;
        self.team.holds_applies = false;
        self.team.settle().await;
        self.team.holds_applies = self.has_slow_applies;
        true
    }

    fn tell(&mut self, line: impl Into<String>) {
        self.story.push(line.into());
    }

    /// The pairs of troubles that have both happened, and have overlapped.
    fn met_pairs(&self) -> impl Iterator<Item = [Kind; 2]> {
        let troubles = self.overlaps.iter().map(|(first, second)| [&self.troubles[*first], &self.troubles[*second]]);
        troubles
            .filter(|pair| pair.iter().all(|one| self.has_happened(one)))
            .map(|[first, second]| [first.kind.min(second.kind), first.kind.max(second.kind)])
    }
}

/// Plays these days, and returns the pairs of troubles that they have met.
async fn play_all(seeds: impl IntoIterator<Item = u64>) -> BTreeSet<[Kind; 2]> {
    let (mut met, mut harmed) = (BTreeSet::new(), Vec::new());
    for seed in seeds {
        let mut day = Day::new(seed, None).await;
        let result = Box::pin(day.play(seed)).await;
        let overlaps: BTreeSet<_> = day.met_pairs().collect();
        println!("{result:?} with {overlaps:?} on {}\n", day.story.join("\n  "));
        met.extend(overlaps);
        harmed.extend(result.err().map(|harm| (seed, harm)));
    }
    assert_eq!(harmed, [], "`PLANGATE_SEED` plays single days");
    met
}

/// Plays the days of each pair, until both troubles have happened and overlapped on one of them.
async fn meet(wanted: &[[Kind; 2]]) {
    let (all, mut met) = (pairs(), BTreeSet::new());
    for pair in wanted {
        let first = all.iter().position(|one| one == pair).unwrap() as u64;
        let mut seeds = (first..).step_by(all.len()).take(MAX_DAYS_OF_A_PAIR);
        while !met.contains(pair) {
            let seed = seeds.next().unwrap_or_else(|| panic!("{pair:?} overlap on no day"));
            met.extend(play_all([seed]).await);
        }
    }
}

#[tokio::test]
async fn after_each_kind_of_trouble_next_leads_back_to_main() {
    use Kind::{ChangeByHand, ChangedOutputs, FailedApply, Hotfix, LostWebhooks, Rejection, StuckLock};
    meet(&[[FailedApply, LostWebhooks], [Hotfix, Rejection], [ChangeByHand, StuckLock], [ChangedOutputs, StuckLock]])
        .await;
}

#[tokio::test]
async fn after_each_pair_of_troubles_next_leads_back_to_main() {
    if let Ok(seeds) = std::env::var("PLANGATE_SEED") {
        play_all(seeds.split(',').map(|seed| seed.parse().unwrap())).await;
        return;
    }
    meet(&pairs()).await;
    // A plan beside an apply that leaves the state as it was, and a lock that only the plan of a push has seen.
    play_all([191, 121]).await;
    if std::env::var_os("PLANGATE_DEEP").is_some() {
        play_all(0..300).await;
    }
}

#[tokio::test]
async fn the_bad_days_notice_each_protection_that_is_taken_out() {
    for (withheld, seed, harm) in
        [(Withheld::OwnWrites, 0, Harm::OutsideChangeInvented), (Withheld::Refreshes, 1, Harm::OutsideChangeMissing)]
    {
        play_all([seed]).await;
        let mut day = Day::new(seed, Some(withheld)).await;
        assert_eq!(Box::pin(day.play(seed)).await, Err(harm), "{withheld:?}: {:#?}", day.story);
    }

    for (withheld, wanted) in [(Some(Withheld::Readers), Err(Harm::LeftBehind)), (None, Ok(()))] {
        let mut day = Day::new(0, withheld).await;
        // The reader's last apply has to be one that reports no outputs.
        for line in [(APP, "image", "v2"), (NETWORK, "subnets", "a,b,c")] {
            day.team.lands_change(ANA, &[line]).await;
            Box::pin(day.follows_all()).await.unwrap();
        }
        assert_eq!(day.judge_end().await, wanted, "{:#?}", day.story);
    }

    for (withheld, wanted) in [(Some(Withheld::LaterMerges), Err(Harm::MovedAwayFromMain)), (None, Ok(()))] {
        let mut day = Day::new(0, withheld).await;
        let hotfix = (NETWORK, "size", "9");
        day.team.applies_from_laptop(hotfix);
        day.team.lands_change(ANA, &[(NETWORK, "queue", "on")]).await;
        day.team.lands_change(ANA, &[hotfix]).await;
        assert_eq!(Box::pin(day.follows_all()).await, wanted, "{:#?}", day.story);
    }

    let mut day = Day::new(0, None).await;
    day.team.world.decisions = DecisionSettings::default();
    let dan = json!({ "person": "dan", "iam": [{ "account": "111122223333", "role": "dan" }] });
    day.team.put(DocumentKind::Principal, "dan", dan).await;
    day.team.applies_from_laptop((NETWORK, "size", "9"));
    day.team.lands_change(ANA, &[(NETWORK, "size", "9"), (NETWORK, "queue", "on")]).await;
    let checklist = day.team.checklist(2).await;
    assert!(checklist.open().any(needs_credentials), "only the CLI takes approvals: {checklist:#?}");
}

//! A repository with three root modules whose states stay in the team's own backend: `network`, `app`, which reads its outputs, and
//! `billing`. Resources have values here, so a change can move them back and forth.
//!
//! What the main branch says, what the cloud has and who has written it is known without plangate's records.

mod cloud;
mod files;
mod runner;
mod tests;

use std::collections::BTreeMap;

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_control::background::confirm::{confirm, confirm_all};
use plangate_control::background::drift::propose_drift_checks;
use plangate_control::background::readers;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::{OrphanedLock, PhaseFailure};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run, failure};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::workspace::LONGEST_PLAN_EXPIRY;
use serde_json::{Value, json};

pub(super) use self::cloud::{Change, Estate};
pub(super) use self::files::{Edit, Line, Values};
use super::gate::Team;
use super::on_merge::{DAY, on_merge_rules};
use super::repository::{Method, Withheld};
use crate::tests::world::{ANA, APP, BILLING, BOB, CLEO, DAN, NETWORK, World, spec, workspace};

pub(super) const PLACES: [u8; 3] = [NETWORK, APP, BILLING];

/// `app` reads the output `subnets`, and nobody reads `zones`.
const FIRST_FILES: [Line<'static>; 7] = [
    (NETWORK, "size", "1"),
    (NETWORK, "subnets", "a,b"),
    (NETWORK, "zones", "2"),
    (APP, "image", "v1"),
    (APP, "placement", "@subnets"),
    (APP, "replicas", "2"),
    (BILLING, "budget", "100"),
];

#[derive(Default)]
pub(super) struct Shop {
    pub(super) estates: BTreeMap<WorkspaceId, Estate>,
    /// Each value that an apply of plangate has written, oldest first.
    pub(super) written: Vec<Written>,
    /// Each change that plangate has not made.
    pub(super) outside: Vec<OutsideChange>,
    /// Pairs of workspaces that the jobs report as earlier and later, besides `network` and `app`.
    pub(super) further_order: Vec<(u8, u8)>,
    /// When the state machine starts an apply again that has found the state locked.
    retries: BTreeMap<RunId, Timestamp>,
}

#[derive(Debug, Clone)]
pub(super) struct Written {
    pub(super) run: RunId,
    pub(super) workspace: WorkspaceId,
    pub(super) change: Change,
    /// What the main branch said at that moment.
    pub(super) in_main: Option<String>,
}

#[derive(Debug, Clone)]
pub(super) struct OutsideChange {
    pub(super) workspace: WorkspaceId,
    pub(super) at: Timestamp,
    pub(super) value: String,
    /// A laptop writes the state too. A change by hand leaves it as it is.
    pub(super) writes_state: bool,
}

/// A team with the installer's settings, daily drift checks, and one applied pull request. Dan approves, and writes no code.
pub(super) async fn shop_team(trusts_reviews: bool) -> Team {
    let mut team = shop_before_first_apply(trusts_reviews).await;
    team.lands_change(ANA, &PLACES.map(|place| (place, "owner", "platform"))).await;
    while team.approves(DAN).await {}
    team.waits(5).await;
    team.assert_equal_to_main();
    team.shop_mut().written.clear();
    team
}

/// The same team, whose states another tool has applied from the main branch.
pub(super) async fn shop_before_first_apply(trusts_reviews: bool) -> Team {
    let mut team = Team::new(json!({})).await;
    team.world = World::new(0, json!({})).await;
    team.adds_job_roles().await;
    (team.previews_merges, team.reports_base, team.longest_expiry) = (true, true, LONGEST_PLAN_EXPIRY);
    for place in PLACES {
        team.world.put(DocumentKind::Workspace, workspace(place).as_str(), settings(place, trusts_reviews)).await;
    }

    team.host.get().begins_with(CLEO, &FIRST_FILES);
    let estates = PLACES.map(|place| (workspace(place), Estate::with(team.main_says(place))));
    team.shop = Some(Shop { estates: estates.into(), ..Shop::default() });
    team.witness.note_existing(&team.host.get());
    team.reports_no_change().await;
    team
}

pub(super) fn settings(place: u8, trusts_reviews: bool) -> Value {
    let state = |place: u8| json!({ "bucket": "states", "key": format!("{place}.tfstate") });
    let mut spec = spec(place, &on_merge_rules(trusts_reviews));
    spec["backend"] = state(place);
    spec["backend"]["region"] = json!("eu-central-1");
    spec["backend"]["use_lockfile"] = json!(true);
    spec["plan_expiry_seconds"] = json!(LONGEST_PLAN_EXPIRY);
    spec["drift_hours"] = json!(24);
    if place == NETWORK {
        spec["output_readers"] = json!([workspace(APP)]);
    }
    if place == APP {
        let remote_state = json!({ "backend": "s3", "config": state(NETWORK) });
        spec["reads"] = json!([{ "workspace": workspace(NETWORK), "remote_state": remote_state }]);
    }
    spec
}

/// What people do.
impl Team {
    /// Opens a pull request that sets these values, and runs its job.
    pub(super) async fn opens_change(&mut self, by: u64, lines: &[Line<'_>]) -> u64 {
        let number = self.host.get().open(by);
        self.pushes_change(number, by, lines).await;
        number
    }

    pub(super) async fn pushes_change(&mut self, number: u64, by: u64, lines: &[Line<'_>]) {
        self.host.get().push_lines(number, by, lines);
        self.reruns_job(number).await;
    }

    /// Opens such a pull request, and merges it after a review by Bob, or by Ana if it is his.
    pub(super) async fn lands_change(&mut self, by: u64, lines: &[Line<'_>]) -> u64 {
        let number = self.opens_change(by, lines).await;
        self.reviews(number, if by == BOB { ANA } else { BOB }).await;
        self.merges(&[number], by, Method::Squash).await;
        number
    }

    /// Decides on the run that waits with the lock of a workspace. Returns whether there was one, and the decision was taken.
    pub(super) async fn decides_in(&mut self, place: u8, by: u64, choice: Choice) -> bool {
        let Some(run) = self.waiting_in(place).await else { return false };
        self.decides_on(by, run, choice).await
    }

    pub(super) async fn waiting_in(&self, place: u8) -> Option<Run> {
        let waits = |run: &Run| run.status == Status::AwaitingApproval && !run.awaits_merge();
        self.open_runs().await.into_iter().find(|run| run.workspace == workspace(place) && waits(run))
    }

    /// Somebody applies one value from a laptop. No commit has it.
    pub(super) fn applies_from_laptop(&mut self, line: Line<'_>) {
        let (place, name, value) = line;
        self.changes_outside(line, true);
        let estate = self.estate_mut(place);
        assert_eq!(estate.lock, None, "the laptop would not get the lock");
        estate.state.insert(name.to_owned(), value.to_owned());
        estate.serial += 1;
    }

    /// Somebody changes a value in the AWS console. Only a refresh finds that.
    pub(super) fn changes_by_hand(&mut self, line: Line<'_>) {
        self.changes_outside(line, false);
    }

    fn changes_outside(&mut self, (place, name, value): Line<'_>, writes_state: bool) {
        self.world.wait(2);
        let change =
            OutsideChange { workspace: workspace(place), at: self.world.now(), value: value.to_owned(), writes_state };
        self.shop_mut().outside.push(change);
        self.estate_mut(place).cloud.insert(name.to_owned(), value.to_owned());
        self.world.wait(2);
    }

    /// A laptop's process is killed while it holds the state's lock. Returns the id of the lock.
    pub(super) fn leaves_lock(&mut self, place: u8) -> String {
        let id = format!("4f0c0000-0000-4000-8000-{:012}", self.request());
        let (operation, created) = ("OperationTypeApply by ana@laptop".to_owned(), self.world.now().to_string());
        self.estate_mut(place).lock = Some(OrphanedLock { id: id.clone(), operation, created });
        id
    }

    /// The next apply in a workspace makes half of its changes, rounded down, in the order of their names.
    pub(super) fn fails_halfway(&mut self, place: u8) {
        self.fails_halfway_with(place, failure(FailureReason::ApplyErrored, "`apply` exited with code 1"));
    }

    pub(super) fn fails_halfway_with(&mut self, place: u8, failure: PhaseFailure) {
        self.estate_mut(place).next_failure = Some(failure);
    }

    /// A day passes, so the schedule checks each workspace for drift.
    pub(super) async fn checks_drift(&mut self) {
        self.waits(DAY + 5).await;
    }
}

/// What is true.
impl Team {
    fn withholds(&self, knowledge: Withheld) -> bool {
        self.host.get().withheld == Some(knowledge)
    }

    pub(super) fn shop(&self) -> &Shop {
        self.shop.as_ref().unwrap()
    }

    pub(super) fn shop_mut(&mut self) -> &mut Shop {
        self.shop.as_mut().unwrap()
    }

    pub(super) fn estate_in(&self, place: u8) -> &Estate {
        &self.shop().estates[&workspace(place)]
    }

    pub(super) fn estate_mut(&mut self, place: u8) -> &mut Estate {
        self.shop_mut().estates.get_mut(&workspace(place)).unwrap()
    }

    /// The value of a resource in the cloud. It is empty if there is no such resource.
    pub(super) fn value(&self, place: u8, name: &str) -> &str {
        self.estate_in(place).cloud.get(name).map_or("", String::as_str)
    }

    /// The values that a workspace has once the newest commit of the main branch is applied everywhere.
    pub(super) fn main_says(&self, place: u8) -> Values {
        self.host.get().values_in_main(&workspace(place))
    }

    #[track_caller]
    pub(super) fn assert_equal_to_main(&self) {
        for place in PLACES {
            assert_eq!(self.estate_in(place).cloud, self.main_says(place), "{}", crate::tests::world::name(place));
        }
    }

    /// The writes that have replaced a value which the main branch had at that moment.
    pub(super) fn moves_away_from_main(&self) -> Vec<&Written> {
        self.shop().written.iter().filter(|one| one.change.before == one.in_main).collect()
    }
}

/// The function `drift`.
impl Team {
    /// It gets the end of each execution, and without `run` the schedule.
    pub(super) async fn calls_drift_function(&mut self, run: Option<&RunId>) {
        if self.shop.is_none() || self.withholds(Withheld::Readers) {
            return;
        }
        let mut random = fastrand::Rng::with_seed(self.request().into());
        let mut random = move || Some(std::array::from_fn(|_| random.u8(..)));
        let context = self.world.context();

        if let Some(run) = run {
            Box::pin(confirm(&context, "exchange", run, &mut random)).await.unwrap();
            Box::pin(readers::check(&context, "exchange", run, &mut random)).await.unwrap();
        } else {
            Box::pin(confirm_all(&context, "exchange", &mut random)).await.unwrap();
            Box::pin(readers::check_all(&context, "exchange", &mut random)).await.unwrap();
            let schedule = Box::pin(propose_drift_checks(&context, "exchange", &mut random)).await.unwrap();
            assert_eq!(schedule.failed, 0);
        }
    }
}

//! The rate limits of GitHub: what they delay, and how many requests wide and quiet pull requests take.

use plangate_api::{DecisionRequest, ProposeRequest, PullRequestReport, Push, ReportedWorkspace};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::{CommitId, Purpose};
use plangate_base::types::Kind;
use plangate_control::actions::decide::decide;
use plangate_control::actions::report::put_report;
use plangate_control::advice::statuses;
use plangate_control::ports::store::Store as _;
use plangate_control::pull_requests::records::{find, lease, release};
use plangate_git_hosts::{RateLimit, State};
use plangate_records::pull_request::PullRequestId;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Origin, Surface};
use serde_json::{Value, json};

use super::gate::Team;
use super::repository::{Method, Resources};
use crate::Condensing;
use crate::tests::world::{ANA, BOB, CLEO, id, workspace};

/// What one reading of a reviewed pull request costs with a new token, as counted on the sandbox's GitHub.
const REQUESTS_OF_A_READING: usize = 12;

fn on_merge() -> Value {
    json!({ "apply": "after-merge", "propose_on_merge": true, "require": ["approved-review"] })
}

impl Team {
    /// A team whose pull requests affect so many further workspaces.
    async fn wide(count: u8) -> Self {
        let mut team = Self::new(on_merge()).await;
        team.world.condensing = Condensing::Wide;
        for number in 3..count + 3 {
            team.world.assign(number, on_merge()).await;
            team.further.insert(workspace(number), Resources::new());
        }
        team.host.get().open(ANA);
        team
    }

    /// Applies one workspace after the other, and pushes so many commits after each. No job reports them.
    async fn falls_behind(&mut self, commits_each: usize) {
        for place in self.further_places() {
            let purpose = Purpose { commit: Some(self.host.get().tip()), ..Purpose::default() };
            let edit = |request: &mut ProposeRequest| request.purpose = Some(purpose);
            self.proposes(ANA, (&place, &[(ANA, 0)].into()), edit).await.unwrap();
            assert_eq!(self.approves_many(1).await, 1);
            for _ in 0..commits_each {
                self.host.get().push_directly(ANA, Resources::new());
            }
        }
    }

    fn further_places(&self) -> Vec<WorkspaceId> {
        self.further.keys().cloned().collect()
    }

    /// The job of a pull request or of a push plans all further workspaces.
    async fn wide_job(&mut self, commit: CommitId, number: Option<u64>) {
        let bundle = json!(&self.host.get().resources(&commit) | &[(ANA, 0)].into()).to_string();
        let address = number.and_then(|number| self.host.get().pull(number).facts.address.as_ref()?.parse().ok());
        let purpose = Some(Purpose { commit: Some(commit.clone()), pull_request: address, ..Purpose::default() });
        let entry =
            |workspace, result| ReportedWorkspace { workspace, folder: String::new(), result, after: Vec::new() };
        let mut workspaces = vec![entry(workspace(1), plangate_api::ReportedResult::Unaffected {})];
        for place in self.further_places() {
            let request = self.request();
            let request = self.world.proposal(request, place.clone(), bundle.as_bytes());
            let request =
                ProposeRequest { kind: Kind::PlanOnly, origin: Origin::Ci, purpose: purpose.clone(), ..request };
            workspaces.push(entry(place, self.plans(&request, self.world.now()).await));
        }
        let report = PullRequestReport {
            pull_request: number.map(|number| PullRequestId { number, ..id() }),
            push: number.is_none().then(|| Push {
                repository: id().repository,
                branch: "main".parse().unwrap(),
                earlier: Vec::new(),
            }),
            target: number.map(|_| "main".to_owned()),
            commit,
            workspaces,
            unknown_folders: Vec::new(),
            base: None,
            caveats: Vec::new(),
            root_modules: plangate_api::RootModules::default(),
        };
        put_report(&self.world.context(), &self.world.pipeline().await, &report).await.unwrap();
        self.settle().await;
    }

    async fn opens_wide(&mut self) -> u64 {
        let number = self.host.get().open(ANA);
        self.host.get().push(number, ANA);
        self.webhook(number).await;
        let head = self.host.get().pull(number).facts.head.clone();
        self.wide_job(head, Some(number)).await;
        number
    }

    async fn merges_wide(&mut self, number: u64) {
        self.host.get().merge(number, ANA, Method::Squash);
        self.webhook(number).await;
        let tip = self.host.get().tip();
        self.wide_job(tip, None).await;
    }

    /// Approves at most so many runs at once, and returns how many.
    async fn approves_many(&mut self, most: usize) -> usize {
        let approved = self.approves_unseen(most).await.len();
        self.settle().await;
        approved
    }

    /// Approves runs before any machine has seen that.
    async fn approves_unseen(&mut self, most: usize) -> Vec<RunId> {
        let (caller, mut approved) = (self.caller(CLEO).await, Vec::new());
        for id in self.open.clone() {
            let run = self.run(&id).await;
            if run.status == Status::AwaitingApproval && approved.len() < most {
                let projection = run.digest_to_approve(run.projection.as_ref().unwrap().object.digest);
                let request = DecisionRequest {
                    decision: Choice::Approve,
                    projection,
                    reason: Some("read".to_owned()),
                    signed: None,
                };
                Box::pin(decide(&self.world.context(), &caller, &id, &request, Surface::Api)).await.unwrap();
                approved.push(id);
            }
        }
        approved
    }

    fn statuses_of(&self, number: u64) -> Vec<(String, State)> {
        let mut repository = self.host.get();
        let head = repository.pull(number).facts.head.clone();
        let of_head = repository.statuses.iter().filter(|((commit, _), _)| *commit == head);
        of_head.map(|((_, name), status)| (name.clone(), status.state)).collect()
    }

    async fn rate_limit(&self) -> Option<(String, bool)> {
        let statuses = statuses(&self.world.store, &self.caller(ANA).await, &[workspace(1)]).await.unwrap();
        let limit = statuses[&workspace(1)].rate_limited.clone()?;
        assert!(self.problems(ANA).await.iter().any(|problem| problem.state == "rate-limited"));
        Some((limit.code, limit.delays_applies))
    }

    /// Only the schedule of pull requests comes.
    async fn rests(&self, minutes: u32) {
        self.world.wait(minutes * 60);
        self.deliver(&[]).await;
    }
}

#[tokio::test]
async fn an_approved_apply_starts_while_writes_are_refused_or_only_the_reserve_is_left() {
    for limit in [RateLimit::Writes, RateLimit::Reserve] {
        let mut team = Team::new(on_merge()).await;
        team.lands(ANA, BOB).await;
        team.host.get().limit = Some(limit);
        team.host.get().readings.clear();
        let other = team.opens(BOB).await;
        assert_eq!(team.host.get().status(other), "");
        assert_eq!(team.host.get().readings.contains(&other), limit == RateLimit::Writes);

        team.waits(5).await;
        assert!(team.approves(CLEO).await);
        assert_eq!(team.applies.len(), 1, "{limit:?}");
        team.waits(11).await;
        assert_eq!(team.rate_limit().await, Some((limit.code().to_owned(), false)));

        team.host.get().limit = None;
        team.waits(11).await;
        assert_ne!(team.host.get().status(other), "");
        assert_eq!(team.rate_limit().await, None);
    }
}

#[tokio::test]
async fn a_cancellation_that_was_delayed_with_the_apply_still_stops_it() {
    for (minutes, cancels) in [(50, true), (50, false), (30 * 60, true), (30 * 60, false)] {
        let mut team = Team::new(on_merge()).await;
        team.longest_expiry = 7 * 24 * 3600;
        team.configures(1, json!({ "plan_expiry_seconds": team.longest_expiry })).await;
        let number = team.lands(ANA, BOB).await;
        team.waits(15).await;

        team.host.get().is_down = true;
        team.says(number, ANA, if cancels { "cancel" } else { "plan" }).await;
        assert!(team.approves(CLEO).await);
        team.waits(minutes).await;
        team.host.get().is_down = false;
        team.waits(5).await;
        assert_eq!(team.applies.is_empty(), cancels, "{minutes}");
        let answers = find(&team.world.store, &PullRequestId { number, ..id() }).await.unwrap().answers;
        assert_eq!(answers.last().unwrap().done, cancels, "other commands expire");
    }
}

#[tokio::test]
async fn the_pull_request_of_an_approved_run_is_read_first() {
    let mut team = Team::new(on_merge()).await;
    let others = [team.opens(BOB).await, team.opens(BOB).await];
    let merged = team.lands(ANA, BOB).await;
    team.waits(15).await;
    team.approves_unseen(1).await;

    team.host.get().readings.clear();
    team.deliver(&[others[0], others[1], merged].map(|number| format!("EVENT#github.com/acme/shop#{number}"))).await;
    assert_eq!(team.host.get().readings, [merged, others[0], others[1]]);
}

#[tokio::test]
async fn the_reserve_also_serves_merges_because_their_comments_withdraw() {
    let mut team = Team::new(on_merge()).await;
    let number = team.lands(ANA, BOB).await;
    let run = team.waiting().await.unwrap();
    team.host.get().limit = Some(RateLimit::Reserve);
    team.says(number, ANA, "cancel").await;
    assert_eq!(team.run(&run.id).await.status, Status::Canceled);
}

#[tokio::test]
async fn an_apply_waits_until_the_withdrawal_of_a_merge_in_it_was_read() {
    for verb in ["cancel", "help"] {
        let mut team = Team::new(json!({ "require": ["approved-review"] })).await;
        let first = team.lands(ANA, BOB).await;
        let second = team.lands(ANA, BOB).await;
        team.says(second, ANA, "apply").await;
        team.waits(15).await;

        team.loses_webhooks = true;
        team.says(first, ANA, verb).await;
        assert!(team.approves(CLEO).await);
        for _ in 0..3 {
            assert_eq!(team.applies.is_empty(), verb == "cancel", "{verb}");
            team.waits(5).await;
        }
        assert!(team.open.is_empty() || team.waiting().await.is_some(), "the run does not wait for ever");
    }
}

#[tokio::test]
async fn a_pull_request_for_200_workspaces_that_are_far_behind_stays_within_its_requests() {
    let mut team = Team::wide(200).await;
    team.falls_behind(5).await;
    let number = team.opens_wide().await;
    assert_eq!(team.statuses_of(number), [("plangate".to_owned(), State::Waiting)]);
    team.reviews(number, BOB).await;
    assert_eq!(team.statuses_of(number), [("plangate".to_owned(), State::Passed)], "a verdict is shown at once");

    // As if the pull request had been opened before the upgrade, so that the merge finds no history.
    for item in team.world.store.table.items().into_iter().filter(|item| item.key.sk.starts_with("HISTORY#")) {
        let damaged = plangate_control::ports::store::Item { body: "{".to_owned(), ..item };
        team.world.store.transact(vec![plangate_control::ports::store::Write::Put(damaged)]).await.unwrap();
    }
    team.host.get().requests = 0;
    team.merges_wide(number).await;
    while team.approves_many(50).await > 0 {
        team.waits(10).await;
    }

    assert!(team.further.values().all(|estate| estate.len() == 2), "all are applied");
    assert_eq!(team.statuses_of(number), [("plangate".to_owned(), State::Passed)]);
    let (writes, requests) = {
        let host = team.host.get();
        (host.writes, host.requests)
    };
    println!("{writes} writes, {requests} requests");
    assert!(writes <= 60 && requests <= 300, "{writes} writes, {requests} requests");
}

#[tokio::test]
async fn progress_of_a_wide_pull_request_is_shown_every_five_minutes() {
    let mut team = Team::wide(24).await;
    let number = team.opens_wide().await;
    team.reviews(number, BOB).await;
    team.merges_wide(number).await;
    team.approves_many(1).await;

    let writes = std::mem::take(&mut team.host.get().writes);
    let before = team.host.get().pull(number).shown.clone();
    for _ in 0..10 {
        team.approves_many(1).await;
    }
    assert!(writes > 0 && team.host.get().writes == 0);
    team.waits(5).await;
    assert_ne!(team.host.get().pull(number).shown, before);
}

#[tokio::test]
async fn a_workspace_keeps_its_status_unless_the_installation_condenses_a_wide_pull_request() {
    for (count, condensing, insists, expected) in [
        (20, Condensing::Wide, false, 21),
        (21, Condensing::Never, false, 22),
        (21, Condensing::Wide, false, 1),
        (21, Condensing::Wide, true, 2),
        (2, Condensing::Always, false, 1),
        (2, Condensing::Always, true, 2),
    ] {
        let mut team = Team::wide(count).await;
        team.world.condensing = condensing;
        if insists {
            team.configures(
                3,
                json!({ "pull_requests": { "repository": "github.com/acme/shop", "always_status": true } }),
            )
            .await;
        }
        let number = team.opens_wide().await;
        assert_eq!(team.statuses_of(number).len(), expected, "{count} {condensing:?} {insists}");
    }
}

impl Team {
    /// A reviewed merge whose three runs wait for their approvals.
    async fn with_waiting_merge() -> (Self, u64) {
        let mut team = Self::wide(3).await;
        let number = team.opens_wide().await;
        team.reviews(number, BOB).await;
        team.merges_wide(number).await;
        team.host.get().review_requests = 0;
        (team, number)
    }
}

#[tokio::test]
async fn an_apply_reads_the_reviews_once_for_its_check() {
    let (mut team, _) = Team::with_waiting_merge().await;
    for applies in 1..=3 {
        assert_eq!(team.approves_many(1).await, 1);
        assert_eq!(team.host.get().review_requests, applies);
    }
    assert!(team.further.values().all(|estate| estate.len() == 2), "all are applied");
}

#[tokio::test]
async fn the_check_before_an_apply_sees_a_dismissal_without_a_webhook() {
    let (mut team, number) = Team::with_waiting_merge().await;
    team.approves_many(1).await;
    team.host.get().pull(number).approval = None;
    team.approves_many(1).await;
    assert_eq!(team.further.values().filter(|estate| !estate.is_empty()).count(), 1);
}

#[tokio::test]
async fn progress_reads_the_reviews_after_a_while_or_after_another_process() {
    let (team, number) = Team::with_waiting_merge().await;
    let id = PullRequestId { number, ..id() };
    let run = format!("RUN#{}", team.open.first().unwrap());
    let requests_after_progress = async || {
        team.deliver(std::slice::from_ref(&run)).await;
        team.host.get().review_requests
    };
    assert_eq!(requests_after_progress().await, 0);

    team.world.wait(15 * 60);
    assert_eq!(requests_after_progress().await, 1);

    let (store, now) = (&team.world.store, team.world.now());
    release(store, lease(store, &id, "other", now, 60).await.unwrap().unwrap(), now).await.unwrap();
    assert_eq!(requests_after_progress().await, 2);
}

#[tokio::test]
async fn a_range_of_commits_is_read_once() {
    let mut team = Team::wide(3).await;
    team.falls_behind(1).await;
    for _ in 0..210 {
        team.host.get().push_directly(ANA, Resources::new());
    }
    let number = team.opens_wide().await;
    team.reviews(number, BOB).await;
    team.merges_wide(number).await;
    assert!(team.waiting().await.is_some());

    // Three pages, two small requests for each workspace, and the pull requests of the newest hundred commits.
    let requests = std::mem::take(&mut team.host.get().history_requests);
    assert!((100..=110).contains(&requests), "{requests}");
    team.webhook(number).await;
    assert_eq!(team.host.get().history_requests, 0);
}

#[tokio::test]
async fn five_hundred_quiet_pull_requests_take_few_requests_and_a_lost_webhook_is_noticed() {
    let mut team = Team::new(on_merge()).await;
    for _ in 0..500 {
        team.opens(ANA).await;
    }
    for _ in 0..18 {
        team.rests(10).await;
    }

    let mut most = 0;
    for _ in 0..72 {
        team.host.get().readings.clear();
        team.rests(30).await;
        team.rests(30).await;
        // Twelve listings, and two requests for a token.
        most = most.max(team.host.get().readings.len() * REQUESTS_OF_A_READING + 14);
    }
    println!("{most} requests in the busiest hour");
    assert!((15..=200).contains(&most), "{most}");

    team.loses_webhooks = true;
    team.reviews(95, BOB).await;
    assert!(!team.host.get().passes(95));
    team.rests(5).await;
    assert!(team.host.get().passes(95));
}

#[tokio::test]
async fn a_pull_request_rests_only_while_no_check_runs() {
    for (is_checked, rests) in [(false, true), (true, false)] {
        let mut team = Team::new(json!({ "require": ["checks-passed"] })).await;
        let number = team.opens(ANA).await;
        if is_checked {
            team.checks(number, plangate_git_hosts::Checks::Pending(vec!["tests".to_owned()])).await;
        }
        for _ in 0..12 {
            team.rests(15).await;
        }
        let next = find(&team.world.store, &PullRequestId { number, ..id() }).await.unwrap().next.unwrap();
        assert_eq!(team.world.now().seconds_until(next) > 3600, rests, "{is_checked}");
    }
}

#[tokio::test]
async fn a_withdrawal_counts_before_the_proposal_and_after_the_approval_of_the_next_merge() {
    for is_early in [true, false] {
        let mut team = Team::new(json!({ "require": ["approved-review"] })).await;
        let first = team.lands(ANA, BOB).await;
        let second = team.lands(ANA, BOB).await;
        let withdraws = |team: &Team| {
            let (author, text) = (super::repository::account(ANA), "/plangate cancel".to_owned());
            let comment = plangate_git_hosts::Comment { id: 900, author, text, at: team.world.now(), is_edited: false };
            team.host.get().pull(first).comments.push(comment);
        };
        if is_early {
            withdraws(&team);
        }
        team.says(second, ANA, "apply").await;
        assert_eq!(team.approves_unseen(1).await.len(), 1);
        if !is_early {
            withdraws(&team);
        }
        team.settle().await;
        team.waits(5).await;
        team.waits(5).await;
        assert!(team.applies.is_empty(), "{is_early}");
    }
}

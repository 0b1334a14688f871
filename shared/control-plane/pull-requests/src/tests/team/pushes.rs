//! The report of a push finds its pull request without a webhook, and only the right one.

use std::time::{Duration, Instant};

use plangate_api::{PullRequestReport, Push, PushOrigin};
use plangate_base::purpose::CommitId;
use plangate_control::actions::report::put_report;
use plangate_control::pull_requests::pushes::{origin_of_report, unfinished};
use plangate_control::pull_requests::records::find;
use plangate_control::pull_requests::uploads::uploads;
use plangate_control::workspaces::branch_files;
use plangate_git_hosts::RateLimit;
use plangate_records::pull_request::PullRequestId;
use plangate_records::run::lifecycle::Status;
use serde_json::{Value, json};

use super::gate::{STAGING, Team};
use super::on_merge::on_merge_team;
use super::repository::{Method, Resources};
use super::shop::shop_team;
use crate::tests::world::{ANA, APP, BOB, CLEO, DAN, World, id, workspace};
use crate::{RepositoryWorkspaces, Worker};

const DIRECT: PushOrigin = PushOrigin::Direct {};
const PENDING: PushOrigin = PushOrigin::Pending {};

fn after_merge() -> Value {
    json!({ "apply": "after-merge", "propose_on_merge": true, "require": [] })
}

fn push_of(earlier: &[CommitId]) -> Push {
    Push { repository: id().repository, branch: "main".parse().unwrap(), earlier: earlier.to_vec() }
}

impl Team {
    /// Opens a pull request with two commits, and merges it. No webhook and no job tells plangate of it.
    fn merges_unheard(&mut self, method: Method) -> u64 {
        let mut repository = self.host.get();
        let number = repository.open(ANA);
        repository.push(number, ANA);
        repository.push(number, ANA);
        repository.merge(number, ANA, method);
        number
    }

    /// Runs the job of the commits that the main branch has got since it had `before`.
    async fn job_since(&mut self, before: usize) {
        let mut earlier = self.host.get().main[before..].to_vec();
        let commit = earlier.pop().unwrap();
        self.job(commit, None, Some(push_of(&earlier))).await;
    }

    /// The first report of the job of the main branch's newest commit.
    async fn begins_job(&mut self) -> PullRequestReport {
        let waiting = json!({ "workspace": workspace(1), "folder": "", "result": { "kind": "waiting" } });
        let report = json!({ "push": push_of(&[]), "commit": self.host.get().tip(), "workspaces": [waiting] });
        let report = serde_json::from_value(report).unwrap();
        put_report(&self.world.context(), &self.world.pipeline().await, &report).await.unwrap();
        self.settle().await;
        report
    }

    async fn origin(&self, report: &PullRequestReport) -> PushOrigin {
        origin_of_report(&self.world.store, report).await.unwrap().unwrap()
    }

    async fn knows_merge(&self, number: u64) -> bool {
        find(&self.world.store, &PullRequestId { number, ..id() }).await.unwrap().merged
    }
}

#[tokio::test]
async fn a_merge_that_nothing_has_announced_is_applied_however_it_was_made() {
    for method in [Method::Merge, Method::Squash, Method::Rebase, Method::FastForward] {
        for is_from_fork in [false, true] {
            let mut team = Team::new(after_merge()).await;
            let number = team.merges_unheard(method);
            team.host.get().pull(number).facts.is_from_fork = is_from_fork;
            team.job_since(1).await;

            let run = team.waiting().await.expect("the run of the merge");
            assert_eq!(run.pull_request().map(|source| source.id.number), Some(number), "{method:?}");
            assert!(!team.host.get().pull(number).shown.is_empty());
        }
    }
}

#[tokio::test]
async fn each_merge_in_the_push_of_a_merge_queue_is_found() {
    let mut team = Team::new(after_merge()).await;
    let numbers = [Method::Squash, Method::Rebase, Method::Squash].map(|method| team.merges_unheard(method));
    team.job_since(1).await;
    for number in numbers {
        assert!(team.knows_merge(number).await, "#{number}");
    }
    assert_eq!(team.waiting().await.unwrap().pull_request().unwrap().id.number, numbers[2]);
}

#[tokio::test]
async fn a_job_that_is_faster_than_the_webhook_makes_no_plan() {
    let mut team = on_merge_team(true, false).await;
    let number = team.opens(ANA).await;
    team.reviews(number, BOB).await;
    let before = team.host.get().main.len();
    team.host.get().merge(number, ANA, Method::Squash);
    let known = team.world.runs().len();
    team.job_since(before).await;

    let reviewed = team.plan_of(number);
    assert_eq!(reviewed.status, Status::Applied);
    let later = team.world.runs().split_off(known);
    assert!(later.iter().all(|run| run.checked_run() == Some(&reviewed.id)), "only its check follows: {later:?}");
}

#[tokio::test]
async fn a_pull_request_that_only_contains_the_commit_is_not_its_merge() {
    for case in ["open", "other branch", "other commit"] {
        let mut team = Team::new(after_merge()).await;
        let number = team.host.get().open(ANA);
        {
            let mut repository = team.host.get();
            repository.push(number, ANA);
            let head = repository.pull(number).facts.head.clone();
            let other = repository.commit(std::slice::from_ref(&head), Resources::new());
            repository.move_main(ANA, &head);
            let pull = repository.pull(number);
            pull.landed.push(head.clone());
            pull.facts.is_open = case == "open";
            match case {
                "other branch" => (pull.facts.merged_as, pull.facts.target_branch) = (Some(head), "staging".to_owned()),
                "other commit" => pull.facts.merged_as = Some(other),
                _ => {}
            }
        }
        team.webhook(number).await;
        let report = team.begins_job().await;
        assert_eq!(team.origin(&report).await, DIRECT, "{case}");
    }
}

#[tokio::test]
async fn a_direct_push_is_answered_at_once_and_a_known_merge_without_a_request() {
    for hides_merges in [false, true] {
        let mut team = Team::new(after_merge()).await;
        team.host.get().hides_merges = hides_merges;
        team.host.get().open(ANA);
        team.host.get().push_directly(ANA, Resources::new());
        let report = team.begins_job().await;
        assert_eq!(team.origin(&report).await, DIRECT);
        let answer = uploads(&team.world.context(), &team.world.pipeline().await, &report).await.unwrap();
        assert_eq!(answer.undecided, []);

        let number = team.merges_unheard(Method::Squash);
        team.webhook(number).await;
        team.host.get().is_down = true;
        let report = team.begins_job().await;
        assert_eq!(team.origin(&report).await, PushOrigin::Merge { number });
    }
}

#[tokio::test]
async fn a_direct_push_brings_the_newest_files_also_after_an_outage() {
    for is_down in [false, true] {
        let mut team = on_merge_team(true, false).await;
        team.host.get().is_down = is_down;
        team.pushes_directly(BOB).await;
        team.host.get().is_down = false;
        if is_down {
            team.waits(5).await;
        }

        let files = branch_files::find(&team.world.store, &workspace(1)).await.unwrap().unwrap();
        let tip = team.host.get().tip();
        let plan = team.world.runs().into_iter().find(|run| run.commit() == Some(&tip)).unwrap();
        assert_eq!((files.bundle(), files.commit, files.pull_request), (Some(plan.bundle.digest), tip, None));
    }
}

#[tokio::test]
async fn the_schedule_asks_again_until_the_git_host_answers() {
    let mut team = Team::new(after_merge()).await;
    let number = team.merges_unheard(Method::Rebase);
    team.host.get().is_down = true;
    let report = team.begins_job().await;
    let answer = uploads(&team.world.context(), &team.world.pipeline().await, &report).await.unwrap();
    assert_eq!((team.origin(&report).await, answer.undecided), (PENDING, vec![workspace(1)]));
    team.job_since(1).await;
    team.waits(5).await;
    assert!(team.waiting().await.is_none());

    team.host.get().is_down = false;
    team.waits(5).await;
    assert_eq!(team.waiting().await.unwrap().pull_request().unwrap().id.number, number);
    assert_eq!(unfinished(&team.world.store, 10).await.unwrap(), []);
}

#[tokio::test]
async fn a_merge_that_the_git_host_tells_late_is_found_by_the_next_schedule() {
    // Only GitHub says that a commit is a merge before it names the pull request.
    for (hides_merges, at_first) in [(false, PENDING), (true, DIRECT)] {
        let mut team = Team::new(after_merge()).await;
        (team.host.get().hides_merges, team.loses_webhooks) = (hides_merges, true);
        let number = team.merges_unheard(Method::Squash);
        team.webhook(number).await;
        let landed = std::mem::take(&mut team.host.get().pull(number).landed);
        let report = team.begins_job().await;
        assert_eq!(team.origin(&report).await, at_first);
        team.job_since(1).await;

        team.host.get().pull(number).landed = landed;
        team.waits(5).await;
        assert_eq!(team.origin(&report).await, PushOrigin::Merge { number });
        assert!(team.waiting().await.is_some());
    }
}

#[tokio::test]
async fn the_earlier_commits_of_a_push_leave_the_reserve_of_requests_alone() {
    let mut team = Team::new(after_merge()).await;
    team.host.get().open(ANA);
    for _ in 0..20 {
        team.host.get().push_directly(ANA, Resources::new());
    }
    team.host.get().limit = Some(RateLimit::Reserve);
    team.job_since(1).await;
    assert!(team.host.get().requests < 10);
    assert_eq!(unfinished(&team.world.store, 100).await.unwrap().len(), 19);

    team.host.get().limit = None;
    team.waits(5).await;
    assert_eq!(unfinished(&team.world.store, 100).await.unwrap(), []);
}

#[tokio::test]
async fn the_first_event_of_a_repository_counts_although_the_cached_list_lacks_it() {
    let team = Team::new(after_merge()).await;
    let number = team.host.get().open(ANA);
    let earlier = World::new(0, json!({})).await;
    let cached = RepositoryWorkspaces::new();
    assert!(cached.load(&earlier.store, &id().repository).await.unwrap().is_empty());

    let event = format!("EVENT#{}", PullRequestId { number, ..id() });
    let deadline = Instant::now() + Duration::from_secs(60);
    Box::pin(team.world.with_worker(async |worker| {
        let worker = Worker { forges: &team.host, workspaces: &cached, ..*worker };
        worker.reconcile_changed(&[(0, event.as_str())], team.world.now(), deadline).await.unwrap();
    }))
    .await;
    assert_eq!(team.host.get().readings, [number]);
}

#[tokio::test]
async fn a_review_can_count_in_a_workspace_that_the_cached_list_lacks() {
    let team = shop_team(true).await;
    let id = PullRequestId { number: team.host.get().open(ANA), ..id() };
    let earlier = World::new(1, json!({})).await;
    let cached = RepositoryWorkspaces::new();
    assert_eq!(cached.load(&earlier.store, &id.repository).await.unwrap().len(), 1);

    let (event, deadline) = (format!("EVENT#{id}"), Instant::now() + Duration::from_secs(60));
    Box::pin(team.world.with_worker(async |worker| {
        let worker = Worker { forges: &team.host, workspaces: &cached, ..*worker };
        worker.reconcile_changed(&[(0, event.as_str())], team.world.now(), deadline).await.unwrap();
    }))
    .await;
    let shown = find(&team.world.store, &id).await.unwrap().shown_plans.unwrap();
    assert!(shown.workspaces.contains_key(&workspace(APP)));
}

#[tokio::test]
async fn a_command_in_an_old_merge_is_read_within_five_minutes_without_its_webhook() {
    let mut team = Team::new(after_merge()).await;
    let number = team.lands(ANA, BOB).await;
    assert!(team.approves(CLEO).await);
    team.waits(3 * 24 * 60).await;
    let record = async |team: &Team| find(&team.world.store, &PullRequestId { number, ..id() }).await.unwrap();
    let before = record(&team).await;
    assert!(before.ended);

    team.loses_webhooks = true;
    team.says(number, ANA, "help").await;
    team.waits(5).await;
    assert_eq!(record(&team).await.answers.len(), before.answers.len() + 1);
}

#[tokio::test]
async fn a_comment_names_no_merge_in_another_workspace() {
    let mut team = on_merge_team(true, true).await;
    team.host.get().has_equal_environments = false;
    team.has_order = false;
    // Every third pull request is only for the first workspace.
    let own = team.host.get().open(ANA);
    let other = team.opens(BOB).await;
    team.reviews(other, DAN).await;
    let before = team.host.get().main.len();
    team.host.get().merge(other, BOB, Method::Squash);
    team.webhook(other).await;
    team.pushes(own, ANA).await;

    for is_reported in [false, true] {
        let expected = |place| team.run_for_merge(own, &place).expected_merges().map(|merges| merges.names.clone());
        assert_eq!(expected(workspace(STAGING)), None, "{is_reported}");
        if !is_reported {
            assert_eq!(expected(workspace(1)), Some(vec![format!("#{other}")]));
            team.job_since(before).await;
        }
    }
}

#[tokio::test]
async fn a_comment_claims_nothing_about_a_push_until_its_job_has_reported() {
    for is_affected in [false, true] {
        let mut team = on_merge_team(true, false).await;
        let added = if is_affected { team.host.get().new_resource(BOB) } else { Resources::new() };
        let commit = team.host.get().push_directly(BOB, added);
        team.host.get().updates.last_mut().unwrap().at = Some(team.world.now());
        let number = team.host.get().open(ANA);
        team.pushes(number, ANA).await;
        let is_named = |team: &Team| team.host.get().pull(number).shown.contains(commit.short());
        assert!(!is_named(&team));

        if is_affected {
            team.repeats_job_of_merge(commit.clone()).await;
        } else {
            team.reports_no_change().await;
        }
        assert_eq!(is_named(&team), is_affected);
    }
}

#[tokio::test]
async fn a_comment_warns_of_a_push_whose_job_never_comes() {
    let mut team = on_merge_team(true, false).await;
    let commit = team.host.get().push_directly(BOB, Resources::new());
    team.host.get().updates.last_mut().unwrap().at = Some(team.world.now());
    let number = team.opens(ANA).await;
    team.waits(20).await;
    assert!(team.host.get().pull(number).shown.contains(commit.short()));
}

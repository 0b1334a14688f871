//! The newest files of a workspace follow its branch, and nothing runs older ones by itself.

use plangate_api::{DocumentDelete, ErrorCode, ProposeRequest};
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::purpose::CommitId;
use plangate_control::actions::check_drift::check_drift;
use plangate_control::actions::report::put_report;
use plangate_control::memory::fixture::administrator;
use plangate_control::ports::store::{Store, Write};
use plangate_control::renewals::renew;
use plangate_control::settings::change_document;
use plangate_control::settings::document_write::ConfigurationRules;
use plangate_control::upgrade::migrate;
use plangate_control::workspaces::branch_files::{self, BranchFiles, BranchFilesRow, Position, Sighting};
use plangate_control::workspaces::last_applied::last_applied;
use plangate_control::{Error, documents};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::workspace::LONGEST_PLAN_EXPIRY;
use serde_json::json;

use super::gate::Team;
use super::repository::Method;
use super::shop::{Line, Values, settings, shop_team};
use crate::tests::world::{ANA, APP, BILLING, BOB, CLEO, DAN, NETWORK, id, workspace};

impl Team {
    async fn newest_files(&self, place: u8) -> Option<BranchFiles> {
        branch_files::find(&self.world.store, &workspace(place)).await.unwrap()
    }

    /// The pull request and the bundle of the newest files.
    async fn newest_upload(&self, place: u8) -> (Option<u64>, Option<Digest>) {
        let files = self.newest_files(place).await.unwrap();
        (files.pull_request, files.bundle())
    }

    fn files_in_main(&self, place: u8) -> Values {
        let repository = self.host.get();
        repository.files(&repository.resources(&repository.tip()), &workspace(place))
    }

    fn bundle_of_main(&self, place: u8) -> Option<Digest> {
        Some(Digest::of(json!(self.files_in_main(place)).to_string().as_bytes()))
    }

    /// Merges a reviewed pull request, whose job does not run.
    pub(super) async fn merges_without_job(&mut self, lines: &[Line<'_>]) -> (u64, CommitId) {
        let number = self.opens_change(ANA, lines).await;
        self.reviews(number, BOB).await;
        self.host.get().merge(number, ANA, Method::Squash);
        self.webhook(number).await;
        (number, self.host.get().tip())
    }

    pub(super) async fn current_run(&self, place: u8) -> Run {
        last_applied(&self.world.store, &workspace(place)).await.unwrap().unwrap()
    }

    /// Cleo proposes the files of the main branch from the command line, with one more line.
    pub(super) async fn proposes_line(
        &mut self,
        (place, name, value): Line<'_>,
        edit: impl FnOnce(&mut ProposeRequest),
    ) -> RunId {
        let mut files = self.files_in_main(place);
        files.insert(name.to_owned(), value.to_owned());
        self.world.wait(60);
        let id = self.proposes_bundle(CLEO, (&workspace(place), json!(files).to_string().as_bytes()), edit).await;
        self.world.wait(60);
        id.unwrap()
    }

    async fn asks_for_drift_check(&mut self, place: u8) -> Result<Run, Error> {
        self.world.wait(60);
        let (caller, id) = (self.caller(ANA).await, RunId::new(self.world.now(), [7; 10]));
        Box::pin(check_drift(&self.world.context(), &caller, &workspace(place), &id)).await?;
        self.settle().await;
        Ok(self.run(&id).await)
    }

    async fn undoes_drift(&mut self, place: u8) -> Result<RunId, Error> {
        let current = self.current_run(place).await;
        let bundle = self.read_object(&current.bundle.key).await;
        self.world.wait(60);
        let edit = |request: &mut ProposeRequest| (request.undo_drift, request.derived_from) = (true, Some(current.id));
        self.proposes_bundle(CLEO, (&workspace(place), &bundle), edit).await
    }

    fn drift_checks_since(&self, place: u8, earlier: &[Run]) -> Vec<Run> {
        let is_new = |run: &Run| earlier.iter().all(|known| known.id != run.id);
        let runs = self.world.runs().into_iter().filter(|run| run.workspace == workspace(place));
        runs.filter(|run| run.looks_for_drift() && is_new(run)).collect()
    }

    /// The table of an installation that was upgraded.
    async fn forgets_newest_files(&self) {
        for item in self.world.store.table.items().into_iter().filter(|item| item.key.sk == "FILES") {
            self.world.store.transact(vec![Write::Delete(item.key, item.version)]).await.unwrap();
        }
    }
}

fn reason<T>(result: Result<T, Error>) -> Option<ErrorCode> {
    match result {
        Ok(_) => None,
        Err(Error::Refused(refusal)) => Some(refusal.reason),
        Err(error) => panic!("{error}"),
    }
}

#[tokio::test]
async fn a_merge_or_a_push_brings_the_newest_files_and_an_open_pull_request_does_not() {
    for plans_once in [false, true] {
        let mut team = shop_team(false).await;
        team.plans_once = plans_once;
        let untouched = team.newest_files(APP).await;

        let number = team.lands_change(ANA, &[(BILLING, "budget", "200")]).await;
        team.opens_change(BOB, &[(BILLING, "budget", "300")]).await;
        assert_eq!(team.newest_upload(BILLING).await, (Some(number), team.bundle_of_main(BILLING)));
        let uploader = team.newest_files(BILLING).await.unwrap().upload.unwrap().uploader.unwrap();
        assert_eq!(uploader.as_str(), super::gate::BRANCH_JOB);

        let edit = team.host.get().edit(CLEO, &[(BILLING, "budget", "400")]);
        let commit = team.host.get().push_directly(CLEO, edit);
        team.repeats_job_of_merge(commit).await;
        assert_eq!(team.newest_upload(BILLING).await, (None, team.bundle_of_main(BILLING)));
        assert_eq!(team.newest_files(APP).await, untouched);
    }
}

#[tokio::test]
async fn the_history_decides_and_not_the_order_of_jobs() {
    for order in [[0, 1, 0], [1, 0, 1], [1, 1, 0]] {
        let mut team = shop_team(false).await;
        let (_, first) = team.merges_without_job(&[(BILLING, "budget", "200")]).await;
        let (number, second) = team.merges_without_job(&[(BILLING, "budget", "300")]).await;
        let commits = [first, second];

        let mut has_reported = false;
        for job in order {
            team.world.wait(60);
            team.repeats_job_of_merge(commits[job].clone()).await;
            has_reported |= job == 1;
            let bundle = if has_reported { team.bundle_of_main(BILLING) } else { None };
            assert_eq!(team.newest_upload(BILLING).await, (Some(number), bundle), "{order:?}");
        }
    }
}

#[tokio::test]
async fn a_force_push_makes_older_files_the_newest_and_a_removed_commit_never_counts_again() {
    let mut team = shop_team(false).await;
    let kept = team.lands_change(ANA, &[(BILLING, "budget", "200")]).await;
    let before = team.host.get().tip();
    team.lands_change(ANA, &[(BILLING, "budget", "300")]).await;
    let removed = team.host.get().tip();

    team.host.get().move_main(BOB, &before);
    for commit in [before, removed] {
        team.world.wait(60);
        team.repeats_job_of_merge(commit).await;
        assert_eq!(team.newest_upload(BILLING).await, (Some(kept), team.bundle_of_main(BILLING)));
    }
}

#[tokio::test]
async fn a_merge_that_its_job_finds_irrelevant_gives_the_former_files_back() {
    let mut team = shop_team(false).await;
    let former = team.newest_files(BILLING).await;
    let (number, _) = team.merges_without_job(&[(BILLING, "budget", "100")]).await;
    assert_eq!(team.newest_upload(BILLING).await, (Some(number), None));

    team.reports_no_change().await;
    assert_eq!(team.newest_files(BILLING).await, former);
}

#[tokio::test]
async fn no_drift_check_plans_to_destroy_what_a_failed_merge_has_created() {
    let mut team = shop_team(false).await;
    team.fails_halfway(APP);
    team.lands_change(ANA, &[(APP, "table", "orders"), (APP, "topic", "refunds")]).await;
    assert!(team.decides_in(APP, DAN, Choice::Approve).await);
    assert_eq!([team.value(APP, "table"), team.value(APP, "topic")], ["orders", ""]);

    let earlier = team.world.runs();
    team.lands_change(ANA, &[(NETWORK, "subnets", "a,b,c")]).await;
    assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);
    team.checks_drift().await;
    team.asks_for_drift_check(APP).await.unwrap();

    let checks = team.drift_checks_since(APP, &earlier);
    assert!(checks.len() >= 2);
    assert!(checks.iter().all(|check| Some(check.bundle.digest) == team.bundle_of_main(APP)));
}

#[tokio::test]
async fn drift_checks_wait_for_the_job_of_a_merge() {
    let mut team = shop_team(false).await;
    let (_, commit) = team.merges_without_job(&[(BILLING, "#note", "only a comment")]).await;
    let earlier = team.world.runs();
    team.checks_drift().await;
    assert_eq!(reason(team.asks_for_drift_check(BILLING).await), Some(ErrorCode::InvalidRequest));
    assert!(team.drift_checks_since(BILLING, &earlier).is_empty());
    assert_eq!(team.drift_checks_since(APP, &earlier).len(), 1);

    team.repeats_job_of_merge(commit).await;
    team.waits(15).await;
    let checks = team.drift_checks_since(BILLING, &earlier);
    assert_eq!(Vec::from_iter(checks.iter().map(|check| Some(check.bundle.digest))), [team.bundle_of_main(BILLING)]);
}

#[tokio::test]
async fn drift_is_undone_only_with_the_newest_files() {
    let mut team = shop_team(false).await;
    team.changes_by_hand((BILLING, "budget", "900"));
    team.undoes_drift(BILLING).await.unwrap();
    assert!(team.decides_in(BILLING, DAN, Choice::Approve).await);
    assert_eq!(team.value(BILLING, "budget"), "100");

    // This merge has no changes, so the last apply still says 100.
    team.changes_by_hand((BILLING, "budget", "900"));
    team.lands_change(ANA, &[(BILLING, "budget", "900")]).await;
    assert_eq!(reason(team.undoes_drift(BILLING).await), Some(ErrorCode::InvalidRequest));
}

#[tokio::test]
async fn an_expired_run_is_renewed_only_while_the_branch_has_nothing_newer() {
    for has_merge in [false, true] {
        let mut team = shop_team(false).await;
        let id = team.proposes_line((BILLING, "alarm", "on"), |_| {}).await;
        team.waits(LONGEST_PLAN_EXPIRY / 60 + 5).await;
        assert_eq!(team.run(&id).await.status, Status::Expired);
        if has_merge {
            team.merges_without_job(&[(BILLING, "budget", "200")]).await;
        }

        let renewed = Box::pin(renew(&team.world.context(), &team.caller(DAN).await, &id)).await;
        assert_eq!(reason(renewed), has_merge.then_some(ErrorCode::NotRenewable));
    }
}

#[tokio::test]
async fn an_upgrade_plans_a_run_again_only_while_the_branch_has_nothing_newer() {
    for has_merge in [false, true] {
        let mut team = shop_team(false).await;
        let id = team.proposes_line((BILLING, "alarm", "on"), |_| {}).await;
        if has_merge {
            team.merges_without_job(&[(BILLING, "budget", "200")]).await;
        }

        team.world.wait(60);
        while !Box::pin(migrate(&team.world.context(), "eu-west-1")).await.unwrap().done {}
        let ended = team.run(&id).await;
        assert_eq!((ended.status, ended.renewed_as.is_some()), (Status::Canceled, !has_merge));
    }
}

#[tokio::test]
async fn after_an_upgrade_the_last_merge_counts_and_an_old_job_does_not_replace_it() {
    let mut team = shop_team(false).await;
    team.lands_change(ANA, &[(BILLING, "budget", "200")]).await;
    let old = team.host.get().tip();
    assert!(team.decides_in(BILLING, DAN, Choice::Approve).await);
    let number = team.lands_change(ANA, &[(BILLING, "budget", "300")]).await;
    team.forgets_newest_files().await;
    assert_eq!(team.newest_upload(BILLING).await, (Some(number), team.bundle_of_main(BILLING)));

    team.world.wait(60);
    team.repeats_job_of_merge(old).await;
    assert_eq!(team.newest_upload(BILLING).await, (Some(number), team.bundle_of_main(BILLING)));
}

#[tokio::test]
async fn an_old_job_brings_no_files_if_a_later_one_has_left_the_workspace_out() {
    let mut team = shop_team(false).await;
    let old = team.host.get().tip();
    team.configures(BILLING, json!({ "pull_requests": null })).await;
    let edit = team.host.get().edit(CLEO, &[(BILLING, "budget", "400")]);
    let commit = team.host.get().push_directly(CLEO, edit);
    let push = json!({ "repository": id().repository, "branch": "main", "earlier": [] });
    let others = [json!({ "workspace": workspace(APP), "folder": "", "result": { "kind": "unaffected" } })];
    let report = serde_json::from_value(json!({ "push": push, "commit": commit, "workspaces": others })).unwrap();
    put_report(&team.world.context(), &team.world.pipeline().await, &report).await.unwrap();
    team.settle().await;

    team.configures(BILLING, json!({ "pull_requests": settings(BILLING, false)["pull_requests"] })).await;
    team.waits(5).await;
    team.repeats_job_of_merge(old).await;
    assert_eq!(team.newest_files(BILLING).await, None);
}

#[tokio::test]
async fn the_files_end_with_the_branch_the_repository_or_the_workspace() {
    let rules = |edit: (&str, &str)| {
        let mut rules = settings(BILLING, false)["pull_requests"].clone();
        rules[edit.0] = json!(edit.1);
        json!({ "pull_requests": rules })
    };
    let edits = [
        (("branch", "main"), true),
        (("apply", "after-merge"), true),
        (("branch", "release"), false),
        (("repository", "github.com/acme/other"), false),
    ];
    for (edit, stays) in edits {
        let mut team = shop_team(false).await;
        team.configures(BILLING, rules(edit)).await;
        assert_eq!(team.newest_files(BILLING).await.is_some(), stays, "{edit:?}");
        // Merges in between were not followed.
        team.configures(BILLING, rules(("branch", "main"))).await;
        assert_eq!(team.newest_files(BILLING).await.is_some(), stays, "{edit:?}");
    }

    let team = shop_team(false).await;
    let (store, id) = (&team.world.store, workspace(BILLING));
    let etag = documents::get(store, DocumentKind::Workspace, id.as_str()).await.unwrap().unwrap().etag;
    let request = DocumentDelete { etag, request_id: "delete-billing-once".parse().unwrap(), validate_only: false };
    let (context, caller) = (team.world.context(), administrator(store).await);
    let rules = ConfigurationRules::default();
    Box::pin(change_document::delete(&context, &rules, &caller, DocumentKind::Workspace, id.as_str(), &request))
        .await
        .unwrap();
    team.world.put(DocumentKind::Workspace, id.as_str(), settings(BILLING, false)).await;
    assert_eq!(team.newest_files(BILLING).await, None);
}

#[tokio::test]
async fn the_files_follow_a_default_branch_that_was_renamed() {
    let mut team = shop_team(false).await;
    let former = BranchFiles { branch: "master".to_owned(), ..team.newest_files(BILLING).await.unwrap() };
    let mut row = BranchFilesRow::load_all(&team.world.store, &[&workspace(BILLING)]).await.unwrap().remove(0);
    assert!(row.take(&Sighting::Affected(Box::new(former)), |_| Position::Earlier));
    team.world.store.transact(vec![row.put().unwrap()]).await.unwrap();

    let number = team.lands_change(ANA, &[(BILLING, "budget", "200")]).await;
    assert_eq!(team.newest_upload(BILLING).await, (Some(number), team.bundle_of_main(BILLING)));
}

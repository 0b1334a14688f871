//! A plan counts only for the target branch and the commit for which it was made.

use plangate_api::{PullRequestReport, Push, ReportedResult, ReportedWorkspace};
use plangate_base::ids::RunId;
use plangate_base::purpose::CommitId;
use plangate_base::types::Kind;
use plangate_control::actions::report::put_report;
use plangate_control::ports::store::{Store as _, Write};
use plangate_control::table::keys::config_key;
use plangate_git_hosts::State;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use serde_json::json;

use super::before_merge;
use super::fake_git_host::commit;
use super::world::{ANA, World, id, workspace};

fn report(commit: CommitId, target: Option<&str>, result: ReportedResult) -> PullRequestReport {
    PullRequestReport {
        pull_request: Some(id()),
        push: None,
        commit,
        target: target.map(str::to_owned),
        workspaces: vec![ReportedWorkspace {
            workspace: workspace(1),
            folder: String::new(),
            result,
            after: Vec::new(),
        }],
        unknown_folders: Vec::new(),
        base: None,
        caveats: Vec::new(),
        root_modules: plangate_api::RootModules::default(),
    }
}

impl World {
    async fn receives(&self, report: &PullRequestReport) {
        put_report(&self.context(), &self.pipeline().await, report).await.unwrap();
        self.all_become(Kind::PlanOnly, Status::Planned).await;
        self.reconcile().await.unwrap();
    }

    /// A job plans the newest commit. An older one names no target.
    async fn plans_for(&self, target: Option<&str>) -> RunId {
        self.wait(60);
        let run = self.proposes(1, &commit('a')).await;
        self.receives(&report(commit('a'), target, ReportedResult::Planned { run: run.clone() })).await;
        run
    }

    /// The job of a push to `main` plans it.
    async fn plans_merge(&self, merge: CommitId) -> RunId {
        self.wait(60);
        let run = self.proposes(1, &merge).await;
        let push = Some(Push { repository: id().repository, branch: "main".parse().unwrap(), earlier: Vec::new() });
        let planned = report(merge, None, ReportedResult::Planned { run: run.clone() });
        self.receives(&PullRequestReport { pull_request: None, push, ..planned }).await;
        run
    }

    fn points_at(&self, branch: &str) {
        branch.clone_into(&mut self.forge.page().facts.target_branch);
    }

    fn is_merged_as(&self, merge: CommitId) {
        let mut page = self.forge.page();
        (page.facts.is_open, page.facts.merged_as) = (false, Some(merge));
    }

    /// The plan whose bundle `/plangate apply` proposes, or the refusal.
    async fn applies_plan(&self) -> Result<RunId, String> {
        self.wait(60);
        self.forge.says(ANA, "/plangate apply", self.now());
        self.reconcile().await.unwrap();
        let (done, text) = self.answer().await;
        if done { Ok(self.applies().pop().unwrap().derived_from.unwrap()) } else { Err(text) }
    }

    fn states(&self) -> Vec<State> {
        self.forge.states(&commit('a')).into_values().collect()
    }
}

#[tokio::test]
async fn after_a_change_of_the_target_only_a_new_plan_is_applied() {
    // An older job can report before or after plangate has first seen the pull request.
    for (is_named, is_seen) in [(true, false), (false, true), (false, false)] {
        let world = World::new(1, before_merge()).await;
        world.points_at("wip");
        if is_seen {
            world.reconcile().await.unwrap();
        }
        world.plans_for(is_named.then_some("wip")).await;
        world.points_at("main");
        for _ in 0..2 {
            let refusal = world.applies_plan().await.unwrap_err();
            assert!(refusal.contains("made for `wip`, but the target branch is now `main`"), "{refusal}");
        }
        let plan = world.plans_for(is_named.then_some("main")).await;
        assert_eq!(world.applies_plan().await, Ok(plan), "{is_named} {is_seen}");
    }
}

#[tokio::test]
async fn a_job_for_the_former_target_that_ends_late_does_not_count() {
    let world = World::new(1, before_merge()).await;
    world.reconcile().await.unwrap();
    world.plans_for(Some("wip")).await;
    assert!(world.applies_plan().await.unwrap_err().contains("made for `wip`"));
}

#[tokio::test]
async fn statuses_that_have_passed_wait_for_a_report_about_the_new_target() {
    let world = World::new(1, json!({ "always_status": true })).await;
    let unaffected = report(commit('a'), None, ReportedResult::Unaffected {});
    world.points_at("wip");
    world.receives(&unaffected).await;
    assert_eq!(world.states(), [State::Passed; 2]);
    world.points_at("main");
    world.reconcile().await.unwrap();
    assert_eq!(world.states(), [State::Waiting; 2]);
    world.receives(&unaffected).await;
    assert_eq!(world.states(), [State::Passed; 2], "the same report of an older job is a new one");
}

#[tokio::test]
async fn an_open_apply_ends_with_its_target_also_where_the_new_one_is_allowed() {
    for is_merged in [false, true] {
        let world = World::new(1, json!({ "apply": "before-merge", "require": [], "branch": "wip" })).await;
        world.points_at("wip");
        world.plans_for(Some("wip")).await;
        world.applies_plan().await.unwrap();
        world.all_become(Kind::Applicable, Status::AwaitingApproval).await;
        world.points_at("main");
        let (store, key) = (&world.store.table, config_key(DocumentKind::Workspace, workspace(1).as_str()));
        let mut document = store.get(&key).await.unwrap().unwrap();
        document.body = document.body.replace("\"wip\"", "\"main\"");
        store.transact(vec![Write::Put(document)]).await.unwrap();
        if is_merged {
            world.is_merged_as(commit('f'));
        }
        world.reconcile().await.unwrap();
        let [run] = world.applies().try_into().unwrap();
        assert_eq!(run.status, Status::Canceled, "{is_merged}");
    }
}

#[tokio::test]
async fn a_fast_forward_merge_applies_the_earlier_plan_only_if_it_has_that_commit_and_target() {
    for (target, is_unknown, is_applied) in [("main", false, true), ("main", true, false), ("wip", false, false)] {
        let world = World::new(1, json!({ "require": [], "propose_on_merge": true })).await;
        world.points_at(target);
        world.plans_for(Some(target)).await;
        world.points_at("main");
        world.is_merged_as(commit('a'));
        world.forge.page().facts.is_merge_unknown = is_unknown;
        world.reconcile().await.unwrap();
        assert_eq!(world.applies().len(), usize::from(is_applied), "{target} {is_unknown}");
        assert!(world.applies_plan().await.is_err());
        assert_eq!(world.applies().len(), usize::from(is_applied), "{target} {is_unknown}");
    }
}

#[tokio::test]
async fn a_stacked_pull_request_is_applied_after_its_merge_and_not_before() {
    let world = World::new(1, before_merge()).await;
    world.forge.page().facts.stacked_on = Some("lower".to_owned());
    world.plans_for(Some("lower")).await;
    assert!(world.applies_plan().await.unwrap_err().contains("stacked on `lower`"));
    world.is_merged_as(commit('f'));
    let plan = world.plans_merge(commit('f')).await;
    assert_eq!(world.applies_plan().await, Ok(plan));
}

#[tokio::test]
async fn reviewers_that_only_the_forge_can_check_leave_the_apply_until_the_merge() {
    let world = World::new(1, json!({ "apply": "before-merge" })).await;
    world.forge.page().readiness.reviewers_unknown = true;
    world.plans_for(Some("main")).await;
    assert!(world.applies_plan().await.unwrap_err().contains("requires reviews from teams or code owners"));
    world.is_merged_as(commit('f'));
    let plan = world.plans_merge(commit('f')).await;
    assert_eq!(world.applies_plan().await, Ok(plan));
}

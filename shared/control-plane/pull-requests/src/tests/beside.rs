//! Pull requests of workspaces that another tool applies.

use plangate_base::types::Kind;
use plangate_control::ports::store::Store as _;
use plangate_git_hosts::State;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::fake_git_host::commit;
use super::world::{BOB, World, spec, workspace};

/// A repository in which the first `observed` of two workspaces have `beside`.
async fn world_with(observed: u8, rules: Value) -> World {
    let world = World::new(0, json!({})).await;
    for number in 1..=2 {
        let mut spec = spec(number, &rules);
        if number <= observed {
            spec["beside"] =
                json!({ "bucket": "acme-states", "key": format!("{number}.tfstate"), "region": "us-west-2" });
        }
        world.put(DocumentKind::Workspace, workspace(number).as_str(), spec).await;
    }
    world
}

fn all_pass(world: &World) -> bool {
    let states = world.forge.states(&commit('a'));
    !states.is_empty() && states.values().all(|state| *state == State::Passed)
}

#[tokio::test]
async fn no_status_blocks_and_the_comment_says_so() {
    for end in [Status::Planned, Status::Failed] {
        let world = world_with(2, json!({ "apply": "before-merge" })).await;
        world.reconcile().await.unwrap();
        assert!(all_pass(&world), "before the pipeline has begun");

        world.reports(&commit('a'), 2, 2).await;
        world.reconcile().await.unwrap();
        assert!(all_pass(&world), "while it plans");

        world.all_become(Kind::PlanOnly, end).await;
        world.reconcile().await.unwrap();
        assert!(all_pass(&world), "{end}");
        let comments = format!("{:?}", world.forge.page().own_comments);
        assert!(comments.contains("plangate only plans") && !comments.contains("/plangate apply"), "{comments}");
    }
}

#[tokio::test]
async fn a_migrated_workspace_still_blocks_and_is_the_only_one_applied() {
    let world = world_with(1, json!({ "apply": "before-merge", "require": [] })).await;
    world.reports(&commit('a'), 2, 2).await;
    world.all_become(Kind::PlanOnly, Status::Planned).await;
    world.reconcile().await.unwrap();
    let states = world.forge.states(&commit('a'));
    assert_eq!([states["plangate/test"], states["plangate"]], [State::Passed, State::Waiting]);

    world.wait(60);
    world.forge.says(BOB, "/plangate apply test", world.now());
    world.reconcile().await.unwrap();
    assert!(world.answer().await.1.contains("side-by-side mode") && world.applies().is_empty());

    world.wait(60);
    world.forge.says(BOB, "/plangate apply", world.now());
    world.reconcile().await.unwrap();
    assert_eq!(Vec::from_iter(world.applies().into_iter().map(|run| run.workspace)), [workspace(2)]);
}

#[tokio::test]
async fn a_merge_proposes_only_the_apply_of_a_migrated_workspace() {
    let world = world_with(1, json!({ "require": [], "propose_on_merge": true })).await;
    {
        let mut page = world.forge.page();
        (page.facts.is_open, page.facts.merged_as) = (false, Some(commit('f')));
    }
    world.reports(&commit('f'), 2, 2).await;
    world.all_become(Kind::PlanOnly, Status::Planned).await;
    world.reconcile().await.unwrap();
    assert_eq!(Vec::from_iter(world.applies().into_iter().map(|run| run.workspace)), [workspace(2)]);

    world.all_become(Kind::Applicable, Status::Applied).await;
    world.reconcile().await.unwrap();
    world.schedule(25 * 3600).await;
    assert!(world.record().await.ended, "nobody waits for the other apply");
}

#[tokio::test]
async fn only_a_reviewed_merge_into_the_branch_has_its_uses_adopted() {
    for (is_merged, is_reviewed, branch) in
        [(true, true, "main"), (false, true, "main"), (true, false, "main"), (true, true, "wip")]
    {
        let world = world_with(1, json!({ "require": [] })).await;
        branch.clone_into(&mut world.forge.page().facts.target_branch);
        if !is_reviewed {
            world.forge.page().readiness.approved_by.clear();
        }
        world.reports(&commit('a'), 2, 2).await;
        if is_merged {
            let mut page = world.forge.page();
            (page.facts.is_open, page.facts.merged_as) = (false, Some(commit('f')));
        }
        world.reports(&commit(if is_merged { 'f' } else { 'a' }), 2, 2).await;
        world.all_become(Kind::PlanOnly, Status::Planned).await;
        world.reconcile().await.unwrap();

        let marks = world.store.list("READERS", None, false, 10).await.unwrap();
        let expected = (is_merged && is_reviewed && branch == "main")
            .then_some(world.record().await.runs[&workspace(1)].to_string());
        assert_eq!(
            Vec::from_iter(marks.into_iter().filter_map(|mark| Some(mark.lists?.1))),
            Vec::from_iter(expected),
            "{branch}"
        );
    }
}

//! What a command leads to, computed from a situation alone.

use std::collections::BTreeMap;

use plangate_api::{PullRequestReport, ReportedResult, ReportedWorkspace};
use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_control::access::{Caller, identify_forge};
use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_git_hosts::{Account, CallError, Checks, Readiness};
use plangate_records::pull_request::accepted::{Action, Source};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use proptest::prelude::*;
use proptest::test_runner::{RngSeed, TestRunner};
use serde_json::{Value, json};

use super::fake_git_host::{FakeGitHost, commit};
use super::fuse::Fuse;
use super::world::{ANA, World, id, spec, workspace};
use crate::approval_places::ApprovalPlaces;
use crate::commands::{CommandInterpreter, CommandMessage, CommandResponse};
use crate::requirements::ReviewState;
use crate::situation::{Situation, is_open};

fn run(number: u32, kind: Kind, status: Status) -> Run {
    let examples = include_str!("../../../../../docs/schemas/examples/run.v1.json");
    let mut run: Run = serde_json::from_str::<Vec<Run>>(examples).unwrap().swap_remove(0);
    run.id = RunId::new("2026-11-30T05:00:00Z".parse().unwrap(), [u8::try_from(number).unwrap(); 10]);
    (run.workspace, run.kind, run.status, run.derived_from, run.cancel) = (workspace(1), kind, status, None, None);
    run
}

/// A pull request with one workspace. The pipeline has planned it, and `newest` is its newest run.
fn situation(newest: Run, rules: &Value) -> Situation {
    let planned = run(1, Kind::PlanOnly, if newest.kind == Kind::PlanOnly { newest.status } else { Status::Planned });
    let result = ReportedResult::Planned { run: planned.id.clone() };
    let reported = ReportedWorkspace { workspace: workspace(1), folder: String::new(), result, after: Vec::new() };
    Situation {
        facts: FakeGitHost::new(Fuse::default()).page().facts.clone(),
        report: Some(PullRequestReport {
            pull_request: Some(id()),
            push: None,
            target: None,
            unknown_folders: Vec::new(),
            base: None,
            caveats: Vec::new(),
            root_modules: plangate_api::RootModules::default(),
            commit: commit('a'),
            workspaces: vec![reported],
        }),
        workspaces: BTreeMap::from([(workspace(1), serde_json::from_value(spec(1, rules)).unwrap())]),
        newest: BTreeMap::from([(workspace(1), newest.id.clone())]),
        runs: BTreeMap::from([(planned.id.clone(), planned), (newest.id.clone(), newest)]),
        now: "2026-11-30T06:00:00Z".parse().unwrap(),
        survey: Default::default(),
    }
}

fn respond(
    situation: &Situation,
    caller: &Caller,
    verb: &str,
    readiness: Option<&Result<Readiness, CallError>>,
) -> CommandResponse {
    let message = CommandMessage {
        source: Source::Comment { id: 1 },
        author: Account { id: ANA, login: "ana".to_owned() },
        line: format!("/plangate {verb} test"),
        at: situation.now,
        is_edited: false,
        commit: None,
    };
    let (host, caller) = ("github.com", Some(caller));
    let mut situation = situation.clone();
    situation.survey.reviews = readiness
        .cloned()
        .map(|read| read.map(|readiness| ReviewState { readiness, merge_checks: None, commits: [].into() }));
    CommandInterpreter { situation: &situation, host, caller, has_decisions: false, places: &ApprovalPlaces::default() }
        .respond(&message)
}

async fn ana() -> Caller {
    let world = World::new(1, json!({})).await;
    identify_forge(&world.store, "github.com", ANA, world.now()).await.unwrap()
}

#[test]
fn of_two_runs_within_a_second_the_recorded_one_is_the_newest() {
    let applied = run(0, Kind::Applicable, Status::Applied);
    let mut record: PullRequestRecord = serde_json::from_value(json!({ "id": id() })).unwrap();
    record.runs.insert(workspace(1), applied.id.clone());
    let mut situation = situation(applied.clone(), &json!({ "apply": "before-merge", "require": [] }));
    situation.determine_newest(&record);
    assert_eq!(situation.newest_run(&workspace(1)), Some(&applied));
}

#[tokio::test]
async fn a_command_depends_on_the_newest_run() {
    let (ana, rules) = (ana().await, json!({ "apply": "before-merge", "require": [] }));
    for (kind, status, plan, apply) in [
        (Kind::PlanOnly, Status::Proposed, "still running", "still running"),
        (Kind::PlanOnly, Status::Planned, "Plan", "Apply"),
        (Kind::PlanOnly, Status::NoChanges, "Plan", "has no changes"),
        (Kind::PlanOnly, Status::Failed, "Plan", "no successful plan"),
        (Kind::PlanOnly, Status::Canceled, "Plan", "no successful plan"),
        (Kind::Applicable, Status::Queued, "already proposed", "already proposed"),
        (Kind::Applicable, Status::AwaitingApproval, "already proposed", "already proposed"),
        (Kind::Applicable, Status::Applying, "already proposed", "already proposed"),
        (Kind::Applicable, Status::Applied, "Plan", "already applied"),
        (Kind::Applicable, Status::NoChanges, "Plan", "has no changes"),
        (Kind::Applicable, Status::Failed, "Plan", "Apply"),
        (Kind::Applicable, Status::Rejected, "Plan", "Apply"),
        (Kind::Applicable, Status::Expired, "Plan", "Apply"),
    ] {
        let situation = situation(run(2, kind, status), &rules);
        for (verb, expected) in [("plan", plan), ("apply", apply)] {
            let response = match respond(&situation, &ana, verb, None) {
                CommandResponse::Answer { text, done: false } => text,
                CommandResponse::Accept { actions, .. } => format!("{actions:?}"),
                other => panic!("{verb} has done nothing, but gets {other:?}"),
            };
            assert!(response.contains(expected), "{verb}, {kind}, {status}: {response}");
        }
    }
}

/// Whatever the state of a pull request is, an apply begins only at its time, with all requirements, and beside no other run.
#[test]
fn an_apply_is_accepted_only_if_nothing_speaks_against_it() {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().unwrap();
    let ana = runtime.block_on(ana());
    let config = ProptestConfig {
        cases: 1000,
        rng_seed: RngSeed::Fixed(0x706c_616e),
        failure_persistence: None,
        ..ProptestConfig::default()
    };
    let status = prop::sample::select(Status::ALL);
    let facts = any::<([bool; 4], [bool; 4])>();
    let mut accepted = 0;
    let accepted = std::cell::Cell::from_mut(&mut accepted);
    TestRunner::new(config)
        .run(&(status, facts), |(status, ([is_apply, is_after, is_open_now, is_merged], ready))| {
            let [is_approved, is_behind, is_failed, is_from_fork] = ready;
            let kind = if is_apply { Kind::Applicable } else { Kind::PlanOnly };
            let rules = json!({ "apply": if is_after { "after-merge" } else { "before-merge" } });
            let mut situation = situation(run(2, kind, status), &rules);
            situation.facts.is_open = is_open_now && !is_merged;
            situation.facts.merged_as = is_merged.then(|| commit('f'));
            situation.facts.is_from_fork = is_from_fork;
            let author = Account { id: 2, login: "bob".to_owned() };
            let readiness = Readiness {
                approved_at: Default::default(),
                target_changes: Vec::new(),
                approved_without_access: Vec::new(),
                reviewers_unknown: false,
                approved_by: if is_approved { vec![author] } else { Vec::new() },
                changes_requested: false,
                review_required: false,
                is_behind,
                checks: if is_failed {
                    super::fake_git_host::checks_that(&Checks::Failed(vec!["build".to_owned()]))
                } else {
                    Vec::new()
                },
            };
            if let CommandResponse::Accept { actions, .. } = respond(&situation, &ana, "apply", Some(&Ok(readiness))) {
                let newest = situation.newest_run(&workspace(1)).unwrap();
                let is_apply = matches!(actions[&workspace(1)], Action::Apply { .. });
                let is_time = is_merged || !is_after && situation.facts.is_open && !is_from_fork;
                prop_assert!(is_apply && is_time);
                prop_assert!(is_approved && (is_after || !is_behind) && !is_failed && !is_open(newest));
                accepted.set(accepted.get() + 1);
            }
            Ok(())
        })
        .unwrap();
    assert!(accepted.get() > 5, "{} applies are too few for a test", accepted.get());
}

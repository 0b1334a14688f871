//! Pull requests: reports, events, the lease of their records, and the runs that people propose in them.

use std::cell::Cell;
use std::collections::BTreeSet;

use plangate_api::{CancelRequest, DecisionRequest, ErrorCode, PullRequestReport, ReportedResult, ReportedWorkspace};
use plangate_base::ids::{Person, RequestId, RunId, WorkspaceId};
use plangate_base::types::{Kind, PlanExit};
use plangate_records::audit::{Chain, EventKind};
use plangate_records::pull_request::PullRequestId;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::run::provenance::Provenance;
use plangate_records::run::{Actor, Choice, Run, Surface};
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::schedule::{Schedule, pause, turn};
use super::world::{BUCKET, CREATES, Faults, World, at, futures};
use crate::access::{account_owner, identify_forge, identify_slack};
use crate::actions::cancel::cancel;
use crate::actions::decide::decide;
use crate::actions::pull_request_runs::{ApplyRequest, Basis, apply, end_replaced, plan_again};
use crate::actions::report::put_report;
use crate::error::{Error, Refusal};
use crate::memory::MemoryStore;
use crate::memory::counted::{Counted, Meter};
use crate::ports::store::Store;
use crate::pull_requests::events::{Press, presses, put_press, wake};
use crate::pull_requests::records::{due, keep, lease, release};
use crate::settings::configure;
use crate::steps::guard::Route;
use crate::table::keys::{REPORTS, pull_request_of_key};
use crate::table::reports::find_report;
use crate::tests::approvals::decisions::reason;
use crate::workspaces::branch_facts::{Arrival, BranchChange, BranchFacts, contains_pull_request};

const COMMIT: &str = "0123456789abcdef0123456789abcdef01234567";
const HOST: &str = "github.com";

fn pull_request(number: u64) -> PullRequestId {
    PullRequestId { repository: "github.com/acme/shop".parse().unwrap(), number }
}

// -- people ----------------------------------------------------------------------------------------------------------

/// The number of a person's account.
fn account(person: &str) -> u64 {
    person.bytes().map(u64::from).sum()
}

/// A gate whose workspace belongs to a repository, and whose people have accounts there. `ana` proposes and approves, `bob` and `cleo` approve,
/// and `eve` only writes pull requests.
async fn gate(change: impl FnOnce(&mut Value)) -> World {
    let world = World::with(|spec| {
        spec["pull_requests"] = json!({ "repository": "github.com/acme/shop" });
        change(spec);
    })
    .await;
    for (person, iam, slack) in [
        ("ana", json!([{ "account": "111122223333", "role": "ana" }]), json!([])),
        ("bob", json!([{ "account": "111122223333", "role": "bob" }]), json!([{ "team": "T0ACME", "user": "U0BOB" }])),
        ("eve", json!([]), json!([])),
    ] {
        let forge = json!([{ "host": "GitHub.com", "user": account(person) }]);
        let spec = json!({ "person": person, "iam": iam, "slack": slack, "forge": forge });
        world.put(DocumentKind::Principal, person, spec).await;
    }
    let grant = json!({ "person": "ana", "workspaces": [world.workspace], "actions": ["read", "propose", "approve"] });
    world.put(DocumentKind::Grant, "ana", grant).await;
    world
}

/// A plan-only run that has planned a change.
async fn planned(world: &World, number: u8) -> Run {
    let run = world.looking(number).await;
    world.looks(&run, Some(CREATES)).await
}

fn request(name: &str) -> RequestId {
    format!("request-{name}").parse().unwrap()
}

/// `ana` applies a plan in a pull request that these people have changed.
async fn apply_plan(world: &World, plan: &Run, changed_by: &[&str], has_unknown_person: bool) -> Result<Run, Error> {
    let ana = identify_forge(world, HOST, account("ana"), at(1)).await?;
    let changed_by: Vec<Person> = changed_by.iter().map(|person| person.parse().unwrap()).collect();
    let request = ApplyRequest {
        basis: Basis::to_apply(plan)?,
        changed_by,
        has_unknown_person,
        request: request("apply"),
        after: Vec::new(),
        merged_plan: None,
        provenance: Default::default(),
    };
    apply(&world.context(at(20)), BUCKET, &ana, &request).await
}

/// The same, taken to where a person decides.
async fn waiting(world: &World, changed_by: &[&str], has_unknown_person: bool) -> RunId {
    let plan = planned(world, 1).await;
    let run = apply_plan(world, &plan, changed_by, has_unknown_person).await.unwrap().id;
    world.to_approval(&run).await;
    run
}

fn refusal<T>(result: Result<T, Error>) -> Refusal {
    match result {
        Err(Error::Refused(refusal)) => refusal,
        Err(error) => panic!("expected a refusal, got {error:?}"),
        Ok(_) => panic!("expected a refusal"),
    }
}

#[tokio::test]
async fn an_account_is_known_by_its_number_and_belongs_to_one_person() {
    let world = gate(|_| {}).await;
    let ana = identify_forge(&world, "GITHUB.com", account("ana"), at(1)).await.unwrap();
    assert_eq!(ana.identity(), format!("{}@github.com", account("ana")));
    let expected = Actor::Forge { person: "ana".parse().unwrap(), host: HOST.to_owned(), user: account("ana") };
    assert_eq!(*ana.actor(), expected);
    assert_eq!(refusal(identify_forge(&world, HOST, 1, at(1)).await).reason, ErrorCode::NotPermitted);
    assert_eq!(
        refusal(identify_forge(&world, "gitlab.com", account("ana"), at(1)).await).reason,
        ErrorCode::NotPermitted
    );
    assert_eq!(account_owner(&world, HOST, account("eve")).await.unwrap().unwrap().person.as_str(), "eve");
    assert_eq!(account_owner(&world, HOST, 1).await.unwrap(), None);

    let spec = json!({ "person": "mallory", "iam": [], "forge": [{ "host": HOST, "user": account("ana") }] });
    let (namespace, owner) = ("default".to_owned(), "platform".to_owned());
    let put = plangate_api::DocumentPut {
        etag: None,
        request_id: request("steal"),
        validate_only: false,
        namespace,
        owner,
        spec,
    };
    let administrator = world.caller("administrator").await;
    let context = world.context(at(0));
    let stolen = configure::put(&context, &administrator, DocumentKind::Principal, "mallory", &put).await;
    assert_eq!(refusal(stolen).reason, ErrorCode::NotUnique);

    world
        .put(
            DocumentKind::Principal,
            "eve",
            json!({ "person": "eve", "iam": [{ "account": "111122223333", "role": "eve" }] }),
        )
        .await;
    assert_eq!(account_owner(&world, HOST, account("eve")).await.unwrap().unwrap().person.as_str(), "eve");
    assert!(identify_forge(&world, HOST, account("eve"), at(0)).await.is_err(), "a former account has no permissions");
}

// -- commands --------------------------------------------------------------------------------------------------------

#[tokio::test]
async fn an_apply_has_the_bundle_and_the_purpose_of_the_plan_and_names_the_people_behind_the_change() {
    let world = gate(|_| {}).await;
    let plan = planned(&world, 1).await;
    let run = apply_plan(&world, &plan, &["eve", "bob", "eve"], false).await.unwrap();
    assert_eq!((run.kind, &run.bundle, &run.purpose), (Kind::Applicable, &plan.bundle, &plan.purpose));
    assert_eq!(run.derived_from, Some(plan.id.clone()));
    let names: Vec<&str> = run.proposer.changed_by.iter().map(Person::as_str).collect();
    assert_eq!((run.proposer.person.as_str(), names), ("ana", vec!["bob", "eve"]));
    assert_eq!(apply_plan(&world, &plan, &["eve", "bob"], false).await.unwrap().id, run.id, "the same request");
    let events = world.store.events(&Chain::Run(run.id.clone()), 1, 1).await.unwrap();
    assert!(events[0].bytes.contains(r#""actor":{"host":"github.com","kind":"forge","person":"ana""#), "{events:?}");
}

#[tokio::test]
async fn a_command_has_the_same_limits_as_a_request_of_the_api() {
    let world = gate(|_| {}).await;
    let plan = planned(&world, 1).await;
    let eve = identify_forge(&world, HOST, account("eve"), at(1)).await.unwrap();
    let context = world.context(at(20));
    let denied = plan_again(&context, BUCKET, &eve, &plan, &request("plan")).await;
    assert_eq!(refusal(denied).reason, ErrorCode::NotPermitted);

    let ana = identify_forge(&world, HOST, account("ana"), at(1)).await.unwrap();
    let again = plan_again(&context, BUCKET, &ana, &plan, &request("plan")).await.unwrap();
    assert_eq!((again.kind, again.bundle == plan.bundle), (Kind::PlanOnly, true));

    let mut destroys = plan.clone();
    destroys.options.destroy = true;
    assert_eq!(refusal(apply_plan(&world, &destroys, &[], false).await).reason, ErrorCode::NotPermitted);
    let unfinished = refusal(apply_plan(&world, &again, &[], false).await);
    assert!(unfinished.message.contains("is `proposed`"), "{}", unfinished.message);
    let mut purged = plan.clone();
    purged.bundle.digest = plangate_base::digest::Digest::of(b"another");
    assert_eq!(refusal(apply_plan(&world, &purged, &[], false).await).reason, ErrorCode::BundleMissing);

    let id = world.workspace.to_string();
    world.put(DocumentKind::Workspace, &id, World::spec(&id, "payments", "sealed")).await;
    let switched_off = refusal(apply_plan(&world, &plan, &[], false).await);
    assert!(switched_off.message.contains("`payments`"), "{}", switched_off.message);
}

#[tokio::test]
async fn the_first_event_names_the_plan_and_the_pull_request() {
    let source = json!({ "id": pull_request(7), "commit": COMMIT, "branch": "main",
        "merged": true, "includes": [] });
    let world = gate(|_| {}).await;
    let plan = planned(&world, 1).await;
    let ana = identify_forge(&world, HOST, account("ana"), at(1)).await.unwrap();
    let request = ApplyRequest {
        basis: Basis::to_apply(&plan).unwrap(),
        changed_by: Vec::new(),
        has_unknown_person: false,
        request: request("apply"),
        after: Vec::new(),
        merged_plan: None,
        provenance: serde_json::from_value(json!({ "pull_request": source })).unwrap(),
    };
    let run = apply(&world.context(at(20)), BUCKET, &ana, &request).await.unwrap();
    let first = json!(world.chain(Chain::Run(run.id)).await[0]);
    assert_eq!(first.get("derived_from"), Some(&json!(plan.id)));
    assert_eq!(first.get("pull_request"), Some(&source));
}

#[tokio::test]
async fn a_bot_gives_no_commands() {
    let world = gate(|_| {}).await;
    let plan = planned(&world, 1).await;
    let spec = json!({ "person": "renovate", "bot": true, "iam": [], "forge": [{ "host": HOST, "user": 7 }] });
    world.put(DocumentKind::Principal, "renovate", spec).await;
    let grant = json!({ "person": "renovate", "workspaces": [world.workspace], "actions": ["propose"] });
    world.put(DocumentKind::Grant, "renovate", grant).await;
    let renovate = identify_forge(&world, HOST, 7, at(1)).await.unwrap();
    let refused = refusal(plan_again(&world.context(at(20)), BUCKET, &renovate, &plan, &request("plan")).await);
    assert!(refused.message.contains("`renovate` is a bot"), "{}", refused.message);
}

#[tokio::test]
async fn an_apply_that_crashes_anywhere_is_proposed_once() {
    for happened in [false, true] {
        for call in 1.. {
            let mut world = gate(|_| {}).await;
            let plan = planned(&world, 1).await;
            world.faults = Faults::at(call, happened);
            let first = apply_plan(&world, &plan, &["eve"], false).await;
            if !world.faults.struck() {
                break;
            }
            assert!(first.is_err());
            let run = apply_plan(&world, &plan, &["eve"], false).await.unwrap();
            let ledger = world.chain(Chain::Workspace(world.workspace.clone())).await;
            let opened =
                |what: &&EventKind| matches!(what, EventKind::RunOpened { run: opened, .. } if *opened != plan.id);
            assert_eq!(ledger.iter().filter(opened).count(), 1);
            world.to_approval(&run.id).await;
        }
    }
}

// -- separation of duties --------------------------------------------------------------------------------------------

/// A decision of `bob` in Slack.
async fn decide_in_slack(world: &World, run: &RunId) -> Result<Run, Error> {
    let bob = identify_slack(world, "T0ACME", "U0BOB", at(1)).await?;
    let projection = world.run(run).await.projection.unwrap().object.digest;
    let request = DecisionRequest { decision: Choice::Approve, projection, reason: None, signed: None };
    decide(&world.context(at(7)), &bob, run, &request, Surface::Slack).await.map(|(run, _)| run)
}

#[tokio::test]
async fn who_wrote_or_merged_a_change_does_not_approve_it_where_another_person_is_required() {
    let world = gate(|_| {}).await;
    let run = waiting(&world, &["bob", "eve"], false).await;
    let refused = refusal(world.decide("bob", &run, Choice::Approve, at(7)).await);
    assert_eq!(refused.reason, ErrorCode::DistinctApproverRequired);
    assert!(refused.message.contains("wrote, merged or first proposed the change"), "{}", refused.message);
    assert_eq!(refused.details["approvers"], json!(["cleo"]));
    assert_eq!(refusal(decide_in_slack(&world, &run).await).reason, ErrorCode::DistinctApproverRequired);
    assert_eq!(reason(world.decide("ana", &run, Choice::Approve, at(7)).await), ErrorCode::DistinctApproverRequired);
    world.decide("cleo", &run, Choice::Approve, at(7)).await.unwrap();
    world.authorize(&run, at(8)).await.unwrap();

    let world = gate(|spec| spec["distinct_approver"] = false.into()).await;
    let run = waiting(&world, &["bob"], false).await;
    assert_eq!(decide_in_slack(&world, &run).await.unwrap().status, Status::Approved);
}

#[tokio::test]
async fn a_decision_in_a_pull_request_is_one_like_any_other() {
    let world = gate(|_| {}).await;
    let run = waiting(&world, &["eve"], false).await;
    let projection = world.run(&run).await.projection.unwrap().object.digest;
    let request = DecisionRequest { decision: Choice::Approve, projection, reason: None, signed: None };
    let decide_as = async |person: &str| {
        let caller = identify_forge(&world, HOST, account(person), at(1)).await.unwrap();
        decide(&world.context(at(7)), &caller, &run, &request, Surface::PullRequest).await
    };
    assert_eq!(reason(decide_as("ana").await), ErrorCode::DistinctApproverRequired);
    assert_eq!(reason(decide_as("eve").await), ErrorCode::NotPermitted);
    let (_, decision) = decide_as("bob").await.unwrap();
    assert_eq!(world.run(&run).await.decision, Some(decision));
    world.authorize(&run, at(8)).await.unwrap();
}

#[tokio::test]
async fn an_author_may_reject() {
    let world = gate(|_| {}).await;
    let run = waiting(&world, &["bob"], false).await;
    assert_eq!(world.decide("bob", &run, Choice::Reject, at(7)).await.unwrap().0.status, Status::Rejected);
}

#[tokio::test]
async fn of_several_approvers_none_is_an_author() {
    let world = gate(|_| {}).await;
    let protect = json!([{ "types": ["*"], "on": ["any"] }]);
    let policy = json!({ "schema": "plangate.policy.v1", "protect": protect, "approvals": [{ "people": 2 }] });
    world.put(DocumentKind::Policy, "default", policy).await;
    let grant = json!({ "person": "dora", "workspaces": [world.workspace], "actions": ["approve"] });
    world.put(DocumentKind::Grant, "dora", grant).await;
    let iam = json!([{ "account": "111122223333", "role": "dora" }]);
    world.put(DocumentKind::Principal, "dora", json!({ "person": "dora", "iam": iam })).await;
    let run = waiting(&world, &["bob"], false).await;
    let missing = refusal(world.decide("cleo", &run, Choice::Approve, at(7)).await);
    assert_eq!((missing.reason, &missing.details["approvers"]), (ErrorCode::ApprovalsMissing, &json!(["dora"])));
    assert_eq!(reason(world.decide("bob", &run, Choice::Approve, at(7)).await), ErrorCode::DistinctApproverRequired);
    world.decide("dora", &run, Choice::Approve, at(7)).await.unwrap();
    world.authorize(&run, at(8)).await.unwrap();
}

#[tokio::test]
async fn an_unknown_author_makes_a_second_person_necessary() {
    for distinct in [true, false] {
        let world = gate(|spec| spec["distinct_approver"] = distinct.into()).await;
        let run = waiting(&world, &["eve"], true).await;
        assert_eq!(world.run(&run).await.missing_approvals().unwrap()[0].people, 2);
        let missing = refusal(decide_in_slack(&world, &run).await);
        assert_eq!(missing.reason, ErrorCode::ApprovalsMissing);
        assert!(missing.message.contains("a contributor without a principal"), "{}", missing.message);
        let second = if distinct { "cleo" } else { "ana" };
        world.decide(second, &run, Choice::Approve, at(7)).await.unwrap();
        world.authorize(&run, at(8)).await.unwrap();
    }
}

#[tokio::test]
async fn a_run_is_not_approved_automatically_if_its_author_is_unknown() {
    for is_unknown in [false, true] {
        let world = gate(|spec| {
            spec["automatic_approval"] = true.into();
            spec["reviewer"] = json!({ "binding": "rules" });
        })
        .await;
        let plan = planned(&world, 1).await;
        let run = apply_plan(&world, &plan, &["eve"], is_unknown).await.unwrap().id;
        let route = world.to_judgement(&run, CREATES).await.route;
        assert_eq!(route, if is_unknown { Route::Ask } else { Route::Review });
    }
}

// -- replaced runs ---------------------------------------------------------------------------------------------------

#[tokio::test]
async fn a_replaced_run_frees_the_lock_and_one_that_is_applied_stays() {
    let world = gate(|_| {}).await;
    let run = waiting(&world, &[], false).await;
    for _ in 0..2 {
        end_replaced(&world.context(at(9)), &run, "a newer commit has replaced it").await.unwrap();
    }
    let ended = world.check_ended(&run).await;
    assert_eq!((ended.status, world.lock().await), (Status::Canceled, LockState::Free));
    let chain = world.chain(Chain::Run(run)).await;
    assert!(
        chain.iter().any(|what| matches!(what, EventKind::RunEnded { note: Some(note), .. } if note.contains("newer")))
    );

    let applying = world.propose(Kind::Applicable, 2).await;
    world.to_applying(&applying).await;
    assert!(world.runner_claims(&applying));
    end_replaced(&world.context(at(9)), &applying, "closed").await.unwrap();
    assert_eq!(world.run(&applying).await.status, Status::Applying);

    let planning = world.looking(3).await;
    end_replaced(&world.context(at(9)), &planning, "closed").await.unwrap();
    assert_eq!(world.run(&planning).await.cancel.unwrap().by, Actor::gate("pull-requests"));
}

#[tokio::test]
async fn people_cancel_their_own_runs_in_a_pull_request() {
    let world = gate(|_| {}).await;
    let run = waiting(&world, &[], false).await;
    let request = CancelRequest { reason: None };
    let eve = identify_forge(&world, HOST, account("eve"), at(1)).await.unwrap();
    assert_eq!(refusal(cancel(&world.context(at(9)), &eve, &run, &request).await).reason, ErrorCode::NotPermitted);
    let ana = identify_forge(&world, HOST, account("ana"), at(1)).await.unwrap();
    assert_eq!(cancel(&world.context(at(9)), &ana, &run, &request).await.unwrap().status, Status::Canceled);
}

// -- reports ---------------------------------------------------------------------------------------------------------

pub(super) fn report(workspaces: Vec<(WorkspaceId, ReportedResult)>) -> PullRequestReport {
    let one = |(workspace, result)| ReportedWorkspace {
        workspace,
        folder: "environments/test".to_owned(),
        result,
        after: Vec::new(),
    };
    let workspaces = workspaces.into_iter().map(one).collect();
    PullRequestReport {
        pull_request: Some(pull_request(42)),
        push: None,
        target: None,
        unknown_folders: Vec::new(),
        base: None,
        caveats: Vec::new(),
        root_modules: plangate_api::RootModules::default(),
        commit: COMMIT.parse().unwrap(),
        workspaces,
    }
}

#[tokio::test]
async fn no_person_reports_plans_where_only_pull_requests_are_applied() {
    let world = gate(|spec| spec["pull_requests"]["only"] = true.into()).await;
    let report = report(vec![(world.workspace.clone(), ReportedResult::Waiting {})]);
    let reported = put_report(&world.context(at(20)), &world.caller("ana").await, &report).await;
    assert_eq!(refusal(reported).reason, ErrorCode::NotPermitted);
}

#[tokio::test]
async fn a_later_report_replaces_the_earlier_one_and_the_same_again_changes_nothing() {
    let world = gate(|_| {}).await;
    let (ana, id) = (world.caller("ana").await, world.workspace.clone());
    let context = world.context(at(20));
    let waiting = report(vec![(id.clone(), ReportedResult::Waiting {})]);
    assert!(put_report(&context, &ana, &waiting).await.unwrap());
    assert!(!put_report(&context, &ana, &waiting).await.unwrap());
    let plan = planned(&world, 1).await;
    let later = report(vec![(id, ReportedResult::Planned { run: plan.id })]);
    assert!(put_report(&context, &ana, &later).await.unwrap());
    let found = find_report(&world, &pull_request(42), &later.commit).await.unwrap();
    assert_eq!(found, Some(later));
    assert_eq!(find_report(&world, &pull_request(43), &COMMIT.parse().unwrap()).await.unwrap(), None);

    let items = world.store.items();
    let stored = items.iter().find(|item| item.key.pk.starts_with(REPORTS)).unwrap();
    assert_eq!((stored.version, stored.ttl.is_some()), (2, true));
    assert_eq!(pull_request_of_key(&stored.key), Some(pull_request(42)));
}

#[tokio::test]
async fn a_report_counts_only_plans_of_its_workspaces() {
    let world = gate(|_| {}).await;
    let (ana, id) = (world.caller("ana").await, world.workspace.clone());
    let context = world.context(at(20));
    let applicable = world.propose(Kind::Applicable, 1).await;
    let unknown = RunId::new(at(1), [77; 10]);
    for run in [applicable, unknown] {
        let given = report(vec![(id.clone(), ReportedResult::Planned { run: run.clone() })]);
        let refused = refusal(put_report(&context, &ana, &given).await);
        assert!(refused.message.contains(run.as_str()), "{}", refused.message);
    }
    let failed =
        |message: &str| vec![(id.clone(), ReportedResult::Failed { message: message.to_owned(), left_state: None })];
    let twice = [failed("x"), failed("y")].concat();
    for (workspaces, field) in [
        (Vec::new(), "`workspaces`"),
        (twice, "twice"),
        (failed(" \r\n"), "`message`"),
        (failed(&"x".repeat(2_001)), "`message`"),
    ] {
        let refused = refusal(put_report(&context, &ana, &report(workspaces)).await);
        assert!(refused.reason == ErrorCode::InvalidRequest && refused.message.contains(field), "{}", refused.message);
    }
    let mut folder = report(failed("a module is missing"));
    folder.workspaces[0].folder = "a\nb".to_owned();
    assert!(refusal(put_report(&context, &ana, &folder).await).message.contains("`folder`"));
}

#[tokio::test]
async fn the_messages_of_a_large_report_are_shortened_until_it_can_be_stored() {
    let world = gate(|_| {}).await;
    let administrator = json!({ "person": "ana", "workspaces": ["*"], "actions": ["propose"] });
    world.put(DocumentKind::Grant, "ana-everywhere", administrator).await;
    let mut workspaces = Vec::new();
    for number in 0..250_u8 {
        let id = WorkspaceId::new([number; 10]);
        let mut spec = World::spec(id.as_str(), &format!("shop-{number}"), &format!("sealed-{number}"));
        spec["pull_requests"] = json!({ "repository": "https://github.com/Acme/shop.git" });
        if id != world.workspace {
            world.put(DocumentKind::Workspace, id.as_str(), spec).await;
        }
        workspaces.push((id, ReportedResult::Failed { message: "é".repeat(2_000), left_state: None }));
    }
    let given = report(workspaces);
    let ana = world.caller("ana").await;
    assert!(put_report(&world.context(at(20)), &ana, &given).await.unwrap());
    let found = find_report(&world, &pull_request(42), &given.commit).await.unwrap().unwrap();
    assert_eq!(found.workspaces.len(), 250);
    assert!(serde_json::to_string(&found).unwrap().len() < 400_000);
    let ReportedResult::Failed { message, .. } = &found.workspaces[0].result else { panic!("{found:?}") };
    assert!(message.starts_with("éé") && message.ends_with('…'));
}

// -- events ----------------------------------------------------------------------------------------------------------

fn press(delivery: &str, seconds: u32) -> Press {
    Press {
        delivery: delivery.to_owned(),
        user: 7,
        login: "ana".to_owned(),
        status: "plangate/production".to_owned(),
        command: "plan".to_owned(),
        commit: COMMIT.parse().unwrap(),
        at: at(seconds),
    }
}

#[tokio::test]
async fn each_event_changes_an_item_and_a_repeated_delivery_changes_nothing() {
    let store = MemoryStore::default();
    let id = pull_request(42);
    for expected in 1..=3 {
        wake(&store, &id, at(1)).await.unwrap();
        assert_eq!(store.items()[0].version, expected, "the stream has an entry for each event");
    }
    for (delivery, seconds) in [("second", 5), ("first", 2), ("second", 9)] {
        put_press(&store, &id, &press(delivery, seconds)).await.unwrap();
    }
    assert_eq!(presses(&store, &id).await.unwrap(), [press("first", 2), press("second", 5)]);
    assert!(
        store.items().iter().all(|item| item.ttl.is_some() && pull_request_of_key(&item.key).as_ref() == Some(&id))
    );
    assert!(presses(&store, &pull_request(4)).await.unwrap().is_empty());
}

// -- records ---------------------------------------------------------------------------------------------------------

#[tokio::test]
async fn one_process_at_a_time_has_a_record_and_the_wish_of_another_is_kept() {
    let store = MemoryStore::default();
    let id = pull_request(42);
    let mut leased = lease(&store, &id, "one", at(0), 60).await.unwrap().unwrap();
    assert!(lease(&store, &id, "two", at(1), 60).await.unwrap().is_none());
    leased.record.comment = Some(7);
    keep(&store, &mut leased, at(50)).await.unwrap();
    assert!(lease(&store, &id, "two", at(100), 60).await.unwrap().is_none(), "the lease was prolonged");
    assert!(release(&store, leased, at(101)).await.unwrap(), "somebody has to look again");
    assert_eq!(due(&store, at(101), 10).await.unwrap(), std::slice::from_ref(&id), "also if this process crashes now");

    let leased = lease(&store, &id, "one", at(102), 60).await.unwrap().unwrap();
    assert_eq!(leased.record.comment, Some(7));
    assert!(!release(&store, leased, at(103)).await.unwrap());
    assert!(due(&store, at(1_000), 10).await.unwrap().is_empty());
}

#[tokio::test]
async fn a_crashed_process_loses_its_lease_and_cannot_write_any_more() {
    let store = MemoryStore::default();
    let id = pull_request(42);
    let mut crashed = lease(&store, &id, "one", at(0), 60).await.unwrap().unwrap();
    assert!(due(&store, at(59), 10).await.unwrap().is_empty());
    assert_eq!(due(&store, at(60), 10).await.unwrap(), std::slice::from_ref(&id));
    let mut next = lease(&store, &id, "two", at(60), 60).await.unwrap().unwrap();
    crashed.record.comment = Some(1);
    assert!(matches!(keep(&store, &mut crashed, at(61)).await, Err(Error::Contended)));
    assert!(matches!(release(&store, crashed, at(61)).await, Err(Error::Contended)));
    next.record.next = Some(at(600));
    assert!(!release(&store, next, at(62)).await.unwrap());
    assert!(due(&store, at(599), 10).await.unwrap().is_empty());
    assert_eq!(due(&store, at(600), 10).await.unwrap(), std::slice::from_ref(&id));
    let mut last = lease(&store, &id, "three", at(600), 60).await.unwrap().unwrap();
    assert_eq!(last.record.comment, None);
    last.record.ended = true;
    assert!(!release(&store, last, at(601)).await.unwrap());
    assert!(due(&store, at(9_000), 10).await.unwrap().is_empty(), "nothing more can happen");
}

/// Events arrive while processes work on a pull request. Each counts the events that it sees, as the state of a pull request is computed from
/// what there is. Whatever the order is, the last look sees the last event.
#[test]
fn no_event_is_overlooked_whatever_the_order_of_the_processes_is() {
    const EVENTS: u64 = 6;
    for seed in 1..=100 {
        let (store, id) = (&MemoryStore::default(), &pull_request(42));
        let (arrived, working) = (&Cell::new(0), &Cell::new(false));
        let mut schedule = Schedule::new(seed);
        for number in 0..EVENTS {
            schedule.start(async move {
                pause(number * 2).await;
                arrived.set(arrived.get() + 1);
                let by = format!("process-{number}");
                loop {
                    turn().await;
                    let Some(mut leased) = lease(store, id, &by, at(0), 600).await.unwrap() else { return };
                    assert!(!working.replace(true), "two processes work at the same time");
                    leased.record.seen_comment = arrived.get();
                    turn().await;
                    keep(store, &mut leased, at(0)).await.unwrap();
                    turn().await;
                    working.set(false);
                    if !release(store, leased, at(0)).await.unwrap() {
                        return;
                    }
                }
            });
        }
        schedule.run();
        let last = futures(lease(store, id, "last", at(1), 60)).unwrap().unwrap();
        assert_eq!(last.record.seen_comment, EVENTS, "seed {seed}");
    }
}

#[tokio::test]
async fn what_is_due_is_found_without_reading_the_other_pull_requests() {
    let store = MemoryStore::default();
    let mut expected = BTreeSet::new();
    for number in 1..=10_000_u64 {
        let mut leased = lease(&store, &pull_request(number), "one", at(0), 60).await.unwrap().unwrap();
        if number % 1_000 == 0 {
            leased.record.next = Some(at(100));
            expected.insert(pull_request(number));
        } else if number % 2 == 0 {
            leased.record.next = Some(at(10_000));
        }
        release(&store, leased, at(1)).await.unwrap();
    }
    let meter = Meter::default();
    let counted = Counted::new(&store, &meter);
    let found: BTreeSet<PullRequestId> = due(&counted, at(100), 20).await.unwrap().into_iter().collect();
    assert_eq!(found, expected);
    let usage = meter.take();
    assert!(usage.requests == 1 && usage.bytes < 20_000, "{usage:?}");
    assert_eq!(due(&counted, at(100), 3).await.unwrap().len(), 3);
}

#[tokio::test]
async fn a_plan_without_changes_can_be_applied() {
    let world = gate(|_| {}).await;
    let run = world.looking(1).await;
    world.runner_plans(&run, super::world::NOTHING, PlanExit::NoChanges);
    let plan = world.ends_planned(&run).await;
    assert_eq!(plan.status, Status::NoChanges);
    apply_plan(&world, &plan, &[], false).await.unwrap();
}

#[tokio::test]
async fn the_run_of_a_reader_in_another_repository_contains_the_merges_of_its_own_branch() {
    let world = World::new().await;
    let mut run = world.run(&world.propose(Kind::Applicable, 1).await).await;
    let id = json!({ "repository": "github.com/acme/network", "number": 3 });
    let source =
        json!({ "id": id, "commit": COMMIT, "branch": "main", "merged": true, "includes": [], "is_side_run": true });
    let source = Some(serde_json::from_value(source).unwrap());
    run.provenance = Some(Box::new(Provenance { pull_request: source, ..Provenance::default() }));

    let merge = BranchChange { commit: COMMIT.parse().unwrap(), pull_request: Some(7), arrival: Arrival::Reviewed };
    let facts = BranchFacts { included: vec![merge], ..BranchFacts::default() };
    facts.record(&world, &run.workspace, &COMMIT.parse().unwrap(), at(0)).await.unwrap();
    for (number, is_contained) in [(7, true), (3, false)] {
        assert_eq!(contains_pull_request(&world, &run, &pull_request(number)).await.unwrap(), is_contained);
    }
}

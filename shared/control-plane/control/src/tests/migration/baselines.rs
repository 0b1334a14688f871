//! A confirmed plan without changes stands in for the first apply, and for nothing else.

use plangate_api::{
    BaselineProgress, BaselineRefusal, BaselineRequest, BaselineResult, BaselineView, ChangeChoice,
    ChangeDecisionRequest, ChangeStatus,
};
use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::{CommitId, Purpose};
use plangate_base::types::{Phase, PlanExit};
use plangate_findings::{Detail, Finding, FindingCode, FindingRecord};
use plangate_records::protocol::approvers::ApproversSummary;
use plangate_records::protocol::receipt::Receipt;
use serde_json::Value;

use super::in_place::{OWN, kept};
use super::*;
use crate::documents::known_workspace;
use crate::memory::fixture::edit_run;
use crate::ports::objects::{Objects, receipt_key};
use crate::settings::confirm_baselines::confirm;
use crate::settings::document_write::ConfigurationRules;
use crate::settings::pending_changes;
use crate::steps::guard::Route;
use crate::workspaces::state_tracker::StateTrackerRow;
use crate::workspaces::{baseline, outputs};

fn main_commit() -> CommitId {
    "ab".repeat(20).parse().unwrap()
}

fn with(document: &str, field: &str, value: Value) -> String {
    let mut document: Value = serde_json::from_str(document).unwrap();
    document[field] = value;
    document.to_string()
}

impl World {
    /// A workspace with the team's state, in which ana and dora administer.
    async fn moving_in() -> Self {
        let world = Self::in_place().await;
        let iam = json!([{ "account": "111122223333", "role": "dora" }]);
        world.put(DocumentKind::Principal, "dora", json!({ "person": "dora", "iam": iam })).await;
        for person in ["ana", "dora"] {
            let grant = json!({ "person": person, "workspaces": ["*"], "actions": ["read", "administer"] });
            world.put(DocumentKind::Grant, &format!("{person}-administers"), grant).await;
        }
        world
    }

    /// Ana plans the main branch.
    async fn plans_main(&self, number: u8, document: &str) -> RunId {
        let run = self.looking(number).await;
        let purpose = Purpose { commit: Some(main_commit()), ..Purpose::default() };
        edit_run(self, &run, |run| run.purpose = Some(purpose.into())).await;
        self.runner_plans(&run, document, if document == CREATES { PlanExit::Changes } else { PlanExit::NoChanges });
        self.ends_planned(&run).await.id
    }

    async fn asks_for_baselines(
        &self,
        by: &str,
        runs: &[&RunId],
        second_person: bool,
    ) -> Result<Vec<BaselineResult>, Error> {
        let request = BaselineRequest { runs: runs.iter().copied().cloned().collect(), validate_only: false };
        let (context, rules) = (self.context(at(6)), ConfigurationRules { second_person });
        Box::pin(confirm(&context, &rules, &self.caller(by).await, &request)).await
    }

    /// Why the run is refused.
    async fn confirms(&self, run: &RunId) -> Option<BaselineRefusal> {
        self.asks_for_baselines("ana", &[run], false).await.unwrap()[0].code
    }

    async fn with_baseline() -> Self {
        let world = Self::moving_in().await;
        assert_eq!(world.confirms(&world.plans_main(100, NOTHING).await).await, None);
        world
    }

    async fn baseline(&self) -> Option<BaselineView> {
        let tracker = StateTrackerRow::load(self, &self.workspace).await.unwrap().tracker;
        baseline::view(self, &known_workspace(self, &self.workspace).await.unwrap(), &tracker).await.unwrap()
    }

    async fn confirmations(&self) -> Vec<EventKind> {
        let mut ledger = self.chain(Chain::Workspace(self.workspace.clone())).await;
        ledger.retain(|event| matches!(event, EventKind::BaselineConfirmed { .. }));
        ledger
    }

    async fn reasons_of(&self, number: u8, kind: Kind, document: &str) -> Vec<String> {
        let run = self.propose(kind, number).await;
        self.to_judgement(&run, document).await;
        self.run(&run).await.findings().iter().map(|finding| finding.reason.clone()).collect()
    }
}

#[tokio::test]
async fn a_baseline_is_recorded_once_and_spares_the_first_apply_its_person() {
    let world = World::moving_in().await;
    assert_eq!(world.baseline().await, Some(BaselineView::Missing));
    let (run, later) = (world.plans_main(1, NOTHING).await, world.plans_main(2, NOTHING).await);

    // The installer proposes as the administrator role, which has no grant to administer.
    edit_run(&world, &run, |run| run.proposer.person = "administrator".parse().unwrap()).await;
    let results = world.asks_for_baselines("dora", &[&run, &run], false).await.unwrap();
    assert!(results.iter().all(|one| one.result == BaselineProgress::Confirmed));
    assert_eq!(world.confirms(&later).await, Some(BaselineRefusal::HasBaseline));
    let (commit, state) = (main_commit(), world.run(&run).await.plan.unwrap().state);
    let event =
        EventKind::BaselineConfirmed { run: run.clone(), commit: commit.clone(), state: state.clone(), change: None };
    assert_eq!(world.confirmations().await, [event]);
    assert_eq!(world.baseline().await, Some(BaselineView::Confirmed { run, commit, state }));

    // Drift checks and rollbacks start from an apply.
    assert_eq!(StateTrackerRow::load(&world, &world.workspace).await.unwrap().tracker.applied, None);
    assert_eq!(world.route_of(3).await, Route::Review);
}

#[tokio::test]
async fn only_an_administrators_full_plan_of_a_commit_without_changes_qualifies() {
    use BaselineRefusal::{NoCommit, NotAFullPlan, NotByAdministrator, SignedApprovals};
    let cases: [(fn(&mut Run), _); 9] = [
        (|run| run.kind = Kind::Applicable, NotAFullPlan),
        (|run| run.options = serde_json::from_value(json!({ "destroy": true })).unwrap(), NotAFullPlan),
        (|run| run.options = serde_json::from_value(json!({ "target": ["a.b"] })).unwrap(), NotAFullPlan),
        (|run| run.plan.as_mut().unwrap().refresh_skipped = true, NotAFullPlan),
        (|run| run.proposer.arn = "7@github.com".into(), NotAFullPlan),
        (|run| run.proposer.person = "bob".parse().unwrap(), NotByAdministrator),
        (|run| run.purpose = None, NoCommit),
        (|run| run.purpose.as_mut().unwrap().uncommitted = true, NoCommit),
        (
            |run| {
                let signers =
                    ApproversSummary { version: 1, digest: Digest::of(b""), required: 1, approvers: Vec::new() };
                run.plan.as_mut().unwrap().approvers = Some(signers);
            },
            SignedApprovals,
        ),
    ];
    let world = World::moving_in().await;
    assert_eq!(world.confirms(&world.plans_main(100, CREATES).await).await, Some(BaselineRefusal::HasChanges));
    let failed = world.looking(101).await;
    assert_eq!(world.confirms(&failed).await, Some(NotAFullPlan), "it has not finished");
    world.runner_plans(&failed, "{", PlanExit::NoChanges);
    world.intake(&failed).await.unwrap();
    world.project(&failed).await.unwrap_err();
    assert_eq!(world.confirms(&failed).await, Some(NotAFullPlan));
    for (number, (edit, refusal)) in (1..).zip(cases) {
        let run = world.plans_main(number, NOTHING).await;
        edit_run(&world, &run, edit).await;
        assert_eq!(world.confirms(&run).await, Some(refusal), "{number}");
    }

    let run = world.plans_main(50, NOTHING).await;
    assert_eq!(reason(world.asks_for_baselines("bob", &[&run], false).await), Some(ErrorCode::NotPermitted));
    assert_eq!(world.confirms(&RunId::new(at(1), [99; 10])).await, Some(BaselineRefusal::NotPermitted));
    let iam = json!([{ "account": "111122223333", "role": "dora" }]);
    world.put(DocumentKind::Principal, "dora", json!({ "person": "dora", "iam": iam, "bot": true })).await;
    assert_eq!(reason(world.asks_for_baselines("dora", &[&run], false).await), Some(ErrorCode::NotPermitted));

    assert_eq!(world.confirmations().await, []);
    assert_eq!(world.route_of(51).await, Route::Ask);
}

#[tokio::test]
async fn writes_before_the_confirmed_plan_are_covered_and_later_ones_need_a_person() {
    for is_written_again in [false, true] {
        let world = World::moving_in().await;
        let outdated = world.plans_main(1, NOTHING).await;
        world.write_state(&world.workspace, "the old tool's last");
        let run = world.plans_main(2, NOTHING).await;
        assert_eq!(world.confirms(&outdated).await, Some(BaselineRefusal::StateChanged));
        assert_eq!(world.confirms(&run).await, None);

        if is_written_again {
            world.write_state(&world.workspace, "from a laptop");
        }
        assert_eq!(world.route_of(3).await, if is_written_again { Route::Ask } else { Route::Review });
    }
}

#[tokio::test]
async fn another_location_ends_the_baseline_even_if_it_has_the_same_state() {
    let world = World::with_baseline().await;
    assert_eq!(world.sets(OWN, kept("moved.tfstate")).await, None);
    assert_eq!(world.confirms(&world.plans_main(1, NOTHING).await).await, Some(BaselineRefusal::HasBaseline));
    assert_eq!(world.baseline().await, None);
    assert_eq!(world.reasons_of(2, Kind::Applicable, CREATES).await, ["state-written-outside"]);
}

#[tokio::test]
async fn side_by_side_mode_does_not_use_the_baseline_up_and_an_apply_does() {
    let beside = json!({ "bucket": "acme-states", "key": "payments.tfstate", "region": "eu-central-1" });
    let world = World::moving_in().await;
    assert_eq!(world.sets(OWN, json!({ "beside": beside })).await, None);
    let trial = world.plans_main(1, NOTHING).await;
    assert_eq!((world.confirms(&trial).await, world.baseline().await), (Some(BaselineRefusal::NoKeptBackend), None));

    assert_eq!(world.sets(OWN, kept("payments.tfstate")).await, None);
    let switched = world.plans_main(2, NOTHING).await;
    assert_eq!(world.confirms(&trial).await, Some(BaselineRefusal::StateChanged));
    assert_eq!(world.confirms(&switched).await, None);

    let world = World::moving_in().await;
    world.applies_after_asking(1).await;
    assert_eq!(world.confirms(&world.plans_main(2, NOTHING).await).await, Some(BaselineRefusal::HasApply));
    assert_eq!(world.baseline().await, None);
}

#[tokio::test]
async fn a_second_administrator_accepts_the_baseline_while_its_state_is_unchanged() {
    for is_written in [false, true] {
        let world = World::moving_in().await;
        let (run, other) = (world.plans_main(1, NOTHING).await, world.plans_main(2, NOTHING).await);
        let results = world.asks_for_baselines("ana", &[&run, &other], true).await.unwrap();
        assert_eq!((results[0].result, results[1].code), (BaselineProgress::Waiting, Some(BaselineRefusal::Duplicate)));
        assert_eq!(world.baseline().await, Some(BaselineView::Missing));
        if is_written {
            world.write_state(&world.workspace, "from a laptop");
            world.plans_main(3, NOTHING).await;
        }

        let (context, rules) = (world.context(at(8)), ConfigurationRules { second_person: true });
        let id = results[0].change.clone().unwrap();
        let change = pending_changes::find(&context, &id).await.unwrap().unwrap();
        assert_eq!((change.documents.len(), change.effects.len()), (0, 1));
        let accept = ChangeDecisionRequest { decision: ChangeChoice::Accept, digest: change.digest, reason: None };
        let own = pending_changes::decide(&context, &rules, &world.caller("ana").await, &id, &accept).await;
        assert_eq!(reason(own), Some(ErrorCode::DistinctApproverRequired));
        pending_changes::decide(&context, &rules, &world.caller("dora").await, &id, &accept).await.unwrap();

        let status = Box::pin(pending_changes::carry_out(&context, &rules, &id)).await.unwrap().status;
        assert_eq!(status, if is_written { ChangeStatus::Lapsed } else { ChangeStatus::Written });
        let names_change =
            |event: &&EventKind| matches!(event, EventKind::BaselineConfirmed { change: Some(one), .. } if *one == id);
        assert_eq!(world.confirmations().await.iter().filter(names_change).count(), usize::from(!is_written));
    }
}

#[tokio::test]
async fn a_provider_that_leaves_the_region_of_the_baseline_is_a_finding() {
    let in_region = |document, region: &str| {
        let aws = json!({ "name": "aws", "expressions": { "region": { "constant_value": region } } });
        with(document, "configuration", json!({ "provider_config": { "aws": aws } }))
    };
    for (region, reasons) in [("eu-west-1", &[][..]), ("us-east-1", &["provider-changed"])] {
        let world = World::moving_in().await;
        assert_eq!(world.confirms(&world.plans_main(1, &in_region(NOTHING, "eu-west-1")).await).await, None);
        assert_eq!(world.reasons_of(2, Kind::Applicable, &in_region(CREATES, region)).await, reasons);
    }
}

/// Lets a second workspace with its own backend read the first.
async fn add_reader(world: &World) -> WorkspaceId {
    let reader = WorkspaceId::new([6; 10]);
    let (mut source, mut reading) = (kept("payments.tfstate"), kept("app.tfstate"));
    (source["output_readers"], reading["reads"]) = (json!([reader]), json!([{ "workspace": world.workspace }]));
    assert_eq!((world.sets(OWN, source).await, world.sets(6, reading).await), (None, None));
    world.write_state(&reader, "the reader's");
    reader
}

#[tokio::test]
async fn outputs_count_as_written_outside_unless_they_were_read_from_the_unchanged_baseline() {
    for (is_confirmed, is_same_state, is_noticed) in
        [(true, true, false), (false, true, false), (true, false, false), (true, true, true)]
    {
        let mut world = if is_confirmed { World::with_baseline().await } else { World::moving_in().await };
        let reader = add_reader(&world).await;
        if is_noticed {
            world.write_state(&world.workspace, "from a laptop");
            world.plans_main(1, NOTHING).await;
        }

        let source = std::mem::replace(&mut world.workspace, reader.clone());
        let run = world.looking(2).await;
        let offered = world.order(&run, Phase::Plan).0.sources[0].live.as_ref().unwrap().baseline;
        assert_eq!(offered, (is_confirmed && !is_noticed).then(|| Digest::of(b"the team's")));

        world.runner_plans(&run, NOTHING, PlanExit::NoChanges);
        let stored = Objects::get(&world.objects, &receipt_key(&reader, &run, Phase::Plan), None, 1 << 20).await;
        let mut planned = Receipt::parse_untrusted(&stored.unwrap().unwrap().bytes).unwrap().planned.unwrap();
        planned.reads = vec![source.clone()];
        planned.live_outputs.insert(source.clone(), Digest::of(b"outputs"));
        planned.baselines.extend(is_same_state.then_some(source));

        let mut run = world.ends_planned(&run).await;
        let reads = outputs::recorded(&run, &planned).unwrap();
        run.plan.as_mut().unwrap().reads = reads;
        let outside = outputs::written_outside(&world, &run).await.unwrap();
        assert_eq!(outside.is_empty(), is_confirmed && is_same_state && !is_noticed);
    }
}

#[tokio::test]
async fn removing_an_output_that_readers_get_from_the_baseline_is_a_finding() {
    for is_sensitive in [false, true] {
        let world = World::with_baseline().await;
        add_reader(&world).await;
        let removal = json!({ "actions": ["delete"], "before": "Zq8vK2mXw4Lp", "after": null, "after_unknown": false,
            "before_sensitive": is_sensitive, "after_sensitive": false });
        let document = with(CREATES, "output_changes", json!({ "vpc": removal }));
        let reasons = world.reasons_of(1, Kind::PlanOnly, &document).await;
        assert_eq!(reasons.iter().any(|reason| reason == "output-removed"), !is_sensitive);
    }
}

#[test]
fn people_see_the_findings_of_a_first_apply_as_one_row() {
    let record = |reason, detail| FindingRecord::from(&Finding::plan(reason).with(detail));
    let records = [
        record(FindingCode::CommitUnreviewed, Detail::UnknownHistory),
        record(FindingCode::StateWrittenOutside, Detail::OutsideOutputs("network".into())),
        record(FindingCode::CommitUnreviewed, Detail::Cause("commit 1a2b3c4d was pushed".into())),
        record(FindingCode::StateWrittenOutside, Detail::UnknownStateOrigin),
    ];
    let rows = explain(&records, &Judged::default());
    let mut reasons: Vec<_> = rows.iter().map(|row| row.reasons.join(" ")).collect();
    reasons.sort();
    assert_eq!(reasons, ["commit-unreviewed", "state-written-outside commit-unreviewed"]);
    assert_eq!(explain(&records[..3], &Judged::default()).len(), 3, "after the first apply, each has its own cause");
}

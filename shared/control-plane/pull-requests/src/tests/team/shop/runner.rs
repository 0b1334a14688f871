//! The runner of the shop's workspaces: it reads outputs, gives way to locks, removes them, and publishes what an apply has left.

use std::collections::BTreeMap;

use plangate_base::outputs::{Head, Output, Outputs, Publication};
use plangate_base::types::{Phase, PlanOptions};
use plangate_control::Error;
use plangate_control::memory::MemoryTasks;
use plangate_control::ports::objects::{Objects, artifact_key, claim_key};
use plangate_control::runs::claims::has_begun;
use plangate_control::steps::conclude::conclude_apply;
use plangate_control::workspaces::outputs;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::{outputs_head_key, outputs_key};
use plangate_records::protocol::order::WorkOrder;
use plangate_records::protocol::progress::ProgressCounts;
use plangate_records::protocol::receipt::{
    Applied, Claim, ClaimHolder, ClaimSchema, OrphanedLock, PhaseFailure, Planned,
};
use plangate_records::run::{Run, failure};
use serde_json::json;

use super::Written;
use super::cloud::{Change, Estate, PlanFile};
use super::files::{Values, evaluate, outputs_in};
use crate::tests::team::gate::Team;
use crate::tests::team::machines::{Report, state};
use crate::tests::team::repository::Withheld;
use crate::tests::world::NETWORK;

/// How long the state machine waits before it starts a recalled apply again.
const RETRY_SECONDS: u32 = 10;

fn to_outputs(state: &Values) -> Outputs {
    let output = |(name, value)| (name, Output { value: json!(value), kind: json!("string") });
    Outputs { salt: "s".into(), values: outputs_in(state).into_iter().map(output).collect(), withheld: BTreeMap::new() }
}

fn to_values(outputs: &Outputs) -> Values {
    outputs.values.iter().map(|(name, output)| (name.clone(), output.value.as_str().unwrap().to_owned())).collect()
}

impl Team {
    fn estate_of_run(&self, run: &Run) -> &Estate {
        &self.shop().estates[&run.workspace]
    }

    /// The files in the bundle of a run.
    pub(in crate::tests::team) async fn files_of(&self, run: &Run) -> Values {
        serde_json::from_slice(&self.read_object(&run.bundle.key).await).unwrap()
    }

    async fn plan_file(&self, run: &Run) -> PlanFile {
        serde_json::from_slice(&self.read_object(&run.plan.as_ref().unwrap().artifact.key).await).unwrap()
    }

    /// What the plan of a run changes.
    pub(in crate::tests::team) async fn changes_of(&self, run: &Run) -> Vec<Change> {
        self.plan_file(run).await.changes
    }

    pub(in crate::tests::team) async fn plans_in_shop(&self, run: &Run) {
        let order = self.work_order(run, Phase::Plan).await;
        let planned = match &order.options.unlock {
            None if self.estate_of_run(run).fails_plans => {
                Err(failure(FailureReason::PlanErrored, "`plan` exited with code 1"))
            }
            Some(id) => self.plans_unlock(run, &order, id),
            None => self.plans_files(run, &order).await,
        };
        let (planned, failure) = (planned.clone().ok(), planned.err());
        let orphan = self.estate_of_run(run).lock.clone();
        self.writes_receipt(run, Phase::Plan, Report { planned, failure, orphan, applied: None }).await;
    }

    fn plans_unlock(&self, run: &Run, order: &WorkOrder, id: &str) -> Result<Planned, PhaseFailure> {
        let estate = self.estate_of_run(run);
        require_lock(estate, id)?;
        let origin = json!({ "options": order.options, "projection": 4 });
        let document = json!({ "format_version": "1.2", "plangate_plan": origin, "resource_changes": [] });
        let plan = PlanFile { refreshed: estate.state.clone(), ..PlanFile::default() };
        self.world.objects.replace(&artifact_key(&run.id), &serde_json::to_vec(&plan).unwrap());
        Ok(self.stores_plan(order, &document, true, state(estate.serial)))
    }

    async fn plans_files(&self, run: &Run, order: &WorkOrder) -> Result<Planned, PhaseFailure> {
        assert_eq!(order.options, PlanOptions::default(), "this engine knows no options");
        let (estate, source) = (self.estate_of_run(run), order.sources.first());
        let mut live_outputs = BTreeMap::new();
        let mut read = None;
        if let Some(source) = source {
            let upstream = self.estate_in(NETWORK);
            let head = outputs::head(&self.world.objects, &source.workspace).await.unwrap();
            let is_published = head.is_some_and(|head| head.state == state(upstream.serial).digest());
            read = source.outputs.get().ok().map(to_values);
            if source.live.is_some() && !(is_published && read.is_some()) {
                live_outputs.insert(source.workspace.clone(), to_outputs(&upstream.state).digest());
                read = Some(outputs_in(&upstream.state));
            }
        }

        let missing = || failure(FailureReason::OutputsUnavailable, "`network` has not published an output");
        let wanted = evaluate(&self.files_of(run).await, &read.clone().unwrap_or_default()).ok_or_else(missing)?;
        let (plan, mut document) = estate.plan(&wanted);
        if self.withholds(Withheld::Refreshes) {
            document["resource_drift"] = json!([]);
        }
        let planned = self.stores_plan(order, &document, estate.is_changed_by(&plan), state(estate.serial));
        self.world.objects.replace(&artifact_key(&run.id), &serde_json::to_vec(&PlanFile { read, ..plan }).unwrap());
        let source = if self.withholds(Withheld::Readers) { None } else { source };
        Ok(Planned { reads: source.map(|one| one.workspace.clone()).into_iter().collect(), live_outputs, ..planned })
    }

    pub(in crate::tests::team) fn waits_after_recall(&self, run: &Run) -> bool {
        self.shop.as_ref().and_then(|shop| shop.retries.get(&run.id)).is_some_and(|at| self.world.now() < *at)
    }

    /// The task of an apply that is ordered, and what the state machine does at its end.
    pub(in crate::tests::team) async fn applies_in_shop(&mut self, run: &Run) -> Result<(), Error> {
        if !has_begun(&self.world.objects, run).await? {
            if let Some(lock) = self.estate_of_run(run).lock.clone()
                && !run.unlocks()
            {
                self.gives_way(run, lock).await;
                return self.concludes(run).await;
            }
            if let Err(failure) = self.checks_apply(run).await {
                self.writes_receipt(run, Phase::Apply, Report { failure: Some(failure), ..Report::default() }).await;
                return self.concludes(run).await;
            }
            if !self.world.runner_claims(run).await {
                return self.concludes(run).await;
            }
            self.judge_apply_in_shop(run).await;
        }
        if self.holds_applies {
            return Ok(());
        }

        let state_before = state(self.estate_of_run(run).serial);
        let mut failure = None;
        if run.unlocks() {
            self.shop_mut().estates.get_mut(&run.workspace).unwrap().lock = None;
        } else {
            failure = self.runs_engine(run).await;
        }
        let serial = self.estate_of_run(run).serial;
        let state_after = if self.withholds(Withheld::OwnWrites) { state_before.clone() } else { state(serial) };
        let applied = Applied {
            exit_code: failure.is_some().into(),
            state_before,
            state_after,
            errored_state: None,
            outside_write: None,
        };
        self.writes_receipt(run, Phase::Apply, Report { applied: Some(applied), failure, ..Report::default() }).await;
        self.concludes(run).await
    }

    async fn gives_way(&self, run: &Run, lock: OrphanedLock) {
        let claim = Claim {
            schema: ClaimSchema::V1,
            run: run.id.clone(),
            workspace: run.workspace.clone(),
            holder: ClaimHolder::Nobody,
            fence: run.fence,
            state_lock: Some(lock),
            at: self.world.now(),
        };
        let key = claim_key(&run.workspace, &run.id, run.claim_number());
        self.world.objects.put_new(&key, serde_json::to_vec(&claim).unwrap()).await.unwrap();
    }

    /// What the runner checks before it takes the claim.
    async fn checks_apply(&self, run: &Run) -> Result<(), PhaseFailure> {
        let (order, estate) = (self.work_order(run, Phase::Apply).await, self.estate_of_run(run));
        if let Some(id) = &order.options.unlock {
            require_lock(estate, id)?;
        }
        if order.approved.as_ref().unwrap().state != state(estate.serial) {
            return Err(failure(FailureReason::StateIdentityMismatch, "the state has changed since the plan"));
        }
        if self.plan_file(run).await.read.is_some_and(|read| read != outputs_in(&self.estate_in(NETWORK).state)) {
            return Err(failure(FailureReason::OutputsChanged, "the outputs of `network` have changed since the plan"));
        }
        Ok(())
    }

    async fn runs_engine(&mut self, run: &Run) -> Option<PhaseFailure> {
        let (plan, main) = (self.plan_file(run).await, self.host.get().values_in_main(&run.workspace));
        let shop = self.shop_mut();
        let estate = shop.estates.get_mut(&run.workspace).unwrap();
        let total = plan.changes.len();
        let failure = if total > 0 { estate.next_failure.take() } else { None };
        let done = if failure.is_some() { total / 2 } else { total };
        for change in estate.apply(&plan, done) {
            let in_main = main.get(&change.name).cloned();
            shop.written.push(Written { run: run.id.clone(), workspace: run.workspace.clone(), change, in_main });
        }

        // Also after a failure, because the state has what was done.
        let outputs = to_outputs(&estate.state);
        let current = Publication { run: run.id.clone(), digest: outputs.digest() };
        let head = Head { current, changing: None, state: state(estate.serial).digest() };
        self.world.objects.replace(&outputs_key(&run.workspace, &run.id), &outputs.bytes());
        self.world.objects.replace(&outputs_head_key(&run.workspace), &serde_json::to_vec(&head).unwrap());

        let (done, total) = (done as u64, total as u64);
        failure.map(|failure| {
            let progress = ProgressCounts { done, not_begun: total - done - 1, total };
            PhaseFailure { progress: Some(progress), ..failure }
        })
    }

    async fn concludes(&mut self, run: &Run) -> Result<(), Error> {
        let ended =
            Box::pin(conclude_apply(&self.world.context(), &MemoryTasks::default(), &run.id, run.claim_number())).await;
        if matches!(ended, Err(Error::Recalled)) {
            let at = self.world.now().plus_seconds(RETRY_SECONDS);
            self.shop_mut().retries.insert(run.id.clone(), at);
            return Ok(());
        }
        ended.map(drop)
    }
}

fn require_lock(estate: &Estate, id: &str) -> Result<(), PhaseFailure> {
    if estate.lock.as_ref().is_some_and(|lock| lock.id == id) {
        return Ok(());
    }
    Err(failure(FailureReason::StateLockChanged, "the state does not have this lock"))
}

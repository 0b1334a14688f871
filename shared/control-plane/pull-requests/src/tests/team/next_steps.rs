//! A person who knows nothing about plangate, and takes the steps that `plangate status` and `plangate show` offer.

use plangate_api::{
    AcknowledgeRequest, AdvisedWorkspace, CancelRequest, NextStep, Problem, RunView, StepKind, service_problems,
};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::types::Kind;
use plangate_control::actions::acknowledge::acknowledge;
use plangate_control::actions::cancel::cancel;
use plangate_control::actions::dismiss::dismiss_in;
use plangate_control::advice::{self, Audience, statuses};
use plangate_control::documents::known_workspace;
use plangate_control::renewals::renew;
use plangate_control::workspaces::dismissal::Dismissed;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use super::gate::Team;
use crate::tests::world::{ANA, BOB};
use plangate_control::memory::fixture::administrator;

impl Team {
    /// What `plangate status` lists under "Needs attention" for a person.
    pub(super) async fn problems(&self, reader: u64) -> Vec<Problem> {
        self.problems_in(reader, &self.places()).await
    }

    pub(super) async fn problems_in(&self, reader: u64, places: &[WorkspaceId]) -> Vec<Problem> {
        let (store, caller) = (&self.world.store, self.caller(reader).await);
        let (statuses, runs) = (statuses(store, &caller, places).await.unwrap(), self.world.runs());
        let mut problems = service_problems(statuses.values());
        for place in places {
            let open: Vec<&Run> =
                runs.iter().filter(|run| run.workspace == *place && !run.status.is_terminal()).collect();
            let spec = known_workspace(store, place).await.unwrap();
            let (workspace, reader) = (AdvisedWorkspace::new(place, &spec), advice::reader(&caller, place));
            problems.extend(statuses[place].problems(&workspace, &reader, &open));
        }
        problems
    }

    /// What `plangate show` and the run's page get for a person.
    pub(super) async fn shown_to(&self, reader: u64, run: &RunId) -> RunView {
        let (store, caller, run) = (&self.world.store, self.caller(reader).await, self.run(run).await);
        let workspace = AdvisedWorkspace::new(&run.workspace, &known_workspace(store, &run.workspace).await.unwrap());
        let mut view = RunView::from(run.clone());
        plangate_control::pull_requests::checklists::add_to(store, [&mut view]).await.unwrap();
        let checklist = Box::pin(advice::checklist(store, &workspace, &run, Audience::Caller, self.world.now()));
        if let Some(checklist) = checklist.await.unwrap() {
            view.set_steps(checklist, &workspace, &advice::reader(&caller, &run.workspace));
        }
        view
    }

    /// The commands that `plangate show` offers to a person.
    pub(super) async fn steps_of(&self, reader: u64, run: &RunId) -> Vec<NextStep> {
        self.shown_to(reader, run).await.next_steps
    }

    /// Takes a step. The error is the refusal.
    pub(super) async fn takes(&mut self, by: u64, step: &NextStep) -> Result<(), String> {
        let (caller, run) = (self.caller(by).await, step.run.as_ref());
        self.request();
        let context = self.world.context();
        let result = match step.action {
            StepKind::Comment => {
                let merged = || {
                    let repository = self.host.get();
                    let pull = repository.pulls.values().rfind(|pull| pull.facts.merged_as.is_some()).unwrap();
                    plangate_base::purpose::PullRequestId { number: pull.facts.number, ..crate::tests::world::id() }
                };
                let id = &step.pull_request.clone().unwrap_or_else(merged);
                self.says(id.number, by, step.command.as_ref().unwrap().strip_prefix("/plangate ").unwrap()).await;
                let record = plangate_control::pull_requests::records::find(&self.world.store, id).await.unwrap();
                let answer =
                    record.answers.into_iter().rfind(|answer| Some(&answer.command) == step.command.as_ref()).unwrap();
                return if answer.done { Ok(()) } else { Err(answer.text) };
            }
            StepKind::OpenPullRequest => {
                let number = self.lands(by, if by == ANA { BOB } else { ANA }).await;
                self.webhook(number).await;
                Ok(())
            }
            StepKind::Renew => Box::pin(renew(&context, &caller, run.unwrap())).await.map(drop),
            StepKind::Cancel => {
                Box::pin(cancel(&context, &caller, run.unwrap(), &CancelRequest::default())).await.map(drop)
            }
            StepKind::Dismiss => {
                let merge = || Dismissed::Merge(step.pull_request.as_ref().unwrap().number);
                let name = run.cloned().map_or_else(merge, Dismissed::Run);
                dismiss_in(&context, &caller, &step.workspace, &name, "it may come back").await.map(drop)
            }
            StepKind::Repeat => self.repeats(by, &self.run(run.unwrap()).await, false).await.map(drop),
            StepKind::RollBack => {
                let former = self.before_last_apply(&step.workspace).map(|run| run.id);
                let to = run.cloned().or(former).ok_or("there is nothing to go back to")?;
                self.repeats(by, &self.run(&to).await, true).await.map(drop)
            }
            StepKind::Inspect => return self.lifts_quarantine(by, &step.workspace).await,
            other => panic!("no story takes {other:?}"),
        };
        self.settle().await;
        result.map_err(|error| error.to_string())
    }

    /// The run to which `plangate rollback` returns.
    pub(super) fn before_last_apply(&self, place: &WorkspaceId) -> Option<Run> {
        let mut runs = self.world.applies();
        runs.retain(|run| run.workspace == *place && run.apply.is_some());
        runs.sort_by_key(|run| run.fence);
        let last = runs.pop().filter(|last| !last.is_proposed_as_rollback())?;
        runs.into_iter().rfind(|run| run.status == Status::Applied && run.bundle.digest != last.bundle.digest)
    }

    /// The steps that `plangate workspace get` prints for a quarantine: a plan-only run, and `acknowledge` by an administrator.
    pub(super) async fn lifts_quarantine(&mut self, by: u64, place: &WorkspaceId) -> Result<(), String> {
        let resources = self.estate_of(place).clone();
        let run = self.proposes(by, (place, &resources), |request| request.kind = Kind::PlanOnly).await.unwrap();
        let request_id = format!("request-{}", self.request()).parse().unwrap();
        let request = AcknowledgeRequest {
            request_id,
            run: Some(run),
            accept_state: None,
            discard_state: None,
            note: "I have looked".to_owned(),
        };
        let caller = administrator(&self.world.store).await;
        let lifted = Box::pin(acknowledge(&self.world.context(), &caller, place, &request)).await;
        self.settle().await;
        lifted.map(drop).map_err(|error| error.to_string())
    }
}

//! The tasks of runs in ECS, identified by the variables that the workflow gives them.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use async_trait::async_trait;
use aws_config::SdkConfig;
use plangate_aws::{Names, Service};
use plangate_base::ids::RunId;
use plangate_base::types::Phase;
use plangate_control::ports::tasks::{AwaitedTask, TaskState, Tasks};
use plangate_control::ports::workflow::WorkflowError;
use plangate_records::protocol::ahead::{AHEAD, phase_of_task};
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::aws::error::kind;

const ECS: Names = Names { id: "ECS", host: "ecs", target: "AmazonEC2ContainerServiceV20141113" };

/// The name of the runner's container. GuardDuty can add one for its agent.
const RUNNER: &str = "runner";

/// The cluster in which runners run.
#[derive(Debug, Clone)]
pub struct EcsTasks {
    ecs: Service,
    cluster: String,
    /// Set if answers share a listing.
    shared: Option<Arc<Mutex<Option<Listing>>>>,
}

/// A failed listing is shared too, because asking again would prolong the throttling.
type Listing = Result<Arc<[Task]>, WorkflowError>;

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ListTasks<'a> {
    cluster: &'a str,
    desired_status: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    next_token: Option<String>,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct TaskArns {
    task_arns: Option<Vec<String>>,
    next_token: Option<String>,
}

#[derive(Debug, Deserialize)]
struct Described {
    tasks: Option<Vec<Task>>,
}

/// The parts of a task that are used here, as ECS describes it in its answers and events.
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Task {
    /// Its ARN.
    pub task_arn: Option<String>,
    /// Seconds in an answer, and a text in an event.
    created_at: Option<serde_json::Value>,
    last_status: Option<String>,
    stop_code: Option<String>,
    stopped_reason: Option<String>,
    containers: Option<Vec<ContainerState>>,
    overrides: Option<Overrides>,
}

#[derive(Debug, Clone, Deserialize)]
struct ContainerState {
    name: Option<String>,
    reason: Option<String>,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Overrides {
    container_overrides: Option<Vec<Container>>,
}

#[derive(Debug, Clone, Deserialize)]
struct Container {
    environment: Option<Vec<Variable>>,
}

#[derive(Debug, Clone, Deserialize)]
struct Variable {
    name: Option<String>,
    value: Option<String>,
}

impl EcsTasks {
    /// The cluster with this name.
    pub fn new(config: &SdkConfig, cluster: String) -> Self {
        Self { ecs: Service::new(config, ECS), cluster, shared: None }
    }

    /// The same cluster, whose answers share one listing until [`Tasks::forget_listing`].
    pub fn sharing_listing(&self) -> Self {
        Self { shared: Some(Arc::default()), ..self.clone() }
    }

    fn shared(&self) -> Option<MutexGuard<'_, Option<Listing>>> {
        self.shared.as_ref().map(|shared| shared.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// The tasks of a phase that ECS still knows, stopped ones included.
    ///
    /// The workflow cannot name the tasks that it starts, so the variables that it sets identify them: run and phase.
    async fn all(&self, run: &RunId, phase: Phase) -> Result<Vec<Task>, WorkflowError> {
        let known = self.shared().and_then(|shared| shared.clone());
        let listing = match known {
            Some(known) => known,
            None => self.list().await.map(Arc::from),
        };
        if let Some(mut shared) = self.shared() {
            *shared = Some(listing.clone());
        }
        Ok(listing?.iter().filter(|task| task.belongs(run, phase)).cloned().collect())
    }

    /// Takes two calls for each hundred tasks of the last hour, and ECS allows an account 20 a second.
    async fn list(&self) -> Result<Vec<Task>, WorkflowError> {
        let mut found = Vec::new();
        for desired_status in ["RUNNING", "STOPPED"] {
            let mut input = ListTasks { cluster: &self.cluster, desired_status, next_token: None };
            loop {
                let page: Result<TaskArns, _> = self.ecs.call("ListTasks", &input).await;
                let page = page.map_err(|error| WorkflowError { call: "ListTasks", error: kind(&error) })?;
                if let Some(arns) = page.task_arns.filter(|arns| !arns.is_empty()) {
                    found.extend(self.describe(&arns).await?);
                }
                let next = page.next_token.filter(|token| !token.is_empty());
                if next.is_none() || next == input.next_token {
                    break;
                }
                input.next_token = next;
            }
        }
        Ok(found)
    }

    /// The task with this id, if ECS still knows it and it was started for this phase.
    pub(crate) async fn one(&self, id: &str, run: &RunId, phase: Phase) -> Result<Option<Task>, WorkflowError> {
        Ok(self.describe(&[id.to_owned()]).await?.into_iter().find(|task| task.belongs(run, phase)))
    }

    /// The tasks of a phase that can answer the order, the newest first.
    pub(crate) async fn of(&self, run: &RunId, phase: Phase) -> Result<Vec<Task>, WorkflowError> {
        Ok(Attempts::of(self.all(run, phase).await?).current)
    }

    async fn describe(&self, arns: &[String]) -> Result<Vec<Task>, WorkflowError> {
        let input = json!({ "cluster": self.cluster, "tasks": arns });
        let described: Result<Described, _> = self.ecs.call("DescribeTasks", &input).await;
        let described = described.map_err(|error| WorkflowError { call: "DescribeTasks", error: kind(&error) })?;
        Ok(described.tasks.unwrap_or_default())
    }
}

/// The tasks of one phase.
struct Attempts {
    /// Those that can answer the order, the newest first.
    current: Vec<Task>,
    /// How many could not be started, and were followed by another.
    earlier_failures: usize,
}

impl Attempts {
    fn of(tasks: Vec<Task>) -> Self {
        // Beside another one, a task that was started ahead has not got the order.
        let (ahead, ordered): (Vec<Task>, Vec<Task>) = tasks.into_iter().partition(Task::is_ahead);
        let mut current = if ordered.is_empty() { ahead } else { ordered };
        current.sort_by(|one, other| other.created_at().total_cmp(&one.created_at()));
        let earlier = current.split_off(current.len().min(1));
        let (failed, started): (Vec<Task>, Vec<Task>) = earlier.into_iter().partition(Task::failed_to_start);
        current.extend(started);
        Self { current, earlier_failures: failed.len() }
    }

    fn awaited(self) -> Option<AwaitedTask> {
        let start_failure = self.current.first()?.start_failure();
        let (stopped, running): (Vec<Task>, Vec<Task>) = self.current.into_iter().partition(Task::has_stopped);
        // An execution that was redriven has started tasks before.
        let token = running.iter().chain(&stopped).find_map(Task::token).map(str::to_owned);
        let running = running.into_iter().filter_map(|task| task.task_arn).collect();
        Some(AwaitedTask { token, running, start_failure, earlier_failures: self.earlier_failures })
    }
}

impl Task {
    /// The run for which the task was started, if it is one of plangate.
    pub fn run(&self) -> Option<&str> {
        self.variable("PLANGATE_RUN")
    }

    /// The token of the execution that waits for the task's receipt. Others wait for the end of the task.
    pub fn token(&self) -> Option<&str> {
        self.variable("PLANGATE_TASK_TOKEN").filter(|token| !token.is_empty())
    }

    fn has_stopped(&self) -> bool {
        self.last_status.as_deref() == Some("STOPPED")
    }

    /// The phase for which the task was started, if it is one of plangate.
    pub fn phase(&self) -> Option<Phase> {
        phase_of_task(self.variable("PLANGATE_PHASE")?)
    }

    /// Whether it was started before its order.
    pub fn is_ahead(&self) -> bool {
        self.variable("PLANGATE_PHASE") == Some(AHEAD)
    }

    /// Whether plangate or a person stopped the task. Otherwise it ended by itself, or never started.
    pub fn was_stopped(&self) -> bool {
        self.stop_code.as_deref() == Some("UserInitiated")
    }

    /// Whether another task of its phase can have taken its place. Any apply can have been recalled.
    pub(crate) fn may_have_successor(&self) -> bool {
        self.has_stopped() && (self.failed_to_start() || self.phase() == Some(Phase::Apply))
    }

    fn created_at(&self) -> f64 {
        self.created_at.as_ref().and_then(serde_json::Value::as_f64).unwrap_or_default()
    }

    fn failed_to_start(&self) -> bool {
        self.stop_code.as_deref() == Some("TaskFailedToStart")
    }

    /// The reason, if ECS accepted the task and then could not start it.
    pub fn start_failure(&self) -> Option<String> {
        self.failed_to_start().then(|| self.stop_reason().unwrap_or_default())
    }

    /// Why the task did not start, or why the runner was killed.
    fn stop_reason(&self) -> Option<String> {
        let runner = self.containers.iter().flatten().find(|container| container.name.as_deref() == Some(RUNNER));
        let of_runner = runner.and_then(|runner| runner.reason.as_ref());
        let of_task = if self.failed_to_start() { self.stopped_reason.as_ref() } else { None };
        of_runner.into_iter().chain(of_task).find(|reason| !reason.is_empty()).cloned()
    }

    /// A variable that the workflow has set.
    fn variable(&self, name: &str) -> Option<&str> {
        let containers = self.overrides.iter().flat_map(|overrides| &overrides.container_overrides).flatten();
        let mut variables = containers.flat_map(|container| &container.environment).flatten();
        variables.find(|each| each.name.as_deref() == Some(name))?.value.as_deref()
    }

    /// Whether the task was started for this phase of this run.
    fn belongs(&self, run: &RunId, phase: Phase) -> bool {
        self.run() == Some(run.as_str()) && self.phase() == Some(phase)
    }
}

#[async_trait]
impl Tasks for EcsTasks {
    async fn awaited(&self, run: &RunId, phase: Phase) -> Result<Option<AwaitedTask>, WorkflowError> {
        Ok(Attempts::of(self.all(run, phase).await?).awaited())
    }

    fn forget_listing(&self) {
        if let Some(mut shared) = self.shared() {
            *shared = None;
        }
    }

    async fn stop_reason(&self, run: &RunId, phase: Phase) -> Option<String> {
        // The run ends also without it.
        self.of(run, phase).await.ok()?.iter().find_map(Task::stop_reason)
    }

    async fn stop(&self, run: &RunId, phase: Phase) -> Result<TaskState, WorkflowError> {
        let mut state = TaskState::Stopped;
        for task in self.all(run, phase).await? {
            if task.has_stopped() {
                continue;
            }
            state = TaskState::Stopping;
            let input = json!({ "cluster": self.cluster, "task": task.task_arn, "reason": "the run has ended" });
            let stopped: Result<IgnoredAny, _> = self.ecs.call("StopTask", &input).await;
            stopped.map_err(|error| WorkflowError { call: "StopTask", error: kind(&error) })?;
        }
        Ok(state)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::from_value;

    use super::*;

    #[test]
    fn a_task_belongs_to_the_run_and_the_phase_of_its_variables() {
        let run = RunId::new("2026-11-30T05:00:00Z".parse().unwrap(), [1; 10]);
        let environment = json!([{"name": "PLANGATE_RUN", "value": run}, {"name": "PLANGATE_PHASE", "value": "apply"}]);
        let task = json!({"overrides": {"containerOverrides": [{"name": "runner", "environment": environment}]}});
        let task: Task = from_value(task).unwrap();
        assert!(task.belongs(&run, Phase::Apply));
        assert!(!task.belongs(&run, Phase::Plan));
        let other = RunId::new("2026-11-30T05:00:00Z".parse().unwrap(), [2; 10]);
        assert!(!task.belongs(&other, Phase::Apply));
        assert_eq!(task.run(), Some(run.as_str()));
        assert_eq!(from_value::<Task>(json!({"run": "x"})).unwrap().run(), None);
    }

    #[test]
    fn a_task_without_a_token_is_waited_for_until_it_ends() {
        for (value, token) in [("", None), ("AQC", Some("AQC"))] {
            let environment = json!([{"name": "PLANGATE_TASK_TOKEN", "value": value}]);
            let task = json!({"overrides": {"containerOverrides": [{"name": "runner", "environment": environment}]}});
            assert_eq!(from_value::<Task>(task).unwrap().token(), token);
        }
    }

    fn stopped(created_at: f64, stop_code: &str, containers: &serde_json::Value) -> Task {
        let environment = json!([{"name": "PLANGATE_TASK_TOKEN", "value": format!("token {created_at}")}]);
        let task = json!({
            "createdAt": created_at, "lastStatus": "STOPPED", "stopCode": stop_code, "stoppedReason": "of the task",
            "containers": containers, "overrides": {"containerOverrides": [{"environment": environment}]},
        });
        from_value(task).unwrap()
    }

    #[test]
    fn the_reason_of_the_agent_of_guardduty_is_not_that_of_the_task() {
        let agent = json!({"name": "aws-guardduty-agent-AbCdEf", "reason": "CannotPullContainerError"});
        let reason = |runner| stopped(1.0, "EssentialContainerExited", &json!([agent, runner])).stop_reason();
        assert_eq!(reason(json!({"name": "runner"})), None);
        assert_eq!(reason(json!({"name": "runner", "reason": "OutOfMemoryError"})).unwrap(), "OutOfMemoryError");
    }

    #[test]
    fn a_failed_start_counts_only_until_the_next_task() {
        let failed = |created_at| stopped(created_at, "TaskFailedToStart", &json!([]));
        let awaited = Attempts::of(vec![failed(1.5), failed(3.5), failed(2.5)]).awaited().unwrap();
        assert_eq!(awaited.token.unwrap(), "token 3.5");
        assert_eq!((awaited.start_failure.as_deref(), awaited.earlier_failures), (Some("of the task"), 2));

        let attempts = Attempts::of(vec![failed(1.5), stopped(2.5, "EssentialContainerExited", &json!([]))]);
        assert_eq!(attempts.current.iter().find_map(Task::stop_reason), None);
        let awaited = attempts.awaited().unwrap();
        assert_eq!((awaited.token.as_deref(), awaited.start_failure), (Some("token 2.5"), None));
        assert_eq!(Attempts::of(Vec::new()).awaited(), None);
    }
}

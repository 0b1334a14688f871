//! The tasks of runs in ECS, identified by the variables that the workflow gives them.

use async_trait::async_trait;
use aws_config::SdkConfig;
use plangate_aws::{Names, Service};
use plangate_base::ids::RunId;
use plangate_base::types::Phase;
use plangate_records::protocol::ahead::{AHEAD, phase_of_task};
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::aws::error::kind;
use crate::ports::tasks::{AwaitedTask, TaskState, Tasks};
use crate::ports::workflow::WorkflowError;

const ECS: Names = Names { id: "ECS", host: "ecs", target: "AmazonEC2ContainerServiceV20141113" };

/// The cluster in which runners run.
#[derive(Debug, Clone)]
pub struct EcsTasks {
    ecs: Service,
    cluster: String,
}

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
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Task {
    /// Its ARN.
    pub task_arn: Option<String>,
    last_status: Option<String>,
    stop_code: Option<String>,
    stopped_reason: Option<String>,
    containers: Option<Vec<ContainerState>>,
    overrides: Option<Overrides>,
}

#[derive(Debug, Deserialize)]
struct ContainerState {
    reason: Option<String>,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Overrides {
    container_overrides: Option<Vec<Container>>,
}

#[derive(Debug, Deserialize)]
struct Container {
    environment: Option<Vec<Variable>>,
}

#[derive(Debug, Deserialize)]
struct Variable {
    name: Option<String>,
    value: Option<String>,
}

impl EcsTasks {
    /// The cluster with this name.
    #[must_use]
    pub fn new(config: &SdkConfig, cluster: String) -> Self {
        Self { ecs: Service::new(config, ECS), cluster }
    }

    /// The tasks of a phase that ECS still knows, stopped ones included.
    ///
    /// The workflow cannot name the tasks that it starts, so the variables that it sets identify them: run and phase.
    ///
    /// # Errors
    /// AWS does not answer.
    async fn all(&self, run: &RunId, phase: Phase) -> Result<Vec<Task>, WorkflowError> {
        let mut found = Vec::new();
        for desired_status in ["RUNNING", "STOPPED"] {
            let mut input = ListTasks { cluster: &self.cluster, desired_status, next_token: None };
            loop {
                let page: Result<TaskArns, _> = self.ecs.call("ListTasks", &input).await;
                let page = page.map_err(|error| WorkflowError { call: "ListTasks", error: kind(&error) })?;
                if let Some(arns) = page.task_arns.filter(|arns| !arns.is_empty()) {
                    found.extend(self.describe(&arns).await?.into_iter().filter(|task| task.belongs(run, phase)));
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

    /// Those of them that can answer the order. Beside another one, a task that was started ahead has not got it.
    pub(crate) async fn of(&self, run: &RunId, phase: Phase) -> Result<Vec<Task>, WorkflowError> {
        let (ahead, others): (Vec<Task>, Vec<Task>) = self.all(run, phase).await?.into_iter().partition(Task::is_ahead);
        Ok(if others.is_empty() { ahead } else { others })
    }

    async fn describe(&self, arns: &[String]) -> Result<Vec<Task>, WorkflowError> {
        let input = json!({ "cluster": self.cluster, "tasks": arns });
        let described: Result<Described, _> = self.ecs.call("DescribeTasks", &input).await;
        let described = described.map_err(|error| WorkflowError { call: "DescribeTasks", error: kind(&error) })?;
        Ok(described.tasks.unwrap_or_default())
    }
}

impl Task {
    /// The run for which the task was started, if it is one of plangate.
    #[must_use]
    pub fn run(&self) -> Option<&str> {
        self.variable("PLANGATE_RUN")
    }

    /// The token of the execution that waits for the task's receipt. Others wait for the end of the task.
    #[must_use]
    pub fn token(&self) -> Option<&str> {
        self.variable("PLANGATE_TASK_TOKEN").filter(|token| !token.is_empty())
    }

    fn has_stopped(&self) -> bool {
        self.last_status.as_deref() == Some("STOPPED")
    }

    /// The phase for which the task was started, if it is one of plangate.
    #[must_use]
    pub fn phase(&self) -> Option<Phase> {
        phase_of_task(self.variable("PLANGATE_PHASE")?)
    }

    /// Whether it was started before its order.
    #[must_use]
    pub fn is_ahead(&self) -> bool {
        self.variable("PLANGATE_PHASE") == Some(AHEAD)
    }

    /// Whether plangate or a person stopped the task. Otherwise it ended by itself, or never started.
    #[must_use]
    pub fn was_stopped(&self) -> bool {
        self.stop_code.as_deref() == Some("UserInitiated")
    }

    /// Why the task did not start, or why its container was killed.
    fn stop_reason(self) -> Option<String> {
        let of_task = self.stopped_reason.filter(|_| self.stop_code.as_deref() == Some("TaskFailedToStart"));
        let of_containers = self.containers.into_iter().flatten().filter_map(|container| container.reason);
        of_containers.chain(of_task).find(|reason| !reason.is_empty())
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
        let tasks = self.of(run, phase).await?.into_iter();
        let (stopped, running): (Vec<Task>, Vec<Task>) = tasks.partition(Task::has_stopped);
        // An execution that was redriven has started tasks before.
        let token = running.iter().chain(&stopped).find_map(Task::token).map(str::to_owned);
        let is_known = !running.is_empty() || !stopped.is_empty();
        let running = running.into_iter().filter_map(|task| task.task_arn).collect();
        Ok(is_known.then_some(AwaitedTask { token, running }))
    }

    async fn stop_reason(&self, run: &RunId, phase: Phase) -> Option<String> {
        // The run ends also without it.
        self.of(run, phase).await.ok()?.into_iter().find_map(Task::stop_reason)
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
}

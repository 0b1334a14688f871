//! The live logs of runners in CloudWatch Logs.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use async_trait::async_trait;
use aws_config::SdkConfig;
use aws_smithy_types::error::metadata::ProvideErrorMetadata as _;
use plangate_aws::{Names, Service};
use plangate_base::ids::RunId;
use plangate_base::types::Phase;
use plangate_control::ports::logs::{LiveLogs, LogPage};
use plangate_control::ports::workflow::WorkflowError;
use plangate_records::protocol::printed;
use serde::{Deserialize, Serialize};

use crate::aws::ecs::EcsTasks;
use crate::aws::error::kind;

const LOGS: Names = Names { id: "CloudWatch Logs", host: "logs", target: "Logs_20140328" };

const MAX_KNOWN_TASKS: usize = 1_000;

/// The runners' log group. A phase's stream is named by its task.
#[derive(Debug, Clone)]
pub struct CloudWatchLogs {
    logs: Service,
    tasks: EcsTasks,
    group: String,
    /// The task that ECS has last named for a phase. A position names one too, which ECS has to confirm: a client can put any task there.
    known_tasks: Arc<Mutex<BTreeMap<(RunId, &'static str), String>>>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct GetLogEvents<'a> {
    log_group_name: &'a str,
    log_stream_name: String,
    start_from_head: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    next_token: Option<&'a str>,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct LogEvents {
    events: Option<Vec<LogEvent>>,
    next_forward_token: Option<String>,
}

#[derive(Debug, Deserialize)]
struct LogEvent {
    message: Option<String>,
}

impl CloudWatchLogs {
    /// The group with this name, whose tasks run in `tasks`' cluster.
    pub fn new(config: &SdkConfig, tasks: EcsTasks, group: String) -> Self {
        Self { logs: Service::new(config, LOGS), tasks, group, known_tasks: Arc::default() }
    }

    /// The same group, whose tasks are found through `tasks`.
    pub fn with_tasks(&self, tasks: EcsTasks) -> Self {
        Self { tasks, ..self.clone() }
    }

    /// The task that writes the log of a phase. Only if `candidate` is not the one is the cluster listed.
    async fn find_task(
        &self,
        run: &RunId,
        phase: Phase,
        candidate: Option<&str>,
    ) -> Result<Option<String>, WorkflowError> {
        let is_id = |id: &&str| {
            id.len() >= 32 && id.len() <= 36 && id.bytes().all(|byte| byte.is_ascii_hexdigit() || byte == b'-')
        };
        let described = match candidate.filter(is_id) {
            Some(id) => self.tasks.one(id, run, phase).await?,
            None => None,
        };
        let task = match described.filter(|task| !task.may_have_successor()) {
            None => self.tasks.of(run, phase).await?.into_iter().next(),
            task => task,
        };
        let Some(task) = task else { return Ok(None) };
        let task = task.task_arn.as_deref().and_then(|arn| arn.rsplit('/').next()).unwrap_or_default();

        if let Ok(mut known) = self.known_tasks.lock() {
            known.insert((run.clone(), phase.as_str()), task.to_owned());
            if known.len() > MAX_KNOWN_TASKS {
                known.pop_first();
            }
        }
        Ok(Some(task.to_owned()))
    }

    async fn read(&self, task: &str, from: Option<&str>) -> Result<LogPage, WorkflowError> {
        // A position names its task, because another one can follow a task that was started ahead. Older positions name none.
        let from = from.and_then(|from| match from.rsplit_once('~') {
            Some((token, of)) => (of == task).then_some(token),
            None => Some(from),
        });
        let input = GetLogEvents {
            log_group_name: &self.group,
            log_stream_name: format!("runner/runner/{task}"),
            start_from_head: true,
            next_token: from,
        };
        match self.logs.call::<LogEvents>("GetLogEvents", &input).await {
            Ok(answer) => {
                let printed = answer.events.into_iter().flatten().filter_map(|event| event.message);
                let next = answer.next_forward_token.map(|token| format!("{token}~{task}"));
                Ok(LogPage { lines: printed::text(printed), next })
            }
            // The task has not logged anything yet.
            Err(error) if error.code() == Some("ResourceNotFoundException") => Ok(LogPage::default()),
            Err(error) => Err(WorkflowError { call: "GetLogEvents", error: kind(&error) }),
        }
    }
}

#[async_trait]
impl LiveLogs for CloudWatchLogs {
    async fn page(&self, run: &RunId, phase: Phase, from: Option<&str>) -> Result<LogPage, WorkflowError> {
        let known = self.known_tasks.lock().ok().and_then(|known| known.get(&(run.clone(), phase.as_str())).cloned());
        // Another instance of the function may have found a newer task.
        let named = from.and_then(|from| from.rsplit_once('~')).map(|(_, task)| task);
        let known = known.filter(|task| named.is_none_or(|named| named == task));

        let page = match &known {
            Some(task) => self.read(task, from).await?,
            None => LogPage::default(),
        };
        if !page.lines.is_empty() {
            return Ok(page);
        }

        match self.find_task(run, phase, named.or(known.as_deref())).await?.filter(|task| Some(task) != known.as_ref())
        {
            Some(task) => self.read(&task, from).await,
            None => Ok(page),
        }
    }
}

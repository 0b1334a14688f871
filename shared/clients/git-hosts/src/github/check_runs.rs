//! Check runs: the statuses of a GitHub App, which can have buttons.

use std::collections::BTreeMap;

use plangate_base::purpose::CommitId;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::GitHub;
use super::buttons::BUTTONS;
use crate::checks::{Check, CheckState};
use crate::error::CallError;
use crate::facts::PullRequestFacts;
use crate::http::{Request, all_pages};
use crate::status::{ShownStatus, State, Status, newest};

/// The text behind a check run. GitHub reads it as Markdown, so nothing else is written there.
const TEXT: &str = "If the pull request affects a workspace, plangate's comment shows the change.";

/// A check run as it is sent.
#[derive(Serialize)]
struct Described<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    head_sha: Option<&'a str>,
    name: &'a str,
    status: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    conclusion: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    details_url: Option<&'a str>,
    /// The number of the pull request. The message about a pressed button contains it. GitHub itself names the pull request of a commit only
    /// while it is open.
    external_id: String,
    output: Value,
    actions: Vec<Value>,
}

#[derive(Deserialize)]
struct CheckRuns {
    check_runs: Vec<CheckRun>,
}

#[derive(Deserialize)]
struct CheckRun {
    id: u64,
    name: String,
    status: String,
    conclusion: Option<String>,
    app: Option<Id>,
    check_suite: Option<Id>,
    output: Output,
}

#[derive(Deserialize)]
struct WorkflowRuns {
    workflow_runs: Vec<WorkflowRun>,
}

#[derive(Deserialize)]
struct WorkflowRun {
    workflow_id: u64,
    event: String,
    check_suite_id: Option<u64>,
}

#[derive(Deserialize)]
struct Id {
    id: u64,
}

#[derive(Deserialize)]
struct Output {
    title: Option<String>,
}

#[derive(Deserialize)]
struct CombinedStatus {
    statuses: Vec<CommitStatus>,
}

#[derive(Deserialize)]
struct CommitStatus {
    context: String,
    state: String,
}

impl GitHub {
    /// The checks of all other Apps and programs.
    pub(super) async fn other_checks(&self, commit: &CommitId) -> Result<Vec<Check>, CallError> {
        let path = format!("/commits/{}/check-runs?filter=latest", commit.as_str());
        let mut runs = BTreeMap::<(u64, String), CheckRun>::new();
        for run in self.list(&path, |page: CheckRuns| page.check_runs).await? {
            if run.app.as_ref().is_some_and(|app| app.id == self.app.id) {
                continue;
            }
            // Two workflows can have a job with the same name.
            let key = (run.check_suite.as_ref().map_or(0, |suite| suite.id), run.name.clone());
            if runs.get(&key).is_none_or(|known| known.id < run.id) {
                runs.insert(key, run);
            }
        }
        let is_repeated = |old: &CheckRun| runs.values().any(|new| new.name == old.name && new.id > old.id);
        if runs.values().any(|run| run.outcome() != CheckState::Passed && is_repeated(run)) {
            // Each run of a workflow has a check suite of its own.
            let workflows = self.workflows(commit).await?;
            let all: Vec<_> =
                runs.iter().map(|((suite, name), run)| (workflows.get(suite), name.clone(), run.id)).collect();
            runs.retain(|(suite, name), run| {
                !all.iter()
                    .any(|(of, other, id)| of.is_some() && *of == workflows.get(suite) && other == name && *id > run.id)
            });
        }
        let path = format!("/commits/{}/status", commit.as_str());
        let statuses = self.list(&path, |page: CombinedStatus| page.statuses).await?;
        let runs = runs.into_values().map(|run| Check { state: run.outcome(), name: run.name });
        let statuses = statuses.into_iter().map(|status| {
            let state = match status.state.as_str() {
                "success" => CheckState::Passed,
                "pending" => CheckState::Pending,
                _ => CheckState::Failed,
            };
            Check { name: status.context, state }
        });
        Ok(runs.chain(statuses).collect())
    }

    /// The workflow and the event of each check suite. Empty if the App may not read Actions, which release 0.2 did not ask for.
    async fn workflows(&self, commit: &CommitId) -> Result<BTreeMap<u64, (u64, String)>, CallError> {
        let token = match self.app.repository_token(&self.path, &self.name, json!({ "actions": "read" })).await {
            Err(CallError::Never { .. }) => return Ok(BTreeMap::new()),
            token => token?.token,
        };
        let path = format!("{}/actions/runs?head_sha={}", self.path, commit.as_str());
        let runs = all_pages(
            &path,
            |request| self.app.api.send(&token, request),
            |page: WorkflowRuns| page.workflow_runs,
            |_| false,
        )
        .await?;
        Ok(runs.into_iter().filter_map(|run| Some((run.check_suite_id?, (run.workflow_id, run.event)))).collect())
    }

    pub(super) async fn own_check_runs(&self, commit: &CommitId) -> Result<Vec<ShownStatus>, CallError> {
        let path = format!("/commits/{}/check-runs?filter=latest&app_id={}", commit.as_str(), self.app.id);
        let runs = self.list(&path, |page: CheckRuns| page.check_runs).await?;
        Ok(newest(runs.into_iter().map(|run| ShownStatus {
            id: run.id,
            state: run.state(),
            name: run.name,
            summary: run.output.title.unwrap_or_default(),
        })))
    }

    pub(super) async fn put_check_run(
        &self,
        pull_request: &PullRequestFacts,
        status: &Status,
        shown: Option<&ShownStatus>,
    ) -> Result<(), CallError> {
        let mut run = Described::new(pull_request.number, status);
        // A completed run stays completed, so a new one takes its place.
        let is_changeable = |shown: &&ShownStatus| status.state != State::Running || shown.state == State::Running;
        if let Some(shown) = shown.filter(is_changeable) {
            let answer = self.call(Request::patch(format!("/check-runs/{}", shown.id), json!(run))).await?;
            if answer.status != 404 {
                return answer.success();
            }
        }
        run.head_sha = Some(pull_request.head.as_str());
        self.call(Request::post("/check-runs", json!(run))).await?.success()
    }
}

impl<'a> Described<'a> {
    fn new(pull_request: u64, status: &'a Status) -> Self {
        let (state, conclusion) = match status.state {
            State::Waiting => ("completed", Some("action_required")),
            State::Running => ("in_progress", None),
            State::Passed => ("completed", Some("success")),
            State::Failed => ("completed", Some("failure")),
        };
        let buttons = BUTTONS.iter().map(|(command, label, description)| {
            json!({ "identifier": command, "label": label, "description": description })
        });
        Self {
            head_sha: None,
            name: &status.name,
            status: state,
            conclusion,
            details_url: status.page.as_deref(),
            external_id: pull_request.to_string(),
            output: json!({ "title": status.line(), "summary": TEXT }),
            actions: if status.has_actions { buttons.collect() } else { Vec::new() },
        }
    }
}

impl CheckRun {
    fn outcome(&self) -> CheckState {
        match (self.status.as_str(), self.conclusion.as_deref()) {
            ("completed", Some("success" | "neutral" | "skipped")) => CheckState::Passed,
            ("completed", _) => CheckState::Failed,
            _ => CheckState::Pending,
        }
    }

    fn state(&self) -> State {
        match (self.outcome(), self.conclusion.as_deref()) {
            (_, Some("action_required")) => State::Waiting,
            (CheckState::Passed, _) => State::Passed,
            (CheckState::Pending, _) => State::Running,
            (CheckState::Failed, _) => State::Failed,
        }
    }
}

//! Statuses of commits. GitLab keeps them in pipelines, beside the jobs, and lets a merge request be merged if its pipeline has passed.

use std::collections::BTreeMap;

use plangate_base::purpose::CommitId;
use plangate_http::address::encoded;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::GitLab;
use crate::checks::{Check, CheckState};
use crate::error::CallError;
use crate::facts::PullRequestFacts;
use crate::http::Request;
use crate::status::{ShownStatus, State, Status, newest};

/// The status for all workspaces together, and its name on GitLab. No status can have the name of a job, and the job that plans is often called
/// `plangate`.
const OVERALL: &str = "plangate";
const OVERALL_ON_GITLAB: &str = "plangate (all workspaces)";

/// The longest address of a page, in characters. With a longer one, GitLab refuses the status.
const LONGEST_PAGE: usize = 255;

/// What starts the pipelines that check a push: the push, another CI system, or somebody who repeats it. Schedules and triggers do other work.
const CHECKING_SOURCES: [&str; 4] = ["push", "external", "web", "api"];

/// A status as it is sent: <https://docs.gitlab.com/api/commits>.
#[derive(Serialize)]
struct SentStatus<'a> {
    name: &'a str,
    state: &'static str,
    description: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    target_url: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pipeline_id: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    r#ref: Option<&'a str>,
}

/// A status, or a job.
#[derive(Deserialize)]
struct CommitStatus {
    id: u64,
    name: String,
    status: String,
    description: Option<String>,
    allow_failure: bool,
}

#[derive(Deserialize)]
struct ListedPipeline {
    id: u64,
    /// Older releases of GitLab do not tell it.
    source: Option<String>,
}

impl GitLab {
    pub(super) async fn other_checks(&self, pull_request: &PullRequestFacts) -> Result<Vec<Check>, CallError> {
        Ok(to_checks(self.statuses_in(pull_request).await?))
    }

    /// The newest status of each name in the pipelines that check the merged commit.
    pub(super) async fn read_merge_checks(
        &self,
        pull_request: &PullRequestFacts,
        commit: &CommitId,
    ) -> Result<Vec<Check>, CallError> {
        let path = format!("/pipelines?sha={}&ref={}", commit.as_str(), encoded(&pull_request.target_branch));
        let mut listed: Vec<ListedPipeline> = self.list(&path).await?;
        listed.retain(|pipeline| pipeline.source.as_deref().is_none_or(|source| CHECKING_SOURCES.contains(&source)));
        // After a fast-forward merge, the pipeline of the merge request has checked the same commit.
        let own = pull_request.pipeline.iter().filter(|pipeline| pipeline.commit == *commit);
        let mut statuses = Vec::new();
        for pipeline in listed.iter().map(|pipeline| pipeline.id).chain(own.map(|pipeline| pipeline.id)) {
            statuses.extend(self.statuses_of(commit, Some(pipeline)).await?);
        }
        statuses.sort_by_key(|status| status.id);
        let by_name: BTreeMap<_, _> = statuses.into_iter().map(|status| (status.name.clone(), status)).collect();
        Ok(to_checks(by_name.into_values()))
    }

    async fn statuses_in(&self, pull_request: &PullRequestFacts) -> Result<Vec<CommitStatus>, CallError> {
        match &pull_request.pipeline {
            Some(pipeline) => self.statuses_of(&pipeline.commit, Some(pipeline.id)).await,
            None => self.statuses_of(&pull_request.head, None).await,
        }
    }

    async fn statuses_of(&self, commit: &CommitId, pipeline: Option<u64>) -> Result<Vec<CommitStatus>, CallError> {
        let pipeline = pipeline.map_or_else(String::new, |id| format!("?pipeline_id={id}"));
        self.list(&format!("/repository/commits/{}/statuses{pipeline}", commit.as_str())).await
    }

    pub(super) async fn own_statuses(&self, pull_request: &PullRequestFacts) -> Result<Vec<ShownStatus>, CallError> {
        let statuses = self.statuses_in(pull_request).await?;
        Ok(newest(statuses.into_iter().filter_map(|status| {
            Some(ShownStatus {
                id: status.id,
                name: status.own_name()?.to_owned(),
                state: status.state(),
                summary: status.description.unwrap_or_default(),
            })
        })))
    }

    pub(super) async fn put_status(
        &self,
        pull_request: &PullRequestFacts,
        status: &Status,
        shown: Option<&ShownStatus>,
    ) -> Result<(), CallError> {
        let name = if status.name == OVERALL { OVERALL_ON_GITLAB } else { &status.name };
        let state = match status.state {
            State::Waiting => "pending",
            State::Running => "running",
            State::Passed => "success",
            State::Failed => "failed",
        };
        // An open status only moves forward, and otherwise keeps its text. So it is ended, and a new one takes its place.
        let is_stuck = match shown.map(|shown| shown.state) {
            Some(State::Running) => matches!(status.state, State::Waiting | State::Running),
            Some(State::Waiting) => status.state == State::Waiting,
            _ => false,
        };
        let (commit, pipeline_id, branch) = match &pull_request.pipeline {
            Some(pipeline) => (&pipeline.commit, Some(pipeline.id), None),
            // GitLab makes a pipeline for the status, if the branch has none for the commit.
            None => (&pull_request.head, None, Some(pull_request.branch.as_str())),
        };
        let target_url = status.page.as_deref().filter(|page| page.chars().count() <= LONGEST_PAGE);
        let description = status.line();
        let sent =
            |state| SentStatus { name, state, description: &description, target_url, pipeline_id, r#ref: branch };
        if is_stuck {
            self.send_status(commit, &sent("canceled")).await?;
        }
        self.send_status(commit, &sent(state)).await
    }

    async fn send_status(&self, commit: &CommitId, status: &SentStatus<'_>) -> Result<(), CallError> {
        let answer = self.call(Request::post(format!("/statuses/{}", commit.as_str()), json!(status))).await?;
        let message = if answer.status == 400 { answer.message() } else { String::new() };
        if message.contains("Cannot transition") {
            // Somebody else has changed it. The next attempt reads it again.
            return Err(CallError::later("status_has_changed"));
        }
        if message.contains("already been taken") {
            return Err(CallError::never("job_has_name_of_status"));
        }
        answer.success()
    }
}

/// The jobs, and the statuses of other programs.
fn to_checks(statuses: impl IntoIterator<Item = CommitStatus>) -> Vec<Check> {
    let others = statuses.into_iter().filter(|status| status.own_name().is_none());
    others.map(|status| Check { state: status.outcome(), name: status.name }).collect()
}

impl CommitStatus {
    /// The name, if it is a status of plangate. Jobs have no description.
    fn own_name(&self) -> Option<&str> {
        self.description.as_ref()?;
        if self.name == OVERALL_ON_GITLAB {
            return Some(OVERALL);
        }
        let workspace = self.name.strip_prefix(OVERALL)?.strip_prefix('/')?;
        (!workspace.is_empty()).then_some(&self.name)
    }

    fn outcome(&self) -> CheckState {
        match self.status.as_str() {
            "success" | "skipped" => CheckState::Passed,
            "failed" | "canceled" | "manual" if self.allow_failure => CheckState::Passed,
            "failed" | "canceled" => CheckState::Failed,
            _ => CheckState::Pending,
        }
    }

    fn state(&self) -> State {
        match self.status.as_str() {
            "success" => State::Passed,
            "pending" => State::Waiting,
            "running" => State::Running,
            _ => State::Failed,
        }
    }
}

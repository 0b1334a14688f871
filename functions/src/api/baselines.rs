//! The route that confirms baselines.

use async_trait::async_trait;
use plangate_api::{BaselineAnswer, BaselineRequest};
use plangate_base::purpose::{CommitId, Label, RepositoryName};
use plangate_control::Error;
use plangate_control::access::Caller;
use plangate_control::ports::branches::Branches;
use plangate_control::ports::workflow::WorkflowError;
use plangate_control::settings::confirm_baselines;

use crate::api::context::RequestContext;
use crate::api::pull_requests::is_connected;
use crate::events::api_gateway::{HttpAnswer, HttpRequest};

/// `POST /v1/baselines`.
pub(crate) async fn confirm(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
) -> Result<HttpAnswer, Error> {
    let request: BaselineRequest = event.json()?;
    let branches = ConnectedBranches { forges: context.forges, branches: context.branches };
    let baselines =
        Box::pin(confirm_baselines::confirm(&context.step(), &context.rules, &branches, caller, &request)).await?;
    Ok(HttpAnswer::of(200, &BaselineAnswer { baselines })?)
}

/// An installation without a git host has no function to ask.
struct ConnectedBranches<'a> {
    forges: &'a str,
    branches: &'a dyn Branches,
}

#[async_trait]
impl Branches for ConnectedBranches<'_> {
    async fn has_commit(
        &self,
        repository: &RepositoryName,
        branch: Option<&Label>,
        commit: &CommitId,
    ) -> Result<Option<bool>, WorkflowError> {
        if !is_connected(self.forges, repository) {
            return Ok(None);
        }
        self.branches.has_commit(repository, branch, commit).await
    }
}

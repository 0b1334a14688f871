//! The function `review-workspace`: asks the model of one workspace, with that workspace's API key, and returns the answer to `review`.

use plangate_automated_reviewer::Live;
use plangate_automated_reviewer::function::{ReviewAnswer, ReviewRequest};
use plangate_control::steps::review_workspace;

use crate::runtime::{WorkspaceClients, run_workspace_reviewer};

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    run_workspace_reviewer(handle).await
}

async fn handle(clients: &'static WorkspaceClients, request: ReviewRequest, surroundings: Live) -> ReviewAnswer {
    let WorkspaceClients { objects, parameters, workspace, .. } = clients;
    review_workspace::answer(objects, parameters, &surroundings, workspace, &request).await
}

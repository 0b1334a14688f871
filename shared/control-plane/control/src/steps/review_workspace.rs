//! The function `review-workspace`, which a workspace has if its model needs an API key: it reads the projection and the key, asks
//! the model, and returns the answer to the step `review`. It has no access to the tables (`R21`, `R39`).
//! The key is a secret of the workspace, which the control plane must not be able to read.

use plangate_auto_approval::sample::{largest_sample, sample};
use plangate_automated_reviewer::function::{ReviewAnswer, ReviewRequest};
use plangate_automated_reviewer::{Anthropic, Model, Network, OpenAi, Report, Submission, Surroundings, ask};
use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_records::automated_review::Cause;
use plangate_records::settings::reviewer::{Budgets, ReviewerBinding};

use crate::ports::objects::{Objects, projection_key};
use crate::ports::reviewers::ModelKeys;
use crate::steps::ask_reviewer::PROJECTION_LIMIT;

/// Reviews a projection of `workspace`. After any failure, a person decides.
pub async fn answer(
    objects: &dyn Objects,
    keys: &dyn ModelKeys,
    surroundings: &dyn Surroundings,
    workspace: &WorkspaceId,
    request: &ReviewRequest,
) -> ReviewAnswer {
    let report = match report(objects, keys, surroundings, workspace, request).await {
        Ok(report) => report,
        Err(cause) => Report::escalated(cause),
    };
    ReviewAnswer::of(report, request.projection)
}

async fn report(
    objects: &dyn Objects,
    keys: &dyn ModelKeys,
    surroundings: &dyn Surroundings,
    workspace: &WorkspaceId,
    request: &ReviewRequest,
) -> Result<Report, Cause> {
    let (model, budgets) = model(keys, &request.reviewer, surroundings.network()).await?;
    let projection = projection(objects, workspace, request).await?;
    let submission =
        Submission { projection: &projection, policy: &request.policy, account: "", question: request.question };
    Ok(ask(&*model, &submission, &budgets, surroundings).await)
}

/// The projection with the digest in the request: that of the run, or a made-up one, with which reviewers are tested.
async fn projection(objects: &dyn Objects, workspace: &WorkspaceId, request: &ReviewRequest) -> Result<Vec<u8>, Cause> {
    for make in [sample, largest_sample] {
        if let Some((made_up, _)) = make()
            && made_up.digest() == request.projection
        {
            return Ok(made_up.into_bytes());
        }
    }
    let key = projection_key(workspace, &request.run);
    let object = objects.get(&key, None, PROJECTION_LIMIT).await.map_err(|_| Cause::FunctionFailed)?;
    let projection = object.ok_or(Cause::ProjectionDiffers)?.bytes;
    if Digest::of(&projection) == request.projection { Ok(projection) } else { Err(Cause::ProjectionDiffers) }
}

/// The model of a binding, with its API key.
async fn model(
    keys: &dyn ModelKeys,
    binding: &ReviewerBinding,
    network: Network,
) -> Result<(Box<dyn Model>, Budgets), Cause> {
    match binding {
        ReviewerBinding::Anthropic { model, key_parameter, base_url, budgets } => {
            let key = keys.key(key_parameter).await?;
            Ok((Box::new(Anthropic::new(model, base_url.as_deref(), key).within(network)), *budgets))
        }
        ReviewerBinding::OpenaiCompatible { model, base_url, key_parameter, budgets } => {
            let key = match key_parameter {
                Some(parameter) => Some(keys.key(parameter).await?),
                None => None,
            };
            Ok((Box::new(OpenAi::new(model, base_url, key).within(network)), *budgets))
        }
        // These need no API key, so `review` does not call this function for them.
        ReviewerBinding::AlwaysEscalate | ReviewerBinding::Rules { .. } | ReviewerBinding::Bedrock { .. } => {
            Err(Cause::FunctionFailed)
        }
    }
}

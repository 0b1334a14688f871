//! What the installer asks, to see that the App can read a repository, and that GitHub reaches the webhook.

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::GitHub;
use crate::error::CallError;
use crate::http::Request;

/// The events that can be sent again without any effect. A pressed button would be carried out.
const HARMLESS_EVENTS: [&str; 3] = ["ping", "installation", "installation_repositories"];

/// What GitHub says of a repository, and of the subject of its jobs' tokens.
#[derive(Debug, Serialize)]
pub struct RepositoryIdentity {
    repository: Repository,
    claim: SubjectClaim,
}

#[derive(Debug, Serialize, Deserialize)]
struct Repository {
    id: u64,
    full_name: String,
    default_branch: String,
    owner: Owner,
}

#[derive(Debug, Serialize, Deserialize)]
struct Owner {
    id: u64,
}

#[derive(Debug, Serialize, Deserialize)]
struct SubjectClaim {
    use_default: bool,
    include_claim_keys: Option<Vec<String>>,
    sub_claim_prefix: Option<String>,
}

#[derive(Deserialize)]
struct Delivery {
    id: u64,
    event: String,
    status_code: u16,
}

impl GitHub {
    /// Reads the repository as the App.
    pub async fn identity(&self) -> Result<RepositoryIdentity, CallError> {
        // This asks for the permissions of everyday work, and so shows that the App has them.
        let repository = self.call(Request::get("")).await?.json()?;
        let token = self.app.repository_token(&self.path, &self.name, json!({ "actions": "read" })).await?.token;
        let request = Request::get("/actions/oidc/customization/sub").below(&self.path);
        Ok(RepositoryIdentity { repository, claim: self.app.api.send(&token, request).await?.json()? })
    }

    /// The HTTP status of the App's newest webhook: 0 if it got no response, and `None` if GitHub remembers none. With `repeats`, one
    /// without an effect is sent again after a failure. The first ones always fail, because the App exists before its route.
    pub async fn newest_webhook(&self, repeats: bool) -> Result<Option<u16>, CallError> {
        let (api, token) = (&self.app.api, self.app.own_token().await?);
        let deliveries: Vec<Delivery> = api.send(&token, Request::get("/app/hook/deliveries")).await?.json()?;
        let status = deliveries.first().map(|newest| newest.status_code);

        let harmless = deliveries.iter().find(|one| HARMLESS_EVENTS.contains(&one.event.as_str()));
        if let Some(Delivery { id, .. }) = harmless
            && repeats
            && status != Some(200)
        {
            api.send(&token, Request::empty_post(format!("/app/hook/deliveries/{id}/attempts"))).await?.success()?;
        }
        Ok(status)
    }
}

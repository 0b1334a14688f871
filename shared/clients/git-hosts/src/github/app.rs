//! The GitHub App: it signs a short-lived token with its private key, and exchanges it for one that reaches a single repository.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use plangate_http::Token;
use serde::Deserialize;
use serde_json::json;

use super::known_answers::KnownAnswers;
use crate::error::{CallError, ClientError};
use crate::http::{Api, Request, now};
use crate::moment::Moment;
use crate::rate_limits::RateLimits;

/// How far back the App's token begins, because GitHub's clock may differ, and how long it is valid. GitHub allows ten minutes.
const BACKDATED_SECONDS: u64 = 60;
const VALID_SECONDS: u64 = 9 * 60;

/// The private key of the App.
#[async_trait]
pub trait AppSigner: Send + Sync {
    /// Signs a message of less than 4 KB: RSA with PKCS #1 v1.5 and SHA-256.
    async fn sign(&self, message: &[u8]) -> Result<Vec<u8>, String>;
}

/// A GitHub App. All clients of repositories share it.
#[derive(Clone)]
pub struct GitHubApp {
    pub(super) known: Arc<KnownAnswers>,
    pub(super) id: u64,
    pub(super) api: Api,
    /// Where `/graphql` is: on GitHub Enterprise Server, it is beside the REST API.
    pub(super) graphql: Api,
    signer: Arc<dyn AppSigner>,
    limits: Arc<Mutex<HashMap<String, Arc<RateLimits>>>>,
}

/// A token for one repository.
#[derive(Debug, Clone)]
pub(super) struct RepositoryToken {
    pub(super) token: Token,
    /// When it ends, in seconds since 1970.
    pub(super) ends: u64,
}

#[derive(Deserialize)]
struct Installation {
    id: u64,
}

#[derive(Deserialize)]
struct Created {
    token: String,
    expires_at: Moment,
}

impl GitHubApp {
    /// The App with the number `id`. `api` is `https://api.github.com`, or `https://HOST/api/v3` for GitHub Enterprise Server. Each call
    /// takes at most `within`.
    ///
    /// # Errors
    /// The address is invalid, or not protected.
    pub fn new(id: u64, api: &str, signer: Arc<dyn AppSigner>, within: Duration) -> Result<Self, ClientError> {
        let version = Some(("x-github-api-version", "2022-11-28"));
        let at = |base| Api::new(base, "application/vnd.github+json", version, within);
        let rest = api.trim().trim_end_matches('/');
        Ok(Self {
            known: Arc::default(),
            id,
            api: at(rest)?,
            graphql: at(rest.strip_suffix("/v3").unwrap_or(rest))?,
            signer,
            limits: Arc::default(),
        })
    }

    /// GitHub counts the requests of each installation, and an owner has one for all repositories.
    pub(super) fn limits_of(&self, owner: &str) -> Arc<RateLimits> {
        let mut limits = self.limits.lock().unwrap_or_else(PoisonError::into_inner);
        limits.entry(owner.to_ascii_lowercase()).or_default().clone()
    }

    /// A token that reaches only this repository, with only these permissions.
    pub(super) async fn repository_token(
        &self,
        path: &str,
        name: &str,
        permissions: serde_json::Value,
    ) -> Result<RepositoryToken, CallError> {
        let own = self.own_token().await?;
        let found = self.api.send(&own, Request::get(format!("{path}/installation"))).await;
        let found = found.map_err(|error| match error.code() {
            // The key is not one of this App.
            "http_401" => CallError::later("app_key_refused"),
            _ => error,
        })?;
        if found.status == 404 {
            return Err(CallError::never("app_not_installed"));
        }
        let Installation { id } = found.json()?;
        let mut wanted = json!({ "permissions": permissions });
        // GitHub has redirected the call if the repository was renamed, and knows only its new name here.
        if let Some(fields) = wanted.as_object_mut() {
            match repository_id(&found.address) {
                Some(id) => fields.insert("repository_ids".to_owned(), json!([id])),
                None => fields.insert("repositories".to_owned(), json!([name])),
            };
        }
        let created =
            self.api.send(&own, Request::post(format!("/app/installations/{id}/access_tokens"), wanted)).await?;
        if created.status == 422 {
            // The two reasons that GitHub names.
            let is_permission = created.message().to_ascii_lowercase().contains("permission");
            return Err(CallError::never(if is_permission { "app_lacks_permissions" } else { "app_not_installed" }));
        }
        let Created { token, expires_at } = created.json()?;
        let token = Token::new(&token).ok_or_else(CallError::unreadable)?;
        Ok(RepositoryToken { token, ends: expires_at.timestamp().unix_seconds().try_into().unwrap_or_default() })
    }

    /// The App's own token, a JSON Web Token.
    pub(super) async fn own_token(&self) -> Result<Token, CallError> {
        let now = now();
        let claims = json!({
            "iat": now.saturating_sub(BACKDATED_SECONDS), "exp": now + VALID_SECONDS, "iss": self.id.to_string()
        });
        let part = |json: &serde_json::Value| URL_SAFE_NO_PAD.encode(json.to_string());
        let message = format!("{}.{}", part(&json!({ "alg": "RS256", "typ": "JWT" })), part(&claims));
        let signature = self.signer.sign(message.as_bytes()).await;
        let signature = signature.map_err(|error| CallError::later(format!("app_key_unavailable: {error}")))?;
        Token::new(&format!("{message}.{}", URL_SAFE_NO_PAD.encode(signature))).ok_or_else(CallError::unreadable)
    }
}

/// The number of the repository in an address such as `https://api.github.com/repositories/1296269/installation`.
fn repository_id(address: &str) -> Option<u64> {
    address.rsplit_once("/repositories/")?.1.split('/').next()?.parse().ok()
}

impl std::fmt::Debug for GitHubApp {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("GitHubApp").field("id", &self.id).field("api", &self.api).finish_non_exhaustive()
    }
}

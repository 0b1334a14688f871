//! Links to the page of a change. Whoever has one can read what the projection of this run shows, until the plan ends.
//!
//! A link contains the run and a MAC of it, which only KMS can compute. So no secret is stored, and a link cannot be guessed. When
//! it ends is decided from the record of the run each time it is opened.
//!
//! A random token in the table would be readable by every function. A presigned S3 URL would not end with the run, and
//! would come without a content security policy.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use crate::ports::page_key::PageKey;
use crate::ports::workflow::WorkflowError;

/// Makes links.
#[derive(Clone, Copy)]
pub struct PageLinks<'a> {
    /// The key that signs them.
    pub key: &'a dyn PageKey,
    /// The address of the API, without a slash at its end.
    pub api: &'a str,
}

impl PageLinks<'_> {
    /// The link to the page of a run, if it has a page at `now`. It is the same each time.
    pub async fn of(&self, run: &Run, now: Timestamp) -> Result<Option<String>, WorkflowError> {
        if !has_page(run, now) {
            return Ok(None);
        }
        let mac = self.key.mac(&message(&run.id)).await?;
        Ok(Some(format!("{}/page/{}?signature={}", self.api, run.id, URL_SAFE_NO_PAD.encode(mac))))
    }
}

/// Whether a run has a page at `now`: from its projection on, until its plan expires or the run ends. A plan-only run ends with its
/// plan, which people read afterwards, so its page stays until the plan expires.
pub fn has_page(run: &Run, now: Timestamp) -> bool {
    let is_current = !run.status.is_terminal() || run.status == Status::Planned;
    run.projection.is_some() && is_current && run.plan.as_ref().is_some_and(|plan| now < plan.expires_at)
}

/// The run of a link, if plangate has made this link.
pub async fn open(key: &dyn PageKey, run: &str, signature: &str) -> Result<Option<RunId>, WorkflowError> {
    let (Ok(run), Ok(mac)) = (run.parse::<RunId>(), URL_SAFE_NO_PAD.decode(signature)) else { return Ok(None) };
    // KMS answers other lengths with another error.
    let is_valid = mac.len() == 32 && key.verify(&message(&run), &mac).await?;
    Ok(is_valid.then_some(run))
}

/// What the key signs. Its beginning separates it from everything else that the key may ever sign.
fn message(run: &RunId) -> String {
    format!("plangate.page.v1 {run}")
}

//! A double click, a reload, or Back and another press sends the same form again. It gets the result of the first.

use std::time::Duration;

use plangate_api::ErrorCode;
use plangate_base::digest::Digest;
use plangate_control::presses::{Claim, Press};
use plangate_control::{Error, Refusal};

use super::visit::Visit;
use crate::secret::Secret;

const PAUSE: Duration = Duration::from_millis(100);
/// With their reads, these pauses stay below the function's timeout.
const MAX_PAUSES: u32 = 150;

/// What tells a press from all others. `input` is what the person has chosen or typed: with other input, a form asks for something else.
pub(super) fn press_id(token: &Digest, input: &[&str]) -> Digest {
    Digest::of(serde_json::json!([token, input]).to_string().as_bytes())
}

/// Runs `action`, unless this press has arrived before. Returns the result of the first one.
pub(super) async fn once(
    visit: &Visit<'_>,
    id: Digest,
    action: impl Future<Output = Result<String, Error>>,
) -> Result<String, Error> {
    let store = visit.api.store;
    let press = Press { id, attempt: Secret::random()?.digest(), at: visit.api.now };

    // After a double click, the browser shows the answer to the second request, which arrives while the first one acts.
    for _ in 0..MAX_PAUSES {
        match press.claim(store).await? {
            Claim::Pending => tokio::time::sleep(PAUSE).await,
            Claim::Answered(result) => return Ok(result?),
            Claim::Won => {
                let result = action.await;
                let kept = match &result {
                    Ok(answer) => Some(Ok(answer.clone())),
                    Err(Error::Refused(refusal)) if refusal.reason.status() < 500 => Some(Err(refusal.clone())),
                    Err(_) => None,
                };
                if let Err(error) = press.finish(store, kept).await {
                    tracing::warn!(%error, "the result of a press was not stored");
                }
                return result;
            }
        }
    }
    let message = "your first press has no result yet. Reload this page in a minute to see it";
    Err(Refusal::new(ErrorCode::Unavailable, message).into())
}

//! Webhooks. A message only wakes plangate, which then asks the forge what has changed. The exception is a pressed button, which GitHub tells
//! nowhere else.

mod event;
mod github;
mod gitlab;
mod secret;

pub use event::{BODY_LIMIT, Event, Press, WebhookError};
pub use github::GitHubMessage;
pub use gitlab::GitLabMessage;
pub use secret::Secret;

//! What GitHub and GitLab both answer when a comment is written.

use serde::Deserialize;

use crate::facts::WrittenComment;
use crate::moment::Moment;

#[derive(Deserialize)]
pub(crate) struct Written {
    id: u64,
    updated_at: Moment,
}

impl From<Written> for WrittenComment {
    fn from(written: Written) -> Self {
        Self { id: written.id, at: written.updated_at.timestamp() }
    }
}

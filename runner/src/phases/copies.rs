//! Secrets of the environment that a configuration has copied into its plan or its state. No engine marks them, and the control plane does
//! not know them. So the runner names them in the plan document, and projections hide them.
//!
//! A plan lacks the secrets of applies, and an apply those of plans. So their list travels with what has the copies anyway: in the plan file,
//! and beside the state.

use std::collections::BTreeSet;

use plangate_records::protocol::keys::COPIES_KEY;
use plangate_secrets::log::find_copied_parts;

use crate::cloud::{Place, Secret, overwrite};
use crate::error::{Result, RunnerError};
use crate::folder::Folder;
use crate::phase_context::PhaseContext;
use crate::phases::live_outputs::vouched_texts;
use crate::plan_file;

/// The name of the list in a plan file. Engines ignore it.
const MEMBER: &str = "plangate/copies.json";

/// The most bytes of a list.
const LIMIT: u64 = 16 * 1024 * 1024;

/// Secrets, sorted. They cannot be printed.
#[derive(Default)]
pub(crate) struct Copies(BTreeSet<String>);

impl Copies {
    /// Those that the last apply has left in the state. From here on the log hides them.
    pub(crate) fn of_state(context: &mut PhaseContext<'_>) -> Result<Self> {
        match context.cloud.fetch(Place { bucket: &context.order.sealed.bucket, key: COPIES_KEY }, LIMIT)? {
            Some(found) => Self::read(&found.bytes, &vouched_texts(context.order), context),
            None => Ok(Self::default()),
        }
    }

    /// Those that the plan has found. From here on the log hides them.
    pub(crate) fn of_plan_file(plan: &[u8], context: &mut PhaseContext<'_>) -> Result<Self> {
        match plan_file::member(plan, MEMBER, LIMIT).map_err(damaged)? {
            Some(list) => Self::read(&list, &BTreeSet::new(), context),
            None => Ok(Self::default()),
        }
    }

    fn read(list: &[u8], public: &BTreeSet<String>, context: &mut PhaseContext<'_>) -> Result<Self> {
        let mut copies = Self(serde_json::from_slice(list).map_err(damaged)?);
        copies.0.retain(|text| !public.contains(text));
        context.log.learn(&copies.secrets());
        Ok(copies)
    }

    fn secrets(&self) -> Vec<Secret> {
        self.0.iter().cloned().map(Secret::new).collect()
    }

    pub(crate) fn texts(&self) -> Vec<String> {
        self.0.iter().cloned().collect()
    }

    /// What `content` has of these and of `more`.
    pub(crate) fn found_in(&self, more: &[Secret], content: &[u8]) -> Self {
        if self.0.is_empty() && more.is_empty() {
            return Self::default();
        }
        let content = String::from_utf8_lossy(content);
        let known = self.0.iter().map(String::as_str).chain(more.iter().map(Secret::expose));
        Self(known.flat_map(|secret| find_copied_parts(secret, &content)).collect())
    }

    /// The plan file with the list.
    pub(crate) fn added_to(&self, plan: Vec<u8>) -> Result<Vec<u8>> {
        if self.0.is_empty() {
            return Ok(plan);
        }
        plan_file::with_member(plan, MEMBER, &self.list()).map_err(damaged)
    }

    /// Stores the list beside the state, in place of `former`.
    pub(crate) fn keep(&self, former: &Self, context: &PhaseContext<'_>, folder: &Folder) -> Result<()> {
        if self.0.is_empty() && former.0.is_empty() && context.order.backend.is_none() {
            return Ok(());
        }
        let place = Place { bucket: &context.order.sealed.bucket, key: COPIES_KEY };
        overwrite(context.cloud, place, &self.list(), &folder.scratch())
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn list(&self) -> Vec<u8> {
        serde_json::json!(self.0).to_string().into_bytes()
    }
}

/// The cause is left out, because it can repeat a secret.
fn damaged<E>(_: E) -> RunnerError {
    RunnerError::gate(
        "cannot read or write the list of `environment` secrets that the configuration copied into its plan or state",
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_the_state_has_of_a_secret_is_kept_for_plans() {
        let key = "-----BEGIN KEY-----\nfirst-secret-line\n-----END KEY-----\n";
        for (secret, state, expected) in [
            (key, serde_json::json!([key]).to_string(), vec![key.trim()]),
            (key, r#"["-----BEGIN KEY-----\nanother key"]"#.to_owned(), vec!["-----BEGIN KEY-----"]),
            (r#"{"user": "deployer", "password": "open-sesame"}"#, r#"["deployer"]"#.to_owned(), vec!["deployer"]),
            ("open-sesame", r#"["b3Blbi1zZXNhbWU="]"#.to_owned(), vec!["open-sesame"]),
            ("open-sesame", r#"["open-"]"#.to_owned(), vec![]),
        ] {
            assert_eq!(
                Copies::default().found_in(&[Secret::new(secret.to_owned())], state.as_bytes()).texts(),
                expected
            );
        }
    }
}

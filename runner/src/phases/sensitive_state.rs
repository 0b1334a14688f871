//! Keeps the values that the state marks as sensitive out of the log of a phase (`R22`).

use std::ffi::OsString;

use plangate_bundle::UnmarkedCopies;
use plangate_plan::projection::{Secrets, sensitive_texts_of_state};
use serde::Deserialize;
use serde::de::IgnoredAny;

use crate::engine::Output;
use crate::error::{Result, RunnerError};
use crate::log::Log;
use crate::phase_context::PhaseContext;
use crate::phases::computed;
use crate::phases::prepare::Prepared;

/// Whether OpenTofu has encrypted a state.
pub(crate) fn is_encrypted(state: &[u8]) -> bool {
    #[derive(Deserialize)]
    struct Encrypted {
        #[serde(rename = "encrypted_data")]
        _data: IgnoredAny,
    }
    serde_json::from_slice::<Encrypted>(state).is_ok()
}

/// Hides what the workspace's state marks. The engine reads an encrypted one. Returns the state in plain text.
///
/// # Errors
/// The log cannot hide so many texts, or the engine cannot read the state.
pub(crate) fn learn_state(context: &mut PhaseContext<'_>, prepared: &Prepared, state: Vec<u8>) -> Result<Vec<u8>> {
    let state = in_plain_text(context, prepared, state)?;
    learn(context.log, &state)?;
    Ok(state)
}

/// Also hides what the configuration computes from the unmarked secrets in `state`, which the log has learned.
///
/// # Errors
/// The log cannot hide so many texts.
pub(crate) fn follow(log: &mut Log, prepared: &Prepared, mut state: Vec<u8>) -> Result<()> {
    let (mut copies, mut marked) = (UnmarkedCopies::default(), prepared.computed.clone());
    loop {
        computed::state::add_copies(&state, &Secrets::of_texts(log.masker().texts()), &mut copies);
        let more = prepared.flow.computed(&copies);
        if more == marked {
            return Ok(());
        }
        marked = more;
        log.computing.extend(marked.computing());
        state = computed::state::marked(state, &marked)?;
        learn(log, &state)?;
    }
}

/// Hides the secrets of a state in plain text.
pub(crate) fn learn(log: &mut Log, state: &[u8]) -> Result<()> {
    let texts = sensitive_texts_of_state(state, log.masker().texts());
    log.learn_sensitive(texts)
}

/// The state itself, or what the engine reads if it is encrypted. Values that are computed from unmarked secrets have marks in it.
pub(crate) fn in_plain_text(context: &mut PhaseContext<'_>, prepared: &Prepared, state: Vec<u8>) -> Result<Vec<u8>> {
    let state = if is_encrypted(&state) { decrypted(context, prepared)? } else { state };
    computed::state::marked(state, &prepared.computed)
}

fn decrypted(context: &mut PhaseContext<'_>, prepared: &Prepared) -> Result<Vec<u8>> {
    let arguments: Vec<OsString> =
        ["state", "pull"].map(OsString::from).into_iter().chain(prepared.variable_arguments()).collect();
    let output = Output::Keep(context.config.limits.document_bytes);
    let read = prepared.run(context, "state pull", &arguments, output)?;
    if read.code != 0 {
        return Err(RunnerError::gate(format!(
            "the encrypted state cannot be read: `state pull` ended with {}",
            read.describe()
        )));
    }
    Ok(read.kept)
}

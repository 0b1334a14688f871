//! `show -json`: the document of a plan file. The engine gets the schemas of providers from recordings, where there are some.

use std::borrow::Cow;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use plangate_records::failure::FailureReason;

use crate::engine::{Ended, Output, Stopped, abilities};
use crate::error::{Result, RunnerError};
use crate::phase_context::PhaseContext;
use crate::phases::prepare::{Prepared, check_stopped};
use crate::plan_file;
use crate::schemas::excerpt::Excerpt;
use crate::schemas::{Recordings, Schemas, replay};

/// A plan file that the engine can read and not change.
pub(super) struct GivenPlan<'a> {
    pub(super) path: PathBuf,
    bytes: Cow<'a, [u8]>,
}

impl<'a> GivenPlan<'a> {
    /// Gives the engine a copy of `plan`.
    pub(super) fn new(prepared: &Prepared, plan: &'a [u8]) -> Result<Self> {
        let bytes = plan_file::without_schemas(plan).map_err(RunnerError::gate)?;
        Ok(Self { path: prepared.folder.give("plan.tfplan", &bytes)?, bytes })
    }
}

/// The document of a plan file.
///
/// # Errors
/// `plan-errored`, or the phase has to end.
pub(super) fn document(
    context: &mut PhaseContext<'_>,
    prepared: &mut Prepared,
    plan: &GivenPlan<'_>,
    recordings: &Recordings,
) -> Result<Vec<u8>> {
    let mut ended = None;
    if !recordings.is_empty() {
        ended = replayed(context, prepared, plan, recordings);
        if ended.is_none() {
            context
                .log
                .text("plangate: the recorded provider schemas are not sufficient, so `show` starts the providers");
        }
    }
    let ended = match ended {
        Some(ended) => ended,
        None => run(context, prepared, "show", &plan.path)?,
    };
    if ended.stopped == Some(Stopped::Output) {
        let limit = context.config.limits.document_bytes;
        return Err(RunnerError::refused(format!("the plan JSON exceeds the size limit of {limit} bytes")));
    }
    check_stopped(&ended, context)?;
    if ended.code != 0 {
        let detail = format!("`show` ended with exit code {}", ended.code);
        return Err(RunnerError::failed(FailureReason::PlanErrored, detail).caused_by(ended.cause()));
    }
    Ok(ended.kept)
}

/// Stores what this apply has recorded, if it gives the same `document` as the providers did. A provider is recorded without the environment
/// of the workspace, and a variable there can change its schema.
pub(super) fn store_schemas(
    context: &mut PhaseContext<'_>,
    prepared: &mut Prepared,
    plan: &GivenPlan<'_>,
    schemas: &Schemas,
    document: &[u8],
) {
    if schemas.fresh.is_empty() {
        return;
    }
    let all = schemas.stored.clone().into_iter().chain(schemas.fresh.clone()).collect();
    if replayed(context, prepared, plan, &all).is_some_and(|ended| ended.stopped.is_none() && ended.kept == document) {
        schemas.store_fresh(context, &prepared.folder);
    } else {
        context.log.text("plangate: the recorded provider schemas produce different plan JSON than the providers do, so they are not cached");
    }
}

/// The end of `show`, if it has asked for nothing but what was recorded, and has made the document or found it too large.
fn replayed(
    context: &mut PhaseContext<'_>,
    prepared: &mut Prepared,
    plan: &GivenPlan<'_>,
    recordings: &Recordings,
) -> Option<Ended> {
    let members = plan_file::of_engine(&plan.bytes, context.config.limits.document_bytes).ok()?;
    let excerpt = Excerpt::of(recordings, members)?;
    let ended = replay::during(&excerpt.recordings, |variable| {
        prepared.engine.environment.push(variable);
        let ended = run(context, prepared, "show with recorded schemas", &plan.path);
        prepared.engine.environment.pop();
        ended
    });
    let Ok(Some(Ok(ended))) = ended else { return None };
    let is_complete = ended.code == 0 && ended.stopped.is_none() && excerpt.suffices_for(&ended.kept);
    (is_complete || ended.stopped == Some(Stopped::Output)).then_some(ended)
}

/// Runs `show -json` for a plan file or a state file.
pub(super) fn run(context: &mut PhaseContext<'_>, prepared: &Prepared, name: &str, file: &Path) -> Result<Ended> {
    let mut arguments: Vec<OsString> = ["show", "-json"].map(OsString::from).into();
    if abilities::reads_variables_early(&context.order.engine) {
        arguments.extend(prepared.variable_arguments());
    }
    arguments.push(file.into());
    prepared.run(context, name, &arguments, Output::Keep(context.config.limits.document_bytes))
}

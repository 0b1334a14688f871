//! What was hidden at the last apply. An apply stores the places beside the state. A plan reads their values from the state, and hands them
//! to its apply in the plan file, so that both make the same projection.

use plangate_plan::document::FormerSecrets;
use plangate_plan::state::State;
use plangate_records::protocol::keys::HIDDEN_PLACES_KEY;
use plangate_secrets::{ComputedPlaces, HiddenPlaces};
use serde::{Deserialize, Serialize};

use crate::cloud::{Place, overwrite};
use crate::error::{Result, RunnerError};
use crate::folder::Folder;
use crate::phase_context::PhaseContext;
use crate::phases::redaction;
use crate::plan_file;

/// The name of the values in a plan file.
const MEMBER: &str = "plangate/former.json";

/// What was hidden.
#[derive(Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Former {
    pub(crate) secrets: FormerSecrets,
    /// The computed values that no search finds.
    pub(crate) computed: ComputedPlaces,
}

/// The stored form of both.
#[derive(Serialize)]
struct Record<'r> {
    #[serde(flatten)]
    places: &'r HiddenPlaces,
    #[serde(skip_serializing_if = "ComputedPlaces::is_empty")]
    computed: &'r ComputedPlaces,
}

/// What `state` has in these places. From here on the log hides it.
pub(crate) fn of_state(context: &mut PhaseContext<'_>, state: &State<'_>) -> Result<Former> {
    let place = Place { bucket: &context.order.sealed.bucket, key: HIDDEN_PLACES_KEY };
    let stored = context.cloud.fetch(place, context.config.limits.document_bytes)?.map(|found| found.bytes);
    let places: Option<HiddenPlaces> = stored.as_deref().map(serde_json::from_slice).transpose().map_err(damaged)?;
    let recorded: Option<Former> = stored.as_deref().map(serde_json::from_slice).transpose().map_err(damaged)?;
    let secrets = HiddenPlaces::recall(places.as_ref(), state);
    redaction::learn_values(context, &Vec::from_iter(secrets.secrets.union(&secrets.doubtful).cloned()));
    Ok(Former { secrets, computed: recorded.unwrap_or_default().computed })
}

/// What the plan has found there.
pub(crate) fn of_plan_file(plan: &[u8], context: &PhaseContext<'_>) -> Result<Former> {
    let member = plan_file::member(plan, MEMBER, context.config.limits.document_bytes).map_err(damaged)?;
    member.map_or(Ok(Former::default()), |bytes| serde_json::from_slice(&bytes).map_err(damaged))
}

/// The plan file with these values.
pub(crate) fn added_to(plan: Vec<u8>, former: &Former) -> Result<Vec<u8>> {
    if *former == Former::default() {
        return Ok(plan);
    }
    plan_file::with_member(plan, MEMBER, &serde_json::to_vec(former).map_err(damaged)?).map_err(damaged)
}

/// Stores the places beside the state.
pub(crate) fn keep(
    places: &HiddenPlaces,
    computed: &ComputedPlaces,
    context: &PhaseContext<'_>,
    folder: &Folder,
) -> Result<()> {
    let place = Place { bucket: &context.order.sealed.bucket, key: HIDDEN_PLACES_KEY };
    overwrite(
        context.cloud,
        place,
        &serde_json::to_vec(&Record { places, computed }).map_err(damaged)?,
        &folder.scratch(),
    )
}

/// The cause is left out, because it can repeat a secret.
fn damaged<E>(_: E) -> RunnerError {
    RunnerError::gate(format!(
        "cannot read or write the list of attributes that were redacted at the last apply (`{HIDDEN_PLACES_KEY}`)"
    ))
}

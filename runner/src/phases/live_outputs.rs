//! Reads the outputs of states that another tool has written. `terraform_remote_state` would drop their sensitive marks, so the engine
//! gets only what an apply would publish.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_base::outputs::{LiveState, Offered, Outputs};
use plangate_plan::document::RemoteOutputs;
use plangate_plan::state::State;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::order::{Source, WorkOrder};
use plangate_redacted_plan::redact_state;
use plangate_secrets::{RedactionPolicy, RemoteOutputRule, SecretInputs, find_secrets};
use serde_json::Value;

use crate::cloud::{Place, Secret};
use crate::error::{Result, RunnerError};
use crate::phase_context::PhaseContext;
use crate::phases::publish::head_of;
use crate::phases::reads::{Reads, unmapped_outputs};
use crate::state::fetch_foreign;

/// Returns the order with the outputs of its live sources. A source whose published outputs stay in use is not live in it, and one
/// keeps its baseline only if that is the state that was read.
pub(super) fn add_to_order<'p>(context: &mut PhaseContext<'p>) -> Result<Cow<'p, WorkOrder>> {
    if context.order.sources.iter().all(|source| source.live.is_none()) {
        return Ok(Cow::Borrowed(context.order));
    }

    let mut order = context.order.clone();
    for source in &mut order.sources {
        let Some(mut live) = source.live.take() else { continue };
        let approved = context.order.approved.as_ref().map(|approved| approved.live_outputs.get(&source.workspace));
        // An apply gets the outputs from where its plan got them.
        if approved == Some(None) {
            continue;
        }
        let state = fetch_state(context, &live)?;
        if approved.is_none() && is_published(context, source, state.as_deref()) {
            continue;
        }

        live.baseline.take_if(|confirmed| Some(*confirmed) != state.as_deref().map(Digest::of));
        let outputs =
            state.map(|bytes| offered_outputs(&bytes, &live).ok_or_else(|| unreadable(source, &live))).transpose()?;
        if approved.is_some_and(|digest| digest.copied() != outputs.as_ref().map(Outputs::digest)) {
            return Err(changed(source));
        }
        if outputs.is_some() {
            let redacted = if live.has_secrets { "; redacted, because that workspace has secrets" } else { "" };
            context.log.text(&format!("plangate: outputs of {}: read from {}{redacted}", source.name, place_of(&live)));
        }
        source.outputs = outputs.map_or(Offered::Unpublished, Offered::Published);
        source.live = Some(live);
    }
    context.log.learn(&possible_secrets(&order));
    Ok(Cow::Owned(order))
}

/// Whether `state` is the one whose outputs the source has published, or its own apply is about to publish new ones.
fn is_published(context: &PhaseContext<'_>, source: &Source, state: Option<&[u8]>) -> bool {
    source.outputs != Offered::Unpublished
        && head_of(context, &source.workspace).is_some_and(|head| {
            head.changing.is_some() || head.state.is_some_and(|published| Some(published) == state.map(Digest::of))
        })
}

/// Checks that the states which others can write still have the outputs that the plan has used. `given` is the order as it came.
pub(super) fn check_unchanged(context: &PhaseContext<'_>, given: &WorkOrder, reads: &Reads) -> Result<()> {
    for (offered, source) in given.sources.iter().zip(&context.order.sources) {
        let Some(live) = &offered.live else { continue };
        if !reads.used.contains(&source.workspace) {
            continue;
        }
        let state = fetch_state(context, live)?;
        if source.live.is_none() && is_published(context, source, state.as_deref()) {
            continue;
        }

        // Only the values are compared, so this withholds as little as it can.
        let inputs = SecretInputs { only_certain: true, ..SecretInputs::default() };
        let present =
            state.zip(policy_of(live)).and_then(|(bytes, policy)| publishable_outputs(&bytes, &policy, inputs));
        if !present.zip(source.outputs.get().ok()).is_some_and(|(present, used)| has_same_values(&present, used)) {
            return Err(changed(source));
        }
    }
    Ok(())
}

fn has_same_values(present: &Outputs, used: &Outputs) -> bool {
    let names =
        |outputs: &Outputs| outputs.values.keys().chain(outputs.withheld.keys()).cloned().collect::<BTreeSet<_>>();
    names(present) == names(used) && used.values.iter().all(|(name, output)| present.values.get(name) == Some(output))
}

/// The workspaces that a receipt names as read, and the digests of the live outputs among them. A plan in side-by-side mode is never
/// applied, so its live outputs are not recorded.
pub(super) fn recorded(order: &WorkOrder, reads: &Reads) -> (Vec<WorkspaceId>, BTreeMap<WorkspaceId, Digest>) {
    let (mut read, mut live) = (reads.used.clone(), BTreeMap::new());
    for source in order.sources.iter().filter(|source| source.live.is_some() && reads.used.contains(&source.workspace))
    {
        match source.outputs.get() {
            Ok(outputs) if order.backend.is_some() => live.extend([(source.workspace.clone(), outputs.digest())]),
            _ => read.retain(|workspace| *workspace != source.workspace),
        }
    }
    (read.into_iter().collect(), live)
}

/// The workspaces among the `live` ones whose outputs came from their baselines.
pub(super) fn baselines(order: &WorkOrder, live: &BTreeMap<WorkspaceId, Digest>) -> Vec<WorkspaceId> {
    let sources =
        order.sources.iter().filter(|source| source.live.as_ref().is_some_and(|live| live.baseline.is_some()));
    sources.map(|source| source.workspace.clone()).filter(|workspace| live.contains_key(workspace)).collect()
}

/// The strings that the sources' own applies have published. An earlier plan that read them live could not tell that they are no secrets.
pub(super) fn vouched_texts(order: &WorkOrder) -> BTreeSet<String> {
    let sources = order.sources.iter().filter(|source| order.backend.is_some() && source.live.is_none());
    let outputs = sources.filter_map(|source| source.outputs.get().ok()).flat_map(|outputs| outputs.values.values());
    texts(outputs.map(|output| &output.value).collect()).iter().map(|text| text.expose().to_owned()).collect()
}

fn place_of(live: &LiveState) -> Place<'_> {
    Place { bucket: &live.bucket, key: &live.key }
}

fn fetch_state(context: &PhaseContext<'_>, live: &LiveState) -> Result<Option<Vec<u8>>> {
    Ok(fetch_foreign(context.cloud, place_of(live), context.config.limits.document_bytes)?.map(|found| found.bytes))
}

fn unreadable(source: &Source, live: &LiveState) -> RunnerError {
    let detail = format!(
        "the outputs of workspace `{}` cannot be read: `{}` is encrypted, or is not in the current state format",
        source.name,
        place_of(live)
    );
    RunnerError::failed(FailureReason::OutputWithheld, detail)
}

fn changed(source: &Source) -> RunnerError {
    let detail = format!("the outputs in the state of workspace `{}` have changed since the plan", source.name);
    RunnerError::failed(FailureReason::OutputsChanged, detail)
}

fn policy_of(live: &LiveState) -> Option<RedactionPolicy> {
    Some(RedactionPolicy::from_rules(&live.withhold).ok()?.with_public(&live.public_values))
}

/// Unlike an apply, this has no plan with the provider's marks, so telling names count too.
fn offered_outputs(bytes: &[u8], live: &LiveState) -> Option<Outputs> {
    publishable_outputs(bytes, &policy_of(live)?, SecretInputs::default())
}

/// Returns the outputs of a state, by what `inputs` find in it. Returns `None` if it cannot be read.
pub(super) fn publishable_outputs(
    bytes: &[u8],
    policy: &RedactionPolicy,
    inputs: SecretInputs<'_, '_, '_>,
) -> Option<Outputs> {
    let mut state = Some(State::parse(bytes)).filter(|state| state.version == Some(4) && !state.is_encrypted())?;
    let SecretInputs { only_certain, remote_outputs, .. } = inputs;
    let secrets = find_secrets(
        policy,
        SecretInputs { state: Some(&mut state), only_certain, remote_outputs, ..SecretInputs::default() },
    );
    redact_state(&state, &secrets.search).map(|(outputs, _)| outputs)
}

/// Also withholds what the state has read from a third one, where it may be sensitive.
pub(super) fn confirmed_outputs(bytes: &[u8], policy: &RedactionPolicy) -> Option<Outputs> {
    let remote_outputs = RemoteOutputRule::Checked(&RemoteOutputs::default());
    publishable_outputs(bytes, policy, SecretInputs { remote_outputs, ..SecretInputs::default() })
}

/// Reads the [`confirmed_outputs`] of a live state.
pub(super) fn read_confirmed(context: &PhaseContext<'_>, live: &LiveState) -> Option<Outputs> {
    confirmed_outputs(&fetch_state(context, live).ok()??, &policy_of(live)?)
}

/// Returns all that the plan in `document` has read from live states, and that may be a secret.
pub(super) fn secrets_of_plan(context: &mut PhaseContext<'_>, reads: &Reads, document: &[u8]) -> Result<Vec<Secret>> {
    let mut secrets = possible_secrets(context.order);
    if context.order.beside.is_none() {
        return Ok(secrets);
    }

    // The plan role's own policies can allow a state that no entry of `reads` maps. Its sensitive marks are lost.
    for (address, outputs) in unmapped_outputs(document, &reads.replaced)? {
        context.log.text(&format!(
            "plangate: the outputs of {address} are redacted, because the state that it reads matches no entry in the \
             workspace's `reads` (docs/guides/side-by-side.md#outputs-of-other-root-modules)"
        ));
        secrets.extend(texts(vec![&outputs]));
    }
    context.log.learn(&secrets);
    Ok(secrets)
}

/// Returns the outputs of sources with workspace secrets. Only the source's own run could tell which of them contain one.
fn possible_secrets(order: &WorkOrder) -> Vec<Secret> {
    let sources = order.sources.iter().filter(|source| source.live.as_ref().is_some_and(|live| live.has_secrets));
    let outputs = sources.filter_map(|source| source.outputs.get().ok()).flat_map(|outputs| outputs.values.values());
    texts(outputs.map(|output| &output.value).collect())
}

/// Returns the strings in these values.
pub(super) fn texts(mut worklist: Vec<&Value>) -> Vec<Secret> {
    let mut texts = Vec::new();
    while let Some(value) = worklist.pop() {
        match value {
            Value::String(text) if !text.is_empty() => texts.push(Secret::new(text.clone())),
            Value::Array(items) => worklist.extend(items),
            Value::Object(fields) => worklist.extend(fields.values()),
            _ => {}
        }
    }
    texts
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn sensitive_outputs_and_copies_of_secrets_are_not_passed_on() {
        let output = |value: &str, sensitive: bool| json!({"value": value, "type": "string", "sensitive": sensitive});
        let state = json!({
            "version": 4, "serial": 1, "lineage": "l",
            "outputs": {
                "vpc": output("vpc-0123456789abcdef0", false), "marked": output("Zq8vK2mXw4Lp", true),
                "copy": output("x=Zq8vK2mXw4Lp", false), "old": output("Tb7nR3cYh9Jd", false), "ruled": output("Gf5sW1eUk6Na", false),
            },
            "resources": [{"mode": "managed", "type": "aws_db_instance", "name": "a",
                "instances": [{"attributes": {"password": "Tb7nR3cYh9Jd", "note": "Gf5sW1eUk6Na"}}]}],
        });
        let live = json!({"bucket": "b", "key": "k", "public_values": [], "has_secrets": false,
            "withhold": [{"types": ["aws_db_instance"], "paths": ["note"]}]});
        let live = serde_json::from_value(live).unwrap();

        let outputs = offered_outputs(state.to_string().as_bytes(), &live).unwrap();
        assert_eq!(Vec::from_iter(outputs.values.keys()), ["vpc"]);
        assert!(offered_outputs(br#"{"serial": 1, "lineage": "l", "encrypted_data": "x"}"#, &live).is_none());
    }
}

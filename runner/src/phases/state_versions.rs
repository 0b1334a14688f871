//! Finds a version of the state that somebody wrote during an apply, without its lock.
//!
//! S3 does not say who wrote a version, so the content has to. The engine writes one lineage, raises the serial with each version, and
//! never reads the state again. Another writer therefore repeats a serial, or leaves a resource that the plan does not know.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::digest::Digest;
use plangate_plan::address::block_of_address;
use plangate_plan::document::PlanDocument;
use plangate_plan::state::State;
use plangate_records::protocol::keys::versions_denied_key;
use plangate_records::protocol::receipt::OutsideWrite;
use plangate_records::state::{StateIdentity, StateRelation};

use crate::cloud::{ObjectVersion, Place, Protection, Put};
use crate::error::{Result, RunnerError};
use crate::phase_context::PhaseContext;
use crate::state::{self, NO_VERSION};

/// A state without its values. An encrypted one has only an identity.
#[derive(Debug)]
pub(super) struct Outline {
    pub(super) identity: StateIdentity,
    /// A digest of each managed resource instance, with its address.
    objects: BTreeSet<Digest>,
    blocks: BTreeSet<String>,
    is_encrypted: bool,
}

impl Outline {
    pub(super) fn new(identity: StateIdentity, bytes: &[u8]) -> Self {
        let (mut objects, mut blocks) = (BTreeSet::new(), BTreeSet::new());
        let state = State::parse(bytes);
        for object in state.objects.iter().filter(|object| object.is_managed) {
            // Engines indent differently.
            let content = object.address.bytes().chain(object.json.bytes()).filter(|byte| !byte.is_ascii_whitespace());
            objects.insert(Digest::of(&content.collect::<Vec<u8>>()));
            blocks.insert(block_of_address(&object.address));
        }
        Self { identity, objects, blocks, is_encrypted: state.is_encrypted() }
    }

    /// How many objects keep this state from lying on the way from `before` to `after`.
    fn detour(&self, before: &Self, after: &Self) -> usize {
        let added = self.objects.difference(&before.objects).filter(|one| !after.objects.contains(one));
        let lost = before.objects.intersection(&after.objects).filter(|one| !self.objects.contains(one));
        added.count() + lost.count()
    }

    /// Whether it has a resource that neither `before` nor the `plan` has.
    fn has_unplanned(&self, before: &Self, plan: &[u8]) -> bool {
        if before.is_encrypted || self.blocks.is_subset(&before.blocks) {
            return false;
        }
        let Ok(planned) = PlanDocument::parse_untrusted(plan).map(|plan| plan.resource_blocks()) else { return false };
        self.blocks.difference(&before.blocks).any(|block| !planned.contains(block))
    }
}

/// Looks at all that was written from `before` to `after`, and says in the log what it finds. `plan` is the plan JSON.
pub(super) fn check(
    context: &mut PhaseContext<'_>,
    before: &Outline,
    after: &Outline,
    plan: &[u8],
) -> Option<OutsideWrite> {
    let found = if after.has_unplanned(before, plan) {
        Some(OutsideWrite::Found { version: after.identity.clone() })
    } else {
        search(context, before, after).unwrap_or_else(|error| {
            context.log.text(&format!("plangate: the state's versions cannot be read: {error}"));
            Some(OutsideWrite::Unchecked {})
        })
    };
    if let Some(found) = &found {
        context.log.text(&format!("plangate: warning: {found}"));
    }
    found
}

fn search(context: &mut PhaseContext<'_>, before: &Outline, after: &Outline) -> Result<Option<OutsideWrite>> {
    if after.identity == before.identity || after.identity.version_id() == Some(NO_VERSION) {
        return Ok(None);
    }
    let state = &context.order.state;
    let place = Place { bucket: &state.bucket, key: &state.key };
    let Some(mut versions) = context.cloud.versions_since(place, before.identity.version_id())? else {
        return Ok(is_first_denial(context).then_some(OutsideWrite::Unchecked {}));
    };
    if versions.iter().any(|version| version.is_deletion) {
        return Ok(Some(OutsideWrite::Found { version: StateIdentity::None }));
    }
    // The next plan finds what was written after the state was read.
    let newest = versions.iter().position(|version| Some(version.id.as_str()) == after.identity.version_id());
    versions.drain(..newest.unwrap_or_default());

    // One version for each serial is the usual case, and takes no download.
    let (first, last) = (serial(&before.identity), serial(&after.identity));
    let is_continued = after.identity.relation_to(&before.identity) == StateRelation::Successor;
    let steps = last.unwrap_or_default().saturating_sub(first.unwrap_or_default());
    if is_continued && versions.len() as u64 <= steps {
        return Ok(None);
    }
    if !is_continued || (last == first && before.identity.digest() != after.identity.digest()) {
        return Ok(Some(OutsideWrite::Found { version: after.identity.clone() }));
    }

    let read = |version: &ObjectVersion| {
        let fetched = context.cloud.fetch_version(place, &version.id, context.config.limits.document_bytes)?;
        let missing = || RunnerError::gate(format!("the version {} of `{place}` is gone", version.id));
        let (identity, bytes) = state::identify(place, Some(fetched.ok_or_else(missing)?))?;
        let outline = Outline::new(identity, &bytes);
        Ok((outline.detour(before, after), outline.identity))
    };
    let version = match versions.iter().map(read).collect::<Result<Vec<_>>>() {
        Ok(written) => foreign_version(&written, &before.identity, &after.identity).cloned(),
        // There are too many versions all the same, so only the name of the foreign one is missing.
        Err(error) => {
            let ids: Vec<&str> = versions.iter().map(|version| version.id.as_str()).collect();
            context.log.text(&format!("plangate: one of the versions {} is not this apply's: {error}", ids.join(", ")));
            return Ok(Some(OutsideWrite::Unidentified {}));
        }
    };
    Ok(version.map(|version| OutsideWrite::Found { version }))
}

/// The newest version that the engine has not written. `written` has each version with its detour, newest first.
fn foreign_version<'w>(
    written: &'w [(usize, StateIdentity)],
    before: &StateIdentity,
    after: &StateIdentity,
) -> Option<&'w StateIdentity> {
    // Of the versions with one serial, the engine's is the one with the least detour, or else the newest.
    let mut own = BTreeMap::new();
    for (detour, version) in written.iter().filter(|(_, version)| lineage(version) == lineage(after)) {
        let best = own.entry(serial(version)).or_insert((*detour, version.digest()));
        if *detour < best.0 {
            *best = (*detour, version.digest());
        }
    }
    own.retain(|one, _| *one > serial(before) && *one <= serial(after));

    // A request that was sent again, or a copy, leaves the same content twice.
    let is_own = |version: &StateIdentity| {
        version.digest() == before.digest() || own.get(&serial(version)).is_some_and(|best| best.1 == version.digest())
    };
    written.iter().map(|(_, version)| version).find(|version| !is_own(version))
}

const fn serial(state: &StateIdentity) -> Option<u64> {
    if let StateIdentity::Present { serial, .. } = state { Some(*serial) } else { None }
}

fn lineage(state: &StateIdentity) -> Option<&str> {
    if let StateIdentity::Present { lineage, .. } = state { Some(lineage) } else { None }
}

/// Whether no earlier apply has said that the listing of this bucket is denied.
fn is_first_denial(context: &PhaseContext<'_>) -> bool {
    let (sealed, key) = (&context.order.sealed, versions_denied_key(&context.order.state.bucket));
    let put = context.cloud.put_new(Place { bucket: &sealed.bucket, key: &key }, b"", Protection::Key(&sealed.key_arn));
    !matches!(put, Ok(Put::Exists))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `3:ab` is the serial 3 with the resources `a` and `b`. A `!` gives it another lineage.
    fn outline(text: &str) -> Outline {
        let (serial, names) = text.trim_end_matches('!').split_once(':').unwrap();
        let resource = |name: char| serde_json::json!({ "mode": "managed", "type": "t", "name": name, "instances": [{ "attributes": { "id": name } }] });
        let bytes = serde_json::json!({ "resources": names.chars().map(resource).collect::<Vec<_>>() }).to_string();
        let identity = StateIdentity::Present {
            lineage: text.ends_with('!').to_string(),
            serial: serial.parse().unwrap(),
            version_id: text.to_owned(),
            digest: Digest::of(text.as_bytes()),
        };
        Outline::new(identity, bytes.as_bytes())
    }

    #[test]
    fn the_version_of_another_writer_is_told_from_those_of_the_engine() {
        for (history, expected) in [
            ("2:a 3:ab 4:abc", None),
            ("2:a 3:ab 3:ab 4:abc", None),
            ("2:a 2:a 3:ab", None),
            ("2:a 3:ax 3:ab", Some("3:ax")),
            ("2:a 3:ab 3:ax 4:abc", Some("3:ax")),
            ("2:a 3:ax 3:ab 4:abc", Some("3:ax")),
            ("2:a 3:ab 3: 4:abc", Some("3:")),
            ("2:a 3:ab 4:abx 4:abc", Some("4:abx")),
            ("2:a 3:ax 4:axy 3:ab", Some("4:axy")),
            ("2:a 1: 3:ab", Some("1:")),
            ("2:a 3:a! 3:ab", Some("3:a!")),
        ] {
            let all: Vec<Outline> = history.split(' ').map(outline).collect();
            let (before, after) = (&all[0], all.last().unwrap());
            let written: Vec<_> =
                all[1..].iter().rev().map(|one| (one.detour(before, after), one.identity.clone())).collect();

            let found = foreign_version(&written, &before.identity, &after.identity);
            assert_eq!(found.and_then(StateIdentity::version_id), expected, "{history}");
        }
    }
}

//! Finds creations that may overwrite an object, where `same_object` cannot tell because a name is unknown or redacted.

use plangate_base::hashing::{HashMap, HashSet};
use plangate_catalog::name::Collision;
use plangate_findings::{Detail, Finding, FindingCode};
use plangate_plan::actions::Actions;
use plangate_plan::address::is_managed;
use plangate_plan::document::Row;

use crate::objects::names::{Namer, Segment, collision, family, is_required, name_rule};
use crate::reference_types::is_proven_to_fit;
use crate::sides;
use crate::workspace::{Side, Workspace};

/// Each open name is compared with all others of its type. If there are more, all count as matching.
const MAX_OPEN_NAMES: usize = 1000;

/// A name that an address has before or after the apply.
struct Holder<'m, 'd> {
    row: &'m Row<'d>,
    segments: Vec<Segment>,
    /// What the creation does to an object with this name. `None` if the object is not created.
    collision: Option<Collision>,
    /// Whether a segment is redacted, or can become any text.
    is_open: bool,
    /// Whether a segment is generated or names a new parent, so that no existing object has the name.
    is_fresh: bool,
}

/// The findings about the creations that have none among the `certain` ones.
pub(super) fn findings<'d>(workspace: &Workspace<'_, 'd>, namer: &Namer<'_, 'd>, certain: &[Finding]) -> Vec<Finding> {
    let reported: HashSet<&str> = certain.iter().filter_map(Finding::address_in_use).collect();
    let mut findings = Vec::new();

    for holders in holders_by_family(workspace, namer).values() {
        let open = Vec::from_iter(holders.iter().filter(|holder| holder.is_open));
        let has_rival =
            |new: &Holder<'_, 'd>| open.len() > MAX_OPEN_NAMES || holders.iter().any(|other| new.may_be(other));
        let is_at_risk = |new: &&Holder<'_, 'd>| match new.collision {
            None => false,
            // A name with a random suffix is ordinary, and at worst stops the apply.
            Some(Collision::Fails) => new.segments.contains(&Segment::Redacted) && has_rival(new),
            // A run also compares known names with those of other workspaces.
            Some(_) if new.is_open => !new.is_fresh && !workspace.document.is_bare() || has_rival(new),
            Some(_) => {
                open.len() > MAX_OPEN_NAMES || open.iter().any(|other| other.collision.is_none() && new.may_be(other))
            }
        };

        let addresses = holders.iter().filter(is_at_risk).map(|holder| holder.row.address.as_ref());
        let addresses = addresses.filter(|address: &&str| !reported.contains(address));
        findings
            .extend(addresses.map(|address| Finding::at(FindingCode::SameObject, address).with(Detail::UnknownName)));
    }
    findings
}

fn holders_by_family<'m, 'd>(
    workspace: &Workspace<'m, 'd>,
    namer: &Namer<'_, 'd>,
) -> HashMap<&'m str, Vec<Holder<'m, 'd>>> {
    let rows = &workspace.document.planned().rows;
    let created = rows.iter().filter(|row| row.actions.creates() && name_rule(&row.kind).is_some());
    let mut families: HashMap<_, _> = created.filter_map(|row| Some((family(&row.kind)?, Vec::new()))).collect();

    for row in rows.iter().filter(|row| is_managed(&row.address)) {
        let Some(holders) = family(&row.kind).and_then(|family| families.get_mut(family)) else { continue };
        let excerpt = namer.excerpt(row);
        let holder = |side| {
            let segments = namer.segments(&excerpt, side);
            Holder { row, is_open: segments.contains(&Segment::Redacted), segments, collision: None, is_fresh: false }
        };

        if row.actions != Actions::Create {
            holders.push(holder(Side::Before));
        }
        if row.actions.creates() {
            let [_, after] = sides::of_projection(&excerpt);
            let mut new = Holder { collision: Some(collision(&row.kind, &after)), ..holder(Side::After) };
            new.resolve_unknown_segments(workspace);
            holders.push(new);
        }
    }
    families
}

impl Holder<'_, '_> {
    fn resolve_unknown_segments(&mut self, workspace: &Workspace<'_, '_>) {
        let row = self.row;
        for segment in &mut self.segments {
            let Segment::Unknown(attribute) = *segment else { continue };
            if names_parent(&row.kind, attribute) && is_proven_to_fit(workspace.document, row, attribute) {
                self.is_fresh = true;
            } else if !workspace.unproven.is_unset(row, attribute) {
                self.is_open = true;
            } else if is_required(&row.kind, attribute) {
                self.is_fresh = true;
                *segment = Segment::OfPlan(row.address.to_string());
            }
        }
    }

    /// Whether this new object may be the `other` one.
    fn may_be(&self, other: &Self) -> bool {
        let exists = other.collision.is_none();
        // An ordinary replacement frees its name before it takes it again.
        let is_itself =
            self.row.address == other.row.address && (!exists || other.row.actions == Actions::DeleteThenCreate);
        if is_itself || self.is_fresh && exists {
            return false;
        }

        let is_any = |segment: &Segment| matches!(segment, Segment::Unknown(_) | Segment::Redacted);
        self.segments.iter().zip(&other.segments).all(|(one, other)| is_any(one) || is_any(other) || one == other)
    }
}

/// False for the object's own name, such as the `alarm_name` of an alarm.
fn names_parent(kind: &str, attribute: &str) -> bool {
    attribute.strip_suffix("name").is_none_or(|noun| !kind.ends_with(noun.trim_end_matches('_')))
}

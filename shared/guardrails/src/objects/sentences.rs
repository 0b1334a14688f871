//! The sentences of `same-object` and `apply-may-fail`, made from the projection.

use std::cell::OnceCell;
use std::collections::BTreeMap;

use plangate_base::display::inert;
use plangate_plan::actions::Actions;
use plangate_projection::{Excerpt, Names, ProjectionView};

use crate::description::{Description, code, codes};
use crate::finding::Reason;
use crate::objects::failures::{self, Cause, Obstacle};
use crate::objects::names::{Collision, collision};
use crate::objects::same_object::{CREATED_FIRST, FREED_BY, OTHER_WORKSPACE, SAME_AS};
use crate::record::FindingRecord;
use crate::sides;

const HOW_TO_MOVE: &str = "to move it between workspaces, see docs/guides/state-surgery.md";

/// Describes the findings about one projection.
pub(crate) struct Sentences<'v, 'a> {
    view: &'v ProjectionView<'a>,
    by_address: OnceCell<BTreeMap<&'v str, &'v Excerpt<'a>>>,
    /// For the address of each deletion that may fail, the resources that are destroyed before it.
    gone_first: OnceCell<BTreeMap<&'v str, Vec<&'v str>>>,
}

impl<'v, 'a> Sentences<'v, 'a> {
    pub(crate) const fn of(view: &'v ProjectionView<'a>) -> Self {
        Self { view, by_address: OnceCell::new(), gone_first: OnceCell::new() }
    }

    /// The sentence of a finding about `resource`.
    pub(crate) fn describe(&self, finding: &FindingRecord, resource: &Excerpt<'_>) -> Option<Description> {
        let text = if finding.reason == Reason::SameObject.code() {
            self.same_object(finding, resource)
        } else {
            self.failure(finding.path.as_deref()?, resource)?
        };
        Some(Description::graded(text, []))
    }

    fn same_object(&self, finding: &FindingRecord, resource: &Excerpt<'_>) -> String {
        if let Some(Move { from, to }) = self.moved(finding) {
            return format!(
                "One object is both destroyed and taken over. To keep it, write a `moved` block with `from = {from}` and `to = {to}`"
            );
        }
        let is_own = other_address(finding) == Some(&resource.address);
        let is_freed = finding.path.as_deref().is_some_and(|path| path.starts_with(FREED_BY));
        let deleted = self.other(finding).filter(|other| other.actions == Actions::Delete && !is_own);
        let text = match &resource.actions {
            _ if deleted.is_some_and(|other| other.kind != resource.kind) => {
                "One object is both destroyed and taken over, so it can end up missing. Write a `removed` block with `destroy = false`, and an `import` block"
            }
            _ if is_freed || deleted.is_some() => {
                "One object is both destroyed and taken over, so it can end up missing. Write a `moved` block for each object that changes its address"
            }
            Actions::CreateThenDelete if is_own => {
                "The new object overwrites the old one, and is then deleted in its place. Remove `create_before_destroy`, or change the name"
            }
            Actions::Delete => {
                "The deletion removes an object that is still managed. To keep it, write a `removed` block with `destroy = false`"
            }
            actions if actions.creates() => {
                let [_, after] = sides::of_projection(resource);
                match collision(&resource.kind, &after) {
                    Collision::Overwrites => "The creation overwrites an object that is managed already",
                    Collision::Fails => "The creation fails, because the object is managed already",
                    Collision::Either => "The creation overwrites an object that is managed already, or fails",
                }
            }
            _ if resource.details.import.is_some() => {
                "The import takes an object that is managed already, so both can change it"
            }
            _ => "The change overwrites what another address sets",
        };
        if finding.path.as_deref() == Some(OTHER_WORKSPACE) {
            format!("{text} ({HOW_TO_MOVE})")
        } else {
            text.to_owned()
        }
    }

    fn resource(&self, address: &str) -> Option<&'v Excerpt<'a>> {
        let all =
            self.by_address.get_or_init(|| self.view.resources.iter().map(|one| (one.address.as_ref(), one)).collect());
        all.get(address).copied()
    }

    /// The other address of a finding, if the plan changes it.
    fn other(&self, finding: &FindingRecord) -> Option<&'v Excerpt<'a>> {
        self.resource(other_address(finding)?)
    }

    /// The move that the plan lacks, if it destroys the object of a new address under an old one.
    fn moved(&self, finding: &FindingRecord) -> Option<Move> {
        let (old, new) = (self.other(finding)?, self.resource(finding.address.as_deref()?)?);
        let is_new = new.actions == Actions::Create || new.details.import.is_some();
        let is_movable = old.actions == Actions::Delete && old.details.deposed.is_none() && old.kind == new.kind;
        if is_new && is_movable { Some(Move { from: inert(&old.address), to: inert(&new.address) }) } else { None }
    }

    fn failure(&self, path: &str, resource: &Excerpt<'_>) -> Option<String> {
        let half_done = self.half_done(resource);
        if path == CREATED_FIRST {
            return Some(format!(
                "The creation fails, because the old object still has the name{half_done}. Remove `create_before_destroy`, or change the name"
            ));
        }
        let failure = failures::of(resource).into_iter().find(|failure| failure.attribute == path)?;
        let attribute = code(failure.attribute);
        Some(match failure.cause {
            Cause::Deletion(Obstacle::Protection) => {
                format!("The deletion fails{half_done}. Switch off {attribute} in an earlier apply")
            }
            Cause::Deletion(Obstacle::SnapshotName) => {
                format!("The deletion fails without a snapshot's name{half_done}. Set {attribute} in an earlier apply")
            }
            Cause::Deletion(Obstacle::Contents) => {
                format!(
                    "The deletion fails unless it is empty{half_done}. Empty it, or set {attribute} in an earlier apply"
                )
            }
            Cause::Deletion(Obstacle::ReservedName) => {
                format!(
                    "The creation fails, because the deleted object keeps its name{half_done}. Change the name, or set {attribute} to 0 in an earlier apply"
                )
            }
            Cause::Size { limit, size } => {
                let bound = if limit.is_quota { "the default quota is" } else { "AWS accepts" };
                let advice = if limit.is_quota {
                    "Shorten it, or see how far the quota can be raised"
                } else {
                    "Shorten or split it"
                };
                format!(
                    "The policy has {size} {}, and {bound} {}. The apply fails{half_done}. {advice}",
                    limit.unit, limit.most
                )
            }
        })
    }

    /// What the apply does although the change of `resource` fails, as the end of a sentence.
    fn half_done(&self, resource: &Excerpt<'_>) -> String {
        let gone = self.gone_first.get_or_init(|| gone_first(self.view)).get(resource.address.as_ref());
        let changes = self.view.resources.iter().filter(|one| one.actions.counted().is_some());
        match gone.filter(|_| is_destroyed_first(resource)) {
            Some(gone) if gone.len() == 1 => format!(", and by then {} is gone", codes(gone)),
            Some(gone) => format!(", and by then {} are gone", codes(gone)),
            None if changes.take(2).count() > 1 => ", while other changes of the plan are applied".to_owned(),
            None => String::new(),
        }
    }
}

/// The engine destroys what depends on an object before the object itself.
fn gone_first<'v>(view: &'v ProjectionView<'_>) -> BTreeMap<&'v str, Vec<&'v str>> {
    let destroyed: Vec<&Excerpt<'_>> = view.resources.iter().filter(|one| is_destroyed_first(one)).collect();
    let mut names = Names::default();
    for (position, resource) in destroyed.iter().enumerate().filter(|(_, one)| !failures::of(one).is_empty()) {
        names.add(position, &resource.kind, &resource.attributes);
    }
    let mut gone: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    let Some(search) = names.into_search() else { return gone };
    for (position, user) in destroyed.iter().enumerate() {
        let used = search.used_in(&user.attributes, |attribute| attribute.before.as_ref());
        for used in used.into_iter().filter(|used| *used != position).filter_map(|used| destroyed.get(used)) {
            gone.entry(&used.address).or_default().push(&user.address);
        }
    }
    gone
}

fn is_destroyed_first(resource: &Excerpt<'_>) -> bool {
    matches!(resource.actions, Actions::Delete | Actions::DeleteThenCreate)
}

fn other_address(finding: &FindingRecord) -> Option<&str> {
    finding.path.as_deref().filter(|_| finding.reason == Reason::SameObject.code())?.strip_prefix(SAME_AS)
}

/// Two addresses, safe to print.
struct Move {
    from: String,
    to: String,
}

/// The `moved` blocks that the findings advise, each as lines to paste.
#[must_use]
pub fn moved_blocks(findings: &[FindingRecord], view: &ProjectionView<'_>) -> Vec<String> {
    let sentences = Sentences::of(view);
    let moves = findings.iter().filter(|one| other_address(one).is_some()).filter_map(|one| sentences.moved(one));
    moves.map(|Move { from, to }| format!("moved {{\n  from = {from}\n  to   = {to}\n}}\n")).collect()
}

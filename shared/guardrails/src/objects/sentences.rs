//! The sentences of `same-object` and `apply-may-fail`, made from the projection.

use std::cell::OnceCell;
use std::collections::BTreeMap;

use plangate_base::display::inert;
use plangate_catalog::access::SizeUnit;
use plangate_catalog::deletion::Obstacle;
use plangate_catalog::name::Collision;
use plangate_findings::{Detail, FindingRecord, Reason, code};
use plangate_plan::actions::Actions;
use plangate_plan::address::block_of_address;
use plangate_projection::{Excerpt, Names, ProjectionView};

use crate::description::{Description, OBJECT, codes};
use crate::objects::failures;
use crate::objects::failures::Cause;
use crate::objects::names::collision;
use crate::sides;
use crate::subject::{SubjectKey, in_use_by_address, subject_key};

const RENAME: &str = "Remove `create_before_destroy`, or change the name";
/// `moved` blocks cannot shift indexes, because the engines refuse a move from an address that is still declared.
const USE_KEYS: &str =
    "To keep it, use `for_each` instead of `count`, and write a `moved` block from each remaining index to its key";
const HOW_TO_MOVE: &str = "To move it between workspaces, see docs/guides/drift.md#change-the-state";

/// Describes the findings about one projection.
pub(crate) struct Sentences<'v, 'a> {
    view: &'v ProjectionView<'a>,
    by_address: OnceCell<BTreeMap<&'v str, &'v Excerpt<'a>>>,
    /// For each deletion that may fail, the resources that are destroyed before it.
    gone_first: OnceCell<BTreeMap<SubjectKey<'v>, Vec<&'v str>>>,
}

impl<'v, 'a> Sentences<'v, 'a> {
    pub(crate) const fn of(view: &'v ProjectionView<'a>) -> Self {
        Self { view, by_address: OnceCell::new(), gone_first: OnceCell::new() }
    }

    /// The sentence of a finding about `resource`.
    pub(crate) fn describe(&self, finding: &FindingRecord, resource: &Excerpt<'_>) -> Option<Description> {
        if finding.reason == Reason::SameObject.code() {
            Some(self.same_object(finding, resource))
        } else {
            self.failure(&finding.detail()?, resource)
        }
    }

    fn same_object(&self, finding: &FindingRecord, resource: &Excerpt<'_>) -> Description {
        let sentence = |text: String| Description::graded(text, []);
        let taken_over = || {
            sentence(format!(
                "{OBJECT} is destroyed and created again because its address changes, so it ends up empty or missing"
            ))
        };
        if let Some(Move { from, to }) = self.moved(finding) {
            return taken_over()
                .with_remedy(format!("To keep it, write a `moved` block with `from = {from}` and `to = {to}`"));
        }

        let is_own = other_address(finding).as_deref() == Some(&resource.address);
        let is_elsewhere = finding.detail() == Some(Detail::InOtherWorkspace);
        let is_freed = matches!(finding.detail(), Some(Detail::FreedBy(_)));
        let deleted = self.other(finding).filter(|other| other.actions == Actions::Delete && !is_own);
        let unnamed = if is_elsewhere { "another workspace" } else { "another resource" };
        let other = other_address(finding).as_deref().map_or_else(|| unnamed.to_owned(), code);

        let is_shifted = matches!(
            finding.detail(),
            Some(Detail::SameAs(other) | Detail::FreedBy(other)) if are_in_one_list(&other, &resource.address)
        );

        let mut description = match &resource.actions {
            _ if deleted.is_some_and(|other| other.kind != resource.kind) => {
                let removal = removal(deleted.map_or("", |other| &other.address));
                taken_over().with_remedy(format!("Write {removal}, and an `import` block"))
            }
            _ if is_shifted && (is_freed || deleted.is_some()) => taken_over().with_remedy(USE_KEYS),
            _ if is_freed || deleted.is_some() => {
                taken_over().with_remedy("Write a `moved` block for each object that changes its address")
            }
            Actions::CreateThenDelete if is_own => {
                sentence(format!("The new {OBJECT} overwrites the old one, and is then deleted in its place"))
                    .with_remedy(RENAME)
            }
            Actions::Delete => {
                sentence(format!("{OBJECT} is deleted, although {other} still manages it")).with_remedy(if is_shifted {
                    USE_KEYS.to_owned()
                } else {
                    format!("To keep it, write {}", removal(&resource.address))
                })
            }
            actions if actions.creates() => {
                let [_, after] = sides::of_projection(resource);
                sentence(match collision(&resource.kind, &after) {
                    Collision::Overwrites => format!("Creating {OBJECT} overwrites the one that {other} manages"),
                    Collision::Fails => format!("Creating {OBJECT} will fail, because {other} already manages it"),
                    Collision::Either => format!("Creating {OBJECT} overwrites the one that {other} manages, or fails"),
                })
            }
            _ if resource.details.import.is_some() => {
                sentence(format!("{OBJECT} is imported, although {other} already manages it"))
            }
            _ => sentence(format!("Changing {OBJECT} overwrites what {other} sets")),
        };
        if is_elsewhere {
            let first = description.remedy.map(|remedy| remedy + ". ").unwrap_or_default();
            description.remedy = Some(first + HOW_TO_MOVE);
        }
        description
    }

    fn resource(&self, address: &str) -> Option<&'v Excerpt<'a>> {
        let all = self.by_address.get_or_init(|| in_use_by_address(self.view));
        all.get(address).copied()
    }

    /// The other address of a finding, if the plan changes it.
    fn other(&self, finding: &FindingRecord) -> Option<&'v Excerpt<'a>> {
        self.resource(&other_address(finding)?)
    }

    /// The move that the plan lacks, if it destroys the object of a new address under an old one.
    fn moved(&self, finding: &FindingRecord) -> Option<Move> {
        let (old, new) = (self.other(finding)?, self.resource(finding.address.as_deref()?)?);
        let is_new = new.actions == Actions::Create || new.details.import.is_some();
        let is_movable = old.actions == Actions::Delete && old.kind == new.kind;
        if is_new && is_movable { Some(Move { from: inert(&old.address), to: inert(&new.address) }) } else { None }
    }

    fn failure(&self, detail: &Detail, resource: &Excerpt<'_>) -> Option<Description> {
        let path = detail.attribute().unwrap_or_default();
        let attribute = code(path);
        let cause = if *detail == Detail::CreatedFirst {
            None
        } else {
            Some(failures::of(resource).into_iter().find(|failure| failure.attribute == path)?.cause)
        };

        let (text, remedy) = match cause {
            None => (format!("Creating {OBJECT} will fail, because the old one still has the name"), RENAME.to_owned()),
            Some(Cause::Deletion(Obstacle::Protected)) => (
                format!("Deleting {OBJECT} will fail, because it is protected"),
                format!("Turn off {attribute} in an earlier apply"),
            ),
            Some(Cause::Deletion(Obstacle::SnapshotName)) => (
                format!("Deleting {OBJECT} will fail without a name for its final snapshot"),
                format!("Set {attribute} in an earlier apply"),
            ),
            Some(Cause::Deletion(Obstacle::Contents)) => (
                format!("Deleting {OBJECT} will fail unless it is empty"),
                format!("Empty it, or set {attribute} in an earlier apply"),
            ),
            Some(Cause::Deletion(Obstacle::ReservedName)) => (
                format!("Creating {OBJECT} will fail, because the deleted one keeps its name"),
                format!("Change the name, or set {attribute} to 0 in an earlier apply"),
            ),
            Some(Cause::Size { limit, size }) => {
                let unit = if limit.unit == SizeUnit::Bytes { "bytes" } else { "characters" };
                let bound = if limit.is_quota { "the default quota is" } else { "AWS accepts" };
                let remedy =
                    if limit.is_quota { "Shorten it, or request a higher quota" } else { "Shorten or split it" };
                (
                    format!("The apply will fail: the policy has {size} {unit}, and {bound} {}", limit.max),
                    remedy.to_owned(),
                )
            }
        };
        let details = Vec::from_iter(self.half_done(resource));
        Some(Description { details, ..Description::graded(text, []).with_remedy(remedy) })
    }

    /// What the apply does although the change of `resource` fails.
    fn half_done(&self, resource: &Excerpt<'_>) -> Option<String> {
        let gone = self.gone_first.get_or_init(|| gone_first(self.view)).get(&subject_key(resource));
        let changes = self.view.resources.iter().filter(|one| one.actions.counted().is_some());
        match gone.filter(|_| is_destroyed_first(resource)) {
            Some(gone) => Some(format!("By then, {} will be gone", codes(gone))),
            None => (changes.take(2).count() > 1).then(|| "Other changes of the plan are still applied".to_owned()),
        }
    }
}

/// The blocks that forget the object at `address`. A `removed` block cannot name an instance.
fn removal(address: &str) -> &'static str {
    if address.contains('[') {
        "a `moved` block to an unused address and a `removed` block for that (docs/guides/drift.md#forget-one-instance)"
    } else {
        "a `removed` block with `destroy = false`"
    }
}

/// Whether two addresses differ only in the index of a `count`.
fn are_in_one_list(one: &str, other: &str) -> bool {
    let is_index = |part: &str| part.bytes().all(|byte| byte.is_ascii_digit());
    let parts = one.split(['[', ']']).zip(other.split(['[', ']']));
    let differences = Vec::from_iter(parts.filter(|(one, other)| one != other));
    block_of_address(one) == block_of_address(other)
        && matches!(differences.as_slice(), [(one, other)] if is_index(one) && is_index(other))
}

/// The engine destroys what depends on an object before the object itself.
fn gone_first<'v>(view: &'v ProjectionView<'_>) -> BTreeMap<SubjectKey<'v>, Vec<&'v str>> {
    let destroyed: Vec<&Excerpt<'_>> = view.resources.iter().filter(|one| is_destroyed_first(one)).collect();
    let mut names = Names::default();
    for (position, resource) in destroyed.iter().enumerate().filter(|(_, one)| !failures::of(one).is_empty()) {
        names.add(position, &resource.kind, &resource.attributes);
    }
    let mut gone: BTreeMap<_, Vec<&str>> = BTreeMap::new();
    let Some(search) = names.into_search() else { return gone };
    for (position, user) in destroyed.iter().enumerate().filter(|(_, one)| one.details.deposed.is_none()) {
        let used = search.used_in(&user.attributes, |attribute| attribute.before.as_ref());
        for used in used.into_iter().filter(|used| *used != position).filter_map(|used| destroyed.get(used)) {
            gone.entry(subject_key(used)).or_default().push(&user.address);
        }
    }
    gone
}

fn is_destroyed_first(resource: &Excerpt<'_>) -> bool {
    matches!(resource.actions, Actions::Delete | Actions::DeleteThenCreate)
}

fn other_address(finding: &FindingRecord) -> Option<String> {
    if let Detail::SameAs(address) = finding.detail()? { Some(address) } else { None }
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

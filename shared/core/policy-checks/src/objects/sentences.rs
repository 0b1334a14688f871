//! The sentences of `same-object` and `apply-may-fail`, made from the projection.

use std::cell::OnceCell;
use std::collections::BTreeMap;

use plangate_base::display::inert;
use plangate_catalog::access::SizeUnit;
use plangate_catalog::deletion::Obstacle;
use plangate_catalog::name::Collision;
use plangate_findings::{Detail, FindingCode, FindingRecord, Text};
use plangate_plan::actions::Actions;
use plangate_plan::address::block_of_address;
use plangate_redacted_plan::{Excerpt, RedactedPlanView};

use crate::description::{Description, OBJECT, codes};
use crate::index::WorkspaceIndex;
use crate::objects::failures;
use crate::objects::failures::Cause;
use crate::objects::names::collision;
use crate::sentence::{Sentence, say};
use crate::sides;
use crate::subject::{SubjectKey, subject_key};

/// Describes the findings about one projection.
pub(crate) struct Sentences<'v, 'a> {
    index: &'v WorkspaceIndex<'v, 'a>,
    /// For each deletion, the resources that are destroyed before it.
    gone_first: OnceCell<BTreeMap<SubjectKey<'v>, Vec<&'v str>>>,
}

impl<'v, 'a> Sentences<'v, 'a> {
    pub(crate) const fn of(index: &'v WorkspaceIndex<'v, 'a>) -> Self {
        Self { index, gone_first: OnceCell::new() }
    }

    /// The sentence of a finding about `resource`.
    pub(crate) fn describe(&self, finding: &FindingRecord, resource: &Excerpt<'_>) -> Option<Description> {
        if finding.reason == FindingCode::SameObject.code() {
            Some(self.same_object(finding, resource))
        } else {
            self.failure(&finding.detail()?, resource)
        }
    }

    fn same_object(&self, finding: &FindingRecord, resource: &Excerpt<'_>) -> Description {
        let sentence = |text| Description::graded(text, []);
        let taken_over = || {
            sentence(say!(
                "taken-over",
                "{OBJECT} ends up empty or missing~: its address changes~, so it is destroyed and created again",
                OBJECT
            ))
        };
        if let Some(Move { from, to }) = self.moved(finding) {
            return taken_over().with_remedy(say!(
                "write-moved",
                "To keep it, write a `moved` block with `from = {from}` and `to = {to}`",
                from,
                to
            ));
        }

        let is_own = other_address(finding).as_deref() == Some(&resource.address);
        let is_elsewhere = finding.detail() == Some(Detail::InOtherWorkspace);
        let is_freed = matches!(finding.detail(), Some(Detail::FreedBy(_)));
        let deleted = self.other(finding).filter(|other| other.actions == Actions::Delete && !is_own);
        let unnamed = if is_elsewhere { "another workspace" } else { "another resource" };
        let other = other_address(finding).as_deref().map_or_else(|| unnamed.into(), Text::name);

        let is_shifted = matches!(
            finding.detail(),
            Some(Detail::SameAs(other) | Detail::FreedBy(other)) if are_in_one_list(&other, &resource.address)
        );

        let mut description = match &resource.actions {
            _ if deleted.is_some_and(|other| other.kind != resource.kind) => {
                let removal = removal(deleted.map_or("", |other| &other.address));
                taken_over().with_remedy(say!("write-import", "Write {removal}, and an `import` block", removal))
            }
            _ if is_shifted && (is_freed || deleted.is_some()) => taken_over().with_remedy(use_keys()),
            _ if is_freed || deleted.is_some() => taken_over()
                .with_remedy(say!("write-all-moved", "Write a `moved` block for each object that changes its address")),
            Actions::CreateThenDelete if is_own => sentence(say!(
                "deleted-in-place",
                "The new {OBJECT} overwrites the old one, and is then deleted",
                OBJECT
            ))
            .with_remedy(rename()),
            Actions::Delete => sentence(say!(
                "deleted-but-managed",
                "{OBJECT} is|are deleted, although {other} still manages it",
                OBJECT,
                other
            ))
            .with_remedy(if is_shifted {
                use_keys()
            } else {
                say!("write-removed", "To keep it, write {blocks}", blocks = removal(&resource.address))
            }),
            actions if actions.creates() => {
                let [_, after] = sides::of_projection(resource);
                sentence(match collision(&resource.kind, &after) {
                    Collision::Overwrites => {
                        say!("overwrites", "Creating {OBJECT} overwrites the one that {other} manages", OBJECT, other)
                    }
                    Collision::Fails => {
                        say!(
                            "exists",
                            "Creating {OBJECT} will fail~, because {other} already manages it",
                            OBJECT,
                            other
                        )
                    }
                    Collision::Either => say!(
                        "overwrites-or-fails",
                        "{OBJECT} collides with {other}~: creating it overwrites that one, or fails",
                        OBJECT,
                        other
                    ),
                })
            }
            _ if resource.details.import.is_some() => sentence(say!(
                "imported-twice",
                "{OBJECT} is|are imported, although {other} already manages it",
                OBJECT,
                other
            )),
            _ => sentence(say!("update-overwrites", "Changing {OBJECT} overwrites what {other} sets", OBJECT, other)),
        };
        if is_elsewhere {
            let gap = if description.remedy.is_some() { ". " } else { "" };
            let guide = say!("move", "{gap}To move it between workspaces, see docs/guides/state-surgery.md", gap);
            description.remedy.get_or_insert_default().append(&guide);
        }
        description
    }

    /// The other address of a finding, if the plan changes it.
    fn other(&self, finding: &FindingRecord) -> Option<&'v Excerpt<'a>> {
        self.index.in_use(&other_address(finding)?)
    }

    /// The move that the plan lacks, if it destroys the object of a new address under an old one.
    fn moved(&self, finding: &FindingRecord) -> Option<Move> {
        let (old, new) = (self.other(finding)?, self.index.in_use(finding.address.as_deref()?)?);
        let is_new = new.actions == Actions::Create || new.details.import.is_some();
        let is_movable = old.actions == Actions::Delete && old.kind == new.kind;
        if is_new && is_movable { Some(Move { from: inert(&old.address), to: inert(&new.address) }) } else { None }
    }

    fn failure(&self, detail: &Detail, resource: &Excerpt<'_>) -> Option<Description> {
        let path = detail.attribute().unwrap_or_default();
        let attribute = Text::name(path);
        let cause = if *detail == Detail::CreatedFirst {
            None
        } else {
            Some(failures::of(resource).into_iter().find(|failure| failure.attribute == path)?.cause)
        };

        let (text, remedy) = match cause {
            None => (
                say!("name-taken", "Creating {OBJECT} will fail~, because the old one still has the name", OBJECT),
                rename(),
            ),
            Some(Cause::Deletion(Obstacle::Protected)) => (
                say!("protected", "Deleting {OBJECT} will fail~, because it|they is|are protected", OBJECT),
                say!("turn-off", "Turn off {attribute} in an earlier apply", attribute),
            ),
            Some(Cause::Deletion(Obstacle::SnapshotName)) => (
                say!(
                    "unnamed-snapshot",
                    "Deleting {OBJECT} will fail without a name for its|their final snapshot",
                    OBJECT
                ),
                say!("name-snapshot", "Set {attribute} in an earlier apply", attribute),
            ),
            Some(Cause::Deletion(Obstacle::Contents)) => (
                say!("not-empty", "Deleting {OBJECT} will fail unless it|they is|are empty", OBJECT),
                say!("empty-it", "Empty it, or set {attribute} in an earlier apply", attribute),
            ),
            Some(Cause::Deletion(Obstacle::ReservedName)) => (
                say!("name-reserved", "Creating {OBJECT} will fail~, because the deleted one keeps its name", OBJECT),
                say!("free-name", "Change the name, or set {attribute} to 0 in an earlier apply", attribute),
            ),
            Some(Cause::Size { limit, size }) => {
                let unit = if limit.unit == SizeUnit::Bytes { "bytes" } else { "characters" };
                let bound = if limit.is_quota { "the default quota is" } else { "AWS accepts" };
                let remedy = if limit.is_quota {
                    say!("raise-quota", "Shorten it, or request a higher quota")
                } else {
                    say!("split-policy", "Shorten or split it")
                };
                (
                    say!(
                        "policy-size",
                        "The apply will fail: the policy has {size} {unit}, and {bound} {max}",
                        size,
                        unit,
                        bound,
                        max = limit.max
                    ),
                    remedy,
                )
            }
        };
        let details = Vec::from_iter(self.half_done(resource));
        Some(Description { details, ..Description::graded(text, []).with_remedy(remedy) })
    }

    /// What the apply does although the change of `resource` fails.
    fn half_done(&self, resource: &Excerpt<'_>) -> Option<Sentence> {
        let gone = self.gone_first.get_or_init(|| gone_first(self.index)).get(&subject_key(resource));
        let changes = self.index.plan.resources.iter().filter(|one| one.actions.counted().is_some());
        match gone {
            Some(gone) if is_destroyed_first(resource) => {
                Some(say!("gone-first", "By then, {gone} will be gone", gone = codes(gone)))
            }
            _ => (changes.take(2).count() > 1)
                .then(|| say!("others-applied", "Other changes of the plan are still applied")),
        }
    }
}

fn rename() -> Sentence {
    say!("rename", "Remove `create_before_destroy`, or change the name")
}

/// `moved` blocks cannot shift indexes, because the engines refuse a move from an address that is still declared.
fn use_keys() -> Sentence {
    say!(
        "use-keys",
        "To keep it, use `for_each` instead of `count`, and write a `moved` block from each remaining index to its key"
    )
}

/// The blocks that forget the object at `address`. A `removed` block cannot name an instance.
fn removal(address: &str) -> &'static str {
    if address.contains('[') {
        "a `moved` block to an unused address and a `removed` block for that (docs/guides/forget-resources.md#forget-one-instance)"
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
fn gone_first<'v>(index: &WorkspaceIndex<'v, '_>) -> BTreeMap<SubjectKey<'v>, Vec<&'v str>> {
    let mut gone: BTreeMap<_, Vec<&str>> = BTreeMap::new();
    let all = index.plan.resources.iter().enumerate();
    for (position, user) in all.filter(|(_, one)| is_destroyed_first(one) && one.details.deposed.is_none()) {
        for (_, used) in index.destroyed_named_by(user).filter(|(used, _)| *used != position) {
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
pub fn moved_blocks(findings: &[FindingRecord], view: &RedactedPlanView<'_>) -> Vec<String> {
    let index = WorkspaceIndex::new(view);
    let sentences = Sentences::of(&index);
    let moves = findings.iter().filter(|one| other_address(one).is_some()).filter_map(|one| sentences.moved(one));
    moves.map(|Move { from, to }| format!("moved {{\n  from = {from}\n  to   = {to}\n}}\n")).collect()
}

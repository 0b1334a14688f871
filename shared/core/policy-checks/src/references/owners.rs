//! Finds the resources of the workspace that manage an object. In doubt one does, because then nothing is asked or reported.

use std::cell::RefCell;
use std::rc::Rc;

use plangate_base::hashing::HashMap;
use plangate_catalog::lookups::Kind;
use plangate_catalog::name::Scope;
use plangate_plan::value::Value;

use super::named::{Target, normalized};
use crate::workspace::{Object, Side, Workspace};

/// The account in the ARNs of what AWS manages.
pub(super) const AWS_ACCOUNT: &str = "aws";

/// What the workspace has to do with an object.
#[derive(Default)]
pub(super) struct Ownership<'w, 'm, 'd> {
    /// Whether a resource has it before the apply.
    pub(super) exists: bool,
    /// The resources that have it only afterwards.
    pub(super) creators: Vec<&'w Object<'m, 'd>>,
    /// The sides on which a changed resource of such a type has a redacted name.
    pub(super) redacted: RedactedNames,
}

#[derive(Clone, Copy, Default)]
pub(super) struct RedactedNames {
    pub(super) before: bool,
    pub(super) after: bool,
}

pub(super) struct Owners<'w, 'm, 'd> {
    workspace: &'w Workspace<'m, 'd>,
    by_kind: RefCell<HashMap<&'static str, Rc<Names<'w, 'm, 'd>>>>,
}

#[derive(Default)]
struct Names<'w, 'm, 'd> {
    /// By normalized name, and by ARN.
    all: HashMap<String, Vec<Owner<'w, 'm, 'd>>>,
    redacted: RedactedNames,
}

pub(super) struct Owner<'w, 'm, 'd> {
    pub(super) object: &'w Object<'m, 'd>,
    /// Where the names of its type are unique.
    pub(super) scope: Scope,
    pub(super) arn: Option<String>,
    pub(super) region: Option<String>,
    side: Side,
    /// The values that complete the name, where they are known.
    parts: Vec<Option<String>>,
}

impl Ownership<'_, '_, '_> {
    pub(super) const fn is_outside(&self) -> bool {
        !self.exists && self.creators.is_empty()
    }
}

impl<'w, 'm, 'd> Owners<'w, 'm, 'd> {
    pub(super) fn new(workspace: &'w Workspace<'m, 'd>) -> Self {
        Self { workspace, by_kind: RefCell::default() }
    }

    pub(super) fn of(
        &self,
        target: &Target,
        is_elsewhere: impl Fn(&Owner<'w, 'm, 'd>) -> bool,
    ) -> Ownership<'w, 'm, 'd> {
        if target.id.account.as_deref() == Some(AWS_ACCOUNT) {
            return Ownership::default();
        }
        let kind = target.kind;
        let names = Rc::clone(self.by_kind.borrow_mut().entry(&kind.key).or_insert_with(|| self.index(kind).into()));

        let parts: Vec<String> = target.parts().map(last_name).collect();
        let has_parts = |owner: &&Owner<'_, '_, '_>| {
            owner.parts.iter().zip(&parts).all(|(own, part)| own.as_ref().is_none_or(|own| own == part))
        };
        let texts = [Some(&target.id.name), target.id.arn.as_ref()].into_iter().flatten();
        let owners = texts.filter_map(|text| names.all.get(&normalized(text))).flatten().filter(has_parts);

        let mut ownership = Ownership { redacted: names.redacted, ..Ownership::default() };
        for owner in owners.filter(|owner| !is_elsewhere(owner)) {
            match owner.side {
                Side::Before => return Ownership { exists: true, ..Ownership::default() },
                Side::After => ownership.creators.push(owner.object),
            }
        }
        ownership
    }

    fn index(&self, kind: &Kind) -> Names<'w, 'm, 'd> {
        let mut names = Names::default();
        for (type_name, attributes) in &kind.made_by {
            let Some((name, parts)) = attributes.split_first() else { continue };
            let rule = plangate_catalog::find(type_name).and_then(|entry| entry.name.as_ref());
            let scope = match rule {
                Some(rule) if kind.has_chosen_name => rule.scope,
                _ => Scope::Global,
            };
            for object in self.workspace.all(type_name) {
                let sides = self
                    .workspace
                    .read(object, |name| matches!(name, "arn" | "region") || attributes.iter().any(|one| one == name));
                for (side, values) in [Side::Before, Side::After].into_iter().zip(&sides) {
                    if !object.exists(side) || (side == Side::After && !object.is_changed()) {
                        continue;
                    }
                    let is_redacted = object.is_changed() && values.get_or_unseen(name).is_redacted();
                    match side {
                        Side::Before => names.redacted.before |= is_redacted,
                        Side::After => names.redacted.after |= is_redacted,
                    }
                    for text in [name, "arn"].map(|name| values.get(name)).into_iter().filter_map(Value::text) {
                        let parts = parts.iter().map(|part| values.get(part).text().map(last_name)).collect();
                        let [arn, region] = ["arn", "region"].map(|name| values.get(name).text().map(str::to_owned));
                        let owner = Owner { object, scope, arn, region, side, parts };
                        names.all.entry(normalized(text)).or_default().push(owner);
                    }
                }
            }
        }
        names
    }
}

/// A cluster, a bus or a zone is given by its name or by a path that ends in it.
fn last_name(text: &str) -> String {
    normalized(text.rsplit('/').next().unwrap_or(text))
}

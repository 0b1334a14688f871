//! Puts the policies of documents into the changes of a plan, so that the rules judge them like known ones.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use plangate_plan::actions::Actions;
use plangate_plan::document::{PlanDocument, Row, RowChange};
use plangate_plan::mask::Mask;
use plangate_plan::value::Value;

use crate::index::POLICY_DOCUMENT;
use crate::revisions;
use crate::workspace::Workspace;

/// The policies of a plan that its documents give.
#[derive(Default)]
pub(crate) struct ResolvedPolicies<'m, 'd> {
    rows: BTreeMap<&'m str, ResolvedRow<'d>>,
    /// The documents that are judged in the attributes which they fill.
    judged_reads: BTreeSet<&'m str>,
}

struct ResolvedRow<'d> {
    /// By the names of their attributes.
    policies: BTreeMap<String, String>,
    /// What is still unknown.
    unknown: Mask<'d>,
}

impl<'m, 'd> ResolvedPolicies<'m, 'd> {
    pub(crate) fn new(workspace: &Workspace<'m, 'd>) -> Self {
        let mut resolved = Self::default();
        let rows = &workspace.document.planned().rows;
        let is_read = |row: &&Row<'_>| row.kind == POLICY_DOCUMENT && row.actions == Actions::Read;
        if !rows.iter().any(|row| is_read(&row)) {
            return resolved;
        }
        let Some(index) = workspace.index() else { return resolved };
        let shown = |row: &Row<'_>| index.in_use(workspace.projection.addresses().displayed(&row.address));
        let mut has_unknown_policy = false;
        for row in rows.iter().filter(|row| !row.is_unchanged() && !row.is_deposed() && !is_read(row)) {
            let mut policies = BTreeMap::new();
            if let Some(resource) = shown(row) {
                for attribute in &resource.attributes {
                    policies.extend(index.policy_of(resource, attribute).map(|text| (attribute.path.clone(), text)));
                }
            }
            let rest = row.unknown().keys().iter().filter(|(name, _)| !policies.contains_key(name.as_ref()));
            let rest: Vec<_> = rest.cloned().collect();
            has_unknown_policy |= rest.iter().any(|(name, _)| name.contains("polic"));
            if !policies.is_empty() {
                let unknown = if rest.is_empty() { Mask::Clear } else { Mask::Keys(rest.into()) };
                resolved.rows.insert(&row.address, ResolvedRow { policies, unknown });
            }
        }
        // Otherwise a function can make another policy of the same document.
        if !has_unknown_policy {
            let known =
                rows.iter().filter(is_read).filter(|row| shown(row).is_some_and(|one| index.is_known_read(one)));
            resolved.judged_reads.extend(known.map(|row| row.address.as_ref()));
        }
        resolved
    }

    /// Gives what moves from a function's last version to its next one the old `qualifier`, so that only other changes count.
    pub(crate) fn follow_next_versions(&mut self, document: &'m PlanDocument<'d>) {
        for (row, qualifier) in revisions::moved_to_next_version(document) {
            let rest = Vec::from_iter(row.unknown().keys().iter().filter(|(name, _)| name != "qualifier").cloned());
            let unknown = if rest.is_empty() { Mask::Clear } else { Mask::Keys(rest.into()) };
            self.rows
                .insert(&row.address, ResolvedRow { policies: [("qualifier".to_owned(), qualifier)].into(), unknown });
        }
    }

    /// Whether `row` gets a policy from a document.
    pub(crate) fn fills(&self, row: &Row<'_>) -> bool {
        !row.is_deposed() && self.rows.contains_key(row.address.as_ref())
    }

    /// Whether `row` is a document that is judged where it is used.
    pub(crate) fn is_judged_elsewhere(&self, row: &Row<'_>) -> bool {
        self.judged_reads.contains(row.address.as_ref())
    }

    /// The change of `row` with its policies.
    pub(crate) fn applied<'r>(&'r self, row: &Row<'_>, change: RowChange<'r, 'd>) -> RowChange<'r, 'd> {
        let (Some(resolved), Some(Value::Object(fields))) = (self.rows.get(row.address.as_ref()), &change.after) else {
            return change;
        };
        let mut fields: BTreeMap<Cow<'d, str>, Value<'d>> = fields.iter().cloned().collect();
        fields.extend(
            resolved.policies.iter().map(|(name, text)| (name.clone().into(), Value::String(text.clone().into()))),
        );
        RowChange {
            after: Some(Value::Object(fields.into_iter().collect())),
            after_unknown: &resolved.unknown,
            ..change
        }
    }
}

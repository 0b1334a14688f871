//! Which unknown values are worth a prediction, and which of those a policy withholds.

use std::collections::BTreeSet;

use plangate_findings::FindingRecord;
use plangate_plan::address::block_of_address;
use plangate_plan::document::{PlanDocument, Prediction};
use plangate_plan::value::Value;
use plangate_projection::{ProjectionView, Shown};
use plangate_secrets::{RedactionPolicy, is_withheld};

use super::holes;
use crate::access::definitions::{Definition, DefinitionKind};
use crate::access::{is_about_access, is_only_for_access};
use crate::index::WorkspaceIndex;
use crate::unset_values::{ConfigurationGaps, has_unreviewable_part};

/// Whether a check can have something to say about an unknown value at this `path` of names, with any policy.
#[must_use]
pub fn is_judged(kind: &str, path: &[&str]) -> bool {
    is_only_for_access(kind)
        || Definition::from_path(kind, &path.join(".")).is_some()
        || path.iter().any(|name| is_about_access(kind, name))
        || plangate_catalog::harms(kind).any(|rule| rule.names(path))
        || path.first().is_some_and(|name| crate::breakage::reads(kind, name))
}

/// The unknown values that people cannot review as the plan has them.
pub(super) struct OpenValues<'v, 'a> {
    resources: WorkspaceIndex<'v, 'a>,
    /// The addresses and attributes with a record.
    recorded: BTreeSet<(&'v str, Option<String>)>,
    gaps: Option<&'v ConfigurationGaps>,
}

impl<'v, 'a> OpenValues<'v, 'a> {
    pub(super) fn new(
        view: &'v ProjectionView<'a>,
        records: &'v [FindingRecord],
        gaps: Option<&'v ConfigurationGaps>,
    ) -> Self {
        let recorded = records.iter().filter_map(|one| Some((one.address.as_deref()?, one.attribute()))).collect();
        Self { resources: WorkspaceIndex::new(view), recorded, gaps }
    }

    /// Whether the attribute `name` at a displayed `address` is a document, or one that a record finds unreviewable.
    pub(super) fn contains(&self, address: &str, name: &str) -> bool {
        let Some(resource) = self.resources.in_use(address) else { return false };
        let kind = self.kind(address, name);
        let has_record = [None, Some(name.to_owned())].into_iter().any(|one| self.recorded.contains(&(address, one)));
        kind.is_some_and(|kind| kind != DefinitionKind::NetworkRule)
            || ((kind.is_some() || has_record) && has_unreviewable_part(resource, Some(name), self.gaps))
    }

    /// Whether the checks can judge `prediction` for such a value. `before` is the value that it replaces.
    pub(super) fn takes(&self, address: &str, prediction: &Prediction, before: Option<&Value<'_>>) -> bool {
        let Prediction { attribute, value, .. } = prediction;
        self.contains(address, attribute) && holes::can_judge(attribute, value, before, self.kind(address, attribute))
    }

    fn kind(&self, address: &str, name: &str) -> Option<DefinitionKind> {
        let resource = self.resources.in_use(address)?;
        let mut parts = resource.attributes.iter().filter(|part| {
            part.name() == name && part.after.as_ref().is_some_and(|after| !matches!(after, Shown::Known(_)))
        });
        parts.find_map(|part| Definition::from_path(&resource.kind, &part.path)).map(|definition| definition.kind)
    }
}

/// Whether a prediction has read an attribute that the policy withholds.
pub(crate) fn reads_withheld(prediction: &Prediction, redactions: &RedactionPolicy) -> bool {
    prediction.reads.iter().any(|(kind, attribute)| {
        let paths = redactions.paths_for(kind);
        if attribute.is_empty() { !paths.is_empty() } else { is_withheld(&paths, attribute) }
    })
}

/// Whether the configuration sets a withheld attribute to a value that is unknown. The runner of a plan does not know the policy, and no
/// search finds what goes into such a value.
pub(crate) fn has_unknown_withheld(plan: &PlanDocument<'_>, redactions: &RedactionPolicy) -> bool {
    let mut rows = plan.planned().rows.iter().filter(|row| !plan.is_bare() && !row.unknown().is_clear());
    let arguments = std::cell::LazyCell::new(|| plan.sources().arguments());
    rows.any(|row| {
        let paths = redactions.paths_for(&row.kind);
        let mut names = row.unknown().keys().iter().map(|(name, _)| name.as_ref());
        names.any(|name| {
            let is_covered =
                paths.iter().any(|path| path.matches(name) || path.as_str().split(['.', '[']).next() == Some(name));
            let written = || arguments.get(&block_of_address(&row.address)).and_then(|json| Value::of_document(json));
            is_covered && written().is_none_or(|written| written.field(name).is_some())
        })
    })
}

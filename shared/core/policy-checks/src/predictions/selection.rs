//! Which unknown values are worth a prediction.

use std::collections::BTreeSet;

use plangate_findings::FindingRecord;
use plangate_plan::document::Prediction;
use plangate_plan::value::Value;
use plangate_redacted_plan::{RedactedPlanView, Shown};

use super::holes;
use crate::access::definitions::{Definition, DefinitionKind};
use crate::access::{is_about_access, is_only_for_access};
use crate::index::WorkspaceIndex;
use crate::unset_values::{ConfigurationGaps, has_unreviewable_part};

/// Whether a check can have something to say about an unknown value at this `path` of names, with any policy.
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
        view: &'v RedactedPlanView<'a>,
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

//! Policies that are unknown only because their `aws_iam_policy_document` is read at the apply.
//!
//! Such a policy is made from the arguments of the read, if they are all known and visible, and if the attribute is that reference alone.
//! Everything here comes from the projection, so a hidden argument cannot show.

use plangate_plan::actions::Actions;
use plangate_plan::document::Referred;
use plangate_plan::drift::is_same_policy;
use plangate_plan::path;
use plangate_plan::value::Value;
use plangate_predictions::policy_document::{KIND, render};
use plangate_redacted_plan::{Attribute, ResourceChange, Shown};

use super::WorkspaceIndex;
use crate::reference_types::proven;
use crate::subject::Resource;

/// The attributes of the data source with the policy.
const RESULTS: [&str; 2] = ["json", "minified_json"];
/// The longest chain of documents in which each is a source of the next.
const MAX_DEPTH: usize = 8;

impl<'v, 'a> WorkspaceIndex<'v, 'a> {
    /// Whether `resource` is such a read with a known result. It changes nothing by itself.
    pub fn is_known_read(&self, resource: &ResourceChange<'_, Value<'_>>) -> bool {
        let referred = || {
            let origins = self.plan.resources.iter().flat_map(|resource| &resource.attributes).filter_map(proven);
            origins.flat_map(|origin| origin.referred.all()).map(|one| one.address.clone()).collect()
        };
        resource.kind == KIND
            && self.referred.get_or_init(referred).contains(resource.address.as_ref())
            && self.text_of(&resource.address, 0).is_some()
    }

    /// Whether an attribute of `resource` gets the policy that it has.
    pub fn keeps_policy(&self, resource: &ResourceChange<'_, Value<'_>>, attribute: &Attribute<Value<'_>>) -> bool {
        self.policy_of(resource, attribute).is_some_and(|policy| former_text(attribute) == Some(&policy))
    }

    /// The policy that an attribute of `resource` gets. One that stays the same keeps its former text.
    pub(crate) fn policy_of(
        &self,
        resource: &ResourceChange<'_, Value<'_>>,
        attribute: &Attribute<Value<'_>>,
    ) -> Option<String> {
        let policy = self.text_of(&self.read_for(resource, attribute)?.address, 0)?;
        let former = former_text(attribute).filter(|former| is_same_policy(former, &policy));
        Some(former.map_or(policy, str::to_owned))
    }

    /// The read from which an attribute of `resource` gets its policy. In other attributes, such as the content of a file, the
    /// notation of the text matters too.
    pub(crate) fn read_for(
        &self,
        resource: &ResourceChange<'_, Value<'_>>,
        attribute: &Attribute<Value<'_>>,
    ) -> Option<&'v Resource<'a>> {
        let read = self.referenced_read(attribute)?;
        let is_policy = attribute.path.contains("polic") && !attribute.path.contains(['.', '[']);
        (is_policy && resource.kind.starts_with("aws_") && resource.actions != Actions::Read).then_some(read)
    }

    /// The read whose result an attribute is proven to be.
    pub(crate) fn referenced_read(&self, attribute: &Attribute<Value<'_>>) -> Option<&'v Resource<'a>> {
        match &proven(attribute)?.referred {
            Referred::One(one) if RESULTS.contains(&one.attribute.as_str()) => self.read_at(&one.address),
            _ => None,
        }
    }

    /// The arguments of a read. `unknown` gives a value for each one that is unknown and no other document.
    pub(crate) fn arguments(
        &self,
        read: &Resource<'a>,
        depth: usize,
        mut unknown: impl FnMut(&Attribute<Value<'a>>) -> Option<Value<'a>>,
    ) -> Option<Value<'a>> {
        let mut parts = Vec::new();
        for attribute in &read.attributes {
            let is_result = attribute.path == "id" || RESULTS.contains(&attribute.path.as_str());
            let value = match attribute.after.as_ref()? {
                Shown::Sensitive => return None,
                _ if is_result => continue,
                Shown::Known(value) => value.clone(),
                Shown::Unknown if attribute.path.contains("_policy_documents") => self.sources(attribute, depth)?,
                Shown::Unknown => unknown(attribute)?,
            };
            parts.push((attribute.path.as_str(), value));
        }
        path::join(parts.into_iter())
    }

    /// Source or override documents that are other reads. Their order matters, and an origin with several does not keep it.
    fn sources(&self, attribute: &Attribute<Value<'_>>, depth: usize) -> Option<Value<'a>> {
        let referred = &proven(attribute)?.referred;
        let [only] = referred.all() else { return None };
        if !RESULTS.contains(&only.attribute.as_str()) {
            return None;
        }
        let text = Value::String(self.text_of(&only.address, depth + 1)?.into());
        Some(if matches!(referred, Referred::List(_)) { Value::Array([text].into()) } else { text })
    }

    fn read_at(&self, address: &str) -> Option<&'v Resource<'a>> {
        self.in_use(address).filter(|one| one.kind == KIND && one.actions == Actions::Read)
    }

    fn text_of(&self, address: &str, depth: usize) -> Option<String> {
        let read = self.read_at(address)?;
        if let Some(known) = self.rendered.borrow().get(address) {
            return known.clone();
        }
        let text = if depth < MAX_DEPTH { self.arguments(read, depth, |_| None) } else { None };
        let text = text.as_ref().and_then(render);
        self.rendered.borrow_mut().insert(address.to_owned(), text.clone());
        text
    }
}

fn former_text<'t>(attribute: &'t Attribute<Value<'_>>) -> Option<&'t str> {
    match &attribute.before {
        Some(Shown::Known(value)) => value.text(),
        _ => None,
    }
}

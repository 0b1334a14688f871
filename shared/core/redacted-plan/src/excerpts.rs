//! Selected attributes of resources, redacted as in a projection. The resources can be unchanged, or come from a state.

use std::borrow::Cow;

use plangate_plan::actions::Actions;
use plangate_plan::document::{PlanDocument, Reference, Referred, Row, RowChange};
use plangate_plan::path;
use plangate_plan::state::State;
use plangate_plan::value::Value;
use plangate_secrets::{RedactionPolicy, SecretSearch, is_withheld};

use crate::attributes::ChangeProjector;
use crate::changes::{Attribute, Details, ResourceChange, Shown};

/// A resource with some of its attributes. Its address is not redacted, so its instance key can contain a secret.
pub type Excerpt<'d> = ResourceChange<'d, Value<'d>>;

/// Makes excerpts of the resources of one plan.
pub struct Excerpts<'m, 'd> {
    pub(super) plan: &'m PlanDocument<'d>,
    policy: &'m RedactionPolicy,
    search: SecretSearch,
}

impl<'m, 'd> Excerpts<'m, 'd> {
    /// Creates excerpts that redact marked values, the paths of `policy`, and copies of the plan's `secrets`.
    pub fn new(plan: &'m PlanDocument<'d>, policy: &'m RedactionPolicy, secrets: SecretSearch) -> Self {
        Self { plan, policy, search: secrets }
    }

    /// Returns the search that redacts the excerpts.
    pub const fn secrets(&self) -> &SecretSearch {
        &self.search
    }

    /// The attributes of `row` with a wanted name.
    pub fn row(&self, row: &Row<'d>, is_wanted: impl Fn(&str) -> bool) -> Excerpt<'d> {
        ResourceChange {
            address: row.address.clone(),
            kind: row.kind.clone(),
            actions: row.actions.clone(),
            attributes: self.attributes(&row.kind, &row.excerpt(&is_wanted), &is_wanted),
            details: Details::default(),
        }
    }

    /// The attributes with a wanted name in a `change` of a resource of the type `kind`.
    pub(super) fn attributes<'v>(
        &self,
        kind: &str,
        change: &RowChange<'_, 'v>,
        is_wanted: impl Fn(&str) -> bool,
    ) -> Vec<Attribute<Value<'v>>> {
        let withheld = self.policy.paths_for(kind);
        let mut attributes = ChangeProjector::new(&self.search, &withheld).attributes(change);

        // The mask of unknown values still names the other attributes.
        attributes.retain(|one| one.path.is_empty() || is_wanted(path::top(&one.path)));
        let owned = |one: Attribute<&Value<'v>>| Attribute {
            path: one.path,
            before: one.before.map(Shown::cloned),
            after: one.after.map(Shown::cloned),
            outline: None,
            origin: None,
        };
        attributes.into_iter().map(owned).collect()
    }

    /// The attribute of another resource that an unknown attribute is proven to be.
    pub fn reference(&self, address: &str, attribute: &str) -> Option<&'m Reference> {
        match self.plan.sole_references()?.0.get(address)?.get(attribute)? {
            Referred::One(reference) => Some(reference),
            Referred::List(_) | Referred::Policy { .. } => None,
        }
    }

    /// The managed resources of the `state` after the apply of the plan, which has further `secrets`. `is_wanted` gets a type and the name of an
    /// attribute.
    pub fn state_resources<'s>(
        &self,
        state: &State<'s>,
        secrets: &SecretSearch,
        is_wanted: impl Fn(&str, &str) -> bool,
    ) -> Vec<Excerpt<'s>> {
        let mut excerpts = Vec::new();
        for object in state.objects.iter().filter(|object| object.is_managed) {
            let withheld = self.policy.paths_for(&object.kind);
            let values = object.attributes();
            let marked = Vec::from_iter(object.sensitive_values(&values).map(|(path, _)| path));
            // The parts of a container have their own marks and withheld paths, which are not read here.
            let has_secret = |value: &Value<'_>| {
                matches!(value, Value::Array(_) | Value::Object(_))
                    || self.search.is_in_value(value)
                    || secrets.is_in_value(value)
            };

            let attribute = |(name, value): &(Cow<'s, str>, Value<'s>)| {
                let is_redacted = marked.iter().any(|path| path.is_empty() || path == name)
                    || is_withheld(&withheld, name)
                    || has_secret(value);
                let shown = if is_redacted { Shown::Sensitive } else { Shown::Known(value.clone()) };
                Attribute { path: name.to_string(), before: None, after: Some(shown), outline: None, origin: None }
            };
            excerpts.push(ResourceChange {
                address: object.address.clone().into(),
                kind: object.kind.clone(),
                actions: Actions::NoOp,
                attributes: values
                    .fields()
                    .iter()
                    .filter(|(name, _)| is_wanted(&object.kind, name))
                    .map(attribute)
                    .collect(),
                details: Details::default(),
            });
        }
        excerpts
    }
}

//! Single attributes of resources, masked as a projection would mask them. The resources need not change, and can be those of a state.

use std::borrow::Cow;

use crate::actions::Actions;
use crate::address::is_managed;
use crate::document::{PlanDocument, Reference, Referred, Row};
use crate::projection::changes::{Attribute, Details, ResourceChange, Shown};
use crate::projection::echo::{Echoes, Secrets};
use crate::projection::masking::{ChangeProjector, is_redacted};
use crate::projection::redactions::Redactions;
use crate::projection::state::State;
use crate::value::Value;

/// A resource with some of its attributes. Its address is that of the document, so it can have a hidden key.
pub type Excerpt<'d> = ResourceChange<'d, Value<'d>>;

/// Makes excerpts of the resources of one plan.
pub struct Excerpts<'m, 'd> {
    document: &'m PlanDocument<'d>,
    redactions: &'m Redactions,
    echoes: Echoes,
}

impl<'m, 'd> Excerpts<'m, 'd> {
    /// Excerpts that hide what is marked or withheld, and the copies of the plan's `secrets`.
    #[must_use]
    pub fn of(document: &'m PlanDocument<'d>, redactions: &'m Redactions, secrets: Secrets) -> Self {
        Self { document, redactions, echoes: Echoes::of(secrets) }
    }

    /// The secrets for which they are searched.
    #[must_use]
    pub const fn secrets(&self) -> &Secrets {
        self.echoes.secrets()
    }

    /// The attributes of `row` with a wanted name.
    pub fn row(&self, row: &Row<'d>, is_wanted: impl Fn(&str) -> bool) -> Excerpt<'d> {
        let change = row.excerpt(&is_wanted);
        let redacted = self.redactions.paths_for(&row.kind);
        let mut attributes = ChangeProjector::new(&self.echoes, &redacted).attributes(&change);
        // The mask of unknown values still names the other attributes.
        attributes.retain(|one| one.path.is_empty() || one.path.split(['.', '[']).next().is_some_and(&is_wanted));
        let owned = |one: Attribute<&Value<'d>>| Attribute {
            path: one.path,
            before: one.before.map(Shown::cloned),
            after: one.after.map(Shown::cloned),
            outline: None,
            origin: None,
        };
        ResourceChange {
            address: row.address.clone(),
            kind: row.kind.clone(),
            actions: row.actions.clone(),
            attributes: attributes.into_iter().map(owned).collect(),
            details: Details::default(),
        }
    }

    /// The attribute of another resource that an unknown attribute is proven to be.
    #[must_use]
    pub fn reference(&self, address: &str, attribute: &str) -> Option<&'m Reference> {
        match self.document.sole_references()?.0.get(address)?.get(attribute)? {
            Referred::One(reference) => Some(reference),
            Referred::List(_) | Referred::Policy { .. } => None,
        }
    }

    /// The managed resources of the `state` after the apply of the plan, which has further `secrets`. `is_wanted` gets a type and the name of an
    /// attribute.
    pub fn of_state<'s>(
        &self,
        state: &'s [u8],
        secrets: &Secrets,
        is_wanted: impl Fn(&str, &str) -> bool,
    ) -> Vec<Excerpt<'s>> {
        let has_secret = |value: &Value<'_>| match value {
            Value::Null | Value::Bool(_) => false,
            Value::Number(digits) => self.echoes.in_node(value) || secrets.is_in_number(digits),
            Value::String(text) => self.echoes.in_node(value) || secrets.is_in(text),
            // The parts of a container have their own marks and redactions, which are not read here.
            Value::Array(_) | Value::Object(_) => true,
        };
        let state = State::read(state);
        let mut excerpts = Vec::new();
        for (object, marked) in state.with_marked_names().filter(|(object, _)| is_managed(&object.address)) {
            let redacted = self.redactions.paths_for(&object.kind);
            let Some(values) = object.sides_with(|name| is_wanted(&object.kind, name)).next() else { continue };
            let attribute = |(name, value): &(Cow<'s, str>, Value<'s>)| {
                let is_hidden = marked.hides(name) || is_redacted(&redacted, name) || has_secret(value);
                let shown = if is_hidden { Shown::Sensitive } else { Shown::Known(value.clone()) };
                Attribute { path: name.to_string(), before: None, after: Some(shown), outline: None, origin: None }
            };
            excerpts.push(ResourceChange {
                address: object.address.clone(),
                kind: object.kind.clone(),
                actions: Actions::NoOp,
                attributes: values.fields().iter().map(attribute).collect(),
                details: Details::default(),
            });
        }
        excerpts
    }
}

impl<'d> Shown<&Value<'d>> {
    fn cloned(self) -> Shown<Value<'d>> {
        match self {
            Self::Known(value) => Shown::Known(value.clone()),
            Self::Unknown => Shown::Unknown,
            Self::Sensitive => Shown::Sensitive,
        }
    }
}

//! Predicted values, beside a projection. They are an excerpt from the projection of the completed plan, and so have its redaction.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::ops::Deref;

use plangate_base::hashing::HashMap;
use plangate_plan::document::Referred;
use plangate_plan::path;
use plangate_plan::value::Value;

use crate::{Attribute, Details, Origin, OutputChange, Proof, RedactedPlan, RedactedPlanView, ResourceChange, Shown};

/// A projection as people see it. A `Cow` would make its lifetime invariant.
#[derive(Debug, Clone)]
pub enum PredictedView<'v> {
    /// Nothing is predicted or left out.
    Planned(&'v RedactedPlanView<'v>),
    /// A copy with the predictions, in which the placeholders of omitted texts are values.
    Expected(Box<RedactedPlanView<'v>>),
}

impl<'v> Deref for PredictedView<'v> {
    type Target = RedactedPlanView<'v>;

    fn deref(&self) -> &Self::Target {
        match self {
            Self::Planned(view) => view,
            Self::Expected(view) => view,
        }
    }
}

impl RedactedPlan {
    /// Writes some attributes of the objects in use. `is_wanted` gets an address and the name of an attribute.
    pub fn excerpt(&self, is_wanted: impl Fn(&str, &str) -> bool) -> Option<String> {
        let view = RedactedPlanView::read_resources(self.bytes(), |mut resource| {
            resource.attributes.retain(|attribute| is_wanted(&resource.address, attribute.name()));
            let is_kept = resource.details.deposed.is_none() && !resource.attributes.is_empty();
            is_kept.then(|| ResourceChange { details: Details::default(), ..resource })
        });
        view.ok()?.to_excerpt()
    }
}

impl<'a> RedactedPlanView<'a> {
    /// Reads a [`RedactedPlan::excerpt`].
    pub fn from_excerpt(excerpt: &'a str) -> Option<Self> {
        Self::read_resources(excerpt.as_bytes(), Some).ok()
    }

    /// Writes it as a [`RedactedPlan::excerpt`].
    pub fn to_excerpt(&self) -> Option<String> {
        String::from_utf8(self.canonical_bytes()).ok()
    }

    /// Returns it with the attributes of a [`RedactedPlan::excerpt`] in place of those that are unknown. The result is only for people.
    pub fn with_expected<'v>(&'v self, expected: &'v str) -> PredictedView<'v> {
        let Some(expected) = RedactedPlanView::from_excerpt(expected) else { return self.with_placeholders() };
        let mut by_address =
            HashMap::<_, _>::from_iter(expected.resources.into_iter().map(|one| (one.address, one.attributes)));
        let mut view: RedactedPlanView<'v> = self.clone();
        for resource in view.resources.iter_mut().filter(|resource| resource.details.deposed.is_none()) {
            if let Some(attributes) = by_address.remove(&resource.address) {
                complete(&mut resource.attributes, attributes);
            }
        }
        view.fill_placeholders()
    }

    /// Returns it with the placeholders of omitted texts as values. The result is only for people.
    pub fn with_placeholders<'v>(&'v self) -> PredictedView<'v> {
        let mut attributes = self.resources.iter().flat_map(|resource| &resource.attributes);
        if attributes.any(Attribute::has_omission) || self.outputs.iter().any(OutputChange::has_omission) {
            return self.clone().fill_placeholders();
        }
        PredictedView::Planned(self)
    }

    fn fill_placeholders(mut self) -> PredictedView<'a> {
        for resource in &mut self.resources {
            if let Cow::Owned(filled) = resource.with_placeholders() {
                *resource = filled;
            }
        }
        self.outputs.iter_mut().for_each(OutputChange::fill_placeholders);
        PredictedView::Expected(Box::new(self))
    }
}

fn complete<'v>(planned: &mut Vec<Attribute<Value<'v>>>, expected: Vec<Attribute<Value<'v>>>) {
    let unknown = planned.iter().filter(|one| one.after == Some(Shown::Unknown));
    let names = BTreeSet::from_iter(unknown.map(|one| one.name().to_owned()));
    for parts in expected.chunk_by(|one, next| one.name() == next.name()) {
        let Some(name) = parts.first().map(Attribute::name).filter(|name| names.contains(*name)) else { continue };
        let own = planned.iter().filter(|one| one.name() == name);
        let parts =
            filled(Vec::from_iter(own), parts).unwrap_or_else(|| parts.iter().cloned().map(into_expected).collect());
        let start = planned.iter().position(|one| one.name() == name).unwrap_or_default();
        planned.retain(|one| one.name() != name);
        planned.splice(start..start, parts);
    }
}

/// Keeps the planned parts and fills only the unknown ones, if that gives the expected value.
fn filled<'v>(
    planned: Vec<&Attribute<Value<'v>>>,
    expected: &[Attribute<Value<'v>>],
) -> Option<Vec<Attribute<Value<'v>>>> {
    let whole = joined(expected)?;
    let fill = |part: &Attribute<Value<'v>>| {
        if part.after != Some(Shown::Unknown) {
            return Some(part.clone());
        }
        let value = path::parse(&part.path)?.iter().try_fold(&whole, |value, step| value.child(step.as_step()))?;
        Some(into_expected(Attribute { after: Some(Shown::Known(value.clone())), ..part.clone() }))
    };
    let parts = Option::<Vec<_>>::from_iter(planned.into_iter().map(fill))?;
    (joined(&parts)? == whole).then_some(parts)
}

/// The value after the change, if all of it is known.
fn joined<'v>(parts: &[Attribute<Value<'v>>]) -> Option<Value<'v>> {
    let known = parts.iter().filter_map(|part| Some((part.path.as_str(), part.after.as_ref()?)));
    let known =
        known.map(|(path, after)| if let Shown::Known(value) = after { Some((path, value.clone())) } else { None });
    path::join(Option::<Vec<_>>::from_iter(known)?.into_iter())
}

fn into_expected<V>(part: Attribute<V>) -> Attribute<V> {
    if matches!(part.after, None | Some(Shown::Unknown)) {
        return part;
    }
    Attribute {
        origin: Some(Box::new(Origin { referred: Referred::List(Vec::new()), proof: Proof::Expected })),
        ..part
    }
}

impl<V> Attribute<V> {
    /// Whether its value after the change is a prediction.
    pub fn is_expected(&self) -> bool {
        self.origin.as_ref().is_some_and(|origin| origin.proof == Proof::Expected)
    }
}

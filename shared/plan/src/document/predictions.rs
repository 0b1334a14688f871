//! The section in which the runner lists what unknown values are expected to be, and the plan that has those values.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::{PlanDocument, Row};
use crate::json::Reader;
use crate::mask::Mask;
use crate::value::Value;

/// The section with the [`Prediction`]s.
pub const PREDICTIONS_SECTION: &str = "plangate_predictions";
/// They enclose the name of a hole: a part of a string that the apply generates. Equal names stand for equal texts.
pub const HOLE_BRACKETS: [char; 2] = ['⟨', '⟩'];
/// The name of the hole for the one account in which all providers act, if the plan does not reveal it.
pub const OWN_ACCOUNT_HOLE: &str = "account";
/// The same for the region of a provider.
pub const REGION_HOLE: &str = "region";

/// The expected value of an attribute that is unknown, or has unknown parts. There is no debug output, because it may be a secret.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Prediction {
    pub address: String,
    /// The name of a top-level attribute.
    pub attribute: String,
    /// Null means that the configuration leaves it to the provider.
    pub value: serde_json::Value,
    /// Whether it derives from a secret.
    pub is_secret: bool,
    /// The types and attributes of resources that it derives from, which a policy may withhold. An empty one stands for any.
    pub reads: BTreeSet<(String, String)>,
}

/// What [`PlanDocument::completed`] borrows.
pub struct CompletedObjects<'p> {
    /// For each address, the JSON of the object with its predictions, and the names of those.
    objects: BTreeMap<&'p str, (String, Vec<&'p str>)>,
    unset: Vec<&'p Prediction>,
}

impl<'a> PlanDocument<'a> {
    /// Returns what the unknown values are expected to be, if the files of the configuration were read.
    #[must_use]
    pub fn predictions(&self) -> &[Prediction] {
        &self.predictions
    }

    /// Sets the result of [`Self::predictions`].
    pub fn set_predictions(&mut self, predictions: Vec<Prediction>) {
        self.predictions = predictions;
    }

    /// Writes the objects that `predictions` complete.
    pub fn complete_objects<'p>(&self, predictions: impl Iterator<Item = &'p Prediction>) -> CompletedObjects<'p> {
        let mut by_address = BTreeMap::<&str, Vec<&Prediction>>::new();
        let (unset, known): (Vec<_>, Vec<_>) = predictions.partition(|one| one.value.is_null());
        known.into_iter().for_each(|one| by_address.entry(&one.address).or_default().push(one));

        let complete = |row: &Row<'_>| {
            let (address, predictions) =
                by_address.get_key_value(row.address.as_ref()).filter(|_| !row.is_deposed())?;
            let texts = Vec::from_iter(predictions.iter().map(|one| (one.attribute.as_str(), one.value.to_string())));
            let mut fields =
                BTreeMap::<Cow<'_, str>, Value<'_>>::from_iter(row.change().after?.fields().iter().cloned());
            for (name, text) in &texts {
                fields.insert((*name).into(), Value::read(&mut Reader::of(text)).ok()?);
            }
            let json = Value::Object(fields.into_iter().collect()).to_json();
            Some((*address, (json, predictions.iter().map(|one| one.attribute.as_str()).collect())))
        };
        CompletedObjects { objects: self.planned.rows.iter().filter_map(complete).collect(), unset }
    }

    /// Returns the plan as it would be if the engine had known these values.
    #[must_use]
    pub fn completed<'c>(&'c self, objects: &'c CompletedObjects<'_>) -> PlanDocument<'c> {
        let mut plan: PlanDocument<'c> = self.clone();
        for row in plan.planned.rows.iter_mut().filter(|row| !row.is_deposed()) {
            if let Some((json, names)) = objects.objects.get(row.address.as_ref()) {
                row.set_after(json, names);
            }
        }
        if let Some(proofs) = &mut plan.proofs {
            for Prediction { address, attribute, .. } in &objects.unset {
                proofs.nulls.entry(address.clone()).or_default().insert(attribute.clone());
            }
        }
        plan
    }

    /// Removes the sensitivity marks of the changes. Nothing that is made of the result may be shown or stored.
    pub fn remove_marks(&mut self) {
        for masks in self.planned.rows.iter_mut().filter_map(|row| row.masks.as_mut()) {
            (masks.before_sensitive, masks.after_sensitive) = (Mask::Clear, Mask::Clear);
        }
    }
}

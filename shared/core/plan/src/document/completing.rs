//! The plan with its predictions in place of the unknown values.

use std::borrow::Cow;
use std::collections::BTreeMap;

use super::predictions::{PredictedObjects, Prediction, Predictions};
use super::{PlanDocument, Row};
use crate::json::Reader;
use crate::mask::Mask;
use crate::value::Value;

impl<'a> PlanDocument<'a> {
    /// Returns what the unknown values are expected to be, if the files of the configuration were read.
    pub const fn predictions(&self) -> &Predictions {
        &self.predictions
    }

    /// Sets the result of [`Self::predictions`].
    pub fn set_predictions(&mut self, predictions: Predictions) {
        self.predictions = predictions;
    }

    /// Writes the objects that `predictions` complete.
    pub fn complete_objects<'p>(&self, predictions: impl Iterator<Item = &'p Prediction>) -> PredictedObjects<'p> {
        let mut by_address = BTreeMap::<&str, Vec<&Prediction>>::new();
        let (unset, known): (Vec<_>, Vec<_>) = predictions.partition(|one| one.value.is_null());
        known.into_iter().for_each(|one| by_address.entry(&one.address).or_default().push(one));

        let complete = |row: &Row<'_>| {
            if row.is_deposed() {
                return None;
            }
            let (address, predictions) = by_address.get_key_value(row.address.as_ref())?;
            let texts = Vec::from_iter(predictions.iter().map(|one| (one.attribute.as_str(), one.value.to_string())));
            let mut fields =
                BTreeMap::<Cow<'_, str>, Value<'_>>::from_iter(row.change().after?.fields().iter().cloned());
            for (name, text) in &texts {
                fields.insert((*name).into(), Value::read(&mut Reader::of(text)).ok()?);
            }
            let json = Value::Object(fields.into_iter().collect()).to_json();
            Some((*address, (json, predictions.iter().map(|one| one.attribute.as_str()).collect())))
        };
        PredictedObjects { objects: self.planned.rows.iter().filter_map(complete).collect(), unset }
    }

    /// Returns the plan as it would be if the engine had known these values.
    pub fn completed<'c>(&'c self, objects: &'c PredictedObjects<'_>) -> PlanDocument<'c> {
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

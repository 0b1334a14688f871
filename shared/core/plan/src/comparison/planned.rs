//! Whether two plans give an attribute the same value, apart from what differs in every plan.

use crate::drift::notation::normalized;
use crate::value::Value;

/// Ignores only the smallest parts that differ between `earlier` and `value`, also inside JSON texts. So a build time in a container
/// definition does not hide another image.
pub(super) fn is_same_planned(value: &Value<'_>, other: &Value<'_>, earlier: Option<&Value<'_>>) -> bool {
    let text = normalized(value);
    if text == normalized(other) {
        return true;
    }
    let Some(earlier) = earlier.filter(|earlier| normalized(earlier) != text) else { return false };

    match (value, earlier) {
        (Value::Object(_), Value::Object(_)) => {
            let is_same = |key| is_same_planned(value.get(key), other.get(key), Some(earlier.get(key)));
            value.differing(other).into_iter().all(is_same)
        }
        (Value::Array(items), Value::Array(earlier_items)) if items.len() == earlier_items.len() => {
            let mut triples = items.iter().zip(other.elements()).zip(earlier_items);
            items.len() == other.elements().len()
                && triples.all(|((item, other), earlier)| is_same_planned(item, other, Some(earlier)))
        }
        _ => match [value, other, earlier].map(|one| one.text().and_then(Value::of_document)) {
            [Some(value), other, Some(earlier)] => {
                is_same_planned(&value, other.as_ref().unwrap_or(&Value::Null), Some(&earlier))
            }
            _ => true,
        },
    }
}

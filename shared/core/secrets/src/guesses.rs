//! Decides which of the values that are only guessed to come from a secret stay redacted.

use plangate_base::hashing::HashSet;
use plangate_plan::document::PlanDocument;
use plangate_plan::mask::Mask;
use plangate_plan::value::Value;

use crate::harmless::is_harmless;
use crate::search::SensitiveText;
use crate::set::exceptions::is_exempt;
use crate::taint::PlanOutline;

/// So many characters in a row can be a part of a secret.
const PIECE_CHARS: usize = 4;

/// A digest or an encoding has no harmless form. Another letter case, a part or a replacement has pieces of the secret.
pub struct GuessFilter {
    /// Those of every secret but the user names.
    pieces: HashSet<[char; PIECE_CHARS]>,
    /// In lower case. A user `complete_postgresql` shares pieces with `ingress`, and with half of its plan.
    user_names: Vec<String>,
    /// The arguments that the files have as constants.
    constants: HashSet<String>,
}

impl GuessFilter {
    /// `secrets` are those that are known without a guess.
    pub fn new(secrets: &[SensitiveText], plan: &PlanDocument<'_>, outline: &PlanOutline<'_>) -> Self {
        let users = user_names(plan);
        let texts = secrets.iter().map(|secret| secret.text.as_str());
        let (names, keys): (Vec<_>, Vec<_>) = texts.partition(|text| users.contains(*text) && is_harmless(text));
        Self {
            pieces: keys.into_iter().flat_map(pieces).collect(),
            user_names: names.into_iter().map(str::to_lowercase).collect(),
            constants: outline.constants().into_iter().map(str::to_owned).collect(),
        }
    }

    pub(crate) fn hides(&self, text: &str) -> bool {
        let lower = text.to_lowercase();
        let may_be_part = !is_exempt(text) && !self.constants.contains(text);
        !is_harmless(text)
            || pieces(text).iter().any(|piece| self.pieces.contains(piece))
            || self.user_names.iter().any(|name| lower.contains(name) || (may_be_part && name.contains(&lower)))
    }

    /// Keeps the marks of those parts of `value` that stay redacted.
    pub(crate) fn narrow<'d>(&self, value: &Value<'d>, mask: &Mask<'d>) -> Mask<'d> {
        let is_whole = *mask == Mask::Whole;
        let mut own_texts = value.scalar().into_iter().chain(value.fields().iter().map(|(key, _)| key.as_ref()));
        if mask.is_clear() || (is_whole && own_texts.any(|text| self.hides(text))) {
            return mask.clone();
        }
        Mask::from_children(value, |step, child| self.narrow(child, if is_whole { mask } else { mask.child(step) }))
    }
}

/// Collects the values of attributes such as `username` and `master_username`.
fn user_names(plan: &PlanDocument<'_>) -> HashSet<String> {
    let mut names = HashSet::default();
    for row in &plan.planned().rows {
        let change = row.change();
        let fields = change.before.iter().chain(&change.after).flat_map(Value::fields);
        names.extend(
            fields.filter(|(key, _)| key.ends_with("username")).filter_map(|(_, name)| name.text()).map(str::to_owned),
        );
    }
    names
}

fn pieces(text: &str) -> Vec<[char; PIECE_CHARS]> {
    let letters = Vec::from_iter(text.to_lowercase().chars());
    letters.windows(PIECE_CHARS).filter_map(|piece| piece.try_into().ok()).collect()
}

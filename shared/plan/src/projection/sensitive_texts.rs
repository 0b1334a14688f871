//! The sensitive strings of a plan, a state and a variable, for hiding them where the engine and its providers repeat them, as in
//! a log. The exceptions of projections hold here too.

use crate::document::{FormerSecrets, PlanDocument};
use crate::json::Reader;
use crate::projection::collect::{marked_strings, newest};
use crate::projection::echo::{Cause, Echoes, MaskedStrings, Secrets, SensitiveText, v4};
use crate::projection::objects::Object;
use crate::projection::redactions::Redactions;
use crate::projection::remembered::HiddenPlaces;
use crate::projection::rules::Rules;
use crate::projection::state::State;
use crate::projection::unmarked::{Extent, Unmarked};
use crate::value::Value;

/// The secrets of a plan document.
#[must_use]
pub fn sensitive_texts_of_plan(document: &PlanDocument<'_>, redactions: &Redactions) -> Vec<SensitiveText> {
    newest(document, redactions, Extent::All, false).0.sensitive_texts(&[])
}

/// The secrets of a state, in the format in which engines store it. Those that are `known` reveal further ones, such as the other
/// spellings of a `random_id`. What cannot be read has none: a damaged state ends the phase elsewhere.
#[must_use]
pub fn sensitive_texts_of_state(state: &[u8], known: &[SensitiveText]) -> Vec<SensitiveText> {
    let state = State::read(state);
    let mut masked = MaskedStrings::new(Rules::NEWEST);
    state.add_masked(&Redactions::nothing(), &mut masked);
    let mut masked = masked.into_newest();
    known.iter().for_each(|known| masked.add("", known.text.clone(), Cause::Credential));
    Unmarked { document: None, objects: &state.objects, public: &[], extent: Extent::All }.add_to(&mut masked);
    masked.sensitive_texts(&[])
}

/// The strings in the value of a sensitive variable. `value` is JSON.
#[must_use]
pub fn sensitive_texts_of_variable(value: &[u8]) -> Vec<SensitiveText> {
    let mut masked = v4::MaskedStrings::default();
    if let Ok(value) = Reader::new(value).and_then(|mut reader| Value::read(&mut reader)) {
        masked.add_marked("", &value);
    }
    masked.sensitive_texts(&[])
}

/// The secrets that the last apply has left in the state.
#[must_use]
pub fn sensitive_texts_of_former(former: &FormerSecrets) -> Vec<SensitiveText> {
    let mut masked = v4::MaskedStrings::default();
    former.secrets.iter().chain(&former.doubtful).for_each(|text| masked.add("", text.as_str(), Cause::Former));
    masked.sensitive_texts(&[])
}

/// The secrets of the state that an apply has written, without those that only a name suggests.
#[derive(Debug)]
pub struct AfterApply {
    /// The search for them.
    pub secrets: Secrets,
    /// Where the state has them.
    pub places: HiddenPlaces,
}

impl AfterApply {
    /// For the `state` after the apply of `document`. `known` are secrets that neither of them marks. `None` if the state cannot be read.
    #[must_use]
    pub fn of(
        document: &PlanDocument<'_>,
        state: &[u8],
        redactions: &Redactions,
        known: &[SensitiveText],
    ) -> Option<Self> {
        let state = Some(State::read(state)).filter(|state| state.is_whole)?;
        let mut masked = MaskedStrings::new(Rules::NEWEST);
        marked_strings(document, redactions, &mut masked);
        masked.within("", false);
        known.iter().for_each(|known| masked.add_at("", &Value::String(known.text.as_str().into())));
        state.add_masked(redactions, &mut masked);
        let mut masked = masked.into_newest();
        let objects: Vec<Object<'_>> =
            Object::of_plan(document).into_iter().chain(state.objects.iter().cloned()).collect();
        let public = &redactions.public;
        let echoes: Echoes = Unmarked { document: Some(document), objects: &objects, public, extent: Extent::Certain }
            .add_to(&mut masked);
        let places = HiddenPlaces::of(&state, &masked.sensitive_texts(public), &echoes);
        Some(Self { secrets: echoes.into_secrets(), places })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn texts(found: Vec<SensitiveText>) -> Vec<String> {
        found.into_iter().map(|found| found.text).collect()
    }

    #[test]
    fn a_state_gives_what_it_marks_and_no_exception() {
        let state = br#"{"version":4,"serial":3,"lineage":"l","outputs":{"shown":{"value":"n0t-a-s3cret-1","type":"string"},
            "url":{"value":"0utput-s3cret-2","type":"string","sensitive":true}},
            "resources":[{"mode":"managed","type":"aws_db_instance","name":"a","instances":[{"schema_version":1,
                "attributes":{"password":"p4ssw0rd-attr-3","region":"eu-central-1","id":"db-4f2a9c1e77",
                    "users":[{"name":"app","key":"k9xq27ab4"}],"map":{"a.b":"m7rz81cd5"},
                    "dynamic":{"value":"dyn4mic-value-6","type":"string"}},
                "sensitive_attributes":[[{"type":"get_attr","value":"password"}],[{"type":"get_attr","value":"region"}],
                    [{"type":"get_attr","value":"users"},{"type":"index","value":{"value":0,"type":"number"}},{"type":"get_attr","value":"key"}],
                    [{"type":"get_attr","value":"map"},{"type":"index","value":{"value":"a.b","type":"string"}}],
                    [{"type":"get_attr","value":"dynamic"},{"type":"get_attr","value":"gone"}]]}]}]}"#;
        assert_eq!(
            texts(sensitive_texts_of_state(state, &[])),
            ["0utput-s3cret-2", "dyn4mic-value-6", "k9xq27ab4", "m7rz81cd5", "p4ssw0rd-attr-3"]
        );
        let cut = &state[..state.len() - 3];
        assert_eq!(sensitive_texts_of_state(cut, &[]).len(), 5, "what comes before damage is still known");
        assert!(sensitive_texts_of_state(b"{\"encrypted_data\":\"x\"}", &[]).is_empty());
    }

    #[test]
    fn the_value_of_a_variable_is_secret_unless_it_is_an_exception() {
        assert_eq!(texts(sensitive_texts_of_variable(br#""dragon""#)), ["dragon"]);
        assert!(sensitive_texts_of_variable(br#""eu-central-1""#).is_empty());
        assert!(sensitive_texts_of_variable(br#"[true,1,"eu","true"]"#).is_empty());
    }
}

//! Puts the objects of a finding into its sentences: "Role `web` gains", "2 roles gain".

use plangate_base::display::capital;
use plangate_findings::{ObjectName, Part, Text};
use serde::{Deserialize, Serialize};

use crate::nouns::counted;

/// An object as people read it, and as a judgement stores it.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct NamedObject {
    pub(crate) noun: String,
    /// The words after the noun, with their backticks.
    pub(crate) name: String,
}

impl From<&ObjectName> for NamedObject {
    fn from(object: &ObjectName) -> Self {
        Self { noun: object.noun.clone(), name: object.name_to_text().to_string() }
    }
}

/// Makes `object` the subject, so that the sentence also fits other objects. Further objects stay as they are named.
pub(super) fn generalize(text: &mut Text, object: Option<&ObjectName>) {
    if matches!(text.parts(), [Part::Object(first), ..] if Some(&**first) != object) {
        text.make_singular();
    }
    text.replace(&mut |part, _| match part {
        Part::Object(named) if Some(&**named) == object => Some(Part::Subject.into()),
        Part::Object(other) => Some(other.to_text()),
        _ => None,
    });
}

/// Returns the sentence about these `objects`, which no longer changes with those of its finding.
pub(super) fn fill(text: &Text, objects: &[NamedObject]) -> Text {
    let mut filled = text.clone();
    match objects {
        [] => filled.make_singular(),
        [NamedObject { noun, name }] => {
            filled.make_singular();
            filled.substitute(&Part::Subject, &format!("{noun} {name}").into());
        }
        [first, ..] => {
            let has_plural = text.has(&|part| matches!(part, Part::Forms(..) | Part::Gains));
            let each = if text.parts().first() == Some(&Part::Subject) && !has_plural { "each of " } else { "" };
            filled.replace(&mut |part, _| match part {
                Part::Subject => Some(format!("{each}{}", counted(objects.len(), &first.noun)).into()),
                Part::Forms(_, plural) => Some(Part::Words(plural.clone()).into()),
                Part::Gains => Some("gain".into()),
                _ => None,
            });
        }
    }
    filled
}

/// Writes the sentence out.
pub(super) fn render(text: &Text, objects: &[NamedObject]) -> String {
    capital(&fill(text, objects).to_string())
}

#[cfg(test)]
mod tests {
    use plangate_findings::text;

    use super::*;

    #[test]
    fn a_sentence_fits_any_number_of_objects() {
        let roles = ["a", "b"].map(|name| ObjectName::new("role", name));
        let [role, other] = roles.clone().map(Text::from);
        let sentences = [
            text!("{role} gains|gain {action}", role, action = Text::name("x")),
            text!("{role} loses its boundary", role),
            text!("{other} can|can assume {role}", other, role),
            text!("{other} loses|lose access to {role}", other, role),
            text!("Deleting {role} fails unless it|they is|are empty", role),
            text!("It|Each is tainted"),
        ];
        let objects = roles.each_ref().map(NamedObject::from);
        let lines = sentences.map(|mut text| {
            generalize(&mut text, roles.first());
            format!("{} / {}", render(&text, &objects[..1]), render(&text, &objects))
        });
        insta::assert_snapshot!(lines.join("\n"));
    }
}

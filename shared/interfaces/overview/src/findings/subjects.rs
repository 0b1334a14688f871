//! Puts one object or several into a sentence, and takes them out again: "Role `web` gains", "2 roles gain".

use plangate_base::display::capital;
use plangate_policy_checks::ObjectName;

use crate::nouns::counted;

/// Stands for the objects. Escaped text cannot contain it.
pub(super) const PLACEHOLDER: &str = "\u{1}";

/// Before another verb, several objects are "each of 2 roles".
#[rustfmt::skip]
const VERBS: [(&str, &str); 21] = [
    ("accepts", "accept"), ("admits", "admit"), ("allows", "allow"), ("becomes", "become"), ("can", "can"), ("gains", "gain"), ("gets", "get"),
    ("gives", "give"), ("has", "have"), ("is", "are"), ("joins", "join"), ("loses", "lose"), ("may", "may"), ("no longer blocks", "no longer block"),
    ("now denies", "now deny"), ("opens", "open"), ("restarts", "restart"), ("runs", "run"), ("sends", "send"), ("uses", "use"), ("will", "will"),
];
/// A sentence with one of these goes on about a single object.
const SINGULAR: [&str; 3] = [" it ", " its ", ", and "];
const EACH: &str = "each of ";

fn in_words(objects: &[ObjectName]) -> Option<String> {
    let first = objects.first()?;
    Some(if objects.len() == 1 { first.to_string() } else { counted(objects.len(), &first.noun) })
}

pub(super) fn fill(template: &str, objects: &[ObjectName]) -> String {
    let Some(words) = in_words(objects) else { return template.to_owned() };
    let sentence = match template.strip_prefix(PLACEHOLDER) {
        Some(rest) if objects.len() == 1 => capital(&words) + rest,
        Some(rest) => match with_verb(rest, VERBS) {
            Some(plural) if !SINGULAR.iter().any(|word| rest.contains(word)) => format!("{words}{plural}"),
            _ => format!("Each of {words}{rest}"),
        },
        None if objects.len() == 1 => template.to_owned(),
        None => match template.split_once(PLACEHOLDER) {
            Some((start, rest)) if rest.contains(" it ") => format!("{start}{EACH}{PLACEHOLDER}{rest}"),
            _ => template.strip_prefix("It is ").map_or_else(|| template.to_owned(), |rest| format!("Each is {rest}")),
        },
    };
    sentence.replace(PLACEHOLDER, &words)
}

/// Undoes [`fill`].
pub(super) fn to_template(sentence: &str, objects: &[ObjectName]) -> String {
    let Some(words) = in_words(objects) else { return sentence.to_owned() };
    let template = sentence.replace(&capital(&words), PLACEHOLDER).replace(&words, PLACEHOLDER);
    match template.split_once(PLACEHOLDER) {
        Some(("Each of ", rest)) => format!("{PLACEHOLDER}{rest}"),
        Some(("", rest)) if objects.len() > 1 => {
            let singular = with_verb(rest, VERBS.map(|(one, several)| (several, one)));
            format!("{PLACEHOLDER}{}", singular.as_deref().unwrap_or(rest))
        }
        _ if objects.len() == 1 => template,
        Some((start, rest)) if rest.contains(" it ") => format!("{}{PLACEHOLDER}{rest}", start.trim_end_matches(EACH)),
        _ => template.strip_prefix("Each is ").map(|rest| format!("It is {rest}")).unwrap_or(template),
    }
}

fn with_verb(predicate: &str, forms: [(&str, &str); VERBS.len()]) -> Option<String> {
    forms.into_iter().find_map(|(old, new)| Some(format!(" {new} {}", predicate.strip_prefix(&format!(" {old} "))?)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sentence_has_the_same_template_for_any_number_of_objects() {
        let roles = ["`a`", "`b`"].map(|name| ObjectName { noun: "role".to_owned(), name: name.to_owned() });
        for template in [
            "@ gains `x`",
            "@ loses its boundary",
            "@ mutes all",
            "Anyone can assume @",
            "Deleting @ fails unless it is empty",
            "It is tainted",
            "Port 22 opens",
        ] {
            let template = template.replace('@', PLACEHOLDER);
            for objects in [&roles[..1], &roles] {
                let sentence = fill(&template, objects);
                assert!(!sentence.contains(PLACEHOLDER));
                assert_eq!(to_template(&sentence, objects), template);
            }
        }
    }
}

//! How the resource types of the most used providers affect access.
//!
//! Each file in `classes/` lists the types of a provider's published schema, one on each line with its class. The classes
//! are model-labelled. To add the types of a newer version, see `tests/access_classes.py`.

use crate::access::table::entry::{AccessType, Presence, access_only, general};

/// The files, by the prefix of the types in them.
const FILES: [(&str, &str); 6] = [
    ("aws_", include_str!("classes/aws.txt")),
    ("azurerm_", include_str!("classes/azurerm.txt")),
    ("cloudflare_", include_str!("classes/cloudflare.txt")),
    ("github_", include_str!("classes/github.txt")),
    ("google_", include_str!("classes/google.txt")),
    ("kubernetes_", include_str!("classes/kubernetes.txt")),
];

/// Opens access or grants it: its creation and most changes widen access, its removal does not.
static GRANT: AccessType = access_only("", Presence::Grant, &[], &[], &[]);
/// Opens access when it is created. Later changes are evaluated by the names of the attributes.
static EXPOSES: AccessType = AccessType { presence: Presence::Grant, ..general("", &[]) };
/// Limits access: its removal and most changes widen access, its creation does not.
static LIMITS: AccessType = access_only("", Presence::Limit, &[], &[], &[]);
/// Allows or denies, depending on its content: every change may widen access.
static EITHER: AccessType = access_only("", Presence::Either, &[], &[], &[]);
/// Has another purpose. Some attributes may affect access.
static ATTRIBUTES: AccessType = general("", &[]);

/// The evaluation of a class. `None` if the class has no meaning here: `rules` refers to the access table, and `?` marks a
/// type that is not classified yet.
fn class(name: &str) -> Option<&'static AccessType> {
    match name {
        "grant" => Some(&GRANT),
        "exposes" => Some(&EXPOSES),
        "limits" => Some(&LIMITS),
        "either" => Some(&EITHER),
        // No attribute of a `none` type is known to affect access. They are checked all the same, because a newer version of
        // the provider may have more of them.
        "attributes" | "none" => Some(&ATTRIBUTES),
        _ => None,
    }
}

/// The lines of all files: type and class.
fn lines() -> impl Iterator<Item = (&'static str, &'static str)> {
    FILES
        .iter()
        .flat_map(|(_, text)| text.lines())
        .filter(|line| !line.starts_with('#'))
        .filter_map(|line| line.split_once(' '))
}

/// All types with a class.
pub(super) fn types() -> impl Iterator<Item = (&'static str, &'static AccessType)> {
    lines().filter_map(|(name, word)| Some((name, class(word)?)))
}

/// Whether a file lists the types of the provider that `name` belongs to.
pub(in crate::access) fn has_provider_of(name: &str) -> bool {
    FILES.iter().any(|(prefix, _)| name.starts_with(prefix))
}

/// The files as lines of text, for the digest of the rule set.
pub(super) fn digest_lines() -> impl Iterator<Item = String> {
    lines().map(|(name, word)| format!("{name} {word}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::access::table;

    #[test]
    fn every_type_of_the_files_has_a_class() {
        for (prefix, text) in FILES {
            let types: Vec<&str> = text.lines().skip(1).collect();
            assert!(
                text.starts_with("# ") && types.len() > 50 && types.is_sorted_by(|one, next| one < next),
                "{prefix}"
            );
            for line in types {
                let (name, word) = line.split_once(' ').unwrap();
                assert!(name.starts_with(prefix), "{line}");
                assert!(class(word).is_some() || word == "rules", "{line}: this type has no class");
                assert_eq!(
                    word == "rules",
                    table::types().any(|entry| entry.name == name),
                    "{line}: `rules` means the access table"
                );
            }
        }
        for entry in table::types() {
            assert!(lines().any(|(name, _)| name == entry.name), "{} is missing in the files", entry.name);
        }
    }
}

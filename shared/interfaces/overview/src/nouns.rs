//! What people call resources: "table `ledger`", "a VPC", "2 EKS clusters".

use plangate_findings::ObjectName;
use plangate_plan::address::steps_of_address;
use plangate_policy_checks::index::{Directory, Entry, Owner};

/// These begin with a consonant when they are spoken.
const SPOKEN_AS_WORDS: [&str; 4] = ["NAT", "SAML", "URL", "user"];

pub(crate) fn of_type(kind: &str) -> String {
    let own = plangate_catalog::summary_rule(kind).and_then(|(_, rule)| rule.noun.clone());
    own.unwrap_or_else(|| plangate_catalog::noun(kind))
}

pub(crate) fn of_entry(entry: &Entry) -> String {
    entry.rule.and_then(|(_, rule)| rule.noun.clone()).unwrap_or_else(|| plangate_catalog::noun(&entry.kind))
}

/// The name of a resource in backticks, or else a short form of its address.
pub(crate) fn name(entry: &Entry, directory: &Directory) -> String {
    object(entry, directory).name_to_text().to_string()
}

pub(crate) fn object(entry: &Entry, directory: &Directory) -> ObjectName {
    match directory.unique_name(entry) {
        Some(name) => ObjectName::new(of_entry(entry), name),
        None => ObjectName::new(of_entry(entry), &short_address(&entry.address)),
    }
}

/// `None` if the owner is one of several.
pub(crate) fn owner(owner: Owner<'_>, directory: &Directory) -> Option<ObjectName> {
    match owner {
        Owner::Known(entry) => Some(object(entry, directory)),
        Owner::Likely(_) => None,
        Owner::Outside(kind, text) => Some(ObjectName::new(of_type(kind), last_segment(text))),
    }
}

/// An ARN or a URL ends with the name.
pub(crate) fn last_segment(text: &str) -> &str {
    let is_path = text.starts_with("arn:") || text.starts_with("https://");
    text.rsplit(['/', ':']).next().filter(|last| is_path && !last.is_empty()).unwrap_or(text)
}

/// Inside a module, the names that people have chosen: `module.db.aws_iam_role.this[0]` is `db`.
fn short_address(address: &str) -> String {
    if !address.starts_with("module.") {
        return address.to_owned();
    }
    let steps = steps_of_address(address);
    let labels = steps.iter().skip(1).step_by(2).map(|&(label, key)| (label, if key == "[0]" { "" } else { key }));
    let labels = labels.filter(|(label, key)| !matches!(*label, "this" | "this_name_prefix") || !key.is_empty());
    labels.map(|(label, key)| format!("{label}{key}")).collect::<Vec<_>>().join(".")
}

pub(crate) fn plural(noun: &str) -> String {
    match noun.strip_suffix('y').filter(|stem| !stem.ends_with(['a', 'e'])) {
        Some(stem) => format!("{stem}ies"),
        None if ["ss", "as", "x", "ch"].iter().any(|end| noun.ends_with(end)) => format!("{noun}es"),
        None if noun.ends_with('s') => format!("{noun} resources"),
        None => format!("{noun}s"),
    }
}

/// Writes `a role`, `an EKS cluster` or `2 policies`.
pub(crate) fn counted(number: usize, noun: &str) -> String {
    // "DHCP options" takes no article.
    if number == 1 && plural(noun).strip_prefix(noun) == Some(" resources") {
        return noun.to_owned();
    }
    if number != 1 {
        return format!("{number} {}", plural(noun));
    }
    let first = noun.split(' ').next().unwrap_or_default();
    let is_spelled = !first.contains(|letter: char| letter.is_ascii_lowercase());
    let vowels = if is_spelled { "AEFHILMNORSX" } else { "aeiouAEIOU" };
    let has_vowel = first.starts_with(|letter| vowels.contains(letter)) && !SPOKEN_AS_WORDS.contains(&first);
    format!("{} {noun}", if has_vowel { "an" } else { "a" })
}

/// Writes `a, b and c`.
pub(crate) fn enumerate(items: &[String]) -> String {
    match items.split_last() {
        Some((last, others @ [_, ..])) => format!("{} and {last}", others.join(", ")),
        _ => items.concat(),
    }
}

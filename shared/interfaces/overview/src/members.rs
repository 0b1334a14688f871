//! The addresses of a group in few words.

use plangate_base::display::{and_more, list_some};

use crate::model::Member;

/// The most addresses where not all of them are necessary.
const SOME: usize = 10;
/// The most bytes of such a list: five lines on a phone.
pub(super) const ROOM: usize = 200;

/// Addresses that differ in their last key only.
#[derive(Debug, PartialEq, Eq)]
struct Family<'m> {
    base: &'m str,
    keys: Vec<&'m str>,
}

/// The addresses of `members`. Instances of one resource share a text: `aws_instance.web[0 to 4]`, `aws_instance.web["a", "b"]`.
pub(super) fn addresses(members: &[Member]) -> Vec<String> {
    compact(members.iter().map(|member| &member.address))
}

fn compact<'a>(addresses: impl Iterator<Item = &'a String>) -> Vec<String> {
    let mut families: Vec<Family<'_>> = Vec::new();
    for address in addresses {
        let (base, key) = split(address);
        match families.last_mut().filter(|family| family.base == base && !key.is_empty()) {
            Some(family) => family.keys.push(key),
            None => families.push(Family { base, keys: vec![key] }),
        }
    }
    families.iter().map(|family| written(family)).collect()
}

/// The addresses of at most [`SOME`] members, of fewer if they are long, and how many more there are.
pub(super) fn some(members: &[Member]) -> String {
    some_addresses(&Vec::from_iter(members.iter().map(|member| member.address.clone())))
}

/// Like [`some`], for addresses.
pub(super) fn some_addresses(addresses: &[String]) -> String {
    let first = |count: usize| compact(addresses.iter().take(count)).join(", ");
    let count = (2..=SOME).rfind(|count| first(*count).len() <= ROOM).unwrap_or(1);
    and_more(&first(count), addresses.len().saturating_sub(count))
}

/// The first names, as many as fit on a first screen, and how many more there are.
pub(super) fn few(names: &[String]) -> String {
    let first = |count: usize| names.get(..count).unwrap_or(names).join(", ");
    let count = (2..=3).rfind(|count| first(*count).len() <= ROOM).unwrap_or(1);
    list_some(names, count)
}

/// The address without its last key, and the key: `a.b["c"]` becomes `a.b` and `"c"`. The key is empty if there is none.
fn split(address: &str) -> (&str, &str) {
    let inside = address.strip_suffix(']');
    // A key in quotes may contain brackets. Those of the last key begin after the last dot outside of quotes.
    let start = inside.and_then(|inside| match inside.strip_suffix('"') {
        Some(text) => text.rfind("[\""),
        None => inside.rfind('['),
    });
    match (inside, start) {
        (Some(inside), Some(start)) => {
            (address.get(..start).unwrap_or_default(), inside.get(start + 1..).unwrap_or_default())
        }
        _ => (address, ""),
    }
}

/// A key that ends with a number: `12`, or `"room-12"` with the text around the number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Numbered<'k> {
    before: &'k str,
    after: &'k str,
    number: u64,
}

impl<'k> Numbered<'k> {
    fn of(key: &'k str) -> Option<Self> {
        let inside = key.strip_suffix('"').unwrap_or(key);
        let start = inside.trim_end_matches(|c: char| c.is_ascii_digit()).len();
        let (before, digits) = inside.split_at_checked(start)?;
        let number: u64 = digits.parse().ok()?;
        // `07` is another key than `7`.
        (number.to_string() == digits).then_some(Self { before, after: key.get(inside.len()..)?, number })
    }
}

fn written(family: &Family<'_>) -> String {
    if family.keys == [""] {
        return family.base.to_owned();
    }
    let mut keys: Vec<(Option<Numbered<'_>>, &str)> = family.keys.iter().map(|key| (Numbered::of(key), *key)).collect();
    keys.sort();
    let mut parts: Vec<String> = Vec::new();
    let mut keys = keys.into_iter().peekable();
    while let Some((numbered, first)) = keys.next() {
        let mut last = first;
        let mut expected = numbered;
        while let Some(reached) = expected {
            let next = Numbered { number: reached.number.saturating_add(1), ..reached };
            expected = keys.next_if(|(numbered, _)| *numbered == Some(next)).map(|(_, key)| {
                last = key;
                next
            });
        }
        parts.push(if last == first { first.to_owned() } else { format!("{first} to {last}") });
    }
    format!("{}[{}]", family.base, parts.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(addresses: &[&str]) -> Vec<String> {
        let member = |address: &&str| Member {
            address: (*address).to_owned(),
            origin: None,
            identity: Vec::new(),
            lines: Vec::new(),
        };
        super::addresses(&addresses.iter().map(member).collect::<Vec<_>>())
    }

    #[test]
    fn instances_of_a_resource_share_a_text() {
        assert_eq!(of(&["a.b[0]", "a.b[1]", "a.b[2]", "a.b[7]"]), ["a.b[0 to 2, 7]"]);
        assert_eq!(
            of(&[r#"a.b["r-1"]"#, r#"a.b["r-10"]"#, r#"a.b["r-2"]"#, r#"a.b["r-3"]"#]),
            [r#"a.b["r-1" to "r-3", "r-10"]"#]
        );
        assert_eq!(of(&[r#"a.b["01"]"#, r#"a.b["02"]"#, r#"a.b["x9"]"#]), [r#"a.b["01", "02", "x9"]"#]);
        assert_eq!(of(&[r#"a.b["x"]"#, r#"a.b["y"]"#, "a.c"]), [r#"a.b["x", "y"]"#, "a.c"]);
        assert_eq!(of(&["module.m[0].a.b", "module.m[1].a.b"]), ["module.m[0].a.b", "module.m[1].a.b"]);
        assert_eq!(of(&[r#"a.b["x[1]"]"#, r#"a.b["]"]"#]), [r#"a.b["]", "x[1]"]"#]);
        assert_eq!(of(&["a.b", "a.b"]), ["a.b", "a.b"]);
    }
}

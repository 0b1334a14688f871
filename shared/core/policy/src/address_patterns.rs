//! Finds the addresses in `forbid` that no resource can have. Such an entry forbids less than its author thinks.

use plangate_base::display::{inert, truncate};

use crate::policy::Policy;

/// The most characters of a pattern in a message.
const SHOWN: usize = 80;

/// Describes the first such address. A stored policy can have one, so it does not make a policy invalid.
pub fn useless_address(policy: &Policy) -> Option<String> {
    policy.forbid.iter().enumerate().find_map(|(at, entry)| {
        let (position, pattern) = entry.addresses.iter().enumerate().find(|(_, one)| !can_match(one.as_str()))?;
        Some(format!(
            "the policy's `forbid[{at}].addresses[{position}]` is \"{}\", which no address can match: write one like \
             `aws_db_instance.ledger` or `module.ledger`, with `*` for any text",
            inert(&truncate(pattern.as_str(), SHOWN))
        ))
    })
}

/// Whether the pattern is an address, or the beginning of one. Behind a `*`, anything can follow.
fn can_match(pattern: &str) -> bool {
    let (start, is_open) = pattern.split_once('*').map_or((pattern, false), |(start, _)| (start, true));
    begins_address(start, is_open)
}

/// `is_open` tells whether more text follows.
fn begins_address(text: &str, is_open: bool) -> bool {
    let block = text.strip_prefix("data.").or_else(|| text.strip_prefix("ephemeral."));
    let (kind, after) = split_name(block.unwrap_or(text));
    // Only data sources have types without a `_`, such as `http`.
    let is_known = block.is_some() || kind.contains('_') || kind == "module";
    let Some(named) = after.strip_prefix('.') else {
        return after.is_empty() && (is_open || is_known || kind == "data");
    };
    let (name, after) = split_name(named);
    if !is_known || name.is_empty() {
        return is_known && is_open && after.is_empty();
    }
    match after_key(after, is_open) {
        Some("") => true,
        Some(inner) if kind == "module" => inner.strip_prefix('.').is_some_and(|one| begins_address(one, is_open)),
        _ => false,
    }
}

fn split_name(text: &str) -> (&str, &str) {
    text.split_at(text.find(|c: char| !c.is_alphanumeric() && c != '_' && c != '-').unwrap_or(text.len()))
}

/// What follows the instance key at the beginning of `text`. `None` if the key is neither a number nor in quotes.
fn after_key(text: &str, is_open: bool) -> Option<&str> {
    let Some(key) = text.strip_prefix('[') else { return Some(text) };
    let after = match key.strip_prefix('"') {
        Some(quoted) => match quoted.split_once("\"]") {
            // A key can contain anything, also what looks like its end.
            Some((inside, _)) if inside.contains('\\') => return Some(""),
            Some((_, after)) => return Some(after),
            None => "",
        },
        None => key.trim_start_matches(|c: char| c.is_ascii_digit()),
    };
    if after.is_empty() && is_open { Some("") } else { after.strip_prefix(']') }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_beginning_of_an_address_can_match() {
        let useful = r#"*|*.ledger|ledger*|aws_db_instance|aws_db_instance.ledger|aws_db_instance.*|aws_db_instance.l[0]|module|module.db|module.db.*|module.db[*|module.db["a.b c"].aws_s3_bucket.x["*"]|module.a.module.b|data.http.x|module.a.data.external.x|aws_s3_bucket.größe|aws_a.b["\"]"]"#;
        let useless = r#"ledger|db.ledger|module.db.ledger|aws_db_instance.ledger.id|aws_a.b, aws_a.c|aws_a.b[prod]|aws_a.b['x']|aws_a.b["x|aws_a.b |aws_a.|resource.aws_a.b|modules.db.*|“aws_a.b”|module.db/*"#;
        for (patterns, expected) in [(useful, true), (useless, false)] {
            for pattern in patterns.split('|') {
                assert_eq!(can_match(pattern), expected, "{pattern}");
            }
        }
    }
}

//! What a sentence calls a type.

use plangate_base::hashing::NameCache;

use crate::index::{canonical, find};

/// These say too little without the word before them, as in `security_group`.
const VAGUE_NOUNS: [&str; 9] = ["account", "acl", "cluster", "filter", "gateway", "group", "instance", "plan", "vault"];
const ACRONYMS: [&str; 19] = [
    "acl", "api", "cors", "dhcp", "dns", "ec2", "ecs", "eks", "iam", "ip", "kms", "msk", "rds", "saml", "sql", "ssh",
    "url", "vpc", "vpn",
];

/// The `noun` of a type, or else its name without the provider and the service: `aws_cloudwatch_log_group` is a `log group`.
/// It is safe to print.
pub fn noun(kind: &str) -> String {
    thread_local!(static KNOWN: NameCache<String> = NameCache::new(find_noun));
    KNOWN.with(|known| known.get(kind))
}

fn find_noun(kind: &str) -> String {
    if let Some(noun) = find(kind).and_then(|entry| entry.noun.clone()) {
        return noun;
    }

    let words = Vec::from_iter(canonical(kind).split(|c: char| !c.is_ascii_alphanumeric()).take(8));
    let plain = match words.as_slice() {
        ["github", words @ ..] if !words.is_empty() => words.join(" "),
        ["kubernetes", words @ .., "v1" | "v2"] | ["kubernetes", words @ ..] if !words.is_empty() => words.join(" "),
        [_, "data" | "resource"] | [_] | [] => "resource".to_owned(),
        [_, service, next, rest @ ..] if *service != "route" && !VAGUE_NOUNS.contains(next) => {
            [&[*next], rest].concat().join(" ")
        }
        [_, rest @ ..] => rest.join(" "),
    };
    let spelled = |word: &str| {
        if ACRONYMS.contains(&word) { word.to_ascii_uppercase() } else { word.to_owned() }
    };
    plain.split(' ').map(spelled).collect::<Vec<_>>().join(" ")
}

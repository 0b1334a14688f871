//! What a provider computes from a secret and plangate cannot read: digests, cipher texts, archives.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use plangate_plan::address::{block_of_address, is_data_source};
use plangate_plan::document::PlanDocument;
use plangate_plan::json::Reader;
use plangate_plan::value::Value;

use crate::rules::RulesVersion;
use crate::search::memo::Memo;
use crate::search::{SecretSearch, layers};
use crate::set::exceptions::is_arn;
use crate::set::{SecretCause, SecretSet};
use crate::sources::objects::ScannedObject;

/// The digests of code, which no secret of a function's settings enters. `tags_all` has only what people have set.
const INDEPENDENT: [&str; 3] = ["code_sha256", "source_code_hash", "tags_all"];
/// The providers whose results are known to be names, settings, copies or encodings, so that their form can decide. Any other one
/// can return any function of a secret, as `external` does.
const KNOWN_PROVIDERS: [&str; 12] = [
    "aws",
    "awscc",
    "azuread",
    "azurerm",
    "cloudinit",
    "google",
    "helm",
    "kubernetes",
    "null",
    "random",
    "template",
    "terraform",
];
/// It is in the names of attributes such as `checksum_crc32`, whose values are too short to look encoded.
const SHORT_CHECKSUM: &str = "crc";
/// The shortest word that can count as scrambled: twelve bytes in base85.
const MIN_SCRAMBLED: usize = 15;
/// The longest generated part of a name in AWS.
const MAX_GENERATED: usize = 26;

/// Adds these values. Only the configuration of a `document` tells inputs from computed values. Without it, each value counts as both.
pub(super) fn add(
    objects: &[ScannedObject<'_>],
    document: Option<&PlanDocument<'_>>,
    search: &SecretSearch,
    set: &mut SecretSet<'_>,
) {
    let arguments = LazyCell::new(|| document.map(|document| document.sources().arguments()).unwrap_or_default());
    let dynamic_blocks = document.and_then(|document| document.setup()?.dynamic_blocks.as_ref());
    let may_have_one = |source: &str| {
        source.contains(SHORT_CHECKSUM)
            || layers::has_encoding(source, search.rules())
            || strings_of(source).any(has_scrambled_word)
    };
    let readable = Memo::default();
    for object in objects {
        let can_compute = can_compute_anything(object.kind);
        let is_read = is_data_source(object.address);
        if !can_compute && !is_read && !object.sources().any(may_have_one) {
            continue;
        }
        let sides: Vec<Value<'_>> = object.sides().collect();
        let attributes = || sides.iter().flat_map(Value::fields);
        if !attributes().any(|(name, value)| search.is_in_attribute(name, value)) {
            continue;
        }
        let block = block_of_address(object.address);
        let expressions = arguments.get(&block).and_then(|source| Value::read(&mut Reader::of(source)).ok());
        let own_name = block.rsplit('.').next().unwrap_or_default();
        let mut values = Values::default();
        // The results that are hidden whatever their form.
        let mut opaque = Vec::new();
        for (name, value) in attributes().filter(|(name, _)| !INDEPENDENT.contains(&name.as_ref())) {
            let is_dynamic = dynamic_blocks.map(|all| all.contains(&format!("{}.{own_name}.{name}", object.kind)));
            let earlier = values.computed.len();
            match &expressions {
                Some(_) if is_dynamic == Some(true) => values.inputs.push(value),
                Some(expressions) => values.sort(value, &Vec::from_iter(expressions.field(name)), is_dynamic.is_none()),
                None => values.add_unknown(value),
            }
            let is_checksum =
                name.contains(SHORT_CHECKSUM) || is_read && name == "id" && value.text().is_some_and(is_crc);
            if is_checksum || can_compute && expressions.is_some() && name != "id" {
                opaque.extend(values.computed.iter().skip(earlier).copied());
            }
        }
        if values.inputs.iter().chain(&values.perhaps_inputs).any(|value| search.is_in_value(value)) {
            let mut hidden = unreadable(&values.computed, search.rules(), &readable);
            if !hidden.is_empty() {
                hidden = &hidden - &unreadable(&values.inputs, search.rules(), &readable);
            }
            // A text with a copy of a secret is hidden in part, like any other copy.
            if !opaque.is_empty() {
                let results = &leaves(&opaque) - &leaves(&values.inputs);
                hidden.extend(results.into_iter().filter(|text| !search.is_in(text)));
            }
            set.add_unmarked(object.address, hidden, SecretCause::Computed);
        }
    }
}

/// Data sources that render a text have its CRC-32 as their id. That of an AWS account is longer.
fn is_crc(id: &str) -> bool {
    id.len() < "111122223333".len() && id.parse::<i64>().is_ok()
}

fn can_compute_anything(kind: &str) -> bool {
    let provider = kind.split('_').next().unwrap_or(kind);
    // Outputs and variables have no type.
    !kind.is_empty() && !KNOWN_PROVIDERS.contains(&provider) || kind == "aws_lambda_invocation"
}

/// Collects the strings and numbers in these values.
fn leaves(values: &[&Value<'_>]) -> BTreeSet<String> {
    values.iter().flat_map(|value| value.scalars()).map(str::to_owned).collect()
}

/// The values of an object, by where they come from.
#[derive(Default)]
struct Values<'v, 'd> {
    inputs: Vec<&'v Value<'d>>,
    computed: Vec<&'v Value<'d>>,
    /// These are among the computed ones too.
    perhaps_inputs: Vec<&'v Value<'d>>,
}

impl<'v, 'd> Values<'v, 'd> {
    /// Adds a value for which the configuration has these `expressions`. A plan document leaves out `dynamic` blocks.
    fn sort(&mut self, value: &'v Value<'d>, expressions: &[&Value<'_>], may_be_dynamic: bool) {
        let is_block = |value: &Value<'_>| value.elements().iter().any(|element| !element.fields().is_empty());
        if expressions.is_empty() && may_be_dynamic && is_block(value) {
            self.add_unknown(value);
        } else if expressions.is_empty() {
            self.computed.push(value);
        } else if is_block(value) && expressions.iter().all(|expression| is_block(expression)) {
            for (name, field) in value.elements().iter().flat_map(Value::fields) {
                let blocks = expressions.iter().flat_map(|expression| expression.elements());
                // One block tells what the argument is.
                self.sort(field, &Vec::from_iter(blocks.filter_map(|block| block.field(name)).take(8)), true);
            }
        } else {
            self.inputs.push(value);
        }
    }

    fn add_unknown(&mut self, value: &'v Value<'d>) {
        self.computed.push(value);
        self.perhaps_inputs.push(value);
    }
}

/// The encodings in these values that cannot be read, apart from those in ARNs and in the names of AWS's hosts. `readable` remembers texts
/// without one.
fn unreadable(values: &[&Value<'_>], rules: RulesVersion, readable: &Memo) -> BTreeSet<String> {
    let is_of_aws = |word: &str| is_arn(word) || word.ends_with(".amazonaws.com");
    let mut found = BTreeSet::new();
    for text in values.iter().flat_map(|value| value.texts()) {
        readable.search(text, || {
            let others: Vec<&str> = text.split(['"', '|', ',', ' ']).filter(|word| !is_of_aws(word)).collect();
            let mut in_text = layers::find_unreadable(&others.join(" "), rules);
            in_text.extend(scrambled_words(text));
            let has_one = !in_text.is_empty();
            found.extend(in_text);
            has_one
        });
    }
    found
}

/// The texts between the quotes of JSON. They are not unescaped, which only makes a word look more scrambled.
fn strings_of(source: &str) -> impl Iterator<Item = &str> {
    let mut is_escaped = false;
    let ends_string = move |character: char| {
        let is_quote = character == '"' && !is_escaped;
        is_escaped = character == '\\' && !is_escaped;
        is_quote
    };
    source.split(ends_string).skip(1).step_by(2)
}

fn has_scrambled_word(text: &str) -> bool {
    text.len() >= MIN_SCRAMBLED && text.split_whitespace().any(is_scrambled)
}

/// The scrambled words of a text, or of the strings in it if it is JSON. Of several lines, only those with one word count, as in a
/// wrapped encoding. The others are prose or a script.
fn scrambled_words(text: &str) -> Vec<String> {
    if text.len() < MIN_SCRAMBLED {
        return Vec::new();
    }
    let is_json = text.starts_with(['{', '[']) && serde_json::from_str::<serde::de::IgnoredAny>(text).is_ok();
    let words: Vec<&str> = if is_json {
        strings_of(text).flat_map(|string| string.split("\\\"")).flat_map(str::split_whitespace).collect()
    } else if text.trim().contains('\n') {
        text.lines().map(str::trim).filter(|line| !line.contains(char::is_whitespace)).collect()
    } else {
        text.split_whitespace().collect()
    };
    // `layers` reads base64, and knows whether it is readable.
    let is_base64 = |word: &str| {
        let has_its_digits =
            word.trim_end_matches('=').bytes().all(|byte| byte.is_ascii_alphanumeric() || b"+/".contains(&byte));
        has_its_digits
            && (layers::has_encoding(word, RulesVersion::V4)
                || layers::decode_whole(word).is_some()
                || text.contains('\n'))
    };
    words.into_iter().filter(|word| is_scrambled(word) && !is_base64(word)).map(str::to_owned).collect()
}

/// Whether a word is not known to be a name or an address, whatever its alphabet. `logs/2026-q4.tar` and `Ana@example.com` are
/// known. `<~6tLFf@:O=r~>` has other characters, and `kL1m-aB3d.E5fG7hJ` is not made of words.
fn is_scrambled(word: &str) -> bool {
    let is_usual = |byte: u8| byte.is_ascii_alphanumeric() || b"-_./:@,|=+*?&%".contains(&byte) || !byte.is_ascii();
    if word.len() < MIN_SCRAMBLED || is_arn(word) {
        return false;
    }
    if !word.bytes().all(is_usual) {
        return true;
    }
    let parts = || word.split(|character: char| !character.is_ascii_alphabetic()).filter(|part| !part.is_empty());
    let is_hump = |pair: &&[u8]| matches!(pair, [last, next] if last.is_ascii_lowercase() && next.is_ascii_uppercase());
    let humps: usize = parts().map(|part| part.as_bytes().windows(2).filter(is_hump).count()).sum();
    let letters: usize = parts().map(str::len).sum();
    // Letters and digits of one case, as in base36. The generated parts of AWS's names are shorter, and `layers` reads hex.
    let is_one_long_part = word.len() > MAX_GENERATED && word.bytes().all(|byte| byte.is_ascii_alphanumeric());
    let is_mixed = letters < word.len() && !word.bytes().all(|byte| byte.is_ascii_hexdigit());
    is_one_long_part && is_mixed && humps == 0 || humps > 0 && letters < (parts().count() + humps) * 3
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::RedactionPolicy;

    #[test]
    fn the_id_of_a_rendered_text_is_hidden_if_the_text_has_a_secret() {
        let read = |name: &str, id: &str, content: &str| {
            json!({"address": format!("data.cloudinit_config.{name}"), "type": "cloudinit_config",
                "values": {"id": id, "part": [{"content": content}]}, "sensitive_values": {"part": [{"content": name == "secret"}]}})
        };
        let resources = [read("secret", "579053752", "walnut7-kettle"), read("plain", "3822065087", "echo hello")];
        let text =
            json!({"format_version": "1.2", "resource_changes": [], "prior_state": {"values": {"root_module": {"resources": resources}}}})
                .to_string();
        let secrets = SecretSearch::from_plan(
            &PlanDocument::parse_untrusted(text.as_bytes()).unwrap(),
            &RedactionPolicy::default(),
        );
        assert_eq!(["579053752", "3822065087"].map(|id| secrets.is_in(id)), [true, false]);
    }

    #[test]
    fn a_word_is_shown_only_if_it_is_a_name_or_an_address() {
        for shown in [
            "cluster-XN6ZTJ4QW5BPLM2KDRC7HVAGEY",
            "https://db.example.com:5432/shop?sslMode=require",
            "2026-11-30T05:00:00+01:00",
            "eXVtIGluc3RhbGwgLXkgYWdlbnQKeXVtIGluc3RhbGwgLXkgZ2l0Cg==",
            "Content-Type: multipart/mixed; boundary=\"MIMEBOUNDARY\"\nMIME-Version: 1.0",
            "AWSServiceRoleForRDS|rds.amazonaws.com",
            r#"{"Statement":[{"Effect":"Allow","Action":["s3:GetObject"],"Resource":"arn:aws:s3:::logs/*"}]}"#,
        ] {
            assert_eq!(scrambled_words(shown), [""; 0]);
        }
        for hidden in ["<~6tLFf@:O=r+EV:.~>", "Wo~0{c4cy9b#rAN", "kL1m-aB3d.E5fG7hJ"] {
            assert_eq!(scrambled_words(&format!("key {hidden}")), [hidden]);
            assert_eq!(scrambled_words(&format!("the key:\n{hidden}\n")), [hidden]);
            assert_eq!(scrambled_words(&format!(r#"{{"key": "{hidden}"}}"#)), [hidden]);
        }
    }
}

//! Finds unreadable values that a provider computes from a secret: digests, ciphertexts, archives.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use plangate_base::parallel;
use plangate_plan::address::{block_of_address, is_data_source};
use plangate_plan::document::PlanDocument;
use plangate_plan::json::{Reader, plain_length};
use plangate_plan::value::Value;

use crate::search::memo::Memo;
use crate::search::{SecretSearch, layers};
use crate::set::exceptions::is_arn;
use crate::set::{SecretCause, SecretSet};
use crate::sources::objects::ScannedObject;

/// The digests of code, which no secret of a function's settings enters. `tags_all` has only what people have set.
const INDEPENDENT_ATTRIBUTES: [&str; 3] = ["code_sha256", "source_code_hash", "tags_all"];
/// The providers whose results are known to be names, settings, copies or encodings, so that their form can decide. Any other one
/// can return any function of a secret, as `external` does. `helm` and `templates` handle the exceptions, and
/// tests/real/test_provider_results.py tries the real providers.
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
/// A part of attribute names such as `checksum_crc32`, whose values are too short to look encoded.
const SHORT_CHECKSUM: &str = "crc";
/// The shortest word that can count as scrambled: twelve bytes in base85.
const MIN_SCRAMBLED_BYTES: usize = 15;
/// The longest generated part of a name in AWS.
const MAX_GENERATED_BYTES: usize = 26;

/// Adds the results computed from secrets. Only a `plan` distinguishes inputs from results; without one, each value counts as both.
pub(super) fn add(
    objects: &[ScannedObject<'_>],
    plan: Option<&PlanDocument<'_>>,
    search: &SecretSearch,
    set: &mut SecretSet<'_>,
) {
    let arguments = LazyLock::new(|| plan.map(|plan| plan.sources().arguments()).unwrap_or_default());
    let dynamic_blocks = plan.and_then(PlanDocument::dynamic_blocks);

    let results = parallel::map_halves(objects, |objects| {
        let mut scanner = ResultScanner { search, found: BTreeMap::new(), examined: Memo::default() };
        // The instances of a block follow each other, and share its expressions.
        let (mut parsed_block, mut expressions) = (None, None);
        for object in objects {
            if scanner.may_find_more(object) {
                let block = block_of_address(object.address);
                let name = block.rsplit('.').next().unwrap_or_default();
                let is_dynamic = |key: &str| Some(dynamic_blocks?.contains(&format!("{}.{name}.{key}", object.kind)));
                if parsed_block.as_ref() != Some(&block) {
                    expressions = arguments.get(&block).and_then(|json| Value::read(&mut Reader::of(json)).ok());
                    parsed_block = Some(block.clone());
                }
                scanner.scan(object, expressions.as_ref(), is_dynamic);
            }
        }
        scanner.found.into_iter().collect()
    });
    results.into_iter().for_each(|(text, address)| set.add_unmarked(address, [text], SecretCause::Computed));
}

struct ResultScanner<'s> {
    search: &'s SecretSearch,
    /// Each secret result has the address of its first object.
    found: BTreeMap<String, &'s str>,
    /// The JSON strings that have nothing unreadable besides what was found.
    examined: Memo,
}

impl<'s> ResultScanner<'s> {
    /// Rules out most objects without parsing them.
    fn may_find_more(&self, object: &ScannedObject<'_>) -> bool {
        let is_new = |escaped: &str| {
            let quoted = ["\"", escaped, "\""].concat();
            let text = Reader::of(&quoted).string().unwrap_or_default();
            find_unreadable(&text).iter().any(|part| !self.found.contains_key(part))
        };

        let mut strings = object.sources().flat_map(json_strings).filter(|text| !is_plainly_readable(text));
        let looks_encoded =
            |json| layers::has_encoding(json) || json_strings(json).flat_map(str::split_whitespace).any(is_scrambled);

        can_compute_anything(object.kind)
            || is_data_source(object.address)
            || object.sources().any(|json| json.contains(SHORT_CHECKSUM))
            || (strings.any(|text| self.examined.search(text, || is_new(text))) && object.sources().any(looks_encoded))
    }

    /// `expressions` are those of the object's block. `is_dynamic` returns `None` if the `dynamic` blocks are not known.
    fn scan(
        &mut self,
        object: &ScannedObject<'s>,
        expressions: Option<&Value<'_>>,
        is_dynamic: impl Fn(&str) -> Option<bool>,
    ) {
        let search = self.search;
        let sides = Vec::from_iter(object.sides());
        let attributes = || sides.iter().flat_map(Value::fields);

        let mut values = ValuesByOrigin::default();
        // These results are redacted whatever their form.
        let mut opaque = Vec::new();
        for (name, value) in attributes().filter(|(name, _)| !INDEPENDENT_ATTRIBUTES.contains(&name.as_ref())) {
            let earlier = values.computed.len();
            match (expressions, is_dynamic(name)) {
                (Some(_), Some(true)) => values.inputs.push(value),
                (Some(block), dynamic) => values.classify(value, &Vec::from_iter(block.field(name)), dynamic.is_none()),
                (None, _) => values.add_unknown(value),
            }

            let is_opaque = match name.as_ref() {
                "id" => is_data_source(object.address) && value.text().is_some_and(is_crc),
                _ => name.contains(SHORT_CHECKSUM) || (can_compute_anything(object.kind) && expressions.is_some()),
            };
            if is_opaque {
                opaque.extend(values.computed.iter().skip(earlier).copied());
            }
        }

        let unreadable = |value: &&Value<'_>| Vec::from_iter(value.texts().flat_map(find_unreadable));
        let mut secrets = BTreeSet::from_iter(values.computed.iter().flat_map(unreadable));
        // The searches come last, because most objects have no result that could be redacted.
        if secrets.is_empty() && opaque.is_empty()
            || !attributes().any(|(name, value)| search.is_in_attribute(name, value))
            || !values.inputs.iter().chain(&values.possible_inputs).any(|value| search.is_in_value(value))
        {
            return;
        }

        if !secrets.is_empty() {
            secrets = &secrets - &values.inputs.iter().flat_map(unreadable).collect();
        }

        // A result with a copy of a secret is redacted in part, like any other copy.
        if !opaque.is_empty() {
            secrets.extend((&leaves(&opaque) - &leaves(&values.inputs)).into_iter().filter(|text| !search.is_in(text)));
        }
        for text in secrets {
            self.found.entry(text).or_insert(object.address);
        }
    }
}

/// Data sources that render a text have its CRC-32 as their id. That of an AWS account is longer.
fn is_crc(id: &str) -> bool {
    id.len() < "111122223333".len() && id.parse::<i64>().is_ok()
}

pub(crate) fn can_compute_anything(kind: &str) -> bool {
    let provider = kind.split('_').next().unwrap_or(kind);
    // Outputs and variables have no type.
    !kind.is_empty() && !KNOWN_PROVIDERS.contains(&provider) || kind == "aws_lambda_invocation"
}

/// Collects the strings and numbers in these values.
fn leaves(values: &[&Value<'_>]) -> BTreeSet<String> {
    values.iter().flat_map(|value| value.scalars()).map(str::to_owned).collect()
}

#[derive(Default)]
struct ValuesByOrigin<'v, 'd> {
    inputs: Vec<&'v Value<'d>>,
    computed: Vec<&'v Value<'d>>,
    /// Values of unknown origin, which are also in `computed`.
    possible_inputs: Vec<&'v Value<'d>>,
}

impl<'v, 'd> ValuesByOrigin<'v, 'd> {
    /// Adds a value for which the configuration has these `expressions`. Plan JSON leaves out `dynamic` blocks.
    fn classify(&mut self, value: &'v Value<'d>, expressions: &[&Value<'_>], may_be_dynamic: bool) {
        let is_block = |value: &Value<'_>| value.elements().iter().any(|element| !element.fields().is_empty());
        if expressions.is_empty() && may_be_dynamic && is_block(value) {
            self.add_unknown(value);
        } else if expressions.is_empty() {
            self.computed.push(value);
        } else if is_block(value) && expressions.iter().all(|expression| is_block(expression)) {
            for (name, field) in value.elements().iter().flat_map(Value::fields) {
                let blocks = expressions.iter().flat_map(|expression| expression.elements());
                // One block tells what the argument is.
                self.classify(field, &Vec::from_iter(blocks.filter_map(|block| block.field(name)).take(8)), true);
            }
        } else {
            self.inputs.push(value);
        }
    }

    fn add_unknown(&mut self, value: &'v Value<'d>) {
        self.computed.push(value);
        self.possible_inputs.push(value);
    }
}

/// Finds the encodings in `text` that cannot be read, apart from those in ARNs and in the names of AWS's hosts.
fn find_unreadable(text: &str) -> BTreeSet<String> {
    if is_plainly_readable(text) {
        return BTreeSet::new();
    }

    let words = text.split(['"', '|', ',', ' ']).filter(|word| !is_arn(word) && !word.ends_with(".amazonaws.com"));
    let mut found = layers::find_unreadable(&Vec::from_iter(words).join(" "));
    found.extend(scrambled_words(text));
    found
}

/// A prefilter: most strings are too short for a digest, or are ARNs.
fn is_plainly_readable(text: &str) -> bool {
    let is_lowercase = || text.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-' | b'_' | b'.'));
    text.len() < MIN_SCRAMBLED_BYTES || (text.len() < layers::MIN_DIGEST_BASE64_CHARS && is_lowercase()) || is_arn(text)
}

/// Iterates over the keys and strings of valid JSON. They keep their escapes, which only makes a word look more scrambled.
fn json_strings(mut json: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        let start = json.bytes().position(|byte| byte == b'"')? + 1;
        let mut end = start + plain_length(json.as_bytes().get(start..)?);
        while *json.as_bytes().get(end)? != b'"' {
            end += 2 + plain_length(json.as_bytes().get(end + 2..)?);
        }

        let text = json.get(start..end);
        json = json.get(end + 1..)?;
        text
    })
}

/// The scrambled words of a text, or of the strings in it if it is JSON. Of several lines, only those with one word count, as in a
/// wrapped encoding. The others are prose or a script.
fn scrambled_words(text: &str) -> Vec<String> {
    if text.len() < MIN_SCRAMBLED_BYTES {
        return Vec::new();
    }

    let is_json = text.starts_with(['{', '[']) && serde_json::from_str::<serde::de::IgnoredAny>(text).is_ok();
    let words: Vec<&str> = if is_json {
        json_strings(text).flat_map(|string| string.split("\\\"")).flat_map(str::split_whitespace).collect()
    } else if text.trim().contains('\n') {
        text.lines().map(str::trim).filter(|line| !line.contains(char::is_whitespace)).collect()
    } else {
        text.split_whitespace().collect()
    };

    // `layers` reads base64, and knows whether it is readable.
    let is_base64 = |word: &str| {
        let has_its_digits =
            word.trim_end_matches('=').bytes().all(|byte| byte.is_ascii_alphanumeric() || b"+/".contains(&byte));
        has_its_digits && (layers::has_encoding(word) || layers::decode_whole(word).is_some() || text.contains('\n'))
    };
    words.into_iter().filter(|word| is_scrambled(word) && !is_base64(word)).map(str::to_owned).collect()
}

/// Whether a word is not known to be a name, a URL or an email address, whatever its alphabet. `logs/2026-q4.tar` and `Ana@example.com` are
/// known. `<~6tLFf@:O=r~>` has other characters, and `kL1m-aB3d.E5fG7hJ` is not made of words.
fn is_scrambled(word: &str) -> bool {
    let is_usual = |byte: u8| byte.is_ascii_alphanumeric() || b"-_./:@,|=+*?&%".contains(&byte) || !byte.is_ascii();
    if word.len() < MIN_SCRAMBLED_BYTES || is_arn(word) {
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
    let is_one_long_part = word.len() > MAX_GENERATED_BYTES && word.bytes().all(|byte| byte.is_ascii_alphanumeric());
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

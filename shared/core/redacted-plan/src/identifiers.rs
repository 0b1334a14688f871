//! The digests by which one workspace says that it uses an object, and another one recognizes that object as its own.
//!
//! Neither sees the values of the other, so both cut texts into identifiers by the same rules: an ARN, an id that AWS has generated,
//! or a chosen name together with the place in which it is unique. Only values that a redacted plan would show are read.

use std::collections::BTreeSet;

use plangate_base::arn;
use plangate_base::digest::Digest;
use plangate_catalog::name::Scope;
use plangate_plan::provider_target::account_of;
use plangate_plan::value::Value;

use crate::changes::{Attribute, Shown};
use crate::users::{Names, is_about, visit_texts};

type Attributes<'a, 'v> = &'a [Attribute<Value<'v>>];

/// The types that other resources refer to by name. Workspaces have published digests that contain these types and their scopes
/// in the catalog, so neither may change.
const NAMED_TYPES: [&str; 10] = [
    "aws_s3_bucket",
    "aws_iam_instance_profile",
    "aws_iam_role",
    "aws_cloudwatch_log_group",
    "aws_db_parameter_group",
    "aws_db_subnet_group",
    "aws_dynamodb_table",
    "aws_eks_cluster",
    "aws_elasticache_subnet_group",
    "aws_lambda_function",
];

/// An id without a prefix, such as that of a hosted zone, has at least this length.
const MIN_OPAQUE_ID_BYTES: usize = 10;

/// The identifiers of an object of AWS before its change. `account` is the one in which its plan acts.
pub fn of_object(kind: &str, attributes: Attributes<'_, '_>, account: &str) -> Vec<Digest> {
    if !kind.starts_with("aws") {
        return Vec::new();
    }
    let mut names = Names::default();
    names.add(0, kind, attributes);

    let place = Place::of(attributes, |one| one.before.as_ref(), account);
    let identifier = |text: &str| {
        if NAMED_TYPES.contains(&kind) && !text.starts_with("arn:") {
            return place.digest(kind, text);
        }
        (text.starts_with("arn:") || is_generated(text) || is_opaque(text)).then(|| Digest::of(text.as_bytes()))
    };
    names.texts().filter_map(identifier).collect()
}

/// Adds the identifiers in the values on one `side` of a resource to `used`.
pub(super) fn add_used<'v>(
    attributes: Attributes<'_, 'v>,
    side: for<'a> fn(&'a Attribute<Value<'v>>) -> Option<&'a Shown<Value<'v>>>,
    account: &str,
    used: &mut BTreeSet<Digest>,
) {
    let place = Place::of(attributes, side, account);
    visit_texts(attributes, side, &mut |key, text| {
        let form = key.strip_suffix('s').unwrap_or(key).rsplit('_').next();
        let whole = (matches!(form, Some("id" | "url")) && is_opaque(text)).then_some(text);
        let generated = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '-').filter(|word| is_generated(word));
        used.extend(arns(text).chain(generated).chain(whole).map(|name| Digest::of(name.as_bytes())));

        let named = NAMED_TYPES.into_iter().filter(|kind| is_about(key, kind) && !text.starts_with("arn:"));
        used.extend(named.filter_map(|kind| place.digest(kind, text)));
    });
}

/// The ARNs in a text, and those of the objects that they are a part of.
fn arns(text: &str) -> impl Iterator<Item = &str> {
    text.match_indices("arn:").flat_map(|(start, _)| {
        let rest = text.get(start..).unwrap_or_default();
        let mut ends = rest.match_indices(|c: char| c.is_whitespace() || "\"'\\,;<>()[]{}".contains(c));
        let next_arn = rest.get(1..).and_then(|tail| tail.find("arn:")).map(|found| found + 1);
        let end = ends.next().map(|(end, _)| end).into_iter().chain(next_arn).min();
        let arn = end.and_then(|end| rest.get(..end)).unwrap_or(rest);

        let before = |separator: char, count: usize| arn.get(..arn.match_indices(separator).nth(count)?.0);
        let owner = match arn {
            _ if arn.contains(":s3:::") => before('/', 0),
            _ if arn.contains(":table/") => before('/', 1),
            // A version or an alias of a function, the streams of a log group, a key in a secret.
            _ => before(':', 6).or_else(|| arn.strip_suffix("/invocations")),
        };
        [Some(arn), owner].into_iter().flatten()
    })
}

/// Whether a word looks like `sg-0123abcd`, or like a UUID.
fn is_generated(word: &str) -> bool {
    let is_serial = |part: &str| matches!(part.len(), 8 | 12 | 17) && part.bytes().all(|byte| byte.is_ascii_hexdigit());
    let is_plain = || word.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-');
    word.rsplit_once('-').is_some_and(|(_, last)| is_serial(last)) && is_plain()
}

/// Whether a whole text is the URL of a queue, or an id of letters and digits. That leaves out regions and account ids.
fn is_opaque(text: &str) -> bool {
    let has = |test: fn(&u8) -> bool| text.as_bytes().iter().any(test);
    let is_id = text.len() >= MIN_OPAQUE_ID_BYTES && text.bytes().all(|byte| byte.is_ascii_alphanumeric());
    text.contains("://") || is_id && has(u8::is_ascii_digit) && has(u8::is_ascii_alphabetic)
}

/// The account and the region of a resource.
struct Place<'a> {
    account: &'a str,
    region: Option<&'a str>,
}

impl<'a> Place<'a> {
    fn of<'v>(
        attributes: Attributes<'a, 'v>,
        side: for<'s> fn(&'s Attribute<Value<'v>>) -> Option<&'s Shown<Value<'v>>>,
        account: &'a str,
    ) -> Self {
        let text = |name: &str| match attributes.iter().find(|one| one.path == name).and_then(side) {
            Some(Shown::Known(value)) => value.text(),
            _ => None,
        };
        let arn = text("arn");
        let region = text("region").or_else(|| arn::region(arn?)).filter(|region| !region.is_empty());
        Self { account: arn.and_then(account_of).unwrap_or(account), region }
    }

    fn digest(&self, kind: &str, name: &str) -> Option<Digest> {
        let (account, region) = match plangate_catalog::find(kind)?.name.as_ref()?.scope {
            Scope::Global => ("", ""),
            Scope::Account => (self.account, ""),
            Scope::Region => (self.account, self.region?),
        };
        Some(Digest::of([kind, account, region, name].join("\0").as_bytes()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_catalog_keeps_the_scopes_that_releases_have_published() {
        let place = Place { account: "1", region: Some("r") };
        for kind in NAMED_TYPES {
            let published = match kind {
                "aws_s3_bucket" => [kind, "", "", "a"],
                "aws_iam_instance_profile" | "aws_iam_role" => [kind, "1", "", "a"],
                _ => [kind, "1", "r", "a"],
            };
            assert_eq!(place.digest(kind, "a"), Some(Digest::of(published.join("\0").as_bytes())), "{kind}");
        }
    }
}

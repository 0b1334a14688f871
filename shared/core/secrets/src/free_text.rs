//! Tells free text from public forms, for the values that the engine never prints. Nobody has had a reason to mark those.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::LazyLock;

use plangate_plan::value::Value;

use crate::change::outline::is_mask;
use crate::set::exceptions::{has_public_form, is_too_short};

/// The beginning of the placeholder for a text. A number and a parenthesis follow.
const OMITTED: &str = "(not shown ";

/// The placeholder in a message, where nothing is compared.
pub const NOT_SHOWN: &str = "(not shown)";

/// The fixed choices of AWS's settings, which stand where other APIs have booleans.
const CHOICES: &str = "\
    accept active advanced aes256 allow allow-all archive audit authenticated-read aws:kms aws_iam basic block breaching \
    bucketownerenforced bucketownerpreferred compliance continuous count critical daily debug default delete deny disabled egress \
    enabled enforced enhanced error false fargate fargate_spot fatal fixed-response forward governance http http-only https https-only \
    icmp icmpv6 ignore immutable inactive info ingress internal internet-facing manual match-viewer missing mutable none notbreaching \
    objectwriter on_demand optional passthrough pay_per_request permissive plaintext private provisioned public public-read \
    public-read-write readonly redirect redirect-to-https reject required retain running securestring spot standard stop stopped \
    strict string stringlist suspended terminate tls_plaintext trace true warn warning writeonly";

/// The elements of an IAM policy whose values AWS defines.
const POLICY_GRAMMAR: [&str; 4] = ["Action", "Effect", "NotAction", "Version"];

/// Whether the form of `text` shows that it is no secret.
pub fn is_public(text: &str) -> bool {
    is_too_short(text)
        || has_public_form(text)
        || is_version_or_size(text)
        || text.parse::<IpAddr>().is_ok()
        || is_choice(text)
}

fn is_choice(text: &str) -> bool {
    static ALL: LazyLock<Vec<&str>> = LazyLock::new(|| CHOICES.split(' ').collect());
    ALL.iter().any(|choice| choice.eq_ignore_ascii_case(text))
}

/// `15.4`, `db.t3.large`, or the name of a TLS policy.
fn is_version_or_size(text: &str) -> bool {
    const SIZES: [&str; 7] = ["nano", "micro", "small", "medium", "large", "xlarge", "metal"];
    const TLS_POLICIES: [&str; 3] = ["ELBSecurityPolicy-", "Policy-Min-TLS-", "TLSv1"];
    let is_number = |part: &str| (1..=3).contains(&part.len()) && part.bytes().all(|byte| byte.is_ascii_digit());
    let is_size = |(family, size): (&str, &str)| {
        family.len() <= "cache.r6gd-flex".len()
            && SIZES.contains(&size.trim_start_matches(|c: char| c.is_ascii_digit()))
    };
    let has_short_parts = |rest: &str| {
        let is_short =
            |part: &str| part.len() <= "RFC9151".len() && part.bytes().all(|byte| byte.is_ascii_alphanumeric());
        rest.split(['-', '_', '.']).all(is_short)
    };

    text.splitn(3, '.').all(is_number)
        || text.rsplit_once('.').is_some_and(is_size)
        || TLS_POLICIES.iter().filter_map(|prefix| text.strip_prefix(prefix)).any(has_short_parts)
}

/// Whether the value of `key` in an IAM policy is public. That includes the names of callers, which AWS or an identity provider attests.
pub fn is_public_in_policy(key: &str, value: &str) -> bool {
    let prefixes: &[&str] = match key.rsplit(':').next().unwrap_or(key).to_ascii_lowercase().as_str() {
        "sub" => &["repo:", "project_path:", "system:serviceaccount:", "organization:"],
        "principalorgid" | "principalorgpaths" | "resourceorgid" | "sourceorgid" => &["o-"],
        "sourcevpc" | "sourcevpce" => &["vpc-", "vpce-"],
        _ => &["arn:"],
    };
    is_public(value) || prefixes.iter().any(|prefix| value.starts_with(prefix)) && !value.contains(char::is_whitespace)
}

/// Returns the placeholder for the text with this number.
pub fn placeholder(number: usize) -> String {
    format!("{OMITTED}{number})")
}

/// Returns the highest number of the placeholders in `text`.
pub fn last_placeholder(text: &str) -> Option<usize> {
    text.split(OMITTED).skip(1).filter_map(|rest| rest.split_once(')')?.0.parse().ok()).max()
}

/// Whether `text` is or has a placeholder of [`TextOmitter`].
pub fn has_omission(text: &str) -> bool {
    text.contains(OMITTED)
}

/// Replaces the free texts of one resource by placeholders, which are equal only if the texts are.
#[derive(Default)]
pub struct TextOmitter {
    printed: BTreeSet<String>,
    numbers: BTreeMap<String, usize>,
}

impl TextOmitter {
    /// Keeps the texts that the engine prints for a change from `before` to `after`: those that come or go.
    pub fn keep_changed(&mut self, before: Option<&Value<'_>>, after: Option<&Value<'_>>) {
        let mut balance = BTreeMap::<&str, isize>::new();
        for (side, step) in [(before, -1), (after, 1)] {
            side.into_iter().flat_map(Value::texts).for_each(|text| *balance.entry(text).or_default() += step);
        }

        for (text, _) in balance.into_iter().filter(|(_, balance)| *balance != 0) {
            // The state can have the same policy in another notation.
            self.printed.extend(as_policy(text).iter().flat_map(Value::texts).chain([text]).map(str::to_owned));
        }
    }

    /// Returns `value` with placeholders. Its keys are paths, and stay.
    pub fn omit<'d>(&mut self, value: &Value<'d>) -> Value<'d> {
        self.omit_below(None, value)
    }

    /// Returns the placeholder for `text`.
    pub(crate) fn replace(&mut self, text: &str) -> String {
        let next = self.numbers.len() + 1;
        let number = *self.numbers.entry(text.to_owned()).or_insert(next);
        self.printed.insert(placeholder(number));
        placeholder(number)
    }

    /// Iterates over the texts that it has replaced.
    pub(crate) fn into_omitted(self) -> impl Iterator<Item = String> {
        self.numbers.into_keys()
    }

    /// `element` is the nearest key, inside an IAM policy.
    fn omit_below<'d>(&mut self, element: Option<&str>, value: &Value<'d>) -> Value<'d> {
        match value {
            Value::Array(items) => Value::Array(items.iter().map(|item| self.omit_below(element, item)).collect()),
            Value::Object(fields) => Value::Object(
                fields.iter().map(|(key, one)| (key.clone(), self.omit_below(element.map(|_| &**key), one))).collect(),
            ),
            Value::String(text) if !self.is_kept(element, text) => {
                let policy = if element.is_none() { as_policy(text) } else { None };
                match policy {
                    Some(policy) => match self.omit_below(Some(""), &policy) {
                        shown if shown == policy => value.clone(),
                        shown => Value::String(shown.to_json().into()),
                    },
                    None => Value::String(self.replace(text).into()),
                }
            }
            _ => value.clone(),
        }
    }

    fn is_kept(&self, element: Option<&str>, text: &str) -> bool {
        is_only_mask(text)
            || self.printed.contains(text)
            || element
                .map_or_else(|| is_public(text), |key| POLICY_GRAMMAR.contains(&key) || is_public_in_policy(key, text))
    }
}

/// Whether `text` is the mask of a redacted value, and nothing more.
pub fn is_only_mask(text: &str) -> bool {
    is_mask(text) && text.find(')') == Some(text.len() - 1)
}

fn as_policy(text: &str) -> Option<Value<'_>> {
    Value::of_document(text).filter(|document| document.field("Statement").is_some())
}

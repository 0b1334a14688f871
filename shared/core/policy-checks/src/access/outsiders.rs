//! Finds other accounts and outside addresses in visible values.

use std::collections::BTreeSet;

use plangate_findings::{Text, text};
use plangate_plan::network::AddressRange;
use plangate_plan::provider_target::account_of;
use plangate_plan::value::Value;

use crate::description::listed;
use crate::sides::Change;

/// Ends of hosts that belong to no other party: private names, and identifiers of the clouds' own APIs.
const INSIDE: [&str; 7] =
    ["acs.amazonaws.com", "localhost", ".googleapis.com", ".gserviceaccount.com", ".internal", ".local", ".svc"];
/// Schemes after which there is no host.
const WITHOUT_HOST: [&str; 4] = ["file", "gs", "s3", "s3a"];

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Outsider {
    /// The id of an AWS account.
    Account(String),
    /// An e-mail address, the host of a URL, or a phone number.
    Address(String),
}

impl Outsider {
    pub(super) fn name(&self) -> &str {
        let (Self::Account(name) | Self::Address(name)) = self;
        name
    }
}

pub(super) fn in_words(all: &BTreeSet<Outsider>) -> Text {
    let words = all.iter().map(|one| match one {
        Outsider::Account(id) => text!("account {id}", id = Text::name(id)),
        Outsider::Address(address) => text!("the address {address}", address = Text::name(address)),
    });
    listed(words)
}

/// Those that the attribute `name` has only after the change. If the own account is not known, every account is another one.
pub(super) fn new_in(change: Change<'_>, name: &str, own: Option<&str>) -> BTreeSet<Outsider> {
    let search = Search { own, is_aws: change.kind.starts_with("aws_") };
    let old = search.value(change.before.get(name));
    search.value(change.after.get(name)).into_iter().filter(|one| !old.contains(one)).collect()
}

struct Search<'s> {
    own: Option<&'s str>,
    /// Elsewhere, twelve digits can be any number.
    is_aws: bool,
}

impl Search<'_> {
    fn value(&self, value: &Value<'_>) -> BTreeSet<Outsider> {
        let mut all = BTreeSet::new();
        for text in value.texts() {
            match Value::of_document(text) {
                // Nearly every policy names the own account.
                Some(_) if self.own.is_none() => {}
                Some(document) => all.extend(document.texts().flat_map(|text| self.text(text))),
                None => all.extend(self.text(text)),
            }
        }
        all.retain(|one| Some(one.name()) != self.own);
        all
    }

    fn text(&self, text: &str) -> Vec<Outsider> {
        if self.is_aws && is_account(text) {
            return vec![Outsider::Account(text.to_owned())];
        }
        if text.strip_prefix('+').is_some_and(|digits| (8..=15).contains(&digits.len()) && is_digits(digits)) {
            return vec![Outsider::Address(text.to_owned())];
        }
        text.split_whitespace().filter_map(|word| of_word(word.trim_matches(['"', '\'', ',']))).collect()
    }
}

fn of_word(word: &str) -> Option<Outsider> {
    if word.starts_with("arn:") {
        return account_of(word).map(|id| Outsider::Account(id.to_owned()));
    }
    if let Some((scheme, rest)) = word.split_once("://") {
        // `xmlns="http://…"` is no destination.
        if WITHOUT_HOST.contains(&scheme) || scheme.contains('=') {
            return None;
        }
        let host = host_of(word)?;
        // The URL of a queue has its account.
        let first = rest.split('/').nth(1).unwrap_or_default();
        if host.starts_with("sqs.") && host.ends_with(".amazonaws.com") && is_account(first) {
            return Some(Outsider::Account(first.to_owned()));
        }
        return of_registry(host).or_else(|| is_outside(host).then(|| Outsider::Address(host.to_owned())));
    }
    // Google writes `user:` before an address. Anything else before a colon may be a user with a password.
    let address = ["user:", "group:", "mailto:"].iter().find_map(|kind| word.strip_prefix(kind)).unwrap_or(word);
    if let Some((local, domain)) = address.split_once('@') {
        let is_local = !local.is_empty() && local.chars().all(|c| c.is_alphanumeric() || "._+-".contains(c));
        if is_local && is_host(domain) && domain.contains('.') && is_outside(domain) {
            return Some(Outsider::Address(address.to_owned()));
        }
    }
    of_registry(word.split('/').next()?)
}

/// `123456789012.dkr.ecr.eu-west-1.amazonaws.com`
fn of_registry(host: &str) -> Option<Outsider> {
    let (id, rest) = host.split_once(".dkr.ecr")?;
    (is_account(id) && rest.ends_with(".amazonaws.com")).then(|| Outsider::Account(id.to_owned()))
}

/// The host of a URL, without user and port. `None` if a part of the user could be taken for it.
pub(super) fn host_of(url: &str) -> Option<&str> {
    let rest = url.split_once("://")?.1;
    let (authority, path) = rest.split_at(rest.find(['/', '?', '#', '\\']).unwrap_or(rest.len()));
    let place = authority.rsplit('@').next()?;
    let (host, port) = place.split_once(':').unwrap_or((place, ""));
    // In `https://user:12/34@host`, the password has a slash.
    let may_be_user = !authority.contains('@') && path.contains('@') && (place.contains(':') || !host.contains('.'));
    (is_host(host) && is_digits(port) && !may_be_user).then_some(host)
}

fn is_outside(host: &str) -> bool {
    !INSIDE.iter().any(|end| host.ends_with(end)) && !AddressRange::parse(host).is_some_and(|range| range.is_private())
}

fn is_host(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_alphanumeric() || "._-*".contains(c))
}

fn is_account(text: &str) -> bool {
    text.len() == 12 && is_digits(text)
}

fn is_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}

//! Recognizes, in any provider, the settings that make something public or switch authentication off.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::words::has_word;
use plangate_findings::{Severity, Text, text};
use plangate_plan::actions::Actions;
use plangate_plan::network::AddressRange;
use plangate_plan::value::Value;

use crate::access::sentences::sources::ADDRESS_LISTS;
use crate::access::sentences::wording::{quoted, visible};
use crate::access::table;
use crate::description::{Description, OBJECT};
use crate::sentence::{Sentence, say};
use crate::sides::Change;

/// Words that do not change what a switch is about.
const FILLERS: &str = "access accessible address allow allowed assign associate enable enabled endpoint enforce identities is \
    mode network read require required settings type use";
/// Words that turn a switch around.
const NEGATIONS: &str = "block deny disable disabled no restrict skip";
/// Words in the names of attributes that choose an audience.
const AUDIENCES: &str = "access acl entity level member members scheme scope type types uri visibility";
/// Parts of the names of types that hold data or control a cluster.
const SENSITIVE_TYPES: &str = "bucket cache cluster database db_ redis search snapshot sql storage vault";

/// The visible values by their paths. Positions in lists are no part of a path.
type Values<'v> = BTreeMap<Vec<&'v str>, BTreeSet<&'v str>>;

#[derive(Clone, Copy)]
enum Exposure {
    Public,
    PublicAddress,
    Everybody,
    NoAuthentication,
}

/// Describes what the attribute `name`, or the whole resource, newly exposes. Unknown values beside it do not matter.
pub(in crate::access) fn describe(change: Change<'_>, name: Option<&str>) -> Option<Description> {
    let [old, new] = [change.before, change.after].map(|side| values(side, name));
    let is_new = *change.actions == Actions::Create;
    let none = BTreeSet::new();

    let mut all = Vec::new();
    for (path, texts) in &new {
        let former = old.get(path).unwrap_or(&none);
        for text in texts.difference(former) {
            let Some(exposure) = exposure(change.kind, path, &text.to_lowercase(), former) else { continue };
            let value = text.rsplit('/').next().unwrap_or(text);
            let (name, value) = (Text::name(&path.join(".")), quoted(value));
            let say = |claim, template, severity| {
                let what = Text::from_template(template, &[("OBJECT", &OBJECT)]);
                let words = text!("{what}~: {name} is {value}", what, name, value);
                Description::ungraded(Sentence::new(claim, &[&OBJECT, &name, &value], words)).with_severity(severity)
            };
            let is_ordinary = is_new && !SENSITIVE_TYPES.split_whitespace().any(|part| change.kind.contains(part));

            all.push(match exposure {
                Exposure::PublicAddress => {
                    say("exposed-address", "{OBJECT} gets|get a public IP address", Severity::Medium).into_website()
                }
                Exposure::Public if is_ordinary => say("exposed-new", "{OBJECT} will|will be public", Severity::Medium),
                Exposure::Public if admits_only_some(&new) => {
                    say("exposed-to-some", "{OBJECT} opens|open to the listed public addresses", Severity::High)
                }
                Exposure::Public => say("exposed-public", "{OBJECT} becomes|become public", Severity::Critical),
                Exposure::Everybody => {
                    say("exposed-to-all", "{OBJECT} grants|grant access to anyone", Severity::Critical)
                }
                Exposure::NoAuthentication => say(
                    "exposed-anonymous",
                    "{OBJECT} accepts|accept callers without authentication",
                    if is_ordinary { Severity::High } else { Severity::Critical },
                ),
            });
        }
    }

    // A check that is removed leaves no value behind.
    let checks = |values: &Values<'_>| {
        Vec::from_iter(values.iter().filter(|one| is_sign_in(*one)).map(|(path, _)| path.join(".")))
    };
    let is_removed = checks(&new).is_empty()
        && !change.after.is_empty()
        && !name.map_or(change.after, |name| change.after.get(name)).has_unseen();
    if is_removed && let Some(path) = checks(&old).first() {
        let text = say!(
            "check-removed",
            "{OBJECT} accepts|accept callers without authentication~: the check in {path} is removed",
            OBJECT,
            path = Text::name(path)
        );
        all.push(Description::ungraded(text).with_severity(Severity::Critical));
    }
    Description::joined(all)
}

/// Whether a setting makes a load balancer or a distribution check its callers.
fn is_sign_in((path, values): (&Vec<&str>, &BTreeSet<&str>)) -> bool {
    match path.last() {
        Some(&"type") => values.iter().any(|value| value.starts_with("authenticate-")),
        last => matches!(last, Some(&("trusted_key_groups" | "trusted_signers"))),
    }
}

fn exposure(kind: &str, path: &[&str], value: &str, former: &BTreeSet<&str>) -> Option<Exposure> {
    let is_on = |text: &str| has_word("true enabled on", &text.to_lowercase());
    let is_off = |text: &str| has_word("false disabled off none", &text.to_lowercase());
    let words = |name: &str| Vec::from_iter(name.split('_').map(str::to_lowercase));
    let own = words(path.last()?);
    let chooses_audience = own.iter().any(|word| has_word(AUDIENCES, word));
    if !chooses_audience && !is_on(value) && !is_off(value) {
        return None;
    }

    // `authentication { enabled = false }` is a switch for its block.
    let mut names = path.iter().rev().take(2).map(|name| words(name));
    let is_subject = |word: &String| !has_word(FILLERS, word) && !has_word(NEGATIONS, word);
    let subject = names.find_map(|words| {
        Some(Vec::from_iter(words.into_iter().filter(is_subject)).join(" ")).filter(|text| !text.is_empty())
    });
    let is_negated = own.iter().any(|word| has_word(NEGATIONS, word));
    let was_set = former.iter().any(|text| !is_off(text));
    let (goes_on, goes_off) = (is_on(value), is_off(value) && was_set);
    let (opens, ends) = if is_negated { (goes_off, goes_on && !former.is_empty()) } else { (goes_on, goes_off) };

    let was_private = former.iter().any(|text| has_word("private internal", &text.to_lowercase()));
    Some(match subject.as_deref().unwrap_or_default() {
        "public" | "publicly" if opens => Exposure::Public,
        "public ip" if opens => Exposure::PublicAddress,
        "private" | "internal" if ends && !own.iter().any(|word| word == "endpoint") => Exposure::Public,
        "anonymous" | "anonymous auth" | "unauthenticated" if opens => Exposure::NoAuthentication,
        "auth" | "authentication" | "authorization" | "api key" | "advanced security options" if ends => {
            Exposure::NoAuthentication
        }
        // Elsewhere, these switch off one of several ways to sign in.
        "password" if ends && own.first().is_some_and(|word| word == "no") => Exposure::NoAuthentication,
        "basic auth" if ends && kind.starts_with("aws_amplify_") => Exposure::NoAuthentication,
        "iam database authentication" if ends && kind.starts_with("aws_neptune_") => Exposure::NoAuthentication,
        _ if !chooses_audience => return None,
        _ if has_word("allusers allauthenticatedusers authenticatedusers", value.rsplit('/').next()?) => {
            Exposure::Everybody
        }
        _ if has_word("public public_only internet-facing internet_facing", value) => Exposure::Public,
        _ if was_private && has_word("edge external regional", value) => Exposure::Public,
        _ => return None,
    })
}

/// Whether a list of addresses limits who can connect.
fn admits_only_some(values: &Values<'_>) -> bool {
    let is_list = |path: &[&str]| path.iter().any(|name| ADDRESS_LISTS.iter().any(|part| name.contains(part)));
    let texts = values.iter().filter(|(path, _)| is_list(path)).flat_map(|(_, texts)| texts);
    let ranges = Vec::from_iter(texts.filter_map(|text| AddressRange::parse(text)));
    !ranges.is_empty() && !ranges.iter().any(AddressRange::is_vast)
}

/// The values of one attribute, or of all that can affect access. Tags and labels are no settings.
fn values<'v>(resource: &'v Value<'v>, attribute: Option<&str>) -> Values<'v> {
    let mut all = Values::new();
    for (name, value) in resource.fields() {
        let is_label = name.starts_with("tags") || name.ends_with("labels");
        if !is_label && attribute.map_or(!table::is_harmless(name), |attribute| attribute == name) {
            collect(value, &[name], &mut all);
        }
    }
    all
}

fn collect<'v>(value: &'v Value<'v>, path: &[&'v str], all: &mut Values<'v>) {
    if let Some(text) = visible(value) {
        all.entry(path.to_vec()).or_default().insert(text);
    }
    value.elements().iter().for_each(|element| collect(element, path, all));
    value.fields().iter().for_each(|(name, field)| collect(field, &[path, &[name]].concat(), all));
}

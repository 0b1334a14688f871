//! What the index keeps of one resource.

use plangate_catalog::summary::SummaryRule;
use plangate_plan::actions::Actions;
use plangate_plan::value::Value;
use plangate_redacted_plan::{Attribute, Shown};
use plangate_secrets::free_text::has_omission;

use crate::subject::Resource;

const NAME_ATTRIBUTES: [&str; 12] = [
    "name",
    "identifier",
    "cluster_identifier",
    "replication_group_id",
    "node_group_name",
    "alarm_name",
    "dashboard_name",
    "family",
    "function_name",
    "repository_name",
    "key",
    "bucket",
];
/// The last two are how the defaults of a VPC name it.
const IDENTIFIERS: [&str; 5] = ["arn", "id", "url", "default_network_acl_id", "default_route_table_id"];
/// The provider appends a long serial number to these.
const PREFIXES: [&str; 4] = ["name_prefix", "identifier_prefix", "bucket_prefix", "node_group_name_prefix"];
const DOMAIN: &str = "domain_name";
pub(super) const ATTACHED_POLICY: &str = "policy_arn";

/// A resource. Its texts are redacted, but not escaped.
#[derive(Debug, Clone)]
pub struct Entry {
    /// As it is displayed.
    pub address: String,
    /// The type, or the one that it is an alias of.
    pub kind: String,
    /// What the team calls it. A replaced one has its former name.
    pub name: Option<String>,
    /// The `Name` tag of its replacement, if that differs and the tag is its name.
    pub successor: Option<String>,
    /// What other resources call it after the apply.
    pub(super) exact_name: Option<String>,
    /// The catalog's rule for the type, with its position.
    pub rule: Option<(usize, &'static SummaryRule)>,
    /// Also true for a replacement.
    pub is_created: bool,
    /// Whether the state no longer has it after the apply.
    pub ends: bool,
    pub is_deposed: bool,
    pub(super) identifiers: Vec<String>,
    /// The attribute that names its owner, and its value.
    pub(super) link: Option<(&'static str, Link)>,
    pub(super) policy: Option<Link>,
}

/// How an attribute names another resource.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Link {
    Text(String),
    /// The addresses that an unknown value comes from.
    Reference(Vec<String>),
    Unknown,
    Redacted,
}

impl Entry {
    pub(super) fn new(resource: &Resource<'_>, address: &str) -> Self {
        let find = |path: &str| resource.attributes.iter().find(|one| one.path == path);
        let before = |path: &str| visible_text(find(path)?.before.as_ref()?);
        let after = |path: &str| visible_text(find(path)?.after.as_ref()?);
        let text = |path: &str| before(path).or_else(|| after(path));
        let latest = |path: &str| after(path).or_else(|| before(path));
        let old_tag = name_tag(resource, |one| one.before.as_ref());
        let new_tag = name_tag(resource, |one| one.after.as_ref());
        let names = || name_attributes(&resource.kind).chain([DOMAIN]);
        let own_name = names().find_map(text);
        let prefix =
            PREFIXES.into_iter().find_map(text).filter(|prefix| own_name.is_none_or(|name| name.starts_with(prefix)));
        let prefix = prefix
            .map(|prefix| prefix.trim_end_matches(['-', '_']))
            .filter(|prefix| !matches!(*prefix, "" | "terraform"));
        // What is destroyed must not get the name of its successor.
        let is_lost = resource.actions.destroys();
        let name = prefix.or(own_name).or(if is_lost { old_tag } else { new_tag.or(old_tag) });
        let is_retagged = resource.actions.replaces() && name == old_tag && new_tag != old_tag;

        let rule = plangate_catalog::summary_rule(&resource.kind);
        let mut owners = rule.iter().flat_map(|(_, rule)| &rule.part_of);
        // An id that is the name could be that of any type.
        let identifiers = IDENTIFIERS.into_iter().filter_map(text).filter(|text| Some(*text) != own_name);
        Self {
            address: address.to_owned(),
            kind: plangate_catalog::canonical(&resource.kind).to_owned(),
            name: name.map(str::to_owned),
            successor: if is_retagged { new_tag.map(str::to_owned) } else { None },
            exact_name: names().find_map(latest).map(str::to_owned),
            rule,
            is_created: resource.actions.creates(),
            ends: matches!(resource.actions, Actions::Delete | Actions::Forget),
            is_deposed: resource.details.deposed.is_some(),
            identifiers: identifiers.map(str::to_owned).collect(),
            link: owners.find_map(|(path, _)| Some((path.as_str(), Link::new(find(path)?)?))),
            policy: find(ATTACHED_POLICY).and_then(Link::new),
        }
    }

    /// Whether its type only supports another.
    pub fn is_part(&self) -> bool {
        self.rule.is_some_and(|(_, rule)| !rule.part_of.is_empty())
    }

    /// Whether the attribute that names its owner is redacted.
    pub const fn hides_owner(&self) -> bool {
        matches!(self.link, Some((_, Link::Redacted)))
    }
}

fn name_tag<'r, 'a>(
    resource: &'r Resource<'a>,
    side: impl Fn(&'r Attribute<Value<'a>>) -> Option<&'r Shown<Value<'a>>>,
) -> Option<&'r str> {
    let find = |path: &str| side(resource.attributes.iter().find(|one| one.path == path)?);
    match find("tags") {
        Some(Shown::Known(tags)) => tags.get("Name").text(),
        _ => visible_text(find("tags.Name")?),
    }
}

impl Link {
    fn new(attribute: &Attribute<Value<'_>>) -> Option<Self> {
        let references = attribute.origin.iter().flat_map(|origin| origin.referred.all());
        let addresses: Vec<String> = references.map(|one| one.address.clone()).collect();
        match attribute.after.as_ref().or(attribute.before.as_ref())? {
            Shown::Known(value) if value.text().is_some_and(has_omission) => Some(Self::Redacted),
            known @ Shown::Known(_) => visible_text(known).map(|text| Self::Text(text.to_owned())),
            Shown::Unknown if addresses.is_empty() => Some(Self::Unknown),
            Shown::Unknown => Some(Self::Reference(addresses)),
            Shown::Sensitive => Some(Self::Redacted),
        }
    }
}

/// Whether an entry needs this attribute.
pub(super) fn is_indexed(kind: &str, rule: &SummaryRule, attribute: &str) -> bool {
    let mut wanted = name_attributes(kind).chain(IDENTIFIERS).chain(PREFIXES).chain([DOMAIN, "tags", ATTACHED_POLICY]);
    rule.part_of.contains_key(attribute) || wanted.any(|one| one == attribute)
}

/// Only a bucket's object has its name in `key`. Elsewhere that can be a credential.
pub(crate) fn name_attributes(kind: &str) -> impl Iterator<Item = &'static str> {
    let is_object = kind.starts_with("aws_s3_") && kind.contains("_object");
    // A function has many permissions.
    let is_permission = kind == "aws_lambda_permission";
    NAME_ATTRIBUTES.into_iter().filter(move |name| (*name != "key" || is_object) && !is_permission)
}

pub(crate) fn visible_text<'v>(side: &'v Shown<Value<'_>>) -> Option<&'v str> {
    let Shown::Known(value) = side else { return None };
    // A placeholder is no name, and another resource can have the same one.
    value.text().filter(|text| !text.is_empty() && !has_omission(text))
}

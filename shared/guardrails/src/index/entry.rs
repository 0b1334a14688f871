//! What the index keeps of one resource.

use std::collections::HashMap;

use plangate_base::parallel;
use plangate_catalog::summary::SummaryRule;
use plangate_plan::actions::Actions;
use plangate_plan::address::is_managed;
use plangate_plan::document::PlanDocument;
use plangate_plan::value::Value;
use plangate_projection::{Attribute, Excerpts, Projection, Shown};
use plangate_secrets::RedactionPolicy;

use crate::object_name::{name_attributes, visible_text};
use crate::policy_documents::Resource;

/// The last two are how the defaults of a VPC name it.
const IDENTIFIERS: [&str; 5] = ["arn", "id", "url", "default_network_acl_id", "default_route_table_id"];
/// For a resource without a name.
const OTHER_NAMES: [&str; 2] = ["domain_name", "tags"];
const ATTACHED_POLICY: &str = "policy_arn";

/// A resource. Its texts are redacted, but not escaped.
#[derive(Debug, Clone)]
pub struct Entry {
    /// As it is displayed.
    pub address: String,
    /// The type, or the one that it is an alias of.
    pub kind: String,
    pub name: Option<String>,
    /// The catalog's rule for the type, with its position.
    pub rule: Option<(usize, &'static SummaryRule)>,
    /// Also true for a replacement.
    pub is_created: bool,
    /// Whether the state no longer has it after the apply.
    pub ends: bool,
    pub is_deposed: bool,
    pub(super) identifiers: Vec<String>,
    /// The type of its owner, and how it names that one.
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

/// Remembers the rule of each type, because finding one tries many patterns.
#[derive(Default)]
pub(super) struct Rules(HashMap<String, Option<(usize, &'static SummaryRule)>>);

impl Rules {
    fn of(&mut self, kind: &str) -> Option<(usize, &'static SummaryRule)> {
        if let Some(known) = self.0.get(kind) {
            return *known;
        }
        *self.0.entry(kind.to_owned()).or_insert(plangate_catalog::summary_rule(kind))
    }
}

impl Entry {
    pub(super) fn new(resource: &Resource<'_>, address: &str, rules: &mut Rules) -> Self {
        let find = |path: &str| resource.attributes.iter().find(|one| one.path == path);
        let text = |path: &str| {
            let attribute = find(path)?;
            visible_text(attribute.before.as_ref()?).or_else(|| visible_text(attribute.after.as_ref()?))
        };
        let latest = |path: &str| find(path)?.after.as_ref().and_then(visible_text).or_else(|| text(path));
        let tag = || match find("tags").and_then(|tags| tags.after.as_ref().or(tags.before.as_ref())) {
            Some(Shown::Known(tags)) => tags.get("Name").text(),
            _ => latest("tags.Name"),
        };
        let name = name_attributes(&resource.kind).chain(OTHER_NAMES).find_map(latest).or_else(tag);

        let rule = rules.of(&resource.kind);
        let mut owners = rule.iter().flat_map(|(_, rule)| &rule.part_of);
        // An id that is the name could be that of any type.
        let identifiers = IDENTIFIERS.into_iter().filter_map(text).filter(|text| Some(*text) != name);
        Self {
            address: address.to_owned(),
            kind: plangate_catalog::canonical(&resource.kind).to_owned(),
            name: name.map(str::to_owned),
            rule,
            is_created: resource.actions.creates(),
            ends: matches!(resource.actions, Actions::Delete | Actions::Forget),
            is_deposed: resource.details.deposed.is_some(),
            identifiers: identifiers.map(str::to_owned).collect(),
            link: owners.find_map(|(path, kind)| Some((kind.as_str(), Link::new(find(path)?)?))),
            policy: find(ATTACHED_POLICY).and_then(Link::new),
        }
    }

    /// Whether its type only supports another.
    #[must_use]
    pub fn is_part(&self) -> bool {
        self.rule.is_some_and(|(_, rule)| !rule.part_of.is_empty())
    }

    /// Whether the attribute that names its owner is redacted.
    #[must_use]
    pub const fn hides_owner(&self) -> bool {
        matches!(self.link, Some((_, Link::Redacted)))
    }
}

impl Link {
    fn new(attribute: &Attribute<Value<'_>>) -> Option<Self> {
        let references = attribute.origin.iter().flat_map(|origin| origin.referred.all());
        let addresses: Vec<String> = references.map(|one| one.address.clone()).collect();
        match attribute.after.as_ref().or(attribute.before.as_ref())? {
            known @ Shown::Known(_) => visible_text(known).map(|text| Self::Text(text.to_owned())),
            Shown::Unknown if addresses.is_empty() => Some(Self::Unknown),
            Shown::Unknown => Some(Self::Reference(addresses)),
            Shown::Sensitive => Some(Self::Redacted),
        }
    }
}

/// The resources that the redacted plan leaves out. People see only the displayed address and the name of each.
#[derive(Debug, Clone, Default)]
pub struct UnchangedResources(Vec<Entry>);

impl UnchangedResources {
    /// Lists those of the types that the catalog knows for summaries.
    #[must_use]
    pub fn new(plan: &PlanDocument<'_>, projection: &Projection, policy: &RedactionPolicy) -> Self {
        let mut rules = Rules::default();
        let rows = plan.planned().rows.iter().filter(|row| row.is_unchanged() && is_managed(&row.address));
        let rows: Vec<_> = rows.filter_map(|row| Some((row, rules.of(&row.kind)?.1))).collect();
        if rows.is_empty() || projection.counts() == Default::default() {
            return Self::default();
        }

        let excerpts = Excerpts::new(plan, policy, projection.secrets(plan, policy));
        let excerpts = parallel::map(&rows, |(row, rule)| {
            excerpts.row(row, |name| {
                let mut wanted = name_attributes(&row.kind).chain(IDENTIFIERS).chain(OTHER_NAMES);
                name == ATTACHED_POLICY || rule.part_of.contains_key(name) || wanted.any(|one| one == name)
            })
        });
        let entry = |one: &Resource<'_>| Entry::new(one, projection.addresses().displayed(&one.address), &mut rules);
        Self(excerpts.iter().map(entry).collect())
    }

    pub(super) fn as_slice(&self) -> &[Entry] {
        &self.0
    }
}

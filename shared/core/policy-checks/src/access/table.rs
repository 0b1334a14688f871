//! The access table: how the changes of a type are evaluated, by its class and its rules in the catalog.

use plangate_catalog::ResourceType;
use plangate_catalog::access::{AccessClass, AccessRules};
pub(super) use plangate_catalog::access::{AttributeRule, RowShape, WithoutPolicy};

/// How the creation or removal of a resource affects access.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Presence {
    /// An independent object. Its removal also removes all access to it and from it.
    Object,
    /// A part of another object, which remains. Its attributes are compared with unset ones when it is created or
    /// removed.
    Part,
    /// A grant: its creation widens access.
    Grant,
    /// A limit: its removal widens access.
    Limit,
    /// A grant or a limit, depending on data that the plan does not contain. Creation and removal both widen access.
    Either,
}

/// How resources of one type are evaluated.
#[derive(Clone, Copy)]
pub(super) struct AccessType {
    pub(super) name: &'static str,
    pub(super) presence: Presence,
    pub(super) shape: RowShape,
    /// Whether the type has no other purpose than access. An attribute without a rule is then not understood.
    pub(super) access_only: bool,
    own: Option<&'static AccessRules>,
}

/// How the resource type `name` is evaluated. `None` if it has no class, or one that only adds findings.
pub(super) fn find(name: &str) -> Option<AccessType> {
    AccessType::new(plangate_catalog::find(name).filter(|entry| !entry.keeps_manual_approval)?)
}

/// The evaluation of a class that only adds findings.
pub(super) fn find_additional(name: &str) -> Option<AccessType> {
    AccessType::new(plangate_catalog::find(name).filter(|entry| entry.keeps_manual_approval)?)
}

/// Whether the other types of the provider that `name` belongs to have a class.
pub(super) fn has_provider_of(name: &str) -> bool {
    plangate_catalog::provider_of(name).is_some_and(|provider| provider.complete)
}

/// What holds for the attributes of every type.
fn common() -> Option<&'static AccessRules> {
    plangate_catalog::common().map(|shared| &shared.access_rules)
}

/// Whether the attribute neither grants nor limits access. A type that lists it as a target takes precedence.
pub(super) fn is_harmless(attribute: &str) -> bool {
    common().is_some_and(|rules| has(&rules.harmless, attribute))
}

/// The rule for an attribute in types that have none of their own.
pub(super) fn common_rule(attribute: &str) -> Option<AttributeRule> {
    common()?.attributes.get(attribute).copied()
}

fn has(attributes: &[String], attribute: &str) -> bool {
    attributes.iter().any(|listed| listed == attribute)
}

impl AccessType {
    fn new(entry: &'static ResourceType) -> Option<Self> {
        let (presence, access_only) = match entry.access? {
            AccessClass::Grant => (Presence::Grant, true),
            AccessClass::Exposes => (Presence::Grant, false),
            AccessClass::Limits => (Presence::Limit, true),
            AccessClass::Either => (Presence::Either, true),
            AccessClass::Object => (Presence::Object, true),
            AccessClass::Part => (Presence::Part, true),
            AccessClass::Attributes | AccessClass::None => (Presence::Object, false),
        };
        let own = entry.access_rules.as_ref();
        let shape = own.map(|rules| rules.shape).unwrap_or_default();
        Some(Self { name: entry.kind, presence, shape, access_only, own })
    }

    /// Its own rules, by attribute.
    pub(super) fn rules(self) -> impl Iterator<Item = (&'static str, AttributeRule)> {
        self.own.into_iter().flat_map(|own| &own.attributes).map(|(name, rule)| (name.as_str(), *rule))
    }

    /// The attributes that identify the resource or the object that it belongs to, apart from those of every type.
    pub(super) fn targets(self) -> &'static [String] {
        self.own.map_or(&[], |own| &own.targets)
    }

    /// The rule for an attribute.
    pub(super) fn rule(self, attribute: &str) -> Option<AttributeRule> {
        let own = self.own.and_then(|own| own.attributes.get(attribute).copied());
        own.or_else(|| if self.access_only { None } else { common_rule(attribute) })
    }

    /// Whether the attribute identifies the resource or the object that it belongs to.
    pub(super) fn is_target(self, attribute: &str) -> bool {
        self.own.into_iter().chain(common()).any(|rules| has(&rules.targets, attribute))
    }

    /// Whether the attribute alone neither grants nor limits access.
    pub(super) fn is_harmless(self, attribute: &str) -> bool {
        self.shape.attributes().contains(&attribute)
            || self.own.into_iter().chain(common()).any(|rules| has(&rules.harmless, attribute))
    }
}

/// The attributes of the shapes, for the digest of the rule set.
pub(super) fn digest_lines() -> impl Iterator<Item = &'static str> {
    let shapes = [RowShape::LambdaPermission, RowShape::GroupRule, RowShape::SingleRule, RowShape::AclRule];
    shapes.into_iter().flat_map(RowShape::attributes).copied()
}

/// The types that have rules of their own.
#[cfg(test)]
pub(super) fn types() -> impl Iterator<Item = AccessType> {
    plangate_catalog::types().filter(|entry| entry.access_rules.is_some()).filter_map(AccessType::new)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::access::name_heuristics;

    #[test]
    fn own_rules_leave_no_attribute_of_an_access_type_unreported() {
        for entry in types() {
            let (name, harmless) = (entry.name, &entry.own.unwrap().harmless);
            let access_type = name_heuristics::is_access_type(name);
            let misnamed = !harmless.is_empty();
            assert!(entry.access_only || !access_type || misnamed, "{name}: unknown attributes would not be reported");
            assert!(harmless.iter().all(|name| !is_harmless(name)), "{name}");
        }
    }
}
